"""What a query can find out about unique indexes and foreign keys before it commits.

The answers predict a commit, which still enforces everything. A constraint is named by its fields, and a document by
its entity key: 4 bytes of collection id and 16 of uuid.
"""

from __future__ import annotations

from typing import Any, Final

import msgspec

Fields = tuple[str, ...]
Document = dict[str, Any]

HIDDEN_OBSTACLE: Final = (
    "a constraint forbids the write because of another document, which the caller may not see; nothing was written, "
    "so ask an admin"
)


class Constraints(msgspec.Struct, frozen=True, array_like=True):
    """The constraints of a collection."""

    fields: tuple[Fields, ...] = ()
    """Of its unique indexes and its own foreign keys."""
    is_parent: bool = False
    is_recursive: bool = False
    """Whether it refers to itself, directly or through other collections."""

    @property
    def exist(self) -> bool:
        """Whether there are any."""
        return bool(self.fields) or self.is_parent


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
    """A committed document that refers to a parent."""

    key: bytes
    parent: bytes
    fields: Fields
    on_delete: str
    id: str
    """Empty if the caller does not see the child, or its reference."""
    parent_id: str
    constraint: str
    """Like `parent_id`, also empty if the caller does not see the parent."""
