"""A token from a file or a command, which is read again before it ends."""

from __future__ import annotations

import base64
import json
import math
import os
import threading
import time
from typing import Any, NamedTuple

from ._values import refused
from .errors import InvalidValueError

FILE_KEPT_S = 10.0
OUTPUT_KEPT_S = 300.0
COMMAND_LIMIT_S = 120.0
RETRY_S = 5.0
AHEAD_S = 60.0
BYTES_MAX = 16 << 10

#: Tests replace it.
now = time.time


class _Held(NamedTuple):
    text: str
    renew: float
    end: float


class BearerSource:
    """Safe for use by many threads. A pickle has the file or the command, and no token."""

    def __init__(self, file: str | None, command: str | None) -> None:
        self._file = file
        self._command = command
        self._held = _Held("", 0, 0)
        self._locks: dict[int, threading.Lock] = {}

    def __reduce__(self) -> tuple[Any, ...]:
        return BearerSource, (self._file, self._command)

    def fresh(self) -> str | None:
        """The token, unless it has to be read again first. It never blocks."""
        held = self._held
        return held.text if now() < held.renew else None

    def get(self, rejected: str | None) -> str:
        """The token, read again if that is due or if the server has rejected it.

        If reading ahead of time fails, a token that has not ended is kept.
        """
        # Each process has its lock: a thread that held one at a fork does not exist in the child.
        with self._locks.setdefault(os.getpid(), threading.Lock()):
            held = self._held
            if held.text != rejected and now() < held.renew:
                return held.text
            try:
                text = _content(self._file) if self._file else _output(self._command or "")
            except InvalidValueError:
                if held.text == rejected or now() >= held.end:
                    raise
                self._held = held._replace(renew=min(now() + RETRY_S, held.end))
                return held.text
            end = _end(text)
            # A token that is about to end is not read for every call: there may be no newer one.
            left = max(end - now() - AHEAD_S, (end - now()) / 2, RETRY_S)
            kept = FILE_KEPT_S if self._file else OUTPUT_KEPT_S
            self._held = _Held(text, now() + min(kept, left), end)
            return text


def credential_of(
    api_key: str | None, file: str | os.PathLike[str] | None, command: str | None
) -> str | BearerSource | None:
    """The one that is given, else the first that the environment has."""
    given = {"api_key": api_key, "token_file": file, "token_command": command}
    names = [name for name, value in given.items() if value is not None]
    if len(names) > 1:
        raise refused(f"{' and '.join(names)} exclude each other: give one of them", names[1])
    if not names:
        api_key = os.environ.get("VECRAFT_API_KEY") or None
        file = os.environ.get("VECRAFT_TOKEN_FILE") or None
        command = os.environ.get("VECRAFT_TOKEN_COMMAND") or None
    if api_key is not None:
        return api_key
    if file is not None:
        if not isinstance(file, str | os.PathLike):
            raise refused("the path of a file is needed", "token_file")
        # The process may change its directory before the file is read again.
        return BearerSource(os.path.abspath(os.path.expanduser(file)), None)
    if command is not None and not isinstance(command, str):
        raise refused("a command line as one text is needed", "token_command")
    return None if command is None else BearerSource(None, command)


def _end(token: str) -> float:
    """The claim exp of a JSON Web Token; other credentials do not say when they end."""
    try:
        _, claims, _ = token.split(".")
        return float(json.loads(base64.urlsafe_b64decode(claims + "=="))["exp"])
    except ValueError, KeyError, TypeError, OverflowError:
        return math.inf


def _content(file: str) -> str:
    try:
        with open(file, "rb") as stream:
            content = stream.read(BYTES_MAX + 1)
    except OSError as e:
        raise refused(f"the file {file} cannot be read: {e.strerror}", "token_file") from None
    return _token(content, "token_file", f"the file {file} must hold")


def _output(command: str) -> str:
    """Messages leave out the command and its output, because either may hold a secret."""
    import subprocess

    try:
        done = subprocess.run(
            command,
            shell=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            timeout=COMMAND_LIMIT_S,
            check=False,
        )
    except subprocess.TimeoutExpired:
        reason = f"did not end within {COMMAND_LIMIT_S:.0f} s"
    except OSError as e:
        reason = f"cannot be started: {e.strerror}"
    else:
        if done.returncode == 0:
            return _token(done.stdout, "token_command", "the command must print")
        reason = f"failed with exit code {done.returncode}"
    raise refused(f"the command {reason}", "token_command")


def _token(content: bytes, field: str, source: str) -> str:
    text = content.decode("utf-8-sig", "replace").strip()
    if not text or len(content) > BYTES_MAX or not all(" " < c <= "~" and c != '"' for c in text):
        raise refused(f"{source} one token and nothing else, without quotes", field)
    return text
