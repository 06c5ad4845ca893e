"""The passages of a hit, in its document."""

from __future__ import annotations

from playwright.sync_api import Route, expect

from shop import Collection, hits
from tab import Site, Tab


def test_a_passage_opens_at_its_place(open_site: Site, tab: Tab) -> None:
    pages = [f"🐈 Minutes {n}. " + "The committee took no decision. " * 22 for n in range(50)]
    pages[39] += "The <b>boiler</b> is serviced."
    docs = Collection(open_site, embedding={"provider": "hashing", "passages": True})
    docs.write({"id": "minutes.pdf", "text": "\f".join(pages)})
    page = tab.open(open_site, "search", c=docs.name, q="boiler serviced")
    expect(hits(page).first.locator("mark")).to_have_text(["boiler", "serviced"])
    tab.button("Page 40").click()
    document = page.get_by_role("dialog")
    passage = document.get_by_role("group", name="Page 40")
    expect(passage).to_be_in_viewport()
    expect(passage).to_have_text("Page 40" + pages[39])
    expect(document).to_contain_text(pages[40])
    tab.check()
    expect(document).not_to_contain_text("Minutes 0.")
    tab.button("Show earlier text").click()
    expect(document).to_contain_text("Minutes 0.")


def test_a_cluster_that_refuses_passages_gets_a_collection_without(
    open_site: Site, tab: Tab
) -> None:
    asked: list[object] = []

    def older(route: Route) -> None:
        embedding = (route.request.post_data_json or {})["embedding"]
        asked.append(embedding)
        if "passages" in embedding:
            error = {"code": "conflict", "message": "passages needs feature level 9"}
            route.fulfill(status=409, json={"error": error})
        else:
            route.fulfill(json={"name": "older"})

    tab.allow_failure(409)
    page = tab.open(open_site)
    page.route(lambda url: "models=true" in url, lambda r: r.fulfill(json={"models": ["a/b"]}))
    page.route("**/v1/collections/older", older)
    tab.button("New collection").click()
    page.get_by_role("dialog").get_by_label("Name", exact=True).fill("older")
    tab.button("Create").click()
    expect(page.get_by_text("Collection created")).to_be_visible()
    model = {"provider": "onnx", "model": "a/b"}
    assert asked == [{**model, "passages": True}, model]
