"""Requests of many records, cut into several where one would be too large."""

from __future__ import annotations

import re
from collections.abc import Generator, Iterator
from contextlib import suppress
from itertools import chain
from typing import Any

from . import _values, _vectors
from ._bare import bare_record
from ._copies import Copies, has_passages
from ._rows import records_of
from ._writes import (
    VECTOR_PREFIX,
    Records,
    Upsert,
    is_packed,
    record_of,
    refuses_packed,
    unpacked,
    upsert_json,
)
from .errors import InvalidValueError, VecraftError
from .models import BatchResult, Collection, DeleteResult

#: What one request may have by the server's defaults.
ITEMS_MAX = 10_000
BYTES_MAX = (64 << 20) - 1_024
#: Of each request when there are several: none takes long, and little is in memory.
PART_ITEMS = 2_000
PART_BYTES = 8 << 20
#: A cluster takes 16 MiB for one partition, which a few records above this size reach.
LARGE_BYTES = 64 << 10
#: Of the records that are embedded in passages, whose vectors are larger than their texts.
TEXT_BYTES = 1 << 20

_REQUEST_ID_CHARS = 128
_INDEX = re.compile(r"^(vectors|ids)\[(\d+)\]")


def id_parts(ids: Any) -> list[list[str]]:
    """Ids in lists that a request can have; one list, maybe empty, where that is enough."""
    given = _values.record_ids(ids)
    if len(given) <= ITEMS_MAX:
        return [given]
    return [given[i : i + PART_ITEMS] for i in range(0, len(given), PART_ITEMS)]


def request_id_of_part(request_id: str, index: int) -> str:
    """The first part has the request's own id; all are the same when the request is repeated."""
    name = request_id if index == 0 else f"{request_id}-{index + 1}"
    if len(name) > _REQUEST_ID_CHARS:
        raise _values.refused(
            f"the records need several requests, and {name} has more than {_REQUEST_ID_CHARS}"
            " characters: use a shorter request id",
            "request_id",
        )
    return name


def joined_writes(parts: list[BatchResult], request_id: str) -> BatchResult:
    """The result of records that were written in parts."""
    if len(parts) == 1:
        return parts[0]
    return BatchResult(
        results=[item for part in parts for item in part.results],
        hlc=max(part.hlc for part in parts),
        request_id=request_id,
        session_token=parts[-1].session_token,
    )


def joined_deletes(parts: list[DeleteResult]) -> DeleteResult:
    """The result of a delete by ids that was sent in parts."""
    if len(parts) == 1:
        return parts[0]
    return DeleteResult(
        deleted=sum(part.deleted for part in parts),
        skipped=sum(part.skipped for part in parts),
        as_of=None,
        session_token=parts[-1].session_token,
    )


def after(error: VecraftError, request_id: str, records: int, done: str) -> None:
    """Gives the error of a later part the id that repeats all parts, and says what they did."""
    error.request_id = request_id
    error.message += f"; {records} records were {done} before"
    error.args = (error.message,)


def _text_bytes(record: bytes) -> int:
    return len(record) if not record.startswith(VECTOR_PREFIX) and b'"text":' in record else 0


class _NotDescribedError(Exception):
    """A record cannot be read without the definition of its collection."""


class RecordParts:
    """Records as JSON, in parts of one request each.

    What fits into one request stays in one. Records come from an iterator as they are needed, so
    that no more than the largest request is in memory. An id may appear once in all parts, as it
    may in one request.

    In place of a part comes None, at most once, if the caller has to ``describe`` the collection.
    """

    def __init__(self, collection: str, records: Records, *, packed: bool) -> None:
        self._collection = _values.collection_name(collection)
        self._records = records_of(records)
        #: How many records were in the parts before the current one.
        self.done = 0
        self._write = _values.packed_json if packed else _values.vector_json
        self._part: list[bytes] = []
        self._refused = False
        self._described = False
        self._target: Collection | None = None
        self._denied: VecraftError | None = None
        self._copies = Copies(self._described_target)

    def __iter__(self) -> Iterator[list[bytes] | None]:
        return self._counted(self._encoded())

    def describe(self, collection: Collection | None, denied: VecraftError | None = None) -> None:
        """Takes the collection; None if it does not exist yet, or its description was denied."""
        self._target, self._denied = collection, denied
        self._described = True

    def _described_target(self) -> Collection | None:
        if not self._described:
            raise _NotDescribedError
        return self._target

    def _defined(self) -> frozenset[str] | None:
        target = self._described_target()
        if self._denied:
            raise self._denied
        return None if target is None else _vectors.names_in(target)

    def _record(self, given: Any, at: str) -> Generator[None, None, Upsert]:
        with suppress(_NotDescribedError):
            return record_of(given, at, defined=self._defined, copies=self._copies)
        yield None
        return record_of(given, at, defined=self._defined, copies=self._copies)

    def repeats_unpacked(self, error: VecraftError) -> bool:
        """Whether the error refuses packed vectors; the records then come again, as numbers."""
        self._refused = refuses_packed(error) and any(map(is_packed, self._part))
        return self._refused

    def _counted(self, encoded: Iterator[bytes | None]) -> Iterator[list[bytes] | None]:
        for part in self._for_passages(self._cut(encoded)):
            if part is None:
                yield None
                continue
            self._part, self._refused = part, False
            yield part
            if self._refused:
                # Numbers are longer, and may need several requests.
                yield from self._counted(map(unpacked, part))
            else:
                self.done += len(part)

    def _for_passages(self, parts: Iterator[list[bytes] | None]) -> Iterator[list[bytes] | None]:
        """Cuts parts with much text again, if the collection has passages."""
        for part in parts:
            if part is None or len(part) == 1 or sum(map(_text_bytes, part)) <= TEXT_BYTES:
                yield part
                continue
            if not self._described:
                yield None
            first = size = 0
            if has_passages(self._target):
                for index, more in enumerate(map(_text_bytes, part)):
                    if size and size + more > TEXT_BYTES:
                        yield part[first:index]
                        first, size = index, 0
                    size += more
            yield part[first:]

    @staticmethod
    def _cut(encoded: Iterator[bytes | None]) -> Iterator[list[bytes] | None]:
        waiting: list[bytes] = []
        size = large = 0
        for record in encoded:
            if record is None:
                yield None
                continue
            waiting.append(record)
            size += len(record) + 1
            if len(record) > LARGE_BYTES:
                large += len(record)
            if len(waiting) > ITEMS_MAX or size > BYTES_MAX or large > PART_BYTES:
                break
        else:
            yield waiting
            return
        part: list[bytes] = []
        size = 0
        for record in chain(waiting, encoded):
            if record is None:
                yield None
                continue
            if part and (len(part) == PART_ITEMS or size + len(record) > PART_BYTES):
                yield part
                part, size = [], 0
            part.append(record)
            size += len(record) + 1
        yield part

    def _encoded(self) -> Iterator[bytes | None]:
        seen: dict[str, int] = {}
        for index, given in enumerate(self._records):
            at = f"vectors[{index}]."
            if bare := bare_record(given, self._write):
                id, encoded = given["id"], bare[1]
            else:
                record = yield from self._record(given, at)
                id, encoded = record.id, upsert_json(record, at, self._collection, self._write)
            first = seen.setdefault(_values.record_id(id), index)
            if first != index:
                raise InvalidValueError(
                    f"id {id!r} is also that of vectors[{first}]",
                    code="duplicate_id",
                    field=f"{at}id",
                )
            yield encoded

    def locate(self, error: VecraftError, request_id: str) -> None:
        """Makes an error of one part one of the whole."""
        if not self.done:
            return
        if error.field and not isinstance(error, InvalidValueError):
            error.field = _INDEX.sub(
                lambda m: f"{m[1]}[{int(m[2]) + self.done}]", error.field, count=1
            )
        after(error, request_id, self.done, "written")
