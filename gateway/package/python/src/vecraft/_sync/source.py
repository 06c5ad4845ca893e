"""The records that the files of one folder have in a collection."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from typing import Any

from vecraft_client import InvalidArgumentError, OutcomeUnknownError, Upsert, VecraftError
from vecraft_client._sync import Operations
from vecraft_client._values import ID_BYTES_MAX, refused

from .readers import Document

_NAME_BYTES_MAX = 255
_TITLE_CHARS_MAX = 200
_PAGE = 256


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

    def require_texts(self) -> None:
        info = self._client.get_collection(self._collection)
        if not info.raw.get("embedding") and "text" not in info.text_fields:
            raise refused(
                f"collection {info.name} has neither an embedding nor the text field 'text',"
                " so no search would find a file",
                "collection",
            )

    def _id(self, path: str) -> str:
        whole = f"{self.name}/{path}".encode()
        if len(whole) <= ID_BYTES_MAX:
            return whole.decode()
        end = "~" + hashlib.sha256(whole).hexdigest()[:32]
        return whole[: ID_BYTES_MAX - len(end)].decode(errors="ignore") + end

    def digests(self) -> dict[str, str]:
        """By path. Records that another program has written are left out."""
        digests = {}
        prefix = self.name + "/"
        first, size = prefix, _PAGE
        while first.startswith(prefix):
            query = {"from_id": first, "fields": ["path", "digest"], "k": size}
            try:
                page = self._client.query(self._collection, query, consistency_level="strong")
            except VecraftError as error:
                if error.code != "limit_exceeded" or size == 1:
                    raise
                size //= 2
                continue
            for record in page.results:
                path, digest = record.metadata.get("path"), record.metadata.get("digest")
                if isinstance(digest, str) and record.id == self._id(str(path)):
                    digests[str(path)] = digest
            first = page.next_id or ""
        return digests

    def record(self, path: str, digest: str, document: Document) -> Upsert:
        title = " ".join((document.title or "").split()) or path.rpartition("/")[2]
        metadata: dict[str, Any] = {
            "title": title[:_TITLE_CHARS_MAX],
            "path": path,
            "source": self.name,
            "digest": digest,
            # Named here, a text that is too long to keep is refused rather than only embedded.
            "text": document.text,
        }
        return Upsert(self._id(path), text=document.text, metadata=metadata)

    def with_vectors_of(self, path: str, record: Upsert) -> Upsert:
        """Spares a renamed or copied file its embedding."""
        # A switch of models between this read and the write would make them foreign vectors.
        if not self._client.get_collection(self._collection).raw.get("standby_embedding"):
            ids = [self._id(path)]
            for old in self._client.get_many(self._collection, ids, consistency_level="strong"):
                if old.passages and old.metadata.get("text") == record.text:
                    return replace(record, vector=old.vector, passages=old.passages)
        return record

    def write(self, records: list[Upsert]) -> dict[str, str]:
        """Returns the paths of those that the server refuses, with the reasons."""
        try:
            result = self._client.upsert(self._collection, records)
        except InvalidArgumentError as error:
            if len(records) == 1 and records[0].passages:
                # Its vectors may exceed a request.
                return self.write([replace(records[0], vector=None, passages=None)])
            if len(records) == 1:
                reason = f"the server refuses it: {error.message}"
                if error.code == "limit_exceeded":
                    reason += "; split the file, or raise the server's limits of text and metadata"
                return {records[0].metadata["path"]: reason}
            half = len(records) // 2
            return self.write(records[:half]) | self.write(records[half:])
        if result.undecided:
            raise OutcomeUnknownError(
                f"{result.undecided[0].id} may not be written; sync again",
                status=503,
                code="outcome_unknown",
                request_id=result.request_id,
            )
        return {}

    def remove(self, paths: list[str]) -> None:
        self._client.delete_many(self._collection, ids=map(self._id, paths))
