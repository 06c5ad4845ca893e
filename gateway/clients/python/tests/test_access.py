"""The calls that manage access, at a real server."""

from __future__ import annotations

import asyncio
from datetime import timedelta

import pytest

from vecraft_client import (
    AsyncVecraftClient,
    AuthenticationError,
    InvalidArgumentError,
    PermissionDeniedError,
    VecraftClient,
)

PASSWORD = "correct horse battery"


def test_users_keys_and_tokens(endpoint: str) -> None:
    with VecraftClient(endpoint) as admin:
        role = admin.put_role("own", "records.read", read_filter={"by": "$user"})
        assert admin.get_role("own") == role
        admin.put_identity("ana.k", "user", password=PASSWORD, grants="read")
        admin.put_identity("staff", "group", grants=["own:notes"])
        assert admin.add_member("staff", "sso:a/b").members == ["sso:a/b"]
        assert [i.name for i in admin.list_identities("user")] == ["ana.k"]

        key = admin.create_key("k", "admin", expires=timedelta(days=1), owner="ana.k")
        assert key.expires is not None
        assert admin.change_key(key.id, expires="never").expires is None
        rotated = admin.rotate_key(key.id, overlap_s=0)
        with pytest.raises(AuthenticationError):
            VecraftClient(endpoint, api_key=key.secret).list_collections()
        with pytest.raises(PermissionDeniedError):
            VecraftClient(endpoint, api_key=rotated.secret).list_keys()

        session = admin.login("ana.k", PASSWORD)
        assert str(session.secret) not in repr(session)

        async def as_ana() -> list[str]:
            async with AsyncVecraftClient(endpoint, api_key=session.secret) as ana:
                await ana.create_token("search:notes", ttl_s=timedelta(minutes=5))
                return [token.kind for token in await ana.list_tokens()]

        assert sorted(asyncio.run(as_ana())) == ["session", "token"]
        assert admin.apply_access(admin.export_access()) == []
        gone = {change.kind for change in admin.apply_access({}, dry_run=True)}
        assert gone == {"role", "user", "group", "key"}
        admin.delete_identity("ana.k")
        admin.delete_identity("staff")
        admin.delete_role("own")
        assert key.id not in [left.id for left in admin.list_keys()]


def test_no_secret_gets_into_an_error_or_a_path(client: VecraftClient) -> None:
    with pytest.raises(InvalidArgumentError) as refused:
        client.login("ana", 123456789012)  # type: ignore[arg-type]
    assert "1234" not in str(refused.value)
    with pytest.raises(InvalidArgumentError, match="id alone"):
        client.revoke_key("vk_0123456789abcdef_secret")
