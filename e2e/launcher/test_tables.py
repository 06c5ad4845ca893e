"""Tables arrive with their values, and `import` and `upload` store them alike."""

from __future__ import annotations

import datetime
import random
from typing import Any

import numpy as np
import openpyxl
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq
import pytest
import vecraft

from program import SEED
from random_tables import Sample, random_sample
from target import Stored, Target, metadata

V = [[1.0, 0.0], [0.0, 1.0]]
CODECS = ["lz4", "brotli", "zstd", "snappy", "gzip", "none"]


def comparable(value: Any, midnight: str = "") -> Any:
    """Without null fields, which filters take for missing ones, and with dates as texts."""
    if isinstance(value, dict):
        return {k: comparable(v, midnight) for k, v in value.items() if v is not None}
    if isinstance(value, list):
        return [comparable(item, midnight) for item in value]
    if isinstance(value, datetime.date):
        return f"{value}{midnight}"
    # True equals 1 in Python.
    return ("bool", value) if isinstance(value, bool) else value


def assert_holds(stored: Stored, sample: Sample, route: str, midnight: str = "") -> None:
    assert stored.keys() == sample.records.keys(), route
    for id, (vector, fields) in sample.records.items():
        assert np.array_equal(np.array(stored[id][0], "f4"), np.array(vector, "f4")), (route, id)
        assert stored[id][1].keys() <= fields.keys(), (route, id)
        for name, expected in fields.items():
            found = comparable(stored[id][1].get(name))
            assert found == comparable(expected, midnight), (route, id, sample.table.field(name))


@pytest.mark.parametrize(
    "number", [*range(3), *(pytest.param(n, marks=pytest.mark.last_tier) for n in range(3, 36))]
)
def test_import_and_upload_store_a_random_table_with_its_values(
    number: int, target: Target
) -> None:
    print(f"VECRAFT_SEED={SEED}")
    rng = random.Random(f"{SEED}/{number}")
    sample = random_sample(rng, rows=1_200 if number % 12 == 11 else 40)
    table = sample.table
    file = target.parquet(
        table,
        compression=CODECS[number % len(CODECS)],
        row_group_size=rng.choice([17, 10_000]),
        use_dictionary=rng.random() < 0.5,
        data_page_version=rng.choice(["1.0", "2.0"]),
    )
    assert_holds(target.imported(file), sample, "import")

    # The manual names this one difference: upload writes a date as its midnight.
    midnight = "T00:00:00Z"
    uploaded = target.uploaded(pa.concat_tables([table.slice(0, 7), table.slice(7)]))
    assert_holds(uploaded, sample, "upload", midnight)
    assert target.uploaded(table.to_pandas(types_mapper=pd.ArrowDtype)) == uploaded

    # Polars lacks these types, and changes such columns when it takes them.
    lacking = ("decimal256", "duration[s]", "date64", "uuid")
    names = [f.name for f in table.schema if not any(kind in str(f.type) for kind in lacking)]
    records = {
        id: (vector, {name: fields[name] for name in names if name in fields})
        for id, (vector, fields) in sample.records.items()
    }
    frame = pl.from_arrow(table.select(names))
    assert_holds(target.uploaded(frame), Sample(table, records), "Polars", midnight)

    # What leaves as a table arrives again with the same values. Few rows are taken, because a
    # struct gets the keys of the maps of all rows, and would outgrow the limit of metadata.
    read = target.db.collection(target.names[1]).get(list(uploaded)[:40])
    expected = comparable({record.id: record.metadata for record in read})
    assert len(expected) == 40
    for left in (read.to_arrow(), read.to_polars(), read.to_pandas()):
        assert comparable(metadata(target.uploaded(left))) == expected, type(left)


def test_filters_find_the_values_of_a_frame_on_both_routes(target: Target) -> None:
    frame = pd.DataFrame(
        {
            "ID": np.array([2**63 + 5, 1], "uint64"),
            "Embedding": V,
            "crc": np.array([4_000_000_000, 1], "uint32"),
            "year": np.array([1999, 2020], "int16"),
            "p": np.array([0.1, 0.7], "float32"),
            "q": pd.array([None, 0.7], "Float32"),
            "size": pd.Categorical([None, 3]),
            "at": pd.to_datetime(["2024-03-01 01:00:00.5", "NaT"]).tz_localize("Europe/Berlin"),
            "day": [datetime.date(2024, 3, 1), None],
            "wait": pd.to_timedelta([1, 2], "s").as_unit("ms"),
            "raw": [b"ab", b"\xff"],
            "collection": ["maps", "coins"],
            "metadata": ["{}", "x"],
        }
    )
    imported = target.imported(target.parquet(frame), "--schema", "year=integer,day=datetime")
    assert "else as base64: raw" in target.printed
    assert "in the unit of their column: wait" in target.printed
    uploaded = target.uploaded(frame)
    assert comparable(metadata(uploaded)) == comparable(metadata(imported))
    assert imported["9223372036854775813"][1]["at"] == "2024-03-01T00:00:00.500Z"
    for name in target.names:
        count = target.db.collection(name).count
        assert [count("year >= 2000"), count("p >= 0.7"), count("crc > 1")] == [1, 1, 1]
        assert count({"q": np.float32(0.7)}) == count({"day": datetime.date(2024, 3, 1)}) == 1


@pytest.mark.parametrize("index", ["id", ["id", "lang"], "lang"])
def test_a_named_index_is_data(index: Any, target: Target) -> None:
    frame = pd.DataFrame({"id": [12, 10], "lang": ["de", "en"], "vector": V}).set_index(index)
    expected = {"12": (V[0], {"lang": "de"}), "10": (V[1], {"lang": "en"})}
    if index == "id":
        frame.index = pd.RangeIndex(12, 8, -2, name="id")
    file = target.parquet(frame)
    assert target.imported(file) == expected
    for data in (frame, pq.read_table(file), pq.ParquetFile(file)):
        assert target.uploaded(data) == expected


def test_an_index_that_is_left_out_is_reported(target: Target) -> None:
    frame = pd.DataFrame({"vector": V}, index=["a", "b"])
    expected: Stored = {"0": (V[0], {}), "1": (V[1], {})}
    assert target.imported(target.parquet(frame)) == expected
    assert "has no name, is left out" in target.printed
    for data in (frame, pa.table(frame)):
        with pytest.warns(vecraft.VecraftWarning, match="index has no name"):
            assert target.uploaded(data) == expected

    # A part of a table keeps the description of the whole one's index.
    part = pa.table(pd.DataFrame({"vector": V * 2}, index=pd.RangeIndex(5, 9, name="id"))).slice(2)
    assert target.imported(target.parquet(part)) == expected
    assert "The index id is left out: it has 4 values, the file 2 rows" in target.printed
    with pytest.warns(vecraft.VecraftWarning, match="index id is left out"):
        assert target.uploaded(part) == expected


def test_the_only_list_of_floats_is_the_vector(target: Target) -> None:
    frame = pd.DataFrame({"id": ["a", "b"], "openai": V, "tokens": [[1, 2], [3, 4]]})
    expected = {"a": (V[0], {"tokens": [1, 2]}), "b": (V[1], {"tokens": [3, 4]})}
    lines = target.text("a.jsonl", frame.to_json(orient="records", lines=True))
    for file in (target.parquet(frame), lines):
        assert target.imported(file) == expected
        assert " openai." in target.printed
    assert target.uploaded(frame) == target.uploaded(frame.to_dict("records")) == expected


def test_next_to_a_text_the_collection_decides_and_the_choice_is_reported(target: Target) -> None:
    vectors = np.eye(2, 384).tolist()
    frame = pd.DataFrame({"id": ["a", "b"], "Text": ["red", "blue"], "openai": vectors})
    file = target.parquet(frame)
    embedded = target.imported(file)
    assert "If they are the vectors, use --vector-field openai" in target.printed
    assert embedded["a"][1] == {"Text": "red", "text": "red", "openai": vectors[0]}
    with pytest.warns(vecraft.VecraftWarning, match="the numbers in openai become metadata"):
        assert target.uploaded(frame, embedding="hashing") == embedded

    expected = {"a": (vectors[0], {"Text": "red"}), "b": (vectors[1], {"Text": "blue"})}
    assert target.imported(file, into=target.new(dimension=384).name) == expected
    assert target.uploaded(frame, dimension=384) == expected


@pytest.mark.parametrize(
    ("column", "message"),
    [(pd.period_range("2024-01", periods=2, freq="M"), "(?i)period"), ([np.inf, 1], "inf")],
)
def test_values_that_metadata_cannot_hold_are_refused(
    column: Any, message: str, target: Target
) -> None:
    frame = pd.DataFrame({"vector": V, "odd": column})
    refusal = target.refusal(target.parquet(frame))
    assert "odd" in refusal and message.removeprefix("(?i)") in refusal
    for data in (frame, pa.table(frame)):
        with pytest.raises(vecraft.VecraftError, match=message):
            target.uploaded(data)


def test_a_nesting_that_the_parquet_library_misreads_is_refused(target: Target) -> None:
    kind = pa.map_(pa.string(), pa.struct({"a": pa.list_(pa.list_(pa.int8()))}))
    table = pa.table({"vector": V[:1], "deep": pa.array([[("k", {"a": [[1]]})]], kind)})
    assert "column deep is a map of structs" in target.refusal(target.parquet(table))
    assert metadata(target.uploaded(table)) == {"0": {"deep": {"k": {"a": [[1]]}}}}


def test_an_empty_row_group_is_no_damage(target: Target) -> None:
    table = pa.table({"id": ["a", "b"], "vector": V})
    file = target.directory / "gaps.parquet"
    with pq.ParquetWriter(file, table.schema) as writer:
        for part in (table[:0], table[:1], table[:0], table[1:], table[:0]):
            writer.write_table(part)
    assert target.imported(file) == {"a": (V[0], {}), "b": (V[1], {})}


def test_one_field_is_id_and_text(target: Target) -> None:
    lines = target.text("a.jsonl", '{"word": "cat"}\n')
    for file in (lines, target.parquet(pa.table({"word": ["cat"]}))):
        stored = target.imported(file, "--id-field", "word", "--text-field", "word")
        assert metadata(stored) == {"cat": {"word": "cat", "text": "cat"}}


def test_a_table_of_structs_has_its_fields_listed(target: Target) -> None:
    refusal = target.refusal(target.parquet(pa.table({"doc": [{"body": "x"}]})))
    assert "its fields are doc" in refusal


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("a.jsonl", '{"vector": [1, 0]}\n{"vector": [null, 1]}\n'),
        ("a.csv", 'vector\n"[1, 0]"\n1,2,3\n"[0, 1'),
    ],
)
def test_a_bad_record_after_the_limit_is_not_read(name: str, content: str, target: Target) -> None:
    file = target.text(name, content)
    assert target.imported(file, "--limit", "1") == {"0": (V[0], {})}
    assert "line" in target.refusal(file, "--limit", "2")


def test_unsigned_arrays_keep_their_values(target: Target) -> None:
    file = target.directory / "a.npz"
    big = np.array([2**60 + 1, 2**64 - 1], "uint64")
    small = np.array([255, 1], "uint8")
    np.savez(file, vector=V, id=np.array([2**32 - 1, 2], "uint32"), big=big, small=small)
    assert metadata(target.imported(file)) == {
        "4294967295": {"big": 2**60 + 1, "small": 255},
        "2": {"big": 2**64 - 1, "small": 1},
    }


def test_a_spreadsheet_is_read_as_it_is_shown(target: Target) -> None:
    cells = {
        "text": ("one_x000D_\ntwo _x005F_x000D_ _x0024_1", "General", "one\r\ntwo _x000D_ $1"),
        "time": (0.4375, "h:mm", "10:30:00"),
        "midnight": (0, "h:mm AM/PM", "00:00:00"),
        "lap": (61.5 / 86_400, "mm:ss.0", "00:01:01.500"),
        "long": (1.5, "[h]:mm:ss", "36:00:00"),
        "hours": (-1.5, "[h]", "-36:00:00"),
        "moment": (45_352.4375, "yyyy-mm-dd hh:mm", "2024-03-01T10:30:00"),
        "month": (45_352, "mm", "2024-03-01"),
        "japanese": (45_352, 31, "2024-03-01"),
        "era": (45_352, 58, "2024-03-01"),
        "either": (45_352, 55, "2024-03-01"),
        "chinese": (0.4375, 32, "10:30:00"),
        "weight": (45_352, '0 "days"', 45_352),
    }
    book = openpyxl.Workbook()
    sheet = book.worksheets[0]
    sheet.append(list(cells))
    for column, (value, form, _) in enumerate(cells.values(), 1):
        cell = sheet.cell(2, column, value)
        cell.number_format = form if isinstance(form, str) else "0"
        if isinstance(form, int):
            # The library has no name for the formats of East Asia.
            cell._style.numFmtId = form
    book.save(target.directory / "a.xlsx")
    stored = target.imported(target.directory / "a.xlsx")
    assert metadata(stored) == {"0": {name: shown for name, (*_, shown) in cells.items()}}
