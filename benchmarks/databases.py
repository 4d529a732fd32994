"""Starts several databases loaded with the flights and runs the same queries on each in turn."""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import flights
from benchmarks.load.questions import BenchmarkQuery
from benchmarks.load.rows import Rows, fill
from benchmarks.peers.database import Database
from benchmarks.peers.mongodb import mongodb
from benchmarks.peers.peer import PeerContext, PeerMissingError
from benchmarks.peers.postgres import postgres
from benchmarks.peers.themisdb import ThemisDb

_NEAR: Final = 1e-9


@dataclass(frozen=True, slots=True)
class LoadedDatabases:
    """Databases that run, ThemisDB first, and why others do not."""

    running: list[Database]
    missing: dict[str, str]
    tables: list[Rows]
    """What is in them."""


@dataclass(frozen=True, slots=True)
class Cost:
    """What an answer took on average in one round."""

    cpu_s: float
    wall_s: float


Ask: TypeAlias = Callable[[float, int], Cost]
"""Asks for some seconds, in the round with a number."""


@contextlib.contextmanager
def filled(bench: Bench) -> Iterator[LoadedDatabases]:
    """Run all databases that can be had, with the flights in them."""
    tables = flights.write(bench.scratch, bench.flights)
    setting = PeerContext(bench.programs, bench.scratch, bench.flights)
    missing: dict[str, str] = {}
    with contextlib.ExitStack() as stack:
        bench.say(f"storing {bench.flights:,} flights in ThemisDB")
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        fill(node.port, tables)
        running: list[Database] = [ThemisDb(node.pid, node.port)]
        for name, start in (
            ("PostgreSQL", lambda: stack.enter_context(postgres(setting, tables))),
            ("MongoDB", lambda: [stack.enter_context(mongodb(setting, tables))]),
        ):
            bench.say(f"storing them in {name}")
            try:
                running += start()
            except PeerMissingError as error:
                missing[name] = str(error).splitlines()[0]
                bench.say(f"not measured: {error}")
        for database in running:
            process.wait_until_quiet(database.pid, timeout_s=60)
        yield LoadedDatabases(running, missing, tables)


def compare(
    bench: Bench,
    databases: LoadedDatabases,
    question: BenchmarkQuery,
    bars: dict[str, Threshold],
    *,
    when: str = "first time",
    ours: Ask | None = None,
) -> list[Figure]:
    """Ask all databases a question in turn. Raises `ServerError`.

    Args:
        bench: the run.
        databases: ThemisDB first.
        question: what to ask.
        bars: for the ratios to some of them.
        when: what is said of it in the table.
        ours: measures ThemisDB, if that is not done as with the others.
    """
    bench.say(f"{question.name}: {', '.join(database.name for database in databases.running)} in turn")
    check_same(question, databases.running)
    asking = [_asking(database, question) for database in databases.running]
    if ours is not None:
        asking[0] = ours
    taken = rounds.alternate(bench.effort, asking)
    first, *others = [
        (
            Series(f"{database.name}, {question.name}", "CPU-s", tuple(cost.cpu_s for cost in costs)),
            Series(f"{database.name}, {question.name}", "s", tuple(cost.wall_s for cost in costs)),
        )
        for database, costs in zip(databases.running, taken, strict=True)
    ]
    figures: list[Figure] = []
    for database, theirs in zip(databases.running[1:], others, strict=True):
        ratio = paired_ratio(first[0].rounds, theirs[0].rounds)
        series = (first[0], theirs[0], *(() if figures else first[1:]), *theirs[1:])
        figures.append(_figure(f"{question.name}, {when}", database.name, ratio, bars, series=series))
    figures += [
        _figure(f"{question.name}, {when}", name, None, bars, note=why) for name, why in databases.missing.items()
    ]
    return figures


def _figure(what: str, peer: str, ratio: float | None, bars: dict[str, Threshold], **more: Any) -> Figure:
    return Figure(f"{what}, of {peer}", ratio, "ratio of CPU time", bars.get(peer), **more)


def check_same(question: BenchmarkQuery, databases: Sequence[Database]) -> None:
    """Make sure that all give the same rows: none is faster for another answer. Raises `ServerError`."""
    expected = databases[0].ask(question)
    if not expected:
        raise servers.ServerError(f"{question.name}: there are no rows")
    for database in databases[1:]:
        found = database.ask(question)
        if not same(expected, found):
            raise servers.ServerError(f"{question.name}: {database.name} answers {found}, not {expected}"[:1000])


def same(one: Any, other: Any) -> bool:
    """Whether rows are the same but for how numbers were rounded: by a billionth of them."""
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(same(one[name], other[name]) for name in one)
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(same, one, other))
    if isinstance(one, float) or isinstance(other, float):
        return (
            isinstance(one, int | float) and isinstance(other, int | float) and math.isclose(one, other, rel_tol=_NEAR)
        )
    return bool(one == other)


def _asking(database: Database, question: BenchmarkQuery) -> Ask:
    """Make the contender that asks a question until its time is over, once at least."""

    def measure(duration_s: float, _number: int) -> Cost:
        before_s, begun_s = process.cpu_s(database.pid), time.monotonic()
        times, passed_s = 0, 0.0
        while passed_s < duration_s:
            database.ask(question)
            times, passed_s = times + 1, time.monotonic() - begun_s
        process.wait_until_quiet(database.pid)
        return Cost((process.cpu_s(database.pid) - before_s) / times, passed_s / times)

    return measure
