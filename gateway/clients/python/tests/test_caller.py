"""whoami and check_access, at a real server."""

from __future__ import annotations

import asyncio

from vecraft_client import AsyncVecraftClient, VecraftClient


def test_a_caller_learns_its_rights(endpoint: str) -> None:
    with VecraftClient(endpoint) as admin:
        key = admin.create_key("asks", "read:asked")
        with VecraftClient(endpoint, api_key=key.secret) as client:
            caller = client.whoami()
            assert (caller.principal, caller.grants) == (key.id, ["read:asked"])
            (right,) = caller.rights
            assert (right.collections, right.cluster, right.filter) == ("asked", False, None)
            assert "records.read" in right.permissions
            assert client.check_access("search", "asked").grant == "read:asked"

        async def ask() -> str | None:
            async with AsyncVecraftClient(endpoint) as client:
                decision = await client.check_access("upsert", "asked", principal=key.id)
                assert not decision
                return decision.reason

        assert "records.write on collection asked" in str(asyncio.run(ask()))
        admin.revoke_key(key.id)
