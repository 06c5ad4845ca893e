"""Data of any shape as rows: tables, arrays, and iterables of records or of parts of a table."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import pairwise, zip_longest
from typing import Any

from . import _tables, _values, _vectors
from ._fields import Fields, with_plain_columns
from ._writes import Records, Upsert

#: Rows of a sparse matrix that are made dense at once.
_DENSE_ROWS = 100


def records_of(records: Records) -> Iterable[Any]:
    """Records one by one: of a list, a table, or one record alone."""
    if (rows := _tables.table_rows(records)) is not None:
        return map(Fields().named, map(with_plain_columns, rows))
    if isinstance(records, (Upsert, Mapping)):
        return [records]
    if hasattr(records, "to_dicts"):
        return list(records.to_dicts())
    if hasattr(records, "columns") and hasattr(records, "to_dict"):
        return list(records.to_dict("records"))
    if isinstance(records, (str, bytes)) or not isinstance(records, Iterable):
        raise _values.refused(f"{_values.shown(records)} is not a list of records", "vectors")
    return records


def rows_of(data: Any, vectors: Any = None, ids: Any = None) -> tuple[Iterator[Any], int | None]:
    """Records or dictionaries, one for each row, and their number if it is known.

    ``vectors`` and ``ids`` are columns that the data does not have.
    """
    if data is None and vectors is None:
        raise _values.refused("give a table, records or vectors", "data")
    named: dict[str, Any] = {}
    if isinstance(vectors, Mapping) and (data is not None or _has_columns(vectors)):
        named = {_vectors.Field(f"{_vectors.PREFIX}{n}"): column for n, column in vectors.items()}
        vectors = None
        if data is None:
            data = [{}] * (_length(next(iter(named.values()))) or 0)
    total = _length(vectors if data is None else data)
    if data is None:
        data, vectors = vectors, None
        if (table := _tables.table_rows(data)) is not None:
            data = map(_of_numbers, table)
    if hasattr(data, "iloc") and ids is data.index:
        data = data.reset_index(drop=True)
    columns = {"vector": vectors, "id": ids, **named}
    given = {name: column for name, column in columns.items() if column is not None}
    for name, column in given.items():
        _require_order(column, _plural(name), total)
        if total is not None and _length(column) not in (None, total):
            field = _plural(name)
            raise _values.refused(f"{_length(column)} {field} for {total} rows", field)
    rows = _rows(data)
    return (_joined(rows, given) if given else rows), total


def can_be_read_again(data: Any) -> bool:
    """Whether an argument of ``rows_of`` is known to give the same rows each time."""
    if isinstance(data, Mapping):
        return all(can_be_read_again(column) for column in data.values())
    # A relation of DuckDB is a query, whose connection has one result at a time.
    kind = type(data)
    is_table = (hasattr(kind, "shape") or hasattr(kind, "schema_arrow")) and not hasattr(
        kind, "fetchall"
    )
    return data is None or is_table or isinstance(data, (list, tuple))


def _require_order(column: Any, field: str, rows: int | None) -> None:
    if isinstance(column, (set, frozenset)) and len(column) > 1:
        raise _values.refused(f"a set has no order; give the {field} as a list", field)
    if isinstance(column, Mapping) and (
        rows not in (None, 1) or list(column) == list(range(len(column)))
    ):
        raise _values.refused(
            f"the {field} are a dictionary; give its .values() or its .keys()", field
        )


def _has_columns(vectors: Mapping[Any, Any]) -> bool:
    return bool(vectors) and "id" not in vectors and all(map(_length, vectors.values()))


def _plural(column: str) -> str:
    return column if column.startswith(_vectors.PREFIX) else f"{column}s"


def _length(data: Any) -> int | None:
    if isinstance(data, (Upsert, Mapping)):
        return 1
    if hasattr(data, "tocsr"):
        return int(data.shape[0])
    if hasattr(data, "schema_arrow"):
        return int(data.metadata.num_rows)
    try:
        return len(data)
    except TypeError:
        return None


def _joined(rows: Iterator[Any], columns: dict[str, Any]) -> Iterator[Any]:
    """Each row with its value of every column; all must end together."""
    end = object()
    for row, *cells in zip_longest(
        rows, *map(_column, columns.values(), columns, strict=False), fillvalue=end
    ):
        if any(item is end for item in (row, *cells)):
            names = " and ".join(map(_plural, columns))
            raise _values.refused(f"there are fewer or more {names} than rows", "data")
        if not isinstance(row, Mapping):
            raise _values.refused(
                f"{_values.shown(row)} is not a dictionary, to which a column can be added", "data"
            )
        yield {**row, **dict(zip(columns, cells, strict=True))}


def _column(values: Any, name: str) -> Any:
    """The values of a column, or the rows of a matrix, which may be a table of numbers."""
    if hasattr(values, "tocsr") and name.startswith(_vectors.PREFIX):
        return _sparse_rows(values.tocsr())
    if _tables.is_column(values):
        return _tables.column_values(values, name)
    if (rows := _tables.table_rows(values, index=False)) is not None:
        return (_cells(row, name) for row in rows)
    if isinstance(values, (str, bytes)) or not isinstance(values, Iterable):
        raise _values.refused(f"{_values.shown(values)} is not a list", "data")
    return _array(values)


def _sparse_rows(matrix: Any) -> Iterator[dict[str, Any]]:
    for start, end in pairwise(matrix.indptr):
        yield {"indices": matrix.indices[start:end], "values": matrix.data[start:end]}


def _cells(row: _tables.Row, name: str) -> Any:
    cells = list(row.values())
    is_value = len(cells) == 1 and (name == "id" or hasattr(cells[0], "__len__"))
    return cells[0] if is_value else cells


def _of_numbers(row: _tables.Row) -> _tables.Row:
    """A row of numbers alone is a vector, whatever the names of its columns."""
    is_vector = all(isinstance(cell, (int, float)) for cell in row.values())
    return {"vector": list(row.values())} if is_vector else row


def _rows(data: Any) -> Iterator[Any]:
    if _tables.is_column(data):
        return _column_rows(data)
    if (rows := _tables.table_rows(data)) is not None:
        return (with_plain_columns(row, unpacks=True) for row in rows)
    if isinstance(data, (Upsert, Mapping)):
        return iter([data])
    if _is_matrix(data):
        return ({"vector": row} for row in _array(data))
    if isinstance(data, (str, bytes)) or not isinstance(data, Iterable):
        advice = "; give the result of its collect()" if hasattr(data, "collect") else ""
        raise _values.refused(
            f"{_values.shown(data)} is not a table or a list of records{advice}", "data"
        )
    return _items(data)


def _column_rows(column: Any) -> Iterator[Any]:
    """The rows of one column of records, texts or vectors, with its index if it has one."""
    values = _tables.column_values(column, "data")
    indexes = _tables.table_rows(column.to_frame().iloc[:, :0]) if hasattr(column, "iloc") else None
    for value in values:
        index = next(indexes, {}) if indexes else {}
        if isinstance(value, Mapping):
            yield {**index, **value}
        else:
            yield {**index, "text" if isinstance(value, str) else "vector": value}


def _items(items: Iterable[Any]) -> Iterator[Any]:
    """The rows of an iterable, whose items are records, vectors, or parts of a table."""
    for item in items:
        if isinstance(item, (Mapping, Upsert)):
            yield item
        elif _is_matrix(item) or hasattr(item, "columns"):
            yield from _rows(item)
        elif isinstance(item, (list, tuple)) or len(getattr(item, "shape", ())) == 1:
            yield {"vector": item}
        else:
            yield item


def _is_matrix(data: Any) -> bool:
    return len(getattr(data, "shape", ())) == 2 and not hasattr(data, "columns")


def _array(values: Any) -> Any:
    """A tensor of PyTorch as an array, a sparse matrix as dense rows; others as they are."""
    if hasattr(values, "tocsr"):
        matrix = values.tocsr()
        parts = (matrix[at : at + _DENSE_ROWS] for at in range(0, matrix.shape[0], _DENSE_ROWS))
        return (row for part in parts for row in part.toarray())
    if hasattr(values, "detach"):
        tensor = values.detach().cpu()
        # NumPy has no bfloat16.
        return (tensor.float() if "float" in str(tensor.dtype) else tensor).numpy()
    return values
