"""Finds the files of a folder."""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Iterable
from pathlib import Path

from .ignoring import Patterns, of_repository, verdict

#: Word keeps a lock file, ~$NAME, beside each open document.
_HIDDEN = (".", "~$")
_GENERATED = re.compile(
    r"(node_modules|bower_components|__pycache__|site-packages|__MACOSX|.*\.egg-info)/"
    r"|package-lock\.json|npm-shrinkwrap\.json|packages\.lock\.json|pnpm-lock\.yaml|go\.sum"
    r"|.*\.(lock|lockfile|min\.m?js|min\.css|bundle\.js|js\.map|css\.map|pb\.go|bak|orig|swp|tmp)"
    r"|.*_pb2\.py|.*\.e?ps|.*~|#.*#|desktop\.ini"
)


def name_of(file: Path) -> str:
    """A name that is not UTF-8 has its other bytes as escapes."""
    return os.fsencode(file.name).decode(errors="backslashreplace")


class Listing:
    """The files below a folder, by their paths in it. ``root`` has no links.

    ``only`` names the one file to list, whatever ignores it.
    """

    def __init__(
        self, root: Path, exclude: Iterable[str], include: Iterable[str], only: str | None
    ) -> None:
        self.files: dict[str, Path] = {}
        #: Files and folders whose content is unknown, so that their records must stay.
        self.failed: dict[str, str] = {}
        self.skipped: dict[str, str] = {}
        #: It differs after any change of a file.
        self.state: dict[str, tuple[int, int, int]] = {}
        self._root = root
        #: What exists, and is left out by a default.
        self.passed_over: set[str] = set()
        self._excluded = Patterns(exclude)
        self._included = Patterns(include)
        self._linked: set[Path] = set()
        #: Whether it looks like a mount point without its volume.
        self.is_empty = not only and all(
            name.startswith(_HIDDEN) or name == "lost+found" for name in os.listdir(root)
        )
        if only:
            self._root = (root / only).resolve().parent
            self._entry(root / only, name_of(root / only), [])
        elif _is_database(root):
            raise ValueError(f"{root} is the folder of a database; keep the documents in another")
        else:
            self._outer = of_repository(root)
            self._folder(root, "", [])

    def _folder(self, folder: Path, prefix: str, ignored: list[Patterns]) -> None:
        if _is_database(folder):
            self.skipped[prefix] = "it is the folder of a database, with its key"
            return
        ignored = [Patterns.of_file(folder / ".gitignore", below=prefix), *ignored]
        for name in sorted(os.listdir(folder)):
            entry = folder / name
            path = prefix + name_of(entry)
            if not name.startswith(_HIDDEN) and self._is_wanted(entry, path, ignored):
                try:
                    self._entry(entry, path, ignored)
                except OSError as error:
                    self.failed[path] = error.strerror or str(error)

    def _is_wanted(self, entry: Path, path: str, ignored: list[Patterns]) -> bool:
        is_folder = os.path.isdir(entry)
        if (is_excluded := self._excluded.verdict(path, is_folder)) is not None:
            return not is_excluded
        if self._included.verdict(path, is_folder):
            return True
        if is_ignored := verdict(ignored, path, is_folder):
            return False
        if is_ignored is False or not verdict(self._outer, path, is_folder):
            is_environment = is_folder and os.path.exists(entry / "pyvenv.cfg")
            if not is_environment and not _GENERATED.fullmatch(entry.name + "/" * is_folder):
                return True
            self.skipped[path + "/" * is_folder] = "it is generated; name it in include to read it"
        self.passed_over.add(path)
        return False

    def _entry(self, entry: Path, path: str, ignored: list[Patterns]) -> None:
        status = entry.stat()
        target = entry.resolve() if entry.is_symlink() else entry
        if not target.is_relative_to(self._root):
            # A folder from elsewhere must not publish other files of this machine.
            self.skipped[path] = "it is a link that leaves the folder"
        elif stat.S_ISREG(status.st_mode):
            self.files[path] = entry
            self.state[path] = (status.st_size, status.st_mtime_ns, status.st_ctime_ns)
        elif not stat.S_ISDIR(status.st_mode):
            self.skipped[path] = "it is not a regular file"
        elif target == entry:
            self._folder(entry, path + "/", ignored)
        elif target in self._linked or entry.is_relative_to(target):
            self.skipped[path] = "it is a link to a folder that is read already"
        else:
            self._linked.add(target)
            self._folder(target, path + "/", ignored)


def _is_database(folder: Path) -> bool:
    return os.path.exists(folder / "admin.key") and os.path.exists(folder / "journal")
