"""The CPU time of the application's requests as the cluster grows, under each placement."""

from __future__ import annotations

import statistics
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from enum import Enum, auto
from functools import partial
from random import Random
from typing import Final, NamedTuple

from benchmarks import clusters, process, servers
from benchmarks.application import layouts
from benchmarks.application.clients import strip_system_attributes
from benchmarks.application.data import Sizes
from benchmarks.application.layouts import Layout
from benchmarks.application.requests import REQUESTS, Request
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Series, Threshold, number
from themis import ThemisClient, ThemisError

NODE_COUNTS: Final = (1, 3, 6, 12)
_SHARDS_PER_NODE: Final = 4
_CLIENTS: Final = 8
_REQUESTS_PER_CLIENT: Final = len(REQUESTS)
"""In one round, so that a round of the mix has every request equally often."""
_WARM_UP_ROUNDS: Final = 3
ROUNDS: Final = 3
_ORDERS: Final = 4000
"""The requests read as much at any size, and eight copies have to be loaded."""
_IDLE_S: Final = 2.0
_TARGET_RATE: Final = 100_000
_MS: Final = 1000

Operation = Callable[[ThemisClient, Sizes, Random], object]
"""Sends one request, and returns what must be the same on every cluster."""


class Kind(Enum):
    """Which figures a workload counts towards."""

    ROUTED = auto()
    SCATTER = auto()
    MIX = auto()
    OTHER = auto()


class Workload(NamedTuple):
    """One row of the table."""

    request: str
    layout: Layout
    kind: Kind
    operations: Sequence[Operation]
    is_read_only: bool

    @property
    def name(self) -> str:
        """Its request and layout."""
        return f"{self.request} ({self.layout.name})"


class Measurement(NamedTuple):
    """The cost of a workload on one cluster, and the answers of its last round."""

    cpu_ms: Series
    answers: object


Results = Mapping[int, Mapping[str, Measurement]]
"""By the number of nodes and the name of the workload."""


def run(bench: Bench) -> list[Figure]:
    """Measure every workload on each cluster in turn; raises `ServerError` if their answers differ."""
    chosen = workloads(Sizes(_ORDERS))
    try:
        return figures(chosen, {count: measure_cluster(bench, count, chosen) for count in NODE_COUNTS})
    except ThemisError as error:
        raise servers.ServerError(str(error)) from error


def workloads(sizes: Sizes) -> list[Workload]:
    """Return the workloads, reads first: concurrent writes leave different data on each cluster."""
    hashed, indexed, colocated = every = layouts.layouts(sizes)
    requests = {request.name: request for request in REQUESTS}

    def single(name: str, layout: Layout, kind: Kind) -> Workload:
        return Workload(name, layout, kind, [partial(_query, requests[name])], bool(requests[name].written_before))

    mix = [partial(_query, request) for request in REQUESTS]
    return [
        Workload("get by key", hashed, Kind.OTHER, [_get], is_read_only=True),
        single("user by email", hashed, Kind.ROUTED),
        single("a user's last ten orders", hashed, Kind.SCATTER),
        single("a user's last ten orders", indexed, Kind.ROUTED),
        single("a user's last ten orders", colocated, Kind.ROUTED),
        single("followers", hashed, Kind.OTHER),
        single("followers", indexed, Kind.OTHER),
        single("followers", colocated, Kind.ROUTED),
        single("upsert a session by index", hashed, Kind.ROUTED),
        *(single("insert an order", layout, Kind.OTHER) for layout in every),
        *(Workload(f"all {len(mix)} requests", layout, Kind.MIX, mix, is_read_only=False) for layout in every),
    ]


def _get(client: ThemisClient, sizes: Sizes, chance: Random) -> object:
    return client.get("document", "users", sizes.key("users", chance))


def _query(request: Request, client: ThemisClient, sizes: Sizes, chance: Random) -> object:
    return request.comparable(strip_system_attributes(client.query(request.aql, request.draw(sizes, chance))))


def measure_cluster(bench: Bench, count: int, chosen: Sequence[Workload]) -> dict[str, Measurement]:
    """Form a cluster, load the layouts, and measure each workload on it."""
    folder, shards = bench.scratch / f"nodes-{count}", count * _SHARDS_PER_NODE
    with (
        clusters.running(folder, count, shards=shards, query__result_cache_bytes_max="0") as cluster,
        ExitStack() as stack,
    ):
        endpoints = [f"http://{node.client_host}:{node.client_port}" for node in cluster.nodes]
        clients = [stack.enter_context(ThemisClient(endpoints)) for _ in range(_CLIENTS)]
        for layout in {workload.layout.name: workload.layout for workload in chosen}.values():
            bench.say(f"{_nodes(count)}: loading the data ({layout.name})")
            layouts.load(clients[0], cluster.port, layout, bench.scratch)
        cluster.wait_balanced()
        idle_cores = process.idle_cores(cluster.pids, _IDLE_S)
        results = {}
        for workload in chosen:
            seeds = range(_WARM_UP_ROUNDS + ROUNDS)
            taken = [_round(clients, cluster.pids, idle_cores, workload, seed) for seed in seeds]
            costs, answers = zip(*taken[_WARM_UP_ROUNDS:], strict=True)
            series = Series(f"{_nodes(count)}: {workload.name}", "CPU-ms", costs)
            bench.say(f"{series.name}: {number(series.median)} CPU-ms")
            results[workload.name] = Measurement(series, answers[-1])
        return results


def _round(
    clients: Sequence[ThemisClient], pids: Sequence[int], idle_cores: float, workload: Workload, seed: int
) -> tuple[float, object]:
    layout, operations = workload.layout, workload.operations

    def send(index: int) -> list[object]:
        chance = Random(f"{workload.request} {seed} {index}")
        tenants = [clients[index].with_options(namespace=namespace) for namespace in layout.namespaces]
        order = chance.sample(range(_REQUESTS_PER_CLIENT), _REQUESTS_PER_CLIENT)
        return [operations[one % len(operations)](chance.choice(tenants), layout.sizes, chance) for one in order]

    clock, begun_s = process.CpuClock(pids), time.monotonic()
    with ThreadPoolExecutor(len(clients)) as threads:
        answers = list(threads.map(send, range(len(clients))))
    cpu_s = clock.elapsed_s() - idle_cores * (time.monotonic() - begun_s)
    return _MS * cpu_s / (len(clients) * _REQUESTS_PER_CLIENT), answers


def figures(chosen: Sequence[Workload], results: Results) -> list[Figure]:
    """Compare the clusters; raises `ServerError` if a read's answers differ from those of one node."""
    for count, measured in results.items():
        for one in chosen:
            if one.is_read_only and measured[one.name].answers != results[1][one.name].answers:
                raise servers.ServerError(f"{one.name}: the answers of {count} nodes differ from those of one")
    most = max(results)

    def cpu_ms(workload: Workload, count: int) -> float:
        return results[count][workload.name].cpu_ms.median

    def growth(workload: Workload, base: int, limit: float) -> Figure:
        name, ratio = (
            f"{workload.name}: {most} nodes, relative to {base}",
            cpu_ms(workload, most) / cpu_ms(workload, base),
        )
        series = tuple(results[count][workload.name].cpu_ms for count in (most, base))
        return Figure(name, ratio, "× CPU time", Threshold(limit, at_least=False), series)

    def cores(workload: Workload) -> Figure:
        name = f"{workload.name}: {_TARGET_RATE:,} requests/s at the cost on {most} nodes"
        return Figure(name, cpu_ms(workload, most) * _TARGET_RATE / _MS, "busy cores")

    short = [one for one in chosen if one.kind in {Kind.ROUTED, Kind.SCATTER}]
    mean = statistics.geometric_mean(cpu_ms(one, 3) / cpu_ms(one, 1) for one in short)
    rows = tuple((one.name, *(number(cpu_ms(one, count)) for count in results)) for one in chosen)
    grid = Grid(("CPU-ms per request", *map(_nodes, results)), rows)
    goal = Threshold(2.2, at_least=False)
    return [
        Figure("short queries, geometric mean: 3 nodes, relative to 1", mean, "× CPU time", goal, grid=grid),
        *(growth(one, 3, 1.5) for one in chosen if one.kind is Kind.ROUTED),
        *(growth(one, 1, 12) for one in chosen if one.kind is Kind.SCATTER),
        *(cores(one) for one in chosen if one.kind is Kind.MIX),
    ]


def _nodes(count: int) -> str:
    return "1 node" if count == 1 else f"{count} nodes"
