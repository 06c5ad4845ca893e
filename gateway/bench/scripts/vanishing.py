"""A cluster whose machines can vanish, and return with another address. It needs root."""

import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
from collections.abc import Iterator
from typing import Any

import running

_new_addresses = itertools.count(100)


@contextlib.contextmanager
def cluster(*flags: str) -> Iterator[tuple[list[str], pathlib.Path]]:
    """Yields the endpoints and the directory of a cluster whose processes use names."""
    with running.cluster("--namespaces", *flags) as (endpoints, directory):
        # `cluster up` has given the members addresses, which their data would remember.
        running.vecraft("cluster", "down", f"--directory={directory}")
        shutil.rmtree(directory / "data")
        with _changing(directory) as processes:
            names = {process["host"]: process["name"] for process in processes}
            hosts = f"JDK_JAVA_OPTIONS=-Djdk.net.hosts.file={directory / 'hosts'}"
            for process in (p for p in processes if p["role"] != "etcd"):
                named = (
                    re.sub(r"[\d.]+", lambda number: names.get(number[0], number[0]), word)
                    for word in process["command"]
                )
                process["command"] = ["env", hosts, *named]
        running.vecraft("cluster", "up", f"--directory={directory}")
        yield endpoints, directory


@contextlib.contextmanager
def vanished(directory: pathlib.Path, name: str) -> Iterator[None]:
    """Ends a process whose peers get nothing more from it, not even the end of a connection.

    Afterwards, its machine and its name have another address.
    """
    pid = running.process(directory, name)["pid"]
    network = _ip("netns", "identify", str(pid)).strip()
    _ip("-n", network, "addr", "flush", "dev", "eth0")
    os.kill(pid, signal.SIGKILL)
    yield
    with _changing(directory) as processes:
        process = next(p for p in processes if p["name"] == name)
        host = re.sub(r"\d+$", str(next(_new_addresses)), process["host"])
        process.update(host=host, health=process["health"].replace(process["host"], host))
        _ip("-n", network, "addr", "add", f"{host}/24", "dev", "eth0")


@contextlib.contextmanager
def _changing(directory: pathlib.Path) -> Iterator[list[dict[str, Any]]]:
    file = directory / "cluster.json"
    saved = json.loads(file.read_text())
    yield saved["processes"]
    file.write_text(json.dumps(saved))
    lines = [f"{process['host']} {process['name']}\n" for process in saved["processes"]]
    new = directory / "hosts.new"
    new.write_text(f"127.0.0.1 localhost {socket.gethostname()}\n" + "".join(lines))
    new.replace(directory / "hosts")


def _ip(*arguments: str) -> str:
    return subprocess.run(["ip", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout
