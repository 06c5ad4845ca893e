"""The tools that check the page. They come from npm, which the build does not need."""

from __future__ import annotations

import fcntl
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
    # Several units of the console's tests may start at once.
    with (TOOLS / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for name in ("package.json", "package-lock.json", "eslint.config.js"):
            # Another unit may be reading the file, so it is replaced in one step.
            Path(shutil.copy(MODULE / name, TOOLS / "copy")).replace(TOOLS / name)
        if not stamp.exists() or stamp.read_bytes() != wanted:
            quiet = ["--no-audit", "--no-fund", "--loglevel=error"]
            subprocess.run(["npm", "ci", "--ignore-scripts", *quiet], cwd=TOOLS, check=True)
            stamp.write_bytes(wanted)
    return packages
