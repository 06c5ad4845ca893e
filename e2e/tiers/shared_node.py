"""One Kubernetes for all units of a run, which SharedNode.java starts and keeps."""

from __future__ import annotations

import contextlib
import math
import shutil
import threading
from collections.abc import Iterator, Sequence

from runner import Runner
from suites import KUBERNETES, WORK
from units import Unit

FOLDER = WORK / "node"
READY = FOLDER / "ready"
VARIABLES = {"VECRAFT_SHARED_NODE": str(FOLDER)}
POLL_S = 0.2


class SharedNode:
    """It runs from the start of its first unit to the end of its last. They run one at a time."""

    def __init__(self, runner: Runner, chosen: Sequence[Unit]) -> None:
        self._runner = runner
        self._users = [unit for unit in chosen if unit.suite.target == KUBERNETES.target]
        self._keeper: threading.Thread | None = None

    @contextlib.contextmanager
    def lent_to(self, unit: Unit) -> Iterator[dict[str, str]]:
        """Yields the variables with which the unit finds the node."""
        if unit not in self._users:
            yield {}
            return
        if not self._keeper:
            self._start()
        yield VARIABLES
        self._users.remove(unit)
        if not self._users:
            self.close()

    def _start(self) -> None:
        shutil.rmtree(FOLDER, ignore_errors=True)
        FOLDER.mkdir(mode=0o700)
        self._keeper = threading.Thread(
            target=lambda: self._runner.run("node", ["node"], VARIABLES, timeout_s=math.inf)
        )
        self._keeper.start()
        while self._keeper.is_alive() and not READY.exists():
            self._keeper.join(POLL_S)

    def close(self) -> None:
        if self._keeper:
            shutil.rmtree(FOLDER, ignore_errors=True)
            self._keeper.join()
