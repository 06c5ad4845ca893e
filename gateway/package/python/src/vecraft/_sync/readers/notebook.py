"""Jupyter notebooks: their cells, and the text of their outputs."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

from .decoding import decoded
from .document import Content, Document, blocks, fenced
from .html import of_markup
from .text import without_data


def read(content: Content) -> Document:
    book = json.loads(decoded(content.data, content.encoding)[0])
    cells = (cell for sheet in book.get("worksheets") or [book] for cell in sheet["cells"])
    text = blocks(part for cell in cells for part in _parts(cell))
    return Document(without_data(text), book.get("metadata", {}).get("title"))


def _parts(cell: dict[str, Any]) -> Iterator[str]:
    source = "".join(cell.get("source") or cell.get("input") or ())
    yield _fenced(source) if cell["cell_type"] == "code" else source
    for output in cell.get("outputs", ()):
        data = output.get("data", {})
        if "text/markdown" in data:
            yield "".join(data["text/markdown"])
        elif "text/html" in data:
            yield of_markup("".join(data["text/html"])).text
        else:
            text = "".join(data.get("text/plain") or output.get("text") or ())
            yield _fenced(text or "\n".join(output.get("traceback") or [output.get("evalue", "")]))


def _fenced(code: str) -> str:
    without_colours = re.sub(r"\x1b\[[\d;]*\w", "", code).rstrip()
    return fenced(without_colours) if without_colours else ""
