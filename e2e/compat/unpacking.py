"""Unpacks the archives that are kept of a release."""

from __future__ import annotations

import pathlib
import tarfile


def unpack(archive: pathlib.Path, into: pathlib.Path) -> None:
    with tarfile.open(archive) as files:
        # Debian 12 has Python 3.11.2, whose extractall takes no filter.
        files.extraction_filter = getattr(tarfile, "data_filter", None)
        files.extractall(into)
