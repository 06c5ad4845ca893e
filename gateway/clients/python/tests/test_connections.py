"""The direct connections of both clients, against servers on real sockets."""

from __future__ import annotations

import asyncio
import base64
import contextlib
import gzip
import inspect
import json
import multiprocessing
import signal
import socket
import ssl
import subprocess
import sys
import threading
import uuid
import zlib
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import httpx
import numpy as np
import pytest
from mock_server import QUICK
from socket_server import Request, SocketServer, echo, response

from vecraft_client import (
    AsyncVecraftClient,
    ConnectionFailedError,
    InvalidArgumentError,
    ResponseTimeoutError,
    RetryPolicy,
    SearchResult,
    VecraftClient,
    VecraftError,
    _async_connections,
    _batches,
    _connections,
    _endpoint,
    _wire,
)

ONCE = RetryPolicy(attempts=1)
RECORD = b'{"id": "a"}'
OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
CHUNKS = b'4;note=1\r\n{"id\r\n7\r\n": "a"}\r\n0\r\nX-Trailer: 1\r\n\r\n'
#: More than the buffers of two sockets hold.
LARGE = {"text": "x" * 20_000_000}


class Clients:
    """Makes clients of one kind, whose calls are all made without await."""

    def __init__(self, kind: Any) -> None:
        self.kind = kind
        self.loop = asyncio.new_event_loop()
        self.made: list[Any] = []

    def __call__(self, endpoint: str, **options: Any) -> Any:
        self.made.append(Blocking(self.kind(endpoint, **{"retries": ONCE, **options}), self.loop))
        return self.made[-1]


class Blocking:
    def __init__(self, client: Any, loop: asyncio.AbstractEventLoop) -> None:
        self._client, self._loop = client, loop

    def create_session(self, token: str | None = None) -> Blocking:
        return Blocking(self._client.create_session(token), self._loop)

    def __getattr__(self, name: str) -> Any:
        def call(*arguments: Any, **options: Any) -> Any:
            result = getattr(self._client, name)(*arguments, **options)
            return self._loop.run_until_complete(result) if inspect.iscoroutine(result) else result

        return call


@pytest.fixture(params=[VecraftClient, AsyncVecraftClient])
def connect(request: pytest.FixtureRequest) -> Iterator[Clients]:
    clients = Clients(request.param)
    yield clients
    for client in clients.made:
        client.close()
    clients.loop.close()


@pytest.fixture
def server() -> Iterator[SocketServer]:
    with contextlib.closing(SocketServer()) as it:
        yield it


def ids(client: Any, *wanted: str) -> list[str]:
    return [client.get("c", id).id for id in wanted]


def test_calls_share_a_connection_and_have_their_own_headers(
    connect: Clients, server: SocketServer
) -> None:
    client = connect(f"{server.endpoint}/behind/", api_key="key")
    server.answers = [response({"id": "a"}, "X-SESSION-Token:  t1 ")]
    session = client.create_session()
    session.get("c", "a/é ?", as_of="2024-03-01T00:00:00+01:00")
    session.get("c", "b")
    client.compact_collection("c")
    first, second, third = server.requests
    path = "/behind/v1/collections/c/vectors/a%2F%C3%A9%20%3F"
    assert first.target == f"{path}?as_of=2024-03-01T00%3A00%3A00%2B01%3A00"
    assert [r.header("X-Session-Token") for r in server.requests] == [None, "t1", None]
    assert {r.header("Authorization") for r in server.requests} == {"Bearer key"}
    assert len({r.header("X-Request-Id") for r in server.requests}) == 3
    assert second.header("Host") == f"127.0.0.1:{server.port}"
    assert (second.header("Content-Length"), third.header("Content-Length")) == (None, "0")
    assert server.numbers() == [0, 0, 0]


def test_no_text_becomes_a_header(connect: Clients, server: SocketServer) -> None:
    text = "a\r\nX-Other: 1"
    client = connect(server.endpoint)
    for refused in (
        lambda: connect(server.endpoint, api_key=text),
        lambda: client.create_session(text),
        lambda: client.delete("c", "a", request_id=text),
        lambda: client.get("c", "a", consistency_level=text),
        lambda: client.get("c", "a", max_staleness_ms=text),
    ):
        with pytest.raises(InvalidArgumentError):
            refused()
    client.get("c", text)
    client.get("c", "a", as_of=text)
    client.delete_snapshot(text)
    client.revoke_key(text)
    assert [r.header("X-Other") for r in server.requests] == [None] * 4


def test_a_user_in_the_address_is_sent(connect: Clients, server: SocketServer) -> None:
    connect(f"http://me:secret@127.0.0.1:{server.port}").get("c", "a")
    assert server.requests[0].header("Authorization") == "Basic bWU6c2VjcmV0"


ANSWERS = {
    "chunked": CHUNKED + CHUNKS,
    "gzip": response(gzip.compress(RECORD), "Content-Encoding: gzip"),
    "deflate": response(zlib.compress(RECORD), "Content-Encoding: deflate"),
    "interim": b"HTTP/1.1 103 Early Hints\r\nContent-Encoding: gzip\r\n\r\n" + response(RECORD),
    "latin-1": response(RECORD, "Via: pr\xf6xy"),
}


@pytest.mark.parametrize("form", [*ANSWERS, "large"])
def test_answers_of_proxies_are_read(connect: Clients, server: SocketServer, form: str) -> None:
    server.answers = [ANSWERS.get(form) or response({"id": "a", "metadata": LARGE})]
    assert ids(connect(server.endpoint), "a", "b") == ["a", "b"]
    assert server.numbers() == [0, 0]


@pytest.mark.parametrize("form", ANSWERS)
def test_an_answer_may_arrive_byte_by_byte(form: str) -> None:
    reader = _wire.Reader()
    *before, last = [reader.feed(bytes([byte])) for byte in ANSWERS[form]]
    assert not any(before)
    assert (last.status_code, last.content, reader.reusable) == (200, RECORD, True)


@pytest.mark.parametrize(
    "answer",
    [
        lambda request: request.hang_up(OK + b"\r\n" + RECORD),
        response(RECORD, "Connection: close"),
        response(RECORD).replace(b"1.1", b"1.0"),
        response(RECORD) + response({"id": "unasked"}),
        response(RECORD) + OK,
        response(RECORD) + b"rubbish",
    ],
    ids=["until the end", "close", "1.0", "two answers", "one and a half", "rubbish"],
)
def test_a_connection_ends_with_its_last_answer(
    connect: Clients, server: SocketServer, answer: Any
) -> None:
    server.answers = [answer]
    assert ids(connect(server.endpoint), "a", "b") == ["a", "b"]
    assert server.numbers() == [0, 1]


@pytest.mark.parametrize(
    "sent",
    [
        b"",
        OK,
        response(RECORD + b" ")[:-1],
        CHUNKED + b"b\r\n" + RECORD + b"\r\n",
        b"SSH-2.0-OpenSSH\r\n",
        response(RECORD, "Content-Encoding: gzip", "Connection: close"),
    ],
    ids=["nothing", "cut head", "cut body", "cut chunks", "not HTTP", "not gzip"],
)
def test_a_broken_answer_fails_and_the_repetition_is_the_same_request(
    connect: Clients, server: SocketServer, sent: bytes
) -> None:
    server.answers = [lambda request: request.hang_up(sent)] * 2
    with pytest.raises(ConnectionFailedError, match=f"no answer from {server.endpoint}") as raised:
        connect(server.endpoint).insert_vector([1])
    assert raised.value.request_id == server.requests[0].header("X-Request-Id")
    connect(server.endpoint, retries=QUICK).insert_vector([1])
    _, first, second = server.requests
    assert (first.head, first.body) == (second.head, second.body)


def test_an_idle_connection_that_the_server_left_costs_no_attempt(
    connect: Clients, server: SocketServer
) -> None:
    client = connect(server.endpoint)
    client.get("c", "a")
    server.requests[-1].hang_up()
    assert ids(client, "b") == ["b"]
    server.requests[-1].connection.sendall(response({}, status=408))
    assert ids(client, "c") == ["c"]
    server.close()
    with contextlib.closing(SocketServer(server.port)):
        assert ids(client, "d") == ["d"]
    with pytest.raises(ConnectionFailedError, match="no connection to"):
        client.get("c", "e")


def test_a_connection_is_not_used_after_a_long_pause(
    connect: Clients, server: SocketServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    for module in (_connections, _async_connections):
        monkeypatch.setattr(module, "IDLE_SECONDS", -1)
    ids(connect(server.endpoint), "a", "b")
    assert server.numbers() == [0, 1]


def answer_late(server: SocketServer) -> None:
    """Sends the answers that a connection is still owed before that to the request for b."""

    def answer(request: Request) -> bytes:
        owed = [r for r in server.requests if r.number == request.number]
        return b"".join(map(echo, owed)) if request.target.endswith("/b") else b""

    server.default = answer


def until_connected(call: Callable[[], Any]) -> Any:
    """On a busy machine, a short timeout can also end the making of a connection."""
    while True:
        try:
            return call()
        except ConnectionFailedError as error:
            if "timed out" not in error.message:
                raise


def test_an_answer_after_the_timeout_reaches_no_other_call(
    connect: Clients, server: SocketServer
) -> None:
    answer_late(server)
    client = connect(server.endpoint, timeout_seconds=0.2)
    with pytest.raises(ResponseTimeoutError, match=r"within 0\.2 s"):
        until_connected(lambda: client.get("c", "a"))
    client._client._retries = RetryPolicy()
    assert ids(client, "b") == ["b"]


def test_a_server_that_does_not_read_is_a_timeout(connect: Clients) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        client = connect(f"127.0.0.1:{silent.getsockname()[1]}", timeout_seconds=0.1)
        with pytest.raises(ResponseTimeoutError) as raised:
            until_connected(lambda: client.patch("c", "a", LARGE))
    assert isinstance(raised.value.__cause__, httpx.WriteTimeout)


def test_a_refusal_before_the_end_of_the_request_is_read(server: SocketServer) -> None:
    refusal = response({"error": {"code": "too_large", "message": "too large"}}, status=413)

    def refuse(request: Request) -> bytes:
        request.connection.sendall(refusal)
        raise ConnectionAbortedError

    server.reads_bodies = False
    server.answers = [refuse]
    with VecraftClient(server.endpoint, retries=ONCE) as client:
        with pytest.raises(InvalidArgumentError, match="too large"):
            client.patch("c", "a", LARGE)
        assert ids(client, "b") == ["b"]


def test_an_answer_after_ctrl_c_reaches_no_other_call(server: SocketServer) -> None:
    def interrupt(request: Request) -> bytes:
        signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
        return b""

    server.answers = [interrupt]
    answer_late(server)
    # A process that runs in the background ignores the signal.
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        with VecraftClient(server.endpoint) as client:
            with pytest.raises(KeyboardInterrupt):
                client.get("c", "a")
            assert ids(client, "b") == ["b"]
    finally:
        signal.signal(signal.SIGINT, before)


def test_ctrl_c_in_any_function_of_a_call_ends_it_and_no_other(server: SocketServer) -> None:
    def interrupt(frame: Any, event: str, argument: Any) -> None:
        nonlocal left
        if frame.f_globals["__name__"] in (_wire.__name__, _connections.__name__):
            left -= 1
            if left == 0:
                raise KeyboardInterrupt

    with VecraftClient(server.endpoint, retries=ONCE) as client:
        for step in range(1, 1_000):
            assert ids(client, f"after-{step}") == [f"after-{step}"]
            left = step
            sys.setprofile(interrupt)
            try:
                client.get("c", "interrupted")
            except KeyboardInterrupt:
                continue
            finally:
                sys.setprofile(None)
            break
    assert left > 0, "the interrupt was swallowed"
    assert step > 20


async def test_an_answer_after_a_cancellation_reaches_no_other_call(server: SocketServer) -> None:
    def cancel(request: Request) -> bytes:
        call.get_loop().call_soon_threadsafe(call.cancel)
        return b""

    server.answers = [cancel]
    answer_late(server)
    async with AsyncVecraftClient(server.endpoint) as client:
        call = asyncio.create_task(client.get("c", "a"))
        with pytest.raises(asyncio.CancelledError):
            await call
        assert (await client.get("c", "b")).id == "b"


def test_threads_get_their_own_answers(server: SocketServer) -> None:
    wanted = [str(i) for i in range(200)]
    with VecraftClient(server.endpoint, retries=ONCE) as client, ThreadPoolExecutor(8) as pool:
        assert list(pool.map(lambda id: client.get("c", id).id, wanted)) == wanted
    assert max(server.numbers()) < 8


def test_tasks_get_their_own_answers_in_one_loop_after_the_other(server: SocketServer) -> None:
    wanted = [str(i) for i in range(120)]
    client = AsyncVecraftClient(server.endpoint, retries=ONCE)

    async def read() -> list[str]:
        return [r.id for r in await asyncio.gather(*(client.get("c", id) for id in wanted))]

    assert asyncio.run(read()) == wanted
    assert max(server.numbers()) < _async_connections.CONNECTIONS_MAX
    assert asyncio.run(read()) == wanted
    asyncio.run(client.close())


def test_a_forked_process_has_its_own_connection(server: SocketServer) -> None:
    with VecraftClient(server.endpoint, retries=ONCE) as client:
        client.get("c", "before")
        child = multiprocessing.get_context("fork").Process(target=ids, args=(client, "child"))
        child.start()
        child.join(60)
        assert ids(client, "after") == ["after"]
    assert (child.exitcode, server.numbers()) == (0, [0, 1, 0])


def test_closing_ends_the_connections(connect: Clients, server: SocketServer) -> None:
    client = connect(server.endpoint)
    client.get("c", "a")
    with server.requests[0].connection.dup() as connection:
        client.close()
        assert connection.recv(1) == b""
    with pytest.raises(VecraftError, match="closed"):
        client.get("c", "a")


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """With its key, for the address 127.0.0.1 alone."""
    folder = tmp_path_factory.mktemp("tls")
    command = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test"
        " -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out certificate.pem"
    )
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    return folder / "certificate.pem"


def test_tls_verifies_as_the_caller_says(
    connect: Clients, certificate: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, certificate.with_name("key.pem"))
    trusting = ssl.create_default_context(cafile=certificate)
    with contextlib.closing(SocketServer(tls=tls)) as server:
        client = connect(server.endpoint, verify=trusting)
        client.patch("c", "a", {"text": "x" * 200_000})
        assert ids(client, "a", "b") == ["a", "b"]
        assert server.numbers() == [0, 0, 0]
        server.requests[-1].hang_up()
        assert ids(client, "c") == ["c"]
        assert ids(connect(server.endpoint, verify=False), "d") == ["d"]
        with pytest.raises(ConnectionFailedError, match="certificate verify failed"):
            connect(server.endpoint).get("c", "a")
        with pytest.raises(ConnectionFailedError, match="mismatch"):
            connect(f"https://localhost:{server.port}", verify=trusting).get("c", "a")
        monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
        assert ids(connect(server.endpoint), "e") == ["e"]


def test_vectors_are_sent_as_their_bytes(connect: Clients, server: SocketServer) -> None:
    vector = np.random.default_rng(1).random(384, dtype=np.float32)
    session = connect(server.endpoint).create_session()
    session.vector_search(vector)
    session.insert_vector(vector)
    session.upsert("c", [{"id": "a", "vector": vector}])
    search, insert, upsert = (json.loads(request.body) for request in server.requests)
    for sent in (search, insert, upsert["vectors"][0]):
        assert base64.b64decode(sent["vector"]) == vector.astype("<f4").tobytes()


def first_release(request: Request) -> bytes:
    """Takes vectors as numbers only."""
    body = json.loads(request.body)
    records = body.get("vectors", [body])
    for i, record in enumerate(records):
        if isinstance(record.get("vector"), str):
            error = {
                "code": "invalid_argument",
                "message": "an array of numbers is needed here, not a text",
                "field": f"vectors[{i}].vector" if "vectors" in body else "vector",
            }
            return response({"error": error}, status=400)
    assert len(request.body) < _batches.BYTES_MAX + 100
    return response(
        {"results": [{"score": 1, "outcome": "written", "id": ""} | r for r in records]}
    )


def test_a_server_that_takes_no_bytes_gets_numbers(
    connect: Clients, server: SocketServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    server.default = first_release
    client = connect(server.endpoint)
    for _ in range(2):
        assert client.vector_search([0.5, 2]).results[0].vector == [0.5, 2]
    assert len(server.requests) == 3

    # These records fit into one request as bytes, but not as numbers.
    monkeypatch.setattr(_batches, "BYTES_MAX", 8_000)
    monkeypatch.setattr(_batches, "PART_BYTES", 4_000)
    records = [{"id": str(i), "vector": [0.1] * 100} for i in range(10)]
    server.requests.clear()
    for _ in range(2):
        written = client.upsert("c", iter(records), request_id="r")
        assert [item.id for item in written.results] == [record["id"] for record in records]
    sent = [request.header("X-Request-Id") for request in server.requests]
    assert sent == ["r", "r", "r-2", "r-3", "r-4"] * 2


def test_a_search_of_a_local_server_imports_nothing_slow(server: SocketServer) -> None:
    program = """
import sys, vecraft_client
vecraft_client.VecraftClient(sys.argv[1]).vector_search([1])
own = {f"vecraft_client.{name}" for name in ("_batches", "_upload", "access", "batch", "caller")}
print({"asyncio", "httpx", "logging", "ssl", "urllib.request", *own} & sys.modules.keys())
assert vecraft_client.batch.Matched is vecraft_client.Matched
assert all(hasattr(vecraft_client, name) for name in vecraft_client.__all__)
"""
    shown = subprocess.check_output([sys.executable, "-c", program, server.endpoint], text=True)
    assert shown == "set()\n"


def test_the_usual_hits_equal_those_of_the_constructor(server: SocketServer) -> None:
    plain = {"id": "a", "score": 0.5, "distance": 0.25, "version": "7", "metadata": {"n": 1}}
    scored = {"id": "b", "score": 0.5, "distance": None, "scores": {"text": 2.0}, "version": "8"}
    found = {"results": [plain, scored | {"metadata": {}}, scored]}
    server.answers = [response(json.dumps(found).encode())]
    with VecraftClient(server.endpoint) as client:
        hits = client.vector_search([1]).results
    by_words = SearchResult("b", 0.5, None, 8, {}, scores={"text": 2.0})
    assert hits == [SearchResult("a", 0.5, 0.25, 7, {"n": 1}), by_words, by_words]
    assert uuid.UUID(server.requests[0].header("X-Request-Id")).version == 4


@pytest.mark.parametrize("address", ["http://127.0.0.1:8750", "http://localhost:54321"])
def test_a_local_address_is_read_as_httpx_reads_it(address: str) -> None:
    assert _endpoint.endpoint_of(address) == _endpoint.Endpoint.of(httpx.URL(address))


def test_numbers_of_metadata_keep_their_digits(server: SocketServer) -> None:
    for number in ("1" + "0" * 40, "-9223372036854775809", "0.1", "1e400"):
        server.answers = [response(b'{"id": "a", "metadata": {"n": %s}}' % number.encode())]
        with VecraftClient(server.endpoint) as client:
            assert repr(client.get("c", "a").metadata["n"]) == repr(json.loads(number))
