"""One server for all tests, started as a notebook starts it."""

from __future__ import annotations

import os
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest

import vecraft

# No test may leave a server behind.
os.environ["VECRAFT_LINGER_S"] = "0"


@pytest.fixture(scope="session")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of the database."""
    return tmp_path_factory.mktemp("vecraft") / "data"


@pytest.fixture(scope="session")
def db(folder: Path) -> Iterator[vecraft.Database]:
    with vecraft.connect(folder) as database:
        yield database


@pytest.fixture
def docs(db: vecraft.Database) -> Iterator[vecraft.Collection]:
    """An empty collection of four dimensions."""
    collection = db.create_collection(
        f"test-{uuid.uuid4().hex[:12]}", dimension=4, schema={"year": "integer"}
    )
    yield collection
    db.drop(collection.name)


def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    """A skipped test is a failure: a run that is green has run everything."""
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    if reporter is not None and reporter.stats.get("skipped") and exitstatus == 0:
        session.exitstatus = pytest.ExitCode.TESTS_FAILED
