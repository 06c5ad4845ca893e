"""The file from which an interrupted upload continues."""

from __future__ import annotations

import hashlib
import json
import time
from collections.abc import Iterable
from pathlib import Path

from . import _values

_SAVE_SECONDS = 1.0


class Checkpoint:
    """The batches that are stored, each known by a digest of its rows.

    A batch is skipped only while it and all before it are the stored ones. So other data is written
    whole, also when it comes from an iterator that cannot be read twice.
    """

    def __init__(self, path: Path, collection: str) -> None:
        self.path = path
        #: The rows that the file claimed when it was opened.
        self.rows = 0
        self._collection = collection
        self._saved = time.monotonic()
        #: The end and the digest of each batch: the stored ones, then those in flight.
        self._batches: list[tuple[int, str]] = []
        self._seen = 0
        if path.exists():
            self._read()

    def _read(self) -> None:
        try:
            before = json.loads(self.path.read_text())
            if before["collection"] == self._collection:
                self.rows = int(before["rows"])
                # Files of earlier releases have no digests, and so vouch for no row.
                self._batches = [(int(end), digest) for end, digest in before.get("batches", ())]
        except ValueError, KeyError, TypeError:
            raise _values.refused(
                f"{self.path} is not a checkpoint of an upload", "checkpoint"
            ) from None

    def holds(self, start: int, end: int, records: Iterable[bytes]) -> bool:
        """Notes the next batch, and returns whether it is stored already."""
        digest = hashlib.sha256(str(start).encode())
        for record in records:
            digest.update(record)
        batch = (end, digest.hexdigest()[:16])
        at = self._seen
        self._seen += 1
        if at < len(self._batches):
            if self._batches[at] == batch:
                return True
            # This batch may replace records that the rest of the file vouches for.
            del self._batches[at:]
            self.save(start, now=True)
        self._batches.append(batch)
        return False

    def save(self, rows: int, now: bool = False) -> None:
        """Notes that the rows before ``rows`` are stored."""
        comparing = self._seen < len(self._batches)
        if not comparing and (now or time.monotonic() - self._saved >= _SAVE_SECONDS):
            self._saved = time.monotonic()
            stored = [batch for batch in self._batches if batch[0] <= rows]
            state = {"collection": self._collection, "rows": rows, "batches": stored}
            part = self.path.with_name(self.path.name + ".part")
            part.write_text(json.dumps(state))
            part.replace(self.path)

    def delete(self) -> None:
        self.path.unlink(missing_ok=True)
