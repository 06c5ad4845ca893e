"""One library on one data set: one thread, CPU time of the process."""

import ctypes
import gc
import os
import pathlib
import time

os.environ["OMP_NUM_THREADS"] = os.environ["OPENBLAS_NUM_THREADS"] = "1"

import numpy as np

from harness import K, main, unit

PAGE_BYTES = os.sysconf("SC_PAGE_SIZE")
# Vectors that a library indexes first, so that what it allocates once is not counted for the data set.
FIRST = 200
# A few passes of a fast engine are shorter than a disturbance. As in IndexRun.
POINT_SECONDS_MIN = 0.5


class Hnswlib:
    def __init__(self, space, base, m, ef_construction):
        import hnswlib

        self.index = hnswlib.Index(space=space, dim=base.shape[1])
        self.index.init_index(max_elements=len(base), M=m, ef_construction=ef_construction)
        self.index.set_num_threads(1)
        self.index.add_items(base, num_threads=1)

    def search(self, queries, ef):
        self.index.set_ef(ef)
        return self.index.knn_query(queries, k=K, num_threads=1)[0]


class SymphonyQG:
    """With the library's own efConstruction of 200."""

    BITS = 32

    def __init__(self, space, base, m, ef_construction):
        from rabitqlib import SymqgIndex

        self.index = SymqgIndex(base.shape[1], nbits=self.BITS, max_degree=2 * m, metric=space, seed=1)
        self.index.add(base, num_threads=1)

    def search(self, queries, ef):
        return self.index.search(queries, K, ef, num_threads=1)[0]


class SymphonyQG8(SymphonyQG):
    BITS = 8


class Glass:
    """The graph is searched with 4-bit codes; float16 vectors put the candidates in order."""

    def __init__(self, space, base, m, ef_construction):
        import glass

        glass.set_num_threads(1)
        metric = space.upper()
        graph = glass.Index("HNSW", metric=metric, quant="FP32", R=2 * m, L=ef_construction).build(base)
        self.searcher = glass.Searcher(graph=graph, data=base, metric=metric, quantizer="SQ4U", refine_quant="FP16")
        self.searcher.optimize(1)

    def search(self, queries, ef):
        self.searcher.set_ef(ef)
        found = self.searcher.batch_search(queries, K, 1)
        return np.asarray(found[0] if isinstance(found, tuple) else found).reshape(len(queries), -1)[:, :K]


ENGINES = {
    "hnswlib float32": Hnswlib,
    "SymphonyQG float32": SymphonyQG,
    "SymphonyQG 8-bit": SymphonyQG8,
    "Glass 4-bit": Glass,
}


def resident_bytes():
    """Memory of this process, without what only its allocator still holds."""
    gc.collect()
    trim = getattr(ctypes.CDLL(None), "malloc_trim", None)
    if trim:
        trim(0)
    return int(pathlib.Path("/proc/self/statm").read_text().split()[1]) * PAGE_BYTES


def right(space, base, queries, worst, found):
    """How many of the found are as near as the tenth nearest: ties count."""
    count = 0
    for query, limit, row in zip(queries.astype(np.float64), worst, found, strict=True):
        vectors = base[row[row >= 0]].astype(np.float64)
        distance = ((vectors - query) ** 2).sum(1) if space == "l2" else -(vectors @ query)
        count += int((distance <= limit + 1e-6 * max(1, abs(limit))).sum())
    return count


def load(directory):
    """The data set; for cosine at unit length, where the dot product gives the same order."""
    base, queries, worst = (np.load(directory / f"{name}.npy") for name in ("base", "query", "worst"))
    metric = directory.name.rsplit("-", 1)[1]
    if metric == "cosine":
        base, queries = unit(base), unit(queries)
        worst = worst - 1
    return "l2" if metric == "l2" else "ip", base, queries, worst


def run(name, directory, m, ef_construction, passes, enough, *efs):
    """The sweep over the efs ends at the first recall that is enough."""
    engine, m, ef_construction, passes = ENGINES[name], int(m), int(ef_construction), int(passes)
    space, base, queries, worst = load(pathlib.Path(directory))
    first = engine(space, base[:FIRST], m, ef_construction)
    first.search(queries, K)
    del first
    before = resident_bytes()
    begin = time.process_time()
    index = engine(space, base, m, ef_construction)
    build = time.process_time() - begin
    size = resident_bytes() - before
    points = []
    for ef in map(int, efs):
        best = float("inf")
        done = 0
        until = 0 if passes == 1 else time.process_time() + POINT_SECONDS_MIN
        while done < passes or time.process_time() < until:
            done += 1
            begin = time.process_time()
            found = index.search(queries, ef)
            best = min(best, time.process_time() - begin)
        recall = right(space, base, queries, worst, found) / (len(queries) * K)
        points.append({"ef": ef, "recall": recall, "perSecond": len(queries) / best})
        if recall >= float(enough):
            break
    return {"buildCpuSeconds": build, "buildThreadSeconds": build, "bytes": size, "points": points}


main(run)
