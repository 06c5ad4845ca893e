"""Copies the version of pom.xml to the files that cannot read it there; --check only compares."""

import re
import sys
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
#: The text that precedes the version in each file.
COPIES = {
    "charts/vecraft-operator/Chart.yaml": r"^(?:version|appVersion): ",
    "docs/reference/java.md": r"<version>",
    "docs/reference/typescript.md": r"vecraft-client-",
    "gateway/clients/typescript/package.json": r'^  "version": "',
    "gateway/clients/typescript/package-lock.json": r'"vecraft-client",\n +"version": "',
    "gateway/clients/python/src/vecraft_client/__init__.py": r'^__version__ = "',
    "gateway/edge/src/main/resources/io/vecraft/edge/openapi.json": r'^    "version": "',
    "gateway/edge/src/test/resources/io/vecraft/edge/openapi-source.json": r'^    "version": "',
}

[version] = re.findall("<revision>(.+)</revision>", (HOME / "pom.xml").read_text("utf-8"))
for name, prefix in COPIES.items():
    text = (HOME / name).read_text("utf-8")
    wanted, count = re.subn(rf"(?m)({prefix})\d[\w.-]+?(?=\.tgz|[^\w.-])", rf"\g<1>{version}", text)
    if not count or (wanted != text and "--check" in sys.argv):
        sys.exit(f"{name} lacks the version {version}: run {__file__}")
    if wanted != text:
        (HOME / name).write_text(wanted, "utf-8")
