"""Builds the manual as a site in target/manual/site, and fails on a broken link or a lost page.

The navigation is the table of contents in docs/README.md. Links to other files of the repository
lead to VECRAFT_SOURCE_URL, or become plain text without it.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
DOCS = HOME / "docs"
WORK = HOME / "target/manual"
LINK = re.compile(r"\[([^][]*(?:\[\])?[^][]*)]\(([^):#]+)(#[^)]*)?\)")
THEME = {
    # A font service would learn who reads the manual.
    "font": False,
    "features": ["content.code.copy", "navigation.footer", "navigation.tabs", "search.highlight"],
}


def navigation() -> dict[str, dict[str, str]]:
    """The title of each page by its path, for each part of the manual."""
    parts = (DOCS / "README.md").read_text("utf-8").split("\n## ")[1:]
    return {
        part.partition("\n")[0]: {path: title for title, path, _ in LINK.findall(part)}
        for part in parts
    }


def for_site(page: Path, site: set[Path]) -> str:
    source = os.environ.get("VECRAFT_SOURCE_URL")

    def link(found: re.Match[str]) -> str:
        target = (page.parent / found[2]).resolve()
        if target in site or not target.exists():
            return found[0]
        address = f"{source}/{target.relative_to(HOME)}{found[3] or ''}"
        return f"[{found[1]}]({address})" if source else found[1]

    # GitHub ends a table at a comment, but Python-Markdown does not.
    return re.sub(r"(?m)^<!--.*-->$", "", LINK.sub(link, page.read_text("utf-8")))


def main() -> None:
    parts = navigation()
    pages = {DOCS / "README.md", *(DOCS / path for part in parts.values() for path in part)}
    if lost := {*DOCS.rglob("*.md")} - {*DOCS.glob("development/*")} - pages:
        sys.exit(f"docs/README.md does not list {', '.join(sorted(page.name for page in lost))}")
    shutil.rmtree(WORK, ignore_errors=True)
    shutil.copytree(DOCS, WORK / "docs", ignore=shutil.ignore_patterns("development"))
    site = pages | {*DOCS.rglob("*.png")}
    for page in pages:
        (WORK / page.relative_to(HOME)).write_text(for_site(page, site), "utf-8")
    tabs = [{name: [{title: path} for path, title in part.items()]} for name, part in parts.items()]
    settings = {"site_name": "Vecraft", "theme": THEME, "nav": [{"Home": "README.md"}, *tabs]}
    (WORK / "mkdocs.yml").write_text(json.dumps(settings))
    sys.exit(subprocess.call([sys.executable, "-m", "zensical", "build", "--strict"], cwd=WORK))


if __name__ == "__main__":
    main()
