"""Opens a database. This module is quick to import, so that a server starts early."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable

import vecraft

from . import _linger
from ._folder import folder_of

_ADDRESS = re.compile(r"[A-Za-z][A-Za-z0-9+.-]*://.*|(\[[^]/]*]|[^:/\\]+):\d+")


def connect(
    target: str | os.PathLike[str],
    *,
    api_key: str | None = None,
    token_file: str | os.PathLike[str] | None = None,
    token_command: str | None = None,
    timeout_seconds: float = 30.0,
    start_timeout_seconds: float = 300.0,
    models: Iterable[str | os.PathLike[str]] = (),
    linger_seconds: float | None = None,
) -> vecraft.Database:
    """Opens the database in a folder, or that of a server.

    Args:
        target: a folder such as ``./data``, which is created if necessary, or an address such as
            ``http://db:8750``. The folder's server is started if none runs. It listens on this
            machine alone, and requires the key in ``admin.key`` of the folder. Reads see every
            write that was acknowledged before this call.
        api_key: of a server; without one, that of the environment's VECRAFT_API_KEY.
        token_file: has a token or a key, instead of ``api_key``, and is read again when it changes.
        token_command: prints a token, instead of ``api_key``, and runs again before that ends.
        timeout_seconds: of one request.
        start_timeout_seconds: how long a server may take to start. In a checkout it is built first.
        models: local models to allow for a folder, in the forms of ``--model``. Those that
            ``create_collection`` names are allowed anyway. The folder remembers both.
        linger_seconds: how long a folder's server waits for the next script, if this one ends
            without ``close()``. The default is VECRAFT_LINGER_S, else 600, or 0 if CI is set.
    """
    listed = [models] if isinstance(models, str | os.PathLike) else list(models)
    options = {
        "api_key": api_key,
        "token_file": token_file,
        "token_command": token_command,
        "timeout_seconds": timeout_seconds,
    }
    if isinstance(target, str) and _ADDRESS.fullmatch(target):
        from ._database import open_address

        return open_address(target, listed, options)
    seconds = _linger.seconds(linger_seconds)
    folder = folder_of(target)
    if listed:
        from . import _models

        for model in listed:
            _models.allow(folder.path, _models.source_of(model))
    was_running = folder.attach(start_timeout_seconds, seconds)
    from ._database import open_folder

    return open_folder(folder, was_running, start_timeout_seconds, options)
