"""Options that are defined once behave like keywords that are written out."""

from __future__ import annotations

import inspect
import pydoc
from typing import get_type_hints

import pytest
from mock_server import NOTHING_FOUND, Server, ok

from vecraft_client import AsyncVecraftClient, VecraftClient


def test_unknown_keywords_are_type_errors() -> None:
    server = Server(ok({}))
    with pytest.raises(TypeError, match=r"vector_search\(\) got an unexpected .* 'filter'"):
        server.client().vector_search([1.0], filter=None)
    with pytest.raises(TypeError, match="'shard'"):
        server.client().create_collection("a", shard=2)
    with pytest.raises(TypeError, match="'tenancy'"):
        server.client().alter_collection("a", tenancy=True)
    assert server.requests == []


def test_defaults_are_not_sent() -> None:
    server = Server(ok(NOTHING_FOUND))
    search = server.client().vector_search
    defaults = {name: p.default for name, p in inspect.signature(search).parameters.items()}
    search(**defaults | {"vector": [1.0], "score_threshold": 0})
    assert server.body() == {"vector": [1.0], "k": 10, "score_threshold": 0}


@pytest.mark.parametrize("client", [VecraftClient, AsyncVecraftClient])
def test_help_and_type_hints_list_the_options(client: type[VecraftClient]) -> None:
    assert "exact: bool = False" in pydoc.plain(pydoc.render_doc(client.vector_search))
    assert get_type_hints(client.create_collection)["shards"] == int | None
    assert inspect.iscoroutinefunction(client.vector_search) == (client is AsyncVecraftClient)
