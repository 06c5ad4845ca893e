"""Builds Vecraft and runs one tier of its tests; docs/testing.md describes the tiers."""

from __future__ import annotations

import argparse
import enum
import fcntl
import os
import shutil
import signal
import sys
import threading
import time
from typing import IO

from needs import Need
from progress import Outcome, Progress
from report import report, report_progress
from runner import BUILD, LOGS, Runner
from suites import LINT, WORK, Suite, Tier, needs_of, suites

MAX_WORKERS = 4
NOT_COMPLETE = "with --complete nothing may be left out"


class Ending(enum.IntEnum):
    """The exit codes. That of a wrong option is 2."""

    PASSED = 0
    FAILED = 1
    INCOMPLETE = 3
    """Nothing has failed in this run, but some suites of the last tier have not passed yet."""
    INTERRUPTED = 130


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./vecraft test",
        description=__doc__,
        epilog="Options that begin with -D or -P go to Maven.",
        allow_abbrev=False,
    )
    tier = parser.add_mutually_exclusive_group()
    for flag, value, text in (
        ("--quick", Tier.QUICK, "modules and linters; stops at the first failure"),
        ("--all", Tier.ALL, "the last tier: every suite that has not yet passed on this tree"),
    ):
        tier.add_argument(flag, dest="tier", action="store_const", const=value, help=text)
    parser.set_defaults(tier=Tier.DEFAULT)
    parser.add_argument("--seed", type=int, help="repeats the seed of an earlier run")
    parser.add_argument("--fresh", action="store_true", help="forgets what has passed on this tree")
    parser.add_argument("--complete", action="store_true", help="fails if anything is left out")
    parser.add_argument("--only", nargs="+", metavar="SUITE", help="runs these suites of the tier")
    parser.add_argument("--list", action="store_true", help="prints the suites, and runs nothing")
    options, maven = parser.parse_known_args()
    if wrong := [option for option in maven if not option.startswith(("-D", "-P"))]:
        parser.error(f"unknown option {wrong[0]}")
    options.maven = maven
    names = {name for suite in suites(options.tier) for name in (suite.name, suite.group)}
    if wrong := [name for name in options.only or [] if name not in names]:
        parser.error(f"this tier has no suite {wrong[0]}; --list prints its suites")
    return options


def select(listed: list[Suite], only: list[str] | None) -> list[Suite]:
    """The name of a group stands for all its parts."""
    return [suite for suite in listed if not only or suite.name in only or suite.group in only]


def remaining(chosen: list[Suite], progress: Progress) -> list[Suite]:
    """Returns the suites that have not passed, first those that have not run."""
    unfinished = [outcome for outcome in Outcome if outcome is not Outcome.PASSED]
    return [s for outcome in unfinished for s in chosen if progress.outcome(s.name) is outcome]


def lock_checkout() -> IO[str]:
    """A second run would build while the first one tests."""
    WORK.mkdir(exist_ok=True)
    lock = (WORK / "test.lock").open("w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        print("Waiting for another run of the tests in this checkout to end ...", flush=True)
        fcntl.flock(lock, fcntl.LOCK_EX)
    return lock


def without(missing: set[Need], chosen: list[Suite]) -> tuple[list[Suite], list[str]]:
    """Returns the suites that can run, and a line for each need that is not met."""
    left_out = []
    for need in sorted(missing, key=lambda need: need.name):
        if names := [suite.name for suite in chosen if need in suite.needs]:
            left_out.append(f"{', '.join(names)}: {need.value}")
    return [suite for suite in chosen if not suite.needs & missing], left_out


def build_and_run(runner: Runner, chosen: list[Suite], maven: list[str]) -> None:
    # The linters need no build and report first. They also install the Python environment.
    linting = threading.Thread(target=runner.run_suite, args=(LINT,))
    linting.start()
    image = any(Need.ENGINE in suite.needs for suite in chosen)
    runner.run(BUILD, ["build", *["-Pimage"] * image, *maven])
    linting.join()
    if not any(result.name == BUILD and result.passed for result in runner.results):
        return
    cores = min(os.cpu_count() or 1, MAX_WORKERS)
    workers = int(os.environ.get("VECRAFT_TEST_WORKERS", cores))
    runner.run_suites([suite for suite in chosen if not suite.alone and suite != LINT], workers)
    runner.run_suites([suite for suite in chosen if suite.alone], 1)


def run(
    options: argparse.Namespace, chosen: list[Suite], lock: IO[str], progress: Progress | None
) -> Ending:
    began = time.monotonic()
    missing = {need for need in needs_of(chosen) if not need.is_met()}
    chosen, left_out = without(missing, chosen)
    for line in left_out:
        print(f"Left out: {line}", flush=True)
    if options.complete and missing:
        sys.exit(f"vecraft: {NOT_COMPLETE}, but {'; '.join(need.value for need in missing)}")
    quick = options.tier is Tier.QUICK
    runner = Runner(
        progress.seed if progress else options.seed,
        quick,
        missing,
        lock,
        progress.add if progress else lambda result: result.passed or not quick,
    )
    if runner.seed is not None:
        print(f"Seed of this run: --seed {runner.seed}", flush=True)
    if not (progress and progress.has_begun()):
        shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True, exist_ok=True)
    interrupted = False
    try:
        if chosen:
            build_and_run(runner, chosen, options.maven)
    except KeyboardInterrupt:
        interrupted = True
        runner.stop()
    left_out += [line for result in runner.results for line in result.left_out]
    report(runner.results, left_out, time.monotonic() - began)
    if interrupted:
        print("The tests were interrupted.")
        return Ending.INTERRUPTED
    if left_out and options.complete:
        print(f"The run has failed: {NOT_COMPLETE}.")
        return Ending.FAILED
    return Ending.PASSED if all(result.passed for result in runner.results) else Ending.FAILED


def run_last_tier(options: argparse.Namespace, listed: list[Suite], lock: IO[str]) -> Ending:
    progress = Progress(options.maven, options.seed, options.fresh)
    progress.begin()
    chosen = select(listed, options.only) if options.only else remaining(listed, progress)
    ending = Ending.PASSED
    if chosen:
        print(f"{len(chosen)} of {len(listed)} suites are to run.", flush=True)
        ending = run(options, chosen, lock, progress)
    if progress.changed:
        print(f"\nThe run was stopped, because the tree has changed: {', '.join(progress.changed)}")
        return Ending.FAILED
    left = remaining(listed, progress)
    if ending is Ending.PASSED and left:
        ending = Ending.INCOMPLETE
    # After a failed build or an interruption, the lines above must stay the last ones.
    if left or ending is Ending.PASSED:
        print()
        report_progress(left, listed, progress)
    return ending


def main() -> int:
    options = parse()
    if options.list:
        listed = suites(options.tier)
        chosen = select(listed, options.only)
        if options.tier is Tier.ALL:
            report_progress(chosen, listed, Progress(options.maven, options.seed, options.fresh))
        else:
            print(*(suite.name for suite in chosen), sep="\n")
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with lock_checkout() as lock:
        listed = suites(options.tier)
        if options.tier is Tier.ALL:
            return run_last_tier(options, listed, lock)
        return run(options, select(listed, options.only), lock, None)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("The tests were interrupted.")
        sys.exit(Ending.INTERRUPTED)
