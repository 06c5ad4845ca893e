"""PDF files, with the values of their forms and their comments. A form feed ends each page."""

from __future__ import annotations

import ctypes
import re
from collections.abc import Callable, Iterator
from contextlib import closing

import pypdfium2
from pypdfium2 import PdfDocument, PdfPage, raw

from .document import TEXT_BYTES_MAX, Content, Document, limit
from .typesetting import BREAK, UNMAPPED, placed, typed, unbroken

PAGES_MAX = 5_000
#: With fewer characters than these, the text on a large picture is a stamp.
_STAMP_CHARS = 200
#: A PDF has no structure for the indexes, limits and fractions that go with these signs.
_FORMULA = re.compile("[∑∏∫∂∈∀∃]")


def read(content: Content) -> Document:
    try:
        pdf = PdfDocument(content.data)
    except pypdfium2.PdfiumError as error:
        is_locked = error.err_code == raw.FPDF_ERR_PASSWORD
        raise ValueError(
            "it needs a password" if is_locked else "it is damaged, or not a PDF"
        ) from error
    pages, scanned, unmapped, size = [], [], [], 0
    with closing(pdf):
        pdf.init_forms()
        limit("it", len(pdf), PAGES_MAX, "pages")
        for number, page in enumerate(pdf, 1):
            with closing(page):
                text, is_mapped = _text(page)
                scanned += [number] * _is_scan(page, text)
                unmapped += [number] * (not is_mapped)
                pages.append(typed("\n".join([text, *_annotations(pdf, page)])))
            size += len(pages[-1])
            limit(f"its text up to page {number}", size, TEXT_BYTES_MAX, "characters")
        problems = {
            "only pictures, which are not read": scanned,
            "glyphs whose letters are unknown": unmapped,
            "formulas, whose parts may be joined or out of order": [
                n for n, text in enumerate(pages, 1) if _FORMULA.search(text)
            ],
        }
        warnings = [
            f"{len(found):,} of {len(pages):,} pages have {what}; the first is page {found[0]}"
            for what, found in problems.items()
            if found
        ]
        if pdf.count_attachments() or pdf.get_formtype() == raw.FORMTYPE_XFA_FULL:
            warnings.append("its attachments or its XFA form are not read")
        title = _string(raw.FPDF_GetMetaText, pdf, b"Title")
    if not size:
        raise ValueError("it has no text; a scan needs OCR first")
    text = unbroken("".join(text + "\f" for text in pages))
    return Document(
        text, None if title.lower() == "untitled" else title, warnings, is_markdown=False
    )


def _text(page: PdfPage) -> tuple[str, bool]:
    """The characters of a page, and whether its fonts name them all."""
    with closing(page.get_textpage()) as characters:
        text, count = characters.get_text_range(), characters.count_chars()
        if len(text) != count:
            # The quick way leaves some characters out, so its indexes would not be theirs.
            codes = (raw.FPDFText_GetUnicode(characters, at) for at in range(count))
            text = "".join(chr(code if code <= 0x10FFFF else 0xFFFD) for code in codes)
        text = placed(text.replace("\x02", BREAK), characters.get_charbox)
    text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
    return text, not UNMAPPED.search(text)


def _is_scan(page: PdfPage, text: str) -> bool:
    if not text.strip():
        return next(page.get_objects(), None) is not None
    if len(text) > _STAMP_CHARS:
        return False
    area = 0.0
    for picture in page.get_objects([raw.FPDF_PAGEOBJ_IMAGE]):
        left, bottom, right, top = picture.get_bounds()
        area += (right - left) * (top - bottom)
    return bool(area > page.get_width() * page.get_height() * 0.6)


def _annotations(pdf: PdfDocument, page: PdfPage) -> Iterator[str]:
    for index in range(raw.FPDFPage_GetAnnotCount(page)):
        note = raw.FPDFPage_GetAnnot(page, index)
        kind = raw.FPDFAnnot_GetSubtype(note)
        text = ""
        if kind == raw.FPDF_ANNOT_WIDGET and pdf.formenv:
            text = _string(raw.FPDFAnnot_GetFormFieldValue, pdf.formenv, note)
            if state := _string(raw.FPDFAnnot_GetStringValue, note, b"AS"):
                name = _string(raw.FPDFAnnot_GetFormFieldName, pdf.formenv, note)
                text = "" if state == "Off" else f"☒ {name}: {text}"
        elif kind not in (raw.FPDF_ANNOT_LINK, raw.FPDF_ANNOT_POPUP):
            text = _string(
                raw.FPDFAnnot_GetStringValue,
                note,
                b"V" if kind == raw.FPDF_ANNOT_WIDGET else b"Contents",
            )
        is_hidden = raw.FPDFAnnot_GetFlags(note) & raw.FPDF_ANNOT_FLAG_HIDDEN
        raw.FPDFPage_CloseAnnot(note)
        if text and not is_hidden:
            yield text


def _string(function: Callable[..., int], *arguments: object) -> str:
    size = function(*arguments, None, 0)
    buffer = (ctypes.c_ushort * (size // 2))()
    function(*arguments, buffer, size)
    return bytes(buffer).decode("utf-16-le", "replace").rstrip("\0")
