"""The forms in which a caller names the embedding of a collection."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

#: ``"english"``, ``"multilingual"``, a local model by its name or folder, ``"hashing"``, or the
#: settings of a provider.
Embedding = str | os.PathLike[str] | Mapping[str, Any]
#: Whether texts are embedded in passages, or their settings.
Passages = bool | Mapping[str, Any]

#: The server chooses a model for each.
_CHOSEN = ("english", "multilingual")


def gets_passages(embedding: Embedding | None) -> bool:
    """Whether they are the default. A definition with a digest is a copy, and stays as it is."""
    settings = settings_of(embedding)
    return (
        isinstance(settings, Mapping)
        and settings.get("provider") == "onnx"
        and settings.keys().isdisjoint(("passages", "digest"))
    )


def settings_of(embedding: Embedding | None) -> Mapping[str, Any] | None:
    """The embedding as the server takes it."""
    if (
        isinstance(embedding, str)
        and embedding not in _CHOSEN
        and (embedding == "hashing" or not ("/" in embedding or os.path.isdir(embedding)))
    ):
        return {"provider": embedding}
    if isinstance(embedding, str | os.PathLike):
        return {"provider": "onnx", "model": model_name(embedding)}
    if isinstance(embedding, Mapping) and embedding.get("provider") == "onnx":
        model = embedding.get("model")
        if isinstance(model, str | os.PathLike):
            return {**embedding, "model": model_name(model)}
    return embedding


def reranker_of(reranker: Embedding) -> Any:
    """The reranker as the server takes it."""
    local = isinstance(reranker, str | os.PathLike)
    return settings_of({"provider": "onnx", "model": reranker} if local else reranker)


def model_name(model: str | os.PathLike[str]) -> str:
    """A server knows the model in a folder by its absolute path."""
    if model in _CHOSEN and not os.path.exists(os.path.join(model, "tokenizer.json")):
        return str(model)
    if (
        isinstance(model, str)
        and not model.startswith(("/", ".", "~"))
        and not os.path.isdir(model)
    ):
        return model
    return os.path.abspath(os.path.expanduser(model))
