"""The table of records, and one record with its history."""

from __future__ import annotations

import json

from playwright.sync_api import expect

from shop import Collection, items, shop
from tab import Site, Tab


def test_who_changed_a_record_is_found_and_the_earlier_version_put_back(
    site: Site, tab: Tab
) -> None:
    products = shop(site)
    before = products.get("trail")
    key = site.new_key("write", name="night-job") if site.admin_key else None
    change = {"price": 9, "text": "Blue running shoes for muddy trails"}
    products.patch("trail", change, key=key, x_request_id=f"repricing-{products.name}")
    assert products.get("trail")["vector"] != before["vector"]

    page = tab.open(site, "records", c=products.name)
    page.get_by_role("link", name="trail", exact=True).click()
    latest, earlier = items(page, "Versions").nth(0), items(page, "Versions").nth(1)
    expect(latest).to_contain_text("by night-job" if key else "by local")
    expect(latest).to_contain_text(f"request repricing-{products.name}")
    assert sorted(latest.locator("del bdi").all_inner_texts()) == ["90", "Red"]
    assert sorted(latest.locator("ins bdi").all_inner_texts()) == ["9", "Blue"]
    tab.check()

    earlier.get_by_role("button", name="Put back").click()
    question = page.get_by_role("dialog", name="Put this version back?")
    question.get_by_role("button", name="Put back").click()
    expect(items(page, "Versions")).to_have_count(3)
    after = products.get("trail")
    assert (after["metadata"], after["vector"]) == (before["metadata"], before["vector"])

    for version in (0, 2):
        items(page, "Versions").nth(version).get_by_role("checkbox", name="Compare").check()
    expect(page.get_by_role("region", name="Comparison")).to_contain_text("metadata is the same")
    page.keyboard.press("Escape")
    expect(tab.rows("Table of records").filter(has_text="trail")).to_contain_text("Red running")
    expect(page.get_by_role("link", name="trail", exact=True)).to_be_focused()


def test_a_deleted_record_comes_back_with_all_its_vectors(open_site: Site, tab: Tab) -> None:
    things = Collection(open_site, dimension=2, metric="l2", vectors={"terms": {"kind": "sparse"}})
    terms = {"indices": [4294967295], "values": [0.1]}
    metadata = {"big": 2**63 - 1, "whole": 1.0, "none": None}
    things.write(
        {"id": "../a b", "vector": [0.1, 1e-7], "vectors": {"terms": terms}, "metadata": metadata}
    )
    before = things.get("../a b")

    page = tab.open(open_site, "records", c=things.name, id="../a b")
    tab.button("Delete").click()
    expect(page.get_by_role("dialog", name="Delete this record?")).to_contain_text("its 3 fields")
    expect(tab.button("Cancel")).to_be_focused()
    tab.check()
    tab.button("Delete record").click()
    expect(page.get_by_text("There is no record with this id now")).to_be_visible()
    assert things.get("../a b") is None

    tab.button("Put back").click()
    page.get_by_role("dialog", name="Put this version back?").get_by_role(
        "button", name="Put back"
    ).click()
    expect(items(page, "Versions")).to_have_count(3)
    # JSON shows the difference between 1.0 and 1.
    assert json.dumps(things.get("../a b") | {"version": 0}) == json.dumps(before | {"version": 0})


def test_a_record_is_added_and_the_focus_is_never_lost(open_site: Site, tab: Tab) -> None:
    points = Collection(open_site, dimension=2, text_fields={"text": {}})
    points.write({"id": "a", "vector": [1, 0], "metadata": {"title": "Alpha", "text": "first"}})
    page = tab.open(open_site, "records", c=points.name)
    tab.button("New record").click()
    page.get_by_label("Id", exact=True).fill("a")
    page.get_by_label("text", exact=True).fill("second")
    page.get_by_label("Other fields as JSON").fill('{"n": 9007199254740993}')
    tab.check()
    tab.button("Add record").click()
    expect(page.get_by_role("alert")).to_contain_text("A record with this id exists")
    expect(tab.button("Add record")).to_be_focused()
    page.get_by_label("Id", exact=True).fill("b")
    tab.button("Add record").click()
    expect(page.get_by_role("dialog", name="b", exact=True)).to_contain_text("has no vector")
    assert points.get("b")["metadata"] == {"n": 9007199254740993, "text": "second"}

    tab.button("Edit").click()
    page.get_by_label("Metadata as JSON").fill('{"text": "third"}')
    tab.button("Save").click()
    expect(tab.button("Edit")).to_be_focused()
    page.keyboard.press("Escape")
    page.get_by_role("link", name="b", exact=True).click()
    tab.button("Delete").click()
    tab.button("Delete record").click()
    expect(page.get_by_text("There is no record with this id now")).to_be_visible()
    expect(page.locator("dialog :focus")).to_have_count(1)
    expect(page.locator("tbody tr")).to_have_count(1)
    page.keyboard.press("Escape")
    expect(page.get_by_role("region", name="Table of records")).to_be_focused()
    page.get_by_role("link", name="a", exact=True).click()
    page.get_by_role("link", name="More like this").click()
    expect(page.locator(":focus")).to_have_text("More like Alpha")


def test_an_edit_keeps_numbers_exact_and_overwrites_no_other_write(
    open_site: Site, tab: Tab
) -> None:
    things = Collection(open_site)
    things.write({"id": "a", "metadata": {"ids": [9007199254740993], "old": 1, "stock": 5}})
    page = tab.open(open_site, "records", c=things.name, id="a")
    expect(page.get_by_role("dialog")).to_contain_text("[9007199254740993]")
    tab.button("Edit").click()
    editor = page.get_by_role("textbox", name="Metadata as JSON")
    editor.fill('{"ids": [')
    expect(page.get_by_text("This is not JSON")).to_be_visible()
    expect(tab.button("Save")).to_be_disabled()
    editor.fill('{"ids": [9007199254740993, 9007199254740995], "stock": 5, "__proto__": "x"}')

    things.patch("a", {"stock": 4})
    tab.allow_failure(409)
    tab.button("Save").click()
    expect(page.get_by_role("alert")).to_contain_text("the record has changed since you opened it")
    assert things.get("a")["metadata"] == {"ids": [9007199254740993], "old": 1, "stock": 4}
    tab.check()

    tab.button("Apply my changes to the new version").click()
    tab.button("Save").click()
    expect(items(page, "Versions")).to_have_count(3)
    saved = {"ids": [9007199254740993, 9007199254740995], "stock": 4, "__proto__": "x"}
    assert things.get("a")["metadata"] == saved


def test_putting_back_overwrites_no_write_that_the_history_lacks(open_site: Site, tab: Tab) -> None:
    things = Collection(open_site)
    for number in range(20):
        things.write({"id": "a", "metadata": {"n": number}})
    page = tab.open(open_site, "records", c=things.name, id="a")
    expect(items(page, "Versions")).to_have_count(15)
    expect(items(page, "Versions").last.locator("del bdi")).to_have_text("4")
    tab.button("Next").click()
    expect(items(page, "Versions")).to_have_count(5)
    tab.button("Put back").first.click()
    things.patch("a", {"n": 100})
    question = page.get_by_role("dialog", name="Put this version back?")
    question.get_by_role("button", name="Put back").click()
    expect(question.get_by_role("alert")).to_contain_text("has changed meanwhile")
    assert things.get("a")["metadata"] == {"n": 100}


def test_the_table_has_pages_an_order_a_filter_and_chosen_columns(
    open_site: Site, tab: Tab
) -> None:
    things = Collection(open_site)
    things.write(
        *(
            {"id": f"r{i:02}", "metadata": {"size": {"a.b": i * 7 % 60}, "kind": f"k{i % 2}"}}
            for i in range(60)
        )
    )
    page = tab.open(open_site, "records", c=things.name)
    ids = tab.rows("Table of records").locator("th")
    tab.button("Next").click()
    expect(ids).to_have_text([f"r{i}" for i in range(25, 50)])
    tab.button("size.a.b").click()
    tab.button("size.a.b").click()
    by_size = sorted(range(60), key=lambda i: -(i * 7 % 60))
    expect(ids).to_have_text([f"r{i:02}" for i in by_size[:25]])

    page.get_by_role("combobox", name="Filter").fill('size."a.b" < 2')
    page.keyboard.press("Enter")
    page.get_by_text("Columns").click()
    page.get_by_role("checkbox", name="kind").uncheck()
    tab.check()
    page.reload()
    expect(page.get_by_role("columnheader")).to_have_text(["id", "size.a.b", "written"])
    expect(ids).to_have_text(["r43", "r00"])


def test_ids_that_are_numbers_are_in_their_order(open_site: Site, tab: Tab) -> None:
    things = Collection(open_site)
    things.write(*({"id": name, "text": "a thing"} for name in ["a", "10", "9", "100"]))
    tab.open(open_site, "records", c=things.name)
    expect(tab.rows("Table of records").locator("th")).to_have_text(["9", "10", "100", "a"])


def test_a_delete_holds_only_for_the_version_that_was_shown(open_site: Site, tab: Tab) -> None:
    things = Collection(open_site)
    things.write({"id": "a", "text": "old"})
    page = tab.open(open_site, "records", c=things.name, id="a")
    tab.button("Delete").click()
    things.patch("a", {"text": "new"})
    tab.allow_failure(409)
    for _ in range(2):
        with page.expect_response("**/vectors/delete") as refused:
            tab.button("Delete record").click()
        assert refused.value.status == 409
        expect(page.locator(".record-fields")).to_contain_text("new")
    expect(page.get_by_role("alert")).to_contain_text("nothing was deleted")
    tab.button("Cancel").click()
    tab.button("Delete").click()
    tab.button("Delete record").click()
    expect(page.get_by_text("There is no record with this id now")).to_be_visible()
