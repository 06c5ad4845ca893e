"""`vecraft undo` and `vecraft journal changes`."""

from __future__ import annotations

import contextlib
import json
import re
import signal
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from program import LAUNCHER, Program, Server, until

Json = dict[str, Any]


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Program]:
    with contextlib.closing(Program(tmp_path_factory.mktemp("undo"))) as made:
        yield made


@pytest.fixture(scope="module")
def server(home: Program) -> Server:
    archive = ["--archive", "A", "--archive-interval-s", 1]
    # The limit is below the size of the batches in which an undo deletes.
    return home.serve("--data", "data", *archive, "--max-transaction-operations", 100)


def send(server: Server, request: str, method: str, path: str, body: object = None) -> Any:
    return server.call(method, "/v1/" + path, body, headers={"X-Request-Id": request})


def record(id: object, value: float = 1, **more: object) -> Json:
    return {"id": str(id), "vector": [value, 0.1], "metadata": {"n": value}, **more}


def upsert(server: Server, name: str, records: list[Json], request: str | None = None) -> None:
    if server.http.get(f"/v1/collections/{name}").status_code == 404:
        server.call("PUT", f"/v1/collections/{name}", {"dimension": 2})
    headers = {"X-Request-Id": request} if request else {}
    server.call("POST", f"/v1/collections/{name}/vectors", {"vectors": records}, headers=headers)


def delete(server: Server, name: str, *ids: str) -> None:
    server.call("POST", f"/v1/collections/{name}/vectors/delete", {"ids": ids})


def content(server: Server, name: str) -> Json:
    """The vectors and the metadata of each record, with numbers as the server writes them."""
    body = {"limit": 10_000, "include": ["vector", "metadata"], "consistency_level": "strong"}
    response = server.http.post(f"/v1/collections/{name}/vectors/scroll", json=body)
    page = json.loads(response.text, parse_float=str)
    assert "cursor" not in page
    return {
        found["id"]: (found.get("vector"), found["metadata"], found.get("vectors"))
        for found in page["vectors"]
    }


def undo(server: Server, *arguments: object, code: int = 0) -> Json:
    """The counts that are not 0, and the listed records."""
    answer = json.loads(server.run("undo", *arguments, "--json", code=code).stdout)
    listed = sorted(f"{found['collection']}/{found['id']}" for found in answer["records"])
    counts = {action: count for action, count in answer["counts"].items() if count}
    return counts | ({"listed": listed} if listed else {})


def changes(server: Server, *options: object) -> Any:
    return json.loads(server.run("journal", "changes", "--from", "A", "--json", *options).stdout)


def archive_everything(server: Server) -> None:
    server.call("POST", "/v1/snapshots", {})


def test_an_upsert_is_undone_except_for_what_was_changed_since(server: Server) -> None:
    odd = {
        "id": "ü/..",
        "vector": [-0.0, 3.1415927],
        "metadata": {"big": 2**63 - 1, "t": ["é", {}]},
    }
    upsert(server, "upserts", [odd, *(record(i) for i in range(1500))])
    expected = content(server, "upserts")
    mistake = [record(i, 2) for i in [odd["id"], *range(1, 1800)]]
    upsert(server, "upserts", [*mistake, record(0, 2, if_absent=True)], "overwrite")
    upsert(server, "upserts", [record(7, 3), record(1700, 3)])
    delete(server, "upserts", "8", "1701")
    damaged = content(server, "upserts")
    del expected["8"]
    expected |= {id: damaged[id] for id in ("7", "1700")}

    shown = server.run("undo", "overwrite", "--dry-run").stdout
    rows = [line.split() for line in shown.splitlines()]
    assert ["upserts", "1498", "0", "298", "1", "1", "3"] in rows
    assert ["upserts", "1799", "delete"] in rows
    assert ["upserts", "7", "leave", "changed", "since"] in rows
    assert content(server, "upserts") == damaged

    left = {"no_effect": 1, "leave": 3, "listed": ["upserts/1700", "upserts/7", "upserts/8"]}
    assert undo(server, "overwrite", code=4) == left | {
        "restore": 1498,
        "delete": 298,
        "as_before": 1,
    }
    assert content(server, "upserts") == expected
    assert undo(server, "overwrite", code=4) == left | {"as_before": 1797}
    assert content(server, "upserts") == expected


@pytest.mark.last_tier
def test_a_delete_by_filter_is_listed_and_undone_whole(server: Server) -> None:
    # A shard's deletes are journaled in parts of 5,000.
    server.call("PUT", "/v1/collections/many", {"dimension": 2, "shards": 1})
    upsert(server, "many", [record(i) for i in range(5600)])
    expected = content(server, "many")
    send(server, "oops", "POST", "collections/many/vectors/delete", {"filters": {"n": 1}})
    upsert(server, "many", [record("1")])
    delete(server, "many", "1")
    del expected["1"]
    archive_everything(server)

    listed = changes(server, "--request", "oops")
    assert (len(listed["changes"]), listed["truncated"]) == (5600, False)
    assert {change["request_id"] for change in listed["changes"]} == {"oops"}
    cut = server.run("journal", "changes", "--from", "A", "--collection", "many", "--json")
    assert (len(json.loads(cut.stdout)["changes"]), json.loads(cut.stdout)["truncated"]) == (
        1000,
        True,
    )
    assert "only the newest 1,000 changes" in cut.stderr
    assert "gap" not in cut.stderr

    assert undo(server, "oops", code=4) == {"recreate": 5599, "leave": 1, "listed": ["many/1"]}
    assert content(server, "many") == expected


@pytest.mark.last_tier
def test_an_undo_that_was_killed_is_repeated(home: Program, server: Server) -> None:
    upsert(server, "killed", [record(i) for i in range(4000)])
    expected = content(server, "killed")
    upsert(server, "killed", [record(i, 2) for i in range(5000)], "killed")
    environment = home.environment({"VECRAFT_ENDPOINT": server.endpoint})
    with subprocess.Popen([LAUNCHER, "undo", "killed"], env=environment) as running:
        count = "/v1/collections/killed/vectors/count"
        restored = {"filters": {"n": 1}, "consistency_level": "strong"}
        until(lambda: server.call("POST", count, restored)["count"], "the first records")
        running.kill()
    counts = undo(server, "killed")
    assert counts["as_before"] > 0
    assert set(counts) <= {"as_before", "restore", "delete"}
    assert content(server, "killed") == expected


def test_requests_are_undone_from_the_newest_on(server: Server) -> None:
    for name in ("left", "right"):
        upsert(server, name, [record("a"), record("b")])
    expected = [content(server, "left"), content(server, "right")]
    operations = [
        {"collection": "left", "patch": {"id": "a", "metadata": {"n": None, "new": True}}},
        {"collection": "left", "upsert": record("c")},
        {"collection": "right", "delete": {"id": "b"}},
    ]
    send(server, "both", "POST", "transactions", {"operations": operations})
    send(server, "patch", "PATCH", "collections/left/vectors/a", {"metadata": {"later": 1}})
    send(server, "swap", "POST", "collections/swap", {"a": "left", "b": "right"})

    assert "vecraft collection swap left right" in server.run("undo", "swap", code=1).stderr
    assert undo(server, "patch") == {"restore": 1}
    assert undo(server, "both") == {"restore": 1, "recreate": 1, "delete": 1}
    assert [content(server, "right"), content(server, "left")] == expected
    # The undo of a transaction is one transaction.
    paths = ["/v1/collections/right/vectors/a", "/v1/collections/left/vectors/b"]
    assert len({server.call("GET", path)["version"] for path in paths}) == 1


@pytest.mark.last_tier
def test_a_record_that_is_written_during_the_undo_is_left(home: Program, server: Server) -> None:
    server.call("PUT", "/v1/collections/race", {"dimension": 2, "shards": 1})
    upsert(server, "race", [record(i) for i in range(3000)])
    upsert(server, "race", [record(i, 2) for i in range(3001)], "race")
    environment = home.environment({"VECRAFT_ENDPOINT": server.endpoint})
    command = [LAUNCHER, "undo", "race"]
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as running:
        assert running.stdout
        # The plan is printed when it is complete, and these two records are its last ones.
        assert running.stdout.readline().startswith("Request race of ")
        running.send_signal(signal.SIGSTOP)
        try:
            upsert(server, "race", [record(2999, 3), record(3000, 3)])
        finally:
            running.send_signal(signal.SIGCONT)
        print(running.communicate()[0])
    values = [metadata["n"] for _, metadata, _ in content(server, "race").values()]
    assert sorted(values) == [1] * 2999 + [3, 3]


@pytest.mark.last_tier
def test_a_record_that_no_longer_fits_the_schema_is_left(server: Server) -> None:
    upsert(server, "typed", [record("a", metadata={"n": "one"}), record("b")])
    upsert(server, "typed", [record("a", 2), record("b", 2)], "typed")
    server.call("PATCH", "/v1/collections/typed", {"schema": {"n": "integer"}})
    assert re.search(
        r"typed +a +leave +refused: .*integer", server.run("undo", "typed", code=4).stdout
    )
    assert {id: found[1]["n"] for id, found in content(server, "typed").items()} == {"a": 2, "b": 1}


@pytest.mark.last_tier
def test_a_batch_that_writes_records_several_times_is_undone(server: Server) -> None:
    empty = {"id": "empty", "vectors": {}}
    upsert(server, "batch", [empty, *(record(id) for id in ("patched", "again", "matched"))])
    expected = content(server, "batch")
    operations = [
        {"patch": [{"id": "patched", "replace": True, "metadata": {"o": None}}]},
        {"upsert": [record("patched", 5)], "if_matches": "n = 99"},
        {"delete": [{"id": "again"}, {"id": "empty"}]},
        {"upsert": [record("again", 2), record("passing", 3), record("new", 2)]},
        {"delete_matching": "n = 99"},
        {"patch_matching": {"filters": "n < 3", "remove": ["n"], "at": "o", "metadata": {"p": 1}}},
        {"delete_matching": "n = 3"},
    ]
    send(server, "batch", "POST", "collections/batch/vectors/batch", {"operations": operations})
    assert undo(server, "batch") == {"restore": 3, "recreate": 1, "delete": 1, "as_before": 1}
    assert content(server, "batch") == expected


@pytest.mark.last_tier
def test_a_vector_that_was_dropped_since_does_not_come_back_from_the_archive(
    program: Program,
) -> None:
    clock = program.directory / "clock"
    clock.write_text("0")
    server = program.serve(
        "--data", "data", "--archive", "A", "--archive-interval-s", 1, "--clock-offset-file", clock
    )
    path = "/v1/collections/dropped"
    one = {"dimension": 1, "metric": "l2"}
    names = ("gone", "kept", "redefined")
    server.call("PUT", path, {"dimension": 2, "vectors": dict.fromkeys(names, one)})
    upsert(server, "dropped", [record("a", vectors={name: [-0.0] for name in names})])
    upsert(server, "dropped", [record("a", 2)], "before-the-drop")
    server.call("PATCH", path, {"vectors": {"gone": None, "redefined": None}})
    server.call("PATCH", path, {"vectors": {"redefined": one}})
    archive_everything(server)
    then = {"ids": ["a"], "as_of": server.call("GET", f"{path}/vectors/a")["version"]}
    clock.write_text(str(2 * 3600 * 1000))

    def forgotten() -> bool:
        upsert(server, "other", [record("tick")])
        return "snapshot_expired" in server.http.post(f"{path}/vectors/get", json=then).text

    until(forgotten, "the end of the window")
    assert undo(server, "before-the-drop", "--from", "A") == {"restore": 1}
    assert content(server, "dropped") == {"a": (["1.0", "0.1"], {"n": 1}, {"kept": ["-0.0"]})}


def test_changes_of_collections_are_listed_and_explained(server: Server) -> None:
    send(server, "create", "PUT", "collections/old", {"dimension": 2})
    upsert(server, "old", [record("a")], "fill")
    send(server, "alter", "PATCH", "collections/old", {"schema": {"n": "integer"}})
    assert "vecraft collection alter" in server.run("undo", "alter", code=1).stderr
    send(server, "drop", "DELETE", "collections/old")
    archive_everything(server)

    listed = changes(server, "--collection", "old")["changes"]
    assert [(change["kind"], change["request_id"], change["detail"]) for change in listed] == [
        ("drop_collection", "drop", ""),
        ("alter_collection", "alter", "schema"),
        ("upsert", "fill", ""),
        ("create_collection", "create", ""),
    ]
    assert changes(server, "--since", listed[0]["time"])["changes"][-1] == listed[0]
    assert "drop_collection old\n" in server.run("journal", "records", 1, "--limit", 99).stdout
    assert "dropped since" in server.run("undo", "fill", code=3).stderr

    advice = server.run("undo", "drop", "--from", "A", code=1).stderr
    command = next(line for line in advice.splitlines() if line.startswith("  vecraft "))
    restored = server.run(*command.replace("'", "").split()[1:])
    assert list(content(server, "old")) == ["a"]
    assert "admin.key" not in restored.stderr


def test_unknown_requests_and_cut_lists_are_reported(server: Server) -> None:
    upsert(server, "lists", [record("a")])
    upsert(server, "lists", [record("a", 2)])
    archive_everything(server)
    assert "no request typo" in server.run("undo", "typo", code=3).stderr
    unknown = server.run("journal", "changes", "--from", "A", "--request", "typo", code=3)
    assert "no change of request typo" in unknown.stderr
    assert "only the newest 1 " in server.run("history", "lists", "a", "--limit", 1).stderr
    assert "continue with --from 2" in server.run("journal", "records", 1, "--limit", 1).stderr


@pytest.mark.last_tier
def test_beyond_the_time_travel_window_the_archive_is_needed(program: Program) -> None:
    clock = program.directory / "clock"
    clock.write_text("0")
    server = program.serve(
        "--data", "data", "--archive", "A", "--archive-interval-s", 1, "--clock-offset-file", clock
    )
    upsert(server, "docs", [record(id) for id in "abcd"])
    upsert(server, "other", [record("a")])
    expected = [content(server, "docs"), content(server, "other")]
    operations = [
        {"collection": "docs", "upsert": record("a", 2)},
        {"collection": "docs", "delete": {"id": "b"}},
        {"collection": "docs", "delete": {"id": "c"}},
        {"collection": "other", "patch": {"id": "a", "metadata": {"n": 2}}},
    ]
    send(server, "old", "POST", "transactions", {"operations": operations})
    upsert(server, "docs", [record("c")])
    delete(server, "docs", "c")
    del expected[0]["c"]

    clock.write_text(str(2 * 3600 * 1000))
    history = "/v1/collections/docs/vectors/b/history"

    def forgotten() -> bool:
        # A partition forgets request ids when it gets a later record.
        tick = {"collection": "other", "delete": {"id": "none"}}
        server.call("POST", "/v1/transactions", {"operations": [tick]})
        server.call("POST", "/v1/collections/docs/compact")
        return server.http.get(history).status_code == 404

    until(forgotten, "the compaction")
    upsert(server, "docs", [record("e")], "old")
    archive_everything(server)
    damaged = content(server, "docs")
    expected[0]["e"] = damaged["e"]

    several = server.run("undo", "old", code=2).stderr
    assert "several requests have the id old" in several
    first = ["old", "--until", several.splitlines()[-3].split()[0]]
    assert "Add --from ARCHIVE" in server.run("undo", *first, code=1).stderr
    assert content(server, "docs") == damaged
    counts = undo(server, *first, "--from", "A", code=4)
    assert counts == {"restore": 2, "recreate": 1, "leave": 1, "listed": ["docs/c"]}
    assert [content(server, "docs"), content(server, "other")] == expected
    assert not [path for path in (program.directory / ".vecraft").rglob("*") if path.is_file()]


@pytest.mark.last_tier
def test_a_list_of_changes_names_a_gap(program: Program) -> None:
    server = program.serve("--data", "data", "--archive", "A", "--archive-interval-s", 1)
    for value in (1, 2, 3):
        upsert(server, "docs", [record("a", value)])
        archive_everything(server)
    server.stop()
    objects = [sorted(log.iterdir()) for log in program.directory.glob("A/c/*/*/log/00[34]")]
    max(objects, key=len)[-2].unlink()
    assert "the archive has a gap" in program.run("journal", "changes", "--from", "A").stderr


@pytest.mark.last_tier
def test_a_request_that_the_journal_has_lost_is_undone_from_the_archive(program: Program) -> None:
    server = program.serve(
        *["--data", "data", "--archive", "A", "--archive-interval-s", 1, "--data-partitions", 1],
        *["--journal-keep-bytes", 1_000_000, "--checkpoint-interval-ms", 500],
        *["--dedup-window-s", 2, "--max-timeout-ms", 15_000, "--default-timeout-ms", 15_000],
    )
    for name in ("docs", "padding"):
        definition = {"dimension": 2, "shards": 1, "time_travel_window_s": 5}
        server.call("PUT", f"/v1/collections/{name}", definition)
    upsert(server, "docs", [record(i) for i in range(20)])
    expected = content(server, "docs")
    upsert(server, "docs", [record(i, 2) for i in range(30)], "lost")
    for _ in range(60):
        upsert(server, "padding", [record(i, metadata={"pad": "x" * 50_000}) for i in range(50)])

    def lost() -> bool:
        upsert(server, "padding", [record("tick")])
        upsert(server, "docs", [record(0, if_absent=True)])
        return server.http.get("/v1/operations/lost").status_code == 404

    until(lost, "the cut of the journal")
    assert "add --from ARCHIVE" in server.run("undo", "lost", code=3).stderr
    assert undo(server, "lost", "--from", "A") == {"restore": 20, "delete": 10}
    assert content(server, "docs") == expected


def test_moments_are_taken_as_people_type_them(server: Server) -> None:
    upsert(server, "moments", [record("a")])
    time = server.call("POST", "/v1/snapshots", {"at": "now"})["time"]
    upsert(server, "moments", [record("a", 2)])
    restore = ["snapshot", "restore", "--from", "A", "--data", "x", "--dry-run", "--to"]

    assert f"Moment: {time}" in server.run(*restore, time.replace("Z", "+0000")).stdout
    assert "read as a version" in server.run(*restore, 1798268139, code=1).stderr
    assert "07:00+01:00" in server.run(*restore, "2026-12-26 07:00", code=1).stderr
    assert "nothing had been created yet" in server.run(*restore, "yesterday", code=1).stderr
    get = ["get", "moments", "a", "--json", "--as-of"]
    typed = time.replace("T", " ").replace("Z", " UTC")
    assert json.loads(server.run(*get, typed).stdout)["metadata"] == {"n": 1}
    assert "read as a version" in server.run(*get, 20261226, code=2).stderr
    assert changes(server, "--until", "2 hours ago")["changes"] == []
    assert changes(server, "--since", "10 minutes ago", "--collection", "moments")["changes"]
