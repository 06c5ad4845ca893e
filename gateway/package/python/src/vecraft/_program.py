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
        prepare_class_archives(PACKAGE / "program")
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


def prepare_class_archives(program: Path) -> None:
    """Unpacks the archives of loaded classes, with which the program starts faster.

    They are valid only for jars of their time, which installers do not keep. Where files cannot be
    changed, as on a read-only file system, the program starts without them.
    """
    last = program / "lib/vecraft-program.jar"
    if last.stat().st_mtime == JAR_TIME or not os.access(last.parent, os.W_OK):
        return
    # Some builds of Python have no lzma.
    with contextlib.suppress(OSError, ImportError):
        for packed in program.rglob("*.jsa.xz"):
            unpack(packed)
        for jar in sorted(last.parent.glob("*.jar"), key=last.__eq__):
            os.utime(jar, (JAR_TIME, JAR_TIME))


def unpack(packed: Path) -> None:
    """Another process may start the program meanwhile, and must not find half a file."""
    import lzma

    part = packed.with_suffix(f".{os.getpid()}")
    try:
        with lzma.open(packed) as source, part.open("wb") as target:
            shutil.copyfileobj(source, target)
            target.flush()
            os.fsync(target.fileno())
        part.replace(packed.with_suffix(""))
    finally:
        part.unlink(missing_ok=True)


def main() -> None:
    """Replaces this process with the program."""
    try:
        program = command()
    except FileNotFoundError as missing:
        sys.exit(f"vecraft: {missing}")
    os.execv(program[0], [*program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
