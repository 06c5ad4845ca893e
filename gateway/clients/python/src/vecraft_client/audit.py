"""The events of the audit log, and the call that reads a page of them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from . import _values
from ._call import Call
from ._types import Json, Moment

_PAGE = 1_000


@dataclass(frozen=True, slots=True)
class AuditEvent:
    """One event. A text that it does not have is None."""

    time: datetime
    kind: str
    """Such as ``read``, ``denied`` or ``login``."""
    principal: str | None
    request_id: str | None
    collection: str | None
    results: list[tuple[str, int]]
    """The ids and versions that a read has returned; only at the level ``results``."""
    fields: Json
    """All fields of the event."""

    @classmethod
    def from_json(cls, event: Json) -> AuditEvent:
        return cls(
            datetime.fromisoformat(event["time"].replace("Z", "+00:00")),
            event["kind"],
            event.get("principal"),
            event.get("request_id"),
            event.get("collection"),
            [(result["id"], int(result["version"])) for result in event.get("results", [])],
            event,
        )


def query_of(
    texts: Mapping[str, str | None], start: Moment | None, end: Moment | None
) -> dict[str, str]:
    """The parameters of all pages."""
    query = {name: _values.text_of(text, name) for name, text in texts.items() if text is not None}
    if start is not None:
        query["from"] = _values.moment_of(start, "start")
    if end is not None:
        query["to"] = _values.moment_of(end, "end")
    return query


def page(query: dict[str, str], cursor: str | None) -> Call[tuple[list[AuditEvent], str | None]]:
    """One page of events, and the cursor of the next one."""
    return Call(
        "GET",
        "/v1/audit",
        lambda a: ([AuditEvent.from_json(e) for e in a.body["events"]], a.body.get("cursor")),
        query=query | {"limit": str(_PAGE)} | ({"cursor": cursor} if cursor else {}),
    )
