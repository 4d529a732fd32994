"""What a source offers to the copy: definitions, rows, and the list of what it leaves out."""

from __future__ import annotations

import re
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple, TypeAlias
from unicodedata import combining, normalize

from themis.names import InvalidName, key_of
from themis_cli.files.errors import FileError
from themis_cli.files.reader import RejectedRow
from themis_cli.schema.definitions import MIGRATIONS, CollectionDefinition, GraphDefinition

__all__ = [
    "NAME_CHARS_MAX",
    "RESERVED_ATTRIBUTES",
    "SEQUENCES",
    "SEQUENCE_MAX",
    "Rows",
    "SourceDatabase",
    "SourceOptions",
    "SourceTable",
    "stored_key",
    "substitute_attribute",
    "valid_names",
]

NAME_CHARS_MAX: Final = 63
SEQUENCES: Final = "_sequences"
RESERVED_ATTRIBUTES: Final = ("_key", "_id", "_rev")

SEQUENCE_MAX: Final = 2**53 - 1
_UUID_CHARS: Final = 36
_SYSTEM_COLLECTIONS: Final = (SEQUENCES, MIGRATIONS)
_INVALID_IN_NAME: Final = re.compile(r"^[.-]|[^A-Za-z0-9_.-]+")

Rows: TypeAlias = Generator[dict[str, Any] | RejectedRow, None, None]
"""Documents, whose values may be `msgspec.Raw`. The key is `_key`, else the primary key, else generated."""


class SourceOptions(NamedTuple):
    """The user's choice of what to copy, and the encoding of an earlier copy in the namespace."""

    collections: Sequence[str] = ()
    schemas: Sequence[str] = ()
    assumes_utc: bool = False
    has_nine_digits: bool = False
    has_text_intervals: bool = False
    keeps_padding: bool = False

    @property
    def declares_types(self) -> bool:
        """Whether all values get the encoding that the SQL types of a schema stand for."""
        return not (self.has_nine_digits or self.has_text_intervals or self.keeps_padding)


@dataclass(slots=True)
class SourceTable:
    """A table or collection of the source.

    Attributes:
        name: The name of its copy.
        count: The source's own count of those rows, if it can give one.
        is_defined_by_rows: Whether its indexes and omissions are known only once the rows have been read.
    """

    name: str
    definition: CollectionDefinition
    rows: Callable[[], Rows]
    count: int | None = None
    is_defined_by_rows: bool = False


@dataclass(slots=True)
class SourceDatabase:
    """An open source.

    Attributes:
        label: Identifies it, without credentials.
        sequences: The last value of each.
        notes: How the copy differs from the source.
        omissions: What is not copied.
    """

    label: str
    tables: list[SourceTable] = field(default_factory=list[SourceTable])
    graphs: dict[str, GraphDefinition] = field(default_factory=dict[str, GraphDefinition])
    sequences: dict[str, int] = field(default_factory=dict[str, int])
    notes: list[str] = field(default_factory=list[str])
    omissions: list[str] = field(default_factory=list[str])

    def select(self, names: Sequence[str], wanted: Sequence[str]) -> dict[int, str]:
        """Choose among the source's tables. Returns their collection names by position. Raises FileError."""
        valid = valid_names(names, _SYSTEM_COLLECTIONS)
        chosen = {at: name for at, name in enumerate(valid) if not wanted or name in wanted or names[at] in wanted}
        if not names:
            raise FileError(f"{self.label} has no tables or collections: check the name of the database")
        if missing := [name for name in wanted if name not in valid and name not in names]:
            raise FileError(f"{self.label} has no collection {missing[0]}. Available: {', '.join(valid)}")
        self.notes += [f"{names[at]} becomes the collection {name}" for at, name in chosen.items() if name != names[at]]
        return chosen

    def add_sequence(self, name: str, last: int) -> bool:
        """Add a sequence, or name it as omitted if `next_value` could not continue it. Returns whether it was added."""
        if 0 <= last + 1 <= SEQUENCE_MAX:
            self.sequences[name] = last
        else:
            self.omissions.append(f"sequence {name}: its next value, {last + 1}, is not from 0 to {SEQUENCE_MAX}")
        return name in self.sequences


def valid_names(names: Sequence[str], reserved: Iterable[str] = ()) -> list[str]:
    """Return distinct, valid names for collections, indexes or constraints. A name that is valid stays."""
    taken, given = set(reserved), set(names)
    valid: list[str] = []
    for name in names:
        unaccented = "".join(letter for letter in normalize("NFD", name) if not combining(letter))
        stem = _INVALID_IN_NAME.sub("_", unaccented)
        if not stem.strip("_"):  # a name in another script
            stem = "_".join(f"u{ord(letter):x}" for letter in name) or "_"
        candidate, number = stem[:NAME_CHARS_MAX], 1
        while candidate in taken or (candidate != name and candidate in given):
            number += 1
            candidate = f"{stem[: NAME_CHARS_MAX - len(str(number)) - 1]}_{number}"
        taken.add(candidate)
        valid.append(candidate)
    return valid


def stored_key(key: str) -> str:
    """Return a key as the server lists it: a name in NFC, or a UUID in lower case."""
    if key.isascii() and len(key) != _UUID_CHARS:
        return key
    try:
        uuid, name = key_of(key)
    except InvalidName:
        return key  # the write rejects it
    return name or uuid


def substitute_attribute(reserved: str, others: Mapping[str, object]) -> str:
    """Return the attribute that holds the source's `_key`, `_id` or `_rev`, such as `_source_id`."""
    name = f"_source{reserved}"
    while name in others:
        name += "_"
    return name
