#!/usr/bin/env python3
"""Compares the start and the processor time of a REST search with those of another build.

Both servers run at once and take turns, so a machine whose speed changes does so for both. The
collection is small: most of the time then goes to the request, not to the index. Prints JSON.
"""

from __future__ import annotations

import argparse
import contextlib
import http.client
import json
import random
import re
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import running

VECTORS = 3_000
DIMENSION = 384
SEARCHES_A_TURN = 4_000
PATH = "/v1/collections/docs"


@dataclass
class Server:
    pid: int
    connection: http.client.HTTPConnection

    def call(self, method: str, path: str, body: bytes) -> None:
        self.connection.request(method, path, body, {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        answer = response.read()
        if response.status >= 300:
            raise RuntimeError(answer)

    def cpu_seconds(self) -> float:
        return float(running.cpu_seconds([self.pid]) - running.compiler_seconds([self.pid]))

    def search_ms(self, queries: Sequence[bytes]) -> float:
        before = self.cpu_seconds()
        for i in range(SEARCHES_A_TURN):
            self.call("POST", f"{PATH}/search", queries[i % len(queries)])
        return 1e3 * (self.cpu_seconds() - before) / SEARCHES_A_TURN


@contextlib.contextmanager
def started(launcher: str) -> Iterator[Server]:
    with tempfile.TemporaryDirectory() as data:
        command = [launcher, "standalone", "--port", "0", "--data", data, "--max-cache-bytes", "0"]
        with subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
        ) as process:
            try:
                assert process.stdout
                lines = map(re.compile("ready at http://(.*)").search, process.stdout)
                address = next(line[1] for line in lines if line)
                yield Server(process.pid, http.client.HTTPConnection(address, timeout=60))
            finally:
                process.kill()


def start_seconds(launcher: str) -> float:
    began = time.monotonic()
    with started(launcher):
        return time.monotonic() - began


def summary(pairs: Sequence[Sequence[float]]) -> dict[str, float]:
    ratios = [this / other for this, other in pairs]
    figures = {
        "this": statistics.median(pair[0] for pair in pairs),
        "other": statistics.median(pair[1] for pair in pairs),
        "ratio": statistics.median(ratios),
        "lowest ratio": min(ratios),
        "highest ratio": max(ratios),
    }
    return {name: round(value, 3) for name, value in figures.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("launcher", help="of the other build")
    parser.add_argument("--turns", type=int, default=9, help="as many precede them as a warm-up")
    options = parser.parse_args()
    launchers = (str(running.HOME / "vecraft"), options.launcher)
    starts = [[start_seconds(launcher) for launcher in launchers] for _ in range(options.turns)]

    values = random.Random(1)

    def vector() -> list[float]:
        return [round(values.gauss(0, 1), 4) for _ in range(DIMENSION)]

    records = [{"id": str(i), "vector": vector(), "metadata": {"n": i}} for i in range(VECTORS)]
    queries = [json.dumps({"vector": vector(), "k": 10, "ef": 10}).encode() for _ in range(500)]
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(started(launcher)) for launcher in launchers]
        for server in servers:
            server.call("PUT", PATH, json.dumps({"dimension": DIMENSION}).encode())
            for first in range(0, VECTORS, 500):
                batch = json.dumps({"vectors": records[first : first + 500]})
                server.call("POST", f"{PATH}/vectors", batch.encode())
        turns = [[s.search_ms(queries) for s in servers] for _ in range(2 * options.turns)]
    measured = turns[options.turns :]
    print(json.dumps({"start s": summary(starts), "search cpu ms": summary(measured)}))


if __name__ == "__main__":
    main()
