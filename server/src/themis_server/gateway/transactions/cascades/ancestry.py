"""Follows foreign keys between collections, and from a document, given by its entity key, up to its ancestors."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from themis_server.gateway.transactions.foreign_keys.children import Reader
from themis_server.metadata.catalog.foreign_keys import ForeignKey, ForeignKeys
from themis_server.schema.cascades import OnDelete
from themis_server.storage import values


def collection_of(entity_key: bytes) -> int:
    """Return the collection id in an entity key."""
    return int.from_bytes(entity_key[:4])


def keys_below(keys: ForeignKeys, collection: int, *through: OnDelete) -> set[ForeignKey]:
    """Return the foreign keys to a collection, and to those that are reached from it through some actions."""
    found, level = set[ForeignKey](), {collection}
    while new := {key for parent in level for key in keys.by_parent.get(parent, ())} - found:
        found |= new
        level = {key.child for key in new if key.on_delete in through}
    return found


class Ancestry:
    """What the deletes of documents in some collections can reach."""

    def __init__(self, keys: ForeignKeys, roots: set[int]) -> None:
        self.keys = keys
        reached = {key for root in roots for key in keys_below(keys, root, OnDelete.CASCADE)}
        self.deleted = roots | {key.child for key in reached if key.on_delete == OnDelete.CASCADE}
        """The collections in which documents may be deleted."""
        self.affected = roots | {key.child for key in reached}
        """Those, and the ones that refer to them."""

    def parents(self, entity_key: bytes, document: bytes | None, *actions: OnDelete) -> list[tuple[ForeignKey, bytes]]:
        """Return the parents of a document that may be deleted, under the foreign keys with some actions."""
        return [
            (key, reference.parent)
            for key in self.keys.by_child.get(collection_of(entity_key), ())
            if key.on_delete in actions
            and (reference := key.valid_reference(document))
            and collection_of(reference.parent) in self.deleted
        ]

    async def causes(
        self, entity_keys: Iterable[bytes], read: Reader, is_cause: Callable[[bytes, int], bool]
    ) -> dict[bytes, bytes]:
        """Map documents to a cause whose delete cascades to them, or that they are; leave out those without one.

        `is_cause` gets a document with its version. The result also has the ancestors in between.
        """
        children: dict[bytes, list[bytes]] = {one: [] for one in entity_keys if collection_of(one) in self.deleted}
        causes: dict[bytes, bytes] = {}
        level = list(children)
        while level:
            found, level = zip(level, await read(level), strict=True), []
            for entity_key, stored in found:
                if stored is None:
                    continue
                if is_cause(entity_key, values.version_of(stored)):
                    causes[entity_key] = entity_key
                    continue
                for _, parent in self.parents(entity_key, values.document_of(stored), OnDelete.CASCADE):
                    if parent not in children:
                        level.append(parent)
                    children.setdefault(parent, []).append(entity_key)
        pending = list(causes)
        while pending:
            parent = pending.pop()
            pending += (new := [child for child in children[parent] if child not in causes])
            causes |= dict.fromkeys(new, causes[parent])
        return causes
