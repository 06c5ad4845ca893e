"""Uses the console of the packages in Chromium: packages.py ARCHIVE WHEEL."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from serving import ServerProcess, standalone
from visit import visit

FOLDER = """
import sys, vecraft
with vecraft.connect("folder", timeout_seconds=300) as db:
    print(db.console(open_browser=False), flush=True)
    sys.stdin.read()
"""


def visit_server(program: Path) -> None:
    """A server with keys, through the link of the command."""
    with tempfile.TemporaryDirectory() as work:
        data = Path(work, "data")
        command = standalone(program, data, "--require-keys")
        with ServerProcess(command, Path(work, "log")) as server:
            environment = os.environ | {
                "VECRAFT_ENDPOINT": server.endpoint,
                "VECRAFT_API_KEY": (data / "admin.key").read_text().strip(),
            }
            asking = [str(program), "console", "--no-browser"]
            visit(subprocess.check_output(asking, env=environment, text=True).strip())


def visit_folder(python: Path, work: Path) -> None:
    command = [str(python), "-I", "-c", FOLDER]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, cwd=work, stdin=pipe, stdout=pipe, text=True) as script:
        visit(next(iter(script.stdout or [])).strip())
    assert script.returncode == 0


def main(archive: str, wheel: str) -> None:
    # The server of a folder ends a few seconds after its script, and writes until then.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        work = Path(folder)
        subprocess.run(["tar", "-xzf", archive, "-C", folder], check=True)
        visit_server(next(work.glob("vecraft-*/bin/vecraft")))

        programs = work / "venv" / "bin"
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", work / "venv"], check=True)
        pip = [sys.executable, "-m", "pip", "--python", str(programs / "python")]
        subprocess.run([*pip, "install", "-q", "--no-compile", wheel], check=True)
        visit_server(programs / "vecraft")
        visit_folder(programs / "python", work)


if __name__ == "__main__":
    main(*sys.argv[1:])
