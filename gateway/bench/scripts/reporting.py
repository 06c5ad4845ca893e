"""The report of a script, in the format of `vecraft bench --json`.

A script calls `begin`, `add` for its rows, and `finish`, which prints the one JSON object.
"""

import contextlib
import json
import os
import platform
import re
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from running import LAUNCHER

_report: dict[str, Any] = {}
_stdout = os.dup(1)


def begin(plan: Mapping[str, object]) -> None:
    """From here on, all that this process and its children print goes to standard error."""
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    _report.update(machine=_machine(), plan=dict(plan))


def add(table: str, *rows: Mapping[str, object]) -> None:
    """Also shows the rows at once, because a run that fails later prints no report."""
    kept = _report.setdefault(table, [])
    for row in rows:
        kept.append({column: _rounded(value) for column, value in row.items()})
        print(f"{table}: {json.dumps(kept[-1])}", file=sys.stderr)


def finish() -> None:
    _report["load_average_at_end"] = round(os.getloadavg()[0], 2)
    with open(_stdout, "w") as output:
        print(json.dumps(_report, indent=2, default=os.fspath), file=output)


def _rounded(value: object) -> object:
    """Keeps four significant digits, because more would claim more than a run can show."""
    return float(f"{value:.4g}") if isinstance(value, float) else value


def _field(file: Path, pattern: str) -> str | None:
    with contextlib.suppress(OSError):
        if found := re.search(pattern, file.read_text()):
            return found[1]
    return None


def _machine() -> dict[str, object]:
    # This may fail, because a script that measures an installed wheel needs no JDK.
    jdk = subprocess.run([LAUNCHER, "java-home"], capture_output=True, text=True).stdout.strip()
    return {
        "cpu": _field(Path("/proc/cpuinfo"), r"model name\s*: (.*)") or platform.machine(),
        "cores": len(os.sched_getaffinity(0)) if sys.platform == "linux" else os.cpu_count(),
        "memory_mib": os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >> 20,
        "os": f"{platform.system()} {platform.release()}",
        "java": _field(Path(jdk, "release"), r'JAVA_RUNTIME_VERSION="(.*)"') or "unknown",
        "load_average": round(os.getloadavg()[0], 2),
    }
