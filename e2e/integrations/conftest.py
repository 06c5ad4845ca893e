"""One server for all frameworks. Their telemetry is off, and words.py has their models."""

from __future__ import annotations

import contextlib
import os
import re
import tempfile
from collections.abc import Iterator

import pytest

from integration_page import Page
from program import Program, Server, until

# The packages read these when they are imported.
_MEM0_FOLDER = tempfile.TemporaryDirectory()
os.environ.update(
    HAYSTACK_TELEMETRY_ENABLED="false",
    MEM0_TELEMETRY="false",
    MEM0_DIR=_MEM0_FOLDER.name,
    LANGSMITH_TRACING="false",
    LANGCHAIN_TRACING_V2="false",
)
os.environ.pop("OPENROUTER_API_KEY", None)


@pytest.fixture(scope="session")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with contextlib.closing(Program(tmp_path_factory.mktemp("server"))) as program:
        started = program.serve("--data", "data", "--qdrant-port", 0)
        yield started
        assert "unexpected failure" not in started.log()


@pytest.fixture(scope="session")
def port(server: Server) -> int:
    """Where the server answers Qdrant's REST and gRPC API."""
    found = until(lambda: re.search(r"Qdrant's API: (\S+:(\d+))\n", server.log()))
    # On a busy machine the first calls take longer than the five seconds that clients wait.
    first = f"{found[1]}/collections/first"
    server.call("PUT", first, {"vectors": {"size": 1, "distance": "Dot"}})
    server.call("PUT", f"{first}/points?wait=true", {"points": [{"id": 1, "vector": [1]}]})
    server.call("POST", f"{first}/points/query", {"query": [1]})
    server.call("DELETE", first)
    return int(found[2])


@pytest.fixture
def url(server: Server, port: int) -> Iterator[str]:
    """The address of Qdrant's API, on a server without collections."""
    yield f"http://127.0.0.1:{port}"
    for collection in server.call("GET", "/v1/collections")["collections"]:
        server.call("DELETE", f"/v1/collections/{collection['name']}")


@pytest.fixture
def page(server: Server, port: int, url: str) -> Page:
    return Page(server, port)
