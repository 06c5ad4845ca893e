"""Runs a command, and then ends every process that it has left: `guard.py COMMAND...`.

The guard ends the command early when its standard input closes. The runner holds the other end of
that pipe, and the kernel closes it however the runner ends, also by SIGKILL.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import select
import signal
import subprocess
import sys
import time
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
STOP_TIMEOUT_S = 20
POLL_S = 0.05
PROCESSOR_TIME = "Seconds of processor time: "


def main() -> int:
    # On Linux orphans become children of the guard, so a server that detaches itself is found too.
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    command = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        # This signal makes each JVM print its threads.
        signal.signal(signal.SIGQUIT, lambda *_: _send(-command.pid, signal.SIGQUIT))
        while not select.select([sys.stdin], [], [], POLL_S)[0]:
            pid, status = os.waitpid(-1, os.WNOHANG)
            if pid == command.pid:
                return 0 if status == 0 else 1
        return 1
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        _end_all(command.pid)
        used = os.times()
        print(f"{PROCESSOR_TIME}{used.children_user + used.children_system:.1f}")


def _end_all(group: int) -> None:
    """SIGTERM comes first, so that tests can remove their containers and files."""
    for pid in [-group, *_descendants(outside=group)]:
        _send(pid, signal.SIGTERM)
        # A test may have paused the process.
        _send(pid, signal.SIGCONT)
    began = time.monotonic()
    while _any_left(group) and (waited := time.monotonic() - began) < 2 * STOP_TIMEOUT_S:
        if waited > STOP_TIMEOUT_S:
            for pid in [-group, *_descendants(outside=group)]:
                _send(pid, signal.SIGKILL)
        time.sleep(POLL_S)


def _any_left(group: int) -> bool:
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    except ChildProcessError:
        return _send(-group, 0)
    return True


def _descendants(outside: int) -> list[int]:
    """Returns the descendants that have left a process group; none without Linux's /proc."""
    children: dict[int, list[int]] = {}
    groups = {}
    for pid in map(int, filter(str.isdigit, os.listdir("/proc") if os.path.isdir("/proc") else [])):
        with contextlib.suppress(OSError):
            _, parent, group, *_ = (
                Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
            )
            children.setdefault(int(parent), []).append(pid)
            groups[pid] = int(group)
    found = children.get(os.getpid(), [])
    for pid in found:
        found += children.get(pid, [])
    return [pid for pid in found if groups[pid] != outside]


def _send(pid: int, how: int) -> bool:
    """A negative number is a process group. Returns whether any process has got the signal."""
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.kill(pid, how)
        return True
    return False


if __name__ == "__main__":
    sys.exit(main())
