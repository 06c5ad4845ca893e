"""The rows of the tables of pandas, Polars, Arrow and Hugging Face.

Rows come as they are needed, so that a large table is never converted as a whole. The libraries
are known by what their objects can do; pyarrow is imported only for data that is Arrow's.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from . import _values
from ._columns import values_of
from ._warn import warn
from .errors import InvalidValueError

#: Rows of a table that are converted at once.
PART = 1_000
#: What Arrow calls a level of an index of pandas that has no name.
_NAMELESS = re.compile(r"__index_level_\d+__")

Row = dict[Any, Any]


def is_column(data: Any) -> bool:
    """Whether it is a Series of pandas or Polars, or an array of Arrow."""
    if hasattr(data, "to_pylist"):
        return hasattr(data, "type")
    return hasattr(data, "to_frame") and (hasattr(data, "iloc") or hasattr(data, "struct"))


def column_values(column: Any, name: str) -> Iterator[Any]:
    """The values of what is_column() accepts."""
    by_position = getattr(column, "iloc", column)
    for start in range(0, len(column), PART):
        yield from values_of(by_position[start : start + PART], name)


def table_rows(data: Any, index: bool = True) -> Iterator[Row] | None:
    """The rows of a table, or None when it is no table.

    ``index`` says whether the named levels of an index of pandas are columns too.
    """
    if is_column(data):
        return None
    if hasattr(data, "iloc") and hasattr(data, "columns"):
        return _pandas_rows(data, index)
    if hasattr(data, "iter_slices"):
        return (row for part in data.iter_slices(PART) for row in _polars_rows(part))
    if hasattr(data, "with_format") and hasattr(data, "shape"):
        return _dataset_rows(data)
    if hasattr(data, "schema_arrow"):
        rows = data.metadata.num_rows
        return _arrow_rows(data.schema_arrow, data.iter_batches(PART), rows, index)
    if hasattr(data, "to_pylist") and hasattr(data, "schema"):
        is_table = hasattr(data, "to_batches")
        parts = data.to_batches() if is_table else [data]
        return _arrow_rows(data.schema, parts, data.num_rows, index)
    if hasattr(data, "to_batches"):
        schema = getattr(data, "projected_schema", None) or data.schema
        return _arrow_rows(schema, data.to_batches(), None, index)
    if hasattr(data, "__arrow_c_stream__"):
        import pyarrow

        reader = pyarrow.RecordBatchReader.from_stream(data)
        return _arrow_rows(reader.schema, reader, None, index)
    return None


def _zipped(names: Sequence[Any], columns: Iterable[Iterable[Any]], rows: int) -> Iterator[Row]:
    if len(set(names)) < len(names):
        twice = next(name for name in names if names.count(name) > 1)
        raise _values.refused(f"two columns are named {twice!r}: rename one of them", "data")
    if not names:
        return ({} for _ in range(rows))
    return (dict(zip(names, row, strict=True)) for row in zip(*columns, strict=True))


def _polars_rows(part: Any) -> Iterator[Row]:
    columns = [values_of(column, column.name) for column in part.get_columns()]
    return _zipped(part.columns, columns, len(part))


def _pandas_rows(table: Any, index: bool) -> Iterator[Row]:
    columns = list(table.items())
    if index:
        columns = _levels(table) + columns
    values = [column_values(column, str(name)) for name, column in columns]
    return _zipped([name for name, _ in columns], values, len(table))


def _levels(table: Any) -> list[tuple[Any, Any]]:
    """The levels of the index that are data: those with a name that no column has."""
    levels = []
    for number, name in enumerate(table.index.names):
        level = table.index.get_level_values(number)
        if name is None:
            if len(level) and level.dtype.kind not in "iu":
                _warn_of_nameless_index()
        elif name not in table.columns:
            try:
                _values.metadata_of({"": values_of(level[:1].to_series(), str(name))})
                levels.append((name, level.to_series()))
            except InvalidValueError:
                warn(f"the index {name} is left out: metadata cannot hold {level[0]!r}")
    return levels


def _warn_of_nameless_index() -> None:
    warn("the index has no name and is left out; to keep it name it, as in frame.rename_axis('id')")


def _dataset_rows(dataset: Any) -> Iterator[Row]:
    if isinstance(dataset, Mapping):
        splits = ", ".join(map(str, dataset))
        raise _values.refused(f"the data set has splits; give one of them: {splits}", "data")
    if dataset.format["type"] == "custom":
        # Another format would replace the transform of the caller.
        return (row for row in dataset)
    shown = None if dataset.format["output_all_columns"] else dataset.format["columns"]
    parts = dataset.with_format("arrow", columns=shown).iter(PART)
    return (row for part in parts for row in _arrow_rows(part.schema, [part], None, False))


def _arrow_rows(schema: Any, parts: Iterable[Any], rows: int | None, index: bool) -> Iterator[Row]:
    kept = [i for i, name in enumerate(schema.names) if not _NAMELESS.fullmatch(name)]
    if any(_NAMELESS.fullmatch(field.name) and "int" not in str(field.type) for field in schema):
        _warn_of_nameless_index()
    ranges = _ranges(schema, rows) if index else {}
    names = [schema.names[i] for i in kept]
    done = 0
    for part in parts:
        columns: list[Iterable[Any]] = [
            numbers[done : done + part.num_rows] for numbers in ranges.values()
        ]
        columns += [column_values(part.column(i), schema.names[i]) for i in kept]
        yield from _zipped([*ranges, *names], columns, part.num_rows)
        done += part.num_rows


def _ranges(schema: Any, rows: int | None) -> dict[str, range]:
    """A named index of evenly spaced integers, which pandas keeps in the schema alone."""
    for level in (schema.pandas_metadata or {}).get("index_columns", ()):
        if isinstance(level, dict) and level.get("name") not in (None, *schema.names):
            numbers = range(level["start"], level["stop"], level["step"])
            if len(numbers) == rows:
                return {str(level["name"]): numbers}
            # A part of a table has the schema of the whole, and does not know its position.
            warn(
                f"the index {level['name']} is left out: its values are known for the whole table"
                " only. Give the table or the ParquetFile itself, not its batches"
            )
    return {}
