"""What a transaction over two shards costs on three nodes, in CPU time and latency, relative to a plain write."""

from __future__ import annotations

import random
from collections.abc import Sequence

from benchmarks import clusters, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import documents, requests
from benchmarks.load.transfers import Bank
from benchmarks.scenarios.cluster_put import CONNECTIONS, puts

CPU_BAR = Threshold(4, at_least=False)
LATENCY_BAR = Threshold(2.5, at_least=False)
_KEYS = 20_000
_SDK_TASKS = 16
_US_PER_S = 1e6


def run(bench: Bench) -> list[Figure]:
    """Measure the commit request alone with wrk, then a whole transfer through the SDK."""
    keys = documents.uuids(_KEYS)
    bench.say("a cluster of three nodes")
    with clusters.running(bench.scratch / "cluster") as cluster:
        pairs = _pairs(keys, cluster.leaders())
        return [*_commit_request(bench, cluster, keys, pairs), *_sdk_transfer(bench, cluster, keys, pairs)]


def _pairs(keys: Sequence[str], leaders: clusters.Leaders) -> list[list[str]]:
    """Return disjoint pairs of keys in different shards. The lower key comes first: its shard decides."""
    pairs = zip(keys[::2], keys[1::2], strict=True)
    return [sorted(pair) for pair in pairs if leaders.shard_of(pair[0]) != leaders.shard_of(pair[1])]


def _commit_request(
    bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], pairs: Sequence[Sequence[str]]
) -> list[Figure]:
    made = {index: _request(pair, documents.document(index)) for index, pair in enumerate(pairs)}
    loads = cluster.spread(bench.scratch, "commit", [pair[0] for pair in pairs], made), puts(bench, cluster, keys)
    bench.say(f"commit requests and PUTs in turn, c={CONNECTIONS}")
    loaded = rounds.alternate(bench.effort, [cluster.contender(load, CONNECTIONS) for load in loads])
    bench.say("the same, c=1")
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
        _figure(f"{what}, c={CONNECTIONS}, CPU time of a PUT", cpu_us, "us", CPU_BAR, note),
        _figure(f"{what}, c=1, median latency of a PUT", p50_ms, "ms", LATENCY_BAR, note),
    ]


def _request(pair: Sequence[str], document: bytes) -> bytes:
    operations = [b'{"op":"put","urn":"%b","doc":%b}' % (documents.urn(key).encode(), document) for key in pair]
    return requests.send("POST", "/transactions", b'{"operations":[%b]}' % b",".join(operations))


def _sdk_transfer(
    bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], pairs: Sequence[Sequence[str]]
) -> list[Figure]:
    def draw_pair(chance: random.Random) -> Sequence[str]:
        return chance.sample(chance.choice(pairs), 2)

    endpoints = [node.endpoint for node in cluster.nodes]
    bank, plain = (Bank(endpoints, name, keys, draw_pair) for name in ("accounts", "plain"))
    bank.open()
    plain.open()
    bench.say(f"SDK transfers and puts in turn, with {_SDK_TASKS} tasks and with one")
    loaded, alone = (
        rounds.alternate(
            bench.effort,
            [bank.contender(bank.transfer, tasks, cluster.pids), plain.contender(plain.put, tasks, cluster.pids)],
        )
        for tasks in (_SDK_TASKS, 1)
    )
    bank.check_total()
    cpu_us = [[_US_PER_S * tally.cpu_s / tally.commits for tally in tallies] for tallies in loaded]
    mean_ms = [[tally.latency_ms for tally in tallies] for tallies in alone]
    what, note = "SDK transfer in two shards", "a strong read of both accounts, then the commit; CPU of the nodes"
    return [
        _figure(f"{what}, {_SDK_TASKS} tasks, CPU time of an SDK put", cpu_us, "us", None, note),
        _figure(f"{what}, one task, mean latency of an SDK put", mean_ms, "ms", None, note),
    ]


def _figure(name: str, measured: Sequence[Sequence[float]], unit: str, bar: Threshold | None, note: str) -> Figure:
    transaction, put = measured
    series = Series(name.rpartition(",")[0], unit, tuple(transaction)), Series("the plain write", unit, tuple(put))
    return Figure(name, paired_ratio(transaction, put), "ratio", bar, series, note)
