"""What a user says about a file, where the file does not say it itself."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any
from unicodedata import normalize

from themis.files.trouble import Choice, Unreadable

__all__ = ["TYPES", "Wishes", "column_called", "typed"]

TYPES = ("text", "number", "fraction", "boolean", "date", "json")


@dataclass(frozen=True, slots=True)
class Wishes:
    """The options of `themis import` that say how a file is to be read; each field is an option of its name."""

    format: str | None = None
    encoding: str | None = None
    separator: str | None = None
    header: int | None = None
    last_row: int | None = None
    decimal: str | None = None
    dates: str | None = None
    null: tuple[str, ...] | None = None
    sheet: str | None = None
    records: str | None = None
    types: Mapping[str, str] = field(default_factory=dict[str, str])
    rejecting: bool = False
    key: tuple[str, ...] = ()

    @property
    def overrides_types(self) -> bool:
        """Whether something is said that only applies to a table whose layout and types are inferred."""
        return bool(self.types) or any(one is not None for one in (self.header, self.last_row, self.dates, self.null))

    def having(self, choice: Choice) -> Wishes:
        """These, and what was chosen."""
        if choice.option == "type":
            name, type_ = typed(choice.value)
            return replace(self, types={**self.types, name: type_})
        name = choice.option.replace("-", "_")
        value: Any = int(choice.value) if name in ("header", "last_row") else choice.value
        if name == "null":
            value = (*(self.null or ()), choice.value)
        return replace(self, **{name: value})


def column_called(name: str, columns: Sequence[str]) -> str:
    """The column that is meant, whatever its letter case if there is but one; raises Unreadable."""
    found = [name] if name in columns else [one for one in columns if _folded(one) == _folded(name)]
    if len(found) != 1:
        raise Unreadable(f"There is no column {name}. There are: {', '.join(columns)}")
    return found[0]


def _folded(name: str) -> str:
    return normalize("NFC", name).casefold()


def typed(text: str) -> tuple[str, str]:
    """A column and its type from `COLUMN=TYPE`; raises Unreadable."""
    name, _, type_ = text.rpartition("=")
    if not name or type_ not in TYPES:
        raise Unreadable(f"{text!r} is no COLUMN=TYPE, where TYPE is one of {', '.join(TYPES)}")
    return name, type_
