"""Evaluations and boosts, as a notebook uses them."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import numpy as np
import pandas as pd
import pytest
from vecraft_client import InvalidArgumentError

import vecraft


def test_queries_are_vectors_dictionaries_or_a_table(docs: vecraft.Collection) -> None:
    vectors = np.eye(4, dtype=np.float32)
    docs.upsert([{"id": i, "vector": v, "year": 2020 + i} for i, v in enumerate(vectors)])
    assert sorted(docs.evaluate().sample) == list("0123")
    assert docs.evaluate(vectors[:2])["default"].values == [1, 1]

    table = pd.DataFrame({"vector": list(vectors[:3]), "relevant": [0, {1: np.int64(2)}, {2, 9}]})
    variants = [{"name": "all"}, {"name": "new", "filters": "year > 2020"}]
    result = docs.evaluate(table, variants=variants, k=1)
    assert [variant.values for variant in result.variants] == [[1, 1, 1], [0, 1, 1]]
    assert result["new"].worst[0].missed == ["0"]
    assert "new      0.667   -0.333 +/- 0.653" in str(result)
    assert "1 of the relevant ids" in str(result)

    with pytest.raises(InvalidArgumentError, match="not a list"):
        docs.evaluate("queries.jsonl")


def test_boosts_take_times_and_durations(docs: vecraft.Collection) -> None:
    day, week = datetime(2020, 1, 8, tzinfo=UTC), timedelta(weeks=1)
    docs.upsert([{"id": i, "vector": [1, 0, 0, 0], "at": day + i * week} for i in range(2)])
    near = {"field": "at", "near": day + week, "half": week}
    assert [hit.scores["boost"] for hit in docs.search([1, 0, 0, 0], boost=near)] == [2, 1.5]
    tree = {"from": {"sorted": {}}, "by": [near, {"filters": {"at": {"$gt": day}}}]}
    assert [(hit.id, hit.score) for hit in docs.query({"boost": tree})] == [("1", 4), ("0", 1.5)]
