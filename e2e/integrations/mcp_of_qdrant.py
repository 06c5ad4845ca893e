"""Calls the tools of Qdrant's MCP server, which stores at the address in the first argument."""

from __future__ import annotations

import asyncio
import sys

from fastmcp import Client
from mcp_server_qdrant.embeddings.base import EmbeddingProvider
from mcp_server_qdrant.mcp_server import QdrantMCPServer
from mcp_server_qdrant.settings import FilterableField, QdrantSettings, ToolSettings

import words


class Model(EmbeddingProvider):
    """In place of the one that the server would download."""

    async def embed_documents(self, documents: list[str]) -> list[list[float]]:
        return [words.dense(text) for text in documents]

    async def embed_query(self, query: str) -> list[float]:
        return words.dense(query)

    def get_vector_name(self) -> str:
        return "fast-all-minilm-l6-v2"

    def get_vector_size(self) -> int:
        return words.DIMENSION


async def main() -> None:
    topic = FilterableField(name="topic", description="", field_type="keyword", condition="==")
    settings = QdrantSettings(
        QDRANT_URL=sys.argv[1], COLLECTION_NAME="memories", filterable_fields=[topic]
    )
    async with Client(QdrantMCPServer(ToolSettings(), settings, embedding_provider=Model())) as mcp:
        assert await mcp.call_tool("qdrant-find", {"query": "cats"}) == []
        for text, metadata in words.NOTES.values():
            await mcp.call_tool("qdrant-store", {"information": text, "metadata": metadata})
        found = str(await mcp.call_tool("qdrant-find", {"query": "bark all night"}))
        assert found.index("Dogs bark") < found.index("Cats sleep") < found.index("The bank"), found
        found = str(await mcp.call_tool("qdrant-find", {"query": "cats", "topic": "money"}))
        assert "The bank" in found and "Cats sleep" not in found, found
    print("stored and found")


asyncio.run(main())
