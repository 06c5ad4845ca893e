"""How a checkout finds and installs its tools. The channel is a local server with tiny packages."""

from __future__ import annotations

import functools
import hashlib
import http.server
import io
import json
import os
import platform
import shutil
import signal
import subprocess
import sys
import tarfile
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from program import HOME, TIMEOUT_S

SYSTEM = {"Linux": "linux", "Darwin": "osx"}[platform.system()]
PLATFORM = f"{SYSTEM}-{platform.machine().replace('x86_64', '64')}"
FILE = "argocd-cli-1.0-0.tar.bz2"
RECORD = {"name": "argocd-cli", "version": "1.0", "build": "0", "build_number": 0, "depends": []}


def package(output: str) -> bytes:
    """A conda package whose program argocd prints the text."""
    files = {
        "bin/argocd": f"#!/bin/sh\necho {output}\n",
        "info/index.json": json.dumps(RECORD),
        "info/files": "bin/argocd\n",
    }
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:bz2") as tar:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(text), 0o755
            tar.addfile(member, io.BytesIO(text.encode()))
    return packed.getvalue()


GENUINE = package("genuine")


class Channel(http.server.ThreadingHTTPServer):
    """Serves one package. Its download waits while `open` is not set."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.downloads = 0
        self.asked, self.open = threading.Event(), threading.Event()
        self.open.set()
        super().__init__(("127.0.0.1", 0), functools.partial(Download, directory=str(folder)))
        self.offer(GENUINE, listed=GENUINE)

    def offer(self, content: bytes, listed: bytes) -> None:
        record = {**RECORD, "sha256": hashlib.sha256(listed).hexdigest()}
        for subdir, packages in (("noarch", {}), (PLATFORM, {FILE: record})):
            (self.folder / subdir).mkdir(parents=True, exist_ok=True)
            index = {"info": {"subdir": subdir}, "packages": packages}
            (self.folder / subdir / "repodata.json").write_text(json.dumps(index))
        (self.folder / PLATFORM / FILE).write_bytes(content)


class Download(http.server.SimpleHTTPRequestHandler):
    server: Channel

    def do_GET(self) -> None:
        if self.path.endswith(FILE):
            self.server.downloads += 1
            self.server.asked.set()
            self.server.open.wait(TIMEOUT_S)
        super().do_GET()


class Checkout:
    """The scripts of a checkout, on a machine whose PATH has nothing but bash and Python."""

    def __init__(self, home: Path, channel: Channel) -> None:
        self.home, self.tools, self.path = home, home / ".vecraft/tools", home / "path"
        self.scripts = home / "gateway/package"
        for folder in (self.scripts, self.tools, self.path):
            folder.mkdir(parents=True)
        shutil.copy(HOME / "vecraft", home)
        for name in ("tool", "install_tool.py", "prerequisites"):
            shutil.copy(HOME / "gateway/package" / name, self.scripts)
        digest = hashlib.sha256(GENUINE).hexdigest()
        pins = f"[argocd]\npackage = argocd-cli\n{PLATFORM} = {digest}\n"
        (self.scripts / "tools.ini").write_text(pins)
        for name in ("bash", "dirname", "readlink"):
            (self.path / name).symlink_to(str(shutil.which(name)))
        (self.path / "python3").symlink_to(os.path.realpath(sys.executable))
        self.environment = {
            **{name: value for name, value in os.environ.items() if "VECRAFT_" not in name},
            "PATH": str(self.path),
            "VECRAFT_CONDA_CHANNEL": f"http://127.0.0.1:{channel.server_port}/",
            "no_proxy": "127.0.0.1",
        }

    def start(self, *command: str, **variables: str) -> subprocess.Popen[str]:
        """Starts a script, by default that for the tool argocd, in a process group of its own."""
        return subprocess.Popen(
            command or ("gateway/package/tool", "argocd"),
            cwd=self.home,
            env={**self.environment, **variables},
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def assert_installs(self, process: subprocess.Popen[str]) -> None:
        path = finish(process)[0].strip()
        assert path == str(self.tools / "argocd/bin/argocd")
        assert subprocess.check_output([path], text=True) == "genuine\n"
        assert not (self.tools / "part").exists()

    def lose_venv(self) -> None:
        (self.path / "python3").unlink()
        program(self.path / "python3", "exit 1")


def finish(process: subprocess.Popen[str], code: int = 0) -> tuple[str, str]:
    out, err = process.communicate(timeout=TIMEOUT_S)
    assert process.returncode == code, err
    return out, err


def program(file: Path, script: str) -> Path:
    file.write_text(f"#!/bin/sh\n{script}\n")
    file.chmod(0o755)
    return file


@pytest.fixture
def channel(tmp_path: Path) -> Iterator[Channel]:
    with Channel(tmp_path / "channel") as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.open.set()
        server.shutdown()


@pytest.fixture(scope="module")
def installer(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The environment with py-rattler. The first installation fills it, and the others share it."""
    return tmp_path_factory.mktemp("installer")


@pytest.fixture
def checkout(tmp_path: Path, channel: Channel, installer: Path) -> Iterator[Checkout]:
    made = Checkout(tmp_path / "a checkout", channel)
    if any(installer.iterdir()):
        installer.rename(made.tools / "installer")
    yield made
    if (made.tools / "installer").exists():
        (made.tools / "installer").rename(installer)


def test_two_at_once_install_a_tool_once(checkout: Checkout, channel: Channel) -> None:
    channel.open.clear()
    first = checkout.start()
    assert channel.asked.wait(TIMEOUT_S)
    second = checkout.start()
    assert second.stderr and "Waiting for another installation" in second.stderr.readline()
    channel.open.set()
    checkout.assert_installs(first)
    checkout.assert_installs(second)
    assert finish(checkout.start())[1] == ""
    assert channel.downloads == 1


@pytest.mark.parametrize("index_is_changed", [False, True])
def test_a_package_with_another_digest_is_refused(
    checkout: Checkout, channel: Channel, index_is_changed: bool
) -> None:
    other = package("other")
    channel.offer(other, listed=other if index_is_changed else GENUINE)
    out, err = finish(checkout.start(), code=1)
    assert out == "" and "brew install argocd" in err and "VECRAFT_ARGOCD" in err
    assert hashlib.sha256(GENUINE).hexdigest() in err
    assert not (checkout.tools / "argocd").exists()


def test_an_interrupted_installation_starts_again(checkout: Checkout, channel: Channel) -> None:
    channel.open.clear()
    with checkout.start() as killed:
        assert channel.asked.wait(TIMEOUT_S)
        os.killpg(killed.pid, signal.SIGKILL)
    assert (checkout.tools / "part").exists() and not (checkout.tools / "argocd").exists()
    channel.open.set()
    checkout.assert_installs(checkout.start())


def test_the_variable_and_the_path_come_before_an_installation(checkout: Checkout) -> None:
    assert finish(checkout.start(VECRAFT_ARGOCD="missing")) == ("missing\n", "")
    on_path = program(checkout.path / "argocd", "")
    assert finish(checkout.start()) == (f"{on_path}\n", "")
    assert finish(checkout.start(VECRAFT_ARGOCD="missing")) == ("missing\n", "")


def test_without_venv_the_error_names_the_command(checkout: Checkout) -> None:
    checkout.lose_venv()
    assert "apt install python3-venv" in finish(checkout.start(), code=1)[1]


def test_the_tests_name_all_that_is_missing_before_they_start(checkout: Checkout) -> None:
    checkout.lose_venv()
    _, err = finish(checkout.start("./vecraft", "test", CC="cc"), code=1)
    for missing in ("a C compiler", "git", "curl"):
        assert f"{missing} is not installed" in err
    assert "apt install python3-venv" in err


def test_a_package_refuses_the_commands_of_a_checkout(checkout: Checkout) -> None:
    (checkout.home / "bin").mkdir()
    shutil.copy(HOME / "gateway/package/run", checkout.home / "bin/vecraft")
    for command in ("build", "image", "package", "test", "test-crash"):
        assert "needs a checkout" in finish(checkout.start("bin/vecraft", command), code=1)[1]
    assert "VECRAFT_ETCD" in finish(checkout.start("bin/vecraft", "cluster", "up"), code=1)[1]
    assert finish(checkout.start("bin/vecraft", "java-home"))[0] == f"{checkout.home}/runtime\n"


def test_a_jdk_that_cannot_link_is_copied_without_the_authorities_of_this_machine(
    tmp_path: Path,
) -> None:
    jdk, runtime = tmp_path / "jdk", tmp_path / "runtime"
    for folder in ("bin", "conf", "legal", "lib/security"):
        (jdk / folder).mkdir(parents=True)
    for name in ("java", "javac", "jcmd", "jfr", "jlink", "jstack", "keytool"):
        program(jdk / "bin" / name, "echo Linking from run-time image disabled")
    for name in ("release", "lib/security/cacerts", "lib/security/cacerts.original"):
        (jdk / name).write_text(name)
    subprocess.run([HOME / "gateway/package/java-runtime", jdk, runtime], check=True)
    assert (runtime / "bin/java").exists() and not (runtime / "bin/javac").exists()
    assert (runtime / "lib/security/cacerts").read_text().endswith("original")
