"""Range moves and replica transfers beside a client at a fixed rate."""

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
from benchmarks.load import documents, mixed, paced
from benchmarks.load.mixed import checked
from benchmarks.load.paced import LoadReport, Plan, quantile
from benchmarks.load.preload import BATCH, check_batch, fill
from benchmarks.servers import ServerError
from tools.cluster import process as nodes
from tools.waiting import wait_for

_DOCUMENT_BYTES: Final = 1000
_CLIENT_KEYS: Final = 5000
_SHARES: Final = {mixed.READ: 0.9, mixed.WRITE: 0.1}
LIGHT_RATE_PER_S: Final = 100.0
_SATURATED_MS: Final = 50.0
"""The capacity is the highest rate at which nine requests in ten take less."""
_POLL_S: Final = 0.5
_ROUND_S: Final = 2.0
_ROUNDS_BEFORE: Final = 5
_MEASURED_S: Final = 15.0
"""A rebalance that takes longer is then finished at full speed."""
_SETTLE_S: Final = 6.0
_TIMEOUT_S: Final = 180.0
_REBALANCE: Final = "/api/admin/rebalance"


class ClientLoad(NamedTuple):
    """Consecutive rounds of the client, and their time up to the last answer."""

    reports: Sequence[LoadReport]
    took_s: float

    @property
    def requests_per_s(self) -> float:
        """The throughput, which stays below the offered rate by the time that each round waits for late answers."""
        return sum(one.requests for one in self.reports) / self.took_s

    def latency_ms(self, share: float) -> float:
        """Return a quantile of all requests."""
        return quantile(sorted(ms for one in self.reports for kind in one.streams for ms in kind.latencies_ms), share)


class TransferRun(NamedTuple):
    """The speed of one transfer, and the same client load before and during it."""

    megabytes_per_s: float
    before: ClientLoad
    during: ClientLoad


class Trials:
    """Transfers in one cluster, each beside a client at a fixed rate."""

    def __init__(self, bench: Bench, cluster: clusters.Cluster, stored: int, added_shards: int) -> None:
        """Store documents of 1 kB, and add empty shards."""
        self._bench = bench
        self._cluster = cluster
        self._seed = 0
        self._has_rebalanced = self._is_compacted = False
        self._is_quick = bench.effort is rounds.QUICK
        keys = documents.uuids(_CLIENT_KEYS + stored)
        self._keys, self._stored = keys[:_CLIENT_KEYS], keys[_CLIENT_KEYS:]
        bench.say(f"storing {len(keys) * _DOCUMENT_BYTES / 1e6:,.0f} MB")
        fill(cluster.port, self._keys)
        _store(cluster, self._stored)
        _post(cluster, "/api/admin/shards", {"count": added_shards})

    def capacity(self) -> float:
        """Return the highest rate of requests that the cluster sustains."""
        self._settle()
        low = LIGHT_RATE_PER_S
        while self._sustains(4 * low):
            low *= 4
        high = 4 * low
        for _ in range(1 if self._is_quick else 5):
            middle = (low * high) ** 0.5
            low, high = (middle, high) if self._sustains(middle) else (low, middle)
        return low

    def rebalance(self, mode: str, rate_per_s: float, bytes_per_s: int = 0) -> TransferRun:
        """Measure a rebalance. The next measurement rolls it back first."""
        cluster = self._cluster

        def move() -> int:
            _post(cluster, _REBALANCE, {"mode": mode, "max_bytes_per_s": bytes_per_s})
            until_s = time.monotonic() + _MEASURED_S
            _wait(lambda: self._has_ended() or time.monotonic() > until_s)
            return int(self._status()["copied_bytes"])

        self._bench.say(f"{mode} at {rate_per_s:,.0f} requests/s")
        self._settle()
        measured = self._measure(move, rate_per_s)
        status, answer = nodes.ask(cluster.nodes[0], "PATCH", _REBALANCE, {"mode": "fast", "max_bytes_per_s": 0})
        if status != 200 and not self._has_ended():
            raise ServerError(f"PATCH {_REBALANCE} failed: {status} {answer[:300]!r}")
        _wait(self._has_ended)
        self._has_rebalanced = True
        return measured

    def transfer_replica(self) -> TransferRun:
        """Measure the move of one replica to another node."""
        self._settle()
        cluster, leaders = self._cluster, clusters.leaders(self._cluster)
        shard, source, target = replicas.choose_replica(cluster)
        size_bytes = sum(leaders.shard_of(key) == shard for key in self._stored) * _DOCUMENT_BYTES

        def move() -> int:
            _post(cluster, f"/api/admin/shards/{shard}/replace-replica", {"source": source, "target": target})
            _wait(lambda: replicas.has_moved(cluster, shard, source, target))
            return size_bytes

        return self._measure(move, LIGHT_RATE_PER_S)

    def _measure(self, move: Callable[[], int], rate_per_s: float) -> TransferRun:
        def timed() -> float:
            began_s = time.monotonic()
            return move() / 1e6 / (time.monotonic() - began_s)

        self._is_compacted = False
        before = self._load_until(rate_per_s, lambda done: self._is_quick or done == _ROUNDS_BEFORE)
        with ThreadPoolExecutor(1) as thread:
            moving = thread.submit(timed)
            during = self._load_until(rate_per_s, lambda _: moving.done())
        return TransferRun(moving.result(), before, during)

    def _load_until(self, rate_per_s: float, is_enough: Callable[[int], bool]) -> ClientLoad:
        reports, began_s = list[LoadReport](), time.monotonic()
        while not (reports and is_enough(len(reports))):
            reports.append(checked(self._load(rate_per_s)))
        return ClientLoad(reports, time.monotonic() - began_s)

    def _settle(self) -> None:
        cluster = self._cluster
        if self._has_rebalanced:
            _post(cluster, f"{_REBALANCE}/rollback", {"mode": "fast"})
            _wait(self._has_ended)
        clusters.wait_balanced(cluster)
        if not (self._is_quick or self._is_compacted):
            clusters.wait_for_compactions(cluster.state)
        self._has_rebalanced, self._is_compacted = False, True
        process.wait_until_quiet(*cluster.pids, timeout_s=_SETTLE_S)
        self._streams = mixed.streams(cluster, self._bench.scratch, self._keys, _SHARES)

    def _load(self, rate_per_s: float) -> LoadReport:
        self._seed += 1
        # In this process: starting one for each round would leave the nodes without load in between.
        return uvloop.run(paced.send(Plan(rate_per_s, _ROUND_S, self._seed, self._streams)))

    def _sustains(self, rate_per_s: float) -> bool:
        report = self._load(rate_per_s)
        return not report.failed and report.latency_ms(0.9) < _SATURATED_MS

    def _has_ended(self) -> bool:
        return self._status()["state"] in ("done", "canceled")

    def _status(self) -> dict[str, Any]:
        status: dict[str, Any] | None = nodes.ask_json(self._cluster.nodes[0], _REBALANCE)
        if status is None or status["state"] == "failed":
            raise ServerError(f"the rebalance has failed, or its status is unavailable: {status}")
        return status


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
    wait_for(is_done, "a transfer to end", _TIMEOUT_S, _POLL_S)
