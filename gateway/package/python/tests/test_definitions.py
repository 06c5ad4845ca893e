"""Collections with text fields, named vectors, expiry and any name, and their records."""

from __future__ import annotations

import uuid
import warnings
from collections.abc import Callable, Iterator
from typing import Any

import numpy
import pandas
import pytest
from scipy import sparse
from vecraft_client import (
    ConflictError,
    InvalidArgumentError,
    Patch,
    Upsert,
    VecraftClient,
    VecraftWarning,
)

import vecraft

Make = Callable[..., vecraft.Collection]
VECTORS: dict[str, Any] = {
    "image": {"dimension": 2, "metric": "dot"},
    "terms": {"kind": "sparse", "weighting": "idf"},
    "tokens": {"kind": "multi", "dimension": 2, "metric": "cosine"},
}
VALUES: dict[str, Any] = {
    "image": [1.0, 2.0],
    "terms": {"indices": [1, 3], "values": [0.5, -2.0]},
    "tokens": [[1.0, 0.0], [0.0, 1.0]],
}


@pytest.fixture
def make(db: vecraft.Database) -> Iterator[Make]:
    names: list[str] = []

    def create(name: str | None = None, **definition: Any) -> vecraft.Collection:
        names.append(name or uuid.uuid4().hex)
        return db.create_collection(names[-1], **definition)

    with warnings.catch_warnings():
        warnings.simplefilter("error", VecraftWarning)
        yield create
    for name in names:
        db.drop(name, missing_ok=True)


def test_a_definition_is_described_and_changed(make: Make) -> None:
    assert make().info().text_fields == {"text": {}}
    assert make(dimension=2).info().text_fields == {}
    notes = make(text_fields={"title": {"weight": 2}}, vectors=VECTORS, ttl={"field": "end"})
    info = notes.info()
    assert (info.dimension, info.metric, info.schema) == (0, "cosine", {"end": "datetime"})
    assert (info.vectors, info.ttl) == (VECTORS, {"field": "end"})
    assert make(notes.name, text_fields=["title"]).info().raw["id"] == info.raw["id"]

    info = notes.alter(text_fields=["title", "body"], ttl={"default_s": 60})
    assert info.text_fields == {"title": {"weight": 2}, "body": {}}
    assert info.ttl == {"field": "end", "default_s": 60}
    assert notes.alter(ttl=False).ttl is None
    with pytest.raises(ConflictError, match="cannot change"):
        notes.alter(vectors={"image": {"dimension": 3}})


@pytest.mark.parametrize(
    ("definition", "more"),
    [
        ({}, {}),
        ({"dimension": 2, "text_fields": ["text"]}, {"vector": [1, 0]}),
        ({"embedding": "hashing", "text_fields": ["text"]}, {}),
    ],
)
def test_the_text_of_a_record_is_kept_and_found(
    make: Make, definition: dict[str, Any], more: dict[str, Any]
) -> None:
    notes = make(**definition)
    notes.upload([{"id": 1, "text": 'red "shoes" \N{GRINNING FACE}', "year": 2024, **more}])
    notes.upsert([{"id": 2, "text": "blue hat", **more}])
    first, second = notes.get([1, 2])
    assert first.metadata == {"text": 'red "shoes" \N{GRINNING FACE}', "year": 2024}
    assert second.metadata == {"text": "blue hat"}
    assert (first.vector is None) == (not definition)
    assert [hit.id for hit in notes.search("shoe", mode="text")] == ["1"]
    notes.patch(1, {"text": "blue hat"})
    assert [hit.id for hit in notes.search("shoe hats", mode="text")] == ["1", "2"]
    assert not notes.search("shoe", mode="text")
    assert notes.get(1).vector == second.vector
    if not more:
        notes.upsert({"id": 3, "vectors": {}})
        notes.patch(3, {"text": "blue hat"})
        assert notes.get(3).vector == second.vector


def test_a_collection_of_texts_takes_empty_texts_and_keeps_numbers_as_metadata(make: Make) -> None:
    notes = make(text_fields=["title", "text"])
    rows: list[dict[str, Any]] = [{"text": ""}, {"title": "a", "place": [1.5, 2.5]}]
    assert notes.upload(rows).written == 2
    assert [record.metadata for record in notes.get([0, 1])] == rows


def test_a_missing_vector_is_reported_unless_it_is_intended(make: Make) -> None:
    docs = make(dimension=2)
    with pytest.raises(InvalidArgumentError, match="neither vector nor text"):
        docs.upload([{"id": 1, "vektor": [1, 0]}])
    with pytest.raises(InvalidArgumentError, match="no embedding"):
        docs.upsert({"id": 1, "text": "words"})
    with pytest.warns(VecraftWarning, match="has no vector"):
        docs.upsert({"id": 1, "vektor": [1, 0]})
    docs.upload([{"id": 2, "year": 2024, "vectors": {}}, {"id": 3, "vector": [1, 0]}])
    assert (docs.get(2).vector, docs.get(2).metadata, docs.count()) == (None, {"year": 2024}, 3)
    with pytest.raises(InvalidArgumentError, match="read without its vectors"):
        docs.upsert(list(docs.scroll(include="metadata")))


def test_named_vectors_come_back_from_every_form(make: Make) -> None:
    items = make(vectors=VECTORS)
    terms = sparse.csr_matrix([[0, 0.5, 0, -2]])
    arrays = {"image": numpy.array([1, 2]), "terms": terms, "tokens": numpy.eye(2)}
    items.upsert([{"id": 0, "vectors": VALUES}, Upsert("1", vectors=arrays)])
    items.upload([{"id": 2, **arrays, "terms": {3: -2, 1: 0.5}}])
    items.upload(pandas.DataFrame([{"id": 3, **VALUES}]))
    columns = {"image": numpy.array([[1, 2]]), "terms": terms, "tokens": numpy.eye(2)[None]}
    items.upload(vectors=columns, ids=[4])
    assert [(r.vectors, r.metadata) for r in items.get(range(5))] == [(VALUES, {})] * 5

    items.upload([{"id": 5, "image": [3, 4], "year": 2024}])
    expected = {record.id: record.vectors for record in items.scroll()}
    scroll = items.scroll()
    for table in (scroll, scroll.to_pandas(), scroll.to_arrow(), scroll.to_polars()):
        copy = make(vectors=VECTORS)
        copy.upload(table)
        assert {record.id: record.vectors for record in copy.scroll()} == expected


@pytest.mark.parametrize("call", ["upsert", "upload"])
def test_a_field_called_vectors_is_metadata_where_no_vector_has_a_name(
    make: Make, call: str
) -> None:
    docs = make(dimension=2)
    write = getattr(docs, call)
    quiet: list[dict[str, Any]] = [{"vectors": {}}, {"vectors": {"a": "b"}}, {"vectors.a": None}]
    alike: list[dict[str, Any]] = [{"vectors": {"wind": [3, 4]}}, {"vectors.wind": [3, 4]}]
    rows = [{"id": i, "vector": [1, 0], **fields} for i, fields in enumerate(quiet + alike)]
    write(rows[:3])
    with pytest.warns(VecraftWarning, match="stored as metadata"):
        write(iter(rows[3:]))
    assert [record.metadata for record in docs.get(range(5))] == quiet + alike
    with pytest.raises(InvalidArgumentError, match="no named vectors"):
        write([{"id": 9, "vectors": {"wind": [3, 4]}}])
    with pytest.raises(InvalidArgumentError, match="no named vectors"):
        docs.upload([{"id": 9, "vector": [1, 0]}], vectors={"wind": [[3, 4]]})


def test_a_named_vector_in_an_unusual_form_never_becomes_metadata(make: Make) -> None:
    items = make(dimension=2, vectors=VECTORS)
    from_json = {"1": 0.5, "3": -2}
    items.upload([{"id": 0, "terms": from_json}])
    items.upsert({"id": 1, "vector": [1, 0], "vectors": {"terms": from_json}})
    expected: tuple[dict[str, Any], ...] = ({"terms": VALUES["terms"]}, {})
    assert [(r.vectors, r.metadata) for r in items.get([0, 1])] == [expected] * 2
    with pytest.raises(InvalidArgumentError, match="'hello' is not an integer"):
        items.upsert({"id": 2, "vectors": {"terms": {"hello": 1.0}}})


def test_an_upload_warns_of_texts_that_no_search_finds(make: Make) -> None:
    notes = make()
    with pytest.warns(VecraftWarning, match="none of the text fields text.*are in content"):
        notes.upload([{"id": "a", "content": "red shoes"}])
    notes.upload([{"id": "b", "metadata": {"text": "red shoes"}, "tag": "x"}])
    notes.upload([{"id": "c", "year": 2024}])


def test_a_patch_changes_single_vectors(make: Make, db: vecraft.Database) -> None:
    items = make(dimension=2, vectors=VECTORS)
    items.upsert({"id": 1, "vector": [1, 0], "vectors": VALUES, "year": 2024})
    items.patch(1, vector=[0, 1], vectors={"image": [5, 6], "tokens": None})
    record = items.get(1)
    assert (record.vector, record.metadata) == ([0, 1], {"year": 2024})
    assert record.vectors == {"image": [5, 6], "terms": VALUES["terms"]}
    db.client.transact([Patch("1", vectors={"": None, "terms": None}, collection=items.name)])
    assert (items.get(1).vector, items.get(1).vectors) == (None, {"image": [5, 6]})


@pytest.mark.parametrize(
    ("vectors", "field"),
    [
        ({"imgae": [1, 2]}, "imgae"),
        ({"image": [1, 2, 3]}, "image"),
        ({"image": []}, "image"),
        ({"image": {1: 2.0}}, "image"),
        ({"terms": {"indices": [-1], "values": [1]}}, "terms.indices[0]"),
        ({"terms": {"indices": [1]}}, "terms"),
        ({"tokens": [[1, 0], [float("nan"), 0]]}, "tokens[1][0]"),
    ],
)
def test_a_bad_vector_is_refused_by_its_place(
    make: Make, vectors: dict[str, Any], field: str
) -> None:
    items = make(vectors=VECTORS)
    with pytest.raises(InvalidArgumentError) as refused:
        items.upsert([{"id": 0, "vectors": VALUES}, {"id": 1, "vectors": vectors}])
    assert (refused.value.field, items.count()) == (f"vectors[1].vectors.{field}", 0)


@pytest.mark.parametrize("name", ["My Notes", "100%25 a+b#c&d=e;f,'g'~", "文書😀" * 25, " -x$(y)"])
def test_a_name_is_text_everywhere(make: Make, db: vecraft.Database, name: str) -> None:
    docs = make(name, dimension=2)
    docs.upload([{"id": "a", "vector": [1, 0]}])
    db.client.transact([Upsert("b", [0, 1], collection=name)])
    assert name in [collection.name for collection in db.collections()]
    assert (docs.search([1, 0])[0].id, docs.get("b").id, docs.count()) == ("a", "b", 2)
    assert len(docs.search([[1, 0], [0, 1]])) == 2
    assert [hit.id for hit in docs.query({"nearest": {"vector": [0, 1]}}, k=1)] == ["b"]
    other = make(name.swapcase() + "2", dimension=2)
    key = db.client.create_key("reader", [f"read:{name}"])
    with VecraftClient(db.client._url.url, api_key=key.secret) as reader:
        assert [collection.name for collection in reader.list_collections()] == [name]
    db.client.revoke_key(key.id)
    db.swap(name, other.name)
    assert (docs.count(), other.count()) == (0, 2)
