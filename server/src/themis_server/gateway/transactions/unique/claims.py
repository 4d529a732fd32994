"""Claims: the entities that record which document holds a value of a unique index.

An index has a collection id of its own for them. It is in no catalog entry of a collection, so nothing lists, counts or
exports them. A claim's uuid is the digest of its value, so claims spread over the shards as documents do.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.validation import CollectionError
from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import ENTRIES_MAX
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.query.errors import Number
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import exact_json, values
from themis_server.storage.references import EDGE_ENDPOINTS

VALUES_MAX: Final = ENTRIES_MAX
"""Of one document in one unique index; only `[*]` gives it more than one."""
SHOWN_CHARACTERS_MAX: Final = 256
"""Errors cut longer values, because they are stored in idempotency records and in the catalog."""


class Value(msgspec.Struct, frozen=True, gc=False):
    """A value of a unique index: that of each of its fields."""

    claims: IndexClaims
    parts: tuple[Any, ...]
    endpoints: Mapping[str, Any]
    """`_from` and `_to` as the document spells them; `parts` has them in canonical form."""

    @property
    def shown(self) -> list[Any]:
        """The parts as errors report them."""
        pairs = zip(self.claims.index.fields, self.parts, strict=True)
        return [_shortened(self.endpoints.get(field, part)) for field, part in pairs]


_NO_ENDPOINTS: Final[Mapping[str, Any]] = {}
_PUT: Final = int(WriteOp.PUT)
_encode: Final = exact_json.canonical_encoder()


class IndexClaims:
    """Derives the claims of one unique index from documents."""

    def __init__(self, collection: Collection, index: IndexRecord) -> None:
        self.collection = collection
        self.index = index
        self.checks_values = index.is_claiming or index.is_rebuilding
        """Whether writers must claim new values."""
        self._extractor = EntryExtractor(index.index, collection.namespace)
        self.prefix = index.claims.to_bytes(4)
        """Of the entity keys of its claims."""
        self._endpoints = [field for field in index.fields if field in EDGE_ENDPOINTS]

    def values_of(self, document: dict[str, Any] | None) -> dict[bytes, Value] | None:
        """Return a document's values by the entity keys of their claims; None if it has more than `VALUES_MAX`."""
        if document is not None and self.index.backfill is not None:
            document = self.index.backfill.indexed(document, self.index.fields)
        if document is None:
            return {}
        found = self._extractor.field_values(document)
        if found is None:
            return None
        endpoints = {field: document.get(field) for field in self._endpoints} if self._endpoints else _NO_ENDPOINTS
        claimed = {}
        for parts in found:  # most documents have one value, for which a comprehension costs more
            claimed[self.claim_of(parts)] = Value(self, parts, endpoints)
        return claimed

    def claim_of(self, parts: Sequence[Any]) -> bytes:
        """Return the entity key of a value's claim."""
        return self.prefix + digest_of(parts, self.index.is_legacy)

    def violation(self, shown: Sequence[Any], holder_key: str) -> ThemisServerError:
        """Return the error for a write of a value that another document has."""
        detail = (
            f"{self.collection.name}/{holder_key} already has {self.describe(shown)}, and the index "
            f"{self.index.name} is unique; use another value, or change that document first"
        )
        return self.error(detail, shown, holder_key)

    def collision(self, shown: Sequence[Any], first_key: str, second_key: str) -> ThemisServerError:
        """Return the error for a transaction that gives one value to two documents, so that neither has it yet."""
        name = self.collection.name
        detail = (
            f"{name}/{first_key} and {name}/{second_key} would both have {self.describe(shown)}, and the index "
            f"{self.index.name} is unique; give them different values"
        )
        return self.error(detail, shown, first_key, second_key)

    def error(self, detail: str, shown: Sequence[Any], holder_key: str, *other_keys: str) -> ThemisServerError:
        """Return a unique_violation with the members that programs read."""
        return CollectionError(
            ErrorCode.UNIQUE_VIOLATION,
            detail,
            index=self.index.name,
            fields=self.index.index.labels,
            values=list(shown),
            existing_key=holder_key,
            error_num=int(Number.UNIQUE_CONSTRAINT_VIOLATED),
        ).of(self.collection, holder_key, *other_keys)

    def too_many_values(self, key: str) -> ThemisServerError:
        """Return the error for a document with more than `VALUES_MAX` values."""
        return ThemisServerError(
            ErrorCode.DOCUMENT_TOO_LARGE,
            f"{self.collection.name}/{key} has too many array elements for the unique index {self.index.name} "
            f"(limit {VALUES_MAX}); store them as documents of their own",
            limit=VALUES_MAX,
        )

    def describe(self, shown: Sequence[Any]) -> str:
        """Return a value as text, such as `email = "a@example.com"`."""
        pairs = zip(self.index.index.labels, shown, strict=True)
        return ", ".join([f"{field} = {_encode(part).decode()}" for field, part in pairs])


def parse(document: bytes | None) -> dict[str, Any] | None:
    """Decode a document, if there is one."""
    return None if document is None else exact_json.decode_value(document)


def conditional_write(op: int, entity_key: bytes, stored: bytes | None, content: object = None) -> Write:
    """Return a write or check that is not in the change feed, on the condition that the entity is still `stored`."""
    document = _encode(content) if op == _PUT else b""
    version = 0 if stored is None else values.version_of(stored)
    return Write(op, int.from_bytes(entity_key[:4]), entity_key[4:], document, (version,), False)


def _shortened(part: Any) -> Any:
    text = part if isinstance(part, str) else _encode(part).decode()
    if len(text) > SHOWN_CHARACTERS_MAX:
        return text[:SHOWN_CHARACTERS_MAX] + "..."
    plain = exact_json.rounded(part)
    return plain if plain == part else text  # an error cannot hold a long decimal
