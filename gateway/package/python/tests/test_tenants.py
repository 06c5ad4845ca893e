"""The tenants of a collection, as a notebook uses them."""

from __future__ import annotations

import pickle
from pathlib import Path

import vecraft


def test_a_tenant_is_a_collection_with_its_own_scores(db: vecraft.Database, folder: Path) -> None:
    shared, alone = db.create_collection("shared", tenancy=True), db.create_collection("alone")
    rows = [{"id": 1, "text": "red shoes"}, {"id": 2, "text": "red coat"}]
    acme = shared.tenant("acme")
    acme.upload(rows)
    alone.upload(rows)
    shared.tenant("globex").upload([{"id": i, "text": "shoes"} for i in range(50)])

    hits = pickle.loads(pickle.dumps(acme)).search("red shoes")
    assert [(h.id, h.score) for h in hits] == [(h.id, h.score) for h in alone.search("red shoes")]
    assert acme.info().records == 2
    # A second connection waits for the writes of every collection, and names no tenant.
    with vecraft.connect(folder) as second:
        assert second.collection("shared").tenants() == {"acme": 2, "globex": 50}
    assert shared.delete_tenant("globex").deleted == 50
    db.drop("shared")
    db.drop("alone")
