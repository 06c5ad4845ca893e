"""Measures how writes and searches grow with the passages, and the recall of records.

The growth is measured with the hashing embedding, so that it shows the database and no model.
"""

from __future__ import annotations

import argparse
import json
import random
import re
import statistics
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import vecraft

import reporting
from rest import CLOSE, Client

HASHING = {"provider": "hashing", "passages": True}
DOCUMENTS = 10
ALLOCATED = re.compile(r"^jvm_memory_pool_allocated_bytes_total\{.*Eden.* (\S+)$", re.MULTILINE)
UNCOLLECTED = re.compile(r"^jvm_memory_pool_bytes_used\{.*Eden.* (\S+)$", re.MULTILINE)


class Server:
    """The REST API of a folder's server."""

    def __init__(self, folder: Path) -> None:
        endpoint = json.loads((folder / "endpoint.json").read_text())["endpoint"]
        key = (folder / "admin.key").read_text().strip()
        headers = CLOSE | {"X-Api-Key": key, "X-Timeout-Ms": "300000"}
        self.client = Client(endpoint, headers, reuse=False)

    def post(self, path: str, body: object) -> Any:
        return self.client.call("POST", "/v1/collections/" + path, body)

    def write(self, name: str, text: str) -> None:
        self.post(f"{name}/vectors", {"vectors": [{"text": text}], "ack": "applied"})

    def search(self, name: str, text: str, **options: Any) -> Any:
        return self.post(f"{name}/search", {"text": text, "include": [], **options})

    def indexed(self, name: str) -> Any:
        """The totals of the collection's shards, once their graphs have all passages."""
        while True:
            summaries = self.client.call("GET", "/v1/collections?summary=true")["summaries"]
            totals = next(one["shard_totals"] for one in summaries if one["name"] == name)
            if not totals["not_indexed_vectors"]:
                return totals
            time.sleep(0.1)

    def allocated(self) -> float:
        """Bytes of new objects so far; the counter lacks those since the last collection."""
        metrics = self.client.text("GET", "/metrics")
        return sum(map(float, ALLOCATED.findall(metrics) + UNCOLLECTED.findall(metrics)))

    def cost(self, what: str, call: Callable[[str], Any], texts: list[str]) -> dict[str, float]:
        before, seconds = self.allocated(), []
        for text in texts:
            began = time.perf_counter()
            call(text)
            seconds.append(time.perf_counter() - began)
        return {
            f"{what}: ms": 1000 * statistics.median(seconds),
            f"{what}: MiB allocated": (self.allocated() - before) / len(texts) / 2**20,
        }


def document(sentences: list[str], size: int, seed: int) -> str:
    """Random sentences that take at most so many bytes as JSON."""
    dice, chosen = random.Random(seed), []
    while (size := size - len(json.dumps(sentence := dice.choice(sentences)))) > 0:
        chosen.append(sentence)
    return ". ".join(chosen)


def figures(server: Server, name: str, texts: list[str], queries: list[str]) -> dict[str, float]:
    found = server.cost("a write", partial(server.write, name), texts)
    shard = server.indexed(name)
    for mode, passages in (("vector", 0), ("vector", 1), ("hybrid", 0), ("hybrid", 1)):
        search = partial(server.search, name, mode=mode, passages=passages)
        found |= server.cost(f"{mode} search, `passages: {passages}`", search, queries)
    return {"passages": shard["indexed_vectors"], "MiB stored": shard["used_bytes"] / 2**20} | found


def recall(server: Server, name: str, queries: list[str]) -> dict[str, float]:
    shares, walks = [], 0
    for query in queries:
        walked, exact = (server.search(name, query, mode="vector", exact=e) for e in (False, True))
        wanted = {hit["id"] for hit in exact["results"]}
        shares.append(sum(hit["id"] in wanted for hit in walked["results"]) / len(wanted))
        walks += not walked["search_info"]["exact"]
    return {"recall@10": statistics.mean(shares), "searches": len(queries), "only the graph": walks}


def texts_of(file: Path) -> list[str]:
    with file.open(encoding="utf-8-sig") as lines:
        return [text for line in lines if line.strip() and (text := json.loads(line)["text"])]


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("set", type=Path, help="a folder with corpus.jsonl and queries.jsonl")
    options.add_argument("--bytes", type=int, default=2**20 - 64, help="of a large document")
    options.add_argument("--model", default="Xenova/all-MiniLM-L6-v2", help="for the recall")
    options.add_argument("--records", type=int, help="for the recall; by default all")
    options.add_argument("--queries", type=int, default=300, help="for the recall")
    given = options.parse_args()
    reporting.begin(vars(given))
    corpus = texts_of(given.set / "corpus.jsonl")
    queries = sorted(set(texts_of(given.set / "queries.jsonl")))
    queries = random.Random(1).sample(queries, min(len(queries), given.queries))
    sentences = [part[:500] for text in corpus for part in text.split(". ")]
    sizes = {"warm-up": given.bytes // 3, "small": given.bytes // 10, "large": given.bytes}
    with tempfile.TemporaryDirectory() as work, vecraft.connect(Path(work, "data")) as db:
        server = Server(Path(work, "data"))
        found: dict[str, dict[str, float]] = {}
        for name, size in sizes.items():
            db.create_collection(name, embedding=HASHING)
            texts = [document(sentences, size, seed) for seed in range(DOCUMENTS)]
            found[name] = {"documents": DOCUMENTS, "bytes of each": size}
            found[name] |= figures(server, name, texts, queries[:20])
        for what, small in found["small"].items():
            large = found["large"][what]
            factor = {"factor": large / small} if small > 0 else {}
            reporting.add("growth", {"figure": what, "small": small, "large": large, **factor})

        db.create_collection("set", embedding=given.model, passages=True)
        for text in corpus[: given.records]:
            server.write("set", text)
        passages = server.indexed("set")["indexed_vectors"]
        reporting.add("recall", {"passages": passages} | recall(server, "set", queries))
    reporting.finish()


if __name__ == "__main__":
    main()
