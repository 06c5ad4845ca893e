"""The audit log of a real server."""

from __future__ import annotations

import asyncio
from datetime import timedelta

import pytest

from vecraft_client import AsyncVecraftClient, AuditEvent, Upsert, VecraftClient, audit


def test_the_events_say_what_was_returned(
    client: VecraftClient, endpoint: str, collection: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audit, "_PAGE", 2)
    client.alter_collection(collection, audit="results")
    client.upsert(collection, [Upsert("a&b", [1, 0, 0, 0]), Upsert("c", [0, 1, 0, 0])])
    seen = [client.get(collection, id) for id in ("a&b", "c", "a&b", "a&b")]

    events = list(client.audit_events(kind="read", collection=collection))
    assert [event.results for event in events] == [[(r.id, r.version)] for r in seen if r]
    assert len(events) == 4
    assert client.operation(events[1].request_id or "")["reads"] == [events[1].fields]
    later = events[-1].time + timedelta(seconds=1)
    assert not list(client.audit_events(kind="read", collection=collection, start=later))

    async def of_record() -> list[AuditEvent]:
        async with AsyncVecraftClient(endpoint) as other:
            return [e async for e in other.audit_events(collection=collection, record="a&b")]

    assert asyncio.run(of_record()) == [events[0], *events[2:]]
