"""What is known in advance about the backfill of a schema change: which required attributes it adds, and their values.

That lets unique indexes and foreign keys treat a document as if it had them already.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping
from functools import lru_cache
from typing import Any

import msgspec

from themis_server.schema.generated import UUID, generate_attributes, sequence_of
from themis_server.schema.sql_types import Types, cast_attributes
from themis_server.storage import exact_json


class AttributeBackfill(msgspec.Struct, frozen=True, omit_defaults=True):
    """The top-level attributes that a backfill gives every document which lacks them. It may add other defaults."""

    now_ms: int
    """The time that all documents get."""
    constants: str = "{}"
    """A JSON object."""
    distinct: tuple[str, ...] = ()
    """The attributes in which each document gets a UUID or a number of its own."""

    @staticmethod
    def of(
        schema: Mapping[str, Any], generated: Mapping[str, str], types: Types, required: Iterable[str], now_ms: int
    ) -> AttributeBackfill:
        """Return that of some required attributes of a JSON Schema."""
        kinds = {name: generated[name] for name in required if name in generated}
        distinct = tuple([name for name, kind in kinds.items() if kind == UUID or sequence_of(kind)])
        described = {name: schema.get("properties", {}).get(name) for name in required if name not in kinds}
        defaults = {name: one.get("default") for name, one in described.items() if isinstance(one, dict)}
        constants = {name: value for name, value in defaults.items() if value is not None}
        constants |= generate_attributes(kinds, dict.fromkeys(distinct), now_ms)
        constants |= cast_attributes(types, constants)
        return AttributeBackfill(now_ms, exact_json.encode(constants).decode(), distinct)

    @property
    def values(self) -> Mapping[str, Any]:
        """The constants."""
        return _parse(self.constants)

    def adds_any(self, attributes: Iterable[str]) -> bool:
        """Whether it is known to add one of some attributes."""
        return any([name in self.values or name in self.distinct for name in attributes])

    def indexed(self, document: dict[str, Any], fields: Container[str]) -> dict[str, Any] | None:
        """Return a document as a unique index will see it; None if it gets a value there that no other has."""
        if any([name in fields and name not in document for name in self.distinct]):
            return None
        return {**self.values, **document}


def required_attributes(schema: Mapping[str, Any] | None) -> list[str]:
    """Return what a JSON Schema itself lists as required. Older drafts ignore the siblings of `$ref`."""
    listed = None if schema is None or "$ref" in schema else schema.get("required")
    return listed if isinstance(listed, list) else []


@lru_cache(maxsize=64)
def _parse(constants: str) -> dict[str, Any]:
    parsed: dict[str, Any] = exact_json.decode_value(constants.encode())
    return parsed
