"""Measures filters and changing data in one database. All get the same records and requests."""

from __future__ import annotations

import collections
import functools
import random
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import numpy as np

import harness
from harness import Figures, K, progress
from live_databases import DATABASES, EARTH_RADIUS_M, Condition, Database, Metadata

BATCH = 500
QUERIES = 100
TOPICS = 20
EMPTY_SEARCH = "search that nothing matches"
EMPTY_COUNT = "count that nothing matches"
# A request, and how much of the right answer a result has.
Request = tuple[Callable[[], Any], Callable[[Any], float]]


class Run:
    def __init__(self, database: Database, vectors: Any, queries: Any, seconds: float) -> None:
        self.database, self.queries, self.seconds = database, queries[:QUERIES], seconds
        self.vectors = vectors
        self.dice = random.Random(1)
        self.centres = vectors[self.dice.sample(range(len(vectors)), TOPICS)]
        self.topics = np.argmax(vectors @ self.centres.T, axis=1)
        self.metadata = [self.drawn(row) for row in range(len(vectors))]
        self.exists = np.zeros(len(vectors), dtype=bool)
        self.rows: list[Figures] = []

    def place(self) -> Metadata:
        return {"lat": self.dice.uniform(-1, 1), "lon": self.dice.uniform(-1, 1)}

    def item(self) -> Metadata:
        return {"colour": f"c{self.dice.randrange(20)}", "size": f"s{self.dice.randrange(15)}"}

    def groups(self, count: int) -> list[str]:
        return [f"g{n}" for n in self.dice.sample(range(50_000), count)]

    def drawn(self, row: int) -> Metadata:
        return {
            "percent": self.dice.randrange(100),
            "kind": f"k{self.dice.randrange(K)}",
            "topic": f"t{self.topics[row]}",
            "groups": self.groups(3),
            "at": row,
            "place": self.place(),
            "items": [self.item() for _ in range(3)],
            "source": f"d{row // 20}",
        }

    @functools.cached_property
    def places(self) -> Any:
        return np.radians([(one["place"]["lat"], one["place"]["lon"]) for one in self.metadata])

    def matching(self, condition: Condition | None) -> Any:
        if condition is None:
            return self.exists
        operand, values = condition.operand, (one[condition.field] for one in self.metadata)
        if condition.kind == "radius":
            lat, lon = np.radians([operand[0]["lat"], operand[0]["lon"]])
            north, east = (np.sin((self.places - (lat, lon)) / 2) ** 2).T
            haversine = north + np.cos(lat) * np.cos(self.places[:, 0]) * east
            return self.exists & (2 * EARTH_RADIUS_M * np.arcsin(haversine**0.5) <= operand[1])
        if condition.kind == "any":
            wanted = set(operand)
            found = [not wanted.isdisjoint(x if isinstance(x, list) else [x]) for x in values]
        else:
            found = [x < operand if condition.kind == "below" else operand in x for x in values]
        return self.exists & found

    def search(self, query: Any, condition: Condition | None) -> Request:
        scores = np.where(self.matching(condition), self.vectors @ query, -np.inf)
        best = [score for score in np.sort(scores)[-K:] if score > -np.inf]
        numbers = query.tolist()

        def recall(ids: list[int]) -> float:
            return sum(scores[ids] >= best[0] - 1e-5) / len(best) if best else float(not ids)

        return lambda: self.database.search(numbers, condition), recall

    def far_search(self, query: Any) -> Request:
        farthest = [f"t{topic}" for topic in np.argsort(self.centres @ query)[:5]]
        return self.search(query, Condition("any", "topic", farthest))

    def note(self, name: str, cpu_ms: float, right: float | None = None, empty: str = "") -> None:
        """`empty` names the row with what such a request costs before it does any work."""
        progress(f"{name}: {cpu_ms:.2f} ms")
        self.rows.append({"request": name, "cpu ms": cpu_ms, "recall": right, "empty": empty})

    def measure(self, name: str, requests: Sequence[Request], empty: str) -> None:
        cpu_ms, answers = self.database.timed([send for send, _ in requests], self.seconds)
        right = [judge(answer) for (_, judge), answer in zip(requests, answers, strict=False)]
        self.note(name, cpu_ms, float(np.mean(right)), empty)

    def searches(self, name: str, condition: Callable[[], Condition | None] = lambda: None) -> None:
        self.measure(name, [self.search(x, condition()) for x in self.queries], EMPTY_SEARCH)

    def exactly(self, name: str, request: Callable[[], Any], expected: Any) -> None:
        self.measure(name, [(request, lambda answer: float(answer == expected))], EMPTY_COUNT)

    def write(self, rows: Sequence[int]) -> None:
        for start in range(0, len(rows), BATCH):
            some = list(rows[start : start + BATCH])
            self.database.upsert([(i, self.vectors[i].tolist(), self.metadata[i]) for i in some])
            self.exists[some] = True

    def change(self, name: str, writes: Iterable[Sequence[int]]) -> None:
        """Its figure is that of one record, until all is indexed."""
        cpu, count = self.database.cpu(), 0
        for rows in writes:
            self.write(rows)
            count += len(rows)
        self.database.settle()
        self.note(name, 1e3 * (self.database.cpu() - cpu) / count)

    def filters(self) -> None:
        count = int(self.exists.sum())
        nothing = Condition("below", "percent", 0)
        self.searches("no filter")
        for percent in (50, 10, 5, 1):
            self.searches(
                f"{percent}% match", functools.partial(Condition, "below", "percent", percent)
            )
        self.measure(
            "five farthest topics", [self.far_search(x) for x in self.queries], EMPTY_SEARCH
        )
        self.searches("any of 1,000 groups", lambda: Condition("any", "groups", self.groups(1_000)))
        self.searches(
            "radius with 0.4%", lambda: Condition("radius", "place", (self.place(), 8_000))
        )
        self.searches("object in an array, 1%", lambda: Condition("item", "items", self.item()))
        self.searches(
            "undeclared field, 20 matches",
            lambda: Condition("any", "source", [f"d{self.dice.randrange(count // 20)}"]),
        )
        # Right after the import it would cost more, and subtracting it would flatter a JVM.
        self.searches(EMPTY_SEARCH, lambda: nothing)
        half = Condition("below", "percent", 50)
        kinds = collections.Counter(one["kind"] for one in self.metadata[:count])
        self.exactly(EMPTY_COUNT, lambda: self.database.count(nothing), 0)
        self.exactly("newest ten", self.database.newest, list(range(count - 1, count - 1 - K, -1)))
        self.exactly("count of half", lambda: self.database.count(half), self.matching(half).sum())
        self.exactly("facet", self.database.facet, kinds)

    def beside_inserts(self, rows: range) -> None:
        """Its figure is that of a search and of ten inserts, without what is left to index."""
        cpu, found = self.database.cpu(), []
        for turn, start in enumerate(rows[::10]):
            self.write(range(start, min(rows.stop, start + 10)))
            query = self.queries[turn % len(self.queries)]
            found.append((query, start + 10, self.database.search(query.tolist(), None)))
        cpu, right = self.database.cpu() - cpu, []
        for query, end, ids in found:
            self.exists[end:] = False
            right.append(self.search(query, None)[1](ids))
            self.exists[:] = True
        self.note(
            "search and ten inserts", 1e3 * cpu / len(found), float(np.mean(right)), EMPTY_SEARCH
        )
        self.database.settle()

    def embedded_again(self, rows: range, times: int) -> Iterable[range]:
        noise = np.random.default_rng(1)
        for _ in range(times):
            moved = 0.01 * harness.unit(noise.normal(size=self.vectors[rows].shape))
            self.vectors[rows] = harness.unit(self.vectors[rows] + moved)
            yield rows

    def all(self) -> None:
        size = len(self.vectors)
        first = size - size // 25
        self.change("import of a record", [range(first)])
        self.filters()
        self.beside_inserts(range(first, size))
        self.change("upsert of an unchanged record", [range(size // 25)])
        self.change("new vector of a record", self.embedded_again(range(size // 250), 20))
        self.searches("search after new vectors")
        gone = [row for row in range(size) if row % 20]
        for start in range(0, len(gone), BATCH):
            self.database.delete(gone[start : start + BATCH])
        self.exists[gone] = False
        self.searches("search after deleting 95%")


def measure(name: str, data: str, seconds: str, *where: str) -> Figures:
    vectors, queries = (harness.unit(np.load(Path(data, f"{x}.npy"))) for x in ("base", "query"))
    database = DATABASES[name](vectors.shape[1], *where)
    try:
        run = Run(database, vectors, queries, float(seconds))
        run.all()
        return {"rows": run.rows}
    finally:
        database.close()


if __name__ == "__main__":
    harness.main(measure)
