"""The end of a run's output: durations, failures, what was left out and what remains."""

from __future__ import annotations

import re
from collections.abc import Sequence

from runner import LOGS, Result
from suites import HOME

FAILURE_LINES = 80
LINE_LENGTH = 400
FRAMEWORK_FRAME = re.compile(r"\s+(at )?(org\.junit|java\.base|org\.assertj|\[\.\.\.\])")
JUNIT_COUNT = re.compile(r"^\[ +(\d+) tests successful", re.MULTILINE)
PYTEST_COUNT = re.compile(r"(\d+) passed\b.* in [\d.]+s")


def report(
    results: Sequence[Result], left_out: Sequence[str], repeat: Sequence[str], seconds: float
) -> None:
    print(f"\nseconds  processor  tests  suite (output in {LOGS.relative_to(HOME)})")
    for result in sorted(results, key=lambda result: -result.processor_s):
        verdict = "" if result.passed else "  FAILED"
        if result.processor_s > result.budget_s:
            verdict += f"  (over its budget of {result.budget_s:.0f} s)"
        times = f"{result.seconds:7.0f}  {result.processor_s:9.0f}"
        print(f"{times}  {_passed_tests(result) or '':>5}  {result.name}{verdict}")
    failed = [result for result in results if not result.passed]
    for result in failed:
        print(f"\nFAILED: {result.name}", *_failure(result), sep="\n")
    if left_out:
        print("\nLeft out:", *left_out, sep="\n  ")
    if repeat:
        print("\nThis runs the suites that have failed or have not run:\n ", *repeat)
    took = "{} min {} s".format(*divmod(round(seconds), 60))
    used_s = sum(result.processor_s for result in results)
    print(f"\nThe run took {took}, and {used_s:.0f} s of processor time outside containers.")
    print(f"Suites: {len(results) - len(failed)} passed, {len(failed)} failed")


def _passed_tests(result: Result) -> int:
    output = result.log.read_text(errors="replace")
    return sum(map(int, JUNIT_COUNT.findall(output) + PYTEST_COUNT.findall(output)))


def _failure(result: Result) -> list[str]:
    """JUnit lists its failures before its summary; other programs end with them."""
    lines = result.log.read_text(errors="replace").splitlines()
    lines = [line[:LINE_LENGTH] for line in lines if not FRAMEWORK_FRAME.match(line)]
    if result.hung:
        threads = _own_threads(lines)[:FAILURE_LINES] or lines[-FAILURE_LINES:]
        return [f"It did not end within {result.seconds:.0f} s.", *threads]
    for number, line in enumerate(lines):
        if line.startswith("Failures ("):
            return lines[number : number + FAILURE_LINES]
    return lines[-FAILURE_LINES:]


def _own_threads(lines: list[str]) -> list[str]:
    """The threads of a dump that are in Vecraft's code, with those frames."""
    found = []
    for thread in "\n".join(lines).split("\n\n"):
        name, *frames = thread.split("\n")
        own = [frame for frame in frames if "at io.vecraft" in frame]
        if name.startswith('"') and own:
            found += [name, *own]
    return found
