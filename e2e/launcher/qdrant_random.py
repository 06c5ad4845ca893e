"""Random points, filters, writes and queries in the types of Qdrant's client."""

from __future__ import annotations

import math
import random
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

from qdrant_client import models as m

Arguments = dict[str, Any]

SIZE = 5
COLORS = ("red", "Red", "green", "grey", "blue", "dark blue", "grün", "50%", "")
WORDS = ("Quick", "quick", "brown", "fox", "foxes", "lazy", "dog", "Straße", "42")
KEYWORDS = ("color", "tags", "tags[0]", "meta.kind", "parts[].name", "parts[0].name", "parts.name")
INTEGERS = ("n", "n[]", "meta.level", "parts[].qty")
WHOLE_FIELDS = ("color", "tags", "n", "meta", "meta.kind", "parts", "absent")
SELECTED = (*WHOLE_FIELDS, "parts[].name", "price", "text")
INDEXES = {
    "color": "keyword",
    "tags": "keyword",
    "meta.kind": "keyword",
    "parts[].name": "keyword",
    "n": "integer",
    "price": "float",
    "ok": "bool",
    "at": "datetime",
    "place": "geo",
    "title": "text",
}
OF_ANOTHER_TYPE: dict[str, str | int] = {"n": "3", "tags": 3}
FIRST_DAY = datetime(2024, 2, 25, tzinfo=UTC)
TIME_FORMS = ("%Y-%m-%dT%H:%M:%SZ", "%Y-%m-%d %H:%M:%S", "%Y-%m-%d", "%Y-%m-%dT%H:%M:%S.250+02:00")


@dataclass(frozen=True)
class Layout:
    """The vectors of a collection by name; the unnamed one is under the empty name."""

    dense: dict[str, m.Distance]
    sparse: dict[str, m.Modifier | None]
    multi: dict[str, m.Distance]

    def names(self) -> list[str]:
        return [*self.dense, *self.sparse, *self.multi]

    def definition(self) -> Arguments:
        max_sim = m.MultiVectorConfig(comparator=m.MultiVectorComparator.MAX_SIM)
        vectors = {name: m.VectorParams(size=SIZE, distance=d) for name, d in self.dense.items()}
        for name, distance in self.multi.items():
            vectors[name] = m.VectorParams(size=SIZE, distance=distance, multivector_config=max_sim)
        sparse = {name: m.SparseVectorParams(modifier=how) for name, how in self.sparse.items()}
        return {
            "vectors_config": vectors[""] if list(vectors) == [""] else vectors,
            "sparse_vectors_config": sparse or None,
        }

    def is_distance(self, name: str) -> bool:
        return self.dense.get(name) in (m.Distance.EUCLID, m.Distance.MANHATTAN)


class Values(random.Random):
    """Ids, payloads and filters, from few values so that filters match some points."""

    def __init__(self, seed: int, points: int) -> None:
        super().__init__(seed)
        numbers = [
            0,
            9,
            10,
            2**53 + 1,
            2**63,
            2**64 - 1,
            *self.sample(range(11, 2000), points // 2),
        ]
        uuids = [str(uuid.UUID(int=self.getrandbits(128))) for _ in range(points // 2)]
        self.ids: list[m.ExtendedPointId] = [*numbers, *uuids]

    def maybe(self, make: Callable[[], Any], chance: float = 0.5) -> Any:
        return make() if self.random() < chance else None

    def several(self, make: Callable[[], Any], most: int = 3, least: int = 0) -> list[Any]:
        return [make() for _ in range(self.randint(least, most))]

    def any_of(self, *makers: Callable[[], Any]) -> Any:
        return self.choice(makers)()

    def some(self, values: Any, most: int = 3) -> list[Any]:
        return self.sample(values, self.randint(1, min(most, len(values))))

    def color(self) -> str:
        return self.choice(COLORS)

    def small(self) -> int:
        return self.randint(-2, 6)

    def words(self, most: int) -> str:
        return self.choice((" ", ", ", "-")).join(self.several(lambda: self.choice(WORDS), most, 1))

    def moment(self) -> datetime:
        return FIRST_DAY + timedelta(hours=12 * self.randrange(16))

    def place(self) -> dict[str, float]:
        return {"lon": self.uniform(10, 16), "lat": self.uniform(48, 54)}

    def payload(self, chance: float = 0.8) -> dict[str, Any]:
        def irregular(make: Callable[[], Any]) -> Any:
            lot = self.random()
            return make() if lot < 0.7 else self.several(make) if lot < 0.93 else None

        def part() -> dict[str, Any]:
            return {"name": self.color(), "qty": self.small()}

        fields = {
            "color": irregular(self.color),
            "tags": self.several(lambda: self.choice((*COLORS, None, OF_ANOTHER_TYPE["tags"]))),
            "n": irregular(self.small) if self.random() < 0.9 else OF_ANOTHER_TYPE["n"],
            "price": self.choice((self.uniform(-2, 6), self.small(), float(self.small()))),
            "ok": irregular(lambda: self.random() < 0.5),
            "text": irregular(lambda: self.words(5)),
            "title": self.words(5),
            "at": irregular(lambda: self.moment().strftime(self.choice(TIME_FORMS))),
            "place": irregular(self.place),
            "meta": {"kind": irregular(self.color), "level": self.small()},
            "parts": self.several(part),
        }
        return {key: value for key, value in fields.items() if self.random() < chance}

    def bounds(self, make: Callable[[], Any]) -> Arguments:
        return {name: make() for name in self.some(("lt", "lte", "gt", "gte"), 2)}

    def match(self) -> m.FieldCondition:
        def exact(make: Callable[[], Any]) -> m.Match:
            return self.any_of(
                lambda: m.MatchValue(value=make()),
                lambda: m.MatchAny(any=self.several(make, 4)),
                lambda: m.MatchExcept(**{"except": self.several(make, 4)}),
            )

        text = self.choice(("text", "title"))
        key, match = self.any_of(
            lambda: (self.choice(KEYWORDS), exact(self.color)),
            lambda: (self.choice(INTEGERS), exact(self.small)),
            lambda: ("ok", m.MatchValue(value=self.random() < 0.5)),
            lambda: (self.choice(KEYWORDS), m.MatchPrefix(prefix=self.color()[:3])),
            lambda: (text, m.MatchText(text=self.words(2))),
            lambda: (text, m.MatchTextAny(text_any=self.words(2))),
            lambda: (text, m.MatchPhrase(phrase=self.words(2))),
        )
        return m.FieldCondition(key=key, match=match)

    def area(self) -> m.FieldCondition:
        def ring(lon: float, lat: float, size: float) -> m.GeoLineString:
            corners = [(-size, -size), (size, -size / 2), (0, size), (-size, -size)]
            return m.GeoLineString(
                points=[m.GeoPoint(lon=lon + east, lat=lat + north) for east, north in corners]
            )

        lon, lat = self.place().values()
        box = m.GeoBoundingBox(
            top_left=m.GeoPoint(lon=lon, lat=lat + 2),
            # An eastern edge to the west of the other makes the box cross the antimeridian.
            bottom_right=m.GeoPoint(lon=lon + self.choice((3, -2)), lat=lat - 2),
        )
        circle = m.GeoRadius(center=m.GeoPoint(lon=lon, lat=lat), radius=self.randrange(300_000))
        polygon = m.GeoPolygon(
            exterior=ring(lon, lat, 4), interiors=self.maybe(lambda: [ring(lon, lat, 1)])
        )
        return self.choice(
            (
                m.FieldCondition(key="place", geo_bounding_box=box),
                m.FieldCondition(key="place", geo_radius=circle),
                m.FieldCondition(key="place", geo_polygon=polygon),
            )
        )

    def of_part(self) -> m.Condition:
        return self.any_of(
            lambda: m.FieldCondition(key="name", match=m.MatchAny(any=self.some(COLORS, 5))),
            lambda: m.FieldCondition(key="qty", range=m.Range(**self.bounds(self.small))),
        )

    def condition(self, vectors: list[str], depth: int) -> m.Condition:
        if depth > 0 and self.random() < 0.3:
            return self.tree(lambda: self.condition(vectors, depth - 1))
        whole = self.choice(WHOLE_FIELDS)
        field = m.PayloadField(key=self.choice((whole, "parts[].name", "tags[]", "tags[1]")))
        return self.any_of(
            self.match,
            self.match,
            self.match,
            self.area,
            lambda: m.FieldCondition(
                key=self.choice((*INTEGERS, "price")), range=m.Range(**self.bounds(self.small))
            ),
            lambda: m.FieldCondition(key="at", range=m.DatetimeRange(**self.bounds(self.moment))),
            lambda: m.FieldCondition(
                key=whole, values_count=m.ValuesCount(**self.bounds(lambda: self.randint(0, 3)))
            ),
            lambda: self.choice(
                (
                    m.IsEmptyCondition(is_empty=field),
                    m.IsNullCondition(is_null=field),
                    m.FieldCondition(key=whole, is_empty=self.random() < 0.5),
                    m.FieldCondition(key=whole, is_null=self.random() < 0.5),
                )
            ),
            lambda: m.HasIdCondition(has_id=self.sample(self.ids, self.randint(0, 30))),
            lambda: m.HasVectorCondition(has_vector=self.choice(vectors)),
            lambda: m.NestedCondition(
                nested=m.Nested(
                    key=self.choice(("parts", "parts[]", "meta")), filter=self.tree(self.of_part)
                )
            ),
        )

    def tree(self, condition: Callable[[], m.Condition]) -> m.Filter:
        def clause(most: int) -> Any:
            return self.several(condition, most) if self.random() < 0.8 else condition()

        return m.Filter(
            must=self.maybe(lambda: clause(2), 0.4),
            should=self.maybe(lambda: clause(3), 0.5),
            must_not=self.maybe(lambda: clause(2), 0.4),
            min_should=self.maybe(
                lambda: m.MinShould(
                    conditions=self.several(condition, 4, 1), min_count=self.randint(1, 2)
                ),
                0.15,
            ),
        )


class Requests(Values):
    """The arguments of the client's methods, for a collection with that layout."""

    def __init__(self, seed: int, points: int, layout: Layout) -> None:
        super().__init__(seed, points)
        self.layout = layout

    def filter(self) -> m.Filter:
        return self.tree(lambda: self.condition(self.layout.names(), 2))

    def dense(self) -> list[float]:
        return [self.gauss(0, 1) for _ in range(SIZE)]

    def vector(self, name: str) -> Any:
        if name in self.layout.sparse:
            indices = self.some((*range(8), 70_000, 2**32 - 1), 4)
            return m.SparseVector(indices=indices, values=[self.uniform(0.1, 2) for _ in indices])
        return self.several(self.dense, 3, 1) if name in self.layout.multi else self.dense()

    def point(self, point_id: m.ExtendedPointId) -> m.PointStruct:
        vectors = {name: self.vector(name) for name in self.layout.names() if self.random() < 0.9}
        if isinstance(point_id, str) and self.random() < 0.2:
            point_id = point_id.replace("-", "").upper()
        bare = list(vectors) == [""] and self.random() < 0.7
        return m.PointStruct(
            id=point_id,
            vector=vectors[""] if bare else vectors,
            payload=self.maybe(self.payload, 0.95),
        )

    def operation(self, present: list[m.ExtendedPointId]) -> m.UpdateOperation:
        """A write; those that change points name only some that are present."""
        ids = self.some(present, 4)
        some_of_filter = m.Filter(
            must=[self.filter(), m.HasIdCondition(has_id=self.some(present, 9))]
        )
        target = {"points": ids} if self.random() < 0.6 else {"filter": some_of_filter}
        selector = m.PointIdsList(**target) if "points" in target else m.FilterSelector(**target)
        names = self.some(self.layout.names(), 2)
        changes = {"color": self.color(), **self.payload(0.2)}
        key = self.maybe(lambda: self.choice(("meta", "extra.deep", "parts[]", "parts[0]")), 0.4)
        keys = self.some((*SELECTED, "meta.level"))
        return self.any_of(
            self.upsert,
            self.upsert,
            lambda: m.DeleteOperation(delete=selector),
            lambda: m.SetPayloadOperation(
                set_payload=m.SetPayload(payload=changes, key=key, **target)
            ),
            lambda: m.OverwritePayloadOperation(
                overwrite_payload=m.SetPayload(payload=self.payload(), **target)
            ),
            lambda: m.DeletePayloadOperation(delete_payload=m.DeletePayload(keys=keys, **target)),
            lambda: m.ClearPayloadOperation(clear_payload=m.PointIdsList(points=ids[:1])),
            lambda: m.UpdateVectorsOperation(
                update_vectors=m.UpdateVectors(
                    points=[
                        m.PointVectors(id=i, vector={name: self.vector(name) for name in names})
                        for i in ids
                    ],
                    update_filter=self.maybe(self.filter, 0.3),
                )
            ),
            lambda: m.DeleteVectorsOperation(
                delete_vectors=m.DeleteVectors(vector=names, **target)
            ),
        )

    def upsert(self) -> m.UpsertOperation:
        conditions = {
            "update_filter": self.maybe(self.filter, 0.2),
            "update_mode": self.maybe(lambda: self.choice(list(m.UpdateMode)), 0.3),
        }
        ids = self.some(self.ids, 12)
        if self.random() < 0.3:
            vectors = {name: [self.vector(name) for _ in ids] for name in self.layout.names()}
            batch = m.Batch(
                ids=ids,
                vectors=vectors[""] if list(vectors) == [""] else vectors,
                payloads=self.maybe(lambda: [self.payload() for _ in ids], 0.9),
            )
            return m.UpsertOperation(upsert=m.PointsBatch(batch=batch, **conditions))
        if not any(conditions.values()):
            ids.append(ids[0])
        return m.UpsertOperation(upsert=m.PointsList(points=[*map(self.point, ids)], **conditions))

    def contents(self) -> Arguments:
        return {
            "with_payload": self.any_of(
                lambda: True,
                lambda: False,
                lambda: self.some(SELECTED),
                lambda: m.PayloadSelectorInclude(include=self.some(SELECTED)),
                lambda: m.PayloadSelectorExclude(exclude=self.some(SELECTED)),
            ),
            "with_vectors": self.choice((True, False, self.some(self.layout.names()))),
        }

    def order(self) -> m.OrderBy:
        key, start = self.choice((("n", self.small), ("price", self.random), ("at", self.moment)))
        return m.OrderBy(
            key=key, direction=self.choice((None, *m.Direction)), start_from=self.maybe(start)
        )

    def nearest(self, names: list[str] | None = None) -> Arguments:
        using = self.choice(names or self.layout.names())
        least, most = (1.5, 5) if self.layout.is_distance(using) else (-0.5, 1)
        return {
            "query": self.vector(using),
            "using": using or self.choice((None, "")),
            "score_threshold": self.maybe(lambda: self.uniform(least, most), 0.3),
        }

    def prefetch(self, names: list[str] | None = None) -> m.Prefetch:
        inner = self.maybe(lambda: m.Prefetch(**self.nearest(), limit=20), 0.2)
        return m.Prefetch(
            **self.nearest(names),
            prefetch=inner,
            filter=self.maybe(lambda: m.Filter(must=self.filter()), 0.3),
            limit=self.maybe(lambda: self.randint(1, 25), 0.8),
        )

    def fusion(self) -> Arguments:
        count = self.randint(1, 3)
        weights = self.maybe(lambda: [self.choice((0.5, 1, 3)) for _ in range(count)])
        rrf = m.RrfQuery(rrf=m.Rrf(k=self.choice((None, 1, 60)), weights=weights))
        query = self.choice((rrf, *(m.FusionQuery(fusion=fusion) for fusion in m.Fusion)))
        # The in-memory client adds distances as if they were similarities.
        names = [name for name in self.layout.names() if not self.layout.is_distance(name)]
        if not names or query != m.FusionQuery(fusion=m.Fusion.DBSF):
            return {"query": rrf if not names else query, "prefetch": self.prefetches(count, None)}
        return {"query": query, "prefetch": self.prefetches(count, names)}

    def prefetches(self, count: int, names: list[str] | None) -> list[m.Prefetch]:
        return [self.prefetch(names) for _ in range(count)]

    def by_examples(self, having: Callable[[str], list[m.ExtendedPointId]]) -> Arguments:
        """The points nearest to another point, or a recommendation."""
        using = self.choice(list(self.layout.dense))

        def example() -> Any:
            vector = self.dense()
            unit = [value / math.hypot(*vector) for value in vector]
            return self.choice((unit, self.choice(having(using) or [unit])))

        examples = m.RecommendInput(
            positive=self.several(example, 3, 1),
            negative=self.maybe(lambda: self.several(example, 2)),
            strategy=self.choice((None, *m.RecommendStrategy)),
        )
        query = example() if self.random() < 0.3 else m.RecommendQuery(recommend=examples)
        return {"query": query, "using": using}

    def query(self, having: Callable[[str], list[m.ExtendedPointId]]) -> Arguments:
        """`having` returns the points that have a vector of that name."""
        return self.any_of(
            self.nearest,
            self.nearest,
            self.fusion,
            lambda: {**self.nearest(), "prefetch": self.prefetches(self.randint(1, 2), None)},
            lambda: self.by_examples(having),
        )

    def diverse(self) -> Arguments:
        nearest = self.nearest(list(self.layout.dense))
        diversity = self.maybe(self.random)
        if diversity is None and self.layout.dense[nearest["using"] or ""] == m.Distance.MANHATTAN:
            # With the default of 0.5, all candidates beyond the query tie, and rounding decides.
            diversity = 0.4
        mmr = m.Mmr(diversity=diversity, candidates_limit=self.choice((None, 20)))
        return {**nearest, "query": m.NearestQuery(nearest=nearest["query"], mmr=mmr)}
