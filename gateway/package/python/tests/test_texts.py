"""A vector belongs to its text and its model, and warnings name their rows."""

from __future__ import annotations

import copy
import json
import pickle
import threading
import uuid
import warnings
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from vecraft_client import (
    ConflictError,
    InvalidArgumentError,
    RetryPolicy,
    UnavailableError,
    VecraftClient,
    VecraftWarning,
    _batches,
    _upload,
    upload,
)

import vecraft

Make = Callable[..., vecraft.Collection]
DIMENSION = 16
ROWS = [{"id": "cat", "text": "Cats sleep"}, {"id": "bank", "text": "The bank raised its rates"}]


class Service(ThreadingHTTPServer):
    """Has OpenAI's API. The vector of a text begins with its length."""

    #: Whether a call with these texts is answered in time.
    answers: Callable[[list[str]], bool] = staticmethod(lambda _: True)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server_port}/v1"


class Embeddings(BaseHTTPRequestHandler):
    server: Service

    def do_POST(self) -> None:
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        if not self.server.answers(texts):
            # It returns when the caller has given up.
            self.rfile.read(1)
            return
        body = json.dumps({"data": [{"embedding": served(text)} for text in texts]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


def served(text: str) -> list[float]:
    return [len(text)] + [1.0] * (DIMENSION - 1)


@pytest.fixture(scope="module")
def service() -> Iterator[Service]:
    with Service(("127.0.0.1", 0), Embeddings) as running:
        threading.Thread(target=running.serve_forever, daemon=True).start()
        yield running
        running.shutdown()


@pytest.fixture(scope="module")
def db(tmp_path_factory: pytest.TempPathFactory, service: Service) -> Iterator[vecraft.Database]:
    with pytest.MonkeyPatch.context() as environment:
        environment.setenv("VECRAFT_EMBEDDING_URL", service.url)
        database = vecraft.connect(tmp_path_factory.mktemp("texts"))
    with database:
        yield database


@pytest.fixture
def make(db: vecraft.Database, service: Service) -> Iterator[Make]:
    def create(model: str, name: str | None = None, **definition: Any) -> vecraft.Collection:
        embedding = {"provider": "openai", "url": service.url, "model": model}
        return db.create_collection(
            name or uuid.uuid4().hex,
            dimension=DIMENSION,
            embedding="hashing" if model == "hashing" else embedding,
            **definition,
        )

    with warnings.catch_warnings():
        warnings.simplefilter("error", VecraftWarning)
        yield create
    service.answers = lambda _: True


@pytest.mark.parametrize("write", ["upload", "upsert"])
@pytest.mark.parametrize("include", [["metadata"], ["metadata", "vector"]])
def test_a_copy_gets_the_vectors_of_its_collection(
    db: vecraft.Database, make: Make, write: str, include: list[str]
) -> None:
    old = make("hashing")
    old.upload(ROWS)
    records = list(old.scroll(include=include))
    assert pickle.loads(pickle.dumps(records)) == copy.deepcopy(records) == records
    db.drop(old.name)
    new = make("served", old.name)
    getattr(new, write)(records)
    assert new.get("cat").vector == served("Cats sleep")


def test_own_vectors_stay_in_a_copy_with_the_same_model(make: Make) -> None:
    old, new = make("served"), make("served")
    own = [0.0] * (DIMENSION - 1) + [1.0]
    old.upload([{**ROWS[0], "vector": own}, ROWS[1]])
    records = {record.id: record for record in old.scroll()}
    records["bank"].metadata["text"] = "edited"
    new.upload(records.values())
    assert [record.vector for record in new.get(["cat", "bank"])] == [own, served("edited")]


def test_the_copy_of_a_short_text_has_its_passage_and_follows_a_patch(make: Make) -> None:
    old, new = make("served", passages=True), make("served", passages=True)
    old.upload(ROWS)
    new.upsert(old.scroll())
    assert new.get("cat").passages == old.get("cat").passages != []
    new.patch("cat", {"text": "Dogs"})
    assert new.get("cat").vector == served("Dogs")


@pytest.mark.parametrize(("passages", "requests"), [(False, 1), (True, 2)])
def test_much_text_takes_several_requests_only_with_passages(
    make: Make, monkeypatch: pytest.MonkeyPatch, passages: bool, requests: int
) -> None:
    monkeypatch.setattr(_batches, "TEXT_BYTES", 50)
    notes = make("hashing", passages=passages)
    notes.upsert(ROWS)
    assert len({notes.get(row["id"]).version for row in ROWS}) == requests


def test_a_table_with_the_vectors_of_another_model_gets_a_warning_for_one_text(
    make: Make, service: Service
) -> None:
    old, new = make("hashing"), make("served")
    old.upload(ROWS)
    calls: list[list[str]] = []
    service.answers = lambda texts: calls.append(texts) is None
    with pytest.warns(VecraftWarning, match="the vector is not the one"):
        new.upload(old.scroll().to_pandas())
    assert new.get("cat").vector == old.get("cat").vector
    # A single record does not wait for the service.
    new.upsert([{**ROWS[0], "vector": served("own")}])
    assert [len(texts) for texts in calls] == [1]


def test_a_handle_has_the_definition_that_its_name_has_now(db: vecraft.Database) -> None:
    with vecraft.connect(db._folder) as other:
        notes = other.create_collection("renewed", dimension=2)
        db.drop("renewed")
        assert notes.dimension == 2
        db.create_collection("renewed", embedding="hashing", dimension=8, metric="l2").upload(ROWS)
        assert len(notes.search(["1984", "2001"])) == 2
        assert (notes.dimension, notes.metric) == (8, "l2")
    assert notes.dimension == 8


def test_named_vectors_are_not_lost_by_a_read_without_them(make: Make) -> None:
    notes = make("hashing", vectors={"image": {"dimension": 1}})
    notes.upload([{**ROWS[0], "image": [1.0]}])
    with pytest.raises(InvalidArgumentError, match="read without its vectors"):
        notes.upload(notes.scroll(include="metadata"))


@pytest.mark.parametrize("text_fields", [{}, {"text_fields": ["text"]}])
def test_a_table_that_is_edited_and_written_back_is_embedded(
    make: Make, text_fields: dict[str, Any]
) -> None:
    notes = make("served", **text_fields)
    notes.upload(ROWS)
    frame = notes.scroll().to_pandas()
    frame.loc[frame.id == "cat", "text"] = "Dogs"
    notes.upload(frame)
    assert notes.get("cat").vector == served("Dogs")


def test_a_text_that_is_left_out_names_its_record(make: Make) -> None:
    row = {"id": "a", "vector": served("old"), "text": "new", "metadata": {"text": "old"}}
    with pytest.warns(VecraftWarning, match=r"neither embedded nor kept.*\(id 'a'\)"):
        make("served").upload([row])


def test_one_warning_counts_the_rows_of_all_requests_at_the_line_of_the_caller(make: Make) -> None:
    notes = make("hashing")
    foreign = {"text": "words", "vector": served("words")}
    rows = [foreign if row % 100 == 7 else {"text": "words"} for row in range(300)]
    with pytest.warns(VecraftWarning) as shown:
        notes.upload(rows)
    (warning,) = shown
    assert str(warning.message).startswith("3 rows (first: row 7, id '7'): the vector is not")
    assert warning.filename == __file__


@pytest.mark.parametrize("write", [upload, VecraftClient.upsert])
def test_a_write_continues_while_the_model_gets_further(
    db: vecraft.Database,
    make: Make,
    service: Service,
    monkeypatch: pytest.MonkeyPatch,
    write: Callable[..., object],
) -> None:
    notes = make(uuid.uuid4().hex)
    # Each request has time for one small call, and patience lasts for no second request.
    times = iter(range(1_000))
    service.answers = lambda texts: len(texts) <= 2 and next(times) % 2 == 0
    monkeypatch.setattr(_upload, "_PATIENCE_SECONDS", 0.5)
    monkeypatch.setattr(db.client, "_retries", RetryPolicy(attempts=2))
    monkeypatch.setattr(db.client, "_time_limit", {"X-Timeout-Ms": "2000"})
    write(db.client, notes.name, [{"id": row, "text": "x" * row} for row in range(1, 4)])
    assert [record.vector for record in notes.get([1, 2, 3])] == [
        served("x" * row) for row in range(1, 4)
    ]


def test_an_upload_ends_when_the_model_gets_no_further(
    db: vecraft.Database, make: Make, service: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    notes = make(uuid.uuid4().hex)
    service.answers = lambda _: False
    monkeypatch.setattr(_upload, "_PATIENCE_SECONDS", 0.0)
    monkeypatch.setattr(db.client, "_retries", RetryPolicy(attempts=1))
    monkeypatch.setattr(db.client, "_time_limit", {"X-Timeout-Ms": "1000"})
    with pytest.raises(UnavailableError, match="no row is stored"):
        notes.upload(ROWS)


def test_with_passages_words_count_where_they_stand_together(db: vecraft.Database) -> None:
    docs = db.create_collection("windows", embedding="hashing", passages=True)
    gap = " and" * 300
    docs.upload(
        [
            {"id": "apart", "text": f"boiler boiler{gap} service service"},
            {"id": "together", "text": f"{gap} boiler service"},
        ]
    )
    assert docs.info().text_fields == {"text": {"window": 256}}
    assert docs.search("boiler service", mode="text")[0].id == "together"
    assert docs.alter(text_fields={"text": {"window": 0}}).text_fields == {"text": {"window": 0}}
    assert docs.search("boiler service", mode="text")[0].id == "apart"
    db.create_collection("windows", embedding="hashing", passages=True, text_fields=["text"])
    with pytest.raises(vecraft.VecraftError, match="0 or at least 16"):
        docs.alter(text_fields={"text": {"window": 1}})
    db.drop(docs.name)


def test_the_model_changes_and_an_earlier_scroll_is_embedded_again(
    db: vecraft.Database, service: Service
) -> None:
    docs = db.create_collection("changing", embedding="hashing", dimension=DIMENSION)
    docs.upsert([*ROWS, {"id": "own", "vector": [1.0] * DIMENSION}])
    other = {"provider": "openai", "url": service.url, "model": "m", "dimension": DIMENSION}
    with pytest.raises(ConflictError, match="prepare one first"):
        docs.switch_embedding()
    with warnings.catch_warnings(), pytest.raises(ConflictError, match="record own cannot be"):
        warnings.simplefilter("ignore", VecraftWarning)
        docs.prepare_embedding(other)
    docs.delete("own")

    ready = docs.prepare_embedding(other)
    # The service goes by the length of a text, so it finds the other record.
    compared = docs.compare_embeddings(["bank rates"], [["bank"]], k=1)
    assert compared.overlap == 0
    assert compared.ndcg is not None
    assert [variant.mean for variant in compared.ndcg.variants] == [1, 0]
    assert docs.search("bank rates", standby=True)[0].id == "cat"

    docs.switch_embedding()
    with pytest.warns(VecraftWarning, match="another embedding"):
        earlier = list(docs.scroll(as_of=int(ready.raw["schema_version"])))
    assert docs.drop_standby().standby is None
    moved = docs.alter(embedding={"url": service.url + "/embeddings"})
    assert moved.raw["embedding"] == other | {"url": service.url + "/embeddings"}
    docs.upsert(earlier)
    assert docs.get("cat").vector == served("Cats sleep")


def test_a_switch_warns_while_searches_ignore_the_model(
    db: vecraft.Database, service: Service, tmp_path: Path
) -> None:
    file = tmp_path / "switched.jsonl"
    file.write_text("\n".join(json.dumps(row) for row in ROWS))
    docs = db.import_file(file)
    docs.prepare_embedding(
        {"provider": "openai", "url": service.url, "model": "m", "dimension": DIMENSION}
    )

    with pytest.warns(VecraftWarning, match="still rank by words alone") as caught:
        docs.switch_embedding()
    assert caught[0].filename == __file__
    assert 'annotations={"vecraft.search_mode": None}' in str(caught[0].message)
    assert not docs.search("feline")

    with warnings.catch_warnings():
        warnings.simplefilter("error", VecraftWarning)
        # The rollback restores what the import made, which is meant to rank by words.
        docs.switch_embedding()
        docs.alter(annotations={"vecraft.search_mode": None})
        docs.switch_embedding()
    assert docs.search("feline")
