"""The runner of `./vecraft test`, in a small checkout whose suites are a few lines of shell."""

from __future__ import annotations

import os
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

# A suite notes its name, seed, scale and tags, and runs the script that the test has left for it.
RUN = """#!/bin/sh
cd "$(dirname "$0")/../target"
name=${VECRAFT_SUITE:-$1}
[ "$1" != suite ] || echo "$name,$VECRAFT_SEED,$VECRAFT_SCALE,$VECRAFT_TAGS" >>ran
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
    "pom.xml": "<module>store</module>\n<module>journal/catalog</module>",
    "e2e/run": RUN,
    "store/src/test/PlainTest.java": "class PlainTest {}",
    "store/src/test/ScaledTest.java": 'Integer.getInteger("vecraft.scale", 1)',
    "journal/catalog/src/test/EtcdTest.java": "",
    "e2e/src/test/cluster/OneTest.java": "",
    "e2e/src/test/cluster/OtherTest.java": "",
    "target/bin/initdb": "",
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
        needs = ("ETCD", "MINIO", "CURL", "CHROMIUM", "NPM", "PGBOUNCER")
        needs += ("ARGOCD", "HELM", "REDIS_SERVER", "TESSERACT")
        self.environment = {f"VECRAFT_{need}": "true" for need in needs} | {
            "PATH": f"{home}/target/bin:{os.environ['PATH']}",
            "VECRAFT_POSTGRES": f"{home}/target/bin",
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

    def ran(self) -> dict[str, list[str]]:
        """The suites of the latest run, each with its seed, scale and tags."""
        lines = (line.split(",") for line in (self.home / "target/ran").read_text().splitlines())
        return {name: settings for name, *settings in lines}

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
    shutil.rmtree((tmp_path / ".vecraft/scratch").resolve(), ignore_errors=True)


def assert_ended(pids: list[int]) -> None:
    # Only on Linux does the guard adopt an orphan.
    assert len(pids) == 4
    for pid in pids if sys.platform == "linux" else pids[:2]:
        with pytest.raises(ProcessLookupError):
            os.kill(pid, 0)


def repetition(output: list[str]) -> list[str]:
    (command,) = (line for line in output if line.startswith("  ./vecraft test "))
    return command.split()[2:]


def test_a_higher_tier_has_more_suites_more_tags_and_a_larger_scale(checkout: Checkout) -> None:
    checkout.run(code=0)
    first = checkout.ran()
    assert first["store"] == ["", "1", "!ci_tier & !last_tier & !soak"]
    checkout.run("--quick", "--fresh", code=0)
    assert checkout.ran() == first
    checkout.run("--ci", code=0)
    ci = checkout.ran()
    assert ci["store"] == ["", "2", "!last_tier & !soak"]
    checkout.run("--all", "--seed", "5", code=0)
    assert checkout.ran()["store"] == ["5", "8", "!soak"]
    assert first.keys() < ci.keys() < checkout.ran().keys()


def test_the_halves_of_this_checkout_have_every_suite_once() -> None:
    def listed(*options: str) -> list[str]:
        command = [sys.executable, TIERS / "main.py", "--list", *options]
        return subprocess.check_output(command, text=True).split()

    whole = listed("--all")
    assert sorted(listed("--all", "local") + listed("--all", "kubernetes")) == sorted(set(whole))
    assert {path.stem for path in TIERS.parent.glob("src/test/**/*Test.java")} < set(whole)
    assert {"kubernetes", "ClusterEverythingTest", "ClusterFaultsTest"} < set(listed("--ci"))


def test_a_failed_run_prints_the_command_that_repeats_its_failures(checkout: Checkout) -> None:
    checkout.script("compat", "exit 1")
    output = checkout.run("--all", "--only", "store", "compat", code=1)
    failed = checkout.ran()["compat"]
    checkout.script("compat", "")
    checkout.run(*repetition(output), code=0)
    assert checkout.ran() == {"compat": failed}

    checkout.script("build", "exit 1")
    assert checkout.run(code=1)[-1] == "Suites: 1 passed, 1 failed"
    assert checkout.ran() == {}


def test_only_takes_folders_classes_and_suites_of_higher_tiers(checkout: Checkout) -> None:
    checkout.run("--only", "python", "store:last:PlainTest", "OneTest", code=0)
    assert set(checkout.ran()) == {"python-client", "python-package", "store-PlainTest", "OneTest"}
    assert checkout.ran()["OneTest"] == ["", "8", "!soak"]
    assert "there is no suite stor;" in checkout.run("--only", "stor", code=2)[-1]


def test_what_is_left_out_is_named_and_fails_a_complete_run(checkout: Checkout) -> None:
    checkout.script("store", "echo 'Left out: cut networks'")
    assert "  store: cut networks" in checkout.run("--only", "store", code=0)
    checkout.run("--only", "store", "--complete", code=1)
    checkout.script("store", "")
    checkout.environment["VECRAFT_ETCD"] = "missing"
    checkout.run("--complete", code=0)
    checkout.run("--all", "--seed", "5", "--only", "journal", "cluster", code=3)
    assert checkout.ran() == {"journal-catalog": ["5", "8", "!soak & !etcd"]}
    assert "there is no etcd" in checkout.run("--ci", "--complete", code=1)[-1]


def test_clusters_run_one_at_a_time(checkout: Checkout) -> None:
    for suite in ("OneTest", "OtherTest"):
        checkout.script(suite, "mkdir busy && sleep 0.5 && rmdir busy")
    checkout.run("--only", "OneTest", "OtherTest", code=0)


def test_a_suite_over_its_budget_is_reported_and_passes(checkout: Checkout) -> None:
    checkout.write("e2e/tiers/budgets.toml", "default.first = 100\nstore.first = 0")
    checkout.script("store", f"{sys.executable} -c 'import os\nwhile sum(os.times()[:2]) < 0.2: 0'")
    (line,) = (line for line in checkout.run(code=0) if "over its budget" in line)
    assert " store " in line


def test_a_soak_takes_new_seeds_until_one_fails(checkout: Checkout) -> None:
    soaked = checkout.run("--soak", "1", "--list", code=0)
    assert [suite for suite in soaked if "store" in suite] == ["store:ScaledTest"]
    checkout.script("store", '[ "$VECRAFT_SEED" = 5 ]')
    checkout.run("--soak", "0", "--seed", "5", "--only", "store", code=0)
    output = checkout.run("--soak", "60", "--seed", "5", "--only", "store", code=1)
    seed, scale, tags = checkout.ran()["store"]
    assert (scale, tags) == ("32", "")
    assert repetition(output) == ["--soak", "60", "--seed", seed, "--only", "store"]


@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_an_interrupted_run_leaves_no_process(checkout: Checkout, how: signal.Signals) -> None:
    checkout.script("OtherTest", HANGING)
    runner = checkout.start("--only", "OneTest", "OtherTest")
    pids = checkout.hanging_processes()
    os.killpg(runner.pid, how)
    output = runner.communicate(timeout=TIMEOUT_S)[0]
    if how != signal.SIGKILL:
        assert runner.returncode == 130
        assert repetition(output.splitlines()) == ["--only", "OtherTest"]
        assert_ended(pids)
    checkout.run("--only", "OneTest", code=0)
    assert_ended(pids)


def test_an_unknown_tag_is_refused(tmp_path: Path) -> None:
    home = TIERS.parents[1]
    java = Path(os.environ["JAVA_HOME"]) / "bin"
    libraries = (home / "journal/common/target/test.classpath").read_text()
    path = f"{tmp_path}:{home}/target/hooks:{home}/e2e/hooks:{libraries}"
    source = tmp_path / "OldTest.java"
    source.write_text(
        'import org.junit.jupiter.api.*; @Tag("long") class OldTest { @Test void t() {} }'
    )
    subprocess.run([java / "javac", "-cp", path, source], check=True)
    junit = ["org.junit.platform.console.ConsoleLauncher", "execute", "--select-class=OldTest"]
    done = subprocess.run([java / "java", "-cp", path, *junit], capture_output=True, text=True)
    assert done.returncode != 0
    assert 'OldTest has the unknown tag "long"' in done.stderr
