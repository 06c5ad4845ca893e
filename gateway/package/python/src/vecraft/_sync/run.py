"""One run: compares a folder with its records, writes what differs, and then removes.

The digest of a file is written with its text, so a run may end anywhere and the next continues.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path, PurePosixPath

from vecraft_client import ConflictError, NotFoundError, Upsert
from vecraft_client._progress import Progress
from vecraft_client._show import line
from vecraft_client._sync import Operations
from vecraft_client._upload import _TEXT_BYTES, _TEXTS
from vecraft_client._values import refused, texts
from vecraft_client._warn import warn

from .listing import Listing, name_of
from .readers import File, NoDocumentError
from .result import SyncResult
from .source import Source

#: More removals than these need ``force``, if they are also more than half of the source.
_REMOVALS_FREE = 10


class Folder:
    """A folder, and how its files are read."""

    def __init__(
        self,
        path: str | os.PathLike[str],
        source: str | None,
        exclude: Iterable[str] | str,
        encoding: str | None,
    ) -> None:
        if not os.fspath(path):
            raise refused("the name of the folder is empty", "folder")
        try:
            "a".encode(encoding or "utf-8")
        except LookupError:
            raise refused(f"{encoding!r} is not an encoding", "encoding") from None
        self.path = Path(os.path.abspath(os.path.expanduser(path)))
        # A link keeps its name when it is pointed at a newer folder.
        self.source = name_of(self.path) if source is None else source
        self.encoding = encoding
        self._exclude = texts(exclude, "exclude")

    def listing(self) -> Listing:
        try:
            return Listing(Path(os.path.realpath(self.path)), self._exclude)
        except OSError as error:
            raise refused(f"{error.filename} cannot be read: {error.strerror}", "folder") from None
        except ValueError as error:
            raise refused(str(error), "exclude") from None


class Run:
    """Compares when it is made; ``steps`` or ``finish`` then does the work. Used once."""

    def __init__(
        self, client: Operations, collection: str, folder: Folder, *, dry_run: bool, force: bool
    ) -> None:
        self._source = Source(client, collection, folder.source)
        try:
            self._source.require_texts()
            # Before the listing, or a file that another run adds meanwhile would count as gone.
            self._stored = self._source.digests()
        except NotFoundError:
            if not dry_run:
                raise
            warn(f"collection {collection} does not exist yet")
            self._stored = {}
        self._folder = folder
        self._dry_run = dry_run
        listing = folder.listing()
        self._files = listing.files
        self.result = SyncResult(failed=listing.failed, skipped=listing.skipped)
        #: The digests of the files to write, by path.
        self.pending: dict[str, str] = {}
        for path in self._files:
            with self._reading(path):
                self._compare(path)
        if not force:
            self._check_removals()

    @contextmanager
    def _reading(self, path: str) -> Iterator[None]:
        try:
            yield
        except NoDocumentError as error:
            (self.result.failed if path in self._stored else self.result.skipped)[path] = str(error)
        except ValueError as error:
            self.result.failed[path] = str(error)
        except OSError as error:
            self.result.failed[path] = error.strerror or str(error)

    def _compare(self, path: str) -> None:
        file = File(self._files[path], self._folder.encoding)
        if file.is_empty:
            self.result.skipped[path] = "it is empty"
        elif file.digest == self._stored.get(path):
            self.result.unchanged.append(path)
        else:
            self.pending[path] = file.digest

    def _gone(self) -> list[str]:
        """The stored paths that certainly have no document any more."""
        present = self._files.keys() - self.result.skipped.keys()
        failed = self.result.failed.keys()
        # A renamed file that could not be written keeps its record too.
        unwritten = {self.pending.get(path) for path in failed}
        return [
            path
            for path, digest in self._stored.items()
            if path not in present
            and digest not in unwritten
            and failed.isdisjoint([path, *map(str, PurePosixPath(path).parents)])
        ]

    def _check_removals(self) -> None:
        """An empty mount, or another folder of the same name, must not empty the source."""
        moved = set(self.pending.values())
        lost = sum(self._stored[path] not in moved for path in self._gone())
        if lost > max(_REMOVALS_FREE, len(self._stored) / 2):
            message = (
                f"{self._folder.path} lacks {lost:,} of the {len(self._stored):,} files of source"
                f" {self._source.name}. Nothing was changed: check the folder, or use force"
            )
            if not self._dry_run:
                raise ConflictError(message, status=409, code="conflict", field="force")
            warn(message)

    def _record(self, path: str) -> Upsert | None:
        document = None
        with self._reading(path):
            # The file may have changed since it was compared, so its digest is taken again.
            file = File(self._files[path], self._folder.encoding)
            document = file.document()
        if document is None:
            return None
        if not document.text.strip():
            self.result.skipped[path] = "it has no text"
            return None
        if document.warning:
            warn(f"{line(path)}: {document.warning}")
        return self._source.record(path, file.digest, document)

    def _batches(self) -> Iterator[dict[str, Upsert | None]]:
        """By path; None for a file without a record to write."""
        batch: dict[str, Upsert | None] = {}
        size = 0
        for path in self.pending:
            record = self._record(path)
            more = len(record.metadata["text"].encode(errors="replace")) if record else 0
            if batch and (size + more > _TEXT_BYTES or len(batch) == _TEXTS):
                yield batch
                batch, size = {}, 0
            batch[path] = record
            size += more
        yield batch

    def steps(self) -> Iterator[tuple[str, str | None]]:
        """Each pending path once it is done: "added", "changed", or None if it is not written."""
        result = self.result
        by_digest = {digest: path for path, digest in self._stored.items()}

        def reusing(record: Upsert) -> Upsert:
            same = by_digest.get(record.metadata["digest"])
            return record if same is None else self._source.with_vectors_of(same, record)

        for batch in self._batches():
            if any(batch.values()) and not self._dry_run:
                result.failed.update(self._source.write([reusing(r) for r in batch.values() if r]))
            for path, record in batch.items():
                if record is None or path in result.failed:
                    yield path, None
                elif path in self._stored:
                    result.changed.append(path)
                    yield path, "changed"
                else:
                    result.added.append(path)
                    yield path, "added"
        result.removed.extend(self._gone())
        if result.removed and not self._dry_run:
            self._source.remove(result.removed)

    def finish(self, shows_progress: bool | None) -> SyncResult:
        """Takes all steps, and warns of each file that has failed."""
        progress = Progress(len(self.pending), 0, shows_progress, "files")
        try:
            for _ in self.steps():
                progress.add(1)
        finally:
            progress.close()
        for path, reason in self.result.failed.items():
            warn(f"{line(path)} is not indexed: {line(reason)}")
        return self.result
