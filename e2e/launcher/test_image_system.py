"""The system files of the container image, in a root that has nothing else."""

from __future__ import annotations

import lzma
import os
import runpy
import shutil
import subprocess
from pathlib import Path

import pytest

from machine import IN_NAMESPACE, LINUX_ONLY, needs, needs_mounts
from program import HOME, Program

SYSTEM = HOME / "operator/image/system"

pytestmark = LINUX_ONLY


@pytest.fixture(autouse=True)
def tools() -> None:
    needs("a C compiler", "cc", "--version")
    needs("a system with Debian's packages", "dpkg-query", "-W", "zlib1g")


def lay_out(root: Path, library: Path) -> subprocess.CompletedProcess[str]:
    """Runs the script for a runtime whose only library is linked to that one."""
    for folder in ("bin", "lib"):
        (root / "opt/java" / folder).mkdir(parents=True, exist_ok=True)
    linking = ["cc", "-shared", "-xc", "/dev/null", "-Wl,--no-as-needed", f"-L{library.parent}"]
    subprocess.run(
        [*linking, f"-l:{library.name}", "-o", root / "opt/java/lib/libjvm.so"], check=True
    )
    return subprocess.run([SYSTEM, root], capture_output=True, text=True)


def test_libraries_of_a_distributions_jdk_come_with_licences(tmp_path: Path) -> None:
    done = lay_out(tmp_path, Path("libz.so.1"))
    assert done.returncode == 0, done.stderr
    assert list(tmp_path.rglob("libz.so.1"))
    licences = tmp_path / "opt/vecraft/licenses"
    assert "libz.so.1: zlib" in (licences / "PACKAGES.txt").read_text()
    assert list(licences.glob("zlib*"))


def test_the_runtime_for_models_gets_what_it_is_linked_to(tmp_path: Path) -> None:
    library = tmp_path / "libmodel.so"
    linking = ["cc", "-shared", "-xc", "/dev/null", "-Wl,--no-as-needed", "-l:libz.so.1"]
    subprocess.run([*linking, "-o", library], check=True)
    root = tmp_path / "root"
    for folder in ("bin", "lib"):
        (root / "opt/java" / folder).mkdir(parents=True)
    subprocess.run([SYSTEM, root, library], check=True)
    assert list(root.rglob("libz.so.1"))


def test_a_missing_library_stops_the_build(tmp_path: Path) -> None:
    library = tmp_path / "libelsewhere.so"
    subprocess.run(["cc", "-shared", "-xc", "/dev/null", "-o", library], check=True)
    done = lay_out(tmp_path / "root", library)
    assert done.returncode == 1
    assert "libjvm.so needs libelsewhere.so which this machine lacks" in done.stderr


def test_an_unknown_platform_is_refused(program: Program) -> None:
    done = program.run("image", "--platform", "linux/s390x", code=1)
    assert "--platform is linux/amd64 or linux/arm64, not 'linux/s390x'" in done.stderr


def test_a_package_of_debian_must_have_the_digest_of_the_index(tmp_path: Path) -> None:
    download = runpy.run_path(str(SYSTEM.with_name("debian.py")))["download"]
    fields = "Package: base-files\nVersion: 1\nFilename: base.deb\nSHA256: " + "0" * 64
    index = tmp_path / "archive/dists/trixie/main/binary-arm64/Packages.xz"
    index.parent.mkdir(parents=True)
    index.write_bytes(lzma.compress(f"{fields}\n\n".encode()))
    (tmp_path / "archive/base.deb").write_text("damaged")
    download.__globals__["ARCHIVE"] = (tmp_path / "archive").as_uri()
    with pytest.raises(SystemExit, match="does not have the digest"):
        download("arm64", tmp_path / "packages")
    assert not list((tmp_path / "packages").iterdir())


@pytest.mark.last_tier
def test_the_runtime_starts_and_reads_utf8(program: Program, tmp_path: Path) -> None:
    needs_mounts()
    java = program.run("java-home").stdout.strip()
    runtime = tmp_path / "opt/java"
    subprocess.run(
        [f"{java}/bin/jlink", "--add-modules=java.base", "--output", runtime], check=True
    )
    subprocess.run([SYSTEM, tmp_path], check=True)
    (tmp_path / "proc").mkdir()
    script = (
        'mount --rbind /proc "$1/proc"; exec "$2" "$1" /opt/java/bin/java -XshowSettings -version'
    )
    chroot = shutil.which("chroot", path=f"{os.defpath}:/usr/sbin:/sbin") or "chroot"
    started = subprocess.run(
        [*IN_NAMESPACE, "sh", "-ec", script, "sh", tmp_path, chroot],
        env={"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8"},
        capture_output=True,
        text=True,
    )
    assert "sun.jnu.encoding = UTF-8" in started.stderr, started.stderr
