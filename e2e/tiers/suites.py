"""Which suites each tier has, and what they need."""

from __future__ import annotations

import enum
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from needs import Need

HOME = Path(__file__).resolve().parents[2]
WORK = HOME / ".vecraft"


class Tier(enum.IntEnum):
    """A tier includes those below it. Its value is the scale of rounds, seeds and sizes."""

    FIRST = 1
    CI = 2
    ALL = 8
    SOAK = 32

    @property
    def excluded_tags(self) -> list[str]:
        tags = {Tier.CI: "ci_tier", Tier.ALL: "last_tier", Tier.SOAK: "soak"}
        return [tag for tier, tag in tags.items() if tier > self]


class Lane(enum.Enum):
    """How a suite shares the machine with the others."""

    SHARED = enum.auto()
    """It takes one of the workers."""
    CLUSTER = enum.auto()
    """These suites share one worker, because two clusters at once would starve each other."""
    ALONE = enum.auto()
    """It needs an idle machine."""


@dataclass(frozen=True)
class Suite:
    target: str
    """The name that `e2e/run suite` takes."""
    tier: Tier
    needs: tuple[Need, ...] = ()
    lane: Lane = Lane.SHARED
    in_memory: bool = False
    """Whether its temporary files may be in memory, where a sync takes no time."""
    part: str = ""
    """The only test class or Python file of the target that it runs."""
    options: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return f"{self.target}:{self.part}" if self.part else self.target

    @property
    def half(self) -> str:
        return "kubernetes" if Need.ENGINE in self.needs else "local"


HALVES = ("local", "kubernetes")
WITH_PYTEST = ("python/client", "python/package", "launcher", "console", "follow")

# These modules run their other tests also without etcd.
TAGGED_ETCD = ("journal/catalog", "operator/kubernetes")

# Any other class of e2e belongs to --all if it starts a cluster, and else to --ci.
TIERS_OF_CLASSES = {
    "SimulationTest": Tier.FIRST,
    "EverythingTest": Tier.FIRST,
    "KillRoundsTest": Tier.FIRST,
    "ClusterEverythingTest": Tier.CI,
    "ClusterFaultsTest": Tier.CI,
    "ManyTenantsTest": Tier.ALL,
}

LINT = Suite("lint", Tier.CI)
FROM_OUTSIDE = (
    Suite("python/client", Tier.FIRST, in_memory=True),
    Suite("python/package", Tier.FIRST, in_memory=True),
    LINT,
    Suite("error-prone", Tier.CI),
    Suite("launcher", Tier.CI, in_memory=True),
    Suite("console", Tier.CI, (Need.CHROMIUM, Need.NPM), in_memory=True),
    Suite("follow", Tier.CI, (Need.POSTGRES, Need.PGBOUNCER), in_memory=True),
    Suite("examples", Tier.CI, (Need.CURL,), in_memory=True),
    Suite("compat", Tier.CI, in_memory=True),
    Suite("kubernetes", Tier.CI, (Need.ENGINE, Need.MINIO), Lane.CLUSTER),
    Suite("older-clients", Tier.ALL, in_memory=True),
    Suite("api", Tier.ALL, in_memory=True),
    Suite("integrations", Tier.ALL, (Need.NPM,), in_memory=True),
    Suite("package", Tier.ALL),
    Suite("cluster", Tier.ALL, (Need.ETCD,), Lane.CLUSTER),
    Suite("cluster-scripts", Tier.ALL, (Need.ETCD,), Lane.CLUSTER),
    Suite("volumes", Tier.ALL, (Need.ENGINE,), Lane.ALONE),
)


def suites(tier: Tier) -> list[Suite]:
    listed = [*_modules(), *FROM_OUTSIDE, *_end_to_end()]
    return [_with_needs_in(tier, suite) for suite in listed if suite.tier <= tier]


def named(name: str, tier: Tier) -> list[Suite]:
    """Returns what a name stands for: a suite, a folder of suites, or SUITE:CLASS."""
    target, _, part = re.sub(r":last\b", "", name).partition(":")
    for among in (each for each in Tier if each >= tier):
        if found := [s for s in suites(among) if f"{s.target}/".startswith(f"{target}/")]:
            return [replace(suite, part=part) for suite in found]
    return []


def _with_needs_in(tier: Tier, suite: Suite) -> Suite:
    if suite.target == "kubernetes" and tier >= Tier.ALL:
        return replace(
            suite, needs=(*suite.needs, Need.CHROMIUM, Need.ARGOCD, Need.HELM, Need.REDIS_SERVER)
        )
    if suite.target == "launcher" and tier is Tier.ALL:
        more = (Need.MINIO, Need.CURL, Need.TESSERACT, Need.POSTGRES)
        return replace(suite, needs=(*suite.needs, *more))
    return suite


def _modules() -> Iterator[Suite]:
    for module in re.findall(r"<module>(.*)</module>", (HOME / "pom.xml").read_text()):
        if module != "e2e" and test_classes(module):
            tier = Tier.ALL if module == "e2e/frameworks" else Tier.FIRST
            yield Suite(module, tier, in_memory=True)


def _end_to_end() -> Iterator[Suite]:
    """Each class is a suite. Their files are on the disk, so that kills also hit syncs."""
    for path in test_classes("e2e"):
        name = path.stem
        if path.parent.name == "cluster" or name.startswith("Cluster") or name == "ErasingTest":
            yield Suite(name, TIERS_OF_CLASSES.get(name, Tier.ALL), (Need.ETCD,), Lane.CLUSTER)
        else:
            yield Suite(name, TIERS_OF_CLASSES.get(name, Tier.CI))


def test_classes(module: str) -> list[Path]:
    return sorted(HOME.glob(f"{module}/src/test/**/*Test.java"))


def file_name(suite: str) -> str:
    return re.sub("[/:]", "-", suite)
