"""Shows the number of a cell as its format in a workbook says."""

from __future__ import annotations

import re
from datetime import timedelta
from decimal import ROUND_HALF_UP, Decimal, localcontext

_TOKEN = re.compile(r'"[^"]*"|\[[^]]*]|[\\_*].|[#0?][#0?,]*(?:\.[#0?]*,*)?|(?i:general)|.')
_SECONDS = {"h": 3600, "m": 60, "s": 1}


def number(value: Decimal, pattern: str) -> str:
    """A pattern with fractions, exponents, scales or conditions gives the stored number."""
    sections: list[list[str]] = [[]]
    for token in _TOKEN.findall(pattern):
        if token == ";":
            sections.append([])
        else:
            sections[-1].append(token)
    own = 1 if value < 0 else 2 if value == 0 else 0
    tokens = sections[own] if own < len(sections) else sections[0]
    digits = [token for token in tokens if token[0] in "#0?"]
    is_grouped = len(digits) > 1 and not re.search("[.,?]", "".join(digits))
    if (
        not (len(digits) == 1 or is_grouped)
        or digits[0].endswith(",")
        or {"/", "E", "e"} & set(tokens)
        or ("." in tokens and not is_grouped)
        or re.search(r"\[[<>=]", pattern)
    ):
        return f"{value:f}"
    pieces = _pieces(abs(value) * 100 ** tokens.count("%"), digits)
    shown = "".join(pieces.pop(0) if one[0] in "#0?" else _literal(one) for one in tokens).strip()
    # A section for negative numbers has its own sign, unless that is only a colour.
    has_sign = own == 1 < len(sections) and _literals(tokens) != _literals(sections[0])
    return "-" * (value < 0 and not has_sign) + shown


def _pieces(value: Decimal, digits: list[str]) -> list[str]:
    """The text of each group of placeholders. The first takes the digits that are left over."""
    whole, _, decimals = "".join(digits).partition(".")
    with localcontext() as context:
        context.rounding = ROUND_HALF_UP
        before, _, after = format(value, f"{',' * (',' in whole)}.{len(decimals)}f").partition(".")
    before = before.zfill(len(whole.replace(",", "").lstrip("#?")))
    text = f"{before}.{after.rstrip('0').ljust(decimals.count('0'), '0')}".rstrip(".")
    pieces: list[str] = []
    for group in digits[:0:-1]:
        text, pieces = text[: -len(group)], [text[-len(group) :], *pieces]
    return [text, *pieces]


def _literals(tokens: list[str]) -> str:
    return "".join(_literal(token) for token in tokens if token[0] not in "#0?").strip()


def _literal(token: str) -> str:
    if token.startswith("[$"):
        return token[2:-1].partition("-")[0]
    return "" if token[0] in "[_*" else token.strip('"\\')


def duration(time: timedelta, pattern: str) -> str:
    """Its first unit has no upper bound, so a day and a half is 36:00."""
    units = re.findall(r"([hms])\1*", re.sub(r'"[^"]*"|\[[^]hms][^]]*]|;.*', "", pattern.lower()))
    left = round(abs(time.total_seconds()))
    parts: list[str] = []
    for unit in units or "hms":
        count, left = divmod(left, _SECONDS[unit])
        parts.append(f"{count:02}" if parts else str(count))
    return "-" * (time < timedelta()) + ":".join(parts)
