"""Models for tests: texts are near each other if they share words."""

from __future__ import annotations

import re
import zlib
from collections import Counter

# No two words of the notes share a component.
DIMENSION = 509

NOTES = {
    "cats": ("Cats sleep all day", {"topic": "pets", "year": 2020, "at": "2020-05-01"}),
    "dogs": ("Dogs bark all night", {"topic": "pets", "year": 2022, "at": "2022-05-01T10:00:00"}),
    "bank": ("The bank raised rates", {"topic": "money", "year": 2024, "at": "2024-05-01T10:00Z"}),
    "plain": ("Nothing is known here", {}),
}


def sparse(text: str) -> tuple[list[int], list[float]]:
    counts = Counter(zlib.crc32(word.encode()) for word in re.findall(r"\w+", text.lower()))
    return list(counts), [float(count) for count in counts.values()]


def dense(text: str, dimension: int = DIMENSION) -> list[float]:
    vector = [0.0] * dimension
    for index, count in zip(*sparse(text), strict=True):
        vector[index % dimension] += count
    return vector
