"""The program as its users run it: commands and servers, started through the launcher."""

from __future__ import annotations

import contextlib
import json
import os
import random
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

import httpx

from serving import ServerProcess

HOME = Path(__file__).resolve().parents[2]
LAUNCHER = os.environ.get("VECRAFT", str(HOME / "vecraft"))
SEED = int(os.environ.get("VECRAFT_SEED", "1"))
TIMEOUT_S = 180

Environment = Mapping[str, str | None]
"""Changes to the environment of the test; None removes a variable."""


def until[T](condition: Callable[[], T | None], what: str = "the condition") -> T:
    """Returns the first true result of the condition."""
    deadline = time.monotonic() + TIMEOUT_S
    while not (result := condition()):
        assert time.monotonic() < deadline, f"waited {TIMEOUT_S} s for {what}"
        time.sleep(0.05)
    return result


def free_port() -> int:
    """A port below those that the kernel gives to connections, apart from those of FreePorts."""
    while True:
        port = random.SystemRandom().randrange(15_000, 20_000)
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port


class Program:
    """Runs the launcher in one directory; close() kills the servers that still run."""

    def __init__(self, directory: Path, launcher: Sequence[str] = (LAUNCHER,)) -> None:
        self.directory = directory
        self.launcher = launcher
        self._servers: list[Server] = []

    def environment(self, changes: Environment | None = None) -> dict[str, str]:
        # The progress of imports must not end up in the home directory of the user.
        merged = {**os.environ, "XDG_STATE_HOME": str(self.directory / ".state"), **(changes or {})}
        return {name: value for name, value in merged.items() if value is not None}

    def run(
        self, *arguments: object, code: int | None = 0, env: Environment | None = None
    ) -> subprocess.CompletedProcess[str]:
        """Runs a command and asserts its exit code, unless `code` is None."""
        done = subprocess.run(
            [*self.launcher, *map(str, arguments)],
            cwd=self.directory,
            env=self.environment(env),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            timeout=TIMEOUT_S,
        )
        assert code in (None, done.returncode), (
            f"{arguments} ended with {done.returncode}\n{done.stdout}{done.stderr}"
        )
        return done

    def serve(self, *options: object, env: Environment | None = None, port: int = 0) -> Server:
        """Starts `vecraft standalone`, by default on a free port, and returns when it is ready."""
        server = self.start("standalone", "--port", port, *options, env=env)
        server.await_ready()
        return server

    def start(self, *arguments: object, env: Environment | None = None) -> Server:
        """Starts a command that serves, and does not wait for it."""
        server = Server(self, self.directory / f"server-{len(self._servers)}.log", arguments, env)
        self._servers.append(server)
        return server

    def close(self) -> None:
        for server in self._servers:
            server.kill()


class Server(ServerProcess):
    """A process of `vecraft standalone`, or of a role of a cluster, with its clients."""

    def __init__(
        self, program: Program, log: Path, arguments: tuple[object, ...], env: Environment | None
    ) -> None:
        command = [*program.launcher, *arguments]
        super().__init__(command, log, cwd=program.directory, env=program.environment(env))
        self._program = program
        self.http = httpx.Client(timeout=TIMEOUT_S, trust_env=False)

    def await_ready(self) -> None:
        super().await_ready()
        self.http.base_url = httpx.URL(self.endpoint)

    def run(
        self, *arguments: object, code: int | None = 0, env: Environment | None = None
    ) -> subprocess.CompletedProcess[str]:
        """Runs a command that is a client of this server."""
        changes = {"VECRAFT_ENDPOINT": self.endpoint, **(env or {})}
        return self._program.run(*arguments, code=code, env=changes)

    def call(self, method: str, path: str, body: object = None, **options: Any) -> Any:
        """Sends a request that must succeed and returns the JSON of its response."""
        response = self.http.request(method, path, json=body, **options)
        assert response.is_success, f"{method} {path}: {response.status_code} {response.text}"
        return json.loads(response.content or "null")

    def _end(self, how: signal.Signals) -> None:
        self.http.close()
        super()._end(how)
