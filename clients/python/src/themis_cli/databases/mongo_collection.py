"""A MongoDB collection as a `SourceTable`, whether it comes from a server or from a dump."""

from __future__ import annotations

import base64
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import closing
from typing import Any, Final

from msgspec.structs import replace

from themis_cli.databases.bson_values import BsonConverter, IdKeys
from themis_cli.databases.mongo_fields import MongoFields
from themis_cli.databases.mongo_indexes import MongoIndexes
from themis_cli.databases.source import (
    Rows,
    SourceDatabase,
    SourceTable,
    stored_key,
    substitute_attribute,
    valid_names,
)
from themis_cli.files.reader import KEY, RejectedRow
from themis_cli.schema.definitions import CollectionDefinition, IndexDefinition

__all__ = ["MongoCollection"]

_OMITTED_OPTIONS: Final = {
    "validator": "validator",
    "capped": "size limit",
    "collation": "collation",
    "timeseries": "time series options",
    "expireAfterSeconds": "expiry",
    "encryptedFields": "field encryption",
}


class MongoCollection:
    """A collection with its options and indexes, whose `documents` are BSON.

    Attributes:
        table: What the copy reads.
    """

    def __init__(
        self,
        database: SourceDatabase,
        name: str,
        options: Mapping[str, Any],
        indexes: Sequence[Mapping[str, Any]],
        documents: Callable[[], Generator[bytes]],
        converter: BsonConverter,
    ) -> None:
        self._database, self._documents, self._converter = database, documents, converter
        self._fields = MongoFields()
        self._indexes = MongoIndexes(name, indexes, self._fields)
        self._has_unique_ids = "timeseries" not in options
        self._has_key_ids = False
        """Whether some `_id` is nothing but its document's key."""
        self._moved: dict[str, str] = {}
        database.omissions += [f"{what} of {name}" for option, what in _OMITTED_OPTIONS.items() if options.get(option)]
        self.table = SourceTable(name, CollectionDefinition("document"), self._rows, is_defined_by_rows=True)

    def _rows(self) -> Rows:
        keys, table = IdKeys(self._converter), self.table
        with closing(self._documents()) as documents:
            for number, data in enumerate(documents, start=1):
                try:
                    decoded = self._converter.decode(data)
                except self._converter.bson.InvalidBSON as error:
                    yield RejectedRow(number, f"invalid BSON: {error}", base64.b64encode(data).decode())
                    continue
                self._fields.observe(decoded)
                self._indexes.observe(decoded)
                yield self._convert(decoded, keys)
        indexes = self._indexes.define(self._database)
        table.definition = replace(table.definition, indexes=indexes + self._id_indexes(indexes))
        self._database.notes += self._fields.notes(table.name)
        self._database.notes += [f"{table.name}: {new} holds the original {old}" for new, old in self._moved.items()]

    def _id_indexes(self, others: list[IndexDefinition]) -> list[IndexDefinition]:
        """Keys are hashed, so the order of `_id` needs an index on each attribute that holds it."""
        fields = [KEY] if self._has_key_ids else []
        fields += [new for new, old in self._moved.items() if old == "_id" and self._has_unique_ids]
        names = valid_names(["primary_key"] * len(fields), [other.name for other in others])
        return [
            IndexDefinition(name=name, type="persistent", fields=[field])
            for name, field in zip(names, fields, strict=True)
            if not any(other.fields == [field] and not (other.sparse or other.where) for other in others)
        ]

    def _convert(self, decoded: dict[str, Any], keys: IdKeys) -> dict[str, Any]:
        document = self._converter.convert_document(decoded)
        for reserved in (KEY, "_rev"):
            if reserved in document:
                self._move(reserved, document)
        if "_id" in document:
            if self._has_unique_ids:
                document[KEY] = stored_key(keys.key(decoded["_id"], document["_id"]))
            if self._has_unique_ids and document[KEY] == document["_id"]:
                del document["_id"]
                self._has_key_ids = True
            else:
                self._move("_id", document)
        return document

    def _move(self, reserved: str, document: dict[str, Any]) -> None:
        name = substitute_attribute(reserved, document)
        document[name], self._moved[name] = document.pop(reserved), reserved
