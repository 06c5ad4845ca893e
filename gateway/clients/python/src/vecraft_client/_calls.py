"""The API as data: what each call sends and how its answer is read. No I/O here.

Both clients run these calls, so that neither can differ from the other.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, cast
from urllib.parse import quote

import msgspec

from . import _values, models
from ._call import Answer, Call
from ._embedding import Embedding, Passages, settings_of
from ._types import Filter, Json, Moment, NamedVectors, RecordId, Vector
from ._vectors import named_vector, sparse_vector
from ._writes import changes_of, content_of, operation_json, record_json, with_vector
from .errors import OutcomeUnknownError
from .models import ConsistencyLevel
from .options import CollectionChanges, CollectionOptions, SearchOptions, fields_of

HISTORY_PAGE = 100

# Ids that a path does not carry unchanged through every HTTP stack: parts that are dots, control
# characters, backslashes, what a second decoding would make something else of, and an end that
# belongs to another call.
_NOT_IN_A_PATH = re.compile(r"(?:^|/)\.{1,2}(?:/|$)|[\x00-\x1f\x7f\\]|%[0-9A-Fa-f]{2}|/history$")


def _collection(name: str) -> str:
    return "/v1/collections/" + quote(_values.collection_name(name), safe="")


def _of_record(
    method: str,
    collection: str,
    id: RecordId,
    verb: str,
    body: Json,
    *,
    suffix: str = "",
    in_query: bool = False,
) -> Json:
    """Where a call about one record goes, and its body or query, as arguments of Call.

    An id is never able to change which call is made: one that a path cannot carry is sent in the
    body of ``POST .../vectors/VERB``.
    """
    vectors = f"{_collection(collection)}/vectors"
    record_id = _values.record_id(id)
    if _NOT_IN_A_PATH.search(record_id):
        content = _values.encode({"id": record_id, **body})
        return {"method": "POST", "path": f"{vectors}/{verb}", "body": content}
    place: Json = {"method": method, "path": f"{vectors}/{quote(record_id, safe='')}{suffix}"}
    if in_query:
        place["query"] = {name: str(value) for name, value in body.items()}
    else:
        place["body"] = _values.encode(body)
    return place


def _staleness(max_staleness_ms: int | None) -> dict[str, str]:
    if max_staleness_ms is None:
        return {}
    return {"X-Max-Staleness-Ms": str(_values.whole(max_staleness_ms, "max_staleness_ms"))}


def _whole(value: int | None, field: str) -> int | None:
    return None if value is None else _values.whole(value, field)


def _object(value: Mapping[str, Any] | None, field: str) -> Json | None:
    return None if value is None else _values.metadata_of(value, field)


def _given(**fields: Any) -> Json:
    """The fields that have a value."""
    return {name: value for name, value in fields.items() if value is not None}


def _read_fields(filters: Filter | None, as_of: Moment | None) -> Json:
    return _given(
        filters=None if filters is None else _values.filter_of(filters),
        as_of=None if as_of is None else _values.moment_of(as_of),
    )


# --- search -------------------------------------------------------------------------------------


def vector_search(
    *,
    vector: Vector | Mapping[str, Any] | None,
    text: str | None,
    k: int,
    collection: str | None,
    options: SearchOptions,
    is_multi: bool = False,
) -> Call[models.SearchResponse]:
    fields = fields_of(SearchOptions, options, "vector_search")
    # The level is a header, which a session fills in.
    level = fields.pop("consistency_level", None)
    body: Json = {"k": _values.whole(k, "k")}
    if text is not None:
        body["text"] = _values.text_of(text, "text")
    if collection is not None:
        body["collection"] = _values.collection_name(collection)
    if is_multi:
        body["vector"], vector = named_vector(vector, "vector"), None
    elif "using" in fields and (sparse := sparse_vector(vector, "vector")):
        body["vector"], vector = sparse, None
    # Options may hold numbers, which the two encoders write differently.
    rest = _values.encode(body | fields) if fields else msgspec.json.encode(body)
    return Call(
        "POST",
        "/v1/vectors/search",
        lambda answer: models.SearchResponse.from_json(answer.body, answer.token),
        body=with_vector(rest, cast("Vector | None", vector), "", _values.packed_json),
        level=level,
        # A read of the past has its moment; an additional level would contradict it.
        is_read="as_of" not in fields,
        sees_writes="as_of" not in fields,
    )


# --- records ------------------------------------------------------------------------------------


def insert_vector(
    *,
    vector: Vector | None,
    vectors: NamedVectors | None,
    text: str | None,
    metadata: Mapping[str, Any] | None,
    id: RecordId | None,
    collection: str | None,
    request_id: str | None,
) -> Call[models.WriteResult]:
    body = _given(
        id=None if id is None else _values.record_id(id),
        collection=None if collection is None else _values.collection_name(collection),
    )
    body |= content_of(vector=vector, vectors=vectors, text=text, metadata=metadata)
    return Call(
        "POST",
        "/v1/vectors",
        lambda a: models.WriteResult.from_json(a.body, body.get("id", ""), a.request_id, a.token),
        body=record_json(body, vector, write=_values.packed_json),
        request_id=request_id,
        writes=True,
    )


def upsert(
    collection: str, records: Iterable[bytes], *, ack: str | None, request_id: str | None
) -> Call[models.BatchResult]:
    """Writes records that are JSON already."""
    more = b"" if ack is None else b',"ack":' + _values.encode(_values.text_of(ack, "ack"))
    return Call(
        "POST",
        f"{_collection(collection)}/vectors",
        lambda a: models.BatchResult.from_json(a.body, a.request_id, a.token),
        body=b'{"vectors":[' + b",".join(records) + b"]" + more + b"}",
        request_id=request_id,
        writes=True,
        again=lambda result: bool(result.undecided),
    )


def get(
    collection: str,
    id: RecordId,
    *,
    consistency_level: ConsistencyLevel | str | None,
    max_staleness_ms: int | None,
    as_of: Moment | None,
) -> Call[models.Record]:
    return Call(
        **_of_record("GET", collection, id, "get", _read_fields(None, as_of), in_query=True),
        parse=lambda a: models.Record.from_json(a.body),
        headers=_staleness(max_staleness_ms),
        level=models.level_of(consistency_level),
        is_read=as_of is None,
        sees_writes=as_of is None,
    )


@dataclass(frozen=True)
class Page:
    """Records, the moment that they are of, and where the next page begins."""

    records: list[models.Record]
    as_of: int | None
    cursor: str | None

    @classmethod
    def of(cls, answer: Answer, with_vectors: bool = True) -> Page:
        records = [models.Record.from_json(r, with_vectors) for r in answer.body.get("vectors", [])]
        as_of = answer.body.get("consistency_info", {}).get("as_of")
        return cls(records, None if as_of is None else int(as_of), answer.body.get("cursor"))


def get_many(
    collection: str,
    ids: list[str],
    *,
    consistency_level: ConsistencyLevel | str | None,
    max_staleness_ms: int | None,
    as_of: Moment | None,
) -> Call[Page]:
    return Call(
        "POST",
        f"{_collection(collection)}/vectors/get",
        Page.of,
        body=_values.encode({"ids": ids} | _read_fields(None, as_of)),
        headers=_staleness(max_staleness_ms),
        level=models.level_of(consistency_level),
        is_read=as_of is None,
        sees_writes=as_of is None,
    )


def patch(
    collection: str,
    id: RecordId,
    metadata: Mapping[str, Any] | None,
    *,
    vector: Vector | None,
    vectors: NamedVectors | None,
    edit: Json,
    if_version: int | None,
    request_id: str | None,
) -> Call[models.WriteResult]:
    body = changes_of(metadata, vector, vectors) | edit | _if_version(if_version)
    return Call(
        **_of_record("PATCH", collection, id, "patch", body),
        parse=lambda a: models.WriteResult.from_json(a.body, str(id), a.request_id, a.token),
        request_id=request_id,
        writes=True,
    )


def patch_many(
    collection: str,
    metadata: Mapping[str, Any] | None,
    *,
    filters: Filter,
    edit: Json,
    request_id: str | None,
) -> Call[models.PatchResult]:
    if filters is None:
        raise _values.refused("a filter is needed; {} matches every record", "filters")
    body = {"metadata": _values.metadata_of(metadata)} | edit | _read_fields(filters, None)
    return Call(
        "POST",
        f"{_collection(collection)}/vectors/patch",
        lambda a: models.PatchResult.from_json(a.body, a.token),
        body=_values.encode(body),
        request_id=request_id,
        writes=True,
    )


def delete(
    collection: str, id: RecordId, *, if_version: int | None, request_id: str | None
) -> Call[models.WriteResult]:
    return Call(
        **_of_record("DELETE", collection, id, "delete", _if_version(if_version), in_query=True),
        parse=lambda a: models.WriteResult.from_json(a.body, str(id), a.request_id, a.token),
        request_id=request_id,
        writes=True,
    )


def _if_version(version: int | None) -> Json:
    return {} if version is None else {"if_version": str(_values.whole(version, "if_version"))}


def delete_many(
    collection: str, *, ids: list[str] | None, filters: Filter | None, request_id: str | None
) -> Call[models.DeleteResult | OutcomeUnknownError]:
    """Its result is the error to raise if a shard has not answered in any attempt."""
    if (ids is None) == (filters is None):
        raise _values.refused("give ids or filters, one of them", "ids")
    return Call(
        "POST",
        f"{_collection(collection)}/vectors/delete",
        _deleted,
        body=_values.encode(_given(ids=ids) | _read_fields(filters, None)),
        request_id=request_id,
        writes=True,
        again=lambda result: isinstance(result, OutcomeUnknownError),
    )


def _deleted(answer: Answer) -> models.DeleteResult | OutcomeUnknownError:
    undecided = models.BatchResult.from_json(answer.body, answer.request_id, None).undecided
    if not undecided:
        return models.DeleteResult.from_json(answer.body, answer.token)
    return OutcomeUnknownError(
        f"{len(undecided)} of the records may not be deleted, such as {undecided[0].id!r}",
        status=503,
        code="outcome_unknown",
        request_id=answer.request_id,
    )


def scroll(
    collection: str,
    *,
    filters: Filter | None,
    limit: int,
    cursor: str | None,
    include: Iterable[str],
    consistency_level: ConsistencyLevel | str | None,
    max_staleness_ms: int | None,
    as_of: Moment | None,
) -> Call[Page]:
    body = _given(
        limit=_values.whole(limit, "page_size"),
        include=_values.texts(include, "include"),
        cursor=cursor,
    )
    # Later pages are of the instant of the first.
    first = cursor is None
    return Call(
        "POST",
        f"{_collection(collection)}/vectors/scroll",
        lambda answer: Page.of(answer, "vector" in body["include"]),
        body=_values.encode(body | _read_fields(filters, as_of if first else None)),
        headers=_staleness(max_staleness_ms),
        level=models.level_of(consistency_level),
        is_read=first and as_of is None,
        sees_writes=first and as_of is None,
        shows_warnings=first,
    )


def count(
    collection: str,
    *,
    filters: Filter | None,
    consistency_level: ConsistencyLevel | str | None,
    max_staleness_ms: int | None,
    as_of: Moment | None,
) -> Call[int]:
    return Call(
        "POST",
        f"{_collection(collection)}/vectors/count",
        lambda a: int(a.body["count"]),
        body=_values.encode(_read_fields(filters, as_of)),
        headers=_staleness(max_staleness_ms),
        level=models.level_of(consistency_level),
        is_read=as_of is None,
        sees_writes=as_of is None,
    )


# --- transactions and lineage -------------------------------------------------------------------


def transact(
    operations: Iterable[models.Upsert | models.Patch | models.Delete],
    *,
    request_id: str | None,
) -> Call[models.TransactionResult]:
    encoded = [operation_json(operation, i) for i, operation in enumerate(operations)]
    return Call(
        "POST",
        "/v1/transactions",
        lambda a: models.TransactionResult.from_json(a.body, a.request_id, a.token),
        body=b'{"operations":[' + b",".join(encoded) + b"]}",
        request_id=request_id,
        writes=True,
    )


def operation(request_id: str) -> Call[Json]:
    name = _values.request_id_of(request_id)
    if name in (".", ".."):
        content = _values.encode({"request_id": name})
        return Call("POST", "/v1/operations/get", lambda a: a.body, body=content)
    return Call("GET", f"/v1/operations/{name}", lambda a: a.body)


def history(
    collection: str, id: RecordId, *, limit: int, cursor: str | None = None
) -> Call[tuple[list[models.VersionEntry], str | None]]:
    """One page of versions, and the cursor of the next one."""
    body: Json = {"limit": _values.whole(limit, "limit")}
    if cursor:
        body["cursor"] = cursor
    return Call(
        **_of_record("GET", collection, id, "history", body, suffix="/history", in_query=True),
        parse=lambda a: (
            [models.VersionEntry.from_json(v) for v in a.body.get("versions", [])],
            a.body.get("cursor"),
        ),
        sees_writes=True,
    )


# --- collections and the cluster ----------------------------------------------------------------


def create_collection(
    name: str,
    *,
    dimension: int | None,
    metric: str | None,
    schema: Mapping[str, str] | None,
    embedding: Embedding | None,
    passages: Passages | None,
    options: CollectionOptions,
) -> Call[models.Collection]:
    body = _given(
        dimension=_whole(dimension, "dimension"),
        metric=metric,
        schema=_object(schema, "schema"),
        embedding=_object(settings_of(embedding), "embedding"),
    )
    if passages is not None and "embedding" in body:
        body["embedding"] = body["embedding"] | {"passages": _values.json_of(passages, "passages")}
    elif passages:
        raise _values.refused("passages are embedded, so they need an embedding", "passages")
    return _define("PUT", name, body | fields_of(CollectionOptions, options, "create_collection"))


def alter_collection(
    name: str,
    schema: Mapping[str, str] | None,
    embedding: Mapping[str, Any] | None,
    options: CollectionChanges,
) -> Call[models.Collection]:
    body = _given(schema=_object(schema, "schema"), embedding=_object(embedding, "embedding"))
    return _define("PATCH", name, body | fields_of(CollectionChanges, options, "alter_collection"))


def _define(method: str, name: str, body: Json) -> Call[models.Collection]:
    return Call(
        method,
        _collection(name),
        lambda a: models.Collection.from_json(a.body),
        body=_values.encode(body),
        writes=True,
    )


def list_collections() -> Call[list[models.Collection]]:
    return Call(
        "GET",
        "/v1/collections",
        lambda a: [models.Collection.from_json(c) for c in a.body.get("collections", [])],
    )


def get_collection(name: str) -> Call[models.Collection]:
    return Call("GET", _collection(name), lambda a: models.Collection.from_json(a.body))


def swap_collections(first: str, second: str) -> Call[None]:
    names = {"a": _values.collection_name(first), "b": _values.collection_name(second)}
    return Call(
        "POST", "/v1/collections/swap", lambda a: None, body=_values.encode(names), writes=True
    )


def change_aliases(changes: Mapping[str, str | None]) -> Call[None]:
    actions = [
        {"remove": _values.collection_name(alias, "alias")}
        if name is None
        else {
            "set": _values.collection_name(alias, "alias"),
            "collection": _values.collection_name(name),
        }
        for alias, name in changes.items()
    ]
    body = _values.encode({"actions": actions})
    return Call("POST", "/v1/aliases", lambda a: None, body=body, writes=True)


def list_aliases() -> Call[dict[str, str]]:
    return Call(
        "GET",
        "/v1/aliases",
        lambda a: {one["alias"]: one["collection"] for one in a.body["aliases"]},
    )


def list_tenants(
    collection: str, cursor: str | None, level: ConsistencyLevel | None = None
) -> Call[tuple[dict[str, int], str | None]]:
    return Call(
        "GET",
        f"{_collection(collection)}/tenants",
        lambda a: (
            {one["name"]: int(one["records"]) for one in a.body["tenants"]},
            a.body.get("cursor"),
        ),
        query={"limit": "1000"} | ({"cursor": cursor} if cursor else {}),
        level=level,
        is_read=True,
        sees_writes=True,
    )


def delete_tenant(
    collection: str, tenant: str, request_id: str | None
) -> Call[models.DeleteResult]:
    return Call(
        "DELETE",
        f"{_collection(collection)}/tenants/{quote(tenant, safe='')}",
        lambda a: models.DeleteResult.from_json(a.body, a.token),
        request_id=request_id,
        writes=True,
    )


def compact_collection(name: str) -> Call[None]:
    return Call("POST", _collection(name) + "/compact", lambda a: None, writes=True)


def drop_collection(name: str) -> Call[None]:
    return Call("DELETE", _collection(name), lambda a: None, writes=True)


def create_snapshot(
    name: str | None, at: Moment | None, keep_s: int | None
) -> Call[models.Snapshot]:
    body = _given(
        name=None if name is None else _values.text_of(name, "name"),
        at=None if at is None else _values.moment_of(at, "at"),
        keep_s=_whole(keep_s, "keep_s"),
    )
    return Call(
        "POST",
        "/v1/snapshots",
        lambda a: models.Snapshot.from_json(a.body),
        body=_values.encode(body),
        writes=True,
    )


def list_snapshots() -> Call[list[models.Snapshot]]:
    return Call(
        "GET",
        "/v1/snapshots",
        lambda a: [models.Snapshot.from_json(s) for s in a.body.get("snapshots", [])],
    )


def delete_snapshot(name: str) -> Call[None]:
    path = f"/v1/snapshots/{quote(_values.text_of(name, 'name'), safe='')}"
    return Call("DELETE", path, lambda a: None, writes=True)


def archive() -> Call[Json]:
    return Call("GET", "/v1/archive", lambda a: a.body)


def cluster() -> Call[Json]:
    return Call("GET", "/v1/cluster", lambda a: a.body)


def journal() -> Call[Json]:
    return Call("GET", "/v1/journal", lambda a: a.body)
