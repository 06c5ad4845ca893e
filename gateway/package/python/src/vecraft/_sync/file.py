"""One file of a folder: its digest, and its document."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import NamedTuple

from . import readers
from .listing import name_of
from .own_reader import OwnReader
from .readers.decoding import HEAD_BYTES
from .readers.document import TEXT_BYTES_MAX, Content, Document, limit
from .readers.formats import PLAIN, Format, format_of, suffix_of
from .worker import Worker

FILE_BYTES_MAX = 256 << 20
SECONDS = 30
_SECONDS_PER_MIB = 30
_SECONDS_MAX = 600


class Identity(NamedTuple):
    """What decides whether the records of a file are current."""

    digest: str
    reader: str
    is_empty: bool


class File:
    """Its bytes are read once. A ValueError says why it has no text."""

    def __init__(self, path: Path, encoding: str | None, own: Mapping[str, OwnReader]) -> None:
        name = name_of(path)
        self._path = path
        self._own = own.get(suffix_of(name))
        with path.open("rb") as file:
            form = (
                Format(self._own.name)
                if self._own
                else format_of(name, file.read(HEAD_BYTES), encoding)
            )
            self._is_plain = form == PLAIN or form.function == "csv_text"
            self.is_document = form.is_binary
            status = path.stat()
            limit("it", status.st_size, TEXT_BYTES_MAX if self._is_plain else FILE_BYTES_MAX)
            file.seek(0)
            self._content = Content(name, file.read(), encoding)
        self.modified = status.st_mtime
        self.reader = f"{form.module}.{form.function} {form.version}"
        # Stored digests have this beginning.
        digest = hashlib.sha256(f"1 {None if form.is_binary else encoding} ".encode())
        digest.update(self._content.data)
        self.digest = digest.hexdigest()

    def identity(self) -> Identity:
        return Identity(
            self.digest, self.reader, not self.is_document and not self._content.data.strip()
        )

    def document(self, worker: Worker) -> Document:
        if self._is_plain:
            return readers.read(self._content)
        reader = (
            partial(self._own, self._path) if self._own else partial(readers.read, self._content)
        )
        seconds = SECONDS + _SECONDS_PER_MIB * len(self._content.data) / (1 << 20)
        document = worker.run(reader, min(seconds, _SECONDS_MAX) * (2 if self._own else 1))
        # A soft hyphen is not seen, and half of a character cannot be stored.
        document.text = re.sub("[\ud800-\udfff]", "\ufffd", document.text.replace("\xad", ""))
        return document
