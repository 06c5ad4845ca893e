"""The measuring scripts that start clusters. As their own suite, they wait for other clusters."""

import os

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
    "writes": ("compare_writes.py {launcher} --turns=1 --writes=100", {"writes": "ratio"}),
}


@pytest.mark.parametrize("name", RUNS)
def test_a_tiny_run_prints_one_report(program, name):
    check_run(program, *RUNS[name])


@pytest.mark.skipif(os.geteuid() != 0, reason="separate networks need root")
def test_the_failover_of_a_vanished_machine_is_measured(program):
    check_run(program, "failover --rounds=1 --vanish", {"kills": "ready_ms"})
