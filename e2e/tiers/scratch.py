"""A directory in memory for the temporary files of suites that would wait for the disk."""

from __future__ import annotations

import os
import shutil
import sys
import tempfile
from pathlib import Path

from suites import WORK

MEMORY = Path("/dev/shm")
FREE_BYTES_MIN = 6 << 30
# By this link a run finds what a failed or killed one has left.
LINK = WORK / "scratch"


def create() -> Path | None:
    """Returns None if the machine has no such file system with room and the right to execute."""
    remove()
    if sys.platform != "linux" or not os.access(MEMORY, os.W_OK):
        return None
    if os.statvfs(MEMORY).f_flag & os.ST_NOEXEC or shutil.disk_usage(MEMORY).free < FREE_BYTES_MIN:
        return None
    directory = Path(tempfile.mkdtemp(prefix="vecraft-", dir=MEMORY))
    # Under root, PostgreSQL runs as another user.
    directory.chmod(0o711)
    LINK.symlink_to(directory)
    return directory


def remove() -> None:
    if LINK.is_symlink():
        shutil.rmtree(LINK.readlink(), ignore_errors=True)
        LINK.unlink()
