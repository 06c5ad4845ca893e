"""That the comparison with embedded databases runs and adds up; not how fast anything is."""

import json
import subprocess
from pathlib import Path

import pytest

from program import HOME, LAUNCHER

PEERS = ["qdrant-edge-py", "chromadb", "lancedb", "zvec"]


@pytest.mark.last_tier
def test_every_database_is_measured_and_the_best_peer_is_named(tmp_path: Path) -> None:
    file = tmp_path / "report.json"
    options = ["--quick", "--rounds", "1", "--json", str(file), "--work", str(tmp_path / "work")]
    # Installing the peers can take longer than `Program.run` waits.
    subprocess.run([LAUNCHER, "bench", "--only", "notebook", *options], check=True)

    report = json.loads(file.read_text())
    rows = {row["package"]: row for row in report["notebook"]}
    assert list(rows) == ["vecraft", *PEERS]
    for row in rows.values():
        assert min(row["recall"], row["one call recall"], row["reopened recall"]) > 0.8, row
        assert row["next recall"] > 0.8, row
    # Only a server that lingered is waited for.
    assert [name for name, row in rows.items() if row["pause s"]] == ["vecraft"]
    assert len(report["notebook_ratios"]) == 8
    for ratio in report["notebook_ratios"]:
        figure = ratio["figure"]
        best = (max if figure.endswith("/s") else min)(rows[peer][figure] for peer in PEERS)
        assert rows[ratio["best peer"]][figure] == best
        assert ratio["vecraft : peer"] == pytest.approx(rows["vecraft"][figure] / best, rel=0.01)


@pytest.mark.last_tier
def test_a_folder_is_searched_beside_a_peer(tmp_path: Path) -> None:
    text = (HOME / "examples/handbook/leave.md").read_text()
    lines = [line for line in text.splitlines() if len(line) > 100]
    for name, texts in {"corpus": [text], "queries": lines}.items():
        rows = (json.dumps({"_id": str(i), "text": one}) for i, one in enumerate(texts))
        (tmp_path / f"{name}.jsonl").write_text("\n".join(rows))
    spans = (f"{i}\t0\t{text.index(q)}\t{text.index(q) + 20}" for i, q in enumerate(lines))
    (tmp_path / "spans.tsv").write_text("\n".join(["query\tdocument\tstart\tend", *spans]))
    file = tmp_path / "report.json"
    options = ["--rounds=1", "--pause=1", "--peers", PEERS[0], "--json", file]
    subprocess.run([LAUNCHER, "bench", "folder", tmp_path, *options], check=True)

    rows = json.loads(file.read_text())["folder"]
    assert [row["package"] for row in rows] == ["vecraft", PEERS[0]]
    assert all(row["wrong first"] < 0.3 for row in rows)
