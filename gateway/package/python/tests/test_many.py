"""Several queries in one search of a collection."""

from __future__ import annotations

import os
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
import scipy.sparse

import vecraft

RANDOM = np.random.default_rng(int(os.environ.get("VECRAFT_SEED", "1")))
VECTORS = RANDOM.normal(size=(50, 4)).astype("float32")
QUERIES = VECTORS[:12]


@pytest.fixture
def books(docs: vecraft.Collection) -> vecraft.Collection:
    docs.upload(pd.DataFrame({"year": range(50), "query": "<b>"}), vectors=VECTORS)
    return docs


def test_each_row_has_the_hits_of_its_single_search(books: vecraft.Collection) -> None:
    cases: list[dict[str, Any]] = [
        {},
        {"k": 3, "filters": "year > 20", "include": ["vector"]},
        {"score_threshold": 2},
    ]
    for options in cases:
        assert books.search(QUERIES, **options) == [books.search(q, **options) for q in QUERIES]
    assert books.search(QUERIES[:1]) == books.search_many(QUERIES[:1])[0]
    assert books.search(QUERIES[:0]) == []
    assert books.search([str(number) for number in QUERIES[0]])[0].id == "0"


def test_tables_of_other_libraries_are_queries(books: vecraft.Collection) -> None:
    lists = QUERIES.tolist()
    for queries in (
        scipy.sparse.coo_matrix(QUERIES),
        pl.DataFrame(QUERIES),
        pl.DataFrame({"vector": lists}),
        pl.Series(QUERIES),
        pa.table({"embedding": lists}),
        pa.table(dict(zip("abcd", QUERIES.T, strict=True))),
        pa.chunked_array([lists]),
    ):
        assert [hits[0].id for hits in books.search(queries)] == list(map(str, range(12)))


def test_a_matrix_above_the_limit_of_hits_is_divided(books: vecraft.Collection) -> None:
    assert books.search(QUERIES, k=10_000) == books.search(QUERIES, k=50)
    bad = QUERIES.copy()
    bad[11] = 0
    with pytest.raises(vecraft.VecraftError, match=r"zero vector.*\(vectors\[11]\)"):
        books.search(bad, k=10_000)


def test_the_hits_are_shown_and_become_a_table(books: vecraft.Collection) -> None:
    found = books.search_many(QUERIES, k=2)
    frame = found.to_pandas()
    assert list(frame.columns) == ["query", "id", "score", "metadata.query", "year"]
    assert frame["query"].tolist() == [row for row in range(12) for _ in range(2)]
    assert frame["id"].tolist() == [hit.id for hits in found for hit in hits]
    assert found.to_arrow().to_pydict() == found.to_polars().to_dict(as_series=False)
    assert found[3].to_pandas()["id"][0] == "3"
    assert list(books.search_many([]).to_pandas().columns) == ["query", "id", "score"]

    lines = repr(found).splitlines()
    assert lines[0].startswith("12 queries, 24 results")
    assert lines[1].startswith("  0: 0 1.0000, ")
    assert lines[-1] == "  ... 2 more"
    assert "&lt;b&gt;" in found._repr_html_()
    assert found._repr_html_().endswith("<p>4 more</p>")


def test_a_list_of_texts_is_embedded(db: vecraft.Database) -> None:
    notes = db.create_collection("many-notes", embedding="hashing")
    notes.upload([{"text": "1984 is a novel"}, {"text": "2001 is a film"}])
    for texts in (["2001", "1984"], pd.Series(["a film", "a novel"])):
        assert [hit.id for [hit] in notes.search(texts, k=1)] == ["1", "0"]
    db.drop("many-notes")
