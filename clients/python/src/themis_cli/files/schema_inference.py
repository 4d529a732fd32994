"""Builds the JSON Schema of a table from the columns of an imported file."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from themis_cli.files.reader import ColumnPreview

__all__ = ["infer_schema"]

_TYPES: Final[dict[str, dict[str, Any]]] = {
    "text": {"type": "string"},
    "date": {"type": "string"},
    "number": {"type": "number"},
    "fraction": {"type": "number"},
    "boolean": {"type": "boolean"},
}


def infer_schema(members: Iterable[ColumnPreview], key: Iterable[str]) -> dict[str, Any]:
    """Return a JSON Schema with these attributes, of which only the key is required."""
    return {
        "type": "object",
        "properties": {member.name: _TYPES.get(member.type, {}) for member in members},
        "required": list(key),
        "additionalProperties": False,
    }
