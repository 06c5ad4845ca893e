#!/usr/bin/env python3
"""Times the restore of a cluster with the same data, after one and ten times the history.

A single server with an archive keeps one collection, and builds and drops others. Its archive is
restored to a cluster of three journal and two storage nodes. The time runs from the start of the
processes until a strong search has answered and the checksums are equal. Prints JSON.

Real history is older than the deduplication window. This one is written within minutes, so the
window is 10 seconds here.
"""

from __future__ import annotations

import argparse
import array
import os
import random
import statistics
import struct
import tempfile
import time
from pathlib import Path

import reporting
import running
from rest import Client, Refused
from restore_time import DOCS, PATIENCE_S, UPLOAD_S, await_graph, checksum, happens

DIMENSION = 64
WINDOW_S = 10
TEXT_BYTES = 30_000
BATCH = 100
MIB = 1 << 20


def keep(client: Client, work: Path, vectors: int) -> None:
    values = random.Random(1)
    with (work / "docs.fvecs").open("wb") as file:
        for _ in range(vectors):
            file.write(struct.pack("i", DIMENSION))
            file.write(array.array("f", [values.random() - 0.5 for _ in range(DIMENSION)]))
    client.call("PUT", DOCS, {"dimension": DIMENSION})
    source = str(work / "docs.fvecs")
    running.vecraft("import", source, "--collection=docs", f"--endpoint={client.url}")
    await_graph(client, vectors)
    if not happens(UPLOAD_S, lambda: "checkpoints" in client.call("GET", "/v1/archive")):
        raise TimeoutError("no checkpoint is archived")


def build_and_drop(client: Client, mib: int) -> None:
    path = "/v1/collections/passing"
    client.call("PUT", path, {"dimension": 1})
    for batch in range(mib * MIB // (BATCH * TEXT_BYTES)):
        records = [
            {
                "id": f"{batch}-{n}",
                "vector": [1],
                "metadata": {"t": os.urandom(TEXT_BYTES // 2).hex()},
            }
            for n in range(BATCH)
        ]
        client.call("POST", f"{path}/vectors", {"vectors": records})
    client.call("DELETE", path)


def size(directory: Path) -> int:
    return sum(file.stat().st_size for file in directory.rglob("*") if file.is_file())


def bytes_read(pid: int) -> int:
    return int(Path(f"/proc/{pid}/io").read_text().split()[1])


def restore(archive: Path, expected: str) -> dict[str, float]:
    query = {"vector": [1] * DIMENSION, "k": 10, "consistency_level": "strong"}
    variables = {
        "VECRAFT_RESTORE_FROM": str(archive),
        "VECRAFT_RESTORE_CLUSTER": min(archive.glob("c/*"), key=os.path.getctime).name,
        "VECRAFT_ARCHIVE": str(archive),
        "VECRAFT_DEDUP_WINDOW_S": str(WINDOW_S),
    }
    os.environ.update(variables)
    began = time.monotonic()
    with running.cluster("--journal=3", "--storage=2") as (endpoints, directory):
        client = Client(endpoints[0], reuse=False)

        def serves() -> bool:
            try:
                hits = client.call("POST", DOCS + "/search", query)["results"]
                return len(hits) == query["k"] and checksum(client) == expected
            except Refused, KeyError:
                return False

        if not happens(PATIENCE_S, serves):
            raise TimeoutError("the restored cluster does not serve")
        seconds = time.monotonic() - began
        storage = [one for one in running.processes(directory) if one["role"] == "storage"]
        nodes = client.call("GET", "/v1/cluster")["journal_nodes"]
        figures = {
            "seconds": seconds,
            "journal MiB": nodes[0]["disk_used_bytes"] / MIB,
            "read by storage nodes MiB": sum(bytes_read(one["pid"]) for one in storage) / MIB,
        }
    for name in variables:
        del os.environ[name]
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--vectors", type=int, default=100_000, help="that are kept")
    parser.add_argument("--history-mib", type=int, default=300, help="of one time the history")
    parser.add_argument("--rounds", type=int, default=1)
    options = parser.parse_args()
    reporting.begin(vars(options))
    for times in (1, 10):
        with tempfile.TemporaryDirectory() as directory:
            work = Path(directory)
            archive = work / "archive"
            with running.server(work / "original", f"--archive={archive}") as endpoint:
                client = Client(endpoint, reuse=False)
                keep(client, work, options.vectors)
                for _ in range(times):
                    build_and_drop(client, options.history_mib)
                time.sleep(2 * WINDOW_S)
                expected = checksum(client)
                client.call("POST", "/v1/snapshots", {"name": "end"})
            archived = size(archive) / MIB
            rounds = [restore(archive, expected) for _ in range(options.rounds)]
            medians = {name: statistics.median(one[name] for one in rounds) for name in rounds[0]}
            reporting.add(
                "restores", {"times the history": times, "archive MiB": archived} | medians
            )
    reporting.finish()


if __name__ == "__main__":
    main()
