"""The interface between file readers and the loader: `RowReader`, and the chunks of rows that it yields."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import compress, islice, repeat
from operator import is_
from typing import Any, Final, NamedTuple, Protocol, TypeGuard, TypeVar

__all__ = [
    "CHUNK_ROWS",
    "FIELD",
    "KEY",
    "TAG",
    "TIME",
    "ColumnPreview",
    "RejectedRow",
    "RowChunk",
    "RowReader",
    "batched",
    "documents_of",
    "is_list",
    "is_object",
]

CHUNK_ROWS: Final = 1000
"""Number of documents per chunk, and so per write batch."""
KEY: Final = "_key"
"""The column that holds document keys."""
TIME: Final = "_time"
"""The column that holds the timestamps of points."""
TAG: Final = "tags."
FIELD: Final = "fields."
"""Prefixes of the tag and field columns of points."""

_T = TypeVar("_T")


class RejectedRow(NamedTuple):
    """A rejected row: its number, the reason and its content."""

    row: int
    reason: str
    record: Any


class RowChunk(NamedTuple):
    """Consecutive rows of a file: row numbers, the corresponding documents, and the rejected rows."""

    rows: list[int]
    documents: list[dict[str, Any]]
    rejects: list[RejectedRow]


class ColumnPreview(NamedTuple):
    """A column or record attribute as shown in a preview, with (raw, stored) example values."""

    name: str
    type: str
    examples: list[tuple[str, Any]]
    notes: tuple[str, ...] = ()


class RowReader(Protocol):
    """An analyzed file that is ready to be loaded.

    Attributes:
        description: The format, in a few words.
        count: The number of rows, if known.
        columns: The attributes of its documents.
        notes: What was skipped or assumed.
    """

    description: str
    count: int | None
    columns: list[ColumnPreview]
    notes: list[str]

    def chunks(self) -> Iterator[RowChunk]:
        """Yield all rows, from the beginning on each call. Raises FileError."""
        ...


def batched(items: Iterable[_T], size: int = CHUNK_ROWS) -> Iterator[list[_T]]:
    """Split items into lists of at most `size`."""
    iterator = iter(items)
    while batch := list(islice(iterator, size)):
        yield batch


def documents_of(names: Sequence[str], columns: Sequence[Sequence[Any]]) -> list[dict[str, Any]]:
    """Turn columns with distinct names into documents. None is a missing attribute."""
    documents = list(map(dict, map(zip, repeat(names), zip(*columns, strict=True))))
    for name, column in zip(names, columns, strict=True):
        for document in compress(documents, map(is_, column, repeat(None))):
            del document[name]
    return documents


def is_object(value: object) -> TypeGuard[dict[str, Any]]:
    """Whether a value is a JSON object."""
    return isinstance(value, dict)


def is_list(value: object) -> TypeGuard[list[Any]]:
    """Whether a value is a JSON array."""
    return isinstance(value, list)
