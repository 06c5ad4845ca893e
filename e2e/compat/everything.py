"""A server that uses the features of all levels, as released programs meet it."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
import time
from typing import Any
from urllib.parse import quote

from server import Server

INDEX_SECONDS = 60
COLLECTIONS: dict[str, dict[str, Any]] = {
    "only-texts": {},
    "with-everything": {
        "dimension": 2,
        "text_fields": {"title": {"weight": 2, "language": "german"}},
        "vectors": {"image": {"dimension": 2}, "terms": {"kind": "sparse"}, "tokens": {"kind": "multi", "dimension": 2}},
        "ttl": {"field": "end", "default_s": 3600},
        "audit": "results",
    },
    "Any Name, \N{LATIN SMALL LETTER A WITH DIAERESIS}": {"dimension": 2},
    "by-tenant": {"dimension": 2, "tenancy": True},
    "manhattan": {
        "dimension": 2,
        "metric": "l1",
        "indexes": {"year": "integer"},
        "annotations": {"of": "a program"},
        "allow_zero_vectors": True,
        "vectors": {"dropped": {"dimension": 2}, "kept": {"dimension": 2, "metric": "l1"}},
    },
}
BATCH = [
    {"upsert": [{"id": "a", "vector": [1, 2], "vectors": {"dropped": [0, 0], "kept": [1, 1]}}]},
    {"patch": [{"id": "a", "replace": True, "metadata": {"year": "unknown", "end": None}}]},
    {
        "patch_matching": {
            "filters": {"$ids": ["a"]},
            "remove": ["end"],
            "at": "o",
            "metadata": {"p": 1},
        }
    },
]
RECORDS = [
    {"id": "all", "vector": [1, 0], "text": "words", "vectors": {"terms": {"indices": [1], "values": [1]}}},
    {"id": "none", "vectors": {}},
]
USER = "reader"
PASSWORD = "a sentence of its own"
# Runs with the released package.
PYTHON = """
import sys
from vecraft_client import VecraftClient, VecraftError

with VecraftClient(sys.argv[1]) as client:
    assert set(sys.argv[3:]) <= {collection.name for collection in client.list_collections()}
    assert client.get_collection("only-texts").dimension == 0
    assert not client.get("with-everything", "none").vector
    assert {record.id for record in client.scroll("with-everything")} == {"all", "none"}
    assert [hit.id for hit in client.vector_search([1, 0], collection="with-everything").results] == ["all"]
    assert client.get_collection("by-tenant").records == 1
    assert client.get_collection("manhattan").schema == {}
    assert [hit.id for hit in client.vector_search([0, 0], collection="manhattan").results] == ["a"]
    assert len(client.history("manhattan", "a")) == 3
    assert len(client.operation(client.history("manhattan", "a")[0].request_id)["operations"]) == 3
    assert client.journal()["partitions"] and client.cluster()
    try:
        raise SystemExit(client.history("by-tenant", "a"))
    except VecraftError as refusal:
        assert refusal.code == "tenant_required"

with VecraftClient(sys.argv[1], api_key=sys.argv[2]) as user:
    assert [collection.name for collection in user.list_collections()] == ["with-everything"]
    assert [hit.id for hit in user.vector_search([1, 0], collection="with-everything").results] == ["all"]
"""


def create(server: Server) -> None:
    for name, definition in COLLECTIONS.items():
        server.done("PUT", f"/v1/collections/{quote(name, safe='')}", definition)
    server.done("POST", "/v1/collections/with-everything/vectors", {"vectors": RECORDS, "ack": "applied"})
    server.done(
        "POST",
        "/v1/collections/by-tenant/vectors",
        {"vectors": [{"id": "a", "vector": [1, 0]}], "ack": "applied"},
        X_Tenant="acme",
    )
    server.done(
        "POST", "/v1/collections/manhattan/vectors/batch", {"operations": BATCH, "ack": "applied"}
    )
    server.done("PATCH", "/v1/collections/manhattan", {"vectors": {"dropped": None}})
    user = {"kind": "user", "password": PASSWORD, "grants": ["search:with-*"]}
    server.done("PUT", f"/v1/identities/{USER}", user)
    key = {"name": "restricted", "grants": ["search:with-*"], "owner": USER, "expires": "2099-01-01T00:00:00Z"}
    server.done("POST", f"/v1/keys/{server.done('POST', '/v1/keys', key)['id']}/rotate", {})


def drop(server: Server) -> None:
    server.done("DELETE", f"/v1/identities/{USER}")
    for name in COLLECTIONS:
        server.done("DELETE", f"/v1/collections/{quote(name, safe='')}")


def check_python(source: pathlib.Path, server: Server) -> None:
    """The released client in ``source`` lists all collections, and uses those whose names it accepts."""
    session = server.done("POST", "/v1/sessions", {"name": USER, "password": PASSWORD})["token"]
    command = [sys.executable, "-c", PYTHON, server.endpoint, session, *COLLECTIONS]
    if subprocess.run(command, env=os.environ | {"PYTHONPATH": str(source)}).returncode:
        raise SystemExit(f"The client in {source} fails on the collections of this release.")


def gains_text_search(server: Server) -> list[str]:
    """What is wrong after the collection of texts that a release has made gets a text field."""
    notes = "/v1/collections/notes"
    page = {"limit": 10_000, "include": ["metadata"], "consistency_level": "strong"}
    records = server.done("POST", f"{notes}/vectors/scroll", page)["vectors"]
    # The first release kept no texts, so a field of its metadata is given words.
    server.done("PATCH", f"{notes}/vectors/{records[0]['id']}", {"metadata": {"title": "The Lighthouse"}})
    server.done("PATCH", notes, {"text_fields": {"text": {}, "title": {}}})
    expected = {
        "lighthouses": {records[0]["id"]},
        "keeper": {record["id"] for record in records if "keeper" in record["metadata"].get("text", "").split()},
    }
    found = {words: _found(server, notes, words) for words in expected}
    return [f"{words}: {found[words]} instead of {ids}" for words, ids in expected.items() if found[words] != ids]


def _found(server: Server, collection: str, words: str) -> set[str]:
    give_up = time.monotonic() + INDEX_SECONDS
    search = {"text": words, "mode": "text", "k": 1_000, "consistency_level": "strong"}
    while True:
        status, answer = server.call("POST", f"{collection}/search", search)
        if status == 200:
            return {hit["id"] for hit in answer["results"]}
        if "not_ready" not in str(answer) or time.monotonic() > give_up:
            raise SystemExit(f"A search for {words}: {status} {answer}")
        time.sleep(0.1)
