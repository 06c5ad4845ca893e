"""Holds docs/reference/limits.md against the limits that a server with default settings reports."""

from __future__ import annotations

import re

from pages import text_of
from program import Server

UNITS = {"": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40}
ROW = re.compile(r"^\| `--([a-z-]+)` \| ([\d,]+) ?(\w*) \|", re.MULTILINE)
# The limits of the gateway are in one metric, those of the parts behind it in another.
SAMPLE = re.compile(r'^vecraft_(?:gateway_)?limit\{limit="([a-z-]+)",?\} (\S+)$', re.MULTILINE)


def test_every_limit_is_on_the_page_once_with_its_default(shared_server: Server) -> None:
    metrics = shared_server.http.get("/metrics").raise_for_status().text
    reported = [(flag, int(float(value))) for flag, value in SAMPLE.findall(metrics)]
    documented = [
        (flag, int(number.replace(",", "")) * UNITS[unit])
        for flag, number, unit in ROW.findall(text_of("reference/limits.md"))
    ]
    assert reported
    assert sorted(documented) == sorted(reported)
