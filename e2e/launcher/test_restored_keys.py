"""A database with keys is not opened to everybody in silence."""

from __future__ import annotations

import shlex

from program import Program

OPEN = "this database has keys or identities, but keys are not required"


def test_a_restore_proposes_keys_and_a_start_without_them_warns(program: Program) -> None:
    original = program.serve("--data", "data", "--archive", "the archive")
    env = {"VECRAFT_ENDPOINT": original.endpoint}
    assert "warning: without --grant" in program.run("key", "create", "all", env=env).stderr
    assert "warning" not in program.run("key", "create", "one", "--grant=read", env=env).stderr
    keys = original.call("GET", "/v1/keys")["keys"]
    assert [key["grants"] for key in keys] == [["read"], ["read"]]
    original.call("POST", "/v1/snapshots", {})
    original.stop()
    assert OPEN not in original.log()

    printed = program.run("snapshot", "restore", "--from", "the archive", "--data", "new").stdout
    proposed = program.serve(*shlex.split(printed.partition("vecraft standalone")[2]))
    assert proposed.http.get("/v1/collections").status_code == 401
    proposed.stop()
    assert OPEN not in proposed.log()

    (program.directory / "new/admin.key").unlink()
    assert OPEN in program.serve("--data", "new").log()
