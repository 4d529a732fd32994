"""The CPU time of an application's requests: beside PostgreSQL, with many clients, and on three nodes."""

from __future__ import annotations

import contextlib
import re
import statistics
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import groupby
from operator import attrgetter
from typing import Final, NamedTuple

from benchmarks import clusters, process, rounds, servers
from benchmarks.application import clients, data
from benchmarks.application.clients import Connection, PostgresConnection, ThemisConnection
from benchmarks.application.data import Sizes
from benchmarks.application.requests import REQUESTS, Request
from benchmarks.application.shapes import ALL_REQUESTS, WITH_LITERALS
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Series, Threshold, number, paired_ratio
from benchmarks.load.rows import Rows
from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError

_TIMES: Final = 30
"""Each request is sent so often in a round."""
_CLIENTS: Final = 16
_TIMES_EACH: Final = 12
"""The same for each of many clients. PostgreSQL settles on a plan after five."""
_SCAN_MS: Final = 10
"""A request that costs more gets only a short warm-up and one short round."""
_MS: Final = 1000
_UNIT: Final = "ratio of CPU"


class System(NamedTuple):
    """A loaded database: connections to it, and the processes whose trees are measured."""

    name: str
    connections: Sequence[Connection]
    pids: Sequence[int]


class Comparison(NamedTuple):
    """The CPU time of a request in two systems, by round, and the documents that ours reads for it."""

    our_ms: Sequence[float]
    their_ms: Sequence[float]
    documents: float

    @property
    def ratio(self) -> float:
        """Our CPU time as a multiple of theirs."""
        return paired_ratio(self.our_ms, self.their_ms)


def run(bench: Bench, scale: int = 1) -> list[Figure]:
    """Compare each request with PostgreSQL's, from one client and from many, on `scale` times the usual data."""
    if not (requests := [request for request in ALL_REQUESTS if re.search(bench.only, request.name)]):
        raise servers.ServerError(f"no request matches {bench.only!r}; see benchmarks/application/")
    sizes = Sizes(bench.stored * scale)
    tables = data.write_files(bench.scratch, sizes)
    with contextlib.ExitStack() as stack:
        try:
            peer = stack.enter_context(postgres.started(bench.scratch))
        except PeerMissingError as error:
            return [Figure("CPU per request, of PostgreSQL's", None, _UNIT, note=str(error).splitlines()[0])]
        bench.say(f"storing {sizes.orders:,} orders and the rest in PostgreSQL")
        data.load_postgres(peer, tables)
        sessions = [stack.enter_context(peer.session(bench.scratch / f"psql-{at}.log")) for at in range(_CLIENTS)]
        theirs = System("PostgreSQL", list(map(PostgresConnection, sessions)), [peer.pid])
        _, ours = stack.enter_context(_node(bench, tables))
        alone = compare(bench, sizes, requests, ours, theirs)
        # Reads come first: thousands of inserts would leave PostgreSQL's statistics and GIN indexes behind.
        requests.sort(key=lambda request: not request.written_before)
        together = compare(bench, sizes, requests, ours, theirs, is_concurrent=True)
    many = f"{_CLIENTS} clients"
    return [
        *_summary(many, together, _grid(together, ours, theirs, many), _at_most(3), _at_most(8)),
        *_summary("1 client", alone, _grid(alone, ours, theirs), None, None),
        *_cost_of_literals(together),
    ]


def _summary(
    load: str, costs: Mapping[str, Comparison], grid: Grid, mean_bar: Threshold | None, worst_bar: Threshold | None
) -> list[Figure]:
    worst = max(costs, key=lambda name: costs[name].ratio)
    return [
        Figure(f"CPU per request, {load}, geometric mean, of PostgreSQL's", _mean(costs), _UNIT, mean_bar, grid=grid),
        Figure(f"the worst single request, {load}", costs[worst].ratio, _UNIT, worst_bar, note=worst),
    ]


def _cost_of_literals(costs: Mapping[str, Comparison]) -> list[Figure]:
    return [
        Figure(
            f"{other}, of that with bind parameters",
            paired_ratio(costs[other].our_ms, costs[name].our_ms),
            _UNIT,
            _at_most(1.15),
        )
        for name, other in WITH_LITERALS.items()
        if name in costs and other in costs
    ]


def run_cluster(bench: Bench) -> list[Figure]:
    """Compare each request on three nodes, all sent to one of them, with a single node."""
    sizes = Sizes(bench.stored)
    tables = data.write_files(bench.scratch, sizes)
    with (
        _node(bench, tables) as (_, single),
        clusters.running(bench.scratch / "cluster") as cluster,
        contextlib.closing(ThemisConnection(cluster.port)) as connection,
    ):
        bench.say("storing the same on three nodes")
        data.load_themis(cluster.port, tables)
        three = System("3 nodes", [connection], cluster.pids)
        costs = compare(bench, sizes, REQUESTS, three, single)
    mean, grid = _mean(costs), _grid(costs, three, single)
    return [Figure("CPU per request on 3 nodes, geometric mean, of that on one", mean, _UNIT, _at_most(2), grid=grid)]


def run_clients(bench: Bench) -> list[Figure]:
    """Compare the mix of all requests from many clients with that from one."""
    sizes = Sizes(bench.stored)
    with _node(bench, data.write_files(bench.scratch, sizes)) as (node, _):

        def mix(count: int, bursts: bool, _duration_s: float, seed: int) -> float:
            passes = 2 * _CLIENTS // count
            return _MS * clients.measure_mix(
                node.port, node.pid, sizes, seed, clients=count, passes=passes, bursts=bursts
            )

        loads = {"1 client": (1, False), "steady": (_CLIENTS, False), "in bursts": (_CLIENTS, True)}
        taken = rounds.alternate(bench.effort, [partial(mix, *load) for load in loads.values()])
    one, *others = [Series(name, "CPU-ms", tuple(some)) for name, some in zip(loads, taken, strict=True)]
    return [
        Figure(
            f"CPU per request with {_CLIENTS} clients, {many.name}, of that with one",
            paired_ratio(many.rounds, one.rounds),
            _UNIT,
            _at_most(1),
            (many, one),
        )
        for many in others
    ]


def compare(
    bench: Bench,
    sizes: Sizes,
    requests: Sequence[Request],
    ours: System,
    theirs: System,
    *,
    is_concurrent: bool = False,
) -> dict[str, Comparison]:
    """Measure requests in alternating rounds; raises `ServerError` if answers differ."""

    def one_round(request: Request, seed: int, times: int) -> tuple[float, float, float]:
        before = _documents_read(ours)
        (our_s, answers), (their_s, expected) = [
            clients.measure_concurrently(system.connections, system.pids, request, sizes, seed, times)
            if is_concurrent
            else clients.measure(system.connections[0], system.pids, request, sizes, seed, times)
            for system in (ours, theirs)
        ]
        for answer, wanted in zip(answers, expected, strict=True):
            if answer != wanted:
                raise servers.ServerError(f"{request.name}: {ours.name} gave {answer}, {theirs.name} {wanted}")
        sent = times * len(ours.connections) if is_concurrent else times
        return our_s * _MS, their_s * _MS, (_documents_read(ours) - before) / sent

    process.wait_until_quiet(*ours.pids, *theirs.pids, timeout_s=120)
    costs, times = {}, _TIMES_EACH if is_concurrent else _TIMES
    for _, group in groupby(requests, attrgetter("aql")):  # a request alternates with its variant with literals
        variants = list(group)
        bench.say(variants[0].name)
        taken = [[one_round(one, seed, 1 if is_concurrent else 4) for one in variants] for seed in (-1, -2)]
        if taken[1][0][0] < _SCAN_MS:
            taken = [[one_round(one, seed, times) for one in variants] for seed in range(bench.effort.rounds + 1)]
        for request, *its_rounds in zip(variants, *taken[1:], strict=True):  # the first round warms up
            our_ms, their_ms, documents = zip(*its_rounds, strict=True)
            costs[request.name] = Comparison(our_ms, their_ms, statistics.mean(documents))
    return costs


def _documents_read(system: System) -> int:
    return sum([one.documents_read for one in system.connections if isinstance(one, ThemisConnection)])


def _mean(costs: Mapping[str, Comparison]) -> float:
    return statistics.geometric_mean([cost.ratio for cost in costs.values()])


def _grid(costs: Mapping[str, Comparison], ours: System, theirs: System, load: str = "1 client") -> Grid:
    head = (f"request, {load}", "documents read", f"{ours.name}, CPU-ms", f"{theirs.name}, CPU-ms", "ratio")
    lines = [
        (name, *map(number, (one.documents, statistics.median(one.our_ms), statistics.median(one.their_ms), one.ratio)))
        for name, one in costs.items()
    ]
    return Grid(head, tuple(lines))


@contextlib.contextmanager
def _node(bench: Bench, tables: list[Rows]) -> Iterator[tuple[servers.RunningServer, System]]:
    with servers.themis(bench.scratch / "node", bench.server) as node, contextlib.ExitStack() as stack:
        bench.say("storing the documents in ThemisDB")
        data.load_themis(node.port, tables, is_other_build=bench.server is not None)
        connections = [stack.enter_context(contextlib.closing(ThemisConnection(node.port))) for _ in range(_CLIENTS)]
        yield node, System("ThemisDB", connections, [node.pid])


def _at_most(limit: float) -> Threshold:
    return Threshold(limit, at_least=False)
