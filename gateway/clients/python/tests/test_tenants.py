"""The records of tenants, through a real server."""

from __future__ import annotations

import asyncio
import pickle
import uuid
from collections.abc import Iterator

import pytest

from vecraft_client import AsyncVecraftClient, InvalidArgumentError, VecraftClient, upload


@pytest.fixture
def shared(client: VecraftClient) -> Iterator[str]:
    name = f"test-{uuid.uuid4().hex[:12]}"
    assert client.create_collection(name, dimension=2, tenancy=True).tenancy
    yield name
    client.drop_collection(name)


def test_equal_ids_of_two_tenants_are_two_records(client: VecraftClient, shared: str) -> None:
    acme, other = client.tenant("acme"), client.create_session().tenant(42)
    upload(acme, shared, [{"id": i, "vector": [1, i], "of": "acme"} for i in range(3)])
    other.upsert(shared, [{"id": 1, "vector": [1, 0], "of": "other"}])

    assert pickle.loads(pickle.dumps(acme)).get(shared, 1).metadata == {"of": "acme"}
    assert [hit.id for hit in other.vector_search([1, 1], collection=shared).results] == ["1"]
    assert client.list_tenants(shared) == {"42": 1, "acme": 3}
    assert client.delete_tenant(shared, "acme").deleted == 3
    assert client.list_tenants(shared) == {"42": 1}
    with pytest.raises(InvalidArgumentError, match="tenant_required"):
        client.count(shared)


def test_the_asynchronous_client_has_tenants(endpoint: str, shared: str) -> None:
    async def run() -> dict[str, int]:
        async with AsyncVecraftClient(endpoint) as client:
            await client.tenant("a:b").upsert(shared, [{"id": 1, "vector": [1, 0]}])
            return await client.list_tenants(shared)

    assert asyncio.run(run()) == {"a:b": 1}


@pytest.mark.parametrize("name", ["", "a/b", "..", "a\n", "x" * 129, None, True])
def test_what_is_no_tenant_is_refused_before_it_is_sent(name: str) -> None:
    with VecraftClient() as client, pytest.raises(InvalidArgumentError, match="not a tenant"):
        client.tenant(name)
