"""A database: the collections of one server."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping, Sized
from dataclasses import replace
from pathlib import Path
from types import TracebackType
from typing import Any

from vecraft_client import (
    AuthenticationError,
    ConsistencyLevel,
    NotFoundError,
    PermissionDeniedError,
    VecraftClient,
    VecraftError,
    _calls,
)
from vecraft_client._connections import Connections
from vecraft_client._embedding import Embedding, Passages, settings_of
from vecraft_client._warn import warn
from vecraft_client.errors import InvalidValueError
from vecraft_client.options import CollectionOptions, Unpack

from . import _backup, _console, _files, _models, _pending
from ._collection import Collection
from ._erasure import Erasure
from ._folder import Folder
from ._transport import FolderTransport


def open_address(address: str, models: Sized, options: Mapping[str, Any]) -> Database:
    """The second half of ``connect`` for an address; the options are those of the client."""
    if models:
        raise InvalidValueError(
            "models applies to a folder: a server at an address allows them with --model",
            code="invalid_argument",
            field="models",
        )
    return Database(VecraftClient(address, **options), None)


def open_folder(
    folder: Folder, was_running: bool, start_timeout_seconds: float, options: Mapping[str, Any]
) -> Database:
    """The same for a folder that is attached."""
    transport = FolderTransport(folder.path, start_timeout_seconds, folder)
    try:
        if all(options[name] is None for name in ("api_key", "token_file", "token_command")):
            options = {**options, "api_key": folder.api_key()}
        endpoint = folder.endpoint(start_timeout_seconds)
        client = VecraftClient(endpoint, transport=transport, **options)
        if isinstance(client._http, Connections):
            folder.connections.add(client._http)
        if was_running:
            _await_writes(client)
    except BaseException:
        transport.close()
        raise
    return Database(client, folder.path)


def _await_writes(client: VecraftClient) -> None:
    """Waits until what others have written is visible; a server that has just started does so."""
    # A key that is refused is reported by the first call that needs it.
    with contextlib.suppress(AuthenticationError, PermissionDeniedError):
        for collection in client.list_collections():
            try:
                if collection.tenancy:
                    # The list reads every shard, and a count only that of its tenant.
                    client._run(_calls.list_tenants(collection.name, None, ConsistencyLevel.STRONG))
                else:
                    client.count(collection.name, consistency_level="strong")
            except VecraftError as error:
                # Neither answers from an earlier state, and the other collections stay usable.
                if error.code not in ("collection_not_found", "data_damaged"):
                    raise


class _CreationOptions(CollectionOptions, total=False):
    passages: Passages | None


class Database:
    """The collections of one server. Safe for use by many threads.

    It can be pickled, as can its collections; the copy connects again, with the same API key.
    """

    def __init__(self, client: VecraftClient, folder: Path | None) -> None:
        #: The client that all calls go through, for transactions, sessions and the rest of the API.
        self.client = client
        self._folder = folder

    def __repr__(self) -> str:
        return f"Database({str(self._folder)!r})" if self._folder else f"Database({self.client})"

    def create_collection(
        self,
        name: str,
        *,
        dimension: int | None = None,
        metric: str | None = None,
        schema: Mapping[str, str] | None = None,
        embedding: Embedding | None = None,
        **options: Unpack[_CreationOptions],
    ) -> Collection:
        """Creates a collection; one that exists is returned, unless it differs in what is given.

        Args:
            name: 1 to 255 bytes of UTF-8 without control characters and ``. / \\ : * ? " < > |``.
            dimension: numbers in a vector. Without it and without an embedding, the collection is
                one of texts, which are searched by their words.
            metric: ``cosine`` (the default), ``dot`` or ``l2``.
            schema: types of metadata fields to index, such as ``{"year": "integer"}``. Filters work
                on all others too, only slower.
            embedding: makes vectors of texts in the server: a local model such as
                ``"Xenova/all-MiniLM-L6-v2"`` or its folder, ``"hashing"``, which needs no model, or
                the settings of a provider. For a folder's database the model is downloaded now.
            passages: whether long texts are embedded in passages, or their size as
                ``{"tokens": 128}``. A new collection with a local model has them by default.
            options: the other keywords of ``VecraftClient.create_collection``, such as
                ``text_fields``, ``vectors``, ``ttl``, ``tenancy`` and ``shards``.
        """
        provider = self._allowed(embedding)
        _models.allow_reranker(self._folder, options)
        created = self.client.create_collection(
            name,
            dimension=dimension,
            metric=metric,
            schema=schema,
            embedding=provider,
            **options,
        )
        # The name may be an alias, which the collection then follows.
        return Collection(self.client, replace(created, name=name), self._folder)

    def _allowed(self, embedding: Embedding | None) -> Any:
        """The settings of an embedding, whose local model the folder's server may then run."""
        return _models.allowed(self._folder, settings_of(embedding))

    def import_file(
        self,
        file: str | os.PathLike[str],
        collection: str | None = None,
        *,
        embedding: Embedding | None = None,
        **options: Any,
    ) -> Collection:
        """Writes the records of a file, as ``vecraft import`` does, and returns their collection.

        The same call continues an import that was interrupted.

        Args:
            file: an export, or JSON, CSV, Parquet, Excel, NumPy or fvecs; or a folder or a
                pattern of such files.
            collection: is created if necessary; by default it is named like the file.
            embedding: of a new collection, as for ``create_collection``.
            options: the other options of the command, such as ``id_field="sku"``,
                ``schema={"year": "integer"}`` or ``skip_empty=True``.
        """
        given = {**options, "collection": collection, "embedding": self._allowed(embedding)}
        done = _files.import_file(self.client, file, given)
        if done["duplicates"]:
            warn(f"{file} has duplicate ids ({done['duplicates']:,}); each keeps its last record")
        if done["skipped"]:
            warn(f"records of {file} without a vector or text are left out ({done['skipped']:,})")
        if done["rejected"]:
            warn(f"bad rows of {file} are left out ({done['rejected']:,})")
        return self.collection(done["collection"])

    def backup(self, target: str | os.PathLike[str]) -> None:
        """Copies a folder's database, with its history and keys, to a folder for ``connect``.

        The server stops for the copy. Calls of other threads and processes wait meanwhile.
        """
        if self._folder is None:
            raise InvalidValueError(
                "backup copies a folder: a server at an address is backed up by its --archive",
                code="invalid_argument",
                field="target",
            )
        _backup.copy(self._folder, Path(target).expanduser().resolve())

    def collection(self, name: str) -> Collection:
        """A collection that exists. One that is opened by an alias follows that alias."""
        found = replace(self.client.get_collection(name), name=name)
        return Collection(self.client, found, self._folder)

    def collections(self) -> list[Collection]:
        """All collections."""
        return [Collection(self.client, c, self._folder) for c in self.client.list_collections()]

    def drop(self, name: str, *, missing_ok: bool = False) -> None:
        """Drops a collection with everything in it."""
        try:
            self.client.drop_collection(name)
        except NotFoundError:
            if not missing_ok:
                raise

    def erase_collection(self, name: str, *, reason: str | None = None) -> Erasure:
        """Drops a collection, unless it was dropped, and erases its records. There is no undo."""
        return Erasure.of(self.client, self.client.erase_collection(name, reason=reason))

    def erasure(self, erasure_id: str) -> Erasure:
        """How far an erasure has come."""
        return Erasure.of(self.client, self.client.get_erasure(erasure_id))

    def swap(self, first: str, second: str) -> None:
        """Exchanges the names of two collections, at one moment for all readers."""
        self.client.swap_collections(first, second)

    def set_alias(self, alias: str, collection: str) -> None:
        """Creates an alias, or moves it to another collection."""
        self.client.set_alias(alias, collection)

    def remove_alias(self, alias: str) -> None:
        """Removes an alias; its collection stays."""
        self.client.remove_alias(alias)

    def aliases(self) -> dict[str, str]:
        """The aliases, each with the name of its collection."""
        return self.client.list_aliases()

    def console(self, *, open_browser: bool = True) -> str:
        """Opens the console in a browser, signed in with the rights of this connection.

        Returns its link, which signs in once within 5 minutes; ``open_browser=False`` only returns
        it. The console of a folder works as long as a process is connected to that folder.
        """
        link = _console.link_of(self.client)
        if open_browser:
            # Only this call needs the module, which takes long to import.
            import webbrowser

            webbrowser.open(link)
        return link

    def close(self) -> None:
        """Closes the connections. A folder's server that no other process uses has then ended.

        It first waits for the vectors that a sync into a folder has left to the server.
        """
        try:
            _pending.finish(self.client)
        finally:
            self.client.close()

    def __enter__(self) -> Database:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if error:
            _pending.forget(self.client)
        self.close()
