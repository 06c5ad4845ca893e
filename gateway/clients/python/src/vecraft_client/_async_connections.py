"""Direct connections to a server, for the tasks of asyncio."""

from __future__ import annotations

import asyncio
import contextlib
from collections import deque
from collections.abc import Mapping
from typing import Any, cast

from ._lazy import httpx
from ._wire import IDLE_SECONDS, Reader, Response, Target, input_check

#: Further calls wait, so that thousands of tasks do not use up the files of the process.
CONNECTIONS_MAX = 100


class AsyncConnections:
    """Keeps a connection for each call that runs at a time. Safe for use by many tasks.

    A call owns its connection and returns it only after the whole response. One that fails or is
    cancelled closes it, so that its response cannot reach another call.
    """

    def __init__(self, target: Target, timeout_seconds: float | None) -> None:
        self.is_closed = False
        self._target = target
        self._timeout_seconds = timeout_seconds
        self._pool: _Pool | None = None
        self._without_asyncio: httpx.AsyncClient | None = None

    async def request(
        self,
        method: str,
        path: str,
        *,
        content: bytes | None,
        headers: Mapping[str, str],
        params: Mapping[str, str],
    ) -> Response | httpx.Response:
        """As of httpx.AsyncClient, with its exceptions."""
        pool = self._pool_of_loop()
        if pool is None:
            return await self._httpx().request(
                method, path, content=content, headers=headers, params=params
            )
        target, timeout = self._target, self._timeout_seconds
        try:
            await asyncio.wait_for(pool.places.acquire(), timeout if pool.places.locked() else None)
        except TimeoutError:
            raise httpx.PoolTimeout(f"all {CONNECTIONS_MAX} connections are in use") from None
        connection = None
        try:
            port = target.port()
            connection = pool.take(port) or await _connect(target, port, timeout)
            request = target.request(connection.head, method, path, content, headers, params)
            response = await connection.exchange(request, timeout)
            if connection.reader.reusable and not self.is_closed:
                connection.expires = pool.loop.time() + IDLE_SECONDS
                pool.idle.append(connection)
                connection = None
            return response
        finally:
            pool.places.release()
            if connection is not None:
                connection.close()

    async def aclose(self) -> None:
        self.is_closed = True
        if self._pool is not None:
            self._pool.close()
            # The loop closes the sockets in its next round.
            await asyncio.sleep(0)
        if self._without_asyncio is not None:
            await self._without_asyncio.aclose()
        self._target.close()

    def _pool_of_loop(self) -> _Pool | None:
        """Connections belong to one loop, and each asyncio.run() has another."""
        try:
            loop = asyncio.get_running_loop()
        except RuntimeError:
            return None
        pool = self._pool
        if pool is None or pool.loop is not loop:
            if pool is not None:
                pool.close()
            pool = self._pool = _Pool(loop)
        return pool

    def _httpx(self) -> httpx.AsyncClient:
        """The client for a task of Trio."""
        if self._without_asyncio is None:
            self._without_asyncio = httpx.AsyncClient(
                base_url=self._target.url.url,
                headers=self._target.headers,
                timeout=self._timeout_seconds,
                transport=httpx.AsyncHTTPTransport(verify=self._target.tls or False),
            )
        return self._without_asyncio


class _Pool:
    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self.places = asyncio.Semaphore(CONNECTIONS_MAX)
        #: The longest unused comes first.
        self.idle: deque[_Connection] = deque()

    def take(self, port: int) -> _Connection | None:
        now = self.loop.time()
        while self.idle and self.idle[0].expires < now:
            self.idle.popleft().close()
        while self.idle:
            connection = self.idle.pop()
            if connection.port == port and connection.is_open():
                return connection
            connection.close()
        return None

    def close(self) -> None:
        while self.idle:
            # A loop that is closed runs nothing; its sockets are closed when they are collected.
            with contextlib.suppress(RuntimeError):
                self.loop.call_soon_threadsafe(self.idle.pop().close)


async def _connect(target: Target, port: int, timeout_seconds: float | None) -> _Connection:
    loop = asyncio.get_running_loop()
    options: dict[str, Any] = {"ssl": target.tls}
    if isinstance(loop, asyncio.BaseEventLoop):
        # An address that does not answer must not hide the others. uvloop lacks this option.
        options["happy_eyeballs_delay"] = 0.25
    connection = _Connection(loop, port, target.head(port))
    try:
        connecting = loop.create_connection(lambda: connection, target.host, port, **options)
        await asyncio.wait_for(connecting, timeout_seconds)
    except TimeoutError as e:
        raise httpx.ConnectTimeout(str(e)) from e
    except OSError as e:
        raise httpx.ConnectError(str(e) or type(e).__name__) from e
    return connection


class _Connection(asyncio.Protocol):
    def __init__(self, loop: asyncio.AbstractEventLoop, port: int, head: str) -> None:
        self.port = port
        self.head = head
        self.reader = Reader()
        self.expires = 0.0
        self._loop = loop
        self._response: asyncio.Future[Response] | None = None
        self._active_at = 0.0
        self._unsent = 0

    def is_open(self) -> bool:
        # A loop that was busy has not seen yet that the server closed.
        return not (self._transport.is_closing() or self._has_input())

    def close(self) -> None:
        self._transport.abort()

    async def exchange(self, request: bytes, timeout_seconds: float | None) -> Response:
        if self._transport.is_closing():
            raise httpx.RemoteProtocolError("the server closed the connection without a response")
        response: asyncio.Future[Response] = self._loop.create_future()
        self._response = response
        self._transport.write(request)
        self._active_at = self._loop.time()
        self._unsent = self._transport.get_write_buffer_size()
        if timeout_seconds is None:
            return await response
        self._timer = self._loop.call_later(timeout_seconds, self._check_stall, timeout_seconds)
        try:
            return await response
        finally:
            self._timer.cancel()

    def _check_stall(self, timeout_seconds: float) -> None:
        """The timeout limits a stall, not the whole of a large request or response."""
        if self._response is None or self._response.done():
            return
        now, unsent = self._loop.time(), self._transport.get_write_buffer_size()
        if 0 < unsent < self._unsent:
            self._active_at, self._unsent = now, unsent
        if (left := self._active_at + timeout_seconds - now) > 0:
            self._timer = self._loop.call_later(left, self._check_stall, timeout_seconds)
        else:
            kind = httpx.WriteTimeout if unsent else httpx.ReadTimeout
            self._response.set_exception(kind("timed out"))

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._has_input = input_check(transport.get_extra_info("socket").fileno())

    def resume_writing(self) -> None:
        self._active_at = self._loop.time()

    def data_received(self, data: bytes) -> None:
        if self._response is None or self._response.done():
            # No request asked for this.
            self.close()
            return
        self._active_at = self._loop.time()
        try:
            response = self.reader.feed(data)
        except httpx.RequestError as e:
            self._response.set_exception(e)
            return
        if response is not None:
            if self._transport.get_write_buffer_size():
                # The server answered before it had the whole request.
                self.reader.reusable = False
            self._response.set_result(response)

    def connection_lost(self, error: Exception | None) -> None:
        if self._response is None or self._response.done():
            return
        if error is None:
            self.data_received(b"")
        else:
            self._response.set_exception(httpx.ReadError(str(error)))
