"""That `bench hybrid` gets real hits from every database; not how fast any of them is."""

import json
import subprocess
from pathlib import Path

import pytest

from program import HOME, LAUNCHER

PEERS = ["lancedb", "zvec", "qdrant-edge-py", "qdrant-edge-py:sparse"]


@pytest.mark.last_tier
def test_every_database_answers_and_the_fastest_peer_is_compared(tmp_path: Path) -> None:
    size = ["--documents=500", "--dimension=16", "--queries=20"]
    files = [f"--work={tmp_path}/work", f"--json={tmp_path}/report.json"]
    subprocess.run([LAUNCHER, "bench", "hybrid", *size, *files], check=True)

    report = json.loads((tmp_path / "report.json").read_text())
    assert report["not_compared"] == []
    rows = {row["package"]: row for row in report["hybrid"]}
    assert list(rows) == ["vecraft", *PEERS]
    for row in rows.values():
        assert row["text hits"] == rows["vecraft"]["text hits"] > 1
        assert 0 < row["hybrid hits with a word"] < 1
        assert row["has nearest vector"] > 0.5
    assert len(report["hybrid_ratios"]) == 5
    for ratio in report["hybrid_ratios"]:
        figure = ratio["figure"]
        fastest = min(rows[peer][figure] for peer in PEERS)
        assert rows[ratio["fastest peer"]][figure] == fastest
        assert ratio["vecraft : peer"] == pytest.approx(rows["vecraft"][figure] / fastest, rel=0.01)


@pytest.mark.last_tier
def test_real_sentences_replace_the_generated_ones(tmp_path: Path) -> None:
    pages = (json.dumps({"text": page.read_text()}) for page in sorted(HOME.glob("docs/*/*.md")))
    (tmp_path / "corpus.jsonl").write_text("\n".join(pages))
    size = ["--documents=500", "--dimension=16", "--queries=10", "--peers=qdrant-edge-py"]
    files = ["--texts=corpus.jsonl", f"--work={tmp_path}/work", "--json=report.json"]
    subprocess.run([LAUNCHER, "bench", "hybrid", *size, *files], check=True, cwd=tmp_path)

    report = json.loads((tmp_path / "report.json").read_text())
    assert report["not_compared"] == [] and report["texts"]["words"] > 500
    assert [row["text hits"] > 1 for row in report["hybrid"]] == [True, True]


@pytest.mark.last_tier
def test_an_unknown_peer_is_refused_with_the_known_ones() -> None:
    command = [str(LAUNCHER), "bench", "hybrid", "--peers=zvec,lance"]
    done = subprocess.run(command, text=True, capture_output=True)
    assert done.returncode == 2
    assert f"--peers must be some of {', '.join(PEERS)}, not lance" in done.stderr
