"""What the image and the packages for ARM64 contain."""

from __future__ import annotations

import os
import re
import shutil
import struct
import subprocess
import zipfile
from pathlib import Path

import pytest

from emulated import Image, can_report_larger_pages
from program import HOME, SEED

ELF = b"\x7fELF"
# Mach-O in 32 and 64 bits, Windows, AIX in 32 and 64 bits, and static libraries begin with these.
OTHER_CODE = (
    b"\xce\xfa\xed\xfe",
    b"\xcf\xfa\xed\xfe",
    b"MZ\x90",
    b"\x01\xdf",
    b"\x01\xf7",
    b"!<arch>",
)
ALL_BITS = HOME / "dataplane/index/src/test/c/all_bits.c"
AARCH64 = 183
LOADED_SEGMENT = 1
LARGEST_PAGE = 64 << 10
LIBRARIES = (
    *("onnxruntime", "tokenizers", "libnetty_tcnative", "libnetty_transport", "sqlitejdbc"),
    *("zstd", "lz4", "snappy", "brotli"),
)


def native_code(folder: Path, unpacked: Path) -> list[Path]:
    """All programs and native libraries by their first bytes. Those of jars are unpacked."""
    found = []
    for file in filter(Path.is_file, folder.rglob("*")):
        with file.open("rb") as content:
            if content.read(8).startswith((ELF, *OTHER_CODE)):
                found.append(file)
        if file.suffix == ".jar":
            with zipfile.ZipFile(file) as jar:
                for name in (each for each in jar.namelist() if not each.endswith(".class")):
                    if jar.read(name).startswith((ELF, *OTHER_CODE)):
                        found.append(Path(jar.extract(name, unpacked / file.name)))
    return found


def assert_all_for_arm64(code: list[Path], *libraries: str) -> None:
    def suits(header: bytes) -> bool:
        # The byte at 7 is 0 or 3 for Linux, and 9 for FreeBSD.
        return header.startswith(ELF) and header[7] in (0, 3) and header[18] == AARCH64

    assert [file for file in code if not suits(file.read_bytes())] == []
    assert [name for name in libraries if not any(name in file.name for file in code)] == []


def of_jdk(program: str) -> str:
    home = subprocess.check_output([HOME / "vecraft", "java-home"], text=True).strip()
    return f"{home}/bin/{program}"


@pytest.fixture(scope="module")
def code(image: Image, tmp_path_factory: pytest.TempPathFactory) -> list[Path]:
    return native_code(image.root, tmp_path_factory.mktemp("unpacked"))


def test_it_has_the_native_code_of_arm64_and_no_other(image: Image, code: list[Path]) -> None:
    assert (image.config["os"], image.config["architecture"]) == ("linux", "arm64")
    assert_all_for_arm64(code, "libjvm", "edge-kernel", *LIBRARIES)
    assert not list(image.root.rglob("*.aot"))


def test_the_jars_of_a_package_have_it_too(tmp_path: Path) -> None:
    """A package gets its Java and its kernel from the ARM machine that builds it."""
    slim = [of_jdk("java"), "-Dos.arch=aarch64", HOME / "gateway/package/SlimJars.java"]
    program = HOME / "gateway/program/target/dist/lib/vecraft-program.jar"
    subprocess.run([*slim, tmp_path / "lib", program], check=True)
    assert_all_for_arm64(native_code(tmp_path / "lib", tmp_path / "unpacked"), *LIBRARIES)


def test_it_has_every_library_that_its_code_loads(image: Image, code: list[Path]) -> None:
    """The image's loader also checks the versions of symbols."""
    loader = image.root / "lib/ld-linux-aarch64.so.1"
    java = image.root / "opt/java/lib"
    for file in (each for each in code if each.name != loader.name):
        # The server loads ONNX Runtime before its binding, which needs it by another name.
        first = ["--preload", file.with_name("libonnxruntime.so")] * ("4j_jni" in file.name)
        listed = image.run(
            loader, "--library-path", f"{java}:{java}/server", *first, "--list", file
        )
        assert (listed.returncode, listed.stderr) == (0, ""), file
        for path in map(Path, re.findall(r"=> (\S+)", listed.stdout)):
            # QEMU takes a file of this machine if the image lacks it.
            assert path.is_relative_to(image.root) or Path(f"{image.root}{path}").exists(), file
    assert os.access(loader, os.X_OK) and os.access(java / "jspawnhelper", os.X_OK)


def test_its_code_can_be_mapped_with_pages_of_64_kib(code: list[Path]) -> None:
    for file in code:
        content = file.read_bytes()
        first, size, count = struct.unpack_from("<Q14xHH", content, 32)
        segments = [struct.unpack_from("<I44xQ", content, first + n * size) for n in range(count)]
        assert min(align for kind, align in segments if kind == LOADED_SEGMENT) >= LARGEST_PAGE, (
            file
        )


def test_java_trusts_the_public_authorities(image: Image) -> None:
    """This machine's keytool reads the store, because that takes QEMU a quarter of a minute."""
    store = image.root / "opt/java/lib/security/cacerts"
    command = [of_jdk("keytool"), "-list", "-v", "-keystore", store]
    assert "CN=ISRG Root X1" in subprocess.check_output(command, input="", text=True)


def test_the_compiler_of_its_kernel_computes_the_bits_of_x86(image: Image, tmp_path: Path) -> None:
    """KernelBuildTest does the same for GCC. It covers functions that no server here calls."""
    zig = subprocess.check_output([HOME / "gateway/package/tool", "zig"], text=True).strip()
    options = ["-std=c23", "-O3", "-ffp-contract=off", ALL_BITS, "-o"]
    subprocess.run(["cc", *options, tmp_path / "x86"], check=True)
    subprocess.run(
        [zig, "cc", "-target", "aarch64-linux-gnu", *options, tmp_path / "arm"],
        env={**os.environ, "ZIG_GLOBAL_CACHE_DIR": str(tmp_path)},
        check=True,
    )
    here = subprocess.check_output([tmp_path / "x86", str(SEED)], text=True)
    assert "matrices" in here
    assert image.run(tmp_path / "arm", SEED).stdout == here


def test_its_programs_see_the_larger_pages_of_the_suite(image: Image) -> None:
    command = [*image.qemu(64), "-E", "LD_SHOW_AUXV=1", image.root / "opt/java/bin/java"]
    shown = subprocess.run([*command, "--version"], capture_output=True, text=True).stdout
    expected = 65536 if can_report_larger_pages() else 4096
    assert re.findall(r"AT_PAGESZ: +(\d+)", shown)[:1] == [str(expected)]


def test_huge_pages_of_512_mib_do_not_enlarge_its_heap(image: Image) -> None:
    settings = image.root / "sys/kernel/mm/transparent_hugepage"
    settings.mkdir(parents=True)
    try:
        (settings / "enabled").write_text("always [madvise] never\n")
        (settings / "hpage_pmd_size").write_text(f"{512 << 20}\n")
        flags = [f"@{image.root}/opt/vecraft/server.args", "-Xmx256m", "-XX:+PrintFlagsFinal"]
        shown = image.run("opt/java/bin/java", *flags, "--version").stdout
    finally:
        shutil.rmtree(image.root / "sys")
    assert re.findall(r" MaxHeapSize += (\d+)", shown) == [str(256 << 20)]
