"""Runs suites as processes, several at a time, and collects what they report."""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from suites import HOME, Suite

LOGS = HOME / "target/suites"
# The summaries of JUnit and of pytest. JUnit reports a failed assumption as aborted.
SKIPPED = re.compile(r"^\[ +[1-9]\d* \w+ (skipped|aborted) +\]|\b[1-9]\d* skipped\b.* in [\d.]+s")
LEFT_OUT = "Left out: "
TEST_TIMEOUT_S = 15 * 60
LAST_TIER_TIMEOUT_S = 60 * 60
SUITE_TIMEOUT_FACTOR = 2
STOP_TIMEOUT_S = 20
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


class Runner:
    """With `fail_fast`, the first failure ends the suites that run and starts no further one."""

    def __init__(self, seed: int | None, excluded_tags: Sequence[str], fail_fast: bool) -> None:
        self._seed = seed
        self._excluded_tags = excluded_tags
        self._fail_fast = fail_fast
        self._lock = threading.Lock()
        self._running: set[subprocess.Popen[str]] = set()
        self._stopped = False
        self.results: list[Result] = []

    def run_suites(self, suites: Sequence[Suite], workers: int) -> None:
        with ThreadPoolExecutor(workers) as pool, ThreadPoolExecutor(1) as beside:
            try:
                runs = [(beside if s.waits else pool).submit(self._run_suite, s) for s in suites]
                for run in runs:
                    run.result()
            except BaseException:
                self.stop()
                raise

    def _run_suite(self, suite: Suite) -> None:
        timeout_s = LAST_TIER_TIMEOUT_S if suite.last else TEST_TIMEOUT_S
        tags = "last_tier" if suite.last else "!last_tier"
        pytest = f"-m '{tags.replace('!', 'not ')}' --durations=5 -ra" + " -x" * self._fail_fast
        environment = {
            "VECRAFT_SUITE": _file_name(suite.name),
            "VECRAFT_TAGS": " & !".join([tags, *self._excluded_tags]),
            "VECRAFT_TEST_TIMEOUT": f"{timeout_s}s",
            "PYTEST_ADDOPTS": pytest if suite.target in ("python", "launcher", "console") else "",
            "PYTEST_TIMEOUT": str(timeout_s),
        }
        if self._seed is not None:
            environment["VECRAFT_SEED"] = str(self._seed)
        self.run(suite.name, ["suite", suite.target, *suite.options], environment, timeout_s)

    def run(
        self,
        name: str,
        arguments: Sequence[str],
        environment: dict[str, str] | None = None,
        timeout_s: int = LAST_TIER_TIMEOUT_S,
    ) -> None:
        """Runs `e2e/run` with the arguments; its output goes to a file in LOGS."""
        result = Result(name, LOGS / f"{_file_name(name)}.log")
        began = time.monotonic()
        with self._lock:
            if self._stopped:
                return
            # In a session of its own, so that its servers can be ended with it.
            with result.log.open("w") as log:
                process = subprocess.Popen(
                    [HOME / "e2e/run", *arguments],
                    env=os.environ | (environment or {}),
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=subprocess.STDOUT,
                    text=True,
                    start_new_session=True,
                )
            self._running.add(process)
        _say(f"[{name}] started")
        try:
            result.passed = process.wait(timeout_s * SUITE_TIMEOUT_FACTOR) == 0
        except subprocess.TimeoutExpired:
            result.hung = True
            _dump_threads(process)
        finally:
            _end(process)
        result.seconds = time.monotonic() - began
        with self._lock:
            self._running.remove(process)
            if self._stopped:
                return
            result.left_out = _left_out(result)
            self.results.append(result)
        _say(f"[{name}] {'passed' if result.passed else 'FAILED'} after {result.seconds:.0f} s")
        if self._fail_fast and not result.passed:
            self.stop()

    def stop(self) -> None:
        with self._lock:
            self._stopped = True
            running = list(self._running)
        for process in running:
            _end(process)


def _left_out(result: Result) -> list[str]:
    found = []
    for line in result.log.read_text(errors="replace").splitlines():
        if line.startswith(LEFT_OUT):
            found.append(f"{result.name}: {line.removeprefix(LEFT_OUT)}")
        elif SKIPPED.search(line) or line.startswith("SKIPPED "):
            found.append(f"{result.name}: {line.strip('[] ')}")
    return list(dict.fromkeys(found))


def _dump_threads(process: subprocess.Popen[str]) -> None:
    """Has each JVM of the suite print its threads."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGQUIT)
    time.sleep(DUMP_S)


def _end(process: subprocess.Popen[str]) -> None:
    """Ends the process with everything that it has started."""
    for how in (signal.SIGTERM, signal.SIGKILL):
        with contextlib.suppress(ProcessLookupError, PermissionError, subprocess.TimeoutExpired):
            os.killpg(process.pid, how)
            process.wait(STOP_TIMEOUT_S)


def _file_name(name: str) -> str:
    return re.sub("[/:]", "-", name)


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()
