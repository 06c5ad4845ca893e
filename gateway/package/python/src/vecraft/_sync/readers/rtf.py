"""Rich Text Format."""

from __future__ import annotations

import re

from striprtf.striprtf import rtf_to_text

from .document import Content, Document

_TOKEN = re.compile(r"\\([a-zA-Z]+)(-?\d+)? ?|\\'[0-9a-fA-F]{2}|\\.|[{}]|[^\\{}]+", re.DOTALL)
#: The library leaves these groups out, though a reader sees them beside the text.
_APART = re.compile("footnote|header[lrf]?|footer[lrf]?|annotation")
_CHARACTER = re.compile("u|tab|e[mn](dash|space)|bullet|[lr](dbl)?quote")


def read(content: Content) -> Document:
    if not content.data.lstrip().startswith(rb"{\rtf"):
        raise ValueError("it is damaged, or not RTF")
    # As escapes, these bytes are read in the file's code page.
    source = re.sub(rb"[\x80-\xff]", lambda byte: rb"\'%02x" % byte[0][0], content.data).decode()
    source = re.sub(r"(\\super(?:\\[a-z]+-?\d*)*\s+)(?=-?\d)", r"\1^", _as_seen(source))
    text = rtf_to_text(source, errors="replace")  # type: ignore[no-untyped-call]
    # A character beyond 16 bits comes as two halves.
    text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace").strip("\0\n ")
    warnings = ["some of its characters are not read"] if "\ufffd" in text else []
    if re.search(r"\\(?:shptxt|objdata)\b", source):
        warnings.append("its text boxes and embedded objects are not read")
    return Document(text, None, warnings, is_markdown=False)


def _as_seen(source: str) -> str:
    """Without hidden and deleted text, and with notes, headers and footers at the end."""
    parts: list[list[str]] = [[]]
    out, hiding = parts[0], frozenset[str]()
    outer: list[tuple[list[str], frozenset[str]]] = []
    at = 0
    while token := _TOKEN.match(source, at):
        at, word = token.end(), token[1] or ""
        if token[0] == "{":
            outer.append((out, hiding))
            out.append("{")
        elif token[0] == "}":
            if len(outer) == 1:
                break
            inner, (out, hiding) = out, outer.pop()
            inner.append("}")
        elif word in ("v", "deleted"):
            hiding = hiding - {word} if token[2] == "0" else hiding | {word}
        elif _APART.fullmatch(word) and "{" in out[-2:]:
            while out.pop() != "{":
                pass
            parts.append(out := [r"{\par "])
        elif word == "bin":
            # Bytes above ASCII have become escapes of four characters.
            for _ in range(min(int(token[2] or 0), len(source))):
                at += 4 if source.startswith(r"\'", at) else 1
        elif word not in ("listtext", "pntext"):
            hiding = frozenset() if word == "plain" else hiding
            if not hiding or (word and not _CHARACTER.fullmatch(word)):
                # A dropped word must not join its neighbours into another word.
                out.append(token[0].rstrip() + " " if word else token[0])
    return "".join("".join(part) for part in parts) + "}"
