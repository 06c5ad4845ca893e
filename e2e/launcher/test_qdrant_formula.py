"""Formulas give the scores, and the refusals, of qdrant-client's local mode."""

from __future__ import annotations

import random
from collections.abc import Iterator
from typing import Any

import pytest
from qdrant_client import QdrantClient
from qdrant_client import models as m

from qdrant_face import PROTOCOLS, connect, refused

NAME = "formulas"
Clients = tuple[QdrantClient, QdrantClient]
DISTANCES = {distance.value: distance for distance in m.Distance}
PREFETCHES = [m.Prefetch(query=[0.3, -0.8], using=name, limit=8) for name in DISTANCES]
RARE = {"key": "rare", "range": {"gt": 0}}
ORIGIN = {"lat": 50, "lon": 10}
DEFAULTS = {"rare": 0.25, "$score[1]": 7, "never": "2020-01-05", "nowhere": {"lat": 51, "lon": 9}}


@pytest.fixture(scope="module", params=PROTOCOLS)
def clients(request: pytest.FixtureRequest, qdrant_port: int) -> Iterator[Clients]:
    dice = random.Random(1)
    points = []
    for id in range(30):
        payload = {
            "n": dice.uniform(-5, 5),
            "parts": [{"size": id}, {"size": 1}],
            "day": f"2020-01-{id + 1:02}T12:00:00Z",
            "at": {"lat": dice.uniform(49, 51), "lon": dice.uniform(9, 11)},
            **({} if id % 3 else {"rare": [id + 1]}),
        }
        vector: Any = {name: [dice.gauss(0, 1), dice.gauss(0, 1)] for name in DISTANCES}
        points.append(m.PointStruct(id=id, vector=vector, payload=payload))
    vectors = {name: m.VectorParams(size=2, distance=d) for name, d in DISTANCES.items()}
    with connect(qdrant_port, request.param) as ours:
        both = ours, QdrantClient(":memory:")
        for client in both:
            client.create_collection(NAME, vectors, shard_number=3)
            client.upsert(NAME, points)
        yield both
        ours.delete_collection(NAME)


def query(formula: Any, defaults: Any = None) -> m.FormulaQuery:
    return m.FormulaQuery.model_validate({"formula": formula, "defaults": defaults or {}})


def assert_alike(clients: Clients, asked: Any, **options: Any) -> None:
    options = {"prefetch": PREFETCHES, "limit": 30, **options}
    ours, theirs = (
        {point.id: point.score for point in client.query_points(NAME, asked, **options).points}
        for client in clients
    )
    assert theirs
    assert ours == pytest.approx(theirs, rel=1e-5, abs=1e-5)
    assert list(ours.values()) == sorted(ours.values(), reverse=True)


@pytest.mark.parametrize(
    "formula",
    [
        *(f"$score[{i}]" for i in range(5)),
        {"sum": ["$score", {"mult": [0.5, "n", "rare"]}, {"neg": "parts[0].size"}]},
        {"sum": [RARE, {"has_id": [1, 2, 3]}, {"must_not": [{"is_empty": {"key": "rare"}}]}]},
        {"div": {"left": "n", "right": RARE, "by_zero_default": 9}},
        {"sum": [{"div": {"left": 0, "right": 0}}, {"mult": [0, "missing"]}]},
        {"sum": [{"sqrt": {"abs": "n"}}, {"exp": "n"}, {"ln": "rare"}, {"log10": "rare"}]},
        {"pow": {"base": "n", "exponent": 3}},
        {"acosh": {"max": [1, {"min": ["n", 4]}]}},
        *({"geo_distance": {"origin": ORIGIN, "to": key}} for key in ("at", "nowhere")),
        *(
            {decay: params}
            for decay in ("exp_decay", "gauss_decay", "lin_decay")
            for params in ({"x": "n"}, {"x": "n", "target": "$score", "scale": 3, "midpoint": 0.2})
        ),
        *(
            {
                "exp_decay": {
                    "x": {"datetime_key": key},
                    "target": {"datetime": "2020-01-09"},
                    "scale": 9e5,
                }
            }
            for key in ("day", "never")
        ),
    ],
    ids=str,
)
def test_scores(clients: Clients, formula: Any) -> None:
    assert_alike(clients, query(formula, DEFAULTS))


def test_a_formula_has_pages_thresholds_and_filters_and_may_be_a_prefetch(clients: Clients) -> None:
    assert_alike(clients, query("n"), limit=4, offset=3)
    assert_alike(clients, query(RARE), score_threshold=1)
    assert_alike(clients, query("rare"), query_filter=m.Filter.model_validate({"must": [RARE]}))
    inner = m.Prefetch(query=query("n"), prefetch=PREFETCHES, limit=5)
    assert_alike(clients, query({"neg": "$score"}), prefetch=inner)
    assert_alike(clients, [1.0, 0.5], using="Dot", prefetch=inner)


@pytest.mark.parametrize(
    ("formula", "text"),
    [
        ("rare", "defaults has none"),
        ("day", "another type"),
        ("parts[].size", "several values"),
        ({"div": {"left": 1, "right": 0}}, "non-finite"),
        ({"sqrt": "n"}, "non-finite"),
        ({"exp": 100}, "non-finite"),
        ({"exp_decay": {"x": 1, "midpoint": 1}}, "midpoint"),
        ("$score[x]", "$score[N]"),
    ],
    ids=str,
)
def test_refusals(clients: Clients, formula: Any, text: str) -> None:
    ours, theirs = clients
    with pytest.raises(ValueError, match=r"number|value|midpoint|score"):
        theirs.query_points(NAME, query(formula), prefetch=PREFETCHES)
    with refused(400, text):
        ours.query_points(NAME, query(formula), prefetch=PREFETCHES)


def test_a_formula_needs_a_prefetch_and_has_a_bound(clients: Clients) -> None:
    with refused(400, "at least one prefetch"):
        clients[0].query_points(NAME, query(1))
    with refused(400, "at most 1000 expressions"):
        clients[0].query_points(NAME, query({"sum": 1000 * [1]}), prefetch=PREFETCHES)
