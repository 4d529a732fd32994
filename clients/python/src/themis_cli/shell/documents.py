"""Pretty-prints JSON: on one line if it fits, otherwise one member per line, with short array items packed."""

from __future__ import annotations

from typing import Any, Final

from themis_cli.shell.writers import as_json, is_object
from themis_cli.terminal.text import width

__all__ = ["format_document"]

_STEP: Final = 2


def format_document(value: Any, columns: int) -> list[str]:
    """Format a value as lines. A string wider than `columns` is not wrapped."""
    return _lines("", value, "", columns, 0)


def _lines(prefix: str, value: Any, suffix: str, columns: int, depth: int) -> list[str]:
    indent = " " * (depth * _STEP)
    line = f"{indent}{prefix}{as_json(value)}{suffix}"
    if not isinstance(value, dict | list) or not value or width(line) <= columns:
        return [line]
    members, brackets = _members(value)
    lines = [f"{indent}{prefix}{brackets[0]}"]
    for position, (name, member) in enumerate(members, start=1):
        found = _lines(name, member, "," if position < len(members) else "", columns, depth + 1)
        is_short = brackets == "[]" and not isinstance(member, dict | list)
        if is_short and position > 1 and width(lines[-1]) + 1 + width(found[0].lstrip()) <= columns:
            lines[-1] += f" {found[0].lstrip()}"
        else:
            lines += found
    return [*lines, f"{indent}{brackets[1]}{suffix}"]


def _members(value: Any) -> tuple[list[tuple[str, Any]], str]:
    """Return the (prefix, value) members of an object or array, and its brackets."""
    if is_object(value):
        return [(f"{as_json(name)}: ", member) for name, member in value.items()], "{}"
    return [("", member) for member in value], "[]"
