"""Uses one embedded database as a notebook would, with its defaults."""

from __future__ import annotations

import statistics
import sys
from pathlib import Path
from typing import Any

import numpy as np

from databases import Database, created, opened, version
from harness import Figures, K, main, timed, unit

# Queries of each phase, in tenths of the wanted number. No query belongs to two phases.
PHASES = {"first": 1, "between": 19, "later": 10, "one call": 10, "reopened": 1}


def split(folder: str, wanted: str) -> Figures:
    """Takes queries out of a data set, and finds their exact answers."""
    directory = Path(folder)
    rows = unit(np.concatenate([np.load(directory / f"{name}.npy") for name in ("query", "base")]))
    tenth = min(int(wanted), len(rows) // 10) // 10
    # A file may hold a vector several times, and a cache would answer for the second.
    distinct = np.sort(np.unique(rows, axis=0, return_index=True)[1])
    chosen = np.random.default_rng(1).permutation(distinct)[: tenth * sum(PHASES.values())]
    if len(chosen) < tenth * sum(PHASES.values()):
        sys.exit(f"{directory.name} has only {len(distinct):,} different vectors")
    base = np.delete(rows, chosen, axis=0)
    arrays: dict[str, Any] = {"base": base}
    ends = np.cumsum([tenth * tenths for tenths in PHASES.values()])
    for phase, queries in zip(PHASES, np.split(rows[chosen], ends[:-1]), strict=True):
        parts = np.array_split(queries, 1 + len(queries) // 100)
        arrays[phase] = queries
        arrays[f"{phase} least"] = np.concatenate(
            [np.partition(part @ base.T, -K, axis=1)[:, -K] for part in parts]
        )
    np.savez(directory / "notebook.npz", **arrays)
    return {"vectors": len(base), "dimension": base.shape[1], "queries": tenth * 10}


class Searches:
    """Times the queries of each phase. Answers are checked afterwards, when no clock runs."""

    def __init__(self, directory: str) -> None:
        self.arrays = dict(np.load(Path(directory) / "notebook.npz"))
        self.found: dict[str, list[list[int]]] = {}

    def one_by_one(self, database: Database, phase: str) -> list[float]:
        """Returns the milliseconds of each query."""
        answers = [timed(database.search, query) for query in self.arrays[phase]]
        self.found[phase] = [ids for ids, _ in answers]
        return [seconds * 1_000 for _, seconds in answers]

    def in_one_call(self, database: Database, phase: str) -> float:
        """Returns the queries a second."""
        self.found[phase], seconds = timed(database.search_many, self.arrays[phase])
        return len(self.arrays[phase]) / seconds

    def recall(self, *phases: str) -> float:
        """A result that is as near as the tenth nearest counts as correct."""
        right = [
            int((self.arrays["base"][sorted(set(ids[:K]))] @ query >= least - 1e-6).sum())
            for phase in phases
            for query, least, ids in zip(
                self.arrays[phase], self.arrays[f"{phase} least"], self.found[phase], strict=True
            )
        ]
        return sum(right) / (len(right) * K)


def fill(directory: str, name: str, folder: str) -> Figures:
    """Creates a database, waits for its index and searches it."""
    searches = Searches(directory)
    database, indexed = created(name, folder, searches.arrays["base"])
    first = searches.one_by_one(database, "first")
    searches.one_by_one(database, "between")
    later = searches.one_by_one(database, "later")
    rate = searches.in_one_call(database, "one call")
    database.close()
    return {
        "version": version(name),
        "indexed s": indexed,
        "recall": searches.recall("first", "between", "later"),
        "first P50 ms": statistics.median(first),
        "P50 ms": statistics.median(later),
        "P99 ms": statistics.quantiles(later, n=100, method="inclusive")[-1],
        "one call recall": searches.recall("one call"),
        "one call queries/s": rate,
    }


def reopen(directory: str, name: str, folder: str) -> Figures:
    """Searches that database in a new process."""
    searches = Searches(directory)
    database, seconds = timed(opened, name, folder)
    times = searches.one_by_one(database, "reopened")
    database.close()
    return {
        "first answer s": seconds + times[0] / 1_000,
        "reopened recall": searches.recall("reopened"),
        "reopened P50 ms": statistics.median(times),
    }


if __name__ == "__main__":
    main(split, fill, reopen)
