"""Searches a folder of your own documents by their words and by their meaning.

    python search_folder.py ~/notes "when is the boiler serviced"

Each run first updates the index: it embeds new and changed files, and forgets deleted ones.
The first run downloads the model (90 MB) from Hugging Face. Needs the package vecraft[models].
"""

from __future__ import annotations

import argparse
import codecs
import hashlib
import os
import re
import sys
import textwrap
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import vecraft
from vecraft_client import VecraftError

MODEL = "Xenova/all-MiniLM-L6-v2"
SUFFIXES = {".txt", ".text", ".md", ".markdown", ".rst", ".org", ".tex"}
FILE_BYTES_MAX = 20_000_000
# The model reads 256 tokens. A passage is measured in a cheap estimate of them, with a reserve.
PIECE = re.compile(r"[A-Za-z]{1,5}|\S")
PASSAGE_PIECES = 200
PASSAGE_CHARS = 4_000
BYTE_ORDER_MARKS = {
    codecs.BOM_UTF32_LE: "utf-32",
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
    codecs.BOM_UTF8: "utf-8-sig",
}


def note(message: str) -> None:
    print(message, file=sys.stderr)


def decoded(content: bytes, name: str, other_encoding: str) -> str:
    """By its byte order mark, else as UTF-8, else in the other encoding."""
    marked = next((e for mark, e in BYTE_ORDER_MARKS.items() if content.startswith(mark)), None)
    if not marked and b"\0" in content:
        raise ValueError("it is not text, or UTF-16 without a byte order mark")
    try:
        return content.decode(marked or "utf-8")
    except UnicodeDecodeError:
        if marked:
            raise
        text = content.decode(other_encoding)
        note(f"{name} is not UTF-8; read as {other_encoding} (--encoding names another)")
        return text


def passages(text: str) -> Iterator[tuple[int, str]]:
    """Parts that the model reads whole, with their first lines. They end at a break if they can."""
    text = re.sub(r"\r\n?", "\n", text)
    start = counted = 0
    line = 1
    while first := PIECE.search(text, start):
        start = first.start()
        end = min(len(text), start + PASSAGE_CHARS)
        for count, piece in enumerate(PIECE.finditer(text, start, end)):
            if count == PASSAGE_PIECES:
                end = piece.start()
                break
        if end < len(text):
            breaks = (
                text.rfind(gap, (start + end) // 2, end) for gap in ("\n\n", ". ", "。", "\n", " ")
            )
            end = next((at + 1 for at in breaks if at > start), end)
        line += text.count("\n", counted, start)
        yield line, text[start:end].strip()
        counted, start = start, end


def documents(folder: Path) -> Iterator[tuple[str, Path]]:
    """The text files with their names, without hidden ones such as the index."""
    others: Counter[str] = Counter()
    for parent, folders, files in os.walk(folder, onerror=lambda error: note(f"skipped: {error}")):
        folders[:] = sorted(name for name in folders if not name.startswith("."))
        for file in (Path(parent, name) for name in sorted(files) if not name.startswith(".")):
            if file.suffix.lower() in SUFFIXES and file.is_file():
                yield os.fsencode(file.relative_to(folder)).decode(errors="backslashreplace"), file
            else:
                others[file.suffix.lower() or "other"] += 1
    if others:
        note(
            "Not plain text, so not searched: "
            + ", ".join(f"{n} {kind}" for kind, n in others.most_common())
        )


def update(index: vecraft.Collection, folder: Path, other_encoding: str) -> None:
    # The first passage of a file says which content was indexed, and in how many passages.
    firsts = [record.metadata for record in index.scroll(filters={"part": 0}, include="metadata")]
    known = {first["file"]: first for first in firsts}
    current: set[str] = set()
    changed: list[tuple[str, Path]] = []
    for name, file in documents(folder):
        try:
            if file.stat().st_size > FILE_BYTES_MAX:
                raise ValueError(f"it has more than {FILE_BYTES_MAX:,} bytes")
            old = known.get(name)
            same = old and old["digest"] == digest(file.read_bytes(), other_encoding)
            # An interrupted run may have left a file incomplete.
            if same and index.count({"file": name}) == known[name]["parts"]:
                current.add(name)
            else:
                changed.append((name, file))
        except (OSError, ValueError) as error:
            note(f"skipped {name}: {error}")
    for name in known.keys() - current:
        index.delete(filters={"file": name})
    written = index.upload(records(changed, other_encoding)).written if changed else 0
    gone = known.keys() - current - {name for name, _ in changed}
    note(f"{len(current)} files unchanged, {len(gone)} removed, {written} passages embedded")


def digest(content: bytes, other_encoding: str) -> str:
    return hashlib.sha256(other_encoding.encode() + content).hexdigest()


def records(files: list[tuple[str, Path]], other_encoding: str) -> Iterator[dict[str, str | int]]:
    for name, file in files:
        try:
            content = file.read_bytes()
            parts = list(passages(decoded(content, name, other_encoding)))
        except (OSError, ValueError) as error:
            note(f"skipped {name}: {error}")
            continue
        whole: dict[str, str | int] = {
            "file": name,
            "digest": digest(content, other_encoding),
            "parts": len(parts),
        }
        # A path may be longer than an id.
        key = hashlib.sha256(name.encode()).hexdigest()[:32]
        for part, (line, text) in enumerate(parts):
            yield {"id": f"{key}-{part}", "text": text, "part": part, "line": line, **whole}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("folder", type=Path)
    parser.add_argument("words", nargs="*", help="without words, the index is only updated")
    parser.add_argument("-k", type=int, default=5, help="files to show (default: 5)")
    parser.add_argument(
        "--data", type=Path, help="where the index is kept (default: FOLDER/.vecraft)"
    )
    parser.add_argument(
        "--encoding", default="cp1252", help="of files that are not Unicode (default: cp1252)"
    )
    given = parser.parse_intermixed_args()
    if not given.folder.is_dir():
        parser.error(f"{given.folder} is not a folder")
    try:
        codecs.lookup(given.encoding)
    except LookupError as error:
        parser.error(str(error))

    with vecraft.connect(given.data or given.folder / ".vecraft") as db:
        schema = {"file": "keyword", "part": "integer"}
        index = db.create_collection("passages", embedding=MODEL, schema=schema)
        update(index, given.folder, given.encoding)
        if words := " ".join(given.words).strip():
            # The best passage of each file.
            for hit in index.search(words, k=given.k, group_by={"field": "file", "size": 1}):
                print(f"{hit.metadata['file']}:{hit.metadata['line']}  ({hit.score:.2f})")
                passage = " ".join(
                    re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", hit.metadata["text"]).split()
                )
                print(textwrap.fill(passage, 100, initial_indent="    ", subsequent_indent="    "))


if __name__ == "__main__":
    try:
        main()
    except VecraftError as error:
        sys.exit(f"error: {error.message}")
