"""What budgets.toml declares of each unit: its cost, its paths and its parts."""

from __future__ import annotations

import tomllib
from dataclasses import dataclass, field
from pathlib import Path

from suites import Tier

# Most units without an entry are scenarios of clusters.
UNDECLARED_S = 200
# The scale of --all is four times that of --ci, but many tests do not read it.
GROWTH_TO_ALL = 2


@dataclass(frozen=True)
class Budget:
    """The costs are processor seconds in the tier of that name."""

    first: int | None = None
    ci: int | None = None
    all: int | None = None
    core: bool = False
    parts: list[str] = field(default_factory=list)
    paths: list[str] = field(default_factory=list)

    def declared_s(self, tier: Tier) -> int | None:
        return {Tier.FIRST: self.first, Tier.CI: self.ci, Tier.ALL: self.all}.get(tier)

    def cost_s(self, tier: Tier) -> int:
        """Estimates a cost that is not declared."""
        if (declared := self.declared_s(tier)) is not None:
            return declared
        return UNDECLARED_S if self.ci is None else self.ci * GROWTH_TO_ALL


BUDGETS = {
    name: Budget(**entry)
    for name, entry in tomllib.loads(Path(__file__).with_suffix(".toml").read_text()).items()
}


def budget(name: str) -> Budget:
    return BUDGETS.get(name, Budget())
