"""A server that is killed under Qdrant's clients has every write that it has answered."""

from __future__ import annotations

import itertools
from concurrent.futures import ThreadPoolExecutor

import grpc
from qdrant_client import QdrantClient
from qdrant_client import models as m
from qdrant_client.http.exceptions import ResponseHandlingException

from program import Program, free_port, until
from qdrant_face import PROTOCOLS, connect

ROUND = 4
State = dict[int, tuple[list[float], dict[str, int]]]


def after(steps: int) -> State:
    """The points after that many steps of `send`."""
    points: State = {}
    for step in range(steps):
        first = step - step % ROUND
        if step == first:
            points |= {i: ([i, 0], {"made": step}) for i in (first, first + 1)}
        elif step == first + 1:
            points[first] = ([first, 0], {"made": first, "changed": step})
        elif step == first + 2:
            points[first] = ([first, 1], points[first][1])
        else:
            del points[first + 1]
    return points


def send(client: QdrantClient, name: str, step: int) -> m.UpdateResult:
    first = step - step % ROUND
    if step == first:
        made = [
            m.PointStruct(id=i, vector=[i, 0], payload={"made": step}) for i in (first, first + 1)
        ]
        return client.upsert(name, made)
    if step == first + 1:
        return client.set_payload(name, {"changed": step}, [first])
    if step == first + 2:
        return client.update_vectors(name, [m.PointVectors(id=first, vector=[first, 1])])
    return client.delete(name, [first + 1])


def test_every_completed_write_survives_a_kill(program: Program) -> None:
    port = free_port()
    flags = ("--data", "data", "--qdrant-port", port)
    server = program.serve(*flags)
    completed = dict.fromkeys(PROTOCOLS, 0)

    def write_until_killed(protocol: str) -> None:
        with connect(port, protocol) as client:
            client.create_collection(protocol, m.VectorParams(size=2, distance=m.Distance.DOT))
            for step in itertools.count():
                try:
                    assert send(client, protocol, step).status == m.UpdateStatus.COMPLETED
                except ResponseHandlingException, grpc.RpcError:
                    return
                completed[protocol] = step + 1

    with ThreadPoolExecutor() as threads:
        writers = [threads.submit(write_until_killed, protocol) for protocol in PROTOCOLS]
        try:
            until(lambda: min(completed.values()) >= 20 or any(w.done() for w in writers))
            ended_early = any(writer.done() for writer in writers)
        finally:
            server.kill()
    for writer in writers:
        writer.result()
    assert not ended_early, server.log()

    program.serve(*flags)
    for protocol, steps in completed.items():
        with connect(port, protocol) as client:
            points, _ = client.scroll(protocol, limit=10_000, with_vectors=True)
        # The write in flight has happened whole or not at all.
        assert {p.id: (p.vector, p.payload) for p in points} in (after(steps), after(steps + 1))
