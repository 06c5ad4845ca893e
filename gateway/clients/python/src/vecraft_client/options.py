"""The optional keywords of searches and collections, each defined once.

An option has the name of its field in the request. Its annotation holds its type and the function
that checks and converts a value; None leaves the field out.
"""

import inspect
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import timedelta
from functools import cache
from typing import Annotated, Any, Literal, TypedDict, TypeVar, Unpack, get_args, get_type_hints

from ._embedding import Embedding, reranker_of
from ._types import Filter, Json, Moment
from ._values import (
    filter_of,
    json_of,
    metadata_of,
    moment_of,
    number,
    refused,
    shown,
    text_of,
    texts,
    whole,
)
from .models import ConsistencyLevel, level_of

__all__ = [
    "CollectionChanges",
    "CollectionOptions",
    "QueryOptions",
    "ReadOptions",
    "SearchOptions",
    "Unpack",
]

F = TypeVar("F", bound=Callable[..., Any])


def _flag(value: Any, field: str) -> bool | None:
    return True if value else None


def _level(value: Any, field: str) -> ConsistencyLevel | None:
    return level_of(value)


def _unchanged(value: Any, field: str) -> Any:
    return value


def _text_fields(value: Any, field: str) -> Json:
    if isinstance(value, Mapping):
        return {path: {} if one is None else one for path, one in metadata_of(value, field).items()}
    if not isinstance(value, Iterable):
        raise refused(f"{shown(value)} is not a list or a dictionary of fields", field)
    return {path: {} for path in texts(value, field)}


#: Stands for null in a request, because None leaves a field out.
_NULL = object()


def _ttl(value: Any, field: str) -> Any:
    return _NULL if value is False else metadata_of(value, field)


def _reranker(value: Any, field: str) -> Any:
    return _NULL if value is False else metadata_of(reranker_of(value), field)


def _rerank(value: Any, field: str) -> Any:
    return (value or None) if isinstance(value, bool) else whole(value, field)


def _facets(value: Any, field: str) -> Any:
    return json_of(value, field) if isinstance(value, Mapping) else texts(value, field)


def boosts_of(value: Any, field: str) -> list[Json]:
    """A list of boosts; one boost stands for the list that has it."""
    boosts = []
    for i, boost in enumerate(value if isinstance(value, (list, tuple)) else [value]):
        at = f"{field}[{i}]"
        if not isinstance(boost, Mapping):
            raise refused(f"{shown(boost)} is not a dictionary", at)
        given = {name: part for name, part in boost.items() if part is not None}
        if isinstance(given.get("half"), timedelta):
            given["half"] = f"{given['half'].total_seconds():f}s"
        if "filters" in given:
            given["filters"] = filter_of(given["filters"], f"{at}.filters")
        boosts.append(json_of(given, at))
    return boosts


def _highlight(value: Any, field: str) -> Any:
    return None if value is False else json_of(value, field)


class ReadOptions(TypedDict, total=False):
    """Which state of a collection a search or a query reads."""

    consistency_level: Annotated[ConsistencyLevel | str | None, _level]
    """How fresh the answer must be."""
    max_staleness_ms: Annotated[int | None, whole]
    """The bound of the level ``bounded``."""
    min_required_offset: Annotated[int | None, whole]
    """Waits until the write with this version is visible."""
    as_of: Annotated[Moment | None, moment_of]
    """Searches the state of a past moment."""
    allow_partial: Annotated[bool, _flag]
    """Answers from the shards that can be reached, where not all can."""


class QueryOptions(ReadOptions, total=False):
    """Which records a search or a query considers, and what its page has."""

    filters: Annotated[Filter | None, filter_of]
    """Only records that match."""
    standby: Annotated[bool, _flag]
    """Uses the standby embedding in place of the serving one."""
    include: Annotated[Iterable[str] | str | None, texts]
    """What hits carry: ``metadata`` (the default) and ``vector``."""
    fields: Annotated[Iterable[str] | str | None, texts]
    """Hits carry only these fields of their metadata."""
    offset: Annotated[int | None, whole]
    """Hits to skip. Later pages should pass the ``as_of`` of the first."""
    facets: Annotated[Iterable[str] | str | Mapping[str, Any] | None, _facets]
    """Fields whose values are counted: ``["tag"]`` or ``{"tag": {"limit": 20}}``."""
    rerank: Annotated[bool | int | None, _rerank]
    """Orders so many of the best hits by the collection's reranker; True is 30, or a larger k."""
    order_by: Annotated[str | Mapping[str, Any] | Sequence[str | Mapping[str, Any]] | None, json_of]
    """Sorts by fields: ``"year"``, ``"-year"`` for descending, or a list of such."""
    group_by: Annotated[str | Mapping[str, Any] | None, json_of]
    """The best hits for each value: ``"product"`` or ``{"field": "product", "size": 2}``."""
    highlight: Annotated[bool | Sequence[str] | Mapping[str, Any] | None, _highlight]
    """Adds the passages in which the words occur: True, a list of fields, or options."""
    passages: Annotated[int | None, whole]
    """How many of its best passages each hit has, in a collection with passages; 1 without it."""
    total: Annotated[bool, _flag]
    """Also counts the records that match, as a pager needs it."""


class SearchOptions(QueryOptions, total=False):
    """How to search."""

    mode: Annotated[Literal["text", "vector", "hybrid"] | None, text_of]
    """What to rank by; without it, all that the search and the collection have."""
    text_weight: Annotated[float | None, number]
    """The share of the words in the score of a hybrid search, 0 to 1; the vector has the rest."""
    match: Annotated[Literal["any", "all"] | None, text_of]
    """Which of the words a record must have to be found by them."""
    typos: Annotated[bool | None, json_of]
    """Whether missing or rare words are corrected; without it, in a search by words alone."""
    prefix: Annotated[bool, _flag]
    """The last word may be incomplete, as while it is typed."""
    synonyms: Annotated[Sequence[Sequence[str]] | None, json_of]
    """Replaces the synonyms of the collection; ``[]`` for none."""
    candidates: Annotated[int | None, whole]
    """How many records the words and the vector each pass on."""
    boost: Annotated[Sequence[Mapping[str, Any]] | Mapping[str, Any] | None, boosts_of]
    """Prefers records by their fields, such as ``[{"field": "added", "half": "30d"}]``."""
    by_passage: Annotated[bool, _flag]
    """Each hit is one passage, and its metadata lacks the whole text."""
    passage_cutoff: Annotated[float | None, number]
    """With ``by_passage``: drops less similar passages, unless they have all the words."""
    using: Annotated[str | None, text_of]
    """The name of the vector to compare with."""
    exact: Annotated[bool, _flag]
    """Compares all vectors instead of walking the graph."""
    ef: Annotated[int | None, whole]
    """Candidates kept in the graph: more find more of the nearest and take longer."""
    score_threshold: Annotated[float | None, number]
    """The vector finds no records with a lower score."""


class CollectionChanges(TypedDict, total=False):
    """The settings of a collection that can change, besides its schema."""

    shards: Annotated[int | None, whole]
    """Parts among which records are spread by id, or by tenant; a change to more splits them."""
    replicas: Annotated[int | None, whole]
    """Storage nodes that have each shard."""
    pool: Annotated[str | None, _unchanged]
    """The pool of those nodes."""
    audit: Annotated[Literal["access", "reads", "results"] | None, _unchanged]
    """With ``reads`` the audit log records each read; with ``results`` also what it returned."""
    time_travel_window_s: Annotated[int | None, whole]
    """How far reads of the past go back."""
    index: Annotated[Mapping[str, Any] | None, metadata_of]
    """Settings of the vector index, such as ``{"layout": "fast"}``.

    Without a layout and a quantization, a new collection gets the layout ``auto``.
    """
    text_fields: Annotated[Mapping[str, Any] | Iterable[str] | str | None, _text_fields]
    """Fields that are searched by their words: ``["title", "text"]``, or with settings
    ``{"title": {"weight": 2}, "text": {"language": "german"}}``.

    Without it, a new collection with a local model or without a dimension gets the field ``text``.
    """
    synonyms: Annotated[Sequence[Sequence[str]] | None, json_of]
    """Words or phrases that find each other: ``[["tv", "television"]]``. A change replaces all."""
    text_revision: Annotated[int | None, whole]
    """The rules by which texts are split into terms; a new collection gets the newest, 2."""
    vectors: Annotated[Mapping[str, Any] | None, metadata_of]
    """Named vectors, such as ``{"image": {"dimension": 512}, "terms": {"kind": "sparse"}}``.

    In a change, None drops a vector with its values.
    """
    indexes: Annotated[Mapping[str, str | None] | None, metadata_of]
    """Like the schema, but the fields take any value, and None removes an index."""
    reranker: Annotated[Embedding | Literal[False] | None, _reranker]
    """A local cross-encoder by its name or folder, or the settings of a service; False for none."""
    tenant_quotas: Annotated[Mapping[str, Mapping[str, int] | None] | None, metadata_of]
    """``records``, ``bytes`` and ``requests_per_second`` by tenant: ``{"*": {"records": 1000}}``.

    ``*`` is for each tenant without an entry, and None removes an entry.
    """
    allow_zero_vectors: Annotated[bool | None, _unchanged]
    """With cosine, takes vectors of zeros; their score is 0."""
    annotations: Annotated[Mapping[str, str | None] | None, metadata_of]
    """Texts to keep with the collection, without effect; None removes one."""
    ttl: Annotated[Mapping[str, Any] | Literal[False] | None, _ttl]
    """Expiry of records, such as ``{"field": "expires_at", "default_s": 3600}``; False for none."""


class CollectionOptions(CollectionChanges, total=False):
    """The settings of a new collection, besides dimension, metric, schema and embedding."""

    tenancy: Annotated[bool, _flag]
    """Whether each record belongs to a tenant, which ``tenant()`` names."""


@cache
def _declared(options: type) -> dict[str, tuple[Any, ...]]:
    """The type and the converter of each option."""
    hints = get_type_hints(options, include_extras=True)
    return {name: get_args(hint) for name, hint in hints.items()}


def fields_of(options: type, given: Mapping[str, Any], call: str) -> Json:
    """The fields of a request. An unknown keyword is a TypeError, as with any function."""
    if not given:
        return {}
    declared = _declared(options)
    for name in given:
        if name not in declared:
            raise TypeError(f"{call}() got an unexpected keyword argument {name!r}")
    fields = {
        name: convert(given[name], name)
        for name, (_, convert) in declared.items()
        if given.get(name) is not None
    }
    return {name: None if v is _NULL else v for name, v in fields.items() if v is not None}


def lists(options: type) -> Callable[[F], F]:
    """Lists the options in place of ``**options`` for help(), inspect and get_type_hints()."""

    def decorate(function: F) -> F:
        signature = inspect.signature(function)
        *named, rest = signature.parameters.values()
        del function.__annotations__[rest.name]
        for name, (kind, _) in _declared(options).items():
            default = False if kind is bool else None
            named.append(
                inspect.Parameter(name, rest.KEYWORD_ONLY, default=default, annotation=kind)
            )
            function.__annotations__[name] = kind
        vars(function)["__signature__"] = signature.replace(parameters=named)
        return function

    return decorate
