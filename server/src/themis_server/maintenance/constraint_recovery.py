"""Rebuilds unique indexes, suspends sequences and reports violated constraints after a recovery from quorum loss.

Recovered shards resume from different moments, or empty, so a document may have lost its claims, copies or parent.
`themis-server recover apply` leaves a marker on every survivor. A node with that marker accepts no new unique value
until the catalog has scheduled the rebuilds, and reports findings until every constraint holds.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator, Sequence
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl import sequence_suspension
from themis_server.gateway.ddl.violations import explain
from themis_server.gateway.documents.sequence_defaults import create_sequences
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.shards import versions as shard_versions
from themis_server.maintenance.downsampling import rules
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import change_logs, indexes
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.statemachine.meta import GROUP

_MARKER: Final = "constraint-recovery"
_SHOWN_MAX: Final = 3

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class _Marker(msgspec.Struct, frozen=True):
    """Stored in the node's local cache."""

    plan_id: str
    is_scheduled: bool = False
    kept: tuple[int, ...] = ()
    """The Raft groups that have lost nothing."""


class ConstraintReport(msgspec.Struct, frozen=True):
    """Whether constraints are still being rebuilt or checked, and a sentence for each violated one."""

    is_checking: bool = False
    violations: tuple[str, ...] = ()


def mark_recovered(local: LocalCache, plan_id: str, kept: Sequence[int] = ()) -> None:
    """Make a stopped node rebuild and check the constraints when it starts."""
    local.save(_MARKER, msgspec.json.encode(_Marker(plan_id, kept=tuple(kept))))


class ConstraintRecovery:
    """One node's part of the work. Create it before the node serves. Event loop only."""

    def __init__(
        self, gateway: Gateway, local: LocalCache, remove_dropped: Callable[[Sequence[int]], Awaitable[None]]
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._local = local
        self._remove_dropped = remove_dropped
        stored = local.load(_MARKER)
        self._marker = msgspec.json.decode(stored, type=_Marker) if stored else None
        self.report = ConstraintReport(is_checking=self._marker is not None)
        # Also if they were scheduled before a restart: the cached catalog may be older than that.
        gateway.unique.is_recovering = self._marker is not None

    async def run_once(self) -> None:
        """Schedule the rebuilds if that is due, and update the report. A failed step is left for the next call."""
        if self._marker is None:
            return
        try:
            if self._gateway.unique.is_recovering:
                await self._schedule(self._marker)
            self.report = await self._check()
        except ThemisServerError as error:
            _log.warning("recovery.constraints.delayed", why=describe_error(error))
            return
        if self.report == ConstraintReport():
            self._local.save(_MARKER, b"")
            self._marker = None
            _log.info("recovery.constraints.hold")

    async def _schedule(self, marker: _Marker) -> None:
        await self._catalog.confirm_all()
        if not marker.is_scheduled:
            await self._gateway.jobs.recover()
            await self._gateway.restore_points.discard()
            # Their claims and copies may disagree with their documents, and a shard may have applied a lost purge.
            await self._gateway.drops.purge(list(self._catalog.drops.by_key.values()), "the cluster was recovered")
            await self._suspend_sequences(marker)
            for collection, index in list(self._indexes()):
                running_jobs.require_allowed(self._catalog, "recover", [collection])
                if index.recovery != marker.plan_id:  # else another survivor was first
                    await indexes.rebuild(self._catalog, collection, index, marker.plan_id, lambda _: NO_EXTRAS)
                    await self._remove_dropped(index.hidden_ids)
            await self._replace_change_logs(marker.plan_id)
            await rules.start_over(self._catalog, marker.plan_id)
            self._local.save(_MARKER, msgspec.json.encode(_Marker(marker.plan_id, is_scheduled=True)))
        self._gateway.unique.is_recovering = False

    async def _recreate_sequences(self) -> list[str]:
        """Create the sequences that schemas name, since their very first use may be lost; return the namespaces."""
        users = {one.namespace: one for one in self._catalog.by_id.values() if one.schema and one.schema.sequences}
        lacking = [name for name in users if SEQUENCES not in self._catalog.collections[name]]
        for namespace in lacking:
            try:
                await create_sequences(self._catalog, namespace, users[namespace].record.created_ms)
            except ThemisServerError as error:
                if error.code != ErrorCode.QUOTA_EXCEEDED:  # which has refused the first use too
                    raise
        return lacking

    async def _suspend_sequences(self, marker: _Marker) -> None:
        gateway, topology, version = self._gateway, self._gateway.routing.topology, 0
        intact = set(marker.kept) - {move.target for move in topology.current.moves if move.source not in marker.kept}
        is_catalog_intact = GROUP in marker.kept or not topology.current.metadata  # or it is in etcd
        recreated = [] if is_catalog_intact else await self._recreate_sequences()
        for collection in [one for one in self._catalog.by_prefix.values() if one.name == SEQUENCES]:
            shards = topology.shard_map.shards_of([collection.id])
            is_intact = collection.namespace not in recreated and all([topology.groups[at] in intact for at in shards])
            if is_intact and collection.record.converted is None:  # a copy may come from a recovered shard
                continue
            handle = await gateway.resolver.resolve(BACKGROUND, collection.prefix.text, Action.WRITE)
            earlier = await sequence_suspension.load(gateway, handle)
            if earlier is None or earlier.plan != marker.plan_id:  # else another survivor was first
                if not version:  # resolving an intent must not count as setting a sequence
                    await gateway.transaction_service.shards.await_intents()
                    version = await shard_versions.advance(gateway.transaction_service.shards)
                suspension = sequence_suspension.Suspension(marker.plan_id, collection.id, version)
                await sequence_suspension.store(gateway, handle, suspension)

    async def _replace_change_logs(self, plan_id: str) -> None:
        """A log may disagree with its documents, so all positions in it must expire."""
        for collection in list(self._catalog.by_id.values()):
            if (log := collection.record.change_log) is not None and log.recovery != plan_id:
                await change_logs.create(self._catalog, collection, plan_id)
                await self._remove_dropped([log.id])

    async def _check(self) -> ConstraintReport:
        is_checking = any(index.recovery and not index.is_built for _, index in self._indexes())
        violations = [
            f"the unique index {index.name} of {collection.namespace}/{collection.name} is violated: its description "
            "lists the documents; change or delete them, then create the index again"
            for collection, index in self._indexes()
            if index.violation is not None and not index.is_search
        ]
        for number, revision in sorted(self._catalog.foreign_keys.definitions()):
            if (child := self._catalog.by_id.get(number)) is None:
                continue
            status = await self._gateway.references.status([child], revision)
            is_checking |= not status.is_checked
            if status.violated:
                shown = await explain(self._gateway, child, revision, status.first[:_SHOWN_MAX])
                examples = f" ({status.violations:,}, such as {', '.join([one.key for one in shown])})"
                violations.append(
                    f"documents of {child.namespace}/{child.name} violate the foreign key "
                    f"{', '.join(sorted(status.violated))}{examples if shown else ''}: "
                    "restore their parents, or change or delete them"
                )
        return ConstraintReport(is_checking, tuple(violations))

    def _indexes(self) -> Iterator[tuple[Collection, IndexRecord]]:
        return (
            (collection, index)
            for collection in self._catalog.by_id.values()
            for index in indexes.indexes_of(self._catalog, collection)
            if index.hidden_ids
        )
