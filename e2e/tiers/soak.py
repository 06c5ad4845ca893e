"""The soak: the tests that gain from new seeds, full sizes or real timers, for a given time."""

from __future__ import annotations

import os
import random
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import clock
from runner import Runner
from suites import READS_SCALE, Lane, Tier, classes_with, suites
from units import Unit, named

OF_THE_SOAK = '@Tag("soak")'
OTHERS = (
    "ErasingTest",
    "api",
    "follow:test_faults",
    "launcher:test_qdrant_differential",
    "launcher:test_qdrant_engine",
    "launcher:test_tables",
)
POLL_S = 0.1


def soaked() -> list[Unit]:
    names = list(OTHERS)
    for suite in suites(Tier.SOAK):
        for test in classes_with(suite, READS_SCALE, OF_THE_SOAK):
            names.append(test if test == suite.target else f"{suite.target}:{test}")
    return [unit for name in dict.fromkeys(names) for unit in named(name, Tier.SOAK)]


def soak(runner: Runner, chosen: Sequence[Unit], minutes: float) -> None:
    """Runs clusters and the other units in two lanes, and cancels both at the deadline.

    In each round every unit has one turn. The next round has a new seed and twice the scale.
    """
    deadline = clock.now() + 60 * minutes

    def take_turns(lane: list[Unit]) -> None:
        assert runner.seed is not None
        dice = random.Random(runner.seed)
        dice.shuffle(lane)
        seed, scale = runner.seed, int(os.environ.get("VECRAFT_SCALE") or Tier.CI)
        while lane:
            for unit in lane:
                if runner.stopped or clock.now() >= deadline:
                    return
                on_disk = replace(unit.suite, in_memory=False)
                runner.run_unit(replace(unit, suite=on_disk, scale=scale), seed)
            seed, scale = dice.randrange(2, 10**12), max(scale, min(2 * scale, Tier.SOAK.value))

    def cancel_at_deadline() -> None:
        while not runner.stopped and clock.now() < deadline:
            time.sleep(POLL_S)
        runner.cancel()

    clusters = [unit for unit in chosen if unit.suite.lane is Lane.CLUSTER]
    others = [unit for unit in chosen if unit not in clusters]
    lanes = [partial(take_turns, clusters), partial(take_turns, others)]
    runner.run_together([*lanes, cancel_at_deadline])
