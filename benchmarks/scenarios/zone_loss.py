"""What the loss of one of three zones costs a cluster that began in one: writes, and the time until it is writable."""

from __future__ import annotations

import asyncio
import signal
import statistics
import time
from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple
from uuid import uuid4

from benchmarks import clusters
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.servers import ServerError
from themis import AsyncThemisClient, ThemisError
from tools.cluster import forming, process
from tools.cluster.process import kill
from tools.cluster.state import NodeState
from tools.waiting import wait_for

FAULTS: Final = {"crashes": signal.SIGKILL, "goes silent": signal.SIGSTOP}
WRITABLE: Final = "a zone {fault}: until every shard accepts writes"
LOST: Final = "a zone {fault}: acknowledged writes lost"
_LATER_ZONES: Final = ("b", "c", "b", "c")
_RATE_PER_S: Final = 100
_BEFORE_S: Final = 2.0
_AFTER_S: Final = 15.0
"""Longer than the SDK's attempt timeout."""
_SETTLED_TIMEOUT_S: Final = 180.0
_BATCH: Final = 500


class _Write(NamedTuple):
    key: str
    began_s: float
    ended_s: float
    is_acknowledged: bool


class _Round(NamedTuple):
    writable_s: float
    lost: int
    failed: int
    writes: int


def run(bench: Bench) -> list[Figure]:
    """Grow from three nodes in one zone to seven in three. Then stop the zone with the most leaders, under load."""
    figures = []
    with clusters.running(bench.scratch / "cluster", node__rack="a") as cluster:
        _grow(cluster)
        for fault, number in FAULTS.items():
            rounds = []
            for _ in range(bench.effort.rounds):
                rounds.append(last := _lose_zone(cluster, number))
                bench.say(f"a zone {fault}: writable after {last.writable_s:.2f} s, {last.lost} writes lost")
            figures += _figures(fault, rounds)
    return figures


def _figures(fault: str, rounds: Sequence[_Round]) -> list[Figure]:
    seconds = Series("rounds", "s", tuple(one.writable_s for one in rounds))
    note = f"{sum(one.failed for one in rounds):,} of {sum(one.writes for one in rounds):,} calls failed"
    return [
        Figure(
            WRITABLE.format(fault=fault),
            statistics.median(seconds.rounds),
            "s",
            Threshold(3, at_least=False),
            (seconds,),
        ),
        Figure(
            LOST.format(fault=fault), sum(one.lost for one in rounds), "writes", Threshold(1, at_least=False), (), note
        ),
    ]


def _grow(cluster: clusters.Cluster) -> None:
    token = forming.join_token(cluster.nodes[0])
    for zone in _LATER_ZONES:
        node = forming.newcomer(cluster.state, f"node-{len(cluster.nodes) + 1}", token, {"node.rack": zone})
        cluster.nodes.append(node)
        process.spawn(node)
        process.wait_ready(node)
    clusters.wait_for_copies(cluster)


def _wait_until_settled(cluster: clusters.Cluster) -> None:
    def is_settled() -> bool:
        status = process.ask_json(cluster.nodes[0], "/api/admin/status")
        return bool(status) and not any(one["groups_lost"] for one in status["failure_domains"] if one.get("rack"))

    forming.wait_whole(cluster.state)
    wait_for(is_settled, "the cluster to report that it survives a zone", _SETTLED_TIMEOUT_S, process.POLL_S)
    clusters.wait_balanced(cluster)


def _lose_zone(cluster: clusters.Cluster, number: signal.Signals) -> _Round:
    _wait_until_settled(cluster)
    leaders, zones = clusters.leaders(cluster), {node.id: node.settings["node.rack"] for node in cluster.nodes}
    ((zone, _),) = Counter(zones[node_id] for node_id in leaders.of_shard.values()).most_common(1)
    victims = [node for node in cluster.nodes if zones[node.id] == zone]
    writes, lost_at_s = asyncio.run(_write_across_loss(cluster, victims, number))
    acknowledged = [write for write in writes if write.is_acknowledged]
    survivors = [node.endpoint for node in cluster.nodes if node not in victims]
    lost = asyncio.run(_count_missing(survivors, [write.key for write in acknowledged]))
    for node in victims:
        kill(node)
        process.spawn(node)
    for node in victims:
        process.wait_ready(node)
    first_s: dict[str, float] = {}
    for write in sorted(acknowledged, key=lambda write: write.ended_s):
        if write.began_s > lost_at_s:
            first_s.setdefault(leaders.shard_of(write.key), write.ended_s)
    if stopped := set(leaders.table.shard_ids()) - first_s.keys():
        raise ServerError(f"{', '.join(sorted(stopped))} accepted no write without zone {zone}")
    return _Round(max(first_s.values()) - lost_at_s, lost, len(writes) - len(acknowledged), len(writes))


async def _write_across_loss(
    cluster: clusters.Cluster, victims: Sequence[NodeState], number: signal.Signals
) -> tuple[list[_Write], float]:
    """Send writes at a fixed rate through one SDK client; return them, and when the nodes got the signal."""
    calls: list[asyncio.Task[_Write]] = []
    async with AsyncThemisClient([node.endpoint for node in cluster.nodes]) as db:

        async def write(key: str) -> _Write:
            began_s = time.monotonic()
            try:
                await db.put("document", "writes", key, {"text": "x" * 200})
            except ThemisError:
                return _Write(key, began_s, time.monotonic(), is_acknowledged=False)
            return _Write(key, began_s, time.monotonic(), is_acknowledged=True)

        async def send(duration_s: float) -> None:
            began_s = time.monotonic()
            for sent in range(round(duration_s * _RATE_PER_S)):
                await asyncio.sleep(began_s + sent / _RATE_PER_S - time.monotonic())
                calls.append(asyncio.create_task(write(str(uuid4()))))

        await db.put("document", "writes", "first", {})
        await send(_BEFORE_S)
        for node in victims:
            process.send(node, number)
        lost_at_s = time.monotonic()
        await send(_AFTER_S)
        return await asyncio.gather(*calls), lost_at_s


async def _count_missing(endpoints: Sequence[str], keys: Sequence[str]) -> int:
    async with AsyncThemisClient(endpoints) as db:
        batches = [keys[start : start + _BATCH] for start in range(0, len(keys), _BATCH)]
        return sum([(await db.batch_get("document", "writes", batch)).count(None) for batch in batches])
