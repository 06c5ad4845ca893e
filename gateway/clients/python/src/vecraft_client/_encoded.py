"""Vectors and metadata that other systems have written as text, read as ``vecraft import`` does."""

from __future__ import annotations

import json
import re
import struct
from binascii import a2b_base64
from collections.abc import Callable, Mapping
from typing import Any

_BRACKETS = ("[]", "{}", "()")
_BASE64 = re.compile(r"(?=[0-9eE+]*[^0-9eE+])[A-Za-z0-9+/]{10,}={0,2}")
_OBJECT = re.compile(r"\s*\{\s*[\"']")
_TEXTS = ("metadata", "payload", "$meta")
#: A longer text and its fields together could exceed the 1 MiB that a server takes.
_TEXT_BYTES_MAX = 400_000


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
    return numbers if is_vector else None


def is_object(value: Any) -> bool:
    """Whether a value is a text that begins as an object of JSON does."""
    return isinstance(value, str) and _OBJECT.match(value) is not None


def with_unpacked(row: Mapping[Any, Any], warn: Callable[[str], None]) -> Mapping[Any, Any]:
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
    given = outer.pop("metadata", None)
    if isinstance(given, Mapping):
        metadata = dict(given)
    else:
        metadata = {"metadata": given} if isinstance(given, str) else {}
    for name in texts:
        for field, value in _parsed(row[name], name, warn).items():
            holder = metadata if field in metadata or field in ("id", "vector") else outer
            if holder.get(field) is None:
                holder.pop(field, None)
                metadata[field] = value
            elif not isinstance(holder[field], type(value)) or holder[field] != value:
                warn(
                    f"field {field} has another value in {name}, which is not unpacked;"
                    " rename one of them"
                )
    return {**outer, "metadata": metadata}


def _parsed(text: str, name: str, warn: Callable[[str], None]) -> dict[str, Any]:
    if len(text.encode(errors="replace")) > _TEXT_BYTES_MAX:
        reason = f"it has more than {_TEXT_BYTES_MAX} bytes; give it as a dictionary"
    else:
        try:
            return dict(json.loads(text))
        except ValueError:
            reason = "it is not JSON; write it with json.dumps"
    warn(f"field {name} is not unpacked, because {reason}")
    return {}
