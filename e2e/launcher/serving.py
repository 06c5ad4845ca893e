"""Starts and ends a server for all tests and scripts in Python. It needs no other package."""

from __future__ import annotations

import re
import signal
import subprocess
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Self

READY = re.compile(r"^Vecraft is ready at (\S+)\n", re.MULTILINE)
# A start through the launcher of a checkout may have to build the program first.
PATIENCE_S = 300


class ServerProcess:
    """A process that writes its output to a file. In a `with` block it is ready."""

    endpoint: str

    def __init__(
        self,
        command: Iterable[object],
        log: Path,
        *,
        cwd: Path | None = None,
        env: Mapping[str, str] | None = None,
    ) -> None:
        self._log = log
        with log.open("wb") as output:
            self.process = subprocess.Popen(
                list(map(str, command)),
                cwd=cwd,
                env=env,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
            )

    def __enter__(self) -> Self:
        self.await_ready()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def await_ready(self) -> None:
        """Sets `endpoint`, or kills a server that does not get ready and fails with its log."""
        deadline = time.monotonic() + PATIENCE_S
        while not (ready := READY.search(self.log())):
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.kill()
                raise RuntimeError(f"the server did not start:\n{self.log()}")
            time.sleep(0.05)
        self.endpoint = ready[1]

    def log(self) -> str:
        """Standard output and standard error so far."""
        return self._log.read_text(encoding="utf-8", errors="replace")

    def stop(self) -> None:
        """Ends the server in order."""
        self._end(signal.SIGTERM)

    def kill(self) -> None:
        """Ends the server as a crash does."""
        self._end(signal.SIGKILL)

    def _end(self, how: signal.Signals) -> None:
        self.process.send_signal(how)
        self.process.wait(PATIENCE_S)


def standalone(program: object, data: Path, *options: object) -> list[object]:
    """The command of a single server on a free port."""
    return [program, "standalone", "--data", data, "--port", 0, *options]
