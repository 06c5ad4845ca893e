"""Runs units as processes, and collects what they report."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from budgets import budget
from guard import PROCESSOR_TIME
from needs import Need
from suites import HOME, TAGGED_ETCD, WITH_PYTEST, Tier
from units import Unit, file_name

LOGS = HOME / "target/suites"
GUARD = Path(__file__).with_name("guard.py")
# The summaries of JUnit and of pytest. JUnit reports a failed assumption as aborted.
SKIPPED = re.compile(r"^\[ +[1-9]\d* \w+ (skipped|aborted) +\]|\b[1-9]\d* skipped\b.* in [\d.]+s")
LEFT_OUT = "Left out: "
# EarlyFailures.java and OneNode.java print these.
EARLY_FAILURE = "Failed: "
IN_CONTAINER = re.compile(r"^Seconds of processor time in a container: (\d+)$", re.MULTILINE)
TEST_TIMEOUT_S = {Tier.FIRST: 900, Tier.CI: 900, Tier.ALL: 3_600, Tier.SOAK: 7 * 86_400}
UNIT_TIMEOUT_FACTOR = 3
DUMP_S = 5


@dataclass
class Result:
    name: str
    log: Path
    declared_s: int | None
    seed: int | None = None
    scale: int | None = None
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
    _running: dict[subprocess.Popen[bytes], Result] = field(default_factory=dict)

    def run_together(self, jobs: Sequence[Callable[[], object]]) -> None:
        with ThreadPoolExecutor(len(jobs)) as pool:
            try:
                for run in as_completed([pool.submit(job) for job in jobs]):
                    run.result()
            except BaseException:
                self.stop()
                raise

    def run_unit(
        self, unit: Unit, seed: int | None, variables: dict[str, str] | None = None
    ) -> None:
        suite, tier = unit.suite, unit.tier
        no_etcd = suite.target in TAGGED_ETCD and Need.ETCD in self.missing
        excluded = tier.excluded_tags + ["etcd"] * no_etcd
        marks = " and ".join(f"not {tag}" for tag in excluded if tag.endswith("_tier"))
        pytest = f"-m '{marks}' --durations=0 --durations-min=1 -ra" + " -x" * self.stops_at_failure
        environment = {
            "VECRAFT_SUITE": file_name(unit.name),
            "VECRAFT_TAGS": " & ".join(f"!{tag}" for tag in excluded),
            "VECRAFT_SCALE": str(unit.scale),
            "VECRAFT_SOAK": "yes" * (tier is Tier.SOAK),
            "VECRAFT_PART": " ".join(unit.parts),
            "VECRAFT_TEST_TIMEOUT": f"{TEST_TIMEOUT_S[tier]}s",
            "PYTEST_ADDOPTS": pytest if suite.target in WITH_PYTEST else "",
            "PYTEST_TIMEOUT": str(TEST_TIMEOUT_S[tier]),
            **({} if seed is None else {"VECRAFT_SEED": str(seed)}),
            **(variables or {}),
        }
        files = self.scratch / file_name(unit.name) if self.scratch and suite.in_memory else None
        if files:
            files.mkdir()
            environment["TMPDIR"] = str(files)
        result = self.run(unit.name, ["suite", suite.target], environment, tier)
        result.seed, result.scale = seed, unit.scale
        result.left_out += [f"{unit.name}: the tests tagged etcd: {Need.ETCD.value}"] * no_etcd
        if files and result.passed:
            shutil.rmtree(files, ignore_errors=True)

    def run(
        self,
        name: str,
        arguments: Sequence[str],
        environment: dict[str, str] | None = None,
        tier: Tier | None = None,
        timeout_s: float | None = None,
    ) -> Result:
        """Runs `e2e/run` with the arguments; its output goes to a file in LOGS."""
        tier = tier or self.tier
        timeout_s = timeout_s or TEST_TIMEOUT_S[tier] * UNIT_TIMEOUT_FACTOR
        result = Result(name, LOGS / f"{file_name(name)}.log", budget(name).declared_s(tier))
        began = time.monotonic()
        with self._lock:
            if self.stopped:
                return result
            # In a separate session, the guard outlives a signal to the runner's process group.
            with result.log.open("w") as log:
                guard = subprocess.Popen(
                    [sys.executable, GUARD, HOME / "e2e/run", *arguments],
                    env=os.environ | (environment or {}),
                    stdin=subprocess.PIPE,
                    stdout=log,
                    stderr=subprocess.STDOUT,
                    pass_fds=[self.checkout_lock.fileno()],
                    start_new_session=True,
                )
            self._running[guard] = result
        _say(f"[{name}] started")
        # Leaving this block closes the guard's input and waits for its end.
        with guard:
            try:
                result.passed = guard.wait(timeout_s) == 0
            except subprocess.TimeoutExpired:
                result.hung = True
                guard.send_signal(signal.SIGQUIT)
                time.sleep(DUMP_S)
        result.seconds = time.monotonic() - began
        output = result.log.read_text(errors="replace")
        result.left_out = [f"{name}: {line}" for line in _left_out(output)]
        if used := re.search(rf"{PROCESSOR_TIME}([\d.]+)$", output):
            result.processor_s = float(used[1]) + sum(map(int, IN_CONTAINER.findall(output)))
        with self._lock:
            del self._running[guard]
            if self.stopped:
                return result
            self.results.append(result)
        _say(f"[{name}] {'passed' if result.passed else 'FAILED'} after {result.seconds:.0f} s")
        if self.stops_at_failure and not result.passed:
            self.stop()
        return result

    def cancel(self) -> None:
        """Stops the run. A unit that has already printed a failure counts as failed."""
        with self._lock:
            if not self.stopped:
                for result in self._running.values():
                    if f"\n{EARLY_FAILURE}" in "\n" + result.log.read_text(errors="replace"):
                        self.results.append(result)
            self.stopped = True
        self.stop()

    def stop(self) -> None:
        """Returns when the processes of all units have ended."""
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
