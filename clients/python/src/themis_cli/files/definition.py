"""The collection definition (model, options, schema, indexes) that is saved in a sidecar file next to an export."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

import msgspec
from msgspec.structs import asdict, replace

from themis import CollectionNotFound, ThemisClient
from themis._generated.models import CollectionOptionsChange, Model
from themis_cli.files.errors import FileError
from themis_cli.files.series import is_point
from themis_cli.schema.changes import apply_definition
from themis_cli.schema.definitions import (
    CollectionDefinition,
    NamespaceDefinition,
    SavedForeignKey,
    SchemaDefinition,
    fetch_collection,
    fetch_schema,
    set_schema,
)
from themis_cli.schema.errors import SchemaError

__all__ = ["SAMPLE_ROWS", "SUFFIX", "Sidecar", "infer_model", "read_sidecar", "set_foreign_keys", "sidecar_path"]

SUFFIX: Final = ".collection.json"
SAMPLE_ROWS: Final = 100
"""Number of leading rows used to infer the model."""


class Sidecar(CollectionDefinition, frozen=True, omit_defaults=True):
    """The definition of an exported collection, and what an import has to know about the file."""

    null_columns: list[str] = []  # noqa: RUF012 - msgspec copies it
    """The attributes that no row lacks, and that are null in some: an empty cell of a table stands for null."""
    empty_file_bytes: int | None = None
    """The size of an export without rows. Any other file without rows is taken for a mistake."""

    @classmethod
    def fetch(cls, client: ThemisClient, name: str) -> Sidecar:
        """Fetch the definition of a collection."""
        return cls(**asdict(fetch_collection(client, name)))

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
        try:
            apply_definition(client, NamespaceDefinition({name: self}))
        except SchemaError as error:
            if not isinstance(error.__cause__, CollectionNotFound):
                raise
            raise FileError(
                f"{name} has its rows, but not its foreign keys: {error.__cause__.detail}. Import that collection, "
                "then run this command again"
            ) from None


def set_foreign_keys(client: ThemisClient, name: str, keys: Sequence[SavedForeignKey]) -> None:
    """Replace the foreign keys of a collection, and keep the rest of its schema."""
    set_schema(client, name, replace(fetch_schema(client, name) or SchemaDefinition({}), foreign_keys=list(keys)))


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


def read_sidecar(export: Path) -> Sidecar | None:
    """Read the sidecar file of an export, if it exists. Raises FileError."""
    path = sidecar_path(export)
    try:
        return msgspec.json.decode(path.read_text(encoding="utf-8-sig"), type=Sidecar) if path.exists() else None
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise FileError(f"{path} is not a valid collection definition: {error}. Correct or remove it") from None
