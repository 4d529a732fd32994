"""The collection definition (model, options, schema, indexes) that is saved in a sidecar file next to an export."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from themis import CollectionNotFound, ForeignKeyDefinition, NotFound, ThemisClient
from themis._generated.models import CollectionOptionsChange, IndexScope, IndexType, Model, OnDelete
from themis.files.errors import FileError
from themis.files.series import is_point
from themis.provisioning import has_expressions

__all__ = [
    "SAMPLE_ROWS",
    "SUFFIX",
    "CollectionDefinition",
    "SavedForeignKey",
    "fetch_schema",
    "infer_model",
    "read_sidecar",
    "set_foreign_keys",
    "sidecar_path",
]

SUFFIX: Final = ".collection.json"
SAMPLE_ROWS: Final = 100
"""Number of leading rows used to infer the model."""

_BUILD_TIMEOUT_S: Final = 86_400
"""A unique index is waited for, so that duplicates in the file are reported."""
_DEFAULT_OPTIONS: Final = {"description": "", "cache_max_age_s": 0, "change_feed": True}


class SavedForeignKey(msgspec.Struct, frozen=True, omit_defaults=True):
    """A foreign key, as files store it."""

    name: str
    fields: list[str]
    references: str | None = None
    """None for the collection itself, which may be imported under another name."""
    on_delete: OnDelete = "restrict"


class _Schema(msgspec.Struct, frozen=True, omit_defaults=True):
    schema: dict[str, Any]
    primary_key: list[str] = []
    checks: dict[str, Any] = {}
    generated: dict[str, Any] = {}
    foreign_keys: list[SavedForeignKey] | None = None


class _Index(msgspec.Struct, frozen=True, omit_defaults=True):
    name: str
    type: IndexType
    fields: list[str]
    sparse: bool = False
    expire_after_s: int | None = None
    stored: list[str] | None = None
    unique: bool = False
    dimensions: int | None = None
    analyzer: str | None = None
    scope: IndexScope = "local"
    where: str | None = None
    expressions: bool = False


class CollectionDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """Everything needed to recreate a collection, apart from its rows."""

    model: Model
    options: CollectionOptionsChange = CollectionOptionsChange()
    schema: _Schema | None = None
    indexes: list[_Index] = []
    null_columns: list[str] = []
    """The attributes that no row lacks, and that are null in some: an empty cell of a table stands for null."""
    empty_file_bytes: int | None = None
    """The size of an export without rows. Any other file without rows is taken for a mistake."""

    @classmethod
    def fetch(cls, client: ThemisClient, name: str) -> CollectionDefinition:
        """Fetch the definition of a collection."""
        collection = client.get_collection(name)
        options = msgspec.to_builtins(collection.options)
        found = {
            "model": collection.model,
            "options": {option: value for option, value in options.items() if value != _DEFAULT_OPTIONS.get(option)},
            "schema": fetch_schema(client, name),
            "indexes": [index for index in client.list_indexes(name) if index.state != "failed"],
        }
        return msgspec.convert(msgspec.to_builtins(found), cls)

    def describe_non_inferable(self, rows: Sequence[dict[str, Any]]) -> str:
        """List the parts that an import could not infer from these leading rows; empty if there are none."""
        parts = {
            f"model ({self.model})": not rows or self.model != infer_model(rows),
            "options": self.options != CollectionOptionsChange(),
            "schema": self.schema is not None,
            "primary key": self.schema is not None and bool(self.schema.primary_key),
            "foreign keys": self.schema is not None and bool(self.schema.foreign_keys),
            "indexes": bool(self.indexes),
        }
        return ", ".join(part for part, is_present in parts.items() if is_present)

    def apply_schema_and_indexes(self, client: ThemisClient, name: str) -> None:
        """Apply the schema and indexes after loading, because rows older than the schema may not conform to it."""
        if (table := self.schema) is not None:
            _set_schema(client, name, table, [])
        for index in self.indexes:
            options = msgspec.to_builtins(index)
            if has_expressions(None, index.fields):
                options["expressions"] = index.expressions  # an attribute may be named like an expression
            client.create_index(name, **options, timeout=_BUILD_TIMEOUT_S if index.unique else None)
        # Last, so that the foreign keys use those indexes, and another import can refer to the primary key.
        if table is not None and table.foreign_keys:
            try:
                _set_schema(client, name, table, table.foreign_keys)
            except CollectionNotFound as error:
                raise FileError(
                    f"{name} has its rows, but not its foreign keys: {error.detail}. Import that collection, then "
                    "run this command again"
                ) from None


def _set_schema(client: ThemisClient, name: str, table: _Schema, keys: Sequence[SavedForeignKey]) -> None:
    definitions = [
        ForeignKeyDefinition(
            fields=key.fields, references=key.references or name, on_delete=key.on_delete, name=key.name
        )
        for key in keys
    ]
    client.set_schema(
        name,
        table.schema,
        primary_key=table.primary_key or None,
        checks=table.checks or None,
        generated=table.generated or None,
        foreign_keys=definitions or None,
    )


def set_foreign_keys(client: ThemisClient, name: str, keys: Sequence[SavedForeignKey]) -> None:
    """Replace the foreign keys of a collection, and keep the rest of its schema."""
    _set_schema(client, name, fetch_schema(client, name) or _Schema({}), keys)


def fetch_schema(client: ThemisClient, name: str) -> _Schema | None:
    """The schema of a collection, if it has one."""
    try:
        table = msgspec.convert(client.get_schema(name), _Schema, from_attributes=True)
    except NotFound:
        return None
    keys = [replace(key, references=None) if key.references == name else key for key in table.foreign_keys or ()]
    return replace(table, foreign_keys=keys or None)


def infer_model(rows: Sequence[dict[str, Any]]) -> Model:
    """Infer the model from the first rows of a file."""
    sample = rows[:SAMPLE_ROWS]
    if any(len(row) > 1 and is_point(row) for row in sample):
        return "timeseries"
    ends = [row.get(end) for row in sample for end in ("_from", "_to")]
    are_ids = all(isinstance(end, str) and ("/" in end or end.lower().startswith("urn:")) for end in ends)
    return "graph" if ends and are_ids else "document"


def sidecar_path(export: Path) -> Path:
    """Return the path of the sidecar file of an export."""
    return export.with_name(export.name + SUFFIX)


def read_sidecar(export: Path) -> CollectionDefinition | None:
    """Read the sidecar file of an export, if it exists. Raises FileError."""
    path = sidecar_path(export)
    try:
        return (
            msgspec.json.decode(path.read_text(encoding="utf-8-sig"), type=CollectionDefinition)
            if path.exists()
            else None
        )
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise FileError(f"{path} is not a valid collection definition: {error}. Correct or remove it") from None
