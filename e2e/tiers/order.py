"""In which order units start, and how they are divided among shards."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence

from budgets import budget
from suites import HOME, KUBERNETES, Lane, Tier
from units import Unit

COMMITS_MAX = 300


def in_order(chosen: Sequence[Unit]) -> list[Unit]:
    """The core comes first. In CI, the units whose paths have changed most recently follow.

    Otherwise clusters and long units start early, unless they need an idle machine.
    """
    changes = _changes() if any(unit.tier is Tier.CI for unit in chosen) else []

    def age(unit: Unit) -> int:
        folders = tuple(f"{path}/" for path in budget(unit.name).paths)
        for commits, files in enumerate(changes):
            if any(f"{file}/".startswith(folders) for file in files):
                return commits
        return len(changes)

    def rank(unit: Unit) -> tuple[bool, int, bool, int]:
        # Kubernetes ends the core, and also --all, so that its node does not idle beside others.
        on_node = unit.suite.target == KUBERNETES.target
        turn = on_node if unit.core or unit.suite.lane is Lane.ALONE else age(unit)
        return not unit.core, turn, unit.suite.lane is not Lane.CLUSTER, -unit.cost_s

    return sorted(chosen, key=rank)


def shard(chosen: Sequence[Unit], number: int, count: int) -> list[Unit]:
    """Gives each unit, longest first, to the shard with the least cost. Shards count from 1.

    Only names and declared costs decide, so that separate machines agree.
    """
    shards: list[list[Unit]] = [[] for _ in range(min(count, len(chosen)))]
    for unit in sorted(chosen, key=lambda unit: (-unit.cost_s, unit.name)):
        min(shards, key=lambda units: sum(each.cost_s for each in units)).append(unit)
    return shards[number - 1] if number <= len(shards) else []


def _changes() -> list[list[str]]:
    """The files that are not committed, and then those of each commit, newest first."""
    uncommitted = _git("diff", "--name-only", "HEAD") + _git("ls-files", "-o", "--exclude-standard")
    commits = _git("log", f"-{COMMITS_MAX}", "--name-only", "--no-renames", "--format=%x00")
    return [files.splitlines() for files in (uncommitted + commits).split("\0")]


def _git(*arguments: str) -> str:
    """Sources without git or without a history have no changes."""
    try:
        return subprocess.run(["git", *arguments], cwd=HOME, capture_output=True, text=True).stdout
    except FileNotFoundError:
        return ""
