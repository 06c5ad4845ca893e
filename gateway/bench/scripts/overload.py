#!/usr/bin/env python3
"""Offers a single server 1, 2 and 10 times the load that it can carry. Prints JSON.

The load is searches for 1,000 hits with their vectors. They arrive at a fixed rate, whether or not
earlier ones were answered, and none is repeated. A probe, a small search and a small write run
beside them. The latency of a lone search is measured before the load, and five seconds after it.

The speed of a machine drifts, so the capacity is measured before and after each load, by callers
that wait for their answers. A row has the medians of all rounds, and the worst of the slowest.

At the end, eight reads compute until their timeout, after quick ones of the same kinds. A get, a
small write and a request for the metrics run beside them. That takes four times --seconds. With
--rounds 0, only this part runs.
"""

from __future__ import annotations

import argparse
import asyncio
import collections
import contextlib
import json
import os
import random
import statistics
import tempfile
import time
import urllib.parse
from dataclasses import dataclass, field

import reporting
import running
from rest import Client

PATH = "/v1/collections/docs"
DIMENSION = 768
TIMEOUT_S = 30
TIMED_OUT = 504
REST_S = 5
CONNECTIONS = 2 * (os.cpu_count() or 1)
BESIDE = ("probe", "small search", "small write")
TEXTS = "/v1/collections/texts"
BESIDE_SLOW = ("probe", "get", "small write", "metrics", "small search")
#: The path and the body of each kind of slow read, without its filter.
SLOW_READS: tuple[tuple[str, dict[str, object]], ...] = (
    ("vectors/count", {}),
    ("vectors/scroll", {"limit": 1, "include": []}),
    ("search", {"vector": [1, 2], "include": []}),
    ("search", {"vector": [1, 2], "include": [], "facets": ["n"]}),
)
#: Each condition analyses each text, because the field has no index.
SLOW_FILTER = {"$or": [{"text": {"$phrase": f"weir {number}"}} for number in range(300)]}
LAST_CHUNK = b"\r\n0\r\n\r\n"

Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


@dataclass
class Caller:
    """Opens a connection whenever all are busy. It reads answers without parsing them."""

    port: int
    idle: list[Connection] = field(default_factory=list)

    async def call(
        self, line: str, body: bytes = b"", timeout_s: float = TIMEOUT_S
    ) -> tuple[int, float]:
        """The status, and the seconds until the last byte."""
        began = time.monotonic()
        reader, writer = (
            self.idle.pop()
            if self.idle
            else await asyncio.open_connection("127.0.0.1", self.port, limit=1 << 20)
        )
        head = f"{line} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n"
        head += f"X-Timeout-Ms: {round(1e3 * timeout_s)}\r\n\r\n"
        writer.write(head.encode() + body)
        try:
            status = await asyncio.wait_for(self._read(reader), timeout_s)
        except OSError, EOFError:
            writer.close()
            return TIMED_OUT, time.monotonic() - began
        self.idle.append((reader, writer))
        return status, time.monotonic() - began

    @staticmethod
    async def _read(reader: asyncio.StreamReader) -> int:
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        if b"content-length:" in head:
            await reader.readexactly(int(head.split(b"content-length:")[1].split(b"\r")[0]))
        else:
            end = b""
            while end != LAST_CHUNK:
                if not (part := await reader.read(1 << 20)):
                    raise EOFError
                end = (end + part[-len(LAST_CHUNK) :])[-len(LAST_CHUNK) :]
        return int(head.split()[1])

    def close(self) -> None:
        while self.idle:
            self.idle.pop()[1].close()


class Load:
    def __init__(self, port: int, hits: int) -> None:
        self.port = port
        self.hits = hits
        self.values = random.Random(1)
        self.rest_of_vector = json.dumps(vector(self.values)[1:])[1:]

    def search(self, hits: int) -> bytes:
        """Each has another vector, so the result cache answers none."""
        first = self.values.gauss(0, 1)
        include = '["metadata","vector"]' if hits == self.hits else "[]"
        body = f'{{"vector":[{first},{self.rest_of_vector},"k":{hits},"include":{include}}}'
        return body.encode()

    async def closed(self, connections: int, seconds: float) -> list[float]:
        """The latencies of callers that each wait for an answer before they ask again."""
        latencies: list[float] = []
        end = time.monotonic() + seconds

        async def loop(caller: Caller) -> None:
            while time.monotonic() < end:
                status, took = await caller.call(f"POST {PATH}/search", self.search(self.hits))
                if status != 200:
                    raise RuntimeError(f"a search without overload got the status {status}")
                latencies.append(took)

        with contextlib.closing(Caller(self.port)) as caller:
            await asyncio.gather(*(loop(caller) for _ in range(connections)))
        return latencies

    async def capacity(self, seconds: float) -> float:
        began = time.monotonic()
        others = asyncio.gather(*(self.beside(name, began + seconds) for name in BESIDE))
        rate = len(await self.closed(CONNECTIONS, seconds)) / (time.monotonic() - began)
        await others
        return rate

    async def beside(self, name: str, end: float) -> dict[str, float]:
        answers = []
        with contextlib.closing(Caller(self.port)) as caller:
            while time.monotonic() < end:
                line, body = {
                    "probe": ("GET /readyz", b""),
                    "get": (f"POST {TEXTS}/vectors/get", b'{"ids":["0"]}'),
                    "metrics": ("GET /metrics", b""),
                    "small search": (f"POST {PATH}/search", self.search(10)),
                    "small write": (
                        "POST /v1/collections/notes/vectors",
                        b'{"vectors":[{"id":"a","vector":[1,2]}]}',
                    ),
                }[name]
                answers.append(await caller.call(line, body))
                await asyncio.sleep(0.2)
        return {
            f"{name} slowest ms": round(1e3 * max(took for _, took in answers)),
            f"{name} failed": sum(status != 200 for status, _ in answers),
        }

    async def offer(self, rate: float, seconds: float) -> dict[str, float]:
        began = time.monotonic()
        others = asyncio.gather(*(self.beside(name, began + seconds) for name in BESIDE))
        with contextlib.closing(Caller(self.port)) as caller:
            calls = []
            for number in range(max(1, round(rate * seconds))):
                await asyncio.sleep(began + number / rate - time.monotonic())
                body = self.search(self.hits)
                calls.append(asyncio.create_task(caller.call(f"POST {PATH}/search", body)))
            ended = time.monotonic()
            answers = await asyncio.gather(*calls)
        took = time.monotonic() - began
        counts = collections.Counter(status for status, _ in answers)
        row: dict[str, float] = {
            "offered a second": len(answers) / max(seconds, ended - began),
            "completed a second": counts[200] / max(seconds, took),
            "refused %": 100 * counts[429] / len(answers),
            "timed out %": 100 * counts[TIMED_OUT] / len(answers),
            "other errors": len(answers) - counts[200] - counts[429] - counts[TIMED_OUT],
            "answer median ms": median_ms([t for status, t in answers if status == 200]),
            "refusal median ms": median_ms([t for status, t in answers if status == 429]),
        }
        for figures in await others:
            row |= figures
        await asyncio.sleep(ended + REST_S - time.monotonic())
        return row

    async def slow_reads(self, seconds: float) -> dict[str, float]:
        with contextlib.closing(Caller(self.port)) as caller:

            async def read(
                path: str, body: dict[str, object], filters: object
            ) -> tuple[int, float]:
                request = json.dumps(body | {"filters": filters}).encode()
                return await caller.call(f"POST {TEXTS}/{path}", request, seconds)

            for number in range(20):
                for kind in SLOW_READS:
                    status, _ = await read(*kind, {"n": number})
                    if status != 200:
                        raise RuntimeError(f"a quick read got the status {status}")
            for name in BESIDE_SLOW:
                await self.beside(name, time.monotonic() + seconds / 100)
            end = time.monotonic() + seconds
            slow = asyncio.gather(*(read(*kind, SLOW_FILTER) for kind in 2 * SLOW_READS))
            others = await asyncio.gather(*(self.beside(name, end) for name in BESIDE_SLOW))
            answers = await slow
        row: dict[str, float] = {
            "slow reads": len(answers),
            "shortest of them s": min(took for _, took in answers),
            "refused": sum(status == 429 for status, _ in answers),
        }
        for figures in others:
            row |= figures
        return row


def vector(values: random.Random) -> list[float]:
    return [round(values.gauss(0, 1), 4) for _ in range(DIMENSION)]


def median_ms(seconds: list[float]) -> int:
    return round(1e3 * statistics.median(seconds or [0]))


def fill(client: Client, records: int) -> None:
    values = random.Random(2)
    client.call("PUT", "/v1/collections/notes", {"dimension": 2})
    client.call("PUT", PATH, {"dimension": DIMENSION})
    for first in range(0, records, 500):
        batch = [
            {"id": str(number), "vector": vector(values), "metadata": {"text": "x" * 1000}}
            for number in range(first, min(first + 500, records))
        ]
        client.call("POST", f"{PATH}/vectors", {"vectors": batch, "ack": "applied"})
    while any(
        line.startswith("vecraft_storage_vectors_not_indexed") and not line.endswith(" 0.0")
        for line in client.text("GET", "/metrics").splitlines()
    ):
        time.sleep(1)


def fill_texts(client: Client, records: int) -> None:
    client.call("PUT", TEXTS, {"dimension": 2})
    text = "heron weir river lamp " * 230
    for first in range(0, records, 500):
        batch = [
            {"id": str(number), "vector": [1, number], "metadata": {"n": number, "text": text}}
            for number in range(first, min(first + 500, records))
        ]
        client.call("POST", f"{TEXTS}/vectors", {"vectors": batch, "ack": "applied"})


def measure(load: Load, times: int, seconds: float) -> dict[str, float]:
    rates = [asyncio.run(load.capacity(seconds / 3))]
    before = median_ms(asyncio.run(load.closed(1, seconds / 10)))
    row = asyncio.run(load.offer(times * rates[0], seconds))
    after = median_ms(asyncio.run(load.closed(1, seconds / 10)))
    rates.append(asyncio.run(load.capacity(seconds / 3)))
    share = 100 * row["completed a second"] / statistics.mean(rates)
    return {"completed % of capacity": share} | row | {"lone after : before": after / before}


def summary(rounds: list[dict[str, float]]) -> dict[str, float]:
    def of(name: str) -> float:
        values = [row[name] for row in rounds]
        is_fault = any(word in name for word in ("slowest", "failed", "errors", "timed out"))
        return max(values) if is_fault else statistics.median(values)

    return {name: of(name) for name in rounds[0]}


def measure_loads(load: Load, count: int, seconds: float) -> None:
    # This lets the compiler see both answers and refusals.
    rate = asyncio.run(load.capacity(seconds))
    asyncio.run(load.offer(10 * rate, 2 * seconds))
    measured: dict[int, list[dict[str, float]]] = {1: [], 2: [], 10: []}
    for _ in range(count):
        for times, rounds in measured.items():
            rounds.append(measure(load, times, seconds))
            reporting.add("rounds", {"times": times} | rounds[-1])
    for times, rounds in measured.items():
        reporting.add("loads", {"times": times} | summary(rounds))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=10_000)
    parser.add_argument("--seconds", type=float, default=15, help="of each load")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--launcher", default=str(running.LAUNCHER), help="of another build")
    options = parser.parse_args()
    reporting.begin({name: vars(options)[name] for name in ("records", "seconds", "rounds")})
    with (
        tempfile.TemporaryDirectory() as data,
        running.server(data, launcher=options.launcher) as endpoint,
    ):
        fill(Client(endpoint), options.records)
        load = Load(urllib.parse.urlsplit(endpoint).port or 0, options.records // 10)
        if options.rounds:
            measure_loads(load, options.rounds, options.seconds)
        fill_texts(Client(endpoint), options.records)
        reporting.add("slow reads", asyncio.run(load.slow_reads(4 * options.seconds)))
    reporting.finish()


if __name__ == "__main__":
    main()
