"""The steps of a restore. Any node can take them, and all can be repeated.

Each collection is loaded into a staging collection, its entities are counted, and its indexes are built. Only when all
are ready do they get their names (see `publication`). The progress is in the metadata store:

    /restores/{restore id}/{position in the plan}       the id of the staging collection, and how many chunks it has
    /restores/{restore id}/new                          exists if the cluster was new when the restore began
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import UrnPrefix
from themis_server.backup import drops, exposure, namespaces, publication, relationships
from themis_server.backup.access import AccessRestore
from themis_server.backup.chunk_loader import ChunkLoader, Progress, decode_progress
from themis_server.backup.definitions import CollectionDefinition
from themis_server.backup.edge_ends import EDGE_MODEL
from themis_server.backup.plan import Plan, check_definitions, check_release
from themis_server.backup.publication import conflict
from themis_server.backup.restore_state import changed_meanwhile
from themis_server.clock import Clock
from themis_server.errors import not_ready
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection, TransactionExtras, stored_ids
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.records import CollectionOptions, CollectionRecord
from themis_server.metadata.ddl import indexes
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Delete, MetadataStore, Put, Value
from themis_server.security.rights import SYSTEM

_ROOT: Final = "/restores/"
_NEW: Final = "new"
_NAME_MAX: Final = 63


class StagingInventory(NamedTuple):
    """What the cluster has of a restore."""

    known: list[Value | None]
    """The stored progress of each collection."""
    own: set[int]
    """The ids of those that need not be loaded anew."""
    was_begun: bool
    replaced: list[int]
    """The ids of the live collections that it would replace."""

    def progress(self, position: int) -> Progress | None:
        """Return the progress of a collection; None if it needs a staging collection."""
        known = self.known[position]
        return (
            progress if known is not None and (progress := decode_progress(known.data)).collection in self.own else None
        )


class Staging:
    """Takes the steps of restores. Event loop only."""

    def __init__(self, gateway: Gateway, changes: CatalogChanges, store: MetadataStore, clock: Clock) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._store = store
        self._clock = clock
        self._loader = ChunkLoader(gateway, store, self._staging_handle)

    def check(self, plan: Plan) -> None:
        """Raise `ThemisServerError` if the cluster cannot restore a plan now, or `BackupError` if that is invalid."""
        if self._gateway.unique.is_recovering:
            raise not_ready("the recovery from quorum loss has not yet discarded what earlier restores had loaded")
        check_release(plan.release, self._gateway.routing.topology.current.release)
        check_definitions(plan)

    async def inventory(self, plan: Plan, *, overwrite: bool, is_first: bool) -> StagingInventory:
        """Find what a restore has loaded, and change nothing; raises restore_conflict if it cannot be published."""
        prefix = f"{_ROOT}{plan.id}/"
        stored = (await self._store.list(prefix)).values
        await self._gateway.catalog_sync.confirm_all()
        known = [stored.get(f"{prefix}{position}") for position in range(len(plan.definitions.collections))]
        own = {decode_progress(value.data).collection for value in known if value is not None}
        own &= self._catalog.by_id.keys()
        was_begun = bool(own)
        if is_first and overwrite:  # what is published may have been written to since, so it is replaced again
            own = {number for number in own if self._collection(number).record.staged_for}
        namespaces.check_tenant(self._catalog, plan)
        publication.check_free(self._catalog, plan, own, overwrite=overwrite)
        replaced = [one.id for one in publication.replaced_by(self._catalog, plan, own)]
        return StagingInventory(known, own, was_begun, replaced)

    async def stage(self, plan: Plan, inventory: StagingInventory, fence: dict[str, int]) -> list[Progress]:
        """Create the missing namespaces and staging collections; the latter only while the comparisons hold."""
        prefix = f"{_ROOT}{plan.id}/"
        if not inventory.was_begun:
            mark = Put(prefix + _NEW, b"{}") if self._is_new_cluster(plan) else Delete(prefix + _NEW)
            if await self._store.transaction(fence, [mark]) is None:
                raise changed_meanwhile()
        await retry_conflicts(lambda: namespaces.create_missing(self._gateway, plan, self._clock.unix_ms()))
        return [
            inventory.progress(position) or await self._create(plan, prefix, position, known, fence)
            for position, known in enumerate(inventory.known)
        ]

    async def index(self, plan: Plan, progress: Sequence[Progress], notes: list[str]) -> float:
        """Check the loaded collections, and start their index builds; return the fraction that is built."""
        fractions: list[float] = []
        for one, definition, expectation in zip(progress, plan.definitions.collections, plan.expectations, strict=True):
            if self._collection(one.collection).record.staged_for:
                await self._check_count(one.collection, definition, expectation.entities)
                fractions += await self.build_indexes(one.collection, definition, notes)
        return sum(fractions) / len(fractions) if any([fraction < 1 for fraction in fractions]) else 1.0

    async def await_standby(self) -> None:
        """Wait until a standby site has the staging collections; raises not_ready."""
        await self._gateway.standby.barrier()

    async def publish(
        self, restore_id: str, plan: Plan, progress: Sequence[Progress], user: str, *, overwrite: bool
    ) -> list[str]:
        """Give the collections their names, and restore the rest of a plan; return notes for the operator."""
        staged = [self._collection(one.collection) for one in progress]
        notes = await exposure.narrow_roles(self._gateway, plan, staged, self._clock.unix_ms())
        notes += await publication.publish(
            self._gateway, self._changes, plan, staged, self._clock.unix_ms(), overwrite=overwrite, user=user
        )
        notes += await namespaces.quota_notes(self._gateway, plan.definitions.namespaces)
        notes += await self._drop_notes(plan)
        return notes + await self._restore_access(plan, f"{_ROOT}{restore_id}/")  # last: it may lock the caller out

    async def violations(self, plan: Plan) -> list[str] | None:
        """Return notes on the violations of foreign keys to or from published collections; None if not yet known."""
        return await relationships.violations(self._gateway, plan.definitions)

    async def progress(self, restore_id: str) -> list[Progress]:
        """Return the progress of the collections of a restore, in no order."""
        stored = (await self._store.list(f"{_ROOT}{restore_id}/")).values
        return [decode_progress(value.data) for key, value in stored.items() if not key.endswith(_NEW)]

    async def forget(self, restore_id: str, fence: dict[str, int]) -> None:
        """Remove the progress of a restore, unless the comparisons show that it has begun again."""
        keys = (await self._store.list(f"{_ROOT}{restore_id}/")).values
        for batch in batches(map(Delete, sorted(keys, key=lambda key: not key.endswith(_NEW)))):
            await self._store.transaction(fence, batch)

    async def discard(self, ids: Iterable[int]) -> None:
        """Drop those of some collections that are staging collections."""
        for number in ids:
            if (collection := self._catalog.by_id.get(number)) is not None and collection.record.staged_for:
                await self._catalog.commit(*self._catalog.drop_operations([collection]), NO_EXTRAS)
                await self._changes.remove_dropped(stored_ids([collection]))

    async def load(self, restore_id: str, position: int, number: int, data: bytes) -> None:
        """Take the chunk with a number, counted from 0, unless it was loaded before; see `chunk_loader`."""
        await self._loader.load(f"{_ROOT}{restore_id}/{position}", number, data)

    def next_chunks(self, restore_id: str, progress: Sequence[Progress]) -> list[int]:
        """Return the chunk of each collection that this node wants next."""
        return [self._loader.next_chunk(f"{_ROOT}{restore_id}/{at}", one) for at, one in enumerate(progress)]

    async def _staging_handle(self, number: int) -> CollectionHandle:
        if number not in self._catalog.by_id:
            await self._gateway.catalog_sync.confirm_all()
        handle = await self._handle(number)
        if not handle.collection.record.staged_for:
            raise conflict(f"{handle.collection.name!r} is restored already, and takes no more chunks")
        return handle

    def _is_new_cluster(self, plan: Plan) -> bool:
        """Whether the cluster has no collection and none of the backup's users, so that no client depends on it."""
        users = {} if plan.definitions.access is None else plan.definitions.access.users
        shared = {user.id for user in users.values()} & {user.id for user in self._catalog.access.users.values()}
        return not shared and all([one.record.staged_for for one in self._catalog.by_id.values()])

    async def _restore_access(self, plan: Plan, prefix: str) -> list[str]:
        definitions, catalog = plan.definitions, self._catalog
        if definitions.access is None:
            return []
        is_new = await self._store.get(prefix + _NEW) is not None
        await self._gateway.catalog_sync.confirm_all()
        owned = {
            name for name in definitions.namespaces if is_new or not namespaces.other_tenant(catalog, definitions, name)
        }
        access = AccessRestore(
            catalog, definitions.access, owned, keeps_global_grants=is_new or plan.with_access is True
        )
        notes = await access.restore_users()
        # The users of one namespace include no admin of the cluster.
        return notes + await access.restore_mode(may_change=is_new and not plan.is_of_namespace)

    async def _drop_notes(self, plan: Plan) -> list[str]:
        restored = {(one.record.id, one.record.created_ms) for one in plan.definitions.collections}
        return [
            f"{drop.label} was dropped, and no scheduled backup has its last writes yet; "
            "once the next one is taken, --dropped restores them"
            for drop, _ in await drops.retained(self._store)
            if any([(one.record.id, one.record.created_ms) in restored for one in drop.definitions.collections])
            and drops.still_dropped([drop], self._catalog.by_id)
        ]

    async def _create(
        self, plan: Plan, prefix: str, position: int, known: Value | None, fence: dict[str, int]
    ) -> Progress:
        definition, key = plan.definitions.collections[position], f"{prefix}{position}"
        batching = self._loader.batching(definition, plan.expectations[position])
        former = (plan.former_namespace or "") if definition.record.model == EDGE_MODEL else ""

        def record_progress(record: CollectionRecord) -> TransactionExtras:
            put = Put(key, msgspec.json.encode(Progress(record.id, 0, batching, former)))
            return TransactionExtras(fence | {key: 0 if known is None else known.revision}, (put,))

        name = f"restoring_{prefix[len(_ROOT) :][:8]}_{position}_{definition.name}"[:_NAME_MAX]
        options = CollectionOptions(f"An unfinished restore of {definition.name} from backup {plan.backup[:64]}.")
        urn_prefix = UrnPrefix(definition.record.model, definition.namespace, name)
        created = await self._catalog.create_collection(
            urn_prefix, options, self._clock.unix_ms(), record_progress, staged_for=definition.name
        )
        return Progress(created.id, 0, batching, former)

    async def _check_count(self, number: int, definition: CollectionDefinition, expected: int) -> None:
        handle = await self._handle(number)
        counts, _ = await self._gateway.scanner.count(handle)
        if (found := sum(counts.values())) != expected:
            raise conflict(
                f"{definition.label} had {expected} entities, but its restore has {found}; nothing was replaced; "
                f"drop {handle.collection.name} and restore again, or choose another backup with --backup ID"
            )

    async def _recreate_indexes(self, number: int, definition: CollectionDefinition) -> None:
        if definition.indexes.indexes and number not in self._catalog.indexes:
            await indexes.recreate(self._catalog, self._collection(number), definition.indexes)

    async def build_indexes(self, number: int, definition: CollectionDefinition, notes: list[str]) -> list[float]:
        """Start the builds unless they run; return the built fraction of each index."""
        await retry_conflicts(lambda: self._recreate_indexes(number, definition))
        handle = await self._handle(number)
        built = await self._gateway.scanner.index_progress(handle)
        current = {index.number: index for index in indexes.indexes_of(self._catalog, handle.collection)}
        fractions = []
        for original in definition.indexes.indexes:
            if (index := current.get(original.number)) is None:
                raise conflict(
                    f"{handle.collection.name} has lost the index {original.name}; drop it and restore again"
                )
            if index.is_search:  # each node builds it in the background
                continue
            if (failure := index.failure or index.violation) is not None:
                effect = "still rejects new duplicates" if index.failure is None else "enforces nothing"
                notes.append(f"{definition.label} is restored whole, but {failure.detail}; until then it {effect}")
            if index.failure is None:
                fractions.append(built.get(index.number, 0.0) / (1 if index.is_built else 2))
        return fractions

    def _collection(self, number: int) -> Collection:
        if (collection := self._catalog.by_id.get(number)) is None:
            raise conflict("a staging collection was dropped; run the restore again")
        return collection

    async def _handle(self, number: int) -> CollectionHandle:
        collection = self._collection(number)
        name = QualifiedName(collection.namespace, collection.name)
        return await self._gateway.resolve(name, Action.WRITE, principal=SYSTEM)  # only the cluster's admin restores
