"""The proxies of the environment: used for other machines only, and named when they fail."""

from __future__ import annotations

import asyncio
import os
import pickle
import socket
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from vecraft_client import (
    AsyncVecraftClient,
    ConnectionFailedError,
    RetryPolicy,
    VecraftClient,
    VecraftError,
)
from vecraft_client._endpoint import endpoint_of
from vecraft_client._proxy import proxy_for

ONCE = RetryPolicy(attempts=1)
REMOTE = "http://db.invalid:8750"


class Echo(BaseHTTPRequestHandler):
    """Answers with the target of the request, which is a whole address when it is a proxy."""

    def do_GET(self) -> None:
        body = f'{{"target": "{self.path}"}}'.encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture(scope="module")
def echo() -> Iterator[int]:
    with ThreadingHTTPServer(("127.0.0.1", 0), Echo) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


@pytest.fixture
def refusing() -> Iterator[int]:
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield bound.getsockname()[1]


@pytest.fixture(autouse=True)
def no_proxies(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
@pytest.mark.parametrize(("variable", "scheme"), [("HTTP_PROXY", "http"), ("ALL_PROXY", "socks5")])
def test_a_local_server_is_reached_directly(
    host: str, variable: str, scheme: str, echo: int, refusing: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(variable, f"{scheme}://127.0.0.1:{refusing}")
    with VecraftClient(f"{host}:{echo}", retries=ONCE) as client:
        assert client.cluster() == {"target": "/v1/cluster"}

    async def ask() -> object:
        async with AsyncVecraftClient(f"{host}:{echo}", retries=ONCE) as client:
            return await client.cluster()

    assert asyncio.run(ask()) == {"target": "/v1/cluster"}


def test_another_machine_is_reached_through_the_proxy_also_by_a_copy(
    echo: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("http_proxy", f"127.0.0.1:{echo}")
    monkeypatch.setenv("ALL_PROXY", "socks5://127.0.0.1:1")
    with VecraftClient(REMOTE) as client, pickle.loads(pickle.dumps(client)) as copy:
        assert client.cluster() == copy.cluster() == {"target": f"{REMOTE}/v1/cluster"}


def test_a_proxy_that_fails_is_named_without_its_password(
    refusing: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HTTP_PROXY", f"http://me:secret@127.0.0.1:{refusing}")
    with (
        VecraftClient(REMOTE, retries=ONCE) as client,
        pytest.raises(ConnectionFailedError) as raised,
    ):
        client.cluster()
    assert f"the proxy http://127.0.0.1:{refusing} of HTTP_PROXY" in str(raised.value)
    assert "secret" not in str(raised.value)


@pytest.mark.parametrize(("scheme", "advice"), [("socks5", r"httpx\[socks]"), ("ftp", "invalid")])
def test_a_proxy_that_cannot_be_used_is_named(
    scheme: str, advice: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, "socksio", None)
    monkeypatch.setenv("ALL_PROXY", f"{scheme}://127.0.0.1:1")
    with pytest.raises(VecraftError, match=f"of ALL_PROXY .*{advice}"):
        VecraftClient(REMOTE)


@pytest.mark.parametrize(
    ("entries", "server", "direct"),
    [
        ("*", "db.example", True),
        ("other, example", "db.example", True),
        (".example", "db.example", True),
        ("*.EXAMPLE", "db.example", True),
        ("ample,", "db.example", False),
        ("db.example:8750", "db.example", True),
        ("db.example:80", "db.example", False),
        ("http://db.example", "db.example", True),
        ("https://db.example", "db.example", False),
        ("10.0.0.0/8", "10.1.2.3", True),
        ("10.0.0.0/8", "11.1.2.3", False),
        ("fd00::1", "[fd00::1]", True),
        ("", "127.0.0.2", True),
        ("", "[::1]", True),
        ("", "notlocalhost", False),
    ],
)
def test_no_proxy_names_domains_addresses_and_ranges(
    entries: str, server: str, direct: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HTTP_PROXY", "http://127.0.0.1:1")
    monkeypatch.setenv("NO_PROXY", entries)
    assert (proxy_for(endpoint_of(f"http://{server}:8750")) is None) == direct
