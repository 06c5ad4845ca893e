"""Times text and hybrid queries of one embedded database."""

from __future__ import annotations

import itertools
import json
import random
import re
from pathlib import Path

import numpy as np

from databases import Database, Vectors, created, version
from harness import Figures, K, main, progress, timed, unit

# So many answers are compared with a scan of all documents.
SCANNED = 100
# Engines stem real words in different ways, but keep so many of their first letters.
STEM = 3
REAL = "real"


def use_sentences(directory: str, corpus: str, seed: str) -> Figures:
    """Replaces the generated texts. A query has three of the longer words of one sentence."""
    documents, queries = (Path(directory, f"{name}.txt") for name in ("documents", "queries"))
    count, asked = (len(file.read_text().splitlines()) for file in (documents, queries))
    with open(corpus, encoding="utf-8-sig") as lines:
        texts = (json.loads(line)["text"].lower() for line in lines if line.strip())
        split = (re.findall(r"[^\W_]+", one) for text in texts for one in text.split(". "))
        sentences = list(itertools.islice(filter(None, split), count))
    choice = random.Random(seed)
    longer = ([word for word in one if re.fullmatch("[a-z]{6,}", word)] for one in sentences)
    chosen = sorted({" ".join(choice.sample(one, 3)) for one in longer if len(one) >= 3})
    if len(sentences) < count or len(chosen) < asked:
        raise ValueError(
            f"{corpus} gives only {len(sentences):,} documents"
            f" and {len(chosen):,} of the {asked:,} queries"
        )
    documents.write_text("\n".join(map(" ".join, sentences)))
    queries.write_text("\n".join(choice.sample(chosen, asked)))
    Path(directory, REAL).touch()
    return {"words": sum(map(len, sentences))}


def load(directory: Path, name: str) -> tuple[list[str], Vectors]:
    vectors = unit(np.load(directory / f"{name}.npy"))
    return (directory / f"{name}.txt").read_text().splitlines(), vectors


def matches(words: str, text: str) -> bool:
    padded = f" {text} "
    return any(f" {word} " in padded for word in words.split())


class Searches:
    """Times the queries of each kind. Answers are checked afterwards, when no clock runs."""

    def __init__(self, directory: Path, counted: int) -> None:
        self.texts, self.base = load(directory, "documents")
        self.words, self.vectors = load(directory, "queries")
        self.counted = counted
        self.is_real = (directory / REAL).exists()

    def measure(self, database: Database, kind: str) -> Figures:
        hybrid = kind == "hybrid"
        answers, times = [], []
        for query in range(int(hybrid), len(self.words), 2):
            words, vector = self.words[query], self.vectors[query] if hybrid else None
            hits, seconds = timed(database.search_texts, words, vector)
            times.append(seconds * 1_000)
            if any(text != self.texts[row] for row, text in hits):
                raise ValueError(f"a hit for '{words}' does not have the text that was written")
            answers.append((query, [row for row, _ in hits]))
        p50, p99 = np.percentile(times[-self.counted :], [50, 99])
        last = answers[-self.counted :]
        if not hybrid:
            last = [(q, database.without_corrections(self.words[q], rows)) for q, rows in last]
        by_words = self.check_sentences if self.is_real else self.check_text
        check = self.check_hybrid if hybrid else by_words
        return {f"{kind} P50 ms": p50, f"{kind} P99 ms": p99} | check(last)

    def check_text(self, answers: list[tuple[int, list[int]]]) -> Figures:
        for number, (query, rows) in enumerate(answers):
            words = self.words[query]
            if not all(matches(words, self.texts[row]) for row in rows):
                raise ValueError(f"a hit for '{words}' has none of these words")
            if number < SCANNED and len(set(rows)) != K:
                matching = (text for text in self.texts if matches(words, text))
                if len(set(rows)) != (expected := len(list(itertools.islice(matching, K)))):
                    raise ValueError(f"'{words}' has {len(set(rows))} hits, not {expected}")
        return {"text hits": np.mean([len(rows) for _, rows in answers])}

    def check_sentences(self, answers: list[tuple[int, list[int]]]) -> Figures:
        for query, rows in answers:
            stems = [word[:STEM] for word in self.words[query].split()]
            if not rows or not any(stem in self.texts[rows[0]] for stem in stems):
                raise ValueError(f"'{self.words[query]}' has no first hit with one of these words")
        return {"text hits": np.mean([len(rows) for _, rows in answers])}

    def check_hybrid(self, answers: list[tuple[int, list[int]]]) -> Figures:
        """Shows that both sources have a part in the answers, whatever the fusion is."""
        if any(len(set(rows)) != K for _, rows in answers):
            raise ValueError(f"an answer does not have {K} different hits")
        by_words = np.mean(
            [matches(self.words[query], self.texts[row]) for query, rows in answers for row in rows]
        )
        nearest = np.mean(
            [np.argmax(self.base @ self.vectors[q]) in rows for q, rows in answers[:SCANNED]]
        )
        if not by_words or not nearest:
            raise ValueError("the hits do not come from both the words and the vector")
        return {"hybrid hits with a word": by_words, "has nearest vector": nearest}


def run(directory: str, counted: str, name: str, folder: str) -> Figures:
    """Each kind of query gets half of the directory's queries, of which the last ones count."""
    searches = Searches(Path(directory), int(counted))
    database, seconds = created(name, folder, searches.base, searches.texts)
    # An index that is only completed or loaded by its first query counts as well.
    seconds += timed(database.search_texts, searches.texts[-1].split()[0], None)[1]
    figures: Figures = {"version": version(name), "searchable s": seconds}
    failures = {}
    for kind in ("text", "hybrid"):
        progress(f"Timing {kind} queries of {name}")
        try:
            figures |= searches.measure(database, kind)
        except Exception as error:
            if name == "vecraft":
                raise
            failures[kind] = f"{type(error).__name__}: {error}"
    database.close()
    return {"figures": figures, "failures": failures}


if __name__ == "__main__":
    main(use_sentences, run)
