"""A collection as the catalog caches it."""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import UrnPrefix
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.indexes.vector.admission import VectorAttribute
from themis_server.metadata.catalog.records import (
    CollectionRecord,
    Indexes,
    IndexRecord,
)
from themis_server.metadata.catalog.schemas import Schema

SEQUENCES: Final = "_sequences"
"""The collection with the sequences of a namespace."""
MIGRATIONS: Final = "_migrations"
"""The collection in which `themis migrate` records what it has applied."""


class Collection(NamedTuple):
    """A cached collection with its indexes and schema."""

    namespace: str
    name: str
    record: CollectionRecord
    revision: int
    id: int
    cache_control: str
    indexes: tuple[Index, ...] = ()
    schema: Schema | None = None
    """None if it never had one."""
    unique: tuple[IndexRecord, ...] = ()
    """The unique indexes whose claims writers must maintain."""
    global_indexes: tuple[IndexRecord, ...] = ()
    """Those whose copies they must maintain."""
    routes: tuple[IndexRoute, ...] = ()
    search_indexes: tuple[IndexRecord, ...] = ()
    """The declared vector and full-text indexes."""
    successor: int = 0
    """The number of the index that is being built to replace a legacy one, if there is one."""
    vectors: tuple[VectorAttribute, ...] = ()
    """The attributes of its declared vector indexes, which writers check."""
    ttl_indexes: tuple[IndexRecord, ...] = ()

    @property
    def declared_indexes(self) -> tuple[Index, ...]:
        """Its indexes without the successor, which serves no query and counts towards no quota."""
        return self.indexes[:-1] if self.successor else self.indexes

    @property
    def hidden_ids(self) -> list[int]:
        """The collection ids of its claims, copies and change log."""
        return [index.claims for index in self.unique] + [index.copies for index in self.global_indexes] + self.log_ids

    @property
    def log_ids(self) -> list[int]:
        """The collection id of its change log, if it has one."""
        return [] if self.record.change_log is None else [self.record.change_log.id]

    @property
    def awaits_log(self) -> bool:
        """Whether it has the option change_images, but no active change log yet."""
        log = self.record.change_log
        return self.record.options.change_images and (log is None or log.start is None)

    @property
    def constraining_indexes(self) -> list[Index]:
        """The indexes whose inputs must be final before a commit: they decide which claims and copies it writes."""
        computed = [one for one in self.global_indexes if one.inputs and not one.claims]
        return [one.index for one in (*self.unique, *computed)]

    def with_indexes(self, found: Indexes | None) -> Collection:
        """Return it with those of some indexes that have not failed."""
        records = [] if found is None else [index for index in found.record.maintained if index.failure is None]
        unique = tuple([index for index in records if index.claims])
        return self._replace(
            indexes=tuple([index.index for index in records if not index.is_search]),
            unique=unique,
            global_indexes=tuple([index for index in records if index.copies]),
            routes=tuple([route for index in records for route in index.routes]),
            search_indexes=tuple([index for index in records if index.is_search]),
            successor=records[-1].number if found and records and records[-1] is found.record.successor else 0,
            vectors=tuple([index.vector_attribute for index in records if index.dimensions]),
            ttl_indexes=tuple([index for index in records if index.type == "ttl"]),
        )

    def copies_of(self, index: IndexRecord) -> Collection:
        """Return the hidden collection of a global index's copies, with its local index."""
        local = msgspec.structs.replace(index.index, stored=())
        return self.with_indexes(None)._replace(id=index.copies, indexes=(local,))

    @property
    def prefix(self) -> UrnPrefix:
        """The common prefix of its entities' URNs."""
        return UrnPrefix(self.record.model, self.namespace, self.name)
