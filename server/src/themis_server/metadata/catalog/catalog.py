"""The catalog of namespaces and collections: its stored layout, its in-memory copy and the DDL operations on it.

    /catalog/namespaces/{namespace}               NamespaceRecord
    /catalog/collections/{namespace}/{name}       CollectionRecord
    /catalog/staged/{id}/{namespace}              CollectionRecord of the copy that a conversion fills
    /catalog/indexes/{id}                         the indexes of the collection with that id (see metadata.indexes)
    /catalog/schemas/{id}                         the schema of the collection with that id (see metadata.schemas)
    /catalog/graphs/{namespace}/{name}            GraphRecord (see metadata.graphs)
    /catalog/queries/{namespace}/{name}           QueryRecord (see metadata.saved_queries)
    /catalog/schema_changes/{namespace}/{id}      SchemaChangeRecord (see metadata.schema_changes)
    /catalog/access/                              users, roles, tokens and the access mode (see metadata.access)
    /catalog/drops/                               DropRecord, with the collections that it retains (see `drops`)
    /catalog/dropping/{id}                        a dropped collection, or claims of an index, still being removed
    /catalog/next_id, slots/, skipped_serials     id counters (see metadata.collection_ids)
    /catalog/changed                              written with every change (see metadata.catalog_barrier)

Entity keys contain the collection id. A drop removes the name immediately and the data later; ids are never reused, so
a new collection with the same name never sees the old one's entities.
"""

from __future__ import annotations

import asyncio
import dataclasses
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import NamedTuple

import msgspec
from cachetools import FIFOCache

from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, model_mismatch, namespace_not_found
from themis_server.metadata.catalog import access, exclusions
from themis_server.metadata.catalog.barrier import CATCH_UP_S, CHANGED, CatalogBarrier
from themis_server.metadata.catalog.collection import MIGRATIONS, SEQUENCES
from themis_server.metadata.catalog.collection import Collection as Collection
from themis_server.metadata.catalog.collection_ids import COUNTERS, IdAllocator
from themis_server.metadata.catalog.conflicts import is_conflict
from themis_server.metadata.catalog.drops import DROPS, Drops
from themis_server.metadata.catalog.foreign_keys import ForeignKey, ForeignKeys, collect_keys
from themis_server.metadata.catalog.graphs import graph_registry
from themis_server.metadata.catalog.keys import (
    COLLECTIONS,
    INDEXES,
    NAMESPACES,
    STAGED,
    collection_key,
    indexes_key,
    namespace_key,
    schema_key,
)
from themis_server.metadata.catalog.quotas import check_collections
from themis_server.metadata.catalog.records import (
    CollectionOptions,
    CollectionRecord,
    Indexes,
    IndexesRecord,
    Namespace,
    NamespaceOptions,
    NamespaceRecord,
    Quota,
)
from themis_server.metadata.catalog.registry import marker_key
from themis_server.metadata.catalog.saved_queries import query_registry
from themis_server.metadata.catalog.schema_changes import SchemaChanges, refuse_staging_name
from themis_server.metadata.catalog.schemas import SCHEMAS, Schema, SchemaRecord, decode
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Compacted, Delete, MetadataStore, Put
from themis_server.observability.log import get_logger

ROOT = "/catalog/"
_DROPPING = "/catalog/dropping/"
_RETRY_S = 0.5

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class TransactionExtras(NamedTuple):
    """Extra comparisons and puts to include in a catalog transaction; used to store idempotency records."""

    compares: Mapping[str, int] = {}
    puts: tuple[Put, ...] = ()
    retained: frozenset[int] = frozenset()
    """The dropped collection ids that one of the puts retains. The transaction does not begin their removal."""

    def joined(self, other: TransactionExtras) -> TransactionExtras:
        """Return the comparisons and puts of both."""
        compares = {**self.compares, **other.compares}
        return TransactionExtras(compares, self.puts + other.puts, self.retained | other.retained)


NO_EXTRAS = TransactionExtras()

_namespace_decoder = msgspec.json.Decoder(NamespaceRecord)
_collection_decoder = msgspec.json.Decoder(CollectionRecord)
_indexes_decoder = msgspec.json.Decoder(IndexesRecord)


class Catalog:
    """The in-memory catalog, kept current by a watch, and its DDL operations. Event loop only."""

    def __init__(self, store: MetadataStore, *, auto_create_namespaces: bool, auto_create_collections: bool) -> None:
        self._store = store
        self.auto_create_namespaces = auto_create_namespaces
        self._auto_create_collections = auto_create_collections
        self.barrier = CatalogBarrier(store, self._revision_of)
        self.ids = IdAllocator(store)
        self.default_slot: Callable[[], int | None] = lambda: None
        """Chooses the slot of a namespace that its first collection creates; None for a hashed one."""
        self.changed_at = 0
        """The revision of its last change, which every node reaches. `revision` may be that of other metadata."""
        self.aged_revision = 0
        """Revisions up to this one are older than the retention of idempotency keys (see `gateway.ddl.key_ages`)."""
        self.generation = 0
        """Counts the changes of this copy, so that nothing derived from it needs a list of those that matter."""
        self.subscribers: list[set[int]] = []
        """Each gets the id of every collection that is created, changed or dropped."""
        self.namespaces: dict[str, Namespace] = {}
        self.collections: dict[str, dict[str, Collection]] = {}
        self.dropped_at = FIFOCache[tuple[str, str], int](10_000)
        """The revisions of recent drops, truncates and renames, by namespace and name."""
        self.by_prefix: dict[str, Collection] = {}
        """Collections by normalized URN prefix (the URN without its UUID); used by every request."""
        self.by_id: dict[int, Collection] = {}
        self.indexes: dict[int, Indexes] = {}
        """By collection id, for the collections that have indexes."""
        self.dropping_indexes: dict[int, int] = {}
        """The ids of dropped claims and copies that a shard may still serve, each with that of its collection."""
        self.schemas: dict[int, Schema] = {}
        self.graphs = graph_registry()
        self.queries = query_registry()
        self.schema_changes = SchemaChanges()
        self.drops = Drops()
        self.access = access.AccessRecords()
        self.converting: set[str] = set()
        """The namespaces that are read-only during a conversion."""
        self.quotas: dict[str, Quota] = {}
        self._foreign_keys = ForeignKeys()
        self._stale_keys: set[str] = set()
        """The namespaces whose foreign keys may have changed."""

    @property
    def foreign_keys(self) -> ForeignKeys:
        """The foreign keys of schemas and graphs; the same object until one of the keys changes."""
        if self._stale_keys:
            current = {name: self._keys_in(name) for name in self._stale_keys}
            self._foreign_keys, self._stale_keys = self._foreign_keys.updated(current), set()
            self._notify(*[key.child for keys in current.values() for key in keys])
        return self._foreign_keys

    def _keys_in(self, namespace: str) -> list[ForeignKey]:
        live = collect_keys(
            namespace, self.collections.get(namespace, {}), self.graphs.in_namespace(namespace).values()
        )
        return list(map(self._with_index, self.schema_changes.with_staged_keys(namespace, live)))

    def _with_index(self, key: ForeignKey) -> ForeignKey:
        """A definition goes on naming the index that an upgrade has replaced."""
        defined = self.indexes.get(key.child)
        for index in () if defined is None else defined.record.indexes:
            if key.index in (index.number, index.predecessor):
                return dataclasses.replace(key, index=index.number, has_legacy_index=index.is_legacy)
        return key

    @property
    def revision(self) -> int:
        """The store revision of the latest change seen by this node."""
        return self.barrier.revision

    def may_have_keys(self, revision: int, until_ms: int, now_ms: int) -> bool:
        """Whether the idempotency keys that a revision gave this expiry may still hold, even if a clock has jumped."""
        return now_ms < until_ms or revision > self.aged_revision

    async def load(self) -> None:
        """Load the whole catalog, from the local replica or cache if there is one."""
        listing = await self._store.list(ROOT, stale=True)
        if listing.revision < self.revision:
            raise ThemisServerError(
                ErrorCode.METADATA_UNAVAILABLE,
                "the only available copy of the catalog is older than the one this node has loaded",
            )
        self.generation += 1
        self._notify(*self.by_id)
        self.ids.clear()
        self.namespaces, self.collections, self.by_prefix, self.by_id, self.indexes = {}, {}, {}, {}, {}
        self.schemas, self._foreign_keys, self.drops = {}, ForeignKeys(), Drops()
        self.graphs, self.queries, self.schema_changes = graph_registry(), query_registry(), SchemaChanges()
        self.access.clear()
        self.converting.clear()
        self.dropping_indexes.clear()
        self.quotas.clear()  # others hold this object
        for key, value in listing.values.items():
            self._apply(key, value.data, value.revision)
        self.schema_changes.forget_proofs()
        self.changed_at = listing.changed_at
        self.barrier.advance(listing.revision)

    async def follow(self) -> None:
        """Apply catalog changes until canceled; keep the last state while the store is unreachable."""
        stale = False
        while True:
            try:
                if stale:
                    await self.load()
                    stale = False
                async for event in self._store.watch(ROOT, self.revision):
                    self._apply(event.key, event.data, event.revision)
                    self.changed_at = event.revision
                    self.barrier.advance(event.revision)
            except Compacted:
                stale = True
            except ThemisServerError as error:
                _log.warning("catalog.follow.failed", why=str(error))
                await asyncio.sleep(_RETRY_S)

    async def wait_for_revision(self, revision: int, timeout_s: float = CATCH_UP_S) -> None:
        """Wait until this node has seen `revision`; raises outcome_unknown on timeout."""
        await self.barrier.wait_for_revision(revision, timeout_s)

    async def confirm(self, namespace: str, name: str = "") -> None:
        """Read barrier: bring the cached namespace, and optionally one of its collections, up to date.

        Raises:
            ThemisServerError: the store is unreachable, or this node does not catch up in time.
        """
        keys = [NAMESPACES + namespace, *([f"{COLLECTIONS}{namespace}/{name}"] if name else [])]
        await self.barrier.confirm(keys)

    async def confirm_all(self) -> None:
        """Read barrier: bring the whole cached catalog up to date; raises as `confirm`."""
        await self.barrier.confirm_all(ROOT, self._cached_keys)

    async def confirm_access(self) -> None:
        """Read barrier: bring the cached users, tokens and access mode up to date; raises as `confirm`."""
        await self.barrier.confirm_marker(access.CHANGED)

    def _cached_keys(self) -> list[str]:
        known = [*map(namespace_key, self.namespaces), *map(collection_key, self.by_prefix.values())]
        return [*known, *self.graphs.keys(), *self.queries.keys()]

    def _revision_of(self, key: str) -> int | None:
        if key.startswith(NAMESPACES):
            namespace = self.namespaces.get(key.removeprefix(NAMESPACES))
            return namespace and namespace.revision
        for registry in (self.graphs, self.queries):
            if key.startswith(registry.root):
                return registry.revision_of(key)
        space, _, name = key.removeprefix(COLLECTIONS).partition("/")
        collection = self.collections.get(space, {}).get(name)
        return collection and collection.revision

    def _apply(self, key: str, data: bytes | None, revision: int) -> None:
        self.generation += 1
        if key.startswith(self.graphs.root):
            self._stale_keys.add(key.removeprefix(self.graphs.root).partition("/")[0])
        if key.startswith(NAMESPACES):
            name = key.removeprefix(NAMESPACES)
            self.quotas.pop(name, None)
            self.converting.discard(name)
            self.ids.slots.pop(name, None)
            self.access.invalidate()
            if data is None:
                self.namespaces.pop(name, None)
            else:
                self.namespaces[name] = Namespace(name, record := _namespace_decoder.decode(data), revision)
                if record.conversion is not None and record.conversion.is_active:
                    self.converting.add(name)
                if record.quota is not None:
                    self.quotas[name] = record.quota
                if record.slot is not None:
                    self.ids.slots[name] = record.slot
        elif key.startswith(COUNTERS):
            self.ids.apply(key, data, revision)
        elif key.startswith(COLLECTIONS):
            namespace, _, name = key.removeprefix(COLLECTIONS).partition("/")
            self._apply_collection(namespace, name, data, revision)
        elif key.startswith(STAGED):
            number, _, namespace = key.removeprefix(STAGED).partition("/")
            self._apply_staged(int(number), namespace, data, revision)
        elif key.startswith(INDEXES):
            self._apply_indexes(int(key.removeprefix(INDEXES)), data, revision)
        elif key.startswith(_DROPPING):
            self.dropping_indexes.pop(hidden := int(key.removeprefix(_DROPPING)), None)
            if data and (owner := msgspec.json.decode(data).get("index_of")):
                self.dropping_indexes[hidden] = owner
        elif key.startswith(SCHEMAS):
            self._apply_schema(int(key.removeprefix(SCHEMAS)), data, revision)
        elif key.startswith(self.schema_changes.records.root):
            self._stale_keys.add(self.schema_changes.apply(key, data, revision))
        elif key.startswith(DROPS):
            self.drops.apply(key, data, revision)
        elif key.startswith(access.ROOT):
            self.access.apply(key, data, revision)
        for registry in (self.graphs, self.queries):
            if key.startswith(registry.root):
                registry.apply(key, data, revision)

    def _apply_collection(self, namespace: str, name: str, data: bytes | None, revision: int) -> None:
        siblings = self.collections.setdefault(namespace, {})
        old = siblings.pop(name, None)
        if old is not None:
            self.by_prefix.pop(old.prefix.text, None)
            self.by_id.pop(old.id, None)
            self._notify(old.id)
            self._stale_keys.add(namespace)
        record = None if data is None else _collection_decoder.decode(data)
        if record is None or (old is not None and old.id != record.id and record.converted is None):
            self.dropped_at[namespace, name] = revision
        if record is not None:
            self._add_collection(namespace, name, record, revision)
        elif not siblings:
            del self.collections[namespace]

    def _apply_staged(self, collection_id: int, namespace: str, data: bytes | None, revision: int) -> None:
        if data is not None:
            record = _collection_decoder.decode(data)
            self._add_collection(namespace, record.staged_for, record, revision)
        elif (known := self.by_id.get(collection_id)) is not None and known.record.replaces:  # else it is published
            self._notify(self.by_id.pop(collection_id).id)

    def _add_collection(self, namespace: str, name: str, record: CollectionRecord, revision: int) -> None:
        age_s = record.options.cache_max_age_s
        cache_control = f"private, max-age={age_s}" if age_s else "private, no-cache"
        collection = Collection(namespace, name, record, revision, record.id, cache_control)
        collection = collection._replace(schema=self.schemas.get(record.id))
        self._cache_collection(collection.with_indexes(self.indexes.get(record.id)))

    def _apply_indexes(self, collection_id: int, data: bytes | None, revision: int) -> None:
        if data is None:
            self.indexes.pop(collection_id, None)
        else:
            self.indexes[collection_id] = Indexes(_indexes_decoder.decode(data), revision)
        collection = self.by_id.get(collection_id)
        if collection is not None:
            self._cache_collection(collection.with_indexes(self.indexes.get(collection.id)))

    def _apply_schema(self, collection_id: int, data: bytes | None, revision: int) -> None:
        old, collection = self.schemas.pop(collection_id, None), self.by_id.get(collection_id)
        if data is not None:
            schema = self.schemas[collection_id] = decode(data, revision)
            if old is not None and collection is not None:
                schema.succeed(old, lambda name: self.dropped_at.get((collection.namespace, name)) == revision)
        if collection is not None:
            self._cache_collection(collection._replace(schema=self.schemas.get(collection_id)))

    def _cache_collection(self, collection: Collection) -> None:
        if collection.schema is not None:
            collection.schema.is_edge_schema = collection.record.model == "graph"
        if not collection.record.replaces:
            self.collections[collection.namespace][collection.name] = collection
            self.by_prefix[collection.prefix.text] = collection
        self.by_id[collection.id] = collection
        self._notify(collection.id)
        self._stale_keys.add(collection.namespace)

    def _notify(self, *collection_ids: int) -> None:
        for changed in self.subscribers:
            changed.update(collection_ids)

    # Lookups

    def namespace(self, name: str) -> Namespace:
        """Return a namespace, or raise namespace_not_found."""
        found = self.namespaces.get(name)
        if found is None:
            raise namespace_not_found(name)
        return found

    def collection(self, namespace: str, name: str) -> Collection:
        """Return a collection by its name, or raise namespace_not_found or collection_not_found."""
        found = self.collections.get(namespace, {}).get(name)
        if found is None:
            self.namespace(namespace)
            raise collection_not_found(namespace, name)
        return found

    def live_or_retained(self, collection_id: int) -> Collection | None:
        """Return a collection by its id, also while a drop retains it."""
        retained = self.drops.retained.get(collection_id)
        return self.by_id.get(collection_id) if retained is None else retained.collection()

    def resolve(self, prefix: UrnPrefix) -> Collection:
        """Return the collection that a URN names, or raise one of the not-found errors or collection_model_mismatch."""
        collection = self.collection(prefix.namespace, prefix.collection)
        if collection.record.model != prefix.model:
            raise model_mismatch(prefix.namespace, prefix.collection, collection.record.model, prefix.model)
        return collection

    # DDL

    async def ensure(self, prefix: UrnPrefix, now_ms: int) -> Collection:
        """Return the collection that a write's URN names; create it, and its namespace, where that is allowed."""
        while True:
            try:
                return self.resolve(prefix)
            except ThemisServerError as error:
                if not self._may_create(prefix, error.code):
                    raise
            try:
                await self._create(prefix, CollectionOptions(), now_ms, lambda record: NO_EXTRAS)
            except ThemisServerError as error:
                if error.code not in (ErrorCode.COLLECTION_EXISTS, ErrorCode.METADATA_CONFLICT):
                    raise

    def _may_create(self, prefix: UrnPrefix, code: ErrorCode) -> bool:
        if code == ErrorCode.NAMESPACE_NOT_FOUND:
            return self.auto_create_namespaces and self._auto_create_collections
        return code == ErrorCode.COLLECTION_NOT_FOUND and self.creates_on_write(prefix.namespace, prefix.collection)

    def creates_on_write(self, namespace: str, name: str) -> bool:
        """Whether a namespace exists, and a first write creates a collection there."""
        if (found := self.namespaces.get(namespace)) is None or self.must_be_declared(namespace, name):
            return False
        return self._auto_create_collections and found.record.options.auto_create_collections

    def must_be_declared(self, namespace: str, name: str) -> bool:
        """Whether a namespace is managed, and a name is not that of a system collection."""
        found = self.namespaces.get(namespace)
        return found is not None and found.record.options.managed is True and name not in (SEQUENCES, MIGRATIONS)

    async def create_namespace(
        self, name: str, options: NamespaceOptions, now_ms: int, extras: TransactionExtras = NO_EXTRAS
    ) -> Namespace:
        """Create a namespace with the default placement, or raise namespace_exists."""
        return await self.add_namespace(name, NamespaceRecord(options, now_ms, slot=self.default_slot()), extras)

    async def add_namespace(self, name: str, record: NamespaceRecord, extras: TransactionExtras) -> Namespace:
        """Create a namespace from a record whose slot, if any, was just chosen; or raise namespace_exists."""
        compares, puts = {NAMESPACES + name: 0}, [self._put_new(name, record)]
        if record.slot is not None:
            reserved = self.ids.reserve(record.slot)
            compares, puts = compares | reserved.compares, [*puts, *reserved.puts]
        await self.commit(compares, puts, extras, lambda: self._check_namespace_absent(name))
        return self.namespace(name)

    def _put_new(self, name: str, record: NamespaceRecord) -> Put:
        record = msgspec.structs.replace(record, colocates_keys=record.slot is not None)
        return Put(NAMESPACES + name, msgspec.json.encode(record))

    def _check_namespace_absent(self, name: str) -> None:
        if name in self.namespaces:
            raise ThemisServerError(ErrorCode.NAMESPACE_EXISTS, f"the namespace {name!r} already exists")

    async def alter_namespace(
        self, name: str, options: NamespaceOptions, extras: TransactionExtras = NO_EXTRAS
    ) -> Namespace:
        """Replace a namespace's options."""
        old = self.namespace(name)
        record = msgspec.structs.replace(old.record, options=options)
        await self.commit(
            {NAMESPACES + name: old.revision}, [Put(NAMESPACES + name, msgspec.json.encode(record))], extras
        )
        return self.namespace(name)

    async def create_collection(
        self,
        prefix: UrnPrefix,
        options: CollectionOptions,
        now_ms: int,
        extras: Callable[[CollectionRecord], TransactionExtras] = lambda record: NO_EXTRAS,
        staged_for: str = "",
    ) -> Collection:
        """Create a collection, and its namespace if allowed. `extras` is called with the record to be stored."""
        if prefix.namespace not in self.namespaces and not self.auto_create_namespaces:
            self.namespace(prefix.namespace)
        try:
            return await self._create(prefix, options, now_ms, extras, staged_for)
        except ThemisServerError as error:
            if not is_conflict(error):
                raise
        # Only once, without the id counter: a further conflict may lie in `extras`, which the caller must renew.
        return await self._create(prefix, options, now_ms, extras, staged_for)

    async def _create(
        self,
        prefix: UrnPrefix,
        options: CollectionOptions,
        now_ms: int,
        extras: Callable[[CollectionRecord], TransactionExtras],
        staged_for: str = "",
    ) -> Collection:
        self._check_collection_absent(prefix)
        namespace = self.namespaces.get(prefix.namespace)
        slot = self.default_slot() if namespace is None else namespace.record.slot
        members: dict[str, int] = {}
        if namespace is not None and namespace.record.quota is not None and not staged_for:
            # The comparisons fail if a collection or the quota comes between.
            members, siblings = await self.unchanged_members(namespace), f"{COLLECTIONS}{namespace.name}/"
            await check_collections(self._store, NAMESPACES + namespace.name, siblings, prefix.collection)
        taken = self.ids.reserve(slot) if namespace is None and slot is not None else await self.ids.take(slot)
        key, parent_key = f"{COLLECTIONS}{prefix.namespace}/{prefix.collection}", NAMESPACES + prefix.namespace
        record = CollectionRecord(taken.first, prefix.model, options, now_ms, staged_for=staged_for)
        compares = {**taken.compares, **members, key: 0, parent_key: 0 if namespace is None else namespace.revision}
        ops = [*taken.puts, Put(key, msgspec.json.encode(record)), Put(marker_key(prefix.namespace), b"{}")]
        if namespace is None:
            ops.append(self._put_new(prefix.namespace, NamespaceRecord(NamespaceOptions(), now_ms, slot=slot)))
        await self.commit(compares, ops, extras(record), lambda: self._check_collection_absent(prefix))
        return self.collection(prefix.namespace, prefix.collection)

    async def unchanged_members(self, namespace: Namespace) -> dict[str, int]:
        """Return comparisons that fail once a namespace gets another collection, graph or saved query."""
        marker = await self._store.get(key := marker_key(namespace.name))
        return {key: 0 if marker is None else marker.revision}

    def _check_collection_absent(self, prefix: UrnPrefix) -> None:
        existing = self.collections.get(prefix.namespace, {}).get(prefix.collection)
        if existing is None:
            refuse_staging_name(prefix.collection)
            return
        if existing.record.model != prefix.model:
            raise model_mismatch(prefix.namespace, prefix.collection, existing.record.model, prefix.model)
        raise ThemisServerError(ErrorCode.COLLECTION_EXISTS, f"the collection {prefix.collection!r} already exists")

    async def alter_collection(
        self, namespace: str, name: str, options: CollectionOptions, now_ms: int, extras: TransactionExtras = NO_EXTRAS
    ) -> Collection:
        """Replace a collection's options. Without change_images, its change log is dropped."""
        old = self.collection(namespace, name)
        key = f"{COLLECTIONS}{namespace}/{name}"
        record = old.record.with_options(options, now_ms)
        if not options.change_images:
            extras = extras.joined(TransactionExtras(puts=tuple(map(begin_removal, old.log_ids))))
        await self.commit({key: old.revision}, [Put(key, msgspec.json.encode(record))], extras)
        return self.collection(namespace, name)

    async def set_schema(self, collection: Collection, record: SchemaRecord, extras: TransactionExtras) -> None:
        """Replace the schema of a collection."""
        key, known = schema_key(collection), collection.schema
        compares = {key: 0 if known is None else known.revision, collection_key(collection): collection.revision}
        await self.commit(compares, [Put(key, msgspec.json.encode(record))], extras)

    async def begin_drop_collection(
        self, namespace: str, name: str, extras: TransactionExtras = NO_EXTRAS
    ) -> list[int]:
        """Remove a collection's name; return the ids whose data is to be removed, then given to `end_drop`."""
        collection = self.collection(namespace, name)
        await self.commit(*self.drop_operations([collection]), extras)
        return stored_ids([collection])

    async def begin_drop_namespace(self, name: str, *, force: bool, extras: TransactionExtras = NO_EXTRAS) -> list[int]:
        """Remove a namespace, all access to it, and with `force` its collections; return the ids of their data."""
        namespace = self.namespace(name)
        collections = list(self.collections.get(name, {}).values())
        if collections and not force:
            raise ThemisServerError(
                ErrorCode.NAMESPACE_NOT_EMPTY,
                f"namespace {name!r} has {len(collections)} collections; drop them or use force=true",
            )
        compares, ops = self.drop_operations(collections)
        compares[NAMESPACES + name] = namespace.revision
        compares |= await self.unchanged_members(namespace)
        await self.confirm_all()  # every member up to then
        compares |= {key: one.revision for key, one in self.schema_changes.active.items() if one.namespace == name}
        if list(self.collections.get(name, {}).values()) != collections:
            raise ThemisServerError(
                ErrorCode.METADATA_CONFLICT, "the namespace was modified concurrently; nothing was dropped"
            )
        while len((scopes := self.access.scope_revocations(name))[0]) == access.TOKEN_WRITES_MAX:
            await self.commit(compares | scopes[0], scopes[1], NO_EXTRAS)  # too many for one transaction
        ops += [*self.graphs.deletes(name), *self.queries.deletes(name), Delete(marker_key(name)), *scopes[1]]
        ops += self.schema_changes.records.deletes(name)
        compares |= {access.MODE: self.access.revision, **scopes[0]}
        await self.commit(compares, [*ops, *self.access.revocations(name), Delete(NAMESPACES + name)], extras)
        return stored_ids(collections)

    def drop_operations(self, collections: Sequence[Collection]) -> tuple[dict[str, int], list[Put | Delete]]:
        """Return the comparisons and operations that drop collections."""
        compares: dict[str, int] = {}
        ops: list[Put | Delete] = []
        for collection in collections:
            key = collection_key(collection)
            compares[key] = collection.revision
            ops += [Delete(key), *map(begin_removal, stored_ids([collection]))]
            indexes = self.indexes.get(collection.id)
            compares[indexes_key(collection)] = 0 if indexes is None else indexes.revision
            if indexes is not None:
                ops.append(Delete(indexes_key(collection)))
            if collection.id in self.schemas:
                ops.append(Delete(schema_key(collection)))
        return compares, ops

    async def end_drop(self, ids: Sequence[int]) -> None:
        """Record that every shard has removed the data of these dropped collections."""
        for batch in batches([Delete(f"{_DROPPING}{collection_id}") for collection_id in ids]):
            await self._store.transaction({}, batch)

    async def unfinished_drops(self) -> list[int]:
        """Return the ids of dropped collections whose data may remain because a node stopped during the drop."""
        listing = await self._store.list(_DROPPING)
        return [int(key.removeprefix(_DROPPING)) for key in listing.values]

    async def commit(
        self,
        compares: dict[str, int],
        ops: Sequence[Put | Delete],
        extras: TransactionExtras,
        precheck: Callable[[], None] = lambda: None,
        *,
        converts: bool = False,
        is_upkeep: bool = False,
    ) -> None:
        """Commit a compare-and-swap transaction and wait until this node has seen it.

        Args:
            compares: The expected revision of each key; 0 if it must not exist.
            ops: The puts and deletes.
            extras: Additional comparisons and puts.
            precheck: Raises if the cached catalog forbids the change; called first, and again after a conflict.
            converts: Whether this is a step of a conversion. Nothing else may change the collections of its namespace.
            is_upkeep: Whether it leaves all definitions as they are, so that a schema change need not exclude it.
        """
        precheck()
        if not converts:
            exclusions.require_alterable(self.converting, [*compares, *extras.compares])
        if not is_upkeep:
            self.schema_changes.require_unheld({*compares, *extras.compares})
        retained = set(map(begin_removal, extras.retained))
        ops = [*[op for op in ops if op not in retained], *extras.puts, Put(CHANGED, b"{}")]
        revision = await self._store.transaction({**compares, **extras.compares}, ops)
        if revision is None:
            self.ids.note_conflict([*compares, *extras.compares])
            # A concurrent change won. Once it is visible here, the precheck may give a more specific error.
            await self.barrier.catch_up(compares)
            precheck()
            raise ThemisServerError(
                ErrorCode.METADATA_CONFLICT,
                "the catalog was modified concurrently; nothing was changed",
                retry_after_s=0,
            )
        await self.wait_for_revision(revision)


def begin_removal(collection_id: int, index_of: int = 0) -> Put:
    """Return the put that records a collection id as dropped until `Catalog.end_drop`; see `dropping_indexes`."""
    return Put(f"{_DROPPING}{collection_id}", msgspec.json.encode({"index_of": index_of} if index_of else {}))


def stored_ids(collections: Iterable[Collection]) -> list[int]:
    """Return the ids under which shards store some collections, hidden ones included."""
    return [number for one in collections for number in (one.id, *one.hidden_ids)]
