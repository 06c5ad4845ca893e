"""Fixtures of the tests that use the server from applications in other languages."""

import contextlib
import shutil
import sys

import pytest

from program import HOME, Program
from projects import HERE, blocks, output_of

BOOKS = [
    {"id": "dune", "vector": [0.9, 0.1, 0.3], "metadata": {"title": "A desert planet"}},
    {"id": "emma", "vector": [0.1, 0.9, 0.2], "metadata": {"title": "Emma"}},
]


@pytest.fixture
def program(tmp_path):
    with contextlib.closing(Program(tmp_path)) as made:
        yield made


@pytest.fixture(scope="session")
def server(tmp_path_factory):
    """It has the collection of the manual's examples."""
    with contextlib.closing(Program(tmp_path_factory.mktemp("server"))) as made:
        server = made.serve("--data", "data")
        server.call("PUT", "/v1/collections/books", {"dimension": 3, "text_fields": {"title": {}}})
        server.call("POST", "/v1/collections/books/vectors", {"vectors": BOOKS, "ack": "applied"})
        yield server


@pytest.fixture(scope="session")
def go(tmp_path_factory, server):
    """A module in which the manual's commands have generated both clients."""
    module = shutil.copytree(HERE / "go", tmp_path_factory.mktemp("go") / "app")
    for commands in blocks("reference/grpc.md", "sh", server):
        # The versions are those of go.mod.
        script = "".join(line for line in commands.splitlines(True) if "go get" not in line)
        protoc = f'protoc() {{ "{sys.executable}" -m grpc_tools.protoc "$@"; }}\n'
        proto = f"PROTO={HOME}/gateway/edge/src/main/protobuf"
        output_of("env", proto, "bash", "-ec", protoc + script, cwd=module)
    return module


@pytest.fixture(scope="session")
def node(tmp_path_factory):
    """A project that has installed the TypeScript client from its tarball."""
    project = tmp_path_factory.mktemp("node")
    client = HOME / "gateway/clients/typescript"
    output_of("npm", "ci", "--ignore-scripts", "--no-audit", cwd=client)
    output_of("npm", "pack", "--pack-destination", project, cwd=client)
    (project / "package.json").write_text("{}")
    output_of("npm", "install", "--no-audit", *project.glob("*.tgz"), cwd=project)
    shutil.copy(HERE / "app.mjs", project)
    return project
