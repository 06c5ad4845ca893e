"""What is written: records, patches and deletes, and how they are sent."""

from __future__ import annotations

import re
from array import array
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from . import _values, _vectors
from ._copies import Copies
from ._types import Json, NamedVectors, SupportsToDict, Vector
from ._warn import warn
from .errors import VecraftError

#: By the server's default, the metadata of a record may have this many bytes of JSON.
METADATA_BYTES_MAX = 1 << 20
#: Where the text of a record is kept, as ``vecraft import`` does.
TEXT = "text"


class _NoCollection(str):
    """The collection of a record that names none: equal to ``default``, known by its type."""


_NO_COLLECTION = _NoCollection("default")


def plain_vector(vector: Vector) -> list[float]:
    """The vector as a list of Python's numbers."""
    _values.floats_of(vector)
    values = vector.tolist() if hasattr(vector, "tolist") else list(vector)
    if len(values) == 1 and not isinstance(values[0], (int, float, str)):
        return plain_vector(values[0])
    return [float(value) for value in values]


#: How a record with a vector begins.
VECTOR_PREFIX = b'{"vector":'


def record_json(
    body: Json,
    vector: Vector | None,
    at: str = "",
    write: Callable[[array[float]], bytes] = _values.vector_json,
) -> bytes:
    """The body with the vector in it; ``at`` is its place in the request, with a dot."""
    return with_vector(_values.encode(body), vector, at, write)


def with_vector(
    rest: bytes, vector: Vector | None, at: str, write: Callable[[array[float]], bytes]
) -> bytes:
    """The same for a body that is JSON already."""
    if vector is None:
        return rest
    numbers = write(_values.floats_of(vector, f"{at}vector"))
    return b"".join((VECTOR_PREFIX, numbers, b"" if rest == b"{}" else b",", rest[1:]))


def is_packed(record: bytes) -> bool:
    """Whether a record, or a search, has its vector as bytes."""
    return record.startswith(VECTOR_PREFIX + b'"')


def unpacked(record: bytes) -> bytes:
    """The record with its vector as numbers."""
    if not is_packed(record):
        return record
    begin = len(VECTOR_PREFIX) + 1
    end = record.index(b'"', begin)
    return VECTOR_PREFIX + _values.unpacked_json(record[begin:end]) + record[end + 1 :]


def refuses_packed(error: VecraftError) -> bool:
    """Whether the error is that of a server of the first release, which takes numbers only."""
    return (
        (error.status, error.code) == (400, "invalid_argument")
        and (error.field or "").endswith("vector")
        and "an array of numbers" in error.message
    )


def content_of(
    *,
    vector: Vector | None,
    vectors: NamedVectors | None,
    text: str | None,
    metadata: Mapping[str, Any] | None,
    at: str = "",
    server_keeps_text: bool = False,
    id: str | None = None,
) -> Json:
    """Named vectors, text and metadata of a record, as the API has them.

    The text is kept in the metadata, unless the caller gives that field. With a vector it is sent
    as metadata alone: nothing is to be embedded. It is sent only once if the server is known to
    keep it, which the first release does not.
    """
    kept = _values.metadata_of(metadata, f"{at}metadata")
    content: Json = {}
    if vectors is not None and (vectors or vector is None):
        content["vectors"] = _vectors.vectors_of(vectors, f"{at}vectors")
    if text is not None:
        text = _values.text_of(text, f"{at}text")
        which = "" if id is None else f" (id {id!r})"
        if vector is None or (server_keeps_text and TEXT not in kept):
            content["text"] = text
        elif kept.get(TEXT, text) != text:
            warn(
                f"{at}text is neither embedded nor kept: the record has a vector, and another text"
                f" in its metadata{which}"
            )
        if TEXT not in kept and not server_keeps_text:
            with_text = {**kept, TEXT: text}
            if len(_values.encode(with_text)) <= METADATA_BYTES_MAX:
                kept = with_text
            else:
                fate = "searched but not kept" if vector is None else "neither searched nor kept"
                warn(f"{at}text is {fate}: metadata has {METADATA_BYTES_MAX} bytes{which}")
    if kept:
        content["metadata"] = kept
    return content


@dataclass(frozen=True)
class Upsert:
    """A record to write. Each of its parts is optional.

    The text is kept as ``metadata["text"]``, unless the metadata has that field already; the
    collection's embedding makes a vector of it, unless the record has one. ``vectors`` are the
    named ones; ``vectors={}`` states that a record without a vector is intended.
    ``if_absent`` writes only when there is none, ``if_present`` only when there is one,
    ``if_version`` only over that version. ``passages`` are those of a record that was read with
    the same text; nothing is embedded then. With ``embed_later``, a collection with passages
    stores the text at once, and embeds it afterwards.
    """

    id: str
    vector: Vector | None = None
    text: str | None = None
    metadata: Mapping[str, Any] = field(default_factory=dict)
    if_absent: bool = False
    if_version: int | None = None
    collection: str = _NO_COLLECTION
    vectors: NamedVectors | None = None
    if_present: bool = False
    passages: Sequence[Mapping[str, Any]] | None = None
    embed_later: bool = False

    def item(self) -> Json:
        """The record as an item of a batch."""
        item = self._fields("")
        if self.vector is not None:
            item["vector"] = plain_vector(self.vector)
        return item

    def operation(self) -> Json:
        """The record as an operation of a transaction."""
        return {"collection": str(self.collection), "upsert": self.item()}

    def _fields(self, at: str, server_keeps_text: bool = False) -> Json:
        """Everything but the vector and the collection."""
        item: Json = {"id": _values.record_id(self.id, f"{at}id")}
        item |= content_of(
            vector=self.vector,
            vectors=self.vectors,
            text=self.text,
            metadata=self.metadata,
            at=at,
            server_keeps_text=server_keeps_text,
            id=item["id"],
        )
        if self.passages:
            item["passages"] = _values.json_of(self.passages, f"{at}passages")
        if self.embed_later:
            item["embed_later"] = True
        if self.if_absent:
            item["if_absent"] = True
        if self.if_present:
            item["if_present"] = True
        return item | _condition(self.if_version, at)


@dataclass(frozen=True)
class Patch:
    """A change of a record that must exist. None as a value removes the key, or the vector.

    In ``vectors`` the default vector has the empty name. The paths of ``remove``, such as ``a.b``
    or ``a[].b``, are removed first. Then the metadata merges into the object at the path ``at``, by
    default the whole, or with ``replace`` takes its place.
    """

    id: str
    metadata: Mapping[str, Any] = field(default_factory=dict)
    if_version: int | None = None
    collection: str = "default"
    vector: Vector | None = None
    vectors: NamedVectors | None = None
    replace: bool = False
    at: str | None = None
    remove: Sequence[str] = ()

    def operation(self, at: str = "") -> Json:
        """The patch as an operation of a transaction."""
        patch: Json = {
            "id": _values.record_id(self.id, f"{at}id"),
            **changes_of(self.metadata, self.vector, self.vectors, at),
            **edit_of(self.replace, self.at, self.remove, at),
        }
        return {"collection": self.collection, "patch": patch | _condition(self.if_version, at)}


def changes_of(
    metadata: Mapping[str, Any] | None,
    vector: Vector | None,
    vectors: NamedVectors | None,
    at: str = "",
) -> Json:
    """What a patch changes, as the API has it."""
    changes: Json = {"metadata": _values.metadata_of(metadata, f"{at}metadata")}
    named = {} if vectors is None else _vectors.vectors_of(vectors, f"{at}vectors")
    if vector is not None:
        changes["vector"] = _values.floats_of(vector, f"{at}vector").tolist()
    elif "" in named:
        changes["vector"] = named.pop("")
    return changes | ({"vectors": named} if named else {})


def edit_of(replace: bool, path: str | None, remove: Sequence[str], at: str = "") -> Json:
    """What a patch does with metadata besides merging it, as the API has it."""
    edit: Json = {"replace": True} if replace else {}
    if path is not None:
        edit["at"] = _values.text_of(path, f"{at}at")
    if paths := _values.texts(remove, f"{at}remove"):
        edit["remove"] = paths
    return edit


@dataclass(frozen=True)
class Delete:
    """A record to delete."""

    id: str
    if_version: int | None = None
    collection: str = "default"

    def operation(self, at: str = "") -> Json:
        """The delete as an operation of a transaction."""
        delete: Json = {"id": _values.record_id(self.id, f"{at}id")}
        return {"collection": self.collection, "delete": delete | _condition(self.if_version, at)}


def upsert_json(
    record: Upsert,
    at: str,
    collection: str | None = None,
    write: Callable[[array[float]], bytes] = _values.vector_json,
    server_keeps_text: bool = False,
) -> bytes:
    """The record as JSON; it may name no other collection than the one it is written to."""
    named = not isinstance(record.collection, _NoCollection)
    if named and collection not in (None, record.collection):
        raise _values.refused(
            f"the record is for collection {record.collection!r}, the call writes to"
            f" {collection!r}",
            f"{at}collection",
        )
    return record_json(record._fields(at, server_keeps_text), record.vector, at, write)


def _condition(if_version: int | None, at: str) -> Json:
    if if_version is None:
        return {}
    return {"if_version": str(_values.whole(if_version, f"{at}if_version"))}


def operation_json(operation: Upsert | Patch | Delete, index: int) -> bytes:
    """An operation of a transaction as JSON."""
    at = f"operations[{index}]."
    if not isinstance(operation, (Upsert, Patch, Delete)):
        raise _values.refused(
            f"{_values.shown(operation)} is not an Upsert, a Patch or a Delete", at[:-1]
        )
    name = _values.collection_name(operation.collection, f"{at}collection")
    if isinstance(operation, Upsert):
        record = upsert_json(operation, f"{at}upsert.")
        return f'{{"collection":"{name}","upsert":'.encode() + record + b"}"
    kind = "patch" if isinstance(operation, Patch) else "delete"
    return _values.encode(operation.operation(f"{at}{kind}."))


# --- records as people have them ----------------------------------------------------------------

#: Records to write: ``Upsert`` or dictionaries, one or many, or a table with a row for each.
Records = Iterable[Upsert | Mapping[str, Any]] | Upsert | Mapping[str, Any] | SupportsToDict

_FIELDS = frozenset({"id", "vector", "text", "metadata", "if_absent", "if_version", "collection"})


_EXPORTED = frozenset({"id", "metadata", "version"})
_VERSION = re.compile(r"\d{17,19}")


#: Returns ``_vectors.names_in`` of the collection; it is called only where a record needs it.
Defined = Callable[[], frozenset[str] | None]


def record_of(
    record: Any,
    at: str,
    needs_vector: Callable[[], bool] = lambda: False,
    defined: Defined = lambda: None,
    copies: Copies | None = None,
) -> Upsert:
    """A record, also one that was read, or out of a dictionary.

    Other fields of a dictionary are metadata, as in ``vecraft import``; but the version in a line
    of ``vecraft export`` is not. Where the collection ``needs_vector``, a dictionary without one is
    taken for a mistake, unless it has ``vectors``, or ``metadata`` and no unknown field.
    """
    if isinstance(record, Upsert):
        return record
    if was_read := all(hasattr(record, name) for name in ("id", "vector", "metadata")):
        record = _as_read(record, at, copies or Copies())
    if not isinstance(record, Mapping):
        raise _values.refused(
            f"{_values.shown(record)} is not a record: use Upsert(...) or a dictionary with id and"
            " vector or text",
            at[:-1],
        )
    given = {name: value for name, value in record.items() if name in _FIELDS}
    others = {name: value for name, value in record.items() if name not in _FIELDS}
    expects_vector = bool(others) or "vector" in record
    is_export = record.keys() - {"vector", "vectors", "passages", "embed_later"} == _EXPORTED
    if is_export and _VERSION.fullmatch(str(record["version"])):
        del others["version"]
        given["passages"] = others.pop("passages", None)
        given["embed_later"] = others.pop("embed_later", False)
        was_read = True
        # So dataclasses.asdict() has a record that was read without its vectors.
        if others.get("vectors") is None:
            others.pop("vectors", None)
    for name in ("vector", "text", "metadata", "if_version"):
        value = given.get(name)
        if value is not None and not hasattr(value, "__len__") and _values.is_missing(value):
            del given[name]
    if given.get("vector") is None and others.get("embedding") is not None:
        given["vector"] = others.pop("embedding")
    likely = was_read or (given.get("vector") is None and given.get("text") is None)
    if others and (named := _take_named(others, likely, defined)) is not None:
        given["vectors"] = named
    if "id" not in given:
        raise _values.refused(f"the record has no id; its fields are {_names(record)}", f"{at}id")
    if all(given.get(name) is None for name in ("vector", "vectors", "text")):
        is_empty = not others and given.get("metadata") is None
        if is_empty or (expects_vector and needs_vector()):
            raise _values.refused(
                f"the record has neither vector nor text; its fields are {_names(record)}."
                ' If that is intended, give it "vectors": {}',
                f"{at}vector",
            )
    inner = given.pop("metadata", None) or {}
    if not isinstance(inner, Mapping):
        raise _values.refused(f"{_values.shown(inner)} is not a dictionary", f"{at}metadata")
    for name in inner:
        if name in others:
            raise _values.refused(
                f"field {name} is given twice, inside and outside of metadata", f"{at}{name}"
            )
    return Upsert(metadata={**others, **inner}, **given)


def _as_read(record: Any, at: str, copies: Copies) -> Json:
    vectors = getattr(record, "vectors", None)
    if hasattr(record, "score") and not vectors:
        # A hit does not say whether it has no vectors or came without them.
        vectors = None
    if record.vector is None and vectors is None:
        if (text := copies.text_for_missing_vectors(record)) is None:
            # Writing it would remove the vectors that it has.
            raise _values.refused(
                "the record has neither vector nor text: it was read without its vectors."
                ' Read it with include=["metadata", "vector"]',
                f"{at}vector",
            )
    else:
        text = copies.text_for_foreign_vector(record)
    content = {"vector": record.vector} if text is None else {"text": text}
    fields = {"id": record.id, **content, "metadata": record.metadata}
    return fields if vectors is None else fields | {"vectors": vectors}


def _take_named(others: dict[Any, Any], likely: bool, defined: Defined) -> Json | None:
    """Takes the named vectors out of the fields that would be metadata.

    In the first releases they are metadata, so the collection decides, unless vectors are
    ``likely`` and the values have their form.
    """

    def are_vectors(field: str, values: Mapping[Any, Any]) -> bool:
        has_form = _vectors.look_named(values)
        if isinstance(field, _vectors.Field) or (likely and has_form):
            return True
        if (names := defined()) is not None:
            return has_form or not names.isdisjoint(values)
        if has_form and not all(map(_vectors.is_absent, values.values())):
            warn(
                f"field {field} is stored as metadata, because the collection has no named vectors."
                " Define them there, or put the field into metadata"
            )
        return False

    named = None
    if isinstance(others.get("vectors"), Mapping) and are_vectors("vectors", others["vectors"]):
        named = dict(others.pop("vectors"))
    for key in [n for n in others if isinstance(n, str) and n.startswith(_vectors.PREFIX)]:
        one = {key.removeprefix(_vectors.PREFIX): others[key]}
        if are_vectors(key, one):
            named = (named or {}) | one
            del others[key]
    return named


def _names(record: Mapping[Any, Any]) -> str:
    names = ", ".join(str(name) for name in list(record)[:20])
    return names + (", ..." if len(record) > 20 else "") if names else "none"
