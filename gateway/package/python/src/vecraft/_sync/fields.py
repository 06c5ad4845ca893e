"""The fields of a file's record, and the parts of a text that is too long for one record."""

from __future__ import annotations

import json
import re
import unicodedata
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import PurePosixPath
from typing import Any

from .readers.document import Document, flat
from .readers.formats import suffix_of

#: Every release has written these.
BASIC = ("title", "path", "source", "digest", "text")
#: The text field with the words of a file's folders, name and title.
NAMES = "sync.names"

_TAKEN = (*BASIC, "type", "folder", "modified", "text_format", "sync", "front_matter")
_TITLE_CHARS_MAX = 200
#: A server's default limit, without room for the other fields.
_PART_BYTES = (1 << 20) - (64 << 10)


def described(path: str, modified: float, document: Document) -> dict[str, Any]:
    place = PurePosixPath(unicodedata.normalize("NFC", path))
    first = re.match(r"\s*# +(.+)", document.text) if document.is_markdown else None
    title = flat(document.title or "") or (flat(first[1]) if first else place.name)
    own = {name: value for name, value in document.fields.items() if value is not None}
    if displaced := {name: own.pop(name) for name in _TAKEN if name in own}:
        own["front_matter"] = displaced
    return own | {
        "title": title[:_TITLE_CHARS_MAX],
        "type": suffix_of(path),
        "folder": "/".join(place.parts[:-1]),
        "modified": datetime.fromtimestamp(int(modified), UTC).isoformat(),
        "text_format": "markdown"
        if document.is_markdown
        else "csv"
        if document.is_csv
        else "plain",
    }


def names(path: str, title: str) -> str:
    """The analysis would keep tax_return.pdf as one word."""
    whole = unicodedata.normalize("NFC", f"{path} {title}").replace("/", " ")
    apart = re.sub(r"[_.+-]", " ", whole)
    humps = re.sub(r"(?<=[a-z])(?=[A-Z0-9])|(?<=[0-9])(?=[A-Za-z])", " ", apart)
    return " ".join(dict.fromkeys(f"{apart} {humps} {PurePosixPath(path).name}".split()))


def _size(text: str) -> int:
    return len(json.dumps(text, ensure_ascii=False).encode(errors="replace"))


def _header(document: Document, at: int) -> str:
    """The fullest of the first rows of a table that continues at this place."""
    text = document.text
    if document.is_markdown and text.startswith("|", at):
        first = text.rfind("\n\n", 0, at) + 1
    elif document.is_csv:
        first = 0
    else:
        return ""
    rows = text[first : min(at, first + 10_000)].strip().split("\n")[:10]
    return max(rows, key=lambda row: len(re.findall(r"[^,;|\s][^,;|\t]*", row)))


def parts(document: Document) -> Iterator[str]:
    """A later part begins with the ends of earlier pages or lines, so its places are the file's."""
    text, start = document.text, 0
    end_mark = "\f" if "\f" in text else "\n"
    while text[start:].strip():
        headings = re.findall(r"(?m)^#{1,6} .{1,200}", text[:start]) if document.is_markdown else []
        lead = "".join(headings[-1:]) + end_mark * text.count(end_mark, 0, start)
        if lead.endswith("\n") and (header := _header(document, start)):
            lead = f"{lead[:-1]}{header}\n"
        room = _PART_BYTES - _size(lead)
        if room < _PART_BYTES // 8:
            raise ValueError("it has more than 400,000 lines; split the file")
        piece = text[start : start + room]
        while (size := _size(piece)) > room:
            piece = piece[: len(piece) * room // size - 1]
        if start + len(piece) < len(text):
            cuts = (piece.rfind(mark, len(piece) // 2) + 1 for mark in ("\f", "\n\n", "\n", " "))
            piece = piece[: next(filter(None, cuts), None)]
        if piece.strip():
            yield lead + piece
        start += len(piece)
