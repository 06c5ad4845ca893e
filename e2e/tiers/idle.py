"""How much of the machine the running suites leave unused."""

from __future__ import annotations

import os
import threading
from pathlib import Path

STAT = Path("/proc/stat")
WINDOW_S = 4
IDLE_CORES_MIN = 0.4

_watching = threading.Lock()


def await_room(needless: threading.Event) -> None:
    """Returns when the machine has room for one more suite, or when the event is set.

    Callers watch one after the other, so each sees the load that the previous one has added.
    Only Linux reports room.
    """
    with _watching:
        while True:
            before = _idle_s()
            if needless.wait(WINDOW_S) or _idle_s() - before >= IDLE_CORES_MIN * WINDOW_S:
                return


def _idle_s() -> float:
    """Includes the time in which a core has waited for the disk."""
    if not STAT.exists():
        return 0
    idle, waiting = STAT.read_text().split()[4:6]
    return (int(idle) + int(waiting)) / os.sysconf("SC_CLK_TCK")
