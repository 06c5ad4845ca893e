"""EPUB books, in the order of their chapters."""

from __future__ import annotations

from . import html
from .document import Content, Document, blocks
from .package import Package, resolved, value


def read(content: Content) -> Document:
    package = Package(content)
    main = value(package.xml("META-INF/container.xml"), ".//rootfile", "full-path") or ""
    book = package.xml(main)
    files = {item.get("id"): resolved(main, item.attrib["href"]) for item in book.iter("item")}
    names = [files[entry.get("idref")] for entry in book.iter("itemref")]
    locked = package.optional("META-INF/encryption.xml").iter("CipherReference")
    if any(resolved("", one.attrib["URI"]) in names for one in locked):
        raise ValueError("it has a copy protection")
    chapters = [html.read(content.inner(name, package.data(name))) for name in names]
    warnings = [warning for chapter in chapters for warning in chapter.warnings]
    return Document(blocks(one.text for one in chapters), book.findtext(".//title"), warnings)
