"""Finds the files of a folder."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from pathspec import GitIgnoreSpec

#: The patterns of each .gitignore, with the path of its folder; the innermost comes first.
_Ignored = list[tuple[str, GitIgnoreSpec]]

#: Word keeps a lock file, ~$NAME, beside each open document.
_HIDDEN = (".", "~$")


def name_of(file: Path) -> str:
    """A name that is not UTF-8 has its other bytes as escapes."""
    return os.fsencode(file.name).decode(errors="backslashreplace")


class Listing:
    """The files below a folder, by their paths in it. ``root`` has no links."""

    def __init__(self, root: Path, exclude: Iterable[str]) -> None:
        self.files: dict[str, Path] = {}
        #: Files and folders whose content is unknown, so that their records must stay.
        self.failed: dict[str, str] = {}
        self.skipped: dict[str, str] = {}
        #: It differs after any change of a file.
        self.state: dict[str, tuple[int, int, int]] = {}
        self._root = root
        self._excluded = GitIgnoreSpec.from_lines(exclude)
        self._linked: set[Path] = set()
        self._folder(root, "", [])

    def _folder(self, folder: Path, prefix: str, ignored: _Ignored) -> None:
        entries = sorted(folder.iterdir())
        if folder / "admin.key" in entries and folder / "journal" in entries:
            self.skipped[prefix or "."] = "it is the folder of a database, with its key"
            return
        if (folder / ".gitignore").is_file():
            ignored = [(prefix, _patterns(folder / ".gitignore")), *ignored]
        for entry in entries:
            path = prefix + name_of(entry)
            matched = path + "/" if os.path.isdir(entry) else path
            if not entry.name.startswith(_HIDDEN) and not self._is_ignored(matched, ignored):
                try:
                    self._entry(entry, path, ignored)
                except OSError as error:
                    self.failed[path] = error.strerror or str(error)

    def _is_ignored(self, path: str, ignored: _Ignored) -> bool:
        for prefix, patterns in [("", self._excluded), *ignored]:
            if (matches := patterns.check_file(path[len(prefix) :]).include) is not None:
                return matches
        return False

    def _entry(self, entry: Path, path: str, ignored: _Ignored) -> None:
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


def _patterns(file: Path) -> GitIgnoreSpec:
    valid = []
    for line in file.read_text(encoding="utf-8-sig", errors="backslashreplace").splitlines():
        # Git ignores a malformed pattern too.
        with suppress(ValueError):
            GitIgnoreSpec.from_lines([line])
            valid.append(line)
    return GitIgnoreSpec.from_lines(valid)
