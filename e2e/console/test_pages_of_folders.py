"""Each word that Chromium shows of a page is found once the page is synced."""

import re

import vecraft

BODY = """
<nav><a>homeward</a></nav><menu><li>first</li></menu><hgroup>second</hgroup>third
<span style="display: block">fourth</span>fifth
<div style="display:flex"><b>left</b><b>right</b></div>
<table><tr><td>1200</td><td>34.5</td></tr></table><select><option>chosen</option></select>
<svg xmlns="http://www.w3.org/2000/svg"><text y="20">drawn</text>
<text y="40">beside</text></svg>
<details open=""><summary>short</summary>
longer</details><fieldset><legend>frame</legend>inner</fieldset><ruby>base <rt>above</rt></ruby>
"""
XHTML = '<html xmlns="http://www.w3.org/1999/xhtml"><head><title/></head><body>{}</body></html>'
PAGES = {
    "usual.html": BODY,
    "old.html": "".join(f"<font>word{n} " for n in range(700)),
    "strict.xhtml": XHTML.format('<p hidden=""/>opening <![CDATA[literal]]>' + BODY),
}


def test_each_word_of_a_page_is_found(browser, tmp_path):
    (folder := tmp_path / "pages").mkdir()
    with vecraft.connect(tmp_path / "data") as db, browser.new_page() as tab:
        docs = db.create_collection("pages")
        for name, markup in PAGES.items():
            (folder / name).write_text(markup)
            docs.sync(folder)
            tab.goto((folder / name).as_uri())
            words = re.findall(r"[\w.]+", tab.inner_text("body"))
            assert len(words) > 15
            found = docs.search_many(words, filters={"path": name}, typos=False, include=[])
            assert not [word for word, hits in zip(words, found, strict=True) if not hits]
