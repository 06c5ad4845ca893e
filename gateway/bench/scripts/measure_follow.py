"""Measures the follower with default settings: its first copy beside `vecraft import`, its memory,
and its lag under pgbench. Ends with 1 if a goal is missed."""

import argparse
import re
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

sys.path += [
    str(Path(__file__).resolve().parents[3] / "e2e" / name)
    for name in ("follow", "launcher", "tiers")
]

from needs import postgres_folders
from postgres import Postgres
from program import LAUNCHER
from shop import Host, Shop

import reporting


def vector(dimension: int) -> str:
    return f"ARRAY[{', '.join(['random()'] * dimension)}]::real[]"


def drop(shop: Shop, collection: str) -> None:
    shop.server.call("DELETE", f"/v1/collections/{collection}")


def import_seconds(shop: Shop) -> float:
    file = shop.folder / "rows.jsonl"
    query = "COPY (SELECT to_json(t) FROM t) TO STDOUT"
    with shop.connect() as sql, sql.cursor().copy(query) as rows, file.open("wb") as out:
        out.writelines(rows)
    began = time.monotonic()
    options = ["--collection", "imported", "--no-wait", "--endpoint", shop.server.endpoint]
    subprocess.run([LAUNCHER, "import", file, *options], check=True, stdout=sys.stderr)
    seconds = time.monotonic() - began
    drop(shop, "imported")
    return seconds


def first_copy(shop: Shop, rows: int, dimension: int) -> tuple[float, float]:
    """Returns the rate as a share of the import's, and the peak of resident memory."""
    shop.sql(f"""
        CREATE TABLE t AS SELECT id, md5(id::text) AS title, id % 100 AS price,
          {vector(dimension)} AS vector FROM generate_series(1, {rows}) id;
        ALTER TABLE t ADD PRIMARY KEY (id); ANALYZE t""")
    imported = import_seconds(shop)
    began = time.monotonic()
    pid = shop.follow("--vector", "vector", timeout_s=30).pid
    moment = shop.client.wait_for_lsn(shop.name, shop.lsn(), timeout=1800)
    copied = time.monotonic() - began
    assert shop.client.count(shop.name, as_of=moment) == rows
    peak = int(re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) / 1024
    jcmd = Path(subprocess.check_output([LAUNCHER, "java-home"], text=True).strip(), "bin/jcmd")
    live = int(subprocess.check_output([jcmd, str(pid), "GC.class_histogram"]).split()[-1]) / 2**20
    times = {"rows": rows, "import_s": imported, "follow_s": copied}
    reporting.add("first_copy", times | {"peak_mib": peak, "live_heap_mib": live})
    return imported / copied, peak


def await_graph(shop: Shop) -> None:
    """Otherwise a phase would pay for linking the vectors of the one before it."""
    while any(
        replica["not_indexed_vectors"]
        for shard in shop.server.http.get(shop.path).json()["shard_states"]
        for replica in shard["replicas"]
    ):
        time.sleep(0.5)


def under_load(shop: Shop, seconds: int, *options: object) -> tuple[float, float]:
    """Returns the updates/s, counted until the last is published, and the P99 of the lag."""
    command = ["-n", "-M", "prepared", "-c", 8, "-T", seconds, "-f", "update.sql"]
    waiting: list[tuple[str, float]] = []
    lags = []
    await_graph(shop)
    began = time.monotonic()
    with ThreadPoolExecutor() as threads, shop.connect() as sql:
        load = threads.submit(lambda: shop.postgres.run("pgbench", *command, *options, shop.url))
        while waiting or not load.done():
            if not load.done():
                [(lsn,)] = sql.execute("SELECT pg_current_wal_lsn()")
                waiting.append((lsn, time.monotonic()))
            published = shop.position()["lsn"]
            while waiting and position(waiting[0][0]) <= position(published):
                lags.append(time.monotonic() - waiting.pop(0)[1])
            time.sleep(0.02)
    rate = int(re.findall(r"processed: (\d+)", load.result())[0]) / (time.monotonic() - began)
    p99 = statistics.quantiles(lags, n=100)[-1]
    lag = {"lag_p50_s": statistics.median(lags), "lag_p99_s": p99, "samples": len(lags)}
    reporting.add("under_load", {"updates_per_s": rate} | lag)
    return rate, p99


def position(lsn: str) -> list[int]:
    return [int(part, 16) for part in lsn.split("/")]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=100_000, help="and then ten times as many")
    parser.add_argument("--dimension", type=int, default=64)
    parser.add_argument("--seconds", type=int, default=20, help="of each run of pgbench")
    given = parser.parse_args()
    reporting.begin(vars(given))
    with (
        tempfile.TemporaryDirectory() as folder,
        closing(Host(Path(folder))) as host,
        closing(Postgres(postgres_folders()[-1])) as postgres,
    ):
        server = host.start()
        (postgres.folder / "update.sql").write_text(
            f"\\set id random(1, {given.rows})\n"
            f"UPDATE t SET price = price + 1, vector = {vector(given.dimension)} WHERE id = :id;\n"
        )
        with closing(Shop(postgres, server, host.directory)) as shop:
            small_share, small_peak = first_copy(shop, given.rows, given.dimension)
            highest, _ = under_load(shop, given.seconds)
            _, lag = under_load(shop, given.seconds, "-R", highest / 2)
        drop(shop, shop.name)
        with closing(Shop(postgres, server, host.directory)) as shop:
            share, peak = first_copy(shop, 10 * given.rows, given.dimension)
    goals = {
        "half_the_rate_of_an_import": min(small_share, share) >= 0.5,
        "lag_under_a_second": lag < 1,
        "memory_grows_at_most_a_tenth": peak <= 1.1 * small_peak,
    }
    reporting.add("goals", *({"name": name, "met": met} for name, met in goals.items()))
    reporting.finish()
    return 0 if all(goals.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
