"""The flags that switch Qdrant's API on, for a single node and a local cluster."""

from __future__ import annotations

import contextlib
import itertools
import os
import re
import ssl
import subprocess
from pathlib import Path
from typing import Any

import grpc
import httpx
import pytest
from qdrant_client import QdrantClient
from qdrant_client.http.exceptions import ResponseHandlingException, UnexpectedResponse

from program import TIMEOUT_S, Program, until
from qdrant_face import PROTOCOLS, options

ANNOUNCED = re.compile(r"^Qdrant's API: (\S+)$", re.MULTILINE)


def test_no_class_of_the_api_is_loaded_unless_it_is_asked_for(
    program: Program, tmp_path: Path
) -> None:
    def loaded(*flags: str) -> str:
        log = tmp_path / f"classes-{len(flags)}.log"
        options = f"{os.environ.get('VECRAFT_JAVA_OPTS', '')} -Xlog:class+load:file={log}"
        server = program.serve("--data", "data", *flags, env={"VECRAFT_JAVA_OPTS": options})
        until(lambda: "Data: " in server.log(), "the last line of the start")
        assert bool(ANNOUNCED.search(server.log())) == bool(flags)
        server.stop()
        return log.read_text()

    packages = re.compile(r"\] (io\.qdrant|io\.vecraft\.qdrant)\.")
    assert not packages.search(loaded())
    assert packages.search(loaded("--qdrant-port", "0"))
    assert "not in 0..65535" in program.run("standalone", "--qdrant-port", 70_000, code=2).stderr


def test_each_port_has_the_certificate_and_the_keys_of_the_server(
    program: Program, tmp_path: Path
) -> None:
    request = (
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout tls.key -out tls.crt"
        " -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(request.split(), cwd=tmp_path, check=True, capture_output=True)
    flags = "--tls-cert tls.crt --tls-key tls.key --require-keys --qdrant-port 0 --qdrant-port 0"
    server = program.serve("--data", "data", *flags.split())
    until(lambda: "Data: " in server.log(), "the last line of the start")
    ports = re.search(r"^Qdrant's API: https://\S+:(\d+) https://\S+:(\d+)$", server.log(), re.M)
    assert ports, server.log()
    key = (tmp_path / "data/admin.key").read_text().strip()
    certificate = tmp_path / "tls.crt"

    def collections(port: int, protocol: str, scheme: str, api_key: str | None) -> object:
        settings = options(port, protocol) | {"url": f"{scheme}://127.0.0.1:{port}"}
        if scheme == "https":
            settings["verify"] = ssl.create_default_context(cafile=certificate)
            settings["grpc_options"]["root_certificates"] = certificate.read_bytes()
        with contextlib.closing(QdrantClient(api_key=api_key, **settings)) as client:
            return client.get_collections().collections

    for port, protocol in itertools.product(map(int, ports.groups()), PROTOCOLS):
        assert collections(port, protocol, "https", key) == []
        with pytest.raises((UnexpectedResponse, grpc.RpcError), match="a key is needed"):
            collections(port, protocol, "https", None)
        with pytest.raises((ResponseHandlingException, grpc.RpcError)) as plain:
            collections(port, protocol, "http", None)
        assert "a key is needed" not in str(plain.value)
    assert "has connected without TLS" in server.log()
    assert "Unexpected exception" not in server.log()


@pytest.mark.last_tier
def test_a_cluster_serves_it_and_a_client_reads_its_own_writes(program: Program) -> None:
    place = ("--directory", "cluster")
    shape = ["--journal=1", "--storage=1", "--query=1", "--gateways=1", "--control=0", "--port=0"]
    try:
        found = ANNOUNCED.search(
            program.run("cluster", "up", *place, *shape, "--qdrant-port", 0).stdout
        )
        assert found
        with httpx.Client(base_url=found[1], timeout=TIMEOUT_S, trust_env=False) as http:

            def call(method: str, path: str, body: object = None) -> Any:
                answer = http.request(method, "/collections/points" + path, json=body)
                assert answer.status_code == 200, answer.text
                return answer.json()["result"]

            vectors = {"size": 2, "distance": "Manhattan"}
            call("PUT", "", {"vectors": vectors, "shard_number": 3})
            call("PUT", "/index", {"field_name": "n", "field_schema": "integer"})
            for n in range(1, 13):
                point = {"id": n, "vector": [n, 0], "payload": {"n": n, "t": f"Point {n}"}}
                assert call("PUT", "/points", {"points": [point]})["status"] == "acknowledged"
                nearest = call("POST", "/points/query", {"query": [20, 0], "limit": 1})["points"]
                assert [(p["id"], p["score"]) for p in nearest] == [(n, 20 - n)]
            words = {"must": [{"key": "t", "match": {"text": "point 10"}}]}
            call("POST", "/points/delete", {"filter": words})
            page = call("POST", "/points/scroll", {"offset": 9, "limit": 2})
            assert ([p["id"] for p in page["points"]], page["next_page_offset"]) == ([9, 11], 12)
            assert call("GET", "")["payload_schema"]["n"]["points"] == 11
        refusal = program.run("cluster", "up", *place, "--qdrant", code=2).stderr
        assert "was created with Qdrant's API on the ports" in refusal
    finally:
        program.run("cluster", "down", *place, code=None)
