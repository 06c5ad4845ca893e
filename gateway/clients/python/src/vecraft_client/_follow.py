"""Decides when the position that ``vecraft follow`` publishes has reached an LSN. No I/O here."""

from __future__ import annotations

import re
import time
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from ._warn import warn
from .errors import DeadlineExceededError, InvalidValueError

PAUSE_S = 0.025


def _number(lsn: str | int) -> int:
    """asyncpg returns an LSN as a number, psycopg as a text."""
    if isinstance(lsn, int):
        return lsn
    parts = re.fullmatch(r"([0-9A-F]{1,8})/([0-9A-F]{1,8})", str(lsn).strip().upper())
    if parts is None:
        raise InvalidValueError("an LSN looks like 0/19B5B50", code="invalid_argument", field="lsn")
    return int(parts[1], 16) << 32 | int(parts[2], 16)


class LsnWait:
    def __init__(self, collection: str, lsn: str | int, timeout: float) -> None:
        self._collection = collection
        self._wanted = _number(lsn)
        self._end = time.monotonic() + timeout
        self._first_update = ""

    def reached(self, position: Mapping[str, Any]) -> bool:
        name = self._collection
        state = position.get("state", "none")
        if state != "stopped" and self._is_silent(position):
            state = "silent"
        # Only a running follower notices a failover, after which LSNs mean other commits.
        runs = state not in ("stopped", "silent")
        if runs and "lsn" in position and _number(position["lsn"]) >= self._wanted:
            if refused := position.get("refused"):
                warn(f"rows that {name} has refused: {refused}; vecraft follow status lists them")
            return True
        if time.monotonic() >= self._end:
            state = position.get("problem", state)
            message = f"{name} has not reached the LSN in time; its follower: {state}"
            raise DeadlineExceededError(message, code="timeout")
        return False

    def _is_silent(self, position: Mapping[str, Any]) -> bool:
        """If this machine's clock differs, the next heartbeat shows that the follower runs."""
        if "valid_s" not in position:
            return False
        updated: str = position["updated"]
        self._first_update = self._first_update or updated
        age = time.time() - datetime.fromisoformat(updated[:19] + "+00:00").timestamp()
        return updated == self._first_update and abs(age) >= float(position["valid_s"])
