"""The same random requests get the same answers from Qdrant's in-memory model and from Vecraft.

The intended differences are the tests at the end; the random requests avoid them.
The model has no indexes, so test_qdrant_engine.py compares with Qdrant's real engine too.
"""

from __future__ import annotations

import contextlib
import copy
import uuid
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import pytest
from qdrant_client import QdrantClient
from qdrant_client import models as m

from program import SEED
from qdrant_face import PROTOCOLS, as_json, assert_content, assert_points, connect, refused
from qdrant_random import INDEXES, OF_ANOTHER_TYPE, Arguments, Layout, Requests

ALL = 1_000
LAYOUTS = {
    "named": Layout(
        dense={distance.value: distance for distance in m.Distance},
        sparse={"sparse": None, "idf": m.Modifier.IDF},
        multi={"multi": m.Distance.COSINE},
    ),
    "hybrid": Layout({"": m.Distance.COSINE}, {"bm25": m.Modifier.IDF}, {}),
    **{distance.value: Layout({"": distance}, {}, {}) for distance in m.Distance},
}


def assert_scores(actual: Sequence[float], expected: Sequence[float]) -> None:
    assert actual == pytest.approx(expected, rel=1e-4, abs=1e-5)


def assert_hits(actual: Sequence[Any], ranking: Sequence[Any], window: slice) -> None:
    """The hits are that part of the whole ranking; those of equal score may change places."""
    by_id = {hit.id: hit for hit in ranking}
    ids = [hit.id for hit in actual]
    assert len(set(ids)) == len(ids) and set(ids) <= by_id.keys(), ids
    assert_scores([hit.score for hit in actual], [hit.score for hit in ranking[window]])
    assert_scores([hit.score for hit in actual], [by_id[hit.id].score for hit in actual])
    for hit in actual:
        assert_content(hit, by_id[hit.id])


def call_of(operation: m.UpdateOperation) -> tuple[str, Arguments]:
    """The method of the client that does the same as an operation of a batch."""
    ((kind, step),) = operation
    if kind == "upsert":
        points = step.batch if isinstance(step, m.PointsBatch) else step.points
        conditions = {"update_filter": step.update_filter, "update_mode": step.update_mode}
        return kind, {"points": points, **conditions}
    if kind == "update_vectors":
        return kind, {"points": step.points, "update_filter": step.update_filter}
    if kind in ("delete", "clear_payload"):
        return kind, {"points_selector": step}
    target = {"points": step.points or step.filter}
    if kind == "delete_vectors":
        return kind, {"vectors": step.vector, **target}
    if kind == "delete_payload":
        return kind, {"keys": step.keys, **target}
    return kind, {"payload": step.payload, **target, **({"key": step.key} if step.key else {})}


class IndexedRequests(Requests):
    """An index hides values of another type from `except`, so their points are left out of it."""

    def condition(self, vectors: list[str], depth: int) -> m.Condition:
        made = super().condition(vectors, depth)
        if isinstance(made, m.FieldCondition) and isinstance(made.match, m.MatchExcept):
            field = made.key.removesuffix("[]")
            if field in OF_ANOTHER_TYPE:
                other = m.MatchValue(value=OF_ANOTHER_TYPE[field])
                return m.Filter(must=made, must_not=m.FieldCondition(key=field, match=other))
        return made


class Run:
    """One collection in the model, and one in Vecraft for each protocol."""

    def __init__(self, clients: dict[str, QdrantClient], make: Requests, indexed: bool) -> None:
        self.make = make
        self.model = QdrantClient(":memory:")
        self.targets = {f"{name}-{uuid.uuid4()}": client for name, client in clients.items()}
        self.differences: list[str] = []
        self.answered: Counter[str] = Counter()
        self.model.create_collection("model", **make.layout.definition())
        for name, client in self.targets.items():
            client.create_collection(
                name, **make.layout.definition(), shard_number=3 if indexed else 1
            )
            for field, kind in INDEXES.items() if indexed else ():
                client.create_payload_index(name, field, m.PayloadSchemaType(kind))
        self.send("upsert", {"points": [make.point(point_id) for point_id in make.ids]})

    def close(self) -> None:
        for name, client in self.targets.items():
            client.delete_collection(name)

    def expect(self, method: str, **arguments: Any) -> Any:
        return getattr(self.model, method)("model", **copy.deepcopy(arguments))

    def compare(self, method: str, arguments: Arguments, check: Callable[[Any], object]) -> None:
        """Notes where an answer fails the check, so that one run shows all differences."""
        for name, client in self.targets.items():
            try:
                check(getattr(client, method)(name, **copy.deepcopy(arguments)))
            except Exception as error:
                given = {key: value for key, value in arguments.items() if value is not None}
                self.differences.append(f"{name[:4]} {method} {as_json(given)}\n  {error}")

    def send(self, method: str, arguments: Arguments) -> None:
        """After a write that differs, no later answer could be compared."""
        self.expect(method, **arguments)
        whole = {"limit": ALL, "with_vectors": True}
        points, _ = self.expect("scroll", **whole)
        before = len(self.differences)
        wait = self.make.random() < 0.7
        self.compare(method, {**arguments, "wait": wait}, lambda _: None)
        self.compare("scroll", whole, lambda page: assert_points(page[0], points))
        assert len(self.differences) == before, "\n".join(
            [*self.differences, f"after {method} {arguments}"]
        )

    def having(self, vector: str | None = None) -> list[m.ExtendedPointId]:
        has = None if vector is None else m.Filter(must=m.HasVectorCondition(has_vector=vector))
        points, _ = self.expect("scroll", scroll_filter=has, limit=ALL, with_payload=False)
        return [point.id for point in points]

    def write(self) -> None:
        present = self.having()
        if self.make.random() < 0.8:
            self.send(*call_of(self.make.operation(present)))
            return
        steps = self.make.several(lambda: self.make.operation(present), 4, 2)
        # A later step could name a point that is deleted.
        steps.sort(key=lambda step: isinstance(step, m.DeleteOperation))
        self.send("batch_update_points", {"update_operations": steps})

    def retrieve(self) -> int:
        arguments = {"ids": self.make.some(self.make.ids, 8), **self.make.contents()}
        points = self.expect("retrieve", **arguments)
        self.compare("retrieve", arguments, lambda actual: assert_points(actual, points))
        return len(points)

    def count(self) -> int:
        arguments = {"count_filter": self.make.filter()}
        expected = self.expect("count", **arguments)

        def check(actual: m.CountResult) -> None:
            assert actual == expected

        self.compare("count", arguments, check)
        return int(expected.count)

    def scroll(self) -> int:
        make = self.make
        arguments = {
            "scroll_filter": make.maybe(make.filter, 0.9),
            "limit": make.randint(1, 30),
            "offset": make.maybe(lambda: make.choice((1_000, *make.ids))),
            **make.contents(),
        }
        points, following = self.expect("scroll", **arguments)

        def check(page: Any) -> None:
            assert_points(page[0], points)
            assert page[1] == following

        self.compare("scroll", arguments, check)
        return len(points)

    def ordered(self) -> int:
        make = self.make
        arguments = {"scroll_filter": make.maybe(make.filter), "order_by": make.order()}
        whole, _ = self.expect("scroll", **arguments, limit=ALL)
        limit = make.randint(1, 30)

        def check(page: Any) -> None:
            entries = [(point.id, point.order_value) for point in page[0]]
            assert [value for _, value in entries] == [p.order_value for p in whole[:limit]]
            assert len(set(entries)) == len(entries)
            assert set(entries) <= {(point.id, point.order_value) for point in whole}
            assert page[1] is None

        self.compare("scroll", {**arguments, "limit": limit}, check)
        return len(whole)

    def facet(self) -> int:
        arguments = {
            "key": self.make.choice(("color", "ok", "meta.level", "parts[].name")),
            "facet_filter": self.make.maybe(self.make.filter),
            "limit": self.make.randint(1, 12),
            "exact": True,
        }
        expected = self.expect("facet", **arguments)

        def check(actual: m.FacetResponse) -> None:
            assert actual == expected

        self.compare("facet", arguments, check)
        return len(expected.hits)

    def _page(self) -> tuple[Arguments, slice]:
        limit, offset = self.make.randint(1, 15), self.make.choice((0, 0, 3))
        arguments = {"query_filter": self.make.maybe(self.make.filter), **self.make.contents()}
        return {**arguments, "limit": limit, "offset": offset}, slice(offset, offset + limit)

    def query(self) -> int:
        page, window = self._page()
        arguments = {**self.make.query(self.having), **page}
        ranking = self.expect("query_points", **{**arguments, "limit": ALL, "offset": 0}).points
        self.compare(
            "query_points", arguments, lambda got: assert_hits(got.points, ranking, window)
        )
        return len(ranking[window])

    def listed_or_diverse(self) -> int:
        arguments = {**self.make.choice(({}, self.make.diverse())), **self._page()[0]}
        hits = self.expect("query_points", **arguments).points

        def check(actual: m.QueryResponse) -> None:
            assert_points(actual.points, hits)
            assert_scores([hit.score for hit in actual.points], [hit.score for hit in hits])

        self.compare("query_points", arguments, check)
        return len(hits)

    def batch(self) -> int:
        make = self.make
        requests = [
            m.QueryRequest(**make.query(self.having), filter=make.maybe(make.filter), limit=ALL)
            for _ in range(make.randint(1, 3))
        ]
        rankings = self.expect("query_batch_points", requests=requests)
        for request in requests:
            request.limit = None

        def check(responses: list[m.QueryResponse]) -> None:
            for actual, ranking in zip(responses, rankings, strict=True):
                assert_hits(actual.points, ranking.points, slice(10))

        self.compare("query_batch_points", {"requests": requests}, check)
        return sum(len(ranking.points) for ranking in rankings)

    def groups(self) -> int:
        make = self.make
        arguments = {
            **make.nearest(),
            **make.contents(),
            "query_filter": make.maybe(make.filter),
            "group_by": make.choice(("color", "meta.level", "parts[].name")),
            "group_size": make.randint(1, 4),
        }
        whole = self.expect("query_points_groups", **arguments, limit=ALL).groups
        by_id = {group.id: group for group in whole}
        limit = make.randint(1, 6)

        def check(actual: m.GroupsResult) -> None:
            best = [group.hits[0].score for group in actual.groups]
            assert_scores(best, [group.hits[0].score for group in whole[:limit]])
            assert len({group.id for group in actual.groups}) == len(best)
            for group in actual.groups:
                assert_hits(group.hits, by_id[group.id].hits, slice(None))

        self.compare("query_points_groups", {**arguments, "limit": limit}, check)
        return len(whole)

    def round(self) -> None:
        """Two writes and some reads of each kind."""
        self.write()
        self.write()
        once = (self.retrieve, self.ordered, self.facet, self.listed_or_diverse, self.batch)
        for read in (*once, self.groups, self.scroll, *[self.count, self.query] * 3):
            self.answered[read.__name__] += read() > 0


@pytest.fixture(scope="module")
def clients(qdrant_port: int) -> Iterator[dict[str, QdrantClient]]:
    with contextlib.ExitStack() as stack:
        yield {name: stack.enter_context(connect(qdrant_port, name)) for name in PROTOCOLS}


def compare(
    clients: dict[str, QdrantClient], layout: str, indexed: bool, points: int, rounds: int
) -> None:
    print(f"VECRAFT_SEED={SEED}")
    seed = SEED * 100 + 2 * list(LAYOUTS).index(layout) + indexed
    make = (IndexedRequests if indexed else Requests)(seed, points, LAYOUTS[layout])
    with contextlib.closing(Run(clients, make, indexed)) as run:
        for _ in range(rounds):
            run.round()
    assert not run.differences, "\n".join(sorted(run.differences, key=len))
    assert min(run.answered.values()) >= rounds // 4, f"too many empty answers: {run.answered}"


@pytest.mark.parametrize(("layout", "indexed"), [("named", True), ("hybrid", False)])
def test_random_requests_agree(
    clients: dict[str, QdrantClient], layout: str, indexed: bool
) -> None:
    compare(clients, layout, indexed, points=40, rounds=6)


@pytest.mark.last_tier
@pytest.mark.parametrize("indexed", [False, True])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_many_random_requests_agree(
    clients: dict[str, QdrantClient], layout: str, indexed: bool
) -> None:
    compare(clients, layout, indexed, points=100, rounds=40)


Both = Callable[[Callable[[QdrantClient], Any]], tuple[Any, Any]]


@pytest.fixture(scope="module", params=PROTOCOLS)
def both(request: pytest.FixtureRequest, clients: dict[str, QdrantClient]) -> Iterator[Both]:
    """Asks the model and Vecraft, in that order, about the same three points."""
    pair = (QdrantClient(":memory:"), clients[request.param])
    points = [
        m.PointStruct(id=1, vector={"cos": [1, 0], "l2": [0, 0]}, payload={"n": 1.0}),
        m.PointStruct(
            id=2, vector={"cos": [0, 1], "l2": [1, 0]}, payload={"n": 1, "t": ["quick", "fox"]}
        ),
        m.PointStruct(
            id=3,
            vector={"cos": [1, 1], "l2": [5, 0]},
            payload={"a": [[1], [2]], "at": {"lon": 5, "lat": 5}},
        ),
    ]
    vectors = {
        "cos": m.VectorParams(size=2, distance=m.Distance.COSINE),
        "l2": m.VectorParams(size=2, distance=m.Distance.EUCLID),
    }
    for client in pair:
        client.create_collection("differences", vectors)
        client.upsert("differences", points)
    yield lambda ask: (ask(pair[0]), ask(pair[1]))
    pair[1].delete_collection("differences")


def matching(**condition: Any) -> Callable[[QdrantClient], list[Any]]:
    only = m.Filter(must=m.FieldCondition(**condition))
    return lambda client: [point.id for point in client.scroll("differences", only)[0]]


def found(**query: Any) -> Callable[[QdrantClient], list[Any]]:
    return lambda client: [hit.id for hit in client.query_points("differences", **query).points]


def test_differs_in_that_numbers_match_by_value(both: Both) -> None:
    assert both(matching(key="n", match=m.MatchValue(value=1))) == ([2], [1, 2])


def test_the_values_of_each_element_are_counted_apart(both: Both) -> None:
    assert both(matching(key="a[]", values_count=m.ValuesCount(gte=2))) == ([], [])


@pytest.mark.filterwarnings("ignore:Payload indexes have no effect")
def test_differs_in_that_a_text_index_joins_the_words_of_an_array(both: Both) -> None:
    """The model has no indexes."""
    words = matching(key="t", match=m.MatchText(text="quick fox"))
    assert both(words) == ([], [])
    both(lambda client: client.create_payload_index("differences", "t", "text"))
    assert both(words) == ([], [2])


@pytest.mark.filterwarnings("ignore:Payload indexes have no effect")
def test_differs_in_that_an_index_hides_other_types_from_except(both: Both) -> None:
    """The model has no indexes; Qdrant's engine answers as Vecraft does."""
    others = matching(key="n", match=m.MatchExcept(**{"except": ["one"]}))
    assert both(others) == ([1, 2], [1, 2])
    both(lambda client: client.create_payload_index("differences", "n", "keyword"))
    assert both(others) == ([1, 2], [])
    both(lambda client: client.delete_payload_index("differences", "n"))


def test_differs_in_that_dbsf_prefers_the_smaller_distance(both: Both) -> None:
    prefetch = m.Prefetch(query=[0, 0], using="l2")
    fused = found(query=m.FusionQuery(fusion=m.Fusion.DBSF), prefetch=prefetch)
    assert both(fused) == ([3, 2, 1], [1, 2, 3])


def test_differs_in_that_the_filters_of_a_query_and_its_prefetch_both_hold(both: Both) -> None:
    """Qdrant joins their lists of `should` into one."""
    outer, inner = (m.Filter(should=m.HasIdCondition(has_id=ids)) for ids in ([1, 2], [2, 3]))
    prefetch = m.Prefetch(query=[0, 0], using="l2", filter=inner)
    fused = found(query=m.FusionQuery(fusion=m.Fusion.RRF), prefetch=prefetch, query_filter=outer)
    assert both(fused) == ([1, 2, 3], [2])


def test_a_border_lies_outside_its_box(both: Both) -> None:
    corners = {"top_left": {"lon": 5, "lat": 9}, "bottom_right": {"lon": 9, "lat": 0}}
    assert both(matching(key="at", geo_bounding_box=corners)) == ([], [])


def test_differs_in_that_any_text_is_an_id(both: Both) -> None:
    def write_and_read(client: QdrantClient) -> Any:
        try:
            client.upsert("differences", [m.PointStruct(id="doc/7", vector={})])
        except ValueError:
            return "refused"
        with refused(400, "is not a valid point ID"):
            client.upsert("differences", [m.PointStruct(id="7", vector={})])
        stored = [point.id for point in client.retrieve("differences", ["doc/7"])]
        client.delete("differences", ["doc/7"])
        return stored

    assert both(write_and_read) == ("refused", ["doc/7"])
