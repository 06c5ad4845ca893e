"""What a page of results has besides its hits, and the terms of a text."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, NamedTuple

from . import _show
from ._types import Json

__all__ = ["Analysis", "Facet", "FacetValue", "HitPassage", "Passage", "Token", "Total"]

_VALUES_SHOWN = 10


@dataclass(frozen=True)
class Passage:
    """A part of a text in which words of the query occur; ``text[start:end]`` is a match."""

    text: str
    ranges: list[tuple[int, int]]
    #: Where the passage begins in the field's text.
    start: int = 0
    #: Which text of the field, if that is a list.
    element: int | None = None

    def marked(self, before: str = "**", after: str = "**") -> str:
        """The text with marks around each match. Nothing in it is escaped."""
        parts, at = [], 0
        for start, end in self.ranges:
            parts += [self.text[at:start], before, self.text[start:end], after]
            at = end
        return "".join(parts) + self.text[at:]

    def __repr__(self) -> str:
        return f"Passage({self.marked()!r})"


@dataclass(frozen=True, kw_only=True)
class HitPassage(Passage):
    """A part of a record's text: ``metadata["text"][start:end]``."""

    end: int
    #: Of its beginning, from 1.
    line: int
    #: Of the query's words in it; None unless form feeds end the pages of the text, as in a PDF.
    page: int | None = None
    #: Its similarity to the vector of the query; None if the query has none.
    score: float | None = None
    #: Above these words, if the text is Markdown. It also names a slide or a sheet.
    heading: str | None = None
    #: The header row of the table in whose later rows it begins.
    header: str | None = None

    @property
    def place(self) -> str:
        """Such as ``page 3``, ``line 120`` or a heading."""
        return self.heading or (f"page {self.page}" if self.page else f"line {self.line}")

    def __str__(self) -> str:
        return f"{self.place}: " + "\n".join(filter(None, (self.header, self.text)))

    def __repr__(self) -> str:
        return f"HitPassage({self.place}: {self.marked()!r})"


def passages_of(bodies: list[Json] | None) -> list[HitPassage]:
    """The best passages of a hit."""
    return [
        HitPassage(
            p["text"],
            [(a, b) for a, b in p.get("ranges", ())],
            p["start"],
            end=p["end"],
            line=p["line"],
            page=p.get("page"),
            score=p.get("score"),
            heading=p.get("heading"),
            header=p.get("header"),
        )
        for p in bodies or ()
    ]


def highlights_of(body: Json | None) -> dict[str, list[Passage]]:
    """The passages of a hit, by field."""
    if not body:
        return {}
    return {
        field: [
            Passage(p["text"], [(a, b) for a, b in p["ranges"]], p["start"], p.get("element"))
            for p in passages
        ]
        for field, passages in body.items()
    }


@dataclass(frozen=True)
class FacetValue:
    """A value of a field, and how many records have it."""

    value: Any
    count: int


@dataclass(frozen=True)
class Facet:
    """The most frequent values of a field.

    ``scope`` names the records that were counted: ``matches``, ``candidates`` or ``filter``.
    """

    values: list[FacetValue]
    scope: str
    exact: bool

    @property
    def counts(self) -> dict[Any, int]:
        """The counts by value, the most frequent first. As keys, True is 1 and False is 0."""
        counts: dict[Any, int] = {}
        for entry in self.values:
            counts[entry.value] = counts.get(entry.value, 0) + entry.count
        return counts

    def __str__(self) -> str:
        shown = [f"{_show.short(v.value)} [{v.count:,}]" for v in self.values[:_VALUES_SHOWN]]
        if len(self.values) > _VALUES_SHOWN:
            shown.append(f"... {len(self.values) - _VALUES_SHOWN} more")
        note = self.scope if self.exact else f"{self.scope}, not exact"
        return f"{', '.join(shown) or 'no values'} ({note})"

    def __repr__(self) -> str:
        return f"Facet({self})"


def facets_of(page: Json) -> dict[str, Facet]:
    """The facets of a page, by field."""
    if "facets" not in page:
        return {}
    return {
        field: Facet(
            [FacetValue(v["value"], v["count"]) for v in facet["values"]],
            facet["scope"],
            facet["exact"],
        )
        for field, facet in page["facets"].items()
    }


class Total(NamedTuple):
    """The number of records that a search or a query has found."""

    records: int
    #: ``matches``, or ``candidates`` if a vector takes part.
    scope: str

    def __str__(self) -> str:
        return f"{self.records:,} {self.scope}"


def total_of(page: Json) -> Total | None:
    """The total of a page, if it was asked for."""
    return Total(page["total"]["count"], page["total"]["scope"]) if "total" in page else None


class Token(NamedTuple):
    """A term that the index holds for ``text[start:end]``; ``position`` counts words from 0."""

    term: str
    position: int
    start: int
    end: int


@dataclass(frozen=True)
class Analysis:
    """What a text field makes of a text."""

    language: str
    tokens: list[Token]
    #: What a query with this text ranks by: without stop words, unless nothing else remains.
    query_terms: list[str]

    @classmethod
    def from_json(cls, body: Json) -> Analysis:
        tokens = [Token(t["term"], t["position"], t["start"], t["end"]) for t in body["tokens"]]
        return cls(body["language"], tokens, body["query_terms"])

    @property
    def terms(self) -> list[str]:
        """The terms of the tokens."""
        return [token.term for token in self.tokens]

    def __repr__(self) -> str:
        return _show.fields(
            self,
            language=repr(self.language),
            terms=repr(self.terms),
            query_terms=repr(self.query_terms),
        )
