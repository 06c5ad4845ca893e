"""That only `vecraft bench` loads the bench, as the JVM's own log of classes shows."""

import os
import re
from pathlib import Path

from program import Environment, Program


def logging_to(log: Path) -> Environment:
    options = os.environ.get("VECRAFT_JAVA_OPTS", "")
    return {"VECRAFT_JAVA_OPTS": f"{options} -Xlog:class+load:file={log}"}


def packages_in(log: Path) -> set[str]:
    packages = set(re.findall(r"\] (io\.vecraft[.a-z0-9]*)\.[A-Z]", log.read_text()))
    assert "io.vecraft.program.cli" in packages
    return packages


def test_a_server_and_its_client_load_nothing_of_it(program: Program, tmp_path: Path) -> None:
    # The second setting belongs to other commands, so the server must look at those.
    (tmp_path / "settings").write_text("max-k=100\nendpoint=http://127.0.0.1:1\n")
    server = program.serve("--data=data", "--config=settings", env=logging_to(tmp_path / "server"))
    server.run("collections", "list", env=logging_to(tmp_path / "client"))
    server.stop()

    for log in ("server", "client"):
        assert not [name for name in packages_in(tmp_path / log) if ".bench" in name]


def test_completion_loads_only_its_commands(program: Program, tmp_path: Path) -> None:
    # No other command has this setting.
    (tmp_path / "settings").write_text("sentences=0\n")
    environment = {**logging_to(tmp_path / "classes"), "VECRAFT_CONFIG": "settings"}
    assert "--no-peers" in program.run("completion", env=environment).stdout

    loaded = [name for name in packages_in(tmp_path / "classes") if ".bench" in name]
    assert loaded == ["io.vecraft.program.cli.bench"]
