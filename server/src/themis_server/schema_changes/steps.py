"""The steps of a schema change. Each can be interrupted anywhere and repeated on any node."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import not_ready
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.shards.index_progress import SearchStatus
from themis_server.jobs.execution import POLL_S, Execution
from themis_server.metadata.catalog.schema_changes import ConstraintViolation, SchemaChange
from themis_server.metadata.ddl import indexes
from themis_server.metadata.ddl.retention import NOT_RETAINED, Retention
from themis_server.schema_changes import publication
from themis_server.schema_changes.backfill import AttributeBackfiller
from themis_server.schema_changes.builds import IndexBuilds
from themis_server.schema_changes.concurrency import map_concurrently
from themis_server.schema_changes.records import ChangeRecords, put_indexes
from themis_server.schema_changes.request import describe
from themis_server.schema_changes.validation import Validation
from themis_server.shard.consistency.read_guard import STRONG

IDLE_MAX_S: Final = 3600.0
"""After this long without a write, the client of a loading change counts as lost."""
_IDLE_CHECK_S: Final = 60.0
_SHARD_POLL_S: Final = 0.05
_SHARD_POLL_MAX_S: Final = 1.0
_DESCRIBED_MAX: Final = 3


class ChangeSteps:
    """Advances schema changes from one recorded state to the next. Event loop only."""

    def __init__(
        self, gateway: Gateway, changes: CatalogChanges, records: ChangeRecords, searches: SearchStatus, clock: Clock
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._service = gateway.transaction_service
        self._changes = changes
        self._records = records
        self._searches = searches
        self._clock = clock

    async def step(self, change: SchemaChange, execution: Execution) -> None:
        """Take a change to its next state, unless its record changes first; raises `ThemisServerError`."""
        steps = {
            "loading": self._await_rows,
            "building": self._build,
            "validating": self._validate,
            "finishing": self._finish,
            "discarding": self._discard,
        }
        await steps[change.record.state](change, execution)

    def _is_current(self, change: SchemaChange) -> bool:
        found = self._records.find(change.namespace, change.name)
        return found is not None and found.revision == change.revision

    async def _await_rows(self, change: SchemaChange, execution: Execution) -> None:
        shards, now_s = self._service.shards, self._clock.monotonic_s
        ids, versions = [one.id for one in change.record.collections], list[list[int] | None]()
        written_s = checked_s = now_s()
        while self._is_current(change):
            if now_s() >= checked_s + _IDLE_CHECK_S:
                counts = [counted for _, counted in shards.responses(await shards.count(ids, STRONG))]
                execution.report(sum([sum(counted.counts) for counted in counts]))
                earlier, versions, checked_s = versions, [counted.versions for counted in counts], now_s()
                if versions != earlier:
                    written_s = checked_s
                elif checked_s >= written_s + IDLE_MAX_S:
                    await self._records.give_up(change, "its client has written nothing for an hour")
            await execution.await_other_jobs(POLL_S)

    async def _build(self, change: SchemaChange, execution: Execution) -> None:
        # From here on no write reaches a staging collection, so the later stages need no fence for it.
        await self._service.fence_all([one.id for one in change.record.collections if one.is_loaded], change.revision)
        builds = IndexBuilds(self._gateway, self._records, change, partial(_Checkpoints(execution).pause, None, None))
        while (change.record.is_lenient or not builds.violations()) and await builds.advance():
            await execution.checkpoint()
        if not change.record.is_lenient and (violations := builds.violations()):
            await self._fail(change, violations)
            return
        pauses = _pauses()
        while self._is_current(change):
            done, total, is_complete = await builds.local_progress()
            if is_complete:
                violations = [*change.record.violations, *builds.violations()]
                await self._records.commit(
                    change, replace(change.record, state="validating", violations=(*violations,))
                )
                return
            execution.report(done, total)
            await execution.sleep(next(pauses))

    async def _validate(self, change: SchemaChange, execution: Execution) -> None:
        record = change.record
        if self._gateway.unique.is_recovering:  # the recovery fails it, since it may have lost documents
            raise not_ready("the cluster is recovering from a quorum loss")
        if any([one.is_loaded for one in record.collections]):
            await self._gateway.standby.barrier()
        writable = set(record.ids.values()) - {one.id for one in record.collections if one.staging_name}
        await self._service.fence_all(sorted(writable), change.revision)
        violations = await Validation(self._gateway, change, _Checkpoints(execution).pause).run()
        if fatal := [one for one in violations if not record.is_lenient or one.kind == "primary_key"]:
            await self._fail(change, fatal)
            return
        is_retained, retention = await self._changes.retains_replaced(), await self._retention(change)
        await execution.checkpoint()
        if self._is_current(change):
            reduced, now_ms = publication.without(record, violations), self._clock.unix_ms()
            made = publication.Publication(
                self._catalog, change.namespace, reduced, now_ms, retention, is_retained=is_retained
            )
            await self._records.commit(change, made.record, made.compares, made.operations, made.extras)

    async def _retention(self, change: SchemaChange) -> Retention:
        """Decide whether the history keeps what a change drops and replaces."""
        if not self._is_current(change):
            return NOT_RETAINED
        dropped, attached = publication.exchanged(self._catalog, change.namespace, change.record)
        if not dropped:
            return NOT_RETAINED
        tag = WriteTag.of(change.record.user, change.name, change.namespace)
        tenant = self._gateway.access.namespace_id(change.namespace)
        return await self._gateway.drops.prepare(tag, "schema_change", tenant, dropped, attached)

    async def _fail(self, change: SchemaChange, violations: Sequence[ConstraintViolation]) -> None:
        first = [f"{describe(one.collection, one.kind, one.name)}: {one.detail}" for one in violations[:_DESCRIBED_MAX]]
        more = [f"and {len(violations) - len(first)} more"] if len(violations) > len(first) else []
        await self._records.give_up(change, "; ".join([*first, *more]), violations)

    async def _discard(self, change: SchemaChange, _: Execution) -> None:
        """It needs no shard, so writes are free again although one is unavailable."""
        await self._changes.remove_dropped(await self._records.discard(change))

    async def _finish(self, change: SchemaChange, execution: Execution) -> None:
        record = change.record
        for number in record.ids.values():
            while (found := self._catalog.by_id.get(number)) is not None and found.record.pending_fence is not None:
                await self._gateway.pending_fences.complete(found)
                await self._catalog.confirm_all()
        await self._service.fence_all(record.fenced, change.revision)
        await self._changes.remove_dropped(record.obsolete)
        for one in record.collections:
            if one.options is not None and one.options.change_images:
                await self._gateway.change_logs.activate(one.id)
        if any([one.backfill for one in record.collections]):
            refused = await AttributeBackfiller(self._gateway, change, _Checkpoints(execution).pause).run()
            await self._gateway.standby.barrier()  # or a promotion could find the requirements without the values
            await self._end_backfill(change, refused)
            return
        if record.dropped:  # the shards still serve data that is retained
            await self._gateway.catalog_lease.revoke_others(self._gateway.pending_fences.notify_nodes)
        pauses = _pauses()
        while self._is_current(change) and not await self._is_settled(change):
            await execution.sleep(next(pauses))
        await self._records.end(change, "done")

    async def _end_backfill(self, change: SchemaChange, refused: Sequence[ConstraintViolation]) -> None:
        """Where documents were refused, the shards validate for themselves, and the claims stay anticipated."""
        collections, compares, operations = [], dict[str, int](), []
        for one in change.record.collections:
            is_valid = one.is_validated and one.name not in {violation.collection for violation in refused}
            stored = indexes.record_of(self._catalog, one.id)
            if is_valid and one.backfill and any([index.backfill for index in stored.indexes]):
                exact = tuple([replace(index, backfill=None) for index in stored.indexes])
                compares |= self._records.unchanged_indexes(one.id)
                operations.append(put_indexes(one.id, replace(stored, indexes=exact)))
            collections.append(replace(one, backfill=None, interim=None, is_validated=is_valid))
        violations = (*change.record.violations, *refused)
        record = replace(change.record, collections=tuple(collections), violations=violations, obsolete=())
        await self._records.commit(change, replace(record, proven=publication.proven(record)), compares, operations)

    async def _is_settled(self, change: SchemaChange) -> bool:
        """Whether every shard describes the new constraints as valid, and every node has the search indexes."""
        catalog, shards, record = self._catalog, self._service.shards, change.record
        schemas = {one.id: catalog.schemas[one.id] for one in record.collections if one.schema is not None}
        proves = catalog.schema_changes.proves
        proven = {number for number, graph in record.proven if not graph}
        keys = [
            key
            for number, graph in record.proven
            for key in catalog.foreign_keys.published(number)
            if key.graph == graph
        ]
        ids = sorted({*schemas, *[key.child for key in keys]})
        for _, counted in shards.responses(await shards.count(ids, STRONG, with_schemas=True)) if ids else ():
            for number, (enforced, report) in zip(ids, counted.schemas or [(0, None)] * len(ids), strict=True):
                if (schema := schemas.get(number)) is None:
                    continue
                is_reported = report is not None and report.revision == schema.revision
                if report is not None and report.violations and proves(number, "", schema.revision):
                    is_reported = False  # it dates from before the backfill
                if enforced < schema.revision or (number in proven and not is_reported):
                    return False
            reported = {(one.collection, one.revision) for one in counted.references}
            stale = {(one.collection, one.revision) for one in counted.references if one.violated}
            reported -= stale & {
                (key.child, key.revision) for key in keys if proves(key.child, key.graph, key.revision)
            }
            if any([(key.child, key.revision) not in reported for key in keys]):
                return False
        searched = [one for one in record.collections if one.search_indexes]
        found = await map_concurrently(lambda one: self._searches(one.id, one.search_indexes), searched)
        # A search index that cannot be built says so in its description.
        return all([status.progress >= 1 or status.error for statuses in found for status in statuses.values()])


def _pauses() -> Iterator[float]:
    """Yield growing intervals between polls of the shards, each of which asks about every collection."""
    pause_s = _SHARD_POLL_S
    while True:
        yield pause_s
        pause_s = min(1.25 * pause_s, _SHARD_POLL_MAX_S)


class _Checkpoints:
    """Lets concurrent tasks share the pacer of their job, which counts the time between its pauses as work."""

    def __init__(self, execution: Execution) -> None:
        self._execution = execution
        self._lock = asyncio.Lock()

    async def pause(self, done: int | None, total: int | None) -> None:
        async with self._lock:
            await self._execution.checkpoint(done, total)
