"""What a caller is and may do, and the calls that ask for it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from . import _values
from ._call import Answer, Call
from ._types import Json


@dataclass(frozen=True, slots=True)
class Right:
    """Permissions that hold in one place."""

    grant: str
    permissions: list[str]
    cluster: bool
    """Whether they also hold for calls that name no collection."""
    collections: str
    """A name, or the beginning of names and a star."""
    tenant: str | None
    """None for all tenants; empty for collections without tenancy."""
    filter: Json | None
    """The filter of the role, with the caller's values."""


@dataclass(frozen=True, slots=True)
class Caller:
    """Who a key or token is. ``user``, ``groups`` and ``tenant`` go into the filters of roles."""

    principal: str
    credential_id: str | None
    user: str | None
    groups: list[str]
    tenant: str | None
    grants: list[str]
    rights: list[Right]
    """What the grants give, within those of a key's owner or a token's issuer."""


@dataclass(frozen=True, slots=True)
class AccessDecision:
    """Whether an operation is allowed; it is true if so."""

    allowed: bool
    permission: str | None
    grant: str | None
    tenant: str | None
    filter: Json | None
    reason: str | None

    def __bool__(self) -> bool:
        return self.allowed


def _caller(answer: Answer) -> Caller:
    body = answer.body
    rights = [
        Right(
            right["grant"],
            right["permissions"],
            right["cluster"],
            right["collections"],
            right.get("tenant"),
            right.get("filter"),
        )
        for right in body["rights"]
    ]
    return Caller(
        body["principal"],
        body.get("credential_id"),
        body.get("user"),
        body["groups"],
        body.get("tenant"),
        body["grants"],
        rights,
    )


def _decision(answer: Answer) -> AccessDecision:
    body = answer.body
    return AccessDecision(
        body["allowed"],
        body.get("permission"),
        body.get("grant"),
        body.get("tenant"),
        body.get("filter"),
        body.get("reason"),
    )


def whoami() -> Call[Caller]:
    return Call("GET", "/v1/whoami", _caller)


def check_access(fields: Mapping[str, str | None]) -> Call[AccessDecision]:
    body = {name: _values.text_of(text, name) for name, text in fields.items() if text is not None}
    return Call("POST", "/v1/access/check", _decision, body=_values.encode(body))
