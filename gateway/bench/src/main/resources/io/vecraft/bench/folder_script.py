"""A script that searches a folder, as a user writes it. It imports no more than it needs."""

from __future__ import annotations

import importlib
import json
import resource
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from harness import Figures, K, OnnxModel, main, timed, unit

#: Gives the texts of the best passages.
Ask = Callable[[str], list[str]]

TOKENS = 256


def of_vecraft(work: Path, folder: str, moments: Figures | None) -> Ask:
    db = importlib.import_module("vecraft").connect(folder)
    docs = db.create_collection("docs", embedding="english")
    if moments is not None:
        docs.sync(work / "files", wait=False)
        docs.search("the", mode="text")
        moments["words"] = time.monotonic()
        docs.sync(work / "files")
    return lambda question: [one.text for one in docs.search_passages(question, K)]


def model_of(name: str, files: Path) -> Callable[[list[str]], Any]:
    """Peers embed one text at a time, which is faster for them than their default batches."""
    np = importlib.import_module("numpy")
    if name == "fastembed":
        library = importlib.import_module(name).TextEmbedding(
            "sentence-transformers/all-MiniLM-L6-v2", specific_model_path=str(files)
        )
        return lambda texts: np.array(list(library.embed(texts, batch_size=1)), np.float32)
    weights = "model_quantized.onnx" if name.endswith(":int8") else "model.onnx"
    model = OnnxModel(str(files / "tokenizer.json"), str(files / weights), TOKENS)
    return lambda texts: unit(np.array([model.run([t])[0][0].mean(0) for t in model.tokens(texts)]))


def of_peer(name: str, work: Path, folder: str, fills: bool) -> Ask:
    databases = importlib.import_module("databases")
    embed = model_of(name, work / "model")
    store = name if name in ("lancedb", "chromadb") else "qdrant-edge-py:sparse"
    if fills:
        texts = json.loads((work / "passages.json").read_text())
        database, _ = databases.created(store, folder, embed(texts), texts)
    else:
        database = databases.opened(store, folder)
    return lambda question: [t for _, t in database.search_texts(question, embed([question])[0])]


def ask(name: str, work: str, folder: str, part: str) -> Figures:
    """The first script fills the database. Moments are on the clock that all processes share."""
    moments: Figures = {}
    if name == "vecraft":
        search = of_vecraft(Path(work), folder, moments if part == "first" else None)
    else:
        search = of_peer(name, Path(work), folder, part == "first")
    first, *others = json.loads(Path(work, "questions.json").read_text())[part]
    answers = [timed(search, first["text"])]
    moments["answered"] = time.monotonic()
    answers += [timed(search, question["text"]) for question in others]
    return moments | {
        "best": [found[0] for found, _ in answers],
        "ms": [1_000 * seconds for _, seconds in answers],
        "MiB": resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024,
    }


if __name__ == "__main__":
    main(ask)
