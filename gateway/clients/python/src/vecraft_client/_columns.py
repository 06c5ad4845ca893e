"""The values of a column of Arrow, Polars or pandas, in the forms that ``vecraft import`` stores.

The type of the column decides, because the libraries lose it when they make values of Python: a
32-bit 0.7 becomes 0.699999988, a map a list of pairs, and nanoseconds are cut off.
"""

from __future__ import annotations

import re
from array import array
from binascii import b2a_base64
from collections.abc import Callable, Iterable
from datetime import date, timedelta
from decimal import Decimal
from itertools import islice
from typing import Any

from . import _values
from ._fields import VECTORS
from ._values import Float32
from ._warn import warn

_NANOSECONDS = {"s": 10**9, "ms": 10**6, "us": 10**3, "ns": 1}
_DAY_NS = 86_400 * 10**9
_EPOCH = date(1970, 1, 1)
_ARROW_LISTS = ("list", "large_list", "fixed_size_list", "list_view", "large_list_view")
_ARROW_FLOATS = ("halffloat", "float", "double")
_BYTE_LISTS = re.compile(r"\w*(list|array)\w*[<(](\w+: )?uint8")
_POLARS_FLOATS = ("Float16", "Float32")


def values_of(column: Any, name: str) -> list[Any]:
    """The values of a column of any of the libraries."""
    if name.lower() in VECTORS and _holds_byte_lists(column):
        warn(
            f"each byte in column {name} becomes a dimension. If they are packed floats or bits,"
            " as Milvus writes them, convert them to lists of floats first"
        )
    try:
        if hasattr(column, "iloc"):
            return _pandas(column, name)
        return _arrow(column, name) if hasattr(column, "to_pylist") else _polars(column, name)
    except OverflowError:
        raise _values.refused(
            f"column {name} has a time outside of the years 1 to 9999", name
        ) from None


def _holds_byte_lists(column: Any) -> bool:
    kind = str(column.type if hasattr(column, "to_pylist") else column.dtype).lower()
    if kind == "object" and hasattr(column, "iloc"):
        return str(getattr(next(filter(_values.is_given, column), None), "dtype", "")) == "uint8"
    return _BYTE_LISTS.match(kind) is not None


def _unknown(kind: Any, name: str) -> Exception:
    return _values.refused(
        f"column {name} has values of type {kind}, which metadata cannot hold; convert them to"
        " texts or numbers, or drop the column",
        name,
    )


# --- single values ------------------------------------------------------------------------------


def _each(convert: Callable[[Any], Any], values: Iterable[Any]) -> list[Any]:
    return [None if value is None else convert(value) for value in values]


def _clock(nanoseconds: int) -> str:
    seconds, fraction = divmod(nanoseconds, 10**9)
    digits = f"{fraction:09}"
    while digits.endswith("000"):
        digits = digits[:-3]
    text = f"{seconds // 3_600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}"
    return f"{text}.{digits}" if digits else text


def _clocks(counts: Iterable[int | None], unit: str) -> list[Any]:
    return _each(lambda count: _clock(count * _NANOSECONDS[unit]), counts)


def _instants(counts: Iterable[int | None], unit: str) -> list[Any]:
    def instant(count: int) -> str:
        days, rest = divmod(count * _NANOSECONDS[unit], _DAY_NS)
        return f"{_EPOCH + timedelta(days)}T{_clock(rest)}Z"

    return _each(instant, counts)


def _plain(value: Any) -> Any:
    """Bytes as text, and a decimal without a fraction as an integer, which can be an id."""
    if isinstance(value, bytes):
        try:
            return value.decode()
        except UnicodeDecodeError:
            return b2a_base64(value, newline=False).decode()
    if isinstance(value, Decimal) and value.as_tuple().exponent == 0:
        return int(value)
    return value


def _object(entries: list[dict[str, Any]]) -> dict[Any, Any]:
    """A map of its entries, each of which has a key and a value."""
    pairs = (tuple(entry.values()) for entry in entries)
    return {key.isoformat() if isinstance(key, date) else _key(key): value for key, value in pairs}


def _key(key: Any) -> Any:
    if isinstance(key, Float32):
        return key.shortest()
    return key if isinstance(key, (int, float)) else str(key)


def _structs(fields: dict[str, list[Any]], missing: list[bool]) -> list[Any]:
    return [
        None if absent else {field: values[row] for field, values in fields.items()}
        for row, absent in enumerate(missing)
    ]


def _lists(items: list[Any], lengths: list[int | None]) -> list[Any]:
    rest = iter(items)
    return _each(lambda length: list(islice(rest, length)), lengths)


# --- libraries ----------------------------------------------------------------------------------


def _arrow(column: Any, name: str) -> list[Any]:
    import pyarrow

    if hasattr(column, "chunks"):
        return [value for chunk in column.chunks for value in _arrow(chunk, name)]
    kind, types = column.type, pyarrow.types
    extension = getattr(kind, "extension_name", None)
    if extension == "pandas.period" or types.is_interval(kind):
        raise _unknown(kind, name)
    if extension not in (None, "arrow.uuid"):
        return _arrow(column.storage, name)
    if types.is_dictionary(kind):
        return _arrow(column.dictionary_decode(), name)
    if types.is_float32(kind) or types.is_float16(kind):
        return _each(Float32, column.to_pylist())
    if types.is_timestamp(kind) or types.is_time(kind) or types.is_duration(kind):
        counts: list[Any] = column.view(f"int{kind.bit_width}").to_pylist()
        if types.is_duration(kind):
            return counts
        return (_clocks if types.is_time(kind) else _instants)(counts, kind.unit)
    if types.is_struct(kind):
        children = zip(kind, column.flatten(), strict=True)
        fields = {field.name: _arrow(child, name) for field, child in children}
        return _structs(fields, column.is_null().to_pylist())
    if types.is_map(kind):
        if types.is_nested(kind.key_type):
            raise _unknown(kind, name)
        return _each(_object, _arrow(column.view(pyarrow.list_(kind.field(0))), name))
    if str(kind).partition("<")[0] in _ARROW_LISTS:
        return _arrow_lists(column, name)
    return _each(_plain, column.to_pylist())


def _arrow_lists(column: Any, name: str) -> list[Any]:
    import pyarrow.compute

    if str(column.type.value_type) in _ARROW_FLOATS:
        try:
            # Vectors are much faster as arrays.
            return list(column.to_numpy(zero_copy_only=False))
        except ImportError, NotImplementedError:
            pass
    lengths = pyarrow.compute.list_value_length(column).to_pylist()
    return _lists(_arrow(column.flatten(), name), lengths)


def _polars(column: Any, name: str) -> list[Any]:
    kind = type(column.dtype).__name__
    if kind == "Extension":
        if column.dtype.ext_name() == "pandas.period":
            raise _unknown(column.dtype, name)
        return _polars(column.ext.storage(), name)
    if kind in _POLARS_FLOATS:
        return _each(Float32, column.to_list())
    if kind == "Datetime":
        return _instants(column.to_physical().to_list(), column.dtype.time_unit)
    if kind == "Time":
        return _clocks(column.to_physical().to_list(), "ns")
    if kind == "Duration":
        return list(column.to_physical().to_list())
    if kind == "Struct":
        fields = {
            field: _polars(column.struct.field(field), name) for field in column.struct.fields
        }
        return _structs(fields, column.is_null().to_list())
    if kind == "Map":
        return _each(_object, _polars(column.map.entries(), name))
    if kind in ("List", "Array"):
        return _polars_lists(column.arr.to_list() if kind == "Array" else column, name)
    return _each(_plain, column.to_list())


def _polars_lists(column: Any, name: str) -> list[Any]:
    inner = type(column.dtype.inner).__name__
    if inner == "Float64":
        return list(column.to_list())
    if inner in _POLARS_FLOATS:
        return _each(_floats, column.to_list())
    lengths = column.list.len()
    # Polars explodes an empty list to a null.
    return _lists(_polars(column.filter(lengths > 0).explode(), name), lengths.to_list())


def _floats(numbers: list[Any]) -> Any:
    try:
        return array("f", numbers)
    except TypeError:
        return _each(Float32, numbers)


def _pandas(column: Any, name: str) -> list[Any]:
    dtype = column.dtype
    if hasattr(dtype, "pyarrow_dtype"):
        return _arrow(column.array.__arrow_array__(), name)
    if hasattr(dtype, "categories"):
        column = column.cat.remove_unused_categories()
        categories = _pandas(column.cat.categories.to_series(), name)
        return [None if code < 0 else categories[code] for code in column.cat.codes.tolist()]
    if dtype.kind in "mM":
        values, convert = column.array.asi8.tolist(), None
    elif dtype.kind == "f" and getattr(dtype, "itemsize", 8) < 8:
        values, convert = column.tolist(), Float32
    else:
        return _each(_plain, column.tolist())
    present = [None if gap else v for v, gap in zip(values, column.isna().tolist(), strict=True)]
    if dtype.kind == "M":
        return _instants(present, getattr(column.dt, "unit", "ns"))
    return _each(convert, present) if convert else present
