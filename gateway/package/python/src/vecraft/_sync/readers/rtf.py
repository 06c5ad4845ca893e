"""Rich Text Format."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace

from striprtf.striprtf import charset_map, rtf_to_text

from . import symbols
from .document import Content, Document
from .interruptions import moved_out, reading, struck

_TOKEN = re.compile(
    r"\\([a-zA-Z]+)(-?\d+)? ?|((?:\\'[0-9a-fA-F]{2}|\\[\\{}]|[^\\{}]+)+)|\\.|[{}]", re.DOTALL
)
_ESCAPE = re.compile(r"\\'(..)|\\(.)|[\r\n]")
#: The library leaves these groups out, though a reader sees them beside the text.
_APART = re.compile("footnote|header[lrf]?|footer[lrf]?|annotation")
_CHARACTER = re.compile("tab|e[mn](dash|space)|bullet|[lr](dbl)?quote")
#: The library would leave out the numbers of lists, and search a table of fonts without names.
_DROPPED = ("listtext", "pntext", "f")
_PAGES = {"mac": "mac_roman", "pc": "cp437", "pca": "cp850"}
_SYMBOL_CHARSET = 2
#: Word writes these two fields without a result.
_SYMBOL_FIELD = re.compile(r'\s*SYMBOL +(\d{1,5})\b(?:.*?\\f *"([^"]*)")?')
_RUBY_FIELD = re.compile(r"\s*EQ .*?\\s\\(?:up|do) ?\d+\(([^()]*)\)[,;](.*)\)")


def read(content: Content) -> Document:
    if not content.data.lstrip().startswith(rb"{\rtf"):
        raise ValueError("it is damaged, or not RTF")
    # As escapes, these bytes are read in the file's code page.
    source = re.sub(rb"[\x80-\xff]", lambda byte: rb"\'%02x" % byte[0][0], content.data).decode()
    source = re.sub(r"(\\super(?:\\[a-z]+-?\d*)*\s+)(?=-?\d)", r"\1^", _Seen(source).source)
    text = rtf_to_text(source, errors="replace")
    # A character beyond 16 bits comes as two halves.
    text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace").strip("\0\n ")
    warnings = ["some of its characters are not read"] if "\ufffd" in text else []
    if re.search(r"\\(?:shptxt|objdata)\b", source):
        warnings.append("its text boxes and embedded objects are not read")
    return Document(moved_out(text), None, warnings, is_markdown=False)


@dataclass
class _Font:
    name: str = ""
    charset: int | None = None


@dataclass
class _Group:
    """The settings that hold until a brace closes."""

    out: list[str]
    hiding: frozenset[str] = frozenset()
    font: _Font | None = None
    is_struck: bool = False
    is_font_table: bool = False
    #: The text of a field's instruction, while that is read.
    instruction: list[str] | None = None
    #: So many bytes follow a Unicode character, for programs that do not know it.
    substitutes: int = 1


class _Seen:
    """Rewrites a file without hidden and deleted text, with notes, headers and footers at the end.

    It also decodes the text, because the library knows neither symbol fonts nor characters of two
    bytes of which only one is an escape.
    """

    def __init__(self, source: str) -> None:
        self._parts: list[list[str]] = [[]]
        self._group = _Group(self._parts[0])
        self._fonts: dict[int, _Font] = {}
        self._default_font = _Font()
        self._page = "cp1252"
        outer: list[_Group] = []
        at = skipped = 0
        while token := _TOKEN.match(source, at):
            at, word = token.end(), token[1] or ""
            if token[3]:
                self._write(self._decoded(_ESCAPE.sub(_byte, token[3]).encode("latin-1")[skipped:]))
            elif token[0] == "{":
                self._group.out.append("{")
                outer.append(self._group)
                self._group = replace(self._group)
            elif token[0] == "}":
                if len(outer) == 1:
                    break
                self._close(outer.pop())
            elif word == "bin":
                # Bytes above ASCII have become escapes of four characters.
                for _ in range(min(int(token[2] or 0), len(source))):
                    at += 4 if source.startswith(r"\'", at) else 1
            else:
                self._control(token[0], word, int(token[2] or 1))
            skipped = self._group.substitutes if word == "u" else 0
        self.source = "".join("".join(part) for part in self._parts) + "}"

    def _close(self, outer: _Group) -> None:
        inner, self._group = self._group, outer
        inner.out.append("}")
        if inner.instruction is outer.instruction:
            return
        if text := _field("".join(inner.instruction or ())):
            self._write(text)
            # Other programs also store the result, which would double the text.
            outer.hiding |= {"result"}

    def _control(self, token: str, word: str, number: int) -> None:
        group = self._group
        self._set_font(token, word, number)
        if word in ("v", "deleted"):
            group.hiding = group.hiding | {word} if number else group.hiding - {word}
        elif _APART.fullmatch(word) and "{" in group.out[-2:]:
            while group.out.pop() != "{":
                pass
            group.out = [r"{\par "]
            self._parts.append(group.out)
        elif word == "u":
            self._write(self._shown(chr(number & 0xFFFF)))
        elif word not in _DROPPED:
            if word == "plain":
                group.hiding, group.font, group.is_struck = group.hiding & {"result"}, None, False
            elif word in ("strike", "striked"):
                group.is_struck = number != 0
            elif word == "uc":
                group.substitutes = max(number, 0)
            elif word == "fldinst":
                group.instruction = []
            if not group.hiding or (word and not _CHARACTER.fullmatch(word)):
                # A dropped word must not join its neighbours into another word.
                group.out.append(token.rstrip() + " " if word else token)

    def _set_font(self, token: str, word: str, number: int) -> None:
        group = self._group
        if word == "fonttbl" or word == "falt" or token == r"\*":
            group.is_font_table = word == "fonttbl"
        elif word == "f":
            group.font = self._fonts.setdefault(number, _Font())
        elif word == "deff":
            self._default_font = self._fonts.setdefault(number, _Font())
        elif word == "fcharset" and group.font:
            group.font.charset = number
        elif word == "ansicpg" or word in _PAGES:
            self._page = _PAGES.get(word, f"cp{number}")

    def _font(self) -> _Font:
        return self._group.font or self._default_font

    def _is_symbolic(self) -> bool:
        font = self._font()
        has_signs = font.charset == _SYMBOL_CHARSET or symbols.is_symbolic(font.name.strip("; "))
        return has_signs and not self._group.is_font_table and self._group.instruction is None

    def _shown(self, text: str) -> str:
        return symbols.signs(text, self._font().name.strip("; ")) if self._is_symbolic() else text

    def _decoded(self, data: bytes) -> str:
        if self._is_symbolic():
            return self._shown(data.decode("latin-1"))
        # Simple programs name their code page, and leave the default font at the Western charset.
        charset = self._group.font.charset if self._group.font else self._font().charset or None
        try:
            return data.decode(charset_map.get(charset, self._page), "replace")  # type: ignore[arg-type]
        except LookupError:
            return data.decode(errors="replace")

    def _write(self, text: str) -> None:
        group = self._group
        if group.is_font_table and group.font:
            group.font.name += text
        elif group.instruction is not None:
            group.instruction.append(text)
        elif text and not group.hiding:
            text = re.sub(r"[\\{}\r\n]", r"\\\g<0>", text)
            group.out.append(struck(text) if group.is_struck else text)


def _byte(escape: re.Match[str]) -> str:
    return chr(int(escape[1], 16)) if escape[1] else escape[2] or ""


def _field(instruction: str) -> str:
    if sign := _SYMBOL_FIELD.match(instruction):
        return symbols.shown(chr(int(sign[1])), sign[2] or "")
    ruby = _RUBY_FIELD.match(instruction)
    return ruby[2] + reading(ruby[1]) if ruby else ""
