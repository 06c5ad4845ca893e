"""`import` takes folders and the dumps of other systems, and its hints work."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.dataset
import pyarrow.feather
import pyarrow.parquet as pq
import pytest

from moving_page import blocks
from target import Stored, Target, metadata

A, B = [0.5, 1.0, 2.0], [3.0, -1.0, 0.25]
TABLE = pa.table({"id": ["a", "b"], "vector": [A, B]})
STORED: Stored = {"a": (A, {}), "b": (B, {})}
LAST = pytest.mark.last_tier


def few(cases: dict[str, Any], *in_ci: str) -> list[Any]:
    """Each start of the program costs seconds, so most cases are left to the last tier."""
    return [pytest.param(v, id=k, marks=[] if k in in_ci else [LAST]) for k, v in cases.items()]


PARTITIONERS: dict[str, Callable[[pa.Table, Path], Any]] = {
    "pyarrow": lambda table, to: pq.write_to_dataset(table, to, ["lang", "year"]),
    "Polars": lambda table, to: pl.DataFrame(table).write_parquet(
        to, partition_by=["lang", "year"]
    ),
    "DuckDB": lambda table, to: duckdb.from_arrow(table).write_parquet(
        str(to), partition_by=["lang", "year"]
    ),
}


@pytest.mark.parametrize("write", few(PARTITIONERS, "DuckDB"))
def test_folders_become_fields(write: Callable[[pa.Table, Path], Any], target: Target) -> None:
    fields = [{"lang": "de", "year": 1999}, {"lang": "a/b c+ü=%", "year": 2001}, {"year": 1999}]
    rows = [{"id": f"r{n}", "vector": A, **some} for n, some in enumerate(fields)]
    folder = target.directory / "parts"
    write(pa.Table.from_pylist(rows), folder)
    (folder / "_SUCCESS").touch()
    assert metadata(target.imported(folder)) == {f"r{n}": some for n, some in enumerate(fields)}
    assert "3 files have 3 rows" in target.printed


def test_parts_differ_and_their_row_numbers_run_through(target: Target) -> None:
    folder = target.directory / "My parts"
    folder.mkdir()
    pq.write_table(pa.table({"vector": [A, A], "n": [0, 1]}), folder / "part-2.parquet")
    pq.write_table(pa.table({"vector": [A]})[:0], folder / "part-3.parquet")
    (folder / "part-4.parquet").touch()
    pq.write_table(pa.table({"embedding": [B], "note": ["x"]}), folder / "part-10.parquet")
    target.names.append("my-parts")
    target.server.run("import", folder / "*.parquet", "--no-wait")
    expected = {"0": (A, {"n": 0}), "1": (A, {"n": 1}), "2": (B, {"note": "x"})}
    assert target.stored("my-parts") == expected

    # Another folder has the same row numbers.
    other = target.directory / "other"
    other.mkdir()
    np.save(other / "a.npy", np.array([[1.0, 2, 3]]))
    refused = target.server.run("import", other, "--collection", "my-parts", code=1)
    assert "row numbers replace other records" in refused.stderr
    assert target.stored("my-parts") == expected


def test_bad_rows_are_listed_with_their_files(target: Target) -> None:
    first = target.text(
        "a.jsonl", '{"id": "a", "vector": [1, 0]}\n{"id": "n", "vector": [NaN, 1]}\n{\n'
    )
    second = target.text("b.csv", "id,vector\nz,0 0\nshort\na,0 1\n")
    assert "--skip-bad-rows leaves such rows out" in target.refusal(first)
    name = target.name()
    done = target.server.run(
        "import",
        first,
        second,
        "--collection",
        name,
        "--skip-bad-rows",
        "--duplicates=last",
        "--json",
    )
    result = json.loads(done.stdout)
    assert (result["imported"], result["duplicates"], result["rejected"]) == (2, 1, 4)
    assert {row["place"]: row["id"] for row in result["rejected_rows"]} == {
        f"line 2 of {first}": "n",
        f"line 3 of {first}": None,
        f"line 2 of {second}": "z",
        f"line 3 of {second}": "short",
    }
    assert f"Left out line 2 of {first} (id n): number 0 of the vector is NaN" in done.stderr
    assert target.stored(name) == {"a": ([0, 1], {})}


@pytest.mark.parametrize(
    "ids", few({"numbers": [1, 2], "nested": [{"$oid": "a"}, {"$oid": "b"}]}, "numbers")
)
def test_parts_with_equal_ids_are_refused(ids: list[Any], target: Target) -> None:
    folder = target.directory / "parts"
    folder.mkdir()
    pq.write_table(pa.table({"vector": [A, A], "id": ids}), folder / "a.parquet")
    pq.write_table(pa.table({"vector": [B], "id": ids[1:]}), folder / "b.parquet")
    assert re.search("row 0 of .*b.parquet repeats row 1 of .*a.parquet", target.refusal(folder))


@pytest.mark.parametrize(
    "kind", few({"list": pa.list_(pa.float32()), "large": pa.large_list(pa.float32())}, "list")
)
def test_lists_of_floats_keep_their_rows_across_batches(kind: Any, target: Target) -> None:
    vectors = np.random.default_rng(0).standard_normal((700, 300), "f4").tolist()
    bad = {0: None, 217: [], 218: None, 436: [*vectors[0][1:], None], 699: None}
    column = pa.array([bad.get(n, vector) for n, vector in enumerate(vectors)], kind)
    table = pa.table({"vector": column, "id": range(700)})
    file = target.directory / "rows.parquet"
    with pq.ParquetWriter(file, table.schema, data_page_size=10_000) as writer:
        for part in (table[:500], table[:0], table[500:]):
            writer.write_table(part)
    stored = target.imported(file, "--skip-bad-rows")
    assert {id: np.array(v, "f4").tolist() for id, (v, _) in stored.items()} == {
        str(n): v for n, v in enumerate(vectors) if n not in bad
    }
    assert "Left out as bad rows: 5." in target.printed


def test_the_vectors_of_spark_are_read_in_both_forms(target: Target) -> None:
    dense = {"type": 1, "size": None, "indices": None, "values": A}
    sparse = {"type": 0, "size": 3, "indices": [2], "values": [4.0]}
    file = target.parquet(pa.table({"id": [1, 2], "features": [dense, sparse]}))
    hint = re.search(r"use (--vector-field) (\S+)", target.refusal(file))
    assert hint
    assert target.imported(file, *hint.groups()) == {"1": (A, {}), "2": ([0, 0, 4], {})}


@LAST
def test_a_page_of_the_recipe_for_chroma_has_room_for_the_largest_vectors(target: Target) -> None:
    [recipe] = blocks("Chroma", "python")
    [size] = {int(number) for number in re.findall(r"(?:limit=|count\(\), )(\d+)", recipe)}
    vectors = np.random.default_rng(0).standard_normal((size, 4_096), "f4") / 64
    page = {"ids": list(map(str, range(size))), "embeddings": vectors.tolist()}
    assert len(target.imported(target.text("a.jsonl", json.dumps(page)), "--limit=2")) == 2


def test_an_address_gets_the_way_through_upload(target: Target) -> None:
    pq.write_to_dataset(
        TABLE.append_column("lang", [["de", "en"]]), target.directory / "it's", ["lang"]
    )
    hint = re.search(r"in Python: (.*)", target.refusal(f"file://{target.directory}/it's"))
    assert hint
    collection = target.new(dimension=3)
    eval(hint[1], {"collection": collection, "pyarrow": pyarrow})
    assert target.stored(collection.name) == {"a": (A, {"lang": "de"}), "b": (B, {"lang": "en"})}


def saved_dataset(file: Path) -> Path:
    import datasets

    datasets.Dataset(TABLE).save_to_disk(file)
    return file


def stream(file: Path) -> None:
    with pa.ipc.new_stream(file, TABLE.schema) as writer:
        writer.write_table(TABLE)


def benchmark(file: Path) -> None:
    import h5py

    with h5py.File(file, "w") as sets:
        sets["test"], sets["train"] = [B], [A, B]


def tensors(file: Path) -> None:
    from safetensors.numpy import save_file

    save_file({"weight": np.array([A, B], "f4")}, file)


CONVERTED: dict[str, Any] = {
    name: (name, write)
    for name, write in {
        "saved": saved_dataset,
        "stream.arrow": stream,
        "file.arrow": lambda file: pyarrow.feather.write_feather(TABLE, file),
        "a.feather": lambda file: pyarrow.feather.write_feather(TABLE, file),
        "a.orc": lambda file: TABLE.to_pandas().to_orc(file),
        "a.pkl": lambda file: TABLE.to_pandas().to_pickle(file),
        "a.hdf5": benchmark,
        "a.safetensors": tensors,
    }.items()
}


@pytest.mark.parametrize("case", few(CONVERTED, "a.hdf5"))
def test_a_hint_converts_the_file(
    case: Any, target: Target, monkeypatch: pytest.MonkeyPatch
) -> None:
    name, write = case
    file = target.directory / f"it's {name}"
    write(file)
    hint = re.search(r"convert it: (.*)", target.refusal(file))
    assert hint
    monkeypatch.chdir(target.directory)
    modules = {"np": np, "pd": pd, "pa": pa, "pq": pq}
    modules |= {
        name: __import__(name) for name in ("datasets", "h5py", "safetensors") if name in hint[1]
    }
    eval(hint[1], modules)
    [converted] = target.directory.glob("x.*")
    assert [vector for _, (vector, _) in sorted(target.imported(converted).items())] == [A, B]


PACKERS = {
    "zip": 'python3 -m zipfile -c "$1.zip" "$1"',
    "bz2": 'bzip2 -k "$1"',
    "xz": 'xz -k "$1"',
    "tar": 'tar cf "$1.tar" "$1"',
    "tgz": 'tar czf "$1.tgz" "$1"',
    "gz": 'gzip -k "$1"',
    "zst": 'zstd -q "$1"',
}


@LAST
@pytest.mark.parametrize("ending", PACKERS)
def test_a_hint_unpacks_the_file(ending: str, target: Target) -> None:
    program = {"zip": "unzip"}.get(ending, PACKERS[ending].split()[0])
    if not shutil.which(program):
        pytest.skip(f"{program} is not installed")
    file = target.directory / "it's $a.fvecs"
    file.write_bytes(np.int32(3).tobytes() + np.array(A, "f4").tobytes())
    subprocess.run(["sh", "-c", PACKERS[ending], "-", file.name], cwd=file.parent, check=True)
    file.unlink()
    hint = re.search(r"unpack it first: (.*)", target.refusal(f"{file}.{ending}"))
    assert hint
    subprocess.run(hint[1], shell=True, cwd=file.parent, check=True)
    assert target.imported(file) == {"0": (A, {})}


@LAST
def test_the_hints_for_other_arrangements_of_json_work(target: Target) -> None:
    file = target.text("a.json", json.dumps({"my rows": TABLE.to_pylist()}))
    hint = re.search(r"take them out with (jq -c '.*');", target.refusal(file))
    assert hint
    subprocess.run(f"{hint[1]} a.json > b.jsonl", shell=True, cwd=file.parent, check=True)
    assert target.imported(target.directory / "b.jsonl") == STORED

    frame = TABLE.to_pandas()
    frame.to_json(file)
    hint = re.search(r"records with (df.*\))", target.refusal(file))
    assert hint
    eval(hint[1], {"df": frame, "FILE": file})
    assert target.imported(file) == STORED


@LAST
def test_a_folder_of_several_formats_gets_a_pattern(target: Target) -> None:
    folder = target.directory / "data"
    (folder / "more").mkdir(parents=True)
    pq.write_table(TABLE[:1], folder / "a.parquet")
    pq.write_table(TABLE[1:], folder / "more" / "b.parquet")
    (folder / "info.json").write_text("{}")
    hint = re.search(r"a pattern such as '(.*)'", target.refusal(folder))
    assert hint
    assert target.imported(hint[1]) == STORED


def test_an_export_to_parquet_is_read_by_duckdb_and_imported_as_it_was(target: Target) -> None:
    named = {"image": {"dimension": 3}, "terms": {"kind": "sparse"}}
    source = target.new(dimension=3, vectors=named, text_fields=["text"], tenancy=True)
    source.tenant("other").upsert([{"id": "x", "vector": A}])
    rows = [
        {
            "id": "a",
            "vector": A,
            "text": "Größe",
            "year": 1999,
            "zero": -0.0,
            "vectors": {"terms": {7: 0.5}},
        },
        {"id": "b", "metadata": {"metadata": '{"n": 1}'}, "vectors": {"image": B}},
    ]
    source.tenant("acme").upsert(rows)
    file = target.directory / "acme.parquet"
    source.tenant("acme").export(file)
    columns = "id, vector, metadata->>'text', (vectors->'image')::FLOAT[]"
    read = duckdb.read_parquet(str(file)).select(columns).order("id").fetchall()
    assert read == [("a", A, "Größe", None), ("b", None, None, B)]
    assert pq.read_table(file).num_rows == 2

    copy = target.db.import_file(file, target.name(), tenant="acme")
    before, after = (
        {r.id: (r.vector, r.vectors, r.metadata) for r in each.tenant("acme").get(["a", "b", "x"])}
        for each in (source, copy)
    )
    assert before == after and len(after) == 2
    assert str(after["a"][2]["zero"]) == "-0.0"
