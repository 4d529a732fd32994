"""Goodput against offered load on three nodes, for statements that update two indexed rows, beside a quiet tenant."""

from __future__ import annotations

import asyncio
import random
import time
from contextlib import AsyncExitStack
from typing import Final, NamedTuple

import msgspec

from benchmarks import clusters, cold_start
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold
from benchmarks.load import mixed, requests, wrk
from benchmarks.load.paced import LoadReport, Plan, Stream, StreamStatistics, WeightedTarget, quantile
from themis import AsyncThemisClient, ThemisClient, ThemisError

_STATEMENT: Final = "FOR a IN accounts FILTER a.number IN @pair UPDATE a WITH {balance: a.balance + 1} IN accounts"
_BUSY, _QUIET = "busy", "quiet"
_ROWS: Final = 5000
_DEADLINE_S: Final = 2.0
_QUIET_PER_S: Final = 5
_CONNECTIONS_MAX: Final = 1000
_SDK_CLIENTS: Final = 10
_HEAD: Final = ("offered load", "per second", "goodput", "refused", "p99, ms", "quiet tenant: served", "p99, ms")


class _Phase(NamedTuple):
    name: str
    rate_per_s: float
    duration_s: float
    busy: LoadReport
    quiet: LoadReport

    @property
    def goodput(self) -> float:
        return _in_time(self.busy) / self.duration_s

    def row(self) -> tuple[str, ...]:
        return (
            self.name,
            f"{self.rate_per_s:.0f}",
            f"{self.goodput:.0f}",
            f"{self.busy.failed.get('429', 0) / self.busy.requests:.0%}",
            f"{self.busy.latency_ms(0.99):.0f}",
            f"{_in_time(self.quiet) / self.quiet.requests:.0%}",
            f"{self.quiet.latency_ms(0.99):.0f}",
        )


def run(bench: Bench) -> list[Figure]:
    """Find the capacity in a closed loop, then offer multiples of it in an open loop; then measure cold starts."""
    duration_s, per_address = bench.effort.rounds * bench.effort.round_s, str(2 * _CONNECTIONS_MAX)
    program = str(bench.server or "")
    bench.say("starting three nodes")
    with clusters.running(
        bench.scratch / "cluster",
        program=program,
        limits__connections_per_address_max=per_address,
    ) as cluster:
        busy, quiet = _tenant(bench, cluster, _BUSY), _tenant(bench, cluster, _QUIET)
        terms = clusters.terms(cluster.state)
        wrk.run_spread(busy, len(busy), bench.effort.warm_up_s, 0)
        capacity, crowded = [wrk.run_spread(busy, count, duration_s, count).requests_per_s for count in (48, 300)]

        def offer(name: str, factor: float, *, through_sdk: bool = False) -> _Phase:
            bench.say(f"offering {name}")
            rate = factor * capacity
            with mixed.started(_plan(quiet, _QUIET_PER_S, duration_s)) as beside:
                if through_sdk:
                    report = asyncio.run(_send_through_sdk(cluster, rate, duration_s))
                else:
                    report = mixed.run(_plan(busy, rate, duration_s))
                return _Phase(name, rate, duration_s, report, beside.wait())

        curve = [offer(f"{factor:g} × capacity", factor) for factor in (0.5, 1, 2, 3)]
        retrying, after = offer("3 ×, by SDKs that retry", 3, through_sdk=True), offer("0.5 × right afterwards", 0.5)
        elections = clusters.terms(cluster.state) - terms
    bench.say("measuring cold starts")
    cold = cold_start.measure(bench.scratch / "cold", program)
    best, overloaded = max(capacity, *[one.goodput for one in curve]), curve[-1]
    grid = Grid(_HEAD, tuple([one.row() for one in (*curve, retrying, after)]))
    note = f"goodput counts successes within {_DEADLINE_S:g} s; the load generators share the nodes' cores"
    quiet_share, recovered = [_in_time(report) / report.requests for report in (overloaded.quiet, after.busy)]
    return [
        Figure(
            "goodput at 3 × capacity, of the best", overloaded.goodput / best, "ratio", Threshold(0.8), (), note, grid
        ),
        Figure("throughput of 300 connections, relative to 48", crowded / capacity, "ratio", Threshold(0.8)),
        Figure("requests of a quiet tenant that are served at 3 × capacity", quiet_share, "ratio", Threshold(0.99)),
        Figure("requests that are served right after the overload", recovered, "ratio", Threshold(0.99)),
        Figure("elections", elections, "terms", Threshold(1, at_least=False)),
        *cold_start.figures(cold),
    ]


def _tenant(bench: Bench, cluster: clusters.Cluster, namespace: str) -> list[wrk.Target]:
    """Load a namespace, and return its requests for each node."""
    with ThemisClient([cluster.nodes[0].endpoint], namespace=namespace, timeout=120) as db:
        db.collection("accounts").put_many({f"a{n}": {"number": n, "balance": 0} for n in range(_ROWS)})
        for field in ("number", "balance"):
            db.create_index("accounts", [field])
    source, targets = random.Random(1), []
    for node in cluster.nodes:
        pairs = [source.sample(range(_ROWS), 2) for _ in range(2 * _ROWS)]
        bodies = [{"query": _STATEMENT, "namespace": namespace, "params": {"pair": pair}} for pair in pairs]
        sent = [requests.send("POST", "/query/aql", msgspec.json.encode(body)) for body in bodies]
        file = requests.write_file(bench.scratch / f"{namespace}-{node.id}.requests", sent)
        targets.append(wrk.Target(node.client_host, node.client_port, file))
    return targets


def _plan(targets: list[wrk.Target], rate_per_s: float, duration_s: float) -> Plan:
    stream = Stream("statements", 1, [WeightedTarget(one.host, one.port, str(one.requests)) for one in targets])
    return Plan(rate_per_s, duration_s, 1, [stream], connections_max=_CONNECTIONS_MAX)


async def _send_through_sdk(cluster: clusters.Cluster, rate_per_s: float, duration_s: float) -> LoadReport:
    results, source, count = StreamStatistics("statements", {}, [], []), random.Random(2), int(rate_per_s * duration_s)
    endpoints, delays_ms = [node.endpoint for node in cluster.nodes], []

    async def send(db: AsyncThemisClient, due_s: float) -> None:
        delays_ms.append((time.monotonic() - due_s) * 1000)
        try:
            await db.query(_STATEMENT, pair=source.sample(range(_ROWS), 2))
            results.latencies_ms.append((time.monotonic() - due_s) * 1000)
        except ThemisError as error:
            cause = str(getattr(error, "status", None) or type(error).__name__)
            results.failed[cause] = results.failed.get(cause, 0) + 1

    async with AsyncExitStack() as stack, asyncio.TaskGroup() as tasks:
        clients = [
            await stack.enter_async_context(AsyncThemisClient(endpoints, namespace=_BUSY, timeout=2 * _DEADLINE_S))
            for _ in range(_SDK_CLIENTS)
        ]
        began_s = time.monotonic()
        for number in range(count):
            if (wait_s := (due_s := began_s + number / rate_per_s) - time.monotonic()) > 0:
                await asyncio.sleep(wait_s)
            tasks.create_task(send(clients[number % _SDK_CLIENTS], due_s))
    return LoadReport(count, quantile(sorted(delays_ms), 0.99), [results])


def _in_time(report: LoadReport) -> int:
    return sum([latency_ms <= 1000 * _DEADLINE_S for stream in report.streams for latency_ms in stream.latencies_ms])
