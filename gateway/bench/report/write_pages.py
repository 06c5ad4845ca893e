"""Writes the figures of the reports in this folder into the manual and the README.

The pages mark each place with `<!-- figures: NAME -->` and `<!-- end -->`. A report is of the
commit in `NAME.commit`.
"""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Callable
from pathlib import Path

import millions
from tables import HERE, Line, Row, columns, number, read, table, where

HOME = HERE.parents[2]
PAGES = ("docs/reference/benchmarks.md", "docs/operations/sizing.md", "README.md")
PLACE = re.compile(r"(<!-- figures: (\w+) -->\n).*?(<!-- end -->)", re.DOTALL)
PEER = "qdrant-edge-py"
LIVE_ENGINES = ("vecraft", PEER, "pgvector")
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
}
#: What makes each report. The scripts are in gateway/bench/scripts.
COMMANDS = {
    "million": "vecraft bench million --embeddings FILE"
    " --peers hnswlib,qdrant-edge-py,lancedb,LAUNCHER_OF_0.6.0",
    **{
        run.report: f"vecraft bench million {run.options}"
        for run in (*millions.RUNS, millions.SEARCHED)
    },
    "slow_reads": "overload.py --rounds 0",
    "live": "vecraft bench live --postgres URL --embeddings FILE",
    "vanish": "failover --vanish --pause-ms 200 --rounds 5",
    "restores": "restore_history.py",
    "checkpoints": "restore_time.py",
    "overload": "overload.py",
    "erasure": "erasure_cost.py LAUNCHER_OF_0.5.0",
    "scaling": "scaling --calls 300",
    "folder": "vecraft bench folder COVID_QA --rounds 3"
    " --once qdrant-edge-py:int8,fastembed,lancedb,chromadb",
}


def by_package(rows: list[Row], titles: dict[str, str]) -> str:
    """Has a column for each database, because there are more figures than databases."""
    lines = ([title, *(row.get(name, "failed") for row in rows)] for name, title in titles.items())
    return table(["", *(f"{row['package']} {row['version']}" for row in rows)], lines)


def reports() -> str:
    if unknown := {file.stem for file in HERE.glob("*.json")} - COMMANDS.keys():
        sys.exit(f"no command is named for {sorted(unknown)}")
    lines = (
        [name, (HERE / f"{name}.commit").read_text().strip(), f"`{command}`"]
        for name, command in COMMANDS.items()
    )
    return table(["report", "commit", "command"], lines, "---")


def summary() -> str:
    both = [row for row in read("folder")["folder"] if row["package"] in ("vecraft", PEER)]
    if len(both) < 2 or min(row["rounds"] for row in both) < README_ROUNDS_MIN:
        sys.exit(f"folder.json needs {README_ROUNDS_MIN} rounds of vecraft and {PEER}")
    size = "The folder has {files} articles with {passages:,} passages.\n\n"
    titles = {name: FOLDER_TITLES[name] for name in ("by words s", "wrong first", "cold script s")}
    return size.format(**read("folder")["size"]) + by_package(both, titles)


def with_recall(row: Row) -> Line:
    def cell(engine: str) -> str:
        recall = row[f"{engine} recall"]
        return number(row[engine]) + ("" if recall in ("", 1) else f" ({number(recall)})")

    return [row["request"], *map(cell, LIVE_ENGINES)]


def live() -> str:
    lines = ([*with_recall(row), row["to the better peer"]] for row in read("live")["live"])
    return table(["request", *LIVE_ENGINES, "ratio"], lines)


def goals() -> str:
    """A goal is not measured, so it is not rounded."""
    lines = (
        [row["comparison"], row["result"], "" if row["goal"] == "" else f"{row['goal']:,g}"]
        for row in read("live")["goals"]
    )
    return table(["comparison", "result", "goal"], lines)


def system(row: Row) -> str:
    return f"{row['system']} {row['version']}".strip().replace("LAUNCHER_OF_", "vecraft ")


def headline() -> str:
    systems = [row for row in read("million")["systems"] if "LAUNCHER" not in row["system"]]
    lines = ([system(row), row["load us"], row["tuned ms"]] for row in systems)
    kills = read("vanish")["kills"]
    pause = max(kill[f"{kind} longest_pause_ms"] for kill in kills for kind in ("writes", "reads"))
    failed = sum(kill["writes failed"] + kill["reads failed"] for kill in kills)
    restore = number(millions.CLUSTER.figure("restore", "s"))
    load = read("overload")["loads"][-1]
    completed = load["completed % of capacity"]
    events = [
        millions.headline(),
        [
            "a journal leader or a storage node vanishes",
            f"calls pause for up to {number(pause / 1000)} s, and {failed} fail",
        ],
        ["a cluster with five million vectors is restored", f"it is ready after {restore} s"],
        [
            f"a server gets {load['times']} times the load that it can carry",
            f"it completes {completed:.0f}% of its capacity, and refuses the rest",
        ],
    ]
    header = ["system", "load of a vector, µs", "search, ms"]
    return table(header, lines) + "\n" + table(["event", "result"], events)


def million() -> str:
    systems = read("million")["systems"]

    def line(row: Row) -> Line:
        default = f"{number(row['default ms'])} ({number(row['default recall'])})"
        load, tuned = (systems[0][figure] / row[figure] for figure in ("load us", "tuned ms"))
        return [system(row), row["load us"], load, default, row["tuned ms"], tuned]

    header = ["system", "load, µs", "ratio", "default search, ms", "tuned search, ms", "ratio"]
    return table(header, map(line, systems))


def erasure() -> str:
    steps = [row for row in read("erasure")["steps"] if row["step"] not in ("before", "done")]
    ours, other = (where(steps, {"build": build}) for build in ("this", "other"))
    lines: list[Line] = [
        ["seconds", *(row["seconds"] for row in ours)],
        ["seconds of 0.5.0", *(row["seconds"] for row in other)],
        ["slowest search, ms", *(row["max_ms"] for row in ours)],
    ]
    return table(["", *(f"`{row['step']}`" for row in ours)], lines)


def scaling() -> str:
    lines = (
        [row["name"], row["value"], row["goal"] + ("" if row["met"] else ", **missed**")]
        for row in read("scaling")["goals"]
    )
    return table(["figure", "measured", "goal"], lines)


def overload() -> str:
    """Has a column for each load, because there are more figures than loads."""
    loads = read("overload")["loads"]
    names = ["completed % of capacity", "refused %", "timed out %", "other errors"]
    names += ["answer median ms", "small search slowest ms", "small write slowest ms"]
    lines = ([name, *(load[name] for load in loads)] for name in names)
    return table(["times the capacity", *(str(load["times"]) for load in loads)], lines)


def slow_reads() -> str:
    (row,) = read("slow_reads")["slow reads"]
    names = ["probe", "get", "small write", "metrics", "small search"]
    slowest = ["slowest ms", *(row[f"{name} slowest ms"] for name in names)]
    return table(["", *names], [slowest, ["failed", *(row[f"{name} failed"] for name in names)]])


def vanish() -> str:
    def line(title: str, role: str) -> Line:
        kills = [kill for kill in read("vanish")["kills"] if kill["killed"].startswith(role)]
        times = ("writes longest_pause_ms", "reads longest_pause_ms", "ready_ms")
        failed = sum(kill["writes failed"] + kill["reads failed"] for kill in kills)
        return [title, len(kills), failed, *(max(kill[name] for kill in kills) for name in times)]

    header = ["machine of", "rounds", "failed calls"]
    header += ["writes paused ms", "reads paused ms", "ready after ms"]
    return table(header, [line("journal leader", "journal"), line("storage node", "storage")])


FIGURES: dict[str, Callable[[], str]] = {
    **{f.__name__: f for f in (summary, headline, live, vanish, overload, erasure, scaling)},
    **{f.__name__: f for f in (goals, reports, slow_reads)},
    **millions.FIGURES,
    "million": million,
    "restores": lambda: columns(
        read("restores")["restores"], "times the history", "archive MiB", "seconds"
    ),
    "checkpoints": lambda: columns(read("checkpoints")["restores"], "step", "seconds"),
    "folder": lambda: by_package(read("folder")["folder"], {"rounds": "rounds"} | FOLDER_TITLES),
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fails if a page has other figures")
    check = parser.parse_args().check
    for page in map(HOME.joinpath, PAGES):
        old = page.read_text(encoding="utf-8")
        new = PLACE.sub(lambda place: place[1] + FIGURES[place[2]]() + place[3], old)
        if not check:
            page.write_text(new, encoding="utf-8")
        elif new != old:
            sys.exit(f"{page.name} differs from the report: run {Path(__file__).relative_to(HOME)}")


if __name__ == "__main__":
    main()
