"""What the clients send and how they take answers, against a transport of our own."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import httpx
import numpy as np
import pytest
from mock_server import NOTHING_FOUND, QUICK, WRITTEN, Server, failed, ok

from vecraft_client import (
    AsyncVecraftClient,
    ConflictError,
    ConnectionFailedError,
    ConsistencyLevel,
    InvalidArgumentError,
    NotFoundError,
    OutcomeUnknownError,
    UnavailableError,
    Upsert,
    VecraftClient,
)
from vecraft_client._tokens import TokenHolder


def test_the_key_is_the_one_given_or_that_of_the_environment(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def sent(**options: Any) -> str | None:
        server = Server(ok(NOTHING_FOUND))
        with VecraftClient("http://test", transport=httpx.MockTransport(server), **options) as it:
            it.vector_search([1.0])
        return server.requests[-1].headers.get("Authorization")

    monkeypatch.delenv("VECRAFT_API_KEY", raising=False)
    assert sent() is None
    monkeypatch.setenv("VECRAFT_API_KEY", "of-the-environment")
    assert sent() == "Bearer of-the-environment"
    assert sent(api_key="given") == "Bearer given"
    assert sent(api_key="") is None


def test_a_write_is_repeated_with_the_same_request_id_and_body() -> None:
    server = Server(
        failed(503, "unavailable"),
        httpx.ReadError("reset"),
        failed(504, "deadline_exceeded"),
        ok(WRITTEN),
    )
    result = server.client().insert_vector([1, 2], metadata={"a": 1})
    assert result.version == 900000000000000001
    assert len(server.requests) == 4
    assert len({r.headers["X-Request-Id"] for r in server.requests}) == 1
    assert len({r.content for r in server.requests}) == 1


def test_a_caller_s_request_id_is_used() -> None:
    server = Server(ok(WRITTEN))
    server.client().insert_vector([1], request_id="mine")
    assert server.requests[0].headers["X-Request-Id"] == "mine"


@pytest.mark.parametrize(
    ("status", "code", "kind"),
    [
        (400, "dimension_mismatch", InvalidArgumentError),
        (404, "record_not_found", NotFoundError),
        (409, "conflict", ConflictError),
        (503, "staleness_exceeded", UnavailableError),
    ],
)
def test_errors_that_stay_are_raised_at_once(status: int, code: str, kind: type[Exception]) -> None:
    server = Server(failed(status, code, field="vector", request_id="r1"))
    with pytest.raises(kind) as raised:
        server.client().insert_vector([1])
    assert len(server.requests) == 1
    error = raised.value
    assert (error.code, error.field, error.request_id, error.status) == (  # type: ignore[attr-defined]
        code,
        "vector",
        "r1",
        status,
    )


def test_a_longer_timeout_is_also_that_of_the_server() -> None:
    def limits(server: Server) -> list[str | None]:
        return [request.headers.get("X-Timeout-Ms") for request in server.requests]

    for seconds, expected in ((30, None), (1, None), (120, "120000"), (1e9, "300000")):
        server = Server(ok(WRITTEN))
        server.client(timeout_seconds=seconds).insert_vector([1])
        assert limits(server) == [expected]
    server = Server(failed(400, "limit_exceeded", field="X-Timeout-Ms"), ok(WRITTEN))
    client = server.client(timeout_seconds=120)
    client.insert_vector([1])
    client.insert_vector([1])
    assert limits(server) == ["120000", None, None]


def test_a_write_that_timed_out_asks_for_an_answer_in_time_and_follows_its_progress() -> None:
    slow = [failed(503, "embedding_unavailable", progress=True)] * 10
    server = Server(httpx.ReadTimeout("late"), *slow, ok(WRITTEN))
    server.client(timeout_seconds=2).insert_vector(text="words")
    limits = [request.headers.get("X-Timeout-Ms") for request in server.requests]
    assert limits == [None] + ["2000"] * 11


def test_patience_ends() -> None:
    server = Server(failed(503, "outcome_unknown"))
    with pytest.raises(OutcomeUnknownError) as raised:
        server.client().insert_vector([1])
    assert len(server.requests) == 4
    assert raised.value.request_id == server.requests[0].headers["X-Request-Id"]


def test_nobody_there() -> None:
    with pytest.raises(ConnectionFailedError):
        Server(httpx.ConnectError("refused")).client().list_collections()


def test_an_answer_of_a_proxy_is_repeated() -> None:
    server = Server(httpx.Response(502, content=b"<html>bad gateway"), ok({"collections": []}))
    assert server.client().list_collections() == []


def test_a_batch_with_an_undecided_record_is_repeated() -> None:
    def result(outcome: str) -> httpx.Response:
        return ok({"results": [{"id": "a", "version": "7", "outcome": outcome}], "hlc": "7"})

    server = Server(result("outcome_unknown"), result("unavailable"), result("written"))
    done = server.client().upsert("c", [Upsert("a", [1.0])])
    assert not done.undecided
    assert len({r.headers["X-Request-Id"] for r in server.requests}) == 1


def test_a_delete_that_a_shard_has_not_answered_is_repeated_and_then_raised() -> None:
    def result(outcome: str) -> httpx.Response:
        results = [{"id": "a", "outcome": "deleted"}, {"id": "b", "outcome": outcome}]
        return ok({"accepted": 1 + (outcome == "deleted"), "results": results, "hlc": "7"})

    server = Server(result("outcome_unknown"), result("unavailable"), result("deleted"))
    assert server.client().delete_many("c", ids=["a", "b"]).deleted == 2
    assert len({r.headers["X-Request-Id"] for r in server.requests}) == 1

    server = Server(result("unavailable"))
    with pytest.raises(OutcomeUnknownError, match=r"1 of the records .* 'b'") as raised:
        server.client().delete_many("c", ids=["a", "b"])
    assert [r.headers["X-Request-Id"] for r in server.requests] == [raised.value.request_id] * 4


def test_a_later_part_of_a_delete_fails_with_the_id_that_repeats_all_parts() -> None:
    server = Server(ok({"accepted": 2_000}), failed(503, "unavailable"))
    with pytest.raises(UnavailableError, match="2000 records were deleted before") as raised:
        server.client().delete_many("c", ids=range(10_001), request_id="mine")
    assert raised.value.request_id == "mine"


def test_a_session_sends_the_newest_token_and_reads_its_writes() -> None:
    server = Server(ok(WRITTEN, "t1"), ok(NOTHING_FOUND, "t2"))
    client = server.client()
    session = client.create_session()
    assert session.token is None
    session.insert_vector([1])
    session.vector_search([1])
    assert "X-Session-Token" not in server.requests[0].headers
    assert "X-Consistency-Level" not in server.requests[0].headers
    assert server.requests[1].headers["X-Session-Token"] == "t1"
    assert server.requests[1].headers["X-Consistency-Level"] == "read_your_writes"


def test_a_conflict_moves_the_session_on() -> None:
    error = {"error": {"code": "conflict", "message": "no", "request_id": "r"}}
    server = Server(
        ok(WRITTEN, "t1"),
        httpx.Response(409, json=error, headers={"X-Session-Token": "t2"}),
        httpx.Response(409, json=error),
        ok(NOTHING_FOUND, "t3"),
    )
    session = server.client().create_session()
    session.insert_vector([1])
    for _ in range(2):
        with pytest.raises(ConflictError):
            session.insert_vector([1])
    session.vector_search([1])
    assert server.requests[2].headers["X-Session-Token"] == "t2"
    assert server.requests[3].headers["X-Session-Token"] == "t2"


def test_of_answers_side_by_side_the_later_token_stays() -> None:
    holder = TokenHolder("start")
    holder.update(sent="start", received="newer", stamp=9)
    holder.update(sent="start", received="older", stamp=8)
    holder.update(sent="start", received="of unknown time", stamp=0)
    assert holder.token == "newer"
    holder.update(sent="newer", received="newer still", stamp=0)
    assert holder.token == "newer still"


def test_a_client_carries_no_token() -> None:
    server = Server(ok(WRITTEN, "t1"))
    client = server.client()
    client.insert_vector([1])
    client.insert_vector([1])
    assert "X-Session-Token" not in server.requests[1].headers


def test_arrays_and_moments() -> None:
    server = Server(ok(NOTHING_FOUND))
    server.client().vector_search(
        np.array([0.5, 2], dtype=np.float32), as_of=datetime(2026, 11, 23, tzinfo=UTC)
    )
    assert server.body() == {"k": 10, "vector": [0.5, 2.0], "as_of": "2026-11-23T00:00:00+00:00"}


def test_what_json_has_no_number_for_is_refused_before_sending() -> None:
    server = Server(ok(WRITTEN))
    with pytest.raises(ValueError):
        server.client().insert_vector([float("nan")])
    assert server.requests == []


def test_ids_are_encoded() -> None:
    server = Server(ok({"id": "a/b ?", "version": "1", "metadata": {}}))
    assert server.client().get("c", "a/b ?").id == "a/b ?"
    assert server.requests[0].url.raw_path == b"/v1/collections/c/vectors/a%2Fb%20%3F"


def test_scroll_follows_the_cursor() -> None:
    def page(record_id: str, cursor: str | None) -> httpx.Response:
        more = {} if cursor is None else {"cursor": cursor}
        return ok({"vectors": [{"id": record_id, "version": "1"}], **more})

    server = Server(page("a", "c1"), page("b", None))
    ids = [r.id for r in server.client().scroll("c", filters={"x": 1}, page_size=1)]
    assert ids == ["a", "b"]
    first = {"limit": 1, "include": ["metadata", "vector"], "filters": {"x": 1}}
    assert [server.body(0), server.body(1)] == [first, {**first, "cursor": "c1"}]


async def test_the_asynchronous_client_does_the_same() -> None:
    server = Server(failed(429, "rate_limited"), ok(WRITTEN, "t1"), ok(NOTHING_FOUND, "t2"))
    async with AsyncVecraftClient(
        "http://test", transport=httpx.MockTransport(server), retries=QUICK, api_key="k"
    ) as client:
        session = client.create_session()
        await session.insert_vector([1])
        found = await session.vector_search([1], consistency_level=ConsistencyLevel.STRONG)
    assert found.consistency_info.as_of == 5
    assert server.requests[0].headers["Authorization"] == "Bearer k"
    assert server.requests[2].headers["X-Session-Token"] == "t1"
    assert server.requests[2].headers["X-Consistency-Level"] == "strong"
    assert session.token == "t2"
