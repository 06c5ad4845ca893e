"""Finds in the output of a server why it ended."""

from __future__ import annotations

import json
import re
import signal

_LINES_MAX = 6
#: What a server prints when it has started, and what follows every complaint about arguments.
_NO_CAUSE = re.compile(
    r"Vecraft is ready|Console: |Data: |Archive: |API keys are required"
    r"|Usage: |Try 'vecraft|WARNING: |\s"
)
_TEXT_LOG = re.compile(r"[\d:.]{12} (\w+) +\S+: (.*)")


def cause_of_end(output: str, status: int) -> str:
    """The error that the program printed, else the last one of its log, else its last lines."""
    plain: list[str] = []
    errors: list[str] = []
    for line in filter(None, output.splitlines()):
        if (logged := _logged(line)) is None:
            if not _NO_CAUSE.match(line):
                plain.append(line)
        elif logged[0] == "ERROR":
            errors.append(logged[1])
    for at, line in enumerate(plain):
        if line.startswith("error: "):
            # Advice follows it.
            return " ".join(plain[at : at + _LINES_MAX]).removeprefix("error: ")
    if status < 0:
        return f"it was ended by a signal ({signal.strsignal(-status)})"
    if errors:
        return errors[-1]
    # The Java runtime spreads a cause over several lines, the variable that it read among them.
    return "; ".join(plain[-_LINES_MAX:]) or f"it ended with status {status} without a message"


def _logged(line: str) -> tuple[str, str] | None:
    """Level and message of a line of the log, in either format."""
    if text := _TEXT_LOG.fullmatch(line):
        return text[1], text[2].strip()
    try:
        event = json.loads(line)
    except ValueError:
        return None
    if not isinstance(event, dict):
        return None
    return str(event.get("level")), str(event.get("formattedMessage"))
