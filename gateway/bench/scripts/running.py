"""The servers and clusters that are measured: their processes, processor time and compilers."""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "e2e/launcher"))
from serving import ServerProcess, standalone

LAUNCHER = pathlib.Path(__file__).resolve().parents[3] / "vecraft"
TICKS = os.sysconf("SC_CLK_TCK")

# The compilers of all processes may take this part of a core when they are at rest.
COMPILING_MAX = 0.1
WARM_UP_MAX = 600


def vecraft(*arguments: str, launcher: str | pathlib.Path = LAUNCHER) -> str:
    done = subprocess.run([launcher, *arguments], check=True, capture_output=True, text=True)
    return done.stdout


@contextlib.contextmanager
def server(
    data: str | pathlib.Path, *flags: str, launcher: str | pathlib.Path = LAUNCHER
) -> Iterator[str]:
    """Yields the endpoint of a single server, and shows its log if the measurement fails."""
    command = standalone(launcher, pathlib.Path(data), *flags)
    with tempfile.NamedTemporaryFile() as log, ServerProcess(command, pathlib.Path(log.name)) as it:
        try:
            yield it.endpoint
        except Exception:
            print(it.log(), file=sys.stderr)
            raise


@contextlib.contextmanager
def cluster(
    *flags: str, launcher: str | pathlib.Path = LAUNCHER
) -> Iterator[tuple[list[str], pathlib.Path]]:
    """Yields the endpoints and the directory of a new cluster."""
    with tempfile.TemporaryDirectory() as work:
        directory = pathlib.Path(work, "cluster")
        place = f"--directory={directory}"
        try:
            up = vecraft("cluster", "up", place, "--port=0", *flags, launcher=launcher)
            yield up.split("ready at ")[1].splitlines()[0].split(), directory
        finally:
            vecraft("cluster", "down", place, launcher=launcher)


def processes(directory: pathlib.Path) -> Any:
    return json.loads((directory / "cluster.json").read_text())["processes"]


def process(directory: pathlib.Path, name: str) -> Any:
    return next(p for p in processes(directory) if p["name"] == name)


def seconds(stat: pathlib.Path) -> float:
    fields = stat.read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def cpu_seconds(pids: Sequence[int]) -> float:
    return sum(seconds(pathlib.Path(f"/proc/{pid}/stat")) for pid in pids)


def compiler_seconds(pids: Sequence[int]) -> float:
    total = 0.0
    for pid in pids:
        for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
            try:
                if (task / "comm").read_text().startswith(("C1 Compiler", "C2 Compiler")):
                    total += seconds(task / "stat")
            except FileNotFoundError, ProcessLookupError:
                pass  # It has ended.
    return total


def warm_up(
    pids: Sequence[int], load: Callable[[], object], seconds_max: float = WARM_UP_MAX
) -> dict[str, float]:
    """Lets load run until the compilers rest, because they take the cores that are measured."""
    began = time.monotonic()
    while True:
        compiling, since = compiler_seconds(pids), time.monotonic()
        load()
        now = time.monotonic()
        part = (compiler_seconds(pids) - compiling) / (now - since)
        if part < COMPILING_MAX or now - began > seconds_max:
            return {
                "warm_up_s": round(now - began),
                "compiling_cores": round(part, 2),
                "load_average": os.getloadavg()[0],
            }
