"""The second database of a release: passages, spellings, a standby embedding, a synced folder, a
follower's state and two erasures, with an encrypted archive.

It is separate because an erasure waits for every time-travel window and cuts the journal. The first
database has windows of ten years, and is replayed from its journal alone.
"""

from __future__ import annotations

import json
import pathlib
import tarfile
import time
from collections.abc import Iterator
from typing import Any

import follower
from answers import PAGE, STRONG, Answered, ask, ask_again, load, save
from checks import AT, command, expect, records, written
from program import until
from server import WRITTEN_MS, Server
from unpacking import unpack

FILES = "documents.tar.xz"
ANSWERS = "documents.jsonl.xz"
MINUTE_MS = 60_000
PASSAGES = {"provider": "hashing", "dimension": 32, "passages": {"tokens": 16}}
DEFINITIONS: dict[str, dict[str, Any]] = {
    "handbook": {"embedding": PASSAGES, "synonyms": [["holidays", "vacation"]]},
    "letters": {"embedding": {"provider": "hashing", "dimension": 16}},
    "tickets": {"embedding": PASSAGES},
}
IN_CHECKPOINTS = {
    "leave.md": "# Holidays\nEveryone has 30 days a year.\n\n# Parents\nParental leave is paid.\n",
    "rooms/canteen.html": "<title>Canteen</title><p>Soup &amp; bread at noon. Größe: 北京",
}
IN_THE_JOURNAL = {
    "gear.txt": "Waterproof leather boots stand in the hall.\n\fHelmets hang by the old bridge.\n"
}
TYPOS = {"parentl": "parental", "waterprof": "waterproof"}
# The word that only one ticket has, by its id. The ids name the state of the ticket's erasure.
SECRETS = {"done": "quokkazebrafish", "running": "xylophonwombat"}
BY_MEANING = {"text": "parental leave", "mode": "vector", "exact": True, "passages": 3}
# An erasure waits for a pass and for two checkpoints.
ERASING = ["--erasure-interval-s=0", "--checkpoint-interval-ms=300"]


class Documents:
    """That database in the directory ``work``, and its kept files in ``kept``."""

    def __init__(self, program: str, kept: pathlib.Path, work: pathlib.Path) -> None:
        self._program = program
        self._kept = kept
        self._work = work
        self._key = f"--archive-key-file={work / 'keys'}"
        self._archived = [f"--archive={work / 'archive'}", "--archive-window-s=0", self._key]
        self._offset_ms = 0

    def generate(self) -> None:
        """Writes the database with the program of a release."""
        command(self._program, "archive", "keygen", self._work / "keys")
        self._move_clock(WRITTEN_MS - time.time_ns() // 1_000_000)
        server = self._start("data", *self._archived, *ERASING)
        for name, definition in DEFINITIONS.items():
            server.done("PUT", AT + name, definition)
        self._write(server, IN_CHECKPOINTS)
        server.done("PATCH", AT + "letters", {"standby_embedding": PASSAGES})
        _await_standby(server)
        _upsert(server, "tickets", SECRETS | {"kept": "The printer is out of paper."})
        erasures = {"done": _erase(server, "done")}
        self._finish(server, erasures["done"])
        server.stop()

        server = self._start("data", *self._archived, "--checkpoint-interval-ms=86400000")
        self._write(server, IN_THE_JOURNAL)
        follower.begin(self._program, server, self._work)
        count = server.done("POST", AT + "tickets/vectors/count", {}, **STRONG)
        server.done("POST", "/v1/snapshots", {"name": "before-erasure"})
        erasures["running"] = _erase(server, "running")
        save(_answers(server), self._kept / ANSWERS)
        # A snapshot waits until the archive has everything, which includes the erasure.
        server.done("POST", "/v1/snapshots", {"name": "killed"})
        server.kill()

        made = {
            "millis": time.time_ns() // 1_000_000 + self._offset_ms,
            "erasures": erasures,
            "before_erasure": count["consistency_info"]["as_of"],
        }
        (self._work / "made.json").write_text(json.dumps(made))
        with tarfile.open(self._kept / FILES, "w:xz", preset=9) as files:
            for name in ("made.json", "data", "archive", "keys", "handbook", "fingerprint.sql"):
                files.add(self._work / name, name)

    def check(self) -> None:
        """Restores, opens and continues the database with today's program."""
        unpack(self._kept / FILES, self._work)
        made = json.loads((self._work / "made.json").read_text())
        self._move_clock(made["millis"] + MINUTE_MS - time.time_ns() // 1_000_000)
        expect("erased words in the release's files", self._secrets(), {"running"})

        target = self._work / "restored"
        self._on_archive("snapshot", "restore", "--to=before-erasure", f"--data={target}")
        restored = self._start(target.name)
        self._compare("after a restore", restored, made["before_erasure"])
        restored.kill()

        server = self._start("data", *self._archived, *ERASING)
        self._compare("after a kill", server, made["before_erasure"])
        self._sync_again(server)
        _switch(server)
        follower.resume(self._program, server, self._work)
        self._finish_erasures(server, made["erasures"])
        server.done("POST", "/v1/snapshots", {"name": "today"})
        server.stop()
        expect("errors in the log", server.errors(), [])
        expect("erased words in today's files", self._secrets(), set())
        self._on_archive("snapshot", "verify", "--restore", f"--data={self._work / 'verified'}")

    def _compare(self, when: str, server: Server, before_erasure: str) -> None:
        for name in (*DEFINITIONS, "products", "products-follow"):
            # A strong read waits for the replay, which a description does not.
            records(server, name)
        _await_standby(server)
        differences = [
            d for answer in load(self._kept / ANSWERS) for d in ask_again(server, answer)
        ]
        expect(f"differences {when}", differences + server.errors(), [])
        for moment in ({"consistency_level": "strong"}, {"as_of": before_erasure}):
            page = server.done("POST", AT + "tickets/vectors/scroll", moment)
            expect(f"tickets {when}", [record["id"] for record in page["vectors"]], ["kept"])
        for id, secret in SECRETS.items():
            _, history = server.call("GET", f"{AT}tickets/vectors/{id}/history", None, STRONG)
            expect(f"an erased word in a history {when}", secret in json.dumps(history), False)

    def _write(self, server: Server, texts: dict[str, str]) -> None:
        for name, text in texts.items():
            file = self._work / "handbook" / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text, encoding="utf-8")
        self._sync(server)
        _upsert(server, "letters", texts)

    def _sync(self, server: Server) -> set[str]:
        """Returns the ids that the run has written or deleted."""
        before, folder = records(server, "handbook"), self._work / "handbook"
        command(self._program, "sync", folder, "--collection=handbook", server=server)
        return written(before, records(server, "handbook"))

    def _sync_again(self, server: Server) -> None:
        # The first run gives the records today's fields, and keeps their passages.
        before = {id: one["passages"] for id, one in records(server, "handbook").items()}
        self._sync(server)
        for id, one in records(server, "handbook").items():
            expect(id, (one["passages"], one["metadata"]["type"]), (before[id], id.split(".")[1]))
        expect("writes of a sync without changes", self._sync(server), set())
        (self._work / "handbook/gear.txt").unlink()
        with (self._work / "handbook/leave.md").open("a") as file:
            file.write("\n# Sabbatical\nAsk a year ahead, and name a deputy.\n")
        expect("writes of a sync", self._sync(server), {"handbook/gear.txt", "handbook/leave.md"})
        search = {"text": "sabatical", "mode": "text"}
        hits = server.done("POST", AT + "handbook/search", search, **STRONG)["results"]
        expect("the new passage", ["Sabbatical" in h["passages"][0]["text"] for h in hits], [True])

    def _finish_erasures(self, server: Server, erasures: dict[str, str]) -> None:
        for state, erasure in erasures.items():
            expect("an erasure", server.done("GET", f"/v1/erasures/{erasure}")["state"], state)
        self._finish(server, erasures["running"])
        for erasure in erasures.values():
            inspected = server.done("GET", f"/v1/erasures/{erasure}/verify")
            states = {place["state"] for place in inspected["places"]}
            expect(f"the places of {inspected}", states, {"clean"})
        expect("tickets after both erasures", set(records(server, "tickets")), {"kept"})

    def _finish(self, server: Server, erasure: str) -> None:
        """Moves the clock past the windows for which an erasure waits."""

        def is_done() -> bool:
            self._move_clock(10 * MINUTE_MS)
            time.sleep(0.1)
            return bool(server.done("GET", f"/v1/erasures/{erasure}")["state"] == "done")

        until(is_done, "the end of the erasure")

    def _secrets(self) -> set[str]:
        """The ids of the erased tickets whose word is in the data directory."""
        files = [file.read_bytes() for file in (self._work / "data").rglob("*") if file.is_file()]
        return {id for id, word in SECRETS.items() if any(word.encode() in file for file in files)}

    def _move_clock(self, millis: int) -> None:
        self._offset_ms += millis
        # The server must never read half a number.
        part = self._work / "clock.part"
        part.write_text(str(self._offset_ms))
        part.replace(self._work / "clock")

    def _start(self, name: str, *options: str) -> Server:
        clock = f"--clock-offset-file={self._work / 'clock'}"
        return Server(self._program, self._work / name, clock, *options)

    def _on_archive(self, *words: str) -> None:
        command(self._program, *words, f"--from={self._work / 'archive'}", self._key)


def _upsert(server: Server, collection: str, texts: dict[str, str]) -> None:
    made = [{"id": id, "text": text} for id, text in texts.items()]
    server.done("POST", f"{AT}{collection}/vectors", {"vectors": made, "ack": "applied"})


def _erase(server: Server, id: str) -> str:
    return str(server.done("POST", "/v1/erasures", {"collection": "tickets", "ids": [id]})["id"])


def _await_standby(server: Server) -> None:
    until(lambda: server.done("GET", AT + "letters")["standby"]["ready"], "the standby")


def _answers(server: Server) -> Iterator[Answered]:
    def read(path: str, body: dict[str, Any] | None = None) -> Answered:
        answered = ask(server, "POST" if body else "GET", AT + path, body, STRONG)
        expect(f"the status of {answered}", answered["status"], 200)
        return answered

    _await_standby(server)
    for name in ("handbook", "letters", "products", "products-follow"):
        yield read(f"{name}/vectors/scroll", {"limit": PAGE, "include": ["metadata", "vector"]})
        yield read(name)
    yield read("handbook/search", BY_MEANING)
    yield read("handbook/search", {"text": "vacation", "mode": "text"})
    yield read("handbook/search", {"text": "brea", "mode": "text", "prefix": True})
    for typo, word in TYPOS.items():
        corrected = read("handbook/search", {"text": typo, "mode": "text"})
        expect("corrections", corrected["answer"].get("corrections"), {typo: word})
        yield corrected
    yield read("letters/search", {"text": "parental leave", "mode": "vector", "exact": True})
    yield read("letters/search", BY_MEANING | {"standby": True})


def _switch(server: Server) -> None:
    """After a switch, searches have the hits that the release's standby had."""

    def hits(standby: bool) -> Any:
        search = BY_MEANING | {"standby": standby}
        return server.done("POST", AT + "letters/search", search, **STRONG)["results"]

    serving, standby = hits(False), hits(True)
    settings = server.done("GET", AT + "letters")["standby_embedding"]
    server.done("PATCH", AT + "letters", {"embedding": settings})
    expect("hits after the switch", hits(False), standby)
    expect("hits of the former embedding", hits(True), serving)
