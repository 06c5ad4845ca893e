"""The server of a folder: started by its first user, shared, and gone with its last one."""

from __future__ import annotations

import contextlib
import errno
import json
import multiprocessing
import os
import pickle
import signal
import subprocess
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

import pytest

import vecraft
from vecraft import _folder, _locks, _program

#: Another process, as a second notebook is one: it writes a record and waits.
OTHER = """
import sys, vecraft
db = vecraft.connect(sys.argv[1])
docs = db.create_collection("docs", dimension=2)
docs.upsert({"id": sys.argv[2], "vector": [1, 0]})
print("written", flush=True)
sys.stdin.read()
"""


@contextlib.contextmanager
def other_process(folder: Path, id: str) -> contextlib.AbstractContextManager[subprocess.Popen]:
    """Another process that uses the folder; it is killed at the end."""
    arguments = [sys.executable, "-c", OTHER, str(folder), id]
    with subprocess.Popen(
        arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            assert process.stdout.readline() == "written\n"
            yield process
        finally:
            process.kill()


def server_of(folder: Path) -> int:
    """The process id of the folder's server."""
    return json.loads((folder / "endpoint.json").read_text())["pid"]


def is_served(folder: Path) -> bool:
    """Whether a server runs for the folder."""
    locks = _locks.LockFile(folder / "endpoint.lock")
    try:
        return locks.is_held_elsewhere(_locks.SERVER)
    finally:
        locks.close()


def test_a_server_outlives_a_killed_process_only_while_another_uses_it(tmp_path: Path) -> None:
    with other_process(tmp_path, "first"):
        server = server_of(tmp_path)
        with vecraft.connect(tmp_path) as db:
            assert server_of(tmp_path) == server
            with other_process(tmp_path, "second"):
                pass
            # Only a strong read is sure to see what another process has written since connect.
            assert db.client.count("docs", consistency_level="strong") == 2
        assert is_served(tmp_path)
    until = time.monotonic() + 60
    while is_served(tmp_path):
        assert time.monotonic() < until
        time.sleep(0.1)
    with vecraft.connect(tmp_path) as db:
        assert db.collection("docs").count() == 2
        assert is_served(tmp_path)
    assert not is_served(tmp_path)


def test_the_next_script_finds_what_the_last_one_wrote(tmp_path: Path) -> None:
    with vecraft.connect(tmp_path) as db:
        db.create_collection("docs", dimension=2).upload(
            {"id": i, "vector": [1, i]} for i in range(5_000)
        )
    with vecraft.connect(tmp_path) as db:
        docs = db.collection("docs")
        assert (docs.count(), len(docs.search([1, 1]))) == (5_000, 10)


def test_a_killed_server_is_started_again(tmp_path: Path) -> None:
    with vecraft.connect(tmp_path) as db:
        docs = db.create_collection("docs", dimension=2)
        docs.upsert({"id": "a", "vector": [1, 0]})
        os.kill(server_of(tmp_path), signal.SIGKILL)
        assert docs.get("a").vector == [1, 0]


def _count_in_child(docs: vecraft.Collection, results: multiprocessing.SimpleQueue) -> None:
    docs.upsert({"id": "child", "vector": [0, 0, 0, 1]})
    results.put(docs.count())


def test_a_forked_process_uses_it_too(docs: vecraft.Collection) -> None:
    docs.upsert({"id": "parent", "vector": [1, 0, 0, 0]})
    context = multiprocessing.get_context("fork")
    results = context.SimpleQueue()
    child = context.Process(target=_count_in_child, args=(docs, results))
    child.start()
    child.join(60)
    assert child.exitcode == 0
    assert results.get() == 2
    assert docs.count() == 2


def test_a_server_is_found_by_its_address(folder: Path, docs: vecraft.Collection) -> None:
    key = (folder / "admin.key").read_text().strip()
    endpoint = json.loads((folder / "endpoint.json").read_text())["endpoint"]
    with vecraft.connect(endpoint, api_key=key) as other:
        assert docs.name in [collection.name for collection in other.collections()]
    with vecraft.connect(endpoint) as other, pytest.raises(vecraft.VecraftError, match="key"):
        other.collections()


@pytest.mark.parametrize(
    ("program", "code", "message"),
    [
        ("echo \"Unknown option: '--exit-when-unused'\"; exit 2", "program_too_old", "update it"),
        ("echo '{}'; echo 'error: no space left'; exit 1", "server_start_failed", "no space left"),
        ("exit 3", "server_start_failed", "status 3 without a message"),
        ("echo 'Data: here'; kill -9 $$", "server_start_failed", "a signal .Killed"),
        (
            "echo 'Invalid value for --port'; echo 'Usage: x'; echo \"Try 'vecraft'\"; exit 2",
            "server_start_failed",
            "start: Invalid value for --port .its output",
        ),
        (
            "echo 'Picked up JAVA_TOOL_OPTIONS: -Xx'; echo 'Unrecognized option'; exit 1",
            "server_start_failed",
            "JAVA_TOOL_OPTIONS: -Xx; Unrecognized option",
        ),
        (
            """echo '{"level":"ERROR","formattedMessage":"fatal: no disk"}'; """
            "echo 'API keys are required; the first one is in admin.key'; exit 70",
            "server_start_failed",
            "start: fatal: no disk .its output",
        ),
        ("echo 'error: journal is in use by process 7'; exit 1", "folder_in_use", "process 7"),
    ],
)
def test_a_server_that_does_not_start_says_why(
    program: str, code: str, message: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_program, "command", lambda: ["/bin/sh", "-c", program])
    monkeypatch.setattr(_folder, "_PUBLISH_SECONDS", 0.1)
    with pytest.raises(vecraft.ServerStartError, match=message) as raised:
        vecraft.connect(tmp_path)
    assert raised.value.code == code


def test_a_missing_program_and_a_file_are_named(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_program, "command", lambda: [str(tmp_path / "none")])
    with pytest.raises(vecraft.ServerStartError, match="none"):
        vecraft.connect(tmp_path)
    (tmp_path / "file").touch()
    with pytest.raises(vecraft.ServerStartError, match="is a file"):
        vecraft.connect(tmp_path / "file")


def test_a_damaged_folder_is_named_as_the_cause(tmp_path: Path) -> None:
    (tmp_path / "journal").mkdir()
    (tmp_path / "journal/clock").write_text("something else")
    with pytest.raises(vecraft.ServerStartError, match="clock: both slots are damaged"):
        vecraft.connect(tmp_path)


def test_a_read_only_file_system_stops_a_folder_but_not_the_program(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*arguments: object) -> None:
        raise OSError(errno.EROFS, os.strerror(errno.EROFS))

    for file in ("program/bin/vecraft", "program/lib/vecraft-program.jar"):
        (tmp_path / file).parent.mkdir(parents=True)
        (tmp_path / file).touch()
    with monkeypatch.context() as read_only:
        read_only.setattr(_program, "PACKAGE", tmp_path)
        read_only.setattr(os, "utime", refuse)
        read_only.setattr(os, "open", refuse)
        assert _program.command() == [str(tmp_path / "program/bin/vecraft")]
        with pytest.raises(vecraft.ServerStartError, match="Read-only file system"):
            vecraft.connect(tmp_path)


def test_a_second_connect_sees_what_the_first_has_written(
    folder: Path, docs: vecraft.Collection
) -> None:
    for written in range(1, 11):
        docs.upsert({"id": written, "vector": [1, 0, 0, 0]})
        with vecraft.connect(folder) as second:
            assert second.collection(docs.name).info().records == written


def _write_and_count(db: vecraft.Database, docs: vecraft.Collection) -> int:
    docs.upsert({"id": "worker", "vector": [0, 0, 0, 1]})
    return db.collection(docs.name).count()


@pytest.mark.parametrize("by_address", [False, True])
def test_a_database_and_a_collection_are_arguments_of_a_pool(
    by_address: bool, folder: Path, docs: vecraft.Collection
) -> None:
    key = (folder / "admin.key").read_text().strip()
    endpoint = json.loads((folder / "endpoint.json").read_text())["endpoint"]
    context = multiprocessing.get_context("spawn")
    with (
        vecraft.connect(endpoint if by_address else folder, api_key=key) as db,
        ProcessPoolExecutor(1, context) as pool,
    ):
        own = db.collection(docs.name)
        own.upsert({"id": "parent", "vector": [1, 0, 0, 0]})
        assert pool.submit(_write_and_count, db, own).result() == 2
        pickle.loads(pickle.dumps(db)).close()
        assert db.client.count(own.name, consistency_level="strong") == 2
