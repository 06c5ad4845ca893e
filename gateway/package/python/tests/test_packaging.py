"""The steps of packaging that depend on the platform, with the jars of the built program."""

from __future__ import annotations

import platform
import runpy
import subprocess
import zipfile
from pathlib import Path

import pytest

from vecraft import _program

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
    tmp_path: Path, system: str, processor: str, suffix: str
) -> None:
    program = slim(tmp_path, system, processor, ("onnxruntime", "tokenizers"))
    assert {file.name for file in (program / "lib/models").iterdir()} == {
        f"lib{name}.{suffix}" for name in ("onnxruntime", "onnxruntime4j_jni", "tokenizers")
    }
    in_wheel = [file for file, name in HOOK["files"](program, tmp_path) if name.startswith("lib/")]
    assert sum(file.stat().st_size for file in in_wheel) < 1_000_000


def test_a_new_cxx_library_raises_the_tag_of_the_wheel(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(platform, "libc_ver", lambda: ("glibc", "2.36"))
    assert HOOK["glibc_needed"](b"GLIBC_2.2.5\0GLIBC_2.17\0GLIBCXX_3.4.19\0") == 17
    assert HOOK["glibc_needed"](b"GLIBC_2.2.5\0GLIBC_2.17\0GLIBCXX_3.4.30\0") == 36


def test_the_first_start_unpacks_class_archives_over_installed_files(tmp_path: Path) -> None:
    contents = {"lib/classes.jsa": b"classes" * 1_000, "lib/vecraft-program.jar": b"jar"}
    built, installed = tmp_path / "built", tmp_path / "installed"
    for folder in (built, installed):
        (folder / "lib").mkdir(parents=True)
    for name, content in contents.items():
        (built / name).write_bytes(content)
    for file, name in HOOK["files"](built, tmp_path):
        (installed / name).write_bytes(file.read_bytes())
    files = set(installed.rglob("*"))
    assert (installed / "lib/classes.jsa").read_bytes() == b""

    _program.prepare_class_archives(installed)

    assert {name: (installed / name).read_bytes() for name in contents} == contents
    assert (installed / "lib/vecraft-program.jar").stat().st_mtime == _program.JAR_TIME
    assert set(installed.rglob("*")) == files
