"""The asynchronous client. The synchronous one is made of this file: see make_sync.py."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import os
from collections.abc import AsyncIterator, Iterable, Mapping, Sequence
from time import monotonic
from types import TracebackType
from typing import Any, TypeVar, overload
from uuid import UUID

from . import _call, _calls, _trees, _values, _writes, models
from ._async_access import AsyncAccessOperations
from ._async_connections import AsyncConnections
from ._bearer import BearerSource, credential_of
from ._call import Call
from ._copies import Origins
from ._embedding import Embedding, Passages, gets_passages
from ._endpoint import endpoint_of, no_connection
from ._follow import PAUSE_S, LsnWait
from ._lazy import audit, batch, batches, caller, erasures, evaluation, httpx, standby
from ._many import SearchMany, SearchManyResponse
from ._outcome import Tries
from ._proxy import proxy_for
from ._queries import Queries, are_several, may_be_several
from ._tokens import LastWrite, TokenHolder, stamp_of
from ._types import Filter, Json, Matrix, Moment, NamedVectors, RecordId, Vector
from ._wire import Locator, Response, Target
from ._writes import Records
from .errors import (
    ConflictError,
    ConnectionFailedError,
    InvalidArgumentError,
    NotFoundError,
    PermissionDeniedError,
    ResponseTimeoutError,
    VecraftError,
)
from .models import ConsistencyLevel
from .options import (
    CollectionChanges,
    CollectionOptions,
    QueryOptions,
    ReadOptions,
    SearchOptions,
    Unpack,
    lists,
)
from .pages import Analysis
from .retries import Pauses, RetryPolicy, after_contact, passing

T = TypeVar("T")


class AsyncOperations(AsyncAccessOperations):
    """Everything that a client and a session can do."""

    #: Whether vectors are sent as bytes. A transport of the caller may read them, and gets numbers.
    _packs_vectors = True
    #: Whose records the calls are about.
    _tenant: str | None = None

    # --- search ---

    # The type of an array does not say how many rows it has; search_many is typed for those.
    @overload
    async def vector_search(
        self,
        vector: Vector | Mapping[str, Any] | None = None,
        *,
        text: str | None = None,
        k: int = 10,
        collection: str | None = None,
        **options: Unpack[SearchOptions],
    ) -> models.SearchResponse: ...

    @overload
    async def vector_search(
        self,
        vector: Sequence[Vector] | None = None,
        *,
        text: Sequence[str] | None = None,
        k: int = 10,
        collection: str | None = None,
        **options: Unpack[SearchOptions],
    ) -> SearchManyResponse: ...

    @lists(SearchOptions)
    async def vector_search(
        self,
        vector: Vector | Mapping[str, Any] | Sequence[Vector] | None = None,
        *,
        text: str | Sequence[str] | None = None,
        k: int = 10,
        collection: str | None = None,
        **options: Unpack[SearchOptions],
    ) -> models.SearchResponse | SearchManyResponse:
        """Finds the ``k`` best records for a vector, for a text, or for both.

        A text is searched by what the collection has: text fields, an embedding, or both. With
        ``using``, the vector may be a sparse one, ``{"indices": [...], "values": [...]}``, or the
        matrix of a multivector.

        With several vectors, or a list of texts, it is ``search_many``. A matrix of one row is one
        vector.
        """
        kind = "dense"
        if may_be_several(vector):
            kind = await self._kind(collection or "default", options.get("using"))
            if text is None and are_several(vector, kind):
                queries = Queries(vector, kind=kind)
                return await self._many(SearchMany(queries, k, collection, options))
        if vector is None and not isinstance(text, str) and isinstance(text, Iterable):
            return await self._many(SearchMany(Queries(text, texts=True), k, collection, options))
        return await self._run(
            _calls.vector_search(
                vector=vector,  # type: ignore[arg-type]
                text=text,  # type: ignore[arg-type]
                k=k,
                collection=collection,
                options=options,
                is_multi=kind == "multi",
            )
        )

    async def _kind(self, collection: str, using: str | None) -> str:
        """Of a named vector. The search itself reports a wrong name or a missing permission."""
        if using:
            with contextlib.suppress(InvalidArgumentError, NotFoundError, PermissionDeniedError):
                found = await self.get_collection(collection)
                return str(found.vectors.get(using, {}).get("kind", "dense"))
        return "dense"

    @lists(SearchOptions)
    async def search_many(
        self,
        queries: Matrix | Iterable[str],
        *,
        collection: str,
        k: int = 10,
        **options: Unpack[SearchOptions],
    ) -> SearchManyResponse:
        """Finds the ``k`` nearest records to each row of a matrix or a table, or to each vector or
        text of a list.

        All queries see the same state of the collection, also where they need several requests.
        """
        kind = await self._kind(collection, options.get("using"))
        return await self._many(SearchMany(Queries(queries, kind=kind), k, collection, options))

    @lists(QueryOptions)
    async def query(
        self,
        collection: str,
        query: Mapping[str, Any],
        *,
        k: int | None = None,
        **options: Unpack[QueryOptions],
    ) -> models.SearchResponse:
        """Runs a query tree: the body of the REST call, or its node alone.

        ``{"fuse": [{"text": "red shoes"}, {"nearest": {"vector": array}}]}`` is such a node.
        Keywords replace the fields of their names.
        """
        return await self._run(_trees.query(collection, query, k, options))

    @lists(QueryOptions)
    async def query_many(
        self,
        collection: str,
        queries: Iterable[Mapping[str, Any]],
        *,
        k: int | None = None,
        **options: Unpack[QueryOptions],
    ) -> list[models.SearchResponse]:
        """Runs up to 100 query trees in one request; all see the same state of the collection."""
        return await self._run(_trees.query_many(collection, queries, k, options))

    @lists(ReadOptions)
    async def evaluate(
        self,
        collection: str,
        queries: Iterable[Mapping[str, Any] | str | Vector] | None = None,
        *,
        variants: Iterable[Mapping[str, Any]] | None = None,
        k: int = 10,
        **options: Unpack[ReadOptions],
    ) -> evaluation.Evaluation:
        """Measures how well searches rank, all at one timestamp.

        A query is a text, a vector, or a dictionary with options of a search. With ``relevant``,
        which is a list of ids or their grades, the measure is nDCG. Without, it is the recall
        against an exact search; without queries, for 100 stored vectors.

        A variant has a ``name`` and options that replace those of the queries. The others are
        compared with the first.
        """
        return await self._run(evaluation.call(collection, queries, variants, k, options))

    async def analyze(
        self, collection: str, text: str, *, field: str | None = None, language: str | None = None
    ) -> Analysis:
        """The terms that a text field, or a language, makes of a text."""
        return await self._run(_trees.analyze(collection, text, field, language))

    async def _many(self, search: SearchMany) -> SearchManyResponse:
        while (call := search.next_call()) is not None:
            try:
                search.add(await self._run(call))
            except VecraftError as error:
                if not search.recovers(error):
                    raise
        return search.result()

    # --- records ---

    async def insert_vector(
        self,
        vector: Vector | None = None,
        *,
        vectors: NamedVectors | None = None,
        text: str | None = None,
        metadata: Mapping[str, Any] | None = None,
        id: RecordId | None = None,
        collection: str | None = None,
        request_id: str | None = None,
    ) -> models.WriteResult:
        """Writes one record; without an id, one is made."""
        return await self._run(
            _calls.insert_vector(
                vector=vector,
                vectors=vectors,
                text=text,
                metadata=metadata,
                id=id,
                collection=collection,
                request_id=request_id,
            )
        )

    async def upsert(
        self,
        collection: str,
        records: Records,
        *,
        ack: str | None = None,
        request_id: str | None = None,
    ) -> models.BatchResult:
        """Writes records; replaces all vectors and the metadata of those that exist.

        A record is an ``Upsert`` or a dictionary with ``id`` and any of ``vector``, ``vectors`` and
        ``text``; its other fields are metadata. A table of pandas has them as columns.

        More records than one request can have (10,000, or 64 MiB) are sent in several, in order:
        each of them is written or refused for itself. With passages, one has 1 MiB of texts.

        Each record has a separate outcome: see ``conflicts`` and ``undecided`` of the result.
        ``ack="applied"`` answers once eventual reads see it too.
        """
        name = _call.request_id_of(request_id)
        parts = batches.RecordParts(collection, records, packed=self._packs_vectors)
        results: list[models.BatchResult] = []
        try:
            for part in parts:
                if part is None:
                    try:
                        parts.describe(await self.get_collection(collection))
                    except NotFoundError:
                        parts.describe(None)
                    except PermissionDeniedError as denied:
                        parts.describe(None, denied)
                    continue
                part_id = batches.request_id_of_part(name, len(results))
                call = _calls.upsert(collection, part, ack=ack, request_id=part_id)
                try:
                    results.append(await self._run(call))
                except VecraftError as error:
                    if not parts.repeats_unpacked(error):
                        raise
        except VecraftError as error:
            parts.locate(error, name)
            raise
        return batches.joined_writes(results, name)

    async def get(
        self,
        collection: str,
        id: RecordId,
        *,
        consistency_level: ConsistencyLevel | str | None = None,
        max_staleness_ms: int | None = None,
        as_of: Moment | None = None,
    ) -> models.Record:
        """The record, as it is or was; NotFoundError when there is none."""
        return await self._run(
            _calls.get(
                collection,
                id,
                consistency_level=consistency_level,
                max_staleness_ms=max_staleness_ms,
                as_of=as_of,
            )
        )

    async def get_many(
        self,
        collection: str,
        ids: Iterable[RecordId] | RecordId,
        *,
        consistency_level: ConsistencyLevel | str | None = None,
        max_staleness_ms: int | None = None,
        as_of: Moment | None = None,
    ) -> list[models.Record]:
        """Those of the records that exist, all of one instant."""
        records: list[models.Record] = []
        for part in batches.id_parts(ids):
            page = await self._run(
                _calls.get_many(
                    collection,
                    part,
                    consistency_level=consistency_level if as_of is None else None,
                    max_staleness_ms=max_staleness_ms if as_of is None else None,
                    as_of=as_of,
                )
            )
            records += page.records
            as_of = page.as_of if as_of is None else as_of
        return records

    async def patch(
        self,
        collection: str,
        id: RecordId,
        metadata: Mapping[str, Any] | None = None,
        *,
        vector: Vector | None = None,
        vectors: NamedVectors | None = None,
        replace: bool = False,
        at: str | None = None,
        remove: Sequence[str] = (),
        if_version: int | None = None,
        request_id: str | None = None,
    ) -> models.WriteResult:
        """Merges keys into the metadata of a record, and replaces single vectors.

        A value of None removes its key or vector. The default vector has the empty name.
        ``Patch`` explains ``replace``, ``at`` and ``remove``.
        """
        return await self._run(
            _calls.patch(
                collection,
                id,
                metadata,
                vector=vector,
                vectors=vectors,
                edit=_writes.edit_of(replace, at, remove),
                if_version=if_version,
                request_id=request_id,
            )
        )

    async def patch_many(
        self,
        collection: str,
        metadata: Mapping[str, Any] | None = None,
        *,
        filters: Filter,
        replace: bool = False,
        at: str | None = None,
        remove: Sequence[str] = (),
        request_id: str | None = None,
    ) -> models.PatchResult:
        """Changes the metadata of the records that a filter matches now, as ``patch`` does."""
        edit = _writes.edit_of(replace, at, remove)
        return await self._run(
            _calls.patch_many(
                collection, metadata, filters=filters, edit=edit, request_id=request_id
            )
        )

    async def delete(
        self,
        collection: str,
        id: RecordId,
        *,
        if_version: int | None = None,
        request_id: str | None = None,
    ) -> models.WriteResult:
        """Deletes a record; fine when there is none."""
        return await self._run(
            _calls.delete(collection, id, if_version=if_version, request_id=request_id)
        )

    async def delete_many(
        self,
        collection: str,
        *,
        ids: Iterable[RecordId] | RecordId | None = None,
        filters: Filter | None = None,
        request_id: str | None = None,
    ) -> models.DeleteResult:
        """Deletes records by ids, or what a filter matches now.

        OutcomeUnknownError when a shard has not answered, so that some records may be left.
        """
        name = _call.request_id_of(request_id)
        parts: Sequence[list[str] | None] = [None] if ids is None else batches.id_parts(ids)
        results: list[models.DeleteResult] = []
        for part in parts:
            part_id = batches.request_id_of_part(name, len(results))
            call = _calls.delete_many(collection, ids=part, filters=filters, request_id=part_id)
            try:
                result = await self._run(call)
                if isinstance(result, VecraftError):
                    raise result
            except VecraftError as error:
                if results:
                    batches.after(error, name, sum(done.deleted for done in results), "deleted")
                raise
            results.append(result)
        return batches.joined_deletes(results)

    async def scroll(
        self,
        collection: str,
        *,
        filters: Filter | None = None,
        page_size: int = 500,
        include: Iterable[str] | str = ("metadata", "vector"),
        consistency_level: ConsistencyLevel | str | None = None,
        max_staleness_ms: int | None = None,
        as_of: Moment | None = None,
    ) -> AsyncIterator[models.Record]:
        """Every record of one instant exactly once, whatever is written meanwhile."""
        cursor: str | None = None
        wanted = _values.texts(include, "include")
        origins = Origins()
        while True:
            page = await self._run(
                _calls.scroll(
                    collection,
                    filters=filters,
                    limit=page_size,
                    cursor=cursor,
                    include=wanted,
                    consistency_level=consistency_level,
                    max_staleness_ms=max_staleness_ms,
                    as_of=as_of,
                )
            )
            if origins.needs_collection(page.records):
                # The records are what was asked for; a caller may lack the right to describe.
                with contextlib.suppress(VecraftError):
                    origins.describe(await self.get_collection(collection), page.as_of)
            for record in origins.marked(page.records):
                yield record
            if page.cursor is None:
                return
            cursor = page.cursor

    async def count(
        self,
        collection: str,
        *,
        filters: Filter | None = None,
        consistency_level: ConsistencyLevel | str | None = None,
        max_staleness_ms: int | None = None,
        as_of: Moment | None = None,
    ) -> int:
        """How many records there are, or match."""
        return await self._run(
            _calls.count(
                collection,
                filters=filters,
                consistency_level=consistency_level,
                max_staleness_ms=max_staleness_ms,
                as_of=as_of,
            )
        )

    # --- transactions and lineage ---

    async def write_batch(
        self,
        collection: str,
        operations: Iterable[batch.Operation],
        *,
        request_id: str | None = None,
    ) -> batch.WriteBatchResult:
        """Applies operations in order: each sees the effects of those before it. Not atomic.

        A condition that does not hold is the outcome of its operation.
        """
        return await self._run(batch.write_batch(collection, operations, request_id=request_id))

    async def transact(
        self,
        operations: Iterable[models.Upsert | models.Patch | models.Delete],
        *,
        request_id: str | None = None,
    ) -> models.TransactionResult:
        """Applies all operations at one instant, over any collections, or none.

        ConflictError when a precondition of one does not hold; nothing is applied then.
        """
        return await self._run(_calls.transact(operations, request_id=request_id))

    async def operation(self, request_id: str) -> Json:
        """Who did what when with this request, and which replicas have applied it. ``reads`` has
        what the audit log has of its reads."""
        return await self._run(_calls.operation(request_id))

    async def audit_events(
        self,
        *,
        kind: str | None = None,
        principal: str | None = None,
        credential: str | None = None,
        collection: str | None = None,
        tenant: str | None = None,
        record: str | None = None,
        request_id: str | None = None,
        start: Moment | None = None,
        end: Moment | None = None,
    ) -> AsyncIterator[audit.AuditEvent]:
        """The events of the audit log that meet all conditions, the oldest first.

        ``record`` finds the reads that returned that id. It needs ``audit.read``.
        """
        texts = {"kind": kind, "principal": principal, "credential": credential, "record": record}
        texts |= {"collection": collection, "tenant": tenant, "request_id": request_id}
        query = audit.query_of(texts, start, end)
        cursor: str | None = None
        while True:
            events, cursor = await self._run(audit.page(query, cursor))
            for event in events:
                yield event
            if cursor is None:
                return

    async def history(
        self, collection: str, id: str, *, limit: int | None = None
    ) -> list[models.VersionEntry]:
        """The versions of a record, newest first: all of them, or the newest ``limit``."""
        size = _calls.HISTORY_PAGE if limit is None else limit
        versions, cursor = await self._run(_calls.history(collection, id, limit=size))
        # Large records end a page early.
        while cursor and (limit is None or len(versions) < limit):
            size = size if limit is None else limit - len(versions)
            page, cursor = await self._run(
                _calls.history(collection, id, limit=size, cursor=cursor)
            )
            versions += page
        return versions

    # --- collections and the cluster ---

    @lists(CollectionOptions)
    async def create_collection(
        self,
        name: str,
        *,
        dimension: int | None = None,
        metric: str | None = None,
        schema: Mapping[str, str] | None = None,
        embedding: Embedding | None = None,
        passages: Passages | None = None,
        **options: Unpack[CollectionOptions],
    ) -> models.Collection:
        """Creates a collection; one that exists is returned, if it matches what is given.

        With ``passages``, which is True or ``{"tokens": 128}``, a long text is embedded in parts.
        A new collection with a local model has them by default.
        """

        def call(passages: Passages | None) -> Call[models.Collection]:
            return _calls.create_collection(
                name,
                dimension=dimension,
                metric=metric,
                schema=schema,
                embedding=embedding,
                passages=passages,
                options=options,
            )

        if passages is None and gets_passages(embedding):
            # The default fails no call: the collection may exist without, or the server be older.
            with contextlib.suppress(ConflictError, InvalidArgumentError):
                return await self._run(call(True))
        return await self._run(call(passages))

    async def list_collections(self) -> list[models.Collection]:
        """All collections."""
        return await self._run(_calls.list_collections())

    async def get_collection(self, name: str) -> models.Collection:
        """A collection with the state of its shards in ``raw``."""
        return await self._run(_calls.get_collection(name))

    @lists(CollectionChanges)
    async def alter_collection(
        self,
        name: str,
        *,
        schema: Mapping[str, str] | None = None,
        embedding: Mapping[str, Any] | None = None,
        **options: Unpack[CollectionChanges],
    ) -> models.Collection:
        """Adds fields to the schema, text fields or named vectors, or changes settings.

        ``embedding`` gives its service a new ``url`` or ``api_key_ref``.
        """
        return await self._run(_calls.alter_collection(name, schema, embedding, options))

    async def prepare_embedding(
        self,
        name: str,
        embedding: Embedding,
        *,
        passages: Passages | None = None,
        wait: bool = True,
        progress: bool | None = None,
    ) -> models.Collection:
        """Embeds all texts with a second model, the standby. The same call again waits for it.

        It has passages by default if the model is local, or if the collection has them.
        """
        now = await self._run(standby.prepare(await self.get_collection(name), embedding, passages))
        if wait:
            with contextlib.closing(standby.Wait(now, progress)) as filling:
                while not filling.is_over(now):
                    await asyncio.sleep(standby.POLL_SECONDS)
                    now = await self.get_collection(now.name)
        return now

    async def compare_embeddings(
        self,
        name: str,
        queries: Iterable[str | Mapping[str, Any]],
        labels: Iterable[Any] | None = None,
        *,
        k: int = 10,
        mode: str = "vector",
    ) -> standby.EmbeddingComparison:
        """Searches with both embeddings at one timestamp; ``labels`` has each query's right ids."""
        result = await self._run(standby.compare(name, queries, labels, k, mode))
        return standby.EmbeddingComparison.of(result)

    async def switch_embedding(self, name: str) -> models.Collection:
        """Lets the two embeddings change places. The same call again is the rollback."""
        return await self._run(standby.switch(await self.get_collection(name)))

    async def drop_standby(self, name: str) -> models.Collection:
        """Removes the standby embedding: this cancels a change, or finishes it after the switch."""
        return await self._run(standby.drop(name))

    async def swap_collections(self, first: str, second: str) -> None:
        """Exchanges the names of two collections, at one moment for all readers."""
        return await self._run(_calls.swap_collections(first, second))

    async def set_alias(self, alias: str, collection: str) -> None:
        """Creates an alias, or moves it to another collection."""
        # None would remove the alias.
        name = _values.collection_name(collection)
        return await self._run(_calls.change_aliases({alias: name}))

    async def remove_alias(self, alias: str) -> None:
        """Removes an alias; its collection stays."""
        return await self._run(_calls.change_aliases({alias: None}))

    async def change_aliases(self, changes: Mapping[str, str | None]) -> None:
        """Sets each alias to its collection, or removes it for None: all of them, or none."""
        return await self._run(_calls.change_aliases(changes))

    async def list_aliases(self) -> dict[str, str]:
        """The aliases, each with the name of its collection."""
        return await self._run(_calls.list_aliases())

    async def whoami(self) -> caller.Caller:
        """Who the client's key or token is, and what it may do."""
        return await self._run(caller.whoami())

    async def check_access(
        self,
        operation: str,
        collection: str | None = None,
        *,
        tenant: str | None = None,
        principal: str | None = None,
    ) -> caller.AccessDecision:
        """Decides a permission such as ``records.read``, or a REST operation such as ``search``,
        without making the call. A question about another principal needs ``access.read``."""
        place = {"collection": collection, "tenant": tenant, "principal": principal}
        return await self._run(caller.check_access({"operation": operation, **place}))

    async def wait_for_lsn(self, collection: str, lsn: str | int, *, timeout: float = 30) -> int:
        """Waits until a followed collection has the commits before an LSN of PostgreSQL.

        Returns a timestamp at which it equals a snapshot of the table with these commits.
        """
        wait, state = LsnWait(collection, lsn, timeout), f"{collection}-follow"
        calls = self._parent if isinstance(self, AsyncTenant) else self
        while True:
            position: Mapping[str, Any] = {}
            # A follower that is starting has no position yet.
            with contextlib.suppress(NotFoundError):
                record = await calls.get(state, "position", consistency_level="strong")
                position = record.metadata
            if wait.reached(position):
                return int(position["as_of"])
            await asyncio.sleep(PAUSE_S)

    async def list_tenants(self, collection: str) -> dict[str, int]:
        """The tenants of a collection that have records, each with their number."""
        tenants, cursor = await self._run(_calls.list_tenants(collection, None))
        while cursor:
            page, cursor = await self._run(_calls.list_tenants(collection, cursor))
            tenants |= page
        return tenants

    async def delete_tenant(
        self, collection: str, tenant: str | int | UUID, *, request_id: str | None = None
    ) -> models.DeleteResult:
        """Deletes all records of a tenant."""
        name = _values.tenant_name(tenant)
        return await self._run(_calls.delete_tenant(collection, name, request_id))

    async def erase(
        self,
        collection: str,
        *,
        ids: Iterable[RecordId] | RecordId | None = None,
        filters: Filter | None = None,
        reason: str | None = None,
        request_id: str | None = None,
    ) -> erasures.Erasure:
        """Erases records from every moment at once, and later from every file. There is no undo."""
        if (ids is None) == (filters is None):
            raise _values.refused("give ids or filters, one of them", "ids")
        call = erasures.begin(
            request_id,
            collection=collection,
            ids=None if ids is None else list(dict.fromkeys(_values.record_ids(ids))),
            filters=None if filters is None else _values.filter_of(filters),
            reason=reason,
        )
        return await self._run(call)

    async def erase_tenant(
        self,
        collection: str,
        tenant: str | int | UUID,
        *,
        reason: str | None = None,
        request_id: str | None = None,
    ) -> erasures.Erasure:
        """Erases all that was written for a tenant. There is no undo."""
        name = _values.tenant_name(tenant)
        if self._tenant not in (None, name):
            raise _values.refused(f"these are the calls of tenant {self._tenant}", "tenant")
        return await self._run(
            erasures.begin(request_id, name, collection=collection, scope="tenant", reason=reason)
        )

    async def erase_collection(
        self,
        name: str,
        *,
        collection_id: int | None = None,
        reason: str | None = None,
        request_id: str | None = None,
    ) -> erasures.Erasure:
        """Drops a collection, unless it was dropped, and erases its records. There is no undo."""
        call = erasures.begin(
            request_id,
            collection=name,
            collection_id=collection_id,
            scope="collection",
            reason=reason,
        )
        return await self._run(call)

    async def get_erasure(self, erasure_id: str, *, verify: bool = False) -> erasures.Erasure:
        """How far an erasure has come. With ``verify`` every place is inspected again."""
        return await self._run(erasures.one(erasure_id, verify))

    async def list_erasures(self) -> list[erasures.Erasure]:
        """The erasures, the newest first."""
        found, cursor = await self._run(erasures.page(None))
        while cursor:
            more, cursor = await self._run(erasures.page(cursor))
            found += more
        return found

    async def wait_for_erasure(
        self, erasure_id: str, *, timeout: float | None = None
    ) -> erasures.Erasure:
        """Waits until no file holds the contents, by default for hours.

        ConflictError if it is blocked; DeadlineExceededError after ``timeout`` seconds.
        """
        began = monotonic()
        while True:
            now = await self.get_erasure(erasure_id)
            if erasures.is_done(now, late=timeout is not None and monotonic() - began >= timeout):
                return now
            await asyncio.sleep(0.5)

    async def compact_collection(self, name: str) -> None:
        """Starts to remove versions that are older than the time-travel window, which the server
        also does by itself when there are many."""
        return await self._run(_calls.compact_collection(name))

    async def drop_collection(self, name: str) -> None:
        """Drops a collection with everything in it."""
        return await self._run(_calls.drop_collection(name))

    async def create_snapshot(
        self,
        name: str | None = None,
        *,
        at: Moment | None = None,
        keep_s: int | None = None,
    ) -> models.Snapshot:
        """Names a moment, now without ``at``, so that it can be restored by its name. Waits until
        the archive has the moment; the server deletes the snapshot after ``keep_s`` seconds."""
        return await self._run(_calls.create_snapshot(name, at, keep_s))

    async def list_snapshots(self) -> list[models.Snapshot]:
        """The snapshots, by name."""
        return await self._run(_calls.list_snapshots())

    async def delete_snapshot(self, name: str) -> None:
        """Deletes a snapshot; its moment can be restored until it leaves the archive's window."""
        return await self._run(_calls.delete_snapshot(name))

    async def archive(self) -> Json:
        """What can be restored from the archive, and what is wrong with it."""
        return await self._run(_calls.archive())

    async def cluster(self) -> Json:
        """Roles, nodes, versions, replicas and their lag."""
        return await self._run(_calls.cluster())

    async def journal(self) -> Json:
        """The partitions of the journal."""
        return await self._run(_calls.journal())


class AsyncVecraftClient(AsyncOperations):
    """A client of one endpoint. Safe for use by many tasks.

    Its reads see its own writes. A call that fails for a reason that may pass is repeated with the
    same request id, so that a write happens once however often its answer is lost.

    It can be pickled; the copy connects again, with the same API key, and sees the same writes.
    """

    def __init__(
        self,
        endpoint: str | None = None,
        *,
        api_key: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        token_command: str | None = None,
        timeout_seconds: float = 30.0,
        retries: RetryPolicy | None = None,
        verify: Any = True,
        transport: httpx.AsyncBaseTransport | Locator | None = None,
        read_your_writes: bool = True,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        """Connects at the first call.

        Args:
            endpoint: where the server listens, such as ``http://127.0.0.1:8750`` or ``db:8750``;
                without one, that of the environment's VECRAFT_ENDPOINT, else the local server.
            api_key: sent with every call; without one, that of the environment's VECRAFT_API_KEY.
            token_file: has a token or a key, instead of ``api_key``; it is read again when it may
                have changed. Environment: VECRAFT_TOKEN_FILE.
            token_command: a command of the shell that prints a token, instead of ``api_key``; it
                runs again before the token ends. Environment: VECRAFT_TOKEN_COMMAND.
            timeout_seconds: of one try.
            retries: how patient the client is.
            verify: as of httpx: True, False, or an ssl.SSLContext.
            transport: as of httpx, to reach the server in another way; calls then take longer.
            read_your_writes: whether reads wait for what this client wrote before; False takes the
                fastest replica, whatever it has.
            headers: are added to every request, for a proxy for example. The client's own win.
        """
        key = credential_of(api_key, token_file, token_command)
        self._bearer = None
        if isinstance(key, BearerSource):
            self._bearer, key = key, None
        self._more_headers = _values.headers(headers or {})
        self._headers = {"Authorization": f"Bearer {_values.header(key, 'api_key')}"} if key else {}
        self._retries = retries or RetryPolicy()
        self._last_write = LastWrite() if read_your_writes else None
        self._timeout_seconds = timeout_seconds
        self._time_limit = _call.time_limit(timeout_seconds)
        self._url = endpoint_of(endpoint)
        self._verify = verify
        self._transport = transport
        self._packs_vectors = transport is None or isinstance(transport, Locator)
        self._sends_numbers = not self._packs_vectors
        self._connect()

    def _connect(self) -> None:
        self._proxy = proxy_for(self._url) if self._transport is None else None
        self._http = self._connections()
        self._process = os.getpid()

    def _connections(self) -> AsyncConnections | httpx.AsyncClient:
        """Direct ones, unless the way to the server needs httpx."""
        transport = self._transport
        if isinstance(transport, Locator) or (
            transport is None and self._proxy is None and not self._url.needs_httpx
        ):
            target = Target(self._url, self._headers, self._verify, transport)
            return AsyncConnections(target, self._timeout_seconds)
        if self._proxy is not None:
            try:
                transport = httpx.AsyncHTTPTransport(verify=self._verify, proxy=self._proxy.url)
            except (ImportError, ValueError, httpx.InvalidURL) as e:
                raise self._proxy.unusable(self._url, e) from None
        return httpx.AsyncClient(
            base_url=self._url.url,
            headers=self._headers,
            timeout=self._timeout_seconds,
            # With a transport, httpx chooses no proxy by itself.
            transport=transport or httpx.AsyncHTTPTransport(verify=self._verify),
        )

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name != "_http"}

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        self._connect()

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._url.shown!r})"

    def create_session(self, token: str | None = None) -> AsyncSession:
        """A session, whose reads see what it wrote and never go back.

        ``token`` continues another session, for example of another process.
        """
        return AsyncSession(self, token)

    def tenant(self, name: str | int | UUID) -> AsyncTenant:
        """The same calls for the records of one tenant, in collections with ``tenancy``."""
        return AsyncTenant(self, name)

    async def close(self) -> None:
        """Closes the connections."""
        await self._http.aclose()

    async def __aenter__(self) -> AsyncVecraftClient:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()

    async def _run(self, call: Call[T]) -> T:
        return await self._send(call, None, None)

    async def _send(
        self, call: Call[T], tokens: TokenHolder | None, default_level: ConsistencyLevel | None
    ) -> T:
        """Sends a call until it has an answer that stays.

        A session has its own token. A read without one gets that of the client's last write.
        """
        request_id = _call.request_id_of(call.request_id)
        session = tokens.token if tokens else None
        written = self._last_write.token if self._last_write else None
        added = written if session is None and call.sees_writes else None
        pauses, tries = Pauses(self._retries), Tries(call.writes)
        source = self._bearer
        # Whether the token was read for this call: if the server rejects it, there is no newer one.
        bearer, is_new = None, False
        hurry: dict[str, str] = {}
        while True:
            if source and not (bearer := source.fresh()):
                bearer, is_new = await asyncio.to_thread(source.get, None), True
            if self._sends_numbers and call.body and _writes.is_packed(call.body):
                call = dataclasses.replace(call, body=_writes.unpacked(call.body))
            headers = call.all_headers(request_id, session or added, default_level)
            if self._time_limit or hurry:
                headers |= self._time_limit | hurry
            if bearer:
                headers["Authorization"] = f"Bearer {bearer}"
            if self._more_headers:
                own = {name.lower() for name in headers | self._headers}
                headers |= {name: x for name, x in self._more_headers.items() if name not in own}
            response = await self._exchange(call, request_id, headers)
            received: Mapping[str, str] | None = None
            if isinstance(response, VecraftError):
                error = response
                tries.failed(error)
                if call.writes and isinstance(error, ResponseTimeoutError):
                    hurry = _call.answer_within(self._timeout_seconds)
            else:
                received = response.headers
                token = received.get("x-session-token")
                if response.status_code < 400:
                    answer = _call.answer_of(response, request_id)
                    self._retries = after_contact(self._retries)
                    tries.answered(answer.body)
                    stamp = stamp_of(answer.body) if tokens or call.writes else 0
                    if tokens:
                        tokens.update(session, token, stamp)
                    if self._last_write and call.writes:
                        self._last_write.update(written, token, stamp)
                    result = _call.result_of(call, answer)
                    pause = pauses.next(received) if call.again(result) else None
                    if pause is None:
                        if call.shows_warnings:
                            for warning in answer.body.get("warnings") or ():
                                call.on_warning(warning)
                        return result
                    await asyncio.sleep(pause)
                    continue
                error = _call.to_error(response.status_code, response.content, request_id)
                tries.failed(error)
                if added and self._last_write and _call.refuses_token(error):
                    # The server has another history now, in which that write may not exist.
                    added = self._last_write.forget(added)
                    continue
                if source and response.status_code == 401 and not is_new:
                    is_new = True
                    if await asyncio.to_thread(source.get, bearer) != bearer:
                        continue
                if error.field in self._time_limit | hurry:
                    # This server is configured to allow less.
                    self._time_limit, hurry = {}, {}
                    continue
                if call.body and _writes.is_packed(call.body) and _writes.refuses_packed(error):
                    self._sends_numbers = True
                    continue
                # A conflict reports data as well: later reads must not return an older state.
                if tokens:
                    tokens.update(session, token, 0)
                if self._last_write and call.writes:
                    self._last_write.update(written, token, 0)
                if not passing(response.status_code, _call.error_code(response.content)):
                    raise tries.last(error)
                if error.progress and not call.follows_progress:
                    raise tries.last(error)
                if error.progress:
                    # The model is idle until the request is back, so Retry-After does not apply.
                    pauses, received = Pauses(self._retries), None
            pause = pauses.next(received)
            if pause is None:
                raise tries.last(error)
            await asyncio.sleep(pause)

    async def _exchange(
        self, call: Call[T], request_id: str, headers: dict[str, str]
    ) -> Response | httpx.Response | VecraftError:
        """One try: an answer, or why none came where another try may help.

        Raises:
            VecraftError: where no other try can help.
        """
        if self._http.is_closed:
            raise VecraftError("the client is closed", code="client_closed")
        if self._process != os.getpid():
            # A process that was forked must not use the connections of its parent.
            self._connect()
        url = self._url
        error: VecraftError
        try:
            return await self._http.request(
                call.method, call.path, content=call.body, headers=headers, params=call.query
            )
        except (httpx.ConnectError, httpx.ConnectTimeout, httpx.ProxyError) as e:
            # Its long chain of causes says nothing more.
            cause = str(e) or "timed out"
            message = (
                f"no connection to {url.shown} through {self._proxy}: {cause.rstrip('.')}."
                f" {self._proxy.advice(url)}"
                if self._proxy
                else no_connection(url, cause)
            )
            return ConnectionFailedError(message, code="unreachable", request_id=request_id)
        except (httpx.ReadTimeout, httpx.WriteTimeout) as e:
            error = ResponseTimeoutError(
                f"{url.shown} did not answer within {self._timeout_seconds} s (timeout_seconds)",
                code="timeout",
                request_id=request_id,
            )
            error.__cause__ = e
            return error
        except httpx.RequestError as e:
            error = ConnectionFailedError(
                f"no answer from {url.shown}: {type(e).__name__}: {e}",
                code="unreachable",
                request_id=request_id,
            )
            error.__cause__ = e
            return error


class AsyncSession(AsyncOperations):
    """A client whose reads see its own writes and never go back. Safe for use by many tasks.

    Reads that name no level are read-your-writes.
    """

    def __init__(self, client: AsyncVecraftClient, token: str | None = None) -> None:
        self._client = client
        self._packs_vectors = client._packs_vectors
        self._tokens = TokenHolder(None if token is None else _values.header(token, "token"))

    def __repr__(self) -> str:
        return f"{self._client!r}.create_session({self.token!r})"

    @property
    def token(self) -> str | None:
        """What continues this session elsewhere; None before its first call."""
        return self._tokens.token

    def tenant(self, name: str | int | UUID) -> AsyncTenant:
        """The same calls for the records of one tenant, in collections with ``tenancy``."""
        return AsyncTenant(self, name)

    async def _run(self, call: Call[T]) -> T:
        return await self._client._send(call, self._tokens, ConsistencyLevel.READ_YOUR_WRITES)


class AsyncTenant(AsyncOperations):
    """The calls of a client or a session for the records of one tenant.

    It shares their connections, so it is cheap to make one for each request of an application.
    """

    def __init__(self, parent: AsyncOperations, name: str | int | UUID) -> None:
        self._parent = parent
        self._packs_vectors = parent._packs_vectors
        self._tenant: str = _values.tenant_name(name)

    def __repr__(self) -> str:
        return f"{self._parent!r}.tenant({self._tenant!r})"

    async def _run(self, call: Call[T]) -> T:
        headers = call.headers | {"X-Tenant": self._tenant}
        return await self._parent._run(dataclasses.replace(call, headers=headers))
