"""Files as people save them, read by the page's own modules in the browser."""

from __future__ import annotations

import gzip
import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from playwright.sync_api import Browser

from tab import Site

Reader = Callable[..., Any]

READ = """async ([name, bytes]) => {
  const [source, plan, upload] = await Promise.all(
    ["source", "plan", "upload"].map((m) => import(`./views/start/import/${m}.js`)));
  const watch = {signal: new AbortController().signal, onProgress() {}};
  try {
    const file = new File([Uint8Array.from(bytes, (c) => c.charCodeAt(0))], name);
    const scan = await source.scan(file, {}, watch);
    const chosen = {columns: plan.suggest(scan), idPrefix: "", embeds: false, vectorNames: []};
    const open = chosen.columns.find((c) => plan.TYPES[c.type].kind && !c.notation);
    if (open) return JSON.stringify(`asks about ${open.field}`);
    await upload.check(scan.source, chosen, watch);
    const [make, records] = [plan.recordMaker(chosen), []];
    for await (const rows of source.rowsOf(scan.source, watch)) {
      for (const row of rows) records.push(make(row, records.length));
    }
    return JSON.stringify(records.map(({id, vector, metadata}) => ({id, vector, ...metadata})));
  } catch (error) {
    if (error.constructor === Error || error instanceof TypeError) throw error;
    return JSON.stringify(error.message);
  }
}"""

CLEAN = (
    "id,title,price,added,new\n"
    "a,Café au lait,1234.5,2024-12-31,true\n"
    'b,"Tea, ""green""\nand hot",2.25,2024-01-02,false\n'
)
RECORDS = [
    {"id": "a", "title": "Café au lait", "price": 1234.5, "added": "2024-12-31", "new": True},
    {
        "id": "b",
        "title": 'Tea, "green"\nand hot',
        "price": 2.25,
        "added": "2024-01-02",
        "new": False,
    },
]
LINES = "".join(json.dumps(record, ensure_ascii=False) + "\n" for record in RECORDS)
GERMAN = (
    "id;title;price;added;new\n"
    "a;Café au lait;1.234,5;31.12.2024;TRUE\n"
    'b;"Tea, ""green""\nand hot";2,25;02.01.2024;FALSE\n'
)


@pytest.fixture(scope="module")
def read(browser: Browser, open_site: Site) -> Iterator[Reader]:
    """The records of a file, or the message that refuses it."""
    page = browser.new_page()
    page.goto(f"{open_site.endpoint}/console/about.json")

    def records(content: str | bytes, name: str = "file.csv") -> Any:
        data = content.encode() if isinstance(content, str) else content
        return json.loads(page.evaluate(READ, [name, data.decode("latin-1")]))

    yield records
    page.close()


SAME: dict[str, str | bytes] = {
    "clean": CLEAN,
    "windows": CLEAN.replace("\n", "\r\n").encode("utf-8-sig"),
    "old mac": CLEAN.replace("\n", "\r").rstrip(),
    "code page": CLEAN.encode("cp1252"),
    "utf-16": CLEAN.encode("utf-16"),
    "utf-16 without a mark": CLEAN.encode("utf-16-be"),
    "gzip": gzip.compress(CLEAN.encode()),
    "german": GERMAN,
    "hint": "sep=;\n" + GERMAN,
    "tabs": GERMAN.replace(";", "\t"),
    "blanks after separators": GERMAN.replace(";", "; "),
    "title": "Menu of the week,,,,\nExported:,today,,,\n\n" + CLEAN,
    "empty rows and a repeated header": CLEAN.replace(
        "\nb", "\n,,,,\n \nid,title,price,added,new\nb"
    ),
    "separators at the ends": CLEAN.replace("new\n", "new,\n").replace("e\n", "e,\n"),
    "american": CLEAN.replace("1234.5", '"1,234.5"')
    .replace("2024-12-31", "12/31/2024")
    .replace("2024-01-02", "1/2/2024"),
    "json lines": LINES,
    "json array": json.dumps(RECORDS, indent=2).encode("utf-8-sig"),
}


@pytest.mark.parametrize("form", SAME)
def test_every_form_gives_the_same_records(read: Reader, form: str) -> None:
    assert read(SAME[form]) == RECORDS


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        ("", "no records"),
        ("id,text\n", "no records"),
        (CLEAN + "c,cut off", "Line 5 has 2 values, but the table has 5 columns"),
        (CLEAN + "c,one, two,1,2024-01-01,true\n", "Line 5 has 6 values"),
        (CLEAN + 'c,"open,1,2024-01-01,true\n', "Line 5 has a quotation mark"),
        (CLEAN.encode() + b"c,Cr\xe8me,1,2024-01-01,true\n", "Line 5 is not in the encoding"),
        (gzip.compress(CLEAN.encode())[:-12], "cut off"),
        (b"PK\x03\x04rest", "spreadsheet"),
        (LINES + '{"id": "c", "title": "cut', "line 3 does not end"),
        (LINES + "{'id': 'c'}\n", "line 3 is not valid JSON"),
        (json.dumps(RECORDS)[:-1], "cut off"),
        (json.dumps({"data": RECORDS}), "list of records in “data”"),
        ("a;b\nx;1.234\ny;2.345\n", "asks about b"),
        ("a,b\nx,01/02/2024\n", "asks about b"),
    ],
    ids=lambda value: repr(value)[-24:],
)
def test_a_damaged_or_unclear_file_names_the_cause(read: Reader, content: str, cause: str) -> None:
    assert cause in str(answer := read(content)) and isinstance(answer, str)


def test_only_some_lines_may_have_blanks_after_separators(read: Reader) -> None:
    assert read('id, text\na, one\nb,"two, three"\nc, "four, five"\n') == [
        {"id": "a", "text": "one"},
        {"id": "b", "text": "two, three"},
        {"id": "c", "text": "four, five"},
    ]


def test_codes_stay_texts_and_missing_values_stay_missing(read: Reader) -> None:
    text = "zip,phone,n,big\n01067,+4930123,NA,123456789012345678\n10115,+4940123,2,\n"
    assert read(text) == [
        {"id": "0", "zip": "01067", "phone": "+4930123", "big": 123456789012345678},
        {"id": "1", "zip": "10115", "phone": "+4940123", "n": 2},
    ]


def test_rows_are_whole_across_the_slices_of_a_file(read: Reader) -> None:
    rows = [{"id": f"r{n}", "text": f'é🙂 "{n}"\n' * (n % 7 + 1)} for n in range(12_000)]
    quoted = "".join('{},"{}"\n'.format(r["id"], r["text"].replace('"', '""')) for r in rows)
    assert read(f"id,text\n{quoted}".replace("\n", "\r\n")) == rows
    assert read("\n".join(json.dumps(row) for row in rows), "file.jsonl") == rows
