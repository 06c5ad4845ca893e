"""Ordinary databases need no migration."""

import json
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from program import HOME, until
from shop import written

pytestmark = pytest.mark.filterwarnings("ignore:rows that")


def test_keys_of_the_usual_types_in_a_table_that_is_partitioned_by_time(shop, monkeypatch):
    monkeypatch.setenv("TZ", "Asia/Kolkata")
    shop.sql("""
        CREATE EXTENSION citext; CREATE TYPE "a mood" AS ENUM ('ok'); CREATE DOMAIN d AS "a mood";
        CREATE TABLE t (at timestamptz, day date, code char(5), mail citext, n numeric, mood d,
          ok bool, host inet, raw bytea, PRIMARY KEY (at, day, code, mail, n, mood, ok, host, raw))
          PARTITION BY RANGE (at);
        CREATE TABLE rest PARTITION OF t DEFAULT;
        INSERT INTO t SELECT '2026-03-01 12:00:00.5+01', 'infinity', 'ab', 'A@b', i + 0.50, 'ok',
          true, '10.0.0.1', 'hi' FROM generate_series(1, 250) i""")
    # With an embedding a scan has small pages.
    shop.follow("--text", "code", "--embedding", "hashing")
    assert len(shop.records()) == 250
    shop.sql("DELETE FROM t WHERE n > 2; UPDATE t SET mail = 'a@B', n = 1.5")
    [id] = shop.records()
    time = "2026-03-01T11:00:00.5+00:00"
    assert json.loads(id) == [
        time,
        "infinity",
        "ab",
        "a@B",
        "1.5",
        "ok",
        "t",
        "10.0.0.1",
        "\\x6869",
    ]
    shop.sql("""ALTER TYPE "a mood" RENAME VALUE 'ok' TO 'fine'""")
    assert list(shop.records()) == [id.replace("ok", "fine")]
    assert shop.position()["refused"] == 0


def test_infinite_values_filter_as_in_sql_and_json_gives_its_words(shop):
    shop.sql(r"""
        CREATE TABLE t (id int PRIMARY KEY, until timestamptz, p float8, doc jsonb, tags text[]);
        INSERT INTO t VALUES (1, 'infinity', 'Infinity', '{"a": ["red\nshoes", 42, true]}', '{x}'),
          (2, '-infinity', '-Infinity', NULL, NULL), (3, NULL, 'NaN', NULL, NULL)""")
    shop.follow("--schema", "until=datetime,p=float", "--text", "doc,tags")
    records = shop.records()
    assert records["1"]["metadata"]["text"] == "red\nshoes\n42\nx"
    assert records["3"]["metadata"] == {"id": 3}
    for filters in ("until > '2200-01-01' AND p > 1e300", "until < '1700-01-01' AND p < -1e300"):
        assert shop.client.count(shop.name, filters=filters) == 1
    shop.sql("UPDATE t SET id = id")
    assert not written(records, shop.records())


def test_a_tenant_outside_the_key_needs_no_index_in_any_partition(shop):
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY, org text) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (5);
        ALTER TABLE low REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 'a'), (2, 'a')""")
    shop.follow("--tenant-column", "org")
    shop.wait()
    for change in (
        "CREATE TABLE rest PARTITION OF t DEFAULT; INSERT INTO t VALUES (6, 'a'), (7, 'b')",
        "UPDATE t SET org = 'b' WHERE id IN (1, 6)",
        "UPDATE t SET org = NULL WHERE id IN (2, 7)",
        "UPDATE t SET id = 8, org = 'a' WHERE id = 6",
        "DELETE FROM t WHERE id > 1",
    ):
        shop.sql(change)
        at = shop.wait()
        found = {(org, int(id)) for org in "ab" for id in shop.records(at, org)}
        assert found == set(shop.sql("SELECT org, id FROM t WHERE org IS NOT NULL"))
        assert shop.position()["refused"] == len(shop.sql("SELECT id FROM t WHERE org IS NULL"))


def test_the_recipe_of_the_manual_for_a_record_of_several_tables(shop):
    shop.sql("""
        CREATE TABLE categories (id int PRIMARY KEY, name text);
        CREATE TABLE products (
            id int PRIMARY KEY, title text, category_id int REFERENCES categories);
        INSERT INTO categories VALUES (1, 'shoes'), (2, 'hats');
        INSERT INTO products VALUES (1, 'red', 1), (2, 'blue', NULL)""")
    [recipe] = re.findall(r"```sql\n(.*?)```", (HOME / "docs/guides/postgres.md").read_text(), re.S)
    shop.sql(recipe)
    shop.follow(table="product_search")
    joined = """(SELECT p.id, title, name AS category
        FROM products p LEFT JOIN categories c ON c.id = category_id) t"""
    shop.assert_equal(joined)
    rename = "UPDATE categories SET name = name || '!'"
    for first, second in (
        (rename, "INSERT INTO products VALUES (3, 'green', 2)"),
        ("UPDATE products SET category_id = 1, id = 4 WHERE id = 2", rename),
    ):
        with ThreadPoolExecutor() as threads, shop.connect() as sql, sql.transaction():
            sql.execute(first)
            racing = threads.submit(shop.sql, second)
            until(lambda: shop.sql("SELECT 1 FROM pg_locks WHERE NOT granted"))
        racing.result()
        shop.assert_equal(joined)
    shop.sql("DELETE FROM products WHERE id = 1")
    shop.assert_equal(joined)
