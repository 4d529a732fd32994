"""A rebalance onto a ninth shard of four nodes: its speed and its impact on a client, beside a replica transfer."""

from __future__ import annotations

from typing import Final

from benchmarks import clusters, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.load import mixed
from benchmarks.moves import LIGHT_RATE_PER_S, TransferRun, Trials

_NODES: Final = 4
_SHARDS: Final = 8
_DOCUMENTS: Final = 300_000
_DOCUMENTS_QUICK: Final = 40_000
_HEAD: Final = ("transfer", "MB/s", "p50 before, ms", "p50 during, ms", "p99 before, ms", "p99 during, ms")


def run(bench: Bench) -> list[Figure]:
    """Run the same rebalance in each mode, rolling it back in between; then transfer a replica."""
    with clusters.running(bench.scratch / "cluster", _NODES, shards=_SHARDS) as cluster:
        trials = Trials(bench, cluster, _DOCUMENTS_QUICK if bench.effort is rounds.QUICK else _DOCUMENTS, 1)
        runs = {mode: trials.rebalance(mode, LIGHT_RATE_PER_S) for mode in ("fast", "gradual")}
        runs["replica transfer"] = trials.transfer_replica()
    grid = Grid(_HEAD, tuple(_row(name, one) for name, one in runs.items()))
    longest_ms = max(max(one.stream(mixed.WRITE).latencies_ms, default=0) for one in runs["fast"].during.reports)
    note = f"clients send {LIGHT_RATE_PER_S:.0f} requests/s"
    return [
        *(Figure(name, one.megabytes_per_s, "MB/s") for name, one in runs.items()),
        Figure("fast: the longest write", longest_ms, "ms", Threshold(250, at_least=False), note=note, grid=grid),
    ]


def _row(name: str, one: TransferRun) -> tuple[str, ...]:
    latencies = [load.latency_ms(share) for share in (0.5, 0.99) for load in (one.before, one.during)]
    return (name, *map(number, [one.megabytes_per_s, *latencies]))
