"""Collections as a notebook uses them."""

from __future__ import annotations

import inspect
from typing import Any

import numpy as np
import pandas as pd
import pytest
from vecraft_client import ApiKey
from vecraft_client.options import SearchOptions

import vecraft

ROWS = [
    {"id": "a", "vector": [1, 0, 0, 0], "title": "<b>A</b>", "year": 1965, "tag": 1},
    {"id": "b", "vector": [0, 1, 0, 0], "title": "B", "year": 1815, "tag": "x"},
    {"id": "c", "vector": [0, 0, 1, 0], "title": "C" * 300},
]


@pytest.fixture
def books(docs: vecraft.Collection) -> vecraft.Collection:
    docs.upload(ROWS)
    return docs


def test_records_are_found_read_changed_and_deleted(books: vecraft.Collection) -> None:
    hits = books.search(np.array([[1, 0.1, 0, 0]]), k=2)
    assert [hit.id for hit in hits] == ["a", "b"]
    assert [hit.id for hit in books.search([1, 0, 0, 0], filters="year < 1900")] == ["b"]
    assert books.get("a").metadata["year"] == 1965
    assert {record.id for record in books.get(["a", "c", "none"])} == {"a", "c"}
    books.patch("a", {"year": 1966})
    assert books.count({"year": 1966}) == 1
    assert books.delete("a") == 1
    assert books.delete(filters={"year": 1815}) == 1
    assert [record.id for record in books.scroll()] == ["c"]
    assert books.history("a")[0].kind == "delete"


def test_texts_are_searched_by_text(db: vecraft.Database) -> None:
    notes = db.create_collection("notes", embedding="hashing")
    notes.upload([{"text": "The journal orders all writes"}, {"text": "Cats sleep a lot"}])
    [hit] = notes.search("order of writes", k=1)
    assert (hit.id, hit.metadata["text"]) == ("0", "The journal orders all writes")
    assert repr(db.collection("notes")).startswith("Collection('notes', dimension=")
    db.drop("notes")
    db.drop("notes", missing_ok=True)
    with pytest.raises(vecraft.VecraftError, match="notes"):
        db.drop("notes")


def test_a_cell_shows_texts_as_text(books: vecraft.Collection) -> None:
    for answer in (books.search([1, 0, 0, 0]), books.scroll(), books.get(["a", "b", "c"])):
        shown = answer._repr_html_()
        assert "&lt;b&gt;A&lt;/b&gt;" in shown
        assert "<b>" not in shown
        assert "C" * 201 not in shown
        assert "1965" in shown
    assert "1 more" in vecraft.Records(list(books.scroll()) * 7)._repr_html_()


def test_answers_become_tables(books: vecraft.Collection) -> None:
    hits = books.search([1, 0, 0, 0], k=2)
    assert list(hits.to_pandas().columns) == ["id", "score", "tag", "title", "year"]
    assert hits.to_pandas()["year"].tolist() == [1965, 1815]
    assert hits.to_arrow().column("tag").to_pylist() == ["1", "x"]
    assert hits.to_polars()["score"][0] == pytest.approx(1)
    table = books.scroll(filters={"year": 1965}).to_arrow()
    assert str(table.schema.field("vector").type) == "fixed_size_list<item: float>[4]"
    assert books.search([1, 0, 0, 0], filters={"year": 1}).to_arrow().num_rows == 0
    frame = books.scroll().to_pandas()
    books.delete(frame["id"])
    assert books.upload(frame).written == 3
    assert books.get("a").vector == [1, 0, 0, 0]


@pytest.mark.parametrize(
    ("values", "typed"),
    [
        ([10, 9.99], None),
        ([[10], [9.99], []], None),
        ([{"a": 1}, {"a": 1.5}], None),
        ([{"a": 1}, {"b": [2**63]}], [{"a": 1, "b": None}, {"a": None, "b": [2**63]}]),
        ([{}, None], None),
        ([2**60 + 1, None], None),
        ([2**64 - 1, 1, None], None),
        ([2**63, -1, None], None),
        ([True, None], None),
        ([[0.5, None, 1, 2], None], None),
        ([10**40, 1], [str(10**40), "1"]),
        ([2**60 + 1, 0.5], [str(2**60 + 1), "0.5"]),
        ([[1, 2], ["a"]], ["[1, 2]", '["a"]']),
        ([True, 2], ["true", "2"]),
    ],
)
def test_tables_have_the_values_whichever_record_comes_first(
    values: list[Any], typed: list[Any] | None, docs: vecraft.Collection
) -> None:
    docs.upload({"vector": [1, 0, 0, 0], "x": value} for value in values)
    records = sorted(docs.scroll(), key=lambda record: record.id)
    for step in (1, -1):
        rows = vecraft.Records(records[::step])
        assert rows.to_arrow()["x"].to_pylist()[::step] == (typed or values)
        assert rows.to_polars()["x"].to_list()[::step] == (typed or values)
        assert [None if x is pd.NA else x for x in rows.to_pandas()["x"].tolist()][::step] == values
        assert rows._repr_html_().count("<tr>") == len(values) + 1


def test_a_search_lists_and_checks_the_options_of_the_client(books: vecraft.Collection) -> None:
    assert set(SearchOptions.__annotations__) < set(inspect.signature(books.search).parameters)
    assert [hit.id for hit in books.search([1, 0, 0, 0], 3, score_threshold=0.5)] == ["a"]
    with pytest.raises(TypeError, match="'filter'"):
        books.search([1, 0, 0, 0], filter="year > 1900")


def test_keys_are_created_listed_and_revoked(db: vecraft.Database) -> None:
    key = db.client.create_key("reader", "read")
    assert key.secret and key.secret not in repr(key)
    assert ApiKey(key.id, "reader", ["read"]) in db.client.list_keys()
    db.client.revoke_key(key.id)
    assert key.id not in [other.id for other in db.client.list_keys()]
