"""A script that opens a database, searches it and exits. It imports no more than it needs."""

from __future__ import annotations

import time

import numpy as np

from databases import opened
from harness import Figures, main, timed


def search(name: str, folder: str, queries: str, ending: str) -> Figures:
    """`answered` is on the monotonic clock, which all processes of a machine share."""
    first, *others = np.load(queries)
    database = opened(name, folder)
    answers = [timed(database.search, first)]
    answered = time.monotonic()
    answers += [timed(database.search, query) for query in others]
    if ending == "close":
        database.close()
    return {
        "answered": answered,
        "found": [ids for ids, _ in answers],
        "ms": [seconds * 1_000 for _, seconds in answers],
    }


if __name__ == "__main__":
    main(search)
