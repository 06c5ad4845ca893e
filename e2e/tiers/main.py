"""Builds Vecraft and runs one tier of its tests; testing.md describes the tiers."""

from __future__ import annotations

import argparse
import enum
import fcntl
import math
import os
import random
import shutil
import signal
import sys
import time
from typing import IO

import scratch
from budgets import budget_s
from needs import Need
from report import report
from runner import LOGS, Result, Runner
from soak import soak, soaked
from suites import HALVES, LINT, TAGGED_ETCD, WORK, Suite, Tier, named, suites

MAX_WORKERS = 4
CLUSTERS_WORTH_A_CACHE = 8
NOT_COMPLETE = "with --complete nothing may be left out"
WITHOUT_CHECKS = ("-Denforcer.skip", "-Dspotless.check.skip")


class Ending(enum.IntEnum):
    """The exit codes. That of a wrong option is 2."""

    PASSED = 0
    FAILED = 1
    INCOMPLETE = 3
    """Nothing has failed, but --all or --soak has left tests out."""
    INTERRUPTED = 130


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./vecraft test",
        description=__doc__,
        epilog="Options that begin with -D or -P go to Maven.",
        allow_abbrev=False,
    )
    tier = parser.add_mutually_exclusive_group()
    tier.add_argument(
        "--quick", action="store_true", help="the first tier, up to its first failure"
    )
    tier.add_argument("--ci", action="store_true", help="what CI runs")
    tier.add_argument(
        "--all", nargs="*", choices=HALVES, help="every scenario once, or those of one half"
    )
    tier.add_argument(
        "--soak", type=float, metavar="MINUTES", help="new seeds, full sizes and real timers"
    )
    parser.add_argument("--seed", type=int, help="repeats the seed of an earlier run")
    # Every run is fresh, but scripts may still ask for it.
    parser.add_argument("--fresh", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--complete", action="store_true", help="fails if anything is left out")
    parser.add_argument(
        "--only", nargs="+", metavar="SUITE", help="runs these suites, or SUITE:CLASS"
    )
    parser.add_argument("--list", action="store_true", help="prints the suites, and runs nothing")
    options, maven = parser.parse_known_args()
    if wrong := [option for option in maven if not option.startswith(("-D", "-P"))]:
        parser.error(f"unknown option {wrong[0]}")
    options.maven = maven
    if options.soak is not None:
        if not 0 <= options.soak < math.inf:
            parser.error("--soak needs a number of minutes, 0 or more")
        options.tier = Tier.SOAK
    elif options.all is not None:
        options.tier = Tier.ALL
    else:
        options.tier = Tier.CI if options.ci else Tier.FIRST
    if wrong := [name for name in options.only or [] if not named(name, options.tier)]:
        parser.error(f"there is no suite {wrong[0]}; --all --list prints the suites")
    if options.seed is None and options.tier >= Tier.ALL:
        options.seed = random.randrange(2, 10**12)
    return options


def choose(options: argparse.Namespace) -> list[Suite]:
    """The longest suites come first, so that none of them runs alone at the end."""
    if options.only:
        return list(dict.fromkeys(s for name in options.only for s in named(name, options.tier)))
    if options.tier is Tier.SOAK:
        return soaked()
    chosen = [suite for suite in suites(options.tier) if suite.half in (options.all or HALVES)]
    return sorted(chosen, key=lambda s: [-budget_s(s.name, t) for t in (options.tier, Tier.CI)])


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
    return [suite for suite in chosen if missing.isdisjoint(suite.needs)], left_out


def missing_needs(chosen: list[Suite], tier: Tier) -> set[Need]:
    needs = {need for suite in chosen for need in suite.needs}
    if tier > Tier.FIRST and any(suite.target in TAGGED_ETCD for suite in chosen):
        needs.add(Need.ETCD)
    return {need for need in needs if not need.is_met()}


def prepare(runner: Runner, chosen: list[Suite], maven: list[str]) -> bool:
    """Builds, and installs the Python environment meanwhile. Returns whether all succeeded."""
    needs = {need for suite in chosen for need in suite.needs}
    build = ["build", *maven, *["-Pimage"] * (Need.ENGINE in needs)]
    build += WITHOUT_CHECKS * (runner.tier in (Tier.FIRST, Tier.SOAK))
    python = ["python-environment", *["packages"] * all(s.tier is Tier.FIRST for s in chosen)]
    steps: list[Result] = []

    def with_java() -> None:
        steps.append(built := runner.run("build", build))
        if built.passed and sum(Need.ETCD in s.needs for s in chosen) >= CLUSTERS_WORTH_A_CACHE:
            steps.append(runner.run("roles", ["roles"]))

    def with_python() -> None:
        steps.append(runner.run(python[0], python))
        # The linters need no build, which leaves a part of the machine idle.
        if LINT in chosen:
            runner.run_suite(LINT, None)

    runner.run_together([with_java, with_python])
    return all(step.passed for step in steps)


def to_repeat(options: argparse.Namespace, chosen: list[Suite], runner: Runner) -> list[str]:
    """Returns a command that runs the suites which have failed or have not run, if any."""
    passed = {result.name for result in runner.results if result.passed}
    names, seed = [suite.name for suite in chosen if suite.name not in passed], options.seed
    tier = {Tier.CI: ["--ci"], Tier.ALL: ["--all"]}.get(options.tier, [])
    if options.tier is Tier.SOAK:
        tier = ["--soak", f"{options.soak:g}"]
        for result in runner.results:
            if not result.passed and result.seed is not None:
                names, seed = [result.name], result.seed
    seeded = ["--seed", str(seed)] * (seed is not None)
    return ["./vecraft test", *options.maven, *tier, *seeded, "--only", *names] if names else []


def run(options: argparse.Namespace, chosen: list[Suite], lock: IO[str]) -> Ending:
    began = time.monotonic()
    missing = missing_needs(chosen, options.tier)
    chosen, left_out = without(missing, chosen)
    for line in left_out:
        print(f"Left out: {line}", flush=True)
    if options.complete and missing:
        sys.exit(f"vecraft: {NOT_COMPLETE}, but {'; '.join(need.value for need in missing)}")
    runner = Runner(options.tier, options.seed, missing, lock, scratch.create())
    runner.stops_at_failure = options.quick or options.tier is Tier.SOAK
    if options.seed is not None:
        print(f"Seed of this run: --seed {options.seed}", flush=True)
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    interrupted = False
    try:
        if chosen and prepare(runner, chosen, options.maven):
            if options.tier is Tier.SOAK:
                soak(runner, chosen, options.soak)
            else:
                cores = min(os.cpu_count() or 1, MAX_WORKERS)
                workers = int(os.environ.get("VECRAFT_TEST_WORKERS", cores))
                runner.run_suites([suite for suite in chosen if suite != LINT], workers)
    except KeyboardInterrupt:
        interrupted = True
        runner.stop()
    passed = all(result.passed for result in runner.results)
    if passed:
        scratch.remove()
    left_out += [line for result in runner.results for line in result.left_out]
    repeat = to_repeat(options, chosen, runner)
    report(runner.results, left_out, repeat, time.monotonic() - began)
    if interrupted:
        print("The tests were interrupted.")
        return Ending.INTERRUPTED
    if left_out and options.complete:
        print(f"The run has failed: {NOT_COMPLETE}.")
        return Ending.FAILED
    if passed and left_out and options.tier >= Tier.ALL:
        return Ending.INCOMPLETE
    return Ending.PASSED if passed else Ending.FAILED


def main() -> int:
    options = parse()
    if options.list:
        print(*(suite.name for suite in choose(options)), sep="\n")
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with lock_checkout() as lock:
        return run(options, choose(options), lock)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("The tests were interrupted.")
        sys.exit(Ending.INTERRUPTED)
