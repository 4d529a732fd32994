"""Follower lag under the mixed load: the guaranteed bound, observed staleness and unapplied entries."""

from __future__ import annotations

import contextlib
import http.client
import json
import threading
import time
from collections.abc import Callable, Iterator, Sequence

from benchmarks import clusters, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.load import documents, mixed, requests
from benchmarks.load.mixed import checked
from benchmarks.load.paced import Plan, quantile
from benchmarks.servers import ServerError, connect
from tools import credentials
from tools.cluster import process as nodes
from tools.cluster.state import NodeState

VISIBILITY = "delay until a follower shows an acknowledged write, p99"
TARGET = Threshold(100, at_least=False)
_RATE_PER_S = 2_000.0
_RATE_QUICK_PER_S = 500.0
_SHARES = {mixed.READ: 0.8, mixed.KEYED_WRITE: 0.1, mixed.EVENTUAL: 0.05, mixed.BOUNDED: 0.05}
_WARM_UP_S = 1.0
_POLL_S = 0.1
_PROBE_S = 0.02
_SEEN_TIMEOUT_S = 10.0


def measure(bench: Bench, cluster: clusters.Cluster, keys: Sequence[str]) -> list[Figure]:
    """Measure the lag in rounds of the mixed load, which includes follower reads."""
    rate = _RATE_QUICK_PER_S if bench.effort is rounds.QUICK else _RATE_PER_S
    lags: dict[str, list[float]] = {"eventual": [], "bounded": [], "seen": [], "entries": []}
    bounded_p99: list[float] = []
    streams = mixed.streams(cluster, bench.scratch, keys, _SHARES)
    bench.say(f"90% reads, 10% writes at {rate:,.0f} requests/s, with a tenth as follower reads")
    for seed in range(1, bench.effort.rounds + 1):
        seen: list[float] = []
        entries: list[float] = []
        plan = Plan(rate, bench.effort.round_s, seed, streams, _WARM_UP_S, ca=cluster.ca)
        with mixed.started(plan) as load:
            time.sleep(_WARM_UP_S)
            with (
                _repeated(_POLL_S, lambda: entries.extend(_entries_behind(cluster))),  # noqa: B023
                _visibility(cluster, keys, seen),
            ):
                time.sleep(bench.effort.round_s)
            report = checked(load.wait())
        lags["eventual"].append(quantile(report.stream(mixed.EVENTUAL).lags_ms, 0.99))
        lags["bounded"].append(quantile(report.stream(mixed.BOUNDED).lags_ms, 0.99))
        lags["seen"].append(quantile(sorted(seen), 0.99))
        lags["entries"].append(quantile(sorted(entries), 0.99))
        bounded_p99.append(quantile(report.stream(mixed.BOUNDED).latencies_ms, 0.99))
    return [
        _figure(VISIBILITY, lags["seen"], "ms", TARGET),
        _figure("lag reported by followers, eventual reads (Themis-Lag-Ms), p99", lags["eventual"], "ms", TARGET),
        _figure("lag reported by followers, bounded reads (Themis-Lag-Ms), p99", lags["bounded"], "ms", TARGET),
        _figure("latency of bounded reads at followers, p99", bounded_p99, "ms", None),
        _figure("unapplied entries on a follower, p99", lags["entries"], "entries", None),
    ]


def _figure(name: str, taken: list[float], unit: str, target: Threshold | None) -> Figure:
    series = Series(name, unit, tuple(taken))
    return Figure(name, series.median, unit, target, (series,))


def _entries_behind(cluster: clusters.Cluster) -> Iterator[float]:
    """Yield the number of entries by which each follower trails its leader."""
    listing = nodes.ask_json(cluster.nodes[0], "/api/admin/shards") or {"items": []}
    for shard in listing["items"]:
        applied = {replica["node_id"]: replica.get("applied", 0) for replica in shard["replicas"]}
        led = applied.pop(shard["leader"], None)
        if led is not None:
            yield from (float(max(0, led - other)) for other in applied.values())


@contextlib.contextmanager
def _repeated(pause_s: float, action: Callable[[], None]) -> Iterator[None]:
    """Repeat an action in a thread; raises `ServerError` on exit if it failed."""
    stopped = threading.Event()
    failures: list[Exception] = []

    def work() -> None:
        try:
            while not stopped.wait(pause_s):
                action()
        except (OSError, http.client.HTTPException, ServerError) as error:
            failures.append(error)

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()
    if failures:
        raise ServerError(f"a lag probe failed: {failures[0]!r}")


@contextlib.contextmanager
def _visibility(cluster: clusters.Cluster, keys: Sequence[str], seen: list[float]) -> Iterator[None]:
    """Periodically write at a leader, and append to `seen` the milliseconds until a follower shows it."""
    leaders = clusters.leaders(cluster)
    picked = list(leaders.key_of_each_shard(keys).items())
    connections = {node.id: connect(node, _SEEN_TIMEOUT_S) for node in cluster.nodes}
    turn = 0

    def probe() -> None:
        nonlocal turn
        shard, key = picked[turn % len(picked)]
        leader = leaders.of_shard[shard]
        follower = [node for node in cluster.nodes if node.id != leader][turn // len(picked) % 2]
        turn += 1
        seen.append(_until_seen(connections[leader], connections[follower.id], key, follower))

    try:
        with _repeated(_PROBE_S, probe):
            yield
    finally:
        for connection in connections.values():
            connection.close()


def _until_seen(
    leader: http.client.HTTPConnection, follower: http.client.HTTPConnection, key: str, node: NodeState
) -> float:
    path = requests.entity_path(key)
    version = _ask(leader, "PUT", path, documents.document(1))
    acknowledged_s = time.monotonic()
    while _ask(follower, "GET", f"{path}?consistency=eventual") < version:
        if time.monotonic() - acknowledged_s > _SEEN_TIMEOUT_S:
            raise ServerError(f"{node.id} did not have a write after {_SEEN_TIMEOUT_S:.0f} s")
    return (time.monotonic() - acknowledged_s) * 1000


def _ask(connection: http.client.HTTPConnection, method: str, path: str, body: bytes | None = None) -> int:
    """Send a request; return the entity's version, or 0 if it does not exist."""
    connection.request(
        method, path, body, credentials.authorization() | ({"Content-Type": "application/json"} if body else {})
    )
    answer = connection.getresponse()
    text = answer.read()
    if answer.status == http.client.NOT_FOUND:
        return 0
    if answer.status >= http.client.BAD_REQUEST:
        raise ServerError(f"{method} returned {answer.status}: {text[:200]!r}")
    return int(json.loads(answer.headers["ETag"]))
