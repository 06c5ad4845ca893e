"""Small random models of each shape give the results of sentence-transformers."""

import json
import shutil
from pathlib import Path

import numpy as np
import pytest
from vecraft_client import VecraftError

pytestmark = pytest.mark.ci_tier

MODELS = Path(__file__).parent / "models"
EXPECTED = json.loads((MODELS / "expected.json").read_text())
RECORDS = [{"id": str(n), "text": text} for n, text in enumerate(EXPECTED["texts"])]


def vectors(db, embedding):
    made = db.create_collection("shape", embedding=embedding, passages=False)
    try:
        made.upsert(RECORDS)
        found = np.array([record.vector for record in made.scroll(include="vector")])
        return found / np.linalg.norm(found, axis=1, keepdims=True)
    finally:
        db.drop("shape")


@pytest.mark.parametrize("name", EXPECTED["vectors"])
def test_the_vectors_are_those_of_the_library(db, name):
    expected = np.array(EXPECTED["vectors"][name])
    expected /= np.linalg.norm(expected, axis=1, keepdims=True)
    assert np.allclose(vectors(db, MODELS / name), expected, atol=1e-4)


def test_a_reranker_has_the_scores_of_the_library(db):
    made = db.create_collection("shape", embedding="hashing", reranker=MODELS / "reranker")
    made.upsert(RECORDS)
    scores = [hit.score for hit in sorted(made.search("cat", rerank=True), key=lambda hit: hit.id)]
    db.drop("shape")
    assert np.allclose(scores, EXPECTED["scores"], atol=1e-4)


def test_a_model_with_only_quantized_weights_runs_in_that_precision(db, tmp_path):
    model = shutil.copytree(MODELS / "decoder", tmp_path / "model")
    (model / "model.onnx").rename(model / "model_quantized.onnx")
    assert len(vectors(db, {"provider": "onnx", "model": str(model), "precision": "int8"})) == 3


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ("model.safetensors", "model.safetensors.index.json", "split into shards"),
        ("2_Dense/model.safetensors", "2_Dense/pytorch_model.bin", "Dense layers that have"),
        ("tokenizer.json", "snapshots/abc/tokenizer.json", "within its folder snapshots"),
    ],
)
def test_a_refusal_names_its_cause(db, tmp_path, old, new, cause):
    model = shutil.copytree(MODELS / "mpnet-dense", tmp_path / "model")
    (model / new).parent.mkdir(parents=True, exist_ok=True)
    (model / old).rename(model / new)
    with pytest.raises(VecraftError, match=cause):
        db.create_collection("shape", embedding=model)
