"""Imports a file in the console, searches it and draws its map: visit.py URL [KEY].

URL may be the link of `vecraft console`. The collection is dropped at the end.
The exit code is not 0 if a step fails, the browser logs an error or the page calls another host.
"""

from __future__ import annotations

import os
import shutil
import sys
import uuid
from urllib.parse import urlsplit

from playwright.sync_api import Page, expect, sync_playwright

TIMEOUT_MS = 180_000
ROWS = 12
FILE = "id,title,kind,vector\n" + "".join(
    f'{i},A story about a {kind} named no{i},{kind},"[{1 + i % 2 * 9}, {i}]"\n'
    for i in range(ROWS)
    for kind in [("cat", "dog")[i % 2]]
)


def use(page: Page, url: str, key: str | None) -> None:
    name = f"visit-{uuid.uuid4().hex[:8]}"
    page.goto(url)
    if key:
        page.get_by_label("Key or token").fill(key)
        page.keyboard.press("Enter")
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name=" a file").click()
    chooser.value.set_files({"name": f"{name}.csv", "mimeType": "", "buffer": FILE.encode()})
    page.get_by_role("button", name=f"Import {ROWS} records").click()

    page.get_by_role("searchbox", name="Search").fill("cats")
    page.keyboard.press("Enter")
    expect(page.get_by_role("article").locator("mark")).to_have_text(["cat"] * (ROWS // 2))

    # The hits are marked only after the worker has finished the layout.
    page.get_by_role("link", name="Map", exact=True).click()
    expect(page.locator(".plot .hit-mark")).to_have_count(ROWS // 2)

    page.get_by_role("link", name="Collections", exact=True).click()
    expect(page.get_by_role("region", name="Collections")).to_be_visible()
    if page.get_by_label("Find collections").count():
        page.get_by_label("Find collections").fill(name)
    page.get_by_role("button", name=f"Drop {name}").click()
    page.get_by_role("button", name="Drop collection").click()
    expect(page.get_by_role("dialog")).to_have_count(0)
    expect(page.get_by_role("link", name=name)).to_have_count(0)


def visit(url: str, key: str | None = None) -> None:
    program = shutil.which(os.environ.get("VECRAFT_CHROMIUM") or "chromium")
    assert program, "install Chromium, or name the program in VECRAFT_CHROMIUM"
    errors: list[str] = []
    hosts: set[str] = set()
    expect.set_options(timeout=TIMEOUT_MS)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=program, args=["--disable-gpu"])
        page = browser.new_page()
        page.set_default_timeout(TIMEOUT_MS)
        page.on("console", lambda m: errors.append(m.text) if m.type == "error" else None)
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.context.on("request", lambda request: hosts.add(urlsplit(request.url).netloc))
        try:
            use(page, url, key)
        finally:
            browser.close()
            for error in errors:
                print(f"The browser logged: {error}", file=sys.stderr)
    assert not errors, "the browser logged errors"
    assert hosts <= {urlsplit(url).netloc, ""}, f"the page called {hosts}"


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    visit(*sys.argv[1:])
    print("The console imports a file, searches it and draws its map.")
