"""Guards comparisons of values whose stored form lacks their order: bytes, and durations in strings."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from datetime import timedelta
from typing import Any, Final, NamedTuple

from themis.errors import ConfigurationError
from themis.formats import ValueFormats, warn_caller

__all__ = ["RANGE_OPERATORS", "check_parameters", "check_ranges", "report_unordered"]

RANGE_OPERATORS: Final = ("$gt", "$gte", "$lt", "$lte")
_DEPTH_MAX: Final = 64


class _Bound(NamedTuple):
    path: str
    value: Any


def check_ranges(formats: ValueFormats, filter: Any, changes: Mapping[str, Any] | None = None) -> None:
    """Warn of a comparison that would be wrong, or raise ConfigurationError. A write has `changes`, if only empty."""
    bounds = list(_bounds(filter))
    if changes:
        bounds += _bounds(changes.get("pull"))
        bounds += [_Bound(*each) for name in ("min", "max") for each in dict(changes.get(name, ())).items()]
    for path, value in bounds:
        if isinstance(value, bytes | bytearray | memoryview):
            problem = f"{path!r} is compared with bytes, whose base64 form has no order: store hex digits instead"
            report_unordered(problem, is_error=formats.lossless or changes is not None)
        elif isinstance(value, timedelta) and not formats.lossless:
            report_unordered(_about_durations(path), is_error=changes is not None)


def check_parameters(
    formats: ValueFormats, text: str, params: Mapping[str, Any], writes: Callable[[str], bool]
) -> None:
    """Like `check_ranges`, for a bind parameter that stands beside `<`, `<=`, `>` or `>=`."""
    for name, value in params.items():
        if isinstance(value, timedelta) and not formats.lossless:
            parameter = f"@{re.escape(name)}"
            if re.search(rf"[<>]=?\s*{parameter}\b|{parameter}\s*[<>]", text):
                report_unordered(_about_durations(f"@{name}"), is_error=writes(text))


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


def _about_durations(name: str) -> str:
    return (
        f"{name!r} is compared as a duration, but this client stores durations as text, where 'PT9S' follows 'PT120S': "
        "store them with themis.connect, or as total_seconds()"
    )


def report_unordered(problem: str, *, is_error: bool) -> None:
    """Raise ConfigurationError for a comparison that would be wrong, or warn of it."""
    if is_error:
        raise ConfigurationError(problem)
    warn_caller(UserWarning(problem))
