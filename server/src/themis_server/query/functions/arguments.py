"""Helpers that convert function arguments and warn about invalid ones."""

from __future__ import annotations

from types import NoneType
from typing import Any, Final

from themis_server.query.errors import Number
from themis_server.query.run import Run
from themis_server.query.values.casts import to_number

_KINDS: Final[dict[type, str]] = {
    NoneType: "null",
    bool: "a bool",
    int: "a number",
    float: "a number",
    str: "a string",
    list: "an array",
    dict: "an object",
}


def warn_invalid(run: Run, function: str, problem: str, number: Number = Number.FUNCTION_ARGUMENT_TYPE_MISMATCH) -> Any:
    """Warn about an invalid argument; returns null."""
    return run.warn(number, f"{function}: {problem}")


def warn_not_array(run: Run, function: str, value: Any, number: Number = Number.ARRAY_EXPECTED) -> Any:
    """Warn that an argument is not an array; returns null."""
    return run.warn(number, f"{function} requires an array, got {_KINDS[value.__class__]}")


def warn_not_object(run: Run, function: str, value: Any) -> Any:
    """Warn that an argument is not an object; returns null."""
    return run.warn(
        Number.FUNCTION_ARGUMENT_TYPE_MISMATCH, f"{function} requires an object, got {_KINDS[value.__class__]}"
    )


def warn_not_number(
    run: Run, function: str, value: Any, number: Number = Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
) -> Any:
    """Warn that an argument is not a number; returns null."""
    return run.warn(number, f"{function} requires a number, got {_KINDS[value.__class__]}")


def to_integer(value: Any) -> int:
    """Cast a position, length or count to an integer."""
    return value if value.__class__ is int else int(to_number(value))
