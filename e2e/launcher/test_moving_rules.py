"""Nothing is converted or lost in silence: one table of cases that `import` and `upload` run."""

from __future__ import annotations

import base64
import json
import re
import warnings
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import duckdb
import numpy as np
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq
import pytest
import vecraft
from vecraft_client import NotFoundError

from target import Stored, Target

Rows = list[dict[str, Any]]
A, B, C = [0.5, 1.0, 2.0], [3.0, -1.0, 0.25], [1.0, 1.0, 8.0]
YEAR = '{"year": 1999}'


def packed(vector: list[float], kind: str = "<f4") -> str:
    return base64.b64encode(np.array(vector, kind).tobytes()).decode()


@dataclass
class Case:
    rows: Rows
    stored: Stored
    """What the collection holds afterwards."""
    refusal: str = ""
    warning: str = ""
    """Without one, nothing is warned of."""
    last_warning: str = ""
    """Of the server, which follows that of the client."""
    before: Rows = field(default_factory=list)
    """Rows that another call has written first."""
    options: tuple[str, ...] = ()
    keywords: dict[str, Any] = field(default_factory=dict)
    """Of `upload`, with the effect of the options."""
    typed: bool = True
    """Whether the columns of a table can hold the rows, whose missing fields become nulls."""
    in_csv: bool = True
    """False where a list must differ from a text that looks like one."""
    definition: dict[str, Any] = field(default_factory=dict)
    """Of a collection that exists before the call, besides its dimension."""


PART = [{"doc_id": "a", "vector": A}, {"doc_id": "b", "vector": B}]
NUMBERED: Stored = {"0": (A, {"doc_id": "a"}), "1": (B, {"doc_id": "b"})}
OTHER_PART = [{"doc_id": "c", "vector": C}]
GAPS = [
    {"id": "a", "text": "one", "embedding": None},
    {"id": "b", "text": "two", "embedding": B},
    {"id": "c", "text": "three", "embedding": None},
]

PLACE = "(52.5,13.4)"
MANY = [{"vector": [1.0, float(n), 0.0]} for n in range(1_100)]
MORE = [{"vector": [3.0, float(n), 0.0]} for n in range(1_000)]
FLOATS = np.random.default_rng(0).standard_normal(64).astype("f4").tolist()
UNFIT = {
    "another type": '"year": "unknown"',
    "a fraction": '"year": [1.5]',
    "another type further down": '"by": {"age": true}',
    "no time": '"seen": "never"',
    "infinity": '"score": [Infinity]',
    "too many levels": f'"deep": {"[" * 40}{"]" * 40}',
}


def numbered(rows: Rows) -> Stored:
    return {
        str(n): (row["vector"], {name: row[name] for name in row.keys() - {"vector"}})
        for n, row in enumerate(rows)
    }


def labelled(*vectors: list[float]) -> Rows:
    return [{"vector": vector, "text": "n/a"} for vector in vectors]


def titled(*vectors: list[float]) -> Rows:
    return [{"vector": vector, "text": f"title {n}"} for n, vector in enumerate(vectors)]


CASES = {
    "row numbers of another part": Case(
        OTHER_PART,
        NUMBERED,
        "row numbers replace other records.*(--id-field |ids=data..)doc_id",
        before=PART,
    ),
    "the same part again": Case(PART, NUMBERED, before=PART),
    "a corrected part": Case(
        [PART[0], {"doc_id": "b", "vector": C}],
        {**NUMBERED, "1": (C, {"doc_id": "b"})},
        warning="row numbers replace other records",
        before=PART,
    ),
    "a part that is meant to replace": Case(
        OTHER_PART,
        {**NUMBERED, "0": (C, {"doc_id": "c"})},
        before=PART,
        options=("--duplicates", "last"),
        keywords={"ids": range(1)},
    ),
    "a null among the ids": Case(
        [{"id": 1, "vector": A}, {"id": None, "vector": B}, {"id": 7, "vector": C}],
        {},
        "another record has the id 1 already|row 1: an id is text",
    ),
    "a row number that is an id": Case(
        [{"vector": A}, {"id": 0, "vector": B}], {}, "has the id 0 already", typed=False
    ),
    "a row number among other ids": Case(
        [{"id": "a", "vector": A}, {"vector": B}],
        {"a": (A, {}), "1": (B, {})},
        warning="without an id.*get their row numbers",
        typed=False,
    ),
    "vectors as text": Case(
        [
            {"id": 1, "text": "a", "embedding": str(A)},
            {"id": 2, "text": "b", "embedding": "[1,1,8]"},
        ],
        {"1": (A, {"text": "a"}), "2": (C, {"text": "b"})},
    ),
    "vectors as base64": Case(
        [{"id": 1, "text": "a", "embedding": packed(A)}], {"1": (A, {"text": "a"})}
    ),
    "the only text of floats": Case([{"id": 1, "minilm": str(A)}], {"1": (A, {})}),
    "base64 of tiny floats": Case(
        [{"id": 1, "vector": packed([0.01, 0.02, 0.03] * 2, "<f2")}], {}, "number"
    ),
    "a late vector": Case(
        GAPS,
        {"a": (None, {"text": "one"}), "b": (B, {"text": "two"}), "c": (None, {"text": "three"})},
        warning="although other (records|rows) have one",
    ),
    "gaps that are skipped": Case(
        GAPS,
        {"b": (B, {"text": "two"})},
        options=("--skip-empty",),
        keywords={"skip_bad_rows": True},
    ),
    **{
        f"JSON text in {name}": Case(
            [{"id": 1, "vector": A, name: YEAR}, {"id": 2, "vector": B, name: None}],
            {"1": (A, {name: YEAR, "year": 1999}), "2": (B, {})},
        )
        for name in ("metadata", "payload", "$meta")
    },
    "JSON text that disagrees": Case(
        [{"id": 1, "vector": A, "year": 2000, "metadata": YEAR}],
        {"1": (A, {"metadata": YEAR, "year": 2000})},
        warning="field year has another value in metadata",
    ),
    "JSON text under another name": Case(
        [{"id": 1, "vector": A, "attrs": YEAR}],
        {"1": (A, {"attrs": YEAR})},
        warning="field attrs holds JSON as text",
    ),
    "a dictionary as Python prints it": Case(
        [{"id": 1, "vector": A, "metadata": "{'year': 1999}"}],
        {"1": (A, {"metadata": "{'year': 1999}"})},
        warning="not unpacked, because it is not JSON.*json.dumps",
    ),
    "several names of vectors": Case(
        [{"id": 1, "values": C, "vec": B, "embedding": A}],
        {"1": (A, {"values": C, "vec": B})},
        in_csv=False,
    ),
    "a gap next to another list": Case(
        [{**row, "values": C} for row in GAPS[:2]],
        {"a": (None, {"text": "one", "values": C}), "b": (B, {"text": "two", "values": C})},
        warning="although other (records|rows) have one",
        in_csv=False,
    ),
    "coordinates next to a list": Case(
        [{"id": 1, "loc": PLACE, "features": A}], {"1": (A, {"loc": PLACE})}, in_csv=False
    ),
    "coordinates next to a text field": Case(
        [{"id": 1, "title": "Berlin", "loc": PLACE}],
        {"1": (None, {"title": "Berlin", "loc": PLACE})},
        warning="loc becomes metadata",
        last_warning="a record has no vector",
        definition={"text_fields": ["title"]},
        in_csv=False,
    ),
    "a first row without the field of the vectors": Case(
        [{"id": "a", "text": "one"}, GAPS[1]],
        {"a": (None, {"text": "one"}), "b": (B, {"text": "two"})},
        warning="although other (records|rows) have one",
        typed=False,
    ),
    **{
        f"JSON text with {name}": Case(
            [{"id": 1, "vector": A, "payload": f'{{{unfit}, "n": 1}}'}],
            {"1": (A, {"payload": f'{{{unfit}, "n": 1}}', "n": 1})},
            warning=r"field \w+ of payload is not unpacked",
            definition={"schema": {"year": "integer", "by.age": "float", "seen": "datetime"}},
            typed=name == "another type",
        )
        for name, unfit in UNFIT.items()
    },
    "JSON text in a record that is large without it": Case(
        [{"id": 1, "vector": A, "a": "a" * 700_000, "payload": json.dumps({"b": "b" * 200_000})}],
        {"1": (A, {"a": "a" * 700_000, "payload": json.dumps({"b": "b" * 200_000})})},
        warning="payload is not unpacked, because the record would have more than",
        typed=False,
    ),
    "JSON text next to a list in metadata": Case(
        [{"id": 1, "vector": A, "payload": YEAR, "metadata": [1, 2]}],
        {"1": (A, {"payload": YEAR, "year": 1999, "metadata": [1, 2]})},
        typed=False,
    ),
    "base64 of 16-bit floats": Case(
        [{"id": 1, "vector": packed(FLOATS, "<f2")}], {}, "not a(n array of| sequence of)? number"
    ),
    "another part after equal rows": Case(
        MANY[:1_000] + [{"vector": [2.0, float(n), 0.0]} for n in range(1_100)],
        numbered(MANY + MORE),
        "row numbers replace other records",
        before=MANY + MORE,
        typed=False,
    ),
    "a late row of another part": Case(
        [*MANY[:-1], {"vector": C}],
        numbered([*MANY[:-1], {"vector": C}]),
        warning="row numbers replace other records.* 1099",
        before=MANY,
        typed=False,
    ),
    "the same rows in reverse order": Case(
        MANY[::-1], numbered(MANY[::-1]), before=MANY[:1_000], typed=False
    ),
    "another part with the same placeholder": Case(
        labelled(C, [5.0, 2.0, 1.0]),
        numbered(labelled(A, B)),
        "row numbers replace other records",
        before=labelled(A, B),
        typed=False,
    ),
    "the same texts with other vectors": Case(
        titled(C, [5.0, 2.0, 1.0]),
        numbered(titled(C, [5.0, 2.0, 1.0])),
        warning="row numbers replace other records",
        before=titled(A, B),
        typed=False,
    ),
    "bad rows with the id of a good one": Case(
        [{"id": "a", "vector": v} for v in (B, A, [0.0] * 3, [0.0] * 3)]
        + [{"id": "b", "vector": B}],
        {"a": (A, {}), "b": (B, {})},
        options=("--skip-bad-rows",),
        keywords={"skip_bad_rows": True},
    ),
    "bad rows that are skipped": Case(
        [{"id": n, "vector": v} for n, v in enumerate([[1.0, 2.0], A, [], [0.0] * 3, B])],
        {"1": (A, {}), "4": (B, {})},
        options=("--skip-bad-rows",),
        keywords={"skip_bad_rows": True},
    ),
}


def lines(rows: Rows, file: Path) -> Any:
    file.write_text("".join(json.dumps(row) + "\n" for row in rows))
    return rows


def by_pyarrow(rows: Rows, file: Path) -> Any:
    pq.write_table(pa.Table.from_pylist(rows), file)
    return pq.ParquetFile(file)


def by_polars(rows: Rows, file: Path) -> Any:
    pl.DataFrame(rows).write_parquet(file)
    return pl.read_parquet(file)


def by_duckdb(rows: Rows, file: Path) -> Any:
    duckdb.from_arrow(pa.Table.from_pylist(rows)).write_parquet(str(file))
    return duckdb.read_parquet(str(file))


def csv_by_duckdb(rows: Rows, file: Path) -> Any:
    table = duckdb.from_arrow(pa.Table.from_pylist(rows))
    table.write_csv(str(file))
    return table


# Each writes a file without an ending for `import`, and returns the same rows for `upload`.
WRITERS: list[Callable[[Rows, Path], Any]] = [
    lines,
    by_pyarrow,
    by_polars,
    by_duckdb,
    csv_by_duckdb,
]


def writers_of(case: Case) -> list[Callable[[Rows, Path], Any]]:
    return [w for w in WRITERS if case.in_csv or w is not csv_by_duckdb] if case.typed else [lines]


# The writers take turns in CI, and each has all cases in the last tier.
RUNS = [
    pytest.param(
        case,
        writer,
        id=f"{name}-{writer.__name__}",
        marks=[] if turn == number % len(writers_of(case)) else [pytest.mark.last_tier],
    )
    for number, (name, case) in enumerate(CASES.items())
    for turn, writer in enumerate(writers_of(case))
]


def without_nulls(stored: Stored) -> Stored:
    return {
        id: (vector, {name: value for name, value in fields.items() if value is not None})
        for id, (vector, fields) in stored.items()
    }


def assert_warned(case: Case, shown: list[str]) -> None:
    expected = [warning for warning in (case.warning, case.last_warning) if warning]
    assert len(shown) == len(expected), shown
    assert all(map(re.search, expected, shown, strict=False)), shown


@pytest.mark.parametrize(("case", "writer"), RUNS)
def test_import(case: Case, writer: Callable[[Rows, Path], Any], target: Target) -> None:
    name, file = target.name(), target.directory / "rows"
    if case.before or case.definition:
        target.db.create_collection(name, dimension=3, shards=1, **case.definition).upload(
            case.before
        )
    writer(case.rows, file)
    done = target.server.run(
        "import", file, "--collection", name, "--no-wait", *case.options, code=bool(case.refusal)
    )
    assert re.search(case.refusal, done.stderr), done.stderr
    if case.stored:
        assert target.stored(name) == case.stored
    else:
        with pytest.raises(NotFoundError):
            target.db.client.get_collection(name)
    assert_warned(case, re.findall("^warning: .*", done.stderr, re.MULTILINE))


@pytest.mark.parametrize(
    ("case", "writer"), [run.values for run in RUNS], ids=[run.id for run in RUNS]
)
def test_upload(case: Case, writer: Callable[[Rows, Path], Any], target: Target) -> None:
    collection = target.new(dimension=3, **case.definition)
    collection.upload(case.before)
    data = writer(case.rows, target.directory / "rows")
    with warnings.catch_warnings(record=True) as shown:
        warnings.simplefilter("always", vecraft.VecraftWarning)
        if case.refusal:
            with pytest.raises(vecraft.VecraftError, match=case.refusal):
                collection.upload(data, **case.keywords)
        else:
            collection.upload(data, **case.keywords)
    assert without_nulls(target.stored(collection.name)) == case.stored
    assert_warned(case, [str(w.message) for w in shown if w.category is vecraft.VecraftWarning])


def test_lists_of_bytes_are_warned_of(target: Target) -> None:
    half = np.array([0.5, 1, 2, -3], "<f2").view("u1")
    table = pa.table({"vector": pa.array([half], pa.list_(pa.uint8()))})
    expected: Stored = {"0": (half.tolist(), {})}
    assert target.imported(target.parquet(table)) == expected
    assert "warning: each byte in column vector becomes a dimension" in target.printed
    for data in (table, pl.from_arrow(table), table.to_pandas()):
        with pytest.warns(vecraft.VecraftWarning, match="each byte in column vector"):
            assert target.uploaded(data, dimension=8) == expected


def test_a_collection_that_embeds_keeps_an_encoded_vector_as_metadata(target: Target) -> None:
    rows = [{"id": "a", "text": "one", "embedding": str(A)}]
    lines(rows, target.directory / "rows")
    imported = target.imported(target.directory / "rows", "--embedding", "hashing")
    assert "If they are the vectors, use --vector-field embedding" in target.printed
    assert imported["a"][1] == {"text": "one", "embedding": str(A)}
    with pytest.warns(vecraft.VecraftWarning, match="embedding becomes metadata"):
        assert target.uploaded(rows, embedding="hashing") == imported


def test_an_object_in_place_of_the_vector_holds_named_vectors(target: Target) -> None:
    rows = [{"id": 1, "vector": {"d": A}, "payload": None}]
    file = target.directory / "rows"
    lines(rows, file)
    hint = re.search(r"--vectors '(.*?)', or .* --vector-field (\S+);", target.refusal(file))
    assert hint
    assert target.imported(file, "--vector-field", hint[2]) == {"1": (A, {})}
    target.imported(file, "--vectors", hint[1])
    target.uploaded(rows, vectors=json.loads(hint[1]))
    for name in target.names[-2:]:
        assert target.db.client.get(name, "1", consistency_level="strong").vectors == {"d": A}


def test_a_sparse_vector_may_be_called_vector(target: Target) -> None:
    sparse, named = {"indices": [1], "values": [0.5]}, {"vector": {"kind": "sparse"}}
    rows = lines([{"id": 1, "vector": sparse}], target.directory / "rows")
    target.imported(target.directory / "rows", "--vectors", json.dumps(named))
    target.uploaded(rows, vectors=named)
    for name in target.names:
        stored = target.db.client.get(name, "1", consistency_level="strong")
        assert stored.vectors == {"vector": sparse}


def test_rows_that_are_read_once_are_all_compared_with_the_stored_ones(target: Target) -> None:
    collection = target.new(dimension=3)
    collection.upload(MANY)
    with pytest.warns(vecraft.VecraftWarning, match="row numbers replace other records.* 1099"):
        collection.upload(iter([*MANY[:-1], {"vector": C}]))
    with pytest.raises(vecraft.VecraftError, match="row numbers replace other records"):
        collection.upload(iter(OTHER_PART))


def test_an_upsert_of_a_table_stores_its_texts_as_they_are(target: Target) -> None:
    fields = {"title": "Berlin", "loc": PLACE, "emb": PLACE, "metadata": YEAR, "payload": YEAR}
    collection = target.new(text_fields=["title"], schema={"year": "keyword"})
    collection.upsert(pa.Table.from_pylist([{"id": "a", **fields}]))
    assert target.stored(collection.name) == {"a": (None, fields)}
