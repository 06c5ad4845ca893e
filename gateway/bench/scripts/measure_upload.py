"""Compares Collection.upload() with the command `vecraft import`, on the same vectors and server.

Both are measured until all vectors are in the index, in turns.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

import numpy as np
import vecraft
from vecraft import _program

import reporting


def vectors(rows: int, dimension: int) -> np.ndarray:
    """Gaussian clusters with a few directions each, as embeddings have them."""
    random = np.random.default_rng(1)
    centers = random.normal(size=(200, dimension))
    directions = random.normal(size=(12, dimension))
    found = centers[random.integers(200, size=rows)]
    found += random.normal(size=(rows, 12)) @ directions * 0.5
    return found.astype("f4")


def upload(docs: vecraft.Collection, file: Path) -> tuple[float, float]:
    """Seconds until the call returns, and until all vectors are in the index."""
    began = time.monotonic()
    docs.upload(np.load(file, mmap_mode="r"), progress=False)
    returned = time.monotonic() - began
    while any(shard["not_indexed_vectors"] for shard in docs.info().raw["shard_states"]):
        time.sleep(0.05)
    return returned, time.monotonic() - began


def import_file(db: vecraft.Database, folder: Path, file: Path, name: str) -> float:
    """Seconds that the command takes."""
    server = json.loads((folder / "endpoint.json").read_text())["endpoint"]
    key = (folder / "admin.key").read_text().strip()
    began = time.monotonic()
    subprocess.run(
        [*_program.command(), "import", str(file), "--collection", name, "--endpoint", server],
        env={**os.environ, "VECRAFT_API_KEY": key},
        stdout=subprocess.DEVNULL,
        check=True,
    )
    return time.monotonic() - began


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--rows", type=int, default=100_000)
    options.add_argument("--dimension", type=int, default=384)
    options.add_argument("--rounds", type=int, default=3)
    given = options.parse_args()
    reporting.begin(vars(given))
    ratios = []
    with tempfile.TemporaryDirectory() as work:
        file = Path(work, "vectors.npy")
        np.save(file, vectors(given.rows, given.dimension))
        folder = Path(work, "data")
        with vecraft.connect(folder) as db:
            for n in range(given.rounds):
                imported = import_file(db, folder, file, f"imported{n}")
                db.drop(f"imported{n}")
                docs = db.create_collection(f"uploaded{n}", dimension=given.dimension)
                returned, uploaded = upload(docs, file)
                db.drop(docs.name)
                ratios.append(uploaded / imported)
                seconds = {"import s": imported, "upload s": uploaded, "upload returns s": returned}
                reporting.add("rounds", seconds)
    reporting.add("median", {"upload : import": statistics.median(ratios)})
    reporting.finish()


if __name__ == "__main__":
    main()
