#!/usr/bin/env python3
"""Compares the start and the processor time of a REST search with those of another build.

Both servers run at once and take turns, so a machine whose speed changes does so for both. The
collection is small: most of the time then goes to the request, not to the index. Prints JSON.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import random
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import reporting
import running
from rest import Client

VECTORS = 3_000
DIMENSION = 384
SEARCHES_A_TURN = 4_000
# The speed of a shared machine changes within a second.
SEARCHES_IN_A_ROW = 50
PATH = "/v1/collections/docs"


@dataclass
class Server:
    pid: int
    client: Client

    def cpu_seconds(self) -> float:
        return float(running.cpu_seconds([self.pid]) - running.compiler_seconds([self.pid]))


def search_ms(servers: Sequence[Server], queries: Sequence[bytes]) -> list[float]:
    before = [server.cpu_seconds() for server in servers]
    for first in range(0, SEARCHES_A_TURN, SEARCHES_IN_A_ROW):
        for server in servers:
            for i in range(first, first + SEARCHES_IN_A_ROW):
                server.client.text("POST", f"{PATH}/search", queries[i % len(queries)])
    return [
        1e3 * (server.cpu_seconds() - seconds) / SEARCHES_A_TURN
        for server, seconds in zip(servers, before, strict=True)
    ]


@contextlib.contextmanager
def started(launcher: str) -> Iterator[Server]:
    with (
        tempfile.TemporaryDirectory() as data,
        running.server(data, "--max-cache-bytes=0", launcher=launcher) as (endpoint, pid),
    ):
        yield Server(pid, Client(endpoint))


def start_seconds(launcher: str) -> float:
    began = time.monotonic()
    with started(launcher):
        return time.monotonic() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("launcher", help="of the other build")
    parser.add_argument("--turns", type=int, default=9, help="as many precede them as a warm-up")
    options = parser.parse_args()
    reporting.begin(vars(options))
    launchers = (str(running.LAUNCHER), options.launcher)
    starts = [[start_seconds(launcher) for launcher in launchers] for _ in range(options.turns)]

    values = random.Random(1)

    def vector() -> list[float]:
        return [round(values.gauss(0, 1), 4) for _ in range(DIMENSION)]

    records = [{"id": str(i), "vector": vector(), "metadata": {"n": i}} for i in range(VECTORS)]
    queries = [json.dumps({"vector": vector(), "k": 10, "ef": 10}).encode() for _ in range(500)]
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(started(launcher)) for launcher in launchers]
        for server in servers:
            server.client.call("PUT", PATH, {"dimension": DIMENSION})
            for first in range(0, VECTORS, 500):
                batch = {"vectors": records[first : first + 500]}
                server.client.call("POST", f"{PATH}/vectors", batch)
        turns = [search_ms(servers, queries) for _ in range(2 * options.turns)]
    reporting.add("builds", reporting.compared("start s", starts))
    reporting.add("builds", reporting.compared("search cpu ms", turns[options.turns :]))
    reporting.finish()


if __name__ == "__main__":
    main()
