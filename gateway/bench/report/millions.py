"""The figures of the loads of generated vectors, and what the page on sizing derives from them."""

from __future__ import annotations

import math
import re
from collections.abc import Callable
from statistics import mean
from typing import Any, NamedTuple

from tables import Line, number, read, table, where

MIB = 1 << 20
GIB = 1 << 30
DIMENSION = 128

#: The parts of a record on the page on sizing: a version with one declared field, an id of eight
#: digits with its label, and the graph.
BASE_BYTES = (108 + 16) + (8 + 12 + 14) + 156
CODE_BYTES = DIMENSION + 16
EXACT_BYTES = 4 * DIMENSION
NEIGHBOUR_CODE_BYTES = 448 + 4 * DIMENSION
SMALLEST = "compact/lvq8"
RESIDENT_BYTES = {
    "fast/lvq8": BASE_BYTES + CODE_BYTES + EXACT_BYTES + NEIGHBOUR_CODE_BYTES,
    "compact/none": BASE_BYTES + EXACT_BYTES,
    SMALLEST: BASE_BYTES + CODE_BYTES,
}
JOURNAL_BYTES = 4 * DIMENSION + 12 + 30
PROCESS_BYTES = 512 * MIB

#: Each node of the measured cluster has the whole journal.
CLUSTER_NODES = 3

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

    def layouts(self) -> list[str]:
        return re.findall(r"\w+/\w+", self.at_rest("shards"))


SMALL = Run("2.5 million", "millions_2", "--vectors 2500000")
SINGLE = Run("5 million", "millions_5", "--vectors 5000000")
PEER = "LAUNCHER_OF_0.6.0"
SPLIT = Run(
    "6 million", "millions_6", f"--vectors 6000000 --server split-records=5000000 --peers {PEER}"
)
ONE_SHARD = Run("10 million", "millions_10", "--vectors 10000000 --server split-records=0")
LARGE = Run("25 million", "millions_25", "--vectors 25000000 --faults")
CLUSTER = Run("5 million, cluster", "millions_cluster", "--vectors 5000000 --cluster --faults")
RUNS = (SMALL, SINGLE, SPLIT, ONE_SHARD, LARGE, CLUSTER)

#: This run inserts its vectors one by one, so it does not stand among the bulk loads.
SEARCHED = Run(
    "6 million, searched",
    "millions_searched",
    "--vectors 6000000 --server split-records=5000000 --searches",
)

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
        "P50 of a search, ms": ("search", "P50 ms"),
        "processor time of a search, ms": ("search", "cpu ms"),
        "with a filter of 1%": ("search of 1%", "cpu ms"),
        "first answer after a restart, s": ("kill -9 at rest", "first answer s"),
        "P50 of the next hundred, ms": ("kill -9 at rest", "first hundred P50 ms"),
        "P50 of later ones, ms": ("kill -9 at rest", "later P50 ms"),
    }
    lines: list[Line] = [
        ["shards and layout", *(f"{run.shards()} `{'`, `'.join(run.layouts())}`" for run in RUNS)],
        *([title, *(run.figure(*at) for run in RUNS)] for title, at in figures.items()),
    ]
    return table(["", *(run.title for run in RUNS)], lines)


def faults() -> str:
    events = (
        ("25 million: first answer after a kill during a split", LARGE, "kill -9 during"),
        ("25 million: a tenth is deleted", LARGE, "delete a tenth"),
        ("25 million: the compaction", LARGE, "compaction"),
        ("cluster: all nodes are ready after a kill", CLUSTER, "kill -9 at rest"),
        ("cluster: a node that has lost its directory is rebuilt", CLUSTER, "rebuild"),
        ("cluster: all nodes are restored from the archive", CLUSTER, "restore"),
    )
    lines = (
        [
            title,
            next(
                filter(None, (run.figure(what, f) for f in ("s", "first answer s", "all ready s")))
            ),
            *(run.figure(what, f"{call} slowest ms") for call in ("search", "write")),
        ]
        for title, run, what in events
    )
    return table(["event", "seconds", "slowest search, ms", "slowest write, ms"], lines)


def ratios() -> str:
    """A goal is not measured, so it is not rounded."""
    # The peer was stopped after its last write, and its equal steps are only a part of its cost.
    steps = where(read(SPLIT.report)[PEER], {"what": "step"})
    to_peer = f"below {number(SPLIT.at_rest(CPU) / mean(step[CPU] for step in steps))}"
    written = SEARCHED.at_rest("written : stay")
    filtered = SPLIT.figure("search of 1%", "cpu : that without a filter")
    first = SPLIT.figure("kill -9 at rest", "first : later")
    lines: list[Line] = [
        [f"{SEARCHED.title}: bytes written to those that stay", written, "2"],
        ["6 million: processor time to that of 0.6.0", to_peer, "0.6"],
        ["6 million: a search with a filter of 1% to one without", filtered, "4"],
        ["6 million: the first hundred searches to later ones", first, "3"],
        ["25 to 2.5 million: processor time", LARGE.at_rest(CPU) / SMALL.at_rest(CPU), "1.5"],
        ["25 to 2.5 million: bytes", LARGE.at_rest(WRITTEN) / SMALL.at_rest(WRITTEN), "1.5"],
        ["cluster to single server: processor time", _cluster_factor(), "3"],
    ]
    return table(["ratio", "result", "goal"], lines)


def _cluster_factor() -> float:
    return float(CLUSTER.at_rest(CPU) / SINGLE.at_rest(CPU))


def headline() -> Line:
    minutes = LARGE.figure("indexed", "indexed s") / 60
    search = number(LARGE.figure("search", "P50 ms"))
    return [
        "25 million generated vectors of 128 dimensions are loaded",
        f"they are indexed after {minutes:.0f} minutes, and a search takes {search} ms",
    ]


def _prediction(run: Run) -> Line:
    """The shards of a run are equally large. Cached values that are left to files do not count."""
    layouts = run.layouts()
    resident = mean(RESIDENT_BYTES[layout] for layout in layouts)
    stored = resident + EXACT_BYTES * layouts.count(SMALLEST) / len(layouts)
    cached = run.at_rest("RssFile of exact values MiB") if layouts == [SMALLEST] else 0
    rss = run.at_rest("RssAnon MiB") + run.at_rest("RssFile MiB")
    replicas, processes = (REPLICAS, CLUSTER_NODES) if run is CLUSTER else (1, 1)
    return [
        run.title,
        (run.vectors() * resident * replicas + PROCESS_BYTES * processes) / GIB,
        (rss - cached) * MIB / GIB,
        run.vectors() * (stored * replicas + JOURNAL_BYTES * processes) / GIB,
        (run.at_rest("disk MiB") - run.at_rest("archive MiB")) * MIB / GIB,
    ]


def predictions() -> str:
    header = ["vectors", "memory by formula, GiB", "measured", "disk by formula, GiB", "measured"]
    return table(header, map(_prediction, RUNS))


def _cluster(title: str, vectors: int, shards: int) -> Line:
    budget = (0.9 * NODE_GIB - NODE_GIB / 10 - 0.5) * GIB
    nodes = math.ceil(vectors * REPLICAS * RESIDENT_BYTES[SMALLEST] / (0.7 * budget))
    record_us = _cluster_factor() * LARGE.at_rest(CPU)
    core_hours = vectors * record_us / 3.6e9
    search_ms = CLUSTER.figure("search", "cpu ms") * shards / CLUSTER.shards()
    costs = (core_hours, core_hours / (nodes * NODE_CORES), search_ms / 1000)
    return [title, shards, nodes, *(float(f"{cost:.2g}") for cost in costs)]


def clusters() -> str:
    header = ["vectors", "shards", "storage nodes", "core-hours of loading", "hours at least"]
    header += ["cores for each search a second"]
    return table(header, [_cluster("100 million", 10**8, 16), _cluster("1 billion", 10**9, 128)])


FIGURES: dict[str, Callable[[], str]] = {
    f.__name__: f for f in (loads, ratios, faults, predictions, clusters)
}
