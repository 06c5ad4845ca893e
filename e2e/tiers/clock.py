"""The time by which a run keeps its deadline. The tests of the runner replace this module."""

from __future__ import annotations

import time


def now() -> float:
    """Seconds since 1970, so that the script which starts a run can name its own start."""
    return time.time()
