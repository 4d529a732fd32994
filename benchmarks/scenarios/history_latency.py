"""What restore points add to the p99 of three nodes, also beside one that keeps stalling. Part of `history`."""

from __future__ import annotations

import contextlib
import signal
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from msgspec.structs import replace

from benchmarks import clusters, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import documents, mixed
from benchmarks.load.paced import Plan, Stream
from benchmarks.load.preload import fill
from tools.cluster import process as nodes

P99_TARGET = Threshold(1.1, at_least=False)
_RATE_PER_S = 500.0
_SHARES = {mixed.READ: 0.9, mixed.KEYED_WRITE: 0.1}
_KEYS = 2000
_SHARDS = 6
"""So that every node leads some: a point of one shard holds nothing."""
_ROUND_FACTOR = 3
"""A round must span several points."""
_WARM_UP_S = 0.5
_STALL_S = 0.05


def run(bench: Bench) -> list[Figure]:
    """Measure a cluster with history and one without, in turn."""
    keys, figures = documents.uuids(_KEYS), []
    with (
        clusters.running(bench.scratch / "points", shards=_SHARDS) as kept,
        clusters.running(bench.scratch / "no-points", shards=_SHARDS, history__retention_s="0") as off,
    ):
        for cluster in (kept, off):
            fill(cluster.port, keys)
        for has_slow_node in (False, True):
            what = f"90/10 at {_RATE_PER_S:.0f}/s on three nodes" + ", beside a slow one" * has_slow_node
            bench.say(f"{what}, with and without history in turn")
            contenders = [partial(_p99_ms, bench, one, keys, has_slow_node) for one in (kept, off)]
            ours, theirs = rounds.alternate(bench.effort, contenders)
            series = Series("history", "ms", tuple(ours)), Series("none", "ms", tuple(theirs))
            figures.append(
                Figure(f"{what}, relative to no history", paired_ratio(ours, theirs), "× p99", P99_TARGET, series)
            )
    return figures


def _p99_ms(
    bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], has_slow_node: bool, duration_s: float, seed: int
) -> float:
    """The slow node leads shards, but gets no requests: their latency would hide that of the others."""
    streams, slow = mixed.streams(cluster, bench.scratch, keys, _SHARES), cluster.nodes[-1]
    if has_slow_node:
        streams = [_without(stream, slow.client_host, slow.client_port) for stream in streams]
    with _stalling(partial(nodes.send, slow)) if has_slow_node else contextlib.nullcontext():
        plan = Plan(_RATE_PER_S, _ROUND_FACTOR * duration_s, seed, streams, _WARM_UP_S)
        return mixed.checked(mixed.run(plan)).latency_ms(0.99)


def _without(stream: Stream, host: str, port: int) -> Stream:
    return replace(stream, targets=[one for one in stream.targets if (one.host, one.port) != (host, port)])


@contextlib.contextmanager
def _stalling(send: Callable[[signal.Signals], None]) -> Iterator[None]:
    """Stop a node for half of the time."""
    has_ended = threading.Event()

    def stall() -> None:
        while not has_ended.wait(_STALL_S):
            send(signal.SIGSTOP)
            time.sleep(_STALL_S)
            send(signal.SIGCONT)

    (thread := threading.Thread(target=stall, name="stalling")).start()
    try:
        yield
    finally:
        has_ended.set()
        thread.join()
