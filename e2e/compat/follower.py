"""A follower of PostgreSQL that one program stops and another continues.

The files of PostgreSQL are large and belong to one major version, so they are not kept. The check
creates the table again, and replaces those fields of the position that identify an installation.
"""

from __future__ import annotations

import contextlib
import pathlib
import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

from checks import AT, COMMAND_SECONDS, command, environment, expect, records, written
from needs import Need, postgres_folders
from postgres import Postgres
from program import until
from server import Server

FINGERPRINT = pathlib.Path(__file__).with_name("fingerprint.sql")
POSITION = AT + "products-follow/vectors/position"
SLOT = "vecraft_products"
# The vector of row 5 has another dimension, so that row is refused.
TABLE = """
CREATE TABLE products (id int PRIMARY KEY, title text, price numeric, added timestamptz,
  tags text[], details jsonb, place real[]);
INSERT INTO products SELECT n, 'Größe ' || n, n * 1.10, '2020-03-01 12:00+01', '{a,b}',
  '{"sizes": [1, null]}', ARRAY[n, 0.1] FROM generate_series(1, 6) n;
UPDATE products SET place = '{1,2,3}' WHERE id = 5
"""
CHANGES = """
UPDATE products SET title = 'changed' WHERE id = 1;
DELETE FROM products WHERE id = 2;
UPDATE products SET title = title WHERE id = 3;
UPDATE products SET place = '{1,2}' WHERE id = 5;
INSERT INTO products (id, title, place) VALUES (7, 'new', '{7,7}')
"""


def begin(program: str, server: Server, work: pathlib.Path) -> None:
    """Copies the table, and stops the follower."""
    if not Need.POSTGRES.is_met():
        raise SystemExit(Need.POSTGRES.value)
    server.done("PUT", AT + "products", {"dimension": 2, "text_fields": {"text": {}}})
    with _table() as postgres:
        _follow(program, server, postgres, work)
        stored = _position(server)
        expect(FINGERPRINT.name, _sql(postgres, FINGERPRINT.read_text()), stored["fingerprint"])
        expect("refused rows", stored["refused"], 1)
    shutil.copy(FINGERPRINT, work)


def resume(program: str, server: Server, work: pathlib.Path) -> None:
    """Today's follower copies what has changed since the stop, without a scan."""
    if not Need.POSTGRES.is_met():
        print(f"Left out: the follower of a release, because {Need.POSTGRES.value}")
        return
    before = records(server, "products")
    with _table() as postgres:
        _adopt(server, postgres, (work / FINGERPRINT.name).read_text())
        _sql(postgres, CHANGES)
        log = _follow(program, server, postgres, work)
        expect("the follower's scans", [line for line in log if "Scanning" in line], [])
        changed = written(before, records(server, "products"))
        expect("the follower's writes", changed, {"1", "2", "5", "7"})
        expect("the follower's state", set(records(server, "products-follow")), {"position"})
        command(program, "follow", "verify", "products", "--source", postgres.url(), server=server)


@contextlib.contextmanager
def _table() -> Iterator[Postgres]:
    with contextlib.closing(Postgres(postgres_folders()[0])) as postgres:
        _sql(postgres, TABLE)
        yield postgres


def _adopt(server: Server, postgres: Postgres, fingerprint: str) -> None:
    """Leaves both databases as if the release had followed this PostgreSQL."""
    _sql(postgres, f"CREATE PUBLICATION {SLOT} FOR TABLE products")
    lsn = _sql(
        postgres, f"SELECT lsn FROM pg_create_logical_replication_slot('{SLOT}', 'pgoutput')"
    )
    system = int(_sql(postgres, "SELECT system_identifier FROM pg_control_system()"))
    installation = {
        # SQL has a signed number, which is negative from 2038 on; the follower has an unsigned one.
        "system": str(system % 2**64),
        "fingerprint": _sql(postgres, fingerprint),
        "resume_lsn": lsn,
        "lsn": lsn,
    }
    server.done("PATCH", POSITION, {"metadata": installation})


def _follow(program: str, server: Server, postgres: Postgres, work: pathlib.Path) -> list[str]:
    """Runs a follower until it has published all commits, and returns its log."""
    end = _sql(postgres, "SELECT pg_current_wal_lsn()")
    line = [program, "follow", "run", "products", "--source", postgres.url(), "--table", "products"]
    line += ["--text", "title", "--vector", "place"]
    log = work / "follower.log"
    with log.open("w") as output:
        process = subprocess.Popen(line, env=environment(server), stderr=output)

    def has_published() -> bool:
        if process.poll() is not None:
            raise SystemExit("The follower has ended.")
        return _ordered(_position(server).get("lsn", "0/0")) >= _ordered(end)

    try:
        until(has_published, "the follower")
    finally:
        process.terminate()
        process.wait(COMMAND_SECONDS)
        print(log.read_text(), end="")
    return log.read_text().splitlines()


def _position(server: Server) -> Any:
    _, record = server.call("GET", POSITION, None, {"X-Consistency-Level": "strong"})
    return record.get("metadata", {})


def _ordered(lsn: str) -> list[int]:
    return [int(half, 16) for half in lsn.split("/")]


def _sql(postgres: Postgres, statement: str) -> str:
    with postgres.connect() as connection:
        result = connection.execute(statement)
        return str(result.fetchone()[0]) if result.description else ""
