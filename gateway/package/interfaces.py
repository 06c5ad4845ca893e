"""Uses the parts of a packaged program that load their libraries late: interfaces.py PROGRAM.

Packages leave out classes that seem unused, so a part may fail there and nowhere else.
The working directory has the key issuer.pem, and a token that it has signed in the file token.
A copy of e2e/launcher/serving.py lies beside this script.
"""

from __future__ import annotations

import contextlib
import json
import socket
import sys
import tempfile
import urllib.request
from pathlib import Path

from serving import ServerProcess, standalone

ISSUER = {
    "name": "app",
    "issuer": "app",
    "audience": "vecraft",
    "keys_file": "issuer.pem",
    "grants_claim": "grants",
    "max_grants": ["admin"],
}


def call(method: str, url: str, body: object = None, accept: str = "application/json") -> str:
    headers = {
        "Authorization": f"Bearer {Path('token').read_text().strip()}",
        "Content-Type": "application/json",
        "Accept": accept,
    }
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method)) as got:
        return str(got.read().decode())


def use(native: str, qdrant: str) -> None:
    assert "app:tester" in call("GET", f"{native}/v1/whoami")

    user = {"kind": "user", "password": "a long enough password"}
    call("PUT", f"{native}/v1/identities/ada", user)
    login = {"name": "ada", "password": user["password"]}
    assert "vt_" in call("POST", f"{native}/v1/sessions", login)

    books = f"{qdrant}/collections/books"
    call("PUT", books, {"vectors": {"size": 2, "distance": "Cosine"}})
    point = {"id": 1, "vector": [1, 0], "payload": {"title": "Solaris"}}
    call("PUT", f"{books}/points?wait=true", {"points": [point]})
    query = {"query": [1, 0], "with_payload": True}
    assert "Solaris" in call("POST", f"{books}/points/query", query)

    tool = {"name": "get_records", "arguments": {"collection": "books", "ids": ["1"]}}
    message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": tool}
    both = "application/json, text/event-stream"
    assert "Solaris" in call("POST", f"{native}/mcp", message, both)

    assert "<script" in call("GET", f"{native}/", accept="text/html")
    assert "export" in call("GET", f"{native}/console/vendor/preact.js", accept="*/*")


def free_port() -> int:
    """A port below those that the kernel gives to the connections of other processes."""
    for port in range(14_000, 15_000):
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
    raise OSError("no free port")


def main(program: str) -> None:
    port = free_port()
    Path("issuers.json").write_text(json.dumps({"issuers": [ISSUER]}))
    with tempfile.TemporaryDirectory() as work:
        options = ["--qdrant-port", port, "--issuers", "issuers.json"]
        command = standalone(program, Path(work, "data"), *options)
        with ServerProcess(command, Path(work, "log")) as server:
            use(server.endpoint, f"http://127.0.0.1:{port}")


if __name__ == "__main__":
    main(sys.argv[1])
