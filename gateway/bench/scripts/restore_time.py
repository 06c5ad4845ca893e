#!/usr/bin/env python3
"""Compares a restore from archived checkpoints with one that has to build the graph.

  restore_time.py [--vectors N] [--dimension N]

Imports uniform random vectors into a single node with default settings. Its archive is restored
twice: as it is, and with all checkpoints damaged or deleted. Each restore is timed until all
vectors are in the graph and a search has answered. Ends with 1 if a goal is missed.
"""

import argparse
import array
import contextlib
import pathlib
import random
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

import reporting
import running
from rest import Client
from running import LAUNCHER

DOCS = "/v1/collections/docs"
PATIENCE_S = 3600
# A shard at rest is uploaded within two looks of 10 seconds; the rest is for the upload.
UPLOAD_S = 60


def run(*command: object) -> str:
    return subprocess.check_output(list(map(str, command)), text=True)


@contextlib.contextmanager
def server(launcher: pathlib.Path, data: pathlib.Path, *flags: str) -> Iterator[Client]:
    with running.server(data, *flags, launcher=launcher) as endpoint:
        yield Client(endpoint, reuse=False)
    shutil.rmtree(data)


def happens(seconds: float, condition: Callable[[], bool]) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.25)
    return True


def await_graph(client: Client, vectors: int) -> None:
    def is_complete() -> bool:
        shard = client.call("GET", DOCS)["shard_states"][0]
        return bool(shard["records"] == vectors and shard["not_indexed_vectors"] == 0)

    if not happens(PATIENCE_S, is_complete):
        raise TimeoutError("the graph is not complete")


def checksum(client: Client) -> str:
    return str(client.call("GET", DOCS + "/checksums")["shards"][0]["replicas"][0]["checksum"])


def report(table: str, **figures: Any) -> dict[str, Any]:
    reporting.add(table, figures)
    return figures


def fill(work: pathlib.Path, vectors: int, dimension: int) -> dict[str, Any]:
    values = random.Random(1)
    with (work / "docs.fvecs").open("wb") as file:
        for _ in range(vectors):
            file.write(struct.pack("i", dimension))
            file.write(array.array("f", [values.random() - 0.5 for _ in range(dimension)]))
    with server(LAUNCHER, work / "original", f"--archive={work}/archive") as client:

        def checkpoints() -> Any:
            return client.call("GET", "/v1/archive").get("checkpoints", [])

        client.call("PUT", DOCS, {"dimension": dimension})
        run(
            LAUNCHER, "import", work / "docs.fvecs", "--collection=docs", f"--endpoint={client.url}"
        )
        await_graph(client, vectors)
        happens(UPLOAD_S, lambda: any(c["indexed_vectors"] == vectors for c in checkpoints()))
        last = checkpoints()[0]
        metric = r"(?m)^vecraft_archive_checkpoint_bytes_total (\S+)"
        uploaded = float(re.findall(metric, client.text("GET", "/metrics"))[0])
        return report(
            "import",
            checksum=checksum(client),
            last_checkpoint_bytes=last["bytes"],
            uploaded_ratio=uploaded / last["bytes"],
            left_to_link=vectors - last["indexed_vectors"],
        )


def damage(archive: pathlib.Path) -> None:
    for parts in archive.rglob("parts"):
        for part in parts.iterdir():
            content = bytearray(part.read_bytes())
            content[0] ^= 1
            part.write_bytes(content)
        for older in sorted(parts.parent.glob("[0-9]*"))[:-1]:
            older.unlink()


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--vectors", type=int, default=1_000_000)
    parser.add_argument("--dimension", type=int, default=16)
    options = parser.parse_args()
    if options.vectors < 10_000:
        parser.error("a shard with fewer than 10000 vectors gets no archived checkpoint")
    reporting.begin(vars(options))
    with tempfile.TemporaryDirectory() as directory:
        work = pathlib.Path(directory)
        source = f"--from={work}/archive"

        def restore(step: str) -> dict[str, Any]:
            began = time.monotonic()
            printed = run(LAUNCHER, "snapshot", "restore", source, f"--data={work / step}")
            with server(LAUNCHER, work / step) as client:
                at_start = client.call("GET", DOCS)["shard_states"][0]["indexed_vectors"]
                await_graph(client, options.vectors)
                query = {"vector": [1] * options.dimension, "k": 10, "consistency_level": "strong"}
                assert len(client.call("POST", DOCS + "/search", query)["results"]) == 10
                return report(
                    "restores",
                    step=step,
                    seconds=round(time.monotonic() - began, 1),
                    checksum=checksum(client),
                    linked_after_start=max(0, options.vectors - at_start),
                    from_checkpoint="Indexes: 1 of 1" in printed,
                )

        original = fill(work, options.vectors, options.dimension)
        this = restore("whole")
        damage(work / "archive")
        damaged = restore("damaged")
    linked = max(original["left_to_link"], this["linked_after_start"])
    goals = dict(
        quarter_of_the_time=4 * this["seconds"] <= damaged["seconds"],
        equal_checksums=len({one["checksum"] for one in (original, this, damaged)}) == 1,
        quarter_linked=this["from_checkpoint"] and 4 * linked < options.vectors,
        five_times_uploaded=original["uploaded_ratio"] < 5,
    )
    reporting.add("goals", *({"name": name, "met": met} for name, met in goals.items()))
    reporting.finish()
    return 0 if all(goals.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
