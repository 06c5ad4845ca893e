"""The map of a collection's vectors."""

from __future__ import annotations

import random
import re

import pytest
from playwright.sync_api import Locator, Page, expect

from shop import Collection, address, items, shop
from tab import Site, Tab

GROUP = 12


def two_groups(site: Site, using: str) -> Collection:
    """Cats and dogs, which are far apart in each kind of vector."""
    kinds = {"terms": {"kind": "sparse"}, "tokens": {"kind": "multi", "dimension": 2}}
    made = Collection(site, dimension=500, vectors=kinds, text_fields={"text": {}})
    noise = random.Random(using).random
    made.write(
        *(
            {
                "id": f"{kind}{i}",
                "vector": [noise() + (5 if axis % 2 == side else 0) for axis in range(500)],
                "vectors": {
                    "terms": {"indices": [side, 10 + i], "values": [5, noise()]},
                    "tokens": [[side + noise() / 9, 1 - side + noise() / 9]] * 2,
                },
                "metadata": {"kind": kind, "text": f"a {kind}"},
            }
            for side, kind in enumerate(["cat", "dog"])
            for i in range(GROUP)
        )
    )
    return made


def laid_out(page: Page) -> Locator:
    plot = page.get_by_role("application", name="Map of the records")
    expect(plot).to_be_visible()
    expect(page.get_by_role("meter", name="Layout")).to_have_count(0)
    return plot


def select_the_cats(site: Site, tab: Tab, using: str) -> None:
    page = tab.open(site, "map", c=two_groups(site, using).name, q="cat", using=using)
    plot = laid_out(page).bounding_box()
    expect(items(page, "Colours")).to_have_text([f"cat ({GROUP})", f"dog ({GROUP})"])
    marks = page.locator(".plot .hit-mark")
    expect(marks).to_have_count(10)
    boxes = [box for mark in marks.all() if (box := mark.bounding_box())]
    assert plot
    xs, ys = [box["x"] for box in boxes], [box["y"] for box in boxes]
    page.mouse.move(max(min(xs) - 5, plot["x"] + 2), max(min(ys) - 5, plot["y"] + 2))
    page.mouse.down()
    page.mouse.move(max(xs) + 25, max(ys) + 25, steps=3)
    page.mouse.up()

    selected = items(page, "Selected records")
    expect(selected.nth(9)).to_be_visible()
    cats = selected.all_inner_texts()
    assert all("cat" in each for each in cats)
    tab.check()
    page.reload()
    expect(selected).to_have_text(cats, use_inner_text=True)


def test_an_area_is_selected_and_its_link_shows_the_same(site: Site, tab: Tab) -> None:
    select_the_cats(site, tab, "")


@pytest.mark.parametrize("using", ["terms", "tokens"])
def test_sparse_vectors_and_multivectors_have_a_map(open_site: Site, tab: Tab, using: str) -> None:
    select_the_cats(open_site, tab, using)


def test_the_map_is_used_by_keys(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site, "map", c=two_groups(open_site, "").name)
    laid_out(page).focus()
    for key in ["ArrowLeft", "ArrowUp"] * 20:
        page.keyboard.press(key)
    expect(page.locator(".preview")).to_contain_text(re.compile("a (cat|dog)"))
    page.keyboard.down("Shift")
    for key in ["ArrowRight", "ArrowDown"] * 40:
        page.keyboard.press(key)
    page.keyboard.up("Shift")
    expect(page.get_by_role("heading", name=f"{2 * GROUP} selected")).to_be_visible()
    page.keyboard.press("Escape")
    assert "area" not in address(page)
    page.keyboard.press("Enter")
    expect(page.get_by_role("dialog", name=re.compile(r"(cat|dog)\d+"))).to_be_visible()


@pytest.mark.parametrize("records", [1, 4])
def test_a_few_equal_vectors_have_a_map(open_site: Site, tab: Tab, records: int) -> None:
    points = Collection(open_site, dimension=2)
    points.write(*({"id": str(i), "vector": [1, 1]} for i in range(records)))
    page = tab.open(open_site, "map", c=points.name, area="0,0,1,1")
    expect(items(page, "Selected records")).to_have_count(records)


def test_a_collection_without_vectors_says_so(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site, "map", c=Collection(open_site).name)
    expect(page.get_by_role("heading", name="This collection has no vectors")).to_be_visible()
    tab.check()


def test_the_sample_is_drawn_from_all_records_that_have_the_vector(
    open_site: Site, tab: Tab
) -> None:
    """The ids are sorted by part, and so long that one filter cannot name 5,000 of them."""
    points = Collection(open_site, vectors={"it's": {"kind": "multi", "dimension": 2}})
    noise = random.Random(1).random
    for part in "abc":
        points.write(
            *(
                {
                    "id": f"{part}{i:0250}",
                    "metadata": {"part": part},
                    "vectors": {} if part == "a" else {"it's": [[noise(), noise()]]},
                }
                for i in range(4000)
            )
        )
    page = tab.open(open_site, "map", c=points.name, colour="part")
    status = "5,000 records of 12,000: a random sample of the 8,000 with this vector."
    expect(page.locator("main")).to_contain_text(status)
    expect(items(page, "Colours")).to_have_text([re.compile(r"[bc] \(2,[45]\d\d\)")] * 2)

    for condition in ["part = 'a' OR part = 'b'", '{"part": {"$ne": "c"}}']:
        tab.go("map", c=points.name, filter="part = 'a'")
        expect(page.get_by_role("heading", name="No record has this vector")).to_be_visible()
        tab.go("map", c=points.name, filter=condition)
        expect(page.locator("main")).to_contain_text("4,000 records of 8,000: the others lack")


def test_the_map_says_that_it_lacks_a_change(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site, "map", c=shop(open_site).name, area="0,0,1,1")
    items(page, "Selected records").get_by_role("link", name="Parka").click()
    tab.button("Delete").click()
    tab.button("Delete record").click()
    expect(page.get_by_text("There is no record with this id now")).to_be_visible()
    page.keyboard.press("Escape")
    tab.button("Draw it again").click()
    expect(items(page, "Selected records")).to_have_count(5)
    expect(tab.button("Draw it again")).to_have_count(0)
