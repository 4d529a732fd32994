"""Looks into JSON values whose structure is not known yet."""

from __future__ import annotations

from typing import Any, cast

__all__ = ["items_of", "members_of", "parts_of"]


def members_of(value: object) -> dict[str, Any]:
    """Return an object itself, and an empty one for any other value."""
    return cast("dict[str, Any]", value) if isinstance(value, dict) else {}


def items_of(value: object) -> list[Any]:
    """Return an array itself, and an empty one for any other value."""
    return cast("list[object]", value) if isinstance(value, list) else []


def parts_of(value: object) -> dict[str, Any]:
    """Return the parts that a path can name: members, an array's strings by value, and other items by position."""
    named = {item if isinstance(item, str) else str(at): item for at, item in enumerate(items_of(value))}
    return named or members_of(value)
