"""Compares the vectors and scores of local models with those of sentence-transformers.

It needs the packages vecraft and sentence-transformers, and downloads the models.
"""

from __future__ import annotations

import argparse
import importlib
import json
import tempfile
from pathlib import Path
from typing import Any

import numpy as np
import vecraft

import reporting

MODELS = (
    "sentence-transformers/all-MiniLM-L6-v2",
    "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2",
    "intfloat/e5-small-v2",
    "sentence-transformers/all-mpnet-base-v2",
)
RERANKER = "cross-encoder/ms-marco-MiniLM-L6-v2"


def cosines(db: vecraft.Database, library: Any, model: str, texts: list[str]) -> dict[str, Any]:
    expected = library.SentenceTransformer(model).encode(texts, normalize_embeddings=True)
    row: dict[str, Any] = {"model": model}
    for precision in ("float32", "int8"):
        settings = {"provider": "onnx", "model": model, "precision": precision}
        docs = db.create_collection("docs", embedding=settings, passages=False)
        docs.upsert([{"id": f"{i:06}", "text": text} for i, text in enumerate(texts)])
        found = np.array([record.vector for record in docs.scroll(include="vector")])
        each = (found * expected).sum(axis=1) / np.linalg.norm(found, axis=1)
        row |= {f"{precision} mean": each.mean(), f"{precision} least": each.min()}
        db.drop("docs")
    return row


def reranked(db: vecraft.Database, library: Any, texts: list[str]) -> dict[str, Any]:
    docs = db.create_collection("words", reranker=RERANKER)
    docs.upsert([{"id": str(i), "text": text[:1_000]} for i, text in enumerate(texts)])
    hits = docs.search(texts[-1], 20, rerank=True)
    pairs = [(texts[-1], hit.metadata["text"]) for hit in hits]
    expected = 1 / (1 + np.exp(-library.CrossEncoder(RERANKER).predict(pairs)))
    difference = np.abs(expected - [hit.score for hit in hits]).max()
    return {"model": RERANKER, "pairs": len(pairs), "largest difference": difference}


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("sets", type=Path, nargs="+", help="with corpus.jsonl and queries.jsonl")
    options.add_argument("--texts", type=int, default=12, help="of each file")
    given = options.parse_args()
    texts = [
        json.loads(line)["text"]
        for folder in given.sets
        for name in ("corpus.jsonl", "queries.jsonl")
        for line in (folder / name).read_bytes().splitlines()[: given.texts]
    ]
    library = importlib.import_module("sentence_transformers")
    reporting.begin(
        {
            "sets": [folder.name for folder in given.sets],
            "texts": len(texts),
            "sentence-transformers": library.__version__,
        }
    )
    with tempfile.TemporaryDirectory() as work, vecraft.connect(Path(work, "data")) as db:
        reporting.add("cosines", *(cosines(db, library, model, texts) for model in MODELS))
        reporting.add("reranker", reranked(db, library, texts))
    reporting.finish()


if __name__ == "__main__":
    main()
