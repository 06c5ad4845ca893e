"""What calls take and give back. Stamps (versions, moments) are integers here, text on the wire."""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import dataclass, field
from enum import Enum
from typing import Any, cast

from . import _show, _values
from ._types import Filter, Json, Moment, NamedVectors, RecordId, SupportsToList, Vector
from ._vectors import read_vectors
from ._writes import Delete, Patch, Upsert, plain_vector
from .pages import (
    Facet,
    HitPassage,
    Passage,
    Total,
    facets_of,
    highlights_of,
    passages_of,
    total_of,
)

__all__ = [
    "ApiKey",
    "BatchResult",
    "Collection",
    "ConsistencyInfo",
    "ConsistencyLevel",
    "Delete",
    "DeleteResult",
    "Filter",
    "ItemResult",
    "Json",
    "Moment",
    "NamedVectors",
    "Patch",
    "Record",
    "RecordId",
    "ResponseWarning",
    "SearchInfo",
    "SearchResponse",
    "SearchResult",
    "SupportsToList",
    "TransactionResult",
    "Upsert",
    "Vector",
    "VersionEntry",
    "WriteResult",
    "moment",
    "plain_vector",
]

#: Hits that the text of an answer lists.
_ROWS = 20
#: The fields that a hit has by default, in a plain search and in others.
_OF_PLAIN_HIT = ["id", "score", "distance", "version", "metadata"]
_OF_SCORED_HIT = ["id", "score", "distance", "scores", "version", "metadata"]


# A StrEnum would print differently in released programs.
class ConsistencyLevel(str, Enum):  # noqa: UP042
    """How fresh a read must be."""

    #: No waiting; the answer says how stale it is.
    EVENTUAL = "eventual"
    #: Nothing older than ``max_staleness_ms`` is missing.
    BOUNDED_STALENESS = "bounded"
    #: Sees what the session wrote and read before.
    READ_YOUR_WRITES = "read_your_writes"
    #: Sees every write that was acknowledged before the read began.
    STRONG = "strong"


def level_of(value: ConsistencyLevel | str | None) -> ConsistencyLevel | None:
    """A level, also by its name: ``strong``."""
    if value is None or isinstance(value, ConsistencyLevel):
        return value
    for level in ConsistencyLevel:
        if isinstance(value, str) and value.lower() in (level.value, level.name.lower()):
            return level
    names = ", ".join(level.value for level in ConsistencyLevel)
    raise _values.refused(
        f"{_values.shown(value)} is not one of the levels {names}", "consistency_level"
    )


class _UnknownLevel(str):
    """A level of a newer server. It is no member, so that a loop over the levels can send each."""

    name = "UNKNOWN"

    @property
    def value(self) -> str:
        return str(self)


_LEVELS = {level.value: level for level in ConsistencyLevel}


def _reported_level(text: str) -> ConsistencyLevel:
    return _LEVELS.get(text) or cast(ConsistencyLevel, _UnknownLevel(text))


def _made[T](kind: type[T], fields: Json) -> T:
    """A frozen dataclass with these fields, in a third of the time that its constructor takes."""
    made = object.__new__(kind)
    object.__setattr__(made, "__dict__", fields)
    return made


def _stamp(value: str | int | None) -> int:
    return 0 if value is None else int(value)


@dataclass(frozen=True)
class ConsistencyInfo:
    """How fresh an answer is."""

    level_requested: ConsistencyLevel
    level_achieved: ConsistencyLevel
    staleness_ms: int
    max_allowed_staleness_ms: int | None
    index_version: int
    cache_hit: bool
    sync_performed: bool
    as_of: int
    shards_answered: int
    shards_total: int

    @classmethod
    def from_json(cls, body: Json) -> ConsistencyInfo:
        allowed = body.get("max_allowed_staleness_ms")
        return _made(
            cls,
            {
                "level_requested": _reported_level(body.get("level_requested", "eventual")),
                "level_achieved": _reported_level(body.get("level_achieved", "eventual")),
                "staleness_ms": int(body.get("staleness_ms", 0)),
                "max_allowed_staleness_ms": None if allowed is None else int(allowed),
                "index_version": int(body.get("index_version", 0)),
                "cache_hit": bool(body.get("cache_hit", False)),
                "sync_performed": bool(body.get("sync_performed", False)),
                "as_of": _stamp(body.get("as_of")),
                "shards_answered": int(body.get("shards_answered", 0)),
                "shards_total": int(body.get("shards_total", 0)),
            },
        )


@dataclass(frozen=True)
class SearchInfo:
    """How an answer was found."""

    exact: bool
    strategy: str
    visited: int
    took_us: int

    @classmethod
    def from_json(cls, body: Json) -> SearchInfo:
        return _made(
            cls,
            {
                "exact": bool(body.get("exact", False)),
                "strategy": str(body.get("strategy", "")),
                "visited": int(body.get("visited", 0)),
                "took_us": int(body.get("took_us", 0)),
            },
        )


@dataclass(frozen=True)
class ResponseWarning:
    """Why an answer is probably not what was meant.

    ``code`` is stable, ``field`` is the part of the request that it is about, ``message`` is for
    people.
    """

    code: str
    field: str
    message: str

    @classmethod
    def list_of(cls, body: Json) -> list[ResponseWarning]:
        """The warnings of an answer."""
        if "warnings" not in body:
            return []
        return [
            cls(str(w.get("code", "")), str(w.get("field", "")), str(w.get("message", "")))
            for w in body["warnings"] or []
        ]


@dataclass(frozen=True, init=False)
class SearchResult:
    """One hit. A larger score is better; it is NaN in a query that ranks nothing."""

    id: str
    score: float
    #: To the vector of a search; None if the search or the record has none, and in a query.
    distance: float | None
    version: int
    metadata: Json
    vector: list[float] | None = None
    #: The named vectors, if vectors are included.
    vectors: Json = field(default_factory=dict)
    #: The score in each source that found it; empty in a plain search by vector.
    scores: dict[str, float] = field(default_factory=dict)
    #: The passages in which the words occur, by field.
    highlights: dict[str, list[Passage]] = field(default_factory=dict)
    #: Its value of the field of ``group_by``.
    group: Any = None
    #: Its number in an order with ``each_value``; a time is its microseconds since 1970.
    order_value: float | None = None
    #: The best parts of its text, the best first, in a collection with passages.
    passages: list[HitPassage] = field(default_factory=list)

    def __init__(
        self,
        id: str,
        score: float,
        distance: float | None,
        version: int,
        metadata: Json,
        vector: list[float] | None = None,
        vectors: Json | None = None,
        scores: dict[str, float] | None = None,
        highlights: dict[str, list[Passage]] | None = None,
        group: Any = None,
        order_value: float | None = None,
        passages: list[HitPassage] | None = None,
    ) -> None:
        # The constructor of a frozen dataclass takes twice as long, and answers have many hits.
        fields = self.__dict__
        fields["id"] = id
        fields["score"] = score
        fields["distance"] = distance
        fields["version"] = version
        fields["metadata"] = metadata
        fields["vector"] = vector
        if vectors:
            fields["vectors"] = vectors
        if scores:
            fields["scores"] = scores
        if highlights:
            fields["highlights"] = highlights
        if group is not None:
            fields["group"] = group
        if order_value is not None:
            fields["order_value"] = order_value
        if passages:
            fields["passages"] = passages

    @classmethod
    def from_json(cls, body: Json) -> SearchResult:
        return cls(
            body["id"],
            float(body.get("score", math.nan)),
            body.get("distance"),
            int(body.get("version") or 0),
            body.get("metadata") or {},
            body.get("vector"),
            read_vectors(body["vectors"]) if "vectors" in body else None,
            body.get("scores"),
            highlights_of(body["highlights"]) if "highlights" in body else None,
            body.get("group"),
            body.get("order_value"),
            passages_of(body["passages"]) if "passages" in body else None,
        )

    def _excerpts(self) -> list[HitPassage]:
        """The passages to show beside the metadata: not one that is the whole text."""
        whole = str(self.metadata.get("text")).strip() if self.passages else ""
        return [passage for passage in self.passages if passage.text.strip() != whole]

    def __repr__(self) -> str:
        more = {
            name: _show.short(value)
            for name in ("group", "order_value", "highlights", "vectors")
            if (value := getattr(self, name)) not in (None, {})
        }
        if self.vector is not None:
            more["vector"] = _show.vector(self.vector)
        if excerpts := self._excerpts():
            more["passages"] = _show.short(list(map(str, excerpts)))
        sources = ", ".join(f"{name!r}: {score:.4f}" for name, score in self.scores.items())
        return _show.fields(
            self,
            id=repr(self.id),
            score=f"{self.score:.4f}",
            **({"scores": "{" + sources + "}"} if sources else {}),
            metadata=_show.metadata(self.metadata),
            **more,
        )


def _hits(bodies: list[Json]) -> list[SearchResult]:
    """As ``SearchResult.from_json``. A copy of its JSON is all that the usual hit needs."""
    hits = []
    new, assign = object.__new__, object.__setattr__
    for body in bodies:
        names = [*body]
        if names == _OF_PLAIN_HIT or names == _OF_SCORED_HIT:  # noqa: SIM109
            hit = new(SearchResult)
            fields = body.copy()
            fields["version"] = int(body["version"])
            fields["vector"] = None
            assign(hit, "__dict__", fields)
        else:
            hit = SearchResult.from_json(body)
        hits.append(hit)
    return hits


class _Empty:
    """The value of a dictionary or list that a hit does not store, which spares most hits four."""

    def __init__(self, kind: type) -> None:
        self._kind = kind

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self._kind()


for _name, _kind in {"vectors": dict, "scores": dict, "highlights": dict, "passages": list}.items():
    setattr(SearchResult, _name, _Empty(_kind))


@dataclass(frozen=True)
class SearchResponse:
    """The hits, the best first, and what is to be known about them."""

    results: list[SearchResult]
    consistency_info: ConsistencyInfo
    search_info: SearchInfo
    session_token: str | None = None
    warnings: list[ResponseWarning] = field(default_factory=list)
    facets: dict[str, Facet] = field(default_factory=dict)
    #: Of a query for records by id: the ``from_id`` of the next page, if there is one.
    next_id: str | None = None
    #: With ``total=True``: how many records were found.
    total: Total | None = None
    #: The words that were taken for typos, each with its correction.
    corrections: dict[str, str] = field(default_factory=dict)

    @classmethod
    def from_json(cls, body: Json, token: str | None) -> SearchResponse:
        return _made(
            cls,
            {
                "results": _hits(body.get("results", [])),
                "consistency_info": ConsistencyInfo.from_json(body.get("consistency_info", {})),
                "search_info": SearchInfo.from_json(body.get("search_info", {})),
                "session_token": token,
                "warnings": ResponseWarning.list_of(body),
                "facets": facets_of(body),
                "next_id": body.get("next_id"),
                "total": total_of(body),
                "corrections": body.get("corrections", {}),
            },
        )

    def __repr__(self) -> str:
        info = self.consistency_info
        shown = self.results[:_ROWS]
        width = max((len(_show.line(hit.id)) for hit in shown), default=0)
        count = "1 result" if len(self.results) == 1 else f"{len(self.results)} results"
        lines = [
            f"{count}, {info.level_achieved.value},"
            f" {info.staleness_ms} ms old, found in {self.search_info.took_us / 1000:.1f} ms",
        ]
        for hit in shown:
            score = "" if math.isnan(hit.score) else f"  {hit.score:.4f}"
            lines.append(f"  {_show.line(hit.id):{width}}{score}  {_show.metadata(hit.metadata)}")
            lines += [
                f"  {'':{width}}    {_show.line(name)}: {_show.line(passages[0].marked())}"
                for name, passages in hit.highlights.items()
            ]
            lines += [f"  {'':{width}}    {p.place}: {p.marked()!r}" for p in hit._excerpts()]
        if len(self.results) > _ROWS:
            lines.append(f"  ... {len(self.results) - _ROWS} more")
        lines += [f"  {_show.line(name)}: {facet}" for name, facet in self.facets.items()]
        lines += [f"  total: {self.total}"] if self.total else []
        lines += [f"  corrected: {word} -> {other}" for word, other in self.corrections.items()]
        return "\n".join(lines + [f"  warning: {w.message}" for w in self.warnings])


class _Read:
    """Has room for the origin and the passages of a record, outside of its fields."""

    __slots__ = ("_origin", "_passages", "_pending")

    def __getstate__(self) -> Json:
        return vars(self)


@dataclass(frozen=True)
class Record(_Read):
    """A record as it is or was at a moment."""

    id: str
    version: int
    metadata: Json
    vector: list[float] | None = None
    #: The named vectors; None if the record was read without its vectors.
    vectors: Json | None = None

    @classmethod
    def from_json(cls, body: Json, with_vectors: bool = True) -> Record:
        record = cls(
            id=body["id"],
            version=_stamp(body.get("version")),
            metadata=body.get("metadata") or {},
            vector=body.get("vector") or None,
            vectors=read_vectors(body.get("vectors")) if with_vectors else None,
        )
        if "passages" in body:
            object.__setattr__(record, "_passages", body["passages"])
        if body.get("embed_later"):
            object.__setattr__(record, "_pending", True)
        return record

    @property
    def passages(self) -> list[Json]:
        """``start``, ``end`` and ``vector`` of each passage, if it was read with its vectors.

        A copy of the record has none, because its text may differ.
        """
        return getattr(self, "_passages", [])

    def __eq__(self, other: object) -> bool:
        # A record that a program makes without named vectors equals the one that it reads.
        if not isinstance(other, Record):
            return NotImplemented
        mine, theirs = ({**vars(one), "vectors": one.vectors or {}} for one in (self, other))
        return mine == theirs

    def __repr__(self) -> str:
        named = {"vectors": _show.short(list(self.vectors))} if self.vectors else {}
        return _show.fields(
            self,
            id=repr(self.id),
            version=str(self.version),
            metadata=_show.metadata(self.metadata),
            vector=_show.vector(self.vector),
            **named,
        )


@dataclass(frozen=True)
class WriteResult:
    """A write happened."""

    id: str
    version: int
    request_id: str
    session_token: str | None = None

    @classmethod
    def from_json(
        cls, body: Json, record_id: str, request_id: str, token: str | None
    ) -> WriteResult:
        return cls(
            id=body.get("id", record_id),
            version=_stamp(body.get("version", body.get("hlc"))),
            request_id=body.get("request_id", request_id),
            session_token=token,
        )


@dataclass(frozen=True)
class ItemResult:
    """What became of one record of a batch: written, created, updated, conflict, ..."""

    id: str
    version: int
    outcome: str


@dataclass(frozen=True)
class BatchResult:
    """What became of the records of a batch, in their order."""

    results: list[ItemResult]
    hlc: int
    request_id: str
    session_token: str | None = None

    @property
    def conflicts(self) -> list[ItemResult]:
        """Those whose precondition did not hold."""
        return [item for item in self.results if item.outcome == "conflict"]

    @property
    def undecided(self) -> list[ItemResult]:
        """Those of which it is not known that they were written; repeat with the request id."""
        return [i for i in self.results if i.outcome in ("unavailable", "outcome_unknown")]

    def __repr__(self) -> str:
        outcomes = Counter(item.outcome for item in self.results).items()
        return _show.fields(
            self,
            results=", ".join(f"{count} {outcome}" for outcome, count in outcomes) or "none",
            hlc=str(self.hlc),
            request_id=repr(self.request_id),
        )

    @classmethod
    def from_json(cls, body: Json, request_id: str, token: str | None) -> BatchResult:
        return cls(
            results=[
                ItemResult(item["id"], _stamp(item.get("version")), item["outcome"])
                for item in body.get("results", [])
            ],
            hlc=_stamp(body.get("hlc")),
            request_id=body.get("request_id", request_id),
            session_token=token,
        )


@dataclass(frozen=True)
class DeleteResult:
    """How many records a delete by ids or by filter removed.

    ``skipped`` counts those that matched and changed before they could be deleted.
    """

    deleted: int
    skipped: int
    as_of: int | None
    session_token: str | None = None
    warnings: list[ResponseWarning] = field(default_factory=list)

    @classmethod
    def from_json(cls, body: Json, token: str | None) -> DeleteResult:
        as_of = body.get("as_of")
        return cls(
            deleted=int(body.get("deleted") or body.get("accepted") or 0),
            skipped=int(body.get("skipped", 0)),
            as_of=None if as_of is None else _stamp(as_of),
            session_token=token,
            warnings=ResponseWarning.list_of(body),
        )


@dataclass(frozen=True)
class PatchResult:
    """How many records a patch by filter changed.

    ``skipped`` counts those that matched and changed before they could be patched, or whose
    metadata would have become too large.
    """

    updated: int
    skipped: int
    as_of: int
    session_token: str | None = None
    warnings: list[ResponseWarning] = field(default_factory=list)

    @classmethod
    def from_json(cls, body: Json, token: str | None) -> PatchResult:
        return cls(
            updated=int(body["updated"]),
            skipped=int(body["skipped"]),
            as_of=_stamp(body["as_of"]),
            session_token=token,
            warnings=ResponseWarning.list_of(body),
        )


@dataclass(frozen=True)
class TransactionResult:
    """A transaction that is committed."""

    hlc: int
    results: list[Json]
    request_id: str
    session_token: str | None = None

    @classmethod
    def from_json(cls, body: Json, request_id: str, token: str | None) -> TransactionResult:
        return cls(
            hlc=_stamp(body.get("hlc")),
            results=list(body.get("results", [])),
            request_id=body.get("request_id", request_id),
            session_token=token,
        )


@dataclass(frozen=True)
class VersionEntry:
    """One version in the history of a record."""

    version: int
    kind: str
    request_id: str
    principal: str
    time: str
    metadata: Json | None

    @classmethod
    def from_json(cls, body: Json) -> VersionEntry:
        return cls(
            version=_stamp(body.get("version")),
            kind=body.get("kind", ""),
            request_id=body.get("request_id", ""),
            principal=body.get("principal", ""),
            time=body.get("time", ""),
            metadata=body.get("metadata"),
        )


@dataclass(frozen=True)
class Collection:
    """A collection; ``raw`` is everything that the server says about it."""

    name: str
    dimension: int
    metric: str
    schema: dict[str, str]
    records: int
    raw: Json

    @property
    def tenancy(self) -> bool:
        """Whether each record belongs to a tenant."""
        return bool(self.raw.get("tenancy"))

    @property
    def aliases(self) -> list[str]:
        """Its further names."""
        return list(self.raw.get("aliases", ()))

    @classmethod
    def from_json(cls, body: Json) -> Collection:
        return cls(
            name=body["name"],
            dimension=int(body["dimension"]),
            metric=body.get("actual_metric") or body.get("metric", "cosine"),
            schema=dict(body.get("schema") or {}),
            records=int(body.get("records", 0)),
            raw=body,
        )

    @property
    def synonyms(self) -> list[list[str]]:
        """The lists of words or phrases that find each other."""
        return [list(rule) for rule in self.raw.get("synonyms", [])]

    @property
    def text_fields(self) -> Json:
        """The fields that are searched by their words, with their settings."""
        return dict(self.raw.get("text_fields") or {})

    @property
    def vectors(self) -> Json:
        """The definitions of the named vectors."""
        return dict(self.raw.get("vectors") or {})

    @property
    def indexes(self) -> dict[str, str]:
        """The fields that are indexed without being in the schema, with their types."""
        return dict(self.raw.get("indexes") or {})

    @property
    def annotations(self) -> dict[str, str]:
        """The texts that programs keep with it."""
        return dict(self.raw.get("annotations") or {})

    @property
    def standby(self) -> Json | None:
        """The state of its second embedding: ``ready``, ``missing``, ``error`` and ``blocked``."""
        return self.raw.get("standby")

    @property
    def vectors_pending(self) -> Json | None:
        """If texts wait for their vectors: ``records``, and perhaps ``error`` and ``blocked``."""
        return self.raw.get("vectors_pending")

    @property
    def ttl(self) -> Json | None:
        """How records expire, if they do."""
        return self.raw.get("ttl")

    def __repr__(self) -> str:
        more = {n: repr(self.raw[n]) for n in ("text_fields", "vectors", "ttl") if self.raw.get(n)}
        if model := (self.raw.get("embedding") or {}).get("model"):
            more["embedding"] = repr(model)
        return _show.fields(
            self,
            name=repr(self.name),
            dimension=str(self.dimension),
            metric=repr(self.metric),
            schema=repr(self.schema),
            **more,
            records=str(self.records),
        )


@dataclass(frozen=True)
class Snapshot:
    """A moment with a name, which the archive keeps until ``expires``, or until it is deleted."""

    name: str
    hlc: int
    time: str
    expires: str | None = None

    @classmethod
    def from_json(cls, body: Json) -> Snapshot:
        return cls(
            name=body["name"],
            hlc=_stamp(body["hlc"]),
            time=body["time"],
            expires=body.get("expires"),
        )


@dataclass(frozen=True)
class ApiKey:
    """An API key. ``secret`` is what clients send; only a creation or rotation returns it.

    Times are RFC 3339 text. Only a list has ``last_used``, the beginning of that hour.
    """

    id: str
    name: str
    grants: list[str]
    secret: str | None = field(default=None, repr=False)
    # Programs compare a listed key with one that they have made from the fields above.
    owner: str | None = field(default=None, compare=False)
    created: str | None = field(default=None, compare=False)
    expires: str | None = field(default=None, compare=False)
    rotated: str | None = field(default=None, compare=False)
    previous_expires: str | None = field(default=None, compare=False)
    last_used: str | None = field(default=None, compare=False)

    @classmethod
    def from_json(cls, body: Json) -> ApiKey:
        more = ("owner", "created", "expires", "rotated", "previous_expires", "last_used")
        return cls(
            body["id"], body["name"], list(body["grants"]), body.get("key"), *map(body.get, more)
        )


def moment(value: Moment) -> str:
    """A moment as the API takes it."""
    return _values.moment_of(value)
