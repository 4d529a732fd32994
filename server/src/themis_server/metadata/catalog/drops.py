"""The records of drops, which keep what a write has taken out of the catalog (docs/internals/retained-drops.md).

    /catalog/drops/{write id}-{first collection id}    DropRecord

A retained collection has no key under `/catalog/dropping/`, so nothing removes its data. Both a purge and an undo
compare the record that has its definition, so only one of them gets it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, Literal, NamedTuple, TypeAlias

import msgspec
from msgspec.structs import replace

from themis_server.metadata.catalog.access import UserRecord
from themis_server.metadata.catalog.collection import Collection
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.records import (
    CollectionRecord,
    Indexes,
    IndexesRecord,
    NamespaceId,
    NamespaceRecord,
)
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, Schema, SchemaRecord
from themis_server.metadata.stores.protocol import Put
from themis_server.security.roles import CustomRole

DROPS: Final = "/catalog/drops/"

DropKind: TypeAlias = Literal["drop", "truncate", "drop_namespace", "schema_change", "restore", "undo"]


class Definition(msgspec.Struct, frozen=True, omit_defaults=True):
    """All that the catalog has of a collection."""

    record: CollectionRecord
    indexes: IndexesRecord | None = None
    schema: SchemaRecord | None = None

    def declared(self) -> object:
        """Return what users have declared, which a truncate keeps."""
        indexes = () if self.indexes is None else self.indexes.indexes
        return self.record.options, self.schema, [(one.name, one.created_ms) for one in indexes]

    def as_collection(self, namespace: str, name: str) -> Collection:
        """Return it as the catalog would cache it, without revisions."""
        schema = None if self.schema is None else Schema(self.schema, 0)
        if schema is not None:
            schema.is_edge_schema = self.record.model == "graph"
        collection = Collection(namespace, name, self.record, 0, self.record.id, "", schema=schema)
        return collection.with_indexes(None if self.indexes is None else Indexes(self.indexes, 0))


class Member(msgspec.Struct, frozen=True, omit_defaults=True):
    """A collection that has lost or got its name."""

    name: str
    id: int
    documents: int = 0
    definition: Definition | None = None
    """Set while this record retains the collection."""
    erased: int = 0
    """How many of its documents were erased meanwhile."""


class NamespaceDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """What a namespace has besides its collections and graphs."""

    record: NamespaceRecord
    queries: dict[str, QueryRecord] = {}
    roles: dict[str, CustomRole] = {}
    users: dict[str, UserRecord] = {}
    """Those with grants in it, without their other grants, their passwords and their attributes."""


class DropRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A write that has dropped, replaced or brought back collections of one namespace."""

    write_id: bytes
    kind: DropKind
    namespace: str
    namespace_created_ms: int
    time_ms: int
    version: int
    """Its place among the writes of the history."""
    user: str = ""
    dropped: tuple[Member, ...] = ()
    attached: tuple[Member, ...] = ()
    """The collections that have taken the place of dropped ones, or have come back."""
    since: dict[int, int] = {}
    """By group, the version beyond which a write to an attached collection is a later one."""
    parents: dict[str, int] = {}
    """The ids of the collections that the foreign keys of the dropped ones name."""
    referrers: tuple[tuple[int, ForeignKeyRecord], ...] = ()
    """The foreign keys to dropped collections, each with the id of the child that has stayed."""
    graphs: dict[str, GraphRecord] = {}
    """As they were, those that it has dropped or changed."""
    namespace_definition: NamespaceDefinition | None = None
    loss: str = ""
    """Why it retains nothing, although nothing has come back."""

    @property
    def key(self) -> str:
        """Its key. A large restore has several records."""
        return f"{DROPS}{self.write_id.hex()}-{next((one.id for one in (*self.dropped, *self.attached)), 0)}"

    @property
    def tenant(self) -> NamespaceId:
        """The namespace to which it belongs."""
        return NamespaceId(self.namespace, self.namespace_created_ms)

    @property
    def is_retaining(self) -> bool:
        """Whether a purge would remove something."""
        return self.namespace_definition is not None or any([one.definition for one in self.dropped])

    def stored_ids(self) -> list[int]:
        """Return the ids under which the shards store what it retains."""
        return [number for one in self.dropped if one.definition for number in _stored_ids(one.definition)]

    def purged(self, loss: str) -> DropRecord:
        """Return what a listing still needs of it."""
        dropped = tuple([replace(one, definition=None) for one in self.dropped])
        return replace(self, dropped=dropped, parents={}, referrers=(), graphs={}, namespace_definition=None, loss=loss)

    def put(self) -> Put:
        """Return the operation that stores it."""
        return Put(self.key, msgspec.json.encode(self))


def _stored_ids(definition: Definition) -> Iterator[int]:
    yield definition.record.id
    for index in () if definition.indexes is None else definition.indexes.maintained:
        yield from index.hidden_ids if index.failure is None else ()
    if definition.record.change_log is not None:
        yield definition.record.change_log.id


class Drop(msgspec.Struct, frozen=True):
    """A cached record."""

    record: DropRecord
    revision: int
    size_bytes: int


class Retained(NamedTuple):
    """A collection that has no name, with the drop that retains it."""

    drop: Drop
    member: Member
    definition: Definition

    def collection(self) -> Collection:
        """Return it under the name that it had."""
        return self.definition.as_collection(self.drop.record.namespace, self.member.name)


_decode: Final = msgspec.json.Decoder(DropRecord).decode


class Drops:
    """The cached records; the catalog's watch keeps them current. Event loop only."""

    def __init__(self) -> None:
        self.by_key: dict[str, Drop] = {}
        self.retained: dict[int, Retained] = {}
        """By collection id."""
        self.by_stored_id: dict[int, Drop] = {}
        """By the ids of the retained collections, and of their claims, copies and change logs."""
        self._by_namespace: dict[str, dict[str, Drop]] = {}

    def apply(self, key: str, data: bytes | None, revision: int) -> None:
        """Apply a change of a key; `data` is None for a deletion."""
        if (old := self.by_key.pop(key, None)) is not None:
            del (siblings := self._by_namespace[old.record.namespace])[key]
            if not siblings:
                del self._by_namespace[old.record.namespace]
            for number in old.record.stored_ids():
                self.by_stored_id.pop(number, None)
                self.retained.pop(number, None)
        if data is not None:
            drop = self.by_key[key] = Drop(_decode(data), revision, len(data))
            self._by_namespace.setdefault(drop.record.namespace, {})[key] = drop
            self.by_stored_id |= dict.fromkeys(drop.record.stored_ids(), drop)
            self.retained |= {
                one.id: Retained(drop, one, one.definition) for one in drop.record.dropped if one.definition
            }

    def named(self, namespace: str) -> list[Drop]:
        """Return those of all tenants that have had a name, oldest first."""
        return sorted(self._by_namespace.get(namespace, {}).values(), key=lambda one: one.record.version)

    def of(self, tenant: NamespaceId) -> list[Drop]:
        """Return those of a namespace, oldest first."""
        return [one for one in self.named(tenant.name) if one.record.tenant == tenant]

    def predecessors(self, tenant: NamespaceId, collection_id: int) -> set[int]:
        """Return the ids of the collections whose place one has taken, directly or through others."""
        found = {collection_id}
        for drop in reversed(self.of(tenant)):
            names = {one.name for one in drop.record.attached if one.id in found}
            found |= {one.id for one in drop.record.dropped if one.name in names}
        return found - {collection_id}
