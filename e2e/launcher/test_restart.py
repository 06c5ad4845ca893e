"""A server answers with all that it acknowledged before its start, and only for data it has."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import httpx
import pytest

from program import TIMEOUT_S, Program, Server

BATCH = 5_000
RECORDS = 6 * BATCH
DOCS = "/v1/collections/docs"
#: No checkpoint is written in between, so a killed server has everything to replay.
NO_CHECKPOINTS = ("--checkpoint-interval-ms", 3_600_000)


def create(server: Server) -> None:
    server.call("PUT", DOCS, {"dimension": 2, "metric": "l2"})


def write(server: Server, ids: range) -> None:
    vectors = [{"id": str(i), "vector": [i, 0]} for i in ids]
    server.call("POST", f"{DOCS}/vectors", {"vectors": vectors})


def count(server: Server, **headers: str) -> int:
    return int(server.call("POST", f"{DOCS}/vectors/count", {}, headers=headers)["count"])


def fill(server: Server) -> None:
    """Writes the records 0 to RECORDS, and deletes the first one last."""
    create(server)
    write(server, range(1))
    for start in range(1, RECORDS, BATCH):
        write(server, range(start, start + BATCH))
    server.call("DELETE", f"{DOCS}/vectors/0")


def assert_first_reads(server: Server) -> None:
    """Sends one read of each kind at the same time, so that each of them is the first."""
    vectors = f"{DOCS}/vectors"
    search = {"vector": [RECORDS, 0], "k": 1, "exact": True}
    reads: list[tuple[Callable[[], object], object]] = [
        (lambda: count(server), RECORDS),
        (lambda: count(server, **{"X-Consistency-Level": "read_your_writes"}), RECORDS),
        (
            lambda: count(
                server, **{"X-Consistency-Level": "bounded", "X-Max-Staleness-Ms": "86400000"}
            ),
            RECORDS,
        ),
        (lambda: server.call("GET", DOCS)["records"], RECORDS),
        (lambda: server.call("GET", "/v1/collections")["collections"][0]["records"], RECORDS),
        (lambda: server.call("POST", f"{DOCS}/search", search)["results"][0]["id"], str(RECORDS)),
        (
            lambda: server.call("POST", f"{vectors}/get", {"ids": ["0", str(RECORDS)]})["missing"],
            ["0"],
        ),
        (lambda: server.call("POST", f"{vectors}/scroll", {"limit": 1})["vectors"][0]["id"], "1"),
    ]
    with ThreadPoolExecutor(len(reads)) as threads:
        answers = list(threads.map(lambda read: read[0](), reads))
    assert answers == [expected for _, expected in reads]


def checkpoint_bytes(data: Path) -> int:
    return sum(file.stat().st_size for file in (data / "nodes").rglob("*") if file.is_file())


def test_the_first_reads_after_a_start_have_every_acknowledged_write(
    program: Program, tmp_path: Path
) -> None:
    server = program.serve("--data", "data", *NO_CHECKPOINTS)
    fill(server)
    server.kill()
    shutil.copytree(tmp_path / "data", tmp_path / "copy")
    vector_bytes = RECORDS * 2 * 4
    assert checkpoint_bytes(tmp_path / "data") < vector_bytes

    server = program.serve("--data", "data", *NO_CHECKPOINTS)
    assert_first_reads(server)
    server.stop()
    assert checkpoint_bytes(tmp_path / "data") > vector_bytes

    server = program.serve("--data", "data")
    assert_first_reads(server)
    server.kill()

    server = program.serve("--data", "copy")
    hurried = server.http.post(f"{DOCS}/vectors/count", json={}, headers={"X-Timeout-Ms": "50"})
    if hurried.is_success:
        assert hurried.json()["count"] == RECORDS
    else:
        assert hurried.json()["error"]["code"] in ("not_ready", "deadline_exceeded")
    exported = server.run("export", "docs").stdout.splitlines()
    assert {json.loads(line)["id"] for line in exported} == {str(i + 1) for i in range(RECORDS)}


@pytest.mark.last_tier
def test_the_first_reads_of_a_restored_and_of_a_past_database(program: Program) -> None:
    server = program.serve("--data", "data", "--archive", "archive")
    fill(server)
    server.run("snapshot", "create", "full")
    server.kill()

    server = program.serve("--data", "past", "--archive", "archive", "--at", "full")
    assert_first_reads(server)
    server.kill()

    program.run("snapshot", "restore", "--from", "archive", "--to", "full", "--data", "restored")
    assert_first_reads(program.serve("--data", "restored"))


def delete(data: Path, copy: Path) -> None:
    shutil.rmtree(data)


def move(data: Path, copy: Path) -> None:
    data.rename(data.with_name("elsewhere"))


def replace(data: Path, copy: Path) -> None:
    move(data, copy)
    copy.rename(data)


def overwrite(data: Path, copy: Path) -> None:
    shutil.copytree(copy / "journal", data / "journal", dirs_exist_ok=True)


def delete_segments(data: Path, copy: Path) -> None:
    for file in data.glob("journal/partition-*/*"):
        if file.name != "flushed":
            os.remove(file)


@pytest.mark.parametrize(
    ("change", "cause"),
    [
        (replace, "while it was in use"),
        (overwrite, "was overwritten while it was in use"),
        (delete_segments, "was deleted or moved while it was in use"),
        pytest.param(
            delete, "was deleted or moved while it was in use", marks=pytest.mark.last_tier
        ),
        pytest.param(move, "was deleted or moved while it was in use", marks=pytest.mark.last_tier),
    ],
)
def test_no_write_is_acknowledged_into_files_that_are_gone(
    change: Callable[[Path, Path], None], cause: str, program: Program, tmp_path: Path
) -> None:
    server = program.serve("--data", "data")
    create(server)
    write(server, range(1))
    shutil.copytree(tmp_path / "data", tmp_path / "copy", ignore=shutil.ignore_patterns("nodes"))
    write(server, range(1, 2))

    change(tmp_path / "data", tmp_path / "copy")
    with pytest.raises(httpx.TransportError):
        write(server, range(2, 3))
    assert server.process.wait(TIMEOUT_S) == 70
    assert cause in server.log()
    assert (tmp_path / "data").exists() == (change not in (delete, move))
