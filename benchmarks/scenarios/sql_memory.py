"""The 22 TPC-H queries in SQL at scale factor 1, under the default memory limit. These are not TPC-H results."""

from __future__ import annotations

from typing import Final

import themis
from benchmarks import databases, process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, number
from benchmarks.load.rows import fill
from benchmarks.scenarios.sql import SETTLE_S
from benchmarks.tpch import data, reference
from benchmarks.tpch.loader import queries

_MIB: Final = 1 << 20
_RUNTIME_S: Final = 600
"""The first statement on a table builds it."""


def run(bench: Bench) -> list[Figure]:
    """Run each query once, and compare its rows with those of DuckDB over exact decimals."""
    data.generate(bench.scratch, data.SCALE if bench.effort == rounds.QUICK else 1)
    tables = data.write(bench.scratch)
    bench.say("storing the data of TPC-H")
    with (
        servers.themis(bench.scratch / "node") as node,
        themis.connect(f"http://{servers.HOST}:{node.port}/{data.NAMESPACE}", timeout=_RUNTIME_S) as db,
    ):
        fill(node.port, tables)
        process.wait_until_quiet(node.pid, timeout_s=SETTLE_S)
        bench.say("building the tables")
        for table in tables:
            db.sql(f"SELECT count(*) FROM {table.name}", max_runtime_ms=1000 * _RUNTIME_S)
        bench.say("22 queries")
        cpu_s, spilled, lines = 0.0, 0, []
        for query, expected in reference.answers(bench.scratch, queries()):
            clock = process.CpuClock([node.pid])
            found = db.sql(query.sql)
            used_s, spilled_bytes = clock.elapsed_s(), found.stats.spilled_bytes or 0
            if not databases.same(found, expected):
                raise servers.ServerError(f"{query.name}: ThemisDB answers {found[:3]}, and DuckDB {expected[:3]}")
            cpu_s, spilled = cpu_s + used_s, max(spilled, spilled_bytes)
            lines.append((query.name, number(used_s), number(spilled_bytes / _MIB)))
        peak = max(process.peak_bytes(node.pid)[1:])
    grid = Grid(("query", "CPU-s", "spilled MiB"), tuple(lines))
    return [
        Figure("22 queries under a limit of 256 MiB", cpu_s, "CPU-s", grid=grid),
        Figure("most that a query has spilled", spilled / _MIB, "MiB"),
        Figure("largest child process, with its program and mapped files", peak / _MIB, "MiB"),
    ]
