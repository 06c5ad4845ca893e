"""Fixtures of the tests that use the program through its launcher."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from program import Program, Server, free_port

if TYPE_CHECKING:
    from target import Target

pytest.register_assert_rewrite("qdrant_face", "target")

# No test may leave a server behind.
os.environ["VECRAFT_LINGER_S"] = "0"


@pytest.fixture
def program(tmp_path: Path) -> Iterator[Program]:
    """The launcher in an empty directory, which is `tmp_path`."""
    with contextlib.closing(Program(tmp_path)) as made:
        yield made


@pytest.fixture(scope="session")
def _qdrant_port() -> int:
    return free_port()


@pytest.fixture(scope="session")
def shared_server(tmp_path_factory: pytest.TempPathFactory, _qdrant_port: int) -> Iterator[Server]:
    """One server for all tests that neither stop nor damage it; they name their collections."""
    with contextlib.closing(Program(tmp_path_factory.mktemp("shared"))) as made:
        yield made.serve("--data", "data", "--qdrant-port", _qdrant_port)


@pytest.fixture(scope="session")
def qdrant_port(shared_server: Server, _qdrant_port: int) -> int:
    """Where the shared server answers Qdrant's REST and gRPC API."""
    return _qdrant_port


@pytest.fixture
def target(shared_server: Server, tmp_path: Path) -> Iterator[Target]:
    # Most tests start without the libraries of tables.
    import vecraft

    from target import Target

    with vecraft.connect(shared_server.endpoint) as db:
        made = Target(shared_server, db, tmp_path)
        yield made
        for name in made.names:
            db.drop(name, missing_ok=True)
