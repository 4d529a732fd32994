"""How soon an idle follower of the change feed sees a write, through the Python SDK on three nodes."""

from __future__ import annotations

import asyncio
import itertools
import time

from benchmarks import clusters
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.load.paced import quantile
from benchmarks.servers import ServerError
from themis import AsyncChangeFeed, AsyncThemisClient

BAR = Threshold(20, at_least=False)
_COLLECTION = "followed"
_IDLE_S = 0.02
"""Before each write, so that the follower is waiting again."""
_SEEN_TIMEOUT_S = 10.0


def run(bench: Bench) -> list[Figure]:
    """Write one document at a time. The follower uses one node, which leads a third of the shards."""
    with clusters.running(bench.scratch / "cluster") as cluster:
        bench.say("single writes, each awaited by a follower of the feed")
        endpoints = [f"http://{node.client_host}:{node.client_port}" for node in cluster.nodes]
        rounds = [
            asyncio.run(_round(endpoints[number % len(endpoints)], bench.effort.round_s))
            for number in range(bench.effort.rounds)
        ]
    written, seen = zip(*rounds, strict=True)
    return [
        _figure("from sending a write until a follower has it, p99", seen, 0.99, BAR),
        _figure("from sending a write until a follower has it, median", seen, 0.5, None),
        _figure("from sending a write until it is acknowledged, p99", written, 0.99, None),
    ]


def _figure(name: str, rounds: tuple[list[float], ...], share: float, bar: Threshold | None) -> Figure:
    series = Series(name, "ms", tuple(quantile(sorted(times_ms), share) for times_ms in rounds))
    return Figure(name, series.median, "ms", bar, (series,))


async def _round(endpoint: str, duration_s: float) -> tuple[list[float], list[float]]:
    """Return the milliseconds until each write was acknowledged, and until it was seen."""
    written_ms: list[float] = []
    seen_ms: list[float] = []
    async with AsyncThemisClient(endpoint) as writer, AsyncThemisClient(endpoint, discover=False) as follower:
        collection = writer.collection(_COLLECTION)
        await collection.put("first", {})
        async with follower.changes(_COLLECTION) as feed:
            until_s = time.monotonic() + duration_s
            for number in itertools.count():
                arrival = asyncio.create_task(_arrival_s(feed, f"k{number}"))
                await asyncio.sleep(_IDLE_S)
                sent_s = time.monotonic()
                await collection.put(f"k{number}", {"n": number})
                written_ms.append((time.monotonic() - sent_s) * 1000)
                seen_ms.append((await arrival - sent_s) * 1000)
                if sent_s >= until_s:
                    break
    return written_ms, seen_ms


async def _arrival_s(feed: AsyncChangeFeed, key: str) -> float:
    try:
        change = await asyncio.wait_for(anext(feed), _SEEN_TIMEOUT_S)
    except TimeoutError:
        raise ServerError(f"the feed did not deliver {key} within {_SEEN_TIMEOUT_S:.0f} s") from None
    if change.key != key:
        raise ServerError(f"the feed delivered {change.key} instead of {key}")
    return time.monotonic()
