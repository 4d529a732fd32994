"""Goodput second by second while nodes under full load meet new statements, and after one of them has restarted."""

from __future__ import annotations

import asyncio
import itertools
import statistics
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from http import HTTPStatus
from pathlib import Path
from random import Random
from typing import Final, NamedTuple

import msgspec
import uvloop

from benchmarks import clusters
from benchmarks.figures import Figure, Grid, Threshold
from benchmarks.load import closed_loop, requests
from benchmarks.load.orders import NAMESPACE, Index
from themis import ThemisClient
from tools.cluster import process as nodes
from tools.cluster.process import kill
from tools.cluster.state import NodeState

_ORDERS, _CUSTOMERS = 24_000, 4000
_CONNECTIONS_PER_NODE: Final = 16
_STATEMENTS: Final = 50
_DURATION_S: Final = 20
_WARM_S: Final = 5
"""The last seconds of a phase, which give its warm goodput."""
_SHOWN_S: Final = 6
_DEADLINE_S: Final = 2.0
_DOWN_S: Final = 3.0
"""Long enough for the other nodes to take over its shards."""


class Phase(NamedTuple):
    """The successes within the deadline, for each second."""

    name: str
    goodput: list[int]
    elections: int

    @property
    def warm(self) -> float:
        """The goodput at the end."""
        return statistics.mean(self.goodput[-_WARM_S:])


def measure(directory: Path, program: str = "") -> list[Phase]:
    """Run the phases on three nodes with default settings."""
    with clusters.running(directory, program=program) as cluster:
        with ThemisClient([cluster.nodes[0].endpoint], namespace=NAMESPACE, timeout=120) as db:
            db.collection("orders").put_many(
                {f"o{n}": {"customer": n % _CUSTOMERS, "total": n} for n in range(_ORDERS)}
            )
        Index(cluster.port, "orders", "customer").build()
        one, many = _requests(range(1)), _requests(range(1, _STATEMENTS + 1))
        return [
            uvloop.run(_phase("a first statement", cluster, cluster.nodes, one)),
            uvloop.run(_phase(f"{_STATEMENTS} new statements", cluster, cluster.nodes, many)),
            uvloop.run(_restart(cluster, many)),
        ]


def figures(phases: Sequence[Phase]) -> list[Figure]:
    """Compare each phase's third second with its end."""
    head = ("goodput in second", *map(str, range(1, _SHOWN_S + 1)), "warm")
    grid = Grid(head, tuple([(one.name, *map(str, one.goodput[:_SHOWN_S]), f"{one.warm:.0f}") for one in phases]))
    elections = sum([one.elections for one in phases])
    return [
        *[
            Figure(
                f"{one.name}: goodput in the third second, of the warm",
                one.goodput[2] / one.warm,
                "ratio",
                Threshold(0.8),
            )
            for one in phases
        ],
        Figure("elections during those cold starts", elections, "terms", Threshold(1, at_least=False), grid=grid),
    ]


def _requests(statements: Sequence[int]) -> list[bytes]:
    """Return indexed queries. Their texts differ in more than literals, so each needs a plan of its own."""
    chance, made = Random(1), []
    for number in itertools.islice(itertools.cycle(statements), _ORDERS):
        text = f"FOR o IN orders FILTER o.customer == @customer SORT o.total LIMIT 5 RETURN {{total{number}: o.total}}"
        body = {"query": text, "namespace": NAMESPACE, "params": {"customer": chance.randrange(_CUSTOMERS)}}
        made.append(requests.send("POST", "/query/aql", msgspec.json.encode(body)))
    return made


async def _load(targets: Sequence[NodeState], sent: Iterator[bytes]) -> list[closed_loop.Sample]:
    return await closed_loop.send([node.client_port for node in targets], _CONNECTIONS_PER_NODE * len(targets), sent)


async def _phase(name: str, cluster: clusters.Cluster, targets: Sequence[NodeState], sent: list[bytes]) -> Phase:
    before, end_s = _elections(cluster, targets), time.monotonic() + _DURATION_S
    samples = await _load(targets, itertools.takewhile(lambda _: time.monotonic() < end_s, itertools.cycle(sent)))
    good = Counter(
        [int(one.ended_s) for one in samples if one.status == HTTPStatus.OK and one.latency_s <= _DEADLINE_S]
    )
    return Phase(name, [good[second] for second in range(_DURATION_S)], _elections(cluster, targets) - before)


def _elections(cluster: clusters.Cluster, targets: Sequence[NodeState]) -> int:
    """Count terms, without the one that it takes to transfer each shard back to a restarted node."""
    leaders = clusters.leaders(cluster)
    return clusters.terms(cluster.state) - sum([len(leaders.led_by(node.id)) for node in targets])


async def _restart(cluster: clusters.Cluster, sent: list[bytes]) -> Phase:
    """Load a node from the moment that it is ready, while the others are under load throughout."""
    *others, node = cluster.nodes
    ended = asyncio.Event()
    beside = asyncio.create_task(
        _load(others, itertools.takewhile(lambda _: not ended.is_set(), itertools.cycle(sent)))
    )
    try:
        await asyncio.to_thread(kill, node)
        await asyncio.sleep(_DOWN_S)
        nodes.spawn(node)
        await asyncio.to_thread(nodes.wait_ready, node)
        return await _phase("a restarted node", cluster, [node], sent)
    finally:
        ended.set()
        await beside
