"""Evaluations: what their call sends, and their results. No I/O here."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from . import _show, _trees, _values
from ._call import Call
from ._types import Json
from ._vectors import named_vector
from .models import ConsistencyInfo, ResponseWarning
from .options import ReadOptions, SearchOptions, fields_of

__all__ = ["EvaluatedQuery", "EvaluatedVariant", "Evaluation"]


@dataclass(frozen=True)
class EvaluatedQuery:
    """One query in one variant."""

    #: Its position, from 0.
    query: int
    value: float
    ids: list[str]
    #: The best records that ``ids`` lacks, at most k.
    missed: list[str]


@dataclass(frozen=True)
class EvaluatedVariant:
    """How well one variant has ranked."""

    name: str
    mean: float
    #: One for each query.
    values: list[float]
    #: The mean difference to the first variant.
    gain: float
    #: A gain within it may be chance.
    margin: float
    #: The share of its hits that the first variant has too.
    overlap: float
    #: Of a search in the server, without embedding its text.
    median_ms: float
    #: The ten queries with the lowest values.
    worst: list[EvaluatedQuery]

    @classmethod
    def from_json(cls, body: Json) -> EvaluatedVariant:
        worst = [
            EvaluatedQuery(one["query"], one["value"], one["ids"], one["missed"])
            for one in body["worst"]
        ]
        names = ("name", "mean", "values", "gain", "margin", "overlap", "median_ms")
        return cls(**{name: body[name] for name in names}, worst=worst)


@dataclass(frozen=True, repr=False)
class Evaluation:
    """The result of ``evaluate``. It prints as a table; ``result["name"]`` is one variant."""

    #: ``ndcg`` with labels, otherwise ``recall``.
    metric: str
    k: int
    variants: list[EvaluatedVariant]
    #: Relevant ids without a visible record.
    unknown_ids: int
    #: The records whose vectors were searched for, if there were no queries.
    sample: list[str]
    consistency_info: ConsistencyInfo
    warnings: list[ResponseWarning]

    @classmethod
    def from_json(cls, body: Json, k: int) -> Evaluation:
        return cls(
            body["metric"],
            k,
            [EvaluatedVariant.from_json(variant) for variant in body["variants"]],
            body["unknown_ids"],
            body.get("sample", []),
            ConsistencyInfo.from_json(body["consistency_info"]),
            list(ResponseWarning.list_of(body)),
        )

    def __getitem__(self, variant: str | int) -> EvaluatedVariant:
        if isinstance(variant, str):
            return {one.name: one for one in self.variants}[variant]
        return self.variants[variant]

    def __repr__(self) -> str:
        rows = [("variant", f"{self.metric}@{self.k}", "gain", "median ms")]
        for one in self.variants:
            gain = "" if one is self.variants[0] else f"{one.gain:+.3f} +/- {one.margin:.3f}"
            rows.append((_show.line(one.name), f"{one.mean:.3f}", gain, f"{one.median_ms:.2f}"))
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        lines = ["  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in rows]
        if self.unknown_ids:
            kind = "ranked" if self.metric == "overlap" else "relevant"
            lines.append(f"{self.unknown_ids} of the {kind} ids have no record")
        return "\n".join(lines)


def call(
    collection: str,
    queries: Iterable[Any] | None,
    variants: Iterable[Mapping[str, Any]] | None,
    k: int,
    options: ReadOptions,
) -> Call[Evaluation]:
    body = fields_of(ReadOptions, options, "evaluate") | {"k": _values.whole(k, "k")}
    for field, given in (("queries", queries), ("variants", variants)):
        if given is not None:
            rows = _trees._listed(_rows(given), field)
            body[field] = [_search(row, f"{field}[{i}]") for i, row in enumerate(rows)]
    return _trees._call(collection, body, lambda a: Evaluation.from_json(a.body, k), "/evaluate")


def _rows(given: Any) -> Any:
    """Iterating over a table of Arrow, Polars or pandas would give its columns."""
    for method in ("to_pylist", "to_dicts"):
        if hasattr(given, method):
            return getattr(given, method)()
    return given.to_dict("records") if hasattr(given, "columns") else given


def _search(given: Any, at: str) -> Json:
    """A query or a variant. The server names the fields that it does not know."""
    if not isinstance(given, Mapping):
        given = {"text" if isinstance(given, str) else "vector": given}
    body: Json = {}
    for name, value in given.items():
        where = f"{at}.{name}"
        if value is None or name in ("id", "_id"):
            continue
        if name == "vector":
            body[name] = named_vector(value, where)
        elif name == "relevant" and isinstance(value, Mapping):
            grades = (_values.number(grade, where) for grade in value.values())
            body[name] = dict(zip(_ids(value.keys(), where), grades, strict=True))
        elif name == "relevant":
            body[name] = _ids([value] if isinstance(value, (str, int)) else value, where)
        elif name == "rankings":
            body[name] = [_ids(ids, where) for ids in _trees._listed(value, where)]
        # A search leaves False out, but here it may have to replace the True of a query.
        elif name in SearchOptions.__annotations__ and value is not False:
            body |= fields_of(SearchOptions, {name: value}, "evaluate")
        else:
            body[name] = _values.json_of(value, where)
    return body


def _ids(ids: Any, at: str) -> list[str]:
    return [_values.record_id(one, at) for one in _trees._listed(ids, at)]
