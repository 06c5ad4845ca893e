"""Writes the figures of the reports in this folder into the manual and the README.

The pages mark each place with `<!-- figures: NAME -->` and `<!-- end -->`. A report is of the
commit in `NAME.commit`, or else of that in `commit`. A place whose report is missing says so.
"""

from __future__ import annotations

import argparse
import json
import re
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
HOME = HERE.parents[2]
PAGES = (HOME / "docs/reference/benchmarks.md", HOME / "README.md")
PLACE = re.compile(r"(<!-- figures: (\w+) -->\n).*?(<!-- end -->)", re.DOTALL)
PEER = "qdrant-edge-py"
README_ROUNDS_MIN = 3
FOLDER_TITLES = {
    "by words s": "the folder can be searched after, s",
    "all vectors s": "all passages are embedded after, s",
    "wrong first": "share of questions whose first passage lacks the answer",
    "P50 ms": "a question right after the sync, P50 ms",
    "later P50 ms": "a question of a later script, P50 ms",
    "later script s": "first answer of a later script, s",
    "cold script s": "first answer with no server running, s",
    "peak MiB": "peak memory of the first script and its server, MiB",
    "lingering MiB": "memory of the server that waits for the next script, MiB",
}

Row = dict[str, Any]
Line = Sequence[str | float]


def read(name: str) -> Row:
    report: Row = json.loads((HERE / f"{name}.json").read_text(encoding="utf-8"))
    if report.get("quick"):
        sys.exit(f"{name}.json is of a run with --quick, whose figures mean nothing")
    return report


def number(value: float) -> str:
    """A measured rate or time gets three significant digits, because runs differ by more."""
    return f"{value:,}" if isinstance(value, int) else f"{float(f'{value:.3g}'):,g}"


def table(header: Sequence[str], lines: Iterable[Line]) -> str:
    cells = [[cell if isinstance(cell, str) else number(cell) for cell in line] for line in lines]
    rule = "|---" + "|---:" * (len(header) - 1) + "|\n"
    first, *others = (f"| {' | '.join(line)} |\n" for line in [header, *cells])
    return first + rule + "".join(others)


def columns(rows: Iterable[Row], *names: str) -> str:
    return table(names, ([row.get(name, "") for name in names] for row in rows))


def where(rows: Iterable[Row], wanted: Row) -> list[Row]:
    return [row for row in rows if wanted.items() <= row.items()]


def by_package(rows: list[Row], titles: dict[str, str]) -> str:
    """Has a column for each database, because there are more figures than databases."""

    def cell(row: Row, name: str) -> str:
        if name not in row:
            return "failed"
        return f"{row[name]:.4f}" if name == "recall" else number(row[name])

    lines = ([title, *(cell(row, name) for row in rows)] for name, title in titles.items())
    return table(["", *(f"{row['package']} {row['version']}" for row in rows)], lines)


def commit_of(report: str) -> str:
    own = HERE / f"{report}.commit"
    return (own if own.exists() else HERE / "commit").read_text().strip()


def origin(report: str) -> str:
    known = read(report)["machine"]
    return (
        f"commit {commit_of(report)}, on {known['cores']} cores of an {known['cpu']} with "
        f"{known['memory_mib'] / 1024:.0f} GiB and Java {known['java']}"
    )


def machine() -> str:
    return f"Unless a section names its commit, it is of {origin('journal')}.\n"


def caption(report: str) -> str:
    return f"These figures are of {origin(report)}.\n\n"


def ours_and_peer() -> tuple[Row, Row]:
    rows = {row["package"]: row for row in read("notebook")["notebook"]}
    if min(rows["vecraft"]["rounds"], rows[PEER]["rounds"]) < README_ROUNDS_MIN:
        sys.exit(f"notebook.json needs {README_ROUNDS_MIN} rounds of vecraft and {PEER}")
    if not rows["vecraft"]["pause s"]:
        sys.exit("notebook.json is of a server that did not linger: stop the others that do")
    return rows["vecraft"], rows[PEER]


def summary() -> str:
    both = [row for row in read("folder")["folder"] if row["package"] in ("vecraft", PEER)]
    if len(both) < 2 or min(row["rounds"] for row in both) < README_ROUNDS_MIN:
        sys.exit(f"folder.json needs {README_ROUNDS_MIN} rounds of vecraft and {PEER}")
    size = "The folder has {files} articles with {passages:,} passages.\n\n"
    titles = {name: FOLDER_TITLES[name] for name in ("by words s", "wrong first", "cold script s")}
    return size.format(**read("folder")["size"]) + by_package(both, titles)


def headline() -> str:
    engines = ("vecraft", "qdrant-edge-py", "pgvector")
    rows = {row["request"]: row for row in read("live")["live"]}
    lines = (
        [name, *(f"{number(rows[name][e])} ({number(rows[name][e + ' recall'])})" for e in engines)]
        for name in ("no filter", "10% match", "1% match", "search and ten inserts", "newest ten")
    )
    kills = read("vanish")["kills"]
    pause = max(kill[f"{kind} longest_pause_ms"] for kill in kills for kind in ("writes", "reads"))
    failed = sum(kill["writes failed"] + kill["reads failed"] for kill in kills)
    restore = max(row["seconds"] for row in read("restores")["restores"])
    load = read("overload")["loads"][-1]
    completed = load["completed % of capacity"]
    events = [
        [
            "a journal leader or a storage node vanishes",
            f"calls pause for up to {number(pause / 1000)} s, and {failed} fail",
        ],
        ["a cluster with 100,000 vectors is restored", f"it answers after {number(restore)} s"],
        [
            f"a server gets {load['times']} times the load that it can carry",
            f"it completes {completed:.0f}% of its capacity, and refuses the rest",
        ],
    ]
    return table(["request", *engines], lines) + "\n" + table(["event", "result"], events)


def folder() -> str:
    titles = (
        {"rounds": "rounds"}
        | FOLDER_TITLES
        | {
            "P99 ms": "a question right after the sync, P99 ms",
        }
    )
    return caption("folder") + by_package(read("folder")["folder"], titles)


def whole(report: str, *names: str) -> str:
    """Tables of a report with all their columns."""
    tables = [columns(rows, *rows[0]) for rows in map(read(report).__getitem__, names)]
    return "\n".join([f"These figures are of commit {commit_of(report)}.\n", *tables])


def python_ratios() -> Iterator[Line]:
    ours, peer = ours_and_peer()
    for what, figure in (
        ("first answer of a script, lingering server", "next answer s"),
        ("first answer of a script, no server running", "first answer s"),
        ("one query from Python, warm server, P50", "P50 ms"),
    ):
        yield what, PEER, ours[figure] / peer[figure]
    yield (
        "first 100 queries of a script, lingering server",
        "later ones",
        ours["next first : later"],
    )
    (best,) = where(read("notebook")["notebook_ratios"], {"figure": "indexed s"})
    yield "import, until all is indexed", best["best peer"], best["vecraft : peer"]


def hybrid_ratios() -> Iterator[Line]:
    for kind in ("text", "hybrid"):
        (best,) = where(read("hybrid")["hybrid_ratios"], {"figure": f"{kind} P50 ms"})
        yield f"{kind} query from Python, P50", best["fastest peer"], best["vecraft : peer"]


def library_ratios() -> Iterator[Line]:
    report = read("libraries")
    for recall in (0.95, 0.99):
        ours, peer = (
            max(row[f"qps@{recall}"] for row in report["hnswlib"] if row["engine"].startswith(name))
            for name in ("vecraft", "SymphonyQG")
        )
        yield f"the index alone at recall {recall}, queries/s", "SymphonyQG", ours / peer
    wanted = {"codes": "default", "protocol": "REST", "connections": 4}
    for row in where(report["overhead"], wanted):
        what = f"the server's processor time a query at recall {row['recall']:.2f}"
        yield what, f"hnswlib alone at {row['hnswlib recall']}", row["ratio"]


def protocol_ratios() -> Iterator[Line]:
    micros = {row["case"]: row["cpu us"] for row in read("qdrant")["qdrant"]}
    yield "processor time of a gRPC search", "REST", micros["native gRPC"] / micros["native REST"]


def ratios() -> str:
    parts = {
        "notebook": python_ratios,
        "hybrid": hybrid_ratios,
        "libraries": library_ratios,
        "qdrant": protocol_ratios,
    }
    measured = [name for name in parts if (HERE / f"{name}.json").exists()]
    if not measured:
        raise FileNotFoundError
    lines = ([*line, commit_of(name)] for name in measured for line in parts[name]())
    return table(["Vecraft", "against", "ratio", "commit"], lines)


def notebook() -> str:
    titles = {
        "rounds": "rounds",
        "indexed s": "indexed after, s",
        "first P50 ms": "first 100 queries, P50 ms",
        "P50 ms": "queries 2,000 to 3,000, P50 ms",
        "P99 ms": "the same, P99 ms",
        "recall": "recall of all 3,000",
        "one call queries/s": "1,000 in one call, queries/s",
        "first answer s": "cold script: first answer, s",
        "reopened P50 ms": "its first 100 queries, P50 ms",
        "next answer s": "next script: first answer, s",
        "next P50 ms": "its first 100, P50 ms",
    }
    return caption("notebook") + by_package(read("notebook")["notebook"], titles)


def hybrid() -> str:
    names = ["rounds", "searchable s"]
    names += [f"{kind} P{rank} ms" for kind in ("text", "hybrid") for rank in (50, 99)]
    return caption("hybrid") + by_package(read("hybrid")["hybrid"], {name: name for name in names})


def libraries() -> str:
    names = ("engine", "build cpu s", "qps@0.95", "qps@0.99", "bytes/vector")
    return caption("libraries") + columns(read("libraries")["hnswlib"], *names)


def server() -> str:
    rows = where(read("libraries")["protocol"], {"codes": "default", "connections": 4})
    return caption("libraries") + columns(
        rows, "protocol", "recall", "qps", "P50 ms", "P99 ms", "cpu ms"
    )


def cases(name: str, *wanted: str) -> str:
    rows = [row for row in read(name)[name] if row["case"] in wanted or not wanted]
    return columns(rows, "case", "cpu us", "compared with", "added %", "standard error %")


def text() -> str:
    report = read("text")
    queries = where(report["text_queries"], {"k": 10})
    rows = [{"work": f"{r['words']}-word query, {r['documents']}"} | r for r in queries]
    rows += [{"work": f"write, {row['documents']}"} | row for row in report["text_writes"]]
    return columns(rows, "work", "vecraft ms", "vecraft : lucene")


def journal() -> str:
    rows = where(read("journal")["journal"], {"record bytes": 512})
    return columns(rows, "batch", "journal/s", "journal : plain")


def latencies(rows: list[Row], *first: str) -> str:
    """A latency is followed by the expected one, where the row has that."""

    def shown(row: Row) -> Row:
        expected = ((name, row[f"expected {name}"]) for name in row if f"expected {name}" in row)
        return row | {name: f"{number(row[name])} ({ms})" for name, ms in expected}

    levels = ("eventual", "bounded", "own writes", "strong")
    return columns(map(shown, rows), *first, "reads/s", "samples", *levels, "not carried")


def matrix() -> str:
    report = read("matrix")
    if report["divisor"] != 1 or not report["seconds"]:
        sys.exit("matrix.json must be of a run with --divisor 1 and --seconds")
    return f"One run with `--seconds {report['seconds']}` of {origin('matrix')}.\n\n" + latencies(
        report["matrix"], "dimension", "vectors", "shards", "lag"
    )


def overload() -> str:
    """Has a column for each load, because there are more figures than loads."""
    loads = read("overload")["loads"]
    lines = ([name, *(load[name] for load in loads)] for name in loads[0] if name != "times")
    header = ["times the capacity", *(str(load["times"]) for load in loads)]
    return f"These figures are of {origin('overload')}.\n\n{table(header, lines)}"


def vanish() -> str:
    titles = {
        "killed": "machine of",
        "writes longest_pause_ms": "writes paused ms",
        "reads longest_pause_ms": "reads paused ms",
        "writes failed": "failed writes",
        "reads failed": "failed reads",
        "follows_ms": "votes after ms",
        "ready_ms": "ready after ms",
    }
    lines = ([kill.get(name, "") for name in titles] for kill in read("vanish")["kills"])
    return f"These figures are of {origin('vanish')}.\n\n{table([*titles.values()], lines)}"


def cluster() -> str:
    report = read("cluster")
    figures = ("cpu ms", "per s", "alone P50 ms", "compiling cores")
    compared = ("search", "strong search", "write", "lone write", "idle", "memory")
    return caption("cluster") + "\n".join(
        [
            columns(report["requests"], "system", "request", *figures),
            columns(report["systems"], "system", "recall", "memory MiB", "idle cores"),
            columns(report["ratios"], "system", "to", *compared),
        ]
    )


FIGURES: dict[str, Callable[[], str]] = {
    **{
        f.__name__: f
        for f in (machine, summary, headline, ratios, notebook, hybrid, libraries, server)
    },
    "protocols": lambda: cases(
        "qdrant", "native REST", "Qdrant REST query", "native gRPC", "Qdrant gRPC Query"
    ),
    "access": lambda: cases("access"),
    "text": text,
    "folder": folder,
    "models": lambda: whole("models", "cosines", "reranker"),
    "precision": lambda: whole("precision", "precision"),
    "scifact": lambda: whole("scifact", "precision"),
    "multilingual": lambda: whole("multilingual", "precision"),
    "thresholds": lambda: whole("precision", "thresholds"),
    "readers": lambda: whole("readers", "readers"),
    "costs": lambda: whole("costs", "idle", "edits"),
    "relevance": lambda: columns(read("relevance")["relevance"], "engine", "search", "nDCG@10"),
    "journal": journal,
    "overload": overload,
    "restores": lambda: whole("restores", "restores"),
    "vanish": vanish,
    "cluster": cluster,
    "live": lambda: whole("live", "live", "goals"),
    "matrix": matrix,
    "shards": lambda: latencies(read("matrix")["shards"], "shards"),
}


def filled(place: re.Match[str]) -> str:
    try:
        return place[1] + FIGURES[place[2]]() + place[3]
    except FileNotFoundError:
        return f"{place[1]}Not measured at this commit.\n{place[3]}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fails if a page has other figures")
    check = parser.parse_args().check
    for page in PAGES:
        old = page.read_text(encoding="utf-8")
        new = PLACE.sub(filled, old)
        if not check:
            page.write_text(new, encoding="utf-8")
        elif new != old:
            sys.exit(f"{page.name} differs from the report: run {Path(__file__).relative_to(HOME)}")


if __name__ == "__main__":
    main()
