"""The runner of `./vecraft test`, in a small checkout whose suites are a few lines of shell."""

from __future__ import annotations

import json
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
[ "$1" != suite ] || echo "$VECRAFT_PART" >"$name.parts"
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
# The keeper of the shared Kubernetes.
NODE = """
echo node >>nodes; touch "$VECRAFT_SHARED_NODE/ready"
while [ -f "$VECRAFT_SHARED_NODE/ready" ]; do sleep 0.05; done
"""
# The time does not advance, unless a suite writes another number of minutes into this file.
FAKE_CLOCK = """from pathlib import Path
def now():
    file = Path(__file__).parents[2] / "target/minutes"
    return 60 * float(file.read_text() or 0) if file.exists() else 0
"""
CLUSTER = '@Tag("last_tier")\n@Tag("etcd")'
SOURCES = {
    "e2e/tiers/budgets.toml": "",
    "target/node.sh": NODE,
    "pom.xml": "<module>store</module>\n<module>journal/catalog</module>",
    "e2e/run": RUN,
    "store/src/test/PlainTest.java": "class PlainTest {}",
    "store/src/test/ScaledTest.java": 'Integer.getInteger("vecraft.scale", 1)',
    "store/src/test/PodTest.java": '@Tag("kubernetes")\nInteger.getInteger("vecraft.scale", 1)',
    "journal/catalog/src/test/EtcdTest.java": "",
    "e2e/src/test/cluster/OneTest.java": CLUSTER,
    "e2e/src/test/cluster/OtherTest.java": CLUSTER,
    "target/bin/initdb": "",
    "target/bin/docker": "#!/bin/sh\n",
    "target/bin/qemu-aarch64": "",
}


class Checkout:
    def __init__(self, home: Path) -> None:
        self.home = home
        self.started: list[subprocess.Popen[str]] = []
        shutil.copytree(TIERS, home / "e2e/tiers")
        for name, text in SOURCES.items():
            self.write(name, text)
            (home / name).chmod(0o755)
        needs = ("ETCD", "MINIO", "CURL", "CHROMIUM", "NPM", "PGBOUNCER", "NGINX", "HAPROXY")
        needs += ("ARGOCD", "HELM", "REDIS_SERVER", "TESSERACT", "AZURITE", "FAKE_GCS_SERVER")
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

    def use_fake_clock(self, *budgets: str) -> None:
        """One worker then starts the units strictly in their order."""
        self.write("e2e/tiers/clock.py", FAKE_CLOCK)
        self.write("e2e/tiers/idle.py", "def await_room(needless): needless.wait()")
        self.write("e2e/tiers/budgets.toml", "\n".join(budgets))
        self.environment["VECRAFT_TEST_WORKERS"] = "1"

    def commit(self, name: str) -> None:
        self.write(name, "changed")
        git = ["git", "-C", self.home, "-c", "user.name=Test", "-c", "user.email=test@example.com"]
        for command in (["init", "-q"], ["add", name], ["commit", "-q", "-m", name]):
            subprocess.run([*git, *command], env=self.environment, check=True)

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
    (command,) = (line for line in output if line.startswith("  ") and "./vecraft test " in line)
    return command.partition("./vecraft test ")[2].split()


def listed(*options: str) -> list[str]:
    """The units of this project."""
    command = [sys.executable, TIERS / "main.py", "--list", *options]
    return subprocess.check_output(command, text=True).split()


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
    whole = listed("--all")
    assert sorted(listed("--all", "local") + listed("--all", "kubernetes")) == sorted(set(whole))
    assert {path.stem for path in TIERS.parent.glob("src/test/**/*Test.java")} < set(whole)
    assert {"kubernetes:ExampleTest", "ClusterEverythingTest", "ClusterFaultsTest"} < set(
        listed("--ci")
    )


@pytest.mark.parametrize(
    ("tier", "count"), [([], 2), (["--ci"], 3), (["--all"], 8), (["--soak", "1"], 2)]
)
def test_the_shards_of_a_tier_have_every_unit_once(tier: list[str], count: int) -> None:
    shards = [listed(*tier, "--shard", f"{number}/{count}") for number in range(1, count + 1)]
    assert sorted(unit for shard in shards for unit in shard) == sorted(set(listed(*tier)))
    assert all(shards)


@pytest.mark.parametrize("tier", ["CI", "ALL"])
def test_the_units_of_a_suite_have_each_of_its_files_once(tier: str) -> None:
    program = f"""import json, units
print(json.dumps([(u.suite.target, p) for u in units.units(units.Tier.{tier}) for p in u.parts]))"""
    found = json.loads(subprocess.check_output([sys.executable, "-c", program], cwd=TIERS))
    for suite in ("launcher", "console", "follow"):
        files = sorted(path.stem for path in (TIERS.parent / suite).rglob("test_*.py"))
        assert sorted(part for target, part in found if target == suite) == files
    releases = sorted(f"data-{path.name}" for path in (TIERS.parent / "compat/data").iterdir())
    assert sorted(part for _, part in found if part.startswith("data-")) == releases


def test_shards_run_every_file_once_and_have_equal_costs(checkout: Checkout) -> None:
    for name in "abcde":
        checkout.write(f"e2e/follow/test_{name}.py", "")
    checkout.use_fake_clock(
        '"follow:two" = { ci = 40, parts = ["test_[ab]"] }',
        '"follow:test_c" = { ci = 60 }',
        '"follow:test_d" = { ci = 100 }',
    )
    shards = []
    for number in (1, 2):
        checkout.run("--ci", "--only", "follow", "--shard", f"{number}/2", code=0)
        parts = [(checkout.home / f"target/{unit}.parts").read_text() for unit in checkout.ran()]
        shards.append(sorted(" ".join(parts).split()))
    # The file without an entry counts 200 seconds.
    assert shards == [["test_e"], ["test_a", "test_b", "test_c", "test_d"]]
    assert "needs K/N" in checkout.run("--shard", "3/2", code=2)[-1]


LATE = ("--ci", "--complete", "--only", "examples", "wheel", "compat", "store", "error-prone")
LATE_BUDGETS = (
    "error-prone = { ci = 1, core = true }",
    "store = { ci = 2 }",
    'examples = { ci = 900, paths = ["old"] }',
    'wheel = { ci = 5, paths = ["new"] }',
    '"compat:names" = { ci = 50, paths = ["newer/file", "old"] }',
)


def test_the_core_comes_first_and_then_what_has_changed_most_recently(checkout: Checkout) -> None:
    checkout.use_fake_clock(*LATE_BUDGETS)
    for name in ("old/file", "new/file", "newer/file"):
        checkout.commit(name)
    checkout.run(*LATE, "--minutes", "60", code=0)
    assert list(checkout.ran()) == ["store", "error-prone", "compat-names", "wheel", "examples"]
    checkout.write("new/uncommitted", "")
    assert checkout.run(*LATE, "--list", code=0)[2:] == ["wheel", "compat:names", "examples"]


def test_no_unit_starts_after_the_deadline_and_the_rest_is_named(checkout: Checkout) -> None:
    checkout.use_fake_clock(*LATE_BUDGETS)
    checkout.script("error-prone", "echo 59.9 >minutes")
    checkout.script("examples", "echo 60 >minutes")
    output = checkout.run(*LATE, "--minutes", "60", code=0)
    assert list(checkout.ran()) == ["store", "error-prone", "examples"]
    assert output[-3].startswith("The clock has deferred these (2 units)")
    checkout.run(*repetition(output), code=0)
    assert list(checkout.ran()) == ["compat-names", "wheel"]


def test_an_unfinished_core_fails_the_run(checkout: Checkout) -> None:
    checkout.use_fake_clock(*LATE_BUDGETS)
    checkout.script("store", "echo 60 >minutes")
    output = checkout.run(*LATE, "--minutes", "60", code=1)
    assert list(checkout.ran()) == ["store"]
    assert output[-2] == "The run has failed, because the core is unfinished: error-prone"


def test_the_clock_counts_from_the_start_of_the_calling_script(checkout: Checkout) -> None:
    checkout.use_fake_clock()
    checkout.environment["VECRAFT_TEST_BEGAN"] = "-3600"
    checkout.run("--all", "--only", "examples", "--minutes", "61", code=0)
    assert list(checkout.ran()) == ["examples"]
    checkout.run("--all", "--only", "examples", "--minutes", "60", code=3)
    assert checkout.ran() == {}


def test_the_core_has_scale_one_and_a_further_unit_has_that_of_ci(checkout: Checkout) -> None:
    checkout.use_fake_clock('"store:scaled" = { ci = 1 }')
    checkout.run("--ci", "--only", "store", code=0)
    assert checkout.ran() == {
        "store": ["", "1", "!last_tier & !soak"],
        "store-scaled": ["", "2", "!last_tier & !soak"],
    }
    assert (checkout.home / "target/store-scaled.parts").read_text() == "ScaledTest\n"


def test_units_share_one_kubernetes_whose_time_they_count(checkout: Checkout) -> None:
    for name in ("ATest", "BTest"):
        checkout.write(f"operator/kubernetes/src/test/{name}.java", '@Tag("kubernetes")')
        checkout.script(
            f"kubernetes:{name}",
            'echo "Seconds of processor time in a container: 700"; ls "$VECRAFT_SHARED_NODE/ready"',
        )
    output = checkout.run("--ci", "--only", "kubernetes", code=0)
    assert (checkout.home / "target/nodes").read_text() == "node\n"
    costs = [line.split()[1:] for line in output if line.endswith("Test")]
    assert sorted(costs) == [["700", "kubernetes:ATest"], ["700", "kubernetes:BTest"]]


@pytest.mark.parametrize(
    ("entry", "problem"),
    [
        ('"build" = { first = 1, ci = 3000 }', "the core costs"),
        ('"examples" = { ci = 6500, paths = ["examples"] }', "--ci costs"),
        ('"examples" = { ci = 1 }', "examples needs the paths"),
        ('"examples" = { ci = 1, paths = ["gone"] }', "the path gone, which does not exist"),
        ('"exampels" = { ci = 1 }', "exampels is no unit"),
    ],
)
def test_lint_refuses_budgets_that_are_too_large_or_stale(entry: str, problem: str) -> None:
    program = f"""import budgets, limits, tomllib
assert not list(limits.problems())
for name, entry in tomllib.loads({entry!r}).items():
    budgets.BUDGETS[name] = budgets.Budget(**entry)
print(*limits.problems())"""
    assert problem in subprocess.check_output([sys.executable, "-c", program], cwd=TIERS, text=True)


def test_a_failed_run_prints_the_command_that_repeats_its_failures(checkout: Checkout) -> None:
    checkout.script("wheel", "exit 1")
    output = checkout.run("--all", "--only", "store", "wheel", code=1)
    failed = checkout.ran()["wheel"]
    checkout.script("wheel", "")
    checkout.run(*repetition(output), code=0)
    assert checkout.ran() == {"wheel": failed}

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


def test_in_all_clusters_run_alone_and_kubernetes_last(checkout: Checkout) -> None:
    checkout.write("operator/kubernetes/src/test/ATest.java", '@Tag("kubernetes")')
    checkout.write("e2e/tiers/budgets.toml", '"kubernetes:ATest".all = 5000\nvolumes.all = 900')
    for suite in ("kubernetes:ATest", "OneTest", "store", "volumes"):
        checkout.script(suite, "mkdir busy && sleep 0.3 && rmdir busy")
    checkout.run("--all", "--only", "kubernetes", "OneTest", "store", "volumes", code=0)
    assert list(checkout.ran()) == ["store", "volumes", "OneTest", "kubernetes-ATest"]


def test_a_suite_over_its_budget_is_reported_and_passes(checkout: Checkout) -> None:
    checkout.write("e2e/tiers/budgets.toml", "build.first = 100\nstore.first = 0")
    checkout.script("store", f"{sys.executable} -c 'import os\nwhile sum(os.times()[:2]) < 0.2: 0'")
    (line,) = (line for line in checkout.run(code=0) if "over its budget" in line)
    assert " store " in line


def test_a_soak_takes_new_seeds_until_one_fails(checkout: Checkout) -> None:
    soaked = checkout.run("--soak", "1", "--list", code=0)
    assert [suite for suite in soaked if "store" in suite] == ["store:ScaledTest"]
    checkout.script("store", '[ "$VECRAFT_SEED" = 5 ]')
    output = checkout.run("--soak", "60", "--seed", "5", "--only", "store", code=1)
    seed, scale, tags = checkout.ran()["store"]
    assert (scale, tags) == ("4", "")
    assert f"  VECRAFT_SCALE=4 ./vecraft test --soak 60 --seed {seed} --only store" in output
    checkout.environment["VECRAFT_SCALE"] = "4"
    checkout.run(*repetition(output), code=1)
    assert checkout.ran()["store"] == [seed, "4", ""]


def test_a_soak_doubles_the_scale_once_every_suite_has_had_a_turn(checkout: Checkout) -> None:
    checkout.use_fake_clock()
    for suite in ("store", "api"):
        checkout.script(suite, '[ "$(wc -l <ran)" -lt 12 ] || echo 30 >minutes')
    checkout.run("--soak", "30", "--only", "store", "api", code=0)
    turns = [line.split(",") for line in (checkout.home / "target/ran").read_text().splitlines()]
    for suite in ("store", "api"):
        assert [int(turn[2]) for turn in turns if turn[0] == suite] == [2, 4, 8, 16, 32, 32]
    assert [int(turn[2]) for turn in turns] == sorted(int(turn[2]) for turn in turns)


@pytest.mark.parametrize(("printed", "code"), [("running", 3), ("Failed: aTest()", 1)])
def test_a_soak_cancels_at_its_deadline(checkout: Checkout, printed: str, code: int) -> None:
    checkout.use_fake_clock()
    checkout.script("OneTest", f"echo '{printed}'\n{HANGING}")
    runner = checkout.start("--soak", "30", "--only", "OneTest")
    pids = checkout.hanging_processes()
    checkout.write("target/minutes", "30")
    output = runner.communicate(timeout=TIMEOUT_S)[0]
    assert runner.returncode == code, output
    assert ("These had no turn" if code == 3 else printed) in output
    assert_ended(pids)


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
