"""The follower's promises while processes stop, pause and lose their state."""

import contextlib
import itertools
import os
import random
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import psycopg
import pytest
from vecraft_client import DeadlineExceededError

from postgres import Postgres
from program import SEED, TIMEOUT_S, until
from service import CRASHED, DOWN, EXPIRED, limited
from shop import Shop, written

ACCOUNTS = 50
TABLE = f"""
    CREATE TABLE t (id int8 PRIMARY KEY, n int);
    INSERT INTO t SELECT i, 100 FROM generate_series(1, {ACCOUNTS}) i"""


def followed(shop):
    shop.sql(TABLE)
    shop.follow()
    return shop.assert_equal()


def transfer(shop, seed, receipts, stop):
    """Moves money, changes the sign of a key, and inserts a receipt that never changes.

    Returns the receipts whose commits were confirmed as replicated.
    """
    rng, confirmed = random.Random(seed), []
    lost = psycopg.OperationalError, psycopg.errors.ReadOnlySqlTransaction
    while not stop.wait(0.1):
        with contextlib.suppress(*lost), shop.connect() as sql:
            while not stop.wait(0.05):
                low, high = sorted(rng.sample(range(1, ACCOUNTS + 1), 2))
                receipt, mode = next(receipts), rng.choice(["on", "off"])
                sql.execute(f"""
                    SET synchronous_commit = {mode};
                    UPDATE t SET n = n - {high} WHERE id IN ({low}, -{low});
                    UPDATE t SET n = n + {high}, id = -id WHERE id IN ({high}, -{high});
                    INSERT INTO t VALUES ({receipt}, 0, 'receipt {receipt}')""")
                confirmed += [str(receipt)] * (mode == "on")
    return confirmed


def lose_the_primary(shop, standby, threads):
    """The standby fails first, so no commit may be confirmed that the follower alone has seen."""
    standby.stop()
    order = threads.submit(shop.sql, "INSERT INTO orders VALUES (7)")
    # A reader reports its position every two seconds.
    time.sleep(4)
    assert not order.done()
    shop.postgres.stop(signal.SIGQUIT)
    shop.problem("PostgreSQL")
    standby.start()
    shop.fail_over(standby)


def test_transfers_keep_their_sum_and_their_commits_while_everything_fails(programs, host, service):
    rng, stop, receipts = random.Random(SEED), threading.Event(), itertools.count(1000)
    allowed = "--embedding-url", service.url
    with (
        ThreadPoolExecutor() as threads,
        closing(Postgres(programs)) as postgres,
        closing(Shop(postgres, host.standalone(*allowed), host.directory)) as shop,
        closing(Postgres(programs, primary=postgres)) as standby,
    ):
        postgres.configure(synchronous_standby_names=rng.choice(["*", "ANY 1 (*)"]))
        shop.url = shop.url.replace("@", f"@127.0.0.1:{standby.port},")
        shop.sql(f"{TABLE}; ALTER TABLE t ADD text text; CREATE TABLE orders (id int)")
        shop.follow(*service.options("text"))
        shop.assert_equal()
        writers = [threads.submit(transfer, shop, rng.random(), receipts, stop) for _ in range(2)]
        victims = ["follower", "vecraft", "postgres"] * 3 + [EXPIRED, DOWN, CRASHED, limited(1)]
        rng.shuffle(victims)
        victims.insert(rng.randrange(7, len(victims)), "primary")
        try:
            for victim in victims:
                time.sleep(rng.uniform(0, 2))
                if victim == "follower":
                    shop.followers[-1].kill()
                    shop.follow(*service.options("text"))
                elif victim == "vecraft":
                    shop.server.kill()
                    shop.server = host.standalone(*allowed)
                elif victim == "postgres":
                    shop.postgres.stop(signal.SIGKILL)
                    shop.postgres.start()
                elif victim == "primary":
                    service.fail(None)
                    shop.wait()
                    lose_the_primary(shop, standby, threads)
                else:
                    service.fail(victim)
                    until(lambda: shop.position().get("waiting"), "rows to wait")
                # No commit of the application hangs.
                threads.submit(shop.sql, "INSERT INTO orders VALUES (1)").result(TIMEOUT_S)
                if rng.random() < 0.7:
                    service.fail(None)
                    shop.wait()
        finally:
            stop.set()
        service.fail(None)
        confirmed = {id for writer in writers for id in writer.result(TIMEOUT_S)}
        inserted = [id for id in shop.assert_equal() if int(id) >= 1000]
        assert confirmed <= set(inserted) and "is refused" not in shop.log()
        positions = shop.client.history(f"{shop.name}-follow", "position")
        assert "as_of" not in positions[-1].metadata, "the history begins with the first scan"
        moments = {
            entry.metadata["as_of"]: entry.metadata["timeline"]
            for entry in positions
            if "as_of" in entry.metadata
        }
        print(f"{len(moments)} moments, {len(inserted)} transfers")
        assert len(moments) > 10 and len(inserted) > 50
        # A failover loses the commits that did not wait for the standby.
        before = {"1": set(), "2": set()}
        for moment in sorted(moments, key=int):
            records = shop.records(moment)
            assert sum(record["metadata"]["n"] for record in records.values()) == 100 * ACCOUNTS
            assert before[moments[moment]] <= set(records)
            before[moments[moment]] = {id for id in records if int(id) >= 1000}
        assert {len(shop.client.history(shop.name, id)) for id in inserted} == {1}


def test_a_commit_that_is_streamed_before_it_is_visible_waits(private_shop):
    shop = private_shop
    followed(shop)
    shop.sql(f"ALTER DATABASE {shop.name} SET synchronous_commit = local")
    shop.postgres.configure(synchronous_standby_names="absent")
    with ThreadPoolExecutor() as threads:
        try:
            threads.submit(shop.sql, "SET synchronous_commit = on; UPDATE t SET n = 1")
            until(lambda: shop.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
            shop.sql("INSERT INTO t VALUES (99, 0)")
            until(lambda: shop.client.count(shop.name) == ACCOUNTS + 1)
            # Keepalives arrive meanwhile, and must not confirm the waiting commit.
            with pytest.raises(DeadlineExceededError):
                shop.client.wait_for_lsn(shop.name, shop.lsn(), timeout=5)
            shop.stop()
        finally:
            shop.postgres.configure(synchronous_standby_names="")
    shop.follow()
    shop.assert_equal()
    assert shop.log().count("Scanning, because") == 1


def test_a_table_that_is_refilled_in_one_transaction_is_never_seen_empty(shop):
    before = followed(shop)
    with shop.connect() as sql, sql.transaction():
        shop.followers[-1].send_signal(signal.SIGSTOP)
        shop.sql("UPDATE t SET n = n")
        sql.execute("CREATE TEMP TABLE copy AS TABLE t; TRUNCATE t; INSERT INTO t TABLE copy")
        shop.followers[-1].send_signal(signal.SIGCONT)
        until(lambda: "lock" in shop.position().get("problem", ""))
    assert shop.assert_equal() == before


def test_a_late_marker_keeps_no_lock(shop):
    followed(shop)
    sender = shop.slot("active_pid")
    os.kill(sender, signal.SIGSTOP)
    try:
        shop.sql("UPDATE t SET n = 1")
        until(lambda: shop.sql("SELECT 1 FROM pg_locks WHERE relation = 't'::regclass"))
        shop.sql("ALTER TABLE t ADD more int")
    finally:
        os.kill(sender, signal.SIGCONT)
    shop.assert_equal()
    assert "PostgreSQL:" not in shop.log().replace("PostgreSQL: another follower", "")


def test_a_partition_that_is_attached_during_a_round_is_not_published_as_copied(shop):
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id);
        CREATE TABLE one PARTITION OF t FOR VALUES IN (1);
        CREATE TABLE two (id int PRIMARY KEY); INSERT INTO two VALUES (2)""")
    shop.follow()
    shop.wait()
    sender = shop.slot("active_pid")
    awaits_marker = f"""
        SELECT 1 FROM pg_stat_activity
        WHERE datname = '{shop.name}' AND state = 'idle in transaction' AND query ~ 'sha256'"""
    os.kill(sender, signal.SIGSTOP)
    try:
        shop.sql("INSERT INTO t VALUES (1)")
        until(lambda: shop.sql(awaits_marker))
        shop.sql("ALTER TABLE t ATTACH PARTITION two FOR VALUES IN (2)")
        lsn = shop.lsn()
    finally:
        os.kill(sender, signal.SIGCONT)
    at = shop.client.wait_for_lsn(shop.name, lsn, timeout=TIMEOUT_S)
    assert set(shop.records(at)) == {"1", "2"}


def test_after_losing_its_slot_it_writes_only_what_differs(private_shop):
    shop = private_shop
    before = followed(shop)
    shop.sql("CREATE TABLE other AS SELECT generate_series(1, 1000)")
    idle = shop.lsn()
    until(lambda: shop.slot(f"confirmed_flush_lsn >= '{idle}'"), "an idle slot to advance")

    def invalidate():
        shop.postgres.configure(max_slot_wal_keep_size="16MB")
        while shop.slot("wal_status") != "lost":
            shop.sql("INSERT INTO other VALUES (1); SELECT pg_switch_wal(); CHECKPOINT")

    def fail_over():
        shop.postgres.stop()
        (shop.postgres.data / "standby.signal").touch()
        shop.postgres.start()
        shop.sql("SELECT pg_promote()")

    losses = [
        lambda: shop.slot("pg_drop_replication_slot(slot_name)"),
        lambda: shop.sql(f"DROP PUBLICATION vecraft_{shop.name}"),
        invalidate,
        fail_over,
    ]
    for id, lose in enumerate(losses, 1):
        shop.stop()
        lose()
        shop.sql(f"UPDATE t SET n = 0 WHERE id = {id}; DELETE FROM t WHERE id = {id + 10}")
        shop.follow()
        after = shop.assert_equal()
        assert written(before, after) == {str(id)}
        before = after
    assert "failed over" in shop.log() and "Waiting" not in shop.log()


def test_while_vecraft_is_away_postgres_stops_and_a_restore_heals(programs, host):
    with (
        closing(Postgres(programs)) as postgres,
        closing(Shop(postgres, host.standalone("--archive", "archive"), host.directory)) as shop,
    ):
        # PostgreSQL asks for a reply after half of this time.
        postgres.configure(wal_sender_timeout="3s")
        before = followed(shop)
        shop.server.run("snapshot", "create", "early")
        shop.sql("UPDATE t SET n = 0 WHERE id = 1; DELETE FROM t WHERE id = 2")
        lsn = shop.lsn()
        until(lambda: shop.slot(f"confirmed_flush_lsn >= '{lsn}'"))
        shop.server.stop()
        sender = shop.slot("active_pid")
        shop.sql("UPDATE t SET n = 0 WHERE id = 3")
        time.sleep(6)
        assert shop.slot("active_pid") == sender
        postgres.stop()
        postgres.start()
        host.run("snapshot", "restore", "--to", "early", "--from", "archive", "--data", "new")
        shop.server = host.standalone(data="new")
        assert written(before, shop.assert_equal()) == {"1", "3"}


def test_a_paused_follower_leaves_to_its_successor(shop):
    followed(shop)
    paused = shop.followers[-1]
    shop.sql("UPDATE t SET n = 1")
    paused.send_signal(signal.SIGSTOP)
    shop.slot("pg_terminate_backend(active_pid)")
    shop.follow()
    shop.sql("UPDATE t SET n = 2")
    before = shop.assert_equal()
    paused.send_signal(signal.SIGCONT)
    assert paused.wait(TIMEOUT_S) == 1
    until(lambda: shop.position()["rescanned"])
    assert shop.assert_equal() == before


def test_a_swapped_collection_is_scanned(shop):
    followed(shop)
    shop.server.call("PUT", f"{shop.path}x", {})
    shop.server.run("collection", "swap", shop.name, f"{shop.name}x")
    shop.assert_equal()
