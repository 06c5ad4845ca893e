"""Aliases, patches by filter and large records."""

from __future__ import annotations

import pytest
from vecraft_client import (
    Delete,
    DeleteMatching,
    IfMatches,
    Matched,
    NotFoundError,
    Patch,
    PatchMatching,
    Upsert,
)

import vecraft


def test_a_collection_that_is_opened_by_an_alias_follows_it(
    db: vecraft.Database, docs: vecraft.Collection
) -> None:
    other = db.create_collection(f"{docs.name}-next", dimension=4)
    db.set_alias("live", docs.name)
    live = db.collection("live")
    live.upsert([{"id": "first", "vector": [1, 0, 0, 0]}])
    assert docs.info().aliases == ["live"]

    db.client.change_aliases({"live": other.name, "former": docs.name})
    live.upsert([{"id": "second", "vector": [1, 0, 0, 0]}])

    assert [hit.id for hit in live.search([1, 0, 0, 0])] == ["second"]
    assert docs.count() == 1
    assert db.aliases() == {"former": docs.name, "live": other.name}
    db.remove_alias("former")
    db.drop(other.name)
    assert db.aliases() == {}
    with pytest.raises(NotFoundError):
        db.remove_alias("live")


def test_a_patch_by_filter_changes_what_matches(docs: vecraft.Collection) -> None:
    docs.upsert([{"id": i, "vector": [1, 0, 0, 0], "year": 1990 + i, "new": 1} for i in range(5)])

    result = docs.patch_many({"old": True, "new": None}, filters="year < 1992")

    assert (result.updated, result.skipped) == (2, 0)
    assert (docs.count({"old": True}), docs.count({"new": 1})) == (2, 3)
    assert docs.patch_many({"all": 1}, filters={}).updated == 5


def test_scrolls_and_histories_of_large_records_are_whole(
    db: vecraft.Database, docs: vecraft.Collection
) -> None:
    body = "x" * 1_000_000
    docs.upsert([{"id": i, "vector": [1, 0, 0, 0], "body": body} for i in range(20)])
    for n in range(19):
        docs.patch(0, {"n": n})

    assert [len(record.metadata["body"]) for record in docs.scroll()] == [len(body)] * 20
    versions = db.client.history(docs.name, "0", limit=19)
    assert [v.metadata["n"] for v in versions] == list(reversed(range(19)))


def test_a_batch_is_applied_in_order(docs: vecraft.Collection) -> None:
    vector = [1.0, 0, 0, 0]
    done = docs.write_batch(
        [
            Upsert("a", vector, metadata={"year": 1}),
            Upsert("b", vector, metadata={"year": 2}),
            Upsert("a", vector, metadata={"year": 3, "o": {"x": 1}}, if_present=True),
            IfMatches("year = 3", Patch("a", {"y": 2}, at="o")),
            IfMatches("year = 3", Patch("b", replace=True)),
            PatchMatching({"year": 3}, remove=["o.x"], remove_vectors=[""]),
            DeleteMatching({"$has_vector": True}),
            Delete("none"),
        ]
    )

    assert [r if isinstance(r, Matched) else r.outcome for r in done.results] == [
        "written",
        "written",
        "updated",
        "updated",
        "conflict",
        Matched(1, 0),
        Matched(1, 0),
        "deleted",
    ]
    assert [(r.id, r.metadata) for r in docs.scroll()] == [("a", {"year": 3, "o": {"y": 2}})]
    docs.patch("a", {"z": 1}, at="o", replace=True)
    assert docs.patch_many(filters={}, remove=["year"]).updated == 1
    assert [r.metadata for r in docs.scroll()] == [{"o": {"z": 1}}]


def test_indexes_annotations_and_vectors_are_added_and_removed(db: vecraft.Database) -> None:
    made = db.create_collection("blocks", dimension=2, metric="l1", vectors={"v": {"dimension": 1}})
    added = made.alter(indexes={"a": "keyword", "b": "bool"}, annotations={"k": "text"})
    removed = made.alter(indexes={"a": None}, annotations={"k": None}, vectors={"v": None})
    db.drop("blocks")

    assert (added.metric, added.annotations) == ("l1", {"k": "text"})
    assert (removed.indexes, removed.annotations, removed.vectors) == ({"b": "bool"}, {}, {})
