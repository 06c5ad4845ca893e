"""A ZIP file of XML parts, as office files and books are."""

from __future__ import annotations

import io
import posixpath
import re
import zipfile
from urllib.parse import unquote
from xml.etree.ElementTree import Element, fromstring

from .document import Content, Document, blocks, limit

UNPACKED_BYTES_MAX = 128 << 20
#: The container of Office's older formats, which also wraps an encrypted file.
_COMPOUND_FILE = b"\xd0\xcf\x11\xe0"


class Package:
    def __init__(self, content: Content) -> None:
        if content.data.startswith(_COMPOUND_FILE):
            raise ValueError("it needs a password, or has an older format than its suffix says")
        self._zip = zipfile.ZipFile(io.BytesIO(content.data))
        self.names = self._zip.namelist()
        self.warnings: list[str] = []
        self._unpacked = 0
        xml = (part for part in self._zip.infolist() if part.filename.endswith(("ml", ".rels")))
        limit("its unpacked XML", sum(part.file_size for part in xml), UNPACKED_BYTES_MAX)

    def data(self, name: str) -> bytes:
        self._unpacked += self._zip.getinfo(name).file_size
        limit("its unpacked content", self._unpacked, UNPACKED_BYTES_MAX)
        return self._zip.read(name)

    def xml(self, name: str) -> Element:
        """Without namespaces, in which the variants of a format differ. Links begin with r:."""
        root = fromstring(self.data(name))
        for element in root.iter():
            element.tag = element.tag.rpartition("}")[2]
            element.attrib = {
                "r:" * ("relationships}" in key) + key.rpartition("}")[2]: value
                for key, value in element.attrib.items()
            }
        for choice in list(root.iter("AlternateContent")):
            del choice[1:]
        return root

    def optional(self, name: str) -> Element:
        return self.xml(name) if name in self.names else Element("missing")

    def links(self, name: str, *kinds: str) -> dict[str, str]:
        """The parts of these kinds that a part of an Office file refers to, by their ids."""
        folder, file = posixpath.split(name)
        return {
            link.attrib["Id"]: resolved(name, link.attrib["Target"])
            for link in self.optional(posixpath.join(folder, "_rels", file + ".rels"))
            if link.attrib["Type"].rpartition("/")[2] in kinds
            and link.get("TargetMode") != "External"
        }

    def main(self) -> str:
        return next(iter(self.links("", "officeDocument").values()))

    def figures(self, name: str, *, with_series: bool = True) -> str:
        """The words of a part's diagrams and charts."""
        if self.links(name, "oleObject", "package"):
            self.warnings.append("its embedded objects are not read")
        texts = []
        for part in self.links(name, "diagramData", "chart").values():
            figure = self.optional(part)
            texts += ["".join(t.text or "" for t in p.iter("t")) for p in figure.iter("p")]
            rows = [*figure.iter("title"), *(figure.iter("ser") if with_series else ())]
            texts += [" | ".join(_as_typed(v.text or "") for v in row.iter("v")) for row in rows]
        return blocks(texts)

    def document(self, text: str) -> Document:
        if not text.strip() and any("media/" in name or "Pictures/" in name for name in self.names):
            raise ValueError("it has no text; pictures are not read")
        if any("media/" in name and name.endswith((".emf", ".wmf")) for name in self.names):
            # Office pastes tables and diagrams in these formats, where they still look like text.
            self.warnings.append("any words in its EMF and WMF pictures are not read")
        about = self.optional("meta.xml" if "meta.xml" in self.names else "docProps/core.xml")
        return Document(text, about.findtext(".//title"), self.warnings)


def _as_typed(text: str) -> str:
    """Charts store 4.4 as 4.4000000000000004."""
    return f"{float(text):.15g}" if re.fullmatch(r"-?\d+\.\d{12,}", text) else text


def resolved(part: str, link: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(part), unquote(link))).lstrip("/")


def value(element: Element, path: str, attribute: str = "val") -> str | None:
    """None without such an element, and empty if that lacks the attribute."""
    found = element.find(path)
    return None if found is None else found.get(attribute, "")
