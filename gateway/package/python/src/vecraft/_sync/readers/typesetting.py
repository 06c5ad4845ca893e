"""Turns the characters of a typeset page back into words as they are typed."""

from __future__ import annotations

import re
import unicodedata
from collections import Counter
from collections.abc import Callable

#: PDFium's mark for a hyphen at the end of a line.
BREAK = "\ufffe"
UNMAPPED = re.compile(
    r"[\x00-\x08\x0b\x0c\x0e-\x1f\ufffd]|(?<=\w)[\ue000-\uf8ff]|[\ue000-\uf8ff]{3}"
)

_ACCENTS = dict(
    zip(
        "\xb4`\xa8\u02c6\u02dc\u02c7\xb8\u02da\u02d8\xaf\u02d9\u02dd\u02db",
        "\u0301\u0300\u0308\u0302\u0303\u030c\u0327\u030a\u0306\u0304\u0307\u030b\u0328",
        strict=True,
    )
)
#: TeX's fonts have their ligatures at these codes.
_LIGATURES = {"\x0b": "ff", "\x0c": "fi", "\x0e": "ffi", "\x0f": "ffl"}
_LIGATURES |= dict(zip("\x1b\x1c\x1d\x1e\x1f", ("ff", "fi", "fl", "ffi", "ffl"), strict=True))
_WITHOUT_SPACES = "[\u0e00-\u0e7f\u3001-\u30ff\u3400-\u9fff]"
_LINE_CHARS = 200
#: After a whole word, these are words of their own.
_NO_ENDINGS = {"in", "of", "to", "by", "up", "the", "for"}

#: The left, bottom, right and top of the character at an index.
Boxes = Callable[[int], tuple[float, float, float, float]]


def placed(text: str, box: Boxes) -> str:
    """Mends what only the places of the characters show."""
    letters = list(text)
    # A glyph without a letter may get the same mark, but its line continues behind it.
    for mark in re.finditer(rf"{BREAK}(?=\w)", text):
        own, after = box(mark.start()), box(mark.end())
        if after[0] >= own[0] and after[1] < own[3] and own[1] < after[3]:
            letters[mark.start()] = "\ufffd"
    for accent in re.finditer(f"[{''.join(_ACCENTS)}]", text):
        at = accent.start()
        middle = (box(at)[0] + box(at)[2]) / 2
        # PDFium may put an accent anywhere in the rest of its line.
        for base in (at + 1, *range(at - 1, at - _LINE_CHARS, -1)):
            if (
                0 <= base < len(text)
                and text[base].isalpha()
                and box(base)[0] < middle < box(base)[2]
                and "\n" not in text[base:at]
            ):
                letters[base] = letters[base].replace("\u0131", "i") + _ACCENTS[accent[0]]
                letters[at] = ""
                if base < at - 1:
                    _close_gap(letters, text, at, box)
                break
    # Lam and alef are one glyph, whose two letters are reversed with their line.
    for pair in re.finditer("[\u0622\u0623\u0625\u0627]\u0644", text):
        if box(pair.start()) == box(pair.start() + 1):
            letters[pair.start() : pair.end()] = pair[0][::-1]
    for digit in re.finditer(r"(?<=[0-9a-z])[0-9]", text):
        before, own = box(digit.start() - 1), box(digit.start())
        if (
            own[1] > before[1] + (before[3] - before[1]) / 3
            and own[3] > before[3]
            and own[0] >= before[2] - 1
        ):
            letters[digit.start()] = "^" + digit[0]
    for mark in re.finditer(r"[0-9](?=[A-Z][a-z ])", text):
        own, after = box(mark.start()), box(mark.end())
        letters[mark.start()] += " " * (own[1] > after[1] + (after[3] - after[1]) / 3)
    return "".join(letters)


def _close_gap(letters: list[str], text: str, at: int, box: Boxes) -> None:
    """PDFium puts spaces around a stray accent, even within a word."""
    left, right = at - 1 - (text[at - 1] == " "), at + 1 + text.startswith(" ", at + 1)
    if text[left] == "-" and text.startswith("\r\n", right):
        letters[left : right + 2] = [BREAK] + [""] * (right + 1 - left)
    elif right < len(text) and not text[right].isspace():
        # An accent is narrower than the letter below it.
        first = right + (text[right] in _ACCENTS and right + 1 < len(text))
        before, after = box(left), box(first)
        is_apart = after[0] - before[2] > max(before[3] - before[1], after[3] - after[1]) * 0.3
        letters[left + 1 : right] = [" " * is_apart] + [""] * (right - left - 2)


def typed(page: str) -> str:
    page = re.sub(
        r"[\x0b-\x1f](?=[a-z])|(?<=[a-z])[\x0b\x1b]",
        lambda code: _LIGATURES.get(code[0], code[0]),
        page,
    )
    page = re.sub(
        "[\u2f00-\u2fd5\ufb00-\ufdff\ufe70-\ufefc]",
        lambda form: unicodedata.normalize("NFKC", form[0]),
        page,
    )
    page = UNMAPPED.sub("\ufffd", re.sub("\r\n?", "\n", page))
    page = re.sub(f"(?<={_WITHOUT_SPACES})\n(?={_WITHOUT_SPACES})", "", page)
    # In a line from right to left, the space after a Latin word comes out before it.
    page = re.sub("(?<=[A-Za-z])(?=[\u05d0-\u05ea\u0621-\u06d3])", " ", page)
    return unicodedata.normalize("NFC", page).strip()


def unbroken(text: str) -> str:
    """A hyphen at the end of a line stays if the document's other words say that it belongs."""
    broken = re.compile(rf"\b(\w+){BREAK}(\w+)")
    others = broken.sub(" ", text).lower()
    words = Counter(re.findall(r"\w+", others) + re.findall(r"\b(?=(\w+-\w+))", others))

    def mended(found: re.Match[str]) -> str:
        left, right = found.groups()
        joined, hyphened = words[(left + right).lower()], words[f"{left}-{right}".lower()]
        are_words = all(len(part) > 3 and words[part.lower()] for part in (left, right))
        are_words |= len(left) > 5 and words[left.lower()] > 0 and right in _NO_ENDINGS
        is_name = not (left[-1] + right[0]).isalpha() or left[-1].isupper() != right[0].isupper()
        return left + "-" * (hyphened > joined or (not joined and (are_words or is_name))) + right

    return broken.sub(mended, text).replace(BREAK, "")
