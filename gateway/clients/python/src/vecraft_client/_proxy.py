"""Which proxy of the environment, if any, leads to a server."""

from __future__ import annotations

import contextlib
import ipaddress
import os
from dataclasses import dataclass

from ._endpoint import Endpoint, is_local
from ._lazy import httpx
from .errors import VecraftError


@dataclass(frozen=True)
class Proxy:
    """A proxy, and the variable or setting that names it."""

    url: str
    source: str

    def __str__(self) -> str:
        try:
            return f"the proxy {Endpoint.of(httpx.URL(self.url)).shown} of {self.source}"
        except httpx.InvalidURL:
            return f"the proxy of {self.source}"

    def advice(self, server: Endpoint) -> str:
        return f"Check {self.source}, or add {server.host} to NO_PROXY"

    def unusable(self, server: Endpoint, cause: Exception) -> VecraftError:
        """The error of a proxy that httpx does not take; its own message may hold a password."""
        why = "needs pip install 'httpx[socks]'" if isinstance(cause, ImportError) else "is invalid"
        return VecraftError(f"{self} {why}. {self.advice(server)}", code="invalid_proxy")


def proxy_for(server: Endpoint) -> Proxy | None:
    """None for a server on this machine, which no proxy can reach, and for one in NO_PROXY."""
    if is_local(server):
        return None
    # Programs with a local server are spared the time of this import.
    from urllib.request import getproxies

    proxies = getproxies()
    scheme = next((name for name in (server.scheme, "all") if proxies.get(name)), None)
    if scheme is None or any(_names(e.strip(), server) for e in proxies.get("no", "").split(",")):
        return None
    variables = [name for name in (f"{scheme}_proxy", f"{scheme.upper()}_PROXY") if os.getenv(name)]
    url = proxies[scheme]
    return Proxy(
        url if "://" in url else f"http://{url}",
        variables[0] if variables else "the system's settings",
    )


def _names(entry: str, server: Endpoint) -> bool:
    """Whether an entry of NO_PROXY means the server: a domain, an address or a range of them."""
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(server.host) in ipaddress.ip_network(entry, strict=False)
    scheme, _, name = entry.lower().rpartition("://")
    if name == "*":
        return scheme in ("", "all", server.scheme)
    domain = name.lstrip("*.")
    return (
        bool(domain)
        and scheme in ("", "all", server.scheme)
        and any(
            host == domain or host.endswith(f".{domain}")
            for host in (server.host, server.authority(server.port))
        )
    )
