"""The part of an undo or a revert that brings dropped collections back, in one catalog transaction."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.backup.edge_ends import EDGE_MODEL, with_own_ends
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.graphs import GraphChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.transactions.foreign_keys.validation import ProvenValues
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.writes.path import WriteOptions
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection, TransactionExtras
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.catalog.quotas import counted_names, quota_error
from themis_server.metadata.ddl import collection_changes
from themis_server.metadata.ddl.reattachment import Obstacle, Plan
from themis_server.metadata.ddl.retention import Retention, definition_of
from themis_server.metadata.stores.protocol import FREES_SPACE, Put
from themis_server.query.buffers.compact import KeyTable
from themis_server.security.rights import SYSTEM
from themis_server.statemachine import version as versions
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values
from themis_server.timeseries.rows import SERIES_MODEL
from themis_server.undo.obstacles import clock_skew_ms
from themis_server.undo.report import CONFLICTS_LISTED_MAX, Moved, Outcome, Task
from themis_server.undo.selections import selection_of
from themis_server.undo.undrop_task import with_remedy

_PAGE_DOCUMENTS: Final = 1000
_KEY_BYTES: Final = 20
_CLOCK_SKEW_MS: Final = 60_000
"""Beyond it, only the validation after the undo finds an orphan."""

Checkpoint = Callable[[int], Awaitable[None]]


class Undrop:
    """Methods raise `ThemisServerError`. Event loop only."""

    def __init__(self, gateway: Gateway, task: Task, user: str = "") -> None:
        assert task.reattachment is not None
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._drops = gateway.drops
        self._task = task
        self._wanted = task.reattachment
        self._tag = WriteTag(task.write_id, user)

    @property
    def is_committed(self) -> bool:
        """Whether this node's catalog has the transaction."""
        drops = self._catalog.drops.named(self._task.outcome.namespace)
        return any([one.record.write_id == self._task.write_id for one in drops])

    async def review(self, checkpoint: Checkpoint) -> Task:
        """Return the task with what it would do if it skipped its conflicts."""
        await self._gateway.catalog_sync.confirm_all()
        plan = self._plan(await self._changed())
        documents = (await self._prepare(plan)).documents
        conflicts = [with_remedy(self._catalog, self._task, one) for one in plan.obstacles]
        count = len(conflicts)
        async for orphan in self._orphans(plan, checkpoint):
            conflicts += [orphan] * (len(conflicts) < CONFLICTS_LISTED_MAX)
            count += 1
        outcome = Outcome(
            plan.namespace,
            plan.creates_namespace,
            [Moved(one.name, one.id, documents.get(one.id, 0)) for one in plan.attached],
            [Moved(one.name, one.id, documents.get(one.id, 0)) for one in plan.detached],
            count,
            conflicts[:CONFLICTS_LISTED_MAX],
            plan.notes,
            self._task.outcome.undone_by,
        )
        left = set(self._wanted.restored) - {one.id for one in plan.attached} - self._catalog.by_id.keys()
        return replace(self._task, outcome=outcome, collections=[n for n in self._task.collections if n not in left])

    async def commit(self) -> None:
        """Do what the review has found; raises metadata_conflict if it is outdated."""
        plan, outcome = self._plan(await self._changed()), self._task.outcome
        retention = await self._prepare(plan)
        members = {} if plan.creates_namespace else await self._members(plan)
        held = await self._hold(plan.detached) if self._task.period is None else []
        plan = self._plan(await self._changed())
        planned = [[one.id for one in some] for some in (plan.attached, plan.detached)]
        is_held = all([self._catalog.by_id.get(one.id) is one for one in held])
        if not is_held or planned != [[one.id for one in some] for some in (outcome.restored, outcome.dropped)]:
            if held and is_held:  # the shards have the fence
                await collection_changes.clear_fences(self._catalog, held)
            raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "a collection was changed concurrently")
        extras = retention.extras(self._catalog, plan.detached, plan.attached).joined(TransactionExtras(members))
        await self._catalog.commit(plan.compares, plan.operations, extras)

    async def settle(self) -> None:
        """Make `is_committed` final: a transaction that is still under way fails, since what it compares changes."""
        catalog, outcome = self._catalog, self._task.outcome
        await self._gateway.catalog_sync.confirm_all()
        if outcome.is_empty or self.is_committed:
            return
        if (namespace := catalog.namespaces.get(outcome.namespace)) is not None:
            put, revision = (
                Put(namespace_key(namespace.name), msgspec.json.encode(namespace.record)),
                namespace.revision,
            )
        elif (drop := catalog.drops.by_key.get(self._wanted.namespace_drop)) is not None:
            put, revision = drop.record.put(), drop.revision
        else:
            return
        await catalog.commit({put.key: revision}, [put, FREES_SPACE], NO_EXTRAS, is_upkeep=True)

    async def enforce(self) -> None:
        """Return once all nodes use the collections that have come back, and obey their constraints. Idempotent."""
        gateway, catalog, namespace = self._gateway, self._catalog, self._task.outcome.namespace
        await self._drops.finish(namespace, self._task.write_id)
        for number in [one.id for one in self._task.outcome.restored]:
            while (found := catalog.by_id.get(number)) is not None and found.record.pending_fence is not None:
                await gateway.pending_fences.complete(found)
            await gateway.change_logs.activate(number)
        ids = {one.id for one in self._task.outcome.restored}
        keys = catalog.foreign_keys.by_namespace.get(namespace, ())
        linked = [key for key in keys if not key.is_staged and not ids.isdisjoint([key.child, *key.parents.values()])]
        for number, revision in sorted({(key.child, key.revision) for key in linked if not key.graph}):
            if (child := catalog.by_id.get(number)) is not None:
                await gateway.references.activate([child], revision)
        for graph in sorted({key.graph for key in linked if key.graph}):
            await GraphChanges(catalog, gateway.references).activate(namespace, graph)
        await gateway.pending_fences.notify_nodes()

    async def redirect_edges(self, checkpoint: Checkpoint) -> None:
        """Lead the edges of a namespace that has come back under another name to its own vertices. Idempotent."""
        found = [self._catalog.by_id.get(one.id) for one in self._task.outcome.restored]
        for edges in [one for one in found if one and one.namespace != self._wanted.tenant.name]:
            after, done = None, 0
            while edges.record.model == EDGE_MODEL:
                handle = await self._gateway.resolve(edges.prefix.text, Action.WRITE, principal=SYSTEM)
                page = await self._gateway.scanner.page(handle, after, _PAGE_DOCUMENTS)
                await self._redirect(handle, page.entities)
                await checkpoint(done := done + len(page.entities))
                if (after := page.next_after) is None:
                    break

    async def _redirect(self, handle: CollectionHandle, pairs: Sequence[tuple[bytes, bytes]]) -> None:
        items = []
        for uuid, stored in pairs:
            if (new := with_own_ends(old := values.document_of(stored), self._wanted.tenant.name)) is not old:
                items.append(
                    Item.of(handle, WriteOp.PUT, uuid, new, (values.version_of(stored),), values.name_of(stored))
                )
        provenance = Provenance(self._gateway.routing.me)
        for result in await self._gateway.transaction_service.write_items(items, WriteOptions(), provenance):
            if isinstance(result, ThemisServerError):
                raise result

    def _plan(self, changed: set[int]) -> Plan:
        now_ms = self._gateway.writes.commands.now_ms()
        return Plan(self._catalog, self._wanted, changed, now_ms, clock_skew_ms(self._gateway))

    async def _prepare(self, plan: Plan) -> Retention:
        """Check the quota, and that what has to make way can be retained in turn."""
        tenant = self._wanted.tenant._replace(name=plan.namespace)
        retention = await self._drops.prepare(self._tag, "undo", tenant, plan.detached, plan.attached)
        if retention.refusal and (lost := [one.name for one in plan.detached if retention.documents.get(one.id, 1)]):
            detail = f"it would drop {', '.join(lost)} for good, since {retention.refusal}; rename or drop that first"
            raise ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, detail)
        if not plan.creates_namespace:
            await self._require_quota(plan)
        return retention._replace(refusal="")

    async def _members(self, plan: Plan) -> dict[str, int]:
        """Return the comparisons that keep the check of the quota valid."""
        namespace = self._catalog.namespace(plan.namespace)
        return {} if namespace.record.quota is None else await self._catalog.unchanged_members(namespace)

    async def _require_quota(self, plan: Plan) -> None:
        quotas, quota = self._gateway.storage_quotas, self._catalog.quotas.get(plan.namespace)
        if quota is None:
            return
        live = self._catalog.collections.get(plan.namespace, {})
        used = len(counted_names([(name, one.record) for name, one in live.items()]))
        added = len(plan.attached) - len(plan.detached)
        if quota.collections is not None and added > 0 and used + added > quota.collections:
            raise quota_error(plan.namespace, "collections", used, quota.collections)
        if quota.stored_bytes is not None:
            assert quotas.meter is not None
            size_of = quotas.meter.collection_size
            sizes = [sum([(await size_of(one))[0] for one in some]) for some in (plan.attached, plan.detached)]
            await quotas.require_room(plan.namespace, max(sizes[0] - sizes[1], 0))

    async def _hold(self, collections: list[Collection]) -> list[Collection]:
        """Stop the writers of collections for as long as their records stay those that it returns."""
        if not collections:
            return []
        await asyncio.gather(*map(self._gateway.pending_fences.complete, collections))
        held = await collection_changes.hold(self._catalog, [one.id for one in collections])
        await self._gateway.transaction_service.fence_all([one.id for one in held], held[0].revision)
        return held

    async def _changed(self) -> set[int]:
        """Return the collections to drop that have later changes, which an undo keeps and a revert does not."""
        live = [self._catalog.by_id[one] for one in self._wanted.removed if one in self._catalog.by_id]
        return {one.id for one in live if self._task.period is None and await self._has_changed(one)}

    async def _has_changed(self, collection: Collection) -> bool:
        records = [one.record for one in self._catalog.drops.of(self._wanted.tenant)]
        record = next((one for one in reversed(records) if collection.id in [m.id for m in one.attached]), None)
        if record is None:
            return True
        emptied = record.dropped[0].definition if record.kind == "truncate" else None
        if emptied is not None and emptied.declared() != definition_of(self._catalog, collection).declared():
            return True
        counts, _ = await self._gateway.scanner.count(_handle_of(collection))
        if not any(counts.values()):
            return False
        if collection.record.model == SERIES_MODEL:  # no record shows later points
            return True
        own = record.write_id, self._task.target, self._task.write_id
        try:
            async for page in self._gateway.history.of_collection(collection.id, record.since):
                if any([one.write_id not in own for one in page]):
                    return True
        except ThemisServerError as error:
            if error.code != ErrorCode.HISTORY_UNAVAILABLE:
                raise
            return True
        return False

    async def _orphans(self, plan: Plan, checkpoint: Checkpoint) -> AsyncIterator[Obstacle]:
        """Yield the children without a parent, unless the job goes on to set one of the two back."""
        task, selected = self._task, None
        reverted = set() if task.period is None else set(task.collections)  # they were consistent at the point
        for key in [one for one in plan.unproven if not reverted >= {one.child, *one.parents.values()}]:
            if await self._has_all_parents(key):
                continue
            async for uuid, stored in self._violations(plan.collections[key.child_name], key, checkpoint):
                selected = await self._selected() if selected is None else selected
                reference = key.valid_reference(values.document_of(stored))
                if key.child.to_bytes(4) + uuid not in selected and not (reference and reference.parent in selected):
                    name = values.name_of(stored) or uuid_from_bytes(uuid)
                    yield Obstacle(key.child_name, "parent", f"its parent by {key} is gone", name)

    async def _has_all_parents(self, key: ForeignKey) -> bool:
        """Whether the history shows that no parent was deleted since the drop of a child, which spares its scan."""
        gateway, child = self._gateway, self._catalog.drops.retained.get(key.child)
        if child is None or key.graph:
            return False
        (parent,), record = key.parents.values(), child.drop.record
        if parent not in self._catalog.by_id or parent not in record.parents.values():
            return False
        version = min(record.version, versions.from_unix_ms(record.time_ms - _CLOCK_SKEW_MS))
        since = {place.group: version for place in gateway.routing.all_placements()}
        try:
            async for page in gateway.history.of_collection(parent, since):
                if any([one.is_erased or not one.revision for one in page]):
                    return False
        except ThemisServerError as error:
            if error.code != ErrorCode.HISTORY_UNAVAILABLE:
                raise
            return False
        return True

    async def _violations(
        self, child: Collection, key: ForeignKey, checkpoint: Checkpoint
    ) -> AsyncIterator[tuple[bytes, bytes]]:
        gateway, child, proven, done = self._gateway, child._replace(unique=()), ProvenValues(), 0
        after: bytes | None = None
        while True:
            page = await gateway.scanner.page(_handle_of(child), after, _PAGE_DOCUMENTS)
            for pair in await gateway.references.violations(child, [key], page.entities, proven):
                yield pair
            await checkpoint(done := done + len(page.entities))
            if (after := page.next_after) is None:
                return

    async def _selected(self) -> KeyTable:
        """Return the entity keys of the documents that the job sets back."""
        keys = KeyTable(None, _KEY_BYTES)
        if self._task.collections:
            async for changes in selection_of(self._gateway.history, self._task).changes():
                for change in changes:
                    keys[change.first.collection.to_bytes(4) + change.first.uuid] = 0
        return keys


def _handle_of(collection: Collection) -> CollectionHandle:
    return CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)
