"""Computes the entries that a document has in a secondary index (see `indexes.secondary.entries`)."""

from __future__ import annotations

from collections.abc import Collection
from itertools import product
from math import prod
from typing import Any, Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.indexes.geo import cells
from themis_server.indexes.secondary.entries import (
    ENTRIES_MAX,
    KEY,
    OVERFLOW_ENTRY,
    Field,
    Index,
    parse_field,
    value_at,
)
from themis_server.query.indexing.evaluation import evaluator_of
from themis_server.query.values.casts import to_bool
from themis_server.storage import exact_json
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference
from themis_server.storage.values import document_of, name_of, pack

_COVERING_BYTES_MAX: Final = 1024
_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class EntryExtractor:
    """Computes the entries of documents for one index. `legacy_geo` is for shards on an older rules version."""

    def __init__(self, index: Index, namespace: str, *, legacy_geo: bool = False) -> None:
        self._fields = [parse_field(field) for field in index.fields]
        self._sparse = index.sparse
        self._format = index.is_legacy, index.checks_days
        self._encode = index.encode
        self._is_geo = index.is_geo
        self._legacy_geo = legacy_geo
        self._namespace = namespace
        self._predicate = evaluator_of(index.where, *self._format) if index.where else None
        self._has_key = KEY in index.fields
        is_plain = len(index.fields) == 1 and msgspec.structs.replace(index, stored=()).is_plain
        self._attribute = index.fields[0] if is_plain else None
        """Fast path for the common index on one top-level attribute."""
        self._covered = index.attributes if index.stored else ()

    def covering_value(self, stored: bytes) -> bytes:
        """Return the covering value of an entity's entries; empty if too large, in which case the document is read."""
        if not self._covered:
            return b""
        texts = _texts(document_of(stored))
        excerpt = msgspec.json.encode({name: texts[name] for name in self._covered if name in texts})
        return pack(0, excerpt) if len(excerpt) <= _COVERING_BYTES_MAX else b""

    def stored_entries(self, uuid: bytes, stored: bytes) -> Collection[bytes]:
        """Return the `entries` of an entity in its stored form."""
        document = exact_json.decode_value(document_of(stored))
        if self._has_key:
            document[KEY] = document_key(uuid, stored)
        return self.entries(document)

    def includes(self, document: dict[str, Any]) -> bool:
        """Whether a document satisfies the predicate, if the index is partial."""
        return self._predicate is None or to_bool(self._predicate(document))

    def entries(self, document: dict[str, Any]) -> Collection[bytes]:
        """Return the distinct entries of a document, without its uuid. It must have `_key` if that is a field."""
        if self._attribute is not None:
            value = document.get(self._attribute)
            return () if value is None and self._sparse else (self._encode(value),)
        if self._is_geo:
            return self._geo_entries(document)
        found = self._indexed_values(document)
        if prod(map(len, found)) > ENTRIES_MAX:
            return {OVERFLOW_ENTRY}
        if len(found) == 1:
            return set(map(self._encode, found[0]))
        return set(map(b"".join, product(*[[self._encode(value) for value in values] for values in found])))

    def field_values(self, document: dict[str, Any]) -> list[tuple[Any, ...]] | None:
        """Return the values of the fields for each entry of a document; None if there are more than `ENTRIES_MAX`."""
        if self._attribute is not None:
            value = document.get(self._attribute)
            return [] if value is None and self._sparse else [(value,)]
        found = self._indexed_values(document)
        return None if prod(map(len, found)) > ENTRIES_MAX else list(product(*found))

    def _indexed_values(self, document: dict[str, Any]) -> list[list[Any]]:
        assert not self._has_key or KEY in document
        if not self.includes(document):
            return [[]]
        found = [self._values(field, document) for field in self._fields]
        return [[value for value in values if value is not None] for values in found] if self._sparse else found

    def _geo_entries(self, document: dict[str, Any]) -> set[bytes]:
        found = exact_json.rounded([value_at(document, field.names) for field in self._fields])
        if self._sparse and any(value is None for value in found):
            return set()
        return cells.entries_of(found[0] if len(found) == 1 else found[::-1], legacy=self._legacy_geo)

    def _values(self, field: Field, document: dict[str, Any]) -> list[Any]:
        value = field_value(field, document, *self._format)
        if field.each:
            return [value_at(member, field.inside) for member in value] if value.__class__ is list else []
        if value.__class__ is str and len(field.names) == 1 and field.names[0] in EDGE_ENDPOINTS:
            return [canonical_reference(value, self._namespace) or value]
        return [value]


def field_value(field: Field, document: dict[str, Any], is_legacy: bool = False, checks_days: bool = True) -> Any:
    """Return the value of an expression, or that of a path up to any `[*]`."""
    if field.expression:
        return evaluator_of(field.expression, is_legacy, checks_days)(document)
    return value_at(document, field.names)


def document_key(uuid: bytes, stored: bytes) -> str:
    """Return `_key` as queries see it."""
    return name_of(stored) or uuid_from_bytes(uuid)
