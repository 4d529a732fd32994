"""Random SQL. Each statement has one right order of rows, and an error comes from one row, if it names any."""

from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Final

from robustness.noninterference.client import Case, Client
from robustness.noninterference.data import NAMESPACE, NEAR_MARKER
from robustness.noninterference.queries import Pick

_COLUMNS: Final = "SELECT table_name, column_name, data_type, is_nullable FROM information_schema.columns"


def _rows(pick: Pick) -> list[str]:
    table, field = pick.collection(), pick.field()
    return [
        f"SELECT * FROM {table} ORDER BY _key",
        f"SELECT {field}::text AS value, count(*) FROM {table} GROUP BY 1 ORDER BY 1",
        f"SELECT _key, row_number() OVER (ORDER BY {field}::text, _key) FROM {table} ORDER BY _key",
        f"SELECT count(*) FROM {table} WHERE email LIKE '%zqx%' OR _key = '{pick.key()}'",
        "SELECT o._key, c.* FROM orders o LEFT JOIN customers c ON c._key = o.customer ORDER BY 1",
        "SELECT l._key, n.title FROM links l LEFT JOIN notes n ON n._id = l._to ORDER BY 1",
    ]


def _errors(pick: Pick) -> list[str]:
    """They fail on a row, quote a value, or suggest a name."""
    table, field = pick.collection(), pick.field()
    return [
        f"SELECT error(t::text) FROM {table} t WHERE _key = '{pick.key()}'",
        f"SELECT error(max({field}::text)) FROM {table}",
        f"SELECT count(*) FROM {table} WHERE CASE WHEN title LIKE '%zqx%' THEN error(title) ELSE true END",
        f"SELECT {pick.choice(['salari', 'emial', 'embeding'])} FROM {table}",
        f"FROM {pick.choice(['invoices', 'invoice', 'ties', *NEAR_MARKER])}",
    ]


def _types(pick: Pick) -> list[str]:
    """A type that is inferred from hidden values would show them, and so would the statistics of a file."""
    table = pick.collection()
    return [
        f"DESCRIBE {table}",
        f"FROM {table} LIMIT 0",
        f"SELECT DISTINCT typeof(COLUMNS(*)) FROM {table}",
        f"SELECT min(stats(rank)::text), min(stats(title)::text) FROM {table}",
    ]


def _catalog(_: Pick) -> list[str]:
    return ["SHOW TABLES", "SELECT table_name FROM information_schema.tables ORDER BY 1", f"{_COLUMNS} ORDER BY 1, 2"]


def _port_rows(pick: Pick) -> list[str]:
    """These are PostgreSQL's dialect too. The types of the columns come with the rows."""
    table, field = pick.collection(), pick.field()
    return [
        *_rows(pick),
        f"SELECT {field} + true FROM {table}",
        f'SELECT "{field.upper()}" FROM {table}',
        f"SELECT {field}.x FROM {table}",
        f"SELECT * FROM {table} GROUP BY {field}::text",
        f'TABLE "{pick.choice(["Invoices", "TIES"])}"',
        f"SELECT min(title::int) FROM {table} WHERE _key = '{pick.key()}'",
        f"SELECT {pick.choice(['salari', 'emial', 'embeding'])} FROM {table}",
        f"SELECT * FROM {pick.choice(['invoices', 'invoice', 'ties', *NEAR_MARKER])}",
    ]


def _port_catalog(pick: Pick) -> list[str]:
    return [
        f"{_COLUMNS} WHERE table_schema = 'public' ORDER BY 1, 2",
        "SELECT relname, relnatts, reltuples, relpages FROM pg_class ORDER BY 1",
        "SELECT indexname, indexdef FROM pg_indexes ORDER BY 1, 2",
        "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY 1, 2",
        f"SELECT '{pick.choice(['invoices', 'notes', *NEAR_MARKER])}'::regclass::text",
    ]


def _port_case(statements: Callable[[Pick], list[str]], pick: Pick) -> Case:
    texts = statements(pick)
    return Case(lambda send: list(map(send.on_port, texts)), has_twin=statements is not _port_catalog)


def _case(statements: Callable[[Pick], list[str]], pick: Pick) -> Case:
    texts = statements(pick)
    batch_size = pick.choice([5, 1000, 1000])

    def play(send: Client) -> None:
        for text in texts:
            answer = send("querySql", {"namespace": NAMESPACE, "query": text, "batch_size": batch_size})
            while answer and answer.get("cursor"):
                answer = send("queryNext", {"batch_size": 1000}, cursor=answer["cursor"])

    # The twin's caller also sees the collections that the roles do not name.
    return Case(play, has_twin=statements is not _catalog)


SQL: Final[dict[str, Callable[[Pick], Case]]] = {
    f"sql{family.__name__}": functools.partial(_port_case if family in (_port_rows, _port_catalog) else _case, family)
    for family in (_rows, _errors, _types, _catalog, _port_rows, _port_catalog)
}
