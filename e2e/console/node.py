"""The tools that check the page. They come from npm, which the build does not need."""

from __future__ import annotations

import functools
import subprocess
from pathlib import Path

from program import HOME

MODULE = HOME / "gateway" / "console"


@functools.cache
def installed() -> Path:
    """The folder of the packages in package-lock.json, which are installed if necessary."""
    packages = MODULE / "node_modules"
    wanted = (MODULE / "package-lock.json").read_bytes()
    stamp = packages / ".installed"
    if not stamp.exists() or stamp.read_bytes() != wanted:
        command = ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"]
        subprocess.run(command, cwd=MODULE, check=True)
        stamp.write_bytes(wanted)
    return packages
