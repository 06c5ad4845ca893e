"""Documents of LangChain as records, and back. No I/O here."""

from __future__ import annotations

import re
import uuid
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from langchain_core.documents import Document

from .. import _values
from .._types import Json
from .._writes import TEXT
from ..models import Record, SearchResult
from ..pages import HitPassage


class TextField:
    """The key of a record's metadata that has the content of its document.

    A document may have metadata under that key too. So that nothing is lost, it is stored with an
    underscore in front, and so is each key that could be taken for such a one.
    """

    def __init__(self, name: str) -> None:
        self.name = _values.text_of(name, "text_field")
        self._is_taken = re.compile(f"_*{re.escape(name)}").fullmatch

    @property
    def path(self) -> str:
        """The key as a definition names it."""
        return re.sub(r"[.\\]|^\$", r"\\\g<0>", self.name)

    def metadata(self, document: Document, at: str) -> Json:
        own = _values.metadata_of(document.metadata, f"{at}.metadata")
        kept = {f"_{key}" if self._is_taken(key) else key: value for key, value in own.items()}
        return kept | {self.name: _values.text_of(document.page_content, f"{at}.page_content")}

    def document(self, record: Record | SearchResult) -> Document:
        metadata = dict(record.metadata)
        # What another program has written there may be no text; it then stays metadata.
        content = metadata.pop(self.name) if isinstance(metadata.get(self.name), str) else ""
        own = {
            key[1:] if key != self.name and self._is_taken(key) else key: value
            for key, value in metadata.items()
        }
        return Document(content, id=record.id, metadata=own)


def by_passage(hits: list[SearchResult]) -> list[SearchResult]:
    """A hit for each passage, with that as its text. A hit without passages stays whole."""
    return [
        replace(hit, metadata=hit.metadata | part)
        for hit in hits
        for part in [_part(passage) for passage in hit.passages] or [{}]
    ]


def _part(passage: HitPassage) -> Json:
    page = {"_page": passage.page} if passage.page else {}
    heading = {"_heading": passage.heading} if passage.heading else {}
    heading |= {"_header": passage.header} if passage.header else {}
    return {TEXT: passage.text, "_start": passage.start, "_line": passage.line, **page, **heading}


def documents_of(texts: Iterable[str], metadatas: Sequence[Json] | None) -> list[Document]:
    contents = _values.texts(texts, "texts")
    if metadatas and len(metadatas) != len(contents):
        raise _values.refused(f"{len(metadatas)} are given for {len(contents)} texts", "metadatas")
    return [
        Document(content, metadata=metadatas[i] or {} if metadatas else {})
        for i, content in enumerate(contents)
    ]


def ids_of(documents: Sequence[Document], ids: Iterable[Any] | None) -> list[str]:
    """The given id of each document, else its own, else a new one."""
    given = [None] * len(documents) if ids is None else [ids] if isinstance(ids, str) else list(ids)
    if len(given) != len(documents):
        raise _values.refused(f"{len(given)} are given for {len(documents)} documents", "ids")
    return [
        _values.record_id((document.id or uuid.uuid4()) if id is None else id, f"ids[{i}]")
        for i, (id, document) in enumerate(zip(given, documents, strict=True))
    ]


def relevance(hit: SearchResult, metric: str) -> float:
    """How near the vector of a hit is to that of the query, from 0 to 1.

    The score of a hybrid search would not do: it is scaled by the other candidates, so the best hit
    has a high one even if nothing fits.
    """
    if hit.distance is None:
        return 0.0
    if metric == "l2":
        return 1 / (1 + hit.distance)
    if metric not in ("cosine", "dot"):
        raise _values.refused(f"the metric {metric} has no relevance from 0 to 1", "metric")
    similarity = 1 - hit.distance if metric == "cosine" else -hit.distance
    return min(1.0, max(0.0, (1 + similarity) / 2))
