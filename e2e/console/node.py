"""The tools that check the page. They come from npm, which the build does not need."""

from __future__ import annotations

import functools
import shutil
import subprocess
from pathlib import Path

from program import HOME

MODULE = HOME / "gateway" / "console"
# Among the sources, their files would make the launcher build the program again.
TOOLS = MODULE / "target" / "tools"


@functools.cache
def installed() -> Path:
    """The folder of the packages in package-lock.json, which are installed if necessary."""
    packages = TOOLS / "node_modules"
    wanted = (MODULE / "package-lock.json").read_bytes()
    stamp = packages / ".installed"
    TOOLS.mkdir(parents=True, exist_ok=True)
    for name in ("package.json", "package-lock.json", "eslint.config.js"):
        shutil.copy(MODULE / name, TOOLS)
    if not stamp.exists() or stamp.read_bytes() != wanted:
        command = ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"]
        subprocess.run(command, cwd=TOOLS, check=True)
        stamp.write_bytes(wanted)
    return packages
