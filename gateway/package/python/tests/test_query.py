"""Searches by words, hybrid ones and query trees, as a notebook uses them."""

from __future__ import annotations

import asyncio
import dataclasses
import json
import math
import pickle
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from vecraft_client import AsyncVecraftClient, InvalidArgumentError

import vecraft

DAY = datetime(2026, 1, 2, tzinfo=UTC)
ROWS = [
    {"id": 1, "vector": [1, 0], "text": "😀 red <b>shoes</b>", "tag": "shoes", "at": DAY},
    {"id": 2, "vector": [0.8, 0.6], "text": "blue shoes for the long road", "tag": "shoes"},
    {"id": 3, "vector": [0, 1], "text": "a red coat for the cold rain", "tag": "coats"},
]


@pytest.fixture(scope="module")
def shop(db: vecraft.Database) -> Iterator[vecraft.Collection]:
    collection = db.create_collection(
        "shop", dimension=2, text_fields={"text": {}}, vectors={"terms": {"kind": "sparse"}}
    )
    sparse = [{"terms": {"indices": [7], "values": [weight]}} for weight in (1, 3, 2)]
    collection.upsert([row | {"vectors": terms} for row, terms in zip(ROWS, sparse, strict=True)])
    yield collection
    db.drop("shop")


def ids(hits: Any) -> str:
    return " ".join(hit.id for hit in hits)


def test_a_search_takes_words_a_vector_or_both(shop: vecraft.Collection) -> None:
    east = np.array([1, 0], dtype="f4")
    assert ids(shop.search("red")) == "1 3"
    assert ids(shop.search("red", offset=1)) == "3"
    assert ids(shop.search(vector=east)) == ids(shop.search("coat", vector=east, mode="vector"))
    assert ids(shop.search({"indices": [7], "values": [1]}, using="terms")) == "2 3 1"
    hybrid = shop.search("coat", vector=east)
    assert ids(hybrid) == "3 1 2"
    assert (list(hybrid[0].scores), hybrid[0].distance) == (["text", "vector"], pytest.approx(1))
    assert list(hybrid.to_pandas())[:4] == ["id", "score", "scores.text", "scores.vector"]
    with pytest.raises(InvalidArgumentError, match="one text"):
        shop.search(["red", "blue"], vector=east)


def test_a_plain_hit_has_empty_parts_and_can_be_copied(shop: vecraft.Collection) -> None:
    hit = shop.search([1, 0])[0]
    assert (hit.scores, hit.highlights, hit.vectors, hit.group) == ({}, {}, {}, None)
    assert dataclasses.replace(hit) == pickle.loads(pickle.dumps(hit)) == hit
    assert json.dumps(dataclasses.asdict(hit))


def test_facets_highlights_and_groups_show_in_results_and_tables(shop: vecraft.Collection) -> None:
    hits = shop.search("shoes red", facets="tag", highlight=True, group_by="tag", fields="tag")
    assert [(hit.id, hit.group, hit.metadata) for hit in hits] == [
        ("1", "shoes", {"tag": "shoes"}),
        ("3", "coats", {"tag": "coats"}),
    ]
    assert (hits.facets["tag"].counts, hits.facets["tag"].scope) == (
        {"shoes": 2, "coats": 1},
        "matches",
    )
    marked = "😀 **red** <b>**shoes**</b>"
    assert hits[0].highlights["text"][0].marked() == marked
    assert marked in repr(hits)
    assert "tag: 'shoes' [2], 'coats' [1] (matches)" in repr(hits)
    assert hits.to_arrow()["highlights.text"][0].as_py() == marked
    assert "<b>" not in hits._repr_html_()


def test_a_list_of_texts_has_the_hits_of_single_searches(shop: vecraft.Collection) -> None:
    options: Any = {"facets": ["tag"], "highlight": True, "include": ["metadata", "vector"]}
    texts = ["red", "road", "nothing"]
    for hits, text in zip(shop.search(texts, **options), texts, strict=True):
        single = shop.search(text, **options)
        assert (list(hits), hits.facets) == (list(single), single.facets)


def test_a_tree_takes_arrays_numbers_as_ids_and_times(shop: vecraft.Collection) -> None:
    near = {"nearest": {"vector": np.array([0, 1.0])}}
    fused = {"fuse": [{"text": "blue"}, near], "weights": np.array([1, 9]), "method": None}
    assert ids(shop.query({"query": fused, "k": 2})) == ids(shop.query(fused, k=2)) == "3 2"
    assert ids(shop.query({"nearest": {"id": np.int64(1)}})) == "2 3"
    assert ids(shop.query({"recommend": {"positive": [np.array([1.0, 0]), 1]}})) == "2 3"
    assert ids(shop.query(near | {"filters": {"at": {"$gte": DAY}}})) == "1"
    unranked = shop.query({"order_by": "tag", "consistency_level": "strong"})
    assert ids(unranked) == "3 1 2"
    assert math.isnan(unranked[0].score)
    assert "nan" not in repr(unranked)


def test_several_trees_have_a_page_each(shop: vecraft.Collection) -> None:
    trees: list[Any] = [{"text": "red"}, {"query": {"text": "blue"}, "facets": ["tag"]}]
    body = {"queries": trees, "consistency_level": "strong", "k": 5}
    both: list[Any] = [shop.query(trees, k=1), shop.query(body, k=1)]
    for pages in both:
        assert [ids(hits) for hits in pages] == ["1", "2"]
        assert pages[1].facets["tag"].counts == {"shoes": 1}
        assert list(pages.to_pandas()["query"]) == [0, 1]


@pytest.mark.parametrize(
    ("tree", "field"),
    [
        ({"fuse": [{"nearest": {"vector": [1, math.nan]}}]}, "query.fuse[0].nearest.vector[1]"),
        ({"fuse": [{"text": "a"}, {"nearest": {"vector": [1]}}]}, "query.fuse[1].nearest.vector"),
        ({"fuse": {"text": "a"}}, "query.fuse"),
        ({"query": {"text": "a"}, "limit": 3}, "limit"),
        ("red shoes", "query"),
    ],
)
def test_an_error_names_its_place(shop: vecraft.Collection, tree: Any, field: str) -> None:
    with pytest.raises(InvalidArgumentError) as error:
        shop.query(tree)
    assert error.value.field == field


def test_the_asynchronous_client_queries_and_analyzes(
    shop: vecraft.Collection, folder: Path
) -> None:
    endpoint = json.loads((folder / "endpoint.json").read_text())["endpoint"]

    async def run() -> None:
        key = (folder / "admin.key").read_text()
        async with AsyncVecraftClient(endpoint, api_key=key) as client:
            found = await client.query("shop", {"text": "coat"}, consistency_level="strong")
            assert ids(found.results) == "3"
            assert await client.analyze("shop", "The Shoes") == shop.analyze("The Shoes")

    asyncio.run(run())
    assert shop.analyze("The Shoes").terms == ["the", "shoe"]
    assert shop.analyze("The Shoes", language="none").query_terms == ["the", "shoes"]
