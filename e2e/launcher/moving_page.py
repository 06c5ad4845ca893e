"""A reader of the page "Moving in", for the tests of its recipes."""

from __future__ import annotations

import json
import math
import os
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pages import text_of
from program import LAUNCHER, TIMEOUT_S, Server

PAGE = text_of("guides/moving.md")
BOOKS = "/v1/collections/books"

Search = tuple[list[float], list[tuple[str, float]]]
"""A query, and the ids and scores that the old system returns for it."""


def blocks(title: str, language: str = "") -> list[str]:
    section = PAGE.partition(f"\n## {title}\n")[2].partition("\n## ")[0]
    found = re.findall(r"^```(\w*)\n(.*?)^```", section, re.MULTILINE | re.DOTALL)
    return [code for kind, code in found if kind == language]


def assert_moved(
    system: str,
    server: Server,
    folder: Path,
    searches: list[Search],
    variables: Mapping[str, str] | None = None,
) -> dict[str, Any]:
    """Runs the commands of a recipe and of the proof; returns the stored metadata by id."""
    own = {"VECRAFT_ENDPOINT": server.endpoint, "XDG_STATE_HOME": str(folder / ".state")}

    def run(commands: str) -> None:
        done = subprocess.run(
            ["bash", "-ec", commands],
            cwd=folder,
            env={**os.environ, **own, **(variables or {})},
            capture_output=True,
            text=True,
            timeout=TIMEOUT_S,
        )
        assert done.returncode == 0 and "warning" not in done.stderr, done.stdout + done.stderr

    (folder / "vecraft").symlink_to(LAUNCHER)
    [commands] = blocks(system)
    try:
        run(commands)
        run(commands.splitlines()[-1] + " --verify")
        if searches:
            lines = [json.dumps({"vector": query}) for query, _ in searches]
            rankings = [[id for id, _ in hits] for _, hits in searches]
            (folder / "queries.jsonl").write_text("\n".join(lines))
            (folder / "old.json").write_text(json.dumps({"name": "old", "rankings": rankings}))
            run(*blocks("Prove the move"))
            _assert_scores(system, server, searches[0])
        page = server.call("POST", f"{BOOKS}/vectors/scroll", {"limit": 2_000})
        return {record["id"]: record["metadata"] for record in page["vectors"]}
    finally:
        server.http.delete(BOOKS)


def _assert_scores(system: str, server: Server, search: Search) -> None:
    [(metric, formula)] = re.findall(rf"^\| {system} \|.*\| `(\w+)` \| `(.*)` \|$", PAGE, re.M)
    assert server.call("GET", BOOKS)["metric"] == metric
    query, old = search
    [hit] = server.call("POST", f"{BOOKS}/search", {"vector": query, "k": 1})["results"]
    assert math.isclose(eval(formula, dict(hit)), dict(old)[hit["id"]], abs_tol=1e-4)
