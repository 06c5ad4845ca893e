"""Builds Vecraft and runs one tier of its tests; docs/testing.md describes the tiers."""

from __future__ import annotations

import argparse
import os
import random
import shutil
import signal
import sys
import threading
import time

from needs import Need
from report import report
from runner import LOGS, Runner
from suites import Suite, Tier, needs_of, suites

MAX_WORKERS = 4


def parse() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(
        prog="./vecraft test",
        description=__doc__,
        epilog="Options that begin with -D or -P go to Maven.",
        allow_abbrev=False,
    )
    tier = parser.add_mutually_exclusive_group()
    for flag, value, text in (
        ("--quick", Tier.QUICK, "modules and linters; stops at the first failure"),
        ("--all", Tier.ALL, "the last tier: all tests, with a new seed"),
    ):
        tier.add_argument(flag, dest="tier", action="store_const", const=value, help=text)
    parser.set_defaults(tier=Tier.DEFAULT)
    parser.add_argument("--seed", type=int, help="repeats the seed of an earlier run")
    parser.add_argument("--complete", action="store_true", help="fails if anything is left out")
    parser.add_argument("--only", nargs="+", metavar="SUITE", help="runs these suites of the tier")
    parser.add_argument("--list", action="store_true", help="prints the suites of the tier")
    options, maven = parser.parse_known_args()
    if wrong := [option for option in maven if not option.startswith(("-D", "-P"))]:
        parser.error(f"unknown option {wrong[0]}")
    names = [suite.name for suite in suites(options.tier)]
    if wrong := [name for name in options.only or [] if name not in names]:
        parser.error(f"this tier has no suite {wrong[0]}; --list prints its suites")
    return options, maven


def without(missing: set[Need], chosen: list[Suite]) -> tuple[list[Suite], list[str]]:
    """Returns the suites that can run, and a line for each need that is not met."""
    left_out = []
    for need in sorted(missing, key=lambda need: need.name):
        names = [suite.name for suite in chosen if need in suite.needs]
        names += ["the tests tagged etcd"] * (need is Need.ETCD)
        left_out.append(f"{', '.join(names)}: {need.value}")
    return [suite for suite in chosen if not suite.needs & missing], left_out


def build_and_run(runner: Runner, chosen: list[Suite], maven: list[str]) -> None:
    # The linters need no build and report first. They also install the Python environment.
    linting = threading.Thread(target=runner.run, args=("lint", ["suite", "lint"]))
    linting.start()
    image = any(Need.ENGINE in suite.needs for suite in chosen)
    runner.run("build", ["build", *["-Pimage"] * image, *maven])
    linting.join()
    if not any(result.name == "build" and result.passed for result in runner.results):
        return
    cores = min(os.cpu_count() or 1, MAX_WORKERS)
    workers = int(os.environ.get("VECRAFT_TEST_WORKERS", cores))
    runner.run_suites([suite for suite in chosen if not suite.alone], workers)
    runner.run_suites([suite for suite in chosen if suite.alone], 1)


def main() -> int:
    began = time.monotonic()
    options, maven = parse()
    chosen = [s for s in suites(options.tier) if not options.only or s.name in options.only]
    if options.list:
        print(*(suite.name for suite in chosen), sep="\n")
        return 0
    missing = {need for need in needs_of(chosen) if not need.is_met()}
    chosen, left_out = without(missing, chosen)
    for line in left_out:
        print(f"Left out: {line}", flush=True)
    if left_out and options.complete:
        sys.exit("vecraft: with --complete nothing may be left out")
    seed = options.seed
    if seed is None and options.tier is Tier.ALL:
        seed = random.randrange(2, 10**12)
    if seed is not None:
        print(f"Seed of this run: --seed {seed}", flush=True)

    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    quick = options.tier is Tier.QUICK
    excluded = ["default_tier"] * quick + ["etcd"] * (Need.ETCD in missing)
    runner = Runner(seed, excluded, fail_fast=quick)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        build_and_run(runner, chosen, maven)
    except KeyboardInterrupt:
        runner.stop()
        sys.exit("vecraft: the tests were interrupted")
    left_out += [line for result in runner.results for line in result.left_out]
    report(runner.results, left_out, time.monotonic() - began)
    if left_out and options.complete:
        sys.exit("vecraft: with --complete nothing may be left out")
    return 0 if all(result.passed for result in runner.results) else 1


if __name__ == "__main__":
    sys.exit(main())
