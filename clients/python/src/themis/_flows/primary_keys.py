"""Derives the key of a row from its primary key, as the server does."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any, Final
from uuid import UUID, uuid4, uuid5

from themis._codec.json_codec import decode_document
from themis._codec.writer_schema import defaults_in
from themis._core.core import Core
from themis._core.flow import Flow
from themis._core.options import check_name
from themis._flows.calls import call_operation, has_typed_writes
from themis._generated.models import CollectionSchema, SequenceValue
from themis.errors import NotFound, SchemaViolation, ThemisError
from themis.names import InvalidName, key_of

__all__ = ["find_schema", "generate_key", "join_key", "next_value", "offered_key", "primary_key_of", "row_key"]

_NAMESPACE: Final = UUID("e58623f6-ef55-5617-8b3c-41fc1b746e35")
_NO_SCHEMA_CODES: Final = frozenset({"schema_not_found", "collection_not_found", "namespace_not_found"})
_TIMES: Final = {
    "now": ("T", 23, "Z"),
    "now_without_zone": ("T", 23, ""),
    "now_sql": (" ", 19, ""),
    "today": ("T", 10, ""),
}


def find_schema(core: Core, namespace: str, collection: str, timeout_s: float | None) -> Flow[CollectionSchema | None]:
    """Return a collection's schema; None if it has none."""
    path = {"namespace": namespace, "collection": collection}
    try:
        return (yield from call_operation(core, "getSchema", CollectionSchema, timeout_s, path=path))
    except NotFound as error:
        if error.code not in _NO_SCHEMA_CODES:
            raise
        return None


def primary_key_of(encoded: bytes, schema: CollectionSchema, writer_schema: str | None) -> str | None:
    """Derive a document's key from the schema, as the server does. None if invalid, which the server reports."""
    return _key_of(_without_unset(encoded, schema, writer_schema), schema)


def _without_unset(encoded: bytes, schema: CollectionSchema, writer_schema: str | None) -> dict[str, Any]:
    """Decode a document. A generated attribute that has its type's default counts as missing."""
    document, defaults = decode_document(encoded), defaults_in(writer_schema)
    for name in schema.generated.keys() & defaults.keys():
        if document.get(name) == defaults[name]:
            del document[name]
    return document


def generate_key(
    core: Core, namespace: str, collection: str, encoded: bytes, schema: CollectionSchema, writer_schema: str | None
) -> Flow[str | None]:
    """Return a new key for a row that lacks generated primary key values, which the server then takes from the key.

    None if it lacks none, or if any new UUID will do.
    """
    kinds = {column: schema.generated[column] for column in schema.primary_key if column in schema.generated}
    if not kinds or (len(schema.primary_key), *kinds.values()) == (1, "uuid"):
        return None
    document, values = _without_unset(encoded, schema, writer_schema), dict[str, object]()
    for column, kind in kinds.items():
        if document.get(column) is not None:
            continue
        if kind in _TIMES:
            separator, length, zone = _TIMES[kind]
            values[column] = datetime.now(UTC).isoformat(separator, "milliseconds")[:length] + zone
        elif kind == "uuid":
            values[column] = str(uuid4())
        elif kind.startswith("sequence:"):
            values[column] = yield from next_value(core, namespace, kind.removeprefix("sequence:"), collection)
    return _key_of({**document, **values}, schema) if values else None


def next_value(core: Core, namespace: str, sequence: str, collection: str | None = None) -> Flow[int]:
    """Return the next number of a sequence. For an insert into `collection`, the privilege for that is enough."""
    path = {"namespace": namespace, "sequence": check_name(sequence, "sequence")}
    query = {"collection": collection} if (yield from has_typed_writes(core)) else {}
    return (yield from call_operation(core, "nextValue", SequenceValue, None, path=path, query=query, key=None)).value


def offered_key(error: ThemisError) -> str | None:
    """Return the key under which the server would accept a rejected row. It has the row's generated values."""
    key = error.problem.get("key") if isinstance(error, SchemaViolation) else None
    return key if isinstance(key, str) else None


def _key_of(document: Mapping[str, Any], schema: CollectionSchema) -> str | None:
    properties = schema.schema.get("properties", {})
    parts: list[str] = []
    for column in schema.primary_key:
        described: Any = None if column in schema.generated else properties.get(column)
        value = document.get(column, None if isinstance(described, bool | None) else described.get("default"))
        if value.__class__ not in (str, int):
            return None
        parts.append(str(value))
    return join_key(parts)


def join_key(parts: list[str]) -> str:
    """The key of a row, from the values of its primary key."""
    if len(parts) > 1:
        parts = [part.replace("%", "%25").replace(",", "%2C") for part in parts]
    return row_key(",".join(parts))


def row_key(value: str) -> str:
    """The key for a primary key value: the value itself, or a UUID derived from it if it cannot be a name."""
    try:
        key_of(value)
    except InvalidName:
        with suppress(UnicodeEncodeError):  # no document can hold a lone surrogate
            return str(uuid5(_NAMESPACE, f"row:{value}"))
    return value
