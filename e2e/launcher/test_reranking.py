"""A real cross-encoder in a folder's database, compared with sentence-transformers."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import vecraft


@pytest.mark.last_tier
def test_scores_are_those_of_sentence_transformers(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Other runs are spared the time of its imports.
    from cross_encoder import DOCUMENTS, QUERIES, SCORES, export

    monkeypatch.setenv("VECRAFT_LINGER_S", "0")
    with vecraft.connect(tmp_path / "data") as db:
        docs = db.create_collection("docs", embedding="hashing")
        docs.upload([{"id": str(i), "text": text} for i, text in enumerate(DOCUMENTS)])
        docs.alter(reranker=export(tmp_path / "model"))
    with vecraft.connect(tmp_path / "data") as db:
        found = db.collection("docs").search(QUERIES, rerank=True)
    for hits, scores in zip(found, json.loads(SCORES.read_bytes())["scores"], strict=True):
        # Relative, because most scores are far below 0.001; none is above 1.
        assert {int(hit.id): hit.score for hit in hits} == pytest.approx(
            dict(enumerate(scores)), rel=0.001
        )
