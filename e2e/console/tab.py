"""A server as its administrator uses it, and a tab of the browser that is watched for faults."""

from __future__ import annotations

import functools
import re
from typing import Any
from urllib.parse import urlencode, urlsplit

from playwright.sync_api import Locator, Page, Request, expect

from node import installed
from program import TIMEOUT_S, Server

TIMEOUT_MS = TIMEOUT_S * 1000


class Site:
    """A server, with its first key if it requires keys."""

    def __init__(self, server: Server, admin_key: str | None) -> None:
        self.server = server
        self.endpoint = server.endpoint
        self.admin_key = admin_key

    def call(
        self, method: str, path: str, body: object = None, *, key: str | None = None, **headers: str
    ) -> Any:
        """A strongly consistent call that must succeed; `x_tenant="a"` is the header X-Tenant."""
        sent = {name.replace("_", "-"): value for name, value in headers.items()}
        if credential := key or self.admin_key:
            sent["Authorization"] = f"Bearer {credential}"
        return self.server.call(
            method, path, body, headers={"X-Consistency-Level": "strong"} | sent
        )

    def new_key(self, *grants: str, name: str = "test", **fields: object) -> str:
        return str(self.call("POST", "/v1/keys", {"name": name, "grants": grants, **fields})["key"])

    def link(self, key: str | None = None) -> str:
        """The address of the console, signed in once with this key or the first one."""
        if not (key or self.admin_key):
            return f"{self.endpoint}/"
        return f"{self.endpoint}/#code={self.call('POST', '/v1/codes', key=key)['code']}"


@functools.cache
def _axe() -> str:
    return (installed() / "axe-core" / "axe.min.js").read_text(encoding="utf-8")


class Tab:
    """A page with everything that it has requested and logged."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.requests: list[Request] = []
        self._errors: list[str] = []
        self._expected: set[str] = set()
        page.set_default_timeout(TIMEOUT_MS)
        page.context.on("request", lambda request: self.requests.append(request))
        page.on("console", lambda m: self._errors.append(m.text) if m.type == "error" else None)
        page.on("pageerror", lambda error: self._errors.append(f"{error}\n{error.stack}"))

    def open(
        self, site: Site, view: str = "start", *, key: str | None = None, **params: str
    ) -> Page:
        """Signs in, and shows a view with the parameters of its address."""
        self.page.goto(site.link(key))
        expect(self.page.get_by_role("navigation", name="Views")).to_be_visible()
        self.go(view, **params)
        return self.page

    def go(self, view: str, **params: str) -> None:
        self.page.evaluate("hash => { location.hash = hash }", f"#/{view}?{urlencode(params)}")

    def button(self, name: str) -> Locator:
        return self.page.get_by_role("button", name=name, exact=True)

    def rows(self, table: str) -> Locator:
        return self.page.get_by_role("region", name=table, exact=True).locator("tbody tr")

    def allow_failure(self, status: int | str) -> None:
        """Chromium logs each failed request; the test intends this status or network error."""
        self._expected.add(str(status))

    def api_calls(self) -> list[Request]:
        return [request for request in self.requests if "/v1/" in request.url]

    def check(self) -> None:
        """Asserts that the page fits its window, and that axe-core finds nothing serious."""
        wider = "document.documentElement.scrollWidth - document.documentElement.clientWidth"
        assert self.page.evaluate(wider) <= 0, "the page scrolls sideways"
        if not self.page.evaluate("'axe' in window"):
            self.page.evaluate(_axe())
        # Without preloading, axe-core makes no requests of its own.
        found = self.page.evaluate("axe.run({preload: false, resultTypes: ['violations']})")
        serious = [
            f"{violation['id']}: {node['html'][:200]} {node['failureSummary']}"
            for violation in found["violations"]
            if violation["impact"] in ("serious", "critical")
            for node in violation["nodes"]
        ]
        assert serious == [], "\n".join(serious)

    def problems(self) -> list[str]:
        failure = re.compile(r"Failed to load resource: (?:.* status of (\d+)|net::(\w+))")
        errors = [
            error
            for error in self._errors
            if not ((failed := failure.match(error)) and (failed[1] or failed[2]) in self._expected)
        ]
        opened = {urlsplit(r.url).netloc for r in self.requests[:1]}
        others = [r.url for r in self.requests if urlsplit(r.url).netloc not in {*opened, ""}]
        return errors + [f"a request to another host: {url}" for url in others]
