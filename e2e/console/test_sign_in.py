"""Keys, passwords and codes, and the ways by which a browser reaches the page."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest
import vecraft
from playwright.sync_api import expect

from program import until
from tab import Site, Tab

PASSWORD = "a long sentence of my own"
STORED = "JSON.stringify([sessionStorage, localStorage, document.cookie, location.href])"


def sign_in(tab: Tab, key: str) -> None:
    tab.page.get_by_label("Key or token").fill(key)
    tab.page.keyboard.press("Enter")


def test_a_key_is_exchanged_for_a_token_of_the_tab(keyed_site: Site, tab: Tab) -> None:
    key = keyed_site.new_key("read")
    page = tab.page
    page.goto(f"{keyed_site.endpoint}/#/system?tab=partitions")
    expect(page.get_by_label("Key or token")).to_be_focused()
    tab.check()
    assert tab.problems() == []
    tab.allow_failure(401)
    sign_in(tab, key[:-4] + "0000")
    expect(page.get_by_role("alert")).to_have_text("The key is not valid")
    sign_in(tab, f" {key} ")
    expect(tab.rows("Partitions").first).to_be_visible()
    assert key not in page.evaluate(STORED)
    page.reload()
    expect(tab.rows("Partitions").first).to_be_visible()
    other = page.context.new_page()
    other.goto(keyed_site.endpoint)
    expect(other.get_by_label("Key or token")).to_be_visible()

    assert len(keyed_site.call("GET", "/v1/tokens", key=key)["tokens"]) == 1
    tab.button("Sign out").click()
    expect(page.get_by_label("Key or token")).to_be_visible()
    assert keyed_site.call("GET", "/v1/tokens", key=key)["tokens"] == []

    token = keyed_site.call("POST", "/v1/tokens", key=key)["token"]
    sign_in(tab, token)
    expect(tab.button("Sign out")).to_be_visible()


def test_a_user_signs_in_until_the_session_ends(keyed_site: Site, tab: Tab) -> None:
    user = {"kind": "user", "password": PASSWORD, "grants": ["read"]}
    keyed_site.call("PUT", "/v1/identities/ana", user)
    page = tab.page
    page.goto(keyed_site.endpoint)
    page.get_by_label("Name and password").check()
    page.get_by_label("Name", exact=True).fill("ana")
    page.get_by_label("Password", exact=True).fill(PASSWORD)
    tab.button("Sign in").click()
    expect(page.get_by_role("banner")).to_contain_text("ana")
    assert PASSWORD not in page.evaluate(STORED)
    tab.allow_failure(401)
    keyed_site.call("PUT", "/v1/identities/ana", {"disabled": True})
    tab.go("system")
    expect(page.get_by_text("Your session has ended")).to_be_visible()


def test_the_command_opens_a_link_that_works_once(
    keyed_site: Site, new_tab: Callable[..., Tab], tmp_path: Path
) -> None:
    opener, opened = tmp_path / "opener", tmp_path / "opened"
    opener.write_text(f'#!/bin/sh\necho "$1" > "{opened}"\n')
    opener.chmod(0o755)
    environment = {"VECRAFT_API_KEY": keyed_site.admin_key, "BROWSER": str(opener)}
    link = keyed_site.server.run("console", env=environment).stdout.strip()
    assert until(lambda: opened.exists() and opened.read_text().strip()) == link

    first, second = new_tab(), new_tab()
    first.page.goto(link)
    expect(first.button("Sign out")).to_be_visible()
    assert "vc_" not in first.page.evaluate(STORED)
    second.allow_failure(401)
    second.page.goto(link)
    expect(second.page.get_by_text("This link has been used")).to_be_visible()
    second.page.goto(keyed_site.link())
    expect(second.button("Sign out")).to_be_visible()


def test_python_opens_the_console_of_a_folder(tab: Tab, tmp_path: Path) -> None:
    with vecraft.connect(tmp_path / "data") as db:
        db.create_collection("notes")
        tab.page.goto(db.console(open_browser=False))
        expect(tab.rows("Collections")).to_contain_text(["notes"])
        tab.page.close()


def test_clients_say_that_the_console_is_off(serve: Callable[..., Site], open_site: Site) -> None:
    off = serve("--no-console")
    assert "--no-console" in off.server.run("console", "--no-browser", code=3).stderr
    assert "Console:" not in off.server.log()
    with (
        vecraft.connect(off.endpoint) as db,
        pytest.raises(vecraft.VecraftError, match="no console"),
    ):
        db.console(open_browser=False)
    with vecraft.connect(open_site.endpoint) as db:
        assert db.console(open_browser=False) == f"{open_site.endpoint}/"


@pytest.fixture
def proxied(keyed_site: Site) -> Iterator[str]:
    """The address of the server below a path of a proxy, which serves nothing else."""
    client = httpx.Client(base_url=keyed_site.endpoint, trust_env=False, timeout=None)

    class Proxy(BaseHTTPRequestHandler):
        def forward(self) -> None:
            if not self.path.startswith("/tools/db/"):
                return self.send_error(404)
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            path = self.path.removeprefix("/tools/db")
            with client.stream(self.command, path, headers=dict(self.headers), content=body) as got:
                content = b"".join(got.iter_raw())
            self.send_response_only(got.status_code)
            for name, value in got.headers.items():
                if name != "transfer-encoding":
                    self.send_header(name, value)
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST = forward

    with client, ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/tools/db"
        server.shutdown()


def test_the_page_works_below_a_path_of_a_proxy(keyed_site: Site, tab: Tab, proxied: str) -> None:
    keyed_site.call("PUT", "/v1/collections/proxied", {})
    keyed_site.call("POST", "/v1/collections/proxied/vectors", {"vectors": [{"text": "far away"}]})
    tab.page.goto(keyed_site.link().replace(keyed_site.endpoint, proxied))
    expect(tab.button("Sign out")).to_be_visible()
    tab.go("search", c="proxied", q="far")
    expect(tab.page.get_by_role("article")).to_contain_text("far away")
    assert all(request.url.startswith(f"{proxied}/") for request in tab.requests)
    tab.page.close()
