"""What passes from those who read files to those who store documents: a thousand rows at a time."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import islice
from typing import Any, Final, NamedTuple, Protocol, TypeGuard, TypeVar

__all__ = ["FIELD", "KEY", "ROWS", "TAG", "TIME", "Member", "Piece", "Reject", "Rows", "chunks", "is_list", "is_object"]

ROWS: Final = 1000
"""How many documents are written at once."""
KEY: Final = "_key"
"""The column with the keys of documents."""
TIME: Final = "_time"
"""The column with the times of points."""
TAG: Final = "tags."
FIELD: Final = "fields."
"""What the other columns of points begin with."""

_T = TypeVar("_T")


class Reject(NamedTuple):
    """A row that is not stored: its number, why, and what it holds."""

    row: int
    reason: str
    record: Any


class Piece(NamedTuple):
    """Some successive rows: the number of each, its document, and those that have none."""

    rows: list[int]
    documents: list[dict[str, Any]]
    rejects: list[Reject]


class Member(NamedTuple):
    """What a column, or a member of records, becomes: for people, with examples as they are written and stored."""

    name: str
    type: str
    examples: list[tuple[str, Any]]
    notes: tuple[str, ...] = ()


class Rows(Protocol):
    """A file that was understood.

    Attributes:
        about: What it is, in a few words.
        count: How many rows it has, if that is known.
        members: What its documents have.
        notes: What is left out, and what was taken for granted.
    """

    about: str
    count: int | None
    members: list[Member]
    notes: list[str]

    def pieces(self) -> Iterator[Piece]:
        """Its rows, from the first on at each call; raises Unreadable."""
        ...


def chunks(things: Iterable[_T], size: int = ROWS) -> Iterator[list[_T]]:
    """Things in lists of this size."""
    left = iter(things)
    while found := list(islice(left, size)):
        yield found


def is_object(value: object) -> TypeGuard[dict[str, Any]]:
    """Whether a value is a JSON object."""
    return isinstance(value, dict)


def is_list(value: object) -> TypeGuard[list[Any]]:
    """Whether a value is a JSON array."""
    return isinstance(value, list)
