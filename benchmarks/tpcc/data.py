"""The initial rows of the nine tables (clause 4.3), which both systems get."""

from __future__ import annotations

from collections.abc import Mapping
from random import Random
from typing import Any, Final, NamedTuple, TypeAlias

Row: TypeAlias = dict[str, Any]
Tables: TypeAlias = Mapping[str, list[Row]]

DISTRICTS: Final = 10
PRIMARY_KEYS: Final = {
    "warehouse": ("w",),
    "district": ("w", "d"),
    "customer": ("w", "d", "c"),
    "history": (),
    "orders": ("w", "d", "o"),
    "new_order": ("w", "d", "o"),
    "order_line": ("w", "d", "o", "number"),
    "item": ("i",),
    "stock": ("w", "i"),
}
SECONDARY_INDEXES: Final = {"customer": ("w", "d", "last_name", "first_name"), "orders": ("w", "d", "c", "o")}
_FIRST_PAYMENT: Final = 1000


class Scale(NamedTuple):
    """The size of the database. TPC-C has 3,000 customers per district and 100,000 items."""

    warehouses: int
    customers: int
    items: int

    @property
    def names(self) -> int:
        """How many last names a district has."""
        return self.customers // 3

    @property
    def delivered(self) -> int:
        """How many of a district's initial orders are delivered."""
        return self.customers * 7 // 10


def key(*parts: int) -> str:
    """Return the document key for the values of a primary key."""
    return "-".join(map(str, parts))


def skew(count: int) -> int:
    """Return the constant A of NURand (clause 2.1.6) for a range: about a quarter of it, with all bits set."""
    return (1 << (count // 4).bit_length()) - 1


def nonuniform(chance: Random, count: int) -> int:
    """Draw a number from 1 to `count` by NURand."""
    return (chance.randint(0, skew(count)) | chance.randint(1, count)) % count + 1


def generate(scale: Scale) -> Tables:
    """Return the rows of every table. No column is null in the first row of a table."""
    chance = Random(1)
    tables: Tables = {name: [] for name in PRIMARY_KEYS}
    items = range(1, scale.items + 1)
    tables["item"].extend(
        {"i": i, "name": _text(chance, 20), "price": chance.randint(100, 10_000), "data": _text(chance, 38)}
        for i in items
    )
    for w in range(1, scale.warehouses + 1):
        tables["warehouse"].append({"w": w, **_site(chance, scale.customers * DISTRICTS)})
        tables["stock"].extend(
            {"w": w, "i": i, "quantity": chance.randint(10, 100), "ytd": 0, "order_count": 0, "remote_count": 0}
            | {"info": _text(chance, 24 * DISTRICTS), "data": _text(chance, 38)}
            for i in items
        )
        for d in range(1, DISTRICTS + 1):
            district = {"w": w, "d": d}
            tables["district"].append({**district, "next_o": scale.customers + 1, **_site(chance, scale.customers)})
            for o, c in enumerate(chance.sample(range(1, scale.customers + 1), scale.customers), start=1):
                tables["customer"].append(district | _customer(chance, scale, c))
                payment = {"c_w": w, "c_d": d, "c": c, "amount": _FIRST_PAYMENT, "paid": 0, "data": _text(chance, 18)}
                tables["history"].append(district | payment)
                _add_order(tables, chance, scale, {**district, "o": o}, c)
    return tables


def _site(chance: Random, customers: int) -> Row:
    tax, ytd = chance.randint(0, 2000), _FIRST_PAYMENT * customers
    return {"name": _text(chance, 8), "address": _text(chance, 56), "tax": tax, "ytd": ytd}


def _customer(chance: Random, scale: Scale, c: int) -> Row:
    return {
        "c": c,
        "first_name": _text(chance, 12),
        "last_name": f"name{c if c <= scale.names else nonuniform(chance, scale.names)}",
        "address": _text(chance, 72),
        "credit": "BC" if chance.random() < 0.1 else "GC",
        "discount": chance.randint(0, 5000),
        "balance": -_FIRST_PAYMENT,
        "ytd": _FIRST_PAYMENT,
        "payment_count": 1,
        "delivery_count": 0,
        "data": _text(chance, 400),
    }


def _add_order(tables: Tables, chance: Random, scale: Scale, order: Row, c: int) -> None:
    is_new, count = order["o"] > scale.delivered, chance.randint(5, 15)
    carrier = None if is_new else chance.randint(1, 10)
    tables["orders"].append({**order, "c": c, "entered": 0, "carrier": carrier, "line_count": count})
    if is_new:
        tables["new_order"].append(order)
    tables["order_line"].extend(
        {**order, "number": number, "i": chance.randint(1, scale.items), "supply_w": order["w"], "quantity": 5}
        | {"amount": chance.randint(1, 999_999) if is_new else 0, "delivered": None if is_new else 0}
        | {"info": _text(chance, 24)}
        for number in range(1, count + 1)
    )


def _text(chance: Random, length: int) -> str:
    return chance.randbytes(length // 2).hex()
