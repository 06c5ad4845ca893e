"""Uses one embedded database as a notebook would, with its defaults."""

from __future__ import annotations

import json
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import numpy as np

from databases import Database, created, version
from harness import Figures, K, main, timed, unit

# Queries of each phase, in tenths of the wanted number. No process gets a query twice.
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
        self.directory = Path(directory)
        self.arrays = dict(np.load(self.directory / "notebook.npz"))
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

    def in_script(
        self, name: str, folder: str, ending: str, *phases: str
    ) -> tuple[float, dict[str, list[float]]]:
        """The seconds from Python's start to the first answer, and each query's milliseconds."""
        queries = self.directory / "script.npy"
        np.save(queries, np.concatenate([self.arrays[phase] for phase in phases]))
        script = Path(__file__).with_name("short_script.py")
        command = [sys.executable, str(script), "search", name, folder, str(queries), ending]
        # These would change whether a server lingers. The last script ends it.
        environment = {k: v for k, v in os.environ.items() if k not in ("CI", "VECRAFT_LINGER_S")}
        started = time.monotonic()
        done = subprocess.run(command, env=environment, stdout=subprocess.PIPE)
        if done.returncode:
            sys.exit(done.returncode)
        result, times, begin = json.loads(done.stdout), {}, 0
        for phase in phases:
            end = begin + len(self.arrays[phase])
            self.found[phase], times[phase] = result["found"][begin:end], result["ms"][begin:end]
            begin = end
        return result["answered"] - started, times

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


def reopen(directory: str, name: str, folder: str, pause_seconds: str) -> Figures:
    """Searches that database in a script that merely exits, and then in the next script."""
    searches = Searches(directory)
    cold_seconds, cold = searches.in_script(name, folder, "exit", "reopened")
    # Time changes nothing for a database that leaves no process behind.
    pause = int(pause_seconds) if Path(folder, "linger.json").exists() else 0
    time.sleep(pause)
    next_seconds, times = searches.in_script(name, folder, "close", "first", "between", "later")
    first, later = statistics.median(times["first"]), statistics.median(times["later"])
    return {
        "first answer s": cold_seconds,
        "reopened recall": searches.recall("reopened"),
        "reopened P50 ms": statistics.median(cold["reopened"]),
        "pause s": pause,
        "next answer s": next_seconds,
        "next recall": searches.recall("first", "between", "later"),
        "next P50 ms": first,
        "next first : later": first / later,
    }


if __name__ == "__main__":
    main(split, fill, reopen)
