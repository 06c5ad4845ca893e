"""Roles, identities and tokens, as the calls that manage access return them."""

from __future__ import annotations

from dataclasses import dataclass, field

from ._types import Json

__all__ = ["AccessChange", "AccessToken", "Identity", "Role"]


@dataclass(frozen=True)
class Role:
    """A named set of permissions. ``managed_by`` is the Kubernetes resource that owns it."""

    name: str
    permissions: list[str]
    read_filter: Json | None = None
    predefined: bool = False
    managed_by: str | None = None

    @classmethod
    def from_json(cls, body: Json) -> Role:
        return cls(
            name=body["name"],
            permissions=list(body["permissions"]),
            read_filter=body.get("read_filter"),
            predefined=body["predefined"],
            managed_by=body.get("managed_by"),
        )


@dataclass(frozen=True)
class Identity:
    """A user, a group, or the subject of an issuer: its ``kind``.

    ``principal`` is the name of a user or subject in the journal and the audit log.
    """

    name: str
    kind: str
    grants: list[str]
    created: str
    principal: str | None = None
    groups: list[str] = field(default_factory=list)
    members: list[str] = field(default_factory=list)
    owners: list[str] = field(default_factory=list)
    has_password: bool = False
    disabled: bool = False
    managed_by: str | None = None

    @classmethod
    def from_json(cls, body: Json) -> Identity:
        return cls(
            name=body["name"],
            kind=body["kind"],
            grants=list(body["grants"]),
            created=body["created"],
            principal=body.get("principal"),
            groups=list(body.get("groups", [])),
            members=list(body.get("members", [])),
            owners=list(body.get("owners", [])),
            has_password=body.get("has_password", False),
            disabled=body.get("disabled", False),
            managed_by=body.get("managed_by"),
        )


@dataclass(frozen=True)
class AccessToken:
    """A session or a short-lived token: its ``kind``.

    ``secret`` is what a client sends as its ``api_key``; only the call that makes one has it.
    """

    id: str
    kind: str
    owner: str
    grants: list[str]
    created: str
    expires: str
    name: str | None = None
    secret: str | None = field(default=None, repr=False)

    @classmethod
    def from_json(cls, body: Json) -> AccessToken:
        return cls(
            id=body["id"],
            kind=body["kind"],
            owner=body["owner"],
            grants=list(body["grants"]),
            created=body["created"],
            expires=body["expires"],
            name=body.get("name"),
            secret=body.get("token"),
        )


@dataclass(frozen=True)
class AccessChange:
    """One difference of a document: ``action`` is create, update or delete."""

    action: str
    kind: str
    name: str
    fields: list[str]

    @classmethod
    def from_json(cls, body: Json) -> AccessChange:
        return cls(body["action"], body["kind"], body["name"], list(body["fields"]))
