"""The collections of a run. They are large enough for a scan to stand out from a lookup."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from random import Random
from typing import Final

from robustness.model_based.data import ITEMS, LABELS, LINKS, NOTES, TABLE, Collection, Index
from robustness.model_based.model.values import Document

NESTED: Final = "inner"
"""The attribute under which an account repeats its other attributes, with the same indexes."""
HUB: Final = "accounts/k0"
_SIZE: Final = 300


@dataclass(frozen=True, kw_only=True)
class NumberedCollection(Collection):
    """A collection whose documents follow from their numbers, also beyond its size."""

    make: Callable[[int], Document]
    key_fields: tuple[str, ...] = ()

    @property
    def primary_key(self) -> tuple[str, ...]:
        """The attributes that its keys are made of."""
        return self.key_fields

    def key(self, number: int) -> str:
        """Return the key of a document."""
        return ",".join([str(self.make(number)[name]) for name in self.key_fields]) or f"k{number}"

    def filling(self, random: Random) -> dict[str, Document]:
        """Return its documents by key."""
        return {self.key(number): self.make(number) for number in range(self.size)}


def _account(number: int) -> Document:
    values = {"mail": f"m{number}", "team": number // 2, "seat": number % 2, "city": f"c{number // 3}"}
    values |= {"house": number % 3, "phone": number or None, "owner": f"o{number}" if number else None}
    return {**values, NESTED: values, "n": number}


def _account_indexes(prefix: str) -> list[Index]:
    def index(*names: str, sparse: bool = False, is_unique: bool = False, is_global: bool = False) -> Index:
        fields = tuple([prefix + name for name in names])
        return Index("_".join(fields).replace(".", "_"), fields, sparse, is_unique=is_unique, is_global=is_global)

    return [
        index("mail", is_unique=True),
        index("phone", is_unique=True, sparse=True),
        index("team", "seat", is_global=True),
        index("city"),
        index("owner", "coupon", sparse=True),  # older than the next, and of no use without a coupon
        index("owner"),
    ]


def _edge(number: int) -> Document:
    ends = HUB, f"accounts/k{number // 2}"
    return {"_from": ends[number % 2], "_to": ends[1 - number % 2], "n": number}


ACCOUNTS: Final = NumberedCollection(
    "accounts", _SIZE, (), (*_account_indexes(""), *_account_indexes(f"{NESTED}.")), make=_account
)
PRODUCTS: Final = NumberedCollection(
    "products", _SIZE, (), is_table=True, key_fields=("sku",), make=lambda n: {"sku": f"s{n}", "n": n}
)
LINES: Final = NumberedCollection(
    "lines",
    _SIZE,
    (),
    is_table=True,
    key_fields=("bill", "line"),
    make=lambda n: {"bill": n // 3, "line": n % 3, "n": n},
)
FOLLOWS: Final = NumberedCollection(
    "follows",
    2 * _SIZE,
    (),
    (Index("out", ("_from", "_to")), Index("in", ("_to", "_from"))),
    (ACCOUNTS, _SIZE),
    make=_edge,
)
ARTICLES: Final = NumberedCollection(
    "articles", _SIZE, (), (Index("words", ("text",), type="fulltext"),), make=lambda n: {"text": f"on w{n}", "n": n}
)
AUDIT: Final = NumberedCollection("audit", 2, (), make=lambda n: {"n": n})
JOURNAL: Final = NumberedCollection("journal", 2, (), make=lambda n: {"n": n})

OWN_COLLECTIONS: Final = (ACCOUNTS, PRODUCTS, LINES, FOLLOWS, ARTICLES, AUDIT, JOURNAL)
MODEL_COLLECTIONS: Final = (ITEMS, NOTES, LABELS, TABLE, LINKS)

SEARCHES: Final = {
    "key": (ACCOUNTS, ("_key",)),
    "primary_key": (PRODUCTS, ("sku",)),
    "composite_key": (LINES, ("bill", "line")),
    "unique_index": (ACCOUNTS, ("mail",)),
    "sparse_index": (ACCOUNTS, ("phone",)),
    "global_index": (ACCOUNTS, ("team", "seat")),
    "index_prefix": (ACCOUNTS, ("city", "house")),
    "index_beside_sparse": (ACCOUNTS, ("owner",)),
}
"""Attributes that identify a document, by their access path."""
