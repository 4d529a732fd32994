"""Small collections that refer to each other, and the constraints that they have at times.

Keys and values come from small sets, so that writes meet the constraints often.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Callable, Mapping
from random import Random
from typing import Any, Final

from robustness.model_based.data import Collection
from robustness.model_based.model.constraints import ForeignKey, UniqueIndex
from robustness.model_based.model.expressions import call, field
from robustness.model_based.model.values import Document

_LONG: Final = "long " * 260
_LOOKALIKES: Final[tuple[tuple[Any, ...], ...]] = (
    (1, 1.0, "1", True, [1], [1.0, None]),
    (None, 0, -0.0, False, "", [], {}, {"x": None}),
    (_LONG, _LONG + "a", _LONG + "b", "a", "A", "a\x00", "é", "e\u0301"),
    (2**53, 2**53 + 1, 2.0**53, 2**64 - 1, 2.0**64, {"x": 1, "y": 2}, {"y": 2.0, "x": 1}),
)
_NO_KEYS: Final[tuple[Any, ...]] = (True, 1.5, [7], {"x": 7})
_NO_ELEMENTS: Final[tuple[Any, ...]] = ([], None, 1)
_REGIONS: Final = ("eu", "Ünï", "7")


def fresh(random: Random) -> str:
    """Return a value that no document has."""
    return f"v{random.getrandbits(48)}"


def _candidate(random: Random) -> Any:
    """Return a value for a unique index."""
    return random.choice(random.choice(_LOOKALIKES)) if random.random() < 0.45 else fresh(random)


def _spelled(random: Random, key: str) -> Any:
    """Return one of the values that stand for a key, or for a part of a primary key."""
    if key.isdigit():
        return random.choice((key, int(key), int(key), float(key)))
    return unicodedata.normalize(random.choice(("NFC", "NFD")), key)


def _optional(draw: Callable[[Random], str], chance: float) -> Callable[[Random], Any]:
    def reference(random: Random) -> Any:
        if random.random() < 0.005:
            return random.choice(_NO_KEYS)
        return _spelled(random, draw(random)) if random.random() < chance else None

    return reference


class Related(Collection):
    """A collection with values for unique indexes and references. Half of its keys are numbers."""

    def key(self, number: int) -> str:
        """Return the key of a document by its number."""
        return str(number) if number >= 6 and number % 2 else super().key(number)

    def value(self, random: Random, path: str) -> Any:
        """Return a value of an attribute."""
        return _DOMAINS[path](random) if path in _DOMAINS else super().value(random, path)


class Teams(Related):
    """A table with a compound primary key."""

    @property
    def primary_key(self) -> tuple[str, ...]:
        """The attributes that its keys are made of."""
        return ("region", "number")

    def key(self, number: int) -> str:
        """Return the key of a row by its number."""
        return f"{_REGIONS[number % len(_REGIONS)]},{number // len(_REGIONS)}"

    def document(self, random: Random, key: str) -> Document:
        """Return a new row for a key."""
        region, number = key.split(",")
        return self._attributes(random) | {"region": region, "number": int(number)}


class Edges(Related):
    """Edges between users, and some from or to teams."""

    def any_end(self, random: Random) -> str:
        """Return a vertex as an edge names it: by its `_id` or by its URN."""
        vertices = USERS if random.random() < 0.85 else TEAMS
        key = vertices.any_key(random)
        return f"{vertices.name}/{key}" if random.random() < 0.7 else vertices.urn(key)


_COMMON: Final = ("flag", "n", "email")
TEAMS: Final = Teams("teams", 12, _COMMON, is_table=True)
USERS: Final = Related("users", 18, (*_COMMON, "code", "aliases", "boss", "favorite", "team_region", "team_number"))
ORDERS: Final = Related("orders", 18, (*_COMMON, "buyer", "review"))
KNOWS: Final = Edges("knows", 18, _COMMON, vertices=(USERS, USERS.size))
RELATED: Final = (TEAMS, USERS, ORDERS, KNOWS)

_DOMAINS: Final[Mapping[str, Callable[[Random], Any]]] = {
    "email": _candidate,
    "code": _candidate,
    "aliases": lambda random: [_candidate(random) for _ in range(random.randrange(3))] or random.choice(_NO_ELEMENTS),
    "boss": _optional(USERS.any_key, 0.5),
    "favorite": _optional(ORDERS.any_key, 0.3),
    "team_region": _optional(lambda random: random.choice(_REGIONS), 0.8),
    "team_number": _optional(lambda random: str(random.randrange(4)), 0.6),
    "buyer": _optional(USERS.any_key, 0.7),
    "review": lambda random: {"by": _optional(USERS.any_key, 0.4)(random), "code": _candidate(random)},
}

UNIQUE_INDEXES: Final = (
    UniqueIndex("users", "email", ("email",), sparse=True),
    UniqueIndex("users", "code_boss", ("code", "boss")),
    UniqueIndex("users", "aliases", ("aliases[*]",)),
    UniqueIndex("users", "one_favorite", ("favorite",), sparse=True),
    UniqueIndex("orders", "order_email", ("email",)),
    UniqueIndex("orders", "review_flag", ("review.code", "flag"), sparse=True),
    UniqueIndex("teams", "team_email", ("email",)),
    UniqueIndex("knows", "edge_email", ("email",), sparse=True),
    UniqueIndex(
        "users",
        "flagged_code",
        ("code",),
        expression=call("NOT_NULL", field("d", "code"), field("d", "email")),
        where=field("d", "flag"),
    ),
)
FOREIGN_KEYS: Final = (
    ForeignKey("users", "boss", ("boss",), ("users",)),
    ForeignKey("users", "favorite", ("favorite",), ("orders",)),
    ForeignKey("users", "team", ("team_region", "team_number"), ("teams",)),
    ForeignKey("orders", "buyer", ("buyer",), ("users",)),
    ForeignKey("orders", "reviewer", ("review.by",), ("users",)),
)
GRAPH: Final = "social"
GRAPH_ENDS: Final = {"_from": ("users",), "_to": ("users", "teams")}


def related_ids() -> dict[str, str]:
    """Return the `_id` of every possible vertex by its URN, and by its uuid, as errors name the end of such an edge."""
    urns = {one.urn(key): f"{one.name}/{key}" for one in (USERS, TEAMS) for key in map(one.key, range(2 * one.size))}
    return urns | {"/".join(urn.split(":")[-2:]): identifier for urn, identifier in urns.items()}
