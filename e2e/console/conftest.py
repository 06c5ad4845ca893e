"""Real servers and a real headless Chromium for the tests of the console."""

from __future__ import annotations

import contextlib
import os
import shutil
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from playwright.sync_api import Browser, expect, sync_playwright

from program import Program
from tab import TIMEOUT_MS, Site, Tab


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    program = shutil.which(os.environ.get("VECRAFT_CHROMIUM") or "chromium")
    assert program, "install Chromium, or name the program in VECRAFT_CHROMIUM"
    expect.set_options(timeout=TIMEOUT_MS)
    with sync_playwright() as playwright:
        started = playwright.chromium.launch(executable_path=program, args=["--disable-gpu"])
        with contextlib.closing(started):
            yield started


def _servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[..., Site]]:
    """Starts a further server with some options; it runs until the end of the fixture's scope."""
    with contextlib.ExitStack() as programs:

        def start(*options: str) -> Site:
            program = Program(tmp_path_factory.mktemp("server"))
            programs.callback(program.close)
            server = program.serve("--data", "data", *options)
            key = program.directory / "data" / "admin.key"
            return Site(server, key.read_text().strip() if key.exists() else None)

        yield start


# An idle server with much data would take processor time from all later tests.
serve = pytest.fixture(_servers)
serve_for_all = pytest.fixture(_servers, scope="session")


@pytest.fixture(scope="session")
def open_site(serve_for_all: Callable[..., Site]) -> Site:
    """A server without keys. Tests share it, and name their collections."""
    return serve_for_all()


@pytest.fixture(scope="session")
def keyed_site(serve_for_all: Callable[..., Site]) -> Site:
    """A shared server that requires keys, with an archive."""
    return serve_for_all("--require-keys", "--archive", "archive")


@pytest.fixture(params=[pytest.param("open_site", marks=pytest.mark.last_tier), "keyed_site"])
def site(request: pytest.FixtureRequest) -> Site:
    """Runs a test without keys and with them."""
    chosen: Site = request.getfixturevalue(request.param)
    return chosen


@pytest.fixture
def new_tab(browser: Browser) -> Iterator[Callable[..., Tab]]:
    """Makes tabs that share nothing, with the options of Playwright's `new_context`."""
    tabs: list[Tab] = []

    def make(**options: Any) -> Tab:
        tabs.append(Tab(browser.new_context(**options).new_page()))
        return tabs[-1]

    yield make
    for made in tabs:
        made.page.context.close()
    assert [problem for made in tabs for problem in made.problems()] == []


@pytest.fixture
def tab(new_tab: Callable[..., Tab]) -> Tab:
    """The test fails if it logs an error or calls another host."""
    return new_tab()
