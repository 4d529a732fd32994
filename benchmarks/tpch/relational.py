"""Documents in PostgreSQL as tables with columns: views, which cost no more than to write their expressions out."""

from __future__ import annotations

from collections.abc import Iterator

from benchmarks.tpch.data import TABLES


def commands() -> Iterator[str]:
    """Yield the statements that create the views, and an index on each join column.

    Such an index is also where PostgreSQL learns which values there are; without, it would guess, and join badly.
    """
    yield "CREATE SCHEMA relational"
    for table, columns in TABLES.items():
        values = {name: f"(doc->>'{name}')" + ("" if kind == "text" else f"::{kind}") for name, kind in columns.items()}
        made = ", ".join([f"{value} AS {name}" for name, value in values.items()])
        yield f"CREATE VIEW relational.{table} AS SELECT {made} FROM public.{table}"
        for name in columns:
            if name.endswith("key"):
                yield f"CREATE INDEX ON public.{table} (({values[name]}))"
    yield "ALTER DATABASE postgres SET search_path = relational, public"


def typed_commands() -> Iterator[str]:
    """Yield the statements that copy those views to tables in the schema `typed`, with the same indexes."""
    yield "CREATE SCHEMA typed"
    for table, columns in TABLES.items():
        yield f"CREATE TABLE typed.{table} AS SELECT * FROM relational.{table}"
        for name in columns:
            if name.endswith("key"):
                yield f"CREATE INDEX ON typed.{table} ({name})"


def as_json(sql: str) -> str:
    """Return a query that gives each row as one JSON value."""
    return f"SELECT row_to_json(answer) FROM ({sql}) AS answer"
