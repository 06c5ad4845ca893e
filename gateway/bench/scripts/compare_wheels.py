"""Compares how soon two installed wheels answer: a script without a running server, and a command.

Each wheel fills a folder of its own. They then take turns, so a machine whose speed changes does so
for both. Times are those of the wall clock, from the start of the process. Prints JSON.
"""

from __future__ import annotations

import argparse
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import reporting
import running

FILL = """
import sys, time, numpy, vecraft
rows = numpy.load(sys.argv[2]).astype("float32")
numpy.save(sys.argv[1] + ".npy", rows[0])
with vecraft.connect(sys.argv[1]) as db:
    notes = db.create_collection("notes", dimension=rows.shape[1])
    notes.upload(rows[1:], progress=False)
    while (info := notes.info()).records < len(rows) - 1 or any(
        shard["not_indexed_vectors"] for shard in info.raw["shard_states"]
    ):
        time.sleep(0.1)
"""

# All processes of a machine share the monotonic clock.
SEARCH = """
import sys, time, numpy, vecraft
with vecraft.connect(sys.argv[1]) as db:
    assert len(db.collection("notes").search(numpy.load(sys.argv[1] + ".npy"), k=10)) == 10
    print(time.monotonic())
"""


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE).stdout


def first_answer_seconds(environment: Path, folder: Path) -> float:
    began = time.monotonic()
    return float(output(environment / "bin/python", "-c", SEARCH, folder)) - began


def list_seconds(environment: Path, endpoint: str) -> float:
    began = time.monotonic()
    output(environment / "bin/vecraft", "collection", "list", "--endpoint", endpoint)
    return time.monotonic() - began


def compare(figure: str, rounds: int, turn: Callable[[int], float]) -> None:
    """`turn` gets 0 for this wheel, and 1 for the other. A first round does not count."""
    pairs = [(turn(0), turn(1)) for _ in range(1 + rounds)][1:]
    reporting.add("wheels", reporting.compared(figure, pairs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("this", type=Path, help="a virtual environment with a wheel and numpy")
    parser.add_argument("other", type=Path, help="the same with another wheel")
    parser.add_argument("embeddings", type=Path, help="a .npy file with a row for each vector")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    reporting.begin(vars(options))
    wheels = (options.this, options.other)
    with tempfile.TemporaryDirectory() as work:
        folders = (Path(work, "this"), Path(work, "other"))
        for wheel, folder in zip(wheels, folders, strict=True):
            output(wheel / "bin/python", "-c", FILL, folder, options.embeddings)
        compare(
            "first answer s", options.rounds, lambda i: first_answer_seconds(wheels[i], folders[i])
        )
        program = options.this / "bin/vecraft"
        with running.server(Path(work, "listed"), launcher=program) as (endpoint, _):
            output(
                program, "collection", "create", "notes", "--dimension=8", "--endpoint", endpoint
            )
            compare(
                "collection list s", options.rounds, lambda i: list_seconds(wheels[i], endpoint)
            )
    reporting.finish()


if __name__ == "__main__":
    main()
