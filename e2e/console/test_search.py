"""The view that searches, and explains its ranking."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from playwright.sync_api import Page, Route, expect

from program import HOME
from shop import Collection, address, hits, hybrid, items, shop, titles
from tab import Site, Tab


def test_a_search_is_narrowed_by_a_facet_and_back_undoes_it(site: Site, tab: Tab) -> None:
    products = shop(site)
    page = tab.open(site, "search", c=products.name)
    page.get_by_role("searchbox", name="Search").fill("red shoes")
    page.keyboard.press("Enter")
    ranked = titles(products.ids({"query": hybrid("red shoes")}))
    expect(hits(page).get_by_role("heading")).to_have_text(ranked)
    expect(hits(page).first.locator("mark")).to_have_text(["shoes", "Red", "shoes"])
    tab.check()

    facet = page.get_by_role("group", name="tag").get_by_role("button", name="men's coats 2")
    facet.click()
    expect(hits(page).get_by_role("heading")).to_have_text(["Red coat", "Parka"])
    expect(facet).to_have_attribute("aria-pressed", "true")
    assert address(page) == {"c": products.name, "q": "red shoes", "filter": "tag = 'men''s coats'"}

    page.reload()
    expect(hits(page)).to_have_count(2)
    page.go_back()
    expect(hits(page).get_by_role("heading")).to_have_text(ranked)
    expect(page.get_by_role("combobox", name="Filter")).to_have_value("")


@pytest.mark.parametrize(
    ("start", "narrowed"),
    [
        ("price < 100 OR price > 180", "(price < 100 OR price > 180) AND tag = 'shoes'"),
        ('{"price": {"$lt": 100}}', '{"$and":[{"price":{"$lt":100}},{"tag":"shoes"}]}'),
    ],
)
def test_a_facet_keeps_the_meaning_of_a_filter(
    open_site: Site, tab: Tab, start: str, narrowed: str
) -> None:
    page = tab.open(open_site, "search", c=shop(open_site).name, filter=start)
    facet = page.get_by_role("group", name="tag").get_by_role("button", name="shoes 1")
    facet.click()
    expect(hits(page).get_by_role("heading")).to_have_text(["Trail shoes"])
    assert address(page)["filter"] == narrowed
    facet.click()
    expect(hits(page)).to_have_count(4 if "OR" in start else 3)


def test_a_facet_keeps_its_count_and_numbers_have_a_range(open_site: Site, tab: Tab) -> None:
    papers = Collection(open_site, embedding={"provider": "hashing"}, text_fields={"text": {}})
    papers.write(
        *(
            {"id": f"p{i}", "text": f"cell {i}", "metadata": {"topic": f"t{i % 2}", "year": i}}
            for i in range(300)
        )
    )
    page = tab.open(open_site, "search", c=papers.name, q="cell")
    tab.button("t0 150").click()
    expect(tab.button("t0 150")).to_have_attribute("aria-pressed", "true")
    expect(page.get_by_text("Counts are of all records that pass")).to_be_in_viewport()
    expect(page.get_by_label("year to")).to_have_attribute("placeholder", "298")
    for start, narrowed in [
        ("topic = 't0' AND year >= 5", "topic = 't0' AND year >= 10 AND year <= 14.5"),
        ('{"topic":"t0"}', '{"$and":[{"topic":"t0"},{"year":{"$gte":10}},{"year":{"$lte":14.5}}]}'),
    ]:
        tab.go("search", c=papers.name, q="cell", filter=start)
        expect(page.get_by_label("year from")).to_have_value("5" if "5" in start else "")
        page.get_by_label("year from").fill("010")
        page.get_by_label("year to").fill("14.5")
        page.keyboard.press("Enter")
        expect(hits(page)).to_have_count(3)
        assert address(page)["filter"] == narrowed
        expect(page.get_by_label("year from")).to_have_value("10")
    tab.check()

    page.set_viewport_size({"width": 390, "height": 800})
    expect(page.get_by_text("Hits 1 to 3 of 3 candidates")).to_be_visible()
    first = hits(page).first.bounding_box()
    assert first and first["y"] < 450
    page.get_by_role("button", name="Narrow by topic, year").click()
    expect(tab.button("t0 3")).to_be_visible()
    tab.check()


def test_a_misspelt_field_is_named_in_every_view(open_site: Site, tab: Tab) -> None:
    products = shop(open_site)
    products.write({"id": "gift", "text": "A free gift", "metadata": {"tag": "gifts"}})
    page = tab.open(open_site, "search", c=products.name, filter="tag = 'gifts'")
    expect(page.get_by_text("Records 1 to 1 of 1")).to_be_visible()
    # The range of prices is empty here, which is no mistake of the user.
    expect(page.locator(".notice")).to_have_count(0)
    for view in ("records", "search", "time", "map"):
        tab.go(view, c=products.name, q="shoes", filter="prise > 20")
        expect(page.get_by_role("heading", level=1)).to_have_text(view.title())
        expect(page.get_by_role("heading", name="No record matches")).to_be_visible()
        expect(page.locator(".notice.warning")).to_have_text([re.compile("prise")])
        expect(page.get_by_text("is not the text")).to_have_count(0)


def test_the_parts_of_an_explanation_add_up_to_the_scores_of_the_server(
    open_site: Site, tab: Tab
) -> None:
    products = shop(open_site)
    words = "the red running shoes, red unicorns"
    second = products.post("query", {"query": hybrid(words)})["results"][1]
    page = tab.open(open_site, "search", c=products.name, q=words)
    tab.button("Why #2?").click()
    why = hits(page).nth(1).locator(".explanation")
    rows = why.get_by_role("table").locator("tbody tr")
    expect(rows).to_have_count(4)

    assert sorted(rows.locator("th").all_inner_texts()) == ["red", "running", "shoes", "unicorns"]
    cells = [cell for cell in rows.locator("td").all_inner_texts() if cell[:1].isdigit()]
    assert sum(map(float, cells)) == pytest.approx(second["scores"]["text"], abs=0.02)
    added = [text for text in why.locator("strong").all_inner_texts() if text.startswith("+")]
    assert len(added) == 2
    assert sum(map(float, added)) == pytest.approx(second["score"], abs=0.002)
    alone = products.post("query", {"query": hybrid(words) | {"weights": [1, 0]}})["results"]
    [of_words] = [hit["score"] for hit in alone if hit["id"] == second["id"]]
    assert float(added[0]) == pytest.approx(of_words / 2, abs=0.002)
    tab.check()


def test_modes_stand_side_by_side_and_a_hit_leads_to_similar_ones(
    open_site: Site, tab: Tab
) -> None:
    products = shop(open_site)
    page = tab.open(open_site, "search", c=products.name, q="winter coat")
    page.get_by_role("radio", name="Side by side").click()
    nodes = {
        "Words": {"text": "winter coat"},
        "Hybrid": hybrid("winter coat"),
        "Vector": {"nearest": {"text": "winter coat"}},
    }
    for mode, node in nodes.items():
        expected = titles(products.ids({"query": node}))
        expect(hits(page, mode).get_by_role("heading")).to_have_text(expected)
    tab.check()

    page.get_by_role("radio", name="Words").click()
    expect(hits(page)).to_have_count(3)
    hits(page).filter(has_text="Parka").get_by_role("link", name="More like this").click()
    similar = titles(products.ids({"query": {"nearest": {"id": "parka"}}}))
    expect(hits(page).get_by_role("heading")).to_have_text(similar)


def test_a_filter_is_completed_by_keys_and_its_error_is_marked(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site, "search", c=shop(open_site).name)
    box = page.get_by_role("combobox", name="Filter")
    options = page.get_by_role("listbox", name="Completions").get_by_role("option")
    for typed, offered in [("ta", "tag"), ("", "="), ("'me", "'men''s coats'")]:
        box.press_sequentially(typed)
        expect(options.first).to_contain_text(offered)
        box.press("ArrowDown")
        box.press("Enter")
    expect(box).to_have_value("tag = 'men''s coats'")
    box.press("Enter")
    expect(hits(page)).to_have_count(2)

    tab.allow_failure(400)
    box.fill("title = '😀😀' AND tag = shoes")
    box.press("Enter")
    expect(page.get_by_role("alert").locator("mark")).to_have_text("shoes")
    expect(page.get_by_role("alert")).to_contain_text("expected a value")
    expect(box).to_have_attribute("aria-invalid", "true")
    tab.check()


def test_words_are_searched_while_they_are_typed_and_corrected(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site, "search", c=shop(open_site).name, mode="words")
    box = page.get_by_role("searchbox", name="Search")
    box.press_sequentially("waterpr")
    expect(hits(page).locator("mark")).to_have_text(["Waterproof"])
    box.press_sequentially("of ")
    expect(page.get_by_text("Also searching for waterproof (typed: waterprof)")).to_be_visible()
    box.press_sequentially("par")
    expect(hits(page).get_by_role("heading")).to_have_text(["Parka", "Leather boots"])
    expect(box).to_have_value("waterprof par")
    tab.button("Why #2?").click()
    expect(page.locator(".words-table tbody th").first).to_have_text("waterproof")
    tab.check()

    box.press("Enter")
    expect(hits(page)).to_have_count(1)
    page.go_back()
    expect(box).to_have_value("")


def test_a_write_moves_no_hit_between_pages(open_site: Site, tab: Tab) -> None:
    notes = Collection(open_site)
    notes.write(*({"id": f"n{i:02}", "text": "apple" + " pear" * i} for i in range(15)))
    page = tab.open(open_site, "search", c=notes.name, q="apple")
    expect(hits(page)).to_have_count(10)
    notes.write({"id": "new", "text": "apple apple"})
    tab.button("Next").click()
    expect(hits(page).get_by_role("heading")).to_have_text([f"n{i}" for i in range(10, 15)])
    expect(tab.button("Next")).to_be_disabled()


def test_named_and_sparse_vectors_are_searched_by_example_and_by_value(
    open_site: Site, tab: Tab
) -> None:
    kinds = {
        "image": {"dimension": 2},
        "terms": {"kind": "sparse"},
        "tokens": {"kind": "multi", "dimension": 2},
    }
    things = Collection(open_site, vectors=kinds)
    things.write(
        {"id": "a", "vectors": {"image": [1, 0], "terms": {"indices": [7], "values": [1]}}},
        {"id": "b", "vectors": {"image": [1, 0.1], "tokens": [[1, 0], [0, 1]]}},
        {"id": "c", "vectors": {"image": [0, 1], "terms": {"indices": [7, 9], "values": [2, 1]}}},
    )
    page = tab.open(open_site, "search", c=things.name, like="a", using="image")
    found = hits(page).get_by_role("heading")
    expect(found).to_have_text(["b", "c"])
    page.get_by_role("combobox", name="Vector").select_option("terms")
    expect(found).to_have_text(["c"])
    page.get_by_role("searchbox").fill("[0.1, 1]")
    page.keyboard.press("Enter")
    expect(found).to_have_text(["c", "b", "a"])

    found.get_by_role("link", name="c").click()
    page.get_by_role("dialog").get_by_text("Vectors", exact=True).click()
    expect(page.get_by_role("dialog")).to_contain_text("7: 2.00, 9: 1.000")
    expect(page.get_by_role("dialog")).to_contain_text("multi · this record has none")
    tab.check()


def test_a_collection_without_texts_says_how_to_search_it(open_site: Site, tab: Tab) -> None:
    points = Collection(open_site, dimension=2)
    page = tab.open(open_site, "search", c=points.name)
    expect(page.get_by_role("heading", name="No records yet")).to_be_visible()
    tab.go("search", c=points.name, q="words")
    expect(page.get_by_text("neither a text field nor an embedding")).to_be_visible()
    tab.check()


def code(page: Page, language: str) -> str:
    page.get_by_role("radio", name=language).check()
    start = {"curl": "curl ", "Python": "import vecraft", "Java": "import io.vecraft"}[language]
    shown = page.get_by_role("dialog").locator("pre")
    expect(shown).to_contain_text(start)
    return shown.text_content() or ""


def test_the_copied_programs_find_the_same_hits(keyed_site: Site, tab: Tab, tmp_path: Path) -> None:
    words = 'it\'s "red" $HOME `id` \\u0022 \\ ! שלום \u202e 😀 shoes'
    condition = "tag IN ('shoes', 'men''s coats') AND \"a\\b\" IS EMPTY"
    products = shop(keyed_site)
    moment = products.now()
    expected = products.ids({"query": hybrid(words), "filters": condition})
    products.delete(expected[0])
    page = tab.open(keyed_site, "search", c=products.name, q=words, filter=condition, at=moment)
    tab.button("Copy as code").click()
    programs = {language: code(page, language) for language in ("curl", "Python", "Java")}
    tab.check()

    def run(*command: object) -> str:
        environment = os.environ | {"VECRAFT_API_KEY": keyed_site.admin_key or ""}
        arguments = [str(part) for part in command]
        return subprocess.check_output(arguments, env=environment, cwd=tmp_path, text=True)

    assert not any("vt_" in program for program in programs.values())
    assert [
        hit["id"] for hit in json.loads(run("sh", "-c", programs["curl"]))["results"]
    ] == expected
    assert run(sys.executable, "-c", programs["Python"]).split()[::2] == expected
    imports, statements = programs["Java"].split("\n", 1)
    source = f"{imports}\nvoid main() {{{statements}}}"
    (tmp_path / "Copied.java").write_text(source, encoding="utf-8")
    java = Path(run(HOME / "vecraft", "java-home").strip()) / "bin" / "java"
    libraries = [
        HOME / "gateway/clients/java/target/classes",
        HOME / "gateway/program/target/dist/lib/*",
    ]
    path = os.pathsep.join(map(str, libraries))
    assert run(java, "-cp", path, "Copied.java").split()[::2] == expected


def test_a_failed_search_can_be_repeated(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site, "search", c=shop(open_site).name)
    expect(items(page, "Hits")).to_have_count(6)
    tab.allow_failure("ERR_INTERNET_DISCONNECTED")
    page.context.set_offline(True)
    page.get_by_role("searchbox").fill("hat")
    page.keyboard.press("Enter")
    expect(page.get_by_role("alert")).to_contain_text("No connection")
    page.context.set_offline(False)
    tab.button("Try again").click()
    expect(hits(page).first).to_contain_text("Beanie")


def test_an_ellipsis_stands_only_where_text_is_left_out(open_site: Site, tab: Tab) -> None:
    far = "other words " * 40
    texts = {
        "adjacent": "😀 " + "a needle in the hay " * 13 + "ends here",
        "apart": f"{far}needle {far}needle {far}",
        "list": [f"{far}needle", "needle too"],
    }
    notes = Collection(open_site, text_fields={"text": {}})
    notes.write(*({"id": name, "metadata": {"text": text}} for name, text in texts.items()))
    page = tab.open(open_site, "search", c=notes.name, q="needle")
    shown = {name: hits(page).filter(has_text=name).locator(".excerpt") for name in texts}
    expect(shown["adjacent"]).to_have_text(str(texts["adjacent"]))
    expect(shown["apart"]).to_have_text(re.compile(r"^\s*(… [^…]*needle[^…]* ){2}…\s*$"))
    expect(shown["list"]).to_have_text(re.compile(r"^\s*… [^…]*needle · needle too$"))


def test_a_click_on_a_facet_during_a_search_keeps_the_click_before(
    open_site: Site, tab: Tab
) -> None:
    page = tab.open(open_site, "search", c=shop(open_site).name, facet="price")
    expect(hits(page)).to_have_count(6)
    held: list[Route] = []
    page.route("**/query", lambda route: held.append(route))
    tab.button("shoes 3").click()
    tab.button("90 1").click()
    assert address(page)["filter"] == "tag = 'shoes' AND price = 90"


def test_the_metric_l1_has_its_own_name(open_site: Site, tab: Tab) -> None:
    points = Collection(open_site, dimension=2, metric="l1")
    page = tab.open(open_site, "search", c=points.name)
    expect(page.get_by_text("2 dimensions, l1")).to_be_visible()
