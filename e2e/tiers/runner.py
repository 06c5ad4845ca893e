"""Runs suites as processes, several at a time, and collects what they report."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import IO

from budgets import budget_s
from guard import PROCESSOR_TIME
from idle import await_room
from needs import Need
from suites import HOME, TAGGED_ETCD, WITH_PYTEST, Lane, Suite, Tier, file_name

LOGS = HOME / "target/suites"
GUARD = Path(__file__).with_name("guard.py")
# The summaries of JUnit and of pytest. JUnit reports a failed assumption as aborted.
SKIPPED = re.compile(r"^\[ +[1-9]\d* \w+ (skipped|aborted) +\]|\b[1-9]\d* skipped\b.* in [\d.]+s")
LEFT_OUT = "Left out: "
TEST_TIMEOUT_S = {Tier.FIRST: 900, Tier.CI: 900, Tier.ALL: 3_600, Tier.SOAK: 7 * 86_400}
SUITE_TIMEOUT_FACTOR = 3
DUMP_S = 5


@dataclass
class Result:
    name: str
    log: Path
    budget_s: float
    seed: int | None
    passed: bool = False
    hung: bool = False
    """Whether it was ended at its time limit."""
    seconds: float = 0
    processor_s: float = 0
    left_out: list[str] = field(default_factory=list)


@dataclass
class Runner:
    tier: Tier
    seed: int | None
    missing: set[Need]
    checkout_lock: IO[str]
    """The guards inherit it, so the next run waits until the processes of this one have ended."""
    scratch: Path | None
    stops_at_failure: bool = False
    stopped: bool = False
    results: list[Result] = field(default_factory=list)
    _lock: threading.Lock = field(default_factory=threading.Lock)
    _running: set[subprocess.Popen[bytes]] = field(default_factory=set)

    def run_suites(self, suites: Sequence[Suite], workers: int) -> None:
        """Most suites also wait, so as many workers again take one while cores are idle."""
        lanes = {lane: [suite for suite in suites if suite.lane is lane] for lane in Lane}
        queue = deque(lanes[Lane.SHARED])
        all_taken, clusters_ended = threading.Event(), threading.Event()

        def work(extra: bool) -> None:
            while not all_taken.is_set():
                if extra:
                    await_room(all_taken)
                # A cluster is idle only for moments, so only the shortest suite may use them.
                take = queue.pop if extra and not clusters_ended.is_set() else queue.popleft
                try:
                    suite = take()
                except IndexError:
                    all_taken.set()
                else:
                    self.run_suite(suite, self.seed)

        def clusters_first() -> None:
            self._run_in_turn(lanes[Lane.CLUSTER])
            clusters_ended.set()
            work(extra=False)

        others = [partial(work, extra) for extra in [False] * (workers - 1) + [True] * workers]
        self.run_together([clusters_first, *others])
        self.run_together([partial(self._run_in_turn, lanes[Lane.ALONE])])

    def _run_in_turn(self, suites: Sequence[Suite]) -> None:
        for suite in suites:
            self.run_suite(suite, self.seed)

    def run_together(self, jobs: Sequence[Callable[[], object]]) -> None:
        with ThreadPoolExecutor(len(jobs)) as pool:
            try:
                for run in as_completed([pool.submit(job) for job in jobs]):
                    run.result()
            except BaseException:
                self.stop()
                raise

    def run_suite(self, suite: Suite, seed: int | None) -> None:
        # With --only, a suite may belong to a higher tier than the run.
        tier = max(self.tier, suite.tier)
        no_etcd = suite.target in TAGGED_ETCD and Need.ETCD in self.missing
        excluded = tier.excluded_tags + ["etcd"] * no_etcd
        marks = " and ".join(f"not {tag}" for tag in excluded if tag.endswith("_tier"))
        pytest = f"-m '{marks}' --durations=0 --durations-min=1 -ra" + " -x" * self.stops_at_failure
        environment = {
            "VECRAFT_SUITE": file_name(suite.name),
            "VECRAFT_TAGS": " & ".join(f"!{tag}" for tag in excluded),
            "VECRAFT_SCALE": str(tier.value),
            "VECRAFT_SOAK": "yes" * (tier is Tier.SOAK),
            "VECRAFT_PART": suite.part,
            "VECRAFT_TEST_TIMEOUT": f"{TEST_TIMEOUT_S[tier]}s",
            "PYTEST_ADDOPTS": pytest if suite.target in WITH_PYTEST else "",
            "PYTEST_TIMEOUT": str(TEST_TIMEOUT_S[tier]),
        }
        files = self.scratch / file_name(suite.name) if self.scratch and suite.in_memory else None
        if files:
            files.mkdir()
            environment["TMPDIR"] = str(files)
        arguments = ["suite", suite.target, *suite.options]
        result = self.run(suite.name, arguments, environment, tier, seed)
        result.left_out += [f"{suite.name}: the tests tagged etcd: {Need.ETCD.value}"] * no_etcd
        if files and result.passed:
            shutil.rmtree(files, ignore_errors=True)

    def run(
        self,
        name: str,
        arguments: Sequence[str],
        environment: dict[str, str] | None = None,
        tier: Tier | None = None,
        seed: int | None = None,
    ) -> Result:
        """Runs `e2e/run` with the arguments; its output goes to a file in LOGS."""
        tier = tier or self.tier
        result = Result(name, LOGS / f"{file_name(name)}.log", budget_s(name, tier), seed)
        seeded = {} if seed is None else {"VECRAFT_SEED": str(seed)}
        began = time.monotonic()
        with self._lock:
            if self.stopped:
                return result
            # In a separate session, the guard outlives a signal to the runner's process group.
            with result.log.open("w") as log:
                guard = subprocess.Popen(
                    [sys.executable, GUARD, HOME / "e2e/run", *arguments],
                    env=os.environ | (environment or {}) | seeded,
                    stdin=subprocess.PIPE,
                    stdout=log,
                    stderr=subprocess.STDOUT,
                    pass_fds=[self.checkout_lock.fileno()],
                    start_new_session=True,
                )
            self._running.add(guard)
        _say(f"[{name}] started")
        # Leaving this block closes the guard's input and waits for its end.
        with guard:
            try:
                result.passed = guard.wait(TEST_TIMEOUT_S[tier] * SUITE_TIMEOUT_FACTOR) == 0
            except subprocess.TimeoutExpired:
                result.hung = True
                guard.send_signal(signal.SIGQUIT)
                time.sleep(DUMP_S)
        result.seconds = time.monotonic() - began
        output = result.log.read_text(errors="replace")
        result.left_out = [f"{name}: {line}" for line in _left_out(output)]
        if used := re.search(rf"{PROCESSOR_TIME}([\d.]+)$", output):
            result.processor_s = float(used[1])
        with self._lock:
            self._running.remove(guard)
            if self.stopped:
                return result
            self.results.append(result)
        _say(f"[{name}] {'passed' if result.passed else 'FAILED'} after {result.seconds:.0f} s")
        if self.stops_at_failure and not result.passed:
            self.stop()
        return result

    def stop(self) -> None:
        """Returns when the processes of all suites have ended."""
        with self._lock:
            self.stopped = True
            running = list(self._running)
        for guard in running:
            assert guard.stdin
            guard.stdin.close()
        for guard in running:
            guard.wait()


def _left_out(output: str) -> list[str]:
    found = []
    for line in output.splitlines():
        if line.startswith(LEFT_OUT):
            found.append(line.removeprefix(LEFT_OUT))
        elif SKIPPED.search(line) or line.startswith("SKIPPED "):
            found.append(line.strip("[] "))
    return list(dict.fromkeys(found))


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()
