"""Fixtures of the tests that use the program through its launcher."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

import pytest

from program import Program, Server


@pytest.fixture
def program(tmp_path: Path) -> Iterator[Program]:
    """The launcher in an empty directory, which is `tmp_path`."""
    with contextlib.closing(Program(tmp_path)) as made:
        yield made


@pytest.fixture(scope="session")
def shared_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """One server for all tests that neither stop nor damage it; they name their collections."""
    with contextlib.closing(Program(tmp_path_factory.mktemp("shared"))) as made:
        yield made.serve("--data", "data")
