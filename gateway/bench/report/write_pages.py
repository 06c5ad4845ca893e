"""Writes the figures of the reports in this folder into docs/benchmarks.md and the README.

The pages mark each place with `<!-- figures: NAME -->` and `<!-- end -->`. report.json and
notebook.json are needed. The places of the other reports stay as they are while these are
missing.
"""

from __future__ import annotations

import argparse
import json
import re
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
HOME = HERE.parents[2]
PAGES = (HOME / "docs/benchmarks.md", HOME / "README.md")
PLACE = re.compile(r"(<!-- figures: (\w+) -->\n).*?(<!-- end -->)", re.DOTALL)

# Who made and labelled a set, by the name of its folder.
LABELLED_BY = {
    "cranfield": "Cranfield: C. Cleverdon and colleagues",
    "cisi": "CISI: the SMART collection",
    "scifact": "SciFact: Allen Institute for AI",
}
NOT_MEASURED = "not measured"

Row = dict[str, Any]
Report = dict[str, Any]


def number(value: float) -> str:
    """A measured rate or time gets three significant digits, because runs differ by more."""
    return f"{value:,}" if isinstance(value, int) else f"{float(f'{value:.3g}'):,g}"


def table(header: Sequence[str], rows: Iterable[Sequence[str | float]]) -> str:
    listed = list(rows)
    rule = ["---" if isinstance(cell, str) else "---:" for cell in listed[0]]
    cells = [[cell if isinstance(cell, str) else number(cell) for cell in row] for row in listed]
    return "".join(f"| {' | '.join(line)} |\n" for line in [header, rule, *cells])


def columns(rows: Iterable[Row], names: dict[str, str]) -> str:
    """`names` maps columns of the report to their headings."""
    return table(list(names.values()), ([row[name] for name in names] for row in rows))


def where(rows: Iterable[Row], **wanted: object) -> list[Row]:
    return [row for row in rows if all(row[name] == value for name, value in wanted.items())]


def machine(report: Report) -> str:
    known = report["machine"]
    return (
        f"Machine: {known['cpu']}, {known['cores']} cores, {known['memory_mib'] / 1024:.0f} GiB, "
        f"Java {known['java']}. Load average at the start: {known['load_average']}.\n"
    )


def summary(report: Report) -> str:
    ratios = {row["figure"]: row for row in report["notebook_ratios"]}
    data = report["notebook_set"]

    def line(figure: str, what: str, unit: str) -> list[str | float]:
        row = ratios[figure]
        recall = row["peer's recall"]
        return [
            what,
            f"{number(row['vecraft'])} {unit} (recall {row['recall']:.3f})",
            f"{number(row['peer'])} {unit} (recall {recall:.3f}), {row['best peer']}",
        ]

    subject = f"{data['vectors']:,} sentence embeddings of {data['dimension']} dimensions"
    return table(
        [f"from Python, default settings, {subject}", "Vecraft", "the best of four embedded peers"],
        [
            line("P50 ms", "one query, P50", "ms"),
            line("one call queries/s", f"{data['queries']:,} queries in one call", "queries/s"),
            line("indexed s", "import, until all is indexed", "s"),
            line("first answer s", "first answer in a new process", "s"),
        ],
    )


def notebook(report: Report) -> str:
    """Has a column for each database, because there are more figures than databases."""
    rows = report["notebook"]
    names = {
        "indexed s": "indexed after, s",
        "first P50 ms": "first 100 queries, P50 ms",
        "P50 ms": "queries 2,000 to 3,000, P50 ms",
        "P99 ms": "the same, P99 ms",
        "recall": "recall of these 3,000",
        "one call queries/s": "1,000 in one call, queries/s",
        "one call recall": "their recall",
        "first answer s": "new process: first answer, s",
        "reopened P50 ms": "its first 100 queries, P50 ms",
        "reopened recall": "their recall",
    }

    def cells(name: str) -> list[str | float]:
        return [f"{row[name]:.4f}" if name.endswith("recall") else row[name] for row in rows]

    header = ["", *(f"{row['package']} {row['version']}" for row in rows)]
    return table(header, ([title, *cells(name)] for name, title in names.items()))


def libraries(report: Report) -> str:
    rows = report["hnswlib"]
    sets = list(dict.fromkeys(row["set"] for row in rows))
    rates = {(row["engine"], row["set"]): row["x@0.99"] for row in rows}

    def rate(engine: str, name: str) -> str:
        factor = rates.get((engine, name))
        return f"{factor:.1f}" if factor else "not reached"

    engines = dict.fromkeys(row["engine"] for row in rows)
    header = ["engine", *(name.removesuffix("-cosine") for name in sets)]
    return table(header, ([e, *(rate(e, name) for name in sets)] for e in engines))


def largest_set(report: Report) -> str:
    name = max(report["hnswlib"], key=lambda row: row["vectors"])["set"]
    names = {
        "engine": "engine",
        "build cpu s": "build, s",
        "qps@0.95": "queries/s at 0.95",
        "qps@0.99": "at 0.99",
        "bytes/vector": "bytes a vector",
    }
    rows = where(report["hnswlib"], set=name)
    return columns(({k: v or "not reached" for k, v in row.items()} for row in rows), names)


def server(report: Report) -> str:
    names = ("codes", "protocol", "recall", "qps", "P50 ms", "P99 ms", "cpu ms")
    headings = {"qps": "queries/s", "cpu ms": "CPU ms a query"}
    rows = where(report["protocol"], connections=4)
    return columns(rows, {name: headings.get(name, name) for name in names})


def filters(report: Report) -> str:
    def times(share: float) -> list[str | float]:
        rows = where(report["filters"], **{"accepted %": share})
        cells = [f"{number(row['planned ms'])} ({number(row['scan ms'])})" for row in rows]
        return [f"{share:g}%", *cells, min(row["recall"] for row in rows)]

    kinds = dict.fromkeys(row["filter"] for row in report["filters"])
    shares = dict.fromkeys(row["accepted %"] for row in report["filters"])
    return table(["accepted", *kinds, "lowest recall"], map(times, shares))


def consistency(report: Report) -> str:
    def times(lag: int) -> list[str | float]:
        rows = where(report["consistency"], **{"lag ms": lag})
        return [lag, rows[0]["samples"], *(row["P50 ms"] for row in rows)]

    levels = dict.fromkeys(row["level"] for row in report["consistency"])
    lags = dict.fromkeys(row["lag ms"] for row in report["consistency"])
    return table(["lag, ms", "samples", *levels], map(times, lags))


def hybrid(report: Report) -> str:
    rows, plan = report["hybrid"], report["plan"]
    names = {
        "searchable s": "searchable after, s",
        "text P50 ms": "text, P50 ms",
        "text P99 ms": "text, P99 ms",
        "hybrid P50 ms": "hybrid, P50 ms",
        "hybrid P99 ms": "hybrid, P99 ms",
        "hybrid hits with a word": "hybrid: share of hits with a word",
        "has nearest vector": "hybrid: share of answers with the nearest vector",
    }
    header = ["", *(f"{row['package']} {row['version']}" for row in rows)]
    lines = ([title, *(row.get(name, "failed") for row in rows)] for name, title in names.items())
    left_out = "".join(
        f"\nNot compared: {row['package']}, {row['queries']} queries.\n"
        for row in report["not_compared"]
    )
    return (
        f"{plan['documents']:,} generated documents with vectors of {plan['dimension']:,} "
        f"dimensions; {plan['queries']:,} timed queries of each kind.\n{machine(report)}\n"
        f"{table(header, lines)}{left_out}"
    )


def text(reports: list[Report]) -> str:
    """The runs stand side by side, the smallest first."""
    runs = sorted(reports, key=lambda report: report["documents"])

    def beside(name: str, keys: list[str], values: list[str]) -> str:
        header = [*keys, *(f"{run['documents']:,}: {value}" for run in runs for value in values)]
        lines = (
            [*(rows[0][key] for key in keys), *(row[value] for row in rows for value in values)]
            for rows in zip(*(run[name] for run in runs), strict=True)
        )
        return table(header, lines)

    times = ["vecraft ms", "vecraft : lucene"]
    sizes = ["vecraft MB", "formula MB", "lucene MB"]
    return (
        f"A query:\n\n{beside('text_queries', ['documents', 'words', 'k'], times)}"
        f"\nA write:\n\n{beside('text_writes', ['documents'], times)}"
        f"\nMemory:\n\n{beside('text_memory', ['documents'], sizes)}"
    )


def cases(name: str, report: Report) -> str:
    return part(name, "case", "cpu us", "compared with", "added %", "standard error %")(report)


def set_name(report: Report) -> str:
    name = report["set"]["name"]
    if name not in LABELLED_BY:
        sys.exit(f"add who labelled the set {name} to LABELLED_BY in {Path(__file__).name}")
    return LABELLED_BY[name]


def relevance(reports: list[Report]) -> str:
    def scores(report: Report) -> dict[str, float]:
        return {
            row["search"] if row["engine"] == "vecraft" else f"{row['engine']}, {row['search']}": (
                row["nDCG@10"]
            )
            for row in report["relevance"]
        }

    names = list(dict.fromkeys(name for report in reports for name in scores(report)))

    def line(report: Report) -> list[str | float]:
        found = scores(report)
        cells = (f"{found[name]:.3f}" if name in found else NOT_MEASURED for name in names)
        return [set_name(report), f"`{report['model']}`", *cells]

    ranking = table(["set, and who labelled it", "model", *names], map(line, reports))
    speeds = [
        {"set": report["set"]["name"]} | row
        for report in reports
        for row in report.get("embedding", [])
    ]
    if not speeds:
        return ranking
    return (
        f"{ranking}\nTexts a second: written through the server, and only embedded by "
        f"ONNX Runtime in Python.\n{machine(reports[0])}\n"
        f"{columns(speeds, {name: name for name in speeds[0]})}"
    )


def part(name: str, *names: str) -> Callable[[Report], str]:
    return lambda report: columns(report[name], {column: column for column in names})


FIGURES: dict[str, Callable[[Report], str]] = {
    "machine": machine,
    "summary": summary,
    "notebook": notebook,
    "libraries": libraries,
    "largest_set": largest_set,
    "server": server,
    "mixed": part("mixed", "codes", "inserts/s", "P50 ms", "P99 ms"),
    "filters": filters,
    "journal": part("journal", "record bytes", "batch", "journal/s", "journal : plain"),
    "ratis": part(
        "ratis", "record bytes", "batch", "batches in flight", "journal/s", "journal : ratis"
    ),
    "clock": part("clock", "clock", "P50 ms", "P95 ms"),
    "consistency": consistency,
}


# Places with their own reports: the pattern of those files, and what is made of them.
SEPARATE: dict[str, tuple[str, Callable[[list[Report]], str]]] = {
    "hybrid": ("hybrid.json", lambda reports: hybrid(reports[0])),
    "text": ("text-*.json", text),
    "relevance": ("relevance-*.json", relevance),
    "access": ("access.json", lambda reports: cases("access", reports[0])),
    "qdrant": ("qdrant.json", lambda reports: cases("qdrant", reports[0])),
}


def filled(place: re.Match[str], report: Report) -> str:
    if place[2] not in SEPARATE:
        return place[1] + FIGURES[place[2]](report) + place[3]
    pattern, render = SEPARATE[place[2]]
    reports = [read(file.name) for file in sorted(HERE.glob(pattern))]
    if not reports:
        print(f"there is no {pattern}, so the place '{place[2]}' stays as it is", file=sys.stderr)
        return place[0]
    return place[1] + render(reports) + place[3]


def read(name: str) -> Report:
    report: Report = json.loads((HERE / name).read_text(encoding="utf-8"))
    if report.get("quick"):
        sys.exit(f"{name} is of a run with --quick, whose figures mean nothing")
    return report


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fails if a page has other figures")
    check = parser.parse_args().check
    report = read("notebook.json") | read("report.json")
    for page in PAGES:
        old = page.read_text(encoding="utf-8")
        new = PLACE.sub(lambda place: filled(place, report), old)
        if not check:
            page.write_text(new, encoding="utf-8")
        elif new != old:
            sys.exit(f"{page.name} differs from the report: run {Path(__file__).relative_to(HOME)}")


if __name__ == "__main__":
    main()
