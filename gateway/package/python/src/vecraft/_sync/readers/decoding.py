"""Turns the bytes of a text file into its text."""

from __future__ import annotations

import codecs
import re

# The mark of UTF-32 begins with that of UTF-16.
_MARKS = {
    codecs.BOM_UTF32_LE: "utf-32",
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
    codecs.BOM_UTF8: "utf-8-sig",
}
#: The beginning by which a file is judged.
HEAD_BYTES = 8_192
_CONTROL = re.compile("[\x00-\x06\x10-\x19]")
#: Western languages have single accented letters; other scripts have whole words above ASCII.
_OTHER_SCRIPT = re.compile(rb"([\x81-\xff])(?!\1)[\x81-\xff]{4}")
_LATIN_PAGES = ("cp1252", "cp1250", "cp1254", "cp1257")
#: The letters beyond ASCII of the languages that are written in these.
_ALPHABETS = (
    *("äöüßé", "àâæçéèêëîïôœùûüÿ", "áéíóúüñ", "áâãàçéêíóôõúü", "àèéìíòóùúçï", "åäöæøéšž"),
    *("áðéíóúýþæö", "áčďéěíňóřšťúůýžäľô", "ąćęłńóśźż", "áéíóöőúüű", "čćđšž", "ăâîşţ"),
    *("çğıöşüâîû", "ąčęėįšųūž", "āčēģīķļņšūž", "äöõüšž"),
)
_LETTERS = re.compile(
    r"[^\W\d\x00-\x7f\xb2\xb3\xb9\xbc-\xbe]|[\xb3\xb9\xbe\xbf](?<=[a-z].)(?=[a-z])"
)
#: Mail programs name a character set, and use a larger one.
LARGER = {
    "iso-8859-1": "cp1252",
    "gb2312": "gb18030",
    "ks_c_5601-1987": "cp949",
    "shift_jis": "cp932",
}
_MIXED = re.compile("[a-z]{2}[\u0370-\u06ff]|[\u0370-\u06ff][a-z]{2}")
_ACCENTS_ONLY = re.compile("[\xc0-\u017f]{5}")


def _unicode_form(head: bytes) -> str | None:
    """By the byte order mark, or by the zeros that Latin letters have in UTF-16."""
    if marked := next((name for mark, name in _MARKS.items() if head.startswith(mark)), None):
        return marked
    even, odd = head[::2].count(0), head[1::2].count(0)
    if abs(even - odd) > len(head) / 4:
        return "utf-16-be" if even > odd else "utf-16-le"
    return None


def is_text(head: bytes, encoding: str | None) -> bool:
    """Whether a file with this beginning is text in any encoding."""
    forms = {_unicode_form(head) or "latin-1", encoding or "latin-1"}
    texts = (head.decode(form, errors="replace") for form in forms)
    return any(len(_CONTROL.findall(text)) <= len(text) / 100 for text in texts)


def decoded(content: bytes, encoding: str | None) -> tuple[str, str | None]:
    """The text with line feeds as its line ends, and a warning if its encoding is a guess.

    Raises:
        ValueError: if it is neither Unicode nor in ``encoding``, and no guess is likely.
    """
    form = _unicode_form(content[:HEAD_BYTES])
    if encoding and not form and 0 in content and 0 in "a".encode(encoding):
        # UTF-16 without a mark may be valid UTF-8 too.
        form = encoding
    warning = None
    try:
        text = content.decode(form or "utf-8")
    except UnicodeDecodeError:
        if form:
            raise
        text, warning = _named(content, encoding) if encoding else _guessed(content)
    # DOS ends a file with this character.
    return re.sub(r"\r{1,2}\n|\r", "\n", text).removesuffix("\x1a"), warning


def declared(data: bytes, charset: str, encoding: str | None, warnings: list[str]) -> str:
    """Decodes a part of a file that names its character set, which may be wrong or unknown."""
    try:
        return data.decode(LARGER.get(charset.lower(), charset)).replace("\r\n", "\n")
    except LookupError, UnicodeError:
        text, warning = decoded(data, encoding)
        warnings += [warning] if warning else []
        return text


def _guessed(content: bytes) -> tuple[str, str]:
    text = content.decode(errors="replace")
    damaged = text.count("\ufffd")
    if len(text) - len(text.encode("ascii", errors="ignore")) > 4 * damaged:
        return text, f"it is UTF-8 with {damaged:,} damaged characters"
    page = _latin_page(content) or "cp1252"
    text = content.decode(page, errors="replace")
    if "\ufffd" in text or _OTHER_SCRIPT.search(content):
        raise ValueError("it is not UTF-8; name its encoding, such as cp1251 or cp932")
    return text, f"it is not UTF-8, and was read as {page}; name the encoding if that is wrong"


def _named(content: bytes, encoding: str) -> tuple[str, str | None]:
    """One encoding is named for a whole folder, whose files may have several."""
    text = content.decode(encoding)
    is_odd = not _is_of_one_language(text) and (
        _MIXED.search(text)
        or _ACCENTS_ONLY.search(text)
        or (_is_latin(text) and _latin_page(content))
    )
    return (
        text,
        f"it was read as {encoding}, and seems to have another encoding" if is_odd else None,
    )


def _latin_page(content: bytes) -> str | None:
    """The first code page in which all letters are of one language."""
    texts = ((page, content.decode(page, errors="replace")) for page in _LATIN_PAGES)
    fitting = (page for page, text in texts if "\ufffd" not in text and _is_of_one_language(text))
    return next(fitting, None)


def _is_latin(text: str) -> bool:
    return all(letter < "\u0250" for letter in set(text) if letter.isalpha())


def _is_of_one_language(text: str) -> bool:
    # A wrong code page also turns letters into signs, such as the superscript 3.
    letters = set("".join(_LETTERS.findall(text)).lower()) - set("\xaa\xb5\xba\u0307i")
    return any(letters <= set(alphabet) for alphabet in _ALPHABETS)
