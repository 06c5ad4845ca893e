"""The locks on ``endpoint.lock``, whose bytes the Java class EndpointFile describes."""

from __future__ import annotations

import os
import struct
from pathlib import Path

try:
    import fcntl
except ImportError:  # Windows
    fcntl = None  # type: ignore[assignment]

AVAILABLE = fcntl is not None

SERVER = 0
USERS = 1
STARTING = 2
STAY = 3
LINGERS = 4

#: The ``struct flock`` of Linux.
_LOCK = "hhqqi4x"


class LockFile:
    """Locks on single bytes of a file, which do not wait.

    On Linux they belong to the open file: other locks of a process are lost when any part of it
    closes the same file, which also a copy of the folder does.
    """

    def __init__(self, path: Path) -> None:
        self._file = os.open(path, os.O_RDWR | os.O_CREAT, 0o666)
        self.identity = os.fstat(self._file)

    def take(self, byte: int, *, shared: bool) -> bool:
        """Takes a lock, or changes its kind; False while another process holds it."""
        try:
            self._lock(byte, fcntl.F_RDLCK if shared else fcntl.F_WRLCK)
        except BlockingIOError, PermissionError:
            return False
        return True

    def release(self, byte: int) -> None:
        self._lock(byte, fcntl.F_UNLCK)

    def is_held_elsewhere(self, byte: int) -> bool:
        """Whether another process holds a byte of which this one has no lock."""
        if not self.take(byte, shared=True):
            return True
        self.release(byte)
        return False

    def holder(self, byte: int) -> int | None:
        """The process that holds a byte; 0 if it is in another container, None except on Linux."""
        if not hasattr(fcntl, "F_OFD_GETLK"):
            return None
        asked = struct.pack(_LOCK, fcntl.F_RDLCK, os.SEEK_SET, byte, 1, 0)
        return int(struct.unpack(_LOCK, fcntl.fcntl(self._file, fcntl.F_OFD_GETLK, asked))[-1])

    def close(self) -> None:
        os.close(self._file)

    def _lock(self, byte: int, kind: int) -> None:
        if hasattr(fcntl, "F_OFD_SETLK"):
            lock = struct.pack(_LOCK, kind, os.SEEK_SET, byte, 1, 0)
            fcntl.fcntl(self._file, fcntl.F_OFD_SETLK, lock)
            return
        flags = {fcntl.F_RDLCK: fcntl.LOCK_SH, fcntl.F_WRLCK: fcntl.LOCK_EX}
        operation = flags[kind] | fcntl.LOCK_NB if kind in flags else fcntl.LOCK_UN
        fcntl.lockf(self._file, operation, 1, byte)
