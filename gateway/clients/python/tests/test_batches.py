"""What is too large for one request is sent in several."""

from __future__ import annotations

import json
import uuid
from collections.abc import Iterator
from typing import Any

import httpx
import pytest
from mock_server import QUICK, failed

from vecraft_client import (
    AsyncVecraftClient,
    InvalidArgumentError,
    Upsert,
    VecraftClient,
    VecraftError,
    _batches,
)


class Batches:
    """Takes what is written; refuses the request that has the record ``bad``."""

    def __init__(self) -> None:
        self.requests: list[httpx.Request] = []
        self.bodies: list[Any] = []

    def __call__(self, request: httpx.Request) -> httpx.Response:
        body = json.loads(request.content)
        self.requests.append(request)
        self.bodies.append(body)
        ids = body.get("ids") or [item["id"] for item in body["vectors"]]
        if "bad" in ids:
            error = failed(400, "schema_violation", field=f"vectors[{ids.index('bad')}].metadata.n")
            return httpx.Response(400, content=error.content)
        stamp = str(100 + len(self.requests))
        results = [{"id": i, "version": stamp, "outcome": "written"} for i in ids]
        records = [{"id": i, "version": "1"} for i in ids]
        answer = {"results": results, "hlc": stamp, "accepted": len(ids), "vectors": records}
        return httpx.Response(200, json={**answer, "consistency_info": {"as_of": stamp}})

    def client(self) -> VecraftClient:
        return VecraftClient("http://test", transport=httpx.MockTransport(self), retries=QUICK)

    def sizes(self) -> list[int]:
        return [len(body.get("ids") or body["vectors"]) for body in self.bodies]


def records(count: int) -> Iterator[Upsert]:
    return (Upsert(f"r{i}", [i]) for i in range(count))


def test_up_to_the_limit_it_is_one_request() -> None:
    server = Batches()
    assert len(server.client().upsert("c", records(_batches.ITEMS_MAX)).results) == 10_000
    assert server.sizes() == [10_000]


def test_above_the_limit_it_is_several_in_order() -> None:
    server = Batches()
    done = server.client().upsert("c", records(10_001), request_id="load", ack="applied")
    assert server.sizes() == [2_000] * 5 + [1]
    assert [item.id for item in done.results] == [f"r{i}" for i in range(10_001)]
    assert (done.hlc, done.request_id) == (106, "load")
    ids = [request.headers["X-Request-Id"] for request in server.requests]
    assert ids == ["load", "load-2", "load-3", "load-4", "load-5", "load-6"]
    assert {body["ack"] for body in server.bodies} == {"applied"}


async def test_bytes_count_as_well(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_batches, "BYTES_MAX", 10_000)
    monkeypatch.setattr(_batches, "PART_BYTES", 1_000)
    server = Batches()
    long = [Upsert(f"r{i}", [1], metadata={"x": "x" * 300}) for i in range(40)]
    async with AsyncVecraftClient("http://test", transport=httpx.MockTransport(server)) as client:
        assert len((await client.upsert("c", long)).results) == 40
    assert sum(server.sizes()) == 40
    assert all(len(request.content) < 1_050 for request in server.requests)


async def test_large_records_are_sent_in_parts_that_a_cluster_takes() -> None:
    server = Batches()
    large = [Upsert(f"r{i}", [1], metadata={"x": "x" * 1_000_000}) for i in range(20)]
    async with AsyncVecraftClient("http://test", transport=httpx.MockTransport(server)) as client:
        await client.upsert("c", large)
    assert server.sizes() == [8, 8, 4]


def test_an_error_names_the_record_in_the_whole() -> None:
    server = Batches()
    bad = [*records(6_007), Upsert("bad", [1]), *records(0)]
    more = [Upsert(f"s{i}", [1]) for i in range(9_000)]
    with pytest.raises(InvalidArgumentError, match="6000 records were written before") as refused:
        server.client().upsert("c", [*bad, *more], request_id="load")
    assert refused.value.field == "vectors[6007].metadata.n"
    assert refused.value.request_id == "load"


def test_an_id_may_be_given_once_in_all_requests() -> None:
    server = Batches()
    with pytest.raises(VecraftError) as refused:
        server.client().upsert("c", [*records(12_000), Upsert("r5", [1])])
    assert (refused.value.code, refused.value.field) == ("duplicate_id", "vectors[12000].id")


def test_a_request_id_has_room_for_its_parts() -> None:
    server = Batches()
    with pytest.raises(InvalidArgumentError, match="shorter request id"):
        server.client().upsert("c", records(10_001), request_id="x" * 127)


def test_many_ids_are_read_of_one_instant_and_deleted() -> None:
    server = Batches()
    ids = [f"r{i}" for i in range(10_001)]
    assert [r.id for r in server.client().get_many("c", ids)] == ids
    assert server.sizes() == [2_000] * 5 + [1]
    assert [body.get("as_of") for body in server.bodies] == [None] + ["101"] * 5
    assert server.client().delete_many("c", ids=ids).deleted == 10_001


def test_several_requests_to_a_server(
    client: VecraftClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_batches, "ITEMS_MAX", 100)
    monkeypatch.setattr(_batches, "PART_ITEMS", 40)
    name = f"large-{uuid.uuid4().hex[:8]}"
    client.create_collection(name, dimension=1, metric="dot")
    client.upsert(name, records(190))
    found = client.get_many(name, [f"r{i}" for i in range(190)])
    assert [r.vector for r in found] == [[i] for i in range(190)]
    assert client.delete_many(name, ids=[r.id for r in found]).deleted == 190
    assert client.count(name) == 0
    client.drop_collection(name)
