"""What some tests need of the machine. Without it they are left out, and the run lists them."""

from __future__ import annotations

import subprocess
import sys

import pytest

IN_NAMESPACE = ["unshare", "--map-root-user", "--mount"]
LINUX_ONLY = pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")


def needs(what: str, *command: object) -> None:
    """Leaves the test out unless the command succeeds."""
    try:
        subprocess.run([*map(str, command)], check=True, capture_output=True)
    except OSError, subprocess.CalledProcessError:
        pytest.skip(f"needs {what}")


def needs_mounts() -> None:
    needs("the right to mount in a namespace", *IN_NAMESPACE, "true")
