"""Haystack's store and retrievers for Qdrant."""

from __future__ import annotations

import asyncio
from typing import Any

import pytest
from haystack import Document, Pipeline
from haystack.components.embedders import MockTextEmbedder
from haystack.dataclasses import SparseEmbedding
from haystack.document_stores.errors import DuplicateDocumentError
from haystack.document_stores.types import DuplicatePolicy
from haystack_integrations.components.retrievers.qdrant import (
    QdrantEmbeddingRetriever,
    QdrantHybridRetriever,
    QdrantSparseEmbeddingRetriever,
)
from haystack_integrations.document_stores.qdrant import QdrantDocumentStore

import words
from integration_page import Page


def sparse(text: str) -> SparseEmbedding:
    return SparseEmbedding(*words.sparse(text))


def filled(**options: Any) -> QdrantDocumentStore:
    """A store with the notes; the one without metadata has no vector either."""
    store = QdrantDocumentStore(embedding_dim=words.DIMENSION, progress_bar=False, **options)
    store.write_documents(
        [
            Document(
                id=id,
                content=text,
                meta=meta,
                embedding=words.dense(text) if meta else None,
                sparse_embedding=sparse(text) if meta and store.use_sparse_embeddings else None,
            )
            for id, (text, meta) in words.NOTES.items()
        ]
    )
    return store


def ids(documents: list[Document]) -> list[str]:
    return [document.id for document in documents]


def where(field: str, operator: str, value: object) -> dict[str, Any]:
    return {"field": f"meta.{field}", "operator": operator, "value": value}


def test_the_example(page: Page) -> None:
    page.run_python("Haystack")


@pytest.mark.parametrize("grpc", [False, True])
def test_documents_are_written_searched_changed_and_deleted(
    url: str, port: int, grpc: bool
) -> None:
    address = {"url": url, "grpc_port": port, "prefer_grpc": grpc}
    indexed = [{"field_name": "meta.topic", "field_schema": "keyword"}]
    store = filled(**address, scroll_size=3, on_disk=True, payload_fields_to_index=indexed)
    pipeline = Pipeline()
    pipeline.add_component("model", MockTextEmbedder(words.dense("cats sleep all day")))
    pipeline.add_component("search", QdrantEmbeddingRetriever(store))
    pipeline.connect("model.embedding", "search.query_embedding")
    found = pipeline.run({"model": {"text": "cats"}})["search"]["documents"]
    assert ids(found) == ["cats", "dogs", "bank"]
    assert [document.score for document in found] == pytest.approx([1, 0.25, 0], abs=1e-4)
    assert found[0].meta == words.NOTES["cats"][1]
    assert sorted(ids(store.filter_documents())) == sorted(words.NOTES)

    # A second store checks the definition that the server reports.
    store = QdrantDocumentStore(**address, embedding_dim=words.DIMENSION, progress_bar=False)
    long = Document(id="plain", content="word " * 40_000)
    with pytest.raises(DuplicateDocumentError):
        store.write_documents([long])
    assert store.write_documents([long], DuplicatePolicy.SKIP) == 0
    assert store.write_documents([long], DuplicatePolicy.OVERWRITE) == 1
    assert store.get_documents_by_id(["plain"])[0].content == long.content
    assert store.update_by_filter(where("topic", "==", "pets"), {"seen": True}) == 2
    assert store.count_documents_by_filter(where("seen", "==", True)) == 2
    assert store.get_metadata_field_min_max("year") == {"min": 2020, "max": 2024}
    assert store.delete_by_filter(where("year", "<", 2022)) == 1
    store.delete_documents(["bank", "missing"])
    assert asyncio.run(store.count_documents_async()) == 2
    store.delete_all_documents()
    assert store.count_documents() == 0


def test_filters(url: str) -> None:
    store = filled(url=url)
    pets, recent = where("topic", "==", "pets"), where("year", ">=", 2022)
    for filters, expected in [
        ({"operator": "AND", "conditions": [pets, recent]}, {"dogs"}),
        ({"operator": "OR", "conditions": [pets, recent]}, {"cats", "dogs", "bank"}),
        ({"operator": "NOT", "conditions": [pets]}, {"bank", "plain"}),
        (where("year", "in", [2020, 2024]), {"cats", "bank"}),
        (where("year", "not in", [2020, 2024]), {"dogs", "plain"}),
        (where("at", "<", "2023-01-01"), {"cats", "dogs"}),
        (where("at", ">", "2022-05-01T09:00:00"), {"dogs", "bank"}),
    ]:
        assert set(ids(store.filter_documents(filters))) == expected, filters
        found = QdrantEmbeddingRetriever(store).run(words.dense("cats"), filters)["documents"]
        assert set(ids(found)) == expected - {"plain"}, filters


def test_sparse_hybrid_and_grouped_searches_equal_those_of_qdrant_in_memory(url: str) -> None:
    def answers(store: QdrantDocumentStore) -> list[list[Document]]:
        dense, by_words = words.dense("cats sleep all day"), sparse("bark all night bank rates")
        runs = [
            QdrantSparseEmbeddingRetriever(store).run(by_words),
            QdrantHybridRetriever(store).run(dense, by_words),
            QdrantHybridRetriever(store, rrf_k=10, rrf_weights=[1.0, 3.0]).run(dense, by_words),
            QdrantEmbeddingRetriever(store, score_threshold=0.2).run(dense),
            QdrantEmbeddingRetriever(store, group_by="meta.topic", group_size=1).run(dense),
        ]
        return [run["documents"] for run in runs]

    options = {"use_sparse_embeddings": True, "sparse_idf": True}
    expected = answers(filled(location=":memory:", **options))
    for found, wanted in zip(answers(filled(url=url, **options)), expected, strict=True):
        assert len(found) >= 2
        assert ids(found) == ids(wanted)
        scores = [document.score for document in wanted]
        assert [document.score for document in found] == pytest.approx(scores, abs=1e-4)
