"""A vector store and a retriever for LangChain. They need the extra ``langchain``."""

from __future__ import annotations

import os
from typing import Any

from vecraft_client import langchain
from vecraft_client.langchain import VecraftRetriever
from vecraft_client.langchain._store import Server

from ._connect import connect
from ._database import Database

__all__ = ["VecraftRetriever", "VecraftVectorStore"]


class VecraftVectorStore(langchain.VecraftVectorStore):
    """A collection of a folder or of a server as a vector store.

    >>> store = VecraftVectorStore("./data", "notes", embedding="Xenova/all-MiniLM-L6-v2")
    """

    def _connect(self, database: Any, api_key: str | None) -> Server:
        if isinstance(database, str | os.PathLike):
            own = connect(database, api_key=api_key)
            return Server(own.client, own.create_collection, own.close)
        if isinstance(database, Database):
            server = super()._connect(database.client, api_key)
            return server._replace(create_collection=database.create_collection)
        return super()._connect(database, api_key)
