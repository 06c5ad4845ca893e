"""The records that the files of one folder have in a collection."""

from __future__ import annotations

import hashlib
import re
import uuid
import warnings
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from vecraft_client import InvalidArgumentError, OutcomeUnknownError, Upsert, VecraftError
from vecraft_client._sync import Operations
from vecraft_client._values import ID_BYTES_MAX, refused
from vecraft_client._warn import warn

from .. import _pending
from . import fields
from .file import File, Identity
from .readers.document import Document

_NAME_BYTES_MAX = 255
_PAGE = 256
_CONFLICTS_MAX = 5
_ENGLISH_MODEL = re.compile(r"/(all-MiniLM|all-mpnet|multi-qa-|e5-|bge-\w+-en)")


@dataclass
class Stored:
    """The records of one file."""

    digest: str = ""
    #: Identifies the folder that it came from; None if an earlier release has written it.
    origin: str | None = None
    #: The digest, the reader and the number of parts that each record names, by its id.
    parts: dict[str, tuple[str, str | None, int]] = field(default_factory=dict)

    def is_of(self, file: Identity) -> bool:
        """Not after a run that was interrupted between the parts of a long text."""
        return set(self.parts.values()) == {(file.digest, file.reader, len(self.parts))}


class Source:
    """Reads and writes the records whose ids begin with its name."""

    def __init__(self, client: Operations, collection: str, name: str) -> None:
        # With a slash, two sources could have the same id.
        if "/" in name or not 1 <= len(name.encode()) <= _NAME_BYTES_MAX:
            raise refused(
                f"a source has 1 to {_NAME_BYTES_MAX} bytes and no slash, unlike {name!r}", "source"
            )
        self.name = name
        self._client = client
        self._collection = collection
        self._embeds_later = False
        #: Whether the model of the collection is known to have learned only English.
        self.reads_only_english = False

    def require_texts(self) -> None:
        info = self._client.get_collection(self._collection)
        model = str(info.raw.get("embedding", {}).get("model"))
        self.reads_only_english = bool(_ENGLISH_MODEL.search(model))
        if not info.raw.get("embedding") and "text" not in info.text_fields:
            raise refused(
                f"collection {info.name} has neither an embedding nor the text field 'text',"
                " so no search would find a file",
                "collection",
            )

    def prepare(self) -> None:
        """Lets searches find the names of files."""
        info = self._client.get_collection(self._collection)
        self._embeds_later = bool(info.raw.get("embedding", {}).get("passages"))
        changes: dict[str, Any] = {}
        if "text" in info.text_fields and fields.NAMES not in info.text_fields:
            language = info.raw["text_fields"]["text"].get("language")
            changes["text_fields"] = {fields.NAMES: {"language": language} if language else {}}
        try:
            if changes:
                self._client.alter_collection(info.name, **changes)
        except VecraftError as error:
            if not 400 <= error.status < 429:
                raise
            warn(f"to search the names of files, give {info.name} {changes}: {error.message}")

    def model_failure(self) -> str | None:
        """Why a record that is written now would not get its vectors, if the model fails."""
        if self._embeds_later:
            # No cache has the vector of this text.
            query = {"query": {"nearest": {"text": f"test {uuid.uuid4().hex}"}}, "k": 1}
            try:
                with warnings.catch_warnings():
                    warnings.simplefilter("ignore")
                    self._client.query(self._collection, query)
            except VecraftError as error:
                if error.code not in ("embedding_unavailable", "invalid_argument"):
                    raise
                return error.message
        return None

    def _id(self, path: str, part: int = 1) -> str:
        # No path has an empty name in it.
        whole = f"{self.name}/{path}{f'//{part}' * (part > 1)}".encode()
        if len(whole) <= ID_BYTES_MAX:
            return whole.decode()
        end = "~" + hashlib.sha256(whole).hexdigest()[:32]
        return whole[: ID_BYTES_MAX - len(end)].decode(errors="ignore") + end

    def stored(self) -> dict[str, Stored]:
        """By path. Records that another program has written are left out."""
        stored: dict[str, Stored] = {}
        prefix = self.name + "/"
        first, size = prefix, _PAGE
        while first.startswith(prefix):
            query = {"from_id": first, "fields": ["path", "digest", "sync"], "k": size}
            try:
                with warnings.catch_warnings():
                    # The records of an earlier release or of another program lack these fields.
                    warnings.filterwarnings("ignore", "no record has a value in field")
                    page = self._client.query(self._collection, query, consistency_level="strong")
            except VecraftError as error:
                if error.code != "limit_exceeded" or size == 1:
                    raise
                size //= 2
                continue
            for record in page.results:
                path, digest = record.metadata.get("path"), record.metadata.get("digest")
                state = _state(record.metadata)
                if isinstance(digest, str) and record.id == self._id(
                    str(path), state.get("part", 1)
                ):
                    one = stored.setdefault(str(path), Stored(digest, state.get("origin")))
                    one.parts[record.id] = digest, state.get("reader"), state.get("parts", 1)
            first = page.next_id or ""
        return stored

    def added_by_hand(self, path: str) -> tuple[dict[str, Any], int | None]:
        """These fields, and the version of the record that has them."""
        ids = [self._id(path)]
        for old in self._client.get_many(self._collection, ids, consistency_level="strong"):
            own = _own(old.metadata)
            return {
                name: value for name, value in old.metadata.items() if name not in own
            }, old.version
        return {}, None

    def _merged(self, record: Upsert) -> Upsert:
        """With the fields that were added by hand while its file was read."""
        kept, version = self.added_by_hand(record.metadata["path"])
        state = record.metadata["sync"]
        state = state | {"fields": [name for name in state["fields"] if name not in kept]}
        return replace(
            record, metadata=_own(record.metadata) | kept | {"sync": state}, if_version=version
        )

    def write(self, records: list[Upsert]) -> dict[str, str]:
        """Writes, and repeats those whose stored record has changed in the meantime."""
        failed: dict[str, str] = {}
        for _ in range(_CONFLICTS_MAX):
            conflicts: set[str] = set()
            failed |= self._write(records, conflicts)
            if not (records := [self._merged(one) for one in records if one.id in conflicts]):
                break
        return failed | {
            one.metadata["path"]: "another program keeps changing its record" for one in records
        }

    def records(
        self, path: str, file: File, document: Document, origin: str, kept: dict[str, Any]
    ) -> list[Upsert]:
        described = fields.described(path, file.modified, document)
        texts = list(fields.parts(document))
        state = {
            "names": fields.names(path, described["title"]),
            "fields": sorted(described.keys() - kept.keys() - {*fields.BASIC, "sync"}),
            "reader": file.reader,
            "origin": origin,
            "parts": len(texts),
        }
        shared = described | kept | {"path": path, "source": self.name, "digest": file.digest}
        # Named in the metadata, a text too long to keep is refused rather than only embedded.
        return [
            Upsert(
                self._id(path, part),
                text=text,
                metadata=shared | {"sync": state | {"part": part}, "text": text},
            )
            for part, text in enumerate(texts, 1)
        ]

    def with_vectors_of(self, path: str, record: Upsert) -> Upsert:
        """Spares a renamed or copied file its embedding."""
        # A switch of models between this read and the write would make them foreign vectors.
        if not self._client.get_collection(self._collection).raw.get("standby_embedding"):
            ids = [self._id(path, record.metadata["sync"]["part"])]
            for old in self._client.get_many(self._collection, ids, consistency_level="strong"):
                if old.passages and old.metadata.get("text") == record.text:
                    return replace(record, vector=old.vector, passages=old.passages)
        return record

    def _write(self, records: list[Upsert], conflicts: set[str]) -> dict[str, str]:
        """Returns the paths of those that the server refuses, with the reasons.

        Adds the ids of those whose version has changed to the conflicts.
        """
        try:
            result = self._client.upsert(
                self._collection, [replace(one, embed_later=self._embeds_later) for one in records]
            )
        except InvalidArgumentError as error:
            if self._embeds_later and error.code == "unknown_field":
                # The server is of an earlier release.
                self._embeds_later = False
                return self._write(records, conflicts)
            if len(records) == 1 and records[0].passages:
                # Its vectors may exceed a request.
                return self._write([replace(records[0], vector=None, passages=None)], conflicts)
            if len(records) == 1:
                metadata = dict(records[0].metadata)
                name = (error.field or "").partition("metadata.")[2].partition(".")[0]
                if name in metadata and name in metadata["sync"]["fields"]:
                    warn(f"{records[0].id} is stored without its field {name}: {error.message}")
                    del metadata[name]
                    return self._write([replace(records[0], metadata=metadata)], conflicts)
                reason = f"the server refuses it: {error.message}"
                if error.code == "limit_exceeded":
                    reason += "; split the file, or raise the server's limits of text and metadata"
                return {records[0].metadata["path"]: reason}
            half = len(records) // 2
            return self._write(records[:half], conflicts) | self._write(records[half:], conflicts)
        if result.undecided:
            raise OutcomeUnknownError(
                f"{result.undecided[0].id} may not be written; sync again",
                status=503,
                code="outcome_unknown",
                request_id=result.request_id,
            )
        conflicts.update(one.id for one in result.conflicts)
        return {}

    def _without_vectors(self) -> dict[str, Any]:
        return {"source": self.name, "$not": {"$has_vector": True}}

    def _count_without_vectors(self) -> int:
        return self._client.count(
            self._collection, filters=self._without_vectors(), consistency_level="strong"
        )

    def pending(self) -> Iterator[int]:
        """How many records wait for their vectors, until that no longer changes."""
        if self._embeds_later:
            yield from _pending.remaining(
                self._client, self._collection, self._count_without_vectors
            )

    def embed_now(self) -> dict[str, str]:
        """Writes the waiting records in the ordinary way, which gives the reason for each."""
        self._embeds_later = False
        failed: dict[str, str] = {}
        for one in self._client.scroll(self._collection, filters=self._without_vectors()):
            if _state(one.metadata) and (text := one.metadata.get("text")):
                again = Upsert(one.id, text=text, metadata=one.metadata, if_version=one.version)
                failed |= self._write([again], set())
        return {path: f"only its words are found, because {why}" for path, why in failed.items()}

    def remove(self, ids: list[str]) -> None:
        if ids:
            self._client.delete_many(self._collection, ids=ids)


def _own(metadata: Mapping[str, Any]) -> dict[str, Any]:
    """The fields that a run has written."""
    written = {*fields.BASIC, "sync", *_state(metadata).get("fields", ())}
    return {name: value for name, value in metadata.items() if name in written}


def _state(metadata: Mapping[str, Any]) -> dict[str, Any]:
    return state if isinstance(state := metadata.get("sync"), dict) else {}
