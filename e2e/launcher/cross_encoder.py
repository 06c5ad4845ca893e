"""A real cross-encoder for tests, and the scores that sentence-transformers gives with it.

To renew the scores: pip install sentence-transformers onnx; python cross_encoder.py
"""

from __future__ import annotations

import json
import shutil
from importlib.metadata import version
from pathlib import Path
from typing import Any

import numpy as np
import onnx
from huggingface_hub import hf_hub_download
from onnx import TensorProto, helper, numpy_helper
from safetensors.numpy import load_file

MODEL = "cross-encoder/ms-marco-MiniLM-L6-v2"
SCORES = Path(__file__).with_suffix(".json")
QUERIES = ["How many people live in Berlin?", "berlin museums", "  CAFÉ in Zürich ☕", "warm hat"]
DOCUMENTS = [
    "Berlin had 3,520,031 registered inhabitants in an area of 891.82 square kilometers.",
    "Berlin is well known for its museums.",
    "Many people like to live in Berlin.",
    "Zürich\nEin Café am See 😀, 咖啡.",
    "A wool cap for cold winter days",
    "A hat",
    "Berlin has museums and people. " + "The river flows past old bridges. " * 120 + "A warm hat.",
]


def export(folder: Path) -> Path:
    """Writes the model as ONNX. Torch's exporter would make the test install gigabytes."""
    folder.mkdir()
    for name in ("config.json", "tokenizer.json", "tokenizer_config.json"):
        shutil.copy(hf_hub_download(MODEL, name), folder / name)
    config = json.loads((folder / "config.json").read_text(encoding="utf-8"))
    weights = load_file(hf_hub_download(MODEL, "model.safetensors"))
    onnx.save(_Bert(config, weights).model(), folder / "model.onnx")
    return folder


class _Bert:
    """The graph of BertForSequenceClassification, for inputs without padding."""

    def __init__(self, config: dict[str, Any], weights: dict[str, np.ndarray]) -> None:
        self._config = config
        self._weights = weights
        self._nodes: list[onnx.NodeProto] = []

    def model(self) -> onnx.ModelProto:
        kinds = {"input_ids": "word", "token_type_ids": "token_type", "position_ids": "position"}
        parts = [
            self._op("Gather", self._weights[f"bert.embeddings.{kind}_embeddings.weight"], ids)
            for ids, kind in kinds.items()
        ]
        x = self._norm(self._op("Sum", *parts), "bert.embeddings")
        for number in range(self._config["num_hidden_layers"]):
            x = self._layer(x, f"bert.encoder.layer.{number}")
        first = self._op("Gather", x, np.array(0), axis=1)
        self._dense(self._op("Tanh", self._dense(first, "bert.pooler.dense")), "classifier")
        self._nodes[-1].output[0] = "logits"
        inputs = [
            helper.make_tensor_value_info(name, TensorProto.INT64, ["batch", "tokens"])
            for name in [*kinds, "attention_mask"]
        ]
        logits = helper.make_tensor_value_info("logits", TensorProto.FLOAT, ["batch", 1])
        graph = helper.make_graph(self._nodes, "bert", inputs, [logits])
        return helper.make_model(graph, ir_version=9, opset_imports=[helper.make_opsetid("", 20)])

    def _layer(self, x: str, at: str) -> str:
        heads = self._config["num_attention_heads"]

        def by_head(name: str, *axes: int) -> str:
            whole = self._dense(x, f"{at}.attention.self.{name}")
            split = self._op("Reshape", whole, np.array([0, 0, heads, -1]))
            return self._op("Transpose", split, perm=axes)

        scale = np.array((self._config["hidden_size"] / heads) ** -0.5, np.float32)
        scores = self._op("MatMul", by_head("query", 0, 2, 1, 3), by_head("key", 0, 2, 3, 1))
        shares = self._op("Softmax", self._op("Mul", scores, scale))
        mixed = self._op("MatMul", shares, by_head("value", 0, 2, 1, 3))
        by_token = self._op("Transpose", mixed, perm=(0, 2, 1, 3))
        joined = self._op("Reshape", by_token, np.array([0, 0, -1]))
        attended = self._residual(x, joined, f"{at}.attention.output")
        wide = self._op("Gelu", self._dense(attended, f"{at}.intermediate.dense"))
        return self._residual(attended, wide, f"{at}.output")

    def _residual(self, x: str, change: str, at: str) -> str:
        return self._norm(self._op("Add", x, self._dense(change, f"{at}.dense")), at)

    def _dense(self, x: str, at: str) -> str:
        product = self._op("MatMul", x, self._weights[f"{at}.weight"].T)
        return self._op("Add", product, self._weights[f"{at}.bias"])

    def _norm(self, x: str, at: str) -> str:
        learned = [self._weights[f"{at}.LayerNorm.{name}"] for name in ("weight", "bias")]
        return self._op("LayerNormalization", x, *learned, epsilon=self._config["layer_norm_eps"])

    def _op(self, kind: str, *inputs: str | np.ndarray, **attributes: Any) -> str:
        names = [
            x if isinstance(x, str) else self._op("Constant", value=numpy_helper.from_array(x))
            for x in inputs
        ]
        output = f"value{len(self._nodes)}"
        self._nodes.append(helper.make_node(kind, names, [output], **attributes))
        return output


if __name__ == "__main__":
    import torch
    from sentence_transformers import CrossEncoder

    reference = CrossEncoder(MODEL, activation_fn=torch.nn.Sigmoid())
    rows = [reference.predict([(q, d) for d in DOCUMENTS], batch_size=1).tolist() for q in QUERIES]
    made_by = f"sentence-transformers {version('sentence-transformers')} with {MODEL}"
    SCORES.write_text(json.dumps({"made_by": made_by, "scores": rows}) + "\n", encoding="utf-8")
