"""The capacity of growing clusters, in the layouts that they choose for small data and for data that they spread.

The nodes share a machine. With a core each the busiest would limit them, so capacity is requests per CPU-second of it.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import product
from pathlib import Path
from random import Random
from typing import Final

from benchmarks import clusters, process, servers
from benchmarks.application import data
from benchmarks.application.clients import strip_system_attributes
from benchmarks.application.requests import REQUESTS, Request
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Series, Threshold, number
from benchmarks.load import requests, wrk
from benchmarks.load.orders import NAMESPACE
from benchmarks.load.rows import store
from themis import AsyncThemisClient, ThemisClient, ThemisError
from tools.calibration import calibration_s

NODE_COUNTS: Final = (3, 6, 12)
ROUNDS: Final = 3
SIZES: Final = data.Sizes(4000)
"""The requests read as much at any size."""
MIX: Final = f"all {len(REQUESTS)} requests"
KEYS: Final = "get by key"
TENANTS: Final = [f"tenant{number}" for number in range(24)]
TENANT_SIZES: Final = data.Sizes(400)
_TENANT_NAMES: Final = (
    "user by key",
    "a user's last ten orders",
    "page of 50 orders after a time",
    "order with its user",
    "a user's orders by status",
    "insert an order",
)
TENANT_REQUESTS: Final = [one for one in REQUESTS if one.name in _TENANT_NAMES]
"""Those that need only two collections and two indexes, so that the tenants are soon loaded."""
_TENANT_INDEXES: Final = (("user", "created"), ("created",))
TENANT_MIX: Final = f"{len(TENANT_REQUESTS)} requests of {len(TENANTS)} colocated tenants"
GOALS: Final = {
    (MIX, "small"): 2.0,
    (MIX, "spread"): 1.3,
    (TENANT_MIX, "spread"): 3.5,
    (KEYS, "small"): 3.5,
    (KEYS, "spread"): 3.5,
}
"""The capacity of the largest cluster relative to the smallest, by workload and data."""
_SPLIT_MIB: Final = 4
_BALLAST_MIB: Final = 10 * _SPLIT_MIB
"""More than a cluster replicates fully, and too little for a second shard per node."""
_BALLAST_DOCUMENT_BYTES: Final = 64 << 10
_UNIQUE: Final = frozenset({"email", "phone", "handle", "token"})
_IN_FLIGHT_PER_NODE: Final = 4
_CONNECTIONS_PER_NODE: Final = 64
"""A node at its capacity has a queue, and confirms many reads with one barrier."""
_PASSES_PER_NODE: Final = 2
"""How often a round of the mix has each request."""
_TENANT_PASSES_PER_NODE: Final = 3
"""Their requests are cheap, and the work of a round must outweigh a node's idle CPU time."""
_WARM_UP_ROUNDS: Final = 3
_KEYS_S: Final = 2
_BUILDS_MAX: Final = 8
_TIMEOUT_S: Final = 600
_IDLE_S: Final = 2.0
_CALIBRATION_STEPS: Final = 2_000_000
_REFERENCE_S: Final = 0.15
"""The clusters run minutes apart, so all CPU times are scaled to a core that needs this long for the calibration."""

Capacities = Mapping[tuple[str, str], Series]
"""By workload and data, as in `GOALS`."""


def run(bench: Bench) -> list[Figure]:
    """Measure each cluster in turn; raises `ServerError` if spreading its data changes an answer."""
    try:
        return figures({count: measure_cluster(bench, count) for count in NODE_COUNTS})
    except (ThemisError, wrk.WrkError) as error:
        raise servers.ServerError(str(error)) from error


def measure_cluster(bench: Bench, count: int) -> Capacities:
    """Measure a cluster with the application's data, and again once more data has made it split."""
    folder, limit = bench.scratch / f"nodes-{count}", f"{_SPLIT_MIB}MiB"
    with (
        clusters.running(folder, count, query__result_cache_bytes_max="0", cluster__split_bytes=limit) as cluster,
        ThemisClient(cluster.endpoints, namespace=NAMESPACE, timeout=_TIMEOUT_S) as client,
    ):
        load(client, cluster.port, bench.scratch)
        small = _measure(bench, cluster, "small")
        before = answers(client)
        bench.say(f"{count} nodes: adding data until they spread it")
        for at in range((_BALLAST_MIB << 20) // _BALLAST_DOCUMENT_BYTES):
            client.put("document", "ballast", data.key_of("ballast", at), {"text": "x" * _BALLAST_DOCUMENT_BYTES})
        clusters.wait_for_shards(cluster, count)
        if changed := [name for name, rows in answers(client).items() if rows != before[name]]:
            raise servers.ServerError(f"{changed[0]}: the answer of {count} nodes changed when they spread the data")
        spread = _measure(bench, cluster, "spread")
        _load_tenants(client, cluster.port, bench.scratch)
        clusters.wait_balanced(cluster)
        tenants = partial(_send_as_tenants, cluster, Random(count))
        return {**small, **spread, **_measure_each(bench, cluster, "spread", {TENANT_MIX: tenants})}


def load(client: ThemisClient, port: int, scratch: Path) -> None:
    """Store the application's documents, and build its indexes."""
    for rows in data.write_files(scratch, SIZES):
        store(port, data.urns(rows.name), rows)

    def build(index: tuple[str, Sequence[str]]) -> None:
        collection, fields = index
        client.create_index(collection, list(fields), unique=fields[0] in _UNIQUE, wait=True, timeout=_TIMEOUT_S)

    with ThreadPoolExecutor(_BUILDS_MAX) as threads:
        list(threads.map(build, data.indexes()))


def _load_tenants(client: ThemisClient, port: int, scratch: Path) -> None:
    files = [rows for rows in data.write_files(scratch, TENANT_SIZES) if rows.name in ("users", "orders")]

    def fill(tenant: str) -> None:
        for rows in files:
            store(port, data.urns(rows.name, tenant), rows)
        for fields in _TENANT_INDEXES:
            client.with_options(namespace=tenant).create_index("orders", list(fields), wait=True, timeout=_TIMEOUT_S)

    for tenant in TENANTS:  # in turn, so that each goes to the shard with the fewest
        client.create_namespace(tenant, placement="colocated")
    with ThreadPoolExecutor(_BUILDS_MAX) as threads:
        list(threads.map(fill, TENANTS))


def answers(client: ThemisClient) -> dict[str, object]:
    """Return the answer to each read, always for the same parameters."""
    return {
        one.name: one.comparable(strip_system_attributes(client.query(one.aql, one.draw(SIZES, Random(one.name)))))
        for one in REQUESTS
        if one.written_before
    }


def send(cluster: clusters.Cluster, chosen: Sequence[Request], chance: Random, in_flight: int) -> int:
    """Send requests in a random order, where the SDK routes them; return their number."""
    return _send(cluster, [(NAMESPACE, one) for one in chosen], SIZES, chance, in_flight)


def _send_as_tenants(cluster: clusters.Cluster, chance: Random) -> int:
    count = len(cluster.nodes)
    chosen = list(product(TENANTS, TENANT_REQUESTS)) * (_TENANT_PASSES_PER_NODE * count)
    return _send(cluster, chosen, TENANT_SIZES, chance, _IN_FLIGHT_PER_NODE * count)


def _send(
    cluster: clusters.Cluster, chosen: Sequence[tuple[str, Request]], sizes: data.Sizes, chance: Random, in_flight: int
) -> int:
    left = chance.sample(chosen, len(chosen))

    async def work(clients: Mapping[str, AsyncThemisClient]) -> None:
        while left:
            namespace, request = left.pop()
            await clients[namespace].query(request.aql, request.draw(sizes, chance))

    async def send_all() -> None:
        async with AsyncThemisClient(cluster.endpoints, namespace=NAMESPACE, timeout=_TIMEOUT_S) as client:
            clients = {namespace: client.with_options(namespace=namespace) for namespace in dict(chosen)}
            await asyncio.gather(*[work(clients) for _ in range(in_flight)])

    asyncio.run(send_all())
    return len(chosen)


def _measure(bench: Bench, cluster: clusters.Cluster, layout: str) -> Capacities:
    count = len(cluster.nodes)
    mix = partial(send, cluster, REQUESTS * (_PASSES_PER_NODE * count), Random(layout), _IN_FLIGHT_PER_NODE * count)
    return _measure_each(bench, cluster, layout, {MIX: mix, KEYS: partial(_get, _key_targets(bench, cluster), count)})


def _measure_each(
    bench: Bench, cluster: clusters.Cluster, layout: str, workloads: Mapping[str, Callable[[], int]]
) -> Capacities:
    """Warm the nodes up with the first workload, and then measure each."""
    count, warm_up = len(cluster.nodes), next(iter(workloads.values()))
    for _ in range(_WARM_UP_ROUNDS):
        warm_up()
    process.wait_until_quiet(*cluster.pids)
    idle = _cpu_s(cluster.pids, partial(time.sleep, _IDLE_S))
    measured = {}
    for workload, work in workloads.items():
        rates = tuple(_capacity(cluster.pids, [cpu_s / _IDLE_S for cpu_s in idle], work) for _ in range(ROUNDS))
        series = measured[workload, layout] = Series(f"{count} nodes", "requests/s", rates)
        bench.say(f"{count} nodes, {layout} data, {workload}: {number(series.median)} requests/s")
    return measured


def _key_targets(bench: Bench, cluster: clusters.Cluster) -> list[wrk.Target]:
    """Route as the SDKs do, which are too slow to keep the nodes busy."""
    keys = [data.key_of("users", at) for at in range(SIZES.of("users"))]
    made = {at: requests.get(f"/entity/{data.urns('users')}{key}") for at, key in enumerate(keys)}
    if not cluster.topology().get("fully_replicated"):
        return clusters.spread(cluster, bench.scratch, "keys", keys, made).targets
    file = requests.write_file(bench.scratch / "keys.requests", made.values())
    return [wrk.Target(node.client_host, node.client_port, file) for node in cluster.nodes]


def _get(targets: Sequence[wrk.Target], count: int) -> int:
    return wrk.run_spread(targets, _CONNECTIONS_PER_NODE * count, _KEYS_S, 0).requests


def _cpu_s(pids: Sequence[int], work: Callable[[], object]) -> list[float]:
    clocks = [process.CpuClock([pid]) for pid in pids]
    work()
    return [clock.elapsed_s() for clock in clocks]


def _capacity(pids: Sequence[int], idle_cores: Sequence[float], work: Callable[[], int]) -> float:
    done: list[int] = []
    before_s, began_s = calibration_s(_CALIBRATION_STEPS), time.monotonic()
    used_s = _cpu_s(pids, lambda: done.append(work()))
    took_s = time.monotonic() - began_s
    slowness = (before_s + calibration_s(_CALIBRATION_STEPS)) / 2 / _REFERENCE_S
    return slowness * done[0] / max(cpu_s - idle * took_s for cpu_s, idle in zip(used_s, idle_cores, strict=True))


def figures(results: Mapping[int, Capacities]) -> list[Figure]:
    """Compare the largest cluster with the smallest."""
    least, most = min(results), max(results)
    rows = tuple(
        (f"{workload}, {layout} data", *(number(one[workload, layout].median) for one in results.values()))
        for workload, layout in GOALS
    )
    grid = Grid(("requests per CPU-second of the busiest node", *(f"{count} nodes" for count in results)), rows)
    return [
        Figure(
            f"{name}: {most} nodes, relative to {least}",
            results[most][key].median / results[least][key].median,
            "× capacity",
            Threshold(goal, at_least=True),
            (results[most][key], results[least][key]),
            grid=grid if at == 0 else None,
        )
        for at, ((key, goal), (name, *_)) in enumerate(zip(GOALS.items(), rows, strict=True))
    ]
