"""The view that compares a search, or a table, with its past."""

from __future__ import annotations

import re

from playwright.sync_api import expect

from shop import Collection, address, hits, items, shop
from tab import Site, Tab


def test_a_search_is_compared_with_its_past(site: Site, tab: Tab) -> None:
    notes = Collection(site)
    notes.write(*({"id": name, "text": "apple" + " pear" * i} for i, name in enumerate("abcd", 1)))
    moment = notes.now()
    notes.delete("a")
    notes.patch("d", {"text": "apple apple"})
    notes.write({"id": "e", "text": "apple"})

    page = tab.open(site, "search", c=notes.name, q="apple", at=moment)
    expect(hits(page).get_by_role("heading")).to_have_text(list("abcd"))
    expect(page.get_by_text("This is the past")).to_be_visible()
    page.get_by_role("link", name="Compare with the past").click()
    expect(items(page, "Then").locator(".id")).to_have_text(list("abcd"))
    expect(items(page, "Now").locator(".id")).to_have_text(list("debc"))
    expect(items(page, "Then").locator(".badge")).to_have_text(["left"])
    badges = ["changed", "up 3", "entered", "down 1", "down 1"]
    expect(items(page, "Now").locator(".badge")).to_have_text(badges)
    summary = page.get_by_role("status", name="Changes")
    expect(summary).to_have_text("Since then 1 entered 1 left 3 moved 1 changed")
    tab.check()

    tab.button("Before the latest write").click()
    expect(summary).to_have_text("Since then 1 entered 2 moved")
    page.get_by_role("slider", name="Moment").press("End")
    expect(summary).to_have_text("No difference since then")
    assert re.fullmatch(r"\d{4}-.*Z", address(page)["at"])
    page.get_by_role("slider", name="Moment").press("Home")
    expect(summary).to_have_text("Since then 4 entered")


def test_a_table_lists_what_entered_left_and_changed(open_site: Site, tab: Tab) -> None:
    products = shop(open_site)
    moment = products.now()
    products.delete("coat")
    products.patch("road", {"price": 99})
    products.patch("boots", {"price": 140})
    products.patch("trail", {"tag": "sale"})

    page = tab.open(open_site, "time", c=products.name, filter="price < 100", at=moment)
    changes = items(page, "Changed records")
    expected = [
        "left.*Red coat.*deleted",
        "changed.*Trail shoes.*tag",
        "entered.*Road shoes.*price",
    ]
    expect(changes).to_have_text([re.compile(each) for each in expected])
    tab.check()
    page.get_by_role("link", name="Open the table at that moment").click()
    expect(tab.rows("Table of records").locator("th")).to_have_text(["beanie", "coat", "trail"])


def test_a_delete_is_on_the_scale_also_of_a_record_that_lived_briefly(
    open_site: Site, tab: Tab
) -> None:
    products = shop(open_site)
    products.write({"id": "brief", "text": "gone soon"})
    products.delete("brief")
    page = tab.open(open_site, "time", c=products.name)
    expect(page.locator(".timeline .deleted")).to_have_count(1)
    tab.button("Before the latest write").click()
    expect(items(page, "Changed records")).to_have_text([re.compile("left.*gone soon.*deleted")])
    tab.check()


def test_a_moment_that_cannot_be_read_leaves_the_slider_usable(open_site: Site, tab: Tab) -> None:
    tab.allow_failure(404)
    tab.allow_failure(410)
    page = tab.open(open_site, "time", c=shop(open_site).name, at="2020-01-01T00:00:00Z")
    expect(page.get_by_role("alert")).to_be_visible()
    page.get_by_role("slider", name="Moment").press("End")
    expect(page.get_by_role("status", name="Changes")).to_have_text("No difference since then")


def test_a_hit_that_left_by_its_own_change_is_marked(open_site: Site, tab: Tab) -> None:
    notes = Collection(open_site)
    notes.write(*({"id": f"n{i}", "text": "apple" + " pear" * i} for i in range(20)))
    moment = notes.now()
    notes.patch("n0", {"text": "apple" + " pear" * 30})
    page = tab.open(open_site, "time", c=notes.name, q="apple", at=moment)
    expect(items(page, "Then").locator(".badge")).to_have_text(["changed", "left to #20"])
    tab.button("Before the latest write").click()
    assert int(address(page)["at"]) == int(notes.get("n0")["version"]) - 1


def test_other_views_stay_at_the_moment_of_a_search(open_site: Site, tab: Tab) -> None:
    products = shop(open_site)
    moment = products.now()
    products.delete("coat")
    page = tab.open(open_site, "search", c=products.name, at=moment)
    expect(hits(page)).to_have_count(6)
    for view, shown in [("Records", "6 records"), ("Map", "6 records"), ("Time", "1 left")]:
        page.get_by_role("link", name=view, exact=True).click()
        expect(page.get_by_role("heading", level=1)).to_have_text(view)
        assert address(page)["at"] == moment
        expect(page.get_by_text(shown, exact=True)).to_be_visible()
    page.get_by_role("link", name="Search", exact=True).click()
    expect(hits(page)).to_have_count(5)
