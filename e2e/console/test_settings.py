"""The page of a collection: its definition and its tenants."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from playwright.sync_api import expect

from shop import Collection, shop
from tab import Site, Tab


def test_the_definition_is_shown_and_changed(keyed_site: Site, tab: Tab) -> None:
    products = shop(keyed_site)
    page = tab.open(keyed_site, "settings", c=products.name)
    expect(page.locator("main")).to_contain_text("hashing")
    expect(tab.rows("Fields")).to_contain_text(["integer", "keyword", "weight 1", "weight 2"])
    tab.check()

    def saved(action: str = "Save") -> Any:
        tab.button(action).click()
        expect(page.get_by_role("dialog")).to_have_count(0)
        return keyed_site.call("GET", products.path)

    def add(path: str, use: str) -> None:
        tab.button("Add a field").click()
        page.get_by_role("textbox", name="Field").fill(path)
        page.get_by_role("radio", name=use).check()

    add("brand", "Index")
    tab.check()
    assert saved("Add")["indexes"] == {"brand": "keyword"}
    tab.button("Remove: index of brand").click()
    assert not saved("Remove index").get("indexes")
    add("stock", "Declared type")
    page.get_by_role("combobox", name="Type").select_option("integer")
    assert saved("Add")["schema"]["stock"] == "integer"
    add("note.de", "Words")
    page.get_by_label("Language").fill("klingon")
    tab.allow_failure(400)
    tab.button("Add").click()
    expect(page.get_by_role("alert")).to_contain_text("klingon")
    page.get_by_label("Language").fill("German")
    assert saved("Add")["text_fields"]["note.de"]["language"] == "german"
    tab.button("Change: words of title").click()
    page.get_by_label("Weight").fill("2.5")
    assert saved()["text_fields"]["title"]["weight"] == 2.5

    tab.button("Change: Expiry").click()
    page.get_by_label("Field with the time").fill("until")
    page.get_by_label("A write without it").fill("2")
    tab.check()
    assert saved()["ttl"].items() >= {"field": "until", "default_s": 2 * 86_400}.items()
    expect(page.get_by_text("or else after 2 days")).to_be_visible()
    expect(tab.button("Change: Expiry")).to_be_focused()
    tab.button("Change: Expiry").click()
    page.get_by_label("Records expire").uncheck()
    assert "ttl" not in saved()
    tab.button("Change: Audit level").click()
    page.get_by_label("The audit log records").select_option("results")
    assert saved()["audit"] == "results"
    tab.button("Change: Time travel").click()
    page.get_by_label("Reads can go back").fill("3")
    assert saved()["time_travel_window_s"] == 3 * 3600
    tab.button("Change: Vector index").click()
    page.get_by_label("ef_construction").fill("150")
    changed = saved()
    assert (changed["index"]["ef_construction"], changed["auto_layout"]) == (150, True)


def test_a_tenant_is_exported_and_deleted(keyed_site: Site, tab: Tab) -> None:
    quotas = {"acme": {"records": 900, "requests_per_second": 500}}
    tickets = Collection(keyed_site, tenancy=True, dimension=2, metric="l2", tenant_quotas=quotas)
    records = {f"r{i}": ([i, 0.1], {"big": 2**63 - 1, "whole": 1.0}) for i in range(600)}
    tickets.write(
        *({"id": name, "vector": v, "metadata": m} for name, (v, m) in records.items()),
        x_tenant="acme",
    )
    for number in range(25):
        tickets.write({"id": "1", "vector": [1, 1]}, x_tenant=f"t{number:02}")
    keyed_site.new_key(f"write:{tickets.name}/acme", name="portal of acme")
    page = tab.open(keyed_site, "settings", c=tickets.name)
    expect(tab.rows("Tenants").first).to_contain_text("600 of 900")
    expect(tab.rows("Tenants").first).to_contain_text("up to 500")
    tab.button("Export acme").click()
    with page.expect_download() as download:
        page.get_by_role("link", name="Save the file").click()
    tab.check()
    text = download.value.path().read_text(encoding="utf-8")
    lines = [json.loads(line) for line in text.splitlines()]
    assert {line["id"]: (line["vector"], line["metadata"]) for line in lines} == records
    assert text.count('"whole":1.0') == len(lines) == 600
    page.keyboard.press("Escape")

    tab.button("Next").click()
    expect(tab.rows("Tenants")).to_have_count(1)
    tab.button("Previous").click()
    tab.button("Delete acme").click()
    expect(page.get_by_role("dialog")).to_contain_text("its 600 records")
    tab.button("Delete tenant").click()
    expect(page.get_by_text("still have grants")).to_contain_text("portal of acme")
    expect(tab.rows("Tenants").first).to_contain_text("t00")
    expect(page.get_by_role("region", name="Tenants")).to_be_focused()
    assert tickets.ids({}, x_tenant="acme") == []
    assert tickets.ids({}, x_tenant="t00") == ["1"]


def test_a_tenant_is_erased(serve: Callable[..., Site], tab: Tab) -> None:
    # An erasure cuts the journal, which other tests read.
    site = serve()
    tickets = Collection(site, tenancy=True, dimension=2)
    for tenant in ("t00", "t01"):
        tickets.write({"id": "1", "vector": [1, 1]}, x_tenant=tenant)
    page = tab.open(site, "settings", c=tickets.name)
    tab.button("Erase t00").click()
    expect(page.get_by_role("dialog")).to_contain_text("its 1 record")
    tab.button("Erase tenant").click()
    expect(page.get_by_role("dialog")).to_contain_text("Type the name of the tenant")
    page.get_by_label("Reason").fill("<b>REQ-17</b>")
    page.get_by_label("Its name, to confirm").fill("t00")
    tab.check()
    tab.button("Erase tenant").click()
    expect(tab.rows("Erasures")).to_contain_text("<b>REQ-17</b>")
    expect(tab.rows("Tenants").first).to_contain_text("t01")
    tab.check()
