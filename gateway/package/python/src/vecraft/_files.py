"""Exports and imports, by the commands of the same names."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from typing import Any

from vecraft_client import VecraftClient
from vecraft_client._wire import Locator

from . import _commands


def export(
    client: VecraftClient, name: str, file: str | os.PathLike[str], options: Mapping[str, Any]
) -> None:
    _run(client, "export", options, name, _path(file))


def import_file(
    client: VecraftClient, file: str | os.PathLike[str], options: Mapping[str, Any]
) -> dict[str, Any]:
    """Returns what ``vecraft import --json`` prints."""
    given = dict(options, json=True)
    if isinstance(schema := given.get("schema"), Mapping):
        given["schema"] = [f"{field}={kind}" for field, kind in schema.items()]
    # The program answers the address of a bucket with the way to upload it.
    source = file if isinstance(file, str) and "://" in file else _path(file)
    return dict(json.loads(_run(client, "import", given, source)))


def endpoint_of(client: VecraftClient) -> str:
    """The server of a folder gets another port when it is started again."""
    if isinstance(client._transport, Locator):
        return f"http://127.0.0.1:{client._transport.port()}"
    return client._url.shown.rstrip("/")


def _path(file: str | os.PathLike[str]) -> str:
    # The program would take a name that begins with @ for a file of arguments.
    return os.path.abspath(os.path.expanduser(file))


def _run(client: VecraftClient, command: str, options: Mapping[str, Any], *operands: str) -> str:
    flags = [
        _flag(name, value)
        for name, value in {**options, "endpoint": endpoint_of(client)}.items()
        if value is not None and value is not False
    ]
    return _commands.run(
        [command, *flags, "--", *operands], f"{command}_failed", _credentials(client)
    )


def _flag(name: str, value: Any) -> str:
    flag = "--" + name.replace("_", "-")
    if value is True:
        return flag
    if isinstance(value, Mapping):
        return f"{flag}={json.dumps(value)}"
    return f"{flag}={','.join(value) if isinstance(value, list | tuple) else value}"


def _credentials(client: VecraftClient) -> dict[str, str]:
    source = client._bearer
    given = {
        "VECRAFT_API_KEY": client._headers.get("Authorization", "").removeprefix("Bearer "),
        "VECRAFT_TOKEN_FILE": source._file if source else None,
        "VECRAFT_TOKEN_COMMAND": source._command if source else None,
    }
    return {name: value for name, value in given.items() if value}
