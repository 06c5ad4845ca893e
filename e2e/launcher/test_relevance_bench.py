"""That `bench relevance` computes nDCG@10 as defined; not how good or fast anything is."""

import json
import math
import subprocess
from pathlib import Path

import pytest

from program import LAUNCHER

DOCUMENTS = {"a": "Cats sleep all day", "b": "Interest rates have risen", "c": ""}
QUERIES = {"1": "interest rates", "2": "napping kitten", "unlabelled": "anything"}


def bench(folder: Path, labels: str, *options: str) -> subprocess.CompletedProcess[str]:
    for name, texts in (("corpus", DOCUMENTS), ("queries", QUERIES)):
        rows = (json.dumps({"_id": id, "text": text}) for id, text in texts.items())
        (folder / f"{name}.jsonl").write_text("\n".join(rows))
    (folder / "qrels").mkdir()
    (folder / "qrels/test.tsv").write_text("query-id\tcorpus-id\tscore\n" + labels)
    command = [str(LAUNCHER), "bench", "relevance", str(folder), f"--work={folder}/work", *options]
    return subprocess.run(command, text=True, capture_output=True)


@pytest.mark.last_tier
def test_each_mode_is_scored_against_the_labels(tmp_path: Path) -> None:
    done = bench(tmp_path, "1\tb\t1\n1\tc\t2\n2\ta\t1\n2\tb\t0\n", f"--json={tmp_path}/report.json")
    assert done.returncode == 0, done.stderr

    report = json.loads((tmp_path / "report.json").read_text())
    # No search finds the empty document, and words alone find nothing for the second query.
    first = 1 / (2 + 1 / math.log2(3))
    assert [row["nDCG@10"] for row in report["relevance"]] == pytest.approx(
        [first / 2, *3 * [(first + 1) / 2]], abs=1e-3
    )
    assert report["relevance"][-1]["engine"].startswith("lancedb")
    assert [row["texts"] for row in report["embedding"]] == [2, 2]


@pytest.mark.last_tier
def test_a_wrong_line_of_labels_is_named(tmp_path: Path) -> None:
    done = bench(tmp_path, "1\tb\tgood\n")
    assert done.returncode == 1
    assert "test.tsv, line 2: expected" in done.stderr
