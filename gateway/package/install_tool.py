"""Installs a tool of tools.ini from conda-forge or PyPI, without root. The script tool calls it.

install_tool.py NAME FOLDER    FOLDER/NAME appears only when it is complete
"""

from __future__ import annotations

import asyncio
import configparser
import fcntl
import os
import shutil
import ssl
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
RATTLER = "py-rattler==0.30.2"


def described(name: str) -> configparser.SectionProxy:
    tools = configparser.ConfigParser()
    tools.read(HERE / "tools.ini")
    return tools[name]


def pip_install(python: Path | str, *arguments: Path | str) -> None:
    pip = ["-m", "pip", "install", "-q", "--disable-pip-version-check", "--only-binary=:all:"]
    # pip has its own list of authorities, and some versions ignore SSL_CERT_FILE.
    if (authorities := os.environ.get("SSL_CERT_FILE")) and "PIP_CERT" not in os.environ:
        pip += ["--cert", authorities]
    subprocess.run([python, "-I", *pip, *arguments], check=True)


def installer(venv: Path) -> Path:
    """Returns the Python of an environment that has py-rattler."""
    python, stamp = venv / "bin/python", venv / RATTLER
    if not (stamp.exists() and python.exists()):
        subprocess.run([sys.executable, "-I", "-m", "venv", "--clear", venv], check=True)
        pip_install(python, RATTLER)
        stamp.touch()
    return python


async def download(name: str, staged: Path, final: Path, cache: Path) -> None:
    """Unpacks the tool into `staged`, with the paths in its files set to `final`."""
    import rattler  # type: ignore[import-not-found, unused-ignore]

    tool = described(name)
    digest = tool.get(str(rattler.Subdir.current()))
    # rattler refuses a download whose digest differs from that of the record.
    records = await rattler.solve(
        [os.environ.get("VECRAFT_CONDA_CHANNEL") or "conda-forge"],
        [tool["package"] + (f"[sha256={digest}]" if digest else "")],
        gateway=rattler.Gateway(cache_dir=cache),
        virtual_packages=rattler.VirtualPackage.detect(),
    )
    if "only" in tool:
        records = [each for each in records if each.name.normalized in tool["only"].split()]
    for record in records:
        print(f"  {record.file_name} ({(record.size or 0) / 1e6:.1f} MB)", flush=True)
    await rattler.install(
        records,
        staged,
        cache_dir=cache,
        alternative_target_prefix=final,
        execute_link_scripts=False,
        show_progress=False,
    )


def trust_like_the_system(java_home: Path) -> None:
    """Without this, Maven could not download through a proxy with a private authority."""
    authorities = ssl.create_default_context().get_ca_certs(binary_form=True)
    pem = "".join(map(ssl.DER_cert_to_PEM_cert, authorities))
    command = [java_home / "bin/java", HERE / "AddAuthorities.java"]
    subprocess.run(command, input=pem, text=True, check=True)


def install(name: str, folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Waiting for another installation ...", flush=True)
            fcntl.flock(lock, fcntl.LOCK_EX)
        if (folder / name).exists():
            return
        source = "PyPI" if "wheel" in described(name) else "conda-forge"
        print(f"Installing {name} from {source} into {folder / name} ...", flush=True)
        python = installer(folder / "installer")
        # The second half inherits the lock, and is the same process, so a signal ends it.
        os.set_inheritable(lock.fileno(), True)
        os.execv(python, [str(python), "-I", __file__, name, str(folder), "--locked"])


def install_locked(name: str, folder: Path) -> None:
    part = folder / "part"
    # An installation that was killed has left it.
    shutil.rmtree(part, ignore_errors=True)
    try:
        if wheel := described(name).get("wheel"):
            pip_install(sys.executable, "--no-compile", "--target", part / name, wheel)
            (part / name / "bin").mkdir(exist_ok=True)
            (part / name / "bin" / name).symlink_to(Path("..", described(name)["program"]))
        else:
            asyncio.run(download(name, part / name, folder / name, part / "cache"))
        if name == "jdk":
            trust_like_the_system(part / "jdk/lib/jvm")
        (part / name).rename(folder / name)
    finally:
        shutil.rmtree(part, ignore_errors=True)


def main() -> int:
    step = install_locked if "--locked" in sys.argv else install
    try:
        step(sys.argv[1], Path(sys.argv[2]))
    except KeyboardInterrupt:
        return 130
    except Exception as failure:
        # The exceptions of rattler have no common base class.
        print(str(failure).strip(), file=sys.stderr, flush=True)
        return 1
    return 0


if __name__ == "__main__":
    # A thread of rattler can still be inside the interpreter, and would crash its shutdown.
    os._exit(main())
