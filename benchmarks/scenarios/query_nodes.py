"""A query over all flights on three nodes, each scanning the shards it leads, compared with one node."""

from __future__ import annotations

import time
from collections.abc import Callable

from benchmarks import clusters, databases, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import flights
from benchmarks.load.questions import GROUP
from benchmarks.load.rows import fill
from benchmarks.peers.themisdb import ThemisDb

CPU_BAR = Threshold(1.3, at_least=False)
TIME_BAR = Threshold(1, at_least=False)
_NODES = 3


def run(bench: Bench) -> list[Figure]:
    """Ask both in turn."""
    tables = flights.write(bench.scratch, bench.flights)
    bench.say("a cluster of one node, and one of three nodes")
    with (
        clusters.running(bench.scratch / "one", 1) as one,
        clusters.running(bench.scratch / "three", _NODES) as three,
    ):
        asked = []
        for cluster in (one, three):
            bench.say(f"storing {bench.flights:,} flights in {len(cluster.nodes)}")
            fill(cluster.port, tables)
            cluster.wait_balanced()
            asked.append(ThemisDb(cluster.pids[0], cluster.port))
        databases.check_same(GROUP, asked)
        bench.say(f"{GROUP.name}, both in turn")
        alone, spread = rounds.alternate(bench.effort, [_asking(one, asked[0]), _asking(three, asked[1])])
    figures = []
    for what, unit, bar, of in (
        ("CPU time", "CPU-s", CPU_BAR, lambda cost: cost.cpu_s),
        ("time", "s", TIME_BAR, lambda cost: cost.wall_s),
    ):
        ours, theirs = Series("3 nodes", unit, tuple(map(of, spread))), Series("one node", unit, tuple(map(of, alone)))
        ratio = paired_ratio(ours.rounds, theirs.rounds)
        figures.append(Figure(f"{GROUP.name} on 3 nodes, of one node", ratio, f"ratio of {what}", bar, (ours, theirs)))
    return figures


def _asking(cluster: clusters.Cluster, node: ThemisDb) -> Callable[[float, int], databases.Cost]:
    def measure(duration_s: float, _: int) -> databases.Cost:
        before_s, begun_s, times, passed_s = cluster.cpu_s(), time.monotonic(), 0, 0.0
        while passed_s < duration_s:
            node.ask(GROUP)
            times, passed_s = times + 1, time.monotonic() - begun_s
        return databases.Cost((cluster.cpu_s() - before_s) / times, passed_s / times)

    return measure
