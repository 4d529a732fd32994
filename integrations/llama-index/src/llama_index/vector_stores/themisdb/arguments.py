"""Checks of what LlamaIndex passes to both stores: what cannot be honoured is an error."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

__all__ = ["listed", "refuse_unknown"]


def listed(values: Iterable[str] | None) -> list[str]:
    """Ids or names as a list; raises `TypeError` for a single string, which would be taken letter by letter."""
    if isinstance(values, str):
        raise TypeError(f"a list is needed, not the string {values[:50]!r}")
    return list(values or ())


def refuse_unknown(arguments: Mapping[str, Any]) -> None:
    """Raise `TypeError` if there is any keyword argument."""
    if unknown := sorted(arguments):
        raise TypeError(f"the stores of ThemisDB do not support the argument {', '.join(unknown)}")
