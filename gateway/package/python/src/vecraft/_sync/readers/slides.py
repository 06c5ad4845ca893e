"""PowerPoint files. Each slide is a page, with its notes and comments."""

from __future__ import annotations

from collections.abc import Iterator
from xml.etree.ElementTree import Element

from .document import Content, Document, blocks, heading, numeral, raised, table
from .equation import linear
from .package import Package, value

_KINDS = {"alphaLc": "a", "alphaUc": "A", "romanLc": "i", "romanUc": "I"}


def read(content: Content) -> Document:
    package = Package(content)
    names = package.links(package.main(), "slide")
    pages, pictures = [], []
    for number, entry in enumerate(package.xml(package.main()).iterfind("sldIdLst/sldId"), 1):
        name = names[entry.attrib["r:id"]]
        slide = package.xml(name)
        notes = map(package.optional, package.links(name, "notesSlide", "comments").values())
        shown = blocks([_text(slide), package.figures(name)])
        if not shown and slide.find(".//pic") is not None:
            pictures.append(str(number))
        text = blocks([shown, *map(_text, notes)])
        pages.append(f"{heading(f'Slide {number}', 2)}\n\n{text}\n\f" if text else "\f")
    if pictures:
        package.warnings.append(f"these slides have only pictures: {', '.join(pictures)}")
    return package.document("".join(pages))


def _text(element: Element) -> str:
    if element.tag == "txBody":
        return blocks(_paragraphs(element))
    if element.tag == "text":
        return element.text or ""
    if element.tag == "tbl":
        return table(map(_text, row.findall("tc")) for row in element.findall("tr"))
    if value(element, "nvSpPr/nvPr/ph", "type") == "sldNum" or value(
        element, "*/cNvPr", "hidden"
    ) in ("1", "true"):
        return ""
    return blocks(map(_text, element))


def _paragraphs(body: Element) -> Iterator[str]:
    counts: dict[int, int] = {}
    for paragraph in body.findall("p"):
        if not (text := "".join(map(_run, paragraph))).strip():
            continue
        level = int(value(paragraph, "pPr", "lvl") or 0)
        before = counts.get(level, 0)
        counts = {at: count for at, count in counts.items() if at < level}
        if kind := value(paragraph, "pPr/buAutoNum", "type"):
            counts[level] = before + 1
            number = before + int(value(paragraph, "pPr/buAutoNum", "startAt") or 1)
            text = f"{numeral(number, _KINDS.get(kind[:7], '1'))}. {text}"
        yield text


def _run(run: Element) -> str:
    if run.find(".//oMath") is not None:
        return linear(run)
    text = "\n" if run.tag == "br" else " ".join(one.text or "" for one in run.iter("t"))
    return raised(text) if float((value(run, "rPr", "baseline") or "0").rstrip("%")) > 0 else text
