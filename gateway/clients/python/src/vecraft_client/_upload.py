"""Uploads of any size: cut into requests, several of them at a time."""

from __future__ import annotations

import os
import re
import sys
import threading
import time
import uuid
from array import array
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache
from itertools import chain, islice
from pathlib import Path
from typing import Any

from . import _calls, _show, _values, _writes
from ._bare import bare_record
from ._checkpoint import Checkpoint
from ._copies import Copies
from ._fields import Fields
from ._outcome import Tries
from ._progress import Progress
from ._row_numbers import Read, RowNumbers, Rows
from ._rows import can_be_read_again, rows_of
from ._sync import Operations
from ._types import Json
from ._warn import warn
from .errors import (
    InvalidArgumentError,
    InvalidValueError,
    OutcomeUnknownError,
    RateLimitedError,
    UnavailableError,
    VecraftError,
    VecraftWarning,
)
from .models import BatchResult

#: Of one request. The server embeds the texts of a request before it answers.
_ROWS = 1_000
_BYTES = 4 << 20
_TEXTS = 128
_TEXT_BYTES = 256 << 10

#: How long requests are repeated while the server is busy or away, and none of them gets further.
_PATIENCE_SECONDS = 120.0
#: So many rows are kept in memory at most, until one of them shows where the vectors are.
_AHEAD = 10_000
_BUCKETS = 256
_RECORD = re.compile(r"vectors\[(\d+)]\.?(.*)")


@dataclass(frozen=True)
class RejectedRow:
    """A row that was left out, and why. ``row`` is its number in the data, from 0."""

    row: int
    id: str | None
    reason: str


@dataclass(frozen=True)
class UploadResult:
    """What became of the rows of an upload. Rows are numbered from 0."""

    #: How many rows are stored.
    written: int
    #: Rows with the id of an earlier row, which they replaced.
    duplicates: list[int]
    #: Rows that were left out, with ``skip_bad_rows``.
    rejected: list[RejectedRow]
    #: Rows whose ``if_absent`` or ``if_version`` did not hold.
    conflicts: list[int]
    seconds: float

    def __repr__(self) -> str:
        lists = {
            name: _show.short(rows)
            for name in ("duplicates", "rejected", "conflicts")
            if (rows := getattr(self, name))
        }
        return _show.fields(
            self, written=f"{self.written:,}", **lists, seconds=f"{self.seconds:.1f}"
        )


def upload(
    client: Operations,
    collection: str,
    data: Any = None,
    *,
    vectors: Any = None,
    ids: Any = None,
    skip_bad_rows: bool = False,
    start: int = 0,
    checkpoint: str | os.PathLike[str] | None = None,
    concurrency: int = 4,
    progress: bool | None = None,
) -> UploadResult:
    """Writes a table, arrays or any number of records into a collection.

    Of rows with the same id the last one stays. Rows without an id have their number as id,
    and are refused if they would replace other records so.

    Args:
        client: a client or a session.
        collection: the name of the collection, which must exist.
        data: a table of pandas, Polars, Arrow or Hugging Face, one column of it, a matrix with a
            vector in each row, or an iterable of records, vectors or parts of a table.
        vectors: the vectors of the rows, when ``data`` has none; or a dictionary with those of
            each named vector, such as a sparse matrix of SciPy.
        ids: the ids of the rows, when ``data`` has none.
        skip_bad_rows: leaves out rows that cannot be written and lists them in the result; else
            the first one ends the upload.
        start: the first row to write, to continue an upload that was interrupted.
        checkpoint: a file that keeps how far the upload has come. The same call continues there,
            also in another process; other rows than the stored ones are written. The file is
            deleted at the end.
        concurrency: requests at the same time.
        progress: whether to show it; by default in terminals and notebooks.
    """
    rows, total = rows_of(data, vectors, ids)
    saved = None
    if checkpoint:
        identity = client.get_collection(collection).raw.get("id", collection)
        tenant = f"/{client._tenant}" if client._tenant else ""
        saved = Checkpoint(Path(checkpoint), f"{identity}{tenant}")
    run = _Upload(client, collection, skip_bad_rows, start, saved)

    def read_all() -> Iterator[Rows]:
        return run.numbered(islice(rows_of(data, vectors)[0], start, None))

    again = ids is None and can_be_read_again(data) and can_be_read_again(vectors)
    return run.run(
        islice(rows, start, None),
        read_all if again else None,
        concurrency,
        Progress(total, start, progress),
    )


@dataclass
class _Row:
    number: int
    id: str
    json: bytes
    is_numbered: bool


@dataclass
class _Batch:
    """Rows ``start`` to ``end - 1`` without those that a later row replaces."""

    start: int
    end: int = 0
    rows: dict[str, _Row] = field(default_factory=dict)
    #: By id, the replaced rows in their order. The last one returns if its successor is refused.
    displaced: dict[str, list[_Row]] = field(default_factory=dict)

    def numbered(self) -> Rows:
        return {row.id: row.json for row in self.rows.values() if row.is_numbered}


class _Upload:
    """The state of one upload. Batches are made by the caller's thread and sent by others."""

    def __init__(
        self,
        client: Operations,
        collection: str,
        skip_bad_rows: bool,
        start: int,
        checkpoint: Checkpoint | None,
    ) -> None:
        self._client = client
        self._collection = _values.collection_name(collection)
        self._skip = skip_bad_rows
        self._start = start
        self._checkpoint = checkpoint
        self._run = uuid.uuid4().hex
        self._write: Callable[[array[float]], bytes] = _values.packed_json
        self._ids = _SeenIds()
        describe = cache(lambda: client.get_collection(collection))
        self._numbers = RowNumbers(client, collection, describe)
        self._fields = Fields(describe)
        self._copies = Copies(describe)
        self._warnings = _Warnings()
        self._advanced = time.monotonic()
        self._sent: dict[Future[BatchResult | None], _Batch] = {}
        self._stopping = False
        #: The smallest request that a proxy or the server has refused as too large.
        self._refused_bytes = sys.maxsize
        self._next = start
        self._written = 0
        self._rejected: list[RejectedRow] = []
        self._conflicts: list[int] = []

    def numbered(self, rows: Iterator[Any]) -> Iterator[Rows]:
        """The good rows without ids as they would be sent, in a pass that sends nothing."""
        trial = _Upload(self._client, self._collection, True, self._start, None)
        # They show each warning once.
        trial._fields, trial._copies = self._fields, self._copies
        return (batch.numbered() for batch in trial._batches(rows))

    def run(
        self, rows: Iterator[Any], read_all: Read | None, concurrency: int, progress: Progress
    ) -> UploadResult:
        began = time.monotonic()
        pool = ThreadPoolExecutor(max(1, concurrency), "vecraft-upload")
        try:
            for count, batch in enumerate(
                self._unstored(self._batches(self._surveyed(rows)), progress)
            ):
                self._numbers.require_apart_from_stored(batch.numbered(), read_all)
                if any(not batch.rows.keys().isdisjoint(sent.rows) for sent in self._sent.values()):
                    # A later row must not be overtaken by an earlier one with its id.
                    self._collect(0, progress)
                self._sent[pool.submit(self._deliver, batch)] = batch
                self._next = batch.end
                # The first batch goes alone: when it is refused, nothing is stored.
                self._collect(concurrency - 1 if count else 0, progress)
            self._collect(0, progress)
        except BaseException as error:
            self._stop(error, progress)
            # A warning that is set to be an error must not hide this one.
            with suppress(VecraftWarning):
                self._warnings.show()
            raise
        finally:
            pool.shutdown(wait=False, cancel_futures=True)
            progress.close()
        if self._checkpoint:
            self._checkpoint.delete()
        self._warnings.show()
        self._numbers.note_gaps()
        return UploadResult(
            written=self._written,
            duplicates=self._ids.duplicates(),
            rejected=sorted(self._rejected, key=lambda rejected: rejected.row),
            conflicts=sorted(self._conflicts),
            seconds=time.monotonic() - began,
        )

    def _unstored(self, batches: Iterator[_Batch], progress: Progress) -> Iterator[_Batch]:
        """The batches from the first that the checkpoint does not hold."""
        saved = self._checkpoint
        announced = False
        for batch in batches:
            records = (row.json for row in batch.rows.values())
            if saved and saved.holds(batch.start, batch.end, records):
                self._next = batch.end
                self._rejected.clear()
                progress.skip(batch.end - batch.start)
                continue
            if saved and saved.rows and not announced:
                announced = True
                print(
                    f"Continuing at row {batch.start} ({saved.path})"
                    if batch.start >= saved.rows
                    else f"Writing from row {batch.start}: {saved.path} is of other data",
                    file=sys.stderr,
                )
            yield batch

    def _surveyed(self, rows: Iterator[Any]) -> Iterator[Any]:
        """The rows, read ahead up to the first vector, so that early gaps decide nothing."""
        ahead = []
        for given in islice(rows, _AHEAD):
            if not (isinstance(given, Mapping) and self._fields.awaits_vector(given)):
                ahead.append(given)
                break
            # A generator may reuse its dictionary.
            ahead.append(dict(given))
        yield from ahead
        yield from rows

    def _batches(self, rows: Iterator[Any]) -> Iterator[_Batch]:
        batch = _Batch(self._start)
        size = texts = 0
        for number, given in enumerate(rows, self._start):
            row = self._encoded(number, given)
            if row is not None:
                self._ids.add(row.id, number)
                self._numbers.add(row.id, row.is_numbered)
                # A later row takes the place of an earlier one with its id.
                if earlier := batch.rows.pop(row.id, None):
                    batch.displaced.setdefault(row.id, []).append(earlier)
                batch.rows[row.id] = row
                size += len(row.json)
                texts += not row.json.startswith(_writes.VECTOR_PREFIX) and self._fields.embeds()
            batch.end = number + 1
            most = _TEXT_BYTES if texts and self._fields.has_passages() else _BYTES
            if batch.end - batch.start == _ROWS or size >= most or texts == _TEXTS:
                yield batch
                batch = _Batch(batch.end)
                size = texts = 0
        if batch.end > batch.start:
            yield batch

    def _encoded(self, number: int, given: Any) -> _Row | None:
        if bare := bare_record(given, self._write, number):
            return _Row(number, *bare, "id" not in given)
        is_numbered = False
        if isinstance(given, Mapping):
            given = self._fields.named(given)
            if number == self._start:
                self._fields.note_missing_words(given)
            if not self._skip:
                given = self._fields.with_gap_stated(given)
            if is_numbered := "id" not in given:
                given = {**given, "id": number}
        record = None
        try:
            record = _writes.record_of(
                given, "", self._fields.needs_vector, self._fields.named_vectors, self._copies
            )
            once = record.text is not None and self._fields.keeps_text()
            encoded = _writes.upsert_json(record, "", self._collection, self._write, once)
            return _Row(number, _values.record_id(record.id), encoded, is_numbered)
        except InvalidValueError as error:
            name = None if record is None or record.id is None else str(record.id)
            if self._reject(number, name, error):
                return None
            raise

    def _reject(self, number: int, id: str | None, error: VecraftError) -> bool:
        """Notes a bad row when those are to be skipped; else the error says which one it is."""
        if self._skip:
            about = f" ({error.field})" if error.field else ""
            self._rejected.append(RejectedRow(number, id, error.message + about))
            return True
        name = "" if id is None else f" (id {_values.shown(id)})"
        _set_message(error, f"row {number}{name}: {error.message}")
        return False

    def _deliver(self, batch: _Batch, part: str = "") -> BatchResult | None:
        """Sends a batch until it is stored; None when no row of it is left."""
        request_id = f"{self._run}-{batch.start}{part}"
        began, tries = time.monotonic(), Tries(writes=True)
        while batch.rows:
            rows = list(batch.rows.values())
            size = sum(len(row.json) for row in rows)
            if len(rows) > 1 and size >= self._refused_bytes:
                return self._in_halves(batch, rows, part)
            call = _calls.upsert(
                self._collection, [row.json for row in rows], ack=None, request_id=request_id
            )
            warnings: list[Json] = []
            # This loop follows the progress, so that an interruption can end it.
            call = replace(call, on_warning=warnings.append, follows_progress=False)
            try:
                result = self._client._run(call)
                if not result.undecided:
                    self._advanced = time.monotonic()
                    self._warnings.add(warnings, rows)
                    return result
                raise OutcomeUnknownError(
                    "the outcome of some rows is unknown",
                    code="outcome_unknown",
                    request_id=request_id,
                )
            except InvalidArgumentError as error:
                if error.status == 413 and len(rows) > 1:
                    # The halves have other request ids, so they could write a row twice.
                    if (last := tries.last(error)) is not error:
                        raise last from error
                    self._refused_bytes = min(self._refused_bytes, size)
                else:
                    self._without_refused(batch, rows, error)
            except (RateLimitedError, UnavailableError, OutcomeUnknownError) as error:
                tries.failed(error)
                if error.progress:
                    self._advanced = time.monotonic()
                stagnation = time.monotonic() - max(began, self._advanced)
                if self._stopping or stagnation > _PATIENCE_SECONDS:
                    raise tries.last(error) from error.__cause__
        return None

    def _in_halves(self, batch: _Batch, rows: list[_Row], part: str) -> BatchResult | None:
        middle = len(rows) // 2
        first, second = (
            self._deliver(replace(batch, rows={row.id: row for row in half}), part + name)
            for name, half in (("a", rows[:middle]), ("b", rows[middle:]))
        )
        if first is None or second is None:
            return first or second
        return replace(second, results=first.results + second.results)

    def _without_refused(
        self, batch: _Batch, rows: list[_Row], error: InvalidArgumentError
    ) -> None:
        """Changes a refused batch so that it can be sent again, or raises the error."""
        at = _RECORD.fullmatch(error.field or "")
        if at is None or int(at[1]) >= len(rows):
            raise error
        packed = _writes.is_packed(rows[0].json)
        if at[2] == "vector" and error.code == "invalid_argument" and packed:
            # Servers of earlier releases take arrays of numbers alone.
            self._write = _values.vector_json
            for row in chain(rows, *(batch.displaced.get(row.id, ()) for row in rows)):
                row.json = _writes.unpacked(row.json)
            return
        row = rows[int(at[1])]
        error.field = at[2] or None
        if not self._reject(row.number, row.id, error):
            raise error
        del batch.rows[row.id]
        if before := batch.displaced.get(row.id):
            batch.rows[row.id] = before.pop()

    def _collect(self, most: int, progress: Progress) -> None:
        """Waits until no more than so many batches are in flight."""
        while len(self._sent) > most:
            done, _ = wait(self._sent, return_when=FIRST_COMPLETED)
            for future in done:
                result = future.result()
                batch = self._sent.pop(future)
                if result is not None:
                    conflicts = {item.id for item in result.conflicts}
                    self._conflicts += [batch.rows[id].number for id in conflicts]
                    self._written += len(result.results) - len(conflicts)
                progress.add(batch.end - batch.start)
            if self._checkpoint:
                self._checkpoint.save(self._stored())

    def _stored(self) -> int:
        """The first row that may not be stored."""
        return min((batch.start for batch in self._sent.values()), default=self._next)

    def _stop(self, error: BaseException, progress: Progress) -> None:
        """Waits for what is in flight, and says where to continue."""
        self._stopping = True
        done, _ = wait(self._sent, timeout=10)
        for future in done:
            if not future.cancelled() and future.exception() is None:
                del self._sent[future]
        rows = self._stored()
        if self._checkpoint:
            self._checkpoint.save(rows, now=True)
            advice = "the same call continues there"
        else:
            advice = f"continue with start={rows}"
        text = f"rows before {rows} are stored; {advice}"
        if not rows:
            is_open = isinstance(error, VecraftError) and error.code == "outcome_unknown"
            is_open = is_open or self._refused_bytes < sys.maxsize
            text = "some rows may be stored; repeat the upload" if is_open else "no row is stored"
        if isinstance(error, VecraftError):
            _set_message(error, f"{error.message}; {text}")
        else:
            progress.close()
            print(f"Upload interrupted: {text}", file=sys.stderr)


def _set_message(error: VecraftError, message: str) -> None:
    error.message = message
    error.args = (message,)


class _Warnings:
    """Sums the warnings of all requests, for the caller's thread to show. Safe for many threads."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        #: By reason, the number of rows and the first of them; a warning may concern no row.
        self._rows: dict[str, tuple[int, _Row | None]] = {}

    def add(self, warnings: list[Json], rows: list[_Row]) -> None:
        with self._lock:
            for warning in warnings:
                at = _RECORD.fullmatch(warning.get("field", ""))
                if at is None or "reason" not in warning:
                    self._rows.setdefault(warning["message"], (0, None))
                    continue
                row = rows[int(at[1])]
                count, first = self._rows.get(warning["reason"], (0, None))
                if first is None or row.number < first.number:
                    first = row
                self._rows[warning["reason"]] = (count + warning["count"], first)

    def show(self) -> None:
        with self._lock:
            found = list(self._rows.items())
        for reason, (count, first) in found:
            if first is None:
                warn(reason)
            else:
                rows = "1 row (" if count == 1 else f"{count:,} rows (first: "
                warn(f"{rows}row {first.number}, id {_values.shown(first.id)}): {reason}")


class _SeenIds:
    """Finds rows with the id of an earlier one, in 16 bytes for each row."""

    def __init__(self) -> None:
        self._buckets = [array("q") for _ in range(_BUCKETS)]

    def add(self, id: str, row: int) -> None:
        value = hash(id)
        self._buckets[value % _BUCKETS].extend((value, row))

    def duplicates(self) -> list[int]:
        rows: list[int] = []
        for bucket in self._buckets:
            seen: set[int] = set()
            for value, row in zip(bucket[::2], bucket[1::2], strict=True):
                if value in seen:
                    rows.append(row)
                seen.add(value)
        return sorted(rows)
