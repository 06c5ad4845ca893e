"""Uploads: every shape of data, bad rows, interruptions."""

from __future__ import annotations

import datetime
import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
import scipy.sparse
from vecraft_client import VecraftClient, _bare, _upload, _values, _writes, upload

import vecraft

N = 2_500
VECTORS = np.random.default_rng(1).normal(size=(N, 4)).astype("f4")


def frame() -> pd.DataFrame:
    return pd.DataFrame(
        {
            "id": [f"r{i}" for i in range(N)],
            "vector": list(VECTORS),
            "year": np.arange(N),
            "seen": pd.Timestamp("2024-03-01", tz="UTC"),
            "note": [None, pd.NA, np.nan, "x", np.float32(0.5)] * (N // 5),
        }
    )


def arrow() -> pa.Table:
    vectors = pa.FixedSizeListArray.from_arrays(VECTORS.ravel(), 4)
    return pa.table({"id": [f"r{i}" for i in range(N)], "vector": vectors, "year": range(N)})


SHAPES: dict[str, Any] = {
    "pandas": frame,
    "pandas with ids as index": lambda: frame().set_index("id"),
    "pandas without vectors": lambda: (frame().drop(columns="vector"), VECTORS),
    "polars": lambda: pl.from_arrow(arrow()),
    "arrow": arrow,
    "parts of a table": lambda: iter(arrow().to_batches(max_chunksize=700)),
    "dictionaries": lambda: [
        {"id": f"r{i}", "vector": VECTORS[i].tolist(), "year": i} for i in range(N)
    ],
    "a generator of records": lambda: (
        vecraft.Upsert(f"r{i}", VECTORS[i], metadata={"year": i}) for i in range(N)
    ),
}


@pytest.mark.parametrize("shape", SHAPES)
def test_data_of_any_shape_arrives(shape: str, docs: vecraft.Collection) -> None:
    data = SHAPES[shape]()
    data, vectors = data if isinstance(data, tuple) else (data, None)
    result = docs.upload(data, vectors=vectors)
    assert (result.written, result.duplicates, result.rejected) == (N, [], [])
    assert docs.count() == N
    record = docs.get("r1234")
    assert np.array_equal(np.array(record.vector, "f4"), VECTORS[1234])
    assert record.metadata["year"] == 1234


def test_whole_numbers_beside_missing_ones_stay_integers(docs: vecraft.Collection) -> None:
    """Pandas keeps such a column as floats; the schema has an integer."""
    table = pd.DataFrame({"vector": [[1, 0, 0, 0]] * 2, "year": [1965, None]})
    docs.upload(table)
    assert docs.count({"year": 1965}) == 1


def test_values_are_what_the_manual_says(docs: vecraft.Collection) -> None:
    docs.upload(frame())
    assert [docs.get(f"r{i}").metadata["note"] for i in range(5)] == [None, None, None, "x", 0.5]
    assert docs.get("r0").metadata["seen"] == "2024-03-01T00:00:00Z"
    assert docs.count({"seen": datetime.datetime(2024, 3, 1, tzinfo=datetime.UTC)}) == N


@pytest.mark.parametrize("ids", [None, np.arange(N)])
def test_arrays_have_row_numbers_as_ids(ids: Any, docs: vecraft.Collection) -> None:
    assert docs.upload(VECTORS.astype("f2"), ids=ids).written == N
    assert np.array_equal(np.array(docs.get(7).vector, "f2"), VECTORS[7].astype("f2"))


@pytest.mark.parametrize("id", [7, np.int64(7), 'a"\\\n', "größe"])
@pytest.mark.parametrize("dtype", ["f2", "f4", ">f8", "i1"])
def test_a_row_of_a_matrix_is_sent_as_any_record_is(id: Any, dtype: str) -> None:
    row = {"id": id, "vector": (VECTORS * 10).astype(dtype)[:4, 1]}
    for write in (_values.packed_json, _values.vector_json):
        general = _writes.upsert_json(_writes.record_of(row, ""), "", "docs", write)
        assert _bare.bare_record(row, write) == (str(id), general)


def test_a_wrong_row_of_a_matrix_is_named(docs: vecraft.Collection) -> None:
    matrix = VECTORS[:5].copy()
    matrix[3, 2] = np.nan
    with pytest.raises(vecraft.VecraftError, match=r"row 3 .*nan is not a finite"):
        docs.upload(matrix)


def test_of_rows_with_one_id_the_last_stays(docs: vecraft.Collection) -> None:
    rows = [{"id": i % 1_500, "vector": [1, 0, 0, i], "n": i} for i in range(2_000)]
    result = docs.upload(rows)
    assert result.duplicates == list(range(1_500, 2_000))
    assert docs.count() == 1_500
    assert [docs.get(i).metadata["n"] for i in (0, 499, 500)] == [1_500, 1_999, 500]
    assert "id" in rows[0]


def bad_rows() -> Iterator[dict[str, Any]]:
    for i in range(N):
        yield {"id": f"r{i}", "vector": VECTORS[i], "year": i}
        if i == 1_200:
            yield {"id": "short", "vector": [1, 2]}
            yield {"id": "nan", "vector": [1, 2, 3, float("nan")]}
            yield {"id": "typed", "vector": [1, 2, 3, 4], "year": "MCMLXV"}


def test_a_bad_row_ends_the_upload_and_is_named(docs: vecraft.Collection) -> None:
    with pytest.raises(vecraft.VecraftError, match=r"row 120[12] \(id '(short|nan)'\)") as raised:
        docs.upload(bad_rows())
    assert "continue with start=1000" in str(raised.value)
    assert docs.count() == 1_000
    with pytest.raises(vecraft.VecraftError, match=r"row 0 .*no row is stored"):
        docs.upload([[1, 2]])


def test_bad_rows_are_skipped_on_request(docs: vecraft.Collection) -> None:
    result = docs.upload(bad_rows(), skip_bad_rows=True)
    assert [(bad.row, bad.id) for bad in result.rejected] == [
        (1_201, "short"),
        (1_202, "nan"),
        (1_203, "typed"),
    ]
    assert "dimension" in result.rejected[0].reason
    assert result.written == docs.count() == N


def test_an_interrupted_upload_continues_at_its_checkpoint(
    docs: vecraft.Collection, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    def rows(interrupt: bool) -> Iterator[dict[str, Any]]:
        for i in range(N):
            if interrupt and i == 2_100:
                raise KeyboardInterrupt
            yield {"vector": VECTORS[i]}

    checkpoint = tmp_path / "upload.json"
    with pytest.raises(KeyboardInterrupt):
        docs.upload(rows(True), checkpoint=checkpoint)
    assert "rows before 2000 are stored" in capsys.readouterr().err
    assert docs.count() == 2_000
    assert docs.upload(rows(False), checkpoint=checkpoint).written == 500
    assert docs.count() == N
    assert not checkpoint.exists()


def interrupt_after(rows: list[Any], docs: vecraft.Collection, checkpoint: Path) -> None:
    def interrupted() -> Iterator[Any]:
        yield from rows
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        docs.upload(interrupted(), checkpoint=checkpoint)


FIRST = [{"id": f"a{i}", "vector": [1, 0, 0, i]} for i in range(N)]
OTHERS = {
    "other ids": ([{**row, "id": f"b{i}"} for i, row in enumerate(FIRST)], 0),
    "other vectors": ([{**row, "vector": [2, 0, 0, 0]} for row in FIRST], 0),
    "sorted": (FIRST[::-1], 0),
    "fewer rows": ([{"id": "b", "vector": [1, 0, 0, 0]}], 0),
    "a later row changed": ([*FIRST[:1_500], {**FIRST[1_500], "n": 1}, *FIRST[1_501:]], 1_000),
}


@pytest.mark.parametrize("other", OTHERS)
def test_a_checkpoint_skips_no_row_of_other_data(
    other: str, docs: vecraft.Collection, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    rows, same = OTHERS[other]
    interrupt_after(FIRST, docs, tmp_path / "upload.json")
    assert docs.upload(iter(rows), checkpoint=tmp_path / "upload.json").written == len(rows) - same
    assert f"Writing from row {same}" in capsys.readouterr().err
    stored = {r.id: {"id": r.id, "vector": r.vector, **r.metadata} for r in docs.scroll()}
    assert [stored[row["id"]] for row in rows] == rows


def test_a_checkpoint_outlasts_further_interruptions(
    docs: vecraft.Collection, tmp_path: Path
) -> None:
    for rows in (1_100, 2_100, 1_100):
        interrupt_after(FIRST[:rows], docs, tmp_path / "upload.json")
    assert docs.upload(FIRST, checkpoint=tmp_path / "upload.json").written == 500
    assert docs.count() == N


def test_a_checkpoint_without_digests_skips_nothing(
    docs: vecraft.Collection, tmp_path: Path
) -> None:
    checkpoint = tmp_path / "upload.json"
    checkpoint.write_text(json.dumps({"collection": str(docs.info().raw["id"]), "rows": 2_000}))
    assert docs.upload(FIRST, checkpoint=checkpoint).written == N


SQUARE = np.arange(16, dtype="f4").reshape(4, 4)
IDS = ["a", "b", "c", "d"]
SMALL = pd.DataFrame({"id": IDS, "vector": list(SQUARE)})
BY_ID = SMALL[["vector"]].set_axis(IDS)
PARTS: dict[str, dict[str, Any]] = {
    "a Series": {"data": SMALL.vector, "ids": SMALL.id},
    "a Series with an index": {"data": SMALL.set_index("id").vector},
    "the index as ids": {"data": BY_ID, "ids": BY_ID.index},
    "a Series of records": {"data": pd.Series(SMALL.to_dict("records"))},
    "a Series of Polars": {"data": pl.Series(SQUARE), "ids": pl.Series(IDS)},
    "a column of Arrow": {"data": pa.table(SMALL)["vector"], "ids": pa.array(IDS)},
    "a sparse matrix": {"data": scipy.sparse.coo_matrix(SQUARE), "ids": SMALL[["id"]]},
    "sparse vectors": {"data": SMALL[["id"]], "vectors": scipy.sparse.csr_array(SQUARE)},
    "sparse rows": {"data": list(scipy.sparse.csr_matrix(SQUARE)), "ids": IDS},
    "vectors in a frame": {"data": SMALL[["id"]], "vectors": pd.DataFrame(SQUARE)},
    "vectors in a square of Polars": {"data": SMALL[["id"]], "vectors": pl.DataFrame(SQUARE)},
    "vectors in a table of one column": {"data": SMALL[["id"]], "vectors": SMALL[["vector"]]},
    "vectors alone in a frame": {"vectors": pl.DataFrame(SQUARE), "ids": IDS},
    "numbered columns": {"data": pd.DataFrame(SQUARE).assign(id=IDS)},
    "a column for each dimension": {"data": pd.DataFrame(SQUARE).add_prefix("dim_"), "ids": IDS},
}


def assert_small(docs: vecraft.Collection) -> None:
    assert {r.id: (r.vector, r.metadata) for r in docs.scroll()} == {
        id: (vector, {}) for id, vector in zip(IDS, SQUARE.tolist(), strict=True)
    }


@pytest.mark.filterwarnings("error::vecraft.VecraftWarning")
@pytest.mark.parametrize("shape", PARTS)
def test_columns_and_matrices_arrive_by_rows(shape: str, docs: vecraft.Collection) -> None:
    docs.upload(**PARTS[shape])
    assert_small(docs)
    assert docs.search(scipy.sparse.csr_matrix(SQUARE)[0], k=1)[0].id == "a"


@pytest.mark.parametrize(
    "table", [pa.table(SMALL), SMALL.set_index("id"), pl.from_pandas(SMALL).rename({"id": "ID"})]
)
def test_upsert_takes_the_tables_of_upload(table: Any, docs: vecraft.Collection) -> None:
    docs.upsert(table)
    assert_small(docs)


def test_an_index_that_metadata_cannot_hold_is_reported(docs: vecraft.Collection) -> None:
    with pytest.warns(vecraft.VecraftWarning, match=r"index bin is left out: .* Interval\("):
        docs.upload(SMALL.assign(bin=pd.cut([1, 2, 3, 4], 2)).set_index("bin"))
    assert_small(docs)


def test_a_data_set_of_hugging_face_arrives(docs: vecraft.Collection) -> None:
    import datasets

    whole = datasets.Dataset.from_pandas(SMALL)
    transformed = whole.with_transform(lambda part: {"id": part["id"], "emb": part["vector"]})
    for data in (whole.shuffle(1), whole.with_format("numpy"), transformed):
        assert docs.upload(data).written == 4
        assert_small(docs)
        docs.delete(IDS)
    assert [item.id for item in docs.upsert(whole.select([2])).results] == ["c"]
    docs.upload(whole.to_iterable_dataset())
    docs.upload(whole["vector"], ids=whole["id"])
    assert_small(docs)
    with pytest.raises(vecraft.VecraftError, match="give one of them: train"):
        docs.upload(datasets.DatasetDict({"train": whole}))


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({}, "give a table"),
        ({"data": "text"}, "is not a table"),
        ({"data": VECTORS, "ids": [1, 2]}, "2 ids for 2500 rows"),
        ({"data": VECTORS[:3], "ids": {"u1", "u2", "u3"}}, "a set has no order"),
        ({"data": VECTORS[:2], "ids": {0: "u1", 1: "u2"}}, r"give its \.values\(\)"),
        ({"data": iter(({}, {})), "vectors": iter(VECTORS)}, "fewer or more vectors than rows"),
        ({"data": pl.LazyFrame({"vector": [[1]]})}, r"collect\(\)"),
        ({"data": SMALL[["id", "id", "vector"]]}, "two columns are named 'id'"),
        ({"data": pa.table({"gap": [pa.MonthDayNano([1, 2, 3])]})}, "gap has values of type month"),
        ({"data": [1]}, "row 0: 1 is not a record"),
        ({"data": [{"id": None, "vector": [1]}]}, "row 0: an id is text"),
    ],
)
def test_what_is_no_data_is_refused(
    arguments: dict[str, Any], message: str, docs: vecraft.Collection
) -> None:
    with pytest.raises(vecraft.VecraftError, match=message):
        docs.upload(**arguments)


def test_the_keys_and_values_of_a_dictionary_are_ids(docs: vecraft.Collection) -> None:
    names = {7: "u1", 3: "u2"}
    docs.upload(SQUARE[:2], ids=names.values())
    docs.upload(SQUARE[2:], ids=names.keys())
    assert [record.vector for record in docs.get(["u1", "u2", "7", "3"])] == SQUARE.tolist()


def test_without_numpy_everything_but_arrays_works(folder: Path, docs: vecraft.Collection) -> None:
    program = f"""
import sys
sys.modules["numpy"] = None
import vecraft
docs = vecraft.connect({str(folder)!r}).collection({docs.name!r})
docs.upload({{"id": i, "vector": [1, 2, 3, i]}} for i in range(3))
print(len(docs.search([1, 2, 3, 4])), docs.scroll()._repr_html_().count("<tr>"))
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert done.stdout == "3 4\n", done.stderr


def test_a_server_that_takes_no_packed_vectors_gets_numbers() -> None:
    """As released servers answer: they were made before vectors could be packed."""
    bodies = []

    def answer(request: httpx.Request) -> httpx.Response:
        if request.url.path.endswith("/count"):
            return httpx.Response(200, json={"count": 0})
        records = json.loads(request.content)["vectors"]
        bodies.append(records)
        if isinstance(records[0]["vector"], str):
            error = {"code": "invalid_argument", "message": "not a string"}
            return httpx.Response(400, json={"error": {**error, "field": "vectors[0].vector"}})
        results = [{"id": r["id"], "version": "1", "outcome": "written"} for r in records]
        return httpx.Response(200, json={"results": results, "hlc": "1"})

    client = VecraftClient("http://test", transport=httpx.MockTransport(answer))
    assert upload(client, "c", VECTORS, progress=True).written == N
    assert len(bodies) == 1 + -(-N // _upload._ROWS)
    assert bodies[1][3]["vector"] == pytest.approx(VECTORS[3].tolist())
