"""Direct connections to a server, for threads."""

from __future__ import annotations

import contextlib
import socket
import time
from collections import deque
from collections.abc import Mapping

from ._lazy import httpx
from ._wire import IDLE_SECONDS, Reader, Response, Target, input_check

#: Read or written at a time.
_STEP_BYTES = 65_536


class Connections:
    """Keeps a connection for each call that runs at a time. Safe for use by many threads.

    A call owns its connection and returns it only after the whole response. One that fails or is
    interrupted closes it, so that its response cannot reach another call.
    """

    def __init__(self, target: Target, timeout_seconds: float | None) -> None:
        self.is_closed = False
        self._target = target
        self._timeout_seconds = timeout_seconds
        #: The longest unused comes first. Its single operations are atomic, so it needs no lock.
        self._idle: deque[_Connection] = deque()

    def request(
        self,
        method: str,
        path: str,
        *,
        content: bytes | None,
        headers: Mapping[str, str],
        params: Mapping[str, str],
    ) -> Response:
        """As of httpx.Client, with its exceptions."""
        target = self._target
        port = target.port()
        connection = self._take(port) or _Connection(target, port, self._timeout_seconds)
        try:
            request = target.request(connection.head, method, path, content, headers, params)
            response = connection.exchange(request)
        except BaseException:
            connection.close()
            raise
        if connection.reader.reusable:
            connection.expires = time.monotonic() + IDLE_SECONDS
            self._idle.append(connection)
            if self.is_closed:
                self.close_idle()
        else:
            connection.close()
        return response

    def close(self) -> None:
        self.is_closed = True
        self.close_idle()
        self._target.close()

    def _take(self, port: int) -> _Connection | None:
        idle = self._idle
        now = time.monotonic()
        try:
            while idle[0].expires < now:
                idle.popleft().close()
            while (connection := idle.pop()).port != port or connection.has_input():
                connection.close()
        except IndexError:
            return None
        return connection

    def close_idle(self) -> None:
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop().close()


class _Connection:
    def __init__(self, target: Target, port: int, timeout_seconds: float | None) -> None:
        try:
            self._socket = socket.create_connection((target.host, port), timeout_seconds)
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if target.tls is not None:
                self._socket = target.tls.wrap_socket(self._socket, server_hostname=target.host)
        except TimeoutError as e:
            raise httpx.ConnectTimeout(str(e)) from e
        except OSError as e:
            raise httpx.ConnectError(str(e)) from e
        self.port = port
        self.head = target.head(port)
        self.reader = Reader()
        self.has_input = input_check(self._socket.fileno())
        self.expires = 0.0

    def exchange(self, request: bytes) -> Response:
        sent = self._send(request)
        response = None
        while response is None:
            try:
                data = self._socket.recv(_STEP_BYTES)
            except TimeoutError as e:
                raise httpx.ReadTimeout(str(e)) from e
            except OSError as e:
                raise httpx.ReadError(str(e)) from e
            response = self.reader.feed(data)
        if not sent:
            self.reader.reusable = False
        return response

    def _send(self, request: bytes) -> bool:
        """False if the server closed first; it may have answered why, such as with 413."""
        try:
            # The timeout of sendall() would limit the whole of a large request, not a stall.
            rest = memoryview(request)
            while rest:
                rest = rest[self._socket.send(rest[:_STEP_BYTES]) :]
        except TimeoutError as e:
            raise httpx.WriteTimeout(str(e)) from e
        except OSError:
            return False
        return True

    def close(self) -> None:
        self._socket.close()
