"""Runs the tasks of access.md as they are written, on a server that requires keys."""

from __future__ import annotations

import re

from machine import needs
from pages import Reader
from program import Program
from test_documented_concepts import follow


def test_the_tasks_of_access(program: Program) -> None:
    needs("curl 7.82 or newer", "curl", "--json", "{}", "--version")
    server = program.serve("--data", "data", "--require-keys")
    reader = Reader(program)
    reader.placeholders["localhost:8750"] = server.endpoint.removeprefix("http://")
    reader.variables["VECRAFT_ENDPOINT"] = server.endpoint
    reader.variables["VECRAFT_API_KEY"] = (program.directory / "data/admin.key").read_text().strip()

    # That task needs an identity provider, and has a separate test.
    printed = follow("operations/access.md", reader, without="Single sign-on")

    team = printed["A team with roles"]
    assert re.search(r"^on +log-web\nallows +records.write$", team, re.MULTILINE)
    assert "Allowed by the grant write:log-*." in team
    assert "records.write on collection log-web\nben may not write" in team

    found = printed["Documents by group"].rpartition("SCORE")[2]
    assert re.findall(r"handbook|salaries|unlabelled", found) == ["handbook"]

    customers = printed["A customer per tenant"]
    assert "globex" not in customers.partition("refused")[0]
    assert re.search(r"^refused\n.*^acme +1\nglobex +1", customers, re.MULTILINE | re.DOTALL)
    assert "Deleted 1 record of tenant globex" in customers

    audited = printed["An auditor's question"]
    assert re.search(r"search of policies by admin: 1 results as of \d+", audited)
    assert re.search(r"^limits +\d{15,}", audited, re.MULTILINE)
    assert re.search(r"read +admin +search +policies +case-4711", audited)
    assert "Verified:" in audited
