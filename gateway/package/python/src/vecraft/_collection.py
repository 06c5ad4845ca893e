"""A collection, as a notebook uses it."""

from __future__ import annotations

import copy
import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, cast, overload
from uuid import UUID

from vecraft_client import (
    Analysis,
    BatchResult,
    NotFoundError,
    Record,
    SearchResponse,
    VecraftClient,
    VecraftError,
    VersionEntry,
    WriteResult,
    models,
)
from vecraft_client._embedding import Embedding, Passages, settings_of
from vecraft_client._lazy import batch, evaluation, standby, uploads
from vecraft_client._queries import is_texts
from vecraft_client._sync import Operations
from vecraft_client._values import filter_of, moment_of, refused
from vecraft_client.options import (
    CollectionChanges,
    QueryOptions,
    ReadOptions,
    SearchOptions,
    Unpack,
    lists,
)

from . import _files, _models, _pending, _sync
from ._answers import HitLists, Hits, RecordPassage, Records, Scroll
from ._erasure import Erasure
from ._sync.result import SyncResult


class Collection:
    """One collection of a database. Safe for use by many threads."""

    def __init__(
        self, client: VecraftClient, info: models.Collection, folder: Path | None = None
    ) -> None:
        self._folder = folder
        self._database = client
        self._client: Operations = client
        self.name = info.name
        self._last = info

    def __repr__(self) -> str:
        last = self._last
        whole = f"Collection({self.name!r}, dimension={last.dimension}, metric={last.metric!r})"
        return f"{whole}.tenant({self._client._tenant!r})" if self._client._tenant else whole

    def info(self) -> models.Collection:
        """The definition, and how many records there are now."""
        self._last = self._client.get_collection(self.name)
        return self._last

    @property
    def dimension(self) -> int:
        """That of the collection which has the name now; it takes a request."""
        return self._present_or_last().dimension

    @property
    def metric(self) -> str:
        """That of the collection which has the name now; it takes a request."""
        return self._present_or_last().metric

    def _present_or_last(self) -> models.Collection:
        """Programs also read the attributes after a drop, or after closing the database."""
        try:
            return self.info()
        except VecraftError as error:
            if isinstance(error, NotFoundError) or error.code == "client_closed":
                return self._last
            raise

    @lists(CollectionChanges)
    def alter(
        self,
        *,
        schema: Mapping[str, str] | None = None,
        embedding: Mapping[str, Any] | None = None,
        **options: Unpack[CollectionChanges],
    ) -> models.Collection:
        """Adds fields to the schema, text fields or named vectors, or changes settings.

        ``embedding`` gives its service a new ``url`` or ``api_key_ref``.
        """
        _models.allow_reranker(self._folder, options)
        return self._client.alter_collection(
            self.name, schema=schema, embedding=embedding, **options
        )

    # --- changing the model ---

    def prepare_embedding(
        self,
        embedding: Embedding,
        *,
        passages: Passages | None = None,
        wait: bool = True,
        progress: bool | None = None,
    ) -> models.Collection:
        """Embeds all texts with a second model, the standby. The same call again waits for it.

        It has passages by default if the model is local, or if the collection has them.
        """
        settings = _models.allowed(self._folder, settings_of(embedding))
        return self._database.prepare_embedding(
            self.name, settings, passages=passages, wait=wait, progress=progress
        )

    def compare_embeddings(
        self,
        queries: Iterable[str | Mapping[str, Any]],
        labels: Iterable[Any] | None = None,
        *,
        k: int = 10,
        mode: str = "vector",
    ) -> standby.EmbeddingComparison:
        """Searches with both embeddings at one timestamp; ``labels`` has each query's right ids."""
        return self._client.compare_embeddings(self.name, queries, labels, k=k, mode=mode)

    def switch_embedding(self) -> models.Collection:
        """Lets the two embeddings change places. The same call again is the rollback."""
        return self._database.switch_embedding(self.name)

    def drop_standby(self) -> models.Collection:
        """Removes the standby embedding: this cancels a change, or finishes it after the switch."""
        return self._database.drop_standby(self.name)

    # --- tenants ---

    def tenant(self, name: str | int | UUID) -> Collection:
        """The records of one tenant, in a collection with ``tenancy``."""
        own = copy.copy(self)
        own._client = self._database.tenant(name)
        return own

    def tenants(self) -> dict[str, int]:
        """The tenants that have records, each with their number."""
        return self._client.list_tenants(self.name)

    def delete_tenant(self, name: str | int | UUID) -> models.DeleteResult:
        """Deletes all records of a tenant."""
        return self._client.delete_tenant(self.name, name)

    def erase_tenant(self, name: str | int | UUID, *, reason: str | None = None) -> Erasure:
        """Erases all that was written for a tenant. There is no undo."""
        return Erasure.of(self._client, self._client.erase_tenant(self.name, name, reason=reason))

    # --- writes ---

    def upload(
        self,
        data: Any = None,
        *,
        vectors: Any = None,
        ids: Any = None,
        skip_bad_rows: bool = False,
        start: int = 0,
        checkpoint: str | os.PathLike[str] | None = None,
        progress: bool | None = None,
    ) -> uploads.UploadResult:
        """Writes a table, arrays or any number of records.

        A table of pandas, Polars, Arrow or Hugging Face, or an iterable of dictionaries, has the
        fields ``id``, and ``vector`` or ``text``, which are found as ``vecraft import`` finds them;
        all others are metadata, a named index too. A matrix has a vector in each row. Rows without
        an id have their number as id. Of rows with the same id the last one stays.

        Named vectors are in the field ``vectors``, or each in a field or column of its name.

        Args:
            data: the rows, or an iterable of parts of them.
            vectors: the vectors of the rows, when ``data`` has none; or a dictionary with those of
                each named vector, such as a sparse matrix of SciPy.
            ids: the ids of the rows, when ``data`` has none.
            skip_bad_rows: leaves out rows that cannot be written and lists them in the result; else
                the first one ends the upload.
            start: the first row to write, to continue an upload that was interrupted.
            checkpoint: a file that keeps how far the upload has come. The same call continues
                there, also after a restart; other rows than the stored ones are written. The file
                is deleted at the end.
            progress: whether to show it; by default in terminals and notebooks.
        """
        return uploads.upload(
            self._client,
            self.name,
            data,
            vectors=vectors,
            ids=ids,
            skip_bad_rows=skip_bad_rows,
            start=start,
            checkpoint=checkpoint,
            progress=progress,
        )

    def sync(
        self,
        folder: str | os.PathLike[str],
        *,
        source: str | None = None,
        exclude: Iterable[str] | str = (),
        include: Iterable[str] | str = (),
        readers: Mapping[str, Callable[[Path], str] | str] | None = None,
        encoding: str | None = None,
        dry_run: bool = False,
        force: bool = False,
        wait: bool = True,
        progress: bool | None = None,
    ) -> SyncResult:
        """Writes the new and changed files of a folder, and deletes the records of missing ones.

        It reads PDF, office files, mail, HTML and text, and needs the extra ``files``. A file
        that cannot be indexed gives a warning, is listed in ``failed``, and keeps its record.

        Args:
            folder: or one file. Hidden and generated files, and those git ignores, are left out.
            source: begins the id of each record; by default the name of the folder.
            exclude: further patterns of the form of ``.gitignore``, such as ``"drafts/"``.
            include: patterns of generated or ignored files that are read all the same.
            readers: by suffix, a function from a path to its text, or a command with ``{}``.
            encoding: of the text files that are not Unicode.
            dry_run: reads the files and reports, but writes nothing.
            force: allows deleting all of the source, or more than half if that is over ten records.
            wait: False returns once the words can be searched; the server then embeds the texts.
            progress: whether to show it; by default in terminals and notebooks.
        """
        _sync.require_extra()
        from ._sync.run import Folder, Removals, Run

        files = Folder(folder, source, exclude, encoding, include, readers)
        removals = Removals.FORCE if force else Removals.FAIL
        run = Run(self._client, self.name, files, dry_run=dry_run, removals=removals)
        if self._folder and not wait and not dry_run:
            _pending.owe(self._database, self.name)
        return run.finish(progress, wait)

    def upsert(self, records: Any) -> BatchResult:
        """Writes a few records, with the outcome of each."""
        return self._client.upsert(self.name, records)

    def patch(
        self,
        id: models.RecordId,
        metadata: Mapping[str, Any] | None = None,
        *,
        vector: models.Vector | None = None,
        vectors: models.NamedVectors | None = None,
        replace: bool = False,
        at: str | None = None,
        remove: Sequence[str] = (),
    ) -> WriteResult:
        """Merges keys into the metadata of a record, and replaces single vectors.

        A value of None removes its key or vector. The default vector has the empty name.
        ``Patch`` explains ``replace``, ``at`` and ``remove``.
        """
        return self._client.patch(
            self.name,
            id,
            metadata,
            vector=vector,
            vectors=vectors,
            replace=replace,
            at=at,
            remove=remove,
        )

    def patch_many(
        self,
        metadata: Mapping[str, Any] | None = None,
        *,
        filters: models.Filter,
        replace: bool = False,
        at: str | None = None,
        remove: Sequence[str] = (),
    ) -> models.PatchResult:
        """Changes the metadata of all records that match a filter, as ``patch`` does."""
        return self._client.patch_many(
            self.name, metadata, filters=filters, replace=replace, at=at, remove=remove
        )

    def write_batch(self, operations: Iterable[batch.Operation]) -> batch.WriteBatchResult:
        """Applies upserts, patches and deletes in order; not atomic."""
        return self._client.write_batch(self.name, operations)

    def delete(
        self,
        ids: Iterable[models.RecordId] | models.RecordId | None = None,
        *,
        filters: models.Filter | None = None,
    ) -> int:
        """Deletes records by id, or all that match a filter.

        Returns how many; an id without a record counts, too.
        """
        return self._client.delete_many(self.name, ids=ids, filters=filters).deleted

    def erase(
        self,
        ids: Iterable[models.RecordId] | models.RecordId | None = None,
        *,
        filters: models.Filter | None = None,
        reason: str | None = None,
    ) -> Erasure:
        """Erases records from every moment at once, and later from every file. There is no undo."""
        begun = self._client.erase(self.name, ids=ids, filters=filters, reason=reason)
        return Erasure.of(self._client, begun)

    # --- reads ---

    # The type of an array does not say how many rows it has; search_many is typed for those.
    @overload
    def search(  # type: ignore[overload-overlap]
        self,
        query: models.Vector | Mapping[str, Any] | str | None = None,
        k: int = 10,
        *,
        vector: models.Vector | Mapping[str, Any] | None = None,
        **options: Unpack[SearchOptions],
    ) -> Hits: ...

    @overload
    def search(
        self,
        query: Sequence[models.Vector] | Sequence[str],
        k: int = 10,
        **options: Unpack[SearchOptions],
    ) -> HitLists: ...

    @lists(SearchOptions)
    def search(
        self,
        query: Any = None,
        k: int = 10,
        *,
        vector: Any = None,
        **options: Unpack[SearchOptions],
    ) -> Hits | HitLists:
        """The ``k`` best records for a text or a vector.

        A text is searched by what the collection has: text fields, an embedding, or both.
        ``search("words", vector=v)`` fuses the words with a vector of your own model.

        For a matrix, a table, or a list of vectors or of texts it returns the hits of each, as
        ``search_many`` does. A matrix of one row is one vector, and so is any matrix if
        ``using`` names a multivector.
        """
        text = query if isinstance(query, str) else None
        if text is None:
            if query is not None and vector is not None:
                raise refused("it goes with one text; query() takes several such pairs", "vector")
            vector = vector if query is None else query
            if is_texts(vector, lambda: self.dimension):
                return self.search_many(vector, k, **options)
        found: Any = self._client.vector_search(
            vector, text=text, k=k, collection=self.name, **options
        )
        # An interrupted script has left them, and the folder's server stops with this one.
        if self._folder and any(one.code == "vectors_pending" for one in found.warnings):
            _pending.owe(self._database, self.name)
        return Hits.of(found) if isinstance(found, SearchResponse) else HitLists.of(found)

    @lists(SearchOptions)
    def search_passages(
        self, question: str, k: int = 5, **options: Unpack[SearchOptions]
    ) -> list[RecordPassage]:
        """The ``k`` best passages of all records, as a prompt needs them.

        ``passage_cutoff`` leaves out those with a lower ``score`` that lack a word of the
        question, so none may remain.
        ``passages=2`` takes at most two of each record.
        """
        if not isinstance(question, str):
            raise refused("it needs one text", "question")
        options["by_passage"] = True
        return [
            RecordPassage(**vars(hit.passages[0]), id=hit.id, metadata=hit.metadata)
            for hit in cast("Hits", self.search(question, k, **options))
        ]

    @lists(SearchOptions)
    def search_many(self, queries: Any, k: int = 10, **options: Unpack[SearchOptions]) -> HitLists:
        """The hits of each row of a matrix or a table, or of each vector or text of a list.

        All queries see the same state of the collection, and the server uses all its cores.
        """
        return HitLists.of(self._client.search_many(queries, k=k, collection=self.name, **options))

    @overload
    def query(
        self, query: Mapping[str, Any], k: int | None = None, **options: Unpack[QueryOptions]
    ) -> Hits: ...

    @overload
    def query(
        self,
        query: Sequence[Mapping[str, Any]],
        k: int | None = None,
        **options: Unpack[QueryOptions],
    ) -> HitLists: ...

    @lists(QueryOptions)
    def query(
        self, query: Any, k: int | None = None, **options: Unpack[QueryOptions]
    ) -> Hits | HitLists:
        """Runs a query tree: the body of the REST call, or its node alone.

        ``{"fuse": [{"text": "red shoes"}, {"nearest": {"vector": array}}]}`` is such a node.
        Keywords replace the fields of their names. For a list of trees, or a body with
        ``queries``, it returns the hits of each; all see the same state of the collection.
        """
        if isinstance(query, Mapping) and "queries" in query:
            given: Any = {name: query[name] for name in query if name != "queries"} | options
            own = given.pop("k", None)
            pages: HitLists = self.query(query["queries"], own if k is None else k, **given)
            return pages
        if isinstance(query, (str, Mapping)):
            return Hits.of(self._client.query(self.name, query, k=k, **options))  # type: ignore[arg-type]
        return HitLists(map(Hits.of, self._client.query_many(self.name, query, k=k, **options)))

    @lists(ReadOptions)
    def evaluate(
        self,
        queries: Iterable[Any] | None = None,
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
        return self._client.evaluate(self.name, queries, variants=variants, k=k, **options)

    def analyze(
        self, text: str, *, field: str | None = None, language: str | None = None
    ) -> Analysis:
        """The terms that a text field, or a language, makes of a text."""
        return self._client.analyze(self.name, text, field=field, language=language)

    # One text is an iterable of texts, too.
    @overload
    def get(  # type: ignore[overload-overlap]
        self, ids: models.RecordId, *, as_of: models.Moment | None = None
    ) -> Record: ...

    @overload
    def get(
        self, ids: Iterable[models.RecordId], *, as_of: models.Moment | None = None
    ) -> Records: ...

    def get(
        self,
        ids: Iterable[models.RecordId] | models.RecordId,
        *,
        as_of: models.Moment | None = None,
    ) -> Record | Records:
        """One record, or those of several that exist."""
        if isinstance(ids, str) or not isinstance(ids, Iterable):
            return self._client.get(self.name, ids, as_of=as_of)
        return Records(self._client.get_many(self.name, ids, as_of=as_of))

    def scroll(
        self,
        *,
        filters: models.Filter | None = None,
        include: Iterable[str] | str = ("metadata", "vector"),
        as_of: models.Moment | None = None,
    ) -> Scroll:
        """All records that match, of one instant: to iterate over, or as a table."""
        return Scroll(
            lambda page_size: self._client.scroll(
                self.name, filters=filters, include=include, as_of=as_of, page_size=page_size
            )
        )

    def export(
        self,
        file: str | os.PathLike[str],
        *,
        filters: models.Filter | None = None,
        vectors: bool = True,
        as_of: models.Moment | None = None,
    ) -> None:
        """Writes the records of one instant, as ``vecraft export`` does.

        The ending chooses the format: ``.parquet``, ``.jsonl``, ``.jsonl.gz`` or ``.jsonl.zst``.
        The definition goes into ``FILE.collection.json``. ``Database.import_file`` reads both.
        """
        options = {
            "filter": None if filters is None else filter_of(filters, "filters"),
            "no_vectors": not vectors,
            "as_of": None if as_of is None else moment_of(as_of, "as_of"),
            "tenant": self._client._tenant,
        }
        _files.export(self._database, self.name, file, options)

    def count(
        self, filters: models.Filter | None = None, *, as_of: models.Moment | None = None
    ) -> int:
        """How many records there are, or match."""
        return self._client.count(self.name, filters=filters, as_of=as_of)

    def wait_for_lsn(self, lsn: str | int, *, timeout: float = 30) -> int:
        """Waits until ``vecraft follow`` has copied the commits before an LSN of PostgreSQL.

        Returns a timestamp for ``as_of`` or ``min_required_offset``.
        """
        return self._client.wait_for_lsn(self.name, lsn, timeout=timeout)

    def history(self, id: models.RecordId) -> list[VersionEntry]:
        """The versions of a record, newest first."""
        return self._client.history(self.name, str(id))
