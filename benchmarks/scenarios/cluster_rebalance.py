"""A rebalance onto a ninth shard: its speed and its impact on clients at several loads, beside a replica transfer."""

from __future__ import annotations

import json
import random
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Final, NamedTuple

import uvloop

from benchmarks import clusters, process, replicas, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.load import documents, mixed, paced
from benchmarks.load.mixed import checked
from benchmarks.load.paced import LoadReport, Plan, quantile
from benchmarks.load.preload import BATCH, check_batch, fill
from benchmarks.servers import ServerError
from tools.cluster import process as nodes

_NODES: Final = 4
_DOCUMENT_BYTES: Final = 1000
_DOCUMENTS: Final = 300_000
_DOCUMENTS_QUICK: Final = 40_000
_CLIENT_KEYS: Final = 5000
_SHARES: Final = {mixed.READ: 0.9, mixed.WRITE: 0.1}
_LOADS: Final = (0.1, 0.5, 0.9)
_LIGHT_RATE_PER_S: Final = 100.0
_SATURATED_MS: Final = 50.0
"""The capacity is the highest rate at which nine requests in ten take less."""
_POLL_S: Final = 0.2
_ROUND_S: Final = 1.0
_ROUNDS_BEFORE: Final = 5
_MEASURED_S: Final = 15.0
"""A rebalance that takes longer is then finished at full speed."""
_SETTLE_S: Final = 6.0
_TIMEOUT_S: Final = 180.0
_REBALANCE: Final = "/api/admin/rebalance"


class TransferRun(NamedTuple):
    """The speed of one transfer, and the same client load before and during it."""

    megabytes_per_s: float
    before: Sequence[LoadReport]
    during: Sequence[LoadReport]


def run(bench: Bench) -> list[Figure]:
    """Run the same rebalance under each load, rolling it back in between; then transfer a replica."""
    is_quick = bench.effort is rounds.QUICK
    keys = documents.uuids(_CLIENT_KEYS + (_DOCUMENTS_QUICK if is_quick else _DOCUMENTS))
    with clusters.running(bench.scratch / "cluster", _NODES) as cluster:
        bench.say(f"storing {len(keys) * _DOCUMENT_BYTES / 1e6:,.0f} MB")
        fill(cluster.port, keys[:_CLIENT_KEYS])
        _store(cluster, keys[_CLIENT_KEYS:])
        _post(cluster, "/api/admin/shards", {"count": 1})
        trial = _Trials(bench, cluster, keys[:_CLIENT_KEYS])
        capacity = trial.capacity(2 if is_quick else 5)
        light = {mode: trial.rebalance(mode, _LIGHT_RATE_PER_S) for mode in ("fast", "gradual")}
        loaded = {f"gradual, {load:.0%} load": trial.rebalance("gradual", load * capacity) for load in _LOADS}
        transfer = trial.transfer_replica(keys[_CLIENT_KEYS:])
    runs = {"replica transfer": transfer, **light, **loaded}
    header = ("transfer", "MB/s", "p50 before, ms", "p50 during, ms", "p99 before, ms", "p99 during, ms")
    grid = Grid(header, tuple(_row(name, one) for name, one in runs.items()))
    longest_ms = max(max(one.stream(mixed.WRITE).latencies_ms, default=0) for one in light["fast"].during)
    return [
        Figure(
            "capacity for 90/10",
            capacity,
            "requests/s",
            note=f"clients send {_LIGHT_RATE_PER_S:.0f} requests/s unless a row names a load",
            grid=grid,
        ),
        *(Figure(name, one.megabytes_per_s, "MB/s") for name, one in runs.items()),
        *(
            Figure(f"{name}: p99, of before", _latency_ms(one.during, 0.99) / _latency_ms(one.before, 0.99), "ratio")
            for name, one in loaded.items()
        ),
        Figure("fast: the longest write", longest_ms, "ms", Threshold(250, at_least=False)),
    ]


class _Trials:
    """Transfers in one cluster, each beside a client at a fixed rate."""

    def __init__(self, bench: Bench, cluster: clusters.Cluster, keys: Sequence[str]) -> None:
        self._bench = bench
        self._cluster = cluster
        self._keys = keys
        self._seed = 0

    def capacity(self, bisections: int) -> float:
        self._settle()
        low = _LIGHT_RATE_PER_S
        while self._sustains(4 * low):
            low *= 4
        high = 4 * low
        for _ in range(bisections):
            middle = (low * high) ** 0.5
            low, high = (middle, high) if self._sustains(middle) else (low, middle)
        return low

    def rebalance(self, mode: str, rate_per_s: float) -> TransferRun:
        cluster = self._cluster

        def has_ended() -> bool:
            return self._status()["state"] in ("done", "canceled")

        def move() -> int:
            _post(cluster, _REBALANCE, {"mode": mode})
            until_s = time.monotonic() + _MEASURED_S
            _wait(lambda: has_ended() or time.monotonic() > until_s)
            return int(self._status()["copied_bytes"])

        self._bench.say(f"{mode} at {rate_per_s:,.0f} requests/s")
        measured = self._measure(move, rate_per_s)
        status, answer = nodes.ask(cluster.nodes[0], "PATCH", _REBALANCE, {"mode": "fast"})
        if status != 200 and not has_ended():
            raise ServerError(f"PATCH {_REBALANCE} failed: {status} {answer[:300]!r}")
        _wait(has_ended)
        _post(cluster, f"{_REBALANCE}/rollback", {"mode": "fast"})
        _wait(has_ended)
        return measured

    def transfer_replica(self, stored: Sequence[str]) -> TransferRun:
        cluster, leaders = self._cluster, self._cluster.leaders()
        shard, source, target = replicas.choose_replica(cluster)
        size_bytes = sum(leaders.shard_of(key) == shard for key in stored) * _DOCUMENT_BYTES

        def move() -> int:
            _post(cluster, f"/api/admin/shards/{shard}/replace-replica", {"source": source, "target": target})
            _wait(lambda: replicas.has_moved(cluster, shard, source, target))
            return size_bytes

        return self._measure(move, _LIGHT_RATE_PER_S)

    def _measure(self, move: Callable[[], int], rate_per_s: float) -> TransferRun:
        def timed() -> float:
            began_s = time.monotonic()
            return move() / 1e6 / (time.monotonic() - began_s)

        self._settle()
        before, during = [checked(self._load(rate_per_s)) for _ in range(_ROUNDS_BEFORE)], list[LoadReport]()
        with ThreadPoolExecutor(1) as thread:
            moving = thread.submit(timed)
            while not (during and moving.done()):
                during.append(checked(self._load(rate_per_s)))
        return TransferRun(moving.result(), before, during)

    def _settle(self) -> None:
        cluster = self._cluster
        cluster.wait_balanced()
        clusters.wait_for_compactions(cluster.state)
        process.wait_until_quiet(*cluster.pids, timeout_s=_SETTLE_S)
        self._streams = mixed.streams(cluster, self._bench.scratch, self._keys, _SHARES)

    def _load(self, rate_per_s: float) -> LoadReport:
        self._seed += 1
        # In this process: starting one for each round would leave the nodes without load in between.
        return uvloop.run(paced.send(Plan(rate_per_s, _ROUND_S, self._seed, self._streams)))

    def _sustains(self, rate_per_s: float) -> bool:
        report = self._load(rate_per_s)
        return not report.failed and report.latency_ms(0.9) < _SATURATED_MS

    def _status(self) -> dict[str, Any]:
        status: dict[str, Any] | None = nodes.ask_json(self._cluster.nodes[0], _REBALANCE)
        if status is None or status["state"] == "failed":
            raise ServerError(f"the rebalance has failed, or its status is unavailable: {status}")
        return status


def _row(name: str, one: TransferRun) -> tuple[str, ...]:
    latencies = [_latency_ms(reports, share) for share in (0.5, 0.99) for reports in (one.before, one.during)]
    return (name, *map(number, [one.megabytes_per_s, *latencies]))


def _latency_ms(reports: Sequence[LoadReport], share: float) -> float:
    return quantile(sorted(ms for one in reports for stream in one.streams for ms in stream.latencies_ms), share)


def _store(cluster: clusters.Cluster, keys: Sequence[str]) -> None:
    source = random.Random(1)
    for start in range(0, len(keys), BATCH):
        items = [
            {"urn": documents.urn(key), "doc": {"text": source.randbytes(_DOCUMENT_BYTES // 2 - 6).hex()}}
            for key in keys[start : start + BATCH]
        ]
        check_batch(*servers.ask(cluster.port, "POST", "/batch/put", json.dumps({"items": items}).encode()))


def _post(cluster: clusters.Cluster, path: str, body: dict[str, object]) -> None:
    status, answer = nodes.ask(cluster.nodes[0], "POST", path, body)
    if status != 200:
        raise ServerError(f"POST {path} failed: {status} {answer[:300]!r}")


def _wait(is_done: Callable[[], bool]) -> None:
    give_up_s = time.monotonic() + _TIMEOUT_S
    while not is_done():
        if time.monotonic() > give_up_s:
            raise ServerError(f"a transfer had not ended after {_TIMEOUT_S:.0f} s")
        time.sleep(_POLL_S)
