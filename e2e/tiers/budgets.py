"""The processor time that suites are expected to take, from budgets.toml."""

from __future__ import annotations

import math
import tomllib
from pathlib import Path

from suites import Tier

_BUDGETS: dict[str, dict[str, int]] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())


def budget_s(suite: str, tier: Tier) -> float:
    """A tier that the file does not name has no limit."""
    return (_BUDGETS["default"] | _BUDGETS.get(suite, {})).get(tier.name.lower(), math.inf)
