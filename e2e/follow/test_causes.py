"""A failure is blamed on its cause, and holds back nothing else."""

import itertools
import json
from contextlib import closing

import pytest
from vecraft_client import DeadlineExceededError

from program import until
from service import EXPIRED, limited
from shop import Shop

pytestmark = pytest.mark.filterwarnings("ignore:rows that")

TABLE = """
    CREATE TABLE t (id int PRIMARY KEY, body text, vis text DEFAULT 'public');
    INSERT INTO t VALUES (1, 'one'), (2, 'two'), (3, 'three')"""


def assert_embedded(shop):
    lengths = {id: record["vector"][0] for id, record in shop.records().items()}
    assert lengths == dict(shop.sql("SELECT id::text, length(body) FROM t"))


def test_a_failing_service_holds_back_only_texts(shop, service):
    shop.sql(TABLE)
    shop.follow(*service.options())
    first = shop.records()
    service.fail(EXPIRED)
    shop.sql("UPDATE t SET body = body || '!'; INSERT INTO t VALUES (4, 'four')")
    lsn = shop.lsn()
    shop.problem("API key expired")
    assert shop.present() == first
    shop.sql("UPDATE t SET vis = 'private' WHERE id = 1; DELETE FROM t WHERE id IN (2, 4)")
    until(lambda: shop.position().get("waiting") == 2)
    assert {id: r["metadata"]["vis"] for id, r in shop.present().items()} == {
        "1": "private",
        "3": "public",
    }
    with pytest.raises(DeadlineExceededError):
        shop.client.wait_for_lsn(shop.name, lsn, timeout=0)
    assert shop.position()["refused"] == 0
    shop.stop()
    service.reset()
    shop.follow(*service.options())
    assert_embedded(shop)
    assert sorted(service.texts) == ["one!", "three!"]

    shop.server.call("PATCH", shop.path, {"standby_embedding": service.model | {"model": "bb"}})
    service.fail(EXPIRED, lambda asked: asked["model"] == "bb")
    shop.sql("UPDATE t SET body = 'new', vis = 'team'")
    shop.problem("API key expired")
    assert [r["metadata"]["vis"] for r in shop.present().values()] == ["team"] * 2
    service.reset()
    assert_embedded(shop)


def test_a_service_is_left_alone_as_long_as_it_asks(shop, service):
    shop.sql(TABLE)
    shop.follow(*service.options())
    shop.wait()
    service.fail(limited(6))
    answer = shop.server.http.post(
        f"{shop.path}/search", json={"text": "a"}, headers={"X-Timeout-Ms": "5000"}
    )
    assert (answer.status_code, answer.headers["Retry-After"]) == (503, "6")
    service.times.clear()
    shop.sql("UPDATE t SET body = 'new'")
    shop.problem("429")
    service.fail(None)
    assert_embedded(shop)
    assert all(later - earlier >= 6 for earlier, later in itertools.pairwise(service.times))


def test_bad_rows_are_listed_without_their_values(shop, service):
    shop.sql(f"""{TABLE}; ALTER TABLE t ADD born text, ADD j jsonb DEFAULT '{{"n": 1}}'""")
    shop.follow(*service.options(), "--schema", "born=datetime", "--where", "(j->>'n')::int > 0")
    shop.wait()
    service.fail((500, "cannot embed qzada", {}), lambda asked: "qzada" in asked["input"])
    shop.sql("""
        INSERT INTO t VALUES (4, 'qzada'), (5, 'five'); DELETE FROM t WHERE id = 1;
        UPDATE t SET born = 'ask qzada' WHERE id = 2;
        UPDATE t SET j = '{"n": "qzada"}' WHERE id = 3""")
    assert set(shop.records()) == {"5"}
    status = json.loads(shop.command("status", "--json", code=1).stdout)
    assert {row["id"] for row in status["refused_rows"]} == set("234")
    past = shop.client.history(f"{shop.name}-follow", "position")
    assert "qzada" not in f"{status} {[entry.metadata for entry in past]} {shop.log()}"
    service.reset()
    until(lambda: set(shop.present()) == {"4", "5"}, "the retry")


def test_a_byte_without_a_form_in_utf8_refuses_only_its_row(postgres, server, tmp_path):
    with closing(Shop(postgres, server, tmp_path, "TEMPLATE template0 ENCODING WIN1252")) as shop:
        shop.sql(TABLE)
        shop.follow()
        shop.wait()
        shop.sql("UPDATE t SET body = chr(129) WHERE id = 1; DELETE FROM t WHERE id = 2")
        assert (set(shop.records()), shop.position()["refused"]) == ({"3"}, 1)
        shop.sql("UPDATE t SET body = chr(128) WHERE id = 1")
        assert shop.records()["1"]["metadata"]["body"] == "€"


def test_the_limits_of_a_tenant_keep_no_outdated_record_and_hold_back_no_other_tenant(shop):
    shop.sql("""
        CREATE TABLE t (org text, id int, vis text, PRIMARY KEY (org, id));
        INSERT INTO t VALUES ('a', 1, 'public'), ('b', 1, 'public')""")
    shop.follow("--tenant-column", "org")
    shop.wait()
    shop.server.call("PATCH", shop.path, {"tenant_quotas": {"a": {"bytes": 1}}})
    shop.sql("UPDATE t SET vis = 'private' WHERE org = 'a'")
    assert (shop.records(tenant="a"), shop.position()["refused"]) == ({}, 1)

    shop.server.call("PATCH", shop.path, {"tenant_quotas": {"a": {"requests_per_second": 1}}})
    shop.sql("""
        INSERT INTO t SELECT 'a', i FROM generate_series(2, 4000) i;
        DELETE FROM t WHERE org = 'b'""")
    until(lambda: not shop.present("b"))
    assert shop.position()["waiting"] > 0
    shop.server.call("PATCH", shop.path, {"tenant_quotas": {"a": None}})
    until(lambda: len(shop.records(tenant="a")) == 4000)
