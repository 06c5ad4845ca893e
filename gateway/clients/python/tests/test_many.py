"""How a search for several queries becomes requests, with a server that echoes each query."""

from __future__ import annotations

import json
from array import array
from base64 import b64decode
from typing import Any

import httpx
import numpy as np
import pandas as pd
import pytest
from mock_server import NOTHING_FOUND, Server, failed, ok

from vecraft_client import InvalidArgumentError, NotFoundError, VecraftWarning, _many


class Echo(Server):
    """The one hit of a query has the query as its id; the clock advances with each request."""

    def __init__(self, *, most: int = 10_000, batches: bool = True, took_us: int = 1) -> None:
        super().__init__()
        self.most = most
        self.batches = batches
        self.took_us = took_us
        #: By the number of the request.
        self.failures: dict[int, httpx.Response] = {}

    def __call__(self, request: httpx.Request) -> httpx.Response:
        self.requests.append(request)
        body = json.loads(request.content)
        if len(self.requests) in self.failures:
            return self.failures[len(self.requests)]
        rest = {
            "consistency_info": {"as_of": body.get("as_of", str(len(self.requests)))},
            "search_info": {"took_us": self.took_us, "visited": 1, "strategy": "graph"},
        }
        if not request.url.path.endswith("/batch"):
            query = body.get("text") or str([float(x) for x in body["vector"]])
            return ok({"results": [{"id": query, "score": 1}], **rest})
        if not self.batches:
            return failed(404, "not_found")
        ids = body.get("texts") or [str(list(array("f", b64decode(v)))) for v in body["vectors"]]
        if len(ids) > self.most:
            return failed(400, "limit_exceeded", field="vectors")
        rows = [{"ids": [i], "scores": [1.0], "distances": [0.0], "versions": ["7"]} for i in ids]
        return ok({"results": rows, **rest})

    def sizes(self) -> list[int]:
        return [len(self.body(i)["vectors"]) for i in range(len(self.requests))]


def echoed(found: Any) -> list[Any]:
    return [json.loads(hit.id) for [hit] in found]


class Tensor:
    """What the client uses of a tensor of PyTorch, whose own numpy() refuses a gradient."""

    def __init__(self, values: Any, *, gradient: bool = True) -> None:
        self._values = values
        self._gradient = gradient
        self.shape = values.shape

    def detach(self) -> Tensor:
        return Tensor(self._values, gradient=False)

    def cpu(self) -> Tensor:
        return self

    def float(self) -> Tensor:
        return self

    def __getitem__(self, rows: slice) -> Tensor:
        return Tensor(self._values[rows], gradient=self._gradient)

    def numpy(self) -> Any:
        assert not self._gradient
        return self._values


ROWS = [[1.0, 2.0], [3.0, 4.0], [5.0, 6.0]]
MATRIX = np.array(ROWS)


@pytest.mark.parametrize(
    "queries",
    [
        ROWS,
        tuple(map(tuple, ROWS)),
        list(MATRIX),
        MATRIX,
        MATRIX.astype("float16"),
        MATRIX.astype(">f4"),
        MATRIX.astype("int8"),
        MATRIX.astype(object),
        np.asfortranarray(MATRIX, "float32"),
        np.repeat(MATRIX, 2, axis=1)[:, ::2],
        MATRIX[:, None, :],
        Tensor(MATRIX),
        pd.DataFrame(ROWS),
        pd.DataFrame(ROWS, columns=["left", "right"], index=[9, 8, 7]).assign(id=[4, 5, 6]),
        pd.DataFrame({"text": ["a", "b", "c"], "embedding": list(MATRIX)}),
        pd.DataFrame({"mine": ROWS}),
        pd.Series(list(MATRIX), index=[9, 8, 7]),
    ],
    ids=lambda queries: type(queries).__name__,
)
def test_a_matrix_may_come_in_any_form(queries: Any) -> None:
    client = Echo().client()
    assert echoed(client.search_many(queries, collection="c")) == ROWS
    assert echoed(client.vector_search(queries)) == ROWS


@pytest.mark.parametrize("one", [ROWS[:1], MATRIX[:1], pd.Series([MATRIX[0]]), iter(ROWS[0])])
def test_one_row_stays_one_query(one: Any) -> None:
    server = Server(ok(NOTHING_FOUND))
    assert server.client().vector_search(one).results == []
    assert server.requests[0].url.path == "/v1/vectors/search"


def test_search_many_has_a_list_for_each_row_however_few() -> None:
    server = Echo()
    client = server.client()
    assert (
        list(client.search_many([], collection="c"))
        == list(client.vector_search(np.empty((0, 2))))
        == []
    )
    assert repr(client.search_many([], collection="c")) == "0 queries"
    assert not server.requests
    assert echoed(client.search_many(MATRIX[:1], collection="c")) == ROWS[:1]
    assert echoed(client.search_many((row for row in ROWS), collection="c")) == ROWS


async def test_texts_are_searched_by_the_async_client_too() -> None:
    client = Echo().async_client()
    for found in (
        await client.search_many(["a", 'b"'], collection="c"),
        await client.vector_search(text=np.array(["a", 'b"'])),
    ):
        assert [hit.id for [hit] in found] == ["a", 'b"']


@pytest.mark.parametrize(
    ("queries", "field"),
    [
        (np.array([[1, 2], [3, np.nan]]), "vectors[1][1]"),
        ([[1, 2], [1e60, 4]], "vectors[1][0]"),
        ([[1, 2], None], "vectors[1]"),
        ([0.5, 0.5], "vectors[0]"),
        (["a", None], "texts[1]"),
        ({"a": [1, 2]}, "vectors"),
    ],
)
def test_a_bad_row_is_named(queries: Any, field: str) -> None:
    with pytest.raises(InvalidArgumentError) as refused:
        Echo().client().search_many(queries, collection="c")
    assert refused.value.field == field


def test_a_large_matrix_is_divided_and_read_at_one_timestamp() -> None:
    server = Echo()
    matrix = np.arange(500).reshape(250, 2)
    found = server.client().search_many(matrix, k=1_000, consistency_level="strong", collection="c")
    assert echoed(found) == matrix.tolist()
    assert server.sizes() == [100, 100, 50]
    assert [server.body(i).get("as_of") for i in range(3)] == [None, "1", "1"]
    assert [r.headers.get("x-consistency-level") for r in server.requests] == ["strong", None, None]
    assert found.consistency_info is not None
    assert (found.consistency_info.as_of, found.search_info.visited) == (1, 3)


def test_requests_follow_the_limits_and_the_speed_of_the_server() -> None:
    matrix = np.arange(200).reshape(100, 2)
    strict = Echo(most=30)
    assert echoed(strict.client().search_many(matrix, collection="c")) == matrix.tolist()
    assert strict.sizes() == [100, 50, 25, 25, 25, 25]
    slow = Echo(took_us=2 * _many.PART_MICROS)
    assert echoed(slow.client().search_many(matrix, exact=True, collection="c")) == matrix.tolist()
    assert slow.sizes()[:2] == [64, 32]
    with pytest.raises(InvalidArgumentError, match="limit_exceeded"):
        Echo(most=0).client().search_many(matrix, collection="c")


def test_an_error_in_a_later_request_names_the_row_of_the_matrix() -> None:
    server = Echo()
    server.failures[2] = failed(400, "invalid_vector", field="vectors[3]")
    with pytest.raises(InvalidArgumentError) as refused:
        server.client().search_many(np.ones((20, 2)), k=10_000, collection="c")
    assert refused.value.field == "vectors[13]"


def test_a_timestamp_that_expires_is_replaced_with_a_warning() -> None:
    server = Echo()
    server.failures[2] = failed(410, "snapshot_expired")
    with pytest.warns(VecraftWarning, match="from row 10 on"):
        assert len(server.client().search_many(np.ones((30, 2)), k=10_000, collection="c")) == 30
    assert [server.body(i).get("as_of") for i in range(4)] == [None, "1", None, "3"]


def test_a_server_without_batches_gets_single_searches_at_one_timestamp() -> None:
    server = Echo(batches=False)
    assert echoed(server.client().search_many(MATRIX, collection="c")) == ROWS
    assert [server.body(i).get("as_of") for i in (1, 2, 3)] == [None, "2", "2"]
    assert [hit.id for [hit] in server.client().search_many(["a", "b"], collection="c")] == [
        "a",
        "b",
    ]

    server = Echo(batches=False)
    server.failures[3] = failed(400, "invalid_vector", field="vector")
    with pytest.raises(InvalidArgumentError) as refused:
        server.client().search_many(MATRIX, collection="c")
    assert refused.value.field == "vectors[1]"
    with pytest.raises(NotFoundError):
        Server(failed(404, "not_found")).client().search_many(MATRIX, collection="c")
