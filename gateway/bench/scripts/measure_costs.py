"""Measures what a default server costs while it is idle, and what many edits of one text cost.

It needs Linux and the package vecraft. Passages have 384 dimensions, by the embedding hashing.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import vecraft

LAUNCHER = Path(__file__).resolve().parents[3] / "vecraft"
EMBEDDING = {"provider": "hashing", "dimension": 384, "passages": True}
WORDS = [f"word{number}" for number in range(5_000)]


@contextmanager
def server() -> Iterator[tuple[vecraft.Database, Path, Path]]:
    """A new database, the folder of its process in /proc, and its data."""
    with tempfile.TemporaryDirectory() as data:
        command = [str(LAUNCHER), "standalone", "--port=0", f"--data={data}"]
        with subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
        ) as process:
            try:
                ready = next(line for line in process.stdout or () if "is ready at" in line)
                with vecraft.connect(ready.split()[-1]) as db:
                    yield db, Path(f"/proc/{process.pid}"), Path(data)
            finally:
                process.kill()


def idle_percent(process: Path, seconds: float) -> float:
    """Of a core, in the last quarter of the time; a server first warms up and stores its shards."""

    def used() -> float:
        fields = (process / "stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    time.sleep(seconds * 3 / 4)
    before = used()
    time.sleep(seconds / 4)
    return round(400 * (used() - before) / seconds, 1)


def idle(collections: int, seconds: float) -> dict[str, float]:
    with server() as (db, process, _):
        for number in range(collections):
            texts = [{"id": str(i), "text": " ".join(random.sample(WORDS, 20))} for i in range(5)]
            db.create_collection(f"c{number}", embedding=EMBEDDING).upsert(texts)
        return {"collections": collections, "% of a core": idle_percent(process, seconds)}


def edits(count: int, seconds: float) -> dict[str, float]:
    text = "\n".join(" ".join(random.choices(WORDS, k=10)) for _ in range(2_000))[:100_000]
    with server() as (db, process, data):
        docs = db.create_collection("docs", embedding=EMBEDDING)
        for number in range(count):
            docs.upsert({"id": "a", "text": f"{text}\nedit {number}"})
        time.sleep(seconds)
        resident = int((process / "status").read_text().partition("VmRSS:")[2].split()[0]) * 1024
        disk = sum(file.stat().st_blocks * 512 for file in data.rglob("*"))
        return {"edits": count, "disk MB": disk // 10**6, "resident MB": resident // 10**6}


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--collections", type=int, nargs="*", default=[0, 990])
    options.add_argument("--edits", type=int, nargs="*", default=[1_000])
    options.add_argument("--seconds", type=float, default=120, help="after the last write")
    given = options.parse_args()
    random.seed(1)
    report = {
        "idle": [idle(count, given.seconds) for count in given.collections],
        "edits": [edits(count, given.seconds) for count in given.edits],
    }
    print(json.dumps(report, indent=2))


if __name__ == "__main__":
    main()
