"""How well searches rank a labelled set, and how fast its texts are embedded.

  relevance_run.py check SET
  relevance_run.py rank SET PORT MODEL
  relevance_run.py peer SET PORT FOLDER
  relevance_run.py speed SET PORT MODEL_FOLDER

SET is a folder in the form of BEIR (Thakur and others, 2021). "rank" fills the collection that the
later steps use.
"""

from __future__ import annotations

import http.client
import json
import pathlib
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from harness import Figures, K, OnnxModel, main, progress, timed

Json = dict[str, Any]

#: As the upload of the Python client has them.
TEXTS_PER_REQUEST, REQUESTS_AT_ONCE = 128, 4
TEXT_BYTES_PER_REQUEST = 256 << 10
#: An evaluation takes up to 1,000, but a large model may not embed so many within its time.
QUERIES_PER_REQUEST = 250
SPEED_TEXTS = 256
PYTHON_BATCHES = (1, 8, 32)


class LabelledSet:
    def __init__(self, directory: str) -> None:
        folder = pathlib.Path(directory)
        self.documents = dict(texts_of(folder / "corpus.jsonl"))
        self.grades: dict[str, dict[str, int]] = {}
        file = next(
            (f for f in (folder / "qrels.tsv", folder / "qrels/test.tsv") if f.is_file()), None
        )
        if file is None:
            sys.exit(f"{folder} has neither qrels.tsv nor qrels/test.tsv")
        for number, line in lines_of(file):
            cells = line.split("\t") if "\t" in line else line.split()
            if len(cells) == 3 and cells[2].strip().removeprefix("-").isdigit():
                if int(cells[2]) > 0:
                    self.grades.setdefault(cells[0], {})[cells[1]] = int(cells[2])
            elif number > 1:
                sys.exit(
                    f"{file}, line {number}: expected a query id, a document id and a whole number"
                )
        # BEIR keeps the queries of all splits in one file.
        self.queries = {
            id: text for id, text in texts_of(folder / "queries.jsonl") if id in self.grades
        }
        if missing := [id for id in self.grades if not self.queries.get(id)]:
            sys.exit(f"{file} names the query {missing[0]}, which has no text in queries.jsonl")
        if not self.queries or not any(self.documents.values()):
            sys.exit(f"{folder} has no documents, or no query with a relevant one")

    def ndcg(self, server: Server, variant: Json, collection: str = "set") -> float:
        """The mean over the queries, for options of a search or for the `rankings` of a peer."""
        queries = [{"text": text, "relevant": self.grades[id]} for id, text in self.queries.items()]
        values: list[float] = []
        for at in range(0, len(queries), QUERIES_PER_REQUEST):
            part = slice(at, at + QUERIES_PER_REQUEST)
            own = {"rankings": variant["rankings"][part]} if "rankings" in variant else variant
            body = {"k": K, "queries": queries[part], "variants": [own]}
            values += server.call("POST", f"{collection}/evaluate", body)["variants"][0]["values"]
        return sum(values) / len(values)


def lines_of(file: pathlib.Path) -> Iterator[tuple[int, str]]:
    try:
        with file.open(encoding="utf-8-sig") as lines:
            yield from ((number, line) for number, line in enumerate(lines, 1) if line.strip())
    except (OSError, UnicodeError) as error:
        sys.exit(f"{file} cannot be read: {error}")


def texts_of(file: pathlib.Path) -> Iterator[tuple[str, str]]:
    """Title and text are one field."""
    for number, line in lines_of(file):
        try:
            row = json.loads(line)
            yield str(row["_id"]), f"{row.get('title') or ''} {row['text'] or ''}".strip()
        except ValueError, KeyError, TypeError:
            sys.exit(f"{file}, line {number}: expected a JSON object with _id and text")


def batches_of(records: list[Json]) -> Iterator[list[Json]]:
    first = size = 0
    for end, record in enumerate(records, 1):
        size += len(record["text"].encode())
        if size >= TEXT_BYTES_PER_REQUEST or end in (first + TEXTS_PER_REQUEST, len(records)):
            yield records[first:end]
            first, size = end, 0


class Server:
    def __init__(self, port: str) -> None:
        self.port = int(port)
        self.warnings: set[str] = set()

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        headers = {"Content-Type": "application/json", "X-Consistency-Level": "strong"}
        while True:
            connection = http.client.HTTPConnection("127.0.0.1", self.port)
            connection.request(
                method, "/v1/collections/" + path, body and json.dumps(body), headers
            )
            answer: Json = json.loads(connection.getresponse().read())
            connection.close()
            if not answer.get("error", {}).get("progress"):
                break
        if "error" in answer:
            sys.exit(f"{method} {path}: {answer['error']['message']}")
        self.warnings.update(warning["message"] for warning in answer.get("warnings", []))
        return answer

    def write(self, collection: str, texts: dict[str, str]) -> None:
        # A document without text can be found by no search.
        records = [{"id": id, "text": text} for id, text in texts.items() if text]
        bodies = ({"vectors": batch} for batch in batches_of(records))
        done = 0
        with ThreadPoolExecutor(REQUESTS_AT_ONCE) as pool:
            for answer in pool.map(partial(self.call, "POST", f"{collection}/vectors"), bodies):
                done += len(answer["results"])
                progress(f"Embedded {done:,} of {len(records):,} texts")

    def vectors(self, collection: str, ids: list[str]) -> list[list[float]]:
        found: Json = {}
        for at in range(0, len(ids), 500):
            page = self.call(
                "POST",
                f"{collection}/vectors/get",
                {"ids": ids[at : at + 500], "include": ["vector"]},
            )
            found.update((record["id"], record["vector"]) for record in page["vectors"])
        return [found[id] for id in ids]

    def create_like_set(self, collection: str, **changes: Any) -> Json:
        """With one vector for each text, as the peers have it."""
        embedding: Json = self.call("GET", "set")["embedding"] | {"passages": False} | changes
        self.call("PUT", collection, {"embedding": embedding})
        return embedding


def check(directory: str) -> Figures:
    labelled = LabelledSet(directory)
    return {"documents": len(labelled.documents), "queries": len(labelled.queries)}


def rank(directory: str, port: str, model: str) -> Figures:
    labelled, server = LabelledSet(directory), Server(port)
    server.call("PUT", "set", {"embedding": {"provider": "onnx", "model": model, "passages": True}})
    server.write("set", labelled.documents)
    figures = {}
    for mode in ("text", "vector", "hybrid"):
        progress(f"Searching in the mode {mode}")
        figures[mode] = labelled.ndcg(server, {"mode": mode})
    for warning in sorted(server.warnings):
        progress(f"warning: {warning}")
    return figures


def peer(directory: str, port: str, folder: str) -> Figures:
    """LanceDB's default hybrid search, with the vectors that the server has made."""
    import lancedb

    labelled, server = LabelledSet(directory), Server(port)
    server.create_like_set(
        "queries", document_prefix=server.call("GET", "set")["embedding"]["query_prefix"]
    )
    server.write("queries", labelled.queries)
    ids = [id for id, text in labelled.documents.items() if text]
    server.create_like_set("whole")
    server.write("whole", labelled.documents)
    vectors = server.vectors("whole", ids)
    rows = [
        {"id": id, "text": labelled.documents[id], "vector": v}
        for id, v in zip(ids, vectors, strict=True)
    ]
    table = lancedb.connect(folder).create_table("set", rows)
    table.create_fts_index("text")
    rankings = [
        table.search(query_type="hybrid")
        .vector(vector)
        .text(text)
        .limit(K)
        .to_arrow()["id"]
        .to_pylist()
        for text, vector in zip(
            labelled.queries.values(),
            server.vectors("queries", list(labelled.queries)),
            strict=True,
        )
    ]
    return {"version": lancedb.__version__, "hybrid": labelled.ndcg(server, {"rankings": rankings})}


def speed(directory: str, port: str, folder: str) -> Figures:
    """The server also stores and indexes the texts; Python only embeds, in its best batches."""
    import onnxruntime

    labelled, server = LabelledSet(directory), Server(port)
    in_python = python_embedder(pathlib.Path(folder), server.create_like_set("speed"))
    rows = []
    for kind, all_texts in (("documents", labelled.documents), ("queries", labelled.queries)):
        texts = [text for text in all_texts.values() if text][:SPEED_TEXTS]
        progress(f"Timing {len(texts)} {kind}")
        # The server's indexing continues after its turn, so Python's comes first.
        in_python(texts[:8], 8)
        seconds, batch = min((timed(in_python, texts, batch)[1], batch) for batch in PYTHON_BATCHES)
        _, ours = timed(server.write, "speed", {f"{kind}{n}": t for n, t in enumerate(texts)})
        server.call("POST", "speed/search", {"text": texts[0]})
        rows.append(
            {"kind": kind, "texts": len(texts), "vecraft": ours, "python": seconds, "batch": batch}
        )
    return {"version": onnxruntime.__version__, "rows": rows}


def python_embedder(folder: pathlib.Path, settings: Json) -> Callable[[list[str], int], None]:
    """It sorts texts by length, as sentence-transformers does."""
    import numpy as np

    file = next(f for f in (folder / "onnx/model.onnx", folder / "model.onnx") if f.is_file())
    model = OnnxModel(str(folder / "tokenizer.json"), str(file), settings["max_tokens"])

    def embed(texts: list[str], batch: int) -> None:
        tokens = sorted(model.tokens([settings["document_prefix"] + t for t in texts]), key=len)
        for at in range(0, len(tokens), batch):
            output, mask = model.run(tokens[at : at + batch])
            if output.ndim == 3:
                np.einsum("btd,bt->bd", output, mask.astype(np.float32))

    return embed


if __name__ == "__main__":
    main(check, rank, peer, speed)
