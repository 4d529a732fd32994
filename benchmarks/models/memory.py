"""The peak memory of daily averages over 10 million points, and over 100 million."""

from __future__ import annotations

import math
import time
from dataclasses import replace
from typing import Final

import numpy as np

from benchmarks import process, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.load import readings
from benchmarks.models import tasks
from benchmarks.models.series import DAILY_AVERAGES, settle

_MIB: Final = 1 << 20
_QUERY_LIMIT_MIB: Final = 256
"""The default of `query.memory_bytes_max`."""


def run(bench: Bench) -> list[Figure]:
    """Measure each size on a node of its own."""
    rows, figures = [], []
    for hosts in (math.ceil(bench.stored * factor / readings.PER_HOST) for factor in (100, 1000)):
        points = hosts * readings.PER_HOST
        sized = replace(bench, scratch=(bench.kept or bench.scratch) / f"{points}-points")
        _load(sized, hosts)
        # A new process, so that the query cannot reuse memory that the load has freed.
        with tasks.node(sized) as node:
            node.db.query("FOR s IN cpu LIMIT 1 RETURN s")
            process.wait_until_quiet(node.pid, timeout_s=tasks.QUIET_S)
            before, clock, begun_s = process.peak_bytes(node.pid), process.CpuClock([node.pid]), time.monotonic()
            found = node.db.query(DAILY_AVERAGES, max_runtime_ms=tasks.QUIET_S * 1000)
            cpu_s, took_s, after = clock.elapsed_s(), time.monotonic() - begun_s, process.peak_bytes(node.pid)
        expected = sum(readings.usage(host).reshape(readings.DAYS, -1).mean(axis=1) for host in range(hosts)) / hosts
        if len(found) != readings.DAYS or not np.allclose(found, expected):
            raise servers.ServerError(f"the daily averages of {points:,} points are wrong")
        growth = (sum(after) - sum(before)) / _MIB
        sizes = [size / _MIB for size in (before[0], after[0], sum(before[1:]), sum(after[1:]))]
        rows.append((f"{points:,}", *map(number, (*sizes, cpu_s, took_s))))
        bench.say(" | ".join(rows[-1]))
        name = f"growth of the node and its workers during daily averages of {points:,} points"
        figures.append(Figure(name, growth, "MiB", Threshold(_QUERY_LIMIT_MIB, at_least=False)))
    head = ("points", "node before, MiB", "its peak", "workers before, MiB", "their peak", "CPU-s", "elapsed, s")
    return [*figures, Figure("points", points, "points", grid=Grid(head, tuple(rows)))]


def _load(bench: Bench, hosts: int) -> None:
    """Store the points, unless an earlier run has kept them."""
    done = bench.scratch / "loaded"
    if done.exists():
        return
    bench.say(f"storing {hosts * readings.PER_HOST:,} points")
    bench.scratch.mkdir(parents=True, exist_ok=True)
    with tasks.node(bench) as node:
        for host in range(hosts):
            for piece in readings.pieces(host, "usage", readings.usage(host)):
                readings.append(node.port, tasks.NAMESPACE, "cpu", [piece])
        settle(node)
    done.touch()
