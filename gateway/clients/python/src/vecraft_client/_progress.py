"""Progress of longer work: a bar of tqdm if it is installed, else a line."""

from __future__ import annotations

import sys
import time
import warnings
from typing import Any

_DELAY_SECONDS = 1.0
_INTERVAL_SECONDS = 0.5


class Progress:
    """Counts rows on standard error.

    ``shown`` is None to show it in terminals and notebooks only.
    """

    def __init__(
        self, total: int | None, done: int, shown: bool | None, unit: str = "rows"
    ) -> None:
        notebook = "ipykernel" in sys.modules
        if shown is None:
            shown = notebook or (sys.stderr is not None and sys.stderr.isatty())
        self._total = total
        self._unit = unit
        self._done = self._first = done
        self._began = time.monotonic()
        self._next = self._began + _DELAY_SECONDS if shown else float("inf")
        self._printed = 0
        self._bar = _bar(total, done, unit) if shown else None

    def add(self, rows: int) -> None:
        """Notes that so many more rows are written."""
        self._done += rows
        if self._bar is not None:
            self._bar.update(rows)
        elif time.monotonic() >= self._next:
            self._next = time.monotonic() + _INTERVAL_SECONDS
            self._print(self._line())

    def skip(self, rows: int) -> None:
        """Notes that so many more rows were written by an earlier call."""
        self._first += rows
        self.add(rows)

    def close(self) -> None:
        """Ends the bar or the line."""
        if self._bar is not None:
            self._bar.close()
        elif self._printed:
            self._print(self._line() + "\n")
            self._printed = 0

    def _line(self) -> str:
        rate = (self._done - self._first) / max(time.monotonic() - self._began, 1e-3)
        of = f" of {self._total:,}" if self._total is not None else ""
        return f"{self._done:,}{of} {self._unit}, {rate:,.0f}/s"

    def _print(self, line: str) -> None:
        print(f"\r{line:{self._printed}}", end="", file=sys.stderr, flush=True)
        self._printed = len(line)


def _bar(total: int | None, done: int, unit: str) -> Any:
    try:
        with warnings.catch_warnings():
            # It warns where a notebook has no widgets, and falls back to text by itself.
            warnings.simplefilter("ignore")
            from tqdm.auto import tqdm
    except ImportError:
        return None
    return tqdm(total=total, initial=done, unit=f" {unit}", delay=_DELAY_SECONDS)
