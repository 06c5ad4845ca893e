"""A vector store and a retriever for LangChain. They need the extra ``langchain``.

``vecraft.langchain`` has the same classes, and also opens a folder.
"""

from importlib.util import find_spec

if find_spec("langchain_core") is None:
    raise ModuleNotFoundError(
        "Vecraft's classes for LangChain need langchain-core: pip install langchain-core",
        name="langchain_core",
    )

from ._retriever import VecraftRetriever
from ._store import VecraftVectorStore

__all__ = ["VecraftRetriever", "VecraftVectorStore"]
