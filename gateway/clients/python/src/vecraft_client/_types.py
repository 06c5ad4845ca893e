"""Types of what calls take."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, Protocol, runtime_checkable
from uuid import UUID

Json = dict[str, Any]


@runtime_checkable
class SupportsToList(Protocol):
    """A vector of another library, such as a NumPy array."""

    def tolist(self) -> Any: ...


class SupportsToDict(Protocol):
    """A table of another library, such as a DataFrame of pandas."""

    def to_dict(self, *args: Any, **options: Any) -> Any: ...


#: A vector: a sequence of numbers, or an array of NumPy and the like; also one row of a table.
Vector = Sequence[float] | SupportsToList
#: Vectors by name. A sparse one is a row of SciPy, ``{"indices": [...], "values": [...]}`` or a
#: dictionary from index to value; a multivector is a matrix or a list of rows. None is no vector.
NamedVectors = Mapping[str, Vector | Sequence[Vector] | Mapping[Any, Any] | Any]
#: Several vectors: an array, a table, or any iterable of them.
Matrix = Iterable[Vector] | SupportsToList | SupportsToDict
#: A moment: a version, an RFC 3339 text, or a time with a zone.
Moment = int | str | datetime
#: A filter: an object with operators, or an SQL-like text.
Filter = Mapping[str, Any] | str
#: The id of a record. Integers and UUIDs are sent, and come back, as text.
RecordId = str | int | UUID
