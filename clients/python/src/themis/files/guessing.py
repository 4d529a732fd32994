"""A schema for a table that is made of a file: its columns, and what they are."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from themis.files.piece import Member

__all__ = ["schema_of"]

_TYPES: Final[dict[str, dict[str, Any]]] = {
    "text": {"type": "string"},
    "date": {"type": "string"},
    "number": {"type": "number"},
    "fraction": {"type": "number"},
    "boolean": {"type": "boolean"},
}


def schema_of(members: Iterable[Member], key: str | None) -> dict[str, Any]:
    """JSON Schema for documents with these members, of which only the key has to be there."""
    return {
        "type": "object",
        "properties": {member.name: _TYPES.get(member.type, {}) for member in members},
        "required": [] if key is None else [key],
        "additionalProperties": False,
    }
