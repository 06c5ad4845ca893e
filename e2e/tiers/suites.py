"""Which suites each tier has, and what they need."""

from __future__ import annotations

import enum
import re
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from needs import Need

HOME = Path(__file__).resolve().parents[2]


class Tier(enum.IntEnum):
    """A tier runs its own suites and those of the tiers below it."""

    QUICK = 1
    DEFAULT = 2
    ALL = 3


@dataclass(frozen=True)
class Suite:
    target: str
    """The name that `e2e/run suite` takes."""
    tier: Tier
    needs: frozenset[Need] = frozenset()
    options: tuple[str, ...] = ()
    last: bool = False
    """Whether it runs the tests of its target that are tagged `last_tier`, or all the others."""
    alone: bool = False
    """Whether it needs an idle machine."""

    @property
    def waits(self) -> bool:
        """Whether it mostly waits for elections and leases, and so needs no core of its own."""
        return self.target in WAITING

    @property
    def name(self) -> str:
        return f"{self.target}:last" if self.last else self.target


# The tags of JUnit tests. pytest refuses unknown marks itself.
TAGS = ("default_tier", "last_tier", "etcd", "kubernetes", "volumes")

SIMULATION_SEEDS = {Tier.QUICK: 500, Tier.DEFAULT: 2_000, Tier.ALL: 10_000}

# The modules that check the API description, the charts, the architecture and the documents.
CHECKS_FIRST = ("gateway/edge", "operator/kubernetes", "gateway/cli", "gateway/program")

WAITING = (
    "operator/kubernetes",
    "journal/common",
    "journal/catalog",
    "journal/log",
    "journal/client",
)

# Begun late, one of these would run alone at the end.
LONGEST = ("kubernetes", "launcher", "ClusterFaultsTest")


def suites(tier: Tier) -> list[Suite]:
    """Returns the suites of a tier: the quick ones first, within a tier the longest ones."""
    listed = [Suite("error-prone", Tier.QUICK), *_modules(), *_interfaces(), *_end_to_end(tier)]
    chosen = [suite for suite in listed if suite.tier <= tier]
    return sorted(chosen, key=lambda suite: (suite.tier, suite.target not in LONGEST))


def _modules() -> Iterator[Suite]:
    modules = re.findall(r"<module>(.*)</module>", (HOME / "pom.xml").read_text())
    for module in dict.fromkeys([*CHECKS_FIRST, *modules]):
        if module != "e2e":
            tests = _sources(f"{module}/src/test/**/*Test.java")
            own = [test for test in tests if '@Tag("kubernetes")' not in test]
            yield from _by_tags(Suite(module, Tier.QUICK), own)


def _interfaces() -> Iterator[Suite]:
    """The suites that use the program from outside."""
    engine, etcd = frozenset([Need.ENGINE]), frozenset([Need.ETCD])
    yield Suite("kubernetes", Tier.DEFAULT, engine)
    yield Suite("kubernetes", Tier.ALL, engine | {Need.MINIO, Need.CHROMIUM}, last=True)
    yield from _by_tags(Suite("launcher", Tier.DEFAULT), _sources("e2e/launcher/test_*.py"))
    yield from _by_tags(Suite("python", Tier.QUICK), _sources("gateway/*/python/tests/test_*.py"))
    console = Suite("console", Tier.DEFAULT, frozenset([Need.CHROMIUM, Need.NPM]))
    yield from _by_tags(console, _sources("e2e/console/test_*.py"))
    yield Suite("compat", Tier.DEFAULT)
    yield Suite("api", Tier.ALL)
    yield Suite("integrations", Tier.ALL, frozenset([Need.NPM]))
    yield Suite("examples", Tier.DEFAULT, frozenset([Need.CURL]))
    yield Suite("package", Tier.ALL)
    yield Suite("cluster", Tier.ALL, etcd)
    yield Suite("volumes", Tier.ALL, engine, last=True, alone=True)


def _end_to_end(tier: Tier) -> Iterator[Suite]:
    """Each class is a suite, so that they run in parallel."""
    for path in sorted(HOME.glob("e2e/src/test/**/*Test.java")):
        suite = Suite(path.stem, Tier.DEFAULT)
        if path.parent.name == "cluster" or path.stem.startswith("Cluster"):
            suite = replace(suite, needs=frozenset([Need.ETCD]))
        if path.stem == "SimulationTest":
            seeds = f"-Dvecraft.sim.seeds={SIMULATION_SEEDS[tier]}"
            suite = replace(suite, tier=Tier.QUICK, options=(seeds,))
        yield from _by_tags(suite, [_source(path)])


def _by_tags(suite: Suite, tests: list[str]) -> Iterator[Suite]:
    """Splits a suite: its tests that are tagged `last_tier` belong to the last tier."""
    if any(not re.search(r'^@Tag\("last_tier"\)', test, re.MULTILINE) for test in tests):
        yield suite
    if any('@Tag("last_tier")' in test or "pytest.mark.last_tier" in test for test in tests):
        yield replace(suite, tier=Tier.ALL, last=True)


def _sources(pattern: str) -> list[str]:
    return [_source(path) for path in HOME.glob(pattern)]


def _source(path: Path) -> str:
    """Reads a test. JUnit ignores a tag that nobody asks for, so it would run in the quick tier."""
    text = path.read_text(encoding="utf-8")
    for tag in re.findall(r"@(?:[\w.]+\.)?Tag\((.*?)\)", text):
        if tag.strip('"') not in TAGS:
            name = path.relative_to(HOME)
            sys.exit(f"vecraft: {name} has the unknown tag {tag}; use one of {', '.join(TAGS)}")
    return text


def needs_of(chosen: Iterable[Suite]) -> set[Need]:
    """Every tier needs etcd, because some tests of the modules are tagged `etcd`."""
    return {Need.ETCD}.union(*(suite.needs for suite in chosen))
