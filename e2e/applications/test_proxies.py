"""Applications behind the manual's configurations of nginx and HAProxy."""

import contextlib
import json
import socket
import subprocess

import pytest

from program import HOME, TIMEOUT_S, free_port, until
from projects import HERE, JAVA, blocks, maven, output_of


@pytest.fixture(scope="module")
def applications(tmp_path_factory, go, node):
    """The command of each, which takes an address and a collection."""
    output_of("go", "build", "-o", "bin/", "./rest", "./grpc", cwd=go)
    found = {
        "node": ["node", node / "app.mjs"],
        "rest": [go / "bin/rest"],
        "grpc": [go / "bin/grpc"],
    }
    for boot in ("3.3.13", "3.4.0", "4.0.0"):
        built = tmp_path_factory.mktemp("spring")
        maven("build-classpath", f"-Dboot={boot}", f"-Dmdep.outputFile={built}/jars")
        path = f"{built}:{HOME}/gateway/clients/java/target/classes:{(built / 'jars').read_text()}"
        output_of(
            JAVA / "javac", "--release=17", "-cp", path, "-d", built, HERE / "spring/App.java"
        )
        quiet = ["-Dspring.main.banner-mode=off", "-Dlogging.level.root=off"]
        java = [JAVA / "java", "-XX:TieredStopAtLevel=1", *quiet, "-cp", path, "app.App"]
        found["spring" + boot.replace(".", "_")] = java
    return found


@contextlib.contextmanager
def running(*command, **options):
    with subprocess.Popen([*map(str, command)], **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def proxy(name, server, directory, body_max="64m"):
    """Yields the addresses of REST and gRPC."""
    rest = free_port()
    grpc = free_port() if name == "nginx" else rest
    (text,) = blocks("operations/proxies.md", name, server)
    text = text.replace(":8080", f":{rest}").replace(":8081", f":{grpc}").replace("64m", body_max)
    file = directory / "proxy.conf"
    if name == "nginx":
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        own = "".join(f"{kind}_temp_path {kind};" for kind in kinds)
        main = "daemon off; master_process off; pid pid; error_log stderr; events {}"
        text = f"{main} http {{ access_log off; {own} {text} }}"
        command = ["nginx", "-p", directory, "-e", "stderr", "-c", file]
    else:
        command = ["haproxy", "-f", file]
    file.write_text(text)
    with running(*command):
        until(lambda: listens(rest) and listens(grpc), name)
        yield f"127.0.0.1:{rest}", f"127.0.0.1:{grpc}"


def written(server, collection):
    """The id of each write of the journal, in their order."""
    tail = server.http.get(
        "/v1/journal/tail", params={"collection": collection}, headers={"X-Timeout-Ms": "2000"}
    )
    lines = [line for line in tail.text.splitlines() if line.startswith("data: ")]
    operations = [one for line in lines for one in json.loads(line[6:])["operations"]]
    return [one["id"] for one in operations if "id" in one]


@pytest.mark.parametrize("name", ["nginx", "haproxy"])
def test_no_call_fails_and_no_write_doubles_across_a_restart(name, program, applications, tmp_path):
    port = free_port()
    options = ("--data", "data", "--max-connection-age-ms", 2_000)
    server = program.serve(*options, port=port)
    with contextlib.ExitStack() as stack:
        rest, grpc = stack.enter_context(proxy(name, server, tmp_path))
        processes = {}
        for app, command in applications.items():
            server.call("PUT", f"/v1/collections/{app}", {"dimension": 2})
            arguments = [*command, grpc if app == "grpc" else rest, app]
            output = stack.enter_context((tmp_path / app).open("w"))
            processes[app] = stack.enter_context(
                running(*arguments, stdin=subprocess.PIPE, stdout=output)
            )

        def printed(app):
            return (tmp_path / app).read_text().split()

        def await_more():
            for app, process in processes.items():
                enough = len(printed(app)) + 60
                until(lambda a=app, p=process, n=enough: p.poll() or len(printed(a)) >= n, app)
                assert process.poll() is None, app

        await_more()
        server.stop()
        server = program.serve(*options, port=port)
        await_more()
        for process in processes.values():
            process.stdin.close()
        for app, process in processes.items():
            assert process.wait(TIMEOUT_S) == 0, app
            assert written(server, app) == printed(app)


def test_a_quiet_tail_outlasts_a_minute(server, applications, tmp_path_factory):
    server.call("PUT", "/v1/collections/quiet", {"dimension": 2})
    with contextlib.ExitStack() as stack:
        tails = []
        for name in ("nginx", "haproxy"):
            _, grpc = stack.enter_context(proxy(name, server, tmp_path_factory.mktemp(name)))
            tails.append(stack.enter_context(running(*applications["grpc"], grpc, "quiet", "tail")))
        with pytest.raises(subprocess.TimeoutExpired):
            tails[0].wait(65)
        assert tails[1].poll() is None
        server.call("POST", "/v1/vectors", {"collection": "quiet", "id": "a", "vector": [1, 1]})
        assert [tail.wait(TIMEOUT_S) for tail in tails] == [0, 0]


def test_an_upload_passes_a_small_limit_of_nginx(server, node, tmp_path):
    script = """
        import { Vecraft } from "vecraft-client";
        const c = new Vecraft({ url: process.argv[1] }).collection("up");
        await c.create({ dimension: 384 });
        const records = Array.from({ length: 1200 }, () => ({ vector: Array(384).fill(Math.PI) }));
        console.log((await c.upload(records)).written, await c.count());
    """
    with proxy("nginx", server, tmp_path, "100k") as (rest, _):
        printed = output_of("node", "--input-type=module", "-e", script, f"http://{rest}", cwd=node)
    assert printed == "1200 1200\n"
