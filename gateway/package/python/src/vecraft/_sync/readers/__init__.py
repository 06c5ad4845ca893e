"""The text that a reader of a file sees. Each format is imported by the first file that has it."""

from __future__ import annotations

from importlib import import_module

from .decoding import HEAD_BYTES
from .document import DEPTH_MAX, Content, Document, limit
from .formats import format_of
from .symbols import UNKNOWN


def read(content: Content) -> Document:
    """A ValueError says why there is no text."""
    limit("its nesting", content.depth, DEPTH_MAX, "levels")
    form = format_of(content.name, content.data[:HEAD_BYTES], content.encoding)
    reader = getattr(import_module(f"{__name__}.{form.module}"), form.function)
    try:
        document: Document = reader(content)
    except ValueError, MemoryError:
        raise
    except RecursionError:
        raise ValueError("its parts are nested too deeply") from None
    except Exception as error:
        # Parsers report a damaged file with exceptions of any type.
        raise ValueError(f"it cannot be parsed: {error}") from error
    if UNKNOWN in document.text:
        document.text = document.text.replace(UNKNOWN, "\ufffd")
        document.warnings.append("some characters of symbol fonts are not read")
    return document
