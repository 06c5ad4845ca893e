"""An archive with a gap is reported as such and heals while writes continue."""

from __future__ import annotations

import json
import re
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event
from typing import Any

import pytest

from program import Program, Server, until

#: As the first collection, it has its one shard in partition 4.
DOCS = "/v1/collections/docs"
ARCHIVE = ["--archive", "A", "--archive-interval-s", "1"]
CUTTING = [
    *("--journal-keep-bytes", "1000000", "--checkpoint-interval-ms", "500"),
    *("--dedup-window-s", "1"),
]


def upsert(server: Server, *ids: object, pad: int = 1, **more: object) -> Any:
    records = [
        {"id": str(n), "vector": [0.1, 7], "metadata": {"pad": "x" * pad}, **more} for n in ids
    ]
    return server.call("POST", f"{DOCS}/vectors", {"vectors": records})


def contents(server: Server) -> list[Any]:
    """All records with their versions."""
    body = {"limit": 10_000, "include": ["metadata", "vector"], "consistency_level": "strong"}
    records: list[Any] = server.call("POST", f"{DOCS}/vectors/scroll", body)["vectors"]
    assert all({"version", "vector", "metadata"} <= record.keys() for record in records)
    return records


def metric(server: Server, name: str) -> float:
    found = re.search(rf"^vecraft_archive_{name} (\S+)$", server.http.get("/metrics").text, re.M)
    assert found
    return float(found[1])


def snapshots(listed: str) -> dict[str, str | None]:
    return {s["name"]: s.get("problem") for s in json.loads(listed)["snapshots"]}


def test_a_lost_object_is_uploaded_again(program: Program, tmp_path: Path) -> None:
    server = program.serve("--data", "d", *ARCHIVE)
    server.call("POST", "/v1/snapshots", {"name": "empty"})
    server.call("PUT", DOCS, {"dimension": 2, "shards": 1})
    for n in range(3):
        upsert(server, n)
        server.call("POST", "/v1/snapshots", {"name": f"s{n}"})
    for position in (0, -1):
        sorted(tmp_path.glob("A/c/*/*/log/004/0*"))[position].unlink()
        server.call("POST", "/v1/snapshots", {"name": f"nightly{position}"})
    server.stop()
    assert not list(tmp_path.glob("A/c/*/*/bases/*")), "the journal had the records"
    assert "Every moment" in program.run("snapshot", "verify", "--from", "A").stdout
    program.run("snapshot", "restore", "--from", "A", "--to", "empty", "--data", "empty")

    shutil.copytree(tmp_path / "A", tmp_path / "short")
    max(tmp_path.glob("short/c/*/*/log/004/0*")).unlink()
    lost = "the newest objects of the archive are lost"
    assert lost in program.run("snapshot", "restore", "--from", "short", "--data", "r").stderr
    assert lost in program.run("snapshot", "verify", "--from", "short", code=1).stdout
    assert lost in program.run("snapshot", "info", "--from", "short", code=None).stdout
    assert lost in program.run("snapshot", "list", "--from", "short", "--json").stdout

    min(tmp_path.glob("A/c/*/*/log/004/0*")).unlink()
    listed = snapshots(program.run("snapshot", "list", "--from", "A", "--json").stdout)
    assert listed["empty"] is None
    assert "cannot be restored: docs" in str(listed["s2"])
    at = json.loads(program.run("snapshot", "show", "s2", "--from", "A", "--json").stdout)["hlc"]
    refused = program.run("snapshot", "create", "late", "--from", "A", "--at", at, code=1)
    assert "the archive has a gap" in refused.stderr
    assert "cannot be restored: docs" in refused.stderr


def cut_journal(program: Program) -> str:
    """Leaves a database without an archive whose journal is cut; returns an early version."""
    server = program.serve("--data", "d", *CUTTING)
    server.call("PUT", DOCS, {"dimension": 2, "shards": 1, "time_travel_window_s": 1})
    early: str = upsert(server, "early", "patched", "deleted")["hlc"]
    server.call("PATCH", f"{DOCS}/vectors/patched", {"metadata": {"patched": True}})
    server.call("DELETE", f"{DOCS}/vectors/deleted")
    # More than two segments: the last sealed one is never removed.
    for _ in range(30):
        upsert(server, *range(100), pad=50_000)

    def is_cut() -> bool:
        upsert(server, "tick")
        partitions = server.call("GET", "/v1/journal")["partitions"]
        return any(int(partition["first_offset"]) > 1 for partition in partitions)

    until(is_cut, "the journal to be cut")
    server.call("PATCH", DOCS, {"time_travel_window_s": 3600})
    server.stop()
    return early


@pytest.mark.last_tier
def test_a_database_whose_journal_was_cut_gets_a_full_backup(
    program: Program, tmp_path: Path
) -> None:
    early = cut_journal(program)
    # The backup reads the children of a split, and writes them as their root.
    server = program.serve("--data", "d")
    shards = server.call("GET", DOCS)["shards"] + 2
    server.call("PATCH", DOCS, {"shards": shards})
    until(lambda: len(server.call("GET", DOCS)["shard_states"]) == shards, "the split")
    server.stop()
    server = program.serve("--data", "d", *ARCHIVE)
    done = Event()

    def write() -> None:
        version = early
        while not done.is_set():
            version = upsert(server, "early", if_version=version)["hlc"]

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(write)
        try:
            server.run("snapshot", "create", "first")
        finally:
            done.set()
        writing.result()
    archive = server.call("GET", "/v1/archive")
    assert "problem" not in archive
    assert int(archive["oldest"]["hlc"]) > int(early)
    expected = contents(server)
    server.call("POST", "/v1/snapshots", {"name": "quiet"})

    program.run("snapshot", "restore", "--from", "A", "--to", "quiet", "--data", "r")
    restored = program.serve("--data", "r")
    assert contents(restored) == expected
    past = restored.http.post(f"{DOCS}/vectors/count", json={"as_of": early})
    assert "snapshot_expired" in past.text
    assert "the first moment that the restore of collection docs has kept" in past.text
    upsert(restored, "new")
    restored.stop()

    # The full backup is lost, and a file keeps the next one from being written.
    (blocked,) = tmp_path.glob("A/c/*/*/condensed/004")
    shutil.rmtree(blocked)
    blocked.touch()
    refused = server.http.post("/v1/snapshots", json={"name": "never"})
    assert refused.status_code == 503
    assert "the archive has a gap" in refused.text
    assert re.search(r"^first .* no$", server.run("snapshot", "list").stdout, re.M)
    archive = server.call("GET", "/v1/archive")
    assert "the archive has a gap" in archive["problem"]
    assert "newest" not in archive
    assert (metric(server, "gap"), metric(server, "recoverable_seconds")) == (1, 0)
    server.kill()

    server = program.serve("--data", "d", *ARCHIVE)
    assert (metric(server, "gap"), metric(server, "recoverable_seconds")) == (1, 0)
    blocked.unlink()
    until(lambda: metric(server, "gap") == 0, "the archive to heal by itself")
    assert metric(server, "recoverable_seconds") > 0
    server.stop()
    past_server = program.serve("--data", "past", "--archive", "A", "--at", "latest")
    assert contents(past_server) == expected
