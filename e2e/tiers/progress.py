"""The record of the last tier: how each suite has ended on this work tree, with this seed."""

from __future__ import annotations

import enum
import hashlib
import os
import random
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from runner import BUILD, Result
from suites import HOME, WORK, file_name


class Outcome(enum.StrEnum):
    """The order is that in which suites run, so that a failing one cannot hold up the others."""

    NOT_RUN = "not run"
    FAILED = "failed"
    PARTIAL = "partial"
    """The suite has left out some tests, and the others have passed."""
    PASSED = "passed"


class Progress:
    """The outcome of a suite is the file TREE/SEED/SUITE, and TREE/seed is the latest seed."""

    def __init__(self, maven: Sequence[str], seed: int | None, fresh: bool) -> None:
        """Reads only. Options of Maven count as a part of the tree, since they change the build."""
        self._files = _work_tree()
        digest = hashlib.sha256(repr((sorted(self._files.items()), list(maven))).encode())
        self._tree = WORK / "last-tier" / digest.hexdigest()[:16]
        self._fresh = fresh
        if seed is None:
            latest = "" if fresh else _read(self._tree / "seed")
            seed = int(latest) if latest else random.randrange(2, 10**12)
        self.seed = seed
        self.changed: list[str] = []
        """The files that have changed during the run."""

    def begin(self) -> None:
        if self._fresh and self._tree.exists():
            shutil.rmtree(self._tree)
        self._fresh = False
        _write(self._tree / "seed", str(self.seed))

    def has_begun(self) -> bool:
        return not self._fresh and (self._tree / str(self.seed)).exists()

    def outcome(self, suite: str) -> Outcome:
        recorded = "" if self._fresh else _read(self._path(suite))
        return Outcome(recorded or Outcome.NOT_RUN)

    def add(self, result: Result) -> bool:
        """Records a result, or returns false if it may belong to another tree."""
        self.changed = self.changed or sorted(dict(self._files.items() ^ _work_tree().items()))
        if not self.changed and result.name != BUILD:
            passed = Outcome.PARTIAL if result.left_out else Outcome.PASSED
            _write(self._path(result.name), passed if result.passed else Outcome.FAILED)
        return not self.changed

    def _path(self, suite: str) -> Path:
        return self._tree / str(self.seed) / file_name(suite)


def _work_tree() -> dict[str, str]:
    """Returns a digest of each file that git does not ignore, committed or not."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    try:
        names = subprocess.check_output(command, cwd=HOME).split(b"\0")[:-1]
    except (OSError, subprocess.CalledProcessError):
        names = []
    if not names:
        sys.exit(f"vecraft: --all needs git to list the files of {HOME}; run it in a clone")
    digests = {}
    for name in map(os.fsdecode, names):
        path = HOME / name
        if path.is_symlink():
            digests[name] = f"link to {path.readlink()}"
        elif path.is_file():
            content = hashlib.sha256(path.read_bytes()).hexdigest()
            digests[name] = f"{content} {os.access(path, os.X_OK)}"
    return digests


def _read(path: Path) -> str:
    return path.read_text() if path.exists() else ""


def _write(path: Path, text: str) -> None:
    """After a crash of the machine, the file has the old text or the new one."""
    path.parent.mkdir(parents=True, exist_ok=True)
    part = path.with_name(f"{path.name}.part")
    with part.open("w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    part.replace(path)
    directory = os.open(path.parent, os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)
