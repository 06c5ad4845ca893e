"""Divides the suites of a tier into units, each of which runs as one process."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from fnmatch import fnmatch

from budgets import BUDGETS, budget
from suites import READS_SCALE, Suite, Tier, classes_with, parts, suites


@dataclass(frozen=True)
class Unit:
    name: str
    suite: Suite
    tier: Tier
    """It chooses the tags. With --only, it may be higher than the tier of the run."""
    scale: int
    parts: tuple[str, ...] = ()
    """The test classes, Python files or checks of the suite that it runs; all if it is empty."""

    @property
    def cost_s(self) -> int:
        return budget(self.name).cost_s(self.tier)

    @property
    def core(self) -> bool:
        """Whether the run fails if its clock leaves no time for this unit."""
        whole_of_first_tier = self.suite.tier is Tier.FIRST and not self.parts
        return self.tier <= Tier.CI and (whole_of_first_tier or budget(self.name).core)


def units(tier: Tier) -> list[Unit]:
    return [unit for suite in suites(tier) for unit in _units_of(suite, tier)]


def named(name: str, tier: Tier) -> list[Unit]:
    """Returns what a name stands for: a unit, a suite, a folder of suites, or SUITE:CLASS."""
    target, _, part = re.sub(r":last\b", "", name).partition(":")
    tiers = [each for each in Tier if each >= tier]
    for among in tiers:
        for unit in units(among):
            if part and unit.name == f"{target}:{part}":
                return [unit]
    for among in tiers:
        found = [s for s in suites(among) if f"{s.target}/".startswith(f"{target}/")]
        if found and part:
            return [Unit(f"{s.target}:{part}", s, among, among.value, (part,)) for s in found]
        if found:
            return [unit for suite in found for unit in _units_of(suite, among)]
    return []


def file_name(unit: str) -> str:
    return re.sub("[/:]", "-", unit)


def _units_of(suite: Suite, tier: Tier) -> Iterator[Unit]:
    whole = Unit(suite.target, suite, tier, tier.value)
    scaled = f"{suite.target}:scaled"
    if divided := parts(suite):
        groups: dict[str, list[str]] = {}
        for part in (part for part, lowest in divided.items() if lowest <= tier):
            groups.setdefault(_unit_with(suite, part), []).append(part)
        for name, members in groups.items():
            yield replace(whole, name=name, parts=tuple(members))
    elif tier is Tier.CI and scaled in BUDGETS and (classes := classes_with(suite, READS_SCALE)):
        # The core is as short as it can be, and the larger scale of CI may be deferred.
        yield replace(whole, scale=Tier.FIRST.value)
        yield replace(whole, name=scaled, parts=tuple(classes))
    else:
        yield whole


def _unit_with(suite: Suite, part: str) -> str:
    """The first entry whose patterns match takes the part. Any other part is a unit by itself."""
    for name, entry in BUDGETS.items():
        if name.startswith(f"{suite.target}:") and any(fnmatch(part, p) for p in entry.parts):
            return name
    return f"{suite.target}:{part}"
