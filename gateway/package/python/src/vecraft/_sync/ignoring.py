"""The patterns of .gitignore files."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from wcmatch import glob

_FLAGS = glob.GLOBSTAR | glob.DOTGLOB | glob.FORCEUNIX | glob.CASE


class Patterns:
    """Each is matched against one path, not its parents: git asks for every folder on its way."""

    def __init__(self, lines: Iterable[str], *, below: str = "", above: str = "") -> None:
        """Their folder is ``below`` the listed one, or has that one at the path ``above``."""
        self._below, self._above = below, above
        self._rules = []
        for line in lines:
            text = line.rstrip(" ")
            text += " " * (text != line and text.endswith("\\"))
            body = text.removeprefix("!").removesuffix("/")
            if body.strip("/") and not text.startswith("#"):
                body = body.removeprefix("/") if "/" in body else "**/" + body
                matcher = glob.compile(body + "/*" * body.endswith("/**"), flags=_FLAGS)
                self._rules.append((matcher, text.endswith("/"), not text.startswith("!")))

    @staticmethod
    def of_file(file: Path, *, below: str = "", above: str = "") -> Patterns:
        text = file.read_text("utf-8-sig", "backslashreplace") if os.path.isfile(file) else ""
        return Patterns(text.splitlines(), below=below, above=above)

    def verdict(self, path: str, is_folder: bool) -> bool | None:
        """That of the last pattern which matches."""
        own = self._above + path.removeprefix(self._below)
        for matcher, only_folders, matches in reversed(self._rules):
            if (is_folder or not only_folders) and matcher.match(own):
                return matches
        return None


def verdict(innermost_first: Iterable[Patterns], path: str, is_folder: bool) -> bool | None:
    verdicts = (patterns.verdict(path, is_folder) for patterns in innermost_first)
    return next((one for one in verdicts if one is not None), None)


def of_repository(root: Path) -> list[Patterns]:
    """The patterns that reach a folder from its repository, unless they ignore all of it."""
    folders = [root, *root.parents]
    top = next((folder for folder in folders if os.path.exists(folder / ".git")), None)
    if top is None:
        return []
    files = [(folder, folder / ".gitignore") for folder in folders[1 : folders.index(top) + 1]]
    files += [(top, top / ".git/info/exclude"), (top, _of_user(top))]
    found = [
        Patterns.of_file(file, above="".join(f"{name}/" for name in root.relative_to(folder).parts))
        for folder, file in files
    ]
    return [patterns for patterns in found if not patterns.verdict("any name at all", False)]


def _of_user(top: Path) -> Path:
    named = b""
    with suppress(OSError):
        command = ["git", "-C", str(top), "config", "--path", "core.excludesFile"]
        named = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True
        ).stdout.strip()
    usual = Path(os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config"), "git/ignore")
    return top / os.fsdecode(named) if named else usual
