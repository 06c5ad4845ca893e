"""Builds Vecraft and runs one tier of its tests; testing.md describes the tiers."""

from __future__ import annotations

import argparse
import enum
import fcntl
import math
import os
import random
import re
import shutil
import signal
import sys
from collections.abc import Sequence
from typing import IO

import clock
import scratch
from needs import Need
from order import in_order, shard
from report import report
from runner import LOGS, Result, Runner
from schedule import Schedule
from soak import soak, soaked
from suites import HALVES, LINT, TAGGED_ETCD, WORK, Tier
from units import Unit, named, units

MAX_WORKERS = 4
CLUSTERS_WORTH_A_CACHE = 8
NOT_COMPLETE = "with --complete nothing may be left out"
WITHOUT_CHECKS = ("-Denforcer.skip", "-Dspotless.check.skip")


class Ending(enum.IntEnum):
    """The exit codes. That of a wrong option is 2."""

    PASSED = 0
    FAILED = 1
    INCOMPLETE = 3
    """Nothing has failed, but --all or --soak has left tests out or had no time for them."""
    INTERRUPTED = 130


def minutes(text: str) -> float:
    if not re.fullmatch(r"\d+(\.\d+)?", text):
        raise argparse.ArgumentTypeError(f"needs a number of minutes, 0 or more, not {text}")
    return float(text)


def shard_of(text: str) -> tuple[int, int]:
    if not (found := re.fullmatch(r"(\d+)/(\d+)", text)) or not 0 < int(found[1]) <= int(found[2]):
        raise argparse.ArgumentTypeError(f"needs K/N with K from 1 to N, such as 2/3, not {text}")
    return int(found[1]), int(found[2])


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
        "--soak", type=minutes, metavar="MINUTES", help="new seeds, full sizes and real timers"
    )
    parser.add_argument(
        "--minutes", type=minutes, metavar="N", help="starts no further unit after this time"
    )
    parser.add_argument(
        "--shard", type=shard_of, metavar="K/N", help="runs the Kth of N parts of equal cost"
    )
    parser.add_argument("--seed", type=int, help="repeats the seed of an earlier run")
    # Every run is fresh, but scripts may still ask for it.
    parser.add_argument("--fresh", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--complete", action="store_true", help="fails if anything is left out")
    parser.add_argument(
        "--only", nargs="+", metavar="NAME", help="runs these units or suites, or SUITE:CLASS"
    )
    parser.add_argument("--list", action="store_true", help="prints the units, and runs nothing")
    options, maven = parser.parse_known_args()
    if wrong := [option for option in maven if not option.startswith(("-D", "-P"))]:
        parser.error(f"unknown option {wrong[0]}")
    options.maven = maven
    if options.soak is not None:
        if options.minutes is not None:
            parser.error("--soak has its own minutes, so it does not take --minutes")
        options.tier = Tier.SOAK
    elif options.all is not None:
        options.tier = Tier.ALL
    else:
        options.tier = Tier.CI if options.ci else Tier.FIRST
    if wrong := [name for name in options.only or [] if not named(name, options.tier)]:
        parser.error(f"there is no suite {wrong[0]}; --all --list prints the names")
    if options.seed is None and options.tier >= Tier.ALL:
        options.seed = random.randrange(2, 10**12)
    return options


def choose(options: argparse.Namespace) -> list[Unit]:
    if options.only:
        chosen = list(dict.fromkeys(u for name in options.only for u in named(name, options.tier)))
    elif options.tier is Tier.SOAK:
        chosen = soaked()
    else:
        chosen = [u for u in units(options.tier) if u.suite.half in (options.all or HALVES)]
    return in_order(shard(chosen, *options.shard) if options.shard else chosen)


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


def without(missing: set[Need], chosen: list[Unit]) -> tuple[list[Unit], list[str]]:
    """Returns the units that can run, and a line for each need that is not met."""
    left_out = []
    for need in sorted(missing, key=lambda need: need.name):
        if names := dict.fromkeys(u.suite.target for u in chosen if need in u.suite.needs):
            left_out.append(f"{', '.join(names)}: {need.value}")
    return [unit for unit in chosen if missing.isdisjoint(unit.suite.needs)], left_out


def missing_needs(chosen: list[Unit]) -> set[Need]:
    needs = {need for unit in chosen for need in unit.suite.needs}
    if any(unit.tier > Tier.FIRST and unit.suite.target in TAGGED_ETCD for unit in chosen):
        needs.add(Need.ETCD)
    # The image records what the roles of a cluster load only if there is an etcd.
    if Need.ENGINE in needs:
        needs.add(Need.ETCD)
    return {need for need in needs if not need.is_met()}


def prepare(runner: Runner, chosen: list[Unit], maven: list[str]) -> bool:
    """Builds, and installs the Python environment meanwhile. Returns whether all succeeded."""
    needs = [need for unit in chosen for need in unit.suite.needs]
    build = ["build", *maven, *["-Pimage"] * (Need.ENGINE in needs)]
    build += WITHOUT_CHECKS * (runner.tier in (Tier.FIRST, Tier.SOAK))
    small = all(unit.suite.tier is Tier.FIRST for unit in chosen)
    python = ["python-environment", *["packages"] * small]
    steps: list[Result] = []

    def with_java() -> None:
        # It comes first, because the build must leave the jars and the image of this machine.
        # If it fails, only the suite that needs its image fails too.
        if Need.QEMU in needs:
            runner.run("arm-image", ["arm-image"])
        steps.append(built := runner.run("build", build))
        if built.passed and needs.count(Need.ETCD) >= CLUSTERS_WORTH_A_CACHE:
            steps.append(runner.run("roles", ["roles"]))

    def with_python() -> None:
        steps.append(runner.run(python[0], python))
        # The linters need no build, which leaves a part of the machine idle.
        for unit in chosen:
            if unit.suite == LINT:
                runner.run_unit(unit, None)

    runner.run_together([with_java, with_python])
    return all(step.passed for step in steps)


def execute(
    options: argparse.Namespace, chosen: list[Unit], runner: Runner, began: float
) -> list[Unit]:
    """Returns the units for which the time did not suffice."""
    if not chosen or not prepare(runner, chosen, options.maven):
        return []
    if options.tier is Tier.SOAK:
        soak(runner, chosen, options.soak)
        had_a_turn = {result.name for result in runner.results}
        return [unit for unit in chosen if unit.name not in had_a_turn]
    deadline = math.inf if options.minutes is None else began + 60 * options.minutes
    workers = int(os.environ.get("VECRAFT_TEST_WORKERS", min(os.cpu_count() or 1, MAX_WORKERS)))
    late = Schedule(runner, [unit for unit in chosen if unit.suite != LINT], deadline).run(workers)
    return [] if runner.stopped else late


def command(options: argparse.Namespace, names: Sequence[str], seed: int | None) -> str:
    """The command that runs some units as this run would."""
    tier = {Tier.CI: ["--ci"], Tier.ALL: ["--all"]}.get(options.tier, [])
    if options.tier is Tier.SOAK:
        tier = ["--soak", f"{options.soak:g}"]
    seeded = ["--seed", str(seed)] * (seed is not None)
    return " ".join(["./vecraft test", *options.maven, *tier, *seeded, "--only", *names])


def to_repeat(options: argparse.Namespace, started: list[Unit], runner: Runner) -> list[str]:
    """Returns a note on the units which have failed or were stopped, if there are any."""
    passed = {result.name for result in runner.results if result.passed}
    names = [unit.name for unit in started if unit.name not in passed]
    repeat = command(options, names, options.seed) if names else None
    if options.tier is Tier.SOAK:
        for result in runner.results:
            if not result.passed and result.scale:
                again = command(options, [result.name], result.seed)
                repeat = f"VECRAFT_SCALE={result.scale} {again}"
    return [f"This runs the units that have failed or have not run:\n  {repeat}"] * bool(repeat)


def deferral(options: argparse.Namespace, late: list[Unit]) -> list[str]:
    if not late:
        return []
    names = [unit.name for unit in late]
    what = "These had no turn" if options.tier is Tier.SOAK else "The clock has deferred these"
    again = command(options, names, options.seed)
    notes = [f"{what} ({len(late)} units). This runs them:\n  {again}"]
    if core := [unit.name for unit in late if unit.core]:
        notes.append(f"The run has failed, because the core is unfinished: {', '.join(core)}")
    return notes


def run(options: argparse.Namespace, chosen: list[Unit], lock: IO[str], began: float) -> Ending:
    missing = missing_needs(chosen)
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
    interrupted, late = False, []
    try:
        late = execute(options, chosen, runner, began)
    except KeyboardInterrupt:
        interrupted = True
        runner.stop()
    passed = all(result.passed for result in runner.results)
    if passed:
        scratch.remove()
    left_out += [line for result in runner.results for line in result.left_out]
    notes = ["\n  ".join(["Left out:", *left_out])] * bool(left_out)
    notes += to_repeat(options, [unit for unit in chosen if unit not in late], runner)
    report(runner.results, notes + deferral(options, late), clock.now() - began)
    if interrupted:
        print("The tests were interrupted.")
        return Ending.INTERRUPTED
    if left_out and options.complete:
        print(f"The run has failed: {NOT_COMPLETE}.")
        return Ending.FAILED
    if not passed or any(unit.core for unit in late):
        return Ending.FAILED
    return Ending.INCOMPLETE if (left_out or late) and options.tier >= Tier.ALL else Ending.PASSED


def main() -> int:
    # .ci/run installs programs first, and that time counts too.
    began = float(os.environ.pop("VECRAFT_TEST_BEGAN", clock.now()))
    options = parse()
    if options.list:
        for unit in choose(options):
            print(unit.name)
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with lock_checkout() as lock:
        return run(options, choose(options), lock, began)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("The tests were interrupted.")
        sys.exit(Ending.INTERRUPTED)
