"""Data sets of embeddings: made of the JDK's documentation comments, or taken from a file.

  embeddings.py make KEPT SRC_ZIP SENTENCES QUERIES DIRECTORY DIMENSION...
  embeddings.py take FILE BASE_VECTORS QUERIES DIRECTORY

"make" embeds sentences with all-MiniLM-L6-v2 and keeps them in KEPT: what a stopped run had done is not done again.
Each data set is DIRECTORY/NAME-cosine with base.npy and query.npy. The result has their paths.
"""

import json
import os
import pathlib
import random
import re
import sys
import time
import zipfile

import numpy as np

from harness import OnnxModel, main, progress, unit

MODEL = "Xenova/all-MiniLM-L6-v2"
WIDTH = 384
# Of the vectors of a sentence's tokens; the model was trained for the first.
POOLINGS = ("mean", "maximum", "minimum", "first")
BLOCK = 512
BATCH = 32
TOKENS_MAX = 128


def sentences(archive):
    """All distinct sentences of the documentation comments, in an order that depends on nothing else."""
    found = set()
    with zipfile.ZipFile(archive) as files:
        for name in files.namelist():
            if not name.endswith(".java"):
                continue
            source = files.read(name).decode("utf-8", "replace")
            for comment in re.findall(r"/\*\*(.+?)\*/", source, re.DOTALL):
                text = re.sub(r"^[ \t]*\* ?", "", comment, flags=re.MULTILINE)
                text = re.split(r"^\s*@", text, maxsplit=1, flags=re.MULTILINE)[0]
                text = re.sub(r"\{@\w+\s+([^{}]*)\}", r"\1", text)
                text = " ".join(re.sub(r"<[^<>]*>|&\w+;", " ", text).split())
                found.update(s for s in re.split(r"(?<=\.) (?=[A-Z])", text) if 40 <= len(s) <= 250)
    ordered = sorted(found)
    random.Random(1).shuffle(ordered)
    return ordered


def listed(kept, archive):
    """The sentences of the first run, also when the JDK has become another one since."""
    file = kept / "sentences.json"
    if not file.exists():
        progress("Reading the documentation comments of the JDK")
        part = file.with_suffix(".part")
        part.write_text(json.dumps(sentences(archive)))
        part.rename(file)
    return json.loads(file.read_text())


def load_model(kept):
    from huggingface_hub import hf_hub_download

    progress(f"Loading the model {MODEL}")
    files = (hf_hub_download(MODEL, file, cache_dir=kept / "model") for file in ("tokenizer.json", "onnx/model.onnx"))
    return OnnxModel(*files, TOKENS_MAX)


def embed(model, texts):
    """One row for each text: its poolings side by side, each of unit length."""
    tokens = model.tokens(texts)
    rows = np.empty((len(texts), len(POOLINGS) * WIDTH), np.float32)
    # Texts of about one length go together: less is computed for padding.
    order = sorted(range(len(texts)), key=lambda i: len(tokens[i]))
    for at in range(0, len(order), BATCH):
        batch = order[at : at + BATCH]
        vectors, mask = model.run([tokens[i] for i in batch])
        used = mask[:, :, None] == 1
        pooled = (
            np.where(used, vectors, 0).sum(1) / mask.sum(1, keepdims=True),
            np.where(used, vectors, -np.inf).max(1),
            np.where(used, vectors, np.inf).min(1),
            vectors[:, 0],
        )
        rows[batch] = np.concatenate([unit(pool) for pool in pooled], axis=1)
    return rows


def embedded(kept, archive, count):
    """The embeddings of the first sentences. The file only grows, so a run continues where the last one ended."""
    texts = listed(kept, archive)
    count = min(count, len(texts))
    file = kept / "embeddings.f32"
    row_bytes = len(POOLINGS) * WIDTH * 4
    done = file.stat().st_size // row_bytes if file.exists() else 0
    if done < count:
        model = load_model(kept)
        with open(file, "ab") as out:
            out.truncate(done * row_bytes)
            begin, first = time.monotonic(), done
            while done < count:
                block = texts[done : min(done + BLOCK, count)]
                out.write(embed(model, block).tobytes())
                out.flush()
                done += len(block)
                left = (time.monotonic() - begin) / (done - first) * (count - done)
                progress(f"Embedded {done:,} of {count:,} sentences, {left:.0f} s left")
    return np.memmap(file, np.float32, "r", shape=(count, len(POOLINGS) * WIDTH))


def of_dimension(embeddings, dimension):
    """Fewer dimensions: the principal ones of the model's embedding. More: further poolings of the same tokens."""
    if dimension >= WIDTH:
        return embeddings[:, :dimension]
    vectors = np.asarray(embeddings[:, :WIDTH])
    _, directions = np.linalg.eigh(vectors.T.astype(np.float64) @ vectors)
    return vectors @ directions[:, ::-1][:, :dimension].astype(np.float32)


def save(directory, name, vectors, queries):
    """The queries are some of the vectors, and not in the base."""
    target = directory / f"{name}-cosine"
    target.mkdir(parents=True, exist_ok=True)
    order = np.random.default_rng(3).permutation(len(vectors))
    for file, rows in (("query", order[:queries]), ("base", order[queries:])):
        np.save(target / f"{file}.npy", np.ascontiguousarray(unit(vectors[rows].astype(np.float32)), np.float32))
    return str(target)


def make(kept, archive, count, queries, directory, *dimensions):
    pathlib.Path(kept).mkdir(parents=True, exist_ok=True)
    embeddings = embedded(pathlib.Path(kept), archive, int(count))
    sets = ((f"embeddings{d}", of_dimension(embeddings, d)) for d in map(int, dimensions))
    return {"sets": [save(pathlib.Path(directory), name, vectors, int(queries)) for name, vectors in sets]}


def take(file, count, queries, directory):
    try:
        vectors = np.load(file, mmap_mode="r")
    except ValueError:
        sys.exit(f"{file}: is not a file of NumPy (.npy)")
    if vectors.ndim != 2 or vectors.dtype.kind != "f" or len(vectors) < 2 * int(queries):
        wanted = f"at least {2 * int(queries):,} rows of floating-point numbers"
        sys.exit(f"{file}: must have {wanted}, has {vectors.dtype} of shape {vectors.shape}")
    rows = np.random.default_rng(2).permutation(len(vectors))[: int(count) + int(queries)]
    name = re.sub(r"\W+", "_", os.path.basename(file).removesuffix(".npy"))
    return {"sets": [save(pathlib.Path(directory), name, vectors[np.sort(rows)], int(queries))]}


main(make, take)
