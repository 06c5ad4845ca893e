"""A user's reader for a suffix: a function of the path, or a command that prints the text."""

from __future__ import annotations

import hashlib
import shlex
import subprocess
from collections.abc import Callable
from pathlib import Path

from vecraft_client._values import refused

from .readers.decoding import decoded
from .readers.document import Document


class OwnReader:
    def __init__(self, given: Callable[[Path], str] | str) -> None:
        if not callable(given) and "{}" not in str(given).split():
            raise refused(
                f"{given!r} is no function, and no command with the word {{}} for the file",
                "readers",
            )
        self._given = given
        name = given if isinstance(given, str) else getattr(given, "__name__", type(given).__name__)
        #: It is stored, and a command may have a secret.
        self.name = hashlib.sha256(name.encode()).hexdigest()[:16]

    def __call__(self, path: Path) -> Document:
        if isinstance(self._given, str):
            words = [str(path) if word == "{}" else word for word in shlex.split(self._given)]
            done = subprocess.run(words, capture_output=True)
            if done.returncode:
                cause = done.stderr.decode(errors="replace").strip()[-200:]
                raise ValueError(f"{words[0]} has ended with {done.returncode}: {cause}")
            text = decoded(done.stdout, None)[0]
        else:
            text = self._given(path)
        if not isinstance(text, str) or not text.strip():
            raise ValueError("its reader has returned no text")
        return Document(text)
