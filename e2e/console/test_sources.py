"""Types, lint and size of the page."""

from __future__ import annotations

import gzip
import subprocess

import pytest

from node import MODULE, TOOLS, installed

COMPRESSED_BYTES_MAX = 500_000
ESLINT = ["eslint", "--config", str(TOOLS / "eslint.config.js"), "--max-warnings=0", "src"]


@pytest.mark.parametrize("command", [["tsc"], ESLINT], ids=["tsc", "eslint"])
def test_the_sources_pass(command: list[str]) -> None:
    program = installed() / ".bin" / command[0]
    done = subprocess.run([program, *command[1:]], cwd=MODULE, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_page_with_its_libraries_is_small() -> None:
    page = MODULE / "target/classes/io/vecraft/console/page"
    files = [path for path in page.rglob("*") if path.is_file()]
    assert page / "vendor" / "umap.js" in files
    assert sum(len(gzip.compress(path.read_bytes())) for path in files) <= COMPRESSED_BYTES_MAX
