"""Throughput, replication lag and failover of three nodes that are encrypted and enforce access."""

from __future__ import annotations

from collections.abc import Sequence

from benchmarks import clusters, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Threshold
from benchmarks.load import documents, mixed
from benchmarks.load.preload import fill
from benchmarks.scenarios import cluster_failover, cluster_lag
from tools.cluster import access

RATE_BAR = Threshold(10_000)
P99_BAR = Threshold(20, at_least=False)
_CONNECTIONS = 64
_MIX = [mixed.READ] * 9 + [mixed.WRITE]
_KEYS = 20_000
_KILLS, _KILLS_QUICK = 6, 1


def run(bench: Bench) -> list[Figure]:
    """Take all figures from one cluster, and the mix again from one with leases."""
    keys = documents.uuids(min(bench.stored, _KEYS))
    with clusters.running(bench.scratch / "cluster", encrypted=True) as cluster, access.enforced(cluster.state):
        fill(cluster.port, keys, cluster.authorization)
        figures = [
            *_throughput(bench, cluster, keys, "strong GET", [mixed.READ]),
            *_throughput(bench, cluster, keys, "90/10", _MIX),
            *cluster_lag.measure(bench, cluster, keys),
            *cluster_failover.measure(bench, cluster, keys, _KILLS_QUICK if bench.effort is rounds.QUICK else _KILLS),
        ]
    with (
        clusters.running(bench.scratch / "leases", encrypted=True, raft__lease_reads="true") as cluster,
        access.enforced(cluster.state),
    ):
        fill(cluster.port, keys, cluster.authorization)
        return figures + _throughput(bench, cluster, keys, "90/10 with leases", _MIX)


def _throughput(
    bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], name: str, kinds: Sequence[str]
) -> list[Figure]:
    what, authorization = f"{name} at the leaders, c={_CONNECTIONS}", cluster.authorization
    bench.say(what)
    made = {at: mixed.request(kinds[at % len(kinds)], key, at, authorization) for at, key in enumerate(keys)}
    spread = cluster.spread(bench.scratch, "load", keys, made)
    (taken,) = rounds.alternate(bench.effort, [cluster.contender(spread, _CONNECTIONS)])
    return [
        Figure(series.name, series.median, series.unit, bar, (series,))
        for series, bar in (
            (rounds.per_s(what, taken), RATE_BAR),
            (rounds.p99_ms(what, taken), P99_BAR),
            (rounds.per_cpu_s(f"{what}, per core of the nodes", taken), None),
        )
    ]
