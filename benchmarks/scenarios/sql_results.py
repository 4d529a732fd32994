"""What SQL costs a node beside its tables: a statement that reads nothing, and the rows of a large result."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

import themis
from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold

_STATEMENTS: Final = 1000
_ROWS: Final = 500_000
_LARGE: Final = """SELECT range AS id, 'name ' || range AS name, range * 0.01 AS price, range / 3 AS share,
    DATE '2020-01-01' + (range % 1000)::int AS day FROM range($1)"""


def run(bench: Bench) -> list[Figure]:
    """Measure the CPU time of the node and its processes, over HTTP."""
    with servers.themis(bench.scratch / "node") as node, themis.connect(f"http://127.0.0.1:{node.port}") as db:
        db.sql("SELECT 1")
        process.wait_until_quiet(node.pid)

        def timed(work: Callable[[], int], count: int) -> Callable[[float, int], float]:
            def measure(_duration_s: float, _seed: int) -> float:
                clock = process.CpuClock([node.pid])
                if (rows := work()) != count:
                    raise servers.ServerError(f"SQL returned {rows} rows instead of {count}")
                return clock.elapsed_s() / count

            return measure

        short, as_json, as_arrow = rounds.alternate(
            bench.effort,
            [
                timed(lambda: sum([len(db.sql("SELECT 1")) for _ in range(_STATEMENTS)]), _STATEMENTS),
                timed(lambda: len(db.sql(_LARGE, [_ROWS])), _ROWS),
                timed(lambda: len(db.sql(_LARGE, [_ROWS], frame="arrow")), _ROWS),
            ],
        )
    return [
        _figure("SELECT 1", "CPU-ms", [1000 * each for each in short], Threshold(1, at_least=False)),
        _figure("five columns as JSON", "rows/CPU-s", [1 / each for each in as_json], Threshold(1_000_000)),
        _figure("five columns as Arrow", "rows/CPU-s", [1 / each for each in as_arrow], Threshold(1_000_000)),
    ]


def _figure(name: str, unit: str, values: list[float], target: Threshold) -> Figure:
    series = Series("ThemisDB", unit, tuple(values))
    return Figure(name, series.median, unit, target, (series,))
