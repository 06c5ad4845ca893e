"""The vector store."""

from __future__ import annotations

import contextlib
import copy
import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple, TypeVar
from uuid import UUID

from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_core.vectorstores import VectorStore

from .. import _values
from .._embedding import Embedding
from .._sync import Operations, Session, Tenant, VecraftClient
from .._types import Filter, Json, Moment
from .._upload import _TEXTS
from .._warn import in_thread
from .._writes import TEXT, Upsert
from ..errors import NotFoundError, OutcomeUnknownError, PermissionDeniedError, VecraftError
from ..models import Collection, SearchResult
from ._documents import TextField, by_passage, documents_of, ids_of, relevance

Mode = Literal["text", "vector", "hybrid"]
TenantName = str | int | UUID
Store = TypeVar("Store", bound="VecraftVectorStore")

_RELEVANCE = "a relevance from 0 to 1"
_MMR = "maximal marginal relevance"


class Server(NamedTuple):
    """How a store reaches its database."""

    client: VecraftClient | Session
    create_collection: Callable[..., object]
    #: Closes what the store has opened itself.
    close: Callable[[], None] = lambda: None


@dataclass(frozen=True)
class _Query:
    """What a search ranks by: the words of a text, a vector, or both."""

    mode: Mode
    text: str | None
    #: None if the server embeds the text, or no vector is needed.
    vector: list[float] | None


class VecraftVectorStore(VectorStore):
    """A collection as a vector store. Safe for use by many threads and tasks.

    Searches take ``filter``, ``mode``, ``tenant`` and the options of a Vecraft search, such as
    ``as_of``. With ``passages=2``, the two best passages of each of ``k`` records are the
    documents. The asynchronous calls await the model, and send their requests from a thread.
    """

    def __init__(
        self,
        database: Any,
        collection: str,
        embedding: Embeddings | Embedding | None = None,
        *,
        mode: Mode | None = None,
        tenant: TenantName | None = None,
        text_field: str = TEXT,
        api_key: str | None = None,
        **definition: Any,
    ) -> None:
        """Opens the collection, and creates it if it is missing.

        Args:
            database: an address, a client or a session. ``vecraft.langchain`` also takes a folder,
                or what ``vecraft.connect`` returns.
            collection: its name, or an alias.
            embedding: a model of LangChain, or an embedding of the server such as
                ``"Xenova/all-MiniLM-L6-v2"``. Without one, a new collection is searched by words.
            mode: what searches rank by; without it, all that the collection has.
            tenant: whose documents the store has. A new collection then gets ``tenancy``.
            text_field: the key of a record's metadata that has the content of its document.
            api_key: for an address; without one, that of the environment's VECRAFT_API_KEY.
            definition: keywords of ``create_collection``, such as ``metric`` and ``schema``.
                Without ``dimension``, a model of LangChain embeds one text to find it.
        """
        self._model = embedding if isinstance(embedding, Embeddings) else None
        if embedding is not None and self._model is None:
            definition["embedding"] = embedding
        self._field = TextField(text_field)
        self._mode = mode
        self._tenant = None if tenant is None else _values.tenant_name(tenant)
        self.collection = _values.collection_name(collection)
        self._server = self._connect(database, api_key)
        try:
            self._info = self._open(definition)
            self._checked(mode)
        except BaseException:
            self.close()
            raise

    def _connect(self, database: Any, api_key: str | None) -> Server:
        if isinstance(database, VecraftClient | Session):
            if api_key is not None:
                raise _values.refused("it is for an address; a client has its own key", "api_key")
            return Server(database, database.create_collection)
        if isinstance(database, Tenant):
            raise _values.refused(
                "pass the client, and the name of the tenant as tenant", "database"
            )
        if not isinstance(database, str) or database.startswith((".", "/", "~")):
            is_path = isinstance(database, str | os.PathLike)
            hint = "; for a folder import the store from vecraft.langchain" if is_path else ""
            raise _values.refused(
                f"{_values.shown(database)} is not an address, a VecraftClient or a session{hint}",
                "database",
            )
        client = VecraftClient(database, api_key=api_key)
        return Server(client, client.create_collection, client.close)

    def _open(self, definition: Json) -> Collection:
        try:
            info = self._client().get_collection(self.collection)
        except NotFoundError:
            defaults: Json = {"text_fields": [self._field.path], "tenancy": bool(self._tenant)}
            if self._model is not None and "dimension" not in definition:
                defaults["dimension"] = len(self._model.embed_query("dimension"))
            self._server.create_collection(self.collection, **defaults | definition)
            return self._client().get_collection(self.collection)
        if definition:
            # A repeated creation reports what differs, if the key has the right to it.
            known = {"dimension": info.dimension} if info.dimension else {}
            with contextlib.suppress(PermissionDeniedError):
                self._server.create_collection(info.name, **known | definition)
        return info

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._client()!r}, {self.collection!r})"

    @property
    def embeddings(self) -> Embeddings | None:
        """The model of LangChain; None if the server embeds, or nothing does."""
        return self._model

    def tenant(self: Store, name: TenantName) -> Store:
        """The store of one tenant. It shares the connections, and takes no request to make."""
        own = copy.copy(self)
        own._tenant = self._tenant_of(name)
        own._server = Server(self._server.client, self._server.create_collection)
        return own

    def close(self) -> None:
        """Closes the connections, unless the store was given a client or a database."""
        self._server.close()

    def _tenant_of(self, named: TenantName | None) -> str | None:
        name = self._tenant if named is None else _values.tenant_name(named)
        if self._tenant not in (None, name):
            raise _values.refused(f"the store is that of {self._tenant}, not of {name}", "tenant")
        return name

    def _client(self, tenant: TenantName | None = None) -> Operations:
        name = self._tenant_of(tenant)
        return self._server.client if name is None else self._server.client.tenant(name)

    @classmethod
    def from_texts(
        cls: type[Store],
        texts: list[str],
        embedding: Embeddings | Embedding | None,
        metadatas: list[Json] | None = None,
        *,
        ids: list[str] | None = None,
        batch_size: int = _TEXTS,
        **kwargs: Any,
    ) -> Store:
        """Opens a store with ``database``, ``collection`` and other keywords, and adds texts."""
        store = cls(embedding=embedding, **kwargs)
        try:
            store.add_texts(texts, metadatas, ids=ids, batch_size=batch_size)
        except BaseException:
            store.close()
            raise
        return store

    # --- writes ---

    def add_texts(
        self,
        texts: Iterable[str],
        metadatas: list[Json] | None = None,
        *,
        ids: list[str] | None = None,
        **kwargs: Any,
    ) -> list[str]:
        """As ``add_documents``."""
        return self.add_documents(documents_of(texts, metadatas), ids=ids, **kwargs)

    async def aadd_texts(
        self,
        texts: Iterable[str],
        metadatas: list[Json] | None = None,
        *,
        ids: list[str] | None = None,
        **kwargs: Any,
    ) -> list[str]:
        """As ``add_documents``."""
        return await self.aadd_documents(documents_of(texts, metadatas), ids=ids, **kwargs)

    def add_documents(  # type: ignore[override]
        self,
        documents: Iterable[Document],
        ids: Iterable[Any] | None = None,
        *,
        batch_size: int = _TEXTS,
        tenant: TenantName | None = None,
    ) -> list[str]:
        """Adds or replaces documents, and returns their ids. Of those with one id the last stays.

        They are embedded and written ``batch_size`` at a time.
        """
        given = list(documents)
        names = ids_of(given, ids)
        self._describe_again(tenant)
        for done, batch in self._batches(given, names, batch_size):
            texts = [metadata[self._field.name] for metadata in batch.values()]
            vectors = None if self._model is None else self._model.embed_documents(texts)
            self._write(batch, vectors, done, tenant)
        return names

    async def aadd_documents(  # type: ignore[override]
        self,
        documents: Iterable[Document],
        ids: Iterable[Any] | None = None,
        *,
        batch_size: int = _TEXTS,
        tenant: TenantName | None = None,
    ) -> list[str]:
        """As ``add_documents``."""
        given = list(documents)
        names = ids_of(given, ids)
        await in_thread(self._describe_again, tenant)
        for done, batch in self._batches(given, names, batch_size):
            texts = [metadata[self._field.name] for metadata in batch.values()]
            vectors = None if self._model is None else await self._model.aembed_documents(texts)
            await in_thread(self._write, batch, vectors, done, tenant)
        return names

    def _describe_again(self, tenant: TenantName | None) -> None:
        """The name may stand for a collection with another definition by now."""
        self._info = self._client(tenant).get_collection(self.collection)

    def _batches(
        self, documents: list[Document], ids: list[str], size: int
    ) -> Iterator[tuple[int, dict[str, Json]]]:
        """The metadata of records by id, each batch with the number of documents before it."""
        if _values.whole(size, "batch_size") < 1:
            raise _values.refused(f"it is {size}, and must be at least 1", "batch_size")
        if self._model is None and self._info.dimension and not self._server_embeds:
            raise _values.refused(
                f"collection {self.collection} has vectors, and the store has no model for them",
                "embedding",
            )
        if self._model is None and self._server_embeds and self._field.name != TEXT:
            raise _values.refused(f"the server embeds only the field {TEXT}", "text_field")
        # All are checked before the first is embedded, which may cost money.
        stored = [self._field.metadata(one, f"documents[{i}]") for i, one in enumerate(documents)]
        for start in range(0, len(ids), size):
            end = start + size
            yield start, dict(zip(ids[start:end], stored[start:end], strict=True))

    def _write(
        self,
        batch: dict[str, Json],
        vectors: list[list[float]] | None,
        done: int,
        tenant: TenantName | None,
    ) -> None:
        if vectors is not None:
            pairs = zip(batch.items(), vectors, strict=True)
            records = [Upsert(id, vector, metadata=metadata) for (id, metadata), vector in pairs]
        elif self._server_embeds:
            records = [Upsert(id, text=m[TEXT], metadata=m) for id, m in batch.items()]
        else:
            records = [Upsert(id, vectors={}, metadata=m) for id, m in batch.items()]
        try:
            result = self._client(tenant).upsert(self.collection, records)
            if result.undecided:
                raise OutcomeUnknownError(
                    f"{len(result.undecided)} documents may not be written; add them again with"
                    f" their ids, the first of which is {result.undecided[0].id}",
                    code="outcome_unknown",
                    request_id=result.request_id,
                )
        except VecraftError as error:
            if done:
                error.message += f"; {done} documents were written before this batch"
                error.args = (error.message,)
            raise

    def delete(  # type: ignore[override]
        self,
        ids: Iterable[Any] | None = None,
        *,
        filter: Filter | None = None,
        tenant: TenantName | None = None,
    ) -> bool:
        """Deletes documents by id, or all that match a filter; ``filter={}`` matches all.

        Returns False if a document matched, and stays because it was changed meanwhile.
        """
        if (ids is None) == (filter is None):
            raise _values.refused("give ids or filter, one of them; filter={} deletes all", "ids")
        names = None if ids is None else list(dict.fromkeys(_values.record_ids(ids)))
        if names == []:
            return True
        result = self._client(tenant).delete_many(self.collection, ids=names, filters=filter)
        return result.skipped == 0

    # --- reads ---

    def get_by_ids(
        self,
        ids: Sequence[str],
        /,
        *,
        as_of: Moment | None = None,
        tenant: TenantName | None = None,
    ) -> list[Document]:
        """Those of the documents that exist, in the order of their ids."""
        names = list(dict.fromkeys(_values.record_ids(ids)))
        if not names:
            return []
        records = self._client(tenant).get_many(self.collection, names, as_of=as_of)
        found = {record.id: record for record in records}
        return [self._field.document(found[id]) for id in names if id in found]

    async def aget_by_ids(self, ids: Sequence[str], /, **kwargs: Any) -> list[Document]:
        """As ``get_by_ids``."""
        return await in_thread(self.get_by_ids, ids, **kwargs)

    def similarity_search(self, query: str, k: int = 4, **kwargs: Any) -> list[Document]:
        """The ``k`` best documents for a text."""
        return [document for document, _ in self.similarity_search_with_score(query, k, **kwargs)]

    async def asimilarity_search(self, query: str, k: int = 4, **kwargs: Any) -> list[Document]:
        """As ``similarity_search``."""
        found = await self.asimilarity_search_with_score(query, k, **kwargs)
        return [document for document, _ in found]

    def similarity_search_with_score(
        self, query: str, k: int = 4, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        """With the score of each hit: of the vector, of the words or fused. Larger is better."""
        return [(self._field.document(hit), hit.score) for hit in self._hits(query, k, **kwargs)]

    async def asimilarity_search_with_score(
        self, query: str, k: int = 4, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        """As ``similarity_search_with_score``."""
        hits = await self._ahits(query, k, **kwargs)
        return [(self._field.document(hit), hit.score) for hit in hits]

    def _similarity_search_with_relevance_scores(
        self, query: str, k: int = 4, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        asked = self._query(query, kwargs, _RELEVANCE)
        return self._with_relevance(self._search(asked, k, **kwargs))

    async def _asimilarity_search_with_relevance_scores(
        self, query: str, k: int = 4, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        asked = await self._aquery(query, kwargs, _RELEVANCE)
        return self._with_relevance(await in_thread(self._search, asked, k, **kwargs))

    def _with_relevance(self, hits: list[SearchResult]) -> list[tuple[Document, float]]:
        return [(self._field.document(hit), relevance(hit, self._info.metric)) for hit in hits]

    def similarity_search_by_vector(
        self, embedding: list[float], k: int = 4, **kwargs: Any
    ) -> list[Document]:
        """The ``k`` documents that are nearest to a vector."""
        hits = self._search(_Query("vector", None, embedding), k, **kwargs)
        return [self._field.document(hit) for hit in hits]

    def max_marginal_relevance_search(
        self, query: str, k: int = 4, fetch_k: int = 20, lambda_mult: float = 0.5, **kwargs: Any
    ) -> list[Document]:
        """Of the ``fetch_k`` best documents, ``k`` that differ. The server chooses them."""
        asked = self._query(query, kwargs, _MMR)
        return self._diverse(asked, k, fetch_k, lambda_mult, **kwargs)

    async def amax_marginal_relevance_search(
        self, query: str, k: int = 4, fetch_k: int = 20, lambda_mult: float = 0.5, **kwargs: Any
    ) -> list[Document]:
        """As ``max_marginal_relevance_search``."""
        asked = await self._aquery(query, kwargs, _MMR)
        return await in_thread(self._diverse, asked, k, fetch_k, lambda_mult, **kwargs)

    def max_marginal_relevance_search_by_vector(
        self,
        embedding: list[float],
        k: int = 4,
        fetch_k: int = 20,
        lambda_mult: float = 0.5,
        **kwargs: Any,
    ) -> list[Document]:
        """As ``max_marginal_relevance_search``, for a vector."""
        return self._diverse(_Query("vector", None, embedding), k, fetch_k, lambda_mult, **kwargs)

    # --- what all searches share ---

    @property
    def _server_embeds(self) -> bool:
        return bool(self._info.raw.get("embedding"))

    def _checked(self, mode: Mode | None) -> Mode:
        """The mode, or without one the richest that the store has."""
        has_words = bool(self._info.text_fields)
        has_vector = self._model is not None or self._server_embeds
        if mode is None:
            return "vector" if not has_words else "hybrid" if has_vector else "text"
        if mode not in ("text", "vector", "hybrid"):
            raise _values.refused(f"{_values.shown(mode)} is not text, vector or hybrid", "mode")
        if mode != "text" and not has_vector:
            raise _values.refused(f"the mode {mode} needs an embedding", "mode")
        return mode

    def _take_mode(self, options: Json, purpose: str | None) -> Mode:
        """The mode of a search, which leaves its options. A purpose is one that needs a vector."""
        self._describe_again(options.get("tenant"))
        mode = self._checked(options.pop("mode", None) or self._mode)
        if purpose and mode == "text":
            raise _values.refused(f"{purpose} needs an embedding, and a mode that uses it", "mode")
        return mode

    def _query(self, text: str, options: Json, purpose: str | None = None) -> _Query:
        mode = self._take_mode(options, purpose)
        model = None if mode == "text" else self._model
        return _Query(mode, text, None if model is None else model.embed_query(text))

    async def _aquery(self, text: str, options: Json, purpose: str | None = None) -> _Query:
        mode = await in_thread(self._take_mode, options, purpose)
        model = None if mode == "text" else self._model
        return _Query(mode, text, None if model is None else await model.aembed_query(text))

    def _hits(self, text: str, k: int, **options: Any) -> list[SearchResult]:
        query = self._query(text, options)
        return self._search(query, k, **options)

    async def _ahits(self, text: str, k: int, **options: Any) -> list[SearchResult]:
        query = await self._aquery(text, options)
        return await in_thread(self._search, query, k, **options)

    def _search(
        self,
        query: _Query,
        k: int,
        filter: Filter | None = None,
        tenant: TenantName | None = None,
        **options: Any,
    ) -> list[SearchResult]:
        text = None if query.mode == "vector" and query.vector is not None else query.text
        found = self._client(tenant).vector_search(
            query.vector,
            text=text,
            k=k,
            collection=self.collection,
            mode=query.mode,
            **_with_filter(options, filter),
        )
        return _results(found.results, options)

    def _diverse(
        self,
        query: _Query,
        k: int,
        fetch_k: int,
        lambda_mult: float,
        filter: Filter | None = None,
        tenant: TenantName | None = None,
        **options: Any,
    ) -> list[Document]:
        if not 0 <= lambda_mult <= 1:
            raise _values.refused(f"it is {lambda_mult}, and must be 0 to 1", "lambda_mult")
        target = {"text": query.text} if query.vector is None else {"vector": query.vector}
        effort = {name: options.pop(name, None) for name in ("ef", "exact")}
        node: Json = {"nearest": target | effort, "min_score": options.pop("score_threshold", None)}
        if query.mode == "hybrid":
            node = {"fuse": [{"text": query.text}, node]}
        mmr = {"from": node | {"candidates": max(k, fetch_k)}, "diversity": 1 - lambda_mult}
        found = self._client(tenant).query(
            self.collection, {"mmr": mmr}, k=k, **_with_filter(options, filter)
        )
        return [self._field.document(hit) for hit in _results(found.results, options)]


def _results(hits: list[SearchResult], options: Json) -> list[SearchResult]:
    return by_passage(hits) if options.get("passages") or options.get("by_passage") else hits


def _with_filter(options: Json, filter: Filter | None) -> Json:
    """LangChain's keyword is ``filter`` and Vecraft's is ``filters``; neither may be dropped."""
    if filter is not None and options.get("filters") is not None:
        raise _values.refused("give filter or filters, not both", "filter")
    return options if filter is None else options | {"filters": filter}
