"""Runs suites as processes, several at a time, and collects what they report."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from needs import Need
from suites import HOME, WITH_PYTEST, Suite, file_name

LOGS = HOME / "target/suites"
BUILD = "build"
GUARD = Path(__file__).with_name("guard.py")
# The summaries of JUnit and of pytest. JUnit reports a failed assumption as aborted.
SKIPPED = re.compile(r"^\[ +[1-9]\d* \w+ (skipped|aborted) +\]|\b[1-9]\d* skipped\b.* in [\d.]+s")
LEFT_OUT = "Left out: "
TEST_TIMEOUT_S = 15 * 60
LAST_TIER_TIMEOUT_S = 60 * 60
SUITE_TIMEOUT_FACTOR = 2
DUMP_S = 5


@dataclass
class Result:
    name: str
    log: Path
    passed: bool = False
    hung: bool = False
    """Whether it was ended at its time limit."""
    seconds: float = 0
    left_out: list[str] = field(default_factory=list)


@dataclass
class Runner:
    seed: int | None
    quick: bool
    missing: set[Need]
    checkout_lock: IO[str]
    """The guards inherit it, so the next run waits until the processes of this one have ended."""
    continues_after: Callable[[Result], bool]
    """Gets each result. If it returns false, running suites are ended and no further one starts."""
    results: list[Result] = field(default_factory=list)
    _lock: threading.Lock = field(default_factory=threading.Lock)
    _running: set[subprocess.Popen[bytes]] = field(default_factory=set)
    _stopped: bool = False

    def run_suites(self, suites: Sequence[Suite], workers: int) -> None:
        """The parts of a group run one after the other, because they share files or an engine."""
        groups: dict[str, list[Suite]] = {}
        for suite in suites:
            groups.setdefault(suite.group, []).append(suite)
        with ThreadPoolExecutor(workers) as pool, ThreadPoolExecutor(1) as beside:
            try:
                runs = [
                    (beside if parts[0].waits else pool).submit(self._run_parts, parts)
                    for parts in groups.values()
                ]
                for run in runs:
                    run.result()
            except BaseException:
                self.stop()
                raise

    def _run_parts(self, parts: Sequence[Suite]) -> None:
        for suite in parts:
            self.run_suite(suite)

    def run_suite(self, suite: Suite) -> None:
        timeout_s = LAST_TIER_TIMEOUT_S if suite.last else TEST_TIMEOUT_S
        tags = "last_tier" if suite.last else "!last_tier"
        pytest = f"-m '{tags.replace('!', 'not ')}' --durations=5 -ra" + " -x" * self.quick
        no_etcd = suite.tagged_etcd and Need.ETCD in self.missing
        environment = {
            "VECRAFT_SUITE": file_name(suite.name),
            "VECRAFT_TAGS": tags + " & !default_tier" * self.quick + " & !etcd" * no_etcd,
            "VECRAFT_PART": suite.part,
            "VECRAFT_TEST_TIMEOUT": f"{timeout_s}s",
            "PYTEST_ADDOPTS": pytest if suite.target in WITH_PYTEST else "",
            "PYTEST_TIMEOUT": str(timeout_s),
        }
        if self.seed is not None:
            environment["VECRAFT_SEED"] = str(self.seed)
        left_out = [f"the tests tagged etcd: {Need.ETCD.value}"] * no_etcd
        arguments = ["suite", suite.target, *suite.options]
        self.run(suite.name, arguments, environment, timeout_s, left_out)

    def run(
        self,
        name: str,
        arguments: Sequence[str],
        environment: dict[str, str] | None = None,
        timeout_s: int = LAST_TIER_TIMEOUT_S,
        left_out: Sequence[str] = (),
    ) -> None:
        """Runs `e2e/run` with the arguments; its output goes to a file in LOGS."""
        result = Result(name, LOGS / f"{file_name(name)}.log")
        began = time.monotonic()
        with self._lock:
            if self._stopped:
                return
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
            self._running.add(guard)
        _say(f"[{name}] started")
        # Leaving this block closes the guard's input and waits for its end.
        with guard:
            try:
                result.passed = guard.wait(timeout_s * SUITE_TIMEOUT_FACTOR) == 0
            except subprocess.TimeoutExpired:
                result.hung = True
                guard.send_signal(signal.SIGQUIT)
                time.sleep(DUMP_S)
        result.seconds = time.monotonic() - began
        result.left_out = [f"{name}: {line}" for line in [*left_out, *_left_out(result.log)]]
        with self._lock:
            self._running.remove(guard)
            if self._stopped:
                return
            self.results.append(result)
            continues = self.continues_after(result)
        _say(f"[{name}] {'passed' if result.passed else 'FAILED'} after {result.seconds:.0f} s")
        if not continues:
            self.stop()

    def stop(self) -> None:
        """Returns when the processes of all suites have ended."""
        with self._lock:
            self._stopped = True
            running = list(self._running)
        for guard in running:
            assert guard.stdin
            guard.stdin.close()
        for guard in running:
            guard.wait()


def _left_out(log: Path) -> list[str]:
    found = []
    for line in log.read_text(errors="replace").splitlines():
        if line.startswith(LEFT_OUT):
            found.append(line.removeprefix(LEFT_OUT))
        elif SKIPPED.search(line) or line.startswith("SKIPPED "):
            found.append(line.strip("[] "))
    return list(dict.fromkeys(found))


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()
