"""Evernote's exports: each note with its tags and its attached documents."""

from __future__ import annotations

import base64
from xml.etree.ElementTree import fromstring

from .document import Content, Document, blocks, heading, plain
from .html import of_markup
from .mail import attached


def read(content: Content) -> Document:
    texts: list[str] = []
    warnings: list[str] = []
    for note in fromstring(content.data).iter("note"):
        texts += [
            heading(note.findtext("title", "")),
            plain(", ".join(tag.text or "" for tag in note.iter("tag"))),
            of_markup(note.findtext("content", ""), is_xml=True).text,
        ]
        for file in note.iter("resource"):
            if not file.findtext("mime", "").startswith("image/"):
                data = base64.b64decode(file.findtext("data", ""))
                name = file.findtext(".//file-name") or "attachment"
                texts.append(attached(content.inner(name, data), warnings))
    return Document(blocks(texts), content.name, warnings)
