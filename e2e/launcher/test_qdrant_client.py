"""The usual work of qdrant-client and langchain-qdrant, both unmodified, over REST and gRPC."""

from __future__ import annotations

import asyncio
import contextlib
import uuid
import zlib
from collections.abc import Iterator
from importlib.metadata import version
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_qdrant import QdrantVectorStore, RetrievalMode, SparseEmbeddings, SparseVector
from qdrant_client import AsyncQdrantClient, QdrantClient
from qdrant_client import models as m
from qdrant_client.common.version_check import is_compatible

from program import SEED, Server
from qdrant_face import PROTOCOLS, assert_points, connect, options, refused
from qdrant_random import Layout, Requests

PLANE = m.VectorParams(size=2, distance=m.Distance.DOT)


@pytest.fixture(scope="module", params=PROTOCOLS)
def protocol(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module")
def client(qdrant_port: int, protocol: str) -> Iterator[QdrantClient]:
    with connect(qdrant_port, protocol) as made:
        yield made


@pytest.fixture
def name(client: QdrantClient) -> Iterator[str]:
    """The name of a collection that does not exist yet, in the form that Dify uses."""
    made = f"Vector_index_{uuid.uuid4()}_Node"
    yield made
    client.delete_collection(made)


def line(count: int) -> list[m.PointStruct]:
    return [m.PointStruct(id=i, vector=[i, 1], payload={"odd": i % 2}) for i in range(count)]


def ids(points: Any) -> list[Any]:
    return [point.id for point in points]


def test_the_version_suits_the_client(client: QdrantClient) -> None:
    assert client.info().title == "Vecraft"
    assert is_compatible(version("qdrant-client"), client.info().version)


def test_a_collection_from_creation_to_deletion(client: QdrantClient, name: str) -> None:
    assert not client.collection_exists(name)
    with refused(404, f"Not found: Collection `{name}` doesn't exist!"):
        client.get_collection(name)
    assert client.create_collection(name, PLANE)
    with refused(409, f"Wrong input: Collection `{name}` already exists!"):
        client.create_collection(name, PLANE)
    assert name in [collection.name for collection in client.get_collections().collections]

    assert client.upsert(name, line(5)).status == m.UpdateStatus.COMPLETED
    assert client.upsert(name, line(6), wait=False).status == m.UpdateStatus.ACKNOWLEDGED
    assert client.count(name).count == 6
    info = client.get_collection(name)
    assert (info.points_count, info.config.params.vectors) == (6, PLANE)
    assert info.optimizer_status == m.OptimizersStatusOneOf.OK

    with refused(400, "Not existing vector name error: other"):
        client.query_points(name, [1, 0], using="other")
    with refused(400, "expected dim: 2, got 3"):
        client.upsert(name, [m.PointStruct(id=1, vector=[1, 2, 3])])
    with refused(404, "No point with id 99 found"):
        client.set_payload(name, {"seen": True}, [1, 99])
    assert client.retrieve(name, [1])[0].payload == {"odd": 1, "seen": True}
    assert client.delete(name, [99]).status == m.UpdateStatus.COMPLETED
    assert ids(client.query_points(name, limit=999_999_999).points) == list(range(6))
    assert ids(
        client.query_points(name, [1, 0], limit=2, consistency=m.ReadConsistencyType.ALL).points
    ) == [5, 4]
    client.delete(name, m.Filter(must=[]), ordering=m.WriteOrdering.STRONG)
    assert client.count(name).count == 0

    assert client.delete_collection(name)
    assert not client.delete_collection(name)


def test_settings_come_back_as_they_were_sent(client: QdrantClient, name: str) -> None:
    scalar = m.ScalarQuantizationConfig(type=m.ScalarType.INT8, quantile=0.5, always_ram=True)
    binary = m.BinaryQuantizationConfig(
        encoding=m.BinaryQuantizationEncoding.ONE_AND_HALF_BITS,
        query_encoding=m.BinaryQuantizationQueryEncoding.SCALAR4BITS,
    )
    vectors = {
        "size": m.VectorParams(
            size=16,
            distance=m.Distance.COSINE,
            on_disk=True,
            datatype=m.Datatype.FLOAT16,
            hnsw_config=m.HnswConfigDiff(m=24),
            quantization_config=m.BinaryQuantization(binary=binary),
        ),
        "tokens": m.VectorParams(
            size=4,
            distance=m.Distance.DOT,
            multivector_config=m.MultiVectorConfig(comparator=m.MultiVectorComparator.MAX_SIM),
        ),
    }
    sparse = {
        "bm25": m.SparseVectorParams(
            modifier=m.Modifier.IDF, index=m.SparseIndexParams(on_disk=False)
        )
    }
    client.create_collection(
        name,
        vectors,
        sparse,
        shard_number=2,
        hnsw_config=m.HnswConfigDiff(m=0, payload_m=16, ef_construct=120),
        quantization_config=m.ScalarQuantization(scalar=scalar),
        metadata={"team": {"names": ["a", None], "size": 2}},
    )
    client.update_collection(name, optimizers_config=m.OptimizersConfigDiff(indexing_threshold=7))
    config = client.get_collection(name).config
    assert (config.params.vectors, config.params.sparse_vectors) == (vectors, sparse)
    assert config.params.shard_number == 2
    assert (config.hnsw_config.m, config.hnsw_config.ef_construct) == (0, 120)
    assert config.quantization_config == m.ScalarQuantization(scalar=scalar)
    assert config.optimizer_config.indexing_threshold == 7
    assert config.metadata == {"team": {"names": ["a", None], "size": 2}}


def test_payload_indexes(client: QdrantClient, name: str) -> None:
    client.create_collection(name, PLANE)
    client.upsert(name, [m.PointStruct(id=1, vector=[1, 1], payload={"body": "Vector databases"})])
    tenant = m.KeywordIndexParams(type=m.KeywordIndexType.KEYWORD, is_tenant=True)
    text = m.TextIndexParams(
        type=m.TextIndexType.TEXT, tokenizer=m.TokenizerType.PREFIX, min_token_len=2, lowercase=True
    )
    for field, schema in {"meta.user": tenant, "body": text, "n": "integer"}.items():
        client.create_payload_index(name, field, schema)
    indexes = client.get_collection(name).payload_schema
    assert {field: (index.data_type, index.params) for field, index in indexes.items()} == {
        "meta.user": ("keyword", tenant),
        "body": ("text", text),
        "n": ("integer", None),
    }
    begun = m.Filter(must=m.FieldCondition(key="body", match=m.MatchText(text="datab")))
    assert client.count(name, begun).count == 1
    client.delete_payload_index(name, "body")
    assert client.get_collection(name).payload_schema.keys() == {"meta.user", "n"}
    assert client.count(name, begun).count == 0


def test_a_vector_name_is_added_and_deleted(client: QdrantClient, name: str) -> None:
    client.create_collection(name, {"a": PLANE})
    dense = m.DenseVectorConfig(size=3, distance=m.Distance.EUCLID)
    client.create_vector_name(name, "b", m.DenseVectorNameConfig(dense=dense))
    client.upsert(name, [m.PointStruct(id=1, vector={"a": [1, 2], "b": [0, 3, 4]})])
    assert client.query_points(name, [0, 0, 0], using="b").points[0].score == pytest.approx(5)
    client.delete_vector_name(name, "b")
    assert client.retrieve(name, [1], with_vectors=True)[0].vector == {"a": [1, 2]}


def test_aliases(client: QdrantClient, name: str) -> None:
    client.create_collection(name, PLANE)
    old, new = f"{name}_old", f"{name}_new"
    created = m.CreateAlias(collection_name=name, alias_name=old)
    client.update_collection_aliases([m.CreateAliasOperation(create_alias=created)])
    client.upsert(old, line(3))
    renamed = m.RenameAlias(old_alias_name=old, new_alias_name=new)
    client.update_collection_aliases([m.RenameAliasOperation(rename_alias=renamed)])
    alias = m.AliasDescription(alias_name=new, collection_name=name)
    assert client.get_collection_aliases(name).aliases == [alias]
    assert alias in client.get_aliases().aliases
    assert client.count(new).count == 3
    deleted = m.DeleteAlias(alias_name=new)
    client.update_collection_aliases([m.DeleteAliasOperation(delete_alias=deleted)])
    assert client.get_collection_aliases(name).aliases == []


def test_lookups_in_a_collection(client: QdrantClient, name: str) -> None:
    client.create_collection(name, PLANE)
    client.upsert(name, line(6))
    groups = client.query_points_groups(
        name, "odd", query=[1, 0], group_size=2, with_lookup=name
    ).groups
    assert [(g.id, ids(g.hits), g.lookup.payload) for g in groups] == [
        (1, [5, 3], {"odd": 1}),
        (0, [4, 2], {"odd": 0}),
    ]
    like = client.query_points(name, 5, lookup_from=m.LookupLocation(collection=name), limit=2)
    assert ids(like.points) == [4, 3]


def test_a_client_reads_its_own_writes_without_waiting(client: QdrantClient, name: str) -> None:
    client.create_collection(name, PLANE, shard_number=2)
    client.upload_collection(name, np.zeros((200, 2)), ids=range(1_000, 1_200))
    assert client.count(name).count == 200
    for point in line(9)[1:]:
        client.upsert(name, [point], wait=False)
        assert ids(
            client.query_points(
                name, [1, 0], limit=1, search_params=m.SearchParams(exact=True)
            ).points
        ) == [point.id]
        client.set_payload(name, {"seen": point.id}, [point.id], wait=False)
        assert client.retrieve(name, [point.id])[0].payload["seen"] == point.id
        client.delete(name, [point.id], wait=False)
        assert client.count(name).count == 200


def test_what_is_not_supported_is_refused_by_name(client: QdrantClient, name: str) -> None:
    client.create_collection(name, PLANE)
    pair = m.ContextPair(positive=[1, 0], negative=[0, 1])
    queries = {
        "discover": m.DiscoverQuery(discover=m.DiscoverInput(target=[1, 1], context=pair)),
        "context": m.ContextQuery(context=pair),
    }
    for kind, query in queries.items():
        with refused(400, kind):
            client.query_points(name, query, prefetch=m.Prefetch(query=[1, 0]))
    with refused(400, "shard_key"):
        client.upsert(name, line(1), shard_key_selector="a")
    with refused(400, "slice"):
        client.count(name, m.Filter(must=m.SliceCondition(slice=m.Slice(total=2, index=0))))


def test_the_asynchronous_client(qdrant_port: int, protocol: str, name: str) -> None:
    async def work() -> list[Any]:
        client = AsyncQdrantClient(**options(qdrant_port, protocol))
        await client.create_collection(name, PLANE)
        await asyncio.gather(*(client.upsert(name, [point]) for point in line(8)))
        hits = await client.query_points(name, [1, 0], limit=3)
        await client.close()
        return ids(hits.points)

    assert asyncio.run(work()) == [7, 6, 5]


def test_the_native_api_has_the_same_records(
    client: QdrantClient, shared_server: Server, name: str
) -> None:
    path = f"/v1/collections/{name}"
    shared_server.call("PUT", path, {"dimension": 2, "metric": "dot"})
    native = {"id": "doc/1", "vector": [3, 0], "metadata": {"from": "native"}}
    shared_server.call("POST", f"{path}/vectors", {"vectors": [native], "ack": "applied"})
    client.upsert(name, [m.PointStruct(id=7, vector=[2, 0], payload={"from": "qdrant"})])
    hits = client.query_points(name, [1, 0]).points
    assert [(hit.id, hit.payload["from"]) for hit in hits] == [("doc/1", "native"), (7, "qdrant")]
    assert shared_server.call("GET", f"{path}/vectors/7")["metadata"] == {"from": "qdrant"}


@pytest.mark.parametrize("source", ["memory", "folder"])
def test_migrate(client: QdrantClient, name: str, source: str, tmp_path: Path) -> None:
    layout = (
        Layout({"": m.Distance.DOT}, {}, {})
        if source == "memory"
        else Layout({"a": m.Distance.EUCLID}, {"s": m.Modifier.IDF}, {"m": m.Distance.DOT})
    )
    make = Requests(SEED, 30, layout)
    opened = {"location": ":memory:"} if source == "memory" else {"path": str(tmp_path)}
    with contextlib.closing(QdrantClient(**opened)) as old:
        old.create_collection(name, **layout.definition(), metadata={"owner": "search"})
        old.upsert(name, [make.point(point_id) for point_id in make.ids])
        old.migrate(client, batch_size=16)
        old.migrate(client, recreate_on_collision=True)
        for part in (
            lambda c: c.params.vectors,
            lambda c: c.params.sparse_vectors,
            lambda c: c.metadata,
        ):
            assert part(client.get_collection(name).config) == part(old.get_collection(name).config)
        moved, kept = (c.scroll(name, limit=1_000, with_vectors=True)[0] for c in (client, old))
    assert len(moved) == len(make.ids)
    assert_points(moved, kept)


class Letters(Embeddings):
    """Texts with the same letters are near each other."""

    def embed_query(self, text: str) -> list[float]:
        return [float(text.lower().count(letter)) for letter in "abcdefghijklmnopqrstuvwxyz"]

    def embed_documents(self, texts: list[str]) -> list[list[float]]:
        return [self.embed_query(text) for text in texts]


class Words(SparseEmbeddings):
    def embed_query(self, text: str) -> SparseVector:
        indices = sorted({zlib.crc32(word.encode()) for word in text.lower().split()})
        return SparseVector(indices=indices, values=[1.0] * len(indices))

    def embed_documents(self, texts: list[str]) -> list[SparseVector]:
        return [self.embed_query(text) for text in texts]


DOCUMENTS = [
    Document("listen", metadata={"kind": "verb", "year": 2020}),
    Document("silent night", metadata={"kind": "song", "year": 1818}),
    Document("listens", metadata={"kind": "verb", "year": 2024}),
    Document("jazz quiz", metadata={"kind": "game", "year": 1999}),
]


def texts(documents: list[Document]) -> list[str]:
    return [document.page_content for document in documents]


def test_langchain_dense(qdrant_port: int, protocol: str, name: str) -> None:
    where = {"collection_name": name, **options(qdrant_port, protocol)}
    QdrantVectorStore.from_documents(DOCUMENTS, Letters(), **where).client.close()
    store = QdrantVectorStore.from_existing_collection(embedding=Letters(), **where)
    with contextlib.closing(store.client):
        (best, score), _ = store.similarity_search_with_score("silent", k=2)
        assert (best.page_content, best.metadata["year"], score) == (
            "listen",
            2020,
            pytest.approx(1),
        )
        recent = m.Filter(must=m.FieldCondition(key="metadata.year", range=m.Range(gt=2020)))
        assert texts(store.as_retriever(search_kwargs={"filter": recent}).invoke("silent")) == [
            "listens"
        ]
        diverse = store.max_marginal_relevance_search("silent", k=2, lambda_mult=0.9)
        assert texts(diverse) == ["listen", "jazz quiz"]

        (added,) = store.add_texts(["zebra"], [{"kind": "animal"}])
        assert texts(store.get_by_ids([added])) == ["zebra"]
        assert store.delete([added])
        assert store.get_by_ids([added]) == []


@pytest.mark.parametrize(
    ("mode", "expected"),
    [
        (RetrievalMode.SPARSE, ["silent night"]),
        (RetrievalMode.HYBRID, ["silent night", "listen", "listens"]),
    ],
)
def test_langchain_with_sparse_vectors(
    qdrant_port: int, protocol: str, name: str, mode: RetrievalMode, expected: list[str]
) -> None:
    store = QdrantVectorStore.from_documents(
        DOCUMENTS,
        Letters(),
        sparse_embedding=Words(),
        retrieval_mode=mode,
        collection_name=name,
        **options(qdrant_port, protocol),
    )
    with contextlib.closing(store.client):
        assert texts(store.similarity_search("silent", k=3)) == expected
