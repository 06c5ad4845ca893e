"""A compact node on ARM64 and a storage node on x86-64, with TLS between them and to clients."""

from __future__ import annotations

import os
import ssl
import subprocess
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

import records
from program import Program, Server, free_port, until

PAGE_KIB = 16
FIRST, MORE = 600, 1_000
ARM, X86 = "arm-storage", "x86"


@pytest.fixture
def etcd(tmp_path: Path) -> Iterator[str]:
    clients, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
    command = [os.environ.get("VECRAFT_ETCD") or "etcd", "--data-dir", tmp_path / "etcd"]
    command += ["--listen-client-urls", clients, "--advertise-client-urls", clients]
    with subprocess.Popen([*command, "--listen-peer-urls", peers]) as process:
        yield clients
        process.kill()


def replicas(server: Server) -> list[set[str]]:
    """For each shard, the nodes that serve it."""
    return [{each["node"] for each in s["replicas"]} for s in records.shards(server, "mixed")]


def has_stored_graph(program: Program) -> bool:
    manifests = program.directory.glob("data/**/shard-*/MANIFEST")
    return any(b"file edges-" in manifest.read_bytes() for manifest in manifests)


def test_replicas_on_both_copy_each_other_and_agree(
    arm: Program, x86: Program, etcd: str, tmp_path: Path
) -> None:
    request = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test"
        " -keyout tls.key -out tls.crt -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(request.split(), cwd=tmp_path, check=True, capture_output=True)
    certificate, key = tmp_path / "tls.crt", tmp_path / "tls.key"
    common = ["--data", "data", "--etcd", etcd, "--internal-ca", certificate]
    common += ["--internal-cert", certificate, "--internal-key", key]
    common += ["--checkpoint-interval-ms", 2_000]
    listen, raft, storage = (f"127.0.0.1:{free_port()}" for _ in range(3))
    node = arm.start(
        *("serve", "--name", "arm", "--listen", listen, "--members", f"arm={listen}/{raft}"),
        *("--port", 0, "--tls-cert", certificate, "--tls-key", key, *common),
    )
    node.http.close()
    trusting = ssl.create_default_context(cafile=certificate)
    node.http = httpx.Client(verify=trusting, timeout=node.http.timeout, trust_env=False)
    node.await_ready()
    assert node.endpoint.startswith("https://")
    # Netty falls back to the TLS of the JDK if its native library does not load.
    assert "libnetty_tcnative" in Path(f"/proc/{node.process.pid}/maps").read_text()
    other = x86.start("storage", "--name", X86, "--listen", storage, *common)
    until(lambda: X86 in node.http.get("/v1/cluster").text, "the node on x86-64")

    records.create(node, "mixed", shards=2, replicas=1, index={"layout": "fast"})
    until(lambda: replicas(node) in ([{ARM}, {X86}], [{X86}, {ARM}]), "a shard on each node")
    records.write(node, "mixed", 0, FIRST)
    # A node lends its last checkpoint, and its first one is empty.
    until(lambda: has_stored_graph(arm) and has_stored_graph(x86), "checkpoints with graphs")
    node.call("PATCH", "/v1/collections/mixed", {"replicas": 2})
    until(lambda: replicas(node) == [{ARM, X86}] * 2, "both shards on both nodes")
    assert f"continues from a copy of the checkpoint of {X86}" in node.log()
    assert f"continues from a copy of the checkpoint of {ARM}" in other.log()

    records.write(node, "mixed", FIRST, MORE)
    first, second = records.checksums(node, "mixed")
    assert first[ARM] == first[X86] != second[ARM] == second[X86]
