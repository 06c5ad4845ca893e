"""Exact matches in hybrid searches, the options of ``search``, and warnings of misspelt fields."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterator
from typing import Any

import numpy as np
import pytest
from vecraft_client import InvalidArgumentError, VecraftError, VecraftWarning

import vecraft

VECTORS = np.random.default_rng(0).normal(size=(300, 16))
TEXTS = {
    7: "pump stops with overheating",
    8: "pump stops with overheating today",
    9: "overheating " + "after a long day in the hall " * 40,
}
#: Far from the records that have the rare word.
AWAY = -VECTORS[7] - VECTORS[8] - VECTORS[9]


@pytest.fixture(scope="module")
def faults(db: vecraft.Database) -> Iterator[vecraft.Collection]:
    collection = db.create_collection("faults", dimension=16, text_fields=["text"], shards=2)
    rows = [
        {"id": i, "text": TEXTS.get(i, "pump runs well"), "year": 2000 + i % 20} for i in range(300)
    ]
    rows[299] |= {"rare": 1, "parts": [{"size": 1}]}
    collection.upload(rows, vectors=VECTORS)
    yield collection
    db.drop("faults")


def ids(hits: Any) -> list[int]:
    return [int(hit.id) for hit in hits]


def test_corrections_come_with_each_query(faults: vecraft.Collection) -> None:
    assert "corrected: pmup -> pump" in repr(faults.search("pmup"))
    assert not faults.search("pmup", typos=False)
    each = faults.search_many(["pump", "pmup"])
    assert [hits.corrections for hits in each] == [{}, {"pmup": "pump"}]
    assert faults.search("motor", synonyms=[("motor", "pump")])


def test_few_exact_matches_stay_on_the_first_page(faults: vecraft.Collection) -> None:
    assert {7, 8, 9} <= set(ids(faults.search("overheating", vector=AWAY)))
    assert {7, 8} <= set(ids(faults.search("stops overheating", vector=AWAY)))
    alone = faults.search("stops overheating", vector=AWAY, score_threshold=0.99)
    assert ids(alone) == [7, 8, 9]
    assert all(hit.score > 0 for hit in alone)


def test_words_are_weighed_against_the_vector(faults: vecraft.Collection) -> None:
    assert ids(faults.search("overheating", 3, vector=AWAY, text_weight=0.9)) == [7, 8, 9]
    nearest = ids(faults.search(AWAY, 3))
    assert ids(faults.search("overheating", 3, vector=AWAY, text_weight=0.1)) == nearest
    with pytest.raises(InvalidArgumentError, match="only words"):
        faults.search("overheating", text_weight=0.6)
    with pytest.raises(InvalidArgumentError, match="only a vector"):
        faults.search(AWAY, match="all")
    with pytest.raises(InvalidArgumentError, match="0 to 1"):
        faults.search("overheating", vector=AWAY, text_weight=2)


def test_the_total_counts_matches_or_candidates(faults: vecraft.Collection) -> None:
    assert faults.search("pump").total is None
    assert faults.search("the pump", 1, total=True).total == 299
    assert faults.search("pump", 1, total=True, filters="year = 2007").total == 15
    every = faults.search("pump overheating", total=True, match="all")
    assert (ids(every), every.total, str(every.response.total)) == ([7, 8], 2, "2 matches")
    assert [hits.total for hits in faults.search(["today", "well"], total=True)] == [1, 297]
    assert faults.query({}, k=0, total=True).total == 300
    hybrid = faults.search("overheating", vector=AWAY, total=True, candidates=20)
    assert hybrid.response.total == (23, "candidates")


def test_more_candidates_give_more_pages(faults: vecraft.Collection) -> None:
    with pytest.warns(VecraftWarning, match="raise candidates"):
        assert not faults.search("overheating", vector=AWAY, offset=200)
    assert len(faults.search("overheating", vector=AWAY, offset=200, candidates=300)) == 10


@pytest.mark.parametrize(
    "call",
    [
        lambda c, f: c.search(AWAY, filters={f: 1}),
        lambda c, f: c.search(VECTORS[:2], filters={f: {"$ne": 1}}),
        lambda c, f: c.search("pump", filters=f"year > 2010 OR {f} > 0"),
        lambda c, f: c.search("pump", facets=[f]),
        lambda c, f: c.search("pump", highlight=[f]),
        lambda c, f: c.search("pump", fields=[f]),
        lambda c, f: c.search("pump", 1, order_by=["year", f]),
        lambda c, f: c.query({"order_by": {"field": f, "each_value": True}}),
        lambda c, f: c.query({"text": "pump", "filters": {f: 1}}),
        lambda c, f: c.count({f: {"$in": [1]}}),
        lambda c, f: list(c.scroll(filters={f: 1})),
        lambda c, f: c.delete(filters={f: 2}),
        lambda c, f: c.patch_many({"seen": True}, filters={f: 2}),
    ],
)
def test_a_field_that_no_record_has_gets_a_warning(
    faults: vecraft.Collection, call: Callable[[vecraft.Collection, str], Any]
) -> None:
    with pytest.warns(VecraftWarning, match='no record has a value in field "Rare"'):
        call(faults, "Rare")
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        call(faults, "rare")


def test_fields_in_arrays_and_texts_under_another_name_get_a_warning(
    db: vecraft.Database, faults: vecraft.Collection
) -> None:
    for wrong in ({"parts.size": 1}, {"parts": {"$elem_match": {"siz": 1}}}):
        with pytest.warns(VecraftWarning, match='field "parts.siz'):
            assert faults.count(wrong) == 0
    notes = db.create_collection("misnamed", text_fields=["content"])
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        assert faults.count({"parts": {"$elem_match": {"size": 1}}}) == 1
        assert faults.count({"other": {"$exists": True}}) == 0
        assert not notes.search("pump", filters={"year": 1})
    notes.upsert([{"id": 1, "metadata": {"body": "pump"}}])
    with pytest.warns(VecraftWarning, match='field "content"'):
        assert not notes.search("pump")
    db.drop("misnamed")


def test_a_warning_does_not_depend_on_other_tenants(db: vecraft.Database) -> None:
    shared = db.create_collection("two-tenants", tenancy=True)
    shared.tenant("a").upload([{"id": 1, "text": "x", "merger": 1}])
    shared.tenant("b").upload([{"id": 1, "text": "x"}])
    assert shared.tenant("a").count({"merger": 1}) == 1
    with pytest.warns(VecraftWarning, match='field "merger"'):
        shared.tenant("b").count({"merger": 1})
    db.drop("two-tenants")


def test_each_kind_of_vector_is_searched_in_each_form(db: vecraft.Database) -> None:
    kinds = {"rows": {"kind": "multi", "dimension": 2}, "terms": {"kind": "sparse"}}
    items = db.create_collection("kinds", vectors=kinds | {"image": {"dimension": 2}})
    east, north = [[1, 0], [1, 0.1]], [[0, 1], [0.1, 1]]
    items.upload(
        {"id": i, "text": word, "vectors": {"rows": rows, "terms": {i: 1}, "image": rows[0]}}
        for i, (word, rows) in enumerate([("east", east), ("north", north)])
    )

    def best(*query: Any, **options: Any) -> Any:
        found = items.search(*query, k=1, **options)
        return [ids(hits) for hits in found] if isinstance(found, vecraft.HitLists) else ids(found)

    for one in (north, np.array(north), north[:1], np.array(north[:1]), north[0]):
        assert best(one, using="rows", exact=True) == [1]
    assert best("other", vector=np.array(north), using="rows", exact=True) == [1]
    for several in ([north, east], np.array([north, east]), [np.array(north), np.array(east[:1])]):
        assert best(several, using="rows", exact=True) == [[1], [0]]
    assert best([{1: 1}, {"indices": [0], "values": [1]}], using="terms") == [[1], [0]]
    assert best({1: 1}, using="terms") == [1]
    assert best([north[0], east[0]], using="image") == [[1], [0]]
    assert len(items.search_many([north], using="rows", exact=True, facets=["text"])[0].facets) == 1
    db.drop("kinds")


def test_creating_a_collection_again_works_once_its_name_is_an_alias(db: vecraft.Database) -> None:
    first, second = (db.create_collection(name, dimension=2) for name in ("first", "second"))
    first.upload([{"id": 1, "vector": [1, 0]}])
    db.set_alias("current", first.name)
    current = db.create_collection("current", dimension=2)
    assert current.count() == 1
    db.set_alias("current", second.name)
    assert current.count() == 0
    with pytest.raises(VecraftError, match="differs in dimension"):
        db.create_collection("current", dimension=3)
    db.drop("first")
    db.drop("second")
