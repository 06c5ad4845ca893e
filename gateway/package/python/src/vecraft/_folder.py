"""The server of a data folder: one that runs is used, else one is started.

The server keeps its address in ``endpoint.json``. Locks on bytes of ``endpoint.lock`` say whether
that is still true and whether a process uses the server; the operating system drops them with
their process, however it ends. The server's side is the Java class EndpointFile.

A folder is known by the identity of that file, not by its path: once the path leads to another
file or to none, the folder was deleted, moved or replaced, and its server ends.

Errors are named through the package, which imports them and the client at their first use.
"""

from __future__ import annotations

import atexit
import contextlib
import importlib
import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
import weakref
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import vecraft

from . import _linger, _locks, _program
from ._locks import LINGERS, SERVER, STARTING, STAY, USERS, LockFile
from ._output import cause_of_end

if TYPE_CHECKING:
    from vecraft_client._connections import Connections

_POLL_SECONDS = 0.005
_STOP_SECONDS = 30.0
#: For the end of a server before a backup, which writes its last checkpoints.
_PAUSE_SECONDS = 300.0
#: A start that takes longer, such as one that builds the program, is announced.
_NOTICE_SECONDS = 5.0
#: Between the start of a server and its entry in endpoint.json.
_PUBLISH_SECONDS = 10.0
#: A server notices within this time that its folder is gone.
_NOTICE_GONE_SECONDS = 5.0


class Folder:
    """This process's use of the server of one folder. Safe for use by many threads."""

    def __init__(self, path: Path) -> None:
        self.path = path
        #: Of this process's clients. The server would wait a second for one that stays open.
        self.connections: weakref.WeakSet[Connections] = weakref.WeakSet()
        #: As text: it is looked up before each request, and a Path would double the time of that.
        self._lock_path = str(path / "endpoint.lock")
        self._address_path = str(path / "endpoint.json")
        #: Identifies the endpoint.json that the address was read from.
        self._address_version: tuple[int, int] | None = None
        self._mutex = threading.Lock()
        self._locks: LockFile | None = None
        #: Of endpoint.lock, while the folder is in use.
        self._identity: os.stat_result | None = None
        self._gone = False
        self._endpoint = ""
        self._ends_unused = False
        self._users = 0
        self._linger_seconds = 0
        #: Whether the last call of attach has had a server open the folder.
        self._opened = False
        #: The server, if this process has started it.
        self._server: subprocess.Popen[bytes] | None = None

    def attach(self, timeout_seconds: float, linger_seconds: int) -> bool:
        """Adds a user of this process; the first one finds or starts the server.

        Returns:
            Whether the server was running already.
        """
        with self._mutex:
            self._linger_seconds = linger_seconds
            self._opened = False
            self._connect(timeout_seconds)
            self._users += 1
            return not self._opened

    def detach(self) -> None:
        """Removes a user; after the last one of all processes, waits for the server's end."""
        with self._mutex:
            self._users -= 1
            if self._users == 0 and (self._locks is None or self._release(self._locks)):
                # It may linger already: for another script, or after this one's exit().
                _linger.dismiss(self.path)
                self._collect()

    def exit(self) -> None:
        """At the end of the last script, has the server close the folder and linger."""
        # A daemon thread that holds the mutex may never release it.
        if self._linger_seconds and not self.is_gone() and self._mutex.acquire(timeout=1):
            try:
                if self._locks is not None:
                    for connections in list(self.connections):
                        connections.close_idle()
                    self._locks.take(STAY, shared=True)
                    self._release(self._locks)
            finally:
                self._mutex.release()
        self.leave()

    def _release(self, locks: LockFile) -> bool:
        """Ends the use; whether it was the last one, and the server has closed the folder."""
        self._locks = self._identity = None
        with contextlib.closing(locks):
            locks.release(USERS)
            return self._ends_unused and _await_end(locks, self.path)

    def endpoint(self, timeout_seconds: float) -> str:
        """Where the server listens. One that was killed is started again, by any process."""
        with self._mutex:
            self._require_in_place()
            if (
                self._locks is None
                or not self._locks.is_held_elsewhere(SERVER)
                or self._address_version != _version(self._address_path)
            ):
                self._connect(timeout_seconds)
            return self._endpoint

    @contextlib.contextmanager
    def stopped(self) -> Iterator[None]:
        """Ends the server, and lets no process start it meanwhile; their calls wait."""
        give_up = time.monotonic() + _PAUSE_SECONDS
        with self._mutex:
            self._require_in_place()
            locks = self._locks or LockFile(self.path / "endpoint.lock")
            try:
                while not locks.take(STARTING, shared=False):
                    self._wait(give_up, "is being started or copied by another process")
                self._stop(locks, give_up)
                yield
            finally:
                locks.release(STARTING)
                if locks is not self._locks:
                    locks.close()

    def _stop(self, locks: LockFile, give_up: float) -> None:
        # Without that file, the server is ending already.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            server = json.loads((self.path / "endpoint.json").read_text())
            if locks.is_held_elsewhere(SERVER):
                if not server["exit_when_unused"] or locks.holder(SERVER) not in (
                    None,
                    server["pid"],
                ):
                    raise vecraft.ServerStartError(
                        f"the server of {self.path} was started by hand or in another container,"
                        " so it is not stopped from here: give it an --archive, or end it first",
                        code="folder_in_use",
                    )
                os.kill(server["pid"], signal.SIGTERM)
        while locks.is_held_elsewhere(SERVER):
            self._wait(give_up, "has not ended")
        if self._server is not None:
            self._server.wait()
            self._server = None

    def _wait(self, give_up: float, state: str) -> None:
        if time.monotonic() > give_up:
            raise vecraft.ServerStartError(
                f"the server of {self.path} {state} after {_PAUSE_SECONDS:.0f} s",
                code="folder_in_use",
            )
        time.sleep(_POLL_SECONDS)

    def is_gone(self) -> bool:
        """Whether the folder was deleted, moved or replaced while it was in use. That is final."""
        if not self._gone and (identity := self._identity) is not None:
            try:
                if not os.path.samestat(identity, os.stat(self._lock_path)):
                    self._gone = True
            except FileNotFoundError, NotADirectoryError:
                self._gone = True
        return self._gone

    def abandon(self) -> None:
        """Releases a folder that is gone, so that it can be opened where it is now."""
        with self._mutex:
            self._abandon()

    def _abandon(self) -> None:
        if self._locks is not None:
            self._locks.close()
            self._locks = None
        self._collect()

    def _collect(self) -> None:
        """Waits for the process of a server that is ending."""
        if self._server is not None:
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._server.wait(_NOTICE_GONE_SECONDS)
            self.leave()

    def _require_in_place(self) -> None:
        if self.is_gone():
            self._abandon()
            raise vecraft.ServerStartError(
                f"{self.path} was deleted, moved or replaced while it was open: call"
                " vecraft.connect again to open what is there now",
                code="folder_changed",
            )

    def leave(self) -> None:
        """Leaves the server to itself; without this Python warns of a process that still runs."""
        if self._server is not None:
            self._server.returncode = 0
            self._server = None

    def forget(self) -> None:
        """In a process that was forked: locks and server of its parent are not its own."""
        self._mutex = threading.Lock()
        self.leave()
        if self._locks is not None:
            self._locks.close()
            self._locks = None

    def api_key(self) -> str:
        """The key of the server; empty where it requires none."""
        try:
            return (self.path / "admin.key").read_text().strip()
        except FileNotFoundError:
            return ""

    def _connect(self, timeout_seconds: float) -> None:
        self._require_in_place()
        try:
            locks = self._locks or LockFile(self.path / "endpoint.lock")
        except OSError as error:
            raise _unusable(self.path, error) from None
        self._locks = None
        self._identity = locks.identity
        give_up = time.monotonic() + timeout_seconds
        try:
            # A server holds this byte once it has decided to end.
            while not (locks.take(USERS, shared=True) and self._find_or_start(locks, give_up)):
                self._require_in_place()
                if time.monotonic() > give_up:
                    raise vecraft.ServerStartError(
                        f"the server of {self.path} is not ready within {timeout_seconds:.0f} s"
                        " (start_timeout_seconds): it is still starting or stopping, see"
                        f" {self.path / 'server.log'}",
                        code="server_start_failed",
                    )
                time.sleep(_POLL_SECONDS)
        except BaseException:
            locks.close()
            if self._users == 0:
                self._identity = None
            raise
        self._locks = locks

    def _find_or_start(self, locks: LockFile, give_up: float) -> bool:
        """Whether the address is known; if not, it is worth another try."""
        if locks.is_held_elsewhere(SERVER):
            return self._read()
        if not locks.take(STARTING, shared=False):
            return False
        try:
            # Another process may have started one meanwhile.
            return self._read() if locks.is_held_elsewhere(SERVER) else self._start(locks, give_up)
        finally:
            locks.release(STARTING)

    def _read(self) -> bool:
        """Reads the address; there is none while the server starts or ends."""
        self._address_version = _version(self._address_path)
        try:
            server = json.loads((self.path / "endpoint.json").read_text())
        except FileNotFoundError:
            return False
        self._endpoint = server["endpoint"]
        self._ends_unused = server["exit_when_unused"]
        return True

    def _start(self, locks: LockFile, give_up: float) -> bool:
        arguments = ["standalone", "--data", str(self.path), "--host", "127.0.0.1", "--port", "0"]
        try:
            command = [*_program.command(), *arguments, "--require-keys", "--exit-when-unused"]
            environment = _linger.environment(command, self._linger_seconds)
            settings = environment["VECRAFT_LINGER_SETTINGS"]
            if locks.is_held_elsewhere(LINGERS) and _linger.wake(self.path, settings):
                _import_the_rest()
                while locks.is_held_elsewhere(LINGERS) and time.monotonic() < give_up:
                    time.sleep(_POLL_SECONDS)
                # If it has failed, the next try starts a server, which reports the cause.
                self._opened = locks.is_held_elsewhere(SERVER)
                return False
            return self._run(command, environment, locks, give_up)
        except FileNotFoundError as missing:
            raise vecraft.ServerStartError(str(missing), code="program_missing") from None

    def _run(
        self, command: list[str], environment: dict[str, str], locks: LockFile, give_up: float
    ) -> bool:
        log = self.path / "server.log"
        try:
            output = log.open("wb")
        except OSError as error:
            raise _unusable(self.path, error) from None
        _linger.dismiss(self.path)
        with output:
            server = subprocess.Popen(
                command,
                env=environment,
                # Nothing that waits for the output of this process may wait for the server.
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                # An interrupt of this process is not one of the server.
                start_new_session=True,
            )
        self.leave()
        self._server = server
        notice = time.monotonic() + _NOTICE_SECONDS
        try:
            _import_the_rest()
            while server.poll() is None and time.monotonic() < give_up:
                if locks.is_held_elsewhere(SERVER) and self._read():
                    self._opened = True
                    return True
                if self.is_gone():
                    break
                if time.monotonic() > notice:
                    notice = give_up
                    print(f"Starting the server; its output is in {log}", file=sys.stderr)
                time.sleep(_POLL_SECONDS)
        except BaseException:
            _end(server)
            raise
        if server.returncode is None:
            _end(server)
            return False
        self._server = None
        return self._may_be_found(locks, server.returncode, log)

    def _may_be_found(self, locks: LockFile, status: int, log: Path) -> bool:
        """Reads why the server ended: another one may have been first."""
        self._require_in_place()
        output = log.read_text(errors="replace")
        if owner := re.search(r"in use by process (\d+)", output):
            give_up = time.monotonic() + _PUBLISH_SECONDS
            while time.monotonic() < give_up:
                if locks.is_held_elsewhere(SERVER):
                    return self._read()
                time.sleep(_POLL_SECONDS)
            raise vecraft.ServerStartError(
                f"{self.path} is in use by process {owner[1]}, whose address is unknown: end it, or"
                " connect to its address",
                code="folder_in_use",
            )
        if "--exit-when-unused" in output:
            raise vecraft.ServerStartError(
                f"the program {_program.command()[0]} is older than this package: update it",
                code="program_too_old",
            )
        cause = cause_of_end(output, status)
        raise vecraft.ServerStartError(
            f"the server of {self.path} did not start: {cause} (its output is in {log})",
            code="server_start_failed",
        )


def _import_the_rest() -> None:
    """That takes about as long as a lingering server needs to open its folder."""
    importlib.import_module("vecraft._database")


def _version(path: str) -> tuple[int, int] | None:
    try:
        status = os.stat(path)
    except FileNotFoundError:
        return None
    return status.st_ino, status.st_mtime_ns


def _unusable(folder: Path, error: OSError) -> vecraft.ServerStartError:
    return vecraft.ServerStartError(
        f"{folder} cannot be opened: {error.strerror}; a database needs a folder that it can write"
        " to, also for reading",
        code="folder_not_writable",
    )


def _end(server: subprocess.Popen[bytes]) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(server.pid, signal.SIGTERM)


_folders: dict[Path, Folder] = {}
_folders_mutex = threading.Lock()


def folder_of(path: str | os.PathLike[str]) -> Folder:
    """The folder, which is made when it does not exist; one object for each in a process."""
    if not _locks.AVAILABLE:
        raise vecraft.ServerStartError(
            f"{os.fspath(path)} is taken for a folder, whose server runs on Linux and macOS only:"
            " start one there or in WSL, and connect to its address, such as http://HOST:8750",
            code="unsupported_platform",
        )
    with _folders_mutex:
        for known in [known for known in _folders.values() if known.is_gone()]:
            known.abandon()
            del _folders[known.path]
    folder = Path(path).expanduser()
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except FileExistsError:
        raise vecraft.ServerStartError(
            f"{folder} is a file, not a folder", code="not_a_folder"
        ) from None
    except OSError as error:
        raise _unusable(folder, error) from None
    real = folder.resolve()
    with _folders_mutex:
        return _folders.setdefault(real, Folder(real))


def _await_end(locks: LockFile, folder: Path) -> bool:
    """Waits until the server has closed the folder; False when another process uses it."""
    give_up = time.monotonic() + _STOP_SECONDS
    while locks.is_held_elsewhere(SERVER):
        if locks.take(USERS, shared=False):
            # It has not noticed yet.
            locks.release(USERS)
        elif locks.take(USERS, shared=True):
            locks.release(USERS)
            return False
        if time.monotonic() > give_up:
            from vecraft_client._warn import warn

            warn(
                f"the server has not closed {folder} after {_STOP_SECONDS:.0f} s and may still"
                " write to it: wait until 'vecraft folder list' no longer shows it in use"
            )
            return False
        time.sleep(_POLL_SECONDS)
    return True


def _exit_all() -> None:
    for folder in list(_folders.values()):
        folder.exit()


def _forget_all() -> None:
    global _folders_mutex
    _folders_mutex = threading.Lock()
    for folder in _folders.values():
        folder.forget()


atexit.register(_exit_all)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_all)
