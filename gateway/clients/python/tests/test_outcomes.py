"""What a client reports of writes that meet a proxy."""

import json
from pathlib import Path

import httpx
import pytest
from mock_server import QUICK, WRITTEN, Server, failed, ok

from vecraft_client import (
    InvalidArgumentError,
    OutcomeUnknownError,
    UnavailableError,
    VecraftClient,
    VecraftError,
    upload,
)

TABLE = (Path(__file__).parents[2] / "write-outcomes.csv").read_text().splitlines()
ONE = {"id": "a", "vector": [1.0]}


def answer(text):
    status, *code = text.split()
    if status in ("lost", "written"):
        return httpx.ReadError("reset") if status == "lost" else ok(WRITTEN)
    return failed(int(status), *code) if code else httpx.Response(int(status), text="<html>")


def items(outcome, ids=("a",)):
    results = [{"id": one, "version": "7", "outcome": outcome} for one in ids]
    return ok({"hlc": "7", "results": results})


@pytest.mark.parametrize("case", [line for line in TABLE if not line.startswith("#")])
def test_the_report_is_true(case):
    answers, report = case.split(",")
    server = Server(*map(answer, answers.split(";")))
    found = "written"
    try:
        server.client().insert_vector([1.0], id="a", collection="c")
    except VecraftError as error:
        found = error.code
        assert isinstance(error, OutcomeUnknownError) == (found == "outcome_unknown")
    assert found == report.strip()
    keys = {request.headers["idempotency-key"] for request in server.requests}
    assert keys == {server.requests[0].headers["x-request-id"]}


def test_a_record_of_a_batch_stays_unknown():
    client = Server(items("outcome_unknown"), items("unavailable")).client()
    assert client.upsert("c", [ONE]).results[0].outcome == "outcome_unknown"
    assert client.upsert("c", [ONE]).results[0].outcome == "unavailable"


def test_a_refused_connection_and_a_read_leave_nothing_open():
    with pytest.raises(UnavailableError):
        Server(httpx.ConnectError("no"), answer("503 unavailable")).client().upsert("c", [ONE])
    with pytest.raises(UnavailableError):
        Server(answer("lost"), answer("503")).client().get("c", "a")


def test_an_upload_halves_its_batches():
    written, keys = [], []

    def proxy(request):
        if request.method == "GET":
            return ok({"name": "c", "dimension": 1, "metric": "l2", "shards": 1})
        keys.append(request.headers["idempotency-key"])
        if len(request.content) > 2_000:
            return answer("413")
        ids = [record["id"] for record in json.loads(request.content)["vectors"]]
        written.extend(ids)
        return items("written", ids)

    client = VecraftClient("http://test", transport=httpx.MockTransport(proxy), retries=QUICK)
    rows = [{"id": str(n), "vector": [1.0]} for n in range(1_500)]
    assert upload(client, "c", rows, progress=False).written == 1_500
    assert written == [row["id"] for row in rows]
    assert len(set(keys)) == len(keys)
    with pytest.raises(InvalidArgumentError):
        upload(client, "c", [{**ONE, "metadata": {"x": "x" * 2_000}}], progress=False)


def test_a_batch_that_may_be_written_is_not_sent_again_under_other_ids():
    keys = []

    def proxy(request):
        if request.method == "GET":
            return ok({"name": "c", "dimension": 1, "metric": "l2", "shards": 1})
        keys.append(request.headers["idempotency-key"])
        return answer("413" if len(keys) > 1 else "502")

    client = VecraftClient("http://test", transport=httpx.MockTransport(proxy), retries=QUICK)
    with pytest.raises(OutcomeUnknownError):
        upload(client, "c", [ONE, {**ONE, "id": "b"}], progress=False)
    assert len(set(keys)) == 1


def test_the_default_policy_uses_its_time_once_the_server_was_reached(monkeypatch):
    monkeypatch.setattr("time.sleep", lambda _: None)
    away = [answer("503 not_ready")] * 10
    server = Server(*away[:8], items("written"), *away, items("written"))
    client = VecraftClient("http://test", transport=httpx.MockTransport(server))
    with pytest.raises(UnavailableError):
        client.upsert("c", [ONE])
    client.upsert("c", [ONE])
    assert not client.upsert("c", [ONE]).undecided


def test_further_headers_are_sent_and_the_own_ones_win():
    server = Server(items("written"))
    server.client(api_key="k", headers={"X-Team": "a", "authorization": "b"}).upsert("c", [ONE])
    assert server.requests[0].headers["x-team"] == "a"
    assert server.requests[0].headers["authorization"] == "Bearer k"
    for bad in ({"X: y": "a"}, {"X": "a\r\nY: b"}, {"Content-Length": "0"}):
        with pytest.raises(InvalidArgumentError):
            server.client(headers=bad)
