"""A statement over HTTP is checked once for all values that cannot change the outcome."""

from __future__ import annotations

import json
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import pytest

from themis_server.sql.engine.database import Database
from themis_server.sql.engine.exact.rewriter import Rewriter
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.queries import Queries
from themis_server.sql.messages import ColumnDescription, Execute, SqlError, Table, TableDescription

pytestmark = pytest.mark.medium
Run = Callable[..., tuple[Any, int]]


@pytest.fixture
def run() -> Run:
    """It returns the only value of a result, and how many statements have been checked."""
    database, checked, types = Database(), [], {"n": "BIGINT", "k": "VARCHAR"}
    rewriter = Rewriter(database.connection)
    rewrite = rewriter.rewrite
    rewriter.rewrite = lambda *arguments: checked.append(arguments) or rewrite(*arguments)

    def load(needs):
        description = TableDescription("t", "document", tuple(ColumnDescription(*one) for one in types.items()))
        tables = [Table("t", f"SELECT range::{types['n']} AS n, 'k' || range AS k FROM range(5)", description)]
        database.use_tables(tables, {}, needs)
        return tables

    tables = SimpleNamespace(load=load, lacks_points=False)
    queries = Queries(database, PreparedStatements(database.connection), rewriter, tables)

    def run(text: str, *values: object, n: str = "BIGINT") -> tuple[Any, int]:
        types["n"] = n
        (value,) = json.loads(queries.start(Execute(text, values)).take(1, 1 << 20).data).values()
        return value, len(checked)

    return run


def test_values_that_are_only_compared_share_a_check(run: Run) -> None:
    text = "SELECT n FROM t WHERE k IN ($1, 'k4') AND n BETWEEN $2 AND 9 ORDER BY n LIMIT $3"
    assert [run(text, f"k{n}", n, n + 1) for n in range(3)] == [(0, 1), (1, 1), (2, 1)]
    assert run(text, "k1", 0, 1, n="DOUBLE") == (1.0, 2)


def test_a_value_that_decides_a_type_or_a_refusal_shares_none(run: Run) -> None:
    member = "SELECT struct_extract({a: n, b: k}, $1) FROM t WHERE k <> $1 LIMIT 1"
    assert [run(member, name)[0] for name in "aba"] == [0, "k0", 0]
    assert run("SELECT k FROM t WHERE n = $1", "2")[0] == "k2"
    for fraction in ("1.5", " .5", "+15e-1"):
        with pytest.raises(SqlError, match="would be rounded"):
            run("SELECT k FROM t WHERE n = $1", fraction)
    assert run("SELECT max(n) FROM t")[0] == 4
    with pytest.raises(SqlError, match="JSON"):
        run("SELECT max(n) FROM t", n="JSON")
