"""What the tries of one write have shown about its outcome. No I/O here."""

from __future__ import annotations

from typing import Any

from .errors import ConnectionFailedError, OutcomeUnknownError, VecraftError

#: The journal has these as the outcome of the first try.
_RECORDED = ("conflict", "record_not_found")


class Tries:
    """Once a try may have been applied, no later failure says that the write was not."""

    __slots__ = ("_is_open", "_writes")

    def __init__(self, writes: bool) -> None:
        self._writes = writes
        self._is_open = False

    def failed(self, error: VecraftError) -> None:
        if isinstance(error, ConnectionFailedError) and error.__cause__ is None:
            return  # No connection was made.
        if isinstance(error, OutcomeUnknownError) or error.code.startswith("http_5"):
            self._is_open = self._writes

    def answered(self, body: dict[str, Any]) -> None:
        """Corrects the records that this try could not write, if an earlier one may have."""
        was_open = self._is_open
        for item in _items(body) if self._writes else ():
            if item.get("outcome") == "outcome_unknown":
                self._is_open = True
            elif was_open and item.get("outcome") == "unavailable":
                item["outcome"] = "outcome_unknown"

    def last(self, error: VecraftError) -> VecraftError:
        """What the call raises."""
        if not self._is_open or isinstance(error, OutcomeUnknownError) or error.code in _RECORDED:
            return error
        return OutcomeUnknownError(
            f"the write may have been applied; its last try ended with {error.code}:"
            f" {error.message}",
            status=error.status,
            code="outcome_unknown",
            field=error.field,
            request_id=error.request_id,
            progress=error.progress,
        )


def _items(body: dict[str, Any]) -> list[dict[str, Any]]:
    """The results of a write, also those within the operations of a batch."""
    found: list[dict[str, Any]] = []
    for name in ("results", "operations"):
        if isinstance(parts := body.get(name), list):
            for part in parts:
                if isinstance(part, dict):
                    found += [part] if "outcome" in part else _items(part)
    return found
