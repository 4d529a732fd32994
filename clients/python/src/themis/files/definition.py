"""What a collection is beside its rows: model, options, schema and indexes. It is kept in a file beside an export."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

import msgspec

from themis import NotFound, ThemisClient
from themis._generated.models import CollectionOptionsChange, IndexType, Model
from themis.files.series import is_point
from themis.files.trouble import Unreadable

__all__ = ["SAMPLE_ROWS", "SUFFIX", "Definition", "model_of", "path_beside", "read_beside", "schema_of_collection"]

SUFFIX: Final = ".collection.json"
SAMPLE_ROWS: Final = 100
"""So many rows at the beginning of a file tell its model."""

_DEFAULT_OPTIONS: Final = {"description": "", "cache_max_age_s": 0, "change_feed": True}


class _Schema(msgspec.Struct, frozen=True, omit_defaults=True):
    schema: dict[str, Any]
    primary_key: list[str] = []
    checks: dict[str, Any] = {}
    generated: dict[str, Any] = {}


class _Index(msgspec.Struct, frozen=True, omit_defaults=True):
    name: str
    type: IndexType
    fields: list[str]
    sparse: bool = False
    expire_after_s: int | None = None
    stored: list[str] | None = None


class Definition(msgspec.Struct, frozen=True, omit_defaults=True):
    """How to make a collection again."""

    model: Model
    options: CollectionOptionsChange = CollectionOptionsChange()
    schema: _Schema | None = None
    indexes: list[_Index] = []

    @classmethod
    def of(cls, client: ThemisClient, name: str) -> Definition:
        """That of a collection."""
        collection = client.get_collection(name)
        options = msgspec.to_builtins(collection.options)
        found = {
            "model": collection.model,
            "options": {option: value for option, value in options.items() if value != _DEFAULT_OPTIONS.get(option)},
            "schema": schema_of_collection(client, name),
            "indexes": client.list_indexes(name),
        }
        return msgspec.convert(msgspec.to_builtins(found), cls)

    def beyond(self, rows: Sequence[dict[str, Any]]) -> str:
        """In words, what an import cannot tell from these first rows; empty if there is nothing."""
        parts = {
            f"model ({self.model})": self.model != model_of(rows),
            "options": self.options != CollectionOptionsChange(),
            "schema": self.schema is not None,
            "primary key": self.schema is not None and bool(self.schema.primary_key),
            "indexes": bool(self.indexes),
        }
        return ", ".join(part for part, is_there in parts.items() if is_there)

    def complete(self, client: ThemisClient, name: str) -> None:
        """Give a loaded collection its schema and indexes: rows older than the schema need not conform to it."""
        if (table := self.schema) is not None:
            client.set_schema(
                name,
                table.schema,
                primary_key=table.primary_key or None,
                checks=table.checks or None,
                generated=table.generated or None,
            )
        for index in self.indexes:
            client.create_index(name, **msgspec.to_builtins(index))


def schema_of_collection(client: ThemisClient, name: str) -> _Schema | None:
    """The schema of a collection, if it has one."""
    try:
        return msgspec.convert(client.get_schema(name), _Schema, from_attributes=True)
    except NotFound:
        return None


def model_of(rows: Sequence[dict[str, Any]]) -> Model:
    """The model that the first rows of a file suggest."""
    sample = rows[:SAMPLE_ROWS]
    if any(len(row) > 1 and is_point(row) for row in sample):
        return "timeseries"
    ends = [row.get(end) for row in sample for end in ("_from", "_to")]
    are_ids = all(isinstance(end, str) and ("/" in end or end.lower().startswith("urn:")) for end in ends)
    return "graph" if ends and are_ids else "document"


def path_beside(export: Path) -> Path:
    """Where the definition that belongs to a file is."""
    return export.with_name(export.name + SUFFIX)


def read_beside(export: Path) -> Definition | None:
    """The definition that belongs to a file, if there is one; raises Unreadable."""
    path = path_beside(export)
    try:
        return msgspec.json.decode(path.read_text(encoding="utf-8-sig"), type=Definition) if path.exists() else None
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise Unreadable(f"{path} defines no collection: {error}. Correct it, or remove it") from None
