"""Makes the README's picture: the console explains a search of this project's own manual.

    python e2e/console/picture.py [FILE]

It needs the package vecraft with its models, Playwright, and Chromium on PATH.
The page uses the font Inter where it is installed.
"""

from __future__ import annotations

import re
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import vecraft
from playwright.sync_api import expect, sync_playwright

ROOT = Path(__file__).resolve().parents[2]
MODEL = "Xenova/all-MiniLM-L6-v2"
QUESTION = "bring back records that were deleted by mistake"
TOPICS = {
    "searching": ["search", "query", "filters", "text-fields", "vector-search", "consistency"],
    "writing": ["writing", "importing", "collections"],
    "access": ["access", "credentials", "tenants", "audit"],
    "operations": ["recovery", "runbook", "server", "storage"],
}


def prose(markdown: str) -> str:
    """The sentences of a section, without its code, tables and markup."""
    text = re.sub(r"```.*?```|<!--.*?-->", "", markdown, flags=re.DOTALL)
    text = re.sub(r"^\s*(\|.*|\* |\d+\. )", "", text, flags=re.MULTILINE)
    text = re.sub(r"\[([^]]*)]\([^)]*\)", r"\1", text)
    return " ".join(re.sub(r"[`*]", "", text).split())


def sections() -> Iterator[dict[str, Any]]:
    for topic, pages in TOPICS.items():
        for page in pages:
            manual = next(ROOT.glob(f"docs/*/{page}.md")).read_text(encoding="utf-8")
            parts = re.split(r"^#{2,3} (.+)$", manual, flags=re.MULTILINE)
            for number, (title, body) in enumerate(zip(parts[1::2], parts[2::2], strict=True), 1):
                if len(text := prose(body)) > 80:
                    yield {
                        "id": f"{page}-{number}",
                        "title": prose(title),
                        "text": text,
                        "topic": topic,
                        "page": f"{page}.md",
                    }


def photograph(address: str, picture: Path) -> None:
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        page = browser.new_page(viewport={"width": 1280, "height": 860}, device_scale_factor=1.5)
        page.set_default_timeout(120_000)
        page.goto(address)
        page.get_by_role("link", name="Search", exact=True).wait_for()
        search = urlencode({"c": "manual", "q": QUESTION})
        page.evaluate("hash => location.hash = hash", f"#/search?{search}")
        page.get_by_role("button", name="Why #2?").dispatch_event("click")
        expect(page.get_by_role("table")).to_be_visible(timeout=120_000)
        page.screenshot(path=picture, animations="disabled")
        browser.close()


def main() -> None:
    picture = Path(sys.argv[1]) if len(sys.argv) > 1 else ROOT / "docs" / "console.png"
    with (
        tempfile.TemporaryDirectory() as folder,
        vecraft.connect(folder, timeout_seconds=300) as db,
    ):
        manual = db.create_collection(
            "manual", embedding=MODEL, text_fields={"title": {"weight": 2}, "text": {}}
        )
        manual.upload(sections())
        # The picture shows the time of an answer, which should not include loading classes.
        for _ in range(3):
            manual.search(QUESTION, facets=["topic"], highlight=True)
        photograph(db.console(open_browser=False), picture)
    print(picture)


if __name__ == "__main__":
    main()
