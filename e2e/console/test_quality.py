"""The view that measures recall and compares variants."""

from __future__ import annotations

from playwright.sync_api import expect

from shop import address, hits, shop
from tab import Site, Tab

QUERIES = """{"id": 1, "text": "wool", "relevant": ["beanie"]}

{"text": "<b>rain</b>", "relevant": ["boots", 7]}"""


def test_a_worst_query_opens_in_search_and_back_returns_to_the_result(site: Site, tab: Tab) -> None:
    products = shop(site)
    page = tab.open(site, "quality", c=products.name)
    evaluate = page.get_by_role("button", name="Evaluate")
    queries = page.get_by_role("textbox", name="Queries")
    measures = page.get_by_role("region", name="Measures")
    evaluate.click()
    expect(measures.get_by_role("row")).to_contain_text(["Recall@10", "1.000"])

    queries.fill(QUERIES[:-1])
    evaluate.click()
    expect(page.get_by_text("Queries, line 3")).to_be_visible()
    expect(measures).to_be_hidden()

    queries.fill(QUERIES)
    evaluate.click()
    expect(measures.get_by_role("rowheader")).to_have_text(["text", "vector", "hybrid"])
    expect(measures.get_by_role("cell").first).to_have_text("0.500")
    expect(page.get_by_text("1 of the relevant ids")).to_be_visible()
    tab.check()

    worst = page.get_by_role("region", name="Worst queries of text")
    worst.get_by_role("link", name="<b>rain</b>").click()
    expect(hits(page).get_by_role("heading")).to_have_text(["Red coat"])
    assert address(page) == {"c": products.name, "q": "<b>rain</b>", "mode": "words"}
    page.go_back()
    expect(worst).to_be_visible()
    expect(queries).to_have_value(QUERIES)
