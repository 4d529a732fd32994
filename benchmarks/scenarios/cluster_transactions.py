"""What a transaction over two shards costs on three nodes, in CPU time and latency, relative to a plain write."""

from __future__ import annotations

from collections.abc import Sequence

from benchmarks import clusters, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import documents, requests
from benchmarks.scenarios.cluster_put import CONNECTIONS, puts

CPU_TARGET = Threshold(4, at_least=False)
LATENCY_TARGET = Threshold(2.5, at_least=False)
_SHARDS = 8
_KEYS = 20_000
_US_PER_S = 1e6


def run(bench: Bench) -> list[Figure]:
    """Measure the commit request with wrk."""
    keys = documents.uuids(_KEYS)
    bench.say("starting three nodes")
    with clusters.running(bench.scratch / "cluster", shards=_SHARDS) as cluster:
        pairs = _pairs(keys, cluster.leaders())
        return _commit_request(bench, cluster, keys, pairs)


def _pairs(keys: Sequence[str], leaders: clusters.Leaders) -> list[list[str]]:
    """Return disjoint pairs of keys in different shards. The lower key comes first: its shard decides."""
    pairs = zip(keys[::2], keys[1::2], strict=True)
    return [sorted(pair) for pair in pairs if leaders.shard_of(pair[0]) != leaders.shard_of(pair[1])]


def _commit_request(
    bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], pairs: Sequence[Sequence[str]]
) -> list[Figure]:
    made = {index: _request(pair, documents.document(index)) for index, pair in enumerate(pairs)}
    loads = cluster.spread(bench.scratch, "commit", [pair[0] for pair in pairs], made), puts(bench, cluster, keys)
    bench.say(f"commit requests and PUTs in turn, {CONNECTIONS} connections")
    loaded = rounds.alternate(bench.effort, [cluster.contender(load, CONNECTIONS) for load in loads])
    bench.say("the same, 1 connection")
    alone = rounds.alternate(
        bench.effort, [cluster.contender(clusters.NodeRequests(load.targets[:1]), 1) for load in loads]
    )
    cpu_us = [[_US_PER_S / sample.requests_per_cpu_s for sample in samples] for samples in loaded]
    p50_ms = [[sample.report.p50_us / 1000 for sample in samples] for samples in alone]
    what, note = (
        "commit of 2 x 200 B in two shards",
        "at the home shard's leader, without conditions or idempotency keys",
    )
    return [
        _figure(f"{what}, {CONNECTIONS} connections, CPU time relative to a PUT", cpu_us, "us", CPU_TARGET, note),
        _figure(f"{what}, 1 connection, median latency relative to a PUT", p50_ms, "ms", LATENCY_TARGET, note),
    ]


def _request(pair: Sequence[str], document: bytes) -> bytes:
    operations = [b'{"op":"put","urn":"%b","doc":%b}' % (documents.urn(key).encode(), document) for key in pair]
    return requests.send("POST", "/transactions", b'{"operations":[%b]}' % b",".join(operations))


def _figure(name: str, measured: Sequence[Sequence[float]], unit: str, target: Threshold, note: str) -> Figure:
    transaction, put = measured
    series = Series(name.rpartition(",")[0], unit, tuple(transaction)), Series("the plain write", unit, tuple(put))
    return Figure(name, paired_ratio(transaction, put), "ratio", target, series, note)
