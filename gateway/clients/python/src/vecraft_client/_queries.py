"""Several queries as people have them: a matrix, a table, a column, or a list of vectors or texts.

Values of NumPy, pandas and PyTorch are known by what they can do, so none of them is needed here.
"""

from __future__ import annotations

import math
from binascii import b2a_base64
from collections.abc import Callable, Collection, Iterable, Mapping, Set
from typing import Any

from . import _values
from ._vectors import named_vector

_NUMBERS = ("f", "i", "u")
_NO_ROWS = (str, bytes, Mapping, Set)


def is_several(query: Any) -> bool:
    """Whether it has several vectors, or none. A matrix of one row is one vector."""
    shape = getattr(query, "shape", (None,))
    if len(shape) > 1:
        return shape[0] != 1 or _is_table(query)
    first = _first(query)
    return _is_row(first) and len(query) > 1


def may_be_several(query: Any) -> bool:
    """Whether it depends on the kind of the vector how many queries it has."""
    if query is None or (getattr(query, "ndim", None) == 1 and _kind(query) in _NUMBERS):
        return False
    return is_several(query) or _is_sparse(_first(query)) or len(getattr(query, "shape", ())) > 2


def are_several(query: Any, kind: str) -> bool:
    """Of a query that ``may_be_several``: a matrix is one multivector."""
    if kind != "multi":
        return True
    shape = getattr(query, "shape", ())
    if len(shape) > 1 and not _is_table(query):
        return len(shape) > 2
    first = _first(query)
    return first is None or len(getattr(first, "shape", ())) > 1 or _is_row(_first(first))


def _is_sparse(value: Any) -> bool:
    return isinstance(value, Mapping) or (hasattr(value, "indices") and hasattr(value, "values"))


def is_texts(query: Any, dimension: Callable[[], int]) -> bool:
    """Whether it has texts to search for, and not the numbers of one vector as texts."""
    if not isinstance(_first(query), str):
        return False
    try:
        numbers = [float(text) for text in _items(query)]
    except TypeError, ValueError:
        return True
    return len(numbers) != dimension()


def _first(query: Any) -> Any:
    """None for what cannot have rows or texts; an iterator is left untouched."""
    if type(query) is not list and (
        _kind(query) in _NUMBERS
        or hasattr(query, "detach")
        or getattr(query, "ndim", 1) != 1
        or isinstance(query, _NO_ROWS)
        or not (isinstance(query, Collection) or hasattr(query, "to_pylist"))
    ):
        return None
    first: Any = next(iter(query), None)
    return first.as_py() if hasattr(first, "as_py") else first


def _kind(value: Any) -> str | None:
    return getattr(getattr(value, "dtype", None), "kind", None)


def _is_row(value: Any) -> bool:
    return hasattr(value, "__len__") and not isinstance(value, _NO_ROWS) and _has_axes(value)


def _has_axes(value: Any) -> bool:
    return len(getattr(value, "shape", (None,))) > 0


def _is_table(value: Any) -> bool:
    return hasattr(value, "column_names") or hasattr(value, "columns")


def _items(column: Any) -> list[Any]:
    return list(column.to_pylist() if hasattr(column, "to_pylist") else column)


def _of_table(table: Any) -> Any:
    """The vectors of a table, found as an upload finds them; else its texts, or all its columns."""
    # Other searches are spared the time of this import.
    from . import _fields

    columns = tuple(table.column_names if hasattr(table, "column_names") else table.columns)
    names = _fields._names(columns)
    if names.vectors:
        return table[names.vectors[0]]
    if names.text is not None and not names.dimensions:
        return table[names.text]
    chosen = list(names.dimensions) or [name for name in columns if name != names.id]
    if len(chosen) == 1 and (_is_row(first := _first(table[chosen[0]])) or isinstance(first, str)):
        return table[chosen[0]]
    if hasattr(table, "to_numpy"):
        return table[chosen].to_numpy()
    return zip(*(_items(table[name]) for name in chosen), strict=True)


class Queries:
    """Queries that are encoded part by part, so that a large matrix is never copied whole."""

    def __init__(self, given: Any, *, texts: bool = False, kind: str = "dense") -> None:
        """With ``texts``, anything else is refused; without, the first query says what they are."""
        if _is_table(given):
            given = _of_table(given)
        if hasattr(given, "detach"):
            # A tensor may be on a GPU, have a gradient, or have a type that NumPy lacks.
            given = given.detach().cpu()
        if hasattr(given, "tocsr"):
            given = given.tocsr()
        shape: tuple[Any, ...] = getattr(given, "shape", (None,))
        if isinstance(given, str):
            given = [given]
        elif len(shape) < 2:
            if not shape or isinstance(given, _NO_ROWS) or not isinstance(given, Iterable):
                raise _values.refused(
                    f"{_values.shown(given)} is not a matrix, or a list of vectors or of texts",
                    "texts" if texts else "vectors",
                )
            given = _items(given)
        self._rows = given
        self.count: int = len(given) if isinstance(given, list) else int(shape[0])
        first = given[0] if isinstance(given, list) and given else None
        #: The field of a request that has them.
        self.field = "texts" if texts or isinstance(first, str) else "vectors"
        #: Whether a batch takes them, which it also does with texts.
        self.are_dense = kind == "dense" or self.field == "texts"

    def encoded(self, start: int, stop: int) -> list[bytes]:
        """These queries as JSON: a vector is base64 of its 32-bit floats."""
        rows = self._rows[start:stop]
        if self.field == "texts":
            return [
                _values.encode(_values.text_of(text, f"texts[{row}]"))
                for row, text in enumerate(rows, start)
            ]
        if not self.are_dense:
            return [
                _values.encode(named_vector(vector, f"vectors[{row}]"))
                for row, vector in enumerate(rows, start)
            ]
        if hasattr(rows, "toarray"):
            rows = rows.toarray()
        elif hasattr(rows, "detach"):
            rows = rows.float().numpy()
        if _kind(rows) in _NUMBERS and rows.ndim == 2 and rows.size and not _values.is_masked(rows):
            floats = rows.astype("<f4")
            # Otherwise the slow way names the number that is not finite.
            if math.isfinite(floats.min()) and math.isfinite(floats.max()):
                return _packed(floats.tobytes(), 4 * rows.shape[1])
        return [
            _values.packed_json(_values.floats_of(vector, f"vectors[{row}]"))
            for row, vector in enumerate(rows, start)
        ]


def _packed(matrix: bytes, row_bytes: int) -> list[bytes]:
    view = memoryview(matrix)
    return [
        b'"%b"' % b2a_base64(view[at : at + row_bytes], newline=False)
        for at in range(0, len(view), row_bytes)
    ]
