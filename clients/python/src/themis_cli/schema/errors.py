"""The error of schema changes and migrations."""

from __future__ import annotations

from collections.abc import Iterable
from difflib import get_close_matches
from typing import TypeAlias

from themis import ApiError, ThemisError

__all__ = ["Location", "SchemaError", "reason_of", "suggestion"]

Location: TypeAlias = tuple[str, ...]
"""The keys and list positions that lead to a value in a schema file."""


class SchemaError(ThemisError):
    """A definition is invalid or cannot be applied. The message gives the cause and the remedy."""

    def __init__(self, message: str, location: Location = ()) -> None:
        super().__init__(message)
        self.location = location


def reason_of(error: ThemisError) -> str:
    """Describe an error without the details of its request."""
    return error.detail if isinstance(error, ApiError) and error.detail else str(error)


def suggestion(word: str, known: Iterable[str], otherwise: str) -> str:
    """Return the remedy for an unknown word: a similar one, if there is one."""
    similar = get_close_matches(word.lower(), list(known), n=1, cutoff=0.7)
    return f"did you mean {similar[0]}?" if similar else otherwise
