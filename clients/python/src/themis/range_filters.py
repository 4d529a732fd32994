"""Refuses ranges over bytes, whose stored form lacks their order."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final, NamedTuple

from themis.errors import ConfigurationError

__all__ = ["RANGE_OPERATORS", "check_ranges"]

RANGE_OPERATORS: Final = ("$gt", "$gte", "$lt", "$lte")
_DEPTH_MAX: Final = 64


class _Bound(NamedTuple):
    path: str
    value: Any


def check_ranges(filter: Any, changes: Mapping[str, Any] | None = None) -> None:
    """Raise ConfigurationError for a comparison that would be wrong."""
    bounds = list(_bounds(filter))
    if changes:
        bounds += _bounds(changes.get("pull"))
        bounds += [_Bound(*each) for name in ("min", "max") for each in dict(changes.get(name, ())).items()]
    for path, value in bounds:
        if isinstance(value, bytes | bytearray | memoryview):
            raise ConfigurationError(
                f"{path!r} is compared with bytes, whose base64 form has no order: store hex digits instead"
            )


def _bounds(filter: Any, path: str = "", depth: int = 0) -> Iterator[_Bound]:
    if not hasattr(filter, "keys") or depth > _DEPTH_MAX:
        return
    for name, operand in filter.items():
        if name in RANGE_OPERATORS:
            yield _Bound(path, operand)
        elif name in ("$and", "$or", "$nor") and operand.__class__ in (list, tuple):
            for each in operand:
                yield from _bounds(each, path, depth + 1)
        elif name in ("$not", "$elemMatch"):
            yield from _bounds(operand, path, depth + 1)
        elif name not in ("$eq", "$ne", "$has"):
            yield from _bounds(operand, f"{path}.{name}" if path else name, depth + 1)
