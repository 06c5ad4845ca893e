"""mem0 with its store for Qdrant. A stand-in on this machine answers for OpenAI."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace

import numpy
import pytest
from mem0 import Memory

import words
from integration_page import Page

FACTS = ["Has two cats", "Drinks green tea"]


class Models(BaseHTTPRequestHandler):
    """Embeds by words, and finds the same facts in every conversation."""

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path.endswith("/embeddings"):
            vectors = (words.dense(text, 1536) for text in request["input"])
            answer = {"data": [{"index": i, "embedding": v} for i, v in enumerate(vectors)]}
        else:
            content = json.dumps({"memory": [{"text": fact} for fact in FACTS]})
            answer = {"choices": [{"message": {"role": "assistant", "content": content}}]}
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class SparseModel:
    """In place of the one that mem0 would download."""

    def embed(self, texts: list[str]) -> Iterator[SimpleNamespace]:
        for indices, values in map(words.sparse, texts):
            yield SimpleNamespace(indices=numpy.array(indices), values=numpy.array(values))


@pytest.fixture(autouse=True)
def _models(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with ThreadingHTTPServer(("127.0.0.1", 0), Models) as service:
        threading.Thread(target=service.serve_forever).start()
        monkeypatch.delenv("OPENAI_API_BASE", raising=False)
        monkeypatch.setenv("OPENAI_BASE_URL", f"http://127.0.0.1:{service.server_port}/v1")
        monkeypatch.setenv("OPENAI_API_KEY", "none")
        yield
        service.shutdown()


def opened(port: int) -> Memory:
    store = {"provider": "qdrant", "config": {"host": "127.0.0.1", "port": port}}
    memory = Memory.from_config({"vector_store": store})
    memory.vector_store._bm25_encoder = SparseModel()
    return memory


def texts(answer: dict) -> list[str]:
    return [result["memory"] for result in answer["results"]]


def test_the_example(page: Page) -> None:
    page.run_python("mem0")


def test_memories_are_added_found_changed_and_deleted(url: str, port: int) -> None:
    ada = {"user_id": "ada"}
    memory = opened(port)
    added = memory.add("I drink green tea next to my two cats", **ada, metadata={"year": 2020})
    assert texts(added) == FACTS
    assert texts(memory.add("As I said", **ada)) == []
    memory.add("Has no cats", user_id="bob", infer=False)

    # mem0 only logs a failure of these two, and searches without them.
    memory = opened(port)
    store = memory.vector_store
    assert set(store.col_info().payload_schema) == {"user_id", "agent_id", "run_id", "actor_id"}
    by_words = store.keyword_search("cats tea", filters=ada)
    assert [hit.payload["data"] for hit in by_words] == FACTS[::-1], "the rarer word counts more"

    assert texts(memory.search("cats", filters=ada)) == ["Has two cats"]
    for condition, count in [
        ({"year": {"gte": 2020}}, 1),
        ({"year": {"ne": 2020}}, 0),
        ({"data": {"contains": "two cats"}}, 1),
        ({"created_at": {"gt": "2020-01-01"}}, 1),
        ({"NOT": [{"year": 2020}]}, 0),
    ]:
        assert len(texts(memory.search("cats", filters=ada | condition))) == count, condition

    cats, tea = (result["id"] for result in added["results"])
    memory.update(cats, "Has three dogs")
    assert texts(memory.search("dogs", filters=ada)) == ["Has three dogs"]
    store.update(tea, payload={"year": 2021})
    store.update(tea, vector=words.dense("coffee", 1536))
    assert memory.get(tea)["metadata"] == {"year": 2021}
    assert texts(memory.search("coffee", filters=ada)) == ["Drinks green tea"]
    assert [hit.id for hit in store.keyword_search("tea")] == [tea]

    memory.delete(tea)
    assert texts(memory.get_all(filters=ada)) == ["Has three dogs"]
    memory.delete_all(**ada)
    assert texts(memory.get_all(filters=ada)) == []
    assert texts(memory.get_all(filters={"user_id": "bob"})) == ["Has no cats"]
    memory.reset()
    assert texts(memory.get_all(filters={"user_id": "bob"})) == []
