"""Reads the reports of this folder, and formats their figures as tables."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent

Row = dict[str, Any]
Line = Sequence[str | float]


def read(name: str) -> Row:
    report: Row = json.loads((HERE / f"{name}.json").read_text(encoding="utf-8"))
    if report.get("quick"):
        sys.exit(f"{name}.json is of a run with --quick, whose figures mean nothing")
    if "the run has not ended" in report.get("problems", []):
        sys.exit(f"{name}.json is of a run that has not ended")
    return report


def number(value: float) -> str:
    """A measured rate or time gets three significant digits, because runs differ by more."""
    return f"{value:,}" if isinstance(value, int) else f"{float(f'{value:.3g}'):,g}"


def table(header: Sequence[str], lines: Iterable[Line], alignment: str = "---:") -> str:
    cells = [[cell if isinstance(cell, str) else number(cell) for cell in line] for line in lines]
    rule = "|---" + f"|{alignment}" * (len(header) - 1) + "|\n"
    first, *others = (f"| {' | '.join(line)} |\n" for line in [header, *cells])
    return first + rule + "".join(others)


def columns(rows: Iterable[Row], *names: str) -> str:
    return table(names, ([row.get(name, "") for name in names] for row in rows))


def where(rows: Iterable[Row], wanted: Row) -> list[Row]:
    return [row for row in rows if wanted.items() <= row.items()]
