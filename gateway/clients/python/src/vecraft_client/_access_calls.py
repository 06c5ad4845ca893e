"""The calls that manage access, as data. No I/O here."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import quote

from . import _values
from ._call import Call
from ._types import Json
from ._values import refused

Texts = Iterable[str] | str
#: A time with a zone, a span from now, RFC 3339 text, or "never".
Expiry = datetime | timedelta | str


def segment(text: str, field: str) -> str:
    """With its dots encoded, no name can lead to another path."""
    return quote(_values.text_of(text, field), safe="").replace(".", "%2E")


def id_segment(id: str) -> str:
    """The id of a key or token. A secret must not get into a path, since paths are logged."""
    if isinstance(id, str) and id.startswith(("vk_", "vt_")):
        raise refused(f"give the id alone: the 16 digits after {id[:3]}", "id")
    return segment(id, "id")


def read[T](path: str, parse: Callable[[Json], T], **query: str) -> Call[T]:
    return Call("GET", path, lambda a: parse(a.body), query=query)


def each[T](field: str, parse: Callable[[Json], T]) -> Callable[[Json], list[T]]:
    return lambda body: [parse(item) for item in body[field]]


def write[T](
    method: str, path: str, parse: Callable[[Json], T], body: Json | None = None, **query: str
) -> Call[T]:
    encoded = None if body is None else _values.encode(body)
    return Call(method, path, lambda a: parse(a.body), body=encoded, query=query, writes=True)


def delete(path: str) -> Call[None]:
    return Call("DELETE", path, lambda a: None, writes=True)


def texts(**given: str | None) -> Json:
    """The fields that are given."""
    return {k: _values.text_of(v, k) for k, v in given.items() if v is not None}


def lists(**given: Texts | None) -> Json:
    return {k: _values.texts(v, k) for k, v in given.items() if v is not None}


def seconds(**given: int | timedelta | None) -> Json:
    return {
        k: int(v.total_seconds()) if isinstance(v, timedelta) else _values.whole(v, k)
        for k, v in given.items()
        if v is not None
    }


def passwords(**given: str | None) -> Json:
    """As texts, whose errors would show the value."""
    for field, value in given.items():
        if value is not None and not (isinstance(value, str) and _is_unicode(value)):
            raise refused("a password is text in valid Unicode", field)
    return texts(**given)


def _is_unicode(text: str) -> bool:
    return not any("\ud800" <= c <= "\udfff" for c in text)


def key(name: str | None, grants: Texts | None, expires: Expiry | None, owner: str | None) -> Json:
    body = texts(name=name) | lists(grants=grants)
    if isinstance(expires, timedelta):
        expires = datetime.now(UTC) + expires
    if expires is not None:
        body["expires"] = None if expires == "never" else _values.moment_of(expires, "expires")
    if owner is not None:
        body["owner"] = _values.text_of(owner, "owner") or None
    return body


def document(given: Mapping[str, Any], field: str) -> Json:
    if not isinstance(given, Mapping):
        raise refused(f"a mapping is needed, not {type(given).__name__}", field)
    return dict(_values.json_of(given, field))
