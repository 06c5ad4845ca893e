"""The server of a folder waits for the next script, and is in the way of nothing meanwhile."""

from __future__ import annotations

import contextlib
import json
import os
import pty
import re
import shutil
import signal
import subprocess
import sys
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import vecraft
from vecraft import _linger

from program import HOME, LAUNCHER, TIMEOUT_S, Environment, Program, until

#: Writes the record of its second argument, prints its server and all ids, and runs the third.
SCRIPT = """
import json, pathlib, sys, vecraft
db = vecraft.connect(sys.argv[1])
docs = db.create_collection("docs", dimension=2)
docs.upsert({"id": sys.argv[2], "vector": [1, 0]})
pid = json.loads(pathlib.Path(sys.argv[1], "endpoint.json").read_text())["pid"]
print(pid, "".join(sorted(record.id for record in db.client.scroll("docs"))), flush=True)
exec(sys.argv[3])
"""


class Scripts:
    """Runs scripts with the default of lingering, and remembers their servers."""

    def __init__(self, program: Program) -> None:
        self.program = program
        self.folder = program.directory / "data"
        self.servers: set[int] = set()

    def start(
        self, id: str, then: str = "", folder: str = "data", env: Environment | None = None
    ) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [sys.executable, "-c", SCRIPT, folder, id, then],
            cwd=self.program.directory,
            env=self.program.environment({"VECRAFT_LINGER_S": None, "CI": None, **(env or {})}),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def read(self, script: subprocess.Popen[str]) -> tuple[int, str]:
        assert script.stdout and script.stderr
        line = script.stdout.readline()
        assert line, script.stderr.read()
        pid, ids = line.split()
        self.servers.add(int(pid))
        return int(pid), ids

    def run(
        self, id: str, then: str = "", folder: str = "data", env: Environment | None = None
    ) -> tuple[int, str]:
        """Returns the server and the ids, once the script has ended and its pipes are closed."""
        with self.start(id, then, folder, env) as script:
            printed = self.read(script)
            finish(script)
        return printed

    def lingering(self, folder: str = "data") -> int | None:
        file = self.program.directory / folder / "linger.json"
        pid = int(json.loads(file.read_text())["pid"]) if file.exists() else None
        return pid if pid and runs(pid) else None


@pytest.fixture
def scripts(program: Program) -> Iterator[Scripts]:
    made = Scripts(program)
    yield made
    for pid in filter(runs, made.servers):
        os.kill(pid, signal.SIGTERM)
        ends(pid)


def finish(script: subprocess.Popen[str]) -> None:
    _, errors = script.communicate(timeout=TIMEOUT_S)
    assert script.returncode == 0, errors
    assert all(line.startswith("Starting the server") for line in errors.splitlines()), errors


def runs(pid: int) -> bool:
    """A process that has ended has no arguments, also where no parent collects it."""
    shown = subprocess.run(["ps", "-ww", "-o", "args=", "-p", str(pid)], capture_output=True)
    return b"--exit-when-unused" in shown.stdout


def ends(pid: int) -> None:
    until(lambda: not runs(pid), f"the end of process {pid}")


def contents(folder: Path) -> dict[Path, int]:
    return {path: path.stat().st_mtime_ns for path in (folder, *folder.rglob("*"))}


def test_the_next_script_gets_the_same_process_and_what_the_folder_holds_then(
    scripts: Scripts, program: Program
) -> None:
    folder, copy = scripts.folder, program.directory / "copy"
    server, _ = scripts.run("a")
    assert scripts.lingering() == server
    assert not (folder / "endpoint.json").exists()
    assert (folder / "linger.json").stat().st_mode & 0o777 == 0o600
    before = contents(folder)
    assert any(path.is_file() for path in (folder / "nodes").rglob("*")), "it has checkpoints"
    shutil.copytree(folder, copy)
    listed = [line.split() for line in program.run("folder", "list").stdout.splitlines()]
    assert [str(server), "lingering", str(folder.resolve())] in listed
    assert contents(folder) == before

    assert scripts.run("b", env={"OLDPWD": "/", "SSH_TTY": "other"}) == (server, "ab")

    # As cp does, this writes into the files that exist.
    shutil.rmtree(folder / "nodes")
    shutil.copytree(copy, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("linger.json"))
    assert scripts.run("c", "db.close()") == (server, "ac")
    assert scripts.lingering() is None
    ends(server)


def test_two_scripts_share_it_and_it_stops_only_after_both(
    scripts: Scripts, program: Program
) -> None:
    with scripts.start("a", "sys.stdin.read()") as a, scripts.start("b", "sys.stdin.read()") as b:
        server, _ = scripts.read(a)
        assert scripts.read(b)[0] == server
        finish(a)
        assert scripts.lingering() is None
        assert "is in use" in program.run("folder", "stop", "data", code=4).stderr
        finish(b)
    assert scripts.lingering() == server
    before = contents(scripts.folder)
    assert "Stopped the server" in program.run("folder", "stop", "data").stdout
    assert not runs(server)
    assert contents(scripts.folder) == before, "its end must not disturb a copy"


def test_commands_take_the_folder(scripts: Scripts, program: Program) -> None:
    server, _ = scripts.run("a")
    assert "is now database" in program.run("archive", "new-identity", "--data", "data").stdout
    assert scripts.run("b") == (server, "ab")

    by_hand = program.serve("--data", "data")
    assert by_hand.call("POST", "/v1/collections/docs/vectors/count", {})["count"] == 2
    ends(server)
    assert scripts.run("c") == (by_hand.process.pid, "abc")
    assert scripts.lingering() is None


def test_other_settings_get_another_server_which_ends_with_its_folder(scripts: Scripts) -> None:
    first, _ = scripts.run("a")
    second, ids = scripts.run("b", env={"VECRAFT_MAX_K": "7"})
    assert (second != first, ids) == (True, "ab")
    ends(first)
    assert scripts.lingering() == second
    shutil.rmtree(scripts.folder)
    ends(second)
    assert not scripts.folder.exists()


def test_all_that_a_server_inherits_counts_as_settings(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    launcher, jar, config = (
        tmp_path / "bin/vecraft",
        tmp_path / "lib/vecraft-program.jar",
        tmp_path / "c",
    )
    for file in (launcher, jar, config):
        file.parent.mkdir(exist_ok=True)
        file.touch()
    monkeypatch.setenv("VECRAFT_CONFIG", str(config))

    def settings(program: Path = launcher, seconds: int = 1) -> str:
        return _linger.environment([str(program)], seconds)["VECRAFT_LINGER_SETTINGS"]

    def rewrite(file: Path) -> None:
        before = file.stat().st_ctime_ns
        until(lambda: file.write_text("new") and file.stat().st_ctime_ns != before)

    seen = [settings(), settings(seconds=2), settings(Path(LAUNCHER))]
    assert settings() == seen[0]
    for change in (
        lambda: rewrite(jar),
        lambda: rewrite(config),
        lambda: monkeypatch.setenv("KEY_OF_A_PROVIDER", "another"),
        lambda: monkeypatch.chdir(tmp_path),
    ):
        change()
        seen.append(settings())
    umask = os.umask(0o027)
    seen.append(settings())
    os.umask(umask)
    assert len(set(seen)) == len(seen)


def test_the_time_comes_from_the_call_the_variable_or_the_default(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("VECRAFT_LINGER_S")
    monkeypatch.delenv("CI", raising=False)
    assert _linger.seconds(None) == 600
    monkeypatch.setenv("CI", "true")
    assert _linger.seconds(None) == 0
    monkeypatch.setenv("VECRAFT_LINGER_S", "5")
    assert (_linger.seconds(None), _linger.seconds(0), _linger.seconds(0.5)) == (5, 0, 1)
    with pytest.raises(vecraft.VecraftError, match="linger_seconds is -1: give 0 to 86400"):
        vecraft.connect(tmp_path / "data", linger_seconds=-1)
    monkeypatch.setenv("VECRAFT_LINGER_S", "10m")
    with pytest.raises(vecraft.VecraftError, match="VECRAFT_LINGER_S is '10m'"):
        vecraft.connect(tmp_path / "data")
    assert not (tmp_path / "data").exists()


def test_a_server_starts_before_the_client_is_imported() -> None:
    script = "import sys, vecraft; vecraft.connect; assert 'vecraft_client' not in sys.modules"
    subprocess.run([sys.executable, "-c", script], check=True)
    assert all(getattr(vecraft, name) and name in dir(vecraft) for name in vecraft.__all__)


@pytest.mark.last_tier
@pytest.mark.parametrize("env", [{"VECRAFT_LINGER_S": "0"}, {"CI": "1"}, {"VECRAFT_LINGER_S": "1"}])
def test_it_ends_when_it_is_switched_off_or_its_time_is_over(
    env: Environment, scripts: Scripts
) -> None:
    ends(scripts.run("a", env=env)[0])
    assert scripts.lingering() is None


@pytest.mark.last_tier
def test_a_killed_script_leaves_no_server_and_a_killed_server_no_obstacle(scripts: Scripts) -> None:
    # So ends every process of a container whose first process has ended.
    first, _ = scripts.run("a")
    os.kill(first, signal.SIGKILL)
    with scripts.start("b", "sys.stdin.read()") as script:
        second, ids = scripts.read(script)
        script.kill()
    assert ids == "ab"
    ends(second)
    assert scripts.lingering() is None


@pytest.mark.last_tier
def test_a_copied_moved_or_replaced_folder_gets_its_own_server(scripts: Scripts) -> None:
    folder = scripts.folder
    first, _ = scripts.run("a")
    shutil.copytree(folder, folder.with_name("copy"))
    of_copy, ids = scripts.run("b", "db.close()", "copy")
    assert (of_copy != first, ids, scripts.lingering()) == (True, "ab", first)

    folder.rename(folder.with_name("moved"))
    folder.with_name("copy").rename(folder)
    assert scripts.run("c")[1] == "abc"
    assert scripts.run("d", folder="moved")[1] == "ad"
    ends(first)

    shutil.rmtree(folder)
    assert scripts.run("e")[1] == "e"


@pytest.mark.last_tier
def test_a_folder_that_is_deleted_before_the_script_ends_stays_deleted(scripts: Scripts) -> None:
    # In one step, because a server that is in use may be writing a checkpoint.
    delete = "import os, shutil; os.rename('data', 'gone'); shutil.rmtree('gone')"
    ends(scripts.run("a", delete)[0])
    assert not scripts.folder.exists()


@pytest.mark.last_tier
def test_backups_restores_and_repairs_work(scripts: Scripts, program: Program) -> None:
    env = {"VECRAFT_ARCHIVE": str(program.directory / "archive")}
    first, _ = scripts.run("a", env=env)
    assert scripts.run("b", "db.backup('backup')", env=env) == (first, "ab")
    assert scripts.run("c", "db.close()", "backup")[1] == "abc"

    server, _ = scripts.run("d", env=env)
    assert (
        "intact" in program.run("journal", "repair", "--data", "data", "--from", "archive").stdout
    )
    assert scripts.lingering() == server
    shutil.rmtree(scripts.folder)
    program.run("snapshot", "restore", "--from", "archive", "--data", "data")
    assert scripts.run("e")[1] == "abde"
    ends(server)


@pytest.mark.last_tier
def test_a_folder_that_was_damaged_meanwhile_is_reported(scripts: Scripts) -> None:
    server, _ = scripts.run("a")
    (scripts.folder / "journal/clock").write_text("something else")
    with scripts.start("b") as script:
        assert "clock: both slots are damaged" in script.communicate(timeout=TIMEOUT_S)[1]
    ends(server)


@pytest.mark.last_tier
@pytest.mark.parametrize("release", ["38647442", "eafcbf78"])
def test_a_released_package_works_before_beside_and_after_it(
    release: str, scripts: Scripts, program: Program
) -> None:
    checkout = program.directory / "release"
    with tarfile.open(HOME / "e2e/compat/api" / release / "client.tar.xz") as archive:
        archive.extractall(checkout, filter="data")
    (checkout / "vecraft").symlink_to(LAUNCHER)
    sources = (str(checkout / "gateway" / part / "python/src") for part in ("clients", "package"))
    released = {"PYTHONPATH": os.pathsep.join(sources)}

    first, _ = scripts.run("a")
    second, ids = scripts.run("b", "assert not hasattr(vecraft, '_linger')", env=released)
    assert (second != first, ids) == (True, "ab")
    assert not (scripts.folder / "linger.json").exists()
    ends(first)
    ends(second)

    with scripts.start("c", "sys.stdin.read()") as today:
        third, _ = scripts.read(today)
        with scripts.start("d", "sys.stdin.read(); db.close()", env=released) as earlier:
            assert scripts.read(earlier) == (third, "abcd")
            finish(today)
            finish(earlier)
    ends(third)


@pytest.mark.last_tier
def test_it_holds_neither_the_terminal_nor_a_pipe_of_its_script(scripts: Scripts) -> None:
    # An ssh session, and the step of a CI job, end when the last process has closed these.
    (terminal, device), (output, inherited) = pty.openpty(), os.pipe()
    subprocess.run(
        [sys.executable, "-c", SCRIPT, "data", "a", ""],
        cwd=scripts.program.directory,
        env=scripts.program.environment({"VECRAFT_LINGER_S": "600"}),
        stdin=device,
        stdout=device,
        stderr=device,
        pass_fds=[inherited],
        check=True,
    )
    server = scripts.lingering()
    assert server
    scripts.servers.add(server)
    os.close(device)
    os.close(inherited)
    for end in (terminal, output):
        # Linux reports the end of a terminal as an error.
        with contextlib.suppress(OSError), open(end, "rb") as stream:
            stream.read()
    assert runs(server)
    assert os.getsid(server) == server


@pytest.mark.last_tier
def test_at_most_four_linger(scripts: Scripts) -> None:
    servers = [scripts.run("a", folder=f"data-{n}")[0] for n in range(5)]
    assert scripts.lingering("data-0") == servers[0]
    assert scripts.lingering("data-4") is None
    ends(servers[4])


@pytest.mark.last_tier
@pytest.mark.skipif(sys.platform != "linux", reason="it reads /proc")
def test_it_warms_up_outside_the_folder_and_then_rests(scripts: Scripts, program: Program) -> None:
    temporary = program.directory / "tmp"
    temporary.mkdir()
    options = f"{os.environ.get('VECRAFT_JAVA_OPTS', '')} -Djava.io.tmpdir={temporary}"
    env = {"VECRAFT_WARM_UP_S": "1", "VECRAFT_JAVA_OPTS": options}
    with_texts = "db.create_collection('notes')"
    server, _ = scripts.run("a", with_texts, env=env)
    until(lambda: list(temporary.glob("vecraft-warming*")), "the warming")
    assert scripts.run("b", env=env) == (server, "ab")
    before = contents(scripts.folder)
    until(lambda: not list(temporary.glob("vecraft-warming*")), "the end of the warming")

    def rests() -> bool:
        def ticks() -> list[str]:
            return Path(f"/proc/{server}/stat").read_text().split()[13:15]

        began = ticks()
        time.sleep(2)
        return ticks() == began

    until(rests, "two seconds without a tick of the processor")
    assert contents(scripts.folder) == before
    assert '"level":"WARN"' not in (scripts.folder / "server.log").read_text()
    held = {os.readlink(file) for file in Path(f"/proc/{server}/fd").iterdir()}
    held |= set(Path(f"/proc/{server}/maps").read_text().split())
    inside = {Path(name).name for name in held if name.startswith(str(scripts.folder.resolve()))}
    assert inside == {"endpoint.lock", "server.log"}


@pytest.mark.last_tier
def test_an_idle_notebook_gets_its_heap_back_and_then_wakes_its_server(scripts: Scripts) -> None:
    log = scripts.program.directory / "gc.log"
    notebook = """
docs.upload({"id": i, "vector": [1, i], "note": "x" * 50_000} for i in range(2_000))
input()
docs.upsert({"id": "late", "vector": [-1, 0]})
print(docs.search([-1, 0], k=1)[0].id)
"""
    # A collection that the JVM makes to clean its code cache would free the garbage first.
    flags = f"-XX:TieredStopAtLevel=1 -XX:SweeperThreshold=100 -Xlog:gc:file={log}"
    with scripts.start("a", notebook, env={"VECRAFT_JAVA_OPTS": flags}) as script:
        scripts.read(script)
        until(lambda: "System.gc()" in log.read_text(), "a collection of garbage")
        used, kept = re.findall(r"System.gc\D+(\d+)M->\d+M\((\d+)M", log.read_text())[0]
        assert int(kept) < int(used)
        assert script.communicate("\n", TIMEOUT_S)[0] == "late\n"
