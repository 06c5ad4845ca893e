"""Compares a model in 8 bits and in floats on labelled sets in the form of BEIR.

It also counts the questions that a cut-off lets through: a set's own, and those of the set
before it, which should be about another subject.
"""

from __future__ import annotations

import argparse
import json
import tempfile
from collections import defaultdict
from collections.abc import Iterable
from math import log2
from pathlib import Path
from statistics import mean
from typing import Any

import vecraft

import reporting

IN_FLOATS = {
    "english": "Xenova/all-MiniLM-L6-v2",
    "multilingual": "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2",
}
THRESHOLDS = (0.2, 0.3, 0.4)
THRESHOLD_QUESTIONS = 200


def texts(file: Path) -> dict[str, str]:
    rows = map(json.loads, file.read_bytes().splitlines())
    return {row["_id"]: f"{row.get('title', '')} {row['text']}".strip() for row in rows}


def questions(folder: Path) -> list[tuple[str, dict[str, int]]]:
    grades: dict[str, dict[str, int]] = defaultdict(dict)
    for line in (folder / "qrels.tsv").read_text().splitlines()[1:]:
        query, document, grade = line.split()
        if int(grade) > 0:
            grades[query][document] = int(grade)
    return [(text, grades[q]) for q, text in texts(folder / "queries.jsonl").items() if q in grades]


def gain(grades: Iterable[int]) -> float:
    return sum(grade / log2(rank) for rank, grade in enumerate(grades, 2))


def ndcg(docs: vecraft.Collection, folder: Path, mode: Any) -> float:
    return mean(
        gain(grades.get(hit.id, 0) for hit in docs.search(text, mode=mode, include=[], passages=0))
        / gain(sorted(grades.values(), reverse=True)[:10])
        for text, grades in questions(folder)
    )


def answered(docs: vecraft.Collection, folder: Path) -> dict[str, Any]:
    asked = questions(folder)[:THRESHOLD_QUESTIONS]
    shares = {}
    for least in THRESHOLDS:
        found = (docs.search_passages(text, 1, passage_cutoff=least) for text, _ in asked)
        shares[str(least)] = round(100 * mean(map(bool, found)))
    return {"questions": folder.name, **shares}


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("sets", type=Path, nargs="+")
    options.add_argument("--model", choices=IN_FLOATS, default="english")
    given = options.parse_args()
    sets = given.sets
    reporting.begin({"sets": [folder.name for folder in sets], "model": given.model})
    with tempfile.TemporaryDirectory() as work, vecraft.connect(Path(work, "data")) as db:
        for folder, other in zip(sets, [sets[-1], *sets], strict=False):
            row = {"set": folder.name}
            records = [{"id": i, "text": t} for i, t in texts(folder / "corpus.jsonl").items() if t]
            for precision, model in {"float": IN_FLOATS[given.model], "int8": given.model}.items():
                docs = db.create_collection(f"{folder.name}-{precision}", embedding=model)
                docs.upload(records)
                for mode in ("vector", "hybrid"):
                    row[f"{mode}, {precision}"] = ndcg(docs, folder, mode)
            reporting.add("precision", row | {"text": ndcg(docs, folder, "text")})
            for asked in (folder, other):
                reporting.add("thresholds", {"documents": folder.name} | answered(docs, asked))
    reporting.finish()


if __name__ == "__main__":
    main()
