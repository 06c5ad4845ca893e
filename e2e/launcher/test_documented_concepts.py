"""Runs the examples of the pages on concepts as they are written, in the order of reading.

Every block must succeed. The tests then check what the text says about its result.
"""

from __future__ import annotations

import json
import re
from typing import Any

from machine import needs
from pages import Command, Reader, text_of
from program import Program, Server, until

BLOCK = re.compile(r"^```(\w*)\n(.*?)^```", re.DOTALL | re.MULTILINE)
CURL = 'curl() { command curl -q -sS --noproxy 127.0.0.1 --fail-with-body "$@"; }\n'
BOOKS = "/v1/collections/books"
FILTERED = "/v1/collections/documented-filters"


def follow(page: str, reader: Reader, without: str = "") -> dict[str, str]:
    """Returns what the blocks of each section print, by its heading."""
    printed: dict[str, str] = {}
    text = text_of(page)
    for block in BLOCK.finditer(text):
        title = re.findall(r"^#+ (.*)", BLOCK.sub("", text[: block.start()]), re.MULTILINE)[-1]
        if title == without or block[1] == "mermaid":
            continue
        assert block[1] == "bash", f"{page}: no test runs this block:\n{block[0]}"
        assert "curl" not in block[2] or "localhost:8750" in block[2], block[0]
        printed[title] = printed.get(title, "") + reader.run(Command(CURL + block[2]))
    return printed


def matching(server: Server, collection: str, filters: object = None) -> dict[str, Any]:
    body = {"consistency_level": "strong"} | ({} if filters is None else {"filters": filters})
    page = server.call("POST", f"{collection}/vectors/scroll", body | {"include": ["metadata"]})
    return {record["id"]: record.get("metadata", {}) for record in page["vectors"]}


def ids(response: str) -> list[str]:
    return [result["id"] for result in json.loads(response)["results"]]


def test_collections_writing_search_and_consistency(
    program: Program, shared_server: Server
) -> None:
    needs("curl 7.82 or newer", "curl", "--json", "{}", "--version")
    reader = Reader(program)
    reader.placeholders["localhost:8750"] = shared_server.endpoint.removeprefix("http://")
    reader.variables["VECRAFT_ENDPOINT"] = shared_server.endpoint

    printed = follow("reference/collections.md", reader)
    assert "title" in printed["Change, swap and drop"]
    assert shared_server.call("GET", BOOKS)["schema"] == {"year": "integer", "title": "keyword"}
    assert re.search(r"^films +films-2", printed["Aliases"], re.MULTILINE)
    aliases = shared_server.call("GET", "/v1/aliases")["aliases"]
    assert aliases == [{"alias": "previous", "collection": "films-1"}]
    sessions = matching(shared_server, "/v1/collections/sessions", "expires_at > '2099-01-01'")
    assert list(sessions) == ["day"]
    for name in ("films-1", "films-2", "sessions"):
        shared_server.call("DELETE", f"/v1/collections/{name}")

    printed = follow("reference/writing.md", reader)
    assert ids(printed["Upserts"]) == ["dune", "emma"]
    assert ids(printed["Named vectors"]) == ["sand"]
    shared_server.call("DELETE", "/v1/collections/articles")
    assert matching(shared_server, BOOKS) == {"dune": {"year": 1965}, "solaris": {}}

    assert ids(follow("concepts/vector-search.md", reader)["Vector search"]) == ["dune", "solaris"]
    assert shared_server.call("GET", BOOKS)["index"]["layout"] == "fast"

    printed = follow("concepts/consistency.md", reader)
    assert ids(printed["Levels"]) == ["dune", "solaris"]
    assert {"as_of", "staleness_ms"} <= set(json.loads(printed["Levels"])["consistency_info"])
    assert "1965" in printed["The past"]
    assert re.findall(r"\b(?:patch|upsert)\b", printed["History"]) == ["patch", "patch", "upsert"]
    shared_server.call("DELETE", BOOKS)


def test_tenants(program: Program, shared_server: Server) -> None:
    needs("curl 7.82 or newer", "curl", "--json", "{}", "--version")
    reader = Reader(program)
    reader.placeholders["localhost:8750"] = shared_server.endpoint.removeprefix("http://")
    reader.variables["VECRAFT_ENDPOINT"] = shared_server.endpoint

    printed = follow("guides/tenants.md", reader)
    assert re.search(r"^acme +1\nglobex +1", printed["Tenants"], re.MULTILINE)
    assert "Deleted 1 record of tenant globex" in printed["List, count, export and delete"]
    assert list(matching(shared_server, "/v1/collections/globex")) == ["1"]
    for name in ("tickets", "globex"):
        shared_server.call("DELETE", f"/v1/collections/{name}")


def test_shards(program: Program, shared_server: Server) -> None:
    reader = Reader(program)
    reader.variables["VECRAFT_ENDPOINT"] = shared_server.endpoint
    papers = "/v1/collections/papers"

    assert "split in the background" in follow("concepts/shards.md", reader)["Split on request"]
    until(lambda: len(shared_server.call("GET", papers)["shard_states"]) == 4, "four shards")
    shared_server.call("DELETE", papers)


def test_filters(shared_server: Server) -> None:
    text = text_of("reference/filters.md")
    # In the order of the table of names.
    names = [{"a": {"b": 7}}, {"a.b": 7}, {"a\\b": 7}, {"$cost": 7}, {"@id": 7}, {'5"': 7}, {"": 7}]
    stored = {f"name-{row}": metadata for row, metadata in enumerate(names)} | {
        "new": {"category": "documents", "year": 2020, "active": True},
        "inactive": {"category": "documents", "year": 2019, "active": False},
        "old": {"category": "documents", "year": 2019, "active": True},
        "other": {"category": "images", "year": 2020, "active": False},
    }
    records = [{"id": id, "vector": [1], "metadata": metadata} for id, metadata in stored.items()]
    shared_server.call("PUT", FILTERED, {"dimension": 1})
    shared_server.call("POST", f"{FILTERED}/vectors", {"vectors": records})

    (_, as_object), (_, as_text) = BLOCK.findall(text)
    for filters in (json.loads(as_object), as_text):
        assert set(matching(shared_server, FILTERED, filters)) == {"new", "inactive"}

    rows = text.partition("| name | in an object | in text |\n")[2].partition("\n\n")[0]
    cells = [row.strip("| ").split(" | ") for row in rows.splitlines()[1:]]
    assert len(cells) == len(names)
    for row, (_, in_object, in_text) in enumerate(cells):
        key = in_object.strip("`") if in_object.startswith("`") else ""
        for filters in ({key: 7}, f"{in_text.strip('`')} = 7"):
            assert set(matching(shared_server, FILTERED, filters)) == {f"name-{row}"}, filters
    shared_server.call("DELETE", FILTERED)
