"""Both packages reach a server with only what Python has on Windows."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import vecraft

SCRIPT = """
# These choose their own code by the name of the platform, which stays.
import asyncio, pathlib, shutil, subprocess, tempfile
import importlib, os, pkgutil, select, signal, socket, sys

for name in ("fcntl", "grp", "posix", "pty", "pwd", "resource", "syslog", "termios", "tty"):
    sys.modules[name] = None
for module, names in {
    os: "fork register_at_fork getuid geteuid getgroups getpgid killpg setsid nice sysconf uname"
    " sched_getaffinity pread pwrite fchmod chown O_DIRECTORY O_NONBLOCK O_CLOEXEC",
    select: "poll POLLIN epoll kqueue",
    signal: "SIGKILL SIGHUP SIGALRM SIGPIPE alarm setitimer",
    socket: "MSG_DONTWAIT MSG_NOSIGNAL SO_REUSEPORT TCP_QUICKACK",
}.items():
    for name in names.split():
        vars(module).pop(name, None)

import vecraft, vecraft_client

for package in (vecraft, vecraft_client):
    for module in pkgutil.iter_modules(package.__path__, package.__name__ + "."):
        if not module.name.endswith("langchain"):
            importlib.import_module(module.name)

address, key, name = sys.argv[1:]
with vecraft.connect(address, api_key=key) as db:
    docs = db.collection(name)
    docs.upload([{"id": "a", "vector": [1, 0, 0, 0]}], checkpoint="upload.json")
    print(docs.search([1, 0, 0, 0])[0].id)

async def count():
    async with vecraft_client.AsyncVecraftClient(address, api_key=key) as client:
        return [await client.count(name, consistency_level="strong") for _ in range(2)]

print(asyncio.run(count()))
try:
    vecraft.connect("C:\\\\data")
except vecraft.ServerStartError as error:
    print(error.code, error)
"""


def test_an_address_works_and_a_folder_is_refused_clearly(
    folder: Path, docs: vecraft.Collection, tmp_path: Path
) -> None:
    address = json.loads((folder / "endpoint.json").read_text())["endpoint"]
    key = (folder / "admin.key").read_text().strip()
    done = subprocess.run(
        [sys.executable, "-c", SCRIPT, address, key, docs.name],
        cwd=tmp_path,
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (0, "")
    hit, counts, refusal = done.stdout.splitlines()
    assert (hit, counts) == ("a", "[1, 1]")
    assert refusal.startswith("unsupported_platform C:\\data is taken for a folder")
    assert "connect to its address" in refusal
    assert not list(tmp_path.iterdir())
