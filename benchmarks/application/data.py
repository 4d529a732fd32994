"""The documents of a shop and a forum, and the indexes that both systems get."""

from __future__ import annotations

import http.client
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from math import inf
from pathlib import Path
from random import Random
from typing import Any, Final, NamedTuple

import msgspec

from benchmarks import servers
from benchmarks.load.orders import NAMESPACE, Index
from benchmarks.load.rows import Rows, fill
from benchmarks.peers.postgres import Server
from tools.demo.entities import uuid5
from tools.waiting import wait_for

STATUSES: Final = ("open", "paid", "shipped", "delivered", "returned")
POST_TAGS: Final = ("query", "news", "review", "howto", "offtopic")
_WORDS: Final = 5000
_POLL_S: Final = 0.2


@dataclass(frozen=True, slots=True)
class Sizes:
    """How many documents there are. The other collections grow with the orders, so each request reads as much."""

    orders: int

    def of(self, collection: str) -> int:
        """Return the size of a collection."""
        return self.orders // _COLLECTIONS[collection].divisor

    def number(self, collection: str, chance: Random) -> int:
        """Draw the number of a document."""
        return chance.randrange(self.of(collection))

    def key(self, collection: str, chance: Random) -> str:
        """Draw the key of a document."""
        return key_of(collection, self.number(collection, chance))

    def group(self, size: int, chance: Random) -> int:
        """Draw one of the groups that have about `size` orders each."""
        return chance.randrange(max(self.orders // size, 1))


def key_of(collection: str, number: int) -> str:
    """Return the key of a document."""
    return uuid5(f"{collection}/{number}")


def word(number: int) -> str:
    """Return a word that no stemmer changes."""
    return "w" + "".join(["bcdfghklmn"[int(digit)] for digit in str(number)])


def _user(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    return {
        "name": f"User {number}",
        "email": f"user{number}@example.com",
        "phone": f"+1-555-{number:07}",
        "address": {"city": f"City {sizes.group(500, chance)}", "street": f"Street {number}"},
        "credit": 1000,
    }


def _product(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    return {
        "name": f"Product {number}",
        "category": sizes.group(2000, chance),
        "price": chance.randrange(100, 50_000),
        "tags": [f"tag{sizes.group(200, chance)}" for _ in range(3)],
        "stock": 1000,
    }


def order(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    """Make an order; its number is its time of creation."""
    lines: list[dict[str, Any]] = [
        {"product": sizes.key("products", chance), "quantity": chance.randint(1, 4), "price": chance.randrange(9000)}
        for _ in range(chance.randint(1, 4))
    ]
    return {
        "user": sizes.key("users", chance),
        "created": number,
        "store": sizes.group(900, chance),
        "status": chance.choice(STATUSES),
        "total": sum([line["quantity"] * line["price"] for line in lines]),
        "lines": lines,
    }


def _member(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    return {"handle": f"member{number}", "karma": chance.randrange(sizes.orders), "bio": "Likes long walks."}


def _follow(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    return {end: f"members/{sizes.key('members', chance)}" for end in ("_from", "_to")}


def post(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    """Make a post; its number is its time of creation."""
    return {
        "author": sizes.key("members", chance),
        "topic": sizes.group(200, chance),
        "created": number,
        "tags": [POST_TAGS[number % 2], POST_TAGS[2 + number % 3]],
        "likes": chance.randrange(100),
        "body": " ".join([word(search_word(sizes, chance)) for _ in range(20)]),
    }


def search_word(sizes: Sizes, chance: Random) -> int:
    """Draw the number of a word that about 80 posts contain."""
    return chance.randrange(sizes.orders * _WORDS // 100_000)


def session(number: int, sizes: Sizes, chance: Random) -> dict[str, Any]:
    """Make a session."""
    return {"token": f"token{number}", "visits": 1}


class _Collection(NamedTuple):
    divisor: int
    """There are so many times as many orders."""
    make: Callable[[int, Sizes, Random], dict[str, Any]]
    indexes: tuple[tuple[str, ...], ...]
    model: str = "document"


_COLLECTIONS: Final = {
    "users": _Collection(10, _user, (("email",), ("phone",), ("address.city",))),
    "products": _Collection(50, _product, (("category", "price"), ("tags[*]",))),
    "orders": _Collection(1, order, (("user", "created"), ("created",), ("store", "status"))),
    "members": _Collection(10, _member, (("handle",), ("karma", "handle"))),
    "follows": _Collection(2, _follow, (("_from",), ("_to",)), "graph"),
    "posts": _Collection(5, post, (("author", "created"), ("topic", "created"))),
    "sessions": _Collection(10, session, (("token",),)),
}
_SHAPE_INDEXES: Final = {
    ("orders", ("status", "created")): "((doc->>'status'), ((doc->>'created')::int))",
    ("orders", ("lines[*].product",)): "USING gin (jsonb_path_query_array(doc, '$.lines[*].product'))",
    ("posts", ("created",)): "(((doc->>'created')::int))",
    ("posts", ("tags[*]", "created")): "USING gin ((doc->'tags'))",
    ("posts", ("_key",)): "",
    ("users", ("LOWER(name)",)): "(lower(doc->>'name'))",
}
"""The further indexes for `shapes`, each with PostgreSQL's, unless that is its primary key."""
_NUMERIC: Final = frozenset({"category", "price", "created", "store", "karma", "topic"})


def urns(collection: str, namespace: str = NAMESPACE) -> str:
    """Return what precedes the key in the URNs of a collection."""
    return f"urn:themis:{_COLLECTIONS[collection].model}:{namespace}:{collection}:"


def write_files(folder: Path, sizes: Sizes) -> list[Rows]:
    """Write every collection to a file."""
    tables = [Rows(name, urns(name), folder / f"{name}.rows") for name in _COLLECTIONS]
    for rows in tables:
        chance, make = Random(rows.name), _COLLECTIONS[rows.name].make
        with rows.file.open("wb") as lines:
            for number in range(sizes.of(rows.name)):
                document = msgspec.json.encode(make(number, sizes, chance))
                lines.write(b"%b\t%b\n" % (key_of(rows.name, number).encode(), document))
    return tables


def indexes() -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the collection and the fields of each index."""
    return ((name, fields) for name, collection in _COLLECTIONS.items() for fields in collection.indexes)


def load_themis(port: int, tables: list[Rows], *, is_other_build: bool = False) -> None:
    """Store the documents and build the indexes; raises `ServerError`. Another build may lack a kind of index."""
    fill(port, tables)
    building = []
    for number, (collection, fields) in enumerate([*indexes(), *_SHAPE_INDEXES]):
        body = msgspec.json.encode({"fields": fields, "name": f"index{number}"})
        status, answer = servers.ask(port, "POST", f"/namespaces/{NAMESPACE}/collections/{collection}/indexes", body)
        if is_other_build and status in (http.client.BAD_REQUEST, http.client.UNPROCESSABLE_ENTITY):
            continue
        if status != http.client.ACCEPTED:
            raise servers.ServerError(f"an index on {collection} returned {status}: {answer[:300]!r}")
        building.append(Index(port, collection, f"index{number}"))
    wait_for(lambda: all(index.progress() >= 1 for index in building), "the indexes", inf, _POLL_S)


def load_postgres(server: Server, tables: list[Rows]) -> None:
    """Store the documents as jsonb and build the same indexes; raises `PeerMissingError`."""
    for rows in tables:
        server.take(rows)
    for collection, fields in indexes():
        method = "gin" if fields[0].endswith("[*]") else "btree"
        server.execute(f"CREATE INDEX ON {collection} USING {method} ({', '.join(map(_expression, fields))})")
    server.execute(*[f"CREATE INDEX ON {table} {keys}" for (table, _), keys in _SHAPE_INDEXES.items() if keys])
    server.execute("CREATE INDEX ON posts USING gin (to_tsvector('english', doc->>'body'))", "VACUUM ANALYZE")


def _expression(field: str) -> str:
    if field.endswith("[*]"):
        return f"(doc->'{field.removesuffix('[*]')}')"
    *outer, name = field.split(".")
    text = "doc" + "".join([f"->'{one}'" for one in outer]) + f"->>'{name}'"
    if name == "phone":  # serves prefixes in any locale
        return f"({text}) text_pattern_ops"
    return f"(({text})::int)" if name in _NUMERIC else f"({text})"
