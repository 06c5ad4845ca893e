"""Aliases, patches by filter and large records."""

from __future__ import annotations

import pytest
from vecraft_client import NotFoundError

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
