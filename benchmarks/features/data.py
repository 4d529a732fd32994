"""The collections that the tasks share. Their keys sort as their numbers do."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cache
from random import Random
from string import ascii_lowercase
from typing import Any, Final

Document = dict[str, Any]

PER_CUSTOMER: Final = 10
DIMENSIONS: Final = 64
HOSTS: Final = 10
MINUTE_MS: Final = 60_000
BEGIN_MS: Final = 1_767_225_600_000
_CITIES: Final = ("Berlin", "Köln", "Lisboa", "Łódź", "London", "Madrid", "Oslo", "Paris")
_STATES: Final = ("new", "paid", "packed", "sent", "returned")
_EDGES_PER_VERTEX: Final = 4


@cache
def words() -> list[str]:
    """Return words that are no typos or prefixes of each other."""
    random = Random(0)
    return ["".join(random.choices(ascii_lowercase, k=8)) for _ in range(500)]


def key(n: int) -> str:
    """Return the key of the nth document."""
    return f"k{n:07}"


@cache
def orders(size: int) -> list[Document]:
    """Return nested documents of 400 bytes."""
    random = Random(1)
    return [
        {
            "_key": key(n),
            "n": n,
            "customer": key(n % (size // PER_CUSTOMER)),
            "email": f"buyer{n}@example.com",
            "state": random.choice(_STATES),
            "total": random.randrange(100_000) / 100,
            "address": {"city": random.choice(_CITIES), "zip": f"{random.randrange(100_000):05}"},
            "tags": random.sample(words()[:20], 2),
            "lines": [{"sku": f"sku-{random.randrange(1000)}", "count": line + 1} for line in range(3)],
            "note": " ".join(random.sample(words(), 12)),
        }
        for n in range(size)
    ]


@cache
def customers(size: int) -> list[Document]:
    """Return those of the orders."""
    return [{"_key": key(n), "name": f"Customer {n}"} for n in range(size // PER_CUSTOMER)]


@cache
def payments(size: int) -> list[Document]:
    """Return flat rows."""
    return [
        {name: order[name] for name in ("_key", "n", "customer", "email", "state", "total")} for order in orders(size)
    ]


@cache
def products(size: int) -> list[Document]:
    """Return documents with a text, a vector and a location."""
    random = Random(2)
    return [
        {
            "_key": key(n),
            "title": " ".join(random.sample(words(), 6)),
            "brand": f"brand {random.randrange(8)}",
            "embedding": [round(random.gauss(0, 1), 3) for _ in range(DIMENSIONS)],
            "place": {"type": "Point", "coordinates": [random.uniform(6, 14), random.uniform(47, 54)]},
        }
        for n in range(size)
    ]


@cache
def pages(size: int) -> list[Document]:
    """Return the vertices of the links."""
    return [{"_key": key(n)} for n in range(size // _EDGES_PER_VERTEX)]


@cache
def links(size: int) -> list[Document]:
    """Return the edges of a random graph. A ring connects all of its vertices."""
    random, count = Random(3), len(pages(size))
    return [
        {
            "_key": key(n),
            "_from": f"pages/{key(n % count)}",
            "_to": f"pages/{key((n + 1) % count if n < count else random.randrange(count))}",
        }
        for n in range(size)
    ]


@cache
def points(size: int) -> dict[str, list[Document]]:
    """Return a reading per minute for each host."""
    random = Random(4)
    return {
        f"host{host}": [
            {"time": BEGIN_MS + minute * MINUTE_MS, "usage": random.randrange(1000) / 10}
            for minute in range(size // HOSTS)
        ]
        for host in range(HOSTS)
    }


@dataclass(frozen=True, slots=True)
class Fixture:
    """A collection that is stored when a task first needs it."""

    name: str
    documents: Callable[[int], list[Document]]
    indexes: Mapping[str, str] = field(default_factory=dict)
    """The type of the index on each field."""


_ORDER_INDEXES: Final = {"customer": "persistent", "total": "persistent"}
ORDERS: Final = Fixture("orders", orders, _ORDER_INDEXES)
CHANGING_ORDERS: Final = Fixture("changing_orders", orders, _ORDER_INDEXES)
"""The only one that tasks write to. They keep its original attributes."""
CUSTOMERS: Final = Fixture("customers", customers)
PAYMENTS: Final = Fixture("payments", payments)
PRODUCTS: Final = Fixture("products", products, {"title": "fulltext", "place": "geo"})
PAGES: Final = Fixture("pages", pages)
LINKS: Final = Fixture("links", links, {"_from": "persistent"})
