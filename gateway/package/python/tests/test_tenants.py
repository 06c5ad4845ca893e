"""The tenants of a collection, as a notebook uses them."""

from __future__ import annotations

import pickle
from pathlib import Path

import pytest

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


@pytest.mark.last_tier
def test_records_a_tenant_and_a_collection_are_erased(tmp_path: Path) -> None:
    with vecraft.connect(tmp_path) as db:
        # Without records it has no window to wait for.
        db.create_collection("whole")
        assert db.erase_collection("whole").wait(timeout=180).verify().state == "done"

        shared = db.create_collection("shared", tenancy=True)
        acme = shared.tenant("acme")
        for tenant in (acme, shared.tenant("globex")):
            tenant.upload([{"id": i, "text": "shoes", "n": i} for i in range(3)])
        with pytest.raises(vecraft.VecraftError, match="calls of tenant acme"):
            acme.erase_tenant("globex")
        begun = [acme.erase([0, 0]), acme.erase(filters={"n": 1}), shared.erase_tenant("globex")]
        assert [erasure.records for erasure in begun] == [1, 1, 3]
        assert shared.tenants() == {"acme": 1}
        assert db.client.list_erasures()[0].tenant == "globex"
        with pytest.raises(vecraft.VecraftError, match="is running"):
            db.erasure(begun[0].id).wait(timeout=0)
