"""The steps of packaging that depend on the platform, with the jars of the built program."""

from __future__ import annotations

import errno
import os
import platform
import runpy
import shutil
import subprocess
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from vecraft import _packs, _program

PACKAGE = Path(__file__).resolve().parents[2]
HOME = PACKAGE.parents[1]
HOOK = runpy.run_path(str(PACKAGE / "python/hatch_build.py"))
WITH_NATIVE_CODE = ("sqlite-jdbc", "zstd-jni", "snappy-java")


def slim(
    folder: Path, system: str, processor: str, libraries: tuple[str, ...] = WITH_NATIVE_CODE
) -> Path:
    """Lays out the jars with native code as on that platform."""
    subprocess.run([HOME / "vecraft", "build"], check=True)
    built = HOME / "gateway/program/target/dist/lib"
    jars = [max(built.glob(f"{name}-*.jar")) for name in libraries]
    for jar in jars:
        (folder / jar.name).symlink_to(jar)
    with zipfile.ZipFile(folder / "program.jar", "w") as program:
        names = " \n ".join(jar.name for jar in jars)
        program.writestr("META-INF/MANIFEST.MF", f"Manifest-Version: 1.0\nClass-Path: {names}\n")
    java = subprocess.check_output([HOME / "vecraft", "java-home"], text=True).strip()
    options = [f"-Dos.name={system}", f"-Dos.arch={processor}"]
    arguments = [PACKAGE / "SlimJars.java", folder / "lib", folder / "program.jar"]
    subprocess.run([f"{java}/bin/java", *options, *arguments], check=True)
    return folder


@pytest.mark.parametrize(("processor", "oldest"), [("x86_64", 10), ("aarch64", 11)])
def test_a_mac_keeps_its_native_libraries(tmp_path: Path, processor: str, oldest: int) -> None:
    libraries = list(HOOK["natives"](slim(tmp_path, "Mac OS X", processor)))
    assert len(libraries) == len(WITH_NATIVE_CODE)
    assert min(map(HOOK["macos_needed"], libraries)) == oldest


@pytest.mark.parametrize(
    ("system", "processor", "suffix"),
    [("Linux", "aarch64", "so"), ("Mac OS X", "aarch64", "dylib")],
)
@pytest.mark.last_tier
def test_the_runtime_for_models_stays_out_of_the_wheel(
    tmp_path_factory: pytest.TempPathFactory, system: str, processor: str, suffix: str
) -> None:
    folder = tmp_path_factory.mktemp("program")
    program = slim(folder, system, processor, ("onnxruntime", "tokenizers"))
    assert {file.name for file in (program / "lib/models").iterdir()} == {
        f"lib{name}.{suffix}" for name in ("onnxruntime", "onnxruntime4j_jni", "tokenizers")
    }
    packed = HOOK["files"](program, tmp_path_factory.mktemp("packed"))
    in_wheel = [file for file, name in packed if name.startswith("lib/") or name.endswith(".xz")]
    assert sum(file.stat().st_size for file in in_wheel) < 1_000_000


def test_a_new_cxx_library_raises_the_tag_of_the_wheel(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(platform, "libc_ver", lambda: ("glibc", "2.36"))
    assert HOOK["glibc_needed"](b"GLIBC_2.2.5\0GLIBC_2.17\0GLIBCXX_3.4.19\0") == 17
    assert HOOK["glibc_needed"](b"GLIBC_2.2.5\0GLIBC_2.17\0GLIBCXX_3.4.30\0") == 36


CONTENTS = {
    "server.aot": b"classes" * 1_000,
    "lib/other.jar": b"other",
    "lib/vecraft-program.jar": b"jar",
    "bin/vecraft": b"launcher",
    "runtime/bin/java": b"java",
}


@pytest.fixture
def installed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The program of a wheel, as pip leaves it."""
    built, installed = tmp_path / "built", tmp_path / "installed"
    for name, content in CONTENTS.items():
        for folder in (built, installed):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (built / name).write_bytes(content)
    for file, name in HOOK["files"](built, tmp_path):
        (installed / name).write_bytes(file.read_bytes())
    assert (installed / "server.aot").read_bytes() == b""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("TMPDIR", str(tmp_path / "tmp"))
    return installed


def assert_whole(program: Path) -> None:
    assert {name: (program / name).read_bytes() for name in CONTENTS} == CONTENTS
    assert {jar.stat().st_mtime for jar in program.glob("lib/*.jar")} == {_program.JAR_TIME}


def make_read_only(monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
    """Permissions do not stop root. gateway/package/test runs the wheel as another user."""
    mkdir = os.mkdir

    def refuse(path: str, *arguments: int) -> None:
        if Path(path).is_relative_to(folder):
            raise OSError(errno.EROFS, os.strerror(errno.EROFS))
        mkdir(path, *arguments)

    monkeypatch.setattr(os, "mkdir", refuse)


@pytest.fixture
def xz(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    """GNU tar decompresses with the program xz, which a minimal system lacks."""
    if not shutil.which("xz"):
        program = tmp_path_factory.mktemp("bin") / "xz"
        code = "import lzma, sys; sys.stdout.buffer.write(lzma.decompress(sys.stdin.buffer.read()))"
        program.write_text(f"#!/bin/sh\nexec '{sys.executable}' -c '{code}'\n")
        program.chmod(0o755)
        monkeypatch.setenv("PATH", str(program.parent), prepend=os.pathsep)


@pytest.mark.usefixtures("xz")
@pytest.mark.parametrize("has_lzma", [True, False])
def test_the_first_start_unpacks_over_installed_files(
    installed: Path, monkeypatch: pytest.MonkeyPatch, has_lzma: bool
) -> None:
    if not has_lzma:
        monkeypatch.setitem(sys.modules, "lzma", None)
    files = set(installed.rglob("*"))
    # What a process leaves that is killed meanwhile.
    (installed / "unpacking/lib").mkdir(parents=True)
    (installed / "unpacking/lib/other.jar").write_bytes(b"oth")
    with ThreadPoolExecutor() as starts:
        assert set(starts.map(_program.unpacked, [installed] * 4)) == {installed}
    assert_whole(installed)
    assert set(installed.rglob("*")) == files


def test_a_read_only_installation_runs_from_a_copy(
    installed: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    make_read_only(monkeypatch, installed)
    copy = _program.unpacked(installed)
    assert copy.is_relative_to(tmp_path / "cache")
    assert_whole(copy)

    unpacked = (copy / "server.aot").stat()
    assert _program.unpacked(installed) == copy
    assert os.path.samestat(unpacked, (copy / "server.aot").stat())

    (copy / "lib/other.jar").unlink()
    assert_whole(_program.unpacked(installed))

    make_read_only(monkeypatch, tmp_path / "cache")
    shutil.rmtree(tmp_path / "cache")
    assert _program.unpacked(installed).is_relative_to(tmp_path / "tmp")


def test_no_program_runs_from_a_folder_that_others_can_change(
    installed: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "cache/vecraft/programs").mkdir(parents=True)
    (tmp_path / "cache/vecraft/programs").chmod(0o777)
    make_read_only(monkeypatch, installed)
    assert _program.unpacked(installed).is_relative_to(tmp_path / "tmp")


def test_without_a_writable_folder_the_error_names_the_remedy(
    installed: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_packs, "_folders_for_copies", lambda: [tmp_path / "cache"])
    make_read_only(monkeypatch, tmp_path)
    with pytest.raises(FileNotFoundError, match=r"Read-only file system.*vecraft --version"):
        _program.unpacked(installed)


def test_a_damaged_pack_installs_nothing(installed: Path) -> None:
    pack = installed / "jars.tar.xz"
    pack.write_bytes(pack.read_bytes()[:-20])
    with pytest.raises(FileNotFoundError, match=r"jars\.tar\.xz is damaged"):
        _program.unpacked(installed)
    assert (installed / "server.aot").read_bytes() == b""
