"""The text that a reader of a file sees. Each format is imported by the first file that has it."""

from __future__ import annotations

from importlib import import_module
from pathlib import PurePosixPath
from typing import NamedTuple

from .decoding import HEAD_BYTES, is_text
from .document import Content, Document, NoDocumentError, limit

_DEPTH_MAX = 8


class Format(NamedTuple):
    """A function of this package that makes a Document of a Content."""

    module: str
    function: str = "read"
    is_binary: bool = True
    #: Raise it when the function gives other text, so that its files are read again.
    #: Mail has the other formats as attachments, so its version rises with theirs.
    version: int = 1


PLAIN = Format("text", is_binary=False)
_SUFFIXES = {
    "txt text rst csv tsv": PLAIN,
    "md markdown mdx": Format("text", "markdown", False),
    "json jsonl ndjson": Format("text", "json_text", False),
    "xml": Format("text", "xml_text", False),
    "ipynb": Format("notebook", is_binary=False),
    "html htm xhtml": Format("html", is_binary=False),
    "eml mht mhtml": Format("mail", version=2),
    "mbox": Format("mail", "mailbox", version=2),
    "msg": Format("mail", "outlook", version=2),
    "pdf": Format("pdf", version=2),
    "rtf": Format("rtf"),
    "epub": Format("epub"),
    "docx docm dotx dotm": Format("word", version=2),
    "pptx pptm ppsx ppsm potx potm": Format("slides", version=2),
    "xlsx xlsm xltx xltm": Format("workbook", version=2),
    "xls xlsb": Format("workbook", "binary"),
    "odt ott odp otp ods ots odg": Format("opendocument"),
}
_FORMATS = {suffix: form for suffixes, form in _SUFFIXES.items() for suffix in suffixes.split()}
_UNSUPPORTED = {"doc", "ppt", "pages"}


def suffix_of(name: str) -> str:
    return PurePosixPath(name).suffix[1:].lower()


def format_of(name: str, head: bytes, encoding: str | None) -> Format:
    """A ValueError says why a file with this beginning has none."""
    suffix = suffix_of(name)
    # Programs export RTF as .doc, and mail programs keep mailboxes without a suffix.
    if head.startswith(rb"{\rtf"):
        suffix = "rtf"
    elif suffix not in _FORMATS and head.startswith(b"%PDF-"):
        suffix = "pdf"
    elif not suffix and head.startswith(b"From ") and b"\nSubject:" in head:
        suffix = "mbox"
    if suffix in _UNSUPPORTED:
        raise ValueError(f"the format .{suffix} is not supported; save it as PDF, or give a reader")
    form = _FORMATS.get(suffix, PLAIN)
    if suffix in ("svg", "eps", "ps"):
        raise NoDocumentError("it is a picture")
    if form.is_binary or is_text(head, encoding):
        return form
    # Some programs give their binary files the suffixes of data.
    if suffix in _FORMATS and suffix not in ("xml", "json"):
        raise ValueError("it is not text, or its encoding has to be named")
    raise NoDocumentError("it is not text")


def read(content: Content) -> Document:
    """A ValueError says why there is no text."""
    limit("its nesting", content.depth, _DEPTH_MAX, "levels")
    form = format_of(content.name, content.data[:HEAD_BYTES], content.encoding)
    reader = getattr(import_module(f"{__name__}.{form.module}"), form.function)
    try:
        document: Document = reader(content)
    except (ValueError, MemoryError):
        raise
    except RecursionError:
        raise ValueError("its parts are nested too deeply") from None
    except Exception as error:
        # Parsers report a damaged file with exceptions of any type.
        raise ValueError(f"it cannot be parsed: {error}") from error
    return document
