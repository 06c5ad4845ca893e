"""A server on a real socket that sends the bytes which a test gives it."""

from __future__ import annotations

import contextlib
import json
import re
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any


@dataclass
class Request:
    """A request, and the connection that it came on."""

    head: str
    body: bytes
    connection: socket.socket
    #: Of the connection, from 0.
    number: int

    @property
    def target(self) -> str:
        return self.head.split(" ")[1]

    def header(self, name: str) -> str | None:
        found = re.search(rf"(?im)^{name}: (.*)\r$", self.head)
        return found and found[1]

    def hang_up(self, last: bytes = b"") -> bytes:
        self.connection.sendall(last)
        self.connection.shutdown(socket.SHUT_RDWR)
        return b""


Answer = Callable[[Request], bytes]


def response(body: Any, *headers: str, status: int = 200) -> bytes:
    content = body if isinstance(body, bytes) else json.dumps(body).encode()
    lines = [f"HTTP/1.1 {status} Status", f"Content-Length: {len(content)}", *headers, "", ""]
    return "\r\n".join(lines).encode("latin-1") + content


def echo(request: Request) -> bytes:
    """A record whose id is the end of the path."""
    return response({"id": request.target.rpartition("/")[2]})


class SocketServer:
    """Answers with ``answers``, then with ``default``; keeps the requests."""

    def __init__(self, port: int = 0, tls: ssl.SSLContext | None = None) -> None:
        self.answers: list[Answer | bytes] = []
        self.default: Answer = echo
        self.reads_bodies = True
        self.requests: list[Request] = []
        self._tls = tls
        self._connections: list[socket.socket] = []
        self._listener = socket.create_server(("127.0.0.1", port), backlog=256)
        self.port = self._listener.getsockname()[1]
        self.endpoint = f"{'https' if tls else 'http'}://127.0.0.1:{self.port}"
        self._closed = False
        self._acceptor = threading.Thread(target=self._accept, daemon=True)
        self._acceptor.start()

    def numbers(self) -> list[int]:
        """The connection of each request."""
        return [request.number for request in self.requests]

    def close(self) -> None:
        if not self._closed:
            self._closed = True
            socket.create_connection(("127.0.0.1", self.port)).close()
            self._acceptor.join()
        for connection in self._connections:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def _accept(self) -> None:
        with self._listener:
            while True:
                connection, _ = self._listener.accept()
                if self._closed:
                    connection.close()
                    return
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                if self._tls:
                    connection = self._tls.wrap_socket(
                        connection, server_side=True, do_handshake_on_connect=False
                    )
                arguments = connection, len(self._connections)
                self._connections.append(connection)
                threading.Thread(target=self._serve, args=arguments, daemon=True).start()

    def _serve(self, connection: socket.socket, number: int) -> None:
        with contextlib.suppress(OSError), connection, connection.makefile("rb") as lines:
            while head := lines.readline():
                while not head.endswith(b"\r\n\r\n") and (line := lines.readline()):
                    head += line
                request = Request(head.decode("latin-1"), b"", connection, number)
                if self.reads_bodies:
                    request.body = lines.read(int(request.header("Content-Length") or 0))
                self.requests.append(request)
                answer = self.answers.pop(0) if self.answers else self.default
                connection.sendall(answer if isinstance(answer, bytes) else answer(request))
