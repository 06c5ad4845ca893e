"""Compares the words of the files in a folder with those that independent programs show.

Usage: measure_readers.py WORK FOLDER... It needs soffice, pdftotext, Chromium with Playwright, and
markitdown. WORK keeps their texts for the next run. A file is read right if the text has 98% of the
other program's different words, and if 90% of its own are among those.

The first count compares with the printed pages alone. Those lack comments, break long words, and
have page numbers and the scales of charts. So the second count also uses the text that LibreOffice
holds: a word is required if both have it, and allowed if either has it. In that count each Chinese
or Japanese character is a word, because the printed lines of these scripts end anywhere.
"""

import re
import shutil
import subprocess
import sys
import unicodedata
from collections import Counter
from collections.abc import Callable, Sequence
from pathlib import Path
from xml.etree import ElementTree

from markitdown import MarkItDown
from playwright.sync_api import sync_playwright
from vecraft._sync.readers import read
from vecraft._sync.readers.document import Content

import reporting

# A printed sheet would cut its cells.
CONVERSIONS = {
    "pdf": ".docx .odt .rtf",
    'pdf:impress_pdf_Export:{"ExportNotesPages":{"type":"boolean","value":"true"}}': ".pptx .odp",
    "html": ".xlsx .xls .ods",
}
FLAT = dict(zip(("fodt", "fodp", "fods"), CONVERSIONS.values(), strict=True))
#: The headings that the two readers and LibreOffice add.
LABELS = {"slide", "number", "notes", "comments", "headers", "and", "footers", "overview", "sheet"}

#: The text of a file, and the problems that its reader has reported.
Reading = tuple[str, Sequence[str]]


def converted(files: list[Path], target: str, folder: Path) -> dict[Path, Path]:
    if files:
        command = ["soffice", "--headless", "--convert-to", target, "--outdir", str(folder)]
        subprocess.run([*command, *files], capture_output=True, check=True)
    return {file: folder / f"{file.stem}.{target.split(':')[0]}" for file in files}


def write_references(files: list[Path], work: Path) -> None:
    shown = {file: file for file in files if not (work / f"{file.name}.txt").exists()}
    for target, suffixes in CONVERSIONS.items():
        for suffix in suffixes.split():
            shown |= converted([f for f in shown if f.suffix == suffix], target, work / suffix)
    with sync_playwright() as driver:
        browser = driver.chromium.launch(executable_path=shutil.which("chromium"))
        page = browser.new_page(java_script_enabled=False, offline=True)
        for file, form in shown.items():
            if form.suffix == ".pdf":
                subprocess.run(["pdftotext", "-q", form, work / f"{file.name}.txt"])
            elif form.exists():
                page.goto(form.resolve().as_uri())
                (work / f"{file.name}.txt").write_text(page.inner_text("html"))


def write_held_texts(files: list[Path], work: Path) -> None:
    for target, suffixes in FLAT.items():
        for suffix in suffixes.split():
            some = [
                f for f in files if f.suffix == suffix and not (work / f"{f.name}.held").exists()
            ]
            for file, form in converted(some, target, work / suffix).items():
                text = held_text(ElementTree.parse(form).getroot()) if form.exists() else ""
                (work / f"{file.name}.held").write_text(text)


def held_text(element: ElementTree.Element) -> str:
    tag = element.tag.rpartition("}")[2]
    if tag in ("binary-data", "meta", "settings", "styles", "tracked-changes", "desc"):
        return " "
    text = (element.text or "") + "".join(held_text(one) + (one.tail or "") for one in element)
    if tag in ("span", "a") or tag.startswith(("bookmark", "soft-page-break")):
        return text
    return f" {element.get(element.tag.removesuffix(tag) + 'name', '') * (tag == 'table')} {text} "


def units(text: str) -> set[str]:
    signs = "[\u3040-\u30ff\u3400-\u9fff]"
    return words(re.sub(signs, " ", text)) | set(re.findall(signs, text))


def words(text: str) -> set[str]:
    return set(re.findall(r"[^\W_]{2,}", unicodedata.normalize("NFKC", text).lower())) - LABELS


def is_right(own: set[str], required: set[str], allowed: set[str]) -> bool:
    return len(own & required) >= 0.98 * len(required) and len(own & allowed) >= 0.9 * len(own)


def by_vecraft(file: Path, _: Path) -> Reading:
    try:
        document = read(Content(file.name, file.read_bytes()))
        return document.text, document.warnings
    except ValueError as error:
        return "", [str(error)]


def by_markitdown(file: Path, work: Path) -> Reading:
    kept = work / f"{file.name}.md"
    try:
        if not kept.exists():
            kept.write_text(MarkItDown().convert(file).text_content, errors="replace")
    except Exception as error:
        return "", [str(error)]
    # Pictures and the targets of links are Markdown, which no reader sees.
    return re.sub(r"!\[[^]]*]\([^)]*\)|]\([^)]*\)", " ", kept.read_text()), []


def count(files: list[Path], work: Path, reader: Callable[[Path, Path], Reading]) -> Counter[str]:
    counts = Counter(dict.fromkeys(("files", "as printed", "right", "reported", "different"), 0))
    for file in files:
        shown, held = work / f"{file.name}.txt", work / f"{file.name}.held"
        if not shown.exists() or not (printed := words(shown.read_text())):
            continue
        views = [units(one.read_text()) for one in (shown, held) if one.exists()]
        required, allowed = set.intersection(*filter(None, views)), set.union(*views)
        text, problems = reader(file, work)
        own = units(text)
        wrong = "reported" if problems else "different"
        outcome = "right" if own and is_right(own, required, allowed) else wrong
        counts.update(
            {"files": 1, outcome: 1, "as printed": is_right(words(text), printed, printed)}
        )
        if outcome != "right" and reader is by_vecraft:
            lacks, adds = sorted(required - own)[:12], sorted(own - allowed)[:12]
            print(outcome, file.name, problems[:1], "lacks", *lacks, "adds", *adds)
    return counts


def main(work: Path, *folders: Path) -> None:
    reporting.begin({"sets": [folder.name for folder in folders]})
    suffixes = [".pdf", ".html", ".htm", *" ".join(CONVERSIONS.values()).split()]
    for folder in folders:
        files = sorted(file for file in folder.iterdir() if file.suffix in suffixes)
        (kept := work / folder.name).mkdir(parents=True, exist_ok=True)
        write_references(files, kept)
        write_held_texts(files, kept)
        for name, reader in (("vecraft", by_vecraft), ("markitdown", by_markitdown)):
            reporting.add(
                "readers", {"set": folder.name, "reader": name, **count(files, kept, reader)}
            )
    reporting.finish()


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
