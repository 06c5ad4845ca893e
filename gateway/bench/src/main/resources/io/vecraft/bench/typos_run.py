"""How well and how fast misspelt and incomplete words are searched.

  typos_run.py quality PORT MEILISEARCH SET...
  typos_run.py latency PORT MEILISEARCH TITLES SET...
  typos_run.py cost PORT SET...

MEILISEARCH is the path of that program, or "-". SET is a folder in the form of BEIR.
"""

from __future__ import annotations

import http.client
import importlib
import json
import pathlib
import random
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache, partial
from importlib import resources
from typing import Any

from harness import Figures, K, main, progress, timed
from relevance_run import Json, LabelledSet, Server

Search = Callable[[str], list[str]]

WORD = re.compile(r"[^\W\d_]+")
KEY_ROWS = ("qwertyuiop", "asdfghjkl", "zxcvbnm")
QUERIES_MAX = 300
WITH, WITHOUT = "vecraft", "vecraft without spellings"
TEXT_FIELDS: Json = {WITH: {"text": {}}, WITHOUT: {"text": {"spellings": False}}}


@cache
def common_misspellings() -> dict[str, list[str]]:
    """By the right word, from the dictionary of codespell."""
    wrong = defaultdict(list)
    dictionary = resources.files("codespell_lib") / "data" / "dictionary.txt"
    for line in dictionary.read_text(encoding="utf-8").splitlines():
        typo, right = line.split("->")
        if typo.isalpha():
            wrong[right].append(typo)
    return dict(wrong)


def misspelt(word: str, dice: random.Random) -> str:
    """A common misspelling in half the cases that have one; otherwise a slip on the keyboard."""
    if word in common_misspellings() and dice.random() < 0.5:
        return dice.choice(common_misspellings()[word])
    at = dice.randrange(len(word))
    head, key, tail = word[:at], word[at], word[at + 1 :]
    row = next((row for row in KEY_ROWS if key in row), key + "e")
    near = dice.choice(row[max(0, row.index(key) - 1) : row.index(key) + 2].replace(key, ""))
    endings = [tail, near + tail, key + near + tail, tail[:1] + key + tail[1:]]
    return dice.choice([head + ending for ending in endings if head + ending != word])


def forms_of(text: str, records: Counter[str], dice: random.Random) -> dict[str, str]:
    """A short query has the three rarest words that the documents have."""

    def sometimes(word: re.Match[str]) -> str:
        return misspelt(word[0], dice) if len(word[0]) > 3 and dice.random() < 1 / 3 else word[0]

    words = [w for w in dict.fromkeys(WORD.findall(text.lower())) if len(w) > 3 and records[w]]
    rarest = sorted(words, key=records.__getitem__)[:3]
    short = [word for word in words if word in rarest] or [text]
    wrong = dice.choice(short)
    return {
        "clean": text,
        "a third misspelt": WORD.sub(sometimes, text),
        "short": " ".join(short),
        "short, one misspelt": " ".join(misspelt(w, dice) if w == wrong else w for w in short),
    }


class Http:
    """A connection that stays open between requests that follow each other."""

    def __init__(self, port: int) -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", port)
        self.used = 0.0

    def call(self, method: str, path: str, body: Any = None) -> Any:
        if time.monotonic() - self.used > 2:
            self.connection.close()
        data = None if body is None else json.dumps(body).encode()
        self.connection.request(method, path, data, {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        answer = json.loads(response.read())
        self.used = time.monotonic()
        if response.status >= 300:
            sys.exit(f"{method} {path}: {answer}")
        return answer


class Vecraft:
    def __init__(self, port: str, texts: dict[str, str], fields: Json) -> None:
        self.http = Http(int(port))
        self.name = f"c{time.monotonic_ns()}"
        self.path = "/v1/collections/" + self.name
        self.http.call("PUT", self.path, {"text_fields": fields})
        records = [{"id": id, "metadata": {"text": text}} for id, text in texts.items()]
        for at in range(0, len(records), 1000):
            body = {"vectors": records[at : at + 1000], "ack": "applied"}
            self.http.call("POST", self.path + "/vectors", body)
        if fields:
            self.search("the", consistency_level="strong")

    def search(self, text: str, **options: Any) -> list[str]:
        answer = self.http.call("POST", self.path + "/search", {"text": text, "k": K} | options)
        return [hit["id"] for hit in answer["results"]]

    def size(self) -> int:
        shard = self.http.call("GET", self.path)["shard_states"][0]
        return int(shard["replicas"][0]["off_heap_bytes"])


@contextmanager
def meilisearch(program: str, texts: dict[str, str]) -> Iterator[dict[str, Search]]:
    """A server with default settings and these texts, by its name; none without the program."""
    if program == "-":
        yield {}
        return
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    command = [program, "--no-analytics", f"--http-addr=127.0.0.1:{port}", "--log-level=OFF"]
    with (
        tempfile.TemporaryDirectory() as folder,
        subprocess.Popen([*command, "--http-payload-size-limit=2GB"], cwd=folder) as process,
    ):
        try:
            for _ in range(300):
                with suppress(ConnectionError), socket.create_connection(("127.0.0.1", port)):
                    break
                time.sleep(0.1)
            yield filled_meilisearch(Http(port), texts)
        finally:
            process.kill()


def filled_meilisearch(server: Http, texts: dict[str, str]) -> dict[str, Search]:
    progress(f"Meilisearch indexes {len(texts):,} texts")
    ids = list(texts)
    server.call("PATCH", "/indexes/set/settings", {"searchableAttributes": ["text"]})
    documents = [{"id": number, "text": texts[id]} for number, id in enumerate(ids)]
    task = server.call("POST", "/indexes/set/documents", documents)["taskUid"]
    while (state := server.call("GET", f"/tasks/{task}"))["status"] != "succeeded":
        if state["error"]:
            sys.exit(f"Meilisearch: {state['error']}")
        time.sleep(0.2)

    def search(text: str) -> list[str]:
        hits = server.call("POST", "/indexes/set/search", {"q": text, "limit": K})["hits"]
        return [ids[hit["id"]] for hit in hits]

    return {"meilisearch " + server.call("GET", "/version")["pkgVersion"]: search}


def tantivy(texts: dict[str, str]) -> dict[str, Search]:
    """English stems; a word of four letters or more also matches within one edit."""
    library = importlib.import_module("tantivy")
    schema = library.SchemaBuilder()
    schema.add_text_field("id", stored=True, tokenizer_name="raw")
    schema.add_text_field("text", tokenizer_name="en_stem")
    index = library.Index(schema.build())
    writer = index.writer(num_threads=1)
    for id, text in texts.items():
        writer.add_document(library.Document(id=id, text=text))
    writer.commit()
    index.reload()
    searcher = index.searcher()

    def search(text: str) -> list[str]:
        words = re.findall(r"[^\W_]+", text.lower())
        exact = index.parse_query(" ".join(words), ["text"])
        long = " ".join(word for word in words if len(word) > 3)
        near = index.parse_query(long, ["text"], fuzzy_fields={"text": (False, 1, True)})
        either = library.Query.boolean_query([(library.Occur.Should, q) for q in (exact, near)])
        return [searcher.doc(address)["id"][0] for _, address in searcher.search(either, K).hits]

    return {library.__version__.split(",")[0].replace(" v", " "): search}


def quality(port: str, program: str, *sets: str) -> Figures:
    rows = [row for folder in sets for row in quality_of(port, program, folder)]
    means = []
    for engine in dict.fromkeys(row["engine"] for row in rows):
        own = [row for row in rows if row["engine"] == engine]
        scores = {form: statistics.mean(row[form] for row in own) for form in list(own[0])[2:]}
        means.append({"set": "mean", "engine": engine} | scores)
    return {"rows": rows + means}


def quality_of(port: str, program: str, folder: str) -> Iterator[Json]:
    labelled, dice, name = LabelledSet(folder), random.Random(1), pathlib.Path(folder).name
    texts = labelled.documents
    chosen = dice.sample(list(labelled.queries), min(QUERIES_MAX, len(labelled.queries)))
    labelled.queries = {id: labelled.queries[id] for id in chosen}
    records = Counter(w for text in texts.values() for w in set(WORD.findall(text.lower())))
    queries = [forms_of(text, records, dice) for text in labelled.queries.values()]
    ours = Vecraft(port, texts, TEXT_FIELDS[WITH])
    engines: dict[str, Search] = {
        WITH: ours.search,
        WITHOUT: Vecraft(port, texts, TEXT_FIELDS[WITHOUT]).search,
    }
    with meilisearch(program, texts) as peer:
        for engine, search in (engines | tantivy(texts) | peer).items():
            progress(f"Searching {name} with {engine}")
            row: Json = {"set": name, "engine": engine}
            for form in queries[0]:
                # The space ends the last word, which Meilisearch would take for a prefix.
                rankings = [search(query[form] + " ") for query in queries]
                row[form] = labelled.ndcg(Server(port), {"rankings": rankings}, ours.name)
            yield row


def documents_of(sets: tuple[str, ...]) -> list[str]:
    return [text for folder in sets for text in LabelledSet(folder).documents.values()]


def latency(port: str, program: str, count: str, *sets: str) -> Figures:
    """A title has two runs of words of the documents; every fifth also has an invented name."""
    dice, words = random.Random(1), WORD.findall(" ".join(documents_of(sets)).lower())

    def run() -> list[str]:
        at = dice.randrange(len(words))
        return words[at : at + dice.randint(2, 5)]

    def name() -> list[str]:
        return [dice.choice(words)[:4] + dice.choice(words)[-4:]] if dice.random() < 0.2 else []

    titles = {str(number): " ".join(run() + run() + name()) for number in range(int(count))}
    typed = [title.split()[:3] for title in dice.choices(list(titles.values()), k=QUERIES_MAX)]
    lines = [" ".join(query) for query in typed[:50]]
    kinds = {
        "keystroke": [line[:end] for line in lines for end in range(2, len(line) + 1)],
        "correction": [
            " ".join(misspelt(word, dice) if word == longest else word for word in query) + " "
            for query in typed
            if len(longest := max(query, key=len)) > 4
        ],
    }
    progress(f"Vecraft indexes {len(titles):,} titles")
    ours: Search = partial(Vecraft(port, titles, TEXT_FIELDS[WITH]).search, prefix=True)
    rows = []
    with meilisearch(program, titles) as peer:
        for kind, queries in kinds.items():
            for engine, ms in in_turns({WITH: ours} | peer, queries).items():
                cuts = statistics.quantiles(ms, n=20)
                rows.append(
                    {"query": kind, "engine": engine, "p50 ms": cuts[9], "p95 ms": cuts[18]}
                )
    return {"rows": rows}


def in_turns(engines: dict[str, Search], queries: list[str]) -> dict[str, list[float]]:
    """The milliseconds of each query. The first pass only warms the engines up."""
    for _ in range(2):
        times: dict[str, list[float]] = {engine: [] for engine in engines}
        for number, query in enumerate(queries):
            for engine in sorted(engines, reverse=number % 2 == 1):
                times[engine].append(1000 * timed(engines[engine], query)[1])
    return times


def cost(port: str, *sets: str) -> Figures:
    """The queries have three words that are too common to be taken for typos."""
    texts = {str(number): text for number, text in enumerate(documents_of(sets))}
    made, seconds = {}, defaultdict(list)
    # The server gets faster while its code is compiled, so neither may always come last.
    for engine in [WITH, WITHOUT, WITHOUT, WITH] * 5:
        made[engine], took = timed(Vecraft, port, texts, TEXT_FIELDS[engine])
        seconds[engine].append(took)
    records = Counter(w for text in texts.values() for w in set(WORD.findall(text.lower())))
    words = sorted(word for word, count in records.items() if count > 2)
    dice = random.Random(1)
    drawn = dice.choices(words, [records[word] for word in words], k=15_000)
    queries = [" ".join(drawn[at : at + 3]) for at in range(0, len(drawn), 3)]
    times = in_turns({engine: own.search for engine, own in made.items()}, queries)
    without_index = Vecraft(port, texts, {}).size()
    figures = {
        "writing and indexing, s": [statistics.median(seconds[engine][4:]) for engine in made],
        "median query, ms": [statistics.median(times[engine]) for engine in made],
        "text index, MiB": [(own.size() - without_index) / 2**20 for own in made.values()],
    }
    rows = [{"figure": f, "with": a, "without": b, "ratio": a / b} for f, (a, b) in figures.items()]
    return {"rows": rows}


if __name__ == "__main__":
    main(quality, latency, cost)
