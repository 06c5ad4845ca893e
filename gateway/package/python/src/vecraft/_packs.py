"""Unpacks the jars and the caches of classes, which a wheel has in archives of xz.

That makes them half as large as the wheel's own compression does. Each has an empty file in its
place, because an installer removes only the files that it has installed.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ._program import JAR_TIME, LAST

_BUFFER_BYTES = 1 << 20


class _Damaged(FileNotFoundError):
    """No other folder would help."""


def unpacked(program: Path) -> Path:
    """Returns the folder from which the program runs: its own, or a copy if that is read-only."""
    packs = sorted(program.glob("*.tar.xz"))
    if not packs:
        return program
    problems = []
    for folder in [program, *_folders_for_copies()]:
        try:
            return _in_place(program, packs) if folder == program else _copy(program, packs, folder)
        except _Damaged:
            raise
        except OSError as error:
            problems.append(f"{folder}: {error.strerror or error}")
    if (program / LAST).stat().st_size:
        # It was unpacked, and then copied without its times: only the caches are refused.
        return program
    raise FileNotFoundError(
        f"the program cannot be unpacked ({'; '.join(problems)}): run 'vecraft --version' once as"
        " the user who installed it, or name a writable folder in XDG_CACHE_HOME"
    )


def _folders_for_copies() -> Iterator[Path]:
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    if os.path.isabs(cache):
        yield Path(cache, "vecraft", "programs")
    for folder in dict.fromkeys([os.environ.get("TMPDIR") or "/tmp", "/tmp", "/var/tmp"]):
        yield Path(folder, f"vecraft-programs-{os.getuid()}").absolute()


def _copy(program: Path, packs: list[Path], folder: Path) -> Path:
    """A program whose other files are links to those of the installation."""
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    status = folder.lstat()
    if status.st_uid != os.getuid() or status.st_mode & 0o077:
        raise OSError("other users can change it")
    if not os.access(folder, os.W_OK) or os.statvfs(folder).f_flag & getattr(os, "ST_NOEXEC", 0):
        raise OSError("it is read-only or noexec")
    versions = [(pack, pack.stat().st_size, pack.stat().st_mtime_ns) for pack in packs]
    copy = folder / hashlib.sha256(ascii(versions).encode()).hexdigest()[:16]
    packed = [*program.glob("*.aot"), *program.glob("lib/*.jar")]
    own = [file.relative_to(program) for file in packed] + [Path("bin/vecraft")]
    # The runtime for models may be installed later.
    linked = {Path("lib/models")} | {
        file.relative_to(program) for file in [*program.iterdir(), *program.glob("lib/*")]
    }
    linked -= {*own, *map(Path, ("bin", "lib", "unpacking", "unpacking.lock"))}
    for inner in ("bin", "lib"):
        (copy / inner).mkdir(parents=True, exist_ok=True)
    with _turn(copy):
        # A cleaner of temporary files may have deleted some.
        if not all(os.path.lexists(copy / name) for name in [*own, *linked]):
            for name in linked:
                with contextlib.suppress(FileExistsError):
                    (copy / name).symlink_to(program / name)
            # The launcher looks for the program beside its real path, so it is no link.
            launcher = shutil.copy(program / "bin/vecraft", copy / "bin/part")
            _install(Path(launcher), copy / "bin/vecraft")
            _unpack(packs, copy)
    return copy


def _unpack(packs: list[Path], program: Path) -> None:
    """Another process may start the program meanwhile, and must not find half a file."""
    part = program / "unpacking"
    # A process that was killed has left it.
    shutil.rmtree(part, ignore_errors=True)
    try:
        (part / "lib").mkdir(parents=True)
        with ThreadPoolExecutor() as threads:
            list(threads.map(lambda pack: _extract(pack, part), packs))
            others = [f for f in part.rglob("*") if f.is_file() and f != part / LAST]
            list(threads.map(lambda f: _install(f, program / f.relative_to(part)), others))
        _install(part / LAST, program / LAST)
    finally:
        shutil.rmtree(part, ignore_errors=True)


@contextlib.contextmanager
def _turn(program: Path) -> Iterator[None]:
    """Of processes that start together, one unpacks and the others wait."""
    import fcntl  # Windows has none.

    with (program / "unpacking.lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _in_place(program: Path, packs: list[Path]) -> Path:
    with _turn(program):
        if (program / LAST).stat().st_mtime != JAR_TIME:
            _unpack(packs, program)
    return program


def _extract(pack: Path, into: Path) -> None:
    try:
        import lzma
    except ImportError:
        # Some builds of Python lack it.
        tar = subprocess.run(["tar", "-xf", pack, "-C", into], capture_output=True, text=True)
        if tar.returncode:
            raise OSError(f"Python has no module lzma, and tar says: {tar.stderr}") from None
        return
    try:
        with lzma.open(pack) as stream, tarfile.open(fileobj=stream) as archive:
            for member in archive:
                source = archive.extractfile(member)
                assert source
                with (into / member.name).open("wb") as target:
                    shutil.copyfileobj(source, target, _BUFFER_BYTES)
            # The checksum follows the last file.
            stream.read()
    except (lzma.LZMAError, tarfile.TarError, EOFError) as error:
        raise _Damaged(f"{pack} is damaged ({error}): install the package again") from None


def _install(file: Path, target: Path) -> None:
    # Others may use the installation, whatever the umask of the first user is.
    file.chmod(file.stat().st_mode | 0o444)
    if file.suffix == ".jar":
        os.utime(file, (JAR_TIME, JAR_TIME))
    with file.open("rb") as written:
        os.fsync(written.fileno())
    file.replace(target)
