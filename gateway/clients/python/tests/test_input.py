"""What people have in their notebooks is sent as JSON has it, or refused by its name."""

from __future__ import annotations

import copy
import json
import math
from collections.abc import Callable
from dataclasses import asdict
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

import numpy as np
import pandas as pd
import pytest
from mock_server import NOTHING_FOUND, RECORD, WRITTEN, Server, ok

from vecraft_client import (
    ConsistencyLevel,
    Delete,
    InvalidArgumentError,
    Patch,
    Record,
    SearchResult,
    Upsert,
    VecraftClient,
    VecraftError,
    VecraftWarning,
)

BATCH = {"results": [{"id": "a", "version": "7", "outcome": "written"}], "hlc": "7"}


class Colour(str, Enum):  # noqa: UP042
    RED = "red"


def sent(records: Any) -> Any:
    server = Server(ok(BATCH))
    server.client().upsert("c", records)
    return server.body()["vectors"]


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        (np.int64(2020), 2020),
        (np.float32(0.5), 0.5),
        (np.float64(0.1), 0.1),
        (np.bool_(True), True),
        (np.str_("a"), "a"),
        (np.array([1, 2]), [1, 2]),
        (np.array(["2024-03-01"], dtype="datetime64[ns]"), ["2024-03-01T00:00:00Z"]),
        (np.datetime64("2024-03-01T10:00:00.5", "ns"), "2024-03-01T10:00:00.500000Z"),
        (np.datetime64("NaT"), None),
        (float("nan"), None),
        (np.float64("nan"), None),
        (Decimal("NaN"), None),
        (pd.NA, None),
        (pd.NaT, None),
        (pd.Timestamp("2024-03-01 10:00"), "2024-03-01T10:00:00Z"),
        (pd.Timestamp("2024-03-01", tz="Europe/Berlin"), "2024-03-01T00:00:00+01:00"),
        (pd.Series([1, 2]), [1, 2]),
        (datetime(2024, 3, 1, tzinfo=UTC), "2024-03-01T00:00:00Z"),
        (datetime(2024, 3, 1), "2024-03-01T00:00:00Z"),
        (
            datetime(1890, 1, 1, tzinfo=timezone(timedelta(minutes=53, seconds=28))),
            "1889-12-31T23:06:32Z",
        ),
        (date(2024, 3, 1), "2024-03-01T00:00:00Z"),
        (time(10, 30), "10:30:00"),
        (UUID(int=1), "00000000-0000-0000-0000-000000000001"),
        (Decimal("1.10"), 1.1),
        (Decimal(12), 12),
        (Colour.RED, "red"),
        ((1, "a"), [1, "a"]),
        ({"b", "a"}, ["a", "b"]),
        ({2020: {"x": None}}, {"2020": {"x": None}}),
        ({np.int64(1): 2}, {"1": 2}),
        (10**30, 10**30),
    ],
)
def test_values_of_metadata(given: Any, expected: Any) -> None:
    (item,) = sent([Upsert("a", [1], metadata={"x": given})])
    assert item["metadata"] == {"x": expected}
    assert type(item["metadata"]["x"]) is type(expected)


def loop() -> dict[str, Any]:
    value: dict[str, Any] = {}
    value["self"] = value
    return value


@pytest.mark.parametrize(
    ("record", "field"),
    [
        (Upsert("a", [1], metadata={"price": math.inf}), "metadata.price"),
        (Upsert("a", [1], metadata={"price": Decimal("Infinity")}), "metadata.price"),
        (Upsert("a", [1], metadata={"price": Decimal(1) / 3}), "metadata.price"),
        (Upsert("a", [1], metadata={"a": {"b": [1, object()]}}), "metadata.a.b[1]"),
        (Upsert("a", [1], metadata={"raw": b"x"}), "metadata.raw"),
        (Upsert("a", [1], metadata={"table": pd.DataFrame({"x": [1]})}), "metadata.table"),
        (Upsert("a", [1], metadata={"wait": timedelta(1)}), "metadata.wait"),
        (Upsert("a", [1], metadata={"half": "\ud800"}), "metadata.half"),
        (Upsert("a", [1], metadata={1: "a", "1": "b"}), "metadata"),  # type: ignore[dict-item]
        (Upsert("a", [1], metadata={"n": 10**5000}), "metadata.n"),
        (Upsert("a", [1], metadata=loop()), "metadata"),
        (Upsert("a", [1], metadata="x"), "metadata"),  # type: ignore[arg-type]
        (Upsert("a", [1, math.nan]), "vector[1]"),
        (Upsert("a", [1, 1e39]), "vector[1]"),
        (Upsert("a", [1, None]), "vector[1]"),  # type: ignore[list-item]
        (Upsert("a", "1, 2"), "vector"),  # type: ignore[arg-type]
        (Upsert("a", np.eye(2)), "vector"),
        (Upsert("a", text=7), "text"),  # type: ignore[arg-type]
        (Upsert("", [1]), "id"),
        (Upsert("x" * 513, [1]), "id"),
        (Upsert(None, [1]), "id"),  # type: ignore[arg-type]
        (Upsert(1.0, [1]), "id"),  # type: ignore[arg-type]
        (Upsert(True, [1]), "id"),  # type: ignore[arg-type]
        (Upsert("a", [1], if_version=1.5), "if_version"),  # type: ignore[arg-type]
        (Upsert("a", [1], collection="other"), "collection"),
        (Upsert("a", [1], collection="default"), "collection"),
        ({"vector": [1]}, "id"),
        ({"id": "a"}, "vector"),
        ({"id": "a", "vector": [1], "x": 1, "metadata": {"x": 2}}, "x"),
        ("a", ""),
    ],
)
def test_errors_name_the_record_and_its_field(record: Any, field: str) -> None:
    server = Server(ok(BATCH))
    with pytest.raises(VecraftError) as refused:
        server.client().upsert("c", [Upsert("first", [1]), record])
    assert refused.value.field == f"vectors[1].{field}".rstrip(".")
    assert isinstance(refused.value, (InvalidArgumentError, ValueError, TypeError))
    assert server.requests == []


def test_records_of_many_forms() -> None:
    expected = {"id": "7", "vector": [1, 2], "metadata": {"title": "x"}}
    row = {"id": np.int64(7), "vector": np.array([1, 2]), "title": "x"}
    table = pd.DataFrame({"id": [7], "vector": [[1, 2]], "title": ["x"], "text": [math.nan]})
    upsert = Upsert(7, [1, 2], metadata={"title": "x"})  # type: ignore[arg-type]
    nested = {"id": "7", "embedding": [1, 2], "metadata": {"title": "x"}}
    for records in (row, [row], iter([row]), table, upsert, [upsert], (nested,)):
        assert sent(records) == [expected]


def test_records_that_were_read_can_be_written() -> None:
    expected = [{"id": "a", "vector": [1], "metadata": {"version": "1.2"}}]
    line = {**expected[0], "version": "942472288736903172"}
    record = Server(ok(line)).client().get("c", "a")
    assert sent([record]) == sent([line]) == expected
    mine = {"id": "a", "vector": [1], "metadata": {"n": 1}, "version": "1.2"}
    assert sent([mine]) == [{"id": "a", "vector": [1], "metadata": {"n": 1, "version": "1.2"}}]


def test_the_version_of_a_record_without_a_vector_is_not_metadata() -> None:
    written = {"id": "a", "metadata": {"text": "words"}}
    line = {**written, "version": "942472288736903172"}
    assert sent([line]) == [written]
    read = Record.from_json(line, with_vectors=False)
    assert sent([asdict(read) | {"vector": [1]}]) == [{**written, "vector": [1]}]


def test_a_hit_without_its_vectors_is_not_written_over_them() -> None:
    hit = {"id": "a", "score": 1, "metadata": {"n": 1}}
    with pytest.raises(InvalidArgumentError, match="read without its vectors"):
        sent([SearchResult.from_json(hit)])
    whole = SearchResult.from_json(hit | {"vector": [1]})
    assert sent([whole]) == [{"id": "a", "vector": [1], "metadata": {"n": 1}}]


def test_records_differ_by_their_named_vectors() -> None:
    line = {"id": "a", "version": "7", "vector": [1]}
    assert Record.from_json(line) == Record("a", 7, {}, [1])
    assert Record.from_json(line) != Record("a", 8, {}, [1])
    assert Record.from_json(line | {"vectors": {"image": [2]}}) != Record("a", 7, {}, [1])


def test_a_masked_number_is_refused_and_not_filled_in() -> None:
    matrix = np.ma.masked_equal([[1.0, 2.0], [3.0, 0.0]], 0)
    client = Server(ok(BATCH)).client()
    calls: dict[str, Callable[[], Any]] = {
        "vector[1]": lambda: client.vector_search(matrix[1]),
        "vectors[1][1]": lambda: client.search_many(matrix, collection="c"),
        "vectors[0].vector[1]": lambda: client.upsert("c", [{"id": 1, "vector": matrix[1]}]),
        "vectors.tokens[1][1]": lambda: client.patch("c", 1, vectors={"tokens": matrix}),
    }
    for field, call in calls.items():
        with pytest.raises(InvalidArgumentError, match="not a number") as refused:
            call()
        assert refused.value.field == field
    assert sent([{"id": 1, "vector": matrix[0]}])[0]["vector"] == [1, 2]


def test_a_text_is_kept_as_import_keeps_it() -> None:
    assert sent(Upsert("a", text="hello")) == [
        {"id": "a", "text": "hello", "metadata": {"text": "hello"}}
    ]
    mine = {"text": "mine", "n": 1}
    assert sent(Upsert("a", text="hello", metadata=mine)) == [
        {"id": "a", "text": "hello", "metadata": mine}
    ]
    assert sent(Upsert("a", [1], text="hello")) == [
        {"id": "a", "vector": [1], "metadata": {"text": "hello"}}
    ]
    server = Server(ok(WRITTEN))
    server.client().insert_vector(text="hello")
    assert server.body() == {"text": "hello", "metadata": {"text": "hello"}}
    server.client().transact([Upsert("a", text="hello")])
    assert server.body()["operations"][0]["upsert"]["metadata"] == {"text": "hello"}


def test_a_text_that_metadata_cannot_hold_is_searched_all_the_same() -> None:
    with pytest.warns(VecraftWarning, match=r"vectors\[0\].text"):
        (item,) = sent(Upsert("a", text="x" * (1 << 20), metadata={"n": 1}))
    assert len(item["text"]) == 1 << 20
    assert item["metadata"] == {"n": 1}


@pytest.mark.parametrize(
    "vector",
    [
        [0.1, 2],
        (0.1, 2),
        np.array([0.1, 2]),
        np.array([0.1, 2], dtype=np.float32),
        np.array([[0.1, 2]]),
        [[0.1, 2]],
        [np.array([0.1, 2])],
        pd.Series([0.1, 2]),
        [np.float32(0.1), np.int64(2)],
        [Decimal("0.1"), 2],
        iter([0.1, 2]),
    ],
)
def test_vectors_of_many_forms(vector: Any) -> None:
    server = Server(ok(NOTHING_FOUND))
    server.client().vector_search(vector)
    assert np.array_equal(
        np.array(server.body()["vector"], dtype=np.float32), np.array([0.1, 2], dtype=np.float32)
    )


def test_every_float_is_read_back_as_it_was() -> None:
    bits = np.random.default_rng(1).integers(0, 2**32, 20_000, dtype=np.uint32)
    floats = bits.view(np.float32)
    floats = floats[np.isfinite(floats)]
    (item,) = sent(Upsert("a", floats))
    assert np.array_equal(np.array(item["vector"], dtype=np.float32), floats)


def test_arguments_of_many_forms() -> None:
    server = Server(ok(NOTHING_FOUND))
    server.client().vector_search(
        [1],
        k=np.int64(3),
        consistency_level="strong",
        filters={
            "year": {"$in": {np.int64(1), np.int64(2)}},
            "when": {"$lt": datetime(2024, 3, 1, tzinfo=UTC)},
            "day": date(2024, 3, 1),
        },
        include="vector",
        score_threshold=np.float32(0.5),
    )
    assert server.requests[0].headers["X-Consistency-Level"] == "strong"
    assert server.body() == {
        "k": 3,
        "vector": [1],
        "include": ["vector"],
        "score_threshold": 0.5,
        "filters": {
            "year": {"$in": [1, 2]},
            "when": {"$lt": {"$datetime": "2024-03-01T00:00:00Z"}},
            "day": {"$datetime": "2024-03-01T00:00:00Z"},
        },
    }


def test_one_id_is_not_taken_for_its_characters() -> None:
    server = Server(ok({"vectors": [], "accepted": 1}))
    client = server.client()
    for ids in ("abc", ["abc"], np.array(["abc"])):
        client.get_many("c", ids)  # type: ignore[arg-type]
        assert server.body()["ids"] == ["abc"]
        client.delete_many("c", ids=ids)  # type: ignore[arg-type]
        assert server.body()["ids"] == ["abc"]
    client.get_many("c", 7)
    assert server.body()["ids"] == ["7"]


@pytest.mark.parametrize(
    ("call", "field"),
    [
        (lambda c: c.vector_search([1], k=2.5), "k"),
        (lambda c: c.vector_search([1], k=None), "k"),
        (lambda c: c.vector_search([1], consistency_level="fresh"), "consistency_level"),
        (lambda c: c.vector_search([1], score_threshold="high"), "score_threshold"),
        (lambda c: c.vector_search([1], filters={"a": object()}), "filters.a"),
        (lambda c: c.vector_search([1], filters=["a"]), "filters"),
        (lambda c: c.vector_search([1], as_of=datetime(2024, 3, 1)), "as_of"),
        (lambda c: c.vector_search([1], as_of=pd.NaT), "as_of"),
        (lambda c: c.vector_search([1], as_of=1.5), "as_of"),
        (lambda c: c.vector_search(text=7), "text"),
        (lambda c: c.get("c", "a", max_staleness_ms="x"), "max_staleness_ms"),
        (lambda c: c.get("c", 1.5), "id"),
        (lambda c: c.delete_many("c"), "ids"),
        (lambda c: c.delete_many("c", ids=["a"], filters={"x": 1}), "ids"),
        (lambda c: c.get_many("c", ["a", None]), "ids[1]"),
        (lambda c: c.patch("c", "a", {"x": math.inf}), "metadata.x"),
        (
            lambda c: c.transact([Delete("a"), Patch("b", {"x": 1j})]),
            "operations[1].patch.metadata.x",
        ),
        (lambda c: c.transact(["a"]), "operations[0]"),
        (lambda c: c.upsert("c", 7), "vectors"),
        (lambda c: c.create_collection("c", dimension="x"), "dimension"),
    ],
)
def test_errors_name_the_argument(call: Callable[[VecraftClient], Any], field: str) -> None:
    server = Server(ok(WRITTEN))
    with pytest.raises(InvalidArgumentError) as refused:
        call(server.client())
    assert refused.value.field == field
    assert server.requests == []


def test_a_record_without_collection_stays_so_when_copied() -> None:
    record = copy.deepcopy(Upsert("a", [1]))
    assert record.collection == "default"
    assert record.operation()["collection"] == "default"
    assert [item["id"] for item in sent(record)] == ["a"]
    assert json.dumps(record.item()) == '{"id": "a", "vector": [1.0]}'


def test_levels_by_name() -> None:
    for name in ("bounded", "BOUNDED_STALENESS", ConsistencyLevel.BOUNDED_STALENESS):
        server = Server(ok(RECORD))
        server.client().get("c", "a", consistency_level=name, max_staleness_ms=np.int64(5))
        assert server.requests[0].headers["X-Consistency-Level"] == "bounded"
        assert server.requests[0].headers["X-Max-Staleness-Ms"] == "5"
