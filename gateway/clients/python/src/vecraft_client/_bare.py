"""Records of an id and an array alone, as the rows of a matrix are: they need few checks."""

from __future__ import annotations

from array import array
from collections.abc import Callable
from json.encoder import encode_basestring
from typing import Any

from . import _values
from ._writes import VECTOR_PREFIX
from .errors import InvalidValueError

_FIELDS = frozenset({"id", "vector"})


def bare_record(
    given: Any, write: Callable[[array[float]], bytes], number: int | None = None
) -> tuple[str, bytes] | None:
    """The id, by default ``number``, and the JSON that ``upsert_json`` makes of such a record.

    None for every other record, and for one that is wrong: the general path names its fault.
    """
    if type(given) is not dict or not _FIELDS.issuperset(given):
        return None
    vector = given.get("vector")
    if getattr(vector, "ndim", None) != 1:
        return None
    try:
        id = _values.record_id(given.get("id", number))
        numbers = write(_values.floats_of(vector))
    except InvalidValueError:
        return None
    return id, b'%b%b,"id":%b}' % (VECTOR_PREFIX, numbers, encode_basestring(id).encode())
