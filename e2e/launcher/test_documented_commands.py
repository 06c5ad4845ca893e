"""Runs every command of the pages on recovery and on the command line as it is written, in order.

A section that has no scene below is followed all the same, and its commands must succeed. A scene
prepares what the text assumes and checks the results.
"""

from __future__ import annotations

import base64
import contextlib
import email.utils
import hmac
import json
import os
import re
import shutil
import socket
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import httpx

from pages import Command, Reader, sections, text_of
from program import HOME, Program, Server, until

PAGES = (
    "operations/recovery.md",
    "reference/archive.md",
    "reference/cli.md",
    "guides/importing.md",
)
S3_KEY, S3_SECRET = "docs-test", "docs-test-secret"
ORIGINAL = {
    "41": {"text": "a letter about the weather", "year": 2025},
    "42": {"text": "invoice for a garden chair", "year": 2026},
    "43": {"text": "minutes of a meeting", "year": 2026},
}
BOOKS = [
    {"id": "dune", "vector": [0.9, 0.1, 0.3], "title": "Dune", "year": 1965},
    {"id": "solaris", "vector": [0.8, 0.2, 0.4], "title": "Solaris", "year": 1961},
    {"id": "emma", "vector": [0.1, 0.9, 0.2], "title": "Emma", "year": 1815},
]


class Session(Reader):
    """A reader with a running database."""

    database: Server

    def __init__(self, program: Program) -> None:
        super().__init__(program)
        self.start: Command | None = None
        self.archive = program.directory / "backup" / "vecraft"
        self.others: list[Server] = []
        self.variables = {"VECRAFT_ARCHIVE_INTERVAL_S": "1"}

    def use(self, server: Server) -> None:
        self.database = server
        self.variables["VECRAFT_ENDPOINT"] = server.endpoint

    def restart(self) -> None:
        assert self.start
        self.use(self.serve(self.start))

    def follow(self, commands: list[Command]) -> Outputs:
        outputs = Outputs()
        for command in commands:
            if "vecraft standalone" in command.text:
                self.others.append(self.serve(command))
            elif self.start and re.search(r"--data \./data(\s|$)", command.text):
                # One process at a time uses a data directory.
                self.database.stop()
                outputs.append((command.text, self.run(command)))
                self.restart()
            else:
                outputs.append((command.text, self.run(command)))
        return outputs

    def stop_others(self) -> None:
        while self.others:
            self.others.pop().stop()

    def write(self, records: dict[str, dict[str, Any]], request: str | None = None) -> None:
        body = [{"id": id, "text": m["text"], "metadata": m} for id, m in records.items()]
        headers = {"X-Request-Id": request} if request else {}
        self.database.call(
            "POST", "/v1/collections/docs/vectors", {"vectors": body}, headers=headers
        )

    def await_archive(self) -> str:
        """Returns the time up to which the archive then has everything."""
        snapshot = self.database.call("POST", "/v1/snapshots", {})
        self.database.call("DELETE", f"/v1/snapshots/{snapshot['name']}")
        return str(snapshot["time"])

    def problem(self) -> str:
        return str(self.database.http.get("/v1/archive").json().get("problem", ""))

    def snapshots(self) -> list[dict[str, str]]:
        return list(self.database.call("GET", "/v1/snapshots")["snapshots"])


class Outputs(list[tuple[str, str]]):
    def of(self, words: str) -> str:
        """The output of the first command that has these words."""
        return next(out for command, out in self if words in command)


Scene = Callable[[Session, list[Command]], None]
SCENES: dict[str, Scene] = {}


def scene(title: str) -> Callable[[Scene], Scene]:
    return lambda function: SCENES.setdefault(title, function)


def records(server: Server, collection: str = "docs") -> dict[str, Any]:
    body = {"include": ["metadata"], "consistency_level": "strong"}
    page = server.call("POST", f"/v1/collections/{collection}/vectors/scroll", body)
    return {record["id"]: record["metadata"] for record in page["vectors"]}


def closed(session: Session, server: Server, data: str) -> Server:
    """Checks that a server refuses a call without a key, and gives its client the first one."""
    assert server.http.get("/v1/collections").status_code == 401
    key = session.program.directory / data / "admin.key"
    server.http.headers["X-Api-Key"] = key.read_text().strip()
    return server


@contextlib.contextmanager
def s3_bucket(directory: Path, name: str) -> Iterator[str]:
    """The endpoint of an S3 server on this machine that has the bucket."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        endpoint = f"http://127.0.0.1:{free.getsockname()[1]}"
    settings = directory / "s3proxy.conf"
    settings.write_text(
        f"s3proxy.endpoint={endpoint}\ns3proxy.authorization=aws-v2-or-v4\n"
        f"s3proxy.identity={S3_KEY}\ns3proxy.credential={S3_SECRET}\n"
        "jclouds.provider=transient-nio2\n"
    )
    java_home = subprocess.check_output([HOME / "vecraft", "java-home"], text=True).strip()
    jar = HOME / "journal/cloud/target/tools/s3proxy.jar"
    command = [f"{java_home}/bin/java", "-XX:TieredStopAtLevel=1", "-jar", jar, "--properties"]

    def created() -> bool:
        assert process.poll() is None, (directory / "s3proxy.log").read_text()
        date = email.utils.formatdate(usegmt=True)
        signed = hmac.digest(S3_SECRET.encode(), f"PUT\n\n\n{date}\n/{name}".encode(), "sha1")
        headers = {
            "Date": date,
            "Authorization": f"AWS {S3_KEY}:{base64.b64encode(signed).decode()}",
        }
        try:
            httpx.put(f"{endpoint}/{name}", headers=headers, trust_env=False).raise_for_status()
        except httpx.TransportError:
            return False
        return True

    with (
        (directory / "s3proxy.log").open("wb") as log,
        subprocess.Popen([*map(str, command), settings], stdout=log, stderr=log) as process,
    ):
        try:
            until(created, "the S3 server")
            yield endpoint
        finally:
            process.kill()


def archive_to_s3(session: Session, command: Command) -> None:
    """It is an alternative to the command before it, so it gets a separate directory and data."""
    directory = session.program.directory / "s3"
    directory.mkdir()
    with (
        s3_bucket(directory, "bucket") as endpoint,
        contextlib.closing(Program(directory)) as program,
    ):
        reader = Reader(program)
        place = re.findall(r"s3://[^'\s]+", command.text)[0]
        local = place.replace("BUCKET", "bucket") + f"&endpoint={endpoint}"
        reader.placeholders[place] = local
        # Neither the user's credentials nor a proxy or an instance's metadata service is asked.
        reader.variables = {
            **{n: None for n in os.environ if n.startswith("AWS_") or n.lower().endswith("_proxy")},
            "AWS_ACCESS_KEY_ID": S3_KEY,
            "AWS_SECRET_ACCESS_KEY": S3_SECRET,
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_CONFIG_FILE": os.devnull,
            "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
            "VECRAFT_ARCHIVE_INTERVAL_S": "1",
        }
        server = reader.serve(command)
        server.call("PUT", "/v1/collections/cloud", {"dimension": 2})
        server.call("POST", "/v1/collections/cloud/vectors", {"vectors": [{"vector": [1, 2]}]})
        server.call("POST", "/v1/snapshots", {})
        server.stop()
        verified = program.run(
            "snapshot", "verify", "--from", local, "--restore", env=reader.variables
        )
        assert "cloud: 1 record" in verified.stdout
    session.done.append(command)


@scene("Archive the journal")
def archive(session: Session, commands: list[Command]) -> None:
    session.archive.parent.mkdir()
    session.placeholders["/mnt/backup/vecraft"] = str(session.archive)
    session.placeholders["/tmp/check"] = str(session.program.directory / "check")
    session.start = commands[0]
    session.restart()
    session.database.call("PUT", "/v1/collections/docs", {"embedding": {"provider": "hashing"}})
    session.write(ORIGINAL, "first")
    session.placeholders["2026-12-18T09:00:00Z"] = session.await_archive()
    session.placeholders["ID"] = session.database.call("GET", "/v1/cluster")["cluster_id"]
    session.write({"42": {"text": "overwritten", "year": 0}, "44": ORIGINAL["41"]}, "second")
    session.await_archive()
    for command in commands[1:]:
        if "s3://" in command.text:
            archive_to_s3(session, command)
        else:
            session.follow([command])


@scene("Check that it works")
def check(session: Session, commands: list[Command]) -> None:
    outputs = session.follow(commands)
    assert str(session.archive) in outputs.of("status")
    assert "Collections: docs" in outputs.of("--dry-run")
    assert "can be restored" in outputs.of("snapshot verify")
    assert "docs: 4 records" in outputs.of(" --restore")


@scene("A vanished archive")
def vanished(session: Session, commands: list[Command]) -> None:
    session.database.stop()
    shutil.rmtree(session.archive)
    session.restart()
    until(lambda: "the archive is missing" in session.problem(), "the report")
    for command in commands:
        session.run(command)
    until(lambda: not session.problem(), "the new archive")
    session.await_archive()


@scene("Copies of a data directory")
def copies(session: Session, commands: list[Command]) -> None:
    session.database.stop()
    shutil.copytree(session.program.directory / "data", session.program.directory / "staging")
    session.restart()
    session.follow(commands)
    staging = session.program.serve("--data", "staging")
    session.others.append(staging)
    assert staging.call("GET", "/v1/cluster")["cluster_id"] != session.placeholders["ID"]
    assert records(staging) == records(session.database)
    session.await_archive()
    assert not session.problem()


@scene("Repair the journal")
def repair(session: Session, commands: list[Command]) -> None:
    expected = records(session.database)
    session.await_archive()
    for command in commands:
        if "journal repair" not in command.text:
            session.follow([command])
            continue
        session.database.stop()
        for file in (session.program.directory / "data/journal").rglob("*"):
            if file.is_file() and b"garden chair" in (content := file.read_bytes()):
                file.write_bytes(content.replace(b"garden chair", b"GARDEN CHAIR"))
        assert "is repaired" in session.run(command)
        session.restart()
    assert records(session.database) == expected


@scene("Restore a database")
def restore(session: Session, commands: list[Command]) -> None:
    for command in commands:
        if "snapshot restore" in command.text:
            # The page shows alternatives that write to the same directory.
            shutil.rmtree(session.program.directory / "restored", ignore_errors=True)
        session.follow([command])
    restored = closed(session, session.others[-1], "restored")
    assert records(restored) == ORIGINAL
    restored.call("POST", "/v1/snapshots", {})


@scene("Choose the database")
def choose(session: Session, commands: list[Command]) -> None:
    assert len(list((session.archive / "c").iterdir())) == 2
    assert session.placeholders["ID"] in session.follow(commands).of("snapshot info")
    again = session.program.serve("--data", "restored-again")
    assert records(again) == records(session.database)
    again.stop()
    # The rest of the page is about an archive with one database.
    for folder in (session.archive / "c").iterdir():
        if folder.name != session.placeholders["ID"]:
            shutil.rmtree(folder)


@scene("Snapshots")
def snapshots(session: Session, commands: list[Command]) -> None:
    assert "before-migration" in session.follow(commands).of("snapshot list")
    assert ["expires" in snapshot for snapshot in session.snapshots()] == [True]


@scene("Back up daily")
def daily(session: Session, commands: list[Command]) -> None:
    before = len(session.snapshots())
    assert "docs: 4 records" in session.follow(commands).of("snapshot verify")
    assert len(session.snapshots()) == before + 1


@scene("Look into the past")
def past(session: Session, commands: list[Command]) -> None:
    best = session.follow(commands).of("search").splitlines()[1]
    assert best.split()[1] == "42" and "garden chair" in best
    # A later section exports from this server.
    assert records(closed(session, session.others.pop(), "past")) == ORIGINAL


@scene("Find out who changed a record")
def who(session: Session, commands: list[Command]) -> None:
    rows = [line.split() for line in session.follow(commands).of("--id 42").splitlines()[1:]]
    assert [(row[1], row[-1]) for row in rows[-2:]] == [("upsert", "second"), ("upsert", "first")]


@scene("Get a collection or records back")
def get_back(session: Session, commands: list[Command]) -> None:
    damaged = records(session.database)
    for command in commands:
        if "vecraft export" in command.text:
            assert records(session.database) == ORIGINAL
            assert records(session.database, "docs-before") == damaged
            session.write({"42": {"text": "overwritten again", "year": 0}})
        session.follow([command])
    assert records(session.database) == ORIGINAL


@scene("Undo one request")
def undo(session: Session, commands: list[Command]) -> None:
    for number, command in enumerate(commands):
        request = session.placeholders["REQUEST"] = f"mistake-{number}"
        session.write({"42": {"text": request}, "45": {"text": request}}, request)
        out = session.run(command)
        assert request in out
        if "--dry-run" in command.text or "undo" not in command.text:
            assert records(session.database)["45"] == {"text": request}
            session.database.run("undo", request)
        assert records(session.database) == ORIGINAL


@scene("Search results")
def search(session: Session, commands: list[Command]) -> None:
    body = [
        {"id": b["id"], "vector": b["vector"], "metadata": {"title": b["title"], "year": b["year"]}}
        for b in BOOKS
    ]
    session.database.call("PUT", "/v1/collections/books", {"dimension": 3})
    session.database.call(
        "POST", "/v1/collections/books/vectors", {"vectors": body, "ack": "applied"}
    )
    assert any(command.shown for command in commands)
    session.follow(commands)
    session.database.call("DELETE", "/v1/collections/books")


@scene("Import")
def import_file(session: Session, commands: list[Command]) -> None:
    (session.program.directory / "books.jsonl").write_text("\n".join(map(json.dumps, BOOKS)))
    session.follow(commands)
    assert records(session.database, "books")["emma"] == {"title": "Emma", "year": 1815}
    assert session.database.call("GET", "/v1/collections/books")["schema"]["year"] == "integer"


@scene("Export")
def export(session: Session, commands: list[Command]) -> None:
    session.follow(commands)
    assert records(session.database, "books-copy") == records(session.database, "books")
    directory = session.program.directory
    assert len((directory / "books-copy.jsonl").read_text().splitlines()) == len(BOOKS)
    definition = json.loads((directory / "books-copy.jsonl.collection.json").read_text())
    assert definition["schema"] == {"year": "integer"}


def follow(page: str, session: Session) -> None:
    for section in sections(page):
        print(f"{page}: {section.title}")
        if section.title in SCENES:
            SCENES[section.title](session, section.commands)
        else:
            session.follow(section.commands)
        missed = [c.text for c in section.commands if not any(c is d for d in session.done)]
        assert not missed, f"{page}, {section.title}: not run"
        session.stop_others()


def test_recovery(program: Program) -> None:
    session = Session(program)
    follow("operations/recovery.md", session)
    follow("reference/archive.md", session)


def test_command_line(program: Program) -> None:
    session = Session(program)
    session.use(program.serve("--data", "data"))
    session.variables["COLUMNS"] = None
    follow("reference/cli.md", session)
    follow("guides/importing.md", session)


def test_every_scene_has_its_section() -> None:
    titles = {s.title for page in PAGES for s in sections(page) if s.commands}
    assert set(SCENES) <= titles


def offered(program: Program, *group: str) -> set[str]:
    """The commands that the help of a group lists."""
    listed = program.run(*group, "--help").stdout.partition("\nCommands:\n")[2].partition("\n\n")[0]
    return {" ".join([*group, name]) for name in re.findall(r"^  ([a-z][\w-]*)", listed, re.M)} - {
        " ".join([*group, "help"])
    }


def test_the_table_of_commands_is_complete_and_true(program: Program) -> None:
    documented = set(re.findall(r"^###? ([a-z].*)", text_of("reference/cli-reference.md"), re.M))
    commands = offered(program)
    for name in sorted(commands):
        commands |= offered(program, name)
    assert documented == commands

    guide = text_of("reference/cli.md").partition("| task | commands |")[2].partition("\n## ")[0]
    launcher = (HOME / "vecraft").read_text()
    of_launcher = set(re.findall(r"^  (build|image|package|test[\w-]*)\)$", launcher, re.M))
    assert set(re.findall(r"`(.*?)`", guide)) - commands - of_launcher == set()


def test_the_options_of_the_pages_exist(program: Program) -> None:
    known = set(re.findall(r"--[a-z][\w-]*", program.run("completion").stdout))
    for page in PAGES:
        without_aws = re.sub(r"`aws [^`]*`", "", text_of(page))
        assert set(re.findall(r"(?<![\w-])--[a-z][\w-]*", without_aws)) - known == set(), page
