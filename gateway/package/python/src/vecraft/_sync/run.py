"""One run: compares a folder with its records, writes what differs, and then removes.

The digest of a file is written with its text, so a run may end anywhere and the next continues.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import replace
from enum import Enum, auto
from pathlib import Path, PurePosixPath

from vecraft_client import ConflictError, NotFoundError, Upsert
from vecraft_client._progress import Progress
from vecraft_client._show import line
from vecraft_client._sync import Operations
from vecraft_client._upload import _TEXT_BYTES, _TEXTS
from vecraft_client._values import refused, texts
from vecraft_client._warn import warn

from .. import _pending
from .file import File, Identity
from .listing import Listing, name_of
from .own_reader import OwnReader
from .readers.document import NoDocumentError, UnreadDocumentError
from .result import SyncResult
from .source import Source
from .worker import Worker

#: More removals than these need ``force``, if they are also more than half of the source.
_REMOVALS_FREE = 10
_SAMPLE_CHARS = 10_000


class Removals(Enum):
    """What a run does if most files of its source are missing."""

    FAIL = auto()
    #: It writes the other changes.
    WAIT = auto()
    #: It deletes their records, unless the folder is empty.
    FOLLOW = auto()
    FORCE = auto()


class Folder:
    """A folder, and how its files are read."""

    def __init__(
        self,
        path: str | os.PathLike[str],
        source: str | None,
        exclude: Iterable[str] | str,
        encoding: str | None,
        include: Iterable[str] | str = (),
        readers: Mapping[str, Callable[[Path], str] | str] | None = None,
    ) -> None:
        if not os.fspath(path):
            raise refused("the name of the folder is empty", "folder")
        try:
            "a".encode(encoding or "utf-8")
        except LookupError:
            raise refused(f"{encoding!r} is not an encoding", "encoding") from None
        self.path = Path(os.path.abspath(os.path.expanduser(path)))
        #: The name of the one file that was asked for.
        self.only = self.path.name if os.path.isfile(self.path) else None
        self.path = self.path.parent if self.only else self.path
        self.origin = hashlib.sha256(os.fsencode(self.path)).hexdigest()[:16]
        self.readers = {
            suffix.lstrip("*.").lower(): OwnReader(given)
            for suffix, given in (readers or {}).items()
        }
        # A link keeps its name when it is pointed at a newer folder.
        self.source = name_of(self.path) if source is None else source
        self.encoding = encoding
        self._exclude = texts(exclude, "exclude")
        self._include = texts(include, "include")
        self._known: dict[str, tuple[object, Identity]] = {}

    def identity(self, listing: Listing, path: str) -> Identity:
        """A later run of a watch reads only the files that have changed."""
        if path not in self._known or self._known[path][0] != listing.state[path]:
            file = File(listing.files[path], self.encoding, self.readers)
            self._known[path] = listing.state[path], file.identity()
        return self._known[path][1]

    def listing(self) -> Listing:
        try:
            return Listing(
                Path(os.path.realpath(self.path)), self._exclude, self._include, self.only
            )
        except OSError as error:
            raise refused(f"{error.filename} cannot be read: {error.strerror}", "folder") from None
        except ValueError as error:
            raise refused(str(error), "folder") from None


class Run:
    """Compares when it is made; ``steps`` or ``finish`` then does the work. Used once."""

    def __init__(
        self,
        client: Operations,
        collection: str,
        folder: Folder,
        *,
        dry_run: bool,
        removals: Removals,
    ) -> None:
        self._source = Source(client, collection, folder.source)
        try:
            self._source.require_texts()
            # Before the listing, or a file that another run adds meanwhile would count as gone.
            self._stored = self._source.stored()
        except NotFoundError:
            if not dry_run:
                raise
            warn(f"collection {collection} does not exist yet")
            self._stored = {}
        if folder.only:
            name = name_of(Path(folder.only))
            self._stored = {path: one for path, one in self._stored.items() if path == name}
        self._by_digest = {one.digest: path for path, one in self._stored.items()}
        self._folder = folder
        self._dry_run = dry_run
        listing = folder.listing()
        self._files = listing.files
        self._passed_over = listing.passed_over
        self.result = SyncResult(failed=listing.failed, skipped=listing.skipped)
        self._is_refused = False
        #: The digests of the files to write, by path.
        self.pending: dict[str, str] = {}
        #: Documents that are skipped, unlike pictures and empty files, with the reason.
        self.unread: dict[str, str] = {}
        self._foreign: list[str] = []
        for path in self._files:
            with self._reading(path):
                self._compare(path, folder.identity(listing, path))
        if removals in (Removals.FAIL, Removals.WAIT):
            self._check_removals(removals is Removals.WAIT)
        if listing.is_empty and removals is not Removals.FORCE and not self._is_refused:
            self._keep(f"{folder.path} is empty, as a mount point without its volume is")

    @contextmanager
    def _reading(self, path: str) -> Iterator[None]:
        try:
            yield
        except NoDocumentError as error:
            (self.result.failed if path in self._stored else self.result.skipped)[path] = str(error)
            if isinstance(error, UnreadDocumentError):
                self.unread[path] = str(error)
        except ValueError as error:
            self.result.failed[path] = str(error)
        except OSError as error:
            self.result.failed[path] = error.strerror or str(error)

    def _keep(self, cause: str) -> None:
        self._is_refused = True
        self.result.kept.extend(self._gone())
        if count := len(self.result.kept):
            warn(f"{cause}. The records of {count:,} files stay; to delete them, use force")

    def _compare(self, path: str, file: Identity) -> None:
        if file.is_empty:
            self.result.skipped[path] = "it is empty"
        elif path in self._stored and self._stored[path].is_of(file):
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
            for path, one in self._stored.items()
            if path not in present
            and one.digest not in unwritten
            and failed.isdisjoint(_with_folders(path))
        ]

    def _check_removals(self, may_wait: bool) -> None:
        """An empty mount, or another folder of the same name, must not empty the source."""
        stored, folder = self._stored, self._folder
        digests = {*self.pending.values(), *(stored[path].digest for path in self.result.unchanged)}
        moved = set(self.pending.values())
        lost = sum(
            stored[path].digest not in moved and self._passed_over.isdisjoint(_with_folders(path))
            for path in self._gone()
        )
        same = sum(one.digest in digests for one in stored.values())
        origins = {one.origin for one in stored.values()}
        if None in origins:
            is_other = not same and self._files.keys().isdisjoint(stored)
        else:
            is_other = folder.origin not in origins and lost > same
        if lost > (0 if is_other else max(_REMOVALS_FREE, len(stored) / 2)):
            cause = (
                f"{folder.path} lacks {lost:,} of the {len(stored):,} files of source"
                f" {self._source.name}"
            )
            if may_wait and not is_other:
                self._keep(cause)
                return
            self._is_refused = True
            message = (
                f"{cause}. Nothing was changed. If it is another folder, give it"
                " another source; to delete these records, use force"
            )
            if not self._dry_run:
                raise ConflictError(message, status=409, code="conflict", field="force")
            warn(message)

    def _records(self, path: str, worker: Worker) -> list[Upsert]:
        former = path if path in self._stored else self._by_digest.get(self.pending[path])
        is_copy = former != path and former in self._files
        kept, version = self._source.added_by_hand(former) if former and not is_copy else ({}, None)
        with self._reading(path):
            # The file may have changed since it was compared, so its digest is taken again.
            file = File(self._files[path], self._folder.encoding, self._folder.readers)
            document = file.document(worker)
            for warning in dict.fromkeys(document.warnings):
                warn(f"{line(path)}: {line(warning)}")
            if self._source.reads_only_english and _has_other_script(document.text):
                self._foreign.append(path)
            if document.text.strip():
                first, *rest = self._source.records(path, file, document, self._folder.origin, kept)
                return [replace(first, if_version=version if former == path else None), *rest]
            self.result.skipped[path] = "it has no text"
            if file.is_document:
                self.unread[path] = "it has no text"
        return []

    def _batches(self) -> Iterator[dict[str, list[Upsert]]]:
        batch: dict[str, list[Upsert]] = {}
        size = 0
        with closing(Worker()) as worker:
            for path in self.pending:
                records = self._records(path, worker)
                more = sum(len(one.metadata["text"].encode(errors="replace")) for one in records)
                if batch and (size + more > _TEXT_BYTES or len(batch) == _TEXTS):
                    yield batch
                    batch, size = {}, 0
                batch[path] = records
                size += more
        yield batch

    def _write(self, batch: dict[str, list[Upsert]]) -> None:
        records = []
        for path, parts in batch.items():
            same = self._by_digest.get(self.pending[path], path)
            records += [
                one if same == path else self._source.with_vectors_of(same, one) for one in parts
            ]
        # The parts of a long text are a batch of their own, and each fills a request.
        for some in [[one] for one in records] if len(batch) == 1 else [records]:
            self.result.failed.update(self._source.write(some))
        replaced = (
            path
            for path in batch
            if batch[path] and path in self._stored and path not in self.result.failed
        )
        ids = {one.id for one in records}
        self._source.remove(
            [id for path in replaced for id in self._stored[path].parts if id not in ids]
        )

    def _spare_stored(self) -> None:
        """A replaced record has no vectors until the model answers, so it is tried first."""
        replaced = [path for path in self.pending if path in self._stored]
        if replaced and (failure := self._source.model_failure()):
            for path in replaced:
                del self.pending[path]
                self.result.failed[path] = f"its record stays, because the model fails: {failure}"

    def steps(self, waits: bool = False) -> Iterator[tuple[str, str | None]]:
        """Each pending path once it is done: "added", "changed", or None if it is not written.

        A run that ``waits`` for its vectors replaces no record while the model fails.
        """
        result = self.result
        if not self._dry_run:
            self._source.prepare()
            if waits:
                self._spare_stored()
        for batch in self._batches():
            if any(batch.values()) and not self._dry_run:
                self._write(batch)
            for path, records in batch.items():
                if not records or path in result.failed:
                    yield path, None
                elif path in self._stored:
                    result.changed.append(path)
                    yield path, "changed"
                else:
                    result.added.append(path)
                    yield path, "added"
        if self._foreign:
            warn(
                f"the model reads only English, and {len(self._foreign):,} files such as"
                f" {line(self._foreign[0])} have another script, so their scores by meaning say"
                " nothing; use the embedding multilingual"
            )
        kept = set(result.kept)
        result.removed.extend(path for path in self._gone() if path not in kept)
        if not self._dry_run:
            self._source.remove([id for path in result.removed for id in self._stored[path].parts])

    def vectors(self) -> Iterator[int]:
        """After the steps: the number of texts that wait for their vectors, as it falls."""
        result = self.result
        lists = (result.added, result.changed, result.unchanged)
        left = 0
        for left in self._source.pending() if any(lists) else ():
            yield left
        if left:
            result.failed.update(self._source.embed_now())
            for paths in lists:
                paths[:] = [path for path in paths if path not in result.failed]

    def finish(self, shows_progress: bool | None, wait: bool) -> SyncResult:
        """Takes all steps, and warns of each file that has failed."""
        progress = Progress(len(self.pending), 0, shows_progress, "files")
        try:
            for _ in self.steps(wait):
                progress.add(1)
        finally:
            progress.close()
        if wait:
            _pending.show(self.vectors(), shows_progress)
        for path, reason in (self.unread | self.result.failed).items():
            warn(f"{line(path)} is not indexed: {line(reason)}")
        return self.result


def _has_other_script(text: str) -> bool:
    letters = re.findall(r"[^\W\d_]", text[:_SAMPLE_CHARS])
    return 3 * sum("\u0370" <= one < "\u1e00" or one >= "\u1f00" for one in letters) > len(letters)


def _with_folders(path: str) -> list[str]:
    return [path, *map(str, PurePosixPath(path).parents)]
