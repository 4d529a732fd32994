"""Failover time: repeatedly kills a leader under load and times until its shards accept writes again."""

from __future__ import annotations

import asyncio
import http.client
import signal
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from benchmarks import clusters
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.load import documents, mixed, requests
from benchmarks.load.paced import Plan, quantile
from benchmarks.servers import ServerError, connect
from themis import AsyncThemisClient, ThemisError, TlsOptions
from tools import credentials
from tools.cluster import forming
from tools.cluster import process as nodes
from tools.cluster.state import NodeState

FIRST_WRITE = "first write after kill -9 of a leader"
TARGET = Threshold(1.5, at_least=False)
_RATE_PER_S = 500.0
_SHARES = {mixed.READ: 0.9, mixed.KEYED_WRITE: 0.1}
_BEFORE_S = 1.5
_AFTER_S = 3.0
_TIMEOUT_S = 20.0
_ASK_TIMEOUT_S = 2.0
_PAUSE_S = 0.01
_DOCUMENT = {"name": "after the kill"}


@dataclass(slots=True)
class _FailoverTimes:
    """The seconds from each kill to the first write in each shard, and the SDK's errors."""

    plain_s: list[float] = field(default_factory=list)
    sdk_s: list[float] = field(default_factory=list)
    slowest_s: list[float] = field(default_factory=list)
    """The slowest shard of each kill."""
    sdk_calls: int = 0
    sdk_failed: dict[str, int] = field(default_factory=dict)


def measure(bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], kills: int) -> list[Figure]:
    """Kill and restart the leaders in turn under load, and time each failover."""
    taken = _FailoverTimes()
    for number in range(1, kills + 1):
        _kill_one(bench, cluster, keys, number, taken)
        bench.say(f"kill {number} of {kills}: all shards accept writes after {taken.slowest_s[-1]:.2f} s")
    failed = ", ".join(f"{count} x {what}" for what, count in sorted(taken.sdk_failed.items())) or "none"
    note = f"{kills} kills, {len(taken.plain_s)} elections"
    sdk_note = f"errors among {taken.sdk_calls:,} calls: {failed}"
    return [
        *_figures(FIRST_WRITE, taken.plain_s, note),
        *_figures("first SDK write after kill -9 of a leader", taken.sdk_s, sdk_note),
    ]


def _figures(name: str, taken_s: Sequence[float], note: str) -> list[Figure]:
    ascending = sorted(taken_s)
    series = Series(name, "s", tuple(taken_s))
    return [
        Figure(f"{name}, p50", quantile(ascending, 0.5), "s", None, (series,), note),
        Figure(f"{name}, p99", quantile(ascending, 0.99), "s", TARGET),
    ]


def _kill_one(bench: Bench, cluster: clusters.Cluster, keys: Sequence[str], number: int, taken: _FailoverTimes) -> None:
    """Kill a node under load, record the times, and restore the cluster."""
    leaders = clusters.leaders(cluster)
    leading = [node for node in cluster.nodes if leaders.led_by(node.id)]
    victim = leading[number % len(leading)]
    key_of = leaders.key_of_each_shard(keys)
    asked = {shard: key_of[shard] for shard in leaders.led_by(victim.id)}
    streams = mixed.streams(cluster, bench.scratch, keys, _SHARES)
    with mixed.started(Plan(_RATE_PER_S, _BEFORE_S + _AFTER_S, number, streams, ca=cluster.ca)) as load:
        plain_s = asyncio.run(_watch(cluster, victim, asked, taken))
        load.wait()  # requests to the killed node are expected to fail
    taken.plain_s += plain_s
    taken.slowest_s.append(max(plain_s))
    nodes.spawn(victim)
    cluster.state.save()
    nodes.wait_ready(victim)
    forming.wait_whole(cluster.state)
    clusters.wait_balanced(cluster)


async def _watch(
    cluster: clusters.Cluster, victim: NodeState, asked: Mapping[str, str], taken: _FailoverTimes
) -> list[float]:
    """Kill the node while SDK clients write; return the seconds until a direct write succeeds in each shard."""
    others = [node for node in cluster.nodes if node is not victim]
    killed = asyncio.Event()
    endpoints = [node.endpoint for node in cluster.nodes]
    async with AsyncThemisClient(endpoints, namespace="bench", tls=TlsOptions(cluster.ca)) as client:
        callers = [asyncio.create_task(_call(client, key, killed, taken)) for key in asked.values()]
        await asyncio.sleep(_BEFORE_S)
        at_s = time.monotonic()
        nodes.send(victim, signal.SIGKILL)
        killed.set()
        writes = [
            asyncio.to_thread(_write, others[index % len(others)], key) for index, key in enumerate(asked.values())
        ]
        try:
            plain = await asyncio.gather(*writes)
            async with asyncio.timeout(_TIMEOUT_S):
                called = await asyncio.gather(*callers)
        except TimeoutError as error:
            raise ServerError(f"the SDK clients had written nothing {_TIMEOUT_S:.0f} s after the kill") from error
        finally:
            for caller in callers:
                caller.cancel()
    nodes.wait_gone(victim)
    taken.sdk_s += [done_s - at_s for done_s in called]
    return [done_s - at_s for done_s in plain]


async def _call(client: AsyncThemisClient, key: str, killed: asyncio.Event, taken: _FailoverTimes) -> float:
    """Write through the SDK in a loop; return the time of the first success that began after the kill."""
    while True:
        counts = killed.is_set()
        taken.sdk_calls += 1
        try:
            await client.put("document", "people", key, _DOCUMENT)
        except ThemisError as error:
            taken.sdk_failed[type(error).__name__] = taken.sdk_failed.get(type(error).__name__, 0) + 1
        else:
            if counts:
                return time.monotonic()
        await asyncio.sleep(_PAUSE_S)


def _write(node: NodeState, key: str) -> float:
    """Retry a write until it succeeds, and return that time."""
    end_s = time.monotonic() + _TIMEOUT_S
    headers = credentials.authorization() | {"Content-Type": "application/json"}
    while time.monotonic() < end_s:
        connection = connect(node, _ASK_TIMEOUT_S)
        try:
            connection.request("PUT", requests.entity_path(key), documents.document(0), headers)
            answer = connection.getresponse()
            answer.read()
            if answer.status < http.client.BAD_REQUEST:
                return time.monotonic()
        except (OSError, http.client.HTTPException):
            pass
        finally:
            connection.close()
        time.sleep(_PAUSE_S)
    raise ServerError(f"{node.id} accepted no write within {_TIMEOUT_S:.0f} s of the kill")
