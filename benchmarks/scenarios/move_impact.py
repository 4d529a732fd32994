"""What a gradual move of 15 MB/s costs the clients of a node at three loads, with a spare core and without."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import Final

from benchmarks import clusters, process, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.moves import TransferRun, Trials
from benchmarks.servers import ServerError

_SHARDS: Final = 4
_DOCUMENTS: Final = 400_000
_DOCUMENTS_QUICK: Final = 10_000
_BYTES_PER_S: Final = 15_000_000
_HALF: Final = 0.5
_LOADS: Final = (0.1, _HALF, 0.9)
_SPARE: Final = "a spare core"
P99_MAX: Final = {_SPARE: 1.5, "no spare core": 2.5}
"""At half load, as a multiple of the p99 without a move."""
THROUGHPUT, P99 = "{}: throughput, of before", "{}: p99, of before"
_HEAD: Final = ("load", "MB/s", "requests/s before", "requests/s during", "p99 before, ms", "p99 during, ms")


def run(bench: Bench) -> list[Figure]:
    """Halve every shard under each load, rolling that back in between."""
    cores, is_quick = sorted(os.sched_getaffinity(0)), bench.effort is rounds.QUICK
    if len(cores) < 2:
        raise ServerError("it needs two cores, but may use only one")
    serving, spare = cores[:2]
    loads = [_HALF] if is_quick else _LOADS
    cases = [(load, setup) for setup in P99_MAX for load in loads if bench.selects(f"{load:.0%}, {setup}")]
    if not cases:
        raise ServerError("--only matches no row; they have names such as '50%, a spare core'")
    rows, figures = list[tuple[str, ...]](), list[Figure]()
    with clusters.running(bench.scratch / "cluster", 1, shards=_SHARDS, program=str(bench.server or "")) as cluster:
        try:
            os.sched_setaffinity(0, cores[2:] or [serving])  # the client must not take the spare core
            _pin(cluster.pids[0], serving, serving)  # storing the documents saturates that core
            trials = Trials(bench, cluster, _DOCUMENTS_QUICK if is_quick else _DOCUMENTS, _SHARDS)
            _pin(cluster.pids[0], serving, spare)
            capacity = trials.capacity()
            for load, setup in cases:
                _pin(cluster.pids[0], serving, spare if setup == _SPARE else serving)
                name, one = f"{load:.0%}, {setup}", trials.rebalance("gradual", load * capacity, _BYTES_PER_S)
                rows.append(_row(name, one))
                figures += _goals(name, one, P99_MAX[setup]) if load == _HALF else []
        finally:
            os.sched_setaffinity(0, cores)
        figures += _compactions(Path(cluster.state.dir))
    return [Figure("capacity for 90/10", capacity, "requests/s", grid=Grid(_HEAD, tuple(rows))), *figures]


def _pin(node: int, serving: int, background: int) -> None:
    """Give one core to a node's Python threads, and one to RocksDB's threads and to its present and future workers."""
    for pid, thread, name in process.threads(node):
        with suppress(ProcessLookupError):  # it has ended meanwhile
            os.sched_setaffinity(thread, [background if pid != node or name.startswith("rocksdb") else serving])


def _compactions(directory: Path) -> list[Figure]:
    """Return what RocksDB has logged of the state's compactions, which must keep up without a spare core."""
    log = "".join(path.read_text() for path in directory.glob("*/data/LOG*"))
    stalls = log.count("Stalling writes") + log.count("Stopping writes")
    return [
        Figure("compactions", log.count("compaction_finished"), "compactions", Threshold(1)),
        Figure("write stalls", stalls, "stalls", Threshold(1, at_least=False)),
    ]


def _goals(name: str, one: TransferRun, p99_max: float) -> list[Figure]:
    throughput = one.during.requests_per_s / one.before.requests_per_s
    p99 = one.during.latency_ms(0.99) / one.before.latency_ms(0.99)
    return [
        Figure(f"{name}: the move", one.megabytes_per_s, "MB/s"),
        Figure(THROUGHPUT.format(name), throughput, "ratio", Threshold(0.99)),
        Figure(P99.format(name), p99, "ratio", Threshold(p99_max, at_least=False)),
    ]


def _row(name: str, one: TransferRun) -> tuple[str, ...]:
    rates = [load.requests_per_s for load in (one.before, one.during)]
    latencies = [load.latency_ms(0.99) for load in (one.before, one.during)]
    return (name, *map(number, [one.megabytes_per_s, *rates, *latencies]))
