"""The Java client of a release: its jar, its tests against a server, and its public names."""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import tarfile
import zipfile
from collections.abc import Iterator

from unpacking import unpack

HERE = pathlib.Path(__file__).resolve().parent
CHECKOUT = HERE.parents[1]
TESTS = "gateway/program/src/test/java/io/vecraft/program/api"
# The tests of the client, and the classes that they need.
SOURCES = (
    *(
        f"{TESTS}/{name}.java"
        for name in ("JavaClientTest", "RecordIdsTest", "RawHttp", "ErrorAnswers")
    ),
    "journal/common/src/main/java/io/vecraft/common/error/ErrorCode.java",
)


def keep(checkout: pathlib.Path, kept: pathlib.Path) -> None:
    """Keeps the jar of a built checkout, and the tests that use it."""
    with tarfile.open(kept / "java.tar.xz", "w:xz", preset=9) as archive:
        archive.add(_jar(checkout), "client.jar")
        for source in SOURCES:
            archive.add(checkout / source, pathlib.Path(source).name)


def check(kept: pathlib.Path, program: str, work: pathlib.Path) -> None:
    """Runs the released tests with the released jar, against servers of the program."""
    unpack(kept / "java.tar.xz", work)
    path = _class_path(work)
    sources = [*work.glob("*.java"), *(HERE / "java").rglob("*.java")]
    javac = [_tool("javac"), "-J-XX:TieredStopAtLevel=1"]
    subprocess.run([*javac, "-cp", path, "-d", work / "classes", *sources], check=True)
    junit = "org.junit.platform.console.ConsoleLauncher execute --disable-banner --details=summary"
    options = ["--disable-ansi-colors", "--fail-if-no-tests", "--include-engine", "junit-jupiter"]
    select = ["--select-class", "io.vecraft.program.api.JavaClientTest"]
    log = f"-Dlogback.configurationFile={CHECKOUT}/.mvn/logback-test.xml"
    java = [
        _tool("java"),
        "-XX:TieredStopAtLevel=1",
        f"-Dvecraft.launcher={program}",
        log,
        "-cp",
        path,
    ]
    if subprocess.run([*java, *junit.split(), *options, *select], cwd=work).returncode:
        raise SystemExit(f"The Java client of {kept.name} fails against this server.")


def check_everything(work: pathlib.Path, endpoint: str) -> None:
    """After check(): the released jar lists and reads the collections of everything.py."""
    java = [_tool("java"), "-XX:TieredStopAtLevel=1", "-cp", _class_path(work)]
    if subprocess.run([*java, "io.vecraft.compat.Everything", endpoint]).returncode:
        raise SystemExit(f"The Java client in {work} fails on the collections of this release.")


def _class_path(work: pathlib.Path) -> str:
    libraries = (CHECKOUT / "gateway/program/target/test.classpath").read_text().split(os.pathsep)
    foreign = [jar for jar in libraries if not pathlib.Path(jar).name.startswith("vecraft-")]
    return os.pathsep.join([str(work / "classes"), str(work / "client.jar"), *foreign])


def names(checkout: pathlib.Path) -> Iterator[str]:
    """Public classes with their members."""
    jar = _jar(checkout)
    with zipfile.ZipFile(jar) as archive:
        classes = [n.removesuffix(".class") for n in archive.namelist() if n.endswith(".class")]
    command = [_tool("javap"), "-public", "-cp", str(jar), *classes]
    listing = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    declaration = r"^public [^\n]*?(?:class|interface) ([\w.$]+)[^\n]*\{\n(.*?)^\}"
    for name, members in re.findall(declaration, listing, re.MULTILINE | re.DOTALL):
        yield f"java {name}"
        for member in members.splitlines():
            # A caller does not see these modifiers.
            plain = re.sub(r"\b(public|final|abstract|default|synchronized) ", "", member)
            yield f"java {name}: {plain.strip(' ;')}"


def _jar(checkout: pathlib.Path) -> pathlib.Path:
    (jar,) = checkout.glob("gateway/program/target/dist/lib/vecraft-client-*.jar")
    return jar


def _tool(name: str) -> str:
    launcher = [str(CHECKOUT / "vecraft"), "java-home"]
    home = subprocess.run(launcher, check=True, capture_output=True, text=True).stdout.strip()
    return f"{home}/bin/{name}"
