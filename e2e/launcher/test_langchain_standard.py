"""LangChain's published suites, unmodified, on Vecraft's own store and retriever."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from langchain_tests.integration_tests import (
    RetrieversIntegrationTests,
    VectorStoreIntegrationTests,
)
from vecraft_client import VecraftClient
from vecraft_client.langchain import VecraftRetriever, VecraftVectorStore

from program import Server


@pytest.fixture(scope="module")
def client(shared_server: Server) -> Iterator[VecraftClient]:
    with VecraftClient(shared_server.endpoint) as made:
        yield made
        for collection in made.list_collections():
            if collection.name.startswith("standard-"):
                made.drop_collection(collection.name)


def empty(client: VecraftClient, name: str, embedding: Any, **options: Any) -> VecraftVectorStore:
    store = VecraftVectorStore(client, f"standard-{name}", embedding, **options)
    store.delete(filter={})
    return store


class TestHybrid(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, client: VecraftClient) -> VecraftVectorStore:
        return empty(client, "hybrid", self.get_embeddings())


class TestByVectorOfATenant(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, client: VecraftClient) -> VecraftVectorStore:
        return empty(client, "tenant", self.get_embeddings(), mode="vector", tenant="acme")


class TestEmbeddedByTheServer(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, client: VecraftClient) -> VecraftVectorStore:
        return empty(client, "server", "hashing")


class TestRetriever(RetrieversIntegrationTests):
    retriever_constructor = VecraftRetriever
    retriever_query_example = "red"

    @pytest.fixture(autouse=True)
    def _filled(self, client: VecraftClient) -> None:
        self.store = empty(client, "server", "hashing")
        self.store.add_texts(["red shoes", "a red hat", "blue shoes", "a coat"])

    @property
    def retriever_constructor_params(self) -> dict[str, Any]:
        return {"store": self.store}
