"""Infers a lossless Arrow type for a column of JSON values, falling back to JSON-encoded strings."""

from __future__ import annotations

from decimal import Decimal
from typing import Any, Final

from themis._codec.arrow_fields import JSON, NULLS, SPARSE, metadata_of
from themis._codec.exact_float import ExactFloat
from themis_cli.files.reader import is_list, is_object

__all__ = ["ColumnType"]

_DEPTH_MAX: Final = 16
_MEMBERS_MAX: Final = 200
"""Objects with more distinct member names than this are treated as maps, not structs."""
_EXACT_IN_FLOATS: Final = 1 << 53
_DECIMAL_DIGITS_MAX: Final = 38
"""Most readers of Parquet take no more."""
_SIGNED_MAX: Final = (1 << 63) - 1
_UNSIGNED_MAX: Final = (1 << 64) - 1


class ColumnType:
    """Infers the Arrow type of a column incrementally.

    Attributes:
        count: Number of values added.
        nulls: Number of those that were null.
    """

    def __init__(self, depth: int = 0) -> None:
        self.count = self.nulls = self._objects = self._least = self._greatest = self._whole_digits = self._scale = 0
        self._depth = depth
        self._kinds: set[type] = set()
        self._items: ColumnType | None = None
        self._members: dict[str, ColumnType] = {}

    def add(self, value: object) -> None:
        """Take a value into account."""
        self.count += 1
        if value is None:
            self.nulls += 1
            return
        self._kinds.add(type(value))
        if isinstance(value, int):
            self._least, self._greatest = min(self._least, value), max(self._greatest, value)
        elif isinstance(value, float):
            number = Decimal(repr(value))
            self._whole_digits = max(self._whole_digits, number.adjusted() + 1)
            self._scale = max(self._scale, -int(number.as_tuple().exponent))
        elif is_list(value) and self._depth < _DEPTH_MAX:
            self._items = self._items or ColumnType(self._depth + 1)
            for item in value:
                self._items.add(item)
        elif is_object(value) and self._depth < _DEPTH_MAX and len(self._members) <= _MEMBERS_MAX:
            self._objects += 1
            for name, member in value.items():
                if name not in self._members:
                    self._members[name] = ColumnType(self._depth + 1)
                self._members[name].add(member)

    def field(self, pyarrow: Any, name: str, rows: int) -> Any:
        """Return the Arrow field for a column of `rows` rows holding these values."""
        flags = [NULLS] if self.nulls and self.count == rows else []
        type_ = self._type(pyarrow)
        members = self._all_members()
        is_sparse = any(member.count < objects for member, objects in members)
        if type_ is None or (is_sparse and any(member.nulls for member, _ in members)):
            return pyarrow.field(name, pyarrow.string(), metadata=metadata_of(JSON))
        return pyarrow.field(name, type_, metadata=metadata_of(*flags, *([SPARSE] if is_sparse else [])))

    def cast(self, value: Any) -> Any:
        """Return a value that was added as Arrow takes it for the field, unless that holds JSON."""
        if value is None:
            return None
        if self._items is not None:
            return [self._items.cast(item) for item in value]
        if self._members:
            return {name: self._members[name].cast(member) for name, member in value.items()}
        return Decimal(repr(value)) if ExactFloat in self._kinds else value

    def _all_members(self) -> list[tuple[ColumnType, int]]:
        """The members of objects at any depth, each with the number of objects that could have it."""
        found = [(member, self._objects) for member in self._members.values()]
        for inner in [*self._members.values(), *filter(None, [self._items])]:
            found += inner._all_members()
        return found

    def _type(self, pyarrow: Any) -> Any:
        if self._kinds == {list} and self._items is not None:
            items = self._items._type(pyarrow)
            return None if items is None else pyarrow.list_(items)
        if self._kinds == {dict} and 0 < len(self._members) <= _MEMBERS_MAX:
            members = {name: member._type(pyarrow) for name, member in self._members.items()}
            fits = all(type_ is not None and "\0" not in name for name, type_ in members.items())
            return pyarrow.struct(list(members.items())) if fits else None
        if self._kinds == {int}:
            if self._least >= -_SIGNED_MAX - 1 and self._greatest <= _SIGNED_MAX:
                return pyarrow.int64()
            return pyarrow.uint64() if self._least >= 0 and self._greatest <= _UNSIGNED_MAX else None
        if self._kinds in ({float}, {int, float}):
            return pyarrow.float64() if max(-self._least, self._greatest) <= _EXACT_IN_FLOATS else None
        if ExactFloat in self._kinds and self._kinds <= {ExactFloat, float, int}:
            digits = max(self._whole_digits, len(str(max(-self._least, self._greatest)))) + self._scale
            return pyarrow.decimal128(_DECIMAL_DIGITS_MAX, self._scale) if digits <= _DECIMAL_DIGITS_MAX else None
        if self._kinds == {str}:
            return pyarrow.string()
        if self._kinds == {bool}:
            return pyarrow.bool_()
        return None if self._kinds else pyarrow.null()
