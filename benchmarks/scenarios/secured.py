"""Throughput, replication lag and failover of three nodes with TLS, encryption, access control and idempotency keys."""

from __future__ import annotations

from collections.abc import Sequence

from benchmarks import failover, replication_lag, rounds, secured_cluster
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Threshold
from benchmarks.load import documents, mixed
from benchmarks.secured_cluster import SecuredCluster

RATE_TARGET = Threshold(10_000)
P99_TARGET = Threshold(20, at_least=False)
_CONNECTIONS = 64
READS = f"strong GET, {_CONNECTIONS} connections"
MIX = f"90% reads, 10% writes, {_CONNECTIONS} connections"
_MIX_KINDS = [mixed.READ] * 9 + [mixed.KEYED_WRITE]
_KEYS = 20_000
KILLS, _KILLS_QUICK = 30, 1


def run(bench: Bench) -> list[Figure]:
    """Take all figures from one cluster."""
    keys, is_quick = documents.uuids(min(bench.stored, _KEYS)), bench.effort is rounds.QUICK
    pool = secured_cluster.SMALL_POOL if is_quick else secured_cluster.POOL
    bench.say("starting three nodes, and filling their pools of idempotency keys")
    with secured_cluster.running(bench.scratch / "cluster", keys, pool) as secured:
        return [
            *_throughput(bench, secured, READS, [mixed.READ]),
            *_throughput(bench, secured, MIX, _MIX_KINDS),
            *replication_lag.measure(bench, secured.cluster, keys),
            *failover.measure(bench, secured.cluster, keys, _KILLS_QUICK if is_quick else KILLS),
        ]


def _throughput(bench: Bench, secured: SecuredCluster, name: str, kinds: Sequence[str]) -> list[Figure]:
    bench.say(name)
    effort = secured_cluster.QUICK if bench.effort is rounds.QUICK else secured_cluster.FULL
    (taken,) = rounds.alternate(effort, [secured.contender(kinds, _CONNECTIONS)])
    note = f"shards: {secured.shards()}"
    return [
        Figure(series.name, series.median, series.unit, target, (series,), remark)
        for series, target, remark in (
            (rounds.per_s(name, taken), RATE_TARGET, note),
            (rounds.p99_ms(name, taken), P99_TARGET, ""),
            (rounds.per_cpu_s(f"{name}, per core of the nodes", taken), None, ""),
        )
    ]
