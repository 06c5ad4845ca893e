"""Times text and hybrid queries of one embedded database. Prints one JSON object.

  hybrid_run.py SET QUERIES PACKAGE FOLDER [PATH]

SET has texts and vectors of documents and of queries. Each kind of query gets half of the latter,
and its last QUERIES are timed. PATH is where else packages are installed.
"""

from __future__ import annotations

import importlib
import importlib.metadata
import itertools
import json
import os
import sys
import time
from pathlib import Path
from typing import Any, Protocol

import numpy as np

from notebook_run import NAME, Figures, K, Vectors, batches, is_indexed, result_stream

# The row and the text of each document that was found.
Hits = list[tuple[int, str]]

# So many answers are compared with a scan of all documents.
SCANNED = 100


class Database(Protocol):
    def __init__(self, package: Any, folder: str, texts: list[str], base: Vectors) -> None:
        """Returns when texts and vectors are stored and indexed. Their ids are their rows."""

    def search(self, words: str, vector: Vectors | None) -> Hits: ...

    def close(self) -> None: ...


class Vecraft:
    def __init__(self, package: Any, folder: str, texts: list[str], base: Vectors) -> None:
        self.db = package.connect(folder)
        self.notes = self.db.create_collection(
            NAME, dimension=base.shape[1], text_fields={"text": {}}
        )
        self.notes.upload([{"text": text} for text in texts], vectors=base, progress=False)
        while not is_indexed(self.notes.info(), len(base)):
            time.sleep(0.05)

    def search(self, words: str, vector: Vectors | None) -> Hits:
        found = self.notes.search(words, vector=vector, k=K)
        return [(int(hit.id), hit.metadata["text"]) for hit in found]

    def close(self) -> None:
        self.db.close()


class Lance:
    """It builds no index unless it is asked for one."""

    def __init__(self, package: Any, folder: str, texts: list[str], base: Vectors) -> None:
        arrow, index = map(importlib.import_module, ("pyarrow", "lancedb.index"))
        vectors = arrow.FixedSizeListArray.from_arrays(base.ravel(), base.shape[1])
        rows = arrow.table({"id": np.arange(len(base)), "text": texts, "vector": vectors})
        self.table = package.connect(folder).create_table(NAME, rows)
        self.table.create_index("vector", config=index.HnswSq(distance_type="cosine"))
        self.table.create_index("text", config=index.FTS())

    def search(self, words: str, vector: Vectors | None) -> Hits:
        if vector is None:
            search = self.table.search(words, query_type="fts").select(["id", "text", "_score"])
        else:
            search = self.table.search(query_type="hybrid").vector(vector).text(words)
            search = search.distance_type("cosine").select(["id", "text"])
        found = search.limit(K).to_arrow()
        return list(zip(found["id"].to_pylist(), found["text"].to_pylist(), strict=True))

    def close(self) -> None:
        pass


class Zvec:
    def __init__(self, zvec: Any, folder: str, texts: list[str], base: Vectors) -> None:
        self.zvec = zvec
        index = zvec.HnswIndexParam(metric_type=zvec.MetricType.COSINE)
        vector = zvec.VectorSchema("v", zvec.DataType.VECTOR_FP32, base.shape[1], index_param=index)
        text = zvec.FieldSchema("text", zvec.DataType.STRING, index_param=zvec.FtsIndexParam())
        schema = zvec.CollectionSchema(NAME, fields=text, vectors=vector)
        self.notes = zvec.create_and_open(folder, schema)
        for ids, rows in batches(base):
            self.notes.insert(
                [
                    zvec.Doc(id=str(i), vectors={"v": row}, fields={"text": texts[i]})
                    for i, row in zip(ids, rows.tolist(), strict=True)
                ]
            )
        self.notes.flush()
        self.notes.optimize()

    def search(self, words: str, vector: Vectors | None) -> Hits:
        zvec = self.zvec
        text = zvec.Query(field_name="text", fts=zvec.Fts(match_string=words))
        if vector is None:
            found = self.notes.query(text, topk=K)
        else:
            both = [text, zvec.Query(field_name="v", vector=vector)]
            found = self.notes.query(both, topk=K, reranker=zvec.RrfReRanker())
        return [(int(doc.id), doc.fields["text"]) for doc in found]

    def close(self) -> None:
        self.notes.close()


class QdrantEdge:
    """BM25 over the text index of a field."""

    def __init__(self, qdrant: Any, folder: str, texts: list[str], base: Vectors) -> None:
        self.qdrant = qdrant
        os.makedirs(folder)
        self.shard = self.create(
            folder, {"v": qdrant.EdgeVectorParams(base.shape[1], qdrant.Distance.Cosine)}
        )
        for ids, rows in batches(base):
            points = [
                qdrant.Point(i, self.vectors(row, texts[i]), {"text": texts[i]})
                for i, row in zip(ids, rows.tolist(), strict=True)
            ]
            self.shard.update(qdrant.UpdateOperation.upsert_points(points))
        self.shard.flush()
        self.shard.optimize()

    def create(self, folder: str, dense: dict[str, Any]) -> Any:
        shard = self.qdrant.EdgeShard.create(folder, self.qdrant.EdgeConfig(dense))
        index = self.qdrant.TextIndexParams(scoring=True)
        shard.update(self.qdrant.UpdateOperation.create_field_index("text", index))
        return shard

    def vectors(self, row: list[float], text: str) -> dict[str, Any]:
        return {"v": row}

    def by_words(self, words: str) -> Any:
        return self.qdrant.TextQuery("text", words)

    def search(self, words: str, vector: Vectors | None) -> Hits:
        qdrant, query, sources = self.qdrant, self.by_words(words), None
        if vector is not None:
            # It has no defaults for these. K candidates of each source are the least work.
            nearest = qdrant.Query.Nearest(vector.tolist(), using="v")
            sources = [qdrant.Prefetch(K, query=source) for source in (query, nearest)]
            query = qdrant.Fusion.Rrf(60)
        request = qdrant.QueryRequest(K, query=query, prefetches=sources, with_payload=True)
        return [(point.id, point.payload["text"]) for point in self.shard.query(request)]

    def close(self) -> None:
        self.shard.close()


class QdrantEdgeSparse(QdrantEdge):
    """BM25 as sparse vectors that its own model makes."""

    def create(self, folder: str, dense: dict[str, Any]) -> Any:
        self.model = self.qdrant.Bm25()
        sparse = {"words": self.qdrant.EdgeSparseVectorParams(modifier=self.qdrant.Modifier.Idf)}
        return self.qdrant.EdgeShard.create(folder, self.qdrant.EdgeConfig(dense, sparse))

    def vectors(self, row: list[float], text: str) -> dict[str, Any]:
        return {"v": row, "words": self.model.embed_document(text)}

    def by_words(self, words: str) -> Any:
        return self.qdrant.Query.Nearest(self.model.embed_query(words), using="words")


# By the name in the report: the module, and its use.
DATABASES: dict[str, tuple[str, type[Database]]] = {
    "vecraft": ("vecraft", Vecraft),
    "lancedb": ("lancedb", Lance),
    "zvec": ("zvec", Zvec),
    "qdrant-edge-py": ("qdrant_edge", QdrantEdge),
    "qdrant-edge-py:sparse": ("qdrant_edge", QdrantEdgeSparse),
}


def load(directory: Path, name: str) -> tuple[list[str], Vectors]:
    vectors = np.load(directory / f"{name}.npy")
    vectors /= np.linalg.norm(vectors, axis=1, keepdims=True)
    return (directory / f"{name}.txt").read_text().splitlines(), vectors


def matches(words: str, text: str) -> bool:
    padded = f" {text} "
    return any(f" {word} " in padded for word in words.split())


class Searches:
    """Times the queries of each kind. Answers are checked afterwards, when no clock runs."""

    def __init__(self, directory: Path, timed: int) -> None:
        self.texts, self.base = load(directory, "documents")
        self.words, self.vectors = load(directory, "queries")
        self.timed = timed

    def measure(self, database: Database, kind: str) -> Figures:
        hybrid = kind == "hybrid"
        answers, times = [], []
        for query in range(int(hybrid), len(self.words), 2):
            words, vector = self.words[query], self.vectors[query] if hybrid else None
            begin = time.perf_counter()
            hits = database.search(words, vector)
            times.append((time.perf_counter() - begin) * 1_000)
            if any(text != self.texts[row] for row, text in hits):
                raise ValueError(f"a hit for '{words}' does not have the text that was written")
            answers.append((query, [row for row, _ in hits]))
        p50, p99 = np.percentile(times[-self.timed :], [50, 99])
        check = self.check_hybrid if hybrid else self.check_text
        return {f"{kind} P50 ms": p50, f"{kind} P99 ms": p99} | check(answers[-self.timed :])

    def check_text(self, answers: list[tuple[int, list[int]]]) -> Figures:
        for number, (query, rows) in enumerate(answers):
            words = self.words[query]
            if not all(matches(words, self.texts[row]) for row in rows):
                raise ValueError(f"a hit for '{words}' has none of these words")
            if number < SCANNED and len(set(rows)) != K:
                matching = (text for text in self.texts if matches(words, text))
                if len(set(rows)) != (expected := len(list(itertools.islice(matching, K)))):
                    raise ValueError(f"'{words}' has {len(set(rows))} hits, not {expected}")
        return {"text hits": np.mean([len(rows) for _, rows in answers])}

    def check_hybrid(self, answers: list[tuple[int, list[int]]]) -> Figures:
        """Shows that both sources have a part in the answers, whatever the fusion is."""
        if any(len(set(rows)) != K for _, rows in answers):
            raise ValueError(f"an answer does not have {K} different hits")
        by_words = np.mean(
            [matches(self.words[query], self.texts[row]) for query, rows in answers for row in rows]
        )
        nearest = np.mean(
            [np.argmax(self.base @ self.vectors[q]) in rows for q, rows in answers[:SCANNED]]
        )
        if not by_words or not nearest:
            raise ValueError("the hits do not come from both the words and the vector")
        return {"hybrid hits with a word": by_words, "has nearest vector": nearest}


def main() -> None:
    result = result_stream()
    directory, timed, name, folder, *path = sys.argv[1:]
    sys.path.extend(path)
    searches = Searches(Path(directory), int(timed))
    module, use = DATABASES[name]
    package = importlib.import_module(module)
    figures: Figures = {"version": importlib.metadata.version(name.partition(":")[0])}
    failures = {}
    begin = time.perf_counter()
    database = use(package, folder, searches.texts, searches.base)
    # An index that is only completed or loaded by its first query counts as well.
    database.search(searches.texts[-1].split()[0], None)
    figures["searchable s"] = time.perf_counter() - begin
    for kind in ("text", "hybrid"):
        print(f"Timing {kind} queries of {name}", file=result, flush=True)
        try:
            figures |= searches.measure(database, kind)
        except Exception as error:
            if name == "vecraft":
                raise
            failures[kind] = f"{type(error).__name__}: {error}"
    database.close()
    print(json.dumps({"figures": figures, "failures": failures}), file=result, flush=True)


if __name__ == "__main__":
    main()
