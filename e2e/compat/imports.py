"""Imports of the command line that are interrupted with one program and resumed with another."""

from __future__ import annotations

import csv
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import random
import subprocess
import threading
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

from server import Server

ROWS = 200
BATCH = 20
OPTIONS = ["--batch", str(BATCH), "--concurrency", "1"]
# The batch after which the command line writes its state, which it does once a second at most, and the first one whose
# answer it never gets.
SAVED = 3
LOST = 5
STATE_SECONDS = 1.2
START_SECONDS = 120


def records(name: str) -> list[dict[str, Any]]:
    """What is imported from the file of that name."""
    chance = random.Random(name)
    return [
        {
            "id": f"r{n}",
            "vector": [round(chance.gauss(0, 1), 3) for _ in range(4)],
            "metadata": {"title": f"title {n}", "price": n / 10, "stock": n % 9},
        }
        for n in range(ROWS)
    ]


def lines(made: list[dict[str, Any]]) -> Iterator[str]:
    return (json.dumps({"id": r["id"], "vector": r["vector"]} | r["metadata"]) for r in made)


def table(made: list[dict[str, Any]]) -> Iterator[str]:
    """Prices have one decimal or two. The first release takes them for numbers, later ones for codes."""
    yield "id,vector,title,price,stock"
    for n, record in enumerate(made):
        title, price, stock = record["metadata"].values()
        yield f'{record["id"]},"{record["vector"]}",{title},{price:.{1 + n % 2}f},{stock}'


FILES = {"lines.jsonl": lines, "table.csv": table}


def interrupt_imports(program: str, server: Server, directory: pathlib.Path) -> list[dict[str, Any]]:
    """Imports the first half of each file, of which the command line knows a part; returns what resuming needs."""
    directory.mkdir()
    return [_interrupt(program, server, directory / name) for name in FILES]


def _interrupt(program: str, server: Server, file: pathlib.Path) -> dict[str, Any]:
    file.write_text("\n".join(FILES[file.name](records(file.name))) + "\n")
    between = _Between(server)
    with _started(program, between.endpoint, server.key, file) as running:
        if not between.interrupted.wait(START_SECONDS):
            raise SystemExit(f"the import of {file} did not get as far as it is to be interrupted")
        running.kill()
    between.shutdown()
    state = _state(between.endpoint, server, file)
    assert json.loads(state.read_text())["acknowledged"] == SAVED * BATCH
    return {"file": file.name, "mtime_ns": file.stat().st_mtime_ns, "state": state.name}


def resume_import(program: str, server: Server, directory: pathlib.Path, made: dict[str, Any]) -> list[str]:
    """Resumes an import where it was interrupted; returns what is wrong afterwards."""
    file = directory / made["file"]
    os.utime(file, ns=(made["mtime_ns"], made["mtime_ns"]))
    state = _state(server.endpoint, server, file)
    # It is named for the place of the file and of the server, which are others today.
    state.with_name(made["state"]).rename(state)
    with _started(program, server.endpoint, server.key, file) as running:
        if running.wait(START_SECONDS):
            return [f"the import of {file.name} cannot be resumed"]
    at = f"/v1/collections/{file.stem}/vectors"
    page = server.done("POST", f"{at}/scroll", {"limit": 2 * ROWS}, X_Consistency_Level="strong")
    found = {record["id"]: record["metadata"] for record in page["vectors"]}
    expected = records(file.name)
    if isinstance(found["r0"]["price"], str):
        # The release that began the import took the prices for codes, and a column has one type.
        for record, row in zip(expected, csv.DictReader(file.read_text().splitlines())):
            record["metadata"]["price"] = row["price"]
    wrong = [
        f"{file.name}: the metadata of {record['id']} is {found.get(record['id'])}, not {record['metadata']}"
        for record in expected
        if found.get(record["id"]) != record["metadata"]
    ]
    written = page["consistency_info"]["index_version"]
    if written != ROWS:
        wrong.append(f"{file.name}: {written} writes for {ROWS} records, not one for each")
    return wrong


def _started(program: str, endpoint: str, key: str, file: pathlib.Path) -> subprocess.Popen[bytes]:
    environment = os.environ | {"XDG_STATE_HOME": str(file.parent), "VECRAFT_API_KEY": key}
    return subprocess.Popen([program, "import", file, "--endpoint", endpoint, *OPTIONS], env=environment)


def _state(endpoint: str, server: Server, file: pathlib.Path) -> pathlib.Path:
    collection = server.done("GET", f"/v1/collections/{file.stem}")["id"]
    name = hashlib.sha256(f"{endpoint} {file.stem} {collection}\n{file.resolve()}".encode()).hexdigest()[:24]
    return file.parent / "vecraft" / "imports" / f"{name}.json"


class _Between(http.server.ThreadingHTTPServer):
    """Stands between an import and the server, and keeps the answers back from one batch on."""

    daemon_threads = True

    def __init__(self, server: Server) -> None:
        super().__init__(("127.0.0.1", 0), _Forward)
        self.endpoint = f"http://127.0.0.1:{self.server_port}"
        self.target = urllib.parse.urlsplit(server.endpoint).netloc
        self.batches = 0
        self.interrupted = threading.Event()
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _Forward(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: _Between

    def _forward(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        target = http.client.HTTPConnection(self.server.target)
        target.request(self.command, self.path, body, dict(self.headers))
        response = target.getresponse()
        content = response.read()
        target.close()
        if self.path.endswith("/vectors"):
            self.server.batches += 1
            if self.server.batches == SAVED:
                time.sleep(STATE_SECONDS)
            if self.server.batches == LOST:
                self.server.interrupted.set()
                threading.Event().wait()
        self.send_response(response.status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_PUT = do_POST = _forward

    def log_message(self, format: str, *args: Any) -> None:
        """Nothing to say."""
