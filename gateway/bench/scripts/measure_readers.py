"""Compares the words of the files in a folder with those that independent programs show.

Usage: measure_readers.py FOLDER WORK. It needs soffice, pdftotext, Chromium with Playwright, and
markitdown. WORK keeps their texts for the next run. A file is read right if the text has 98% of the
other program's different words, and if 90% of its own are among those.
"""

import re
import shutil
import subprocess
import sys
import unicodedata
from collections import Counter
from pathlib import Path

from markitdown import MarkItDown
from playwright.sync_api import sync_playwright
from vecraft._sync.readers import read
from vecraft._sync.readers.document import Content

# A printed sheet would cut its cells.
CONVERSIONS = {
    "pdf": ".docx .odt .rtf",
    'pdf:impress_pdf_Export:{"ExportNotesPages":{"type":"boolean","value":"true"}}': ".pptx .odp",
    "html": ".xlsx .xls .ods",
}
#: The headings that the two readers and LibreOffice add.
LABELS = {"slide", "number", "notes", "comments", "headers", "and", "footers", "overview", "sheet"}


def write_references(files, work):
    shown = {file: file for file in files if not (work / f"{file.name}.txt").exists()}
    for target, suffixes in CONVERSIONS.items():
        for suffix in suffixes.split():
            if some := [file for file in shown if file.suffix == suffix]:
                command = ["soffice", "--headless", "--convert-to", target, "--outdir"]
                subprocess.run([*command, work / suffix, *some], capture_output=True, check=True)
                shown |= {f: work / suffix / f"{f.stem}.{target.split(':')[0]}" for f in some}
    with sync_playwright() as driver:
        browser = driver.chromium.launch(executable_path=shutil.which("chromium"))
        page = browser.new_page(java_script_enabled=False, offline=True)
        for file, form in shown.items():
            if form.suffix == ".pdf":
                subprocess.run(["pdftotext", "-q", form, work / f"{file.name}.txt"])
            elif form.exists():
                page.goto(form.resolve().as_uri())
                (work / f"{file.name}.txt").write_text(page.inner_text("html"))


def words(text):
    return set(re.findall(r"[^\W_]{2,}", unicodedata.normalize("NFKC", text).lower())) - LABELS


def verdict(reference, text, is_reported):
    own = words(text)
    if len(own & reference) >= max(0.98 * len(reference), 0.9 * len(own)):
        return "right"
    return "reported" if is_reported else "different"


def main(folder, work):
    suffixes = [".pdf", ".html", ".htm", *" ".join(CONVERSIONS.values()).split()]
    files = sorted(file for file in folder.iterdir() if file.suffix in suffixes)
    work.mkdir(exist_ok=True)
    write_references(files, work)
    peer, ours, theirs = MarkItDown(), Counter(), Counter()
    for file in files:
        shown, converted = work / f"{file.name}.txt", work / f"{file.name}.md"
        if not shown.exists() or not (reference := words(shown.read_text())):
            print("no words in the other program:", file.name)
            continue
        try:
            if not converted.exists():
                converted.write_text(peer.convert(file).text_content, errors="replace")
            # Pictures and the targets of links are Markdown, which no reader sees.
            seen = re.sub(r"!\[[^]]*]\([^)]*\)|]\([^)]*\)", " ", converted.read_text())
            theirs[verdict(reference, seen, False)] += 1
        except Exception:
            theirs["reported"] += 1
        try:
            document = read(Content(file.name, file.read_bytes()))
            text, problems = document.text, document.warnings
        except ValueError as error:
            text, problems = "", [str(error)]
        ours[outcome := verdict(reference, text, problems)] += 1
        if outcome != "right":
            lacks, adds = sorted(reference - words(text)), sorted(words(text) - reference)
            print(
                outcome,
                file.name,
                len(reference),
                problems[:1],
                "lacks",
                len(lacks),
                *lacks[:12],
                "adds",
                len(adds),
                *adds[:12],
            )
    print("Vecraft", dict(ours), "markitdown", dict(theirs))


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
