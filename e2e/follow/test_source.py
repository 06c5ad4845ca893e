"""PostgreSQL and its application are no worse for being followed."""

import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import psycopg

from postgres import USER
from program import free_port, until

TABLE = "CREATE TABLE t (id int PRIMARY KEY, body text); INSERT INTO t VALUES (1, 'a'), (2, 'b')"


def test_the_follower_confirms_no_commit_and_its_slot_still_advances(private_shop):
    shop = private_shop
    shop.sql(f"{TABLE}; CREATE TABLE orders (id int)")
    shop.sql(f"ALTER DATABASE {shop.name} SET synchronous_commit = local")
    shop.follow()
    until(lambda: shop.sql("SELECT 1 FROM pg_stat_replication WHERE flush_lsn IS NOT NULL"))
    shop.postgres.configure(synchronous_standby_names="ANY 1 (*)")
    with ThreadPoolExecutor() as threads:
        try:
            order = threads.submit(
                shop.sql, "SET synchronous_commit = on; INSERT INTO orders VALUES (7)"
            )
            until(lambda: shop.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
            for _ in range(3):
                shop.sql("UPDATE t SET body = body || '!'; SELECT pg_switch_wal()")
            lsn = shop.lsn()
            until(lambda: shop.slot(f"confirmed_flush_lsn >= '{lsn}'"), "the slot to advance")
            shop.sql("DELETE FROM t WHERE id = 1")
            shop.assert_equal()
            assert shop.sql("SELECT sync_state FROM pg_stat_replication") == [("async",)]
            assert not order.done()
        finally:
            shop.postgres.configure(synchronous_standby_names="")
    assert "warning" not in shop.log()


def test_slots_and_publications_of_other_programs_stay(shop):
    name = f"vecraft_{shop.name}"
    shop.sql(f"{TABLE}; CREATE TABLE orders (id int PRIMARY KEY)")
    shop.sql(f"CREATE PUBLICATION {name} FOR TABLE orders")
    assert "not the follower's own" in shop.refusal()
    shop.sql(f"SELECT pg_create_logical_replication_slot('{name}', 'pgoutput')")
    shop.sql(f"INSERT INTO orders VALUES (1); ALTER PUBLICATION {name} ADD TABLE t")
    position = shop.slot("confirmed_flush_lsn")
    assert "Choose another name" in shop.refusal()
    shop.command("drop", "--slot", name, code=3)
    assert shop.slot("confirmed_flush_lsn") == position
    assert shop.server.http.get(shop.path).status_code == 404

    shop.slot("pg_drop_replication_slot(slot_name)")
    shop.follow()
    shop.assert_equal()
    shop.stop()
    assert "so does the publication" in shop.command("drop").stdout
    assert shop.sql("SELECT count(*) FROM pg_publication_tables") == [(2,)]


def test_a_pooler_is_named_and_its_session_stays_as_it_was(shop):
    shop.sql(TABLE)
    port, folder = free_port(), shop.postgres.folder
    (folder / "pooler.ini").write_text(
        f"[databases]\n* = host=127.0.0.1 port={shop.postgres.port} user=postgres\n"
        f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n"
        "auth_type = any\npool_mode = transaction\ndefault_pool_size = 1\n"
    )
    direct, pooled = shop.url, f"postgresql://postgres@127.0.0.1:{port}/{shop.name}"

    def session():
        with suppress(psycopg.OperationalError), psycopg.connect(pooled, autocommit=True) as sql:
            sql.execute("UPDATE t SET body = body")
            return sql.execute("""
                SELECT name, setting FROM pg_settings WHERE name <> 'application_name'
                UNION ALL SELECT name, statement FROM pg_prepared_statements
                UNION ALL SELECT 'pid', pg_backend_pid()::text""").fetchall()

    program = shutil.which(os.environ.get("VECRAFT_PGBOUNCER", "pgbouncer"))
    version = subprocess.check_output([program, "--version"], text=True).split()[1]
    with subprocess.Popen([program, "-q", "pooler.ini"], cwd=folder, user=USER) as pooler:
        try:
            before = until(session, "the pooler")
            shop.url = pooled
            # Later versions pass replication on.
            if version < "1.23":
                assert "pooler" in shop.refusal()
                shop.url = direct
            shop.follow()
            shop.wait()
            shop.url = pooled
            shop.command("verify")
            assert session() == before
        finally:
            pooler.kill()


def test_a_table_that_loses_its_identity_can_still_be_updated(shop):
    shop.sql(f"""{TABLE}; CREATE UNIQUE INDEX vecraft_identity_1 ON t (id);
        ALTER TABLE t REPLICA IDENTITY USING INDEX vecraft_identity_1""")
    shop.follow()
    shop.wait()
    assert "no longer needed" in shop.log()
    shop.sql("DROP INDEX vecraft_identity_1")
    problem = shop.problem("REPLICA IDENTITY DEFAULT")
    shop.sql("UPDATE t SET body = 'c'")
    shop.obey(problem)
    shop.assert_equal()


def test_columns_that_a_publication_withholds_are_not_copied(shop):
    shop.sql(f"{TABLE}; ALTER TABLE t ADD password text DEFAULT 'secret'")
    shop.sql(f"CREATE PUBLICATION vecraft_{shop.name} FOR TABLE t (id, body)")
    assert 'withholds "password"' in shop.refusal("--text", "password")
    assert "--where: " in shop.refusal("--where", "t.password LIKE 's%'")
    shop.follow()
    shop.assert_equal("(SELECT id, body FROM t) t")
    assert 'withhold: "password"' in shop.log()
    shop.sql(f"DROP PUBLICATION vecraft_{shop.name}")
    shop.problem("not the follower's own")
    shop.sql(f"CREATE PUBLICATION vecraft_{shop.name} FOR TABLE t (id)")
    shop.assert_equal("(SELECT id FROM t) t")


def test_grants_of_columns_suffice_and_a_slot_older_than_its_publication_is_replaced(shop):
    shop.sql(f"{TABLE}; ALTER TABLE t ADD password text; CREATE ROLE {shop.name} LOGIN REPLICATION")
    shop.url = shop.postgres.url(shop.name, shop.name)
    advice = shop.refusal("--columns", "id,body")
    assert 'GRANT SELECT ("id", "body")' in advice
    shop.obey(advice)
    shop.follow("--columns", "id,body")
    shop.wait()
    shop.sql(f"DROP PUBLICATION vecraft_{shop.name}")
    shop.sql("UPDATE t SET body = 'c'")
    shop.obey(shop.problem("CREATE PUBLICATION"))
    shop.assert_equal("(SELECT id, body FROM t) t")
