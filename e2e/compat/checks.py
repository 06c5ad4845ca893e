"""What the checks of the database of documents share."""

from __future__ import annotations

import os
import subprocess
import sys
from typing import Any

from answers import PAGE, STRONG
from server import Server

AT = "/v1/collections/"
COMMAND_SECONDS = 300


def expect(what: str, found: object, expected: object) -> None:
    if found != expected:
        raise SystemExit(f"Old documents, {what}: {found!r} instead of {expected!r}")


def environment(server: Server | None) -> dict[str, str]:
    """That of a command. Without VECRAFT_PYTHON, sync would install a Python environment."""
    client = {"VECRAFT_ENDPOINT": server.endpoint, "VECRAFT_API_KEY": server.key} if server else {}
    return os.environ | {"VECRAFT_PYTHON": sys.executable} | client


def command(*words: object, server: Server | None = None) -> str:
    """Returns the output of a command that must succeed."""
    line = list(map(str, words))
    done = subprocess.run(
        line, env=environment(server), capture_output=True, text=True, timeout=COMMAND_SECONDS
    )
    if done.returncode:
        raise SystemExit(f"{' '.join(line)}: status {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def records(server: Server, collection: str) -> dict[str, Any]:
    """All records by id, with their versions and vectors."""
    everything = {"limit": PAGE, "include": ["metadata", "vector"]}
    page = server.done("POST", f"{AT}{collection}/vectors/scroll", everything, **STRONG)
    return {record["id"]: record for record in page["vectors"]}


def written(before: dict[str, Any], after: dict[str, Any]) -> set[str]:
    """The ids that were added, written again or deleted."""
    return {id for id in before | after if before.get(id) != after.get(id)}
