"""Where the server is."""

from __future__ import annotations

import ipaddress
import os
import re
from dataclasses import dataclass, field

from ._lazy import httpx
from ._values import refused, shown

DEFAULT_PORT = 8750
_SCHEME = re.compile(r"[A-Za-z][A-Za-z0-9+.-]*://")
_HOST_AND_PORT = re.compile(r"(?:\[[^]]*]|[^:/]*):\d+")
#: The usual address of a local server, which is read without importing httpx.
_LOCAL = re.compile(r"http://(127\.0\.0\.1|localhost):([1-9][0-9]{3,4})")


@dataclass(frozen=True)
class Endpoint:
    """The address of a server."""

    #: The whole of it, which may hold a password.
    url: str = field(repr=False)
    #: As messages show it: without a password.
    shown: str
    scheme: str
    host: str
    ascii_host: str
    #: None for that of the scheme.
    port: int | None
    #: Quoted, and without a slash at its end.
    path: str = ""
    #: Whether it has what only httpx applies: a user, a password or a query.
    needs_httpx: bool = False

    @classmethod
    def of(cls, url: httpx.URL) -> Endpoint:
        return cls(
            url=str(url),
            shown=str(url.copy_with(username=None, password=None)).rstrip("/"),
            scheme=url.scheme,
            host=url.host,
            ascii_host=url.raw_host.decode(),
            port=url.port,
            path=url.raw_path.decode().rstrip("/"),
            needs_httpx=bool(url.userinfo or url.query),
        )

    def authority(self, port: int | None) -> str:
        """The host with a port, as the header Host has them."""
        host = f"[{self.ascii_host}]" if ":" in self.ascii_host else self.ascii_host
        return host if port is None else f"{host}:{port}"


def endpoint_of(endpoint: str | httpx.URL | None) -> Endpoint:
    """The address of the server: given, of the environment, or that of a local server.

    ``localhost:8750`` is taken for HTTP; an address without scheme and port has the port 8750.
    """
    name = "endpoint"
    if endpoint is None:
        endpoint = os.environ.get("VECRAFT_ENDPOINT") or f"http://127.0.0.1:{DEFAULT_PORT}"
        name = "VECRAFT_ENDPOINT"
    text = ""
    if isinstance(endpoint, str) or isinstance(endpoint, httpx.URL):  # noqa: SIM101
        text = str(endpoint).strip()
    port = None
    if text and not _SCHEME.match(text):
        port = None if _HOST_AND_PORT.match(text) else DEFAULT_PORT
        text = f"http://{text}"
    if local := _LOCAL.fullmatch(text):
        return Endpoint(text, text, "http", local[1], local[1], int(local[2]))
    try:
        url = httpx.URL(text)
        if port is not None:
            url = url.copy_with(port=port)
    except (httpx.InvalidURL, ValueError) as e:
        raise refused(f"{shown(endpoint)} is not an address: {e}", name) from None
    if url.scheme not in ("http", "https") or not url.host:
        raise refused(
            f"{shown(endpoint)} is not an address such as http://127.0.0.1:{DEFAULT_PORT}", name
        )
    return Endpoint.of(url)


def is_local(url: Endpoint) -> bool:
    """Whether the address is one of this machine's loopback interface."""
    try:
        host = ipaddress.ip_address(url.host)
    except ValueError:
        return f".{url.host.rstrip('.')}".endswith(".localhost")
    return host.is_loopback or host.is_unspecified


def no_connection(url: Endpoint, cause: str) -> str:
    """What to say when no connection could be made."""
    message = f"no connection to {url.shown}: {cause.rstrip('.')}."
    if "certificate" in cause.lower() or "ssl" in cause.lower():
        return message
    if is_local(url):
        port = "" if url.port == DEFAULT_PORT else f" --port {url.port or 80}"
        return f"{message} Start a server with: ./vecraft standalone --data ./data{port}"
    return f"{message} Check the address and that the server runs"
