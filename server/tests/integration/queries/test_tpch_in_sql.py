"""The 22 queries of TPC-H have the answers in SQL that PostgreSQL gives."""

from __future__ import annotations

from itertools import islice
from pathlib import Path
from tempfile import TemporaryDirectory

import psycopg
import pytest

from benchmarks import rounds, servers
from benchmarks.bench import Bench
from benchmarks.load.rows import fill, store
from benchmarks.peers.themisdb import ThemisDb
from benchmarks.scenarios import sql
from benchmarks.tpch import data, relational
from tools import ports


@pytest.mark.slow
def test_answers_are_those_of_postgresql_also_after_writes() -> None:
    with TemporaryDirectory() as name:  # PostgreSQL's user cannot enter those of pytest
        folder = Path(name)
        data.generate(folder)
        tables, bench = data.write(folder), Bench(rounds.QUICK, folder, folder, 0, 0)
        with (
            servers.themis(folder / "node", postgres__port=str(port := ports.single())) as node,
            sql.both_postgres(bench, tables) as (_, _, typed),
        ):
            ours = ThemisDb(node.pid, node.port, data.NAMESPACE)
            fill(node.port, tables)
            sql.check_answers(ours.sql, typed)
            with psycopg.connect(f"postgresql://127.0.0.1:{port}/{data.NAMESPACE}", autocommit=True) as client:
                sql.check_answers(lambda text: [row for (row,) in client.execute(relational.as_json(text))], typed)
            for rows in tables:
                store(node.port, rows.urns, islice(rows, 0, None, 100))
            sql.check_answers(ours.sql, typed)
