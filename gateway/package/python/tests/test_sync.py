"""Folders of files as people have them, against a real server."""

from __future__ import annotations

import hashlib
import io
import os
import random
import shutil
import subprocess
import time
import uuid
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import docx
import pytest
from reportlab.pdfgen.canvas import Canvas
from vecraft_client import ConflictError, InvalidArgumentError, VecraftWarning

import vecraft
from vecraft._sync.file import File
from vecraft._sync.run import Folder, Removals, Run

pytestmark = pytest.mark.filterwarnings("error::vecraft_client.VecraftWarning")

FILLER = "".join(f"The committee met on day {n} and took no decision.\n\n" for n in range(60))
MENU = "# Crème brûlée\nIt costs 5 €.\n"


@pytest.fixture
def docs(db: vecraft.Database) -> Iterator[vecraft.Collection]:
    made = db.create_collection(f"sync-{uuid.uuid4().hex}", embedding="hashing", passages=True)
    yield made
    db.drop(made.name)


@pytest.fixture
def book(tmp_path: Path) -> Path:
    return tmp_path / "book"


def write(folder: Path, files: dict[str, str | bytes]) -> Path:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    return folder


def texts(docs: vecraft.Collection) -> dict[str, str]:
    return {r.metadata["path"]: r.metadata["text"] for r in docs.scroll(include="metadata")}


def pdf(*pages: str, **options: Any) -> bytes:
    """A page without text has a drawing, as a scan has its picture."""
    canvas = Canvas(None, **options)
    for page in pages:
        canvas.rect(9, 9, 99, 99)
        for number, line in enumerate(page.split("\n\n") if page else ()):
            canvas.drawString(50, 800 - 12 * number, line)
        canvas.showPage()
    return canvas.getpdfdata()


def packed(parts: dict[str, str]) -> bytes:
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, text in parts.items():
            archive.writestr(name, text)
    return file.getvalue()


def word() -> bytes:
    document, file = docx.Document(), io.BytesIO()
    document.add_heading("Travel")
    document.add_paragraph("Book by_train & <early>.")
    document.add_table(1, 1).cell(0, 0).text = "Hotels"
    document.save(file)
    return file.getvalue()


def test_each_format_is_found_with_its_place(docs: vecraft.Collection, book: Path) -> None:
    page = "<title>Canteen</title><nav>Home</nav><script>x()</script><p>Soup &amp; bread"
    files = {
        "leave.PDF": pdf(FILLER, "Parental leave lasts a year."),
        "one.pdf": pdf("Parking permits"),
        "sub dir/heat.md": FILLER + "# Boiler\nIt is serviced in October.",
        "travel.docx": word(),
        "food.html": page + "<p>more" * 2_000,
        "Makefile": "all:\n\techo\n",
    }
    assert sorted(docs.sync(write(book, files)).added) == sorted(files)
    assert str(docs.search("parking permits")[0].passages[0]).startswith("page 1: Parking")
    hit = docs.search("parental leave")[0]
    best, text = hit.passages[0], hit.metadata["text"]
    assert (hit.id, best.page) == ("book/leave.PDF", 2)
    assert "Parental" in best.text and text.split("\f")[1] == "Parental leave lasts a year."
    best = docs.search("boiler serviced")[0].passages[0]
    lines = (book / "sub dir/heat.md").read_text().splitlines()
    assert best.line > 1 and lines[best.line - 1] == best.text.splitlines()[0]
    stored = texts(docs)
    assert stored["travel.docx"].startswith("# Travel\n\nBook by_train & <early>.\n\n| Hotels |")
    assert stored["food.html"] == "Soup & bread" + "\n\nmore" * 2_000 + "\n\n# Navigation\n\nHome"
    assert docs.get("book/food.html").metadata["title"] == "Canteen"


def test_a_later_run_writes_only_what_differs(docs: vecraft.Collection, book: Path) -> None:
    write(book, {name: name + FILLER for name in ("same", "edited", "old", "gone", "emptied")})
    docs.sync(book)
    docs.sync(book, source="book2")
    docs.upsert({"id": "book/mine", "text": "own", "path": "mine", "source": "book"})
    same, old = docs.get("book/same"), docs.get("book/old")
    write(book, {"edited": "new", "emptied": "\n", "same": "same" + FILLER})
    (book / "old").rename(book / "new")
    (book / "gone").unlink()

    before = list(docs.scroll())
    planned = docs.sync(book, dry_run=True)
    assert list(docs.scroll()) == before
    removed, skipped = ["emptied", "gone", "old"], {"emptied": "it is empty"}
    expected = vecraft.SyncResult(["new"], ["edited"], removed, ["same"], {}, skipped)
    assert docs.sync(book) == planned == expected
    assert docs.get("book/same") == same and docs.count() == 3 + 5 + 1
    new = docs.get("book/new")
    assert len(new.passages) == len(old.passages) > 1 and new.metadata["title"] == "new"
    assert docs.sync(book).unchanged == ["edited", "new", "same"]


def test_an_interrupted_run_is_continued(
    db: vecraft.Database, docs: vecraft.Collection, book: Path
) -> None:
    write(book, {f"{n}.txt": f"note {n}" for n in range(300)})
    next(
        Run(
            db.client,
            docs.name,
            Folder(book, None, (), None),
            dry_run=False,
            removals=Removals.FAIL,
        ).steps()
    )
    assert 0 < (done := docs.count()) < 300
    assert len(docs.sync(book).added) == 300 - done
    assert len(docs.sync(book).unchanged) == 300


def test_a_file_that_cannot_be_indexed_is_named_and_keeps_its_record(
    docs: vecraft.Collection, book: Path
) -> None:
    cases = {
        "scan.pdf": (pdf(""), "OCR"),
        "locked.pdf": (pdf("secret", encrypt="password"), "password"),
        "cut.pdf": (pdf("half")[:200], "damaged"),
        "empty.pdf": (b"", "damaged"),
        "long.pdf": (pdf(*[""] * 5_001), "5,001 pages, and the limit is 5,000"),
        "cut.docx": (word()[:999], "cannot be parsed"),
        "binary.txt": (bytes(range(256)), "not text"),
        "binary.py": (bytes(range(256)), "not text"),
        "russian.txt": ("Привет, мир".encode("cp1251"), "name its encoding"),
        "lines.txt": ("a\n" * 900_000, "400,000 lines"),
        "deep.ipynb": ("[" * 200_000, "nested too deeply"),
        "packed.docx": (packed({"word/document.xml": " " * (129 << 20)}), "its unpacked XML"),
        "nested.eml": ("Content-Type: message/rfc822\n\n" * 10 + "a", "the limit is 8"),
        "huge.txt": ("a" * (17 << 20), "the limit is 16,777,216"),
    }
    good = {".pdf": pdf("good"), ".docx": word()}
    good[".ipynb"] = '{"cells": [{"cell_type": "markdown", "source": "good"}]}'
    docs.sync(write(book, {name: good.get(Path(name).suffix, "good") for name in cases}))
    before = texts(docs)
    cases["slides.ppt"] = (b"PK", "not supported")
    write(book, {name: content for name, (content, _) in cases.items()} | {"new": "fine"})
    with pytest.warns(VecraftWarning, match="is not indexed") as warned:
        result = docs.sync(book)
    assert result.failed.keys() == cases.keys() and len(warned) == len(cases)
    for name, (_, reason) in cases.items():
        assert reason in result.failed[name]
    assert texts(docs) == before | {"new": "fine"}


def test_encodings_and_line_ends_give_the_same_text(docs: vecraft.Collection, book: Path) -> None:
    forms = ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32")
    write(book, {f"{form}.md": MENU.replace("\n", "\r\n").encode(form) for form in forms})
    assert len(docs.sync(write(book, {"mac.md": MENU.replace("\n", "\r")})).added) == 7
    with pytest.warns(VecraftWarning, match="read as cp1252"):
        docs.sync(write(book, {"windows.md": MENU.encode("cp1252")}))
    assert set(texts(docs).values()) == {MENU}
    page = "<meta charset=koi8-r>Привет".encode("koi8-r")
    write(book, {"ru.txt": "Привет".encode("cp1251"), "ru.htm": page})
    with pytest.warns(VecraftWarning, match="windows.md: .* seems to have another encoding"):
        docs.sync(book, encoding="cp1251")
    assert [texts(docs)[n] for n in ("ru.txt", "ru.htm", "utf-8.md")] == ["Привет", "Привет", MENU]


def test_pages_without_text_are_reported(docs: vecraft.Collection, book: Path) -> None:
    with pytest.warns(VecraftWarning, match="1 of 2 pages have only pictures"):
        docs.sync(write(book, {"mixed.pdf": pdf("", "typed")}))
    assert texts(docs) == {"mixed.pdf": "\ftyped\f"}


def test_what_is_left_out(docs: vecraft.Collection, book: Path) -> None:
    kept = ["a.md", "sub/build/b", "sub/keep.log"]
    left = [".env", "~$a.docx", "build/a", "sub/a.log", "drafts/a", "db/admin.key", "db/journal/1"]
    write(book, dict.fromkeys([*kept, *left, "../outside"], "text") | {"logo.png": bytes(99)})
    write(book, {".gitignore": "\ufeff/build/\r\n*.log\r\n!\r\n", "sub/.gitignore": "!keep.log"})
    for link, target in {"sub/loop": "..", "out": "../outside", "twin.md": "a.md"}.items():
        (book / link).symlink_to(target)
    os.mkfifo(book / "pipe")
    result = docs.sync(book, exclude="drafts/")
    assert result.added == [*kept, "twin.md"]
    assert result.skipped.keys() == {"db/", "logo.png", "out", "pipe", "sub/loop"}

    shutil.rmtree(book / "sub")
    (book / "sub").symlink_to("sub")
    with pytest.warns(VecraftWarning, match="sub is not indexed"):
        assert docs.sync(book, exclude="drafts/").removed == []


def test_an_empty_mount_removes_nothing(docs: vecraft.Collection, book: Path) -> None:
    docs.sync(write(book, {f"old/{n}": f"note {n}" for n in range(11)}))
    (book / "old").rename(book / "moved")
    assert len(docs.sync(book).removed) == 11
    shutil.rmtree(book)
    with pytest.raises(InvalidArgumentError, match="No such file"):
        docs.sync(book, force=True)
    book.mkdir()
    with pytest.raises(ConflictError, match="lacks 11 of the 11 files"):
        docs.sync(book)
    assert docs.count() == 11
    assert len(docs.sync(book, force=True).removed) == 11 and docs.count() == 0


def test_any_path_has_its_own_record(docs: vecraft.Collection, book: Path) -> None:
    deep = ("語" * 80 + "/") * 3
    names = [deep + "a", deep + "b", "it's\n100%20", os.fsdecode(b"caf\xe9")]
    docs.sync(write(book, dict.fromkeys(names, "text")))
    assert texts(docs).keys() == {*names[:3], r"caf\xe9"}
    (book / names[0]).unlink()
    again = docs.sync(book)
    assert (again.removed, len(again.unchanged), docs.count()) == (names[:1], 3, 3)


def test_passages_reach_batches_tables_and_copies(
    db: vecraft.Database, docs: vecraft.Collection
) -> None:
    text = "🐈 " + FILLER + "🐈 The boiler is serviced."
    docs.upload([{"id": "a", "text": text}])
    hits = docs.search("boiler", passages=2)
    best, _ = hits[0].passages
    assert text[best.start : best.end] == best.text and "**boiler**" in repr(hits)
    assert docs.search_many(["boiler"], passages=2)[0][0].passages == hits[0].passages
    assert hits.to_pandas()["passages"][0].startswith(f"line {best.line}: ")
    assert docs.search("boiler", passages=0)[0].passages == []
    copy = db.create_collection(f"{docs.name}-copy", embedding="hashing", passages=True)
    copy.upload(docs.scroll())
    assert copy.get("a").passages == docs.get("a").passages != []
    db.drop(copy.name)


@pytest.mark.parametrize(
    "definition", [{}, {"text_fields": ["text"]}, {"embedding": "hashing", "passages": True}]
)
def test_a_file_is_found_by_its_name_and_cited_by_its_place(db, book, definition):
    docs = db.create_collection(f"named-{uuid.uuid4().hex}", **definition)
    files = {
        "taxes/BoilerWarranty_2026.txt": "Valid until May.",
        "plan.pdf": pdf("Welcome", "Agenda", "The warehouse moves"),
        "rules.md": f"# Rules\n{FILLER}## Pets\n```\n# no heading\n```\nDogs wait.\n## End\nBye",
    }
    docs.sync(write(book, files))
    db.create_collection(docs.name, **definition)
    for words in ("boiler warranty", "taxes"):
        assert docs.search(words)[0].id == "book/taxes/BoilerWarranty_2026.txt"
    assert docs.search("warehouse")[0].passages[0].place == "page 3"
    assert docs.search("Warehuose Logs").corrections == {"Warehuose": "warehouse"}
    assert docs.search("dogs")[0].passages[0].place == "Pets"
    db.drop(docs.name)


def test_fields_follow_the_file_and_those_added_by_hand_stay(docs, book):
    write(book, {"home/a.md": "---\ntitle: Garden\ntags: [home]\nv: 1.10\npath: x\n---\nRoses"})
    os.utime(book / "home/a.md", (0, 1_700_000_000))
    docs.sync(book)
    fields = docs.get("book/home/a.md").metadata
    assert [fields[name] for name in ("title", "tags", "v", "type", "folder", "path")] == [
        "Garden",
        ["home"],
        "1.10",
        "md",
        "home",
        "home/a.md",
    ]
    assert docs.count(filters="modified < '2024-01-01'") == 1
    docs.patch("book/home/a.md", {"checked": True})
    docs.sync(write(book, {"home/a.md": "Tulips"}))
    (book / "home/a.md").rename(book / "b.md")
    docs.sync(book)
    fields = docs.get("book/b.md").metadata
    assert fields["checked"] and "tags" not in fields


def test_a_field_that_is_added_while_its_file_is_read_stays(docs, book, monkeypatch):
    docs.sync(write(book, {"a.md": "Roses"}))
    read = File.document

    def patched_meanwhile(*arguments):
        docs.patch("book/a.md", {"checked": True})
        return read(*arguments)

    monkeypatch.setattr(File, "document", patched_meanwhile)
    assert docs.sync(write(book, {"a.md": "Tulips"})).changed == ["a.md"]
    assert docs.get("book/a.md").metadata["checked"] and texts(docs) == {"a.md": "Tulips"}


def test_a_record_that_is_deleted_while_its_file_is_read_is_written(docs, book, monkeypatch):
    docs.sync(write(book, {"a.md": "Roses"}))
    read = File.document
    monkeypatch.setattr(File, "document", lambda *all: (docs.delete("book/a.md"), read(*all))[1])
    docs.sync(write(book, {"a.md": "Tulips"}))
    assert texts(docs) == {"a.md": "Tulips"}


def test_another_folder_of_the_name_is_refused_and_a_moved_one_continues(docs, book, tmp_path):
    docs.sync(write(book, {"README": "work", "a": "plans", "b": "more"}))
    with pytest.raises(ConflictError, match="another source"):
        docs.sync(write(tmp_path / "home/book", {"README": "home"}))
    clone = write(tmp_path / "clone/book", {"README": "work", "a": "plans"})
    assert docs.sync(clone) == vecraft.SyncResult(removed=["b"], unchanged=["README", "a"])
    assert docs.sync(write(clone, {"c": "one"}) / "c") == vecraft.SyncResult(added=["c"])
    with pytest.raises(InvalidArgumentError, match="folder of a database"):
        docs.sync(write(book, {"admin.key": "key", "journal/1": ""}))


def test_generated_files_leave_without_force_and_return_if_included(docs, book):
    write(book, {f"node_modules/{n}.js": f"{n}" for n in range(11)} | {"package-lock.json": "{}"})
    assert len(docs.sync(book, include=["node_modules", "*.json"]).added) == 12
    again = docs.sync(book)
    assert len(again.removed) == 12 and len(again.skipped) == 2


def test_a_long_text_has_several_records_with_the_places_of_the_file(db, book):
    docs = db.create_collection(f"long-{uuid.uuid4().hex}")
    docs.sync(write(book, {"manual.txt": (FILLER + "\f") * 999 + "The last word is zymurgy."}))
    [hit] = docs.search("zymurgy")
    assert (hit.metadata["path"], hit.passages[0].page) == ("manual.txt", 1_000)
    assert docs.sync(book).unchanged == ["manual.txt"]
    docs.delete(hit.id)
    assert docs.sync(book).changed == ["manual.txt"]
    docs.sync(write(book, {"manual.txt": "short"}))
    assert docs.count() == 1
    db.drop(docs.name)


@pytest.mark.ci_tier
def test_a_reader_that_crashes_grows_or_hangs_fails_alone(docs, book, monkeypatch):
    write(book, dict.fromkeys(["a.crash", "b.grow", "c.hang", "it's -a $b.fine"], "before"))
    docs.sync(book)
    readers = {
        "crash": lambda _: os._exit(9),
        "grow": lambda _: "a" * (3 << 30),
        ".FINE": "sed s/before/after/ {}",
    }
    with pytest.warns(VecraftWarning):
        failed = docs.sync(book, readers=readers).failed
        monkeypatch.setattr("vecraft._sync.file.SECONDS", 0.5)
        failed |= docs.sync(book / "c.hang", readers={"hang": lambda _: time.sleep(999)}).failed
    assert (
        "crashed" in failed["a.crash"]
        and "memory" in failed["b.grow"]
        and "took over" in failed["c.hang"]
    )
    assert texts(docs) == dict.fromkeys(failed, "before") | {"it's -a $b.fine": "after"}


def test_what_is_ignored_agrees_with_git(book):
    draw = random.Random(os.environ.get("VECRAFT_SEED", "1"))
    paths = [
        f"{a}{b}{name}"
        for a in ("", "a/", "b/")
        for b in ("", "a/", "c d/")
        for name in ("x.md", "y.log", "#z")
    ]
    steps = ["a", "b", "c d", "*", "**", "*.md", "?.log", "[xy].*", "[!x].md", r"\#z", "X.MD"]
    write(book / "docs", dict.fromkeys(paths, "text"))
    subprocess.run(["git", "init", "-q", book], check=True)

    def lines(beginnings, last):
        return "".join(
            draw.choice(["", "", "!"])
            + draw.choice(beginnings)
            + "/".join([*draw.sample(steps, draw.randrange(2)), draw.choice(last)])
            + draw.choice(["", "", "/", " "])
            + "\n"
            for _ in range(3)
        )

    for _ in range(150):
        files = {name: lines(["", "/"], steps) for name in ("docs/.gitignore", "docs/a/.gitignore")}
        # Rules from outside that ignore the whole folder do not count, since it was asked for.
        files |= {
            name: lines(["", "docs/"], steps[:3] + steps[5:])
            for name in (".gitignore", ".git/info/exclude")
        }
        write(book, files)
        git = subprocess.run(
            ["git", "check-ignore", *paths], cwd=book / "docs", capture_output=True, text=True
        )
        listed = Folder(book / "docs", None, (), None).listing().files
        assert set(paths) - listed.keys() == set(git.stdout.splitlines()), files


def test_a_record_of_an_earlier_release_is_brought_up_to_date(docs, book):
    digest = hashlib.sha256(b"1 None Roses").hexdigest()
    docs.upsert({"id": "book/a.md", "text": "Roses", "path": "a.md", "digest": digest, "type": "x"})
    assert docs.sync(write(book, {"a.md": "Roses"})).changed == ["a.md"]
    fields = docs.get("book/a.md").metadata
    assert (fields["digest"], fields["type"], fields["folder"]) == (digest, "x", "")
    assert digest not in repr(docs.search("roses"))


def test_a_folder_gets_its_first_model_later(db: vecraft.Database, book: Path) -> None:
    docs = db.create_collection("model-later")
    docs.sync(write(book, {"a.md": FILLER + MENU, "b.md": FILLER}))
    [best] = docs.search_passages("brûlée")
    assert (best.id, best.heading, best.score) == ("book/a.md", "Crème brûlée", None)
    assert best.metadata["path"] == "a.md" and "text" not in best.metadata
    docs.prepare_embedding({"provider": "hashing", "passages": True})
    docs.switch_embedding()
    found = docs.search_passages("brûlée", k=3)
    assert len(found) == 3 and "brûlée" in found[0].text and found[0].score > 0
    assert docs.search_passages("zebra", score_threshold=0.5) == []
    assert len(docs.sync(book).unchanged) == 2
    db.drop(docs.name)
