"""Answers with values and fields that this client does not know."""

from __future__ import annotations

import json
import pickle
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

import pytest

from vecraft_client import (
    ConsistencyLevel,
    InvalidArgumentError,
    PermissionDeniedError,
    VecraftClient,
    VecraftError,
    VecraftWarning,
)

COLLECTION = {
    "name": "a",
    "dimension": 1,
    "metric": "hamming",
    "schema": {"body": "text"},
    "index": {"layout": "disk"},
    "shard_states": [{"state": "splitting"}],
    "tenant": {"id": 1},
}
FOUND = {
    "results": [{"id": "a", "score": 1, "version": "7", "reasons": ["x"]}],
    "consistency_info": {"level_requested": "eventual", "level_achieved": "regional"},
    "search_info": {"strategy": "hybrid"},
    "warnings": [{"code": "new", "message": "something new"}],
    "totals": {},
}
ANSWERS: dict[str, tuple[int, Any]] = {
    "/v1/collections": (200, {"collections": [COLLECTION]}),
    "/v1/vectors/search": (200, FOUND),
    "/v1/collections/a/vectors": (200, {"results": [{"id": "a", "outcome": "unchanged"}]}),
    "/v1/collections/a/vectors/a/history": (200, {"versions": [{"kind": "expire"}]}),
    "/v1/cluster": (403, {"error": {"code": "tenant_suspended", "message": "no"}}),
    "/v1/journal": (402, {"error": {"code": "quota_exceeded", "message": "no"}}),
}


class Newer(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, answer = ANSWERS[self.path.partition("?")[0]]
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_POST = do_GET


@pytest.fixture(scope="module")
def newer() -> Iterator[VecraftClient]:
    with HTTPServer(("127.0.0.1", 0), Newer) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        with VecraftClient(f"127.0.0.1:{server.server_port}") as client:
            yield client
        server.shutdown()


def test_collections_keep_unknown_values(newer: VecraftClient) -> None:
    (found,) = newer.list_collections()
    assert (found.metric, found.schema, found.raw) == ("hamming", {"body": "text"}, COLLECTION)


def test_an_unknown_level_keeps_its_text_and_is_not_sent(newer: VecraftClient) -> None:
    with pytest.warns(VecraftWarning, match="something new"):
        response = pickle.loads(pickle.dumps(newer.vector_search([1.0])))
    level = response.consistency_info.level_achieved
    assert (level.name, level.value) == ("UNKNOWN", "regional")
    assert response.consistency_info.level_requested is ConsistencyLevel.EVENTUAL
    assert response.search_info.strategy == "hybrid"
    assert repr(response).startswith("1 result, regional")
    with pytest.raises(InvalidArgumentError, match="not one of the levels"):
        newer.vector_search([1.0], consistency_level=level)


def test_histories_and_writes_have_new_kinds(newer: VecraftClient) -> None:
    assert [version.kind for version in newer.history("a", "a")] == ["expire"]
    assert newer.upsert("a", [{"id": "a", "vector": [1.0]}]).results[0].outcome == "unchanged"


def test_an_error_keeps_its_code_and_gets_the_class_of_its_status(newer: VecraftClient) -> None:
    with pytest.raises(PermissionDeniedError, match="tenant_suspended"):
        newer.cluster()
    with pytest.raises(VecraftError, match="quota_exceeded"):
        newer.journal()
