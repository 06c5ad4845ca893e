"""A real standalone for the tests of a session, on a free port and with data of its own."""

from __future__ import annotations

import os
import pathlib
import uuid
from collections.abc import Iterator

import pytest
from serving import ServerProcess, standalone

from vecraft_client import VecraftClient

ROOT = pathlib.Path(__file__).resolve().parents[4]


@pytest.fixture(scope="session")
def endpoint(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Where the server listens; VECRAFT_ENDPOINT names one that runs already."""
    if os.environ.get("VECRAFT_ENDPOINT"):
        yield os.environ["VECRAFT_ENDPOINT"]
        return
    directory = tmp_path_factory.mktemp("vecraft")
    command = standalone(ROOT / "vecraft", directory / "data", "--archive", directory / "archive")
    with ServerProcess(command, directory / "server.log") as server:
        yield server.endpoint
    assert server.process.returncode in (0, 143), server.log()


@pytest.fixture
def client(endpoint: str) -> Iterator[VecraftClient]:
    with VecraftClient(endpoint) as it:
        yield it


@pytest.fixture
def collection(client: VecraftClient) -> Iterator[str]:
    """An empty collection of four dimensions."""
    name = f"test-{uuid.uuid4().hex[:12]}"
    client.create_collection(name, dimension=4, schema={"year": "integer"})
    yield name
    client.drop_collection(name)


def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    """A skipped test is a failure: a run that is green has run everything."""
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    if reporter is not None and reporter.stats.get("skipped") and exitstatus == 0:
        session.exitstatus = pytest.ExitCode.TESTS_FAILED
