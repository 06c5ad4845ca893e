"""The synchronous client. Made of _async_access.py by make_sync.py: change that file."""

# fmt: off

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from typing import Any, Literal, TypeVar

from . import _access_calls as calls
from ._access_calls import Expiry, Texts
from ._call import Call
from ._lazy import access
from ._types import Json
from .models import ApiKey

T = TypeVar("T")


def _role(name: str) -> str:
    return "/v1/roles/" + calls.segment(name, "name")


def _identity(name: str) -> str:
    return "/v1/identities/" + calls.segment(name, "name")


def _member(group: str, member: str) -> str:
    return f"/v1/groups/{calls.segment(group, 'group')}/members/{calls.segment(member, 'member')}"


class AccessOperations:
    """Keys, tokens, roles, users and groups.

    A grant is a role, alone or followed by ``:COLLECTION``, ``:PREFIX*`` or ``:COLLECTION/TENANT``.
    """

    def _run(self, call: Call[T]) -> T:
        raise NotImplementedError

    # --- keys ---

    def create_key(
        self, name: str, grants: Texts, *, expires: Expiry | None = None, owner: str | None = None
    ) -> ApiKey:
        """Creates an API key; only this result has its ``secret``.

        ``expires`` is a time with a zone, or a ``timedelta`` from now. The rights of an ``owner``,
        a user or subject, bound those of the key.
        """
        body = calls.key(name, grants, expires, owner)
        return self._run(calls.write("POST", "/v1/keys", ApiKey.from_json, body))

    def list_keys(self) -> list[ApiKey]:
        """The API keys, without their secrets."""
        return self._run(calls.read("/v1/keys", calls.each("keys", ApiKey.from_json)))

    def change_key(
        self,
        id: str,
        *,
        name: str | None = None,
        grants: Texts | None = None,
        expires: Expiry | None = None,
        owner: str | None = None,
    ) -> ApiKey:
        """Changes what is given. ``expires="never"`` and ``owner=""`` remove those."""
        path = "/v1/keys/" + calls.id_segment(id)
        body = calls.key(name, grants, expires, owner)
        return self._run(calls.write("PATCH", path, ApiKey.from_json, body))

    def rotate_key(
        self,
        id: str,
        *,
        overlap_s: int | timedelta | None = None,
        keep: Literal["newest", "previous"] | None = None,
    ) -> ApiKey:
        """Gives a key a new ``secret``. The former one is valid for the overlap, by default a day.

        ``keep="previous"`` repeats a rotation whose result was lost.
        """
        path = f"/v1/keys/{calls.id_segment(id)}/rotate"
        body = calls.seconds(overlap_s=overlap_s) | calls.texts(keep=keep)
        return self._run(calls.write("POST", path, ApiKey.from_json, body))

    def revoke_key(self, id: str) -> None:
        """Revokes an API key."""
        return self._run(calls.delete("/v1/keys/" + calls.id_segment(id)))

    # --- sessions and tokens ---

    def login(
        self, name: str, password: str, *, ttl_s: int | timedelta | None = None
    ) -> access.AccessToken:
        """Makes a session, by default for 12 hours. Give its ``secret`` to a new client."""
        body = calls.texts(name=name) | calls.passwords(password=password)
        body |= calls.seconds(ttl_s=ttl_s)
        return self._run(
            calls.write("POST", "/v1/sessions", access.AccessToken.from_json, body)
        )

    def create_token(
        self,
        grants: Texts | None = None,
        *,
        ttl_s: int | timedelta | None = None,
        name: str | None = None,
    ) -> access.AccessToken:
        """Makes a token with some or all of the caller's grants, by default for an hour."""
        body = calls.lists(grants=grants) | calls.seconds(ttl_s=ttl_s) | calls.texts(name=name)
        return self._run(
            calls.write("POST", "/v1/tokens", access.AccessToken.from_json, body)
        )

    def list_tokens(self, *, all: bool = False) -> list[access.AccessToken]:
        """The caller's valid sessions and tokens; with ``all`` also those of others."""
        parse = calls.each("tokens", access.AccessToken.from_json)
        return self._run(calls.read("/v1/tokens", parse, all="true" if all else "false"))

    def revoke_token(self, id: str) -> None:
        """Ends a session or token."""
        return self._run(calls.delete("/v1/tokens/" + calls.id_segment(id)))

    # --- roles ---

    def put_role(
        self, name: str, permissions: Texts, *, read_filter: Mapping[str, Any] | None = None
    ) -> access.Role:
        """Creates or replaces a custom role."""
        body = calls.lists(permissions=permissions)
        if read_filter is not None:
            body["read_filter"] = calls.document(read_filter, "read_filter")
        return self._run(calls.write("PUT", _role(name), access.Role.from_json, body))

    def get_role(self, name: str) -> access.Role:
        """A predefined or custom role."""
        return self._run(calls.read(_role(name), access.Role.from_json))

    def list_roles(self) -> list[access.Role]:
        """The predefined roles, then the custom ones."""
        return self._run(calls.read("/v1/roles", calls.each("roles", access.Role.from_json)))

    def delete_role(self, name: str) -> None:
        """Deletes a custom role that is not granted."""
        return self._run(calls.delete(_role(name)))

    # --- users, subjects and groups ---

    def put_identity(
        self,
        name: str,
        kind: Literal["user", "group", "subject"] | None = None,
        *,
        grants: Texts | None = None,
        password: str | None = None,
        disabled: bool | None = None,
        members: Texts | None = None,
        owners: Texts | None = None,
    ) -> access.Identity:
        """Creates an identity, or changes what is given. A new user or group needs its ``kind``."""
        body = calls.texts(kind=kind) | calls.passwords(password=password)
        body |= calls.lists(grants=grants, members=members, owners=owners)
        if disabled is not None:
            body["disabled"] = disabled
        return self._run(calls.write("PUT", _identity(name), access.Identity.from_json, body))

    def get_identity(self, name: str) -> access.Identity:
        """A user, subject or group."""
        return self._run(calls.read(_identity(name), access.Identity.from_json))

    def list_identities(
        self, kind: Literal["user", "group", "subject"] | None = None
    ) -> list[access.Identity]:
        """All identities, or those of one kind."""
        parse = calls.each("identities", access.Identity.from_json)
        return self._run(calls.read("/v1/identities", parse, **calls.texts(kind=kind)))

    def delete_identity(self, name: str) -> None:
        """Deletes an identity, and revokes the keys that it owns."""
        return self._run(calls.delete(_identity(name)))

    def set_password(
        self, name: str, password: str, *, current_password: str | None = None
    ) -> access.Identity:
        """Sets a password, which ends the user's sessions. One's own needs the current one."""
        body = calls.passwords(password=password, current_password=current_password)
        path = _identity(name) + "/password"
        return self._run(calls.write("PUT", path, access.Identity.from_json, body))

    def add_member(self, group: str, member: str) -> access.Identity:
        """Adds a user or subject to a group, and returns the group."""
        return self._run(
            calls.write("PUT", _member(group, member), access.Identity.from_json)
        )

    def remove_member(self, group: str, member: str) -> access.Identity:
        """Removes a member from a group, and returns the group."""
        return self._run(
            calls.write("DELETE", _member(group, member), access.Identity.from_json)
        )

    # --- all in one document ---

    def export_access(self) -> Json:
        """The custom roles, identities and groups that no Kubernetes resource manages."""
        return self._run(calls.read("/v1/access", lambda body: body))

    def apply_access(
        self, document: Mapping[str, Any], *, dry_run: bool = False
    ) -> list[access.AccessChange]:
        """Replaces what ``export_access`` returns: what the document does not list is deleted."""
        body = calls.document(document, "document")
        parse = calls.each("changes", access.AccessChange.from_json)
        flag = "true" if dry_run else "false"
        return self._run(calls.write("PUT", "/v1/access", parse, body, dry_run=flag))
