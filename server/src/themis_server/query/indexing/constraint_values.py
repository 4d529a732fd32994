"""What unique indexes and foreign keys see of a document."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.indexes.secondary.entries import Index, expression_field, parse_field, value_at
from themis_server.query.commit.constraints import Document, Fields
from themis_server.query.indexing.expressions import inputs_of
from themis_server.query.indexing.extractor import field_value
from themis_server.storage import exact_json

_encode: Final = exact_json.canonical_encoder()


def constraint_fields(index: Index) -> Fields:
    """Return the fields that name an index as a constraint. A predicate counts as one more."""
    return (*index.fields, expression_field(index.where)) if index.where else index.fields


def signature(document: Document | None, fields: Fields) -> bytes | None:
    """Return what a constraint sees of a document, in a form that can be compared; None if there is no document."""
    return None if document is None else _encode([field_value(parse_field(field), document) for field in fields])


def constrained_values(json: bytes, constraints: Sequence[Fields]) -> bytes:
    """Return the JSON of all that some constraints read of a document."""
    if not constraints:
        return b""
    document = exact_json.decode_value(json)
    return _encode([value_at(document, path) for path in _paths(constraints)])


def constrained_attributes(constraints: Sequence[Fields]) -> set[str]:
    """Return the top-level attributes that some constraints read."""
    return {path[0] for path in _paths(constraints)}


def _paths(constraints: Sequence[Fields]) -> list[tuple[str, ...]]:
    fields = [field for some in constraints for field in some]
    paths = [field.names for field in map(parse_field, fields) if not field.expression]
    return paths + [(name,) for name in inputs_of(fields, "")]


class KnownViolations:
    """The values that documents must not get, so that `ignoreErrors` skips exactly the rows that would set them."""

    def __init__(self) -> None:
        self._by_collection: dict[str, dict[Fields, set[tuple[bytes, bytes | None]]]] = {}

    def add(self, collection: str, uuid: bytes, fields: Fields, document: Document | None) -> bool:
        """Record that a document (None: its removal) violates a constraint; return whether that is new."""
        known = self._by_collection.setdefault(collection, {}).setdefault(fields, set())
        count = len(known)
        known.add((uuid, signature(document, fields)))
        return len(known) > count

    def include(self, collection: str, uuid: bytes, document: Document | None) -> bool:
        """Whether a document is known to violate a constraint."""
        by_fields = self._by_collection.get(collection, {})
        return any([(uuid, signature(document, fields)) in known for fields, known in by_fields.items()])
