"""Allows the server of a folder to run a local model.

The server reads ``models.txt`` of its folder when a collection needs a model, so the permission
holds for a server that runs already, and for later ones. The program writes that file.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from vecraft_client._embedding import model_name, reranker_of

from . import _commands

if TYPE_CHECKING:
    from vecraft_client.options import CollectionChanges


def allow(folder: Path, model: str, precision: object = None) -> None:
    """Downloads the model if necessary, with progress on standard error, and allows it."""
    if _is_allowed(folder, model):
        return
    more = [f"--precision={precision}"] if precision in ("float32", "int8") else []
    _commands.run(["model", "allow", f"--data={folder}", *more, "--", model], "model_unavailable")


def _is_allowed(folder: Path, model: str) -> bool:
    """A bare name keeps the revision or folder that it was allowed with."""
    try:
        lines = (folder / "models.txt").read_text(encoding="utf-8").splitlines()
    except FileNotFoundError:
        return False
    # The server also skips a line that a loss of power has left with zeros.
    known = [line for line in lines if "\0" not in line and name_of(line) == name_of(model)]
    return bool(known) and model in (known[-1], name_of(model))


def source_of(model: str | os.PathLike[str]) -> str:
    """A form of ``--model`` with absolute paths."""
    if isinstance(model, str) and (moved := _moved(model)):
        return "=".join(model_name(Path(folder)) for folder in moved)
    return model_name(model)


def _moved(model: str) -> tuple[str, str] | None:
    """The two folders of ``OLD=NEW``. The name of a folder may have an equals sign too."""
    if model.startswith(("/", ".", "~")) and not _is_folder(model):
        for sign in re.finditer("=", model):
            folder = model[sign.end() :]
            if folder.startswith("/") or _is_folder(folder):
                return model[: sign.start()], folder
    return None


def allowed(folder: Path | None, provider: Any) -> Any:
    """The settings of a provider, whose local model the folder's server may then run."""
    if folder and isinstance(provider, Mapping) and provider.get("provider") == "onnx":
        model = provider.get("model")
        if isinstance(model, str):
            # The digest of a stored definition finds a model whose folder has moved.
            if "digest" not in provider or not model.startswith("/") or os.path.isdir(model):
                allow(folder, model, provider.get("precision"))
            return {**provider, "model": name_of(model)}
    return provider


def allow_reranker(folder: Path | None, options: CollectionChanges) -> None:
    """Replaces the reranker among the options by its allowed settings."""
    if reranker := options.get("reranker"):
        options["reranker"] = allowed(folder, reranker_of(reranker))


def _is_folder(path: str) -> bool:
    return os.path.isdir(os.path.expanduser(path))


def name_of(model: str) -> str:
    """The name in a collection: without ``@REVISION`` or ``=DIR``."""
    if moved := _moved(model):
        return moved[0]
    return model if model.startswith("/") else re.split("[@=]", model)[0]
