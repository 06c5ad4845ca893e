"""Requests and responses as the bytes of HTTP/1.1, for direct connections. No I/O here.

A request through httpx takes several times as long as the search that it carries. Failures are
still exceptions of httpx, so that the client handles both ways to a server alike.
"""

from __future__ import annotations

import select
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from types import SimpleNamespace
from typing import Any
from urllib.parse import urlencode

import httptools

from ._endpoint import Endpoint
from ._lazy import httpx

#: A connection is not used after a longer pause: a firewall may have dropped it without notice.
IDLE_SECONDS = 5.0


class Locator(ABC):
    """Finds a server whose port can change, such as that of a folder."""

    @abstractmethod
    def port(self) -> int:
        """Where the server listens now; asked before each request."""

    @abstractmethod
    def close(self) -> None:
        """The client no longer uses the server."""


class Target:
    """A server, and what all requests to it have in common."""

    def __init__(
        self, url: Endpoint, headers: Mapping[str, str], verify: Any, locator: Locator | None
    ) -> None:
        self.url = url
        self.headers = headers
        self.host = url.ascii_host
        self.tls = None
        if url.scheme == "https":
            self.tls = httpx.create_ssl_context(verify=verify)
            self.tls.set_alpn_protocols(["http/1.1"])
        self._locator = locator
        self._default_port = 443 if self.tls else 80
        self._port = url.port or self._default_port

    def port(self) -> int:
        return self._port if self._locator is None else self._locator.port()

    def close(self) -> None:
        if self._locator is not None:
            self._locator.close()

    def head(self, port: int) -> str:
        """What follows the path in each request of a connection."""
        headers = {
            "Host": self.url.authority(None if port == self._default_port else port),
            "User-Agent": "vecraft-python",
            "Accept-Encoding": "gzip, deflate",
            **self.headers,
        }
        return " HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items())

    def request(
        self,
        head: str,
        method: str,
        path: str,
        content: bytes | None,
        headers: Mapping[str, str],
        params: Mapping[str, str],
    ) -> bytes:
        """A request. Its path is quoted already, and its headers are checked."""
        text = f"{method} {self.url.path}{path}{'?' + urlencode(params) if params else ''}{head}"
        for name, value in headers.items():
            text += f"{name}: {value}\r\n"
        if content is None and method in ("GET", "DELETE"):
            return f"{text}\r\n".encode("latin-1")
        content = content or b""
        return f"{text}Content-Length: {len(content)}\r\n\r\n".encode("latin-1") + content


@dataclass(slots=True)
class Response:
    """The parts of an httpx.Response that the client reads. Names of headers are in lower case."""

    status_code: int
    headers: dict[str, str]
    content: bytes


class Reader:
    """Reads the responses of one connection, one after the other."""

    def __init__(self) -> None:
        #: Whether the connection can carry another request, once a response is complete.
        self.reusable = False
        self._headers: dict[bytes, bytes] = {}
        self._body: list[bytes] = []
        self._begun = 0
        self._head: Response | None = None
        self._complete: Response | None = None
        callbacks: Any = SimpleNamespace(
            on_message_begin=self._on_begin,
            on_header=self._headers.__setitem__,
            on_headers_complete=self._on_head,
            on_body=self._body.append,
            on_message_complete=self._on_end,
        )
        self._parser = httptools.HttpResponseParser(callbacks)

    def feed(self, data: bytes) -> Response | None:
        """The response, if these bytes complete it. No bytes mean that the server has closed."""
        if not data:
            self._at_close()
        try:
            self._parser.feed_data(data)
        except httptools.HttpParserCallbackError as e:
            # The parser wraps whatever is raised while it calls back, also a KeyboardInterrupt.
            raise (e.__context__ or e) from None
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as e:
            if self._complete is None:
                raise httpx.RemoteProtocolError(f"the response is not valid HTTP: {e}") from None
            self.reusable = False
        response, self._complete = self._complete, None
        if response is None:
            return None
        # What follows a response belongs to no request, and must not be taken for the next answer.
        self.reusable = self.reusable and self._begun == 1
        self._begun = 0
        if encoding := response.headers.get("content-encoding"):
            coded = [(b"content-encoding", encoding.encode("latin-1"))]
            response.content = httpx.Response(200, headers=coded, content=response.content).content
        return response

    def _at_close(self) -> None:
        head = self._head
        if head is None or "content-length" in head.headers or "transfer-encoding" in head.headers:
            state = "before its response was complete" if self._begun else "without a response"
            raise httpx.RemoteProtocolError(f"the server closed the connection {state}")
        self._on_end()
        self.reusable = False

    def _on_begin(self) -> None:
        self._begun += 1
        self._headers.clear()

    def _on_head(self) -> None:
        status = self._parser.get_status_code()
        if status < 200:
            # An interim response precedes the one that counts.
            self._begun -= 1
        elif self._complete is None:
            headers = {
                name.decode("latin-1").lower(): value.decode("latin-1").rstrip(" \t")
                for name, value in self._headers.items()
            }
            self._head = Response(status, headers, b"")
            self.reusable = self._parser.should_keep_alive()

    def _on_end(self) -> None:
        if self._head is not None:
            self._head.content = b"".join(self._body)
            self._complete, self._head = self._head, None
        self._body.clear()


def input_check(descriptor: int) -> Callable[[], object]:
    """A function that returns whether a socket has input: if it is idle, the server closed it."""
    if not hasattr(select, "poll"):
        return lambda: select.select([descriptor], [], [], 0)[0]
    poll = select.poll()
    poll.register(descriptor, select.POLLIN)
    return partial(poll.poll, 0)
