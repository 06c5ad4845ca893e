"""Each format gives the text that its reader sees."""

import io
import json
from datetime import date
from email.message import EmailMessage

import docx
import openpyxl
import pptx
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from PIL import Image
from pptx.chart.data import CategoryChartData
from pptx.enum.chart import XL_CHART_TYPE
from reportlab.pdfgen.canvas import Canvas
from test_sync import packed, pdf, word

from vecraft._sync.readers import read
from vecraft._sync.readers.document import Content
from vecraft._sync.readers.typesetting import typed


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


CASES = {
    "base64.eml": (
        "Subject: =?utf-8?q?Caf=C3=A9?=\nContent-Transfer-Encoding: base64\n\ncGx1bWJlcg==\n",
        "# Café plumber",
    ),
    "flowed.eml": ("Content-Type: text/plain; format=flowed; delsp=yes\n\nplum \nber", "plumber"),
    "Inbox": (
        "From a\nSubject: One\n\n>From here\n\nFrom b\nSubject: Two\n\nBye",
        "# One From here # Two Bye",
    ),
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
