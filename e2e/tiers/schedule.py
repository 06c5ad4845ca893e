"""Starts units in their order, several at a time, until none is left or the deadline has come."""

from __future__ import annotations

import threading
from collections.abc import Sequence
from functools import partial

import clock
from idle import await_room
from runner import Runner
from shared_node import SharedNode
from suites import Lane
from units import Unit

POLL_S = 0.2


class Schedule:
    def __init__(self, runner: Runner, ordered: Sequence[Unit], deadline: float) -> None:
        self._runner = runner
        self._deadline = deadline
        self._node = SharedNode(runner, ordered)
        self._waiting = list(ordered)
        self._running: list[Unit] = []
        self._changed = threading.Condition()
        self._all_taken = threading.Event()

    def run(self, workers: int) -> list[Unit]:
        """Returns the units that have not started.

        Most units also wait, so as many workers again take one while cores are idle.
        """
        extra = [False] * workers + [True] * workers
        try:
            self._runner.run_together([partial(self._work, each) for each in extra])
        finally:
            self._node.close()
        return self._waiting

    def _work(self, extra: bool) -> None:
        while not self._all_taken.is_set():
            if extra:
                await_room(self._all_taken)
            if unit := self._take(extra):
                with self._node.lent_to(unit) as variables:
                    self._runner.run_unit(unit, self._runner.seed, variables)
                with self._changed:
                    self._running.remove(unit)
                    self._changed.notify_all()

    def _take(self, extra: bool) -> Unit | None:
        with self._changed:
            if not self._waiting or self._runner.stopped or clock.now() >= self._deadline:
                self._all_taken.set()
                return None
            unit = self._next(extra)
            if unit:
                self._waiting.remove(unit)
                self._running.append(unit)
            else:
                self._changed.wait(POLL_S)
            return unit

    def _next(self, extra: bool) -> Unit | None:
        busy = {unit.suite.lane for unit in self._running}
        if all(unit.suite.lane is Lane.ALONE for unit in self._waiting):
            return None if busy else self._waiting[0]
        closed = {Lane.ALONE, *[Lane.CLUSTER] * extra} | busy - {Lane.SHARED}
        free = [unit for unit in self._waiting if unit.suite.lane not in closed]
        if extra and Lane.CLUSTER in busy:
            # A cluster is idle only for moments, so only the shortest unit may use them.
            free.sort(key=lambda unit: (not unit.core, unit.cost_s))
        return free[0] if free else None
