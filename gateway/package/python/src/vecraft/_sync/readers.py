"""Reads the text of a file. Each library is imported by the first file that needs it."""

from __future__ import annotations

import codecs
import hashlib
import io
import re
import threading
import unicodedata
import warnings
import zipfile
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path
from typing import NamedTuple

from .decoding import HEAD_BYTES, decoded, is_text

#: A part of each digest. Raise it when a reader gives other text, so that files are read again.
VERSION = 1

FILE_BYTES_MAX = 256 << 20
#: Of a text, of HTML and of the XML in a Word file. No server can be set to store a longer text.
TEXT_BYTES_MAX = 16 << 20
PAGES_MAX = 5_000

_MARKDOWN = {".md", ".markdown", ".mdx"}
_TEXT = {".txt", ".text", ".rst", ".csv", ".tsv", *_MARKDOWN}
_PICTURES_AS_TEXT = {".svg", ".eps"}
_OTHER_DOCUMENTS = {
    *(".doc", ".rtf", ".odt", ".pages", ".epub", ".msg"),
    *(".ppt", ".pptx", ".odp", ".xls", ".xlsx", ".ods"),
}
_NOT_CONTENT = "title, script, style, noscript, template, svg, nav, [role=navigation]"
#: The container of Office's older formats, which also wraps an encrypted Word file.
_COMPOUND_FILE = b"\xd0\xcf\x11\xe0"
#: PDFium allows one thread in a process.
_PDFIUM = threading.Lock()


class NoDocumentError(ValueError):
    """The file has no text by its nature, like a picture."""


class Document(NamedTuple):
    text: str
    title: str | None = None
    #: What was guessed or left out.
    warning: str | None = None


class File:
    """The bytes of a file, read once. A ValueError says why it has no text."""

    def __init__(self, path: Path, encoding: str | None) -> None:
        suffix = path.suffix.lower()
        if suffix in _OTHER_DOCUMENTS:
            raise ValueError(f"the format {suffix} is not supported; save it as PDF or .docx")
        self._encoding = encoding
        self._reader = _READERS.get(suffix, _plain)
        is_binary = self._reader in (_pdf, _word)
        with path.open("rb") as file:
            head = file.read(HEAD_BYTES)
            if suffix in _PICTURES_AS_TEXT or not (is_binary or is_text(head, encoding)):
                if suffix in _TEXT or suffix in _READERS:
                    raise ValueError("it is not text, or its encoding has to be named")
                raise NoDocumentError("it is not text")
            _limit("it", path.stat().st_size, FILE_BYTES_MAX if is_binary else TEXT_BYTES_MAX)
            file.seek(0)
            self._content = file.read()
        self.is_empty = not is_binary and not self._content.strip()
        digest = hashlib.sha256(f"{VERSION} {None if is_binary else encoding} ".encode())
        digest.update(self._content)
        self.digest = digest.hexdigest()

    def document(self) -> Document:
        try:
            return self._reader(self._content, self._encoding)
        except (ValueError, ImportError):
            raise
        except Exception as error:
            # Parsers report a damaged file with exceptions of any type.
            raise ValueError(f"it cannot be parsed: {error}") from error


def _limit(what: str, size: int, most: int, unit: str = "bytes") -> None:
    if size > most:
        raise ValueError(f"{what} has {size:,} {unit}, and the limit is {most:,}; split the file")


def _plain(content: bytes, encoding: str | None) -> Document:
    text, warning = decoded(content, encoding)
    return Document(text, None, warning)


def _markdown(content: bytes, encoding: str | None) -> Document:
    text, warning = decoded(content, encoding)
    return Document(text, _heading(text), warning)


def _heading(markdown: str) -> str | None:
    first = re.match(r"\s*# +(.+)", markdown)
    return first[1] if first else None


def _html(content: bytes, encoding: str | None) -> Document:
    from bs4.dammit import EncodingDetector

    with suppress(LookupError):
        declared = codecs.lookup(EncodingDetector.find_declared_encoding(content, True) or "").name
        if not declared.startswith("utf"):
            # Browsers read these two as cp1252, and pages rely on it.
            encoding = "cp1252" if declared in ("iso8859-1", "ascii") else declared
    markup, warning = decoded(content, encoding)
    return _of_markup(markup)._replace(warning=warning)


def _of_markup(markup: str) -> Document:
    """As Markdown, because passages end at its headings."""
    from bs4 import BeautifulSoup, UnusualUsageWarning
    from markdownify import MarkdownConverter

    with warnings.catch_warnings():
        warnings.simplefilter("ignore", UnusualUsageWarning)
        # Python's own parser nests elements whose end tags are left out, as HTML allows.
        page = BeautifulSoup(markup, "html5lib")
    title = page.head.title.get_text() if page.head and page.head.title else None
    for element in page.select(_NOT_CONTENT):
        element.extract()
    converter = MarkdownConverter(
        heading_style="atx",
        strip=["a", "img", "video", "b", "strong", "i", "em"],
        escape_asterisks=False,
        escape_underscores=False,
        table_infer_header=True,
    )
    text = converter.convert_soup(page).strip()
    return Document(text, title or _heading(text))


def _word(content: bytes, _: str | None) -> Document:
    import mammoth

    if content.startswith(_COMPOUND_FILE):
        raise ValueError("it needs a password, or has the older format .doc")
    with zipfile.ZipFile(io.BytesIO(content)) as parts:
        xml = (part for part in parts.infolist() if part.filename.endswith((".xml", ".rels")))
        _limit("its XML", sum(part.file_size for part in xml), TEXT_BYTES_MAX)
    markup = mammoth.convert_to_html(io.BytesIO(content), convert_image=lambda _: []).value
    document = _of_markup(markup)
    if not document.text:
        raise ValueError("it has no text; pictures are not read")
    return document


def _pdf(content: bytes, _: str | None) -> Document:
    import pypdfium2

    pages, scanned, size = [], [], 0
    with _PDFIUM:
        try:
            pdf = pypdfium2.PdfDocument(content)
        except pypdfium2.PdfiumError as error:
            is_locked = error.err_code == pypdfium2.raw.FPDF_ERR_PASSWORD
            reason = "it needs a password" if is_locked else "it is damaged, or not a PDF"
            raise ValueError(reason) from error
        with closing(pdf):
            _limit("it", len(pdf), PAGES_MAX, "pages")
            for number, page in enumerate(pdf, 1):
                with closing(page):
                    text = _typed(page.get_textpage().get_text_range())
                    if not text and next(page.get_objects(), None) is not None:
                        scanned.append(number)
                size += len(text)
                _limit(f"its text up to page {number}", size, TEXT_BYTES_MAX, "characters")
                pages.append(text)
    if not size:
        raise ValueError("it has no text; a scan needs OCR first")
    warning = None
    if scanned:
        warning = (
            f"{len(scanned):,} of {len(pages):,} pages have only pictures, which are not read;"
            f" the first is page {scanned[0]}"
        )
    # The last page ends with a form feed too, so that a single one has its number.
    return Document("".join(text + "\f" for text in pages), None, warning)


def _typed(page: str) -> str:
    """Without ligatures, and without PDFium's marks for a word that is split between lines."""
    page = re.sub("[\ufb00-\ufb06]", lambda found: unicodedata.normalize("NFKC", found[0]), page)
    return re.sub("\r\n?|\f", "\n", re.sub("[\ufffe\x02\x00]", "", page)).strip()


_READERS: dict[str, Callable[[bytes, str | None], Document]] = {
    ".pdf": _pdf,
    ".docx": _word,
    ".docm": _word,
    **dict.fromkeys((".html", ".htm", ".xhtml"), _html),
    **dict.fromkeys(_MARKDOWN, _markdown),
}
