"""Keeps row numbers from replacing other records, by the rules of ``vecraft import``."""

from __future__ import annotations

import json
import re
from array import array
from binascii import a2b_base64
from collections.abc import Mapping
from typing import Any

from . import _encoded, _values
from ._sync import Operations
from ._types import Json
from ._warn import warn
from .errors import PermissionDeniedError
from .models import Record

#: A larger id is taken for no row number, which bounds the memory at a bit for each.
_NUMBERS_MAX = 1 << 28
_ID_NAME = re.compile(r".*((?i:(^|[^a-z])(id|oid|uuid|key|pk|sku))|[a-z]I[dD])")


class RowNumbers:
    """The ids of one upload."""

    def __init__(self, client: Operations, collection: str) -> None:
        self._client = client
        self._collection = collection
        #: The numbers that are ids, as bits: first the given ones, then those of rows.
        self._bits = (bytearray(), bytearray())
        self._kinds: set[bool] = set()
        self._is_counted = False
        self._is_settled = False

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

    def require_apart_from_stored(self, rows: Mapping[str, bytes]) -> None:
        """Refuses numbered rows, given as JSON by their ids, that replace those of other data.

        The stored records count as those of the same data if at least half of them still are among
        the rows, so that an upload can be repeated after a correction.
        """
        if self._is_settled or not rows or not (stored := self._stored(list(rows))):
            return
        self._is_settled = True
        sent = [json.loads(row) for row in rows.values()]
        # Rows of different tables often have equal metadata, so it counts only where it is all.
        known = {key for row in sent for key in _content(row) or [_metadata(row.get("metadata"))]}
        lost = [record for record in stored if known.isdisjoint(_keys(record))]
        if not lost:
            return
        replace = (
            f"row numbers replace other records of {self._collection}, such as that with id"
            f" {lost[0].id}. Name the ids with ids={_id_column(sent)}"
        )
        if 2 * len(lost) > len(stored):
            raise _values.refused(
                f"rows without ids are refused, because their {replace};"
                " ids=range(len(data)) replaces them",
                "ids",
            )
        warn(replace)

    def _stored(self, ids: list[str]) -> list[Record]:
        client, name = self._client, self._collection
        try:
            if not self._is_counted:
                self._is_counted = True
                self._is_settled = client.count(name, consistency_level="strong") == 0
            return (
                [] if self._is_settled else client.get_many(name, ids, consistency_level="strong")
            )
        except PermissionDeniedError:
            self._is_settled = True
            warn("row numbers may replace other records, which this key may not read; give ids")
            return []


def _keys(record: Record) -> list[Any]:
    parts = {"vector": record.vector, "vectors": record.vectors, "metadata": record.metadata}
    return [*_content(parts), _metadata(record.metadata)]


def _content(record: Json) -> list[Any]:
    text = record.get("metadata", {}).get("text") or record.get("text")
    vectors = [record.get("vector"), *(record.get("vectors") or {}).values()]
    return [_numbers(vector) for vector in vectors if vector] + ([str(text)] if text else [])


def _numbers(vector: Any) -> tuple[Any, ...]:
    """A vector of any kind, in a form that is equal for what is sent and what is read."""
    if isinstance(vector, str):
        return tuple(_encoded.floats_in(a2b_base64(vector)))
    if isinstance(vector, Mapping):
        return tuple(sorted(zip(vector["indices"], array("f", vector["values"]), strict=False)))
    if isinstance(vector[0], (str, list)):
        return tuple(map(_numbers, vector))
    return tuple(array("f", vector))


def _metadata(metadata: Json | None) -> str:
    return json.dumps({k: v for k, v in (metadata or {}).items() if v is not None}, sort_keys=True)


def _id_column(rows: list[Json]) -> str:
    """The column that looks like the ids, as an expression."""
    for name in rows[0].get("metadata", {}):
        values = {str(row.get("metadata", {}).get(name)) for row in rows}
        if _ID_NAME.fullmatch(name) and len(values) == len(rows):
            return f"data[{name!r}]"
    return "[...]"
