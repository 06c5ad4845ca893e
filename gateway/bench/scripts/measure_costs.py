"""Measures what a default server costs while it is idle, and what many edits of one text cost.

It needs Linux and the package vecraft. Passages have 384 dimensions, by the embedding hashing.
"""

from __future__ import annotations

import argparse
import random
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import vecraft

import reporting
import running

EMBEDDING = {"provider": "hashing", "dimension": 384, "passages": True}
WORDS = [f"word{number}" for number in range(5_000)]


@contextmanager
def server() -> Iterator[tuple[vecraft.Database, int, Path]]:
    """A new database, the id of its process, and its data."""
    with (
        tempfile.TemporaryDirectory() as data,
        running.server(data) as (endpoint, pid),
        vecraft.connect(endpoint) as db,
    ):
        yield db, pid, Path(data)


def idle_percent(pid: int, seconds: float) -> float:
    """Of a core, in the last quarter of the time; a server first warms up and stores its shards."""
    time.sleep(seconds * 3 / 4)
    before = running.cpu_seconds([pid])
    time.sleep(seconds / 4)
    return round(400 * (running.cpu_seconds([pid]) - before) / seconds, 2)


def idle(collections: int, seconds: float) -> dict[str, float]:
    with server() as (db, pid, _):
        for number in range(collections):
            texts = [{"id": str(i), "text": " ".join(random.sample(WORDS, 20))} for i in range(5)]
            db.create_collection(f"c{number}", embedding=EMBEDDING).upsert(texts)
        return {"collections": collections, "% of a core": idle_percent(pid, seconds)}


def edits(count: int, seconds: float) -> Iterator[dict[str, float]]:
    """For the second row, old versions are kept for the least time, which is five minutes."""
    text = "\n".join(" ".join(random.choices(WORDS, k=10)) for _ in range(2_000))[:100_000]
    with server() as (db, pid, data):
        docs = db.create_collection("docs", embedding=EMBEDDING)
        for number in range(count):
            docs.upsert({"id": "a", "text": f"{text}\nedit {number}"})
        written = time.monotonic()
        for after in (seconds, 4 * seconds):
            time.sleep(max(0, written + after - time.monotonic()))
            status = Path(f"/proc/{pid}/status").read_text()
            resident = int(status.partition("VmRSS:")[2].split()[0]) * 1024
            disk = sum(file.stat().st_blocks * 512 for file in data.rglob("*"))
            yield {
                "edits": count,
                "after s": after,
                "window s": docs.info().raw["time_travel_window_s"],
                "disk MB": disk // 10**6,
                "resident MB": resident // 10**6,
            }
            docs.alter(time_travel_window_s=300)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--collections", type=int, nargs="*", default=[0, 990])
    options.add_argument("--edits", type=int, nargs="*", default=[1_000])
    options.add_argument("--seconds", type=float, default=120, help="after the last write")
    given = options.parse_args()
    reporting.begin(vars(given))
    random.seed(1)
    reporting.add("idle", *(idle(count, given.seconds) for count in given.collections))
    for count in given.edits:
        reporting.add("edits", *edits(count, given.seconds))
    reporting.finish()


if __name__ == "__main__":
    main()
