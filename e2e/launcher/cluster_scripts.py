"""The measuring scripts that start clusters. As their own suite, they wait for other clusters."""

import pytest

from test_bench_scripts import check_run

RUNS = {
    "archive_lag": ("archive-lag --seconds=10", {"lag": "records_per_s"}),
    "failover": ("failover --rounds=1", {"kills": "ready_ms"}),
    "latency": ("latency --calls=5", {"calls": "p50_ms", "cores": "cores_idle"}),
    "scaling": (
        "scaling --only entries transactions --calls=5",
        {"entries": "entries", "transactions": "bytes pulled"},
    ),
}


@pytest.mark.parametrize("name", RUNS)
def test_a_tiny_run_prints_one_report(program, name):
    check_run(program, *RUNS[name])
