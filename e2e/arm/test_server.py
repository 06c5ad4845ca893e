"""A single server on ARM64 continues a data directory of x86-64, and hands it back."""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

import pyarrow as pa
import pyarrow.parquet as pq
import pytest

import records
from program import Program, Server, until

PAGE_KIB = 64
MODEL = "Xenova/all-MiniLM-L6-v2"
INDEXES = {
    f"{layout}-{quantization}": {"layout": layout, "quantization": quantization}
    for layout in ("fast", "compact")
    for quantization in ("none", "lvq8")
}
# A shard of fewer than about 1,500 records is scanned.
FIRST, MORE, SPLIT = 2_000, 2_100, 4_000


class Written(NamedTuple):
    data: Path
    checksums: dict[str, list[dict[str, str]]]


def all_checksums(server: Server) -> dict[str, list[dict[str, str]]]:
    names = [each["name"] for each in server.call("GET", "/v1/collections")["collections"]]
    return {name: records.checksums(server, name) for name in names}


def assert_no_complaint(server: Server) -> None:
    """A server that cannot use a checkpoint or the native kernel logs that, and still answers."""
    pattern = r'.*(?:"level":"ERROR"|Java kernel|quarantined|rebuilt|previous checkpoint).*'
    assert re.findall(pattern, server.log()) == []


@pytest.fixture(scope="module")
def written(x86: Program) -> Written:
    server = x86.serve("--data", "data")
    for name, index in INDEXES.items():
        records.create(server, name, index=index)
        records.write(server, name, 0, FIRST)
    records.create(server, "split", index=INDEXES["fast-lvq8"])
    records.write(server, "split", 0, SPLIT)
    checksums = all_checksums(server)
    server.stop()
    return Written(x86.directory / "data", checksums)


@pytest.fixture(scope="module")
def server(arm: Program, written: Written) -> Server:
    # The limit also lowers the number of vectors from which a graph is built in bulk.
    return arm.serve("--data", written.data, "--max-unlinked-vectors", 128, "--model", MODEL)


def test_it_opens_the_data_of_x86_with_equal_checksums(server: Server, written: Written) -> None:
    assert all_checksums(server) == written.checksums
    for name in INDEXES:
        assert records.shards(server, name)[0]["indexed_vectors"] == FIRST
    assert_no_complaint(server)


@pytest.mark.parametrize("name", INDEXES)
def test_it_searches_and_extends_a_graph(server: Server, name: str) -> None:
    (shard,) = records.shards(server, name)
    assert INDEXES[name].items() <= shard.items()
    records.assert_graph_finds_nearest(server, name, FIRST)
    records.write(server, name, FIRST, MORE)
    records.assert_graph_finds_nearest(server, name, MORE)


def test_it_builds_graphs_in_bulk(server: Server) -> None:
    """A split always builds in bulk, whereas an import does so only if it is fast enough."""
    before = server.log().count("is built in bulk")
    server.call("PATCH", "/v1/collections/split", {"shards": 2})
    until(lambda: len(records.shards(server, "split")) == 2, "the split")
    records.await_indexed(server, "split", SPLIT)
    assert server.log().count("is built in bulk") == before + 2
    records.assert_graph_finds_nearest(server, "split", SPLIT)


def test_it_runs_a_local_model(server: Server) -> None:
    server.call("PUT", "/v1/collections/notes", {"embedding": {"provider": "onnx", "model": MODEL}})
    texts = {"bank": "The bank raised its rates", "cats": "Cats sleep all afternoon"}
    notes = [{"id": key, "text": text} for key, text in texts.items()]
    server.call("POST", "/v1/collections/notes/vectors", {"vectors": notes, "ack": "applied"})
    for key, query in {"bank": "expensive loans", "cats": "a napping kitten"}.items():
        found = server.call(
            "POST", "/v1/collections/notes/search", {"text": query, "mode": "vector"}
        )
        assert found["results"][0]["id"] == key


def test_it_imports_each_compression(arm: Program, server: Server) -> None:
    columns = {codec: [f"{codec} " * 50] for codec in ("zstd", "lz4", "snappy", "brotli")}
    table = pa.table({"id": ["a"], "vector": [[1.0, 0.0]], **columns})
    pq.write_table(table, arm.directory / "größe.parquet", compression={c: c for c in columns})
    server.run("import", "größe.parquet", "--collection", "table")
    stored = server.call("GET", "/v1/collections/table/vectors/a")
    assert stored["metadata"] == {codec: texts[0] for codec, texts in columns.items()}


def test_x86_opens_its_data_with_equal_checksums(
    x86: Program, server: Server, written: Written
) -> None:
    """It stops the server of the other tests, so it is the last one."""
    records.create(server, "new", index=INDEXES["fast-lvq8"])
    records.write(server, "new", 0, FIRST)
    checksums = all_checksums(server)
    server.stop()
    assert_no_complaint(server)

    back = x86.serve("--data", written.data, "--model", MODEL)
    assert all_checksums(back) == checksums
    assert records.shards(back, "new")[0]["indexed_vectors"] == FIRST
    records.assert_graph_finds_nearest(back, "new", FIRST)
    records.assert_graph_finds_nearest(back, "split", SPLIT)
    assert_no_complaint(back)
