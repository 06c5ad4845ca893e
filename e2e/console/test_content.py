"""The views of a collection with any content, any rights and any size."""

from __future__ import annotations

import os
import re
from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from shop import Collection, hits, items, shop
from tab import Site, Tab

MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script></mark>"
TEXTS = [MARKUP, "\u202eשלום עולם مرحبا", "👩‍👩‍👧‍👦" * 20, "W" * 400, "__proto__", "a.b\\c'\"$"]  # noqa: RUF001


def settled(page: Page) -> None:
    expect(page.locator("main .loaded").first).to_be_visible()
    expect(page.locator(".loading, [aria-busy=true]")).to_have_count(0)
    expect(page.get_by_role("alert")).to_have_count(0)


@pytest.mark.parametrize(("width", "theme"), [(400, "dark"), (2000, "light")])
def test_the_text_of_users_stays_text_and_breaks_no_layout(
    open_site: Site, new_tab: Callable[..., Tab], width: int, theme: str
) -> None:
    odd = Collection(open_site, dimension=2, text_fields={"text": {}, MARKUP: {}})
    moment = odd.now()
    records: list[dict[str, Any]] = [
        {"id": text, "metadata": {"title": text, "text": f"😀 {text} needle", "tag": text[:70]}}
        for text in TEXTS
    ]
    for record in records:
        record["metadata"] |= {name: name[:70] for name in TEXTS}
    records.append({"id": "huge", "metadata": {"text": "needle " + "x" * (2**20 - 100)}})
    odd.write(*(record | {"vector": [1, i]} for i, record in enumerate(records)))
    odd.patch(MARKUP, {"tag": "<b>bold</b>"})

    tab = new_tab(viewport={"width": width, "height": 900}, color_scheme=theme)
    page = tab.open(open_site, "search", c=odd.name, q="needle")
    expect(hits(page).locator("mark")).to_have_text(["needle"] * len(records))
    expect(page.get_by_role("heading", name=MARKUP, level=3)).to_be_visible()
    views: list[tuple[str, dict[str, str]]] = [
        ("search", {"q": "needle"}),
        ("time", {"q": "needle", "at": moment}),
        ("map", {"q": "needle", "area": "0,0,1,1"}),
        ("time", {"at": moment}),
        ("records", {"id": MARKUP}),
        ("settings", {}),
        ("search", {"id": "huge"}),
    ]
    for view, params in views:
        tab.go(view, c=odd.name, **params)
        expect(page.get_by_role("heading", level=1)).to_have_text(view.title())
        expect(page.locator("main")).to_contain_text(MARKUP[:30])
        settled(page)
        expect(page.locator("main img, main script, main b:not(.spectrum b)")).to_have_count(0)
        assert len(page.locator("main").text_content() or "") < 30_000
        for dialog in page.get_by_role("dialog").all():
            assert dialog.evaluate("dialog => dialog.scrollWidth <= dialog.clientWidth")
        tab.check()

    tab.go("search", c=odd.name)
    if width < 900:
        page.get_by_role("button", name="Narrow by").click()
    facet = page.get_by_role("group", name=TEXTS[-1])
    facet.get_by_role("button").click()
    expect(hits(page)).to_have_count(len(TEXTS))


def test_a_key_that_only_reads_is_offered_no_write(
    keyed_site: Site, new_tab: Callable[..., Tab]
) -> None:
    products = shop(keyed_site)
    products.patch("trail", {"price": 9})
    for role, versions in [("read", 2), ("search", 0)]:
        tab = new_tab()
        key = keyed_site.new_key(f"{role}:{products.name}")
        page = tab.open(keyed_site, "records", key=key, c=products.name, id="trail")
        expect(page.get_by_role("dialog")).to_contain_text("muddy trails")
        expect(items(page, "Versions")).to_have_count(versions)
        for action in ("Edit", "Delete", "Put back"):
            expect(tab.button(action)).to_have_count(0)
        page.keyboard.press("Escape")
        expect(page.get_by_role("link", name="System")).to_have_count(0)
        expect(page.get_by_role("combobox", name="Collection")).to_have_text(products.name)


def test_an_auditor_sees_who_wrote_a_record_but_not_what(keyed_site: Site, tab: Tab) -> None:
    products = shop(keyed_site)
    products.patch("trail", {"price": 9}, key=keyed_site.new_key("write", name="night job"))
    page = tab.open(keyed_site, key=keyed_site.new_key("auditor", name="yearly audit"))
    expect(page.get_by_role("banner")).to_contain_text("yearly audit")
    tab.go("records", c=products.name)
    page.get_by_label("Id of a record").fill("trail")
    page.keyboard.press("Enter")
    expect(items(page, "Versions")).to_contain_text(["Changed by night job", "Written by"])
    expect(page.locator("main")).not_to_contain_text(re.compile("price|muddy|is the same"))
    tab.check()
    page.get_by_role("link", name="Settings").click()
    expect(tab.rows("Fields")).to_have_count(4)
    expect(page.locator("main").get_by_role("button")).to_have_count(0)


def test_a_filtered_role_sees_its_records_in_every_view(keyed_site: Site, tab: Tab) -> None:
    products = shop(keyed_site)
    role = {"permissions": ["records.read", "collection.read"], "read_filter": {"tag": "shoes"}}
    keyed_site.call("PUT", "/v1/roles/shoe-seller", role)
    key = keyed_site.new_key(f"shoe-seller:{products.name}")
    assert products.ids({}, key=key) == ["boots", "road", "trail"]

    page = tab.open(keyed_site, "search", key=key, c=products.name, q="red coat")
    expect(hits(page)).to_have_count(3)
    expect(page.get_by_role("group", name="tag").get_by_role("button")).to_have_text(["shoes 3"])
    tab.go("time", c=products.name, q="red coat")
    expect(items(page, "Now")).to_have_count(3)
    tab.go("map", c=products.name, area="0,0,1,1")
    expect(items(page, "Selected records")).to_have_count(3)
    tab.go("records", c=products.name, id="coat")
    expect(page.get_by_text("There is no record with this id now")).to_be_visible()
    expect(page.locator("tbody th")).to_have_text(["boots", "road", "trail"])


def test_a_tenant_is_chosen_unless_the_key_has_one(
    keyed_site: Site, new_tab: Callable[..., Tab]
) -> None:
    tickets = Collection(keyed_site, tenancy=True)
    for tenant in ("acme", "globex"):
        tickets.write({"id": "1", "text": f"printer of {tenant}"}, x_tenant=tenant)

    page = new_tab().open(keyed_site, "search", c=tickets.name, q="printer")
    page.get_by_role("link", name="globex").click()
    expect(hits(page)).to_contain_text(["printer of globex"])
    page.get_by_role("link", name="Records", exact=True).click()
    expect(page.locator("tbody tr")).to_contain_text(["printer of globex"])

    tab = new_tab()
    key = keyed_site.new_key(f"write:{tickets.name}/acme")
    listing = "/v1/collections?summary=true"
    [own] = keyed_site.call("GET", listing, key=key, x_tenant="acme")["summaries"]
    assert own["records"] == 1 and "shard_totals" not in own
    page = tab.open(keyed_site, key=key)
    expect(tab.rows("Collections").get_by_title("The records that you may read")).to_have_text("1")
    tab.go("records", c=tickets.name, id="1")
    tab.button("Edit").click()
    page.get_by_role("textbox").fill('{"text": "scanner of acme"}')
    tab.button("Save").click()
    expect(items(page, "Versions")).to_have_count(2)
    assert tickets.ids({"query": {"text": "scanner"}}, x_tenant="acme") == ["1"]
    assert tickets.ids({"query": {"text": "scanner"}}, x_tenant="globex") == []

    tab.allow_failure(403)
    tab.go("search", c=tickets.name, tenant="globex")
    expect(page.get_by_role("alert")).to_contain_text("You may not do this")


@pytest.mark.last_tier
def test_each_view_makes_few_small_requests_however_many_records_there_are(
    serve: Callable[..., Site], tab: Tab
) -> None:
    """VECRAFT_CONSOLE_RECORDS may name another number, from 51,000 on."""
    records = int(os.environ.get("VECRAFT_CONSOLE_RECORDS", "1000000"))
    # A graph of a million vectors would take minutes, and the map lists only 50,000.
    stride = records // 51_000
    site = serve()
    many = Collection(site, dimension=2, text_fields={"text": {}}, schema={"tag": "keyword"})
    for start in range(0, records, 10_000):
        many.write(
            *(
                {"id": f"r{i}", "text": f"word{i % 100}", "metadata": {"tag": f"t{i % 7}"}}
                | ({"vector": [1 + i % 89, i % 97]} if i % stride == 0 else {"vectors": {}})
                for i in range(start, min(records, start + 10_000))
            )
        )
    moment = many.now()
    many.delete("r0")

    page = tab.open(site, "search", c=many.name)
    settled(page)
    views = [
        ("records", {"order": "tag", "page": "400"}, f"9,976 to 10,000 of {records - 1:,}"),
        ("search", {"q": "word7"}, "Hits 1 to 10"),
        ("time", {"at": moment}, "Only the first 9,999 records by id are compared"),
        ("map", {"q": "word0"}, f"of {records - 1:,}: a random sample of the first 50,000"),
    ]
    for view, params, text in views:
        before = len(tab.api_calls())
        tab.go(view, c=many.name, **params)
        expect(page.locator("main")).to_contain_text(text)
        settled(page)
        answers = [answer for call in tab.api_calls()[before:] if (answer := call.response())]
        assert len(answers) <= 12, view
        assert max(len(answer.body()) for answer in answers) < 1 << 20, view
        assert page.locator("main *").count() < 1500, view
