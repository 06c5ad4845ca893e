"""`vecraft sync`, and its passages in the command line, MCP and LangChain."""

from __future__ import annotations

import asyncio
import hashlib
import json
import re
import shlex
import shutil
import subprocess
import sys
import threading
import time
import zlib
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import vecraft
from mcp import Client, StdioServerParameters
from PIL import Image, ImageDraw
from vecraft.langchain import VecraftRetriever, VecraftVectorStore

from program import HOME, LAUNCHER, TIMEOUT_S, Program, Server, until
from test_mcp import call

#: The mock service fails while this is among its texts.
OUTAGE = "outage"
WRONG_KEY = "wrong key"
PYTHON = {"VECRAFT_PYTHON": sys.executable}
FILLER = "".join(f"The committee met on day {n} and took no decision.\n\n" for n in range(60))


def test_a_folder_is_synced_and_each_interface_shows_its_passages(
    shared_server: Server, program: Program, tmp_path: Path
) -> None:
    (tmp_path / "heat.md").write_text(FILLER + "The boiler is serviced in October.")
    (tmp_path / "json.py").write_text("raise SystemExit('a document was imported')")
    (tmp_path / "cut.pdf").write_text("%PDF")
    options = ["--collection=synced", "--embedding=hashing", f"--endpoint={shared_server.endpoint}"]
    done = program.run("sync", ".", "--source=book", *options, code=1, env=PYTHON)
    assert done.stdout == "2 added, 0 changed, 0 removed, 0 unchanged, 1 failed, 0 skipped\n"
    assert "error: cut.pdf: it is damaged" in done.stderr

    async def ask() -> Any:
        async with Client(shared_server.endpoint + "/mcp", mode="legacy") as client:
            return await call(client, "search", collection="synced", text="boiler", passages=2)

    long, short = asyncio.run(ask())["results"]
    best, second = long["passages"]
    assert long["metadata"].keys() == {"title", "path", "source", "type", "folder", "modified"}
    assert "text" in short["metadata"] and "passages" not in short

    shown = shared_server.run("search", "synced", "boiler", "--passages=2").stdout
    assert f"\nbook/heat.md:{best['line']}\n" in shown and "**boiler**" in shown

    with vecraft.connect(shared_server.endpoint) as db:
        store = VecraftVectorStore(db, "synced")
        assert store.similarity_search("boiler", 1)[0].page_content.startswith(FILLER)
        found = VecraftRetriever(store=store, k=1, passages=2).invoke("boiler")
        assert [one.page_content for one in found] == [best["text"], second["text"]]
        assert found[0].metadata["_line"] == best["line"]
        [one] = VecraftRetriever(store=store, k=1, by_passage=True).invoke("boiler")
        assert one.page_content == best["text"]
        assert not VecraftRetriever(store=store, by_passage=True, score_threshold=0.9).invoke("owl")
        db.drop("synced")


def test_watch_follows_a_tenants_folder_and_ends_with_its_command(
    program: Program, tmp_path: Path
) -> None:
    server = program.serve("--data", "data", "--require-keys")
    key, book = tmp_path / "data/admin.key", tmp_path / "book"
    book.mkdir()
    (book / "a.txt").write_text("first")
    command = ["sync", str(book), "--collection=docs", "--tenant=acme", f"--token-file={key}"]
    with vecraft.connect(server.endpoint, token_file=key) as db:
        planned = server.run(*command, "--dry-run", "--json", env=PYTHON)
        assert json.loads(planned.stdout)["added"] == ["a.txt"] and not db.collections()
        watch = subprocess.Popen(
            [LAUNCHER, *command, "--watch", f"--endpoint={server.endpoint}"],
            env=program.environment(PYTHON),
            stdout=subprocess.PIPE,
        )
        try:
            docs = until(db.collections)[0].tenant("acme")
            until(docs.count)
            (book / "a.txt").rename(book / "b.txt")
            until(lambda: [record.id for record in docs.scroll()] == ["book/b.txt"])
        finally:
            watch.kill()
        # The output ends only when Python has ended too.
        watch.communicate(timeout=TIMEOUT_S)


@pytest.mark.parametrize("model", [[], ["--embedding", "english"]])
def test_an_agent_gets_a_folder_that_is_followed_and_never_written(program, tmp_path, model):
    notes = tmp_path / "notes"
    notes.mkdir()
    (notes / "heat.md").write_text(FILLER + "# Heating\nThe boiler is serviced in October.")
    assert "vecraft mcp --files" in program.run("mcp", "notes", code=2).stderr
    environment = program.environment(PYTHON | {"XDG_CACHE_HOME": str(tmp_path / "cache")})
    environment.setdefault("HF_HOME", str(Path.home() / ".cache/huggingface"))
    command = StdioServerParameters(
        command=str(LAUNCHER), args=["mcp", "--files", str(notes), *model], env=environment
    )

    async def found(client, text, file):
        while True:
            answer = await client.call_tool("search", {"collection": "files", "text": text})
            hits = json.loads(answer.content[0].text)["results"]
            if len(answer.content) == 1 and hits and hits[0]["id"] == f"notes/{file}":
                return hits[0]
            await asyncio.sleep(0.2)

    async def ask():
        async with Client(command, mode="legacy") as client:
            assert (await found(client, "boiler", "heat.md"))["passages"][0]["heading"] == "Heating"
            (notes / "new.txt").write_text("Parking permits")
            await found(client, "parking", "new.txt")
            if model:
                await found(client, "car garage", "new.txt")
            notes.rename(tmp_path / "unmounted")
            notes.mkdir()
            assert "heat.md" in await noted(client, "The folder is empty now")
            (tmp_path / "unmounted").rename(notes)

    asyncio.run(asyncio.wait_for(ask(), TIMEOUT_S))
    assert {file.name for file in notes.iterdir()} == {"heat.md", "new.txt"}


async def noted(client, words):
    """The hits of the first search that has these words in a note, or no note for no words."""
    while True:
        answer = await client.call_tool("search", {"collection": "files", "text": "boiler"})
        hits, *notes = (part.text for part in answer.content)
        if words in "".join(notes) if words else not notes:
            return hits
        await asyncio.sleep(0.2)


def test_an_agent_searches_words_until_its_model_is_downloaded(program, tmp_path):
    notes, model = tmp_path / "notes", HOME / "gateway/package/python/tests/models/xlm-roberta"
    notes.mkdir()
    (notes / "heat.txt").write_bytes("boiler котёл".encode("cp1251"))
    (notes / "draft.txt").write_text("boiler")
    is_online = threading.Event()

    class Hub(BaseHTTPRequestHandler):
        def do_GET(self):
            file = model / self.path.partition("/resolve/")[2].partition("/")[2]
            data = file.read_bytes() if file.is_file() else b""
            is_online.wait()
            self.send_response(200 if data else 404)
            self.send_header("X-Repo-Commit", "a" * 40)
            self.send_header("ETag", f'"{hashlib.sha256(data).hexdigest()}"')
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data * (self.command == "GET"))

        def do_HEAD(self):
            self.do_GET()

    async def ask(command):
        async with Client(command, mode="legacy") as client:
            hits = await noted(client, "only words are searched")
            assert "котёл" in hits and "draft" not in hits
            is_online.set()
            assert "heat.txt" in await noted(client, "")
            described = await call(client, "describe_collection", collection="files")
            assert described["embedding"]["query_prefix"] == "query: "

    with ThreadingHTTPServer(("127.0.0.1", 0), Hub) as hub:
        threading.Thread(target=hub.serve_forever, daemon=True).start()
        variables = {"XDG_CACHE_HOME": str(tmp_path / "cache"), "HF_HOME": str(tmp_path / "hub")}
        variables["HF_ENDPOINT"] = f"http://127.0.0.1:{hub.server_port}"
        options = ["--embedding=maker/e5-small", "--exclude=draft.*", "--encoding=cp1251"]
        command = StdioServerParameters(
            command=str(LAUNCHER),
            args=["mcp", "--files", str(notes), *options],
            env=program.environment(PYTHON | variables),
        )
        try:
            asyncio.run(asyncio.wait_for(ask(command), TIMEOUT_S))
        finally:
            is_online.set()
            hub.shutdown()


@pytest.mark.last_tier
def test_the_manuals_reader_finds_the_words_of_a_scan(program, tmp_path):
    scan = Image.new("L", (600, 120), "white")
    ImageDraw.Draw(scan).text((20, 30), "Boiler warranty", font_size=48)
    (tmp_path / "scans").mkdir()
    scan.save(tmp_path / "scans/-first page.png")
    [command] = re.findall(
        r"\./vecraft (sync .*tesseract.*)", (HOME / "docs/guides/files.md").read_text()
    )
    server = program.serve("--data", "data")
    server.run(*shlex.split(command), env=PYTHON)
    assert "Boiler **warranty**" in server.run("search", "docs", "warranty").stdout


@pytest.fixture
def service() -> Iterator[tuple[str, list[str]]]:
    """The address of a mock embedding service, and the texts that it has embedded."""
    embedded: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
            if OUTAGE in embedded or WRONG_KEY in embedded:
                self.send_error(503 if OUTAGE in embedded else 401)
                return
            embedded.extend(texts)
            vectors = ([b - 127.5 for b in zlib.crc32(t.encode()).to_bytes(4)] for t in texts)
            data = [{"index": i, "embedding": vector} for i, vector in enumerate(vectors)]
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"data": data}).encode())

        def log_message(self, *_: object) -> None:
            """Keeps the output of the test short."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}/v1", embedded
        server.shutdown()


@pytest.mark.last_tier
def test_of_500_files_only_changed_passages_are_embedded_again(
    program: Program, tmp_path: Path, service: tuple[str, list[str]]
) -> None:
    """The files are this project's pages and sources. With -s it prints its figures."""
    url, embedded = service
    pages = sorted(HOME.glob("docs/*/*.md"))
    for file in [*pages, *sorted(HOME.glob("*/*/src/main/**/*.java"))][:500]:
        copy = tmp_path / "book" / file.relative_to(HOME)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)
    model = json.dumps({"provider": "openai", "url": url, "model": "mock", "dimension": 4})

    def sync() -> str:
        embedded.clear()
        began = time.monotonic()
        done = server.run("sync", "book", "--collection=docs", "--embedding", model, env=PYTHON)
        print(f"{done.stdout.strip()}: {len(embedded)} passages, {time.monotonic() - began:.1f} s")
        return done.stdout

    def passages() -> set[str]:
        with vecraft.connect(server.endpoint) as db:
            records = list(db.client.scroll("docs", consistency_level="strong"))
        return {r.metadata["text"][p["start"] : p["end"]] for r in records for p in r.passages}

    server = program.serve("--data", "data", "--embedding-url", url)
    assert sync().startswith("500 added")
    before = passages()
    # After a restart no cache can answer for the stored vectors.
    server.stop()
    server = program.serve("--data", "data", "--embedding-url", url)
    *edited, renamed, deleted = (tmp_path / "book" / page.relative_to(HOME) for page in pages[:5])
    for file in edited:
        lines = file.read_text().splitlines(keepends=True)
        lines.insert(len(lines) // 2, "This sentence is new.\n")
        file.write_text("".join(lines))
    moved = renamed.rename(renamed.with_name("renamed.md"))
    deleted.unlink()
    assert sync().startswith("1 added, 3 changed, 2 removed, 495 unchanged")
    new = passages() - before
    # A run that replaces records tries the model first.
    assert embedded.pop(0).startswith("test ")
    # The server checks the vectors that a write brings by embedding one of their passages.
    [sample] = set(embedded) - new
    assert sample in moved.read_text() and len(embedded) == len(new) + 1 and 3 <= len(new) <= 15
    assert sync().startswith("0 added, 0 changed, 0 removed, 499 unchanged") and not embedded


def test_words_come_first_and_vectors_follow_after_a_kill(program, tmp_path, service):
    url, embedded = service
    (tmp_path / "book").mkdir()
    server = program.serve("--data", "data", "--embedding-url", url)
    with vecraft.connect(server.endpoint) as db:
        model = {"provider": "openai", "url": url, "model": "mock", "dimension": 4}
        docs = db.create_collection("docs", embedding=model, passages=True)
        embedded[:] = [OUTAGE]
        for text in ("The first boiler", "The second boiler"):
            (tmp_path / "book/heat.txt").write_text(text)
            docs.sync(tmp_path / "book", wait=False)
        assert docs.search_passages("boiler", mode="text")[0].text == text
        assert docs.info().vectors_pending["records"] == 1
    server.run("export", "docs", "copy.jsonl")
    server.kill()
    embedded.clear()
    with vecraft.connect(program.serve("--data", "data", "--embedding-url", url).endpoint) as db:
        docs = db.collection("docs")
        assert docs.sync(tmp_path / "book").unchanged == ["heat.txt"]
        assert embedded == [text] and not docs.info().vectors_pending
        assert docs.search_passages(text, score_threshold=0.99)[0].id == "book/heat.txt"
        [copy], [original] = db.import_file(tmp_path / "copy.jsonl").scroll(), docs.scroll()
        assert (copy.metadata, copy.passages) == (original.metadata, original.passages)


def test_a_watch_stores_the_words_of_an_edit_while_vectors_wait(program, tmp_path, service):
    url, embedded = service
    (book := tmp_path / "book").mkdir()
    (book / "a.txt").write_text("first")
    server = program.serve("--data", "data", "--embedding-url", url)
    command = [LAUNCHER, "sync", book, "--collection=docs", f"--endpoint={server.endpoint}"]
    with vecraft.connect(server.endpoint) as db:
        model = {"provider": "openai", "url": url, "model": "mock", "dimension": 4}
        docs = db.create_collection("docs", embedding=model, passages=True)
        embedded.append(OUTAGE)
        with subprocess.Popen([*command, "--watch"], env=program.environment(PYTHON)) as watch:
            try:
                until(docs.count)
                (book / "a.txt").write_text("second")
                until(lambda: docs.search("second", mode="text"))
            finally:
                watch.kill()


def test_a_script_that_only_searches_finishes_the_vectors(tmp_path):
    (book := tmp_path / "book").mkdir()
    (book / "a.txt").write_text("".join(f"Meeting {n} took no decision. " for n in range(8_000)))
    with pytest.raises(KeyboardInterrupt), vecraft.connect(tmp_path / "data") as db:
        db.create_collection("docs", embedding="english").sync(book, wait=False)
        raise KeyboardInterrupt
    with vecraft.connect(tmp_path / "data") as db, pytest.warns(match="waits for its vectors"):
        db.collection("docs").search_passages("decision")
    with vecraft.connect(tmp_path / "data") as db:
        assert db.collection("docs").count(filters={"$has_vector": True}) == 1


def test_a_failing_model_takes_no_record_out_of_the_searches(program, tmp_path, service):
    url, embedded = service
    (tmp_path / "book").mkdir()
    heat = tmp_path / "book/heat.txt"
    heat.write_text("The first boiler")
    with vecraft.connect(program.serve("--data", "data", "--embedding-url", url).endpoint) as db:
        model = {"provider": "openai", "url": url, "model": "mock", "dimension": 4}
        docs = db.create_collection("docs", embedding=model, passages=True)
        docs.sync(tmp_path / "book")
        [before] = docs.scroll()

        embedded.append(WRONG_KEY)
        heat.write_text("The second boiler")
        with pytest.warns(match="heat.txt is not indexed: its record stays.*401"):
            assert docs.sync(tmp_path / "book").failed.keys() == {"heat.txt"}
        [kept] = docs.scroll()
        assert before.passages and (kept.version, kept.passages) == (
            before.version,
            before.passages,
        )

        embedded.clear()
        assert docs.sync(tmp_path / "book").changed == ["heat.txt"]
        assert embedded[-1] == "The second boiler"
