"""Disks of limited bandwidth: loop devices, each with a file system, that the kernel throttles."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

# A rule names one device. In the root group it also holds for the kernel's own writeback.
RULES = pathlib.Path("/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device")
SIZE = 16 << 30
SECTOR = 512


def problem() -> str | None:
    """Why this process cannot cap disks."""
    if not os.access(RULES, os.W_OK):
        return "capped disks need root on Linux, and the controller blkio of cgroup v1"
    if ":blkio:/\n" not in pathlib.Path("/proc/self/cgroup").read_text():
        return "capped disks need a shell in the root group of blkio"
    return None


def _run(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


class Disk:
    def __init__(self, device: str, folder: pathlib.Path) -> None:
        self._block = pathlib.Path("/sys/block", pathlib.Path(device).name)
        self._folder = folder

    def cap(self, bytes_a_second: int) -> None:
        """0 removes the cap."""
        RULES.write_text(f"{(self._block / 'dev').read_text().strip()} {bytes_a_second}")

    def written(self) -> int:
        return int((self._block / "stat").read_text().split()[6]) * SECTOR

    def sync(self) -> None:
        _run("sync", "--file-system", self._folder)


@contextlib.contextmanager
def mounted(folder: pathlib.Path) -> Iterator[Disk]:
    """A new disk at a new folder, in a sparse file beside it."""
    folder.mkdir(parents=True)
    image = folder.with_suffix(".img")
    with image.open("wb") as file:
        file.truncate(SIZE)
    _run("mkfs.ext4", "-q", "-E", "lazy_journal_init=1", image)
    with contextlib.ExitStack() as undo:
        device = _run("losetup", "--find", "--show", image)
        undo.callback(_run, "losetup", "--detach", device)
        _run("mount", "-o", "noinit_itable", device, folder)
        undo.callback(_run, "umount", "--lazy", folder)
        (folder / "lost+found").rmdir()
        disk = Disk(device, folder)
        undo.callback(disk.cap, 0)
        yield disk
