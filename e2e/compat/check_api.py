"""Runs the clients of released versions, unchanged, against today's server, and looks for all names that they had.

    check_api.py PROGRAM [VERSION...]      all versions of api/ by default
"""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

import everything
import java_client
from server import Server, work_directory
from surface import broken, surface
from unpacking import unpack

HERE = pathlib.Path(__file__).resolve().parent
CHECKOUT = HERE.parents[1]


def check_python(kept: pathlib.Path, program: str, endpoint: str, work: pathlib.Path) -> None:
    """Runs the tests of the released Python packages but for those whose result has been corrected since."""
    unpack(kept / "client.tar.xz", work)
    client, package = work / "gateway/clients/python", work / "gateway/package/python"
    corrected = kept / "corrected.txt"
    lines = corrected.read_text().splitlines() if corrected.exists() else []
    left_out = [f"--deselect={line.split(' ')[0]}" for line in lines if line and not line.startswith("#")]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join([str(client / "src"), str(package / "src")])}
    # The package vecraft starts the launcher of the checkout that it is in.
    (work / "vecraft").symlink_to(program)
    # That environment has the table libraries which the tests import.
    python = subprocess.check_output([CHECKOUT / "e2e/python-environment"], text=True).strip() + "/python"
    for project, settings in ((client, {"VECRAFT_ENDPOINT": endpoint}), (package, {})):
        command = [python, "-m", "pytest", "-q", *left_out]
        if project.exists() and subprocess.run(command, cwd=project, env=environment | settings).returncode:
            raise SystemExit(f"{project.relative_to(work)} of {kept.name} fails against this server.")


def check_names(kept: pathlib.Path, now: list[str]) -> None:
    """Fails if a name of a released version is missing, or a call needs more than it did."""
    wrong = broken((kept / "surface.txt").read_text().splitlines(), now)
    if wrong:
        raise SystemExit("\n  ".join([f"Users of {kept.name} would miss something:", *wrong]))


def main() -> None:
    program, *versions = sys.argv[1:]
    with work_directory() as work:
        server = Server(program, work / "data", "--archive", str(work / "archive"), keys=False)
        names = surface(CHECKOUT, program, server.endpoint)
        for version in versions or sorted(path.name for path in (HERE / "api").iterdir()):
            kept = HERE / "api" / version
            check_names(kept, names)
            check_python(kept, program, server.endpoint, work / version)
            everything.create(server)
            everything.check_python(work / version / "gateway/clients/python/src", server)
            if (kept / "java.tar.xz").exists():
                java_client.check(kept, program, work / version / "java")
                java_client.check_everything(work / version / "java", server.endpoint)
            everything.drop(server)
            print(f"The clients of {version} work.")
        server.stop()


if __name__ == "__main__":
    main()
