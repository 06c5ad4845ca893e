"""Batches: operations of several kinds on one collection, applied in order."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from . import _values
from ._call import Answer, Call
from ._calls import _collection
from ._types import Filter, Json
from ._writes import Delete, Patch, Upsert, changes_of, edit_of
from .models import ItemResult, ResponseWarning


@dataclass(frozen=True)
class IfMatches:
    """An upsert or a patch that changes an existing record only if that matches the filter."""

    filters: Filter
    operation: Upsert | Patch


@dataclass(frozen=True)
class PatchMatching:
    """A change of all records that match; the other fields are as in ``Patch``.

    ``remove_vectors`` has the names of vectors, where the default vector has the empty name.
    """

    filters: Filter
    metadata: Mapping[str, Any] = field(default_factory=dict)
    replace: bool = False
    at: str | None = None
    remove: Sequence[str] = ()
    remove_vectors: Sequence[str] = ()


@dataclass(frozen=True)
class DeleteMatching:
    """Deletes all records that match."""

    filters: Filter


Operation = Upsert | Patch | Delete | IfMatches | PatchMatching | DeleteMatching


@dataclass(frozen=True)
class Matched:
    """How many records an operation by filter changed.

    ``skipped`` counts those that kept changing, or whose metadata would have become too large.
    """

    changed: int
    skipped: int


@dataclass(frozen=True)
class WriteBatchResult:
    """What became of each operation, in their order."""

    results: list[ItemResult | Matched]
    hlc: int
    request_id: str
    session_token: str | None = None
    warnings: list[ResponseWarning] = field(default_factory=list)


def write_batch(
    collection: str, operations: Iterable[Operation], *, request_id: str | None
) -> Call[WriteBatchResult]:
    """Neighbours of one kind travel as one operation, which the server writes at once."""
    sent: list[Json] = []
    ids: set[str] = set()
    last: tuple[str, Json] | None = None
    for index, operation in enumerate(operations):
        kind, value, condition = _parts(operation, collection, f"operations[{index}].")
        if kind.endswith("_matching"):
            sent.append({kind: value})
        elif last == (kind, condition) and value["id"] not in ids:
            sent[-1][kind].append(value)
            ids.add(value["id"])
        else:
            sent.append({kind: [value]} | condition)
            ids = {value["id"]}
        last = (kind, condition)
    return Call(
        "POST",
        f"{_collection(collection)}/vectors/batch",
        _result,
        body=_values.encode({"operations": sent}),
        request_id=request_id,
        writes=True,
    )


def _parts(operation: Operation, collection: str, at: str) -> tuple[str, Any, Json]:
    """Its kind, its value and its condition, as the API has them."""
    if isinstance(operation, IfMatches) and isinstance(operation.operation, (Upsert, Patch)):
        kind, value, _ = _parts(operation.operation, collection, at)
        return kind, value, {"if_matches": _values.filter_of(operation.filters, f"{at}filters")}
    if isinstance(operation, DeleteMatching):
        return "delete_matching", _values.filter_of(operation.filters, f"{at}filters"), {}
    if isinstance(operation, PatchMatching):
        names = _values.texts(operation.remove_vectors, f"{at}remove_vectors")
        patch = {"filters": _values.filter_of(operation.filters, f"{at}filters")}
        patch |= changes_of(operation.metadata, None, dict.fromkeys(names), at)
        patch |= edit_of(operation.replace, operation.at, operation.remove, at)
        return "patch_matching", patch, {}
    if not isinstance(operation, (Upsert, Patch, Delete)):
        raise _values.refused(f"{_values.shown(operation)} is not an operation of a batch", at[:-1])
    if operation.collection not in ("default", collection):
        raise _values.refused(
            f"it is for collection {operation.collection!r}, the call writes to {collection!r}",
            f"{at}collection",
        )
    if isinstance(operation, Upsert):
        return "upsert", operation.item(), {}
    kind = "patch" if isinstance(operation, Patch) else "delete"
    return kind, operation.operation(at)[kind], {}


def _result(answer: Answer) -> WriteBatchResult:
    results: list[ItemResult | Matched] = []
    for one in answer.body["operations"]:
        items = [
            ItemResult(i["id"], int(i.get("version", 0)), i["outcome"]) for i in one["results"]
        ]
        results += items or [Matched(one["changed"], one["skipped"])]
    return WriteBatchResult(
        results,
        int(answer.body["hlc"]),
        answer.request_id,
        answer.token,
        ResponseWarning.list_of(answer.body),
    )
