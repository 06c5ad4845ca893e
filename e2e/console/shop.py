"""Collections for the tests of the views. Each call makes a new one, so tests share a server."""

from __future__ import annotations

import itertools
from collections.abc import Mapping
from typing import Any
from urllib.parse import parse_qsl

from playwright.sync_api import Locator, Page

from tab import Site

PRODUCTS = {
    "trail": ("Trail shoes", "Red running shoes for muddy trails", "shoes", 90),
    "road": ("Road shoes", "Light shoes for long runs on the road", "shoes", 120),
    "boots": ("Leather boots", "Waterproof boots, warmer than shoes", "shoes", 150),
    "coat": ("Red coat", "A red coat that keeps the rain out", "men's coats", 80),
    "parka": ("Parka", "A long coat for cold winter days", "men's coats", 200),
    "beanie": ("Beanie", "A warm wool hat for the winter", "hats", 20),
}
_numbers = itertools.count()


class Collection:
    """A collection as a program sees it."""

    def __init__(self, site: Site, **definition: object) -> None:
        self.site = site
        self.name = f"views-{next(_numbers)}"
        self.path = f"/v1/collections/{self.name}"
        site.call("PUT", self.path, definition)

    def post(self, below: str, body: Mapping[str, object], **options: Any) -> Any:
        return self.site.call("POST", f"{self.path}/{below}", body, **options)

    def write(self, *records: Mapping[str, object], **options: Any) -> str:
        """Returns the timestamp of the write."""
        return str(self.post("vectors", {"vectors": records, "ack": "applied"}, **options)["hlc"])

    def patch(self, record: str, metadata: Mapping[str, object], **options: Any) -> None:
        self.post(
            "vectors/patch", {"id": record, "metadata": metadata, "ack": "applied"}, **options
        )

    def delete(self, record: str) -> None:
        self.post("vectors/delete", {"id": record, "ack": "applied"})

    def get(self, record: str) -> Any:
        """The record with its vectors, or None."""
        return next(iter(self.post("vectors/get", {"ids": [record]})["vectors"]), None)

    def now(self) -> str:
        return str(self.post("vectors/count", {})["consistency_info"]["as_of"])

    def ids(self, query: Mapping[str, object], **options: Any) -> list[str]:
        return [hit["id"] for hit in self.post("query", query, **options)["results"]]


def shop(site: Site) -> Collection:
    """The products, searchable by words and by a vector that needs no model."""
    made = Collection(
        site,
        embedding={"provider": "hashing"},
        text_fields={"title": {"weight": 2}, "text": {}},
        schema={"tag": "keyword", "price": "integer"},
    )
    made.write(
        *(
            {"id": name, "text": text, "metadata": {"title": title, "tag": tag, "price": price}}
            for name, (title, text, tag, price) in PRODUCTS.items()
        )
    )
    return made


def hybrid(words: str) -> dict[str, object]:
    return {"fuse": [{"text": words}, {"nearest": {"text": words}}]}


def titles(ids: list[str]) -> list[str]:
    return [PRODUCTS[each][0] for each in ids]


def hits(page: Page, name: str = "Hits") -> Locator:
    return page.get_by_role("list", name=name, exact=True).get_by_role("article")


def items(page: Page, name: str) -> Locator:
    return page.get_by_role("list", name=name, exact=True).get_by_role("listitem")


def address(page: Page) -> dict[str, str]:
    """The parameters of the view."""
    return dict(parse_qsl(page.evaluate("location.hash").partition("?")[2]))
