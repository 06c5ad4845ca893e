"""Vectors and metadata that other systems have written as text, read as ``vecraft import`` does."""

from __future__ import annotations

import json
import re
import struct
from binascii import a2b_base64
from collections.abc import Callable, Mapping
from datetime import date
from typing import Any

from . import _values
from .errors import InvalidValueError

_BRACKETS = ("[]", "{}", "()")
_BASE64 = re.compile(r"(?=[0-9eE+]*[^0-9eE+])[A-Za-z0-9+/]{10,}={0,2}")
_OBJECT = re.compile(r"\s*\{\s*[\"']")
_TIME = re.compile(
    r"(\d{4}-\d\d-\d\d)([T ]([01]\d|2[0-3])(:[0-5]\d){1,2}(\.\d{1,9})?"
    r"(Z|[+-](0\d|1[0-4])(:?[0-5]\d)?)?)?"
)
_TEXTS = ("metadata", "payload", "$meta")
#: With its fields, a text must leave the metadata below the 1 MiB that a server takes.
_BYTES_MAX = 1_000_000
_LEVELS_MAX = 32
#: With fewer floats, random digits would too often look like 16-bit floats.
_HALVES_MIN = 24
_STEP = re.compile(r"(?<!\\)\.")


def array_of(text: str) -> list[float] | None:
    """The numbers of a text such as ``[0.1, 0.2]``; None for other texts."""
    text = text.strip()
    if text[:1] + text[-1:] not in _BRACKETS:
        return None
    try:
        return [float(number) for number in text[1:-1].split("," if "," in text else None)] or None
    except ValueError:
        return None


def floats_in(packed: bytes) -> list[float]:
    return list(struct.unpack(f"<{len(packed) // 4}f", packed))


def vector_of(text: str) -> list[float] | None:
    """The numbers of a text that has them in brackets, or as base64 of 32-bit floats."""
    if len(text) % 4 or not _BASE64.fullmatch(text):
        return array_of(text)
    packed = a2b_base64(text)
    if len(packed) % 4:
        return None
    numbers = floats_in(packed)
    # Words, and floats of another width, give huge or mostly tiny numbers.
    tiny = sum(0 < abs(number) < 1e-6 for number in numbers)
    is_vector = all(abs(number) < 1e5 for number in numbers) and 2 * tiny < len(numbers)
    return numbers if is_vector and not _are_pairs_of_halves(packed) else None


def _are_pairs_of_halves(packed: bytes) -> bool:
    """Whether each float is two of 16 bits, whose exponents are then close.

    The lower half of a 32-bit float is random, or the same in many floats if they are quantized.
    """
    pairs = [
        (low, high) for low, high in struct.iter_unpack("<HH", packed) if low or high << 1 & 0xFFFF
    ]
    distance = sum(abs((low >> 10 & 31) - (high >> 10 & 31)) for low, high in pairs)
    return (
        len(pairs) >= _HALVES_MIN
        and 2 * distance < 5 * len(pairs)
        and len({low for low, _ in pairs}) > _HALVES_MIN // 2
    )


def keys_of(path: str) -> list[str]:
    """The keys of a path such as ``author.name``, in which a backslash escapes a dot."""
    return [key.replace("\\.", ".") for key in _STEP.split(path)]


def is_object(value: Any) -> bool:
    """Whether a value is a text that begins as an object of JSON does."""
    return isinstance(value, str) and _OBJECT.match(value) is not None


def with_unpacked(
    row: Mapping[Any, Any], schema: Callable[[], Mapping[str, str]], warn: Callable[[str], None]
) -> Mapping[Any, Any]:
    """The row with the fields of its JSON text in ``metadata``. The text stays as a field too."""
    texts = [name for name, value in row.items() if is_object(value)]
    for name in texts:
        if name not in _TEXTS and str(name).lower() not in ("id", "text"):
            warn(
                f"field {name} holds JSON as text, whose fields no filter finds;"
                " name it metadata to have it unpacked"
            )
    if not (texts := [name for name in texts if name in _TEXTS]):
        return row
    outer = dict(row)
    metadata = metadata_in(row)
    outer.pop("metadata", None)
    for name in texts:
        values = (*outer.values(), *metadata.values(), row[name])
        if sum(len(v.encode(errors="replace")) for v in values if isinstance(v, str)) > _BYTES_MAX:
            warn(
                f"field {name} is not unpacked, because the record would have more than"
                f" {_BYTES_MAX} bytes; give it as a dictionary"
            )
            continue
        for field, value in _parsed(row[name], name, warn).items():
            holder = metadata if field in metadata or field in ("id", "vector") else outer
            if not _fits(field, value, schema()):
                warn(
                    f"field {field} of {name} is not unpacked, because the collection would refuse"
                    " its value"
                )
            elif holder.get(field) is None:
                holder.pop(field, None)
                metadata[field] = value
            elif not isinstance(holder[field], type(value)) or holder[field] != value:
                warn(
                    f"field {field} has another value in {name}, which is not unpacked;"
                    " rename one of them"
                )
    return {**outer, "metadata": metadata}


def metadata_in(row: Mapping[Any, Any]) -> dict[Any, Any]:
    """A copy of the row's ``metadata``. A value that is no dictionary becomes a field of it."""
    given = row.get("metadata")
    if isinstance(given, Mapping):
        return dict(given)
    return {"metadata": given} if _values.is_given(given) else {}


def _parsed(text: str, name: str, warn: Callable[[str], None]) -> dict[str, Any]:
    try:
        return dict(json.loads(text))
    except ValueError, RecursionError:
        warn(f"field {name} is not unpacked, because it is not JSON; write it with json.dumps")
        return {}


def _fits(field: str, value: Any, schema: Mapping[str, str]) -> bool:
    """Whether a record may have the field."""
    try:
        plain = _values.metadata_of({field: value})
    except InvalidValueError:
        return False
    return (
        _levels(plain) <= _LEVELS_MAX
        and (field != "text" or value is None or isinstance(value, str))
        and all(_has_type(plain, keys_of(path), kind) for path, kind in schema.items())
    )


def _levels(value: Any) -> int:
    if not isinstance(value, (dict, list)):
        return 0
    return 1 + max(map(_levels, value.values() if isinstance(value, dict) else value), default=0)


def _has_type(value: Any, keys: list[str], kind: str) -> bool:
    """Whether the values at a path, which may lead through lists, have a declared type."""
    items = value if isinstance(value, list) else [value]
    if keys:
        inner = (item.get(keys[0]) for item in items if isinstance(item, dict))
        return all(_has_type(item, keys[1:], kind) for item in inner)
    return all(item is None or _is_of(item, kind) for item in items)


def _is_of(value: Any, kind: str) -> bool:
    if isinstance(value, bool):
        return kind == "bool"
    if isinstance(value, (int, float)):
        return kind == "float" or (kind == "integer" and value % 1 == 0 and abs(value) < 2**63)
    return isinstance(value, str) and (
        kind == "keyword" or (kind == "datetime" and _is_time(value))
    )


def _is_time(text: str) -> bool:
    """Only the server knows all forms of times, so those of RFC 3339 and of dates count here."""
    if not (found := _TIME.fullmatch(text)):
        return False
    try:
        date.fromisoformat(found[1])
    except ValueError:
        return False
    return True
