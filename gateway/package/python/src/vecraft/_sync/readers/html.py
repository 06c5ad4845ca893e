"""HTML, as a browser shows it without its style sheets."""

from __future__ import annotations

import codecs
import re
import warnings
from collections.abc import Iterator
from contextlib import suppress

from bs4 import BeautifulSoup, Tag, UnusualUsageWarning
from bs4.dammit import EncodingDetector
from bs4.element import PageElement, PreformattedString

from .decoding import decoded
from .document import Content, Document, blocks, flat, heading, numeral, raised, table

_UNSEEN = re.compile("head|title|script|style|noscript|template|svg|nav|rp|iframe|annotation")
_HIDDEN = re.compile(r"display\s*:\s*none|visibility\s*:\s*hidden", re.IGNORECASE)
_BLOCK = re.compile(
    "p|div|section|article|aside|main|header|footer|address|blockquote|center|details|summary"
    "|figure|figcaption|form|fieldset|legend|dl|dt|dd|ul|ol|hr|tr|td|th|caption"
)
_APART = {"button", "label", "option", "textarea", "input", "img", "rt", "mn", "mi"}
_SPAN_MAX = 1_000


def read(content: Content) -> Document:
    encoding = content.encoding
    with suppress(LookupError):
        name = codecs.lookup(EncodingDetector.find_declared_encoding(content.data, True) or "").name
        if not name.startswith("utf"):
            # Browsers read these two as cp1252, and pages rely on it.
            encoding = "cp1252" if name in ("iso8859-1", "ascii") else name
    markup, warning = decoded(content.data, encoding)
    document = of_markup(markup)
    document.warnings += [warning] if warning else []
    return document


def of_markup(markup: str) -> Document:
    # XHTML may close these at once; as HTML they would swallow the page.
    markup = re.sub(r"<(?:title|script|style|textarea|iframe)\b[^<>]*/>", "", markup)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", UnusualUsageWarning)
        # Python's own parser nests elements whose end tags are left out, as HTML allows.
        page = BeautifulSoup(markup, "html5lib")
    for listed in page.select("ol"):
        _number_items(listed)
    text = re.sub(r"\n{3,}", "\n\n", "\n".join(map(str.rstrip, _inner(page).split("\n"))))
    return Document(text.strip(), page.head.title.text if page.head and page.head.title else None)


def _whole(element: Tag, name: str, otherwise: int) -> int:
    found = re.match(r"\s*-?\d{1,9}", str(element.get(name)))
    return int(found[0]) if found else otherwise


def _number_items(listed: Tag) -> None:
    items = [item for item in listed.find_all("li", recursive=False) if _is_seen(item)]
    step = -1 if listed.has_attr("reversed") else 1
    number = _whole(listed, "start", 1 if step > 0 else len(items))
    for item in items:
        number = _whole(item, "value", number)
        item["marker"] = numeral(number, str(listed.get("type"))) + "."
        number += step


def _is_seen(element: Tag) -> bool:
    is_hidden = element.get("hidden") not in (None, "until-found") or _HIDDEN.search(
        str(element.get("style"))
    )
    is_content = not _UNSEEN.fullmatch(element.name) and element.get("role") != "navigation"
    # A page may hide its body until its scripts have run.
    return is_content and (not is_hidden or element.name in ("html", "body"))


def _inner(element: Tag) -> str:
    return "".join([_text(child) for child in element.children])


def _text(node: PageElement) -> str:
    if not isinstance(node, Tag):
        return "" if isinstance(node, PreformattedString) else re.sub(r"\s+", " ", str(node))
    name = node.name
    if not _is_seen(node):
        return ""
    if name == "br":
        return "\n"
    if name == "pre":
        for line_break in node.select("br"):
            line_break.replace_with("\n")
        return f"\n\n```\n{node.text.rstrip()}\n```\n\n"
    # A table around tables or headings is only a layout.
    if name == "table" and not node.find(["table", "h1", "h2", "h3"]):
        return (
            f"\n\n{blocks([_inner(node.caption) if node.caption else '', table(_rows(node))])}\n\n"
        )
    text = _inner(node)
    if re.fullmatch("h[1-6]", name):
        return f"\n\n{heading(text, int(name[1]))}\n\n"
    if name == "li":
        return f"\n{node.get('marker', '*')} {text.strip()}\n"
    if name in _APART:
        return f" {flat(text)} "
    if _BLOCK.fullmatch(name):
        return f"\n\n{text.strip()}\n\n"
    return raised(text) if name == "sup" else text


def _rows(element: Tag) -> Iterator[list[str]]:
    """A cell that spans rows is repeated in each, so that later cells keep their columns."""
    above: dict[int, tuple[int, str]] = {}
    for number, row in enumerate(filter(_is_seen, element.find_all("tr"))):
        cells = {column: text for column, (end, text) in above.items() if end > number}
        column = 0
        for cell in filter(_is_seen, row.find_all(["td", "th"], recursive=False)):
            while column in cells:
                column += 1
            width = min(_whole(cell, "colspan", 1), _SPAN_MAX)
            for at, text in enumerate([_inner(cell)] + [""] * (width - 1), column):
                cells[at] = text
                above[at] = number + _whole(cell, "rowspan", 1), text
        yield [cells.get(at, "") for at in range(max(cells, default=-1) + 1)]
