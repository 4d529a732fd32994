"""What SQL costs a node beside its tables: a statement that reads nothing, and the rows of a large result."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

import psycopg

import themis
from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from tools import ports

_STATEMENTS: Final = 1000
_ROWS: Final = 500_000
_LARGE: Final = """SELECT n AS id, 'name ' || n AS name, n * 0.01 AS price, n::float8 / 3 AS share,
    DATE '2020-01-01' + (n % 1000)::int AS day FROM generate_series(1, $1::bigint) t(n)"""


def run(bench: Bench) -> list[Figure]:
    """Measure the CPU time of the node and its processes, over HTTP and over the PostgreSQL protocol."""
    port = ports.single()
    with (
        servers.themis(bench.scratch / "node", postgres__port=str(port)) as node,
        themis.connect(f"http://127.0.0.1:{node.port}") as db,
        psycopg.connect(
            f"postgresql://127.0.0.1:{port}/default", autocommit=True, cursor_factory=psycopg.RawCursor
        ) as session,
    ):
        db.sql("SELECT 1")
        process.wait_until_quiet(node.pid)

        def timed(work: Callable[[], int], count: int) -> Callable[[float, int], float]:
            def measure(_duration_s: float, _seed: int) -> float:
                clock = process.CpuClock([node.pid])
                if (rows := work()) != count:
                    raise servers.ServerError(f"SQL returned {rows} rows instead of {count}")
                return clock.elapsed_s() / count

            return measure

        short, in_session, *large = rounds.alternate(
            bench.effort,
            [
                timed(lambda: sum([len(db.sql("SELECT 1")) for _ in range(_STATEMENTS)]), _STATEMENTS),
                timed(lambda: sum([session.execute("SELECT 1").rowcount for _ in range(_STATEMENTS)]), _STATEMENTS),
                timed(lambda: len(db.sql(_LARGE, [_ROWS])), _ROWS),
                timed(lambda: len(db.sql(_LARGE, [_ROWS], frame="arrow")), _ROWS),
                timed(lambda: session.execute(_LARGE, [_ROWS]).rowcount, _ROWS),
                timed(lambda: session.execute(_LARGE, [_ROWS], binary=True).rowcount, _ROWS),
            ],
        )
    formats = ("JSON", "Arrow", "PostgreSQL's text", "PostgreSQL's binary")
    return [
        *[
            _figure(name, "CPU-ms", [1000 * each for each in costs], Threshold(1, at_least=False))
            for name, costs in [("SELECT 1", short), ("SELECT 1 in a PostgreSQL session", in_session)]
        ],
        *[
            _figure(f"five columns as {name}", "rows/CPU-s", [1 / each for each in costs], Threshold(1_000_000))
            for name, costs in zip(formats, large, strict=True)
        ],
    ]


def _figure(name: str, unit: str, values: list[float], target: Threshold) -> Figure:
    series = Series("ThemisDB", unit, tuple(values))
    return Figure(name, series.median, unit, target, (series,))
