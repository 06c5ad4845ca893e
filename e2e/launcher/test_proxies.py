"""Proxies that are set for other programs do not keep the command line from a local server."""

from __future__ import annotations

import socket
from collections.abc import Iterator

import pytest

from program import Environment, Server


@pytest.fixture
def dead_proxy() -> Iterator[Environment]:
    """Every setting names a port that refuses connections, and none makes an exception."""
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        port = bound.getsockname()[1]
        yield {
            "HTTP_PROXY": f"http://127.0.0.1:{port}",
            "NO_PROXY": None,
            "no_proxy": None,
            "JAVA_TOOL_OPTIONS": (
                f"-Dhttp.proxyHost=127.0.0.1 -Dhttp.proxyPort={port} -Dhttp.nonProxyHosts="
            ),
        }


def test_a_local_server_is_reached_directly(shared_server: Server, dead_proxy: Environment) -> None:
    shared_server.run("collection", "list", env=dead_proxy)


def test_a_proxy_that_does_not_answer_is_named(
    shared_server: Server, dead_proxy: Environment
) -> None:
    remote = {**dead_proxy, "VECRAFT_ENDPOINT": "http://db.invalid:8750"}
    failed = shared_server.run("collection", "list", code=None, env=remote)
    assert failed.returncode != 0
    assert "through the proxy 127.0.0.1:" in failed.stderr
    assert "standalone" not in failed.stderr
