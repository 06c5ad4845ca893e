"""Random Arrow tables of all types, with the metadata that each row is to become."""

from __future__ import annotations

import base64
import datetime
import decimal
import random
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import numpy as np
import pyarrow as pa

#: A value for Arrow, and what a read returns for it.
Cell = tuple[Any, Any]

DIGITS = {"s": 0, "ms": 3, "us": 6, "ns": 9}
TEXTS = ["", "a", "Zürich", "東京", "🙂", "00123", 'it\'s "so"\\', "a\r\nb", "null", " "]


@dataclass(frozen=True)
class Kind:
    type: pa.DataType
    draw: Callable[[random.Random], Cell]

    def cell(self, rng: random.Random) -> Cell:
        return (None, None) if rng.random() < 0.15 else self.draw(rng)


def same(kind: pa.DataType, draw: Callable[[random.Random], Any]) -> Kind:
    return Kind(kind, lambda rng: (value := draw(rng), value))


def integer(name: str) -> Kind:
    low, high = int(np.iinfo(name).min), int(np.iinfo(name).max)
    return same(
        pa.type_for_alias(name), lambda rng: rng.choice([low, high, 0, rng.randint(low, high)])
    )


def floating(name: str) -> Kind:
    def draw(rng: random.Random) -> Cell:
        scale = 10.0 ** rng.randint(-3, 3) if name == "float16" else 10.0 ** rng.randint(-30, 30)
        value = np.dtype(name).type(rng.choice([0.7, 3.0, np.nan, rng.uniform(-1, 1) * scale]))
        shown = value if name == "float64" else np.float32(value)
        return float(value), None if np.isnan(value) else float(str(shown))

    return Kind(pa.type_for_alias(name), draw)


def ticks(rng: random.Random, unit: str, low_s: int, high_s: int) -> tuple[int, str]:
    """A count of the unit since 1970, and that time with 0, 3, 6 or 9 decimals."""
    shown = rng.choice([u for u in DIGITS if DIGITS[u] <= DIGITS[unit]])
    count = rng.choice([low_s // 60 * 60, rng.randint(low_s, high_s)]) * 10 ** DIGITS[shown]
    count += rng.randint(1, 999) if shown != "s" else 0
    return count * 10 ** (DIGITS[unit] - DIGITS[shown]), str(np.array(count, f"M8[{shown}]"))


def timestamp(unit: str, zone: str | None) -> Kind:
    def draw(rng: random.Random) -> Cell:
        count, text = ticks(rng, unit, -(2**31), 2**32)
        return count, f"{text}Z"

    return Kind(pa.timestamp(unit, zone), draw)


def time_of_day(unit: str) -> Kind:
    def draw(rng: random.Random) -> Cell:
        count, text = ticks(rng, unit, 37_800, 86_399)
        return count, text.partition("T")[2]

    return Kind(pa.time32(unit) if DIGITS[unit] <= 3 else pa.time64(unit), draw)


def day(rng: random.Random) -> Cell:
    value = datetime.date(1900, 1, 1) + datetime.timedelta(rng.randrange(80_000))
    return value, value


def price(rng: random.Random) -> Cell:
    value = decimal.Decimal(rng.randint(-(10**9) + 1, 10**9 - 1)).scaleb(-2)
    return value, float(value)


def binary(rng: random.Random) -> Cell:
    raw = b"\xff" + rng.randbytes(2)
    return rng.choice([("äb".encode(), "äb"), (raw, base64.b64encode(raw).decode())])


def identifier(rng: random.Random) -> Cell:
    value = uuid.UUID(int=rng.getrandbits(128))
    return value.bytes, str(value)


INTEGERS = [integer(f"{sign}int{bits}") for sign in ("", "u") for bits in (8, 16, 32, 64)]
TEXT = same(pa.string(), lambda rng: rng.choice(TEXTS))
PLAIN = [
    *INTEGERS,
    *(floating(f"float{bits}") for bits in (16, 32, 64)),
    *(timestamp(unit, zone) for unit in DIGITS for zone in (None, "Asia/Kolkata")),
    *(time_of_day(unit) for unit in DIGITS),
    *(same(pa.duration(unit), lambda rng: rng.randint(-(10**9), 10**9)) for unit in DIGITS),
    *(Kind(kind, binary) for kind in (pa.binary(), pa.large_binary(), pa.binary(3))),
    TEXT,
    Kind(pa.large_string(), TEXT.draw),
    same(pa.bool_(), lambda rng: rng.random() < 0.5),
    Kind(pa.date32(), day),
    Kind(pa.date64(), day),
    Kind(pa.decimal128(9, 2), price),
    Kind(pa.decimal256(50, 2), price),
    same(pa.decimal128(38, 0), lambda rng: rng.randint(-(10**37), 10**37)),
]
#: Kinds of which pyarrow makes whole columns only, or Parquet holds none in other kinds.
COLUMNS = [
    Kind(pa.dictionary(pa.int8(), pa.string()), TEXT.draw),
    Kind(pa.string_view(), TEXT.draw),
    Kind(pa.uuid(), identifier),
    same(pa.null(), lambda rng: None),
]


def list_of(item: Kind, make: Callable[[pa.DataType], pa.DataType] = pa.list_) -> Kind:
    def draw(rng: random.Random) -> Cell:
        cells = [item.cell(rng) for _ in range(rng.randrange(4))]
        return [given for given, _ in cells], [stored for _, stored in cells]

    return Kind(make(item.type), draw)


def struct_of(*fields: Kind) -> Kind:
    def draw(rng: random.Random) -> Cell:
        cells = {f"f{i}": field.cell(rng) for i, field in enumerate(fields)}
        return {n: cell[0] for n, cell in cells.items()}, {n: cell[1] for n, cell in cells.items()}

    return Kind(pa.struct({f"f{i}": field.type for i, field in enumerate(fields)}), draw)


def map_of(key: Kind, value: Kind) -> Kind:
    def draw(rng: random.Random) -> Cell:
        cells = {key.draw(rng)[0]: value.cell(rng) for _ in range(rng.randrange(4))}
        return [(k, c[0]) for k, c in cells.items()], {str(k): c[1] for k, c in cells.items()}

    return Kind(pa.map_(key.type, value.type), draw)


def nested(rng: random.Random, inner: Kind, depth: int) -> Kind:
    """The kind within so many lists, structs and maps."""
    for _ in range(depth):
        inner = rng.choice(
            [
                list_of(inner),
                list_of(inner, pa.large_list),
                struct_of(rng.choice(PLAIN), inner),
                struct_of(inner),
                map_of(rng.choice([TEXT, *INTEGERS]), inner),
            ]
        )
    return inner


@dataclass(frozen=True)
class Sample:
    table: pa.Table
    #: By id: the vector and the metadata.
    records: dict[str, tuple[list[float], dict[str, Any]]]


def random_sample(rng: random.Random, rows: int) -> Sample:
    """Every kind as a column and within others; the ids and the vectors vary in name and type."""
    kinds = [*PLAIN, *COLUMNS, *(nested(rng, kind, rng.randint(1, 3)) for kind in PLAIN * 2)]
    rng.shuffle(kinds)
    # Numbered names would be taken for the dimensions of a vector.
    names = [f"c{i}_" for i in range(len(kinds))]
    cells = [[kind.cell(rng) for _ in range(rows)] for kind in kinds]
    columns = {
        name: pa.array([given for given, _ in column], kind.type)
        for name, kind, column in zip(names, kinds, cells, strict=True)
    }
    id_type, first = rng.choice([("uint64", 2**63 - 5), ("uint32", 2**31 - 5), ("int16", -5)])
    ids = range(first, first + rows)
    columns[rng.choice(["id", "ID", "Id"])] = pa.array(ids, id_type)
    number = rng.choice(["float16", "float32", "float64", "int8", "uint8", "uint32"])
    largest = {"uint8": 255, "uint32": 4_000_000_000}.get(number, 100)
    vectors = [[float(largest), float(rng.randrange(100))] for _ in ids]
    columns[rng.choice(["vector", "Vector", "Embedding", "emb"])] = pa.array(
        list(np.array(vectors, number)), pa.list_(pa.type_for_alias(number), rng.choice([-1, 2]))
    )
    records = {
        str(id): (vectors[row], {n: column[row][1] for n, column in zip(names, cells, strict=True)})
        for row, id in enumerate(ids)
    }
    return Sample(pa.table(columns), records)
