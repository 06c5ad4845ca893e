"""Answers that read well in a notebook, and become tables of other libraries on request."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import islice
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, TypeVar

from vecraft_client import (
    Facet,
    HitPassage,
    Record,
    SearchManyResponse,
    SearchResponse,
    SearchResult,
)
from vecraft_client._lazy import Module

if TYPE_CHECKING:
    import html

    import pandas
    import polars
    import pyarrow

    from . import _frames
else:
    html = Module("html")
    _frames = Module("vecraft._frames")

T = TypeVar("T", Record, SearchResult)

_ROWS_SHOWN = 20
_CHARS_SHOWN = 200
_NUMBERS_SHOWN = 3
_PAGE = 500


@dataclass(frozen=True, kw_only=True)
class RecordPassage(HitPassage):
    """A passage with the record that it is a part of."""

    id: str
    #: That of the record, without the whole text.
    metadata: dict[str, Any]

    def __str__(self) -> str:
        return f"{self.id}, {self.place}: {self.text}"

    def __repr__(self) -> str:
        return f"RecordPassage({self.id}, {self.place}: {self.marked()!r})"


class _Rows(list[T]):
    """A list that can be a table: a row for each item, a column for each field of the metadata."""

    _fields: tuple[str, ...] = ("id",)

    def to_pandas(self) -> pandas.DataFrame:
        """The rows as a DataFrame."""
        return _frames.to_pandas(self._columns())

    def to_arrow(self) -> pyarrow.Table:
        """The rows as an Arrow table. A column with values of several types has them as JSON."""
        return _frames.to_arrow(self._columns(), self._dimension())

    def to_polars(self) -> polars.DataFrame:
        """The rows as a DataFrame of Polars. Values of several types in a column are JSON."""
        return _frames.to_polars(self._columns(), self._dimension())

    def _dimension(self) -> int | None:
        return next((len(item.vector) for item in self if item.vector is not None), None)

    def _columns(self, **first: list[Any]) -> dict[str, list[Any]]:
        names = (*self._fields, "vector") if self._dimension() else self._fields
        columns = first | {name: [getattr(item, name) for item in self] for name in names}
        named = [getattr(item, "vectors", None) or {} for item in self]
        for name in dict.fromkeys(name for vectors in named for name in vectors):
            columns[f"vectors.{name}"] = [vectors.get(name) for vectors in named]
        columns |= self._more_columns()
        own = tuple(columns)
        fields = dict.fromkeys(field for item in self for field in item.metadata)
        for field in fields:
            name = field
            while name in own or (name != field and name in fields):
                name = f"metadata.{name}"
            columns[name] = [item.metadata.get(field) for item in self]
        return columns

    def _more_columns(self) -> dict[str, list[Any]]:
        return {}

    def _repr_html_(self) -> str:
        shown = type(self)(self[:_ROWS_SHOWN])
        return _table(shown._columns(), len(self) - len(shown))


class Records(_Rows[Record]):
    """Records: a list, and a table on request."""


class Hits(_Rows[SearchResult]):
    """What a search found, the best first: a list, and a table on request."""

    _fields = ("id", "score")

    #: How fresh the answer is, how it was found, and warnings.
    response: SearchResponse | None = None
    #: The counts of values, by field.
    facets: Mapping[str, Facet] = MappingProxyType({})
    #: Of a query for records by id: the ``from_id`` of the next page, if there is one.
    next_id: str | None = None
    #: With ``total=True``: how many records were found. ``response.total`` has their scope.
    total: int | None = None
    #: The words that were taken for typos, each with its correction.
    corrections: Mapping[str, str] = MappingProxyType({})

    @classmethod
    def of(cls, response: SearchResponse) -> Hits:
        """The results of a response."""
        hits = cls(response.results)
        hits.response = response
        hits.facets = response.facets
        hits.corrections = response.corrections
        hits.next_id = response.next_id
        hits.total = response.total.records if response.total else None
        return hits

    def _more_columns(self) -> dict[str, list[Any]]:
        """The scores of several sources, the group, and the passages as one marked text."""
        columns: dict[str, list[Any]] = {}
        sources = dict.fromkeys(name for hit in self for name in hit.scores)
        for name in sources if len(sources) > 1 else ():
            columns[f"scores.{name}"] = [hit.scores.get(name) for hit in self]
        if any(hit.group is not None for hit in self):
            columns["group"] = [hit.group for hit in self]
        if any(hit._excerpts() for hit in self):
            columns["passages"] = [" ... ".join(map(str, hit.passages)) or None for hit in self]
        for name in dict.fromkeys(name for hit in self for name in hit.highlights):
            columns[f"highlights.{name}"] = [
                " ... ".join(p.marked() for p in hit.highlights.get(name, ())) or None
                for hit in self
            ]
        return columns

    def _repr_html_(self) -> str:
        lines = [html.escape(f"{name}: {facet}") for name, facet in self.facets.items()]
        lines += [html.escape(f"corrected: {a} -> {b}") for a, b in self.corrections.items()]
        return super()._repr_html_() + "".join(f"<p>{line}</p>" for line in lines)

    def __repr__(self) -> str:
        return repr(self.response) if self.response else super().__repr__()


class HitLists(list[Hits]):
    """The hits of each query: a list of lists, and one table on request.

    The column ``query`` of the table has the position of a hit's query, from 0.
    """

    #: How fresh the answer is, how it was found, and warnings.
    response: SearchManyResponse | None = None

    @classmethod
    def of(cls, response: SearchManyResponse) -> HitLists:
        """The results of a response."""
        lists = cls(map(Hits, response))
        lists.response = response
        for hits, facets in zip(lists, response.facets, strict=False):
            hits.facets = facets
        for hits, total in zip(lists, response.totals, strict=False):
            hits.total = total.records
        for hits, words in zip(lists, response.corrections, strict=False):
            hits.corrections = words
        return lists

    def to_pandas(self) -> pandas.DataFrame:
        """All hits as a DataFrame."""
        return _frames.to_pandas(self._flat()[0])

    def to_arrow(self) -> pyarrow.Table:
        """All hits as an Arrow table. A column with values of several types has them as JSON."""
        return _frames.to_arrow(*self._flat())

    def to_polars(self) -> polars.DataFrame:
        """All hits as a DataFrame of Polars. Values of several types in a column are JSON."""
        return _frames.to_polars(*self._flat())

    def _flat(self, limit: int | None = None) -> tuple[dict[str, list[Any]], int | None]:
        """The columns of the first hits, and the dimension of their vectors."""
        found = list(islice(((row, hit) for row, hits in enumerate(self) for hit in hits), limit))
        flat = Hits(hit for _, hit in found)
        return flat._columns(query=[row for row, _ in found]), flat._dimension()

    def __repr__(self) -> str:
        return super().__repr__() if self.response is None else repr(self.response)

    def _repr_html_(self) -> str:
        return _table(self._flat(_ROWS_SHOWN)[0], max(0, sum(map(len, self)) - _ROWS_SHOWN))


class Scroll(Iterable[Record]):
    """All records of one instant. They are read each time that it is iterated over."""

    def __init__(self, read: Callable[[int], Iterator[Record]]) -> None:
        self._read = read

    def __iter__(self) -> Iterator[Record]:
        return self._read(_PAGE)

    def to_pandas(self) -> pandas.DataFrame:
        """All records as a DataFrame."""
        return Records(self).to_pandas()

    def to_arrow(self) -> pyarrow.Table:
        """All records as an Arrow table. A column with values of several types has them as JSON."""
        return Records(self).to_arrow()

    def to_polars(self) -> polars.DataFrame:
        """All records as a DataFrame of Polars. Values of several types in a column are JSON."""
        return Records(self).to_polars()

    def _repr_html_(self) -> str:
        first = Records(islice(self._read(_ROWS_SHOWN), _ROWS_SHOWN))
        return _table(first._columns(), None if len(first) == _ROWS_SHOWN else 0)


def _table(columns: dict[str, list[Any]], more: int | None) -> str:
    """An HTML table. What users wrote is text in it, never markup."""
    cells = [map(_cell, values) for values in columns.values()]
    rows = "".join(f"<tr>{''.join(row)}</tr>" for row in zip(*cells, strict=True))
    head = "".join(f"<th>{html.escape(name)}</th>" for name in columns)
    rest = "" if more == 0 else f"<p>{'...' if more is None else f'{more:,} more'}</p>"
    return (
        f'<table class="dataframe"><thead><tr>{head}</tr></thead>'
        f"<tbody>{rows}</tbody></table>{rest}"
    )


def _cell(value: Any) -> str:
    if value is None:
        text = ""
    elif isinstance(value, float):
        text = f"{value:.4g}"
    elif (
        isinstance(value, list)
        and len(value) > _NUMBERS_SHOWN
        and all(isinstance(number, float) for number in value[:_NUMBERS_SHOWN])
    ):
        first = ", ".join(f"{number:.4g}" for number in value[:_NUMBERS_SHOWN])
        text = f"[{first}, ... {len(value)} numbers]"
    else:
        text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
    if len(text) > _CHARS_SHOWN:
        text = text[:_CHARS_SHOWN] + "..."
    return f'<td style="text-align: left">{html.escape(text)}</td>'
