"""The work of ``vecraft sync``. SyncCommand.java reads its options, and starts this module.

The options come as one line of JSON on standard input, because arguments would show the key to
other users. The end of that input ends this process, so that it never outlives the command.
"""

from __future__ import annotations

import json
import os
import ssl
import sys
import threading
import time
import warnings
from collections.abc import Callable
from typing import Any

from vecraft_client import VecraftClient, VecraftError, VecraftWarning
from vecraft_client._show import line
from vecraft_client._sync import Operations
from vecraft_client.errors import InvalidValueError

from .run import Folder, Removals, Run

_POLL_SECONDS = 1.0
_RETRY_SECONDS = 10.0
_PROGRESS_SECONDS = 2.0
#: By the status of an error, as ExitCodes.java has them.
_EXIT_CODES = {404: 3, 409: 4} | dict.fromkeys((0, 429, 502, 503, 504), 5)


def _note(message: str) -> None:
    print(line(message), file=sys.stderr)


def _client(given: dict[str, Any]) -> Operations:
    settings = dict(given["connection"])
    if authority := settings.pop("ca_cert", None):
        settings["verify"] = ssl.create_default_context(cafile=authority)
    client = VecraftClient(**settings)
    return client.tenant(given["tenant"]) if given["tenant"] else client


def _once(
    client: Operations, folder: Folder, given: dict[str, Any], removals: Removals, told: set[str]
) -> int:
    """``told`` has the problems of the last run, which are not repeated."""
    run = Run(client, given["collection"], folder, dry_run=given["dry_run"], removals=removals)
    # The words of the next edit must not wait for the vectors of this one.
    waits = not given["watch"]
    for done, (path, outcome) in enumerate(run.steps(waits), 1):
        if outcome:
            _note(f"[{done:,}/{len(run.pending):,}] {outcome} {path}")
    result = run.result
    for path in result.removed:
        _note(f"removed {path}")
    noted = time.monotonic()
    for left in run.vectors() if waits else ():
        if left and time.monotonic() - noted > _PROGRESS_SECONDS:
            _note(f"All words can be searched; texts to embed: {left:,}")
            noted = time.monotonic()
    problems = [f"skipped {path}: {reason}" for path, reason in result.skipped.items()]
    problems += [f"error: {path}: {reason}" for path, reason in result.failed.items()]
    for problem in problems:
        if problem not in told:
            _note(problem)
    told.clear()
    told.update(problems)
    summary = f"Dry run, nothing is written: {result}" if given["dry_run"] else str(result)
    # An agent does not see the log.
    report = vars(result) | ({"failed": run.unread | result.failed} if given.get("mirror") else {})
    print(json.dumps(report) if given["json"] else summary, flush=True)
    return 1 if result.failed else 0


def _is_embedding(client: Operations, collection: str, noted: list[str]) -> bool:
    """Also notes what has become of the waiting texts, unless ``noted`` has that already."""
    state = client.get_collection(collection).vectors_pending or {}
    if state.get("error"):
        now = f"warning: some texts are found only by their words: {state['error']}"
    else:
        now = "All words can be searched; the texts are being embedded." if state else ""
    if [now] != noted:
        _note(now or "All texts are embedded.")
    noted[:] = [now]
    return bool(state)


def _watch(
    folder: Folder, synced: object, sync: Callable[[], object], report: Callable[[], bool]
) -> None:
    """It polls, because network and container mounts send no notifications."""
    _note(f"Watching {folder.path}; Ctrl-C ends it.")
    pause, is_embedding = _POLL_SECONDS, True
    while True:
        time.sleep(pause)
        try:
            began = time.monotonic()
            state = folder.listing().state
            # A large folder takes at most a tenth of a core.
            pause = max(_POLL_SECONDS, 10 * (time.monotonic() - began))
            if state != synced:
                synced = None
                sync()
                synced, is_embedding = state, True
            else:
                is_embedding = is_embedding and report()
        except VecraftError as error:
            _note(f"error: {error.message}; trying again in {_RETRY_SECONDS:.0f} s")
            pause = _RETRY_SECONDS


def _run(given: dict[str, Any]) -> int:
    folder = Folder(
        given["folder"],
        given["source"],
        given["exclude"],
        given["encoding"],
        given.get("include", ()),
        given.get("readers"),
    )
    client = _client(given)
    state = folder.listing().state if given["watch"] else None
    told: set[str] = set()
    noted: list[str] = [""]
    first = Removals.FORCE if given["force"] else Removals.FAIL
    # Force is meant for what the user has seen, not for a mount that is lost later.
    later = Removals.WAIT
    if given.get("mirror"):
        first = later = Removals.FOLLOW
    status = _once(client, folder, given, first, told)
    if given["watch"]:
        _watch(
            folder,
            state,
            lambda: _once(client, folder, given, later, told),
            lambda: not given["dry_run"] and _is_embedding(client, given["collection"], noted),
        )
    return status


def _end_with_the_command() -> None:
    os.read(0, 1)
    os._exit(1)


def main() -> int:
    given = json.loads(sys.stdin.buffer.readline())
    threading.Thread(target=_end_with_the_command, daemon=True).start()
    warnings.simplefilter("always", VecraftWarning)
    warnings.showwarning = lambda message, *_, **__: _note(f"warning: {message}")
    try:
        return _run(given)
    except VecraftError as error:
        _note(f"error: {error.message}")
        return 2 if isinstance(error, InvalidValueError) else _EXIT_CODES.get(error.status, 1)
    except KeyboardInterrupt:
        return 130
