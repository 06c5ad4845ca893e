"""The figures of the loads of generated vectors, and what the page on sizing derives from them."""

from __future__ import annotations

import math
import re
from collections.abc import Callable
from typing import Any, NamedTuple

from tables import Line, number, read, table

MIB = 1 << 20
GIB = 1 << 30
DIMENSION = 128

#: The parts of a record on the page on sizing: a version with one declared field, an id of eight
#: digits with its label, the graph, and 8-bit codes.
COMPACT_BYTES = (108 + 16) + (8 + 12 + 14) + 156 + (DIMENSION + 16)
EXACT_BYTES = 4 * DIMENSION
NEIGHBOUR_CODE_BYTES = 448 + 4 * DIMENSION
JOURNAL_BYTES = 4 * DIMENSION + 12 + 30
PROCESS_BYTES = 512 * MIB

#: The storage nodes for which clusters are computed.
NODE_GIB = 64
NODE_CORES = 16
REPLICAS = 2


class Run(NamedTuple):
    title: str
    report: str
    options: str

    def figure(self, what: str, name: str) -> Any:
        """Of the first row whose subject begins so; empty if the run lacks it."""
        rows = (row for row in read(self.report)["vecraft"] if row["what"].startswith(what))
        return next((row.get(name, "") for row in rows), "")

    def at_rest(self, name: str) -> Any:
        return self.figure("at rest", name)

    def vectors(self) -> int:
        return int(read(self.report)["plan"]["vectors"])

    def shards(self) -> int:
        return int(self.at_rest("shards").split()[0])

    def layout(self) -> str:
        return " and ".join(re.findall(r"\w+/\w+", self.at_rest("shards")))


SMALL = Run("2.5 million", "millions_2", "--vectors 2500000")
SINGLE = Run("5 million", "millions_5", "--vectors 5000000")
LARGE = Run("25 million", "millions_25", "--vectors 25000000 --faults")
RUNS = (SMALL, SINGLE, LARGE)

CPU = "cpu us a record"
WRITTEN = "bytes written a record"


def loads() -> str:
    figures = {
        "indexed after, s": ("indexed", "indexed s"),
        "processor time of a record, µs": ("at rest", CPU),
        "bytes written for a record": ("at rest", WRITTEN),
        "bytes that stay": ("at rest", "bytes that stay a record"),
        "slowest small write, ms": ("indexed", "write slowest ms"),
        "recall": ("verified after the load", "recall"),
        "processor time of a search, ms": ("search", "cpu ms"),
        "with a filter of 1%": ("search of 1%", "cpu ms"),
        "first answer after a restart, s": ("kill -9 at rest", "first answer s"),
        "P50 of the next hundred, ms": ("kill -9 at rest", "first hundred P50 ms"),
        "P50 of later ones, ms": ("kill -9 at rest", "later P50 ms"),
    }
    lines: list[Line] = [
        ["shards and layout", *(f"{run.shards()} `{run.layout()}`" for run in RUNS)],
        *([title, *(run.figure(*at) for run in RUNS)] for title, at in figures.items()),
    ]
    return table(["", *(run.title for run in RUNS)], lines)


def faults() -> str:
    events = (
        ("25 million: first answer after a kill during a split", LARGE, "kill -9 during"),
        ("25 million: a tenth is deleted", LARGE, "delete a tenth"),
        ("25 million: the compaction", LARGE, "compaction"),
    )
    lines = (
        [
            title,
            run.figure(what, "s") or run.figure(what, "first answer s"),
            *(run.figure(what, f"{call} slowest ms") for call in ("search", "write")),
        ]
        for title, run, what in events
    )
    return table(["event", "seconds", "slowest search, ms", "slowest write, ms"], lines)


def headline() -> Line:
    minutes = LARGE.figure("indexed", "indexed s") / 60
    search = number(LARGE.figure("search", "P50 ms"))
    return [
        "25 million vectors of 128 dimensions are loaded",
        f"they are indexed after {minutes:.0f} minutes, and a search takes {search} ms",
    ]


def _prediction(run: Run) -> Line:
    """A compact layout leaves exact values to files, so their cached pages do not count."""
    is_fast = run.layout().startswith("fast")
    stored = COMPACT_BYTES + EXACT_BYTES + (NEIGHBOUR_CODE_BYTES if is_fast else 0)
    resident = stored if is_fast else COMPACT_BYTES
    cached = 0 if is_fast else run.at_rest("RssFile of exact values MiB")
    rss = run.at_rest("RssAnon MiB") + run.at_rest("RssFile MiB")
    return [
        run.title,
        (run.vectors() * resident + PROCESS_BYTES) / GIB,
        "not recorded" if cached == "" else (rss - cached) * MIB / GIB,
        run.vectors() * (stored + JOURNAL_BYTES) / GIB,
        run.at_rest("disk MiB") * MIB / GIB,
    ]


def predictions() -> str:
    header = ["vectors", "memory by formula, GiB", "measured", "disk by formula, GiB", "measured"]
    return table(header, map(_prediction, RUNS))


def _cluster(title: str, vectors: int, shards: int) -> Line:
    budget = (0.9 * NODE_GIB - NODE_GIB / 10 - 0.5) * GIB
    nodes = math.ceil(vectors * REPLICAS * COMPACT_BYTES / (0.7 * budget))
    record_us = REPLICAS * LARGE.at_rest(CPU)
    core_hours = vectors * record_us / 3.6e9
    search_ms = LARGE.figure("search", "cpu ms") * shards / LARGE.shards()
    costs = (core_hours, core_hours / (nodes * NODE_CORES), search_ms / 1000)
    return [title, shards, nodes, *(float(f"{cost:.2g}") for cost in costs)]


def clusters() -> str:
    header = ["vectors", "shards", "storage nodes", "core-hours of loading", "hours at least"]
    header += ["cores for each search a second"]
    return table(header, [_cluster("100 million", 10**8, 16), _cluster("1 billion", 10**9, 128)])


FIGURES: dict[str, Callable[[], str]] = {
    f.__name__: f for f in (loads, faults, predictions, clusters)
}
