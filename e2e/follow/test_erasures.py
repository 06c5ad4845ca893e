"""An erasure and a follower know of each other."""

import pytest

from program import TIMEOUT_S, until

pytestmark = pytest.mark.filterwarnings("ignore:rows that")


def erase(shop, headers=None, **what):
    erasure = shop.server.call(
        "POST", "/v1/erasures", {"collection": shop.name, **what}, headers=headers
    )
    assert "collection_followed" in [warning["code"] for warning in erasure["warnings"]]
    assert "followed table" in erasure["outside"][0]


def test_an_erased_record_returns_only_when_its_row_changes(shop):
    shop.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)")
    shop.follow()
    shop.wait()
    shop.sql("DELETE FROM t WHERE id = 1; UPDATE t SET id = id")
    shop.wait()
    erase(shop, ids=["1", "2"])
    shop.sql("VACUUM FULL t")
    assert (set(shop.records()), shop.position()["refused"]) == ({"3"}, 1)
    assert shop.command("verify", code=1).stdout.split() == ["2"]
    shop.sql("UPDATE t SET id = id")
    shop.assert_equal()
    assert shop.position()["refused"] == 0

    erase(shop, scope="collection")
    assert shop.followers[-1].wait(TIMEOUT_S) == 1
    assert "was erased" in shop.command("run", "--table", "t", code=1).stderr
    assert shop.server.http.get(shop.path).status_code == 404
    shop.command("drop")
    assert shop.slot("count(*)") == 0


def test_a_tenant_that_is_erased_while_the_follower_is_stopped_stays_erased(shop):
    shop.sql(
        "CREATE TABLE t (id int PRIMARY KEY, org text); INSERT INTO t VALUES (1, 'a'), (2, 'b')"
    )
    shop.follow("--tenant-column", "org")
    shop.wait()
    shop.stop()
    erase(shop, {"X-Tenant": "a"}, scope="tenant")
    shop.sql("VACUUM FULL t")
    shop.follow("--tenant-column", "org")
    assert (shop.records(tenant="a"), set(shop.present("b"))) == ({}, {"2"})
    assert shop.position()["refused"] == 1
    shop.sql("DELETE FROM t WHERE org = 'a'")
    until(lambda: shop.position()["refused"] == 0)
