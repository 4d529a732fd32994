"""Parses the foreign keys of a schema, and describes foreign keys in responses."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.messages.codec import check_at_most, check_count
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.transactions.foreign_keys.validation import ReferenceStatus
from themis_server.indexes.secondary.entries import InvalidField, parse_path
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, Schema, SchemaRecord
from themis_server.schema.cascades import OnDelete
from themis_server.storage.references import EDGE_ENDPOINTS

FOREIGN_KEYS_MAX: Final = 32
FOREIGN_KEY_FIELDS_MAX: Final = 8
"""Each field can double the number of index ranges in which the children of a parent are looked for."""
_NAME_MAX: Final = 63
_UNNAMEABLE: Final = re.compile(r"[^A-Za-z0-9_]+")


def compile_schema(keys: Sequence[models.ForeignKeyDefinition], schema: Schema) -> SchemaRecord:
    """Compile a schema and add its foreign keys. A helper process may run this, and must not import the handlers."""
    record = schema.compile()
    return msgspec.structs.replace(record, foreign_keys=tuple(_parse_foreign_keys(keys, schema)))


def _parse_foreign_keys(definitions: Sequence[models.ForeignKeyDefinition], schema: Schema) -> list[ForeignKeyRecord]:
    """Validate foreign keys as far as possible without their parents; raises invalid_body."""
    if len(definitions) > FOREIGN_KEYS_MAX:
        raise _invalid(f"a schema has at most {FOREIGN_KEYS_MAX} foreign keys, not {len(definitions)}", "/foreign_keys")
    keys: list[ForeignKeyRecord] = []
    for position, definition in enumerate(definitions):
        pointer = f"/foreign_keys/{position}"
        on_delete = OnDelete.RESTRICT if definition.on_delete is msgspec.UNSET else OnDelete(definition.on_delete)
        fields = tuple(definition.fields)
        check_count(fields, f"{pointer}/fields", FOREIGN_KEY_FIELDS_MAX)
        for at, field in enumerate(fields):
            if (problem := _field_problem(field, fields[:at], on_delete, schema)) is not None:
                raise _invalid(problem, f"{pointer}/fields/{at}")
        name = _default_name(fields) if definition.name is msgspec.UNSET else definition.name
        if any([key.name == name for key in keys]):
            raise _invalid(f"two foreign keys are called {name!r}; give each its own name", f"{pointer}/name")
        referenced = () if definition.referenced_fields is msgspec.UNSET else tuple(definition.referenced_fields)
        check_at_most(referenced, f"{pointer}/referenced_fields", FOREIGN_KEY_FIELDS_MAX)
        keys.append(ForeignKeyRecord(name, fields, definition.references, referenced, on_delete))
    return keys


def _field_problem(field: str, earlier: Sequence[str], on_delete: OnDelete, schema: Schema) -> str | None:
    try:
        path = parse_path(field)
    except InvalidField as error:
        return f"a foreign key needs an index on its fields: {error}"
    if path.each:
        return f"a foreign key cannot be on the elements of an array ({field}); give them a collection of their own"
    if field in EDGE_ENDPOINTS:
        return f"{field} cannot be part of a foreign key; create a graph with integrity instead"
    if any([f"{other}.".startswith(f"{field}.") or field.startswith(f"{other}.") for other in earlier]):
        return f"{field} is listed twice, or overlaps another field"
    if on_delete == OnDelete.SET_NULL and schema.requires(path.names):
        return f"on_delete cannot be set_null, which removes {field}: the schema or its primary key requires it"
    return None


def _default_name(fields: Sequence[str]) -> str:
    return _UNNAMEABLE.sub("_", "_".join(["fk", *fields]))[:_NAME_MAX]


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)


def foreign_key_model(key: ForeignKeyRecord, status: ReferenceStatus) -> models.ForeignKey:
    """Describe a foreign key of a schema."""
    return models.ForeignKey(
        name=key.name,
        fields=list(key.fields),
        references=key.references,
        referenced_fields=list(key.referenced_fields),
        on_delete=key.on_delete.value,
        validated=status.is_checked and key.name not in status.violated,
    )


def referrer_models(keys: Iterable[ForeignKey]) -> list[models.Referrer]:
    """Describe the foreign keys that refer to a collection."""
    return [
        models.Referrer(
            collection=key.child_name,
            constraint=key.name,
            fields=list(key.fields),
            on_delete=key.on_delete.value,
            is_graph=bool(key.graph),
        )
        for key in sorted(keys, key=lambda key: (key.child_name, key.name))
        if not key.is_staged
    ]
