"""Rich Text Format."""

from __future__ import annotations

import re

from striprtf.striprtf import rtf_to_text

from .document import Content, Document

#: The library leaves these groups out, though a reader sees them.
_SEEN = re.compile(r"\{(?:\\\*)?\\(?:footnote|header[lrf]?|footer[lrf]?|annotation)(?![a-z]) ?")
_LABEL = re.compile(r"\\(?:listtext|pntext)(?![a-z]) ?")


def read(content: Content) -> Document:
    if not content.data.lstrip().startswith(rb"{\rtf"):
        raise ValueError("it is damaged, or not RTF")
    # As escapes, these bytes are read in the file's code page.
    source = re.sub(rb"[\x80-\xff]", lambda byte: rb"\'%02x" % byte[0][0], content.data).decode()
    source = _LABEL.sub("", _SEEN.sub(r"{\\par ", source))
    source = re.sub(r"(\\super(?:\\[a-z]+-?\d*)*\s+)(?=-?\d)", r"\1^", source)
    text = rtf_to_text(source, errors="replace")  # type: ignore[no-untyped-call]
    # A character beyond 16 bits comes as two halves.
    text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace").strip("\0\n ")
    warnings = ["some of its characters are not read"] if "\ufffd" in text else []
    if re.search(r"\\(?:shptxt|objdata)\b", source):
        warnings.append("its text boxes and embedded objects are not read")
    return Document(text, None, warnings, is_markdown=False)
