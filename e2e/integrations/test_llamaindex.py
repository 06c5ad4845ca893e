"""LlamaIndex's store for Qdrant."""

from __future__ import annotations

import asyncio

import pytest
from llama_index.core import Document, StorageContext, VectorStoreIndex
from llama_index.core.embeddings import BaseEmbedding
from llama_index.core.llms import MockLLM
from llama_index.core.vector_stores import MetadataFilter, MetadataFilters
from llama_index.vector_stores.qdrant import QdrantVectorStore
from qdrant_client import AsyncQdrantClient, QdrantClient, models
from qdrant_client.http.exceptions import UnexpectedResponse

import words
from integration_page import Page


class Model(BaseEmbedding):
    def _get_text_embedding(self, text: str) -> list[float]:
        return words.dense(text)

    def _get_query_embedding(self, query: str) -> list[float]:
        return words.dense(query)

    async def _aget_query_embedding(self, query: str) -> list[float]:
        return words.dense(query)


def sparse(texts: list[str]) -> tuple[list[list[int]], list[list[float]]]:
    vectors = [words.sparse(text) for text in texts]
    return [indices for indices, _ in vectors], [values for _, values in vectors]


def documents() -> list[Document]:
    return [
        Document(id_=id, text=text, metadata=metadata, excluded_embed_metadata_keys=list(metadata))
        for id, (text, metadata) in words.NOTES.items()
    ]


def index_of(store: QdrantVectorStore) -> VectorStoreIndex:
    context = StorageContext.from_defaults(vector_store=store)
    return VectorStoreIndex.from_documents(documents(), context, embed_model=Model())


def ids(nodes: list) -> list[str]:
    return [getattr(node, "node", node).ref_doc_id for node in nodes]


def test_the_example(page: Page) -> None:
    page.run_python("LlamaIndex", model=Model())


@pytest.mark.parametrize("grpc", [False, True])
def test_an_index_is_built_searched_changed_and_opened_again(
    url: str, port: int, grpc: bool
) -> None:
    client = QdrantClient(url, grpc_port=port, prefer_grpc=grpc)
    store = QdrantVectorStore("Notes", client=client)
    index = index_of(store)
    found = index.as_retriever(similarity_top_k=2).retrieve("cats sleep all day")
    assert ids(found) == ["cats", "dogs"]
    assert [node.score for node in found] == pytest.approx([1, 0.25], abs=1e-4)
    assert found[0].metadata == words.NOTES["cats"][1]
    answer = index.as_query_engine(llm=MockLLM(), similarity_top_k=1).query("bank rates")
    assert "The bank raised rates" in str(answer)
    assert "doc_id" in client.get_collection("Notes").payload_schema

    index.update_ref_doc(Document(id_="cats", text="Cats hunt mice"))
    index.delete_ref_doc("dogs")
    again = VectorStoreIndex.from_vector_store(QdrantVectorStore("Notes", client=client), Model())
    (hunt,) = again.as_retriever(similarity_top_k=1).retrieve("mice")
    assert hunt.text == "Cats hunt mice"
    assert sorted(ids(store.get_nodes())) == ["bank", "cats", "plain"]
    assert len(store.get_nodes([hunt.node_id])[0].embedding) == words.DIMENSION
    store.delete_nodes([hunt.node_id])
    assert sorted(ids(store.get_nodes())) == ["bank", "plain"]
    store.clear()
    assert not client.collection_exists("Notes")


def test_filters(url: str) -> None:
    store = QdrantVectorStore("notes", client=QdrantClient(url))
    index = index_of(store)
    for condition, parts, expected in [
        ("and", [("topic", "==", "pets"), ("year", ">", 2020)], {"dogs"}),
        ("or", [("year", "<=", 2020), ("topic", "in", ["money"])], {"cats", "bank"}),
        ("not", [("topic", "==", "pets")], {"bank", "plain"}),
        ("and", [("topic", "!=", "pets")], {"bank"}),
        ("and", [("year", "nin", [2020, 2024])], {"dogs"}),
        ("and", [("year", "==", 2022.0)], {"dogs"}),
        ("and", [("topic", "text_match", "Money")], {"bank"}),
        ("and", [("topic", "is_empty", None)], {"plain"}),
    ]:
        each = [MetadataFilter(key=key, operator=how, value=value) for key, how, value in parts]
        filters = MetadataFilters(filters=each, condition=condition)
        found = index.as_retriever(filters=filters, similarity_top_k=10).retrieve("cats")
        assert set(ids(found)) == set(ids(store.get_nodes(filters=filters))) == expected, parts


def test_hybrid_search_also_with_the_asynchronous_client(url: str) -> None:
    store = QdrantVectorStore(
        "notes",
        client=QdrantClient(url),
        aclient=AsyncQdrantClient(url),
        enable_hybrid=True,
        sparse_doc_fn=sparse,
        sparse_query_fn=sparse,
    )
    index = index_of(store)
    by_words = index.as_retriever(vector_store_query_mode="sparse", similarity_top_k=4)
    found = by_words.retrieve("bark all night")
    assert [(node.node.ref_doc_id, node.score) for node in found] == [("dogs", 3), ("cats", 1)]
    hybrid = index.as_retriever(
        vector_store_query_mode="hybrid", similarity_top_k=4, hybrid_top_k=2
    )
    assert ids(hybrid.retrieve("bark all night")) == ["dogs", "cats"]

    async def change() -> list[str]:
        await index.ainsert(Document(id_="owls", text="Owls hoot all night"))
        await store.adelete("dogs")
        return ids(await hybrid.aretrieve("bark all night"))

    assert asyncio.run(change()) == ["owls", "cats"]


def test_shard_keys_are_refused(url: str) -> None:
    store = QdrantVectorStore(
        "notes",
        client=QdrantClient(url),
        sharding_method=models.ShardingMethod.CUSTOM,
        shard_keys=["a"],
        shard_key_selector_fn=lambda key: key,
    )
    with pytest.raises(UnexpectedResponse, match="sharding_method"):
        index_of(store)
