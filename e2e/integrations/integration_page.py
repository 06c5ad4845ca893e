"""The examples of integrations.md. Nothing in them is replaced but the server's address."""

from __future__ import annotations

import contextlib
import io
import re
import subprocess
from pathlib import Path

from pages import text_of
from program import TIMEOUT_S, Server

EXAMPLE = re.compile(r"<!-- prints: (.*?) -->\n```\w+\n(.*?)```", re.DOTALL)


class Page:
    def __init__(self, server: Server, qdrant_port: int) -> None:
        self._ports = {"8750": server.endpoint.rpartition(":")[2]}
        self._ports |= dict.fromkeys(("6333", "6334"), str(qdrant_port))

    def code(self, title: str) -> str:
        code = self._example(title)[2].replace("localhost", "127.0.0.1")
        return re.sub(r"\b(8750|6333|6334)\b", lambda port: self._ports[port[0]], code)

    def run_python(self, title: str, **names: object) -> dict[str, object]:
        """Runs an example in this process, and returns its variables."""
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            exec(compile(self.code(title), title, "exec"), names)
        assert self._example(title)[1] in printed.getvalue()
        return names

    def run_program(self, title: str, *command: object) -> None:
        """Runs a program that has the code of an example."""
        assert self._example(title)[1] in output_of(*command)

    @staticmethod
    def _example(title: str) -> re.Match[str]:
        section = (
            text_of("guides/integrations.md").partition(f"\n## {title}\n")[2].partition("\n## ")[0]
        )
        (found,) = EXAMPLE.finditer(section)
        return found


def output_of(*command: object, cwd: Path | None = None) -> str:
    """The standard output of a command that must succeed."""
    done = subprocess.run(
        [*map(str, command)], cwd=cwd, capture_output=True, encoding="utf-8", timeout=5 * TIMEOUT_S
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
