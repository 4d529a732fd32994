"""Reference results from DuckDB, an independent engine with typed columns and exact decimals."""

from __future__ import annotations

import datetime
import decimal
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import duckdb

from benchmarks.load.queries import BenchmarkQuery
from benchmarks.tpch.data import TABLES

Row = dict[str, Any]


def answers(folder: Path, queries: Sequence[BenchmarkQuery]) -> Iterator[tuple[BenchmarkQuery, list[Row]]]:
    """Yield each query with its rows, as documents would have them; `folder` has the CSV files."""
    with duckdb.connect() as connection:
        connection.execute("SET enable_progress_bar = false")
        for table, columns in TABLES.items():
            file = str(folder / f"{table}.csv")
            connection.execute(
                f"CREATE TABLE {table} AS SELECT * FROM read_csv(?, header = true, columns = ?)", [file, columns]
            )
        for query in queries:
            found = connection.execute(query.sql)
            names = [column[0] for column in found.description]
            yield query, [dict(zip(names, map(_plain, row), strict=True)) for row in found.fetchall()]


def _plain(value: Any) -> Any:
    if isinstance(value, decimal.Decimal):
        return float(value)
    return value.isoformat() if isinstance(value, datetime.date) else value
