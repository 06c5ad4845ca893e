"""Collections of random vectors, and what each kind of processor must answer about them."""

from __future__ import annotations

import zlib

import numpy as np

from program import SEED, Server, until

DIMENSION = 64
QUERIES = 10
K = 10
RECALL_MIN = 0.9
BATCH = 500


def vectors(name: str, count: int) -> np.ndarray:
    """They have few degrees of freedom, as embeddings do. A larger count only adds vectors."""
    random = np.random.default_rng([SEED, zlib.crc32(name.encode())])
    directions = random.normal(size=(8, DIMENSION))
    return (random.normal(size=(count, 8)) @ directions).round(3)


def create(server: Server, name: str, **definition: object) -> None:
    definition = {"dimension": DIMENSION, "metric": "l2", **definition}
    server.call("PUT", f"/v1/collections/{name}", definition)


def write(server: Server, name: str, start: int, end: int) -> None:
    """Returns when every replica has the records in its graph."""
    records = [
        {"id": str(n), "vector": vector, "metadata": {"n": n, "text": f"Größe {n}"}}
        for n, vector in enumerate(vectors(name, end).tolist())
    ]
    for first in range(start, end, BATCH):
        body = {"vectors": records[first : first + BATCH], "ack": "applied"}
        server.call("POST", f"/v1/collections/{name}/vectors", body)
    await_indexed(server, name, end)


def shards(server: Server, name: str) -> list[dict]:
    return server.call("GET", f"/v1/collections/{name}")["shard_states"]


def await_indexed(server: Server, name: str, count: int) -> None:
    def indexed() -> int:
        return sum(
            min((replica.get("indexed_vectors", 0) for replica in shard["replicas"]), default=0)
            for shard in shards(server, name)
        )

    until(lambda: indexed() == count, f"the graph of {name}")


def checksums(server: Server, name: str) -> list[dict[str, str]]:
    """For each shard, the checksum of each node."""
    return [
        {replica["node"]: replica["checksum"] for replica in shard["replicas"]}
        for shard in server.call("GET", f"/v1/collections/{name}/checksums")["shards"]
    ]


def assert_graph_finds_nearest(server: Server, name: str, count: int) -> None:
    """Compares with NumPy. A search with `ef` and one without take different native functions."""
    stored, queries = np.split(vectors(name, count + QUERIES), [count])
    for options in ({}, {"ef": 32}):
        found = 0
        for query in queries:
            body = {"vector": query.tolist(), "k": K, **options}
            answer = server.call("POST", f"/v1/collections/{name}/search", body)
            assert answer["search_info"]["strategy"] == "graph"
            distances = np.linalg.norm(stored - query, axis=1)
            ids = [int(hit["id"]) for hit in answer["results"]]
            reported = [hit["distance"] for hit in answer["results"]]
            np.testing.assert_allclose(reported, distances[ids], rtol=1e-4)
            found += len(set(ids) & set(np.argsort(distances)[:K]))
        assert found >= RECALL_MIN * K * QUERIES
