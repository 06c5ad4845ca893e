#!/usr/bin/env python3
"""Erases 100 records of a single node with an archive, while one client searches.

  erasure_cost.py [LAUNCHER] [--vectors N] [--dimension N]

With the launcher of another build, that one does the same afterwards.
The vectors are uniform and random. The windows of time travel and retries are 30 seconds.
Reports the searches before the erasure, and for each place its time and the searches
meanwhile. Fails if a search does, or finds an erased record.
"""

import argparse
import array
import pathlib
import random
import struct
import tempfile
import time
from collections.abc import Callable
from functools import partial

import reporting
from rest import Client
from restore_time import DOCS, PATIENCE_S, await_graph, report, run, server
from running import LAUNCHER

ERASED = 100
WINDOW_S = 30
BEFORE_S = 10


def fill(
    launcher: pathlib.Path, client: Client, work: pathlib.Path, vectors: int, dimension: int
) -> None:
    values = random.Random(1)
    with (work / "docs.fvecs").open("wb") as file:
        for _ in range(vectors):
            file.write(struct.pack("i", dimension))
            file.write(array.array("f", [values.random() - 0.5 for _ in range(dimension)]))
    client.call("PUT", DOCS, {"dimension": dimension, "time_travel_window_s": WINDOW_S})
    run(launcher, "import", work / "docs.fvecs", "--collection=docs", f"--endpoint={client.url}")
    await_graph(client, vectors)


def search_until(
    build: str, step: str, search: Callable[[], None], ended: Callable[[], bool]
) -> None:
    began, times = time.monotonic(), []
    while True:
        for _ in range(20):
            asked = time.monotonic()
            search()
            times.append(round(1000 * (time.monotonic() - asked), 2))
            time.sleep(0.01)
        if ended():
            break
        if time.monotonic() > began + PATIENCE_S:
            raise TimeoutError(step)
    times.sort()
    report(
        "steps",
        build=build,
        step=step,
        seconds=round(time.monotonic() - began, 1),
        searches=len(times),
        median_ms=times[len(times) // 2],
        p99_ms=times[len(times) * 99 // 100],
        max_ms=times[-1],
    )


def measure(build: str, client: Client, vectors: int) -> None:
    ids = [str(number) for number in random.Random(2).sample(range(vectors), ERASED)]
    near = client.call("POST", DOCS + "/vectors/get", {"ids": ids})["vectors"]
    hidden: set[str] = set()

    def search() -> None:
        # Close to a record that is erased, and never the same, so that no cache answers.
        vector = [x + random.random() / 1000 for x in random.choice(near)["vector"]]
        hits = client.call("POST", DOCS + "/search", {"vector": vector, "k": 10})["results"]
        assert len({hit["id"] for hit in hits} - hidden) == 10, hits

    end = time.monotonic() + BEFORE_S
    search_until(build, "before", search, lambda: time.monotonic() > end)
    began = time.monotonic()
    erasure = client.call("POST", "/v1/erasures", {"collection": "docs", "ids": ids})
    report("answer", build=build, seconds=time.monotonic() - began, records=erasure["records"])
    hidden.update(ids)
    path = "/v1/erasures/" + erasure["id"]

    def is_clean(place: int) -> bool:
        return bool(client.call("GET", path)["places"][place]["state"] == "clean")

    for number, place in enumerate(erasure["places"]):
        search_until(build, place["place"], search, partial(is_clean, number))
    search_until(build, "done", search, lambda: client.call("GET", path)["state"] == "done")


def erase(build: str, launcher: pathlib.Path, vectors: int, dimension: int) -> None:
    with tempfile.TemporaryDirectory() as directory:
        work = pathlib.Path(directory)
        # Children of a split would keep their past for ten minutes.
        flags = [
            f"--archive={work}/archive",
            f"--max-timeout-ms={WINDOW_S}000",
            f"--dedup-window-s={WINDOW_S}",
            "--split-records=0",
        ]
        with server(launcher, work / "data", *flags) as client:
            fill(launcher, client, work, vectors, dimension)
            measure(build, client, vectors)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("launcher", type=pathlib.Path, nargs="?")
    parser.add_argument("--vectors", type=int, default=1_000_000)
    parser.add_argument("--dimension", type=int, default=8)
    options = parser.parse_args()
    reporting.begin(vars(options))
    for build, launcher in (("this", LAUNCHER), ("other", options.launcher)):
        if launcher:
            erase(build, launcher.absolute(), options.vectors, options.dimension)
    reporting.finish()


if __name__ == "__main__":
    main()
