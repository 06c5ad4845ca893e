"""A synced folder gives the passage with the answer, and loses nothing in silence."""

# The fixtures are imported.
# ruff: noqa: F811
import io
import re
import shutil

import openpyxl
import pytest
from test_sync import book, docs, packed, texts, write  # noqa: F401
from vecraft_client import VecraftWarning

from vecraft._sync import run
from vecraft._sync.run import Folder, Removals, Run

pytestmark = pytest.mark.filterwarnings("error::vecraft_client.VecraftWarning")

ROWS = [["part", "stock", "shelf", "price"]]
ROWS += [[f"spare{n}", 1000 + n, 5000 + n, 9000.5 + n] for n in range(150)]


@pytest.fixture
def words(db):
    made = db.create_collection("words-of-files")
    yield made
    db.drop(made.name)


def workbook(rows):
    made = openpyxl.Workbook()
    for row in rows:
        made.active.append(row)
    made.save(file := io.BytesIO())
    return file.getvalue()


def lines(sign):
    return "Stock list\n" + "".join(sign.join(map(str, row)) + "\n" for row in ROWS)


def page(cell):
    return "<table>" + "".join("<tr>" + "".join(f"<{cell}>{one}" for one in row) for row in ROWS)


TABLES = {
    "comma.csv": lines(","),
    "semicolon.csv": lines(";"),
    "tab.tsv": lines("\t"),
    "bank.xls": lines(";"),
    "page.xls": page("td"),
    "page.html": page("td"),
    "sheet.xlsx": workbook([["Stock list"], *ROWS]),
    "notes.md": "\n".join(" | ".join(map(str, row)) for row in [ROWS[0], ["---"] * 4, *ROWS[1:]]),
}


@pytest.mark.parametrize("name", TABLES)
def test_each_cell_is_found_with_the_header_of_its_table(words, book, name):
    words.sync(write(book, {name: TABLES[name]}))
    cells = [str(cell) for row in ROWS[1:] for cell in row]
    for cell, hits in zip(cells, words.search_many(cells, by_passage=True, k=1), strict=True):
        passage = hits[0].passages[0]
        assert cell in passage.text
        first = passage.text if passage.start == 0 else passage.header
        assert re.search(r"part\W+stock\W+shelf\W+price", first), cell


def test_a_long_table_has_its_header_in_each_record(words, book):
    rows = "".join(f"spare{n},{'wide ' * 20}\n" for n in range(10_000))
    words.sync(write(book, {"a.csv": "part,remark\n" + rows}))
    (last,) = words.search_passages("spare9999", k=1)
    assert (last.id, last.header) == ("book/a.csv//2", "part,remark")
    assert last.line + last.text[: last.text.index("spare9999")].count("\n") == 10_001


def test_the_title_counts_for_every_passage(words, book):
    names = ["Rowan", "Alder", "Birch"]
    filler = "The parties act in good faith and keep their records in order. " * 11
    sections = "\n\n".join(f"## {one}\n\n{filler}" for one in ("Scope", "Fees", "Notice"))
    contract = "# Contract with {0}\n\nThis contract is with {0}.\n\n{1}It takes {2} days."
    words.sync(
        write(book, {f"{n}.md": contract.format(one, sections, n) for n, one in enumerate(names)})
    )
    for n, name in enumerate(names):
        (best,) = words.search_passages(f"How many days in the {name} contract?", k=1)
        assert f"It takes {n} days" in best.text


def test_copies_take_one_place(docs, book):
    copies = {f"copy{n}.txt": "The heron nests at the weir." for n in range(9)}
    docs.sync(write(book, copies | {"a.txt": "A heron flew by.", "b.txt": "The old weir leaks."}))
    assert len({one.text for one in docs.search_passages("heron weir", k=3)}) == 3


def test_a_threshold_reports_a_match_that_the_cutoff_keeps(docs, book):
    notes = {"Boiler warranty.md": "Valid until May.", "ops.md": "We watch it all in Grafana."}
    docs.sync(write(book, notes))
    for question, text in zip(("boiler warranty", "What is Grafana?"), notes.values(), strict=True):
        with pytest.warns(VecraftWarning, match="passage_cutoff keeps"):
            assert not docs.search_passages(question, score_threshold=0.95)
        assert [one.text for one in docs.search_passages(question, passage_cutoff=0.95)] == [text]
    assert not docs.search_passages("boiler prices", score_threshold=0.95)
    assert not docs.search_passages("boiler prices", passage_cutoff=0.95)


def test_front_matter_keeps_the_names_that_sync_takes(words, book):
    front = "---\ntype: meeting\nsource: https://example.org/a\nmodified: 2020-01-02\n---\n"
    words.sync(write(book, {"a.md": front + "Budget\n======\nWe agreed."}))
    (record,) = words.scroll(filters="front_matter.type = 'meeting'")
    assert record.metadata["front_matter"]["source"] == "https://example.org/a"
    assert (record.metadata["type"], record.metadata["title"]) == ("md", "Budget")
    assert words.search_passages("agreed")[0].heading == "Budget"


def test_a_mail_has_no_headings_of_its_own_and_a_mailbox_has_dates(words, book):
    mail = "From a\nSubject: {0}\nDate: 2 Jan {0} 10:00 +0000\n\n"
    mail += "# comment\n```\nBye\n--\nplumber{0}\n\n"
    words.sync(write(book, {"a.mbox": mail.format(2020) + mail.format(2024)}))
    assert [words.search_passages(f"plumber{n}")[0].heading for n in (2020, 2024)] == [
        "2020",
        "2024",
    ]
    assert [words.count(filters=f"date > '{year}-01-01'") for year in (2024, 2025)] == [1, 0]


def test_every_unread_document_gives_a_warning(words, book):
    files = {"a.mobi": bytes(99), "a.key": packed({"a": "\0" * 99}), "a.xlsx": workbook([])}
    with pytest.warns(VecraftWarning) as caught:
        result = words.sync(write(book, files | {"a.png": bytes(99)}))
    assert {str(one.message).split()[0] for one in caught} == files.keys()
    assert len(result.skipped) == 4


def test_a_small_folder_that_is_empty_keeps_its_records(words, book):
    words.sync(write(book, {"a.txt": "one"}))
    (book / "a.txt").rename(book / ".hidden")
    with pytest.warns(VecraftWarning, match="is empty"):
        assert words.sync(book).kept == ["a.txt"]
    assert words.count() == 1
    assert words.sync(book, force=True).removed == ["a.txt"]


def test_a_watch_holds_only_deletions_and_reads_only_changes(db, words, book, monkeypatch):
    folder = Folder(
        write(book, {f"old/{n}": f"note {n}" for n in range(14)} | {"a": "stays"}), None, (), None
    )

    def once():
        return Run(db.client, words.name, folder, dry_run=False, removals=Removals.WAIT).finish(
            False, False
        )

    once()
    shutil.rmtree(book / "old")
    write(book, {"new": "fresh"})
    read, file = set(), run.File
    monkeypatch.setattr(run, "File", lambda path, *rest: read.add(path.name) or file(path, *rest))
    with pytest.warns(VecraftWarning, match="14 files stay"):
        assert once().added == ["new"]
    assert read == {"new"} and len(texts(words)) == 16


@pytest.mark.ci_tier
def test_an_english_model_warns_of_other_scripts(db, book):
    made = db.create_collection("english-files", embedding="english")
    with pytest.warns(VecraftWarning, match="1 files such as thai.txt .* multilingual"):
        made.sync(write(book, {"thai.txt": "ห้องประชุมอยู่ชั้นสาม", "a.txt": "The café is in 東京."}))
    db.drop(made.name)
