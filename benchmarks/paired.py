"""`python -m benchmarks.paired`: the server's CPU time per request, relative to the previous release.

Both clusters run side by side, and get the same requests in alternating rounds. Their idle CPU time is subtracted.
"""

from __future__ import annotations

import argparse
import contextlib
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from http import HTTPStatus
from pathlib import Path
from random import Random
from typing import Any, Final, NamedTuple

import msgspec
import uvloop

from benchmarks import clusters, process, report, rounds, servers
from benchmarks.application import data
from benchmarks.application.clients import ThemisConnection, query_body
from benchmarks.application.requests import REQUESTS, Request
from benchmarks.application.shapes import ALL_REQUESTS
from benchmarks.clusters import Cluster
from benchmarks.figures import number, paired_ratio
from benchmarks.load import closed_loop
from benchmarks.load.paced import quantile
from benchmarks.load.requests import send as http_request
from benchmarks.rounds import Effort
from benchmarks.scenarios import tpcc
from benchmarks.tpcc.data import Scale, generate
from benchmarks.tpcc.themisdb import Placement, ThemisSystem
from benchmarks.tpcc.transactions import Form
from tools import previous, tree

_TPCC: Final[dict[str, Placement]] = {"TPC-C, default namespace": "hashed", "TPC-C, colocated": "colocated"}
_MIX_REQUESTS: Final = 2000
"""In one round."""
_IDLE_S: Final = 1.0
_MS: Final = 1000


class Load(NamedTuple):
    """The size of a run."""

    rounds: int
    requests: Sequence[Request]
    orders: int
    clients: int
    repeats: int
    """Of a request by each client in one round."""
    scale: Scale
    transactions: int
    """In one round, or half as many on several nodes. Each hundred has the exact mix."""

    @property
    def effort(self) -> Effort:
        """The rounds, which end by count and not by time."""
        return Effort(self.rounds, round_s=0, warm_up_s=0)

    def repeats_of(self, request: Request, nodes: int) -> int:
        """Return fewer repeats on several nodes, where requests cost more: a search takes a worker on each."""
        if nodes == 1:
            return self.repeats
        return 1 if " SEARCH " in request.aql else self.repeats // 4


_SHORT: Final = Load(3, REQUESTS, 4000, 10, 18, tpcc.QUICK_SCALE, 200)
_LONG: Final = Load(7, ALL_REQUESTS, 20_000, 16, 36, tpcc.SCALE, 600)

Row = tuple[str, ...]


class Meter:
    """Measures a cluster that is idle now."""

    def __init__(self, cluster: Cluster) -> None:
        self._pids = cluster.pids
        self._idle_cores = process.idle_cores(self._pids, _IDLE_S)

    def contender(self, send: Callable[[int], object], count: int) -> Callable[[float, int], float]:
        """Return what measures the CPU-ms per request of `send`, which takes a seed and sends `count` requests."""

        def measure(_duration_s: float, seed: int) -> float:
            clock, began_s = process.CpuClock(self._pids), time.monotonic()
            send(seed)
            return _MS * (clock.elapsed_s() - self._idle_cores * (time.monotonic() - began_s)) / count

        return measure


def main(arguments: Sequence[str]) -> int:
    """Print a table for each size of cluster."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.paired", description="Compare CPU time with a release.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help="only these requests, or TPC-C")
    parser.add_argument("--nodes", type=int, nargs="+", default=[1, 5], metavar="N", help="default: 1 5")
    parser.add_argument("--long", action="store_true", help="more requests, data, clients and rounds")
    parser.add_argument("--rounds", type=int, metavar="N", help=f"default: {_SHORT.rounds}, or {_LONG.rounds}")
    parser.add_argument("--mix", action="store_true", help="interleave the requests, and also compare the p99")
    parser.add_argument("--clients", type=int, metavar="N", help=f"default: {_SHORT.clients}, or {_LONG.clients}")
    options = parser.parse_args(arguments)
    load = _LONG if options.long else _SHORT
    requests = [request for request in load.requests if re.search(options.only, request.name)]
    load = load._replace(
        requests=requests, rounds=options.rounds or load.rounds, clients=options.clients or load.clients
    )
    forms_of = {name: [form for form in Form if re.search(options.only, f"{name}, {form}")] for name in _TPCC}
    transactions = {name: forms for name, forms in forms_of.items() if forms}
    if not requests and not transactions:
        parser.error(f"no request matches {options.only!r}; see benchmarks/application/")
    release = previous.prepare()
    builds: dict[str, dict[str, Any]] = {"now": {}, release.version: {"program": str(release.program)}}
    if requests:  # among so few documents, the result cache would answer the costly ones
        for build in builds.values():
            build["query__result_cache_bytes_max"] = "0"
    for count in options.nodes:
        with tempfile.TemporaryDirectory(prefix="paired-", dir=tree.CACHE) as folder, contextlib.ExitStack() as stack:
            both = [
                stack.enter_context(clusters.running(Path(folder, name), count, **build))
                for name, build in builds.items()
            ]
            head = (f"CPU-ms, nodes: {count}", "now", release.version, "ratio", "range")
            if requests:
                tables = data.write_files(Path(folder), data.Sizes(load.orders))
                for cluster in both:
                    data.load_themis(cluster.port, tables)
                print(
                    report.table(head, list((_mix if options.mix else _application)(load, both))),
                    end="\n\n",
                    flush=True,
                )
            for name, forms in transactions.items():
                print(report.table(head, list(_transactions(name, forms, load, both))), end="\n\n", flush=True)
    return 0


def _mix(load: Load, both: Sequence[Cluster]) -> Iterator[Row]:
    sizes = data.Sizes(load.orders)

    def send(cluster: Cluster, p99_ms: list[float], seed: int) -> None:
        chance = Random(seed)
        drawn = chance.choices(load.requests, k=_MIX_REQUESTS)
        bodies = [msgspec.json.encode(query_body(one, one.draw(sizes, chance))) for one in drawn]
        sent = iter([http_request("POST", "/query/aql", body) for body in bodies])
        samples = uvloop.run(closed_loop.send([node.client_port for node in cluster.nodes], load.clients, sent))
        if failed := [one.status for one in samples if one.status != HTTPStatus.OK]:
            raise servers.ServerError(f"{len(failed)} requests of the mix failed, the first with status {failed[0]}")
        p99_ms.append(_MS * quantile(sorted([one.latency_s for one in samples]), 0.99))

    tails: list[list[float]] = [[], []]
    contenders = [
        Meter(cluster).contender(partial(send, cluster, p99_ms), _MIX_REQUESTS)
        for cluster, p99_ms in zip(both, tails, strict=True)
    ]
    yield ratio_row(f"a mix of {len(load.requests)} requests", *rounds.alternate(load.effort, contenders))
    yield ratio_row("its p99 latency, ms", *[p99_ms[-load.rounds :] for p99_ms in tails])


def _application(load: Load, both: Sequence[Cluster]) -> Iterator[Row]:
    sizes, count = data.Sizes(load.orders), len(both[0].nodes)
    meters, ratios = list(map(Meter, both)), []
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(load.clients) as threads:

        def connect(cluster: Cluster) -> list[ThemisConnection]:
            ports = [cluster.nodes[at % count].client_port for at in range(load.clients)]
            return [stack.enter_context(contextlib.closing(ThemisConnection(port))) for port in ports]

        def send(request: Request, connections: Sequence[ThemisConnection], answers: list[object], seed: int) -> None:
            def client(at: int) -> list[object]:
                chance = Random(f"{request.name} {seed} {at}")
                drawn = [request.draw(sizes, chance) for _ in range(load.repeats_of(request, count))]
                return [request.comparable(connections[at].run(request, params)) for params in drawn]

            answers.extend(threads.map(client, range(load.clients)))

        pools = list(map(connect, both))
        # Reads come first: concurrent writes leave different data in each cluster.
        for request in sorted(load.requests, key=lambda request: not request.written_before):
            answers: list[list[object]] = [[], []]
            contenders = [
                meter.contender(partial(send, request, pool, received), load.clients * load.repeats_of(request, count))
                for meter, pool, received in zip(meters, pools, answers, strict=True)
            ]
            our_ms, their_ms = rounds.alternate(load.effort, contenders)
            if request.written_before and answers[0] != answers[1]:
                raise servers.ServerError(f"{request.name}: the releases answer differently")
            ratios.append(paired_ratio(our_ms, their_ms))
            yield ratio_row(request.name, our_ms, their_ms)
    yield "geometric mean", "", "", number(statistics.geometric_mean(ratios)), ""


def _transactions(name: str, forms: Sequence[Form], load: Load, both: Sequence[Cluster]) -> Iterator[Row]:
    ours, theirs = [
        ThemisSystem(one.nodes[0].endpoint, one.pids, _TPCC[name], load.scale, tpcc.CLIENTS) for one in both
    ]
    tables, count = generate(load.scale), load.transactions // (1 if len(both[0].nodes) == 1 else 2)
    ours.load(tables)
    theirs.load(tables)
    sides = list(zip(map(Meter, both), (ours, theirs), strict=True))
    contenders = [meter.contender(partial(system.run, form, count), count) for form in forms for meter, system in sides]
    taken = iter(rounds.alternate(load.effort, contenders))
    if violations := ours.violations():
        raise servers.ServerError(f"the data is inconsistent: {'; '.join(violations)}")
    for form in forms:
        yield ratio_row(f"{name}, {form}", next(taken), next(taken))


def ratio_row(name: str, our_ms: Sequence[float], their_ms: Sequence[float]) -> Row:
    """Return the medians of paired rounds, their ratio and its range."""
    ratios = [ours / theirs for ours, theirs in zip(our_ms, their_ms, strict=True)]
    figures = statistics.median(our_ms), statistics.median(their_ms), paired_ratio(our_ms, their_ms)
    return name, *map(number, figures), f"{number(min(ratios))} to {number(max(ratios))}"


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
