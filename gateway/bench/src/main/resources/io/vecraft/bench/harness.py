"""What the scripts of the bench share. It needs no package, because not every environment has one.

A script is called as `SCRIPT STEP ARGUMENT...`. It prints progress, then one JSON object.
"""

from __future__ import annotations

import importlib
import json
import os
import sys
import time
from collections.abc import Callable
from typing import Any

Figures = dict[str, Any]

K = 10

_output = os.fdopen(os.dup(1), "w")


def main(*steps: Callable[..., Figures]) -> None:
    """Runs the step that the first argument names, with the other arguments."""
    os.dup2(2, 1)  # What a library prints is no result.
    if packages := os.environ.get("BENCH_PACKAGES"):
        sys.path.append(packages)
    step = {step.__name__: step for step in steps}[sys.argv[1]]
    progress(json.dumps(step(*sys.argv[2:])))


def progress(line: str) -> None:
    print(line, file=_output, flush=True)


def timed[T](work: Callable[..., T], *arguments: Any) -> tuple[T, float]:
    """The result of the call, and its seconds on the wall clock."""
    begin = time.perf_counter()
    result = work(*arguments)
    return result, time.perf_counter() - begin


def unit(vectors: Any) -> Any:
    """The rows of an array of NumPy, scaled to length 1."""
    return vectors / ((vectors * vectors).sum(axis=1, keepdims=True) ** 0.5).clip(min=1e-30)


class OnnxModel:
    """A model of texts in ONNX Runtime, with its default threads."""

    def __init__(self, tokenizer: str, weights: str, tokens_max: int) -> None:
        self.np, runtime, tokenizers = map(
            importlib.import_module, ("numpy", "onnxruntime", "tokenizers")
        )
        editable = tokenizers.Tokenizer.from_file(tokenizer)
        if hasattr(editable, "compile"):
            editable.truncation = tokenizers.Truncation(max_length=tokens_max)
            editable.padding = None
            self.tokenizer = editable.compile()
        else:
            # fastembed installs a version before 1.0.
            editable.enable_truncation(tokens_max)
            editable.no_padding()
            self.tokenizer = editable
        self.session = runtime.InferenceSession(weights, providers=["CPUExecutionProvider"])

    def tokens(self, texts: list[str]) -> list[list[int]]:
        return [encoded.ids for encoded in self.tokenizer.encode_batch(texts)]

    def run(self, rows: list[list[int]]) -> tuple[Any, Any]:
        """The first output for a batch of tokens, and the mask that is 0 where it was padded."""
        np, width = self.np, max(map(len, rows))
        ids = np.array([row + [0] * (width - len(row)) for row in rows], np.int64)
        positions = np.broadcast_to(np.arange(width), ids.shape)
        mask = (positions < np.array([[len(row)] for row in rows])).astype(np.int64)
        known = {
            "input_ids": ids,
            "attention_mask": mask,
            "token_type_ids": 0 * ids,
            "position_ids": positions,
        }
        inputs = {wanted.name: known[wanted.name] for wanted in self.session.get_inputs()}
        return self.session.run(None, inputs)[0], mask
