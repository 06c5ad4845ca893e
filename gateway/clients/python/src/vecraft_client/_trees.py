"""Query trees: what their calls send, and how the answers are read. No I/O here."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any
from uuid import UUID

from . import _values
from ._call import Answer, Call
from ._calls import _collection, _given
from ._types import Json
from ._vectors import named_vector
from .models import SearchResponse
from .options import QueryOptions, ReadOptions, boosts_of, fields_of
from .pages import Analysis

_KINDS = frozenset({"text", "nearest", "fuse", "rescore", "boost", "mmr", "recommend", "sorted"})
_NESTED = frozenset({"query", "from", "nearest", "rescore", "boost", "mmr", "recommend", "sorted"})
_OF_THE_READ = frozenset(ReadOptions.__annotations__)
_OPTIONS = frozenset(QueryOptions.__annotations__)
#: Far above what a server takes; it ends a tree that contains itself.
_DEPTH_MAX = 32


def query(
    collection: str, tree: Mapping[str, Any], k: int | None, options: QueryOptions
) -> Call[SearchResponse]:
    body = _query(tree, k, options, "", "query")
    if "queries" in body:
        raise _values.refused("several queries need query_many", "queries")
    return _call(collection, body, lambda a: SearchResponse.from_json(a.body, a.token))


def query_many(
    collection: str, trees: Iterable[Mapping[str, Any]], k: int | None, options: QueryOptions
) -> Call[list[SearchResponse]]:
    if isinstance(trees, (str, Mapping)) or not isinstance(trees, Iterable):
        raise _values.refused(f"{_values.shown(trees)} is not a list of queries", "queries")
    read = {name: value for name, value in options.items() if name in _OF_THE_READ}
    shared = {name: value for name, value in options.items() if name not in _OF_THE_READ}
    body = fields_of(ReadOptions, read, "query_many")
    body["queries"] = [
        _query(tree, k, shared, f"queries[{i}].", "query_many") for i, tree in enumerate(trees)
    ]
    return _call(collection, body, _pages)


def analyze(collection: str, text: str, field: str | None, language: str | None) -> Call[Analysis]:
    given = _given(text=text, field=field, language=language)
    return Call(
        "POST",
        _collection(collection) + "/analyze",
        lambda answer: Analysis.from_json(answer.body),
        body=_values.encode({name: _values.text_of(v, name) for name, v in given.items()}),
    )


def _call[T](
    collection: str, body: Json, parse: Callable[[Answer], T], route: str = "/query"
) -> Call[T]:
    # The level is a header, which a session fills in.
    level = body.pop("consistency_level", None)
    return Call(
        "POST",
        _collection(collection) + route,
        parse,
        body=_values.encode(body),
        level=level,
        is_read="as_of" not in body,
        sees_writes="as_of" not in body,
    )


def _pages(answer: Answer) -> list[SearchResponse]:
    body = answer.body
    return [SearchResponse.from_json(body | page, answer.token) for page in body["queries"]]


def _query(
    tree: Mapping[str, Any], k: int | None, options: Mapping[str, Any], at: str, call: str
) -> Json:
    """One query. A node alone stands for the query that has it, and keywords replace its fields."""
    if not isinstance(tree, Mapping):
        raise _values.refused(f"{_values.shown(tree)} is not a dictionary", at[:-1] or "query")
    if not _KINDS.isdisjoint(tree):
        tree = {"query": tree}
    known = {name: value for name, value in tree.items() if name in _OPTIONS}
    body = _part({name: tree[name] for name in tree if name not in _OPTIONS}, at, 0)
    body |= fields_of(QueryOptions, known, call) | fields_of(QueryOptions, options, call)
    if k is not None:
        body["k"] = _values.whole(k, "k")
    return body


def _part(part: Any, at: str, depth: int) -> Json:
    """A node, or the object of its kind. The server names the fields that it does not know."""
    if not isinstance(part, Mapping):
        raise _values.refused(f"{_values.shown(part)} is not a dictionary", at[:-1])
    if depth > _DEPTH_MAX:
        raise _values.refused("the query is nested too deeply, or contains itself", "query")
    return {
        str(name): _field(name, value, f"{at}{name}", depth + 1)
        for name, value in part.items()
        if value is not None
    }


def _field(name: str, value: Any, at: str, depth: int) -> Any:
    if name in _NESTED:
        return _part(value, at + ".", depth)
    if name == "fuse":
        return [_part(node, f"{at}[{i}].", depth) for i, node in enumerate(_listed(value, at))]
    if name in ("positive", "negative"):
        return [_example(one, f"{at}[{i}]") for i, one in enumerate(_listed(value, at))]
    if name == "by":
        return boosts_of(value, at)
    if name == "vector":
        return named_vector(value, at)
    if name in ("id", "from_id"):
        return _values.record_id(value, at)
    if name == "filters":
        return _values.filter_of(value, at)
    if name == "fields" and isinstance(value, str):
        return [_values.text_of(value, at)]
    return _values.json_of(value, at)


def _listed(values: Any, at: str) -> Iterable[Any]:
    if isinstance(values, (str, Mapping)) or not isinstance(values, Iterable):
        raise _values.refused(f"{_values.shown(values)} is not a list", at)
    return values


def _example(value: Any, at: str) -> Any:
    """A text is an id here, so a dense vector is written as numbers."""
    if isinstance(value, (str, UUID)) or not isinstance(value, Iterable):
        return _values.record_id(value, at)
    vector = named_vector(value, at)
    return _values.floats_of(value, at).tolist() if isinstance(vector, str) else vector
