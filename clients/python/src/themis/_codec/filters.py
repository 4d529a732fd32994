"""Converts filters, sorts and projections to their form in a request. Every function raises ConfigurationError."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple, TypeAlias

from themis.errors import ConfigurationError

__all__ = ["Projection", "SortOrder"]

SortOrder: TypeAlias = str | Sequence[str | tuple[str, int]] | Mapping[str, int]
"""Paths, where a leading `-` means descending; or paths with 1 or -1, as a mapping or as pairs."""

Projection: TypeAlias = str | Sequence[str] | Mapping[str, Any]
"""The paths to return; or by path 1 to include it, 0 to exclude it, or a `$slice`."""

ELEMENTS: Final = "elements"
"""The `array_matching` of every request with a filter. Nodes of release 0.7 have another default."""

RANGE_OPERATORS: Final = ("$gt", "$gte", "$lt", "$lte")
_FLAGS: Final = {re.IGNORECASE: "i", re.MULTILINE: "m", re.DOTALL: "s", re.VERBOSE: "x"}
_ESCAPE_OR_GROUP: Final = re.compile(r"\\.|\(\?P<")
_SERVER_SYNTAX: Final = {r"\Z": r"\z", r"\v": r"\x0b", "(?P<": "(?<"}
_DEPTH_MAX: Final = 64
"""More than the operators of a filter can nest."""


def with_patterns(value: Any, depth: int = 0) -> Any:
    """Return a filter with `$regex` in place of each compiled pattern."""
    kind = value.__class__
    if kind is re.Pattern:
        if not isinstance(value.pattern, str) or value.flags & re.ASCII:
            raise ConfigurationError(f"a pattern in a filter must be a str without re.ASCII, not {value!r:.80}")
        source = _ESCAPE_OR_GROUP.sub(lambda found: _SERVER_SYNTAX.get(found[0], found[0]), value.pattern)
        return {"$regex": source, "$options": "".join(name for flag, name in _FLAGS.items() if value.flags & flag)}
    if kind in (str, int) or depth > _DEPTH_MAX:
        return value
    if kind in (list, tuple):
        return [with_patterns(element, depth + 1) for element in value]
    if issubclass(kind, Mapping):
        return {name: with_patterns(member, depth + 1) for name, member in value.items()}
    return value


def sort_paths(sort: SortOrder | None) -> list[str] | None:
    """Return a sort as paths with signs."""
    if sort is None or isinstance(sort, str):
        return None if sort is None else [sort]
    return [_signed_path(field) for field in (sort.items() if isinstance(sort, Mapping) else sort)]


def _signed_path(field: Any) -> str:
    if isinstance(field, str):
        return field
    path, direction = field if field.__class__ in (list, tuple) and len(field) == 2 else (None, None)
    if not isinstance(path, str) or path.startswith("-") or direction is True or direction not in (1, -1):
        raise ConfigurationError(f"a sort field must be a path, or an unsigned path with 1 or -1, not {field!r:.80}")
    return path if direction == 1 else f"-{path}"


def projection_members(fields: Projection | None) -> dict[str, Any]:
    """Return the members of a request that select parts of documents."""
    if isinstance(fields, Mapping) and not (fields and all(value == 1 for value in fields.values())):
        return {"projection": dict(fields)}
    return {} if fields is None else {"fields": [fields] if isinstance(fields, str) else list(fields)}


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
