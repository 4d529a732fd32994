"""The collections of a run, their indexes, and the values in their documents."""

from __future__ import annotations

import json
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from decimal import Decimal
from random import Random
from typing import Any, Final

from robustness.model_based.model.expressions import Expression, call, either, field, literal
from robustness.model_based.model.values import Document

NAMESPACE: Final = "default"
_NAMES: Final = uuid.UUID("e58623f6-ef55-5617-8b3c-41fc1b746e35")
"""Names stand for uuids of version 5 in this namespace (spec/vectors)."""
_ODD_KEYS: Final = ("0a", "null", "true", "Ünï 文", "a'b\"c", "550e8400-e29b-41d4-a716-446655440000")

_LONG: Final = "long " * 260
_TEXTS: Final = (
    *("", " ", "a", "A", "a\x00", "a\x00b", "ab", "b", "0a", "1a", "true", "null", "é", "e\u0301", "\uffff", "😀"),
    *('q"\\\n', "x" * 255, "x" * 256, _LONG, _LONG + "a", _LONG + "b", "é" * 600, "é" * 600 + "a"),
    *("2026-03-01", "2026-03-01T00:00:00.000Z", "2026-03-01T00:00:00.000500000Z", "2026-02-28T20:00:00.001-04:00"),
    *("2026-03-01T09:00:00+09:00", "2026-03-01 00:00:00.0005", "2026-03-01T01:00+02:00"),
)
_LARGE_NUMBERS: Final = (
    *[base + step for base in (2**53, -(2**53), 1_700_000_000_000_000_000, 2**63) for step in (-2, -1, 0, 1, 2)],
    *(2.0**53, 2.0**53 + 2, 1.7e18, 2.0**63, -(2**63), 2**64 - 1, 2.0**64, 1e300, -1e300),
    *map(Decimal, ("1.000000000000000001", "0.999999999999999999", "0.50000000000000000001", "9007199254740993.5")),
)
_SMALL_VALUES: Final[tuple[Any, ...]] = (None, True, False, 0, 1, 1.0, -0.0, -1, 2, 0.5, 1e-300, 255, 256, "", "a")
_COMPOUNDS: Final[tuple[Any, ...]] = (
    *([], [None], [0], [1], [1.0], [True], [1, None], [1, 2], ["a"], [[]], [[1]], [2**53 + 1], [2**53]),
    *({}, {"x": None}, {"x": 1}, {"x": True}, {"y": 0}, {"x": 1, "y": 2}, {"y": 2, "x": 1}, {"x": {"x": None}}),
)
WORDS: Final = ("red", "fox", "dog", "cat", "salt", "milk", "wind", "fish", "rock", "moon", "frog", "gold", "wolf")


def anything(random: Random) -> Any:
    """Return a value of any type."""
    return random.choice(random.choices((_SMALL_VALUES, _TEXTS, _LARGE_NUMBERS, _COMPOUNDS), (5, 1, 1, 2))[0])


def small(random: Random) -> Any:
    """Return one of a few scalars that Python or a careless encoding would confuse."""
    return random.choice(_SMALL_VALUES)


def _or_digits(usual: Callable[[Random], Any]) -> Callable[[Random], Any]:
    """Ordering these against a number fails a read, so the ranges of other attributes have none."""
    return lambda random: random.choice(("0", "1")) if random.random() < 0.05 else usual(random)


def word(random: Random) -> str:
    """Return a word; the later ones of the vocabulary are rare."""
    return random.choices(WORDS, [0.6**rank for rank in range(len(WORDS))])[0]


def vector(random: Random) -> list[float]:
    """Return a vector. Many point the same way, and some differ by less than a 32-bit float can tell."""
    return [random.choice((-2, -1, 1, 3)) + random.choice((0, 1e-8, random.random() / 2)) for _ in range(4)]


def position(random: Random) -> list[float]:
    """Return [longitude, latitude] around a town, the date line or a pole."""
    longitude, latitude = random.choice(((7, 50), (7, 50), (180, 0), (0, 88.5)))
    return [(longitude + random.uniform(-2, 2) + 180) % 360 - 180, latitude + random.uniform(-1.4, 1.4)]


def _mostly(usual: Callable[[Random], Any], otherwise: Callable[[Random], Any] = small) -> Callable[[Random], Any]:
    return lambda random: (usual if random.random() < 0.9 else otherwise)(random)


def _tags(random: Random) -> list[Any]:
    """Return tags; occasionally more than the index entries that a document may have."""
    return list(range(1001)) if random.random() < 0.001 else [anything(random) for _ in range(random.randrange(4))]


def _part(random: Random) -> dict[str, Any]:
    return {"x": _or_digits(small)(random)}


def _sentence(random: Random) -> str:
    return random.choice((" ", ", ")).join(word(random) for _ in range(random.randint(1, 6))).capitalize()


DOMAINS: Final[Mapping[str, Callable[[Random], Any]]] = {
    "flag": lambda random: random.random() < 0.5,
    "kind": lambda random: random.choice(("a", "b", "c", "d", "é")),
    "group": lambda random: random.randrange(300),
    "n": lambda random: random.randrange(1000),
    "price": lambda random: random.choice((None, random.randrange(50), random.randrange(500) / 10)),
    "small": small,
    "mixed": anything,
    "big": lambda random: random.choice(_LARGE_NUMBERS),
    "text": _or_digits(lambda random: random.choice(_TEXTS)),
    "nested": _mostly(lambda random: {"x": _or_digits(anything)(random), "y": random.randrange(40)}, anything),
    "nested.x": _or_digits(anything),
    "nested.y": lambda random: random.randrange(40),
    "tags": _mostly(_tags),
    "parts": _mostly(lambda random: [_mostly(_part)(random) for _ in range(random.randrange(3))]),
    "tags[*]": anything,
    "parts[*].x": _or_digits(small),
    "body": _mostly(_sentence, lambda random: random.choice((None, "", 7))),
    "embedding": _mostly(vector, lambda random: random.choice((None, "a", [1, 2], [1, 2, 3, None]))),
    "place": _mostly(position, lambda _: None),
    "weight": lambda random: random.choice((0, 1, 2, 2.5, 7)),
}
"""What each attribute holds, and so what conditions compare it with."""
_REQUIRED_ATTRIBUTES: Final = ("flag", "kind", "n")
_NOT_COMPARED: Final = ("body", "embedding", "place", "parts", "tags")


@dataclass(frozen=True)
class Index:
    """The definition of an index."""

    name: str
    fields: tuple[str, ...]
    sparse: bool = False
    stored: tuple[str, ...] = ()
    type: str = "persistent"
    is_global: bool = False
    is_unique: bool = False
    expression: Expression | None = None
    """On the document `d`. It takes the place of the first field, whose values it mostly has."""
    where: tuple[str, str, Any] | None = None
    """For a partial index: a path, a comparison and a value."""

    @property
    def is_computed(self) -> bool:
        """Whether it has an expression or a predicate."""
        return bool(self.expression or self.where)


@dataclass(frozen=True)
class Collection:
    """A collection, with the number of documents that it is filled with and the indexes that it has at times."""

    name: str
    size: int
    attributes: tuple[str, ...]
    indexes: tuple[Index, ...] = ()
    vertices: tuple[Collection, int] | None = None
    """For edges: the vertex collection, and the number of its documents that they connect."""
    is_table: bool = False
    """Whether it has a schema with a primary key."""

    @property
    def model(self) -> str:
        """Its data model."""
        return "graph" if self.vertices else "relational" if self.is_table else "document"

    @property
    def primary_key(self) -> tuple[str, ...]:
        """The attributes that its keys are made of."""
        return ("id",) if self.is_table else ()

    @property
    def fields(self) -> list[str]:
        """The paths that queries compare, sort and group by."""
        inner = ["nested.x", "nested.y"] if "nested" in self.attributes else []
        return [name for name in self.attributes if name not in _NOT_COMPARED] + inner

    @property
    def numeric_fields(self) -> list[str]:
        """The attributes that hold numbers or null."""
        return [name for name in self.attributes if name in ("n", "group", "price", "big")]

    def key(self, number: int) -> str:
        """Return the key of a document by its number."""
        if self.is_table:
            return str(number)
        return _ODD_KEYS[number] if number < len(_ODD_KEYS) else f"k{number}"

    def any_key(self, random: Random) -> str:
        """Return a key: often one of a few, so that reads meet writes, and sometimes one that was not filled in."""
        return self.key(random.randrange(random.choice((12, self.size + self.size // 10))))

    def any_vertex(self, random: Random) -> str:
        """Return the `_id` of a vertex of these edges; those with low numbers have most edges."""
        assert self.vertices is not None
        collection, count = self.vertices
        return f"{collection.name}/{collection.key(int(count * random.random() ** 1.5))}"

    def any_end(self, random: Random) -> str:
        """Return a vertex as an edge names it: by its `_id` or by its URN."""
        assert self.vertices is not None
        vertex = self.any_vertex(random)
        return vertex if random.random() < 0.7 else self.vertices[0].urn(vertex.partition("/")[2])

    def value(self, random: Random, path: str) -> Any:
        """Return a value of an attribute."""
        return random.randrange(self.size) if path == "n" else DOMAINS[path](random)

    def document(self, random: Random, key: str) -> Document:
        """Return a new document for a key."""
        made = self._attributes(random)
        if self.vertices:
            return made | {"_from": self.any_end(random), "_to": self.any_end(random)}
        if self.is_table:
            return made | {"id": key if int(key) % 2 else int(key)}
        return made

    def _attributes(self, random: Random) -> Document:
        names = [name for name in self.attributes if name in _REQUIRED_ATTRIBUTES or random.random() < 0.9]
        return {name: self.value(random, name) for name in names}

    def some_attributes(self, random: Random) -> Document:
        """Return a patch."""
        made = {name: self.value(random, name) for name in random.sample(self.attributes, random.randint(1, 3))}
        if self.vertices and random.random() < 0.5:
            made[random.choice(("_from", "_to"))] = self.any_end(random)
        return made

    def filling(self, random: Random) -> dict[str, Document]:
        """Return the first documents by key; `n` is different in each."""
        keys = map(self.key, range(self.size))
        return {key: self.document(random, key) | {"n": number} for number, key in enumerate(keys)}

    def urn(self, key: str) -> str:
        """Return the URN of a document."""
        named = key if is_uuid(key) else uuid.uuid5(_NAMES, json.dumps([key], ensure_ascii=False))
        return f"urn:themis:{self.model}:{NAMESPACE}:{self.name}:{named}"


def is_uuid(key: str) -> bool:
    """Whether a key is a uuid and not a name."""
    return len(key) == 36


_ALL: Final = (
    *("flag", "kind", "n", "group", "price", "small", "mixed", "big", "text", "nested", "tags", "parts"),
    *("body", "embedding", "place"),
)
_ENDS: Final = (Index("by_from", ("_from",)), Index("by_to", ("_to",)))
_LINK_INDEXES: Final = (_ENDS[0], Index("by_to_small", ("_to", "small")))

ITEMS: Final = Collection(
    "items",
    1300,
    _ALL,
    (
        Index("group", ("group",)),
        Index("mixed", ("mixed",), is_global=True),
        Index("small", ("small",), sparse=True),
        Index("text_n", ("text", "n")),
        Index("big_n", ("big", "n")),
        Index("flag_mixed_price", ("flag", "mixed", "price")),
        Index("kind_big", ("kind", "big"), is_global=True),
        Index("price", ("price",), stored=("kind", "mixed", "text"), is_global=True),
        Index("nested", ("nested.x", "nested.y"), sparse=True, stored=("small",)),
        Index("tags", ("tags[*]",)),
        Index("parts", ("kind", "parts[*].x")),
        Index("either", ("mixed", "n"), expression=call("NOT_NULL", field("d", "mixed"), field("d", "small"))),
        Index("flagged", ("big",), where=("flag", "!=", True), stored=("kind",)),
        Index(
            "some",
            ("text",),
            is_global=True,
            expression=either(field("d", "text"), literal("a")),
            where=("small", ">", 0),
        ),
        Index("place", ("place",), type="geo"),
    ),
)
NOTES: Final = Collection("notes", 400, _ALL)
LABELS: Final = Collection("labels", 24, _ALL)
TABLE: Final = Collection("rows", 60, ("flag", "kind", "n", "price", "small"), is_table=True)
LARGE: Final = Collection("large", 66_500, ("flag", "kind", "n", "group", "small", "big"), (Index("n", ("n",)),))
"""More rows and distinct values than 16 bits count, and enough for column files on each of three nodes."""
VECTORS: Final = Collection("vectors", 52_000, ("flag", "kind", "n", "small", "embedding", "body"))
"""Enough vectors for a matrix that is clustered."""
LINKS: Final = Collection("links", 330, ("flag", "n", "small", "weight"), _LINK_INDEXES, (NOTES, 150))
ROADS: Final = Collection("roads", 10_500, ("flag", "n", "weight"), _ENDS, (LARGE, 6000))
"""Enough edges for the adjacency cache."""


def vertex_ids() -> dict[str, str]:
    """Return the `_id` of every vertex by its URN."""
    return {
        collection.urn(key): f"{collection.name}/{key}"
        for collection, count in filter(None, (LINKS.vertices, ROADS.vertices))
        for key in map(collection.key, range(count))
    }
