"""Evaluates expressions earlier than the query as written does, where their errors must not end it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from themis_server.query.errors import Number, QueryError

UNKNOWN_KEY: Final = "\0unknown"
"""Stands for a join key that has failed. It matches every row, so that the filters decide."""


def attempt(evaluate: Callable[[], Any], fallback: Any) -> Any:
    """Return a value, or the fallback if it fails. The plan evaluates it again for the rows that really need it."""
    try:
        return evaluate()
    except QueryError:
        return fallback


def defer_error(evaluate: Callable[[], Any]) -> list[Any]:
    """Evaluate a `Deferred`. The outcome is a plain value, so rows that hold it can spill."""
    try:
        return [evaluate(), None]
    except QueryError as error:
        return [None, [int(error.number), error.detail, error.at]]


def force_deferred(outcome: list[Any]) -> Any:
    """Evaluate a `Forced`; raises the deferred `QueryError`."""
    value, error = outcome
    if error is not None:
        number, detail, at = error
        raise QueryError(Number(number), detail, at)
    return value
