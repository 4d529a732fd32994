"""Checks of the tables of SQL that one node and a cluster share. SQLite gives the second opinion."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from random import Random
from threading import Event
from typing import Any

import httpx
import psycopg

from themis import ThemisClient

Ask = Callable[..., dict[str, Any]]

_USUAL: dict[str, Sequence[Any]] = {
    "i": [-7, -1, 0, 1, 2, 3, 40, 1 << 40],
    "f": [-2.5, 0, 0.25, 1, 1.5, 1e9],
    "s": ["", " ", "a", "A", "null", "it's", 'a"\\b', "1", "é", "😀", "a\nb"],
    "d": ["1969-12-31", "2024-02-29", "2024-03-01"],
    "b": [True, False],
    "m": [1, "1", True, [], {"a": None}, 1.5],
}
_TYPES = {"i": "BIGINT", "f": "DECIMAL(18,2)", "s": "VARCHAR", "d": "DATE", "b": "BOOLEAN", "m": "JSON"}
_ODD = [("i", 0.5, "DECIMAL(18,1)"), ("d", "2023-02-29", "VARCHAR"), ("late", 5, "BIGINT")]
"""An attribute, a value, and the type that the column has as long as a document has that value."""
_COMPARED = "ifsdb"


@contextmanager
def asking(endpoint: str, namespace: str) -> Iterator[Ask]:
    """Yield a function that gets the whole response to a statement from one node; an SDK may choose another."""
    with httpx.Client(base_url=endpoint, timeout=120) as http:

        def ask(text: str, params: Any = None, **options: Any) -> dict[str, Any]:
            options = {"max_runtime_ms": 120_000, **options}
            body = {"namespace": namespace, "query": text, "batch_size": 100_000, "options": options}
            response = http.post("/query/sql", json=body | ({"params": params} if params else {}))
            assert response.is_success, f"{text}: {response.text}"
            assert "cursor" not in response.json()
            return response.json()

        yield ask


def rows_of(response: dict[str, Any]) -> list[tuple[Any, ...]]:
    return [tuple(row.values()) for row in response["results"]]


def types_of(response: dict[str, Any]) -> dict[str, str]:
    return {one["name"]: one["type"] for one in response["columns"]}


def documents_read(response: dict[str, Any]) -> int:
    return response["extra"]["stats"]["documents_scanned"]


def _document(random: Random) -> dict[str, Any]:
    names = random.sample(list(_USUAL), random.randrange(len(_USUAL) + 1))
    return {name: random.choice([*_USUAL[name], None]) for name in names}


def _literal(value: Any) -> str:
    return "'" + value.replace("'", "''") + "'" if isinstance(value, str) else str(value)


def _condition(random: Random, depth: int = 2) -> str:
    name, kind = random.choice(_COMPARED), random.randrange(6 if depth else 3)
    if kind == 0:
        return f"t.{random.choice(list(_USUAL))} IS {random.choice(['', 'NOT'])} NULL"
    if kind == 1:
        return f"t.{name} {random.choice(['=', '<>', '<', '>='])} {_literal(random.choice(_USUAL[name]))}"
    if kind == 2:
        return f"t.{name} IN ({', '.join(map(_literal, random.sample(_USUAL[name], 2)))})"
    if kind == 3:
        return f"NOT ({_condition(random, depth - 1)})"
    return f"({_condition(random, depth - 1)} {'AND' if kind == 4 else 'OR'} {_condition(random, depth - 1)})"


def _statement(random: Random, types: dict[str, str]) -> str:
    one, other, where = random.choice(_COMPARED), random.choice(_COMPARED), _condition(random)
    key = f"CAST(u.{one} AS TEXT)" if types[one] == "VARCHAR" else f"u.{one}"  # it has widened only in big
    return random.choice(
        [
            f"SELECT _key, i, f, s, d, b FROM big t WHERE {where} ORDER BY _key",
            f"SELECT {one}, count(*), count(m), sum(f), min({other}), count(DISTINCT {other}) FROM big t WHERE {where}"
            " GROUP BY 1 ORDER BY 1 NULLS FIRST",
            f"SELECT u._key, count(t._id), max(t.{other}) FROM small u LEFT JOIN big t ON t.{one} = {key} AND {where}"
            " GROUP BY 1 ORDER BY 1",
            f"SELECT _id, rank() OVER (PARTITION BY {one} ORDER BY {other} NULLS LAST) FROM big t WHERE {where}"
            " ORDER BY 1",
            f"SELECT {one} FROM big t WHERE {where} EXCEPT SELECT {one} FROM small t WHERE NOT ({where})"
            " ORDER BY 1 NULLS LAST",
        ]
    )


def _in_sqlite(tables: dict[str, dict[str, dict[str, Any]]]) -> sqlite3.Connection:
    connection = sqlite3.connect(":memory:")
    for table, documents in tables.items():
        connection.execute(f"CREATE TABLE {table} (_key, _id, m, {', '.join(_COMPARED)})")
        rows = [
            (key, f"{table}/{key}", None if one.get("m") is None else 1, *map(one.get, _COMPARED))
            for key, one in documents.items()
        ]
        connection.executemany(f"INSERT INTO {table} VALUES ({', '.join('?' * (len(_COMPARED) + 3))})", rows)
    return connection


def check_generated_statements(db: ThemisClient, nodes: Sequence[Ask], seed: int, *, rounds: int, size: int) -> None:
    """Compare statements between writes, of which some widen a column and some let it narrow again."""
    random = Random(seed)
    tables = {
        "big": {f"k{n}": _document(random) for n in range(size)},
        "small": {f"k{n}": {name: values[n % len(values)] for name, values in _USUAL.items()} for n in range(6)},
    }
    for name, documents in tables.items():
        db.collection(name).put_many(documents)
    big, stored = tables["big"], db.collection("big")
    for number in range(rounds):
        with closing(_in_sqlite(tables)) as oracle:
            types = _TYPES | {name: wide for name, _, wide in _ODD if f"odd-{name}" in big}
            for ask in nodes:
                found = types_of(ask("SELECT * EXCLUDE (_key, _id, _ref) FROM big LIMIT 0"))
                assert found == types, f"seed {seed}, round {number}"
            for ask in random.choices(nodes, k=6):
                text = _statement(random, types)
                assert rows_of(ask(text)) == oracle.execute(text).fetchall(), f"seed {seed}, round {number}: {text}"
        deleted = [f"k{random.randrange(size)}" for _ in range(10)]
        written = {f"k{random.randrange(size * 11 // 10)}": _document(random) for _ in range(random.choice([1, 60]))}
        name, value, _ = _ODD[(seed + number // 2) % len(_ODD)]
        if number % 2:
            deleted.append(f"odd-{name}")
        else:
            written[f"odd-{name}"] = {name: value}
        stored.delete_many(set(deleted))
        stored.put_many(written)
        for key in deleted:
            big.pop(key, None)
        big |= written


@contextmanager
def _transfers(db: ThemisClient, size: int) -> Iterator[Callable[[], bool]]:
    """Move money within one of two collections, and between both. Yield what tells whether that still goes on."""

    def transfer(seed: int) -> None:
        random = Random(seed)
        while not done.wait(random.choice([0, 0.01, 0.1])):
            keys = {
                "a": f"a{random.randrange(20)}",
                "b": f"a{20 + random.randrange(20)}",
                "amount": random.randrange(99),
            }
            db.query(random.choice([between, between, within]), **keys)

    change = "UPDATE {0} WITH {{balance: {0}.balance {1} @amount}} IN {2}"
    between = (
        'LET a = DOCUMENT("savings", @a) LET b = DOCUMENT("loans", @b) '
        f"{change.format('a', '-', 'savings')} {change.format('b', '+', 'loans')}"
    )
    within = """FOR a IN DOCUMENT("savings", [@a, @b])
        UPDATE a WITH {balance: a.balance + (a._key == @a ? -@amount : @amount)} IN savings"""
    for name in ("savings", "loans"):
        db.collection(name).put_many({f"a{n}": {"balance": 100} for n in range(size)})
    done = Event()
    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(transfer, seed) for seed in range(2)]
        try:
            yield lambda: not any(one.done() for one in writers)
        finally:
            done.set()
        for writer in writers:
            writer.result()


def check_transfers(db: ThemisClient, nodes: Sequence[Ask], *, size: int, sums: int) -> None:
    """Add up two collections in one statement, beside transfers."""
    both = "SELECT sum(balance), count(*), count(DISTINCT balance) FROM (FROM savings UNION ALL FROM loans)"
    seen = set()
    with _transfers(db, size) as go_on:
        while sums > 0 or (len(seen) < 2 and go_on()):
            sums -= 1
            ask = nodes[sums % len(nodes)]
            ask(f"SELECT count(*) FROM {'loans' if sums % 2 else 'savings'}")  # the cached tables differ in age
            ((total, count, balances),) = rows_of(ask(both))
            assert (total, count) == (200 * size, 2 * size)
            seen.add(balances)


def check_repeatable_reads(db: ThemisClient, node: psycopg.Connection, *, size: int, sums: int) -> None:
    """Add up each by a statement of its own, in one transaction."""
    seen = set()
    with _transfers(db, size) as go_on:
        while sums > 0 or (len(seen) < 2 and go_on()):
            sums -= 1
            node.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            texts = [f"SELECT sum(balance) FROM {name}" for name in ("savings", "loans", "savings")]
            savings, loans, again = [node.execute(text).fetchall()[0][0] for text in texts]
            node.execute("COMMIT")
            assert (savings + loans, again) == (200 * size, savings)
            seen.add(savings)
