"""Where the server is."""

from __future__ import annotations

import ipaddress
import os
import re

import httpx

from ._values import refused, shown

DEFAULT_PORT = 8750
_SCHEME = re.compile(r"[A-Za-z][A-Za-z0-9+.-]*://")
_HOST_AND_PORT = re.compile(r"(?:\[[^]]*]|[^:/]*):\d+")


def endpoint_of(endpoint: str | httpx.URL | None) -> httpx.URL:
    """The address of the server: given, of the environment, or that of a local server.

    ``localhost:8750`` is taken for HTTP; an address without scheme and port has the port 8750.
    """
    field = "endpoint"
    if endpoint is None:
        endpoint = os.environ.get("VECRAFT_ENDPOINT") or f"http://127.0.0.1:{DEFAULT_PORT}"
        field = "VECRAFT_ENDPOINT"
    text = str(endpoint).strip() if isinstance(endpoint, (str, httpx.URL)) else ""
    port = None
    if text and not _SCHEME.match(text):
        port = None if _HOST_AND_PORT.match(text) else DEFAULT_PORT
        text = f"http://{text}"
    try:
        url = httpx.URL(text)
        if port is not None:
            url = url.copy_with(port=port)
    except (httpx.InvalidURL, ValueError) as e:
        raise refused(f"{shown(endpoint)} is not an address: {e}", field) from None
    if url.scheme not in ("http", "https") or not url.host:
        raise refused(
            f"{shown(endpoint)} is not an address such as http://127.0.0.1:{DEFAULT_PORT}", field
        )
    return url


def address(url: httpx.URL) -> str:
    """The address as messages show it: without a password."""
    return str(url.copy_with(username=None, password=None)).rstrip("/")


def is_local(url: httpx.URL) -> bool:
    """Whether the address is one of this machine's loopback interface."""
    try:
        host = ipaddress.ip_address(url.host)
    except ValueError:
        return f".{url.host.rstrip('.')}".endswith(".localhost")
    return host.is_loopback or host.is_unspecified


def no_connection(url: httpx.URL, cause: str) -> str:
    """What to say when no connection could be made."""
    message = f"no connection to {address(url)}: {cause.rstrip('.')}."
    if "certificate" in cause.lower() or "ssl" in cause.lower():
        return message
    if is_local(url):
        port = "" if url.port == DEFAULT_PORT else f" --port {url.port or 80}"
        return f"{message} Start a server with: ./vecraft standalone --data ./data{port}"
    return f"{message} Check the address and that the server runs"
