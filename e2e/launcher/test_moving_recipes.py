"""The recipes of "Moving in" work as they are written, and its table of metrics is true."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest

from moving_page import assert_moved, blocks
from program import HOME, TIMEOUT_S, Server

pytestmark = pytest.mark.last_tier

REQUIREMENTS = Path(__file__).with_name("old_systems.txt")

# Each fills its system from `rows`, and defines `search`, which returns ids with their scores.
SYSTEMS = {
    "Qdrant": """
from qdrant_client import QdrantClient, models as m
db = QdrantClient(path="qdrant-data")
db.create_collection("books", m.VectorParams(size=8, distance="Cosine"))
points = [m.PointStruct(id=r["id"], vector=r["vector"], payload={"year": r["year"]}) for r in rows]
db.upsert("books", points)
search = lambda q: [(p.id, p.score) for p in db.query_points("books", q, limit=10).points]
""",
    "Chroma": """
import chromadb
settings = chromadb.Settings(anonymized_telemetry=False)
db = chromadb.PersistentClient("chroma-data", settings).create_collection("books")
ids = [str(r["id"]) for r in rows]
db.add(ids, [r["vector"] for r in rows], [{"year": r["year"]} for r in rows])
def search(q):
    found = db.query([q], n_results=10)
    return zip(found["ids"][0], found["distances"][0])
""",
    "FAISS": """
import faiss, numpy as np
db = faiss.index_factory(8, "IDMap,Flat")
db.add_with_ids(np.array([r["vector"] for r in rows], "f4"), np.array([r["id"] for r in rows]))
faiss.write_index(db, "books.faiss")
def search(q):
    distances, ids = db.search(np.array([q], "f4"), 10)
    return zip(ids[0], distances[0])
""",
    "LanceDB": """
import lancedb
db = lancedb.connect("lance-data").create_table("books", rows)
search = lambda q: [(r["id"], r["_distance"]) for r in db.search(q).limit(10).to_list()]
""",
    "Milvus": """
from pymilvus import MilvusClient
db = MilvusClient("milvus.db")
db.create_collection("books", dimension=8)
db.insert("books", rows)
search = lambda q: [(hit["id"], hit["distance"]) for hit in db.search("books", [q], limit=10)[0]]
""",
}
FILL = """
import json
rows, queries = json.load(open("given.json"))
{}
with open("found.json", "w") as file:
    json.dump([[(str(id), float(score)) for id, score in search(q)] for q in queries], file)
"""

RANDOM = np.random.default_rng(1)
# The vectors have different lengths, so that the metrics rank differently. They fill several pages.
VECTORS = (RANDOM.normal(size=(1_100, 8)) * RANDOM.uniform(0.5, 3, (1_100, 1))).astype("f4")
ROWS = [{"id": 3 * n + 1, "vector": v, "year": 1900 + n} for n, v in enumerate(VECTORS.tolist())]
QUERIES = RANDOM.normal(size=(10, 8)).tolist()


@pytest.fixture(scope="module")
def python() -> Path:
    """The systems have a separate environment, because they pin libraries of the other tests."""
    folder = HOME / ".vecraft" / "old-systems"
    installed = folder / "installed"
    if not installed.exists() or installed.read_text() != REQUIREMENTS.read_text():
        subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True)
        install = ["-m", "pip", "install", "-q", "--no-compile", "-r", str(REQUIREMENTS)]
        subprocess.run([folder / "bin/python", *install], check=True)
        installed.write_text(REQUIREMENTS.read_text())
    return folder / "bin/python"


@pytest.mark.parametrize("system", SYSTEMS)
def test_a_recipe(system: str, python: Path, shared_server: Server, tmp_path: Path) -> None:
    (tmp_path / "given.json").write_text(json.dumps([ROWS, QUERIES]))
    environment = {**os.environ, "ANONYMIZED_TELEMETRY": "False"}
    for program in (FILL.format(SYSTEMS[system]), *blocks(system, "python")):
        command = [str(python), "-c", program]
        subprocess.run(command, cwd=tmp_path, env=environment, check=True, timeout=TIMEOUT_S)
    found = json.loads((tmp_path / "found.json").read_text())
    stored = assert_moved(system, shared_server, tmp_path, list(zip(QUERIES, found, strict=True)))
    fields = () if system == "FAISS" else ("year",)
    assert stored == {str(row["id"]): {name: row[name] for name in fields} for row in ROWS}


SHAPES = {
    "Pinecone": {"id": "a", "values": [0.5, 1.0], "metadata": {"year": 1999}},
    "Elasticsearch": {"_id": "a", "_source": {"embedding": [0.5, 1.0], "year": 1999}},
}


@pytest.mark.parametrize("system", SHAPES)
def test_the_command_of_a_hosted_system(system: str, shared_server: Server, tmp_path: Path) -> None:
    (tmp_path / "books.jsonl").write_text(json.dumps(SHAPES[system]))
    assert assert_moved(system, shared_server, tmp_path, []) == {"a": {"year": 1999}}
