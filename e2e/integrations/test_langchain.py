"""The examples for LangChain; e2e/launcher tests both stores in depth."""

from __future__ import annotations

import contextlib
from pathlib import Path

import pytest
from langchain_core.embeddings import DeterministicFakeEmbedding

from integration_page import Page


def test_a_folder_with_a_model_in_the_server(
    page: Page, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    with contextlib.closing(page.run_python("LangChain")["store"]) as store:
        assert store.similarity_search("interest on loans", k=1)[0].id == "bank.md"


def test_the_store_for_qdrant(page: Page) -> None:
    page.run_python("LangChain on Qdrant", model=DeterministicFakeEmbedding(size=8))
