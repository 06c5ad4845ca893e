"""Finds the program vecraft. Imports little, because every command waits for it."""

from __future__ import annotations

import os
import sys
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent
LAST = "lib/vecraft-program.jar"
"""It is unpacked last, so its time shows that all is there."""
JAR_TIME = 946_684_800
"""2000-01-01, as gateway/package/make has it. The caches are valid only for jars of this time."""


def command() -> list[str]:
    """Returns the arguments that start the program; those of the command follow them.

    The program that the wheel contains comes first, then the launcher of the checkout that this
    package belongs to, then ``vecraft`` on the PATH.
    """
    if (PACKAGE / "program/bin/vecraft").is_file():
        return [str(unpacked(PACKAGE / "program") / "bin/vecraft")]
    if PACKAGE.parts[-5:] == ("gateway", "package", "python", "src", "vecraft"):
        launcher = PACKAGE.parents[4] / "vecraft"
        if launcher.is_file():
            return [str(launcher)]
    import shutil
    import sysconfig

    # Not the script of this installation, which would call this function again.
    own = sysconfig.get_path("scripts")
    elsewhere = os.pathsep.join(
        folder for folder in os.get_exec_path() if os.path.realpath(folder) != os.path.realpath(own)
    )
    if found := shutil.which("vecraft", path=elsewhere):
        return [found]
    raise FileNotFoundError(
        "this installation of the Python package vecraft contains no server, and there is no "
        "program vecraft on the PATH: install the wheel of ./vecraft package, or add bin of the "
        "unpacked archive to the PATH"
    )


def unpacked(program: Path) -> Path:
    """The folder from which the program of the wheel runs; the first start unpacks it."""
    if (program / LAST).stat().st_mtime == JAR_TIME:
        return program
    from vecraft import _packs

    return _packs.unpacked(program)


def main() -> None:
    """Replaces this process with the program."""
    try:
        program = command()
    except FileNotFoundError as missing:
        sys.exit(f"vecraft: {missing}")
    # The command sync runs in this Python.
    os.environ.setdefault("VECRAFT_PYTHON", sys.executable)
    os.execv(program[0], [*program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
