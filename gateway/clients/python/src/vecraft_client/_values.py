"""What callers give, as JSON has it.

Values of NumPy, pandas and PyTorch are known by what they can do, so none of them is needed here.
A value that has no place in JSON is an InvalidValueError that names it by its path.
"""

from __future__ import annotations

import json
import math
import operator
import re
import sys
from array import array
from binascii import a2b_base64, b2a_base64
from collections import deque
from collections.abc import Callable, Iterable, KeysView, Mapping, Set, ValuesView
from datetime import UTC, date, datetime, time
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from typing import Any
from uuid import UUID

from .errors import InvalidValueError

ID_BYTES_MAX = 512
NAME_BYTES_MAX = 255
_COLLECTION = re.compile(r'[^\x00-\x1f\x7f-\x9f./\\:*?"<>|]+')
_REQUEST_ID = re.compile(r"[A-Za-z0-9._:-]{1,128}")
_LISTS = (list, tuple, Set, KeysView, ValuesView, deque, range)
_SHOWN_CHARS = 60
_INTEGER_MAX = 10**300
_EXPONENT_BYTE = 3 if sys.byteorder == "little" else 0
_ENCODER = json.JSONEncoder(allow_nan=False, ensure_ascii=False, separators=(",", ":"))


def shown(value: Any) -> str:
    """A value as a message quotes it."""
    text = repr(value)
    return text if len(text) <= _SHOWN_CHARS else text[:_SHOWN_CHARS] + "..."


def refused(message: str, field: str) -> InvalidValueError:
    return InvalidValueError(message, code="invalid_argument", field=field)


def encode(value: Any) -> bytes:
    """Compact JSON of a value that holds nothing but what JSON has."""
    return _ENCODER.encode(value).encode()


# --- metadata and filters -----------------------------------------------------------------------


def is_missing(value: Any) -> bool:
    """Whether a value stands for none: NaN, NaT and NA."""
    if type(value).__name__ == "NAType":
        return True
    try:
        return bool(value != value)
    except TypeError, ValueError, ArithmeticError:
        return False


def rfc3339(value: datetime) -> str:
    """A time as RFC 3339 text. One without a zone is of UTC, as everywhere in Vecraft's data."""
    if value.tzinfo is None:
        value = value.replace(tzinfo=UTC)
    offset = value.utcoffset()
    if offset is not None and offset.total_seconds() % 60:
        # Offsets of local mean time have seconds, which RFC 3339 cannot write.
        value = value.astimezone(UTC)
    text = value.isoformat()
    return text[:-6] + "Z" if text.endswith("+00:00") else text


class Float32(float):
    """A number that was a 32-bit float."""

    __slots__ = ()

    def shortest(self) -> float:
        """The number with the fewest digits that is the same 32-bit float: 0.7, not 0.69999999."""
        for digits in (6, 7, 8):
            number = float(f"{self:.{digits}g}")
            if array("f", [number])[0] == self:
                return number
        return float(f"{self:.9g}")


class _Converter:
    """Turns a value into what JSON has; ``time_value`` says how a time is written."""

    def __init__(self, time_value: Callable[[str], Any]) -> None:
        self._time_value = time_value

    def convert(self, value: Any, field: str) -> Any:
        kind = type(value)
        if kind is str:
            return text_of(value, field)
        if value is None or kind is bool:
            return value
        if kind is int:
            if not -_INTEGER_MAX <= value <= _INTEGER_MAX:
                raise refused("the integer has more than 300 digits", field)
            return value
        if kind is float:
            return self._float(value, field)
        if kind is Float32:
            return self._float(value.shortest(), field)
        if kind is array and value.typecode == "f":
            return self.convert(list(map(Float32, value)), field)
        if isinstance(value, Mapping):
            return self._mapping(value, field)
        if isinstance(value, _LISTS):
            items = sorted(value, key=repr) if isinstance(value, Set) else value
            return [self.convert(item, f"{field}[{i}]") for i, item in enumerate(items)]
        return self._other(value, field)

    def _float(self, value: float, field: str) -> float | None:
        if math.isinf(value):
            raise refused(f"{value} is not a number that JSON has", field)
        return None if math.isnan(value) else value

    def _mapping(self, value: Mapping[Any, Any], field: str) -> dict[str, Any]:
        result: dict[str, Any] = {}
        for key, item in value.items():
            name = key if type(key) is str else _key(key, field)
            if name in result:
                raise refused(f"key {shown(name)} appears more than once", field)
            result[name] = self.convert(item, f"{field}.{name}")
        return result

    def _other(self, value: Any, field: str) -> Any:
        if isinstance(value, Enum):
            return self.convert(value.value, field)
        if not _size(value) and is_missing(value):
            return None
        if isinstance(value, datetime):
            return self._time_value(rfc3339(value))
        if isinstance(value, date):
            return self._time_value(f"{value.isoformat()}T00:00:00Z")
        if isinstance(value, (time, UUID)):
            return str(value)
        if isinstance(value, Decimal):
            return _decimal(value, field)
        if isinstance(value, str):
            return text_of(value, field)
        if isinstance(value, (int, float)):
            return self.convert(int(value) if isinstance(value, int) else float(value), field)
        if getattr(getattr(value, "dtype", None), "kind", "") == "M" and not _size(value):
            return self.convert(value.astype("datetime64[us]").item(), field)
        if _size(value) and hasattr(value, "tolist"):
            # Not tolist(): it makes plain integers of times.
            return [self.convert(item, f"{field}[{i}]") for i, item in enumerate(value)]
        if callable(getattr(value, "item", None)):
            plain = value.item()
            if str(getattr(value, "dtype", "")).endswith(("float16", "float32")):
                plain = Float32(plain)
            if isinstance(plain, (bool, int, float, str)):
                return self.convert(plain, field)
        raise refused(
            f"{shown(value)} is of type {type(value).__name__}, which JSON does not have;"
            " use text, a number, boolean, time, list or dictionary",
            field,
        )


_METADATA = _Converter(lambda text: text)
_FILTER = _Converter(lambda text: {"$datetime": text})


def _nested(converter: _Converter, value: Mapping[str, Any], field: str) -> dict[str, Any]:
    if not isinstance(value, Mapping):
        raise refused(f"{shown(value)} is not a dictionary", field)
    try:
        result: dict[str, Any] = converter.convert(value, field)
    except RecursionError:
        raise refused("the value is nested too deeply, or contains itself", field) from None
    return result


def is_given(value: Any) -> bool:
    """Whether a cell has a value. An array has one, whatever is in it."""
    return value is not None and (hasattr(value, "__len__") or not is_missing(value))


def metadata_of(value: Mapping[str, Any] | None, field: str = "metadata") -> dict[str, Any]:
    """Metadata as JSON has it. NaN, NaT and NA are null; a time is RFC 3339 text."""
    return {} if value is None else _nested(_METADATA, value, field)


def json_of(value: Any, field: str) -> Any:
    """Any value as JSON has it."""
    try:
        return _METADATA.convert(value, field)
    except RecursionError:
        raise refused("the value is nested too deeply, or contains itself", field) from None


def filter_of(value: Mapping[str, Any] | str, field: str = "filters") -> dict[str, Any] | str:
    """A filter as the API takes it; a time compares as one."""
    return text_of(value, field) if isinstance(value, str) else _nested(_FILTER, value, field)


def text_of(value: Any, field: str) -> str:
    """A text that can be sent."""
    if not isinstance(value, str):
        raise refused(f"{shown(value)} is not text", field)
    if not value.isascii():
        try:
            value.encode()
        except UnicodeEncodeError as e:
            raise refused(
                f"{shown(value)} is not valid Unicode at character {e.start}", field
            ) from e
    # The characters themselves: str() of an enumeration's member is its name.
    return str.__str__(value)


def _key(key: Any, field: str) -> str:
    """The key of an object; numbers, booleans and None as json.dumps writes them."""
    if isinstance(key, str):
        return text_of(key, field)
    plain = key.item() if callable(getattr(key, "item", None)) else key
    if plain is None or isinstance(plain, (bool, int, float)):
        return json.dumps(plain)
    raise refused(f"key {shown(key)} is not text", field)


def _decimal(value: Decimal, field: str) -> int | float:
    if not value.is_finite():
        raise refused(f"{value} is not a number that JSON has", field)
    if abs(value) < 2**63 and value == value.to_integral_value():
        return int(value)
    number = float(value)
    if not math.isfinite(number) or Decimal(repr(number)) != value:
        raise refused(
            f"{shown(value)} has more digits than a number keeps: use float(...) or str(...) of it",
            field,
        )
    return number


def _size(value: Any) -> int:
    """How many dimensions an array has; 0 for a scalar."""
    return len(getattr(value, "shape", ()))


# --- vectors ------------------------------------------------------------------------------------


def floats_of(vector: Any, field: str = "vector") -> array[float]:
    """The vector as 32-bit floats, which is what Vecraft keeps. One row of a table is a vector."""
    if hasattr(vector, "toarray"):
        vector = vector.toarray()
    if _is_number_array(vector):
        packed = vector.astype("f4").tobytes()
        # Only a number above 1e38, or one that is not finite, has all these bits of its exponent.
        exponents = packed[_EXPONENT_BYTE::4]
        if 0x7F not in exponents and 0xFF not in exponents:
            return array("f", packed)
    values = vector.tolist() if hasattr(vector, "tolist") else vector
    if isinstance(values, (str, bytes, Mapping, Set)) or not isinstance(values, Iterable):
        raise refused(f"{shown(vector)} is not a sequence of numbers", field)
    if not isinstance(values, (list, tuple)):
        values = list(values)
    if values and _is_row(values[0]):
        if len(values) > 1:
            raise refused(f"{len(values)} vectors were given where one is needed", field)
        return floats_of(values[0], field)
    try:
        floats = array("f", values)
    except TypeError, ValueError:
        floats = array("f", [_component(v, f"{field}[{i}]") for i, v in enumerate(values)])
    if not math.isfinite(sum(floats)):
        at = next(i for i, v in enumerate(floats) if not math.isfinite(v))
        raise refused(f"{values[at]} is not a finite 32-bit number", f"{field}[{at}]")
    return floats


def _is_number_array(value: Any) -> bool:
    """Whether it is an array of NumPy with one dimension, and nothing but numbers in it."""
    return (
        hasattr(value, "tobytes")
        and _size(value) == 1
        and getattr(value.dtype, "kind", None) in ("f", "i", "u")
        and not is_masked(value)
    )


def is_masked(value: Any) -> bool:
    """Whether it is a masked array of NumPy, whose bytes have a fill value in place of a gap."""
    return hasattr(value, "fill_value") and hasattr(value, "mask")


def _is_row(value: Any) -> bool:
    return isinstance(value, (list, tuple)) or _size(value) > 0


def _component(value: Any, field: str) -> float:
    try:
        return float(value)
    except TypeError, ValueError:
        raise refused(f"{shown(value)} is not a number", field) from None


@lru_cache(maxsize=64)
def _format(dimension: int) -> str:
    # Nine digits name every 32-bit float, and are written three times as fast as seventeen.
    return "[" + ",".join(["%.9g"] * dimension) + "]"


def vector_json(floats: array[float]) -> bytes:
    """The vector as JSON."""
    return (_format(len(floats)) % tuple(floats)).encode()


def packed_json(floats: array[float]) -> bytes:
    """The vector as base64 of little-endian floats: less than half as long, and faster to make."""
    if sys.byteorder == "big":
        floats = floats[:]
        floats.byteswap()
    return b'"' + b2a_base64(floats, newline=False) + b'"'


def unpacked_json(packed: bytes) -> bytes:
    """What vector_json() makes of the same vector."""
    floats = array("f", a2b_base64(packed))
    if sys.byteorder == "big":
        floats.byteswap()
    return vector_json(floats)


# --- single arguments ---------------------------------------------------------------------------


def whole(value: Any, field: str) -> int:
    """An integer, of Python or NumPy, or as text."""
    if isinstance(value, str) and value.isascii() and value.isdigit():
        return int(value)
    try:
        if not isinstance(value, bool):
            return operator.index(value)
    except TypeError:
        pass
    raise refused(f"{shown(value)} is not an integer", field)


def number(value: Any, field: str) -> float:
    """A finite number, of Python or NumPy."""
    result = _component(value, field)
    if not math.isfinite(result):
        raise refused(f"{result} is not a finite number", field)
    return result


def texts(values: Iterable[str] | str, field: str) -> list[str]:
    """Texts; one alone is taken for a list of it."""
    given = [values] if isinstance(values, str) else values
    return [text_of(value, f"{field}[{i}]") for i, value in enumerate(given)]


def record_id(value: Any, field: str = "id") -> str:
    """An id: text, or an integer or UUID as text."""
    if not isinstance(value, str):
        if isinstance(value, UUID):
            return str(value)
        try:
            # Python counts a boolean among the integers.
            if not isinstance(value, bool):
                return str(operator.index(value))
        except TypeError:
            pass
        raise refused(f"an id is text, an integer or a UUID, not {shown(value)}", field)
    text = text_of(value, field)
    size = len(text) if text.isascii() else len(text.encode())
    if not 1 <= size <= ID_BYTES_MAX:
        raise refused(f"an id has 1 to {ID_BYTES_MAX} bytes of UTF-8, not {size}", field)
    return text


def record_ids(values: Any, field: str = "ids") -> list[str]:
    """Ids; one alone is taken for a list of it, and not for a list of its characters."""
    if isinstance(values, (str, int, UUID)) or not isinstance(values, Iterable):
        return [record_id(values, field)]
    return [record_id(value, f"{field}[{i}]") for i, value in enumerate(values)]


def collection_name(value: Any, field: str = "collection") -> str:
    """The name of a collection; no other text may get into a path."""
    if (
        not isinstance(value, str)
        or not _COLLECTION.fullmatch(value)
        # In the pattern, the range of surrogates would take milliseconds to compile.
        or not (value.isascii() or all(not "\ud800" <= c <= "\udfff" for c in value))
        or len(value.encode()) > NAME_BYTES_MAX
    ):
        raise refused(
            f"{shown(value)} is not a collection name: use 1 to {NAME_BYTES_MAX} bytes of UTF-8"
            ' without control characters and . / \\ : * ? " < > |',
            field,
        )
    return str.__str__(value)


def request_id_of(value: Any) -> str:
    """The id of a request, which is sent as a header."""
    text = str(value) if isinstance(value, UUID) else value
    if not isinstance(text, str) or not _REQUEST_ID.fullmatch(text):
        raise refused(
            f"{shown(value)} is not a request id: use 1 to 128 of A-Z a-z 0-9 . _ : -",
            "request_id",
        )
    return text


def tenant_name(value: Any) -> str:
    """The name of a tenant, which is sent as a header or in a path. Numbers and UUIDs are text."""
    is_number = hasattr(value, "__index__") and not isinstance(value, bool)
    text = str(value) if is_number or isinstance(value, UUID) else value
    if not isinstance(text, str) or not _REQUEST_ID.fullmatch(text) or text in (".", ".."):
        raise refused(
            f"{shown(value)} is not a tenant: use 1 to 128 of A-Z a-z 0-9 . _ : -,"
            " and neither . nor ..",
            "tenant",
        )
    return text


_FRAMING_HEADERS = (
    "connection",
    "content-length",
    "expect",
    "host",
    "transfer-encoding",
    "upgrade",
)


def header(value: Any, field: str) -> str:
    """A text that is sent as a header, without the line end that it may have from a file."""
    text = value.strip() if isinstance(value, str) else ""
    if not text.isascii() or not text.isprintable() or not text:
        # The value may be a secret.
        raise refused("printable ASCII characters are needed", field)
    return text


def headers(given: Mapping[str, str]) -> dict[str, str]:
    """Further headers, with their names in lower case."""
    for name in given:
        is_token = name.isascii() and name.replace("-", "").replace("_", "").isalnum()
        if not is_token or name.lower() in _FRAMING_HEADERS:
            raise refused(f"the header {name!r} cannot be set", "headers")
    return {name.lower(): header(value, name) for name, value in given.items()}


def moment_of(value: Any, field: str = "as_of") -> str:
    """A moment as the API takes it: a version, RFC 3339 text, or a time with a zone.

    A time without a zone is refused: read as UTC, it would silently be another moment than the one
    that the local clock showed.
    """
    if isinstance(value, datetime) and not is_missing(value):
        if value.tzinfo is None:
            raise refused(
                "a time needs a zone, such as datetime.now(timezone.utc) or value.astimezone()",
                field,
            )
        return value.isoformat()
    if isinstance(value, str):
        return text_of(value, field)
    try:
        if not isinstance(value, bool):
            return str(operator.index(value))
    except TypeError:
        pass
    raise refused(
        f"{shown(value)} is not a moment: use a version, a time with a zone or RFC 3339 text", field
    )
