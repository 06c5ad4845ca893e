"""Waits for the vectors that the server makes after a sync has stored the texts."""

from __future__ import annotations

import atexit
import os
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import closing

from vecraft_client import VecraftClient, VecraftError
from vecraft_client._progress import Progress
from vecraft_client._sync import Operations
from vecraft_client._warn import warn
from vecraft_client.errors import UnavailableError

_POLL_SECONDS_MIN = 0.02
_POLL_SECONDS_MAX = 0.5
#: How long the model may fail without a record being done.
_PATIENCE_SECONDS = 30.0

#: The collections of folders whose sync has not waited, by process and client.
_owed: dict[tuple[int, VecraftClient], set[str]] = {}


def remaining(
    client: Operations, collection: str, count: Callable[[], int] | None = None
) -> Iterator[int]:
    """The number of records that wait, whenever it changes, until waiting helps no more.

    ``count`` gives at least the number of those that matter to the caller.
    """
    last, since, pause = -1, time.monotonic(), _POLL_SECONDS_MIN
    while True:
        own = count() if count else sys.maxsize
        state = (client.get_collection(collection).vectors_pending if own else None) or {}
        left = own if count and not state else min(own, state.get("records", 0))
        if left != last or not state.get("error"):
            since = time.monotonic()
        if left != last:
            yield (last := left)
        # The description may be a moment behind a write, and a role's filter hides it altogether.
        if not left or (pause >= _POLL_SECONDS_MAX and (not state or state.get("blocked"))):
            return
        if time.monotonic() - since > _PATIENCE_SECONDS:
            raise UnavailableError(
                f"{left:,} records are found by their words, and wait for their vectors:"
                f" {state['error']}. The server keeps trying",
                status=503,
                code="embedding_unavailable",
            )
        time.sleep(pause)
        pause = min(_POLL_SECONDS_MAX, 1.2 * pause)


def show(counts: Iterator[int], shown: bool | None) -> int:
    """Shows the progress of ``remaining``, and returns its last number."""
    left = next(counts, 0)
    with closing(Progress(left, 0, shown if left else False, "texts embedded")) as progress:
        for now in counts:
            progress.add(max(0, left - now))
            left = now
    return left


def owe(client: VecraftClient, collection: str) -> None:
    """A folder's server stops with its last script, so a short one would never get vectors."""
    if not _owed:
        # Handlers run in reverse order, and this one needs the server.
        atexit.unregister(_finish_all)
        atexit.register(_finish_all)
    _owed.setdefault((os.getpid(), client), set()).add(collection)


def forget(client: VecraftClient) -> set[str]:
    return _owed.pop((os.getpid(), client), set())


def finish(client: VecraftClient) -> None:
    for collection in forget(client):
        try:
            if left := show(remaining(client, collection), None):
                warn(f"{left:,} records of {collection} cannot be embedded; info() has the cause")
        except VecraftError as error:
            if error.code != "collection_not_found":
                warn(f"the next search or sync continues to embed {collection}: {error.message}")


def _finish_all() -> None:
    try:
        for _, client in [] if hasattr(sys, "last_value") else list(_owed):
            finish(client)
    except KeyboardInterrupt:
        warn("the next search or sync continues to embed the texts")
