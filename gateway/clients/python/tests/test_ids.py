"""No id, collection name or request id changes which call is made."""

from __future__ import annotations

import contextlib
import inspect
import random
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import httpx
import pytest
from mock_server import WRITTEN, Server, ok

from vecraft_client import (
    AsyncVecraftClient,
    ConflictError,
    InvalidArgumentError,
    NotFoundError,
    Upsert,
    VecraftClient,
)

FIXED = [
    *(".", "..", "...", "/", "//", "../..", "a/..", "./a", "a/./b", "..\\a", "%2e%2e", "%2F"),
    *("count", "get", "delete", "patch", "scroll", "history", "a/history", "search", "vectors"),
    *("a\nb", "\x00", "\x7f", "\x85", "?if_version=1", "#", "a;b", "a b ", "50%", "é", "日本語"),
    "x" * 512,
]
PIECES = [".", "..", "/", "\\", "%", "%2e", "%2F", "?", "#", "\n", "\t", "\x00", " ", "a", "7"]
PIECES += ["é", "😀", "\u2028", "count", "history", "vectors", "collections", "v1"]


def random_ids(seed: int, count: int) -> list[str]:
    source = random.Random(seed)
    return ["".join(source.choices(PIECES, k=source.randint(1, 5))) for _ in range(count)]


class Caller:
    """Calls a synchronous or an asynchronous client alike."""

    def __init__(self, client: Any) -> None:
        self._client = client

    async def __call__(self, name: str, *args: Any, **options: Any) -> Any:
        result = getattr(self._client, name)(*args, **options)
        return await result if inspect.isawaitable(result) else result


@pytest.fixture(params=["client", "session", "asynchronous client", "asynchronous session"])
def call(request: pytest.FixtureRequest, endpoint: str) -> Iterator[Caller]:
    kind = AsyncVecraftClient if "async" in request.param else VecraftClient
    client: Any = kind(endpoint)
    yield Caller(client.create_session() if "session" in request.param else client)


async def test_every_id_is_its_own_record(call: Caller, client: VecraftClient) -> None:
    name = f"ids-{uuid.uuid4().hex[:8]}"
    client.create_collection(name, dimension=2)
    ids = list(dict.fromkeys([*FIXED, *random_ids(1, 15)]))
    await call("upsert", name, [Upsert(i, [1, 2], metadata={"is": i}) for i in ids])
    for record_id in ids:
        read = await call("get", name, record_id)
        assert (read.id, read.metadata) == (record_id, {"is": record_id})
        patched = await call("patch", name, record_id, {"n": 1}, if_version=read.version)
        assert patched.id == record_id
        history = await call("history", name, record_id)
        assert [v.version for v in history] == [patched.version, read.version]
        deleted = await call("delete", name, record_id, if_version=patched.version)
        assert deleted.id == record_id
    with pytest.raises(NotFoundError) as missing:
        await call("get", name, "..")
    assert missing.value.code == "record_not_found"
    assert await call("get_many", name, ids) == []
    assert (await call("get_collection", name)).dimension == 2
    await call("drop_collection", name)


async def test_request_ids_are_found_again(call: Caller, collection: str) -> None:
    for request_id in [str(uuid.uuid4()), "..", "."]:
        # Those of dots name the request of an earlier test, if there was one.
        with contextlib.suppress(ConflictError):
            await call("insert_vector", [1, 2, 3, 4], collection=collection, request_id=request_id)
        assert (await call("operation", request_id))["request_id"] == request_id


def requests_about(ids: list[str]) -> list[httpx.Request]:
    """What is sent to read, patch and delete each record, and for its history."""
    server = Server(ok(WRITTEN))
    client = server.client()
    for record_id in ids:
        client.get("c", record_id)
        client.patch("c", record_id, {})
        client.delete("c", record_id)
        client.history("c", record_id)
    return server.requests


def test_no_id_shortens_or_extends_a_path() -> None:
    for request in requests_about([*FIXED, *random_ids(2, 300)]):
        path = request.url.raw_path.split(b"?")[0].decode()
        assert path.startswith("/v1/collections/c/vectors/")
        last = path.removeprefix("/v1/collections/c/vectors/").removesuffix("/history")
        assert "/" not in last and last not in ("", ".", "..")


def test_ordinary_ids_are_in_the_path() -> None:
    ids = ["a", "a/b ?", "https://example.org/a.html#b", "50%", "count", "é"]
    methods = [request.method for request in requests_about(ids)]
    assert methods == ["GET", "PATCH", "DELETE", "GET"] * len(ids)


@pytest.mark.parametrize("name", ["..", ".", "", "a/b", "a.b", "a\n", "é" * 128, None, 7, "a?b"])
def test_other_collection_names_are_refused_before_sending(name: Any) -> None:
    server = Server(ok(WRITTEN))
    client = server.client()
    calls: list[Callable[[], Any]] = [
        lambda: client.delete(name, "a"),
        lambda: client.drop_collection(name),
        lambda: client.get_collection(name),
        lambda: client.create_collection(name, dimension=1),
        lambda: client.alter_collection(name, replicas=1),
        lambda: client.upsert(name, [Upsert("a", [1])]),
        lambda: client.delete_many(name, ids=["a"]),
        lambda: client.count(name),
        lambda: list(client.scroll(name)),
        lambda: client.transact([Upsert("a", [1], collection=name)]),
    ]
    for call in calls:
        with pytest.raises(InvalidArgumentError) as refused:
            call()
        assert str(refused.value.field).endswith("collection")
    assert server.requests == []


@pytest.mark.parametrize("request_id", ["a/b", "a b", "é", "a\n", "a" * 129, 7])
def test_other_request_ids_are_refused_before_sending(request_id: Any) -> None:
    server = Server(ok(WRITTEN))
    with pytest.raises(InvalidArgumentError, match="request_id"):
        server.client().operation(request_id)
    with pytest.raises(InvalidArgumentError, match="request_id"):
        server.client().insert_vector([1], request_id=request_id)
    assert server.requests == []
