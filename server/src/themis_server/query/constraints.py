"""What a query can find out about unique indexes and foreign keys before it commits.

The answers predict a commit, which still enforces everything. A constraint is named by its fields, and a document by
its entity key: 4 bytes of collection id and 16 of uuid.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import msgspec

from themis_server.indexes.secondary.entries import value_at

Fields = tuple[str, ...]
Document = dict[str, Any]

_encode: Final = msgspec.json.Encoder().encode


class Constraints(msgspec.Struct, frozen=True, array_like=True):
    """The constraints of a collection."""

    fields: tuple[Fields, ...] = ()
    """Of its unique indexes and its own foreign keys."""
    is_parent: bool = False
    is_recursive: bool = False
    """Whether it refers to itself, directly or through other collections."""
    cascade_depth_max: int = 0

    @property
    def exist(self) -> bool:
        """Whether there are any."""
        return bool(self.fields) or self.is_parent

    @property
    def attributes(self) -> set[str]:
        """The top-level attributes that hold the fields."""
        return {_path(field)[0] for fields in self.fields for field in fields}


class Claim(msgspec.Struct, frozen=True, array_like=True):
    """A value of a unique index, and the entity key of the committed document that has it; empty if none has."""

    fields: Fields
    value: bytes
    holder: bytes
    members: dict[str, Any]
    """Of the error if it is violated."""


class ParentReference(msgspec.Struct, frozen=True, array_like=True):
    """A reference, and whether its parent is committed. `parent` is empty if the reference is invalid."""

    fields: Fields
    parent: bytes
    exists: bool
    members: dict[str, Any]
    """Of the error if it is violated."""


class Requirements(msgspec.Struct, frozen=True, array_like=True):
    """The unique values and references that a change adds to a document, and the unique values that it releases."""

    claims: list[Claim]
    references: list[ParentReference]
    released: list[bytes]


class Child(msgspec.Struct, frozen=True, array_like=True):
    """A committed document of `size` bytes that refers to a parent."""

    key: bytes
    parent: bytes
    fields: Fields
    on_delete: str
    size: int
    id: str
    parent_id: str
    constraint: str


def signature(document: Document | None, fields: Fields) -> bytes | None:
    """Return what a constraint sees of a document, in a form that can be compared; None if there is no document."""
    return None if document is None else _encode([value_at(document, _path(field)) for field in fields])


def constrained_values(json: bytes, constraints: Sequence[Fields]) -> bytes:
    """Return the JSON of all that some constraints see of a document."""
    if not constraints:
        return b""
    document = msgspec.json.decode(json)
    return _encode([value_at(document, _path(field)) for fields in constraints for field in fields])


def _path(field: str) -> list[str]:
    return field.partition("[*]")[0].split(".")


class KnownViolations:
    """The values that documents must not get, so that `ignoreErrors` skips exactly the rows that would set them."""

    def __init__(self) -> None:
        self._by_collection: dict[str, dict[Fields, set[tuple[bytes, bytes | None]]]] = {}

    def add(self, collection: str, uuid: bytes, fields: Fields, document: Document | None) -> bool:
        """Record that a document (None: its removal) violates a constraint; return whether that is new."""
        known = self._by_collection.setdefault(collection, {}).setdefault(fields, set())
        count = len(known)
        known.add((uuid, signature(document, fields)))
        return len(known) > count

    def include(self, collection: str, uuid: bytes, document: Document | None) -> bool:
        """Whether a document is known to violate a constraint."""
        by_fields = self._by_collection.get(collection, {})
        return any([(uuid, signature(document, fields)) in known for fields, known in by_fields.items()])
