"""A search for several queries: its requests, and its result. No I/O here."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import repeat
from typing import overload
from urllib.parse import quote

from . import _show, _values
from ._call import Answer, Call
from ._queries import Queries
from ._types import Json
from ._vectors import read_vectors
from ._warn import warn
from .errors import InvalidValueError, VecraftError
from .models import ConsistencyInfo, ResponseWarning, SearchInfo, SearchResponse, SearchResult
from .options import SearchOptions, fields_of
from .pages import Facet, Total, facets_of, highlights_of, passages_of, total_of

#: Of one request: its queries, their hits by the server's default limit, and its body.
PART_QUERIES = 2_000
PART_HITS = 100_000
PART_BYTES = 16 << 20
#: A search that scans can take a thousand times as long, so its first request is a small one.
FIRST_SCANS = 64
#: Later requests are sized to take at most this long in the server, far below its deadline.
PART_MICROS = 5_000_000

_FRESHNESS = ("consistency_level", "max_staleness_ms", "min_required_offset")
_SLOW = frozenset({"exact", "filters", "facets", "order_by", "group_by", "total"})
_ROW = re.compile(r"^(vectors|texts)\[(\d+)\]")
_SINGLE = re.compile(r"^(vector|text)\b")
_QUERIES_SHOWN = 10
_HITS_SHOWN = 3


@dataclass(frozen=True)
class SearchManyResponse(Sequence[list[SearchResult]]):
    """The hits of each query, nearest first: a sequence in the order of the queries."""

    results: list[list[SearchResult]]
    #: None if there was no query, so that nothing was sent.
    consistency_info: ConsistencyInfo | None
    #: Of all queries together.
    search_info: SearchInfo
    session_token: str | None = None
    warnings: list[ResponseWarning] = field(default_factory=list)
    #: Those of each query, if facets were asked for.
    facets: list[dict[str, Facet]] = field(default_factory=list)
    #: That of each query, with ``total=True``.
    totals: list[Total] = field(default_factory=list)
    #: For each query, the words that were taken for typos, with their corrections.
    corrections: list[dict[str, str]] = field(default_factory=list)

    def __len__(self) -> int:
        return len(self.results)

    def __iter__(self) -> Iterator[list[SearchResult]]:
        return iter(self.results)

    @overload
    def __getitem__(self, index: int) -> list[SearchResult]: ...

    @overload
    def __getitem__(self, index: slice) -> list[list[SearchResult]]: ...

    def __getitem__(self, index: int | slice) -> list[SearchResult] | list[list[SearchResult]]:
        return self.results[index]

    def __repr__(self) -> str:
        info = self.consistency_info
        if info is None:
            return "0 queries"
        hits = sum(map(len, self.results))
        lines = [
            f"{len(self):,} {'query' if len(self) == 1 else 'queries'},"
            f" {hits:,} {'result' if hits == 1 else 'results'}, {info.level_achieved.value},"
            f" {info.staleness_ms} ms old, found in {self.search_info.took_us / 1000:.1f} ms",
            *(f"  {row}: {_line(hits)}" for row, hits in enumerate(self[:_QUERIES_SHOWN])),
        ]
        if len(self) > _QUERIES_SHOWN:
            lines.append(f"  ... {len(self) - _QUERIES_SHOWN:,} more")
        return "\n".join(lines + [f"  warning: {w.message}" for w in self.warnings])


def _line(hits: list[SearchResult]) -> str:
    shown = [f"{_show.line(hit.id)} {hit.score:.4f}" for hit in hits[:_HITS_SHOWN]]
    if len(hits) > _HITS_SHOWN:
        shown.append(f"... {len(hits) - _HITS_SHOWN} more")
    return ", ".join(shown) or "none"


def _hits(row: Json) -> list[SearchResult]:
    ids = row["ids"]
    return list(
        map(
            SearchResult,
            ids,
            row["scores"],
            row["distances"],
            map(int, row["versions"]),
            row.get("metadata") or [{} for _ in ids],
            row.get("vectors") or repeat(None),
            map(read_vectors, row["named_vectors"]) if "named_vectors" in row else repeat(None),
            row.get("source_scores") or repeat(None),
            map(highlights_of, row["highlights"]) if "highlights" in row else repeat(None),
            row.get("groups") or repeat(None),
            row.get("order_values") or repeat(None),
            map(passages_of, row["passages"]) if "passages" in row else repeat(None),
            strict=False,
        )
    )


def _of_batch(answer: Answer, queries: int) -> SearchManyResponse:
    body = answer.body
    if len(body["results"]) != queries:
        raise ValueError("the answer has another number of queries")
    return SearchManyResponse(
        [_hits(row) for row in body["results"]],
        ConsistencyInfo.from_json(body["consistency_info"]),
        SearchInfo.from_json(body["search_info"]),
        answer.token,
        ResponseWarning.list_of(body),
        [facets_of(row) for row in body["results"] if "facets" in row],
        [total for row in body["results"] if (total := total_of(row))],
        [row.get("corrections", {}) for row in body["results"]],
    )


def _of_single(answer: Answer) -> SearchManyResponse:
    one = SearchResponse.from_json(answer.body, answer.token)
    return SearchManyResponse(
        [one.results],
        one.consistency_info,
        one.search_info,
        one.session_token,
        one.warnings,
        [one.facets] if one.facets else [],
        [one.total] if one.total else [],
        [one.corrections],
    )


class SearchMany:
    """The requests of one search, one after the other. Used once.

    The first request decides the timestamp, and the others read as of it. A request that is over a
    limit of the server is halved. A server without batches gets a request for each query, as does
    each sparse vector and multivector.
    """

    def __init__(
        self, queries: Queries, k: int, collection: str | None, options: SearchOptions
    ) -> None:
        name = "default" if collection is None else _values.collection_name(collection)
        self._path = f"/v1/collections/{quote(name, safe='')}/search"
        self._queries = queries
        self._fields = fields_of(SearchOptions, options, "search_many")
        self._fields["k"] = _values.whole(k, "k")
        self._parts: list[SearchManyResponse] = []
        self._done = 0
        self._as_of: int | None = None
        self._batches = queries.are_dense
        self._most = max(1, min(PART_QUERIES, PART_HITS // max(1, self._fields["k"])))
        if not self._batches:
            self._most = 1
        scans = not _SLOW.isdisjoint(self._fields)
        self._size = min(self._most, FIRST_SCANS) if scans else self._most
        if "rerank" in self._fields:
            # A cross-encoder can take seconds for one query.
            self._size = 1

    def next_call(self) -> Call[SearchManyResponse] | None:
        """None once all queries are answered."""
        if self._done == self._queries.count:
            return None
        fields = dict(self._fields)
        if self._as_of is not None:
            fields = {name: value for name, value in fields.items() if name not in _FRESHNESS}
            fields["as_of"] = str(self._as_of)
        # The level is a header, which a session fills in.
        level = fields.pop("consistency_level", None)
        rows = self._rows()
        if self._batches:
            queries = [b'{"%b":[' % self._queries.field.encode(), b",".join(rows), b"],"]
        elif self._queries.field == "texts":
            queries = [b'{"text":', rows[0], b","]
        elif not self._queries.are_dense:
            queries = [b'{"vector":', rows[0], b","]
        else:
            queries = [b'{"vector":', _values.unpacked_json(rows[0]), b","]
        return Call(
            "POST",
            self._path + "/batch" if self._batches else self._path,
            (lambda answer: _of_batch(answer, len(rows))) if self._batches else _of_single,
            body=b"".join([*queries, _values.encode(fields)[1:]]),
            level=level,
            is_read="as_of" not in fields,
            sees_writes="as_of" not in fields,
            on_warning=self._warn,
        )

    def _warn(self, warning: Json) -> None:
        """Later parts repeat the warnings about the options, and add those about their queries."""
        message = str(warning.get("message", ""))
        if all(known.message != message for part in self._parts for known in part.warnings):
            warn(message)

    def _rows(self) -> list[bytes]:
        rows = self._queries.encoded(self._done, self._done + self._size)
        while len(rows) > 1 and sum(map(len, rows)) > PART_BYTES:
            self._most = len(rows) // 2
            del rows[self._most :]
        self._size = len(rows)
        return rows

    def add(self, part: SearchManyResponse) -> None:
        """Takes the answer to the last call."""
        self._parts.append(part)
        self._done += len(part)
        if self._as_of is None and part.consistency_info:
            self._as_of = part.consistency_info.as_of
        in_time = len(part) * PART_MICROS // max(1, part.search_info.took_us)
        self._size = max(1, min(self._most, in_time))

    def recovers(self, error: VecraftError) -> bool:
        """Whether the next call avoids the error of the last; if not, its field gets the row."""
        too_large = error.code == "body_too_large" or (
            error.code == "limit_exceeded" and error.field == self._queries.field
        )
        if too_large and self._size > 1:
            self._most = self._size = (self._size + 1) // 2
        elif error.code == "not_found" and self._batches:
            self._batches = False
            self._most = self._size = 1
        elif error.code == "snapshot_expired" and self._as_of and "as_of" not in self._fields:
            self._as_of = None
            warn(
                "the search has taken longer than the collection's time-travel window: the queries"
                f" from row {self._done} on see a later state than those before"
            )
        else:
            if error.field and not isinstance(error, InvalidValueError):
                error.field = self._located(error.field)
            return False
        return True

    def _located(self, name: str) -> str:
        if self._batches:
            return _ROW.sub(lambda m: f"{m[1]}[{int(m[2]) + self._done}]", name)
        return _SINGLE.sub(f"{self._queries.field}[{self._done}]", name)

    def result(self) -> SearchManyResponse:
        """All answers as one."""
        parts = self._parts
        if len(parts) == 1:
            return parts[0]
        searches = [part.search_info for part in parts]
        strategies = {name for search in searches for name in search.strategy.split("+")}
        reads = [part.consistency_info for part in parts if part.consistency_info]
        answered = min((read.shards_answered for read in reads), default=0)
        return SearchManyResponse(
            [hits for part in parts for hits in part],
            replace(reads[0], shards_answered=answered) if reads else None,
            SearchInfo(
                exact=all(search.exact for search in searches),
                strategy="+".join(sorted(strategies)),
                visited=sum(search.visited for search in searches),
                took_us=sum(search.took_us for search in searches),
            ),
            parts[0].session_token if parts else None,
            list(dict.fromkeys(warning for part in parts for warning in part.warnings)),
            [facets for part in parts for facets in part.facets],
            [total for part in parts for total in part.totals],
            [words for part in parts for words in part.corrections],
        )
