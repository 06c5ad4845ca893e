"""Columns of JSON values as columns of pandas, Arrow and Polars, with every value unchanged.

The type of a column follows from all its values. The libraries would take it from the first ones,
and round or refuse the others.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from decimal import Decimal
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow

Columns = dict[str, list[Any]]

#: Floats hold every integer up to this one.
_FLOAT_INTEGER_MAX = 2**53
_DECIMAL_DIGITS = 38
_INTEGERS = {
    "int64": range(-(2**63), 2**63),
    "uint64": range(2**64),
    "decimal": range(1 - 10**_DECIMAL_DIGITS, 10**_DECIMAL_DIGITS),
}


@dataclass(frozen=True)
class _List:
    item: _Type


#: The name of a plain type, a list, or the fields of an object.
_Type = str | _List | dict[str, "_Type"]


class _NoCommonTypeError(Exception):
    """No type holds all the values."""


def to_pandas(columns: Columns) -> pandas.DataFrame:
    """A gap makes floats of integers, as usual in pandas, unless that would round one."""
    import pandas

    def column(values: list[Any]) -> Any:
        if not _has_long_integer(values):
            return values
        kind = _number_type(values) if all(v is None or type(v) is int for v in values) else None
        if kind not in ("int64", "uint64"):
            return pandas.Series(values, dtype=object)
        if None in values:
            return pandas.array(values, dtype="Int64" if kind == "int64" else "UInt64")
        return pandas.Series(values, dtype=kind)

    return pandas.DataFrame({name: column(values) for name, values in columns.items()})


def to_arrow(columns: Columns, dimension: int | None) -> pyarrow.Table:
    """``dimension`` is that of the column ``vector``, if that has the vectors of the records."""
    import pyarrow

    def native(kind: _Type) -> Any:
        if isinstance(kind, _List):
            return pyarrow.list_(native(kind.item))
        if isinstance(kind, dict):
            return pyarrow.struct({field: native(inner) for field, inner in kind.items()})
        if kind == "decimal":
            return pyarrow.decimal128(_DECIMAL_DIGITS, 0)
        return pyarrow.type_for_alias(kind)

    def column(name: str, values: list[Any]) -> Any:
        if name == "vector" and dimension:
            return pyarrow.array(values, pyarrow.list_(pyarrow.float32(), dimension))
        kind, fitted = _typed(values)
        return pyarrow.array(fitted, native(kind))

    return pyarrow.table({name: column(name, values) for name, values in columns.items()})


def to_polars(columns: Columns, dimension: int | None) -> polars.DataFrame:
    """``dimension`` is as for to_arrow()."""
    import polars

    plain = {
        "null": polars.Null(),
        "bool": polars.Boolean(),
        "string": polars.String(),
        "float64": polars.Float64(),
        "int64": polars.Int64(),
        "uint64": polars.UInt64(),
        "decimal": polars.Decimal(_DECIMAL_DIGITS, 0),
    }

    def native(kind: _Type) -> polars.DataType:
        if isinstance(kind, _List):
            return polars.List(native(kind.item))
        if isinstance(kind, dict):
            return polars.Struct({field: native(inner) for field, inner in kind.items()})
        return plain[kind]

    def column(name: str, values: list[Any]) -> polars.Series:
        if name == "vector" and dimension:
            return polars.Series(name, values, polars.List(polars.Float64))
        kind, fitted = _typed(values)
        return polars.Series(name, fitted, native(kind))

    return polars.DataFrame({name: column(name, values) for name, values in columns.items()})


def _typed(values: list[Any]) -> tuple[_Type, list[Any]]:
    """The type of a column and its values in that type; JSON where they have no common one."""
    try:
        kind = _type(values)
    except _NoCommonTypeError:
        return "string", [
            v if v is None or isinstance(v, str) else json.dumps(v, ensure_ascii=False)
            for v in values
        ]
    return kind, [_fitted(value, kind) for value in values]


def _type(values: list[Any]) -> _Type:
    present = [value for value in values if value is not None]
    kinds = set(map(type, present))
    if not kinds:
        return "null"
    if kinds == {str} or kinds == {bool}:
        return "string" if str in kinds else "bool"
    if kinds == {list}:
        return _List(_type([item for value in present for item in value]))
    if kinds == {dict}:
        fields: Columns = {}
        for value in present:
            for field, item in value.items():
                fields.setdefault(field, []).append(item)
        return {field: _type(items) for field, items in fields.items()}
    if kinds <= {int, float} and (kind := _number_type(present)):
        return kind
    raise _NoCommonTypeError


def _number_type(values: list[Any]) -> str | None:
    numbers = [value for value in values if value is not None]
    if any(type(number) is float for number in numbers):
        return None if _has_long_integer(numbers) else "float64"
    low, high = min(numbers), max(numbers)
    return next((kind for kind, held in _INTEGERS.items() if low in held and high in held), None)


def _has_long_integer(values: list[Any]) -> bool:
    return any(type(value) is int and abs(value) > _FLOAT_INTEGER_MAX for value in values)


def _fitted(value: Any, kind: _Type) -> Any:
    if value is None:
        return None
    if isinstance(kind, _List):
        return [_fitted(item, kind.item) for item in value]
    if isinstance(kind, dict):
        return {field: _fitted(value.get(field), inner) for field, inner in kind.items()}
    if kind == "decimal":
        return Decimal(value)
    return float(value) if kind == "float64" else value
