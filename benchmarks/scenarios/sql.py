"""The 22 TPC-H queries in SQL, over documents without a schema. These are not TPC-H results."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from itertools import islice
from typing import Any, Final

from benchmarks import databases, process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load.rows import Rows, fill, store
from benchmarks.peers.peer import PeerContext
from benchmarks.peers.postgres import PostgresDatabase, postgres
from benchmarks.peers.themisdb import ThemisDb
from benchmarks.tpch import data, relational
from benchmarks.tpch.loader import queries

SCALE: Final = 0.1
ON_JSONB: Final = "22 queries, relative to PostgreSQL on jsonb"
ON_TYPED: Final = "22 queries, relative to PostgreSQL on typed columns"
_CHANGED_SHARE: Final = 100
SETTLE_S: Final = 120

Ask = Callable[[str], list[Any]]


def run(bench: Bench) -> list[Figure]:
    """Measure the first build, and then all sides in turn; raises `PeerMissingError`."""
    data.generate(bench.scratch, SCALE)
    tables = data.write(bench.scratch)
    bench.say("storing the data of TPC-H in ThemisDB and PostgreSQL")
    with servers.themis(bench.scratch / "node") as node, both_postgres(bench, tables) as (peer, jsonb, typed):
        fill(node.port, tables)
        ours = ThemisDb(node.pid, node.port, data.NAMESPACE)
        process.wait_until_quiet(node.pid, peer.pid, timeout_s=SETTLE_S)
        built = _first_build(ours, tables)
        check_answers(ours.sql, typed)
        bench.say("22 queries")
        sides = {"ThemisDB": (node.pid, ours.sql), "jsonb": (peer.pid, jsonb), "typed columns": (peer.pid, typed)}
        warm, on_jsonb, on_typed = _measure(bench, sides)
        bench.say("22 queries, with 1% of the rows changed")
        for rows in tables:
            store(node.port, rows.urns, islice(rows, _CHANGED_SHARE - 1, None, _CHANGED_SHARE))
        process.wait_until_quiet(node.pid, timeout_s=SETTLE_S)
        first = Series("ThemisDB, first after the writes", "CPU-s", (_pass(node.pid, ours.sql),))
        check_answers(ours.sql, typed)
        changed, later_typed = _measure(bench, {"ThemisDB, changed": sides["ThemisDB"], "typed": (peer.pid, typed)})
    # The two phases cannot alternate, so each is taken relative to PostgreSQL in its own rounds.
    slowdown = paired_ratio(changed.rounds, later_typed.rounds) / paired_ratio(warm.rounds, on_typed.rounds)
    return [
        _ratio(ON_JSONB, warm, on_jsonb, 0.2),
        _ratio(ON_TYPED, warm, on_typed, 0.5),
        Figure("1% of rows changed, relative to warm", slowdown, "× CPU time", Threshold(1.5, False), (changed, first)),
        Figure("first build", built, "rows/CPU-s", Threshold(300_000)),
    ]


@contextmanager
def both_postgres(bench: Bench, tables: Sequence[Rows]) -> Iterator[tuple[PostgresDatabase, Ask, Ask]]:
    """Run PostgreSQL; yield it, and functions that ask its documents and its typed columns."""
    commands = [*relational.commands(), *relational.typed_commands(), "ALTER DATABASE postgres SET jit = off"]
    with postgres(PeerContext(bench.programs, bench.scratch, 0), tables, commands) as peer:

        def asking(schema: str) -> Ask:
            return lambda text: list(peer.rows(f"SET search_path = {schema};\n{relational.as_json(text)}"))

        yield peer, asking("relational"), asking("typed")


def check_answers(ours: Ask, theirs: Ask) -> None:
    """Raise `ServerError` unless both have the same rows for each query."""
    for query in queries():
        if not databases.same(found := ours(query.sql), expected := theirs(query.sql)):
            raise servers.ServerError(f"{query.name}: ThemisDB answers {found[:3]}, and PostgreSQL {expected[:3]}")


def _first_build(ours: ThemisDb, tables: Sequence[Rows]) -> float:
    """Return the rows per CPU-second. The smallest table starts the processes, and is left out."""
    smallest, *others = [f"SELECT count(*) AS n FROM {one.name}" for one in tables]
    ours.sql(smallest)
    clock = process.CpuClock([ours.pid])
    rows: int = sum([ours.sql(text)[0]["n"] for text in others])
    process.wait_until_quiet(ours.pid)
    return rows / clock.elapsed_s()


def _pass(pid: int, ask: Ask) -> float:
    clock = process.CpuClock([pid])
    for query in queries():
        ask(query.sql)
    return clock.elapsed_s()


def _measure(bench: Bench, sides: dict[str, tuple[int, Ask]]) -> list[Series]:
    def contender(pid: int, ask: Ask) -> Callable[[float, int], float]:
        return lambda *_: _pass(pid, ask)

    taken = rounds.alternate(bench.effort, [contender(*side) for side in sides.values()])
    return [Series(name, "CPU-s", tuple(passes)) for name, passes in zip(sides, taken, strict=True)]


def _ratio(name: str, ours: Series, theirs: Series, limit: float) -> Figure:
    value = paired_ratio(ours.rounds, theirs.rounds)
    return Figure(name, value, "× CPU time", Threshold(limit, at_least=False), (ours, theirs))
