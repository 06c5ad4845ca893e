"""The databases of `bench live` behind one interface, each with its proper indexes."""

from __future__ import annotations

import http.client
import importlib
import json
import os
import time
import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from harness import K

Metadata = dict[str, Any]
Record = tuple[int, list[float], Metadata]

# Vecraft can declare neither the place nor the array. No database indexes the field `source`.
DECLARED = {
    "percent": "integer",
    "kind": "keyword",
    "topic": "keyword",
    "groups": "keyword",
    "at": "integer",
}
WARM_UP_PERIODS_MAX = 20
COMPILING_CORES_MAX = 0.05
EARTH_RADIUS_M = 6_371_008.8


@dataclass(frozen=True)
class Condition:
    """A filter. Its kind is `below`, `any`, `radius` or `item`."""

    kind: str
    field: str
    operand: Any


class ProcessClock:
    """The processor time of a process. A thread that has ended counts as it was last seen."""

    def __init__(self, pid: int) -> None:
        self.tasks = Path(f"/proc/{pid}/task")
        self.nanos: dict[tuple[str, bool], int] = {}

    def seconds(self, *, of_compilers: bool = False) -> float:
        for task in self.tasks.iterdir():
            try:
                compiles = "CompilerThre" in (task / "comm").read_text()
                self.nanos[task.name, compiles] = int((task / "schedstat").read_text().split()[0])
            except FileNotFoundError, ProcessLookupError:
                continue
        return sum(n for (_, compiles), n in self.nanos.items() if compiles == of_compilers) / 1e9


class Database:
    """Ids are numbers. Searches return them, and read the metadata too."""

    def cpu(self) -> float:
        raise NotImplementedError

    def compiling(self) -> float:
        return 0

    def timed(
        self, requests: Sequence[Callable[[], Any]], seconds: float
    ) -> tuple[float, list[Any]]:
        """Milliseconds for one request, and the answers, once the compilers have rested."""
        for _ in range(WARM_UP_PERIODS_MAX if seconds else 1):
            compiling = self.compiling()
            self.period(requests, seconds / 2, 1)
            if self.compiling() - compiling <= COMPILING_CORES_MAX * seconds / 2:
                break
        return self.period(requests, seconds, K)

    def period(
        self, requests: Sequence[Callable[[], Any]], seconds: float, least: int
    ) -> tuple[float, list[Any]]:
        began, cpu = time.monotonic(), self.cpu()
        answers: list[Any] = []
        while len(answers) < least or time.monotonic() - began < seconds:
            answers.append(requests[len(answers) % len(requests)]())
        return 1e3 * (self.cpu() - cpu) / len(answers), answers

    def upsert(self, records: list[Record]) -> None:
        raise NotImplementedError

    def delete(self, ids: list[int]) -> None:
        raise NotImplementedError

    def settle(self) -> None:
        """Returns when all that was written is indexed."""
        raise NotImplementedError

    def search(self, query: list[float], condition: Condition | None) -> list[int]:
        raise NotImplementedError

    def newest(self) -> list[int]:
        raise NotImplementedError

    def count(self, condition: Condition) -> int:
        raise NotImplementedError

    def facet(self) -> dict[str, int]:
        raise NotImplementedError

    def close(self) -> None:
        raise NotImplementedError


class Vecraft(Database):
    def __init__(
        self, dimension: int, port: str, pid: str, name: str = "live", **definition: Any
    ) -> None:
        self.clock = ProcessClock(int(pid))
        self.path = "/v1/collections/" + name
        self.http = http.client.HTTPConnection("127.0.0.1", int(port))
        self.used = time.monotonic()
        self.call("PUT", "", {"dimension": dimension, "schema": DECLARED, **definition})

    def call(self, method: str, path: str, body: Any = None) -> Any:
        text = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json"}
        if time.monotonic() - self.used > 10:
            self.http.close()  # The server may have closed it.
        self.http.request(
            method, path if path.startswith("/v1/") else self.path + path, text, headers
        )
        response = self.http.getresponse()
        answer, self.used = json.load(response), time.monotonic()
        if response.status not in (200, 201, 202):
            raise RuntimeError(f"{path}: {answer}")
        return answer

    def cpu(self) -> float:
        return self.clock.seconds()

    def compiling(self) -> float:
        return self.clock.seconds(of_compilers=True)

    def upsert(self, records: list[Record]) -> None:
        rows = [{"id": str(i), "vector": vector, "metadata": data} for i, vector, data in records]
        self.call("POST", "/vectors", {"vectors": rows, "ack": "applied"})

    def delete(self, ids: list[int]) -> None:
        self.call("POST", "/vectors/delete", {"ids": list(map(str, ids)), "ack": "applied"})

    def settle(self) -> None:
        while any(shard["not_indexed_vectors"] for shard in self.call("GET", "")["shard_states"]):
            time.sleep(0.2)

    @staticmethod
    def filters(condition: Condition) -> Metadata:
        operand = condition.operand
        if condition.kind == "radius":
            operand = {"center": operand[0], "radius_m": operand[1]}
        operators = {"below": "$lt", "any": "$in", "radius": "$geo", "item": "$elem_match"}
        return {condition.field: {operators[condition.kind]: operand}}

    def search(self, query: list[float], condition: Condition | None) -> list[int]:
        body = {"vector": query, **({"filters": self.filters(condition)} if condition else {})}
        return [int(hit["id"]) for hit in self.call("POST", "/search", body)["results"]]

    def newest(self) -> list[int]:
        return [
            int(hit["id"]) for hit in self.call("POST", "/query", {"order_by": "-at"})["results"]
        ]

    def count(self, condition: Condition) -> int:
        return int(
            self.call("POST", "/vectors/count", {"filters": self.filters(condition)})["count"]
        )

    def facet(self) -> dict[str, int]:
        values = self.call("POST", "/query", {"k": 0, "facets": ["kind"]})["facets"]["kind"][
            "values"
        ]
        return {one["value"]: one["count"] for one in values}

    def close(self) -> None:
        self.http.close()


class QdrantEdge(Database):
    """It runs in this process, so its times include those of the script."""

    def __init__(self, dimension: int, folder: str) -> None:
        self.q = q = importlib.import_module("qdrant_edge")
        os.makedirs(folder)
        config = q.EdgeConfig(q.EdgeVectorParams(dimension, q.Distance.Cosine))
        self.shard = q.EdgeShard.create(folder, config)
        more = {"place": "geo", "items[].colour": "keyword", "items[].size": "keyword"}
        for field, kind in {**DECLARED, **more}.items():
            schema = getattr(q.PayloadSchemaType, kind.title())
            self.shard.update(q.UpdateOperation.create_field_index(field, schema))

    def cpu(self) -> float:
        return time.process_time()

    def upsert(self, records: list[Record]) -> None:
        points = [self.q.Point(*record) for record in records]
        self.shard.update(self.q.UpdateOperation.upsert_points(points))

    def delete(self, ids: list[int]) -> None:
        self.shard.update(self.q.UpdateOperation.delete_points(ids))

    def settle(self) -> None:
        self.shard.flush()
        self.shard.optimize()

    def filter(self, condition: Condition) -> Any:
        q, field, operand = self.q, condition.field, condition.operand
        if condition.kind == "below":
            one = q.FieldCondition(field, range=q.RangeFloat(lt=operand))
        elif condition.kind == "any":
            one = q.FieldCondition(field, match=q.MatchAny(operand))
        elif condition.kind == "radius":
            one = q.FieldCondition(
                field, geo_radius=q.GeoRadius(q.GeoPoint(**operand[0]), operand[1])
            )
        else:
            parts = [q.FieldCondition(key, match=q.MatchValue(x)) for key, x in operand.items()]
            one = q.NestedCondition(field, q.Filter(parts))
        return q.Filter([one])

    def search(self, query: list[float], condition: Condition | None) -> list[int]:
        nearest, only = self.q.Query.Nearest(query), condition and self.filter(condition)
        request = self.q.QueryRequest(K, query=nearest, filter=only, with_payload=True)
        return [point.id for point in self.shard.query(request)]

    def newest(self) -> list[int]:
        order = self.q.OrderBy("at", self.q.Direction.Desc)
        points, _ = self.shard.scroll(
            self.q.ScrollRequest(limit=K, with_payload=True, order_by=order)
        )
        return [point.id for point in points]

    def count(self, condition: Condition) -> int:
        return int(self.shard.count(self.q.CountRequest(True, self.filter(condition))))

    def facet(self) -> dict[str, int]:
        return {
            hit.value: hit.count for hit in self.shard.facet(self.q.FacetRequest("kind", K, True))
        }

    def close(self) -> None:
        self.shard.close()


class Postgres(Database):
    """It uses a table with a random name, and one process of a server on this machine."""

    def __init__(self, dimension: int, address: str) -> None:
        self.sql = importlib.import_module("psycopg").connect(address, autocommit=True)
        self.table = "vecraft_bench_" + uuid.uuid4().hex
        self.clock = ProcessClock(self.sql.info.backend_pid)
        self.indexed = False
        for setting in (
            "hnsw.iterative_scan = strict_order",
            "maintenance_work_mem = '1GB'",
            "max_parallel_workers_per_gather = 0",
            "max_parallel_maintenance_workers = 0",
        ):
            self.sql.execute("SET " + setting)
        self.sql.execute(
            f"CREATE TABLE {self.table} (id int PRIMARY KEY, v vector({dimension}), percent int,"
            " kind text, topic text, groups text[], at int, place point, items jsonb, source text)"
        )

    def cpu(self) -> float:
        return self.clock.seconds()

    def rows(self, text: str, *values: Any) -> list[Any]:
        # A prepared statement would get one plan for all selectivities.
        return list(self.sql.execute(text.format(self.table), values, prepare=False))

    def upsert(self, records: list[Record]) -> None:
        rows = [
            {"id": i, "v": str(vector), **data, "place": "({lon},{lat})".format(**data["place"])}
            for i, vector, data in records
        ]
        self.sql.execute(
            f"INSERT INTO {self.table}"
            f" SELECT * FROM jsonb_populate_recordset(NULL::{self.table}, %s)"
            " ON CONFLICT (id) DO UPDATE SET v = excluded.v",
            [json.dumps(rows)],
        )

    def delete(self, ids: list[int]) -> None:
        self.sql.execute(f"DELETE FROM {self.table} WHERE id = ANY(%s)", [ids])

    def settle(self) -> None:
        indexes = ["hnsw (v vector_cosine_ops)", "gin (groups)", "gin (items jsonb_path_ops)"]
        indexes += [
            "gist (place)",
            "btree (percent)",
            "btree (kind)",
            "btree (topic)",
            "btree (at)",
        ]
        for index in [] if self.indexed else indexes:
            self.sql.execute(f"CREATE INDEX ON {self.table} USING {index}")
        self.indexed = True
        self.sql.execute(f"VACUUM ANALYZE {self.table}")

    @staticmethod
    def where(condition: Condition | None) -> tuple[str, list[Any]]:
        if condition is None:
            return "true", []
        field, operand = condition.field, condition.operand
        if condition.kind == "below":
            return f"{field} < %s", [operand]
        if condition.kind == "item":
            return f"{field} @> %s::jsonb", [json.dumps([operand])]
        if condition.kind == "any":
            return "groups && %s::text[]" if field == "groups" else f"{field} = ANY(%s)", [operand]
        # The places are so near the equator that a flat circle is nearly exact.
        degrees = operand[1] / EARTH_RADIUS_M * 57.29578
        return f"{field} <@ circle(point(%s, %s), %s)", [
            operand[0]["lon"],
            operand[0]["lat"],
            degrees,
        ]

    def records(self, rest: str, *values: Any) -> list[int]:
        columns = "id, percent, kind, topic, groups, at, place, items, source"
        return [
            row[0] for row in self.rows(f"SELECT {columns} FROM {{}} {rest} LIMIT {K}", *values)
        ]

    def search(self, query: list[float], condition: Condition | None) -> list[int]:
        where, values = self.where(condition)
        return self.records(f"WHERE {where} ORDER BY v <=> %s::vector", *values, str(query))

    def newest(self) -> list[int]:
        return self.records("ORDER BY at DESC")

    def count(self, condition: Condition) -> int:
        where, values = self.where(condition)
        return int(self.rows(f"SELECT count(*) FROM {{}} WHERE {where}", *values)[0][0])

    def facet(self) -> dict[str, int]:
        return dict(self.rows("SELECT kind, count(*) FROM {} GROUP BY kind"))

    def close(self) -> None:
        self.sql.execute(f"DROP TABLE {self.table}")
        self.sql.close()


DATABASES: dict[str, Any] = {"vecraft": Vecraft, "qdrant-edge-py": QdrantEdge, "pgvector": Postgres}
