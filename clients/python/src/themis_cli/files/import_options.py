"""The user's parsing options for an import, which override detection."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any
from unicodedata import normalize

from themis_cli.files.errors import Choice, FileError

__all__ = ["TYPES", "ImportOptions", "find_column", "parse_type_option"]

TYPES = ("text", "number", "fraction", "boolean", "date", "json")


@dataclass(frozen=True, slots=True)
class ImportOptions:
    """The parsing options of `themis import`. Fields are named after the command-line flags."""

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
    schema_types: Callable[[], Mapping[str, str]] = dict[str, str]
    """Returns the types that the collection declares; `types` overrides them. Only untyped tables ask for them."""

    @property
    def overrides_types(self) -> bool:
        """Whether an option is set that applies only to tables whose layout and types are inferred."""
        return bool(self.types) or any(item is not None for item in (self.header, self.last_row, self.dates, self.null))

    def with_choice(self, choice: Choice) -> ImportOptions:
        """Return a copy with the choice applied."""
        if choice.option == "type":
            name, type_ = parse_type_option(choice.value)
            return replace(self, types={**self.types, name: type_})
        name = choice.option.replace("-", "_")
        value: Any = int(choice.value) if name in ("header", "last_row") else choice.value
        if name == "null":
            value = (*(self.null or ()), choice.value)
        return replace(self, **{name: value})


def find_column(name: str, columns: Sequence[str]) -> str:
    """Find a column by name, ignoring case if that is unambiguous. Raises FileError."""
    found = [name] if name in columns else [item for item in columns if _casefold(item) == _casefold(name)]
    if len(found) != 1:
        raise FileError(f"There is no column {name}. Available: {', '.join(columns)}")
    return found[0]


def _casefold(name: str) -> str:
    return normalize("NFC", name).casefold()


def parse_type_option(text: str) -> tuple[str, str]:
    """Parse `COLUMN=TYPE`. Raises FileError."""
    name, _, type_ = text.rpartition("=")
    if not name or type_ not in TYPES:
        raise FileError(f"invalid value {text!r}: expected COLUMN=TYPE, where TYPE is one of {', '.join(TYPES)}")
    return name, type_
