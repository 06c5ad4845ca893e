"""Which suites each tier has, and what they need."""

from __future__ import annotations

import enum
import functools
import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from needs import Need

HOME = Path(__file__).resolve().parents[2]
WORK = HOME / ".vecraft"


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
    part: str = ""
    """The only test class or Python file of the target that it runs."""
    tagged_etcd: bool = False
    """Whether it has tests that need etcd, while the others run without."""
    alone: bool = False
    """Whether it needs an idle machine."""

    @property
    def waits(self) -> bool:
        """Whether it mostly waits for elections and leases, and so needs no core of its own."""
        return self.target in WAITING

    @property
    def group(self) -> str:
        return f"{self.target}:last" if self.last else self.target

    @property
    def name(self) -> str:
        return f"{self.group}:{self.part}" if self.part else self.group


LINT = Suite("lint", Tier.QUICK)

# The tags of JUnit tests. pytest refuses unknown marks itself.
TAGS = ("default_tier", "last_tier", "etcd", "kubernetes", "volumes")

WITH_PYTEST = ("python", "launcher", "console", "follow")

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

# Even their short forms take many minutes, for which the default tier has no time.
LONG_CLASSES = ("ClusterEverythingTest", "ClusterLifeTest")

# Begun late, one of these would run alone at the end. Two clusters at once would starve.
LONGEST = ("kubernetes", "launcher", "ClusterEverythingTest", "compat", "ClusterFaultsTest")


def suites(tier: Tier) -> list[Suite]:
    """Returns the suites of a tier: the quick ones first, within a tier the longest ones."""
    checks = [LINT, Suite("error-prone", Tier.QUICK)]
    listed = [*checks, *_modules(), *_interfaces(), *_end_to_end(tier)]
    chosen = [suite for suite in listed if suite.tier <= tier]
    rank = {target: place for place, target in enumerate(LONGEST)}
    return sorted(chosen, key=lambda suite: (suite.tier, rank.get(suite.target, len(rank))))


def _modules() -> Iterator[Suite]:
    for module in dict.fromkeys([*CHECKS_FIRST, *_module_names()]):
        if module != "e2e":
            tests = _sources(f"{module}/src/test/**/*Test.java")
            own = {name: test for name, test in tests.items() if '@Tag("kubernetes")' not in test}
            etcd = any('@Tag("etcd")' in test for test in own.values())
            yield from _by_tags(Suite(module, Tier.QUICK, tagged_etcd=etcd), own)


def _interfaces() -> Iterator[Suite]:
    """The suites that use the program from outside."""
    engine, etcd = frozenset([Need.ENGINE]), frozenset([Need.ETCD])
    yield Suite("kubernetes", Tier.DEFAULT, engine)
    yield from _last_tier(
        Suite("kubernetes", Tier.ALL, engine | {Need.MINIO, Need.CHROMIUM}),
        {
            name: test
            for name, test in _sources("operator/kubernetes/src/test/**/*Test.java").items()
            if '@Tag("kubernetes")' in test and '@Tag("volumes")' not in test
        },
    )
    yield from _by_tags(Suite("launcher", Tier.DEFAULT), _sources("e2e/launcher/test_*.py"))
    yield from _by_tags(Suite("python", Tier.QUICK), _sources("gateway/*/python/tests/test_*.py"))
    console = Suite("console", Tier.DEFAULT, frozenset([Need.CHROMIUM, Need.NPM]))
    yield from _by_tags(console, _sources("e2e/console/test_*.py"))
    follow = Suite("follow", Tier.DEFAULT, frozenset([Need.POSTGRES]))
    yield from _by_tags(follow, _sources("e2e/follow/test_*.py"))
    yield Suite("compat", Tier.DEFAULT)
    yield Suite("api", Tier.ALL)
    yield Suite("integrations", Tier.ALL, frozenset([Need.NPM]))
    yield Suite("examples", Tier.ALL, frozenset([Need.CURL]))
    yield Suite("package", Tier.ALL)
    yield Suite("cluster", Tier.ALL, etcd)
    yield Suite("volumes", Tier.ALL, engine, last=True, alone=True)


def _end_to_end(tier: Tier) -> Iterator[Suite]:
    """Each class is a suite, so that they run in parallel."""
    for path in sorted(HOME.glob("e2e/src/test/**/*Test.java")):
        suite = Suite(path.stem, Tier.ALL if path.stem in LONG_CLASSES else Tier.DEFAULT)
        if path.parent.name == "cluster" or path.stem.startswith("Cluster"):
            suite = replace(suite, needs=frozenset([Need.ETCD]))
        if path.stem == "SimulationTest":
            seeds = f"-Dvecraft.sim.seeds={SIMULATION_SEEDS[tier]}"
            suite = replace(suite, tier=Tier.QUICK, options=(seeds,))
        yield from _by_tags(suite, {path.stem: _source(path)})


def _by_tags(suite: Suite, tests: dict[str, str]) -> Iterator[Suite]:
    """Splits a suite: its tests that are tagged `last_tier` belong to the last tier."""
    if any(not re.search(r'^@Tag\("last_tier"\)', test, re.MULTILINE) for test in tests.values()):
        yield suite
    yield from _last_tier(suite, tests)


def _last_tier(suite: Suite, tests: dict[str, str]) -> Iterator[Suite]:
    """Each class or file is a part, so that an interruption loses little."""
    parts = [name for name, test in tests.items() if _has_last_tier(name, test)]
    # A class of e2e is a suite already, and the Python packages have one script for all tests.
    if parts and suite.target in (*parts, "python"):
        parts = [""]
    return (replace(suite, tier=Tier.ALL, last=True, part=part) for part in parts)


def _has_last_tier(name: str, test: str) -> bool:
    """A Java class also has the tests that it inherits."""
    if name.startswith("test_"):
        return "mark.last_tier" in test
    parents = re.findall(r"^(?:\w+ )*class \w+\s+extends (\w+)", test, re.MULTILINE)
    return '@Tag("last_tier")' in test or any(
        _has_last_tier(path.stem, _source(path)) for path in _java_tests() if path.stem in parents
    )


@functools.cache
def _java_tests() -> list[Path]:
    return [
        path for module in _module_names() for path in HOME.glob(f"{module}/src/test/**/*.java")
    ]


def _module_names() -> list[str]:
    return re.findall(r"<module>(.*)</module>", (HOME / "pom.xml").read_text())


def _sources(pattern: str) -> dict[str, str]:
    return {path.stem: _source(path) for path in sorted(HOME.glob(pattern))}


def _source(path: Path) -> str:
    """Reads a test. JUnit ignores a tag that nobody asks for, so it would run in the quick tier."""
    text = path.read_text(encoding="utf-8")
    for tag in re.findall(r"@(?:[\w.]+\.)?Tag\((.*?)\)", text):
        if path.suffix == ".java" and tag.strip('"') not in TAGS:
            name = path.relative_to(HOME)
            sys.exit(f"vecraft: {name} has the unknown tag {tag}; use one of {', '.join(TAGS)}")
    return text


def needs_of(chosen: Sequence[Suite]) -> set[Need]:
    needs = {need for suite in chosen for need in suite.needs}
    return needs | {Need.ETCD for suite in chosen if suite.tagged_etcd}


def file_name(suite: str) -> str:
    return re.sub("[/:]", "-", suite)
