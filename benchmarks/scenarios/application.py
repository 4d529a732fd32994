"""The CPU time of an application's requests: beside PostgreSQL, with many clients, and on three nodes."""

from __future__ import annotations

import contextlib
import statistics
from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final, NamedTuple

from benchmarks import clusters, process, rounds, servers
from benchmarks.application import clients, data
from benchmarks.application.clients import Connection, PostgresConnection, ThemisConnection
from benchmarks.application.data import Sizes
from benchmarks.application.requests import REQUESTS
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Series, Threshold, number, paired_ratio
from benchmarks.load.rows import Rows
from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError

_TIMES: Final = 30
"""Each request is sent so often in a round."""
_CLIENTS: Final = 16
_MS: Final = 1000
_UNIT: Final = "ratio of CPU"


class System(NamedTuple):
    """A loaded database: a connection to it, and the processes whose trees are measured."""

    name: str
    connection: Connection
    pids: Sequence[int]


def run(bench: Bench, scale: int = 1) -> list[Figure]:
    """Compare each request with PostgreSQL's, on `scale` times the usual data."""
    sizes = Sizes(bench.stored * scale)
    tables = data.write_files(bench.scratch, sizes)
    with contextlib.ExitStack() as stack:
        try:
            peer = stack.enter_context(postgres.started(bench.scratch))
        except PeerMissingError as error:
            return [Figure("CPU per request, of PostgreSQL's", None, _UNIT, note=str(error).splitlines()[0])]
        bench.say(f"storing {sizes.orders:,} orders and the rest in PostgreSQL")
        data.load_postgres(peer, tables)
        session = stack.enter_context(peer.session(bench.scratch / "psql.log"))
        theirs = System("PostgreSQL", PostgresConnection(session), [peer.pid])
        _, ours = stack.enter_context(_node(bench, tables))
        ratios, grid = compare(bench, sizes, ours, theirs)
    worst = max(ratios, key=lambda name: ratios[name])
    mean = statistics.geometric_mean(ratios.values())
    return [
        Figure("CPU per request, geometric mean, of PostgreSQL's", mean, _UNIT, _at_most(2.5), grid=grid),
        Figure("the worst single request", ratios[worst], _UNIT, _at_most(5), note=worst),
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
        ratios, grid = compare(bench, sizes, System("3 nodes", connection, cluster.pids), single)
    mean = statistics.geometric_mean(ratios.values())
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


def compare(bench: Bench, sizes: Sizes, ours: System, theirs: System) -> tuple[dict[str, float], Grid]:
    """Return the ratio of CPU time by request, and a table; raises `ServerError` if answers differ."""
    process.wait_until_quiet(*ours.pids, *theirs.pids, timeout_s=120)
    ratios, lines = {}, []
    for request in REQUESTS:
        bench.say(request.name)
        taken = []
        for seed in range(bench.effort.rounds + 1):
            (our_s, answers), (their_s, expected) = [
                clients.measure(system.connection, system.pids, request, sizes, seed, _TIMES)
                for system in (ours, theirs)
            ]
            for answer, wanted in zip(answers, expected, strict=True):
                if answer != wanted:
                    raise servers.ServerError(f"{request.name}: {ours.name} gave {answer}, {theirs.name} {wanted}")
            taken.append((our_s * _MS, their_s * _MS))
        our_ms, their_ms = zip(*taken[1:], strict=True)  # the first round warms up
        ratio = ratios[request.name] = paired_ratio(our_ms, their_ms)
        lines.append((request.name, *map(number, (statistics.median(our_ms), statistics.median(their_ms), ratio))))
    return ratios, Grid(("request", f"{ours.name}, CPU-ms", f"{theirs.name}, CPU-ms", "ratio"), tuple(lines))


@contextlib.contextmanager
def _node(bench: Bench, tables: list[Rows]) -> Iterator[tuple[servers.RunningServer, System]]:
    with servers.themis(bench.scratch / "node") as node, contextlib.closing(ThemisConnection(node.port)) as connection:
        bench.say("storing the documents in ThemisDB")
        data.load_themis(node.port, tables)
        yield node, System("ThemisDB", connection, [node.pid])


def _at_most(limit: float) -> Threshold:
    return Threshold(limit, at_least=False)
