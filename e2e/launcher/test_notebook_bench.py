"""That the comparison with embedded databases runs and adds up; not how fast anything is."""

import json
import subprocess
from pathlib import Path

import pytest

from program import LAUNCHER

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
