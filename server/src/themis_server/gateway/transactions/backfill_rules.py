"""Makes sure, before a schema is published, that no unique index or foreign key will refuse its backfill.

The unique indexes claim the values of an `AttributeBackfill` in advance, and its parents cannot be deleted. A document
whose other defaults would change a unique value or a reference is a violation, because nothing would reserve that.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from typing import Final, TypeAlias

from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.gateway.transactions.unique.claims import IndexClaims
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.schema_changes import StagedSchema
from themis_server.metadata.catalog.staged_schemas import Finding
from themis_server.storage import exact_json, values

Read: TypeAlias = Callable[[Sequence[bytes]], Awaitable[list[bytes | None]]]

_UNFORESEEN: Final = (
    "a default would change its value there, which is supported only for a top-level attribute that becomes required; "
    "give the document that value first"
)


class AttributeBackfillRules:
    """Those for one collection."""

    def __init__(self, collection: Collection, staged: StagedSchema) -> None:
        assert staged.backfill is not None
        self._backfill = staged.backfill
        self._keys = staged.keys
        kept = [index for index in collection.unique if index.number not in staged.dropped_indexes]
        self._claims = [IndexClaims(collection, index) for index in kept]

    def findings(self, document: bytes, filled: bytes) -> list[Finding]:
        """Return where the backfill of a document has an effect that is not reserved."""
        if not (self._claims or self._keys):
            return []
        old, new, found = exact_json.decode_value(document), exact_json.decode_value(filled), list[Finding]()
        for claims in self._claims:
            index, before, after = claims.index, claims.values_of(old), claims.values_of(new)
            is_distinct = index.backfill is not None and index.backfill.indexed(old, index.fields) is None
            if after is None or not (is_distinct or after.keys() <= (before or {}).keys()):
                found.append(Finding("index", index.name, "", _UNFORESEEN))
        foreseen = {**self._backfill.values, **old}
        changed = [key for key in self._keys if key.values(new) != key.values(foreseen)]
        return found + [Finding("graph" if key.graph else "foreign_key", key.name, "", _UNFORESEEN) for key in changed]


def key_needing(staged: StagedSchema, parent: bytes) -> ForeignKey | None:
    """Return a foreign key by which the backfill may make a document refer to an entity."""
    if (backfill := staged.backfill) is None:
        return None
    for key in staged.keys:
        is_filled = [field.partition(".")[0] in backfill.values for field in key.fields]
        if not any(is_filled) or int.from_bytes(parent[:4]) not in key.parents.values():
            continue
        if len(key.fields) > 1:  # the rest of the reference may be any
            return key
        if (reference := key.valid_reference(backfill.constants.encode())) is not None and reference.parent == parent:
            return key
    return None


async def next_numbers(catalog: Catalog, namespace: str, staged: StagedSchema, read: Read) -> dict[str, int]:
    """Return the next number of each sequence of a schema, by its name, without taking it."""
    names = sorted(set(staged.schema.sequences.values()))
    if not names or (collection := catalog.collections.get(namespace, {}).get(SEQUENCES)) is None:
        return dict.fromkeys(names, 1)
    found = await read([collection.id.to_bytes(4) + uuid_to_bytes(key_of(name).uuid) for name in names])
    last = [
        None if stored is None else exact_json.decode_value(values.document_of(stored)).get("value") for stored in found
    ]
    return {name: value + 1 if isinstance(value, int) else 1 for name, value in zip(names, last, strict=True)}
