"""Records that are copied between collections: which of them need another vector."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _values
from ._types import Json
from ._warn import warn

if TYPE_CHECKING:
    from .models import Collection, Record


class _Origin(NamedTuple):
    """Where a record was read, and the text that it had then."""

    collection: Any
    model: Json
    text: str | None


def _text(metadata: Any) -> str | None:
    text = metadata.get("text") if isinstance(metadata, Mapping) else None
    return text if isinstance(text, str) and text.strip() else None


def _model(collection: Collection | None) -> Json | None:
    """The settings that decide the vector of a text; None if the collection embeds none."""
    if collection is None or not (settings := collection.raw.get("embedding")):
        return None
    # A digest identifies the files, whatever their name.
    ignored = ("api_key_ref", "revision", *(["model"] if "digest" in settings else []))
    deciding = {name: value for name, value in settings.items() if name not in ignored}
    return deciding | {"dimension": collection.dimension}


def has_passages(collection: Collection | None) -> bool:
    """Whether a write to it makes passages, for the serving embedding or the standby."""
    raw = collection.raw if collection else {}
    return any("passages" in (raw.get(name) or {}) for name in ("embedding", "standby_embedding"))


class Origins:
    """Marks the records of one scroll with the model of their collection."""

    def __init__(self) -> None:
        self._asked = False
        self._collection: Any = None
        self._model: Json | None = None

    def needs_collection(self, records: Sequence[Record]) -> bool:
        """True once, for the first page with a vector that may be that of a text."""
        if self._asked:
            return False
        self._asked = any(record.vector and _text(record.metadata) for record in records)
        return self._asked

    def describe(self, collection: Collection, as_of: int | None) -> None:
        self._collection, self._model = collection.raw.get("id"), _model(collection)
        if as_of is not None and as_of < int(collection.raw.get("embedding_since", 0)):
            # The model of that moment is not described, so it equals no other.
            self._model = {"as_of": as_of}

    def marked(self, records: Sequence[Record]) -> Iterator[Record]:
        for record in records:
            if self._model is not None:
                origin = _Origin(self._collection, self._model, _text(record.metadata))
                object.__setattr__(record, "_origin", origin)
            yield record


class Copies:
    """Decides for the records of one call whether their text is sent in place of their vector."""

    def __init__(self, describe: Callable[[], Collection | None] = lambda: None) -> None:
        self._describe = describe
        self._warned = False

    def text_for_missing_vectors(self, record: Any) -> str | None:
        """Of a record that was read without its vectors, if that text makes the only one."""
        if (text := _text(record.metadata)) is None:
            return None
        target = self._describe()
        return text if target and _model(target) and not target.vectors else None

    def text_for_foreign_vector(self, record: Any) -> str | None:
        """Of a record whose vector is of another model, of an earlier text, or of a passage."""
        if getattr(record, "_pending", False) and (target := self._describe()) and _model(target):
            return _text(record.metadata)
        if passages := getattr(record, "_passages", ()):
            target = self._describe()
            # Even an only passage would count as the caller's own vector, and outlive its text.
            if has_passages(target) or (len(passages) > 1 and _model(target)):
                return _text(record.metadata)
        origin: _Origin | None = getattr(record, "_origin", None)
        if origin is None or record.vector is None:
            return None
        target = self._describe()
        if target is None or (model := _model(target)) is None:
            return None
        text = _text(record.metadata)
        if model == origin.model:
            # In the record's own collection the server detects whether the vector is the caller's.
            is_edited = origin.text not in (None, text)
            return text if is_edited and target.raw.get("id") != origin.collection else None
        if text is None and not self._warned:
            self._warned = True
            warn(
                f"records without a text, first id {_values.shown(record.id)}, keep their vectors,"
                f" although they come from a collection with another embedding than {target.name}"
            )
        return text
