"""Named vectors as callers have them: dense, sparse or of several rows.

The form of a value shows its kind; the server compares that with the collection's definition.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from . import _values
from ._types import Json

if TYPE_CHECKING:
    from .models import Collection

#: A field or column with this before a name holds the vector of that name.
PREFIX = "vectors."
_SPARSE = frozenset({"indices", "values"})


class Field(str):
    """A name with ``PREFIX`` that is known to be that of a vector, and not of metadata."""


def names_in(collection: Collection) -> frozenset[str] | None:
    """Its named vectors; None if it has the default vector alone, as in the first releases."""
    if collection.dimension and not collection.vectors:
        return None
    return frozenset(collection.vectors)


def named_vector(value: Any, where: str) -> Any:
    """One value as the API takes it."""
    if (sparse := sparse_vector(value, where)) is not None:
        return sparse
    if hasattr(value, "detach"):
        value = value.detach().cpu().float().numpy()
    if _has_rows(value):
        return [_packed(row, f"{where}[{i}]") for i, row in enumerate(value)]
    return _packed(value, where)


def vectors_of(vectors: Any, where: str) -> Json:
    """The field ``vectors`` of a record; a missing value is null."""
    if not isinstance(vectors, Mapping):
        raise _values.refused(f"{_values.shown(vectors)} is not a dictionary of vectors", where)
    return {
        _values.text_of(name, where): (
            None if is_absent(value) else named_vector(value, f"{where}.{name}")
        )
        for name, value in vectors.items()
    }


def read_vectors(body: Json | None) -> Json:
    """The field ``vectors`` of an answer: lists, lists of rows, and indices with values."""
    return dict(body or {})


def is_absent(value: Any) -> bool:
    """Whether a value stands for no vector, as a gap in a table does."""
    return value is None or (not hasattr(value, "__len__") and _values.is_missing(value))


def look_named(values: Mapping[Any, Any]) -> bool:
    """Whether values by name have the form of vectors."""
    present = [item for item in values.values() if not is_absent(item)]
    return not present or any(map(_looks_like_one, present))


def _looks_like_one(value: Any) -> bool:
    if isinstance(value, Mapping):
        return "indices" in value or not all(isinstance(key, str) for key in value)
    if isinstance(value, (list, tuple)):
        return not any(isinstance(first, (str, Mapping)) for first in value[:1])
    return len(getattr(value, "shape", ())) > 0 or hasattr(value, "indices")


def _has_rows(value: Any) -> bool:
    if len(getattr(value, "shape", ())) > 1:
        return len(value) > 0
    first = next(iter(value), None) if hasattr(value, "__len__") else None
    return isinstance(first, (list, tuple)) or (
        hasattr(first, "tolist") and hasattr(first, "__len__") and getattr(first, "ndim", 1) > 0
    )


def _packed(row: Any, where: str) -> str:
    floats = _values.floats_of(row, where)
    if not floats:
        raise _values.refused("the vector is empty", where)
    return _values.packed_json(floats)[1:-1].decode()


def sparse_vector(value: Any, where: str) -> Json | None:
    """Of a row of SciPy, of indices with values, or of a dictionary from index to value."""
    if hasattr(value, "tocoo"):
        if len(value.shape) > 1 and value.shape[0] != 1:
            raise _values.refused(f"{value.shape[0]} rows were given where one is needed", where)
        row = value.reshape(1, -1).tocoo(copy=True)
        row.sum_duplicates()
        indices, values = row.col, row.data
    elif isinstance(value, Mapping):
        if value.keys() == _SPARSE:
            indices, values = value["indices"], value["values"]
        elif value.keys() & _SPARSE:
            raise _values.refused("a sparse vector has indices and values, and nothing else", where)
        else:
            indices, values = list(value), list(value.values())
    elif hasattr(value, "indices") and hasattr(value, "values") and not callable(value.values):
        indices, values = value.indices, value.values
    else:
        return None
    if not hasattr(indices, "__len__"):
        raise _values.refused(f"{_values.shown(indices)} is not a list", f"{where}.indices")
    plain = indices.tolist() if hasattr(indices, "tolist") else indices
    return {
        "indices": [
            index if type(index) is int else _values.whole(index, f"{where}.indices[{i}]")
            for i, index in enumerate(plain)
        ],
        "values": _values.floats_of(values, f"{where}.values").tolist(),
    }
