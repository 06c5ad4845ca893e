"""Measures the processor time that one system takes to load and to search real embeddings."""

from __future__ import annotations

import math
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

import numpy as np

import harness
from databases import Vectors
from harness import Figures, K, progress
from million_systems import PEERS, Server, System

QUERIES = 500
ROWS_MIN = 2 * QUERIES
BLOCK = 20_000
RECALL = 0.99
EFFORT_MAX = 4_096
# The least effort is found to within this factor.
EFFORT_STEP = 1.1
PASSES_MAX = 30
COMPILING_SHARE_MAX = 0.05
TIMED_PASSES = 3


def prepare(file: str, count: str, seed: str, folder: str) -> Figures:
    """Draws the queries and the vectors, and finds the score of each query's last true hit."""
    try:
        rows = np.load(file, mmap_mode="r")
    except ValueError, EOFError:
        rows = None
    if not isinstance(rows, np.ndarray):
        sys.exit(f"{file}: is not a file of NumPy (.npy)")
    if rows.ndim != 2 or rows.dtype.kind != "f" or len(rows) < ROWS_MIN:
        wanted = f"at least {ROWS_MIN:,} rows of floating-point numbers"
        sys.exit(f"{file}: must have {wanted}, has {rows.dtype} of shape {rows.shape}")
    drawn = np.random.default_rng(int(seed) % 2**64).permutation(len(rows))
    queries = harness.unit(rows[drawn[:QUERIES]].astype(np.float32))
    # The vectors keep the order of the file, because the cost of a load depends on it.
    chosen = np.sort(drawn[QUERIES:][: int(count)])
    base = np.empty((len(chosen), rows.shape[1]), np.float32)
    best = np.empty((QUERIES, 0), np.float32)
    for start in range(0, len(base), BLOCK):
        block = base[start : start + BLOCK]
        block[:] = harness.unit(rows[chosen[start : start + BLOCK]].astype(np.float32))
        best = np.partition(np.hstack([best, queries @ block.T]), -K)[:, -K:]
    if not np.isfinite(best).all():
        sys.exit(f"{file}: has numbers that are not finite")
    Path(folder).mkdir()
    for name, array in (("base", base), ("query", queries), ("worst", best.min(axis=1))):
        np.save(Path(folder, f"{name}.npy"), array)
    return {"vectors": len(base), "dimension": base.shape[1], "queries": QUERIES}


def least_effort(recall: Callable[[int], float], least: int) -> int:
    """Doubles the effort until it reaches the recall, then bisects. It ends at `EFFORT_MAX`."""
    short, enough = least, least
    while recall(enough) < RECALL:
        if enough == EFFORT_MAX:
            return enough
        short, enough = enough, min(2 * enough, EFFORT_MAX)
    while enough > max(short * EFFORT_STEP, short + 1):
        middle = round(math.sqrt(short * enough))
        if recall(middle) < RECALL:
            short = middle
        else:
            enough = middle
    return enough


class Run:
    def __init__(self, system: System, data: str) -> None:
        self.system = system
        self.base, self.queries, self.worst = (
            np.load(Path(data, f"{name}.npy")) for name in ("base", "query", "worst")
        )

    def right(self, query: Vectors, worst: float, ids: list[int]) -> int:
        """Equal vectors tie, so a hit is judged by its score."""
        scores = (self.base[list(set(ids))] * query).sum(axis=1)
        return int((scores >= worst - 1e-5).sum())

    def one_pass(self, effort: int | None) -> tuple[float, float]:
        """The processor seconds of all queries, and their recall."""
        before = self.system.cpu()
        found = [self.system.nearest(query, effort) for query in self.queries]
        seconds = self.system.cpu() - before
        recall = sum(map(self.right, self.queries, self.worst, found, strict=False)) / (
            K * len(found)
        )
        ms = 1e3 * seconds / len(found)
        progress(f"  effort {effort or 'default'}: {ms:.2f} ms, recall {recall:.4f}")
        return seconds, recall

    def timed(self, effort: int | None) -> tuple[float, float]:
        """The milliseconds of a search and its recall, from the passes with the least compiling."""
        passes: list[tuple[float, float, float]] = []
        while len(passes) < PASSES_MAX:
            compiling = self.system.compiling()
            seconds, recall = self.one_pass(effort)
            passes.append(((self.system.compiling() - compiling) / seconds, seconds, recall))
            if sum(share <= COMPILING_SHARE_MAX for share, _, _ in passes) == TIMED_PASSES:
                break
        calmest = sorted(passes)[:TIMED_PASSES]
        _, seconds, recall = map(statistics.median, zip(*calmest, strict=True))
        return 1e3 * seconds / len(self.queries), recall

    def all(self) -> Figures:
        began, before = time.monotonic(), self.system.cpu()
        self.system.load(self.base)
        micros = 1e6 * (self.system.cpu() - before) / len(self.base)
        progress(f"  loaded in {time.monotonic() - began:.0f} s, {micros:.1f} cpu us a vector")
        default_ms, default_recall = self.timed(None)
        effort = least_effort(lambda effort: self.one_pass(effort)[1], self.system.effort_min)
        ms, recall = self.timed(effort)
        return {
            **self.system.describe(),
            "load us": micros,
            "default ms": default_ms,
            "default recall": default_recall,
            "effort": effort,
            "tuned ms": ms,
            "tuned recall": recall,
        }


def server(data: str, folder: str, launcher: str, port: str, pid: str) -> Figures:
    return Run(Server(Path(data, "base.npy"), folder, launcher, port, pid), data).all()


def peer(data: str, folder: str, name: str) -> Figures:
    return Run(PEERS[name](folder), data).all()


if __name__ == "__main__":
    harness.main(prepare, server, peer)
