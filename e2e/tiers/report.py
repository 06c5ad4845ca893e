"""The end of a run's output: durations, failures, what was left out and what remains."""

from __future__ import annotations

import re
from collections.abc import Sequence

from runner import EARLY_FAILURE, LOGS, Result
from suites import HOME

BUDGET_MARGIN = 1.5
FAILURE_LINES = 80
LINE_LENGTH = 400
FRAMEWORK_FRAME = re.compile(r"\s+(at )?(org\.junit|java\.base|org\.assertj|\[\.\.\.\])")
JUNIT_COUNT = re.compile(r"^\[ +(\d+) tests successful", re.MULTILINE)
PYTEST_COUNT = re.compile(r"(\d+) passed\b.* in [\d.]+s")


def report(results: Sequence[Result], notes: Sequence[str], seconds: float) -> None:
    """The notes end the output, before one line that counts the results."""
    budgeted = [result for result in results if result.declared_s is not None]
    declared_s = sum(result.declared_s or 0 for result in budgeted)
    slowness = sum(result.processor_s for result in budgeted) / max(declared_s, 1)
    print(f"\nseconds  processor  tests  unit (output in {LOGS.relative_to(HOME)})")
    for result in sorted(results, key=lambda result: -result.processor_s):
        verdict = "" if result.passed else "  FAILED"
        # On a slow machine every unit takes longer, which says nothing about its budget.
        usual_s = result.processor_s / max(slowness, 1)
        if result.declared_s is not None and usual_s > result.declared_s * BUDGET_MARGIN:
            verdict += f"  (over its budget of {result.declared_s} s)"
        times = f"{result.seconds:7.0f}  {result.processor_s:9.0f}"
        print(f"{times}  {_passed_tests(result) or '':>5}  {result.name}{verdict}")
    failed = [result for result in results if not result.passed]
    for result in failed:
        print(f"\nFAILED: {result.name}", *_failure(result), sep="\n")
    took = "{} min {} s".format(*divmod(round(seconds), 60))
    used_s = sum(result.processor_s for result in results)
    print(f"\nThe run took {took}, and {used_s:.0f} s of processor time.")
    if declared_s:
        print(f"Units with a budget took {slowness:.1f} times their declared costs.")
    for note in notes:
        print(note)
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
    for beginning in ("Failures (", EARLY_FAILURE):
        for number, line in enumerate(lines):
            if line.startswith(beginning):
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
