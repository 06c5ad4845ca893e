"""A Vecraft server as a process of its own, and calls to it. Needs nothing but Python's own library."""

from __future__ import annotations

import contextlib
import http.client
import json
import pathlib
import tempfile
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

from serving import ServerProcess, standalone

CALL_SECONDS = 120
# A release writes its data on 1 January 2025, because a restore refuses an archive that is ahead of the machine's clock.
WRITTEN_MS = 1_735_689_600_000

_started: list[Server] = []


@contextlib.contextmanager
def work_directory() -> Iterator[pathlib.Path]:
    """A temporary directory; before it is deleted, all servers that still run are killed."""
    with tempfile.TemporaryDirectory() as directory:
        try:
            yield pathlib.Path(directory)
        finally:
            for server in _started:
                server.kill()


def set_clock(work: pathlib.Path, millis: int) -> int:
    """Writes the file ``clock`` for --clock-offset-file, and returns its offset from the machine's clock."""
    offset_ms = millis - time.time_ns() // 1_000_000
    (work / "clock").write_text(str(offset_ms))
    return offset_ms


class Server(ServerProcess):
    """A standalone on a free port of this machine."""

    def __init__(self, program: str, data: pathlib.Path, *options: str, keys: bool = True) -> None:
        data.mkdir(parents=True, exist_ok=True)
        command = standalone(program, data, *options, *["--require-keys"] * keys)
        super().__init__(command, data.with_name(data.name + ".log"))
        _started.append(self)
        self.await_ready()
        self.key = (data / "admin.key").read_text().strip() if keys else ""
        self._address = urllib.parse.urlsplit(self.endpoint).netloc

    def call(
        self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None
    ) -> tuple[int, Any]:
        """Status and decoded body of one call, which is made with the administrator's key unless ``headers`` has one."""
        content = None if body is None else json.dumps(body).encode()
        sent = ({"X-Api-Key": self.key} if self.key else {}) | {"Content-Type": "application/json"} | (headers or {})
        connection = http.client.HTTPConnection(self._address, timeout=CALL_SECONDS)
        with contextlib.closing(connection):
            connection.request(method, path, content, sent)
            response = connection.getresponse()
            return response.status, json.loads(response.read())

    def done(self, method: str, path: str, body: Any = None, **headers: str) -> Any:
        """The body of a call that must succeed."""
        sent = {name.replace("_", "-"): value for name, value in headers.items()}
        status, answer = self.call(method, path, body, sent)
        if status >= 300:
            raise SystemExit(f"{method} {path}: {status} {answer}")
        return answer

    def errors(self) -> list[str]:
        """What the server has logged as an error."""
        return [line for line in self.log().splitlines() if '"level":"ERROR"' in line]
