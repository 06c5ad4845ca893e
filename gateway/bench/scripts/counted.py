"""A local cluster whose work is counted: Raft entries, bytes and processor time of each process."""

import collections
import contextlib
import dataclasses
import http
import os
import pathlib
import re
import signal
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import running
from rest import Client, Refused

CLOCK_GROUP = ("journal-1", "journal-2", "journal-3")
PATIENCE_S = 240
ATTEMPTS = 3


@dataclasses.dataclass
class Work:
    """Of one process."""

    entries: collections.Counter[str]
    """By partition."""
    bytes: int
    """That a journal node has stored, or a storage node has pulled."""
    cpu_s: float

    def since(self, before: Work) -> Work:
        return Work(
            self.entries - before.entries, self.bytes - before.bytes, self.cpu_s - before.cpu_s
        )


def wait_until(what: str, done: Callable[[], bool], pause_s: float = 0.5) -> None:
    end = time.monotonic() + PATIENCE_S
    while not done():
        if time.monotonic() > end:
            raise TimeoutError(f"waited {PATIENCE_S} s until {what}")
        time.sleep(pause_s)


class Cluster:
    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory
        self._processes: dict[str, Any] = {}
        self._handles: list[int] = []

    def up(self, *options: str) -> None:
        shape = ["--port=0", "--query=1", "--gateways=1", "--heap=768m"]
        # A capped disk stalls for a second while Raft allocates a segment.
        shape.append("--election-timeout-ms=2000")
        running.vecraft("cluster", "up", f"--directory={self.directory}", *shape, *options)
        self._processes = {p["name"]: p for p in running.processes(self.directory)}
        self._handles += map(os.pidfd_open, self.pids())
        self._gateway = Client(self._processes["gateway-1"]["health"])

    def pids(self) -> list[int]:
        return [process["pid"] for process in self._processes.values()]

    def _journal_nodes(self) -> list[str]:
        return [name for name in self._processes if name.startswith("journal")]

    def data_nodes(self) -> list[str]:
        return [name for name in self._journal_nodes() if name not in CLOCK_GROUP]

    def call(self, method: str, path: str, body: object = None) -> Any:
        """Calls the gateway, over one connection for each thread."""
        request = (method, "/v1" + path, body, str(uuid.uuid4()))
        for _ in range(ATTEMPTS - 1):
            try:
                return self._gateway.call(*request)
            except Refused as refusal:
                if refusal.status != http.HTTPStatus.SERVICE_UNAVAILABLE:
                    raise
                print(f"repeating {refusal}")
        return self._gateway.call(*request)

    def partitions(self, role: str) -> list[Any]:
        return [p for p in self.call("GET", "/journal")["partitions"] if p["role"] == role]

    def _metrics(self, name: str) -> dict[str, collections.Counter[str]]:
        """By the name without its prefix, then by partition."""
        text = Client(self._processes[name]["health"], reuse=False).text("GET", "/metrics")
        found: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
        line = r'^vecraft_(?:journal_partition|storage)_(\w+)(?:\{partition="(\d+)",?\})? (\d\S*)$'
        for metric, partition, value in re.findall(line, text, re.MULTILINE):
            found[metric][partition] = int(float(value))
        return dict(found)

    def await_replicas(self) -> None:
        """Waits for the third replica of each partition, which a write does not wait for."""

        def agree() -> bool:
            ends = {
                end
                for name in self._journal_nodes()
                for end in self._metrics(name).get("last_offset", {}).items()
            }
            return len(ends) == len(dict(ends))

        wait_until("the replicas of each partition agree", agree, 0.1)

    def _work(self, name: str) -> Work:
        work = Work(collections.Counter(), 0, running.cpu_seconds([self._processes[name]["pid"]]))
        if name.startswith("storage"):
            work.bytes = self._metrics(name)["pulled_bytes_total"].total()
        elif name.startswith("journal"):
            metrics = self._metrics(name)
            # A drained data node has no partition; elsewhere a missing metric must not count as 0.
            if metrics or name in CLOCK_GROUP:
                work.entries, work.bytes = metrics["entries_total"], metrics["bytes"].total()
        return work

    @contextlib.contextmanager
    def counting(self) -> Iterator[dict[str, Work]]:
        """Once the block has ended, the result has what each process did meanwhile."""
        self.await_replicas()
        before = {name: self._work(name) for name in self._processes}
        done: dict[str, Work] = {}
        yield done
        self.await_replicas()
        done.update({name: self._work(name).since(work) for name, work in before.items()})

    def down(self) -> None:
        # Their data is not needed, and an orderly stop takes seconds for each.
        for handle in self._handles:
            with contextlib.suppress(ProcessLookupError):
                signal.pidfd_send_signal(handle, signal.SIGKILL)
            os.close(handle)
        if (self.directory / "cluster.json").exists():
            running.vecraft("cluster", "down", f"--directory={self.directory}")
