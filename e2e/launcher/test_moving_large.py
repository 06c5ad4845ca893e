"""Large imports resume as a whole, and their memory is bounded. Run with -s to see their costs."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import duckdb
import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

from program import LAUNCHER, Program, Server, until

pytestmark = pytest.mark.last_tier

DIMENSION = 256
PARTS, ROWS = 200, 5_000
COLLECTION = "/v1/collections/parts"

# The peak memory of a child includes that of the process that starts it, so a small one does.
MEASURE = """
import os, sys
print(os.spawnvp(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), flush=True)
_, status, used = os.wait3(0)
print(status, used.ru_utime + used.ru_stime, used.ru_maxrss)
"""


def table(first: int, rows: int) -> pa.Table:
    # Embeddings lie near a space of few dimensions, which decides the cost of their index.
    directions = np.random.default_rng(0).standard_normal((16, DIMENSION), "f4")
    numbers = np.random.default_rng(first + 1).standard_normal((rows, 16), "f4") @ directions
    vectors = pa.FixedSizeListArray.from_arrays(numbers.ravel(), DIMENSION)
    return pa.table({"id": np.arange(first, first + rows), "embedding": vectors})


def run_import(
    program: Program, server: Server, *arguments: object, kill: Callable[[], bool] | None = None
) -> str:
    """Returns what it has printed. Its memory must stay under 1 GiB."""
    log = program.directory / "import.log"
    command = [LAUNCHER, "import", *map(str, arguments), "--endpoint", server.endpoint]
    with (
        log.open("w") as errors,
        subprocess.Popen(
            [sys.executable, "-c", MEASURE, "sh", "-c", 'exec "$@" >&2', "-", *command],
            env=program.environment(),
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
        ) as parent,
    ):
        assert parent.stdout
        importer = int(parent.stdout.readline())
        if kill:
            try:
                until(kill, "the progress of the import")
            finally:
                os.kill(importer, 9)
        status, seconds, peak = parent.stdout.read().split()
    megabytes = int(peak) >> (20 if sys.platform == "darwin" else 10)
    print("import", *arguments[1:], f"took {float(seconds):.1f} s of a core and {megabytes} MiB")
    assert int(status) == (9 if kill else 0), log.read_text()
    assert megabytes < 1_024
    return log.read_text()


def test_a_folder_of_a_million_vectors_is_killed_twice_and_verified(program: Program) -> None:
    folder = program.directory / "parts"
    for part in range(PARTS):
        file = folder / f"year={2000 + part % 10}" / f"part-{part}.parquet"
        file.parent.mkdir(parents=True, exist_ok=True)
        pq.write_table(table(part * ROWS, ROWS), file, use_dictionary=False)
    server = program.serve("--data", "data")

    def has_saved(records: int) -> Callable[[], bool]:
        states = program.directory / ".state/vecraft/imports"
        return lambda: any(
            json.loads(state.read_text())["acknowledged"] >= records
            for state in states.glob("*.json")
        )

    assert "200 files have 1,000,000 rows" in run_import(
        program, server, folder, kill=has_saved(100_000)
    )
    assert "Resuming at record" in run_import(program, server, folder, kill=has_saved(300_000))
    assert "it holds 1,000,000" in run_import(program, server, folder)
    page = server.call("POST", f"{COLLECTION}/vectors/count", {"filters": "year = 2003"})
    assert page["count"] == PARTS * ROWS // 10
    assert "1,000,000 equal, 0 missing" in run_import(program, server, folder, "--verify")


def one_row_group(program: Program, part: pa.Table, times: int) -> Path:
    # The ids repeat, so that the server has little to store.
    part = part.set_column(0, "id", pa.array(np.arange(len(part)) % 10))
    whole = pa.concat_tables([part] * times)
    file = program.directory / "parts.parquet"
    pq.write_table(whole, file, row_group_size=len(whole), use_dictionary=False, compression="none")
    assert pq.ParquetFile(file).metadata.row_group(0).total_byte_size > 2 << 30
    return file


def test_a_row_group_of_two_gibibytes_is_read(program: Program) -> None:
    part = table(0, 100_000).append_column("note", [["x" * 64] * 100_000])
    file = one_row_group(program, part, 20)
    assert "it holds 10." in run_import(program, program.serve("--data", "data"), file)


def test_a_column_of_two_gibibytes_in_one_row_group_is_refused(program: Program) -> None:
    file = one_row_group(program, table(0, 100_000), 22)
    refused = program.serve("--data", "data").run("import", file, code=1)
    assert "2 GiB or more in one column" in refused.stderr and "row_group_size" in refused.stderr


def test_the_large_pages_of_duckdb_are_read(program: Program) -> None:
    numbers = np.random.default_rng(0).standard_normal(60_000 * 1_536, "f4")
    vectors = pa.FixedSizeListArray.from_arrays(numbers, 1_536)
    file = program.directory / "parts.parquet"
    rows = pa.table({"id": np.arange(len(vectors)) % 10, "embedding": vectors})
    duckdb.from_arrow(rows).write_parquet(str(file))
    assert "it holds 10." in run_import(program, program.serve("--data", "data"), file)
