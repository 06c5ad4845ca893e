"""Fails if budgets.toml disagrees with the units, or allows CI more time than it has."""

from __future__ import annotations

import sys
from collections.abc import Iterator

from budgets import BUDGETS, budget
from suites import HOME, Tier, newest_release
from units import units

CORE_S_MAX = 3_000
CI_S_MAX = 6_500
# Every run of CI takes these steps besides its units.
STEPS = ("build", "python-environment", "node")


def problems() -> Iterator[str]:
    of_ci = units(Tier.CI)
    known = {*STEPS, *(unit.name for unit in [*of_ci, *units(Tier.ALL)])}
    for name, entry in BUDGETS.items():
        if name not in known:
            yield f"{name} is no unit"
        for path in entry.paths:
            if not (HOME / path).exists():
                yield f"{name} has the path {path}, which does not exist"
    for unit in of_ci:
        if budget(unit.name).ci is None:
            yield f"{unit.name} needs its cost in --ci"
        if not unit.core and not budget(unit.name).paths:
            yield f"{unit.name} needs the paths whose changes it tests"
    if not budget(newest := f"compat:data-{newest_release()}").core:
        yield f"{newest} belongs to the core"
    steps_s = sum(budget(step).cost_s(Tier.CI) for step in STEPS)
    for what, counted, limit_s in (
        ("the core", [unit for unit in of_ci if unit.core], CORE_S_MAX),
        ("--ci", of_ci, CI_S_MAX),
    ):
        if (cost_s := steps_s + sum(unit.cost_s for unit in counted)) > limit_s:
            yield f"{what} costs {cost_s} s, and the limit is {limit_s} s: make tests cheaper"


if __name__ == "__main__":
    sys.exit("\n".join(f"e2e/tiers/budgets.toml: {problem}" for problem in problems()) or None)
