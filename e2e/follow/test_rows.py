"""Which records the rows of a table become."""

import json
import re
from contextlib import closing
from decimal import Decimal

import httpx
import pytest
import yaml
from vecraft_client import VecraftWarning

from needs import postgres_folders
from postgres import Postgres
from program import HOME, free_port, until
from shop import Shop, written

pytestmark = pytest.mark.filterwarnings("ignore:rows that")


def test_a_table_is_copied_followed_verified_and_left(shop):
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY, name text, price numeric, tags text[], more jsonb);
        INSERT INTO t SELECT i, 'Größe ' || i, i / 7.0, '{a,b}', '{"a": {"b": 1}}'
        FROM generate_series(1, 300) i""")
    port = free_port()
    shop.follow("--port", port, timeout_s=30)
    first = shop.assert_equal()
    shop.sql("""
        UPDATE t SET name = name; UPDATE t SET price = NULL, more = '{"c": 2}' WHERE id = 1;
        UPDATE t SET id = 1000 WHERE id = 2; DELETE FROM t WHERE id = 3""")
    assert "3" not in shop.records(shop.command("wait", "--lsn", shop.lsn()).stdout.strip())
    second = shop.assert_equal()
    assert written(first, second) == {"1", "1000"}

    with httpx.Client(base_url=f"http://127.0.0.1:{port}", trust_env=False) as own:
        assert own.get("/healthz").status_code == 200
        served = set(re.findall(r"^\w+", own.get("/metrics").text, re.MULTILINE))
    alerts = (HOME / "charts/examples/follow-postgres-alerts.yaml").read_text()
    assert set(re.findall(r"vecraft_follow_\w+", alerts)) == served

    shop.client.upsert(shop.name, [{"id": id, "metadata": {"a": 1}} for id in ("4", "04", "x")])
    assert sorted(shop.command("verify", code=1).stdout.split()) == ["04", "4", "x"]
    shop.command("rescan")
    until(lambda: shop.position()["rescanned"])
    assert written(second, shop.assert_equal()) == {"4"}

    shop.sql("ALTER TABLE t ADD stock int DEFAULT 5")
    shop.assert_equal()
    shop.sql("TRUNCATE t; INSERT INTO t VALUES (7)")
    shop.assert_equal()
    shop.stop()
    assert re.search("state +stopped", shop.command("status", code=1).stdout)
    shop.command("drop")
    assert shop.slot("count(*)") == 0
    assert (shop.sql("SELECT 1 FROM pg_publication"), shop.position()) == ([], {})
    assert shop.client.count(shop.name) == 1


def test_names_stay_names_and_values_stay_exact(shop):
    table = '"my schema"."It\'s ""T""; ? %s"'
    shop.sql(f"""
        CREATE SCHEMA "my schema";
        CREATE TABLE {table} ("a ""b""?" text, n int8, u uuid, r numeric, size float8,
          at timestamptz, raw bytea, doc jsonb, PRIMARY KEY (n, "a ""b""?", u));
        INSERT INTO {table} SELECT 'x"{{,}}\\', 9007199254740993 + i, md5('')::uuid,
          0.12345678901234567890123, 'NaN', '2026-03-01 12:00+01', 'hi',
          jsonb_build_object(CASE WHEN i = 0 THEN 'in?' ELSE 'out' END, null)
        FROM generate_series(0, 5200) i""")
    shop.follow("--where", "doc ? 'in?' -- a comment", table=table)
    [(id, record)] = shop.records().items()
    key = {"n": 9007199254740993, 'a "b"?': 'x"{,}\\', "u": "d41d8cd9-8f00-b204-e980-0998ecf8427e"}
    assert json.loads(id) == list(key.values())
    assert record["metadata"] == key | {
        "r": Decimal("0.12345678901234567890123"),
        "size": "NaN",
        "at": "2026-03-01T11:00:00+00:00",
        "raw": "\\x6869",
        "doc": {"in?": None},
    }
    shop.command("verify")
    shop.sql(f"UPDATE {table} SET doc = '{{}}' WHERE doc ? 'in?'")
    assert shop.records() == {}


def test_partitions_with_other_column_orders_are_truncated_and_detached(shop):
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10);
        CREATE TABLE high (n int, id int NOT NULL);
        ALTER TABLE t ATTACH PARTITION high FOR VALUES FROM (10) TO (20)""")
    shop.follow()
    shop.wait()
    for change in (
        "INSERT INTO t VALUES (1, 5), (2, 5), (11, 5)",
        "UPDATE t SET id = 12 WHERE id = 2",
        "TRUNCATE low",
        "CREATE TABLE rest PARTITION OF t DEFAULT; INSERT INTO t VALUES (99, 1)",
        "UPDATE t SET n = 2",
        "ALTER TABLE t DETACH PARTITION high",
        "ALTER TABLE t ALTER n TYPE int USING n + 1",
    ):
        shop.sql(change)
        shop.assert_equal()


def test_refused_rows_are_listed_until_they_are_corrected(shop):
    shop.sql("""
        CREATE TABLE t (id text PRIMARY KEY, v float8[], body text);
        INSERT INTO t SELECT i, '{1,0.1}' FROM generate_series(1, 9) i""")
    shop.follow("--vector", "v")
    assert shop.records()["1"]["vector"] == [1, Decimal("0.1")]
    shop.sql("""
        UPDATE t SET v = '{1,2,3}' WHERE id = '1'; UPDATE t SET v = '{1,NULL}' WHERE id = '2';
        UPDATE t SET v = '{1e300,1}' WHERE id = '3'; UPDATE t SET v = NULL WHERE id = '9';
        UPDATE t SET body = repeat('x', 2000000) WHERE id = '4';
        UPDATE t SET body = repeat('x', 20000000) WHERE id = '5'; INSERT INTO t VALUES ('')""")
    with pytest.warns(VecraftWarning, match="refused: 6"):
        records = shop.records()
    assert set(records) == set("6789")
    assert "vector" not in records["9"]
    assert "refused: 6" in shop.command("wait", "--lsn", "0/1").stderr
    status = json.loads(shop.command("status", "--json", code=1).stdout)
    assert {row["id"] for row in status["refused_rows"]} == {"", *"12345"}
    shop.sql("UPDATE t SET v = '{1,0.1}', body = NULL; DELETE FROM t WHERE id = ''")
    assert written(records, shop.records()) == set("123459")
    shop.command("status")


@pytest.mark.last_tier
def test_large_rows_fit_into_a_small_heap(shop, monkeypatch):
    monkeypatch.setenv("VECRAFT_CLIENT_HEAP", "160m")
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY, body text);
        INSERT INTO t SELECT i, repeat('x', 900000) FROM generate_series(1, 200) i""")
    shop.follow(timeout_s=30)
    assert shop.client.count(shop.name, as_of=shop.wait()) == 200
    shop.sql("UPDATE t SET body = repeat('x', 200000000) WHERE id = 1; DELETE FROM t WHERE id > 3")
    assert set(shop.records()) == {"2", "3"}
    assert "too large to read" in shop.log()


def test_rows_move_between_tenants_and_a_quota_stops_only_its_tenant(shop):
    shop.sql("""
        CREATE TABLE t (org text, id int, PRIMARY KEY (org, id));
        INSERT INTO t VALUES ('a', 1), ('a', 2), ('b', 1), ('no name', 1)""")

    def ids():
        at = shop.wait()
        return ["".join(sorted(shop.records(at, tenant))) for tenant in "ab"]

    shop.follow("--tenant-column", "org")
    assert (ids(), shop.position()["refused"]) == (["12", "1"], 1)
    shop.sql("UPDATE t SET org = 'b' WHERE id = 2")
    assert ids() == ["1", "12"]
    shop.sql("TRUNCATE t; INSERT INTO t VALUES ('a', 3)")
    assert (ids(), shop.position()["refused"]) == (["3", ""], 0)
    shop.server.call("PATCH", shop.path, {"tenant_quotas": {"a": {"records": 1}}})
    shop.sql("INSERT INTO t VALUES ('a', 4), ('b', 4)")
    assert (ids(), shop.position()["refused"]) == (["3", "4"], 1)
    shop.server.call("PATCH", shop.path, {"tenant_quotas": {"a": {"records": 2}}})
    until(lambda: ids() == ["34", "4"])
    assert shop.client.tenant("a").wait_for_lsn(shop.name, 1)


@pytest.mark.last_tier
def test_columns_of_pgvector(server, tmp_path):
    for programs in postgres_folders():
        with closing(Postgres(programs)) as own, closing(Shop(own, server, tmp_path)) as shop:
            if not shop.sql("SELECT 1 FROM pg_available_extensions WHERE name = 'vector'"):
                continue
            shop.sql("""
                CREATE EXTENSION vector;
                CREATE TABLE t (id int PRIMARY KEY, v vector(2), h halfvec, s sparsevec(9));
                INSERT INTO t VALUES (1, '[3,4]', '[1,2,0.5]', '{1:0.1,9:2}/9'),
                  (2, '[0.1,-0]', NULL, '{}/9'), (3, NULL, '[1,1,1]', NULL)""")
            shop.follow("--vector", "v", "--vector", "half=h", "--vector", "terms=s")
            before = shop.records()
            assert (before["1"]["metadata"], before["1"]["vector"]) == ({"id": 1}, [3, 4])
            terms = {"indices": [0, 8], "values": [Decimal("0.1"), 2]}
            assert before["1"]["vectors"] == {"half": [1, 2, 0.5], "terms": terms}
            shop.sql("UPDATE t SET v = v; UPDATE t SET h = NULL, s = '{2:1}/9' WHERE id = 3")
            assert written(before, shop.records()) == {"3"}
            shop.command("verify")
            return
    pytest.skip("no PostgreSQL of VECRAFT_POSTGRES has pgvector")


def test_only_changed_passages_are_embedded_also_while_the_model_changes(service, shop):
    texts, model, options = service.texts, service.model, service.options("title,body")
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY, title text, body text, price int);
        INSERT INTO t VALUES (1, 'red', 'shoes'), (2, NULL, ' ');
        INSERT INTO t SELECT 3, 'long', string_agg(md5(i::text), E'\n\n')
        FROM generate_series(1, 900) i""")
    shop.follow(*options)
    records = shop.records()
    assert records["1"]["metadata"]["text"] == "red\nshoes"
    assert "vector" not in records["2"]
    assert len(texts) > 20
    texts.clear()
    shop.sql("UPDATE t SET price = 1")
    assert (shop.records()["3"]["metadata"]["price"], texts) == (1, [])
    shop.sql("UPDATE t SET body = body || '.' WHERE id = 3")
    shop.wait()
    assert 1 <= len(texts) <= 2

    service.fail((401, "", {}))
    shop.sql("UPDATE t SET title = 'blue' WHERE id = 1")
    until(lambda: "HTTP status 401" in shop.log())
    assert "is refused" not in shop.log() and shop.client.count(shop.name) == 3
    service.fail(None)
    assert shop.records()["1"]["vector"] == [len("blue\nshoes"), 1]

    shop.server.call("PATCH", shop.path, {"standby_embedding": model | {"model": "bb"}})
    shop.sql("UPDATE t SET title = 'green' WHERE id = 1")
    until(lambda: shop.server.call("GET", shop.path)["standby"]["ready"])
    shop.server.run("embedding", "switch", shop.name)
    shop.server.run("embedding", "drop-standby", shop.name)
    assert shop.records()["1"]["vector"] == [len("green\nshoes"), 2]
    shop.stop()
    shop.follow(*options)
    shop.sql("UPDATE t SET body = 'hat' WHERE id = 2")
    assert shop.records()["2"]["vector"] == [3, 2]


def test_the_options_of_the_example_for_kubernetes(shop):
    example = yaml.safe_load_all((HOME / "charts/examples/follow-postgres.yaml").read_text())
    [deployment] = [resource for resource in example if resource["kind"] == "Deployment"]
    arguments = deployment["spec"]["template"]["spec"]["containers"][0]["args"]
    shop.sql("""
        CREATE TABLE products (id int PRIMARY KEY, title text, body text);
        INSERT INTO products VALUES (1, 'red', 'shoes'), (2, 'blue', 'hat')""")
    assert arguments[:4] == ["follow", "run", "products", "--table=products"]
    shop.follow(*arguments[4:], table="products")
    hits = shop.server.call(
        "POST", f"{shop.path}/search", {"text": "shoe", "as_of": str(shop.wait())}
    )
    assert [hit["id"] for hit in hits["results"]] == ["1"]
