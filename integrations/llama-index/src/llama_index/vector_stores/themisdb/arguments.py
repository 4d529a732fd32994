"""Argument checks shared by both stores. An unsupported argument is an error."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

__all__ = ["as_list", "reject_unknown"]


def as_list(values: Iterable[str] | None) -> list[str]:
    """Return IDs or names as a list. Raises `TypeError` for a single string, which would iterate as characters."""
    if isinstance(values, str):
        raise TypeError(f"a list is needed, not the string {values[:50]!r}")
    return list(values or ())


def reject_unknown(arguments: Mapping[str, Any]) -> None:
    """Raise `TypeError` if there is any keyword argument."""
    if unknown := sorted(arguments):
        raise TypeError(f"the stores of ThemisDB do not support the argument {', '.join(unknown)}")
