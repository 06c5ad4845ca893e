"""Each format gives the text that its reader sees."""

import io
import json
import struct
import zipfile
from datetime import date
from email.message import EmailMessage

import docx
import openpyxl
import pptx
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from openpyxl.chart import BarChart
from PIL import Image
from pptx.chart.data import CategoryChartData
from pptx.enum.chart import XL_CHART_TYPE
from reportlab.pdfgen.canvas import Canvas
from test_sync import packed, pdf, word

from vecraft._sync.readers import read
from vecraft._sync.readers.document import Content
from vecraft._sync.readers.typesetting import BREAK, placed, typed, unbroken


def document(name, content):
    if hasattr(content, "save"):
        content.save(file := io.BytesIO())
        content = file.getvalue()
    return read(Content(name, content.encode() if isinstance(content, str) else content))


def drawn(draw):
    canvas = Canvas(None)
    draw(canvas)
    canvas.showPage()
    return document("a.pdf", canvas.getpdfdata())


def open_document(body):
    style = '<list-style name="L"><n level="1" num-format="a" num-suffix=")"/></list-style>'
    return packed({"content.xml": f"<d>{style}<body>{body}</body></d>"})


def compound_file(streams):
    """The container of Office's older formats, with up to three streams of eight sectors each."""

    def entry(name, kind, sibling, child, start, size):
        fields = (2 * len(name) + 2, kind, 1, -1, sibling, child, start, size)
        return struct.pack("<64sHBB3i36xiQ", name.encode("utf-16-le"), *fields)

    chains, entries = [-3, -2], entry("Root Entry", 5, -1, 1, -2, 0)
    for number, name in enumerate(streams, 1):
        entries += entry(
            name, 2, number + 1 if number < len(streams) else -1, -1, len(chains), 4096
        )
        chains += [*range(len(chains) + 1, len(chains) + 8), -2]
    head = struct.pack(
        "<8s16x5H10x9i",
        bytes.fromhex("d0cf11e0a1b11ae1"),
        62,
        3,
        0xFFFE,
        9,
        6,
        *(1, 1, 0, 4096, -2, 0, -2, 0, 0),
    )
    tables = (part.ljust(512, b"\xff") for part in (head, struct.pack(f"<{len(chains)}i", *chains)))
    return b"".join(
        [
            *tables,
            entries.ljust(512, b"\0"),
            *(data.ljust(4096, b"\0") for data in streams.values()),
        ]
    )


def old_workbook(number):
    """The records of a book with the sheet S at byte 37, and those of its one cell."""
    book = struct.pack("<4H12x2HIH2Bc2H", 0x809, 16, 0x600, 5, 0x85, 9, 37, 0, 1, 0, b"S", 10, 0)
    sheet = struct.pack("<4H12x2H6xd2H", 0x809, 16, 0x600, 16, 0x203, 14, number, 10, 0)
    return compound_file({"Workbook": book + sheet})


def outlook_message(subject, body):
    texts = {0x0037001F: subject, 0x1000001F: body}
    listed = b"".join(struct.pack("<4I", tag, 6, 4098, 0) for tag in texts)
    streams = {
        f"__substg1.0_{tag:08X}": text.ljust(2048).encode("utf-16-le")
        for tag, text in texts.items()
    }
    return compound_file(streams | {"__properties_version1.0": bytes(32) + listed})


MAIL = "Subject: Hi\nContent-Transfer-Encoding: base64\n\ncGx1bWJlcg==\n"
CASES = {
    "old.xls": (old_workbook(89.0), "## S | 89 |"),
    "outlook.msg": (outlook_message("Café", "The plumber\r\ncomes"), "# Café The plumber comes"),
    "base64.eml": (
        "Subject: =?utf-8?q?Caf=C3=A9?=\nContent-Transfer-Encoding: base64\n\ncGx1bWJlcg==\n",
        "# Café plumber",
    ),
    "flowed.eml": ("Content-Type: text/plain; format=flowed; delsp=yes\n\nplum \nber", "plumber"),
    "Inbox": (
        "From a\nSubject: One\n\n>From here\n\nFrom b\nSubject: Two\n\nBye",
        "# One From here # Two Bye",
    ),
    "cur/1700000000.host:2,S": (MAIL, "# Hi plumber"),
    "1.emlx": (f"{len(MAIL)}\n{MAIL}<?xml?><plist/>", "# Hi plumber"),
    "smime.p7m": (
        'Content-Type: multipart/signed; boundary="b"\n\n--b\n\nSigned\n--b\n'
        "Content-Type: application/pkcs7-signature\n\nQUJD\n--b--",
        "Signed",
    ),
    "page.doc": ("MIME-Version: 1.0\nSubject: A\nContent-Type: text/html\n\n<p>Fee", "# A Fee"),
    "no mail.yaml": ("Subject: a\nFrom: b\nOther: c\n", "Subject: a From: b Other: c"),
    "notes.enex": (
        "<e><note><title>A</title><content><![CDATA[<en-note>Milk<en-media/></en-note>]]></content>"
        "<resource><data>QUJD</data><mime>image/png</mime></resource></note></e>",
        "# A Milk",
    ),
    "day.ics": (
        b"SUMMARY:plum\r\n ber\\, caf\xc3\r\n \xa9\r\nEND:X",
        "SUMMARY:plumber, café END:X",
    ),
    "changes.rtf": (r"{\rtf1 {\deleted 500}{\revised 700}{\v  secret}\v no\v0  due}", "700 due"),
    "header.rtf": (r"{\rtf1 {\header Acme Ltd}Fee}", "Fee Acme Ltd"),
    "amount.rtf": (r"{\rtf1 750{\*\footnote See 4} euros{\pict\bin2 }{}.}", "750 euros. See 4"),
    "numbers.json": ('[1,2.5,"3,4"]', '[1, 2.5,"3,4"]'),
    "decimals.csv": ('a;b\n3,5;4\n"1;2";x', 'a;b 3,5; 4 "1;2";x'),
    "old.html": ("<font>a " * 700, " ".join("a" * 700)),
    "closed.xhtml": ("<p hidden=''/>a<b style='display:none'/> <![CDATA[<c>]]>", "a <c>"),
    "picture.md": ("![a](data:image/png;base64,QUJD)", "![a](data:image/png;base64,)"),
    "escapes.json": (r'["caf\u00e9\nbar"]', '["café bar"]'),
    "escapes.xml": ("<a>caf&#233;</a>", "<a>café</a>"),
    "cells.ipynb": (
        json.dumps(
            {
                "cells": [
                    {
                        "cell_type": "code",
                        "source": ["f(", ")"],
                        "outputs": [{"data": {"image/png": "QUJD", "text/plain": "7"}}],
                    }
                ]
            }
        ),
        "``` f() ``` ``` 7 ```",
    ),
    "words.html": (
        "<header>a</header><main>b<b>c</b> 10<sup>2</sup><p hidden>no<ol start=4><li>d",
        "a bc 10^2 4. d",
    ),
    "spans.html": ("<table><tr><td rowspan=2>N<td>1<tr><td>2", "| N | 1 | | N | 2 |"),
    "notes.rtf": (
        r"{\rtf1\ansi\ansicpg1251 {\listtext 2.\tab}\'c4\'e0{\footnote note}}",
        "2. Да note",
    ),
    "hyphen.pdf": (
        pdf("Any third-party tool needs third-\n\nparty insur-\n\nance"),
        "Any third-party tool needs third-party insurance",
    ),
    "list.odt": (
        open_document(
            '<list style-name="L"><list-item>'
            "<p>x<span>y</span><s/>z<note><p>n</p></note></p></list-item></list>"
        ),
        "a) xy z n",
    ),
    "sheet.ods": (
        open_document(
            '<spreadsheet><table name="S">'
            '<table-row><c number-columns-repeated="2"><p>5%</p></c></table-row>'
            '<table-row number-rows-repeated="999999"><c/></table-row></table></spreadsheet>'
        ),
        "## S | 5% | 5% |",
    ),
    "book.epub": (
        packed(
            {
                "META-INF/container.xml": '<c><rootfile full-path="o/b.opf"/></c>',
                "o/b.opf": '<p><item id="a" href="a%20b.xhtml"/><itemref idref="a"/></p>',
                "o/a b.xhtml": "<title/><h1>One</h1>",
            }
        ),
        "# One",
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_the_words_of_a_small_file(name):
    content, words = CASES[name]
    found = document(name, content)
    assert (" ".join(found.text.split()), found.warnings) == (words, [])


def test_attachments_are_read_or_reported():
    mail = EmailMessage()
    mail.set_content("See below")
    mail.add_attachment(word(), "application", "octet-stream", filename="travel.docx")
    mail.add_attachment(bytes(99), "image", "png", filename="scan.png")
    found = document("a.eml", mail.as_bytes())
    assert "Hotels" in found.text and found.warnings == [
        "scan.png in it is not read: it is not text"
    ]


def test_word_keeps_its_numbers_and_columns():
    file = docx.Document()
    for title in ("Scope", "Payment"):
        file.add_paragraph(title, "List Number")
        file.add_paragraph("Terms").add_run("secret").font.hidden = True
    field = f"<w:fldSimple {nsdecls('w')}><w:r><w:t>42</w:t></w:r></w:fldSimple>"
    file.add_paragraph()._p.append(parse_xml(field))
    table = file.add_table(2, 2)
    table.cell(0, 0).merge(table.cell(1, 0)).text = "North"
    table.cell(0, 1).text, table.cell(1, 1).text = "10", "20"
    file.sections[0].footer.paragraphs[0].text = "Draft"
    assert document("a.docx", file).text.split("\n\n") == [
        *("1. Scope", "Terms", "2. Payment", "Terms", "42"),
        *("| North | 10 |\n| North | 20 |", "## Headers and footers", "Draft"),
    ]


def test_slides_have_their_notes():
    deck = pptx.Presentation()
    _, second = (deck.slides.add_slide(deck.slide_layouts[0]) for _ in range(2))
    second.shapes.title.text = "Plans"
    numbered = f'<a:pPr {nsdecls("a")}><a:buAutoNum type="romanUcPeriod" startAt="4"/></a:pPr>'
    second.shapes.title.text_frame.paragraphs[0]._p.insert(0, parse_xml(numbered))
    second.notes_slide.notes_text_frame.text = "Speak slowly"
    assert document("a.ppsx", deck).text == "\f## Slide 2\n\nIV. Plans\n\nSpeak slowly\n\f"


def test_numbers_of_a_workbook_are_as_they_are_shown():
    book = openpyxl.Workbook()
    sheet = book.create_sheet("Costs")
    sheet.append([0.15, 123, -1234.5, 89.0, 0.1 + 0.2, date(2026, 3, 1), "=A1"])
    for cell, pattern in zip(sheet[1], ("0%", "000##", r"#,##0.00\ [$€-407]"), strict=False):
        cell.number_format = pattern
    found = document("a.xlsx", book)
    assert found.text == "## Costs\n\n| 15% | 00123 | -1,234.50 € | 89 | 0.3 | 2026-03-01 |"
    assert "no stored result" in found.warnings[0]


@pytest.mark.parametrize(
    ("value", "pattern", "shown"),
    [
        (-250, '0" Dr";0" Cr"', "250 Cr"),
        (-250, "0;(0)", "(250)"),
        (-250, "0;[Red]0", "-250"),
        (-250, "0.0;-0.0", "-250.0"),
        (21341234, "00000-0000", "02134-1234"),
        (5551234567, "(000) 000-0000", "(555) 123-4567"),
        (1234.5, "0.00E+00", "1234.5"),
        (1.5, "[h]:mm", "36:00"),
        (0.0625, "[mm]:ss", "90:00"),
    ],
)
def test_each_section_and_group_of_a_number_format_counts(value, pattern, shown):
    book = openpyxl.Workbook()
    book.active.cell(1, 1, value).number_format = pattern
    assert document("a.xlsx", book).text == f"## Sheet\n\n| {shown} |"


def test_a_strict_workbook_is_read():
    book = openpyxl.Workbook()
    book.active.append(["Ducks", 76])
    book.save(file := io.BytesIO())
    usual = "schemas.openxmlformats.org/spreadsheetml/2006"
    strict = "purl.oclc.org/ooxml/spreadsheetml"
    with zipfile.ZipFile(file) as parts:
        changed = {one: parts.read(one).decode().replace(usual, strict) for one in parts.namelist()}
    assert document("a.xlsx", packed(changed)).text == "## Sheet\n\n| Ducks | 76 |"


@pytest.mark.parametrize(
    ("text", "page"),
    [
        ("Příliš žluťoučký kůň; Dvořák", "cp1250"),
        ("Zażółć gęślą jaźń", "cp1250"),
        ("Şoför çağr\u0131", "cp1254"),
        ("Crème brûlée, Größe, año: 5 € per m²", "cp1252"),
    ],
)
def test_the_letters_decide_the_code_page(text, page):
    assert document("a.txt", text.encode(page)).text == text
    assert not read(Content("a.txt", text.encode(page), page)).warnings
    assert "another encoding" in read(Content("a.txt", text.encode(page), "cp1251")).warnings[0]


def test_a_glyph_without_a_letter_is_no_hyphen():
    assert placed(f"di{BREAK}cult", lambda at: (at, 0, at + 1, 1)) == "di\ufffdcult"
    assert unbroken(f"mentorship{BREAK}in a mentorship") == "mentorship-in a mentorship"


def test_accents_forms_and_stamped_scans():
    accent = r"BT /F1 12 Tf 50 700 Td [(re)450(\264)-117(sume)] TJ ET"
    assert drawn(lambda page: page.addLiteral(accent)).text == "résume\f"
    assert drawn(lambda page: page.acroForm.textfield(value="Example Ltd")).text == "Example Ltd\f"

    def stamped(page):
        page.drawInlineImage(Image.effect_noise((60, 80), 50), 0, 0, 595, 842)
        page.drawString(9, 9, "Scanned by phone")

    assert "only pictures" in drawn(stamped).warnings[0]


def test_raised_marks_stay_apart_from_words_and_numbers():
    marks = "BT /F1 12 Tf 50 700 Td (10)Tj 4 Ts (2)Tj 0 Ts ( or )Tj 4 Ts (1)Tj 0 Ts (The)Tj ET"
    assert drawn(lambda page: page.addLiteral(marks)).text == "10^2 or 1 The\f"


def test_words_of_other_scripts_are_neither_joined_nor_split():
    assert typed("Python\u0645\u0646 東\r\n京 di\x0ecult") == "Python \u0645\u0646 東京 difficult"


def test_a_chart_has_its_numbers_as_they_were_typed():
    deck, data = pptx.Presentation(), CategoryChartData()
    data.categories = ["North"]
    data.add_series("Sales", [0.1 + 0.2])
    shapes = deck.slides.add_slide(deck.slide_layouts[6]).shapes
    shapes.add_chart(XL_CHART_TYPE.PIE, 0, 0, 99, 99, data)
    assert "Sales | North | 0.3\n" in document("a.pptx", deck).text


def test_the_titles_of_charts_in_a_workbook_are_read():
    book = openpyxl.Workbook()
    for sheet, title in ((book.active, "Ducks"), (book.create_chartsheet("Plot"), "Geese")):
        sheet.add_chart(chart := BarChart())
        chart.title = title
    assert document("a.xlsx", book).text == "## Sheet\n\nDucks\n\n## Plot\n\nGeese"


def test_an_equation_keeps_its_brackets_and_fractions():
    equation = (
        "<m><oMath><f><num><t>1</t><t>2</t></num><den><t>3</t></den></f>"
        "<d><e><t>a+b</t><r><rPr><vanish/></rPr><t>hidden</t></r></e></d>"
        "<rad><deg><t>3</t></deg><e><t>8</t></e></rad></oMath></m>"
    )
    file, deck = docx.Document(), pptx.Presentation()
    title = deck.slides.add_slide(deck.slide_layouts[0]).shapes.title.text_frame.paragraphs[0]
    for name, whole, paragraph in (("a.docx", file, file.add_paragraph()), ("a.pptx", deck, title)):
        paragraph._p.append(parse_xml(equation))
        assert "(12)/(3) (a+b) (8)^(1/3)" in document(name, whole).text


def test_signs_are_read_and_pasted_metafiles_are_reported():
    file = packed(
        {
            "_rels/.rels": '<r><r Id="1" Type="/officeDocument" Target="d.xml"/></r>',
            "d.xml": '<p><r><sym font="Symbol" char="F0B1"/><t>5</t></r></p>',
            "media/a.emf": "",
        }
    )
    found = document("a.docx", file)
    assert found.text == "±5" and "EMF" in found.warnings[0]


def test_formulas_of_a_pdf_are_reported():
    assert "formulas" in drawn(lambda page: page.drawString(9, 9, "x ∈ A")).warnings[0]


def test_an_accent_far_behind_its_letter_neither_stays_nor_splits_a_word():
    start = "fur jede auch nur denkbare Ent"
    for rest, expected in ((" \xa8 scheidung", "scheidung"), ("- \xa8\r\nwurf", BREAK + "wurf")):
        text = start + rest

        def box(at, text=text):
            stray = text.index("\xa8")
            column = 1 if at == stray else at - 3 * (at > stray)
            return column, 0, column + 1, 1

        assert typed(placed(text, box)) == start.replace("fur", "für") + expected
