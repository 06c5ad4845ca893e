"""The HTTP client of the scripts. It repeats no request, because that would hide a failure."""

import http.client
import json
import threading
import time
import urllib.parse
from collections.abc import Mapping
from typing import Any

# A server closes idle connections, so one that has rested for longer is replaced.
IDLE_S = 5
# This header changes what is measured, because the direct path of a server does not take it.
CLOSE = {"Connection": "close"}


class Refused(RuntimeError):
    def __init__(self, request: str, status: int, answer: str) -> None:
        super().__init__(f"{request}: {status} {answer}")
        self.status = status


class Client(threading.local):
    """Calls the host of a URL, over a connection for each thread or, without `reuse`, each call."""

    def __init__(
        self,
        url: str,
        headers: Mapping[str, str] | None = None,
        *,
        timeout_s: float = 300,
        reuse: bool = True,
    ) -> None:
        self.url = url
        self._headers = {"Content-Type": "application/json", **(headers or {})}
        self._reuse = reuse
        host = urllib.parse.urlsplit(url).netloc
        self._connection = http.client.HTTPConnection(host, timeout=timeout_s)
        self._fresh_until = 0.0

    def text(self, method: str, path: str, body: object = None, request_id: str = "") -> str:
        """Sends bytes as they are, and any other body as JSON."""
        content = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        headers = self._headers | ({"X-Request-Id": request_id} if request_id else {})
        if time.monotonic() > self._fresh_until:
            self._connection.close()
        # A call that fails halfway leaves a connection that cannot be used again.
        self._fresh_until = 0
        self._connection.request(method, path, content, headers)
        response = self._connection.getresponse()
        answer = response.read().decode()
        if self._reuse:
            self._fresh_until = time.monotonic() + IDLE_S
        else:
            self._connection.close()
        if response.status >= 300:
            raise Refused(f"{method} {path}", response.status, answer)
        return answer

    def call(self, method: str, path: str, body: object = None, request_id: str = "") -> Any:
        return json.loads(self.text(method, path, body, request_id))
