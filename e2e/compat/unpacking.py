"""Unpacks the archives that are kept of a release."""

from __future__ import annotations

import pathlib
import tarfile


def unpack(archive: pathlib.Path, into: pathlib.Path) -> None:
    with tarfile.open(archive) as files:
        files.extractall(into)
