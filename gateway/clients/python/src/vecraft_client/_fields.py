"""Which fields of a row are its id, vector and text, found as ``vecraft import`` finds them."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from . import _encoded, _values, _vectors
from ._values import is_given
from ._warn import warn
from .errors import InvalidValueError
from .models import Collection

VECTORS = ("vector", "embedding", "embeddings", "vectors", "emb", "embs", "vec", "dense_vector")
_NUMBERED = re.compile(r"(.*?)[\s_.\-\[]*([0-9]{1,7})]?")
_DIMENSION = re.compile(r"|dim|dimension|d|v|vec|vector|e|emb|embedding|x|f|feature|feat|component")
#: So many numbers look like a vector, whatever their name.
_MANY = 16
#: A longer text is not the name of a model.
_NAME_MAX = 60
_NOT_TAKEN = "{} becomes metadata. If it holds the vectors, name it vector"
_SCALARS = frozenset({str, int, float, bool, type(None)})


@dataclass(frozen=True)
class _Names:
    """What the names of the fields say."""

    id: Any
    text: Any
    vectors: tuple[Any, ...]
    dimensions: tuple[Any, ...]


@lru_cache(maxsize=16)
def _names(fields: tuple[Any, ...]) -> _Names:
    lower = {str(field).strip().lower(): field for field in reversed(fields)}

    def find(name: str) -> Any:
        return name if name in fields else lower.get(name)

    vectors = tuple(find(name) for name in VECTORS if name in lower)
    return _Names(find("id"), find("text"), vectors, _dimensions(lower))


def _dimensions(lower: dict[str, Any]) -> tuple[Any, ...]:
    """The longest series of numbered fields without a gap, from 0 or 1."""
    series: dict[str, dict[int, Any]] = {}
    for name, field in lower.items():
        if numbered := _NUMBERED.fullmatch(name):
            series.setdefault(numbered[1], {})[int(numbered[2])] = field
    whole = [
        tuple(fields[number] for number in sorted(fields))
        for prefix, fields in series.items()
        if len(fields) >= (2 if _DIMENSION.fullmatch(prefix) else _MANY)
        and min(fields) <= 1
        and max(fields) - min(fields) == len(fields) - 1
    ]
    return max(whole, key=len, default=())


class Fields:
    """Renames the fields of the rows of one call to ``id``, ``vector`` and ``text``.

    Where the collection embeds texts, a row with a text needs no vector, so that numbers under
    another name remain metadata. Without ``describe`` the collection is taken to embed them, and
    texts stay as they are.
    """

    def __init__(self, describe: Callable[[], Collection] | None = None) -> None:
        self._describe = describe and lru_cache(maxsize=1)(describe)
        self._warn = lru_cache(maxsize=_MANY)(warn)
        self._list: Any = None
        self._had_vector = False
        self._has_usual_column = False

    def awaits_vector(self, given: Mapping[Any, Any]) -> bool:
        """Takes the first rows; true while only a later one can show where the vectors are."""
        usual = [given[name] for name in _names(tuple(given)).vectors]
        if filled := [value for value in usual if is_given(value)]:
            self._has_usual_column = any(
                _is_numbers(value) or (isinstance(value, str) and _encoded.vector_of(value))
                for value in filled
            )
            self._had_vector = self._has_usual_column
            return False
        if not self.needs_vector() or self.embeds():
            return False
        self._had_vector = not usual and is_given(self.named(given).get("vector"))
        return not self._had_vector

    def named(self, given: Mapping[Any, Any]) -> Mapping[Any, Any]:
        """The row with the usual names; the given one is not changed."""
        given = self._with_named_vectors(given)
        if describe := self._describe:
            given = _encoded.with_unpacked(given, lambda: describe().schema, self._warn)
        if isinstance(vector := given.get("vector"), str):
            given = {**given, "vector": _encoded.vector_of(vector) or vector}
        elif isinstance(vector, Mapping) and describe and (defined := describe().vectors):
            if "vector" in defined and defined.keys().isdisjoint(vector) and "" not in vector:
                vector = {"vector": vector}
            # Qdrant has the named vectors in place of the default one, which has the empty name.
            named = {_vectors.Field(f"{_vectors.PREFIX}{n}"): v for n, v in vector.items() if n}
            given = {**given, **named, "vector": vector.get("")}
        if "id" in given and is_given(given.get("vector")):
            return given
        row = dict(given)
        names = _names(tuple(row))
        if names.id not in (None, "id"):
            self._take_id(row, names.id)
        if is_given(row.get("vector")):
            return row
        if self._has_default_vector() and (vector := self._take_vector(row, names)) is not None:
            row["vector"] = vector
        elif isinstance(text := row.get(names.text), str):
            row["text"] = text
        return row

    def with_gap_stated(self, row: Mapping[Any, Any]) -> Mapping[Any, Any]:
        """A named row that lacks the vector of its column, as one that is meant to have none.

        That applies where nothing would embed or search its text.
        """
        if is_given(row.get("vector")):
            self._had_vector = True
            return row
        columns = [name for name in (*_names(tuple(row)).vectors, self._list) if name in row]
        inner = row["metadata"] if is_given(row.get("metadata")) else {}
        if (
            not (columns or self._had_vector)
            or any(is_given(row[name]) for name in columns)
            or not (isinstance(row.get("text"), str) and isinstance(inner, Mapping))
            or self.embeds()
            or not self.needs_vector()
        ):
            return row
        self._warn(
            "rows without a vector are stored without one, although other rows have one;"
            " skip_bad_rows=True leaves them out"
        )
        rest = {name: value for name, value in row.items() if name not in (*columns, "text")}
        return {**rest, "vectors": {}, "metadata": {"text": row["text"], **inner}}

    def _with_named_vectors(self, row: Mapping[Any, Any]) -> Mapping[Any, Any]:
        """The row, where a field with the name of a vector of the collection is that vector."""
        # Most rows have nothing that could be one, and need no description.
        if self._describe is None or all(
            type(value) in _SCALARS or name in ("vector", "metadata") for name, value in row.items()
        ):
            return row
        defined = self._describe().vectors
        if defined.keys().isdisjoint(row):
            return row
        has_default = self._describe().dimension > 0
        own = ("id", "text", "metadata", *(["vector"] if has_default else []))
        return {
            _vectors.PREFIX + name if name in defined and name not in own else name: value
            for name, value in row.items()
        }

    def named_vectors(self) -> frozenset[str] | None:
        """See ``_vectors.names_in``."""
        return _vectors.names_in(self._describe()) if self._describe else None

    def note_missing_words(self, row: Mapping[Any, Any]) -> None:
        """Warns of a row with texts that no search of the collection can find."""
        inner = row.get("metadata")
        fields = {**row, **inner} if isinstance(inner, Mapping) else row
        texts = [str(n) for n, value in fields.items() if isinstance(value, str) and n != "id"]
        if self._describe is None or not texts or is_given(row.get("vector")):
            return
        known = self._describe()
        outermost = {_encoded.keys_of(path)[0] for path in known.text_fields}
        if outermost and not (known.dimension or known.vectors) and outermost.isdisjoint(fields):
            self._warn(
                f"the first row has none of the text fields {', '.join(sorted(known.text_fields))},"
                f" so no search finds its words; its texts are in {', '.join(texts[:_MANY])}."
                " Rename the field, or add it to the text_fields of the collection"
            )

    def _has_default_vector(self) -> bool:
        return self._describe is None or self._describe().dimension > 0

    def needs_vector(self) -> bool:
        """Whether a row without vector and text is probably a mistake in this collection."""
        if self._describe is None or not self._has_default_vector():
            return False
        return self.embeds() or not (self._describe().text_fields or self._describe().vectors)

    def keeps_text(self) -> bool:
        """Whether the server is known to store the text of a record."""
        return self._describe is not None and bool(self._describe().text_fields)

    def embeds(self) -> bool:
        """Whether the server makes vectors of texts."""
        return self._describe is None or bool(self._describe().raw.get("embedding"))

    def has_passages(self) -> bool:
        """Whether the time to embed a text grows with its length."""
        raw = self._describe().raw if self._describe else {}
        return bool(raw.get("embedding", {}).get("passages"))

    def _replaces_text(self, vector: Any) -> bool:
        if self._describe is None:
            return False
        return not self.embeds() or len(vector) == self._describe().dimension

    def _take_id(self, row: dict[Any, Any], name: Any) -> None:
        try:
            row["id"] = _values.record_id(row[name])
            del row[name]
        except InvalidValueError:
            self._warn(f"field {name} is not the id where it is neither a text nor an integer")

    def _take_vector(self, row: dict[Any, Any], names: _Names) -> Any:
        has_text = names.text is not None
        for name in names.vectors:
            if _is_numbers(row[name]) and (not has_text or self._replaces_text(row[name])):
                return row.pop(name)
        for name in names.vectors:
            if self._describe and isinstance(text := row[name], str):
                numbers = _encoded.vector_of(text)
                if numbers and not (has_text and self.embeds()):
                    del row[name]
                    return numbers
                if numbers or (len(text) > _NAME_MAX and name != "embedding"):
                    self._warn(_NOT_TAKEN.format(name))
                if numbers:
                    row["metadata"] = {name: row.pop(name), **_encoded.metadata_in(row)}
                    return None
        if is_given(row.get("embedding")):
            return row.pop("embedding")
        if self._has_usual_column and any(not is_given(row[name]) for name in names.vectors):
            return None
        if names.dimensions and not (has_text and self.embeds()):
            return [row.pop(name) for name in names.dimensions]
        others = {n: v for n, v in row.items() if not str(n).startswith(_vectors.PREFIX)}
        values = {name: value for name, value in others.items() if _is_floats(value)}
        if not values and self._describe:
            values = self._floats_in_texts(others, len(others) < len(row) or "vectors" in row)
        lists = list(values)
        if has_text and (lists or names.dimensions) and self.embeds():
            long = [str(name) for name in lists if len(values[name]) >= _MANY]
            if len(names.dimensions) >= _MANY:
                long.append(f"{names.dimensions[0]} to {names.dimensions[-1]}")
            if long:
                self._warn(
                    f"the texts are embedded; the numbers in {', '.join(long)} become metadata."
                    " If they are the vectors, name the column vector"
                )
            return None
        # The first choice holds, so that a gap does not make another column the vector.
        if self._list is None and len(lists) == 1:
            self._list = lists[0]
        elif self._list is None:
            return None
        vector = row.get(self._list)
        vector = _encoded.array_of(vector) if isinstance(vector, str) else vector
        if not _is_numbers(vector):
            return None
        del row[self._list]
        return vector

    def _floats_in_texts(self, row: Mapping[Any, Any], has_named: bool) -> dict[Any, list[float]]:
        """By field. In a row that needs no vector they stay metadata: they may be coordinates."""
        found = {
            name: numbers
            for name, value in row.items()
            if isinstance(value, str)
            and "." in value
            and len(numbers := _encoded.array_of(value) or []) > 1
        }
        if found and (has_named or not self.needs_vector()):
            self._warn(_NOT_TAKEN.format(next(iter(found))))
            return {}
        return found


def _is_numbers(value: Any) -> bool:
    is_list = (
        hasattr(value, "__len__") and hasattr(value, "tolist") and getattr(value, "ndim", 1) > 0
    )
    if not (is_list or isinstance(value, (list, tuple))) or len(value) == 0:
        return False
    first = next(iter(value))
    return hasattr(first, "__float__") and not isinstance(first, (str, bool))


def _is_floats(value: Any) -> bool:
    if not _is_numbers(value) or len(value) < 2:
        return False
    return any(
        isinstance(number, float) or "float" in str(getattr(number, "dtype", ""))
        for number in value
    )


def with_plain_columns(row: dict[Any, Any], unpacks: bool = False) -> dict[Any, Any]:
    """The row of a table, where a column that only has the name of a record's field is metadata.

    JSON text in ``metadata`` stays in its place if the caller ``unpacks`` it.
    """
    plain = {
        name: row.pop(name)
        for name, kind in (("collection", ()), ("metadata", Mapping), ("text", str))
        if is_given(row.get(name))
        and not isinstance(row[name], kind)
        and not (unpacks and name == "metadata" and _encoded.is_object(row[name]))
    }
    if plain:
        inner = row.get("metadata")
        row["metadata"] = {**plain, **inner} if isinstance(inner, Mapping) else plain
    return row
