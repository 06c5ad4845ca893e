"""The second oracle of the differential test: Qdrant's real engine, with its indexes and BM25."""

from __future__ import annotations

import contextlib
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from qdrant_client import QdrantClient
from qdrant_client import models as m

from program import SEED
from qdrant_engine import Engine, edge
from qdrant_face import PROTOCOLS, as_json, options
from qdrant_odd import ODD_INDEXES, OddRequests
from qdrant_random import Layout

ALL = 1_000
LAYOUT = Layout(
    {"cos": m.Distance.COSINE, "l2": m.Distance.EUCLID},
    {"idf": m.Modifier.IDF},
    {"multi": m.Distance.DOT},
)
FACETS = ("color", "tags", "n", "ok", "uuid", "as_keyword", "as_integer", "as_bool")
TEXTS = {
    "english": "The runners added 2 skies; they'd erred, dying GENEROUSLY. Naïve e-mail won't do",
    "de": "Das aktuelle Immunsystem der Häuser, dass für Israel zuerst Straßen bauen",
    "french": "L'été, ambiguë, les ambiguïtés naïves sont cette continuation de Noël",
    "russian": "Человек берётся за объём и защищённые счётчики",
    "spanish": "Los sentidos han sido corriendo rápidamente",
    "finnish": "Tällä tšetšeeni puhuu taloissa ja kirjoissa",
    "romanian": "Specificației distribuţia instrucțiunilor",
    "none": "ΟΔΟΣ İstanbul 数据库 the ½ x² हिन्दी 😀 running",
}


@pytest.fixture(scope="module", params=PROTOCOLS)
def client(request: pytest.FixtureRequest, qdrant_port: int) -> Iterator[QdrantClient]:
    made = QdrantClient(**options(qdrant_port, request.param), cloud_inference=True)
    with contextlib.closing(made):
        yield made


@pytest.fixture
def name(client: QdrantClient) -> Iterator[str]:
    made = str(uuid.uuid4())
    client.create_collection(made, **LAYOUT.definition(), shard_number=2)
    yield made
    client.delete_collection(made)


def one_round(
    client: QdrantClient, name: str, engine: Engine, make: OddRequests, indexed: bool
) -> Iterator[tuple[Any, Any, Any]]:
    """One round of requests, each with Vecraft's answer and the engine's."""
    for only in (m.Filter(must=make.odd_condition()), m.Filter(must=make.match()), make.filter()):
        found, _ = client.scroll(name, only, limit=ALL, with_payload=False)
        yield only, [point.id for point in found], engine.ids(only)

    some, using = make.maybe(make.filter), make.choice(LAYOUT.names())
    vector = make.dense() if using == "multi" and make.random() < 0.5 else make.vector(using)
    hits = client.query_points(name, vector, using, query_filter=some, limit=ALL).points
    scores = pytest.approx(engine.scores(some, vector, using), rel=1e-4, abs=1e-5)
    yield (some, using), {hit.id: hit.score for hit in hits}, scores

    if indexed:
        order, key = make.order(), make.choice(FACETS)
        found, _ = client.scroll(name, some, limit=ALL, order_by=order)
        yield (some, order), {(p.id, p.order_value) for p in found}, engine.ordered(some, order)
        counts = client.facet(name, key, some, limit=ALL, exact=True).hits
        yield (some, key), {hit.value: hit.count for hit in counts}, engine.facet(some, key)


@pytest.mark.parametrize("indexed", [False, True])
@pytest.mark.parametrize("rounds", [15, pytest.param(200, marks=pytest.mark.last_tier)])
def test_random_requests_agree(
    client: QdrantClient, name: str, tmp_path: Path, indexed: bool, rounds: int
) -> None:
    print(f"VECRAFT_SEED={SEED}")
    make = OddRequests(SEED * 1_000 + rounds + indexed, 60, LAYOUT)
    indexes = ODD_INDEXES if indexed else {}
    points = [make.point(point_id) for point_id in make.ids]
    for field, kind in indexes.items():
        client.create_payload_index(name, field, m.PayloadSchemaType(kind))
    client.upsert(name, points)
    # The engine's geo index loses points of wide boxes across the antimeridian.
    same: dict[str, Any] = {field: kind for field, kind in indexes.items() if kind != "geo"}
    if indexed:
        # Vecraft finds phrases with every text index.
        same["title"] = edge.TextIndexParams(phrase_matching=True)
    with contextlib.closing(Engine(tmp_path, LAYOUT, same)) as engine:
        engine.upsert(points)
        answers = [a for _ in range(rounds) for a in one_round(client, name, engine, make, indexed)]
    wrong = [
        f"{as_json(asked)}\n  {got}\n  {wanted}" for asked, got, wanted in answers if got != wanted
    ]
    assert not wrong, "\n".join(sorted(wrong, key=len))
    assert sum(bool(got) for _, got, _ in answers) > len(answers) / 3


def bm25_cases() -> Iterator[tuple[str, dict[str, Any], dict[str, Any]]]:
    """Texts, each with options for Vecraft and the same for the engine."""
    bare = {"stopwords": edge.StopwordsSet(), "stemmer": edge.DisabledStemmer()}
    for language, text in TEXTS.items():
        given: dict[str, Any] = {"language": language}
        same = bare if language == "none" else given
        yield text, given, same
        for more in ({"ascii_folding": True}, {"lowercase": False, "k": 2, "b": 0.3, "avg_len": 5}):
            yield f"{text} {text[:20]}", given | more, same | more
        for tokenizer in ("whitespace", "prefix"):
            lengths = {"min_token_len": 2, "max_token_len": 6}
            kind = {"tokenizer": getattr(edge.TokenizerType, tokenizer.title())}
            yield text, given | lengths | {"tokenizer": tokenizer}, same | lengths | kind
    yield "the of and", {}, {}
    stemmer = {"type": "snowball", "language": "german"}
    yield (
        TEXTS["de"] + " the",
        {"stopwords": {"languages": ["english"], "custom": ["DAS"]}, "stemmer": stemmer},
        {
            "stopwords": edge.StopwordsSet({edge.Language.English}, {"DAS"}),
            "stemmer": edge.SnowballParams(edge.SnowballLanguage.German),
        },
    )


def test_documents_become_the_vectors_of_qdrants_bm25(client: QdrantClient, name: str) -> None:
    cases = [*bm25_cases()]
    documents = [m.Document(text=t, model="Qdrant/bm25", options=given) for t, given, _ in cases]
    client.upsert(name, [m.PointStruct(id=i, vector={"idf": d}) for i, d in enumerate(documents)])
    stored, _ = client.scroll(name, limit=ALL, with_vectors=True)
    for point, document, (text, _, same) in zip(stored, documents, cases, strict=True):
        model = edge.Bm25(edge.Bm25Config(**same))
        vectors: Any = point.vector
        wanted = model.embed_document(text)
        assert vectors["idf"].indices == wanted.indices, document
        assert vectors["idf"].values == pytest.approx(wanted.values, rel=1e-6), document

        query = model.embed_query(text)
        by_vector = m.SparseVector(indices=query.indices, values=query.values)
        found = [client.query_points(name, q, "idf").points for q in (document, by_vector)]
        assert found[0] == found[1], document


@pytest.mark.parametrize("stemmed", [False, True])
def test_a_text_index_leaves_out_the_stop_words_of_languages(
    client: QdrantClient, name: str, tmp_path: Path, stemmed: bool
) -> None:
    given = m.TextIndexParams(
        type=m.TextIndexType.TEXT,
        stopwords=m.StopwordsSet(languages=[m.Language.ENGLISH, m.Language.GERMAN], custom=["Ox"]),
        stemmer={"type": "snowball", "language": "english"} if stemmed else None,
    )
    same = edge.TextIndexParams(
        stopwords=edge.StopwordsSet({edge.Language.English, edge.Language.German}, {"Ox"}),
        stemmer=edge.SnowballParams(edge.SnowballLanguage.English) if stemmed else None,
    )
    texts = ("the quick fox", "quick dogs", "just an ox", "der Hund und die Katze")
    points = [m.PointStruct(id=i, vector={}, payload={"t": text}) for i, text in enumerate(texts)]
    client.create_payload_index(name, "t", given)
    client.upsert(name, points)
    with contextlib.closing(Engine(tmp_path, LAYOUT, {"t": same})) as engine:
        engine.upsert(points)
        for words in ("The quick", "just quick ox", "the", "dass Hund", "dog", "ox fox"):
            for match in (m.MatchText(text=words), m.MatchTextAny(text_any=words)):
                only = m.Filter(must=m.FieldCondition(key="t", match=match))
                assert [p.id for p in client.scroll(name, only)[0]] == engine.ids(only), match
