"""The retriever."""

from __future__ import annotations

from typing import Any

from langchain_core.callbacks import (
    AsyncCallbackManagerForRetrieverRun,
    CallbackManagerForRetrieverRun,
)
from langchain_core.documents import Document
from langchain_core.retrievers import BaseRetriever
from pydantic import ConfigDict, SkipValidation

from .._types import Filter, Json, Moment
from ..models import SearchResult
from ._store import Mode, TenantName, VecraftVectorStore


class VecraftRetriever(BaseRetriever):
    """Searches a store, and adds to the metadata of each document why it was found.

    ``_score`` is the score of the hit, ``_scores`` that in each source, and with ``highlight``
    ``_highlights`` has the passages with the words. Keywords of ``invoke`` replace the fields, and
    ``configurable_fields`` makes them settings of a chain.
    """

    # A misspelt filter must not be dropped.
    model_config = ConfigDict(extra="forbid")

    store: VecraftVectorStore
    k: int = 4
    filter: SkipValidation[Filter | None] = None
    mode: Mode | None = None
    tenant: SkipValidation[TenantName | None] = None
    as_of: SkipValidation[Moment | None] = None
    highlight: bool = False
    passages: int | None = None
    by_passage: bool = False
    score_threshold: float | None = None
    passage_cutoff: float | None = None

    def _get_relevant_documents(
        self, query: str, *, run_manager: CallbackManagerForRetrieverRun, **kwargs: Any
    ) -> list[Document]:
        return [self._document(hit) for hit in self.store._hits(query, **self._options(kwargs))]

    async def _aget_relevant_documents(
        self, query: str, *, run_manager: AsyncCallbackManagerForRetrieverRun, **kwargs: Any
    ) -> list[Document]:
        hits = await self.store._ahits(query, **self._options(kwargs))
        return [self._document(hit) for hit in hits]

    def _options(self, given: Json) -> Json:
        names = ("k", "filter", "mode", "tenant", "as_of", "highlight", "passages")
        # LangChain passes its own keyword on.
        given.pop("verbose", None)
        more = {"by_passage": self.by_passage, "score_threshold": self.score_threshold}
        more["passage_cutoff"] = self.passage_cutoff
        return {name: getattr(self, name) for name in names} | more | given

    def _document(self, hit: SearchResult) -> Document:
        document = self.store._field.document(hit)
        document.metadata |= {"_score": hit.score, "_scores": hit.scores or {"vector": hit.score}}
        if hit.highlights:
            passages = (passage for field in hit.highlights.values() for passage in field)
            document.metadata["_highlights"] = [passage.marked() for passage in passages]
        return document
