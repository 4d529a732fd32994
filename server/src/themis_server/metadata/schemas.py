"""What the documents of a collection have to be like, as it is stored and as this node goes by it.

    /catalog/schemas/{id}    SchemaRecord of the collection with that id; once dropped, one that asks nothing

Shards take no document that was checked by an older revision than they were told, so a record stays as long as its
collection: writes go on naming its revision.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from functools import cached_property
from itertools import islice
from typing import Any, Final, NamedTuple

import msgspec
import orjson

from themis_server._generated.names import Key
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.check_constraints import Check, InvalidCheck, compile_check, referenced_attributes
from themis_server.schema.defaults import Defaults, TooLarge
from themis_server.schema.filling import UUID, extended_patch, generated, with_additions
from themis_server.schema.keys import NoKey, row_key
from themis_server.schema.shapes import VIOLATIONS_MAX, Shape, Violation
from themis_server.schema.subschemas import InvalidSchema
from themis_server.statemachine import patch
from themis_server.storage.references import EDGE_ENDPOINTS

SCHEMAS: Final = "/catalog/schemas/"
PRIMARY_KEY: Final = "primary_key"
"""The rule that a document is under the key that its values make."""


class SchemaRecord(msgspec.Struct, frozen=True):
    """A schema as stored."""

    schema: dict[str, Any] | None = None
    """JSON Schema; None: it was dropped."""
    primary_key: tuple[str, ...] = ()
    checks: dict[str, str] = {}
    generated: dict[str, str] = {}
    created_ms: int = 0
    asserts_formats: bool = True
    """Whether `format` is checked unasked: so it stays in schemas that release 0.3 has stored."""


class _Check(NamedTuple):
    name: str
    text: str
    column: str
    holds: Check


class Judged(NamedTuple):
    """A new document: with what it left to the schema, the name that its primary key makes, and what is wrong."""

    document: bytes
    """What was said in it stays byte for byte."""
    name: str
    violations: list[Violation]


class Schema:
    """Judges and completes documents."""

    def __init__(self, record: SchemaRecord, revision: int) -> None:
        self.record = record
        self.of_edges = False
        """Whether its collection has edges, whose ends it need not name. Set by the catalog before any is judged."""
        self.revision = revision
        """What writes name, and shards compare."""
        self.holds_for_all = False
        """Whether every document is known to conform: once that is so, it stays so."""
        self.looked_s = -math.inf
        """When somebody last asked all shards whether it is so."""

    @property
    def asks(self) -> bool:
        """Whether there is anything to check."""
        return self.record.schema is not None

    @property
    def primary_key(self) -> tuple[str, ...]:
        """The attributes that a key is made of."""
        return self.record.primary_key

    @property
    def makes_keys(self) -> bool:
        """Whether a new document gets its key here, as there is nothing in it that the key could be made of."""
        key = self.record.primary_key
        return len(key) == 1 and self.record.generated.get(key[0]) == UUID

    # Compiled when the first document comes: a node knows all schemas, and writes to few.

    @cached_property
    def _shape(self) -> Shape:
        return Shape(
            self.record.schema or {},
            asserts_formats=self.record.asserts_formats,
            system=EDGE_ENDPOINTS if self.of_edges else (),
        )

    @cached_property
    def _checks(self) -> list[_Check]:
        return [
            _Check(name, text, next(iter(referenced_attributes(text)), ""), compile_check(text))
            for name, text in self.record.checks.items()
        ]

    @cached_property
    def _defaults(self) -> Defaults:
        return Defaults(self._shape)

    def compile(self) -> None:
        """Make sure that it can be used; raises `InvalidSchema`, whose pointer leads into the record."""
        try:
            _ = self._shape, self._defaults
        except InvalidSchema as error:
            raise InvalidSchema(str(error), f"/schema{error.pointer}") from None
        for name, text in self.record.checks.items():
            try:
                compile_check(text)
            except InvalidCheck as error:
                raise InvalidSchema(str(error), f"/checks/{name}") from None

    # Documents

    def judged(self, document: bytes, uuid: str, now_ms: int, bytes_max: int) -> Judged:
        """Complete a new document under a uuid (lower case), and say what is wrong with it.

        Raises:
            TooLarge: completed, it would have more than `bytes_max`.
        """
        given = orjson.loads(document)
        made = generated(self.record.generated, given, uuid if self.makes_keys else None, now_ms)
        parsed = self._defaults.applied({**given, **made} if made else given, bytes_max)
        if parsed is not given:
            document = with_additions(document, given, parsed)
            if len(document) > bytes_max:
                raise TooLarge
        violations = self.violations(parsed, uuid)
        name = row_key(parsed, self.primary_key).name if self.primary_key and not violations else ""
        return Judged(document, name, violations)

    def patched(self, stored: bytes, changes: bytes, uuid: str, bytes_max: int) -> tuple[bytes, list[Violation]]:
        """Return a merge patch with the defaults of the objects that it creates, and what is wrong with its result.

        Raises:
            TooLarge: the defaults take more than `bytes_max`.
        """
        merged = orjson.loads(patch.merge(stored, changes))
        filled = self._defaults.applied(merged, bytes_max)
        if filled is not merged:
            given = orjson.loads(changes)
            extended = extended_patch(given, orjson.loads(stored), filled)
            if extended != given:
                changes = with_additions(changes, given, extended)
                merged = orjson.loads(patch.merge(stored, changes))
        return changes, self.violations(merged, uuid)

    def violations(self, parsed: Mapping[str, Any], uuid: str) -> list[Violation]:
        """Return what is wrong with a document under a uuid (lower case); at most `VIOLATIONS_MAX`."""
        found = list(islice(self._shape.violations(parsed), VIOLATIONS_MAX))
        if len(found) == VIOLATIONS_MAX:
            return found
        found += [
            Violation(check.column, f"/{check.column}" if check.column else "", check.name, f"not so: {check.text}")
            for check in self._checks
            if not check.holds(parsed)
        ]
        if self.primary_key:
            found += self._wrong_key(parsed, uuid, {violation.pointer for violation in found})
        return found[:VIOLATIONS_MAX]

    def _wrong_key(self, document: Mapping[str, Any], uuid: str, known: set[str]) -> list[Violation]:
        try:
            key = row_key(document, self.primary_key)
        except NoKey as error:
            pointer = f"/{error.column}"
            return [] if pointer in known else [Violation(error.column, pointer, PRIMARY_KEY, str(error))]
        if key.uuid == uuid:
            return []
        column = self.primary_key[0]
        wanted = key.name or key.uuid
        why = f"by its primary key the document has the key {wanted!r}: write it under that, not under another"
        return [Violation(column, f"/{column}", PRIMARY_KEY, why)]

    def key(self, document: bytes) -> Key | None:
        """Return the key that a new document has by itself; None if it may have any, or has none."""
        if not self.primary_key or self.makes_keys:
            return None
        try:
            return row_key(orjson.loads(document), self.primary_key)
        except NoKey:
            return None


def of(collection: str, schema: Schema | None) -> Schema:
    """Return the schema of a collection, or raise schema_not_found."""
    if schema is None or not schema.asks:
        raise ThemisServerError(ErrorCode.SCHEMA_NOT_FOUND, f"the collection {collection!r} has no schema")
    return schema


_decoder: Final = msgspec.json.Decoder(SchemaRecord)


def decode(data: bytes, revision: int) -> Schema:
    """Return a stored schema."""
    return Schema(_decoder.decode(data), revision)
