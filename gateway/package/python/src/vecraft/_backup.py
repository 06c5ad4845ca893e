"""Copies the folder of a database while its server is stopped."""

from __future__ import annotations

import os
import shutil
import tempfile
from pathlib import Path

from vecraft_client import VecraftError
from vecraft_client._values import refused

from ._folder import folder_of

#: They belong to a process, not to the database.
_OF_THE_SERVER = ("endpoint.json", "endpoint.lock", "linger.json", "server.log")


def copy(source: Path, target: Path) -> None:
    """The target appears once the copy is complete and on disk."""
    if target.exists() and not (target.is_dir() and not any(target.iterdir())):
        raise refused(f"{target} exists; a backup needs a new or empty folder", "target")
    if target.is_relative_to(source):
        raise refused(f"{target} is inside the database; choose a folder outside of it", "target")
    try:
        target.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix=f"{target.name}.part-", dir=target.parent) as work:
            part = Path(work, "data")
            with folder_of(source).stopped():
                shutil.copytree(
                    source, part, ignore=lambda at, _: _OF_THE_SERVER if Path(at) == source else ()
                )
            for path in (*part.rglob("*"), part):
                _sync(path)
            part.rename(target)
        _sync(target.parent)
    except OSError as error:
        raise VecraftError(
            f"no backup was made in {target}: {error}", code="backup_failed"
        ) from None


def _sync(path: Path) -> None:
    file = os.open(path, os.O_RDONLY)
    try:
        os.fsync(file)
    finally:
        os.close(file)
