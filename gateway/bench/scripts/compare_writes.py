#!/usr/bin/env python3
"""Compares the processor time and the syncs of a lone write with those of another build.

It measures a single server, and a cluster with three journal nodes. Both builds run at once and
take turns. The syncs are counted in further turns, with strace. Prints JSON.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import random
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import reporting
import running
from rest import Client

DIMENSION = 384
RECORDS = 200
# The speed of a shared machine changes within a second.
WRITES_IN_A_ROW = 20
PATH = "/v1/collections/docs"
CLUSTER = ("--storage=2", "--query=1", "--gateways=1")


@dataclass
class Database:
    pids: list[int]
    client: Client

    def write(self, count: int, first: int = 0) -> None:
        """Replaces the same few records, so that little of the time goes to the index."""
        values = random.Random(first)
        for number in itertools.islice(itertools.cycle(range(RECORDS)), first, first + count):
            vector = [round(values.gauss(0, 1), 4) for _ in range(DIMENSION)]
            body = {"vectors": [{"id": str(number), "vector": vector}]}
            self.client.text("POST", f"{PATH}/vectors", body)

    def cpu_seconds(self) -> float:
        return float(running.cpu_seconds(self.pids) - running.compiler_seconds(self.pids))

    def syncs(self, writes: int) -> float:
        command = ["strace", "-fq", "-e", "fsync,fdatasync,msync", "-e", "status=successful"]
        command += [f"--attach={pid}" for pid in self.pids]
        with (
            tempfile.TemporaryFile("w+") as calls,
            subprocess.Popen(command, stderr=calls) as trace,
        ):
            # strace needs a moment to attach to all threads.
            time.sleep(2)
            self.write(writes)
            trace.terminate()
            trace.wait()
            calls.seek(0)
            return sum("sync(" in call for call in calls) / writes


def cpu_ms(databases: Sequence[Database], writes: int) -> list[float]:
    before = [database.cpu_seconds() for database in databases]
    for done in range(0, writes, WRITES_IN_A_ROW):
        for database in databases:
            database.write(min(WRITES_IN_A_ROW, writes - done), done)
    return [
        1e3 * (database.cpu_seconds() - seconds) / writes
        for database, seconds in zip(databases, before, strict=True)
    ]


@contextlib.contextmanager
def single(launcher: str) -> Iterator[Database]:
    with (
        tempfile.TemporaryDirectory() as data,
        running.server(data, launcher=launcher) as (endpoint, pid),
    ):
        yield Database([pid], Client(endpoint))


@contextlib.contextmanager
def cluster(launcher: str) -> Iterator[Database]:
    with running.cluster(*CLUSTER, launcher=launcher) as (endpoints, directory):
        yield Database([p["pid"] for p in running.processes(directory)], Client(endpoints[0]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("launcher", help="of the other build")
    parser.add_argument("--turns", type=int, default=9, help="as many precede them as a warm-up")
    parser.add_argument("--writes", type=int, default=400, help="in a turn")
    parser.add_argument("--only", choices=("single", "cluster"))
    options = parser.parse_args()
    reporting.begin(vars(options))
    for started in single, cluster:
        if options.only not in (None, started.__name__):
            continue
        with started(str(running.LAUNCHER)) as this, started(options.launcher) as other:
            both = (this, other)
            for database in both:
                database.client.call("PUT", PATH, {"dimension": DIMENSION})
            turns = [cpu_ms(both, options.writes) for _ in range(2 * options.turns)]
            syncs = [
                [database.syncs(options.writes) for database in both]
                for _ in range(max(1, options.turns // 3))
            ]
        name = started.__name__
        reporting.add("writes", reporting.compared(f"{name} cpu ms", turns[options.turns :]))
        reporting.add("writes", reporting.compared(f"{name} syncs", syncs))
    reporting.finish()


if __name__ == "__main__":
    main()
