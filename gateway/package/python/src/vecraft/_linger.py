"""A folder's server between two scripts. The server's side is the Java class Lingering."""

from __future__ import annotations

import contextlib
import hashlib
import json
import math
import os
import re
import socket
from collections.abc import Sequence
from pathlib import Path

FILE = "linger.json"

_DEFAULT_SECONDS = 600
_SECONDS_MAX = 86_400
_CALL_SECONDS = 5.0

#: These differ between terminals and runs, and mean nothing to a server. Any other may hold a key.
_PASSING = re.compile(
    r"_|(OLD)?PWD|SHLVL|COLUMNS|LINES|WINDOWID|INVOCATION_ID|JOURNAL_STREAM|PYTEST_CURRENT_TEST"
    r"|(TERM|ITERM|GNOME_TERMINAL|TMUX|SSH|XDG_SESSION|JPY|VSCODE)(_.*)?"
)
#: These may name a file that a server reads only once.
_NAMES_FILE = re.compile(r"VECRAFT_.*|.*_(CERT_FILE|CA_BUNDLE)")


def seconds(given: float | None) -> int:
    """How long to linger. The job of a CI service has no next script worth a waiting process."""
    default = 0 if os.environ.get("CI") else _DEFAULT_SECONDS
    value = (os.environ.get("VECRAFT_LINGER_S") or default) if given is None else given
    with contextlib.suppress(TypeError, ValueError):
        if 0 <= float(value) <= _SECONDS_MAX:
            return math.ceil(float(value))
    from vecraft_client._values import refused

    name = "VECRAFT_LINGER_S" if given is None else "linger_seconds"
    raise refused(f"{name} is {value!r}: give 0 to {_SECONDS_MAX} seconds", "linger_seconds")


def environment(command: Sequence[str], linger_seconds: int) -> dict[str, str]:
    """The variables of a server. One of them is a digest of all that a new server would inherit."""
    import resource  # Windows has none.

    os.umask(umask := os.umask(0o077))
    variables = {**os.environ, "VECRAFT_LINGER_S": str(linger_seconds)}
    home = Path(command[0]).resolve().parent
    # An installation or a build changes one of the first three.
    files: list[str | Path] = [command[0], home / "../lib/vecraft-program.jar"]
    files += [home / "gateway/program/target/dist/built"]
    files += [value for name, value in variables.items() if _NAMES_FILE.fullmatch(name)]
    inherited = [
        command,
        sorted(item for item in variables.items() if not _PASSING.fullmatch(item[0])),
        sorted(os.stat(file).st_ctime_ns for file in files if os.path.isfile(file)),
        # The working directory, and on Linux the container.
        [os.stat(at).st_ino for at in (".", "/proc/self/ns/net") if os.path.exists(at)],
        (os.getuid(), os.getgroups(), os.nice(0), umask),
        [
            resource.getrlimit(getattr(resource, name))
            for name in dir(resource)
            if "RLIMIT_" in name
        ],
        sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else None,
    ]
    digest = hashlib.sha256(ascii(inherited).encode()).hexdigest()
    return {**variables, "VECRAFT_LINGER_SETTINGS": digest}


def dismiss(folder: Path) -> None:
    """A server that lingers for the folder ends within a second."""
    with contextlib.suppress(OSError):
        (folder / FILE).unlink()


def wake(folder: Path, settings: str) -> bool:
    """Asks the server that lingers to open the folder; False if it has other settings."""
    try:
        server = json.loads((folder / FILE).read_text())
        if server["settings"] != settings:
            return False
        with socket.socket() as line:
            line.settimeout(_CALL_SECONDS)
            line.connect(("127.0.0.1", server["port"]))
            line.sendall(settings.encode())
    except OSError, ValueError:
        return False
    return True
