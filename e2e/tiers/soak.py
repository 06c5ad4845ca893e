"""The soak: the tests that gain from new seeds, full sizes or real timers, for a given time."""

from __future__ import annotations

import random
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from runner import Runner
from suites import Lane, Suite, Tier, named, suites, test_classes

# These run one seed after the other for a number of minutes.
TIMED = ("EverythingTest", "ClusterEverythingTest")
# The Java classes that read the scale or have a test of the soak are found by these texts.
SIGNS = ('"vecraft.scale"', '@Tag("soak")')
OTHERS = (
    "ErasingTest",
    "api",
    "follow:test_faults",
    "launcher:test_qdrant_differential",
    "launcher:test_qdrant_engine",
    "launcher:test_tables",
)


def soaked() -> list[Suite]:
    names = [*OTHERS, *(path.stem for path in test_classes("e2e") if _joins(path))]
    for suite in suites(Tier.SOAK):
        names += [f"{suite.name}:{p.stem}" for p in test_classes(suite.target) if _joins(p)]
    return [suite for name in dict.fromkeys(names) for suite in named(name, Tier.SOAK)]


def _joins(test: Path) -> bool:
    return any(sign in test.read_text(encoding="utf-8") for sign in SIGNS)


def soak(runner: Runner, chosen: Sequence[Suite], minutes: float) -> None:
    """Runs clusters and the other suites in two lanes. A suite that has begun is finished.

    The test of everything gets the first half of each lane. Then all suites take turns.
    """
    end = time.monotonic() + 60 * minutes

    def take_turns(lane: list[Suite]) -> None:
        assert runner.seed is not None
        dice = random.Random(runner.seed)
        dice.shuffle(lane)
        lane.sort(key=lambda suite: suite.target not in TIMED)
        seed = runner.seed
        while lane:
            for suite in lane:
                share = round(min(minutes / 2, max(0, end - time.monotonic()) / 60))
                options = (f"-Dvecraft.everything.minutes={share}",) * (suite.target in TIMED)
                runner.run_suite(replace(suite, options=options, in_memory=False), seed)
                if runner.stopped or time.monotonic() >= end:
                    return
            seed = dice.randrange(2, 10**12)

    clusters = [suite for suite in chosen if suite.lane is Lane.CLUSTER]
    others = [suite for suite in chosen if suite not in clusters]
    runner.run_together([partial(take_turns, clusters), partial(take_turns, others)])
