"""Uses one embedded database as a notebook would, with its defaults. Prints one JSON object.

  notebook_run.py split SET QUERIES
  notebook_run.py fill SET PACKAGE FOLDER [PATH]
  notebook_run.py reopen SET PACKAGE FOLDER [PATH]

"split" takes queries out of a data set and finds their exact answers. "fill" creates a database,
waits for its index and searches it. "reopen" searches it in a new process. PATH is where else
packages are installed.
"""

from __future__ import annotations

import importlib
import importlib.metadata
import json
import os
import statistics
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Protocol, TextIO

import numpy as np
from numpy.typing import NDArray

Vectors = NDArray[np.float32]
Figures = dict[str, Any]

K = 10
NAME = "notes"
# zvec takes at most 1,024 records a call, and Chroma some 5,000.
BATCH = 1_000
# Queries of each phase, in tenths of QUERIES. No query belongs to two phases.
PHASES = {"first": 1, "between": 19, "later": 10, "one call": 10, "reopened": 1}


class Database(Protocol):
    def __init__(self, package: Any, folder: str) -> None: ...

    def fill(self, base: Vectors) -> None:
        """Returns when the vectors are stored and indexed. Their ids are their rows."""

    def open(self) -> None: ...

    def search(self, query: Vectors) -> list[int]: ...

    def search_many(self, queries: Vectors) -> list[list[int]]: ...

    def close(self) -> None: ...


def batches(base: Vectors) -> Iterator[tuple[range, Vectors]]:
    for start in range(0, len(base), BATCH):
        rows = base[start : start + BATCH]
        yield range(start, start + len(rows)), rows


class Vecraft:
    def __init__(self, package: Any, folder: str) -> None:
        self.db = package.connect(folder)

    def fill(self, base: Vectors) -> None:
        self.notes = self.db.create_collection(NAME, dimension=base.shape[1])
        self.notes.upload(base, progress=False)
        while not is_indexed(self.notes.info(), len(base)):
            time.sleep(0.05)

    def open(self) -> None:
        self.notes = self.db.collection(NAME)

    def search(self, query: Vectors) -> list[int]:
        return [int(hit.id) for hit in self.notes.search(query, k=K)]

    def search_many(self, queries: Vectors) -> list[list[int]]:
        return [[int(hit.id) for hit in hits] for hits in self.notes.search(queries, k=K)]

    def close(self) -> None:
        self.db.close()


def is_indexed(info: Any, records: int) -> bool:
    waiting = sum(shard["not_indexed_vectors"] for shard in info.raw["shard_states"])
    return bool(info.records == records and waiting == 0)


class QdrantEdge:
    def __init__(self, package: Any, folder: str) -> None:
        self.qdrant, self.folder = package, folder

    def fill(self, base: Vectors) -> None:
        qdrant = self.qdrant
        os.makedirs(self.folder)
        vectors = qdrant.EdgeVectorParams(base.shape[1], qdrant.Distance.Cosine)
        self.shard = qdrant.EdgeShard.create(self.folder, qdrant.EdgeConfig(vectors))
        for ids, rows in batches(base):
            points = [qdrant.Point(i, row) for i, row in zip(ids, rows.tolist(), strict=True)]
            self.shard.update(qdrant.UpdateOperation.upsert_points(points))
        self.shard.flush()
        self.shard.optimize()

    def open(self) -> None:
        self.shard = self.qdrant.EdgeShard.load(self.folder)

    def request(self, query: Vectors) -> Any:
        return self.qdrant.QueryRequest(K, query=self.qdrant.Query.Nearest(query.tolist()))

    def search(self, query: Vectors) -> list[int]:
        return [point.id for point in self.shard.query(self.request(query))]

    def search_many(self, queries: Vectors) -> list[list[int]]:
        request = self.qdrant.QueryBatchRequest([self.request(query) for query in queries])
        return [[point.id for point in points] for points in self.shard.query_batch(request)]

    def close(self) -> None:
        self.shard.close()


class Chroma:
    def __init__(self, package: Any, folder: str) -> None:
        self.client = package.PersistentClient(folder, package.Settings(anonymized_telemetry=False))

    def fill(self, base: Vectors) -> None:
        self.notes = self.client.create_collection(NAME, metadata={"hnsw:space": "cosine"})
        for ids, rows in batches(base):
            self.notes.add(ids=[str(i) for i in ids], embeddings=rows)

    def open(self) -> None:
        self.notes = self.client.get_collection(NAME)

    def search(self, query: Vectors) -> list[int]:
        return self.search_many(query[None])[0]

    def search_many(self, queries: Vectors) -> list[list[int]]:
        found = self.notes.query(query_embeddings=queries, n_results=K)
        return [[int(i) for i in ids] for ids in found["ids"]]

    def close(self) -> None:
        self.client.close()


class Lance:
    """It builds no index unless it is asked for one."""

    def __init__(self, package: Any, folder: str) -> None:
        self.db = package.connect(folder)

    def fill(self, base: Vectors) -> None:
        arrow = importlib.import_module("pyarrow")
        vectors = arrow.FixedSizeListArray.from_arrays(base.ravel(), base.shape[1])
        rows = arrow.table({"id": np.arange(len(base)), "vector": vectors})
        self.table = self.db.create_table(NAME, rows)
        index = importlib.import_module("lancedb.index").HnswSq(distance_type="cosine")
        self.table.create_index("vector", config=index)

    def open(self) -> None:
        self.table = self.db.open_table(NAME)

    def found(self, queries: Vectors) -> Any:
        search = self.table.search(queries).distance_type("cosine")
        return search.select(["id", "_distance"]).limit(K).to_arrow()

    def search(self, query: Vectors) -> list[int]:
        return list(self.found(query)["id"].to_pylist())

    def search_many(self, queries: Vectors) -> list[list[int]]:
        found = self.found(queries)
        ids: list[list[int]] = [[] for _ in queries]
        for row, i in zip(found["query_index"].to_pylist(), found["id"].to_pylist(), strict=True):
            ids[row].append(i)
        return ids

    def close(self) -> None:
        pass


class Zvec:
    """It has no call for several queries."""

    def __init__(self, package: Any, folder: str) -> None:
        self.zvec, self.folder = package, folder

    def fill(self, base: Vectors) -> None:
        zvec = self.zvec
        index = zvec.HnswIndexParam(metric_type=zvec.MetricType.COSINE)
        field = zvec.VectorSchema("v", zvec.DataType.VECTOR_FP32, base.shape[1], index_param=index)
        self.notes = zvec.create_and_open(self.folder, zvec.CollectionSchema(NAME, vectors=field))
        for ids, rows in batches(base):
            pairs = zip(ids, rows.tolist(), strict=True)
            self.notes.insert([zvec.Doc(id=str(i), vectors={"v": row}) for i, row in pairs])
        self.notes.flush()
        self.notes.optimize()

    def open(self) -> None:
        self.notes = self.zvec.open(self.folder)

    def search(self, query: Vectors) -> list[int]:
        found = self.notes.query(self.zvec.Query(field_name="v", vector=query), topk=K)
        return [int(doc.id) for doc in found]

    def search_many(self, queries: Vectors) -> list[list[int]]:
        return [self.search(query) for query in queries]

    def close(self) -> None:
        self.notes.close()


# By the name on PyPI: the module, and its use.
DATABASES: dict[str, tuple[str, type[Database]]] = {
    "vecraft": ("vecraft", Vecraft),
    "qdrant-edge-py": ("qdrant_edge", QdrantEdge),
    "chromadb": ("chromadb", Chroma),
    "lancedb": ("lancedb", Lance),
    "zvec": ("zvec", Zvec),
}


def split(directory: Path, wanted: int) -> Figures:
    rows = np.concatenate([np.load(directory / f"{name}.npy") for name in ("query", "base")])
    rows /= np.maximum(np.linalg.norm(rows, axis=1, keepdims=True), 1e-30)
    tenth = min(wanted, len(rows) // 10) // 10
    # A file may hold a vector several times, and a cache would answer for the second.
    distinct = np.sort(np.unique(rows, axis=0, return_index=True)[1])
    chosen = np.random.default_rng(1).permutation(distinct)[: tenth * sum(PHASES.values())]
    if len(chosen) < tenth * sum(PHASES.values()):
        sys.exit(f"{directory.name} has only {len(distinct):,} different vectors")
    base = np.delete(rows, chosen, axis=0)
    arrays: dict[str, Any] = {"base": base}
    ends = np.cumsum([tenth * tenths for tenths in PHASES.values()])
    for phase, queries in zip(PHASES, np.split(rows[chosen], ends[:-1]), strict=True):
        parts = np.array_split(queries, 1 + len(queries) // 100)
        arrays[phase] = queries
        arrays[f"{phase} least"] = np.concatenate(
            [np.partition(part @ base.T, -K, axis=1)[:, -K] for part in parts]
        )
    np.savez(directory / "notebook.npz", **arrays)
    return {"vectors": len(base), "dimension": base.shape[1], "queries": tenth * 10}


class Searches:
    """Times the queries of each phase. Answers are checked afterwards, when no clock runs."""

    def __init__(self, directory: Path) -> None:
        self.arrays = dict(np.load(directory / "notebook.npz"))
        self.found: dict[str, list[list[int]]] = {}

    def one_by_one(self, database: Database, phase: str) -> list[float]:
        """Returns the milliseconds of each query."""
        times = []
        self.found[phase] = []
        for query in self.arrays[phase]:
            begin = time.perf_counter()
            ids = database.search(query)
            times.append((time.perf_counter() - begin) * 1_000)
            self.found[phase].append(ids)
        return times

    def in_one_call(self, database: Database, phase: str) -> float:
        """Returns the queries a second."""
        begin = time.perf_counter()
        self.found[phase] = database.search_many(self.arrays[phase])
        return len(self.arrays[phase]) / (time.perf_counter() - begin)

    def recall(self, *phases: str) -> float:
        """A result that is as near as the tenth nearest counts as correct."""
        right = [
            int((self.arrays["base"][sorted(set(ids[:K]))] @ query >= least - 1e-6).sum())
            for phase in phases
            for query, least, ids in zip(
                self.arrays[phase], self.arrays[f"{phase} least"], self.found[phase], strict=True
            )
        ]
        return sum(right) / (len(right) * K)


def fill(searches: Searches, name: str, folder: str) -> Figures:
    module, kind = DATABASES[name]
    package = importlib.import_module(module)
    begin = time.perf_counter()
    database = kind(package, folder)
    database.fill(searches.arrays["base"])
    indexed = time.perf_counter() - begin
    first = searches.one_by_one(database, "first")
    searches.one_by_one(database, "between")
    later = searches.one_by_one(database, "later")
    rate = searches.in_one_call(database, "one call")
    database.close()
    return {
        "version": importlib.metadata.version(name),
        "indexed s": indexed,
        "recall": searches.recall("first", "between", "later"),
        "first P50 ms": statistics.median(first),
        "P50 ms": statistics.median(later),
        "P99 ms": statistics.quantiles(later, n=100, method="inclusive")[-1],
        "one call recall": searches.recall("one call"),
        "one call queries/s": rate,
    }


def reopen(searches: Searches, name: str, folder: str) -> Figures:
    module, kind = DATABASES[name]
    begin = time.perf_counter()
    database = kind(importlib.import_module(module), folder)
    database.open()
    opened = time.perf_counter() - begin
    times = searches.one_by_one(database, "reopened")
    database.close()
    return {
        "first answer s": opened + times[0] / 1_000,
        "reopened recall": searches.recall("reopened"),
        "reopened P50 ms": statistics.median(times),
    }


def result_stream() -> TextIO:
    result = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)  # What a library prints is no result.
    return result


def main() -> None:
    result = result_stream()
    step, directory, *rest = sys.argv[1:]
    if step == "split":
        figures = split(Path(directory), int(rest[0]))
    else:
        name, folder, *path = rest
        sys.path.extend(path)
        figures = {"fill": fill, "reopen": reopen}[step](Searches(Path(directory)), name, folder)
    print(json.dumps(figures), file=result, flush=True)


if __name__ == "__main__":
    main()
