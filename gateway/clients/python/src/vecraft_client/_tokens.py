"""Session tokens: of sessions, and of what a client wrote."""

from __future__ import annotations

import threading

from ._types import Json


def stamp_of(body: Json) -> int:
    """The moment that an answer is about, 0 when it does not say."""
    info = body.get("consistency_info")
    stamp = body.get("hlc") or body.get("version")
    if stamp is None and isinstance(info, dict):
        stamp = info.get("as_of")
    # The version of a program is none.
    return int(str(stamp)) if str(stamp).isdecimal() else 0


class TokenHolder:
    """Keeps what the next call must see. Safe for use by many threads and tasks.

    Tokens are opaque. One that was received includes the one that was sent, and replaces it. Of two
    answers to calls that ran side by side, the later stamp decides which token stays.
    """

    def __init__(self, token: str | None = None) -> None:
        self._lock = threading.Lock()
        self._token = token
        self._stamp = 0

    def __reduce__(self) -> tuple[type[TokenHolder], tuple[str | None]]:
        return TokenHolder, (self.token,)

    @property
    def token(self) -> str | None:
        with self._lock:
            return self._token

    def update(self, sent: str | None, received: str | None, stamp: int) -> None:
        if received is None:
            return
        with self._lock:
            if stamp > self._stamp or self._token == sent:
                self._token = received
                self._stamp = max(stamp, self._stamp)


class LastWrite:
    """The token of the latest write of a client. Safe for use by many threads and tasks.

    Writes send no token, so what they receive includes no other write: of two, the one with the
    later stamp stays. An answer without a stamp (a conflict) counts as later than every write that
    had ended when its call began.
    """

    def __init__(self, token: str | None = None, stamp: int = 0) -> None:
        self._lock = threading.Lock()
        self._token = token
        self._stamp = stamp

    def __reduce__(self) -> tuple[type[LastWrite], tuple[str | None, int]]:
        with self._lock:
            return LastWrite, (self._token, self._stamp)

    @property
    def token(self) -> str | None:
        return self._token

    def update(self, at_begin: str | None, received: str | None, stamp: int) -> None:
        """Notes a write that ended; ``at_begin`` is the token from when its call began."""
        if received is None:
            return
        with self._lock:
            if stamp > self._stamp or (stamp == 0 and self._token == at_begin):
                self._token = received
                self._stamp = max(stamp, self._stamp)

    def forget(self, token: str) -> str | None:
        """Drops a token that the server no longer takes; what is left, if a later one came."""
        with self._lock:
            if self._token == token:
                self._token = None
                self._stamp = 0
            return self._token
