"""The documented move from a folder of Qdrant's client."""

from __future__ import annotations

import contextlib
from pathlib import Path

import pytest
from qdrant_client import QdrantClient, models

from integration_page import Page


def test_the_example(page: Page, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    with contextlib.closing(QdrantClient(path="qdrant-data")) as local:
        local.create_collection("notes", models.VectorParams(size=2, distance="Dot"))
        points = [models.PointStruct(id=n, vector=[n, 1], payload={"n": n}) for n in range(250)]
        local.upsert("notes", points)
    names = page.run_python("Move in from Qdrant")
    with contextlib.closing(names["source"]) as source:
        target = names["target"]
        source.migrate(target, collection_names=["notes"], recreate_on_collision=True)
        moved, _ = target.scroll("notes", limit=300, with_vectors=True)
        assert moved == source.scroll("notes", limit=300, with_vectors=True)[0]
