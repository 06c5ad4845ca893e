"""The runner of `./vecraft test`, in a small checkout whose suites are a few lines of shell."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

TIERS = Path(__file__).resolve().parents[1] / "tiers"
TIMEOUT_S = 120
SLOW = "store:last:SlowTest"

# A suite notes its name and seed, and then runs the script that the test has left for it.
RUN = """#!/bin/sh
cd "$(dirname "$0")/../target"
name=${VECRAFT_SUITE:-build}
[ "$1" = suite ] || name=build
echo "$name $VECRAFT_SEED" >>ran
if [ -f "$name.sh" ]; then . "./$name.sh"; fi
"""
# It has a child, a paused child, and an orphan in another session, as a folder's server is.
HANGING = f"""
sleep 600 & echo $! >pids
sleep 600 & echo $! >>pids; kill -STOP $!
{sys.executable} -c 'import subprocess as s
print(s.Popen(["sleep", "600"], start_new_session=True).pid)' >>pids
echo $$ >>pids; mv pids started; wait
"""
SOURCES = {
    ".gitignore": "target/\n.vecraft/\n__pycache__/\n",
    "pom.xml": "<module>store</module>",
    "e2e/run": RUN,
    "store/src/test/PlainTest.java": "class PlainTest {}",
    "store/src/test/SlowTest.java": '@Tag("last_tier")\nclass SlowTest {}',
    "store/src/test/Contract.java": 'abstract class Contract {\n  @Tag("last_tier")\n}',
    "store/src/test/HeirTest.java": "final class HeirTest extends Contract {}",
    "target/bin/docker": "#!/bin/sh\n",
}


class Checkout:
    def __init__(self, home: Path) -> None:
        self.home = home
        self.started: list[subprocess.Popen[str]] = []
        shutil.copytree(TIERS, home / "e2e/tiers")
        for name, text in SOURCES.items():
            self.write(name, text)
            (home / name).chmod(0o755)
        subprocess.run(["git", "init", "-q"], cwd=home, check=True)
        subprocess.run(["git", "add", "."], cwd=home, check=True)
        needs = ("ETCD", "MINIO", "CURL", "CHROMIUM", "NPM")
        self.environment = {f"VECRAFT_{need}": "true" for need in needs} | {
            "PATH": f"{home}/target/bin:{os.environ['PATH']}",
            "VECRAFT_TEST_WORKERS": "4",
        }

    def write(self, name: str, text: str) -> None:
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).write_text(text)

    def script(self, suite: str, text: str) -> None:
        self.write(f"target/{suite.replace(':', '-')}.sh", text)

    def start(self, *options: str) -> subprocess.Popen[str]:
        self.write("target/ran", "")
        process = subprocess.Popen(
            [sys.executable, self.home / "e2e/tiers/main.py", *options],
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
            # A test run in the background of a shell inherits an ignored SIGINT.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        self.started.append(process)
        return process

    def run(self, *options: str, code: int) -> list[str]:
        process = self.start(*options)
        output = process.communicate(timeout=TIMEOUT_S)[0]
        assert process.returncode == code, output
        return output.splitlines()

    def ran(self) -> dict[str, str]:
        """The suites of the latest run with their seeds, but for those that every run has."""
        lines = (line.split(" ") for line in (self.home / "target/ran").read_text().splitlines())
        return {name: seed for name, seed in lines if name not in ("build", "lint")}

    def outcomes(self, *options: str) -> dict[str, str]:
        lines = self.run("--all", "--list", *options, code=0)[:-1]
        return {line.split()[-1]: line.rpartition(" ")[0].strip() for line in lines}

    def hanging_processes(self) -> list[int]:
        give_up = time.monotonic() + TIMEOUT_S
        while not (self.home / "target/started").exists():
            assert time.monotonic() < give_up
            time.sleep(0.02)
        return [int(pid) for pid in (self.home / "target/started").read_text().split()]


@pytest.fixture
def checkout(tmp_path: Path) -> Iterator[Checkout]:
    made = Checkout(tmp_path)
    yield made
    for process in made.started:
        process.kill()
        process.communicate()


def assert_ended(pids: list[int]) -> None:
    # Only on Linux does the guard adopt an orphan.
    assert len(pids) == 4
    for pid in pids if sys.platform == "linux" else pids[:2]:
        with pytest.raises(ProcessLookupError):
            os.kill(pid, 0)


def test_only_a_tree_on_which_every_suite_has_passed_is_a_success(checkout: Checkout) -> None:
    assert set(checkout.outcomes().values()) == {"not run"}
    output = checkout.run("--all", "--only", "store:last", code=3)
    assert output[-1].startswith("The last tier is not finished")
    assert list(checkout.ran()) == ["store-last-HeirTest", "store-last-SlowTest"]
    (seed,) = set(checkout.ran().values())

    checkout.script("compat", "exit 1")
    checkout.script("api", "echo 'Left out: cut networks'")
    output = checkout.run("--all", code=1)
    assert "store-last-SlowTest" not in checkout.ran()
    assert set(checkout.ran().values()) == {seed}
    assert output[-3:-1] == ["failed   compat", "partial  api"]
    assert re.fullmatch(rf".* --seed {seed}: 1 failed, 1 partial, \d+ passed\.", output[-1])

    checkout.script("compat", "")
    checkout.run("--all", code=3)
    assert set(checkout.ran()) == {"compat", "api"}
    checkout.script("api", "")
    success = f"All {len(checkout.outcomes())} suites have passed on this tree with --seed {seed}."
    assert checkout.run("--all", code=0)[-1] == success
    assert checkout.run("--all", code=0)[-1] == success
    assert checkout.ran() == {}

    for tier in (["--quick"], []):
        checkout.run(*tier, code=0)
        assert "store" in checkout.ran()

    checkout.script("build", "exit 1")
    assert checkout.run("--all", "--only", SLOW, code=1)[-1] == "Suites: 1 passed, 1 failed"
    checkout.script("build", "")
    checkout.script("lint", "exit 1")
    checkout.run("--all", "--only", SLOW, code=1)
    assert checkout.outcomes()["lint"] == "failed"


def test_the_record_belongs_to_a_tree_and_a_seed(checkout: Checkout) -> None:
    checkout.run("--all", "--only", SLOW, "--seed", "5", code=3)
    for other in (["--seed", "6"], ["-Dother"], ["--fresh"]):
        assert checkout.outcomes(*other)[SLOW] == "not run"
    checkout.write("untracked", "")
    assert checkout.outcomes()[SLOW] == "not run"
    (checkout.home / "untracked").unlink()
    checkout.write("pom.xml", SOURCES["pom.xml"] + " ")
    assert checkout.outcomes()[SLOW] == "not run"
    checkout.write("pom.xml", SOURCES["pom.xml"])
    assert checkout.outcomes()[SLOW] == "passed"

    checkout.run("--all", "--only", "api", "--fresh", code=3)
    assert checkout.ran()["api"] != "5"
    assert checkout.outcomes("--seed", "5")[SLOW] == "not run"


def test_a_suite_during_which_the_tree_changes_does_not_count(checkout: Checkout) -> None:
    checkout.script("store:last:HeirTest", "touch ../edited")
    output = checkout.run("--all", "--only", "store:last", code=1)
    assert output[-1].endswith("the tree has changed: edited")
    assert list(checkout.ran()) == ["store-last-HeirTest"]
    for _ in ("the new tree", "the old tree"):
        assert checkout.outcomes()["store:last:HeirTest"] == "not run"
        (checkout.home / "edited").unlink(missing_ok=True)


def test_tests_whose_needs_are_missing_have_not_passed(checkout: Checkout) -> None:
    checkout.write("store/src/test/EtcdTest.java", '@Tag("etcd")\nclass EtcdTest {}')
    checkout.environment["VECRAFT_ETCD"] = "missing"
    checkout.run("--all", "--only", "store", "cluster", code=3)
    outcomes = checkout.outcomes()
    assert (outcomes["store"], outcomes["cluster"]) == ("partial", "not run")
    assert "there is no etcd" in checkout.run("--quick", "--complete", code=1)[-1]


@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_an_interrupted_run_leaves_no_process_and_is_continued(
    checkout: Checkout, how: signal.Signals
) -> None:
    checkout.script(SLOW, HANGING)
    runner = checkout.start("--all", "--only", "store:last")
    pids = checkout.hanging_processes()
    os.killpg(runner.pid, how)
    output = runner.communicate(timeout=TIMEOUT_S)[0]
    if how != signal.SIGKILL:
        assert runner.returncode == 130
        assert f"not run  {SLOW}\n" in output
        assert_ended(pids)
    outcomes = checkout.outcomes()
    assert (outcomes["store:last:HeirTest"], outcomes[SLOW]) == ("passed", "not run")

    checkout.script(SLOW, "")
    checkout.run("--all", code=0)
    assert_ended(pids)
    assert "store-last-SlowTest" in checkout.ran()
    assert "store-last-HeirTest" not in checkout.ran()


def test_python_files_of_this_checkout_are_cut_by_their_marks_alone() -> None:
    command = [sys.executable, TIERS / "main.py", "--all", "--list"]
    listed = subprocess.check_output(command, text=True).split()
    assert "launcher:last:test_undo" in listed
    assert "launcher:last:test_tiers" not in listed


def test_an_unknown_tag_is_refused_before_anything_runs(checkout: Checkout) -> None:
    checkout.write("store/src/test/OldTest.java", '@Tag("long")\nclass OldTest {}')
    (line,) = checkout.run("--quick", code=1)
    assert 'store/src/test/OldTest.java has the unknown tag "long"' in line
