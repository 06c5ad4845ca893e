"""Erasures, and the calls for them."""

from __future__ import annotations

from dataclasses import dataclass

from . import _values
from ._access_calls import segment
from ._call import Call
from ._types import Json
from .errors import ConflictError, DeadlineExceededError

__all__ = ["Erasure", "ErasurePlace"]

_PATH = "/v1/erasures"


@dataclass(frozen=True)
class ErasurePlace:
    """``reads``, ``shards``, ``journal`` or ``archive``: ``waiting``, ``blocked`` or ``clean``."""

    place: str
    state: str
    until: str | None = None
    detail: str = ""


@dataclass(frozen=True)
class Erasure:
    """It is ``running``, ``blocked`` or ``done``. ``outside`` names copies that it cannot reach."""

    id: str
    state: str
    collection: str
    scope: str
    tenant: str | None
    records: int
    reason: str
    created: str
    finished: str | None
    places: tuple[ErasurePlace, ...]
    outside: tuple[str, ...]

    @classmethod
    def from_json(cls, body: Json) -> Erasure:
        return cls(
            id=body["id"],
            state=body["state"],
            collection=body["collection"],
            scope=body["scope"],
            tenant=body.get("tenant"),
            records=body["records"],
            reason=body.get("reason", ""),
            created=body["created"],
            finished=body.get("finished"),
            places=tuple(
                ErasurePlace(one["place"], one["state"], one.get("until"), one.get("detail", ""))
                for one in body["places"]
            ),
            outside=tuple(body["outside"]),
        )


def begin(request_id: str | None, tenant: str | None = None, **fields: object) -> Call[Erasure]:
    return Call(
        "POST",
        _PATH,
        lambda answer: Erasure.from_json(answer.body),
        body=_values.encode({name: value for name, value in fields.items() if value is not None}),
        headers={} if tenant is None else {"X-Tenant": tenant},
        request_id=request_id,
        writes=True,
    )


def one(erasure_id: str, verify: bool) -> Call[Erasure]:
    path = f"{_PATH}/{segment(erasure_id, 'erasure_id')}{'/verify' if verify else ''}"
    return Call("GET", path, lambda answer: Erasure.from_json(answer.body))


def page(cursor: str | None) -> Call[tuple[list[Erasure], str | None]]:
    return Call(
        "GET",
        _PATH,
        lambda a: ([Erasure.from_json(each) for each in a.body["erasures"]], a.body.get("cursor")),
        query={} if cursor is None else {"cursor": cursor},
    )


def is_done(erasure: Erasure, *, late: bool) -> bool:
    """Raises instead if waiting is of no use, or has taken too long."""
    if erasure.state == "done" or (erasure.state == "running" and not late):
        return erasure.state == "done"
    held = "; ".join(
        f"{one.place}: {one.detail}" + (f", until {one.until}" if one.until else "")
        for one in erasure.places
        if one.state != "clean"
    )
    message = f"erasure {erasure.id} is {erasure.state}: {held}"
    if erasure.state == "blocked":
        raise ConflictError(message, code="conflict")
    raise DeadlineExceededError(message, code="deadline_exceeded")
