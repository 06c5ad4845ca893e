"""Keeps row numbers from replacing other records, by the rules of ``vecraft import``."""

from __future__ import annotations

import json
import re
from array import array
from binascii import a2b_base64
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from . import _encoded, _values
from ._sync import Operations
from ._types import Json
from ._warn import warn
from .errors import PermissionDeniedError
from .models import Collection

#: The JSON of rows by their ids.
Rows = Mapping[str, bytes]
Read = Callable[[], Iterable[Rows]]

#: A larger id is taken for no row number, which bounds the memory at a bit for each.
_NUMBERS_MAX = 1 << 28
#: So many changed records are looked for among the rows, which bounds the memory.
_EXAMINED_MAX = 200_000
_ID_NAME = re.compile(r".*((?i:(^|[^a-z])(id|oid|uuid|key|pk|sku))|[a-z]I[dD])")


class RowNumbers:
    """The ids of one upload."""

    def __init__(
        self, client: Operations, collection: str, describe: Callable[[], Collection]
    ) -> None:
        self._describe = describe
        self._client = client
        self._collection = collection
        #: The numbers that are ids, as bits: first the given ones, then those of rows.
        self._bits = (bytearray(), bytearray())
        self._kinds: set[bool] = set()
        self._is_counted = False
        self._is_settled = False
        self._has_warned = False
        #: The stored records that have numbers of rows, and those of them that no row resembles.
        self._stored = 0
        self._lost = 0.0

    def add(self, id: str, is_numbered: bool) -> None:
        """Refuses an id that one row has and another gets as its number."""
        self._kinds.add(is_numbered)
        if not (id.isascii() and id.isdigit() and len(id) < 10 and (id[0] != "0" or id == "0")):
            return
        if (number := int(id)) >= _NUMBERS_MAX:
            return
        at, bit = number >> 3, 1 << (number & 7)
        own, other = self._bits[is_numbered], self._bits[not is_numbered]
        if at < len(other) and other[at] & bit:
            raise _values.refused(
                f"rows without an id get their row numbers, and another row has the id {id}"
                " already; give every row an id",
                "id",
            )
        if at >= len(own):
            own.extend(bytes(at + 1_024 - len(own)))
        own[at] |= bit

    def note_gaps(self) -> None:
        if len(self._kinds) > 1:
            warn("rows without an id get their row numbers as ids; give every row an id")

    def require_apart_from_stored(self, rows: Rows, read_all: Read | None) -> None:
        """Refuses numbered rows that replace the records of other data.

        The stored records count as those of the same data if at least half of them still are among
        the rows, so that an upload can be repeated after a correction.

        Args:
            rows: those of the next request.
            read_all: reads those of all requests, if the data can be read again.
        """
        if self._is_settled or not rows:
            return
        try:
            if not self._is_counted:
                self._is_counted = True
                count = self._client.count(self._collection, consistency_level="strong")
                self._is_settled = count == 0
            if not self._is_settled:
                self._is_settled = read_all is not None
                self._compare(read_all or (lambda: [rows]))
        except PermissionDeniedError:
            self._is_settled = True
            warn("row numbers may replace other records, which this key may not read; give ids")

    def _compare(self, read: Read) -> None:
        examined, count, unexamined = self._changed(read)
        if not examined:
            return
        of_stored = Counter(key for keys in examined.values() for key in keys)
        sent = (json.loads(row) for rows in read() for row in rows.values())
        of_rows = Counter(key for row in sent for key in self._keys(row) if key in of_stored)

        def is_among_rows(keys: list[int]) -> bool:
            return of_rows[keys[0]] > 0 or any(of_rows[k] == of_stored[k] == 1 for k in keys[1:])

        lost = [id for id, keys in examined.items() if not is_among_rows(keys)]
        self._lost += count * len(lost) / len(examined)
        # A record whose text remains may still lose its vector.
        ids = [
            *lost,
            *(id for id, keys in examined.items() if not is_among_rows(keys[:2])),
            *unexamined,
        ]
        if not ids:
            return
        column = _id_column([json.loads(row) for row in next(filter(None, read())).values()])
        replace = (
            f"row numbers replace other records of {self._collection}, such as that with id"
            f" {ids[0]}. Name the ids with ids={column}"
        )
        if 2 * self._lost > self._stored:
            raise _values.refused(
                f"rows without ids are refused, because their {replace};"
                " ids=range(len(data)) replaces them",
                "ids",
            )
        if not self._has_warned:
            self._has_warned = True
            warn(replace)

    def _changed(self, read: Read) -> tuple[dict[str, list[int]], int, list[str]]:
        """The stored records that differ from the row with their number.

        Returns the keys of the first ones by id, the number of all, and the id of a further one.
        """
        examined: dict[str, list[int]] = {}
        unexamined: list[str] = []
        count = 0
        for rows in filter(None, read()):
            stored = self._client.get_many(self._collection, list(rows), consistency_level="strong")
            self._stored += len(stored)
            for record in stored:
                row = json.loads(rows[record.id])
                # The collection makes the vector of a row that has only a text.
                is_embedded = (
                    "vector" not in row and "text" in row and self._describe().raw.get("embedding")
                )
                vector = None if is_embedded else record.vector
                keys = self._keys(
                    {"vector": vector, "vectors": record.vectors, "metadata": record.metadata}
                )
                if keys != self._keys(row):
                    count += 1
                    if count <= _EXAMINED_MAX:
                        examined[record.id] = keys
                    elif not unexamined:
                        unexamined.append(record.id)
        return examined, count, unexamined

    def _keys(self, record: Json) -> list[int]:
        """Hashes of the whole record, and then of its vector, its named vectors and its text."""
        metadata = {k: v for k, v in (record.get("metadata") or {}).items() if v is not None}
        # The collection may add the time of expiry.
        if expiry := self._describe().raw.get("ttl", {}).get("field"):
            metadata.pop(_encoded.keys_of(expiry)[0], None)
        text = metadata.pop("text", None) or record.get("text")
        vector, named = record.get("vector"), record.get("vectors") or {}
        parts = (
            vector and _numbers(vector),
            frozenset((name, _numbers(one)) for name, one in named.items() if one),
            text and str(text),
        )
        traits = [hash(part) for part in parts if part]
        return [hash((*traits, json.dumps(metadata, sort_keys=True))), *traits]


def _numbers(vector: Any) -> tuple[Any, ...]:
    """A vector of any kind, in a form that is equal for what is sent and what is read."""
    if isinstance(vector, str):
        return tuple(_encoded.floats_in(a2b_base64(vector)))
    if isinstance(vector, Mapping):
        return tuple(sorted(zip(vector["indices"], array("f", vector["values"]), strict=False)))
    if isinstance(vector[0], (str, list)):
        return tuple(map(_numbers, vector))
    return tuple(array("f", vector))


def _id_column(rows: list[Json]) -> str:
    """The column that looks like the ids, as an expression."""
    for name in rows[0].get("metadata", {}):
        values = {str(row.get("metadata", {}).get(name)) for row in rows}
        if _ID_NAME.fullmatch(name) and len(values) == len(rows):
            return f"data[{name!r}]"
    return "[...]"
