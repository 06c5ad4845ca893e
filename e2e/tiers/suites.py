"""Which suites each tier has, what they need, and into which parts they can be divided."""

from __future__ import annotations

import enum
import functools
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from needs import STORES, Need

HOME = Path(__file__).resolve().parents[2]
WORK = HOME / ".vecraft"
READS_SCALE = '"vecraft.scale"'


class Tier(enum.IntEnum):
    """A tier includes those below it. Its value is the scale of rounds, seeds and sizes."""

    FIRST = 1
    CI = 2
    ALL = 8
    SOAK = 32

    @property
    def excluded_tags(self) -> list[str]:
        return [tag for tag, tier in TIER_TAGS.items() if tier > self]


TIER_TAGS = {"ci_tier": Tier.CI, "last_tier": Tier.ALL, "soak": Tier.SOAK}


class Lane(enum.Enum):
    """How a suite shares the machine with the others."""

    SHARED = enum.auto()
    """It takes one of the workers."""
    CLUSTER = enum.auto()
    """One of these runs at a time, because two clusters would starve each other."""
    PACKAGE = enum.auto()
    """One of these runs at a time, because they lay out the packages in one folder."""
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

    @property
    def half(self) -> str:
        return "kubernetes" if Need.ENGINE in self.needs else "local"


HALVES = ("local", "kubernetes")
DIVIDED_BY_FILE = ("launcher", "console", "follow")
WITH_PYTEST = ("python/client", "python/package", "applications", "arm", *DIVIDED_BY_FILE)

# These modules run their other tests also without etcd.
TAGGED_ETCD = ("journal/catalog", "gateway/cli", "operator/kubernetes")
# Its load takes two cores, and it counts elections, which the load of other suites also causes.
ON_IDLE_MACHINE = ("ClusterStormTest",)

LINT = Suite("lint", Tier.CI)
KUBERNETES = Suite("kubernetes", Tier.CI, (Need.ENGINE, Need.MINIO), Lane.CLUSTER)
APPLICATIONS = (Need.NPM, Need.CHROMIUM, Need.CURL, Need.GO, Need.NGINX, Need.HAPROXY)
FROM_OUTSIDE = (
    Suite("python/client", Tier.FIRST, in_memory=True),
    Suite("python/package", Tier.FIRST, in_memory=True),
    LINT,
    Suite("error-prone", Tier.CI),
    Suite("launcher", Tier.CI, in_memory=True),
    # Chromium aborts its requests when a cluster adds or removes a network interface.
    Suite("console", Tier.CI, (Need.CHROMIUM, Need.NPM), Lane.CLUSTER, in_memory=True),
    Suite("follow", Tier.CI, (Need.POSTGRES, Need.PGBOUNCER), in_memory=True),
    Suite("typescript", Tier.CI, (Need.NPM,), in_memory=True),
    Suite("examples", Tier.CI, (Need.CURL,), in_memory=True),
    Suite("wheel", Tier.CI, lane=Lane.PACKAGE, in_memory=True),
    Suite("compat", Tier.CI, in_memory=True),
    KUBERNETES,
    Suite("api", Tier.ALL, in_memory=True),
    Suite("integrations", Tier.ALL, (Need.NPM,), in_memory=True),
    Suite("applications", Tier.ALL, APPLICATIONS, Lane.ALONE, in_memory=True),
    Suite("arm", Tier.ALL, (Need.QEMU, Need.ETCD), Lane.ALONE),
    Suite("package", Tier.ALL, lane=Lane.PACKAGE),
    Suite("cluster", Tier.ALL, (Need.ETCD,), Lane.CLUSTER),
    Suite("cluster-scripts", Tier.ALL, (Need.ETCD,), Lane.CLUSTER),
    Suite("volumes", Tier.ALL, (Need.ENGINE,), Lane.ALONE),
)


def suites(tier: Tier) -> list[Suite]:
    listed = [*_modules(), *FROM_OUTSIDE, *_end_to_end()]
    return [_in_tier(tier, suite) for suite in listed if suite.tier <= tier]


def parts(suite: Suite) -> dict[str, Tier]:
    """The files, classes or checks of a large suite with their tiers; nothing for a small one."""
    if suite.target in DIVIDED_BY_FILE:
        files = sorted(HOME.glob(f"e2e/{suite.target}/test_*.py"))
        return {file.stem: Tier.CI for file in files}
    if suite.target == "kubernetes":
        tagged = {path.stem: _tags(path) for path in test_classes("operator/kubernetes")}
        return {
            name: max(Tier.CI, _tier(tags))
            for name, tags in tagged.items()
            if "kubernetes" in tags and "volumes" not in tags
        }
    if suite.target == "compat":
        found = {"names": Tier.CI}
        for release in sorted(path.name for path in HOME.glob("e2e/compat/api/*")):
            found[f"data-{release}"] = Tier.CI
            found[f"clients-{release}"] = Tier.CI if release == newest_release() else Tier.ALL
        return found
    return {}


def newest_release() -> str:
    return (HOME / "e2e/compat/last-release").read_text().strip()


def classes_with(suite: Suite, *texts: str) -> list[str]:
    """The test classes of a module, or the one class of e2e, whose source has one of the texts."""
    # The suite of a module leaves out the classes that need Kubernetes.
    sources = [path for path in test_classes(suite.target) if "kubernetes" not in _tags(path)]
    sources += [path for path in test_classes("e2e") if path.stem == suite.target]
    return [path.stem for path in sources if any(text in _source(path) for text in texts)]


@functools.cache
def test_classes(module: str) -> list[Path]:
    return sorted(HOME.glob(f"{module}/src/test/**/*Test.java"))


def _in_tier(tier: Tier, suite: Suite) -> Suite:
    # All processes of a unit may get one share of the processors together, which starves a cluster.
    has_cluster = Need.ETCD in suite.needs or Need.ENGINE in suite.needs
    if tier is Tier.ALL and has_cluster:
        suite = replace(suite, lane=Lane.ALONE)
    if suite.target == "kubernetes" and tier >= Tier.ALL:
        needs = (*suite.needs, Need.CHROMIUM, Need.ARGOCD, Need.HELM, Need.REDIS_SERVER)
        return replace(suite, needs=needs)
    if suite.target == "launcher" and tier is Tier.ALL:
        more = (*STORES, Need.CURL, Need.TESSERACT, Need.POSTGRES)
        return replace(suite, needs=(*suite.needs, *more))
    if suite.target == "journal/cloud" and tier is Tier.ALL:
        return replace(suite, needs=STORES)
    return suite


def _modules() -> Iterator[Suite]:
    for module in re.findall(r"<module>(.*)</module>", (HOME / "pom.xml").read_text()):
        if module != "e2e" and (classes := test_classes(module)):
            yield Suite(module, min(_tier(_tags(path)) for path in classes), in_memory=True)


def _end_to_end() -> Iterator[Suite]:
    """Each class is a suite. Their files are on the disk, so that kills also hit syncs."""
    for path in test_classes("e2e"):
        tags = _tags(path)
        if "etcd" in tags:
            lane = Lane.ALONE if path.stem in ON_IDLE_MACHINE else Lane.CLUSTER
            yield Suite(path.stem, _tier(tags), (Need.ETCD,), lane)
        else:
            yield Suite(path.stem, _tier(tags))


def _tags(test: Path) -> list[str]:
    """The tags of the class itself, which unlike those of its methods are not indented."""
    return re.findall(r'^@Tag\("(\w+)"\)', _source(test), re.MULTILINE)


def _tier(tags: Iterable[str]) -> Tier:
    return max((TIER_TAGS[tag] for tag in tags if tag in TIER_TAGS), default=Tier.FIRST)


@functools.cache
def _source(test: Path) -> str:
    return test.read_text(encoding="utf-8")
