"""The interim schema, which clients and backups get until a backfill ends. It omits the unmet requirements. No I/O."""

from __future__ import annotations

from collections.abc import Container
from typing import Any, Final

from msgspec import UNSET
from msgspec.structs import replace

from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.schema.backfill import required_attributes
from themis_server.schema.subschemas import REFERENCES, copy_of, subschemas
from themis_server.storage import exact_json

_SOURCES_OF_DEFAULTS: Final = frozenset({"default", "allOf", *REFERENCES})
_NEGATING: Final = frozenset({"if", "not"})


def interim_schema(new: SchemaRecord, old: SchemaRecord) -> SchemaRecord | None:
    """Return a schema without the new requirements that documents meet only by its defaults; None if it has none."""
    shape, filled = copy_of(new.schema or {}), set(new.generated)
    for _, found in subschemas(shape):
        members = found["properties"].items() if isinstance(found.get("properties"), dict) else ()
        filled.update([name for name, one in members if isinstance(one, dict) and one.keys() & _SOURCES_OF_DEFAULTS])
    checks = {
        name: text
        for name, text in new.checks.items()
        if old.checks.get(name) == text or not any([attribute in text for attribute in filled])
    }
    before = {at: _required(found) for at, found in subschemas(old.schema or {})}
    unfilled = set(new.primary_key).difference(old.primary_key, required_attributes(old.schema))
    awaits_key = not filled.isdisjoint(unfilled)
    if not _relax(shape, filled, before) and checks == new.checks and not awaits_key:
        return None
    if awaits_key:
        new = replace(new, primary_key=(), primary_key_index=UNSET)
    if new.exact_schema:
        _relax(exact := exact_json.decode(new.exact_schema), filled, before)
        new = replace(new, exact_schema=exact_json.encode(exact).decode())
    return replace(new, schema=shape, checks=checks)


def _relax(schema: dict[str, Any], filled: Container[str], before: dict[str, list[str]]) -> bool:
    """Remove the `filled` names from each `required` that lacked them `before`; return whether there were any."""
    is_changed = False
    for at, found in subschemas(schema):
        listed, earlier = _required(found), set(before.get(at, ()))
        kept = [name for name in listed if name not in filled or name in earlier]
        if kept != listed and _NEGATING.isdisjoint(at.split("/")):
            found["required"], is_changed = kept, True
    return is_changed


def _required(subschema: dict[str, Any]) -> list[str]:
    listed = subschema.get("required")
    return [name for name in listed if isinstance(name, str)] if isinstance(listed, list) else []
