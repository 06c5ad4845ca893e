"""Changes of a collection's model: what their calls send, and their results."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from . import _calls, evaluation
from ._call import Call
from ._embedding import Embedding, Passages, gets_passages, settings_of
from ._progress import Progress
from ._values import metadata_of, refused
from ._warn import warn
from .errors import ConflictError
from .models import Collection

__all__ = ["EmbeddingComparison"]

POLL_SECONDS = 0.5
_SEARCH_MODE = "vecraft.search_mode"


@dataclass(frozen=True, repr=False)
class EmbeddingComparison:
    """How the two embeddings of a collection answer the same queries."""

    #: The share of the hits that both find.
    overlap: float
    #: With labels, the variants ``serving`` and ``standby``.
    ndcg: evaluation.Evaluation | None

    @classmethod
    def of(cls, result: evaluation.Evaluation) -> EmbeddingComparison:
        return cls(result["standby"].overlap, result if result.metric == "ndcg" else None)

    def __repr__(self) -> str:
        shared = f"The two embeddings share {self.overlap:.0%} of their hits."
        return shared if self.ndcg is None else f"{shared}\n{self.ndcg}"


def prepare(
    present: Collection, embedding: Embedding, passages: Passages | None
) -> Call[Collection]:
    settings = dict(metadata_of(settings_of(embedding), "embedding"))
    if passages is not None:
        settings["passages"] = passages
    elif "provider" in settings:
        # A collection without a model shows passages, and must not lose them by its first.
        had = present.raw.get("embedding", {"passages": True}).get("passages")
        settings.setdefault("passages", had or gets_passages(embedding))
    return _calls._define("PATCH", present.name, {"standby_embedding": settings})


def switch(present: Collection) -> Call[Collection]:
    if present.standby is None:
        message = f"collection {present.name} has no standby embedding: prepare one first"
        raise ConflictError(message, code="conflict")
    call = _calls._define("PATCH", present.name, {"embedding": present.raw["standby_embedding"]})
    return replace(call, parse=lambda answer: _warn_of_unused_model(call.parse(answer)))


def _warn_of_unused_model(switched: Collection) -> Collection:
    by_words = switched.annotations.get(_SEARCH_MODE) == "text"
    if by_words and switched.raw["embedding"]["provider"] != "hashing":
        warn(
            f"searches of {switched.name} still rank by words alone; to use the model, "
            f'alter the collection with annotations={{"{_SEARCH_MODE}": None}}'
        )
    return switched


def drop(name: str) -> Call[Collection]:
    return _calls._define("PATCH", name, {"standby_embedding": None})


def compare(
    name: str, queries: Iterable[Any], labels: Iterable[Any] | None, k: int, mode: str
) -> Call[evaluation.Evaluation]:
    if labels is not None:
        rows = [one if isinstance(one, Mapping) else {"text": one} for one in queries]
        relevant = list(labels)
        if isinstance(labels, Mapping) or len(relevant) != len(rows):
            raise refused("it needs a list with the relevant ids of each query", "labels")
        queries = [{**row, "relevant": ids} for row, ids in zip(rows, relevant, strict=True)]
    variants = [
        {"name": n, "mode": mode, "standby": n != "serving"} for n in ("serving", "standby")
    ]
    return evaluation.call(name, queries, variants, k, {"consistency_level": "strong"})


class Wait:
    """Shows how a standby embedding is filled."""

    def __init__(self, started: Collection, progress: bool | None) -> None:
        self._left = started.records
        self._progress = Progress(started.records, 0, progress, "records")
        self._errors = {""}

    def is_over(self, now: Collection) -> bool:
        """Raises ConflictError where waiting does not help."""
        state = now.standby or {"blocked": True, "error": "it was dropped"}
        error = str(state.get("error", ""))
        if state.get("blocked"):
            message = f"the standby embedding cannot become ready: {error}"
            raise ConflictError(message, code="conflict")
        if error not in self._errors:
            self._errors.add(error)
            warn(error)
        missing = min(self._left, int(state.get("missing", self._left)))
        self._progress.add(self._left - missing)
        self._left = missing
        return bool(state.get("ready"))

    def close(self) -> None:
        self._progress.close()
