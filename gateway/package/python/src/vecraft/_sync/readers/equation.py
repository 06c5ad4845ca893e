"""An equation of Word or PowerPoint on one line, with its numbers apart and its brackets."""

from __future__ import annotations

from xml.etree.ElementTree import Element

from .package import value

_PARTS = {"sup": "^{} ", "sub": "_{} ", "num": " ({})", "den": "/({}) ", "e": " {}"}
_PARTS |= {"rad": " √({}) ", "lim": " {} ", "fName": " {}", "oMath": " {} "}


def linear(element: Element) -> str:
    tag = element.tag
    if tag == "t":
        return element.text or ""
    if tag in ("del", "moveFrom") or value(element, "rPr/vanish") in ("", "1", "true", "on"):
        return ""
    if tag == "d":
        inner = _sign(element, "sepChr", "|").join(linear(e).strip() for e in element.findall("e"))
        return _sign(element, "begChr", "(") + inner + _sign(element, "endChr", ")")
    if tag == "rad" and (degree := "".join(map(linear, element.findall("deg")))):
        return f" ({''.join(map(linear, element.findall('e'))).strip()})^(1/{degree}) "
    text = "".join(map(linear, element))
    if tag == "nary":
        return _sign(element, "chr", "∫") + text
    return _PARTS.get(tag, "{}").format(text) if text else ""


def _sign(element: Element, name: str, default: str) -> str:
    given = value(element, f"{element.tag}Pr/{name}")
    return default if given is None else given
