"""`wait`, `status` and /healthz succeed only while the collection follows."""

import os
import signal
from contextlib import closing

import httpx
import pytest
from vecraft_client import DeadlineExceededError

from postgres import Postgres
from program import free_port, until

TABLE = "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)"


@pytest.mark.parametrize(
    "how", [signal.SIGTERM, pytest.param(signal.SIGKILL, marks=pytest.mark.last_tier)]
)
def test_an_lsn_of_the_former_timeline_confirms_nothing(private_shop, programs, how):
    shop = private_shop
    shop.sql(TABLE)
    with closing(Postgres(programs, primary=shop.postgres)) as standby:
        standby.stop()
        shop.sql("INSERT INTO t SELECT generate_series(10, 900); SELECT pg_switch_wal()")
        shop.follow()
        shop.wait()
        shop.followers[-1].send_signal(how)
        shop.followers[-1].wait()
        shop.command("status", code=1)
        shop.postgres.stop()
        standby.start()
        shop.fail_over(standby)
        shop.url = standby.url(shop.name)
        shop.sql("INSERT INTO t VALUES (5)")
        lsn = shop.lsn()
        shop.command("wait", "--lsn", lsn, "--timeout-s", 1, code=5)
        with pytest.raises(DeadlineExceededError):
            shop.client.wait_for_lsn(shop.name, lsn, timeout=0.1)
        shop.follow()
        assert set(shop.records()) == {"1", "2", "5"}


@pytest.mark.last_tier
def test_a_silent_stream_is_a_problem_and_is_replaced(shop):
    shop.sql(TABLE)
    port = free_port()
    shop.follow("--port", port)
    shop.wait()
    sender = shop.slot("active_pid")
    os.kill(sender, signal.SIGSTOP)
    try:
        shop.sql("DELETE FROM t WHERE id = 1")
        shop.problem("late")
        assert httpx.get(f"http://127.0.0.1:{port}/healthz", trust_env=False).status_code == 503
        until(lambda: "is opened again" in shop.log())
    finally:
        os.kill(sender, signal.SIGCONT)
    shop.assert_equal()
    assert shop.slot("active_pid") != sender


def test_changes_of_nested_types_are_copied_and_conditions_beyond_the_row_have_a_warning(shop):
    shop.sql("""
        CREATE TYPE a AS ENUM ('staff'); CREATE TYPE b AS ENUM ('staff'); CREATE DOMAIN d AS b;
        CREATE TYPE c AS (x int, y int);
        CREATE TABLE t (id int PRIMARY KEY, roles a[], role d, pair c[]);
        INSERT INTO t VALUES (1, '{staff}', 'staff', ARRAY[(1, 2)::c])""")
    shop.follow("--where", "lower('select') <> '' AND NOW () > '2020-01-01'")
    shop.wait()
    assert "--where has NOW," in shop.position()["warning"]
    for change in (
        "a RENAME VALUE 'staff' TO 'team'",
        "b RENAME VALUE 'staff' TO 'team'",
        "c DROP ATTRIBUTE y",
    ):
        shop.sql(f"ALTER TYPE {change}")
        shop.assert_equal()
