"""From a file to a search, and what else the list of collections does."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Route, expect

from program import until
from tab import Site, Tab

MODEL = "Xenova/all-MiniLM-L6-v2"
BOOKS = """id,title,genre,year,summary
dune,Dune,science fiction,1965,"Nobles fight over a desert planet, its spice and its worms"
emma,Emma,romance,1815,A young woman arranges the marriages of her neighbours
solaris,Solaris,science fiction,1961,An ocean on a far planet answers the people who study it
"""

DROP = """([name, text]) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([text], name));
  const event = new DragEvent("drop", {dataTransfer, bubbles: true, cancelable: true});
  document.body.dispatchEvent(event);
}"""


def drop(tab: Tab, name: str, text: str) -> None:
    expect(tab.page.get_by_role("button", name=" a file")).to_be_visible()
    tab.page.evaluate(DROP, [name, text])


def stored(site: Site, name: str, **headers: str) -> dict[str, Any]:
    path = f"/v1/collections/{name}/vectors/scroll"
    page = site.call("POST", path, {"limit": 10_000}, **headers)
    return {record["id"]: record["metadata"] for record in page["vectors"]}


def finish(tab: Tab, records: str) -> None:
    tab.button(f"Import {records}").click()
    expect(tab.page.get_by_role("searchbox", name="Search")).to_be_visible()


def import_and_search(site: Site, tab: Tab, name: str) -> None:
    page = tab.open(site)
    drop(tab, f"{name}.csv", BOOKS)
    types = {"id": "id", "title": "text", "genre": "keyword", "year": "integer", "summary": "text"}
    for column, kind in types.items():
        expect(page.get_by_label(f"Type of {column}")).to_have_value(kind)
    tab.check()
    finish(tab, "3 records")
    page.get_by_role("searchbox", name="Search").fill("desert planet")
    page.keyboard.press("Enter")
    hits = page.get_by_role("list", name="Hits").get_by_role("article")
    expect(hits).to_contain_text(["Dune", "Solaris"])
    expect(hits).to_have_count(2)
    assert stored(site, name)["emma"]["year"] == 1815


def test_a_dropped_file_is_imported_and_searched(open_site: Site, tab: Tab) -> None:
    import_and_search(open_site, tab, "books")


def test_the_same_with_keys(keyed_site: Site, tab: Tab) -> None:
    import_and_search(keyed_site, tab, "books")


def test_an_empty_database_shows_how_to_get_data_in(serve: Callable[..., Site], tab: Tab) -> None:
    site = serve()
    until(lambda: f"Console: {site.endpoint}/\n" in site.server.log(), "the address")
    page = tab.open(site)
    expect(page.get_by_text(f'vecraft.connect("{site.endpoint}")')).to_be_visible()
    tab.check()
    with page.expect_file_chooser() as chooser:
        tab.button("Choose a file").click()
    chooser.value.set_files({"name": "first.csv", "mimeType": "text/csv", "buffer": BOOKS.encode()})
    page.get_by_label("Search by").select_option("hashing")
    finish(tab, "3 records")
    assert len(site.call("GET", "/v1/collections/first/vectors/dune")["vector"]) == 384


def without_passages(route: Route) -> None:
    """Makes the collection that a cluster gets while it is upgraded."""
    if route.request.method != "PUT":
        route.fallback()
        return
    definition = route.request.post_data_json or {}
    del definition["embedding"]["passages"]
    route.fallback(post_data=json.dumps(definition))


@pytest.mark.parametrize("passages", [True, False])
@pytest.mark.last_tier
def test_the_allowed_model_embeds_a_column_warns_and_follows_an_edit(
    serve: Callable[..., Site], tab: Tab, passages: bool
) -> None:
    site = serve("--model", MODEL)
    page = tab.open(site)
    if not passages:
        page.route("**/v1/collections/long", without_passages)
    essay = f"Essay,essay,2000,{'word ' * 1300}\n"
    drop(tab, "long.csv", BOOKS + f"one,{essay}two,{essay}")
    expect(page.get_by_role("combobox", name="Model", exact=True)).to_have_value(MODEL)
    finish(tab, "5 records")
    cut = page.get_by_text("Line 5 and 1 later record: ")
    if passages:
        expect(cut).to_have_count(0)
    else:
        expect(cut).to_contain_text("tokens")
        tab.check()
        tab.button("Dismiss").click()

    def vector(record: str) -> Any:
        return site.call("GET", f"/v1/collections/long/vectors/{record}")["vector"]

    # Both ways of writing give the column's text the vector that the import gave it.
    summary = stored(site, "long")["emma"]["summary"]
    tab.go("records", c="long", id="dune")
    tab.button("Edit").click()
    edited = stored(site, "long")["dune"] | {"summary": summary}
    page.get_by_label("Metadata as JSON").fill(json.dumps(edited))
    tab.button("Save").click()
    expect(tab.button("Edit")).to_be_visible()
    page.keyboard.press("Escape")
    tab.button("New record").click()
    page.get_by_label("Id", exact=True).fill("added")
    page.get_by_label("summary", exact=True).fill(summary)
    tab.button("Add record").click()
    expect(tab.button("Edit")).to_be_visible()
    for record in ("dune", "added"):
        assert vector(record) == pytest.approx(vector("emma"), abs=0.001)


def test_json_lines_keep_their_vectors_numbers_and_names(open_site: Site, tab: Tab) -> None:
    odd = {
        "a.b": "x y z",
        "$cost [eur]": 9007199254740993,
        "__proto__": {"k": [1]},
        "<b>[]": ["p", "q"],
    }
    lines = [
        {"_id": 7, "embedding": [1, 0], **odd},
        {"_id": 8, "metadata": {"a.b": "found me too"}},
    ]
    tab.open(open_site)
    drop(tab, "objects.jsonl", "\n".join(map(json.dumps, lines)))
    finish(tab, "2 records")
    assert stored(open_site, "objects") == {"7": odd, "8": {"a.b": "found me too"}}
    assert open_site.call("GET", "/v1/collections/objects/vectors/7")["vector"] == [1, 0]
    found = open_site.call("POST", "/v1/collections/objects/search", {"text": "found"})
    assert [hit["id"] for hit in found["results"]] == ["8"]


def test_nothing_is_written_until_every_value_is_clear(open_site: Site, tab: Tab) -> None:
    page = tab.open(open_site)
    drop(tab, "unclear.csv", "name;day;size\na;01/02/2024;1\nb;03/04/2024;2\nc;05/06/2024;large\n")
    expect(page.get_by_text("“01/02/2024” can be read in two ways")).to_be_visible()
    expect(page.get_by_text("Line 4 has “large”")).to_be_visible()
    tab.button("Import 3 records").click()
    expect(page.get_by_label("Notation of day")).to_be_focused()
    page.get_by_label("Notation of day").select_option("dayFirst")
    page.get_by_label("Type of size").select_option("integer")
    tab.button("Import 3 records").click()
    expect(page.get_by_role("alert")).to_contain_text("Line 4 has “large” in “size”")
    assert [call.url for call in tab.api_calls() if call.method != "GET"] == []
    page.get_by_label("Type of size").select_option("skip")
    finish(tab, "3 records")
    assert stored(open_site, "unclear")["0"] == {"name": "a", "day": "2024-02-01"}


def test_a_tenant_adds_a_file_to_its_collection(keyed_site: Site, tab: Tab) -> None:
    definition = {"tenancy": True, "schema": {"zip": "keyword"}}
    keyed_site.call("PUT", "/v1/collections/letters", definition)
    page = tab.open(keyed_site, key=keyed_site.new_key("write:letters/acme"))
    drop(tab, "more.csv", "Text,ZIP\nhello there,10115\n")
    expect(page.get_by_label("Collection", exact=True)).to_have_value("letters")
    finish(tab, "1 record")
    records = stored(keyed_site, "letters", x_tenant="acme")
    assert records == {"more.csv-0": {"text": "hello there", "zip": "10115"}}


def test_an_import_outlasts_a_lost_answer_and_continues(open_site: Site, tab: Tab) -> None:
    batches: list[str] = []

    def disturb(route: Route) -> None:
        batches.append(route.request.headers["x-request-id"])
        if len(batches) == 1:
            route.fetch()
            route.abort()
        elif len(batches) == 3:
            route.fulfill(status=500, body="the proxy is broken")
        else:
            route.continue_()

    tab.allow_failure("ERR_FAILED")
    tab.allow_failure(500)
    page = tab.open(open_site)
    page.route("**/v1/collections/many/vectors", disturb)
    drop(tab, "many.csv", "text\n" + "".join(f"row {n}\n" for n in range(2500)))
    tab.button("Import 2,500 records").click()
    expect(page.get_by_text("The import is not complete")).to_be_visible()
    expect(page.get_by_text("1,000 of 2,500 records written")).to_be_visible()
    tab.button("Continue").click()
    expect(page.get_by_role("searchbox", name="Search")).to_be_visible()
    assert batches[0] == batches[1] and len(batches) == 5
    assert stored(open_site, "many") == {str(n): {"text": f"row {n}"} for n in range(2500)}


def test_a_collection_is_created_and_dropped(site: Site, tab: Tab) -> None:
    page = tab.open(site)
    name = "0 שלום & #1 🙂"
    tab.button("New collection").click()
    page.get_by_label("Name").fill(name)
    page.get_by_label("My own vectors").check()
    page.get_by_label("Dimension").fill("3")
    tab.check()
    tab.button("Create").click()
    expect(tab.rows("Collections").filter(has_text=name)).to_contain_text("cosine vectors (3)")
    tab.check()
    tab.button(f"Drop {name}").click()
    expect(page.get_by_role("dialog")).to_contain_text("its 0 records with all earlier")
    tab.button("Drop collection").click()
    expect(page.get_by_role("link", name=name)).to_have_count(0)
    assert name not in [c["name"] for c in site.call("GET", "/v1/collections")["collections"]]
