"""Calendars and address cards, which fold their long lines within words and may encode values."""

from __future__ import annotations

import binascii
import re
from contextlib import suppress

from .decoding import declared, decoded
from .document import Content, Document, flat
from .text import without_data

#: A quoted-printable value also continues after a line that ends in an equals sign.
_PROPERTY = re.compile(
    r"(?im)^(?:[^:\n]*[;=]QUOTED-PRINTABLE\b.*(?:(?<==)\n.*|\n[ \t].*)*|.+(?:\n[ \t].*)*)"
)
_PARTS = re.compile(r'((?:[^:"]|"[^"]*")*):(.*)')
_PRINTABLE = re.compile(r"(?i);(?:ENCODING=)?QUOTED-PRINTABLE\b")
_BASE64 = re.compile(r"(?i);(?:ENCODING=B(?:ASE64)?|BASE64)\b")
_CHARSET = re.compile(r'(?i);CHARSET="?([\w-]+)"?')
#: The other properties have pictures, sounds and keys in Base64.
_OF_TEXT = re.compile(r"(?i)(?:NOTE|SUMMARY|DESCRIPTION|LOCATION|LABEL|ADR|ORG|TITLE|F?N);")


def read(content: Content) -> Document:
    # A fold may split the bytes of a character.
    data = re.sub(rb"(\r?\n[ \t])([\x80-\xbf]+)", rb"\2\1", content.data)
    named = _CHARSET.search(data.decode("latin-1"))
    warnings: list[str] = []
    try:
        text, warning = decoded(data, named[1] if named else content.encoding)
    except LookupError, UnicodeError:
        text, warning = decoded(data, content.encoding)
    warnings += [warning] if warning else []

    def unfolded(lines: re.Match[str]) -> str:
        line = _decoded_line(lines[0], content.encoding, warnings)
        line = re.sub(r"\\([nN,;\\])", lambda sign: " " if sign[1] in "nN" else sign[1], line)
        return without_data(line) + "\n" * lines[0].count("\n")

    return Document(_PROPERTY.sub(unfolded, text), None, warnings, is_markdown=False)


def _decoded_line(lines: str, encoding: str | None, warnings: list[str]) -> str:
    if _PRINTABLE.search(lines.partition(":")[0]):
        lines = lines.replace("=\n", "")
    line = re.sub("\n.", "", lines)
    if not (parts := _PARTS.fullmatch(line)):
        return line
    name, value = parts.groups()
    charset = found[1] if (found := _CHARSET.search(name)) else "utf-8"
    if _PRINTABLE.search(name):
        # The server of a calendar may leave letters beyond ASCII as they are.
        value = re.sub(
            r"[\x00-\x7f]+",
            lambda part: declared(binascii.a2b_qp(part[0]), charset, encoding, warnings),
            value,
        )
    elif _BASE64.search(name):
        with suppress(binascii.Error):
            if _OF_TEXT.match(name):
                value = declared(binascii.a2b_base64(value), charset, encoding, warnings)
                return f"{_CHARSET.sub('', _BASE64.sub('', name))}:{flat(value)}"
        return name + ":"
    return f"{_CHARSET.sub('', _PRINTABLE.sub('', name))}:{' '.join(value.splitlines())}"
