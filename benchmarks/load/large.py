"""The data and queries of the `large` scenario: a shop's orders, eight to a user, each query over all of them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from random import Random
from typing import Any, Final

import msgspec

from benchmarks.load.orders import urns
from benchmarks.load.rows import Rows
from tools.demo.entities import uuid5

INDEXED: Final = "placed"
_ORDERS_PER_USER: Final = 8
_DUPLICATE_SHARE: Final = 0.01
_PRIME: Final = 1_000_000_007
"""Scrambles the order numbers into distinct times."""


@dataclass(frozen=True, slots=True)
class LargeQuery:
    """A query in AQL and in SQL over jsonb. Each SQL row is one JSON value."""

    name: str
    aql: str
    sql: str
    is_ordered: bool = False


_NUMBER: Final = "(doc->>'number')::int"
_TOTAL: Final = "(doc->>'total')::int"
SQL_INDEX: Final = f"CREATE INDEX ON orders (((doc->>'{INDEXED}')::bigint))"
READS: Final = (
    LargeQuery(
        "SORT everything",
        "FOR o IN orders SORT o.total DESC, o.number RETURN [o.number, o.total]",
        f"SELECT jsonb_build_array(n, t) FROM (SELECT {_NUMBER} n, {_TOTAL} t FROM orders ORDER BY t DESC, n) s",
        is_ordered=True,
    ),
    LargeQuery(
        "SORT everything by an indexed field",
        "FOR o IN orders SORT o.placed RETURN o",
        "SELECT doc FROM orders ORDER BY (doc->>'placed')::bigint",
        is_ordered=True,
    ),
    LargeQuery(
        "COLLECT INTO",
        "FOR o IN orders COLLECT user = o.user INTO g RETURN [user, SORTED(g[*].o.number)]",
        "SELECT jsonb_build_array(doc->>'user', "
        f"jsonb_path_query_array(jsonb_agg(doc ORDER BY {_NUMBER}), '$[*].number')) FROM orders GROUP BY doc->>'user'",
    ),
    LargeQuery(
        "find duplicates",
        "FOR o IN orders COLLECT r = o.reference WITH COUNT INTO n FILTER n > 1 RETURN [r, n]",
        "SELECT jsonb_build_array(doc->>'reference', count(*)) FROM orders GROUP BY doc->>'reference' "
        "HAVING count(*) > 1",
    ),
    LargeQuery(
        "orders joined to users by key",
        "FOR o IN orders FOR u IN users FILTER u._key == o.user "
        "COLLECT city = u.city AGGREGATE total = SUM(o.total) RETURN [city, total]",
        "SELECT jsonb_build_array(u.doc->>'city', sum((o.doc->>'total')::int)) "
        "FROM orders o JOIN users u ON u.id = (o.doc->>'user')::uuid GROUP BY u.doc->>'city'",
    ),
    LargeQuery(
        "orders joined to orders",
        "FOR a IN orders FOR b IN orders FILTER b.user == a.user && b.total > a.total "
        "COLLECT WITH COUNT INTO n RETURN n",
        "SELECT count(*) FROM orders a JOIN orders b "
        "ON b.doc->>'user' = a.doc->>'user' AND (b.doc->>'total')::int > (a.doc->>'total')::int",
    ),
    LargeQuery(
        "COLLECT by user",
        "FOR o IN orders COLLECT user = o.user AGGREGATE n = COUNT(), total = SUM(o.total) RETURN [user, n, total]",
        f"SELECT jsonb_build_array(doc->>'user', count(*), sum({_TOTAL})) FROM orders GROUP BY doc->>'user'",
    ),
    LargeQuery(
        "DISTINCT",
        "FOR o IN orders RETURN DISTINCT o.reference",
        "SELECT to_jsonb(r) FROM (SELECT DISTINCT doc->>'reference' r FROM orders) s",
    ),
    LargeQuery("export", "FOR o IN orders RETURN o", "SELECT doc FROM orders"),
)
UPDATE: Final = LargeQuery(
    "UPDATE everything",
    "FOR o IN orders UPDATE o WITH {revision: o.revision + 1} IN orders",
    "UPDATE orders SET doc = doc || jsonb_build_object('revision', (doc->>'revision')::int + 1)",
)
REVISIONS: Final = LargeQuery(
    "orders by revision",
    "FOR o IN orders COLLECT r = o.revision WITH COUNT INTO n RETURN [r, n]",
    "SELECT jsonb_build_array(doc->'revision', count(*)) FROM orders GROUP BY doc->'revision'",
)
"""Checks the update."""


def write(folder: Path, orders: int) -> list[Rows]:
    """Write the users and this many orders to files."""
    users = [uuid5(f"users/{number}") for number in range(max(orders // _ORDERS_PER_USER, 1))]
    tables = []
    for name, documents in (("users", _users(users)), ("orders", _orders(orders, users))):
        tables.append(rows := Rows(name, urns(name), folder / f"{name}.tsv"))
        with rows.file.open("wb") as file:
            file.writelines(b"%b\t%b\n" % (uuid.encode(), msgspec.json.encode(one)) for uuid, one in documents)
    return tables


def _users(uuids: list[str]) -> Iterator[tuple[str, dict[str, Any]]]:
    for number, uuid in enumerate(uuids):
        yield uuid, {"name": f"User {number}", "email": f"user{number}@example.com", "city": f"City {number % 97}"}


def _orders(count: int, users: list[str]) -> Iterator[tuple[str, dict[str, Any]]]:
    random = Random(count)
    for number in range(count):
        items = [
            {"product": random.randrange(5000), "quantity": random.randint(1, 5), "price": random.randrange(10_000)}
            for _ in range(random.randint(1, 3))
        ]
        reference = random.randrange(count) if random.random() < _DUPLICATE_SHARE else number
        order = {
            "number": number,
            "user": random.choice(users),
            "reference": f"R-{reference * 48_271 % _PRIME:010d}",
            "placed": number * 16_807_013 % _PRIME,
            "status": random.choice(("open", "paid", "shipped")),
            "total": sum([item["quantity"] * item["price"] for item in items]),
            "items": items,
            "revision": 0,
        }
        yield uuid5(f"orders/{number}"), order
