"""Finds the fields of a MongoDB collection whose values compare differently as JSON. No schema declares their types."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Any, Final

from themis_cli.databases.differences import Difference, difference_notes

__all__ = ["MongoFields"]

_FIELDS_MAX: Final = 1000
_MILLISECONDS: Final = range(-62_135_596_800_000, 253_402_300_800_000)
"""From the year 1 to 9999."""
_UUID_SUBTYPES: Final = (3, 4)
_NUMBERS: Final = frozenset(("int", "Int64", "float", "Decimal128"))
_ORDINARY: Final = frozenset(("NoneType", "bool", "int", "Int64", "str", "ObjectId"))
_CONTAINERS: Final = frozenset(("dict", "list"))


class MongoFields:
    """The types that occur in each field, at any depth. The elements of an array count as values of its field."""

    def __init__(self) -> None:
        self._types: dict[str, set[str]] = {}
        self._differences: dict[tuple[str, Difference], None] = {}
        self._is_complete = True

    def observe(self, document: dict[str, Any], prefix: str = "") -> None:
        """Take note of a decoded document."""
        for name, value in document.items():
            if (types := self._types.get(path := prefix + name)) is None:
                if len(self._types) >= _FIELDS_MAX:
                    self._is_complete = False
                    continue
                types = self._types[path] = set()
            types.add(kind := type(value).__name__)
            if kind not in _ORDINARY:
                self._inspect(path, kind, value)

    def types(self, path: str) -> set[str]:
        """Return the names of the driver's types in a field, without null."""
        return self._types.get(path, set()) - {"NoneType"}

    def is_mixed(self, path: str) -> bool:
        """Whether a field has types that MongoDB does not compare with each other."""
        return len({"number" if kind in _NUMBERS else kind for kind in self.types(path) - {"list"}}) > 1

    def notes(self, collection: str) -> list[str]:
        """Name the fields that compare differently."""
        found = [*self._differences, *self._differences_of_types()]
        notes = difference_notes((f"{collection}.{path}", difference) for path, difference in found)
        if not self._is_complete:
            notes.append(f"{collection}: only its first {_FIELDS_MAX:,} fields were examined for such differences")
        return notes

    def _differences_of_types(self) -> Iterator[tuple[str, Difference]]:
        for path, types in self._types.items():
            if self.is_mixed(path):
                yield path, Difference.MIXED_TYPES
            if types >= {"float", "Decimal128"}:
                yield path, Difference.DECIMALS_AND_DOUBLES
            if types & _CONTAINERS and "." not in path:
                yield path, Difference.NESTED

    def _inspect(self, path: str, kind: str, value: Any) -> None:
        if kind == "dict":
            self.observe(value, f"{path}.")
        elif kind == "list":
            for item in value:
                self._types[path].add(item_kind := type(item).__name__)
                if item_kind not in _ORDINARY:
                    self._inspect(path, item_kind, item)
        elif (difference := _difference(kind, value)) is not None:
            self._differences[path, difference] = None


def _difference(kind: str, value: Any) -> Difference | None:
    if kind == "float":
        return None if math.isfinite(value) else Difference.NOT_FINITE
    if kind == "DatetimeMS":
        return None if int(value) in _MILLISECONDS else Difference.FAR_YEARS
    if kind == "Decimal128":
        number = value.to_decimal()
        is_beyond = not number.is_finite() or math.isinf(float(number)) or bool(number) != bool(float(number))
        return Difference.NOT_FINITE if is_beyond else None
    if kind in ("bytes", "Binary"):
        return None if getattr(value, "subtype", 0) in _UUID_SUBTYPES else Difference.BYTES
    return Difference.AS_TEXT
