"""The numbers of Word's clauses and headings. A file stores only the rules that make them."""

from __future__ import annotations

import re
from xml.etree.ElementTree import Element

from .document import numeral
from .package import value

_KINDS = {"lowerLetter": "a", "upperLetter": "A", "lowerRoman": "i", "upperRoman": "I"}


class Numbering:
    def __init__(self, rules: Element) -> None:
        self._lists = {one.get("numId"): one for one in rules.findall("num")}
        self._shared = {one.get("abstractNumId"): one for one in rules.findall("abstractNum")}
        self._by_style = {value(one, "styleLink"): one for one in self._shared.values()}
        #: By level. Lists that share their rules continue each other.
        self._counts: dict[Element, dict[int, int]] = {}
        self._begun: set[tuple[str | None, int]] = set()

    def next(self, list_id: str | None, level: int) -> str:
        """The label of the next paragraph of a list."""
        own = self._lists.get(list_id)
        shared = None if own is None else self._shared.get(value(own, "abstractNumId"))
        if own is None or shared is None:
            return ""
        shared = self._by_style.get(value(shared, "numStyleLink") or "", shared)
        levels = {int(one.get("ilvl", 0)): one for one in [*shared.iter("lvl"), *own.iter("lvl")]}

        def rule(at: int, name: str) -> str | None:
            return value(levels[at], name) if at in levels else None

        counts = self._counts.setdefault(shared, {})
        restart = value(own, f"lvlOverride[@ilvl='{level}']/startOverride")
        if level not in counts or (restart and (list_id, level) not in self._begun):
            counts[level] = int(restart or rule(level, "start") or 0)
        else:
            counts[level] += 1
        self._begun.add((list_id, level))
        for deeper in [at for at in counts if at > level and rule(at, "lvlRestart") != "0"]:
            del counts[deeper]

        def number(mark: re.Match[str]) -> str:
            at = int(mark[1]) - 1
            count = counts.setdefault(at, int(rule(at, "start") or 0))
            kind = rule(at, "numFmt") or ""
            if kind in ("none", "decimalZero"):
                return "" if kind == "none" else f"{count:02}"
            return numeral(count, _KINDS.get(kind, "1") if rule(level, "isLgl") is None else "1")

        if rule(level, "numFmt") == "bullet":
            return "*"
        return re.sub(r"%([1-9])", number, rule(level, "lvlText") or "")
