"""Throughput, replication lag and failover of three nodes that are encrypted and enforce access."""

from __future__ import annotations

from collections.abc import Sequence

from benchmarks import clusters, failover, replication_lag, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Threshold
from benchmarks.load import documents, mixed
from benchmarks.load.preload import fill
from tools.cluster import access

RATE_TARGET = Threshold(10_000)
P99_TARGET = Threshold(20, at_least=False)
_CONNECTIONS = 64
READS = f"strong GET, {_CONNECTIONS} connections"
MIX = f"90% reads, 10% writes, {_CONNECTIONS} connections"
MIX_WITH_LEASES = f"90% reads, 10% writes with leases, {_CONNECTIONS} connections"
_MIX_KINDS = [mixed.READ] * 9 + [mixed.WRITE]
_KEYS = 20_000
KILLS, _KILLS_QUICK = 30, 1


def run(bench: Bench) -> list[Figure]:
    """Take all figures from one cluster, and the mix again from one with leases."""
    keys = documents.uuids(min(bench.stored, _KEYS))
    with clusters.running(bench.scratch / "cluster", encrypted=True) as cluster, access.enforced(cluster.state):
        fill(cluster.port, keys, cluster.authorization)
        figures = [
            *_throughput(bench, cluster, keys, READS, [mixed.READ]),
            *_throughput(bench, cluster, keys, MIX, _MIX_KINDS),
            *replication_lag.measure(bench, cluster, keys),
            *failover.measure(bench, cluster, keys, _KILLS_QUICK if bench.effort is rounds.QUICK else KILLS),
        ]
    with (
        clusters.running(bench.scratch / "leases", encrypted=True, raft__lease_reads="true") as cluster,
        access.enforced(cluster.state),
    ):
        fill(cluster.port, keys, cluster.authorization)
        return figures + _throughput(bench, cluster, keys, MIX_WITH_LEASES, _MIX_KINDS)


def _throughput(
    bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], name: str, kinds: Sequence[str]
) -> list[Figure]:
    authorization = cluster.authorization
    bench.say(name)
    made = {at: mixed.request(kinds[at % len(kinds)], key, at, authorization) for at, key in enumerate(keys)}
    spread = cluster.spread(bench.scratch, "load", keys, made)
    (taken,) = rounds.alternate(bench.effort, [cluster.contender(spread, _CONNECTIONS)])
    return [
        Figure(series.name, series.median, series.unit, target, (series,))
        for series, target in (
            (rounds.per_s(name, taken), RATE_TARGET),
            (rounds.p99_ms(name, taken), P99_TARGET),
            (rounds.per_cpu_s(f"{name}, per core of the nodes", taken), None),
        )
    ]
