"""The program in the environments of cron, containers and machines that serve other programs."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from machine import IN_NAMESPACE, LINUX_ONLY, needs, needs_mounts
from program import HOME, LAUNCHER, TIMEOUT_S, Environment, Program, Server

NO_LOCALE: Environment = {name: None for name in os.environ if name.startswith(("LC_", "LANG"))}
LATIN1 = "de_DE.ISO-8859-1"


def as_bytes(text: str, encoding: str) -> str:
    """The argument whose bytes are the text in that encoding."""
    return os.fsdecode(text.encode(encoding))


@pytest.fixture(scope="session")
def latin1(tmp_path_factory: pytest.TempPathFactory) -> Environment:
    """An installed locale whose character set is Latin-1."""
    folder = tmp_path_factory.mktemp("locales")
    needs("the package locales", "localedef", "-i", "de_DE", "-f", "ISO-8859-1", folder / LATIN1)
    return {**NO_LOCALE, "LOCPATH": f"{folder}:/usr/lib/locale", "LANG": LATIN1}


def fill(server: Server, name: str, *ids: str) -> None:
    """Creates a collection in which the field `city` of a record is its id."""
    server.call("PUT", f"/v1/collections/{name}", {"dimension": 2})
    records = [{"id": each, "vector": [1, 0], "metadata": {"city": each}} for each in ids]
    server.call("POST", f"/v1/collections/{name}/vectors", {"vectors": records})


def ids_of(server: Server, name: str) -> list[str]:
    page = server.call(
        "POST", f"/v1/collections/{name}/vectors/scroll", {"consistency_level": "strong"}
    )
    return sorted(record["id"] for record in page["vectors"])


@pytest.mark.parametrize(
    ("name", "locale"),
    [
        ("c", {"LC_ALL": "C"}),
        ("unset", {}),
        ("missing", {"LANG": "xx_XX.UTF-8"}),
        ("partly", {"LANG": "C.UTF-8", "LC_TIME": "xx_XX.UTF-8"}),
    ],
)
def test_a_filter_arrives_without_a_utf8_locale(
    shared_server: Server, name: str, locale: Environment
) -> None:
    name = f"locale-{name}"
    fill(shared_server, name, "Zürich", "Bern")
    shared_server.run("delete", name, "--filter", "city != 'Zürich'", env={**NO_LOCALE, **locale})
    assert ids_of(shared_server, name) == ["Zürich"]


def test_a_latin1_locale_takes_latin1_and_utf8(shared_server: Server, latin1: Environment) -> None:
    fill(shared_server, "latin1", "Zürich", "Genève", "Bern")
    shared_server.run("delete", "latin1", as_bytes("Zürich", "latin-1"), env=latin1)
    shared_server.run("delete", "latin1", as_bytes("Genève", "utf-8"), env=latin1)
    assert ids_of(shared_server, "latin1") == ["Bern"]


def test_bytes_that_cannot_be_decoded_are_refused(shared_server: Server) -> None:
    fill(shared_server, "undecodable", "Zürich", "Bern")
    other = as_bytes("city != 'Zürich'", "latin-1")
    typed = shared_server.run(
        "delete", "undecodable", "--filter", other, env={"LC_ALL": "POSIX"}, code=2
    )
    assert "is not valid UTF-8" in typed.stderr and "the locale POSIX" in typed.stderr
    inherited = shared_server.run("delete", "undecodable", env={"VECRAFT_FILTER": other}, code=2)
    assert "the environment variable VECRAFT_FILTER is not valid UTF-8" in inherited.stderr
    assert ids_of(shared_server, "undecodable") == ["Bern", "Zürich"]


@LINUX_ONLY
def test_a_directory_that_cannot_be_decoded_gets_no_twin(tmp_path: Path) -> None:
    directory = tmp_path / as_bytes("Müller", "latin-1")
    directory.mkdir()
    refused = Program(directory).run("standalone", "--data", "data", "--port", 0, code=2)
    assert "the name of the current directory" in refused.stderr
    assert list(tmp_path.iterdir()) == [directory]


@LINUX_ONLY
def test_unusual_ids_are_taken_literally(shared_server: Server) -> None:
    fill(shared_server, "literal", "@@a", "@a", "Z\ufffdrich")
    shared_server.run("delete", "literal", "@@a", "Z\ufffdrich")
    assert ids_of(shared_server, "literal") == ["@a"]


@pytest.mark.last_tier
def test_a_server_under_cron_and_its_weekly_check(program: Program, tmp_path: Path) -> None:
    foreign = {
        **NO_LOCALE,
        "JAVA_TOOL_OPTIONS": "-XX:+UseParallelGC -Xms2g",
        "VECRAFT_ARCHIVE": "Größe",
    }
    server = program.serve("--data", "Müller", env=foreign)
    fill(server, "cities", "Zürich", "Bern")
    server.stop()
    assert (tmp_path / "Müller/journal").is_dir() and (tmp_path / "Größe/c").is_dir()
    checked = program.run("snapshot", "verify", "--from", "Größe", "--restore", env=foreign)
    assert "cities: 2 records" in checked.stdout


def jvm_flags(program: Program, *arguments: str, env: Environment) -> str:
    """The flags of the JVM that runs a command."""
    options = f"{env.get('VECRAFT_JAVA_OPTS', '')} -XX:+PrintCommandLineFlags"
    done = program.run(*arguments, "--help", env={**env, "VECRAFT_JAVA_OPTS": options}, code=None)
    assert "Usage: vecraft" in done.stdout + done.stderr
    return done.stdout


@pytest.mark.parametrize(
    ("command", "collector"),
    [
        ("snapshot --json verify", "G1"),
        ("collection --json restore", "G1"),
        ("undo r --from=archive", "G1"),
        ("snapshot list", "Serial"),
    ],
)
def test_commands_with_an_engine_get_the_flags_of_a_server(
    program: Program, command: str, collector: str
) -> None:
    assert f"-XX:+Use{collector}GC" in jvm_flags(program, *command.split(), env={})


@pytest.mark.parametrize("variable", ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"])
def test_options_for_other_programs_do_not_stop_a_command(program: Program, variable: str) -> None:
    options = '-XX:+UseG1GC\n-Xms2g -Xshare:off "-XX:ErrorFile=two words" -XX:MaxPermSize=256m'
    flags = jvm_flags(program, "status", env={variable: options})
    assert "-XX:+UseSerialGC" in flags and "-XX:ErrorFile=two words" in flags


@pytest.mark.parametrize("option", ["-XX:NewSize=96m", "-XX:MinHeapFreeRatio=65"])
def test_sizes_of_the_user_replace_those_of_a_small_server(program: Program, option: str) -> None:
    own = {"VECRAFT_JAVA_OPTS": option}
    assert "-XX:+UseG1GC" in jvm_flags(program, "standalone", "--exit-when-unused", env=own)


def test_options_for_vecraft_choose_the_collector(program: Program) -> None:
    options = {"VECRAFT_JAVA_OPTS": "-XX:+UseParallelGC -Xms2g", "VECRAFT_HEAP": "2g"}
    assert "-XX:+UseParallelGC" in jvm_flags(program, "status", env=options)
    assert f"-XX:InitialHeapSize={2 << 30}" in jvm_flags(program, "standalone", env=options)


def test_the_class_cache_holds_no_machine_code(program: Program) -> None:
    assert "-XX:-AOTAdapterCaching" in jvm_flags(program, "status", env={})


@pytest.mark.parametrize("command", ["status", "standalone", "storage"])
@pytest.mark.parametrize("heap", ["", "6g"])
def test_the_jvm_accepts_the_class_cache(program: Program, command: str, heap: str) -> None:
    """Otherwise it would start without a word, only slower."""
    strict = {"VECRAFT_JAVA_OPTS": "-XX:AOTMode=on -Xlog:aot", "VECRAFT_HEAP": heap}
    assert "Using AOT-linked classes: true" in program.run(command, "--help", env=strict).stdout


def test_recording_the_class_cache_ignores_the_options_of_the_user(
    program: Program, tmp_path: Path
) -> None:
    program.run("train", env={"VECRAFT_ARCHIVE": str(tmp_path / "archive")})
    assert not (tmp_path / "archive").exists()


def test_the_port_of_a_kubernetes_service_is_no_option(program: Program, tmp_path: Path) -> None:
    # The file's value counts only if the variable is ignored.
    (tmp_path / "settings").write_text("port=many\n")
    refused = program.run(
        "standalone", "--config", "settings", env={"VECRAFT_PORT": "tcp://127.0.0.1:1"}, code=2
    )
    assert "'many'" in refused.stderr
    assert "--port is set by the configuration settings." in refused.stderr


def test_a_setting_that_no_command_has_is_refused(program: Program, tmp_path: Path) -> None:
    (tmp_path / "settings").write_text("port=1\nprot=2\n")
    refused = program.run("status", env={"VECRAFT_CONFIG": "settings"}, code=2)
    assert "the configuration sets 'prot', which no command has" in refused.stderr


@pytest.mark.parametrize("option", ["port", "max-k"])
def test_an_error_names_the_variable_of_a_value(program: Program, option: str) -> None:
    variable = "VECRAFT_" + option.upper().replace("-", "_")
    refused = program.run("standalone", env={variable: "many"}, code=2)
    assert f"--{option} is set by the environment variable {variable}." in refused.stderr


def test_an_error_about_a_typed_value_names_no_variable(program: Program) -> None:
    refused = program.run("standalone", "--port=many", env={"VECRAFT_PORT": "1"}, code=2)
    assert "VECRAFT_PORT" not in refused.stderr


@pytest.mark.last_tier
def test_the_quickstart_ignores_the_key_of_another_server(program: Program) -> None:
    exported = {"VECRAFT_API_KEY": "the-key-of-a-cluster"}
    done = program.run("quickstart", "--no-model", "--data", "tour", env=exported)
    assert "chunks are searchable" in done.stdout


@pytest.mark.last_tier
def test_an_unusable_temporary_directory_is_no_damage(program: Program, tmp_path: Path) -> None:
    program.serve("--data", "data").stop()
    (tmp_path / "file").touch()
    missing = {"JDK_JAVA_OPTIONS": f"-Djava.io.tmpdir={tmp_path}/file/tmp"}
    failed = program.run("standalone", "--data", "data", "--port", 0, env=missing, code=1)
    assert f"{tmp_path}/file/tmp does not exist; name another" in failed.stderr.splitlines()[-1]
    assert not (tmp_path / "data/meta.db.damaged").exists()


@pytest.mark.last_tier
def test_a_server_runs_with_a_noexec_temporary_directory(tmp_path: Path) -> None:
    needs_mounts()
    # The checkout and TMPDIR may be below /tmp, and stay executable.
    script = """
        mount --rbind "$1" "$1"; mount --rbind "$2" "$2"
        mount --rbind /tmp /tmp; mount -o remount,bind,noexec /tmp
        cd "$2"; TMPDIR=$2 exec "$3" train"""
    done = subprocess.run(
        [
            *IN_NAMESPACE,
            "sh",
            "-ec",
            script,
            "sh",
            HOME,
            tmp_path,
            LAUNCHER,
        ],
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert done.returncode == 0, done.stderr
    assert "UnsatisfiedLinkError" not in done.stderr and "noexec" not in done.stderr


def test_python_connects_to_a_folder_under_cron(program: Program, tmp_path: Path) -> None:
    sources = [HOME / "gateway/clients/python/src", HOME / "gateway/package/python/src"]
    cron = {
        "LC_ALL": "C",
        "JAVA_TOOL_OPTIONS": "-XX:+UseParallelGC",
        "PYTHONPATH": os.pathsep.join(map(str, sources)),
    }
    script = "import vecraft\nwith vecraft.connect('Müller') as db: print(len(db.collections()))"
    done = subprocess.run(
        [sys.executable, "-c", script],
        cwd=tmp_path,
        env=program.environment(cron),
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert done.stdout == "0\n", done.stderr
    assert (tmp_path / "Müller/journal").is_dir()
