"""Finds the program vecraft. Imports nothing of this package: the command starts faster without."""

from __future__ import annotations

import contextlib
import os
import shutil
import sys
import sysconfig
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent
JAR_TIME = 946_684_800
"""2000-01-01, as gateway/package/make has it."""


def command() -> list[str]:
    """Returns the arguments that start the program; those of the command follow them.

    The program that the wheel contains comes first, then the launcher of the checkout that this
    package belongs to, then ``vecraft`` on the PATH.
    """
    bundled = PACKAGE / "program/bin/vecraft"
    if bundled.is_file():
        restore_times(PACKAGE / "program/lib")
        return [str(bundled)]
    if PACKAGE.parts[-5:] == ("gateway", "package", "python", "src", "vecraft"):
        launcher = PACKAGE.parents[4] / "vecraft"
        if launcher.is_file():
            return [str(launcher)]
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


def restore_times(jars: Path) -> None:
    """Gives the jars their time again, which installers do not keep.

    The program starts faster with its archive of loaded classes, which is valid only for jars of
    the same time. Where they cannot be changed, as on a read-only file system, it starts without
    that archive.
    """
    if (jars / "vecraft-program.jar").stat().st_mtime == JAR_TIME:
        return
    with contextlib.suppress(OSError):
        for jar in jars.glob("*.jar"):
            os.utime(jar, (JAR_TIME, JAR_TIME))


def main() -> None:
    """Replaces this process with the program."""
    try:
        program = command()
    except FileNotFoundError as missing:
        sys.exit(f"vecraft: {missing}")
    os.execv(program[0], [*program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
