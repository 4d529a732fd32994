"""The one type that holds all values of a field, in all series. SQL gives it to the field's column.

Each value has a *class*, and a type follows from a set of classes. A *witness* is a point that shows a class.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Set
from typing import Final, Literal, NamedTuple, TypeAlias

import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.columns import Kind, by_kind, kind_of
from themis_server.timeseries.points import Column, Points

FieldType: TypeAlias = Literal["BOOLEAN", "BIGINT", "DOUBLE", "VARCHAR", "JSON"]
FieldClass: TypeAlias = tuple[str | None, int]
"""A field with a class of its values. None stands for the time."""
Witnesses: TypeAlias = dict[FieldClass, tuple[int, bytes]]
"""The time and the series of the newest point of each class, which is the last to expire."""

EXACT_INTEGERS: Final = 1 << 53
_LARGE_INTEGER: Final = 4
"""A double would round it. The other classes of values are their `Kind`."""
_ANY_TIME: Final[FieldClass] = None, 0
_FINE_TIME: Final[FieldClass] = None, 1
_NS_PER_US: Final = 1000
_CLASSES_OF: Final[dict[FieldType, set[int]]] = {
    "BOOLEAN": {Kind.BOOLEAN},
    "BIGINT": {Kind.INTEGER, _LARGE_INTEGER},
    "DOUBLE": {Kind.INTEGER, Kind.FLOAT},
    "VARCHAR": {Kind.TEXT},
}


class PointTypes(NamedTuple):
    """The types of the points of a collection."""

    fields: tuple[tuple[str, FieldType], ...] = ()
    """By name."""
    has_points: bool = False
    has_nanoseconds: bool = False
    """Whether any time is finer than a microsecond."""


def types_of(classes: Iterable[FieldClass]) -> PointTypes:
    """Return the narrowest types for some classes. More classes never give narrower ones."""
    by_field: dict[str, set[int]] = {}
    for name, value_class in (classes := set(classes)):
        if name is not None:
            by_field.setdefault(name, set()).add(value_class)
    fields = tuple([(name, _type_of(by_field[name])) for name in sorted(by_field)])
    return PointTypes(fields, _ANY_TIME in classes, _FINE_TIME in classes)


def _type_of(classes: Set[int]) -> FieldType:
    for name, held in _CLASSES_OF.items():
        if classes <= held:
            return name
    return "JSON"


def holds(field_type: str, column: Column) -> bool:
    """Whether a type holds all values of a column exactly."""
    held = next((classes for name, classes in _CLASSES_OF.items() if name == field_type), None)
    return held is None or held.issuperset([value_class for value_class, _ in _classes(column)])


def are_fine(times: NDArray[np.int64]) -> NDArray[np.bool_]:
    """Return which times are finer than a microsecond."""
    found: NDArray[np.bool_] = times % _NS_PER_US != 0
    return found


def add_witnesses(witnesses: Witnesses, series: bytes, points: Points) -> None:
    """Note the classes of some points of a series."""
    found: list[tuple[FieldClass, NDArray[np.bool_] | None]] = [(_ANY_TIME, None), (_FINE_TIME, are_fine(points.times))]
    found += [((name, one), rows) for name, column in points.fields.items() for one, rows in _classes(column)]
    for field_class, rows in found:
        if len(times := points.times if rows is None else points.times[rows]):
            witness = times.item(-1), series
            witnesses[field_class] = max(witness, witnesses.get(field_class, witness))


def _classes(column: Column) -> Iterator[tuple[int, NDArray[np.bool_] | None]]:
    """Yield each class of a column, with the rows that have it; None: all."""
    for part in by_kind(column):
        values, present = part.values, part.present
        if present is not None and not present.any():
            continue
        yield (kind := kind_of(values)), present
        if kind == Kind.INTEGER:
            is_large = (values > EXACT_INTEGERS) | (values < -EXACT_INTEGERS)
            if (rows := is_large if present is None else is_large & present).any():
                yield _LARGE_INTEGER, rows
