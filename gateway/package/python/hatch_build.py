"""Adds to the wheel what is not in this folder: the client, the program and a Java runtime."""

from __future__ import annotations

import contextlib
import lzma
import os
import platform
import re
import shutil
import struct
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from subprocess import PIPE
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.metadata.plugin.interface import MetadataHookInterface

NATIVE = (".so", ".dylib", ".jnilib")
MODELS = "lib/models"
"""The runtime for local models, which is in the wheel vecraft-models."""
GLIBCXX_OF_MANYLINUX = 19
"""GLIBCXX_3.4.19 is the newest C++ library that manylinux_2_17 may rely on."""
MACH_O_64 = b"\xcf\xfa\xed\xfe"
MACH_O_VERSION_OFFSETS = {0x24: 8, 0x32: 12}
"""Where the commands LC_VERSION_MIN_MACOSX and LC_BUILD_VERSION have the oldest macOS."""


class MetadataHook(MetadataHookInterface):
    def update(self, metadata: dict[str, Any]) -> None:
        """Adds the extra ``models``. Without ./vecraft package, pip builds its wheel as well."""
        if os.environ.get("VECRAFT_PROGRAM"):
            runtime = f"vecraft-models=={metadata['version']}"
        else:
            runtime = f"vecraft-models @ {(Path(self.root).parent / 'models').as_uri()}"
        metadata["optional-dependencies"] = {**self.config["extras"], "models": [runtime]}


class BuildHook(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if version == "editable":
            # Everything is imported and started from the checkout.
            return
        checkout = Path(self.root).parents[2]
        program = os.environ.get("VECRAFT_PROGRAM") or build(checkout)
        client = checkout / "gateway/clients/python/src/vecraft_client"
        build_data["force_include"][str(client)] = "vecraft_client"
        self.packed = tempfile.TemporaryDirectory()
        # A wheel that pip builds is installed at once, so its size does not matter.
        preset = 6 if os.environ.get("VECRAFT_PROGRAM") else 0
        for file, name in files(Path(program), Path(self.packed.name), preset):
            build_data["force_include"][str(file)] = f"vecraft/program/{name}"
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{tag(Path(program))}"


def build(checkout: Path, kind: str = "program") -> str:
    """Builds the program of the checkout, or a part of it; returns its folder."""
    launcher = checkout / "vecraft"
    if not launcher.is_file():
        sys.exit("vecraft: the Python package is built in a checkout of the whole repository")
    command = [str(launcher), "package", kind]
    with subprocess.Popen(command, stdout=PIPE, stderr=PIPE, text=True) as making:
        assert making.stdout and making.stderr
        for line in making.stderr:
            show(line)
        made = making.stdout.read()
    if making.returncode != 0:
        # The launcher has said why.
        sys.exit(making.returncode)
    return made.splitlines()[-1].split("\t")[-1]


def show(line: str) -> None:
    """pip shows the output of a build only if it fails, so progress also goes to the terminal."""
    sys.stderr.write(line)
    if not sys.stderr.isatty():
        with contextlib.suppress(OSError), open("/dev/tty", "w") as terminal:
            terminal.write(f"\r\x1b[K    {line}")


def files(program: Path, packed: Path, preset: int = 6) -> Iterator[tuple[Path, str]]:
    """The files of the program, each with its name in the wheel. _packs.py explains the packs."""
    caches, jars = sorted(program.glob("*.aot")), sorted(program.glob("lib/*.jar"))
    # A cache consists of words of eight bytes; saying so saves another 2%.
    kinds = {"caches": (caches, {"lc": 1, "lp": 3, "pb": 3}), "jars": (jars, {"pb": 0})}

    def pack(kind: str) -> tuple[Path, str]:
        members, options = kinds[kind]
        archive = packed / f"{kind}.tar.xz"
        filters = [{"id": lzma.FILTER_LZMA2, "preset": preset, **options}]
        with lzma.open(archive, "w", filters=filters) as xz, tarfile.open(None, "w", xz) as tar:
            for file in members:
                member = tarfile.TarInfo(file.relative_to(program).as_posix())
                member.size = file.stat().st_size
                with file.open("rb") as content:
                    tar.addfile(member, content)
        return archive, archive.name

    with ThreadPoolExecutor() as threads:
        yield from threads.map(pack, kinds)
    empty = packed / "empty"
    empty.touch()
    yield empty, "unpacking.lock"
    for file in sorted(program.rglob("*")):
        name = file.relative_to(program).as_posix()
        if file in caches or file in jars:
            # The builder takes each file only once.
            yield Path(shutil.copy(empty, packed / file.name)), name
        elif file.is_file() and not name.startswith(MODELS):
            yield file, name


def tag(program: Path) -> str:
    """The platforms that the native code runs on."""
    machine = platform.machine()
    if sys.platform == "darwin":
        return f"macosx_{max(11, *map(macos_needed, natives(program)))}_0_{machine}"
    return f"manylinux_2_{max(map(glibc_needed, natives(program)))}_{machine}"


def glibc_needed(code: bytes) -> int:
    """The minor version of the oldest GNU C library whose systems run the code."""
    cxx = map(int, re.findall(rb"GLIBCXX_3\.4\.(\d+)", code))
    if max(cxx, default=0) > GLIBCXX_OF_MANYLINUX:
        # The JDK of a distribution needs its C++ library, which older systems lack.
        return int(platform.libc_ver()[1].split(".")[1])
    return max(map(int, re.findall(rb"GLIBC_2\.(\d+)", code)), default=0)


def macos_needed(code: bytes) -> int:
    """The major version of the oldest macOS that runs the code; 0 if it names none."""
    if not code.startswith(MACH_O_64):
        return 0
    (commands,) = struct.unpack_from("<I", code, 16)
    start = 32
    for _ in range(commands):
        command, size = struct.unpack_from("<II", code, start)
        if offset := MACH_O_VERSION_OFFSETS.get(command):
            return int(struct.unpack_from("<I", code, start + offset)[0]) >> 16
        start += size
    return 0


def natives(program: Path) -> Iterator[bytes]:
    """The contents of all programs and native libraries, also of those in jars."""
    for file in (program / "runtime").rglob("*"):
        if file.is_file() and (file.suffix in NATIVE or file.parent.name == "bin"):
            yield file.read_bytes()
    for jar in (program / "lib").glob("*.jar"):
        with zipfile.ZipFile(jar) as entries:
            for name in entries.namelist():
                if name.endswith(NATIVE):
                    yield entries.read(name)
