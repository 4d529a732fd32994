"""Decides whether a drop is retained, hides what it retains, and purges that (docs/internals/retained-drops.md)."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import Final

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.documents.commands import WriteLimits
from themis_server.gateway.features import Feature, is_enabled
from themis_server.gateway.history.points import RestorePoints
from themis_server.gateway.request.access import AccessControl
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection, stored_ids
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.drops import Drop, DropKind, DropRecord
from themis_server.metadata.catalog.keys import collection_key, indexes_key, schema_key
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.metadata.ddl import retention
from themis_server.metadata.ddl.retention import Retention
from themis_server.metadata.stores.limits import fits_etcd
from themis_server.metadata.stores.protocol import Put
from themis_server.observability.log import get_logger
from themis_server.security.rights import ALL, Principal
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import COLLECTIONS_MAX
from themis_server.statemachine import version as versions

PURGED: Final = "it was purged"
_COUNT_WAIT_S: Final = 1.0
"""A drop needs no shard, so it goes on with lower counts."""

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


async def _has_room(_namespace: str, _ids: Sequence[int]) -> str:
    return ""


class RetainedDrops:
    """The caller must have checked that a principal is an admin of the namespace. Event loop only."""

    def __init__(
        self,
        catalog_sync: CatalogSync,
        access: AccessControl,
        shards: Shards,
        points: RestorePoints,
        hide: Callable[[Sequence[int]], Awaitable[None]],
        limits: WriteLimits,
        clock: Clock,
    ) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._access = access
        self._shards = shards
        self._points = points
        self._hide = hide
        self._limits = limits
        self._clock = clock
        self.remove_data: Callable[[], Awaitable[None]] = partial(asyncio.sleep, 0)
        """Removes the data of all that the catalog has dropped and does not retain."""
        self._hidden: set[str] = set()
        """The keys of the drops that this node has hidden."""
        self.why_no_room: Callable[[str, Sequence[int]], Awaitable[str]] = _has_room
        """Returns why some node cannot keep these collection ids of a namespace; "" if all can."""

    async def tenant_for(self, principal: Principal, name: str) -> NamespaceId:
        """Return the namespace with a name; without one, for an admin of all namespaces, the last that was dropped."""
        await self._catalog_sync.confirm_all()
        if name not in self._catalog.namespaces and (drops := self.reachable(principal, name)):
            return drops[-1].record.tenant
        return NamespaceId(name, self._catalog.namespace(name).record.created_ms)

    def reachable(self, principal: Principal, name: str) -> list[Drop]:
        """Return the drops of a namespace for its admin. An admin of all also gets those of its earlier namesakes."""
        current, is_global = self._access.namespace_id(name), self._access.allows(principal, "admin", ALL)
        return [
            one
            for one in self._catalog.drops.named(name)
            if one.record.tenant == current or (is_global and one.record.kind == "drop_namespace")
        ]

    async def prepare(
        self,
        tag: WriteTag,
        kind: DropKind,
        tenant: NamespaceId,
        dropped: Sequence[Collection],
        attached: Sequence[Collection] = (),
        *,
        purges: bool = False,
    ) -> Retention:
        """Decide about a drop. `attached` are collections with documents that get names in the same transaction."""
        dropped = [one for one in dropped if not one.record.staged_for]
        if not self._limits.keeps_history:
            return Retention(refusal="the history is off (history.retention_s is 0)")
        if not is_enabled(Feature.RETAINED_DROPS, self._shards.routing.topology.current):
            return Retention(refusal="the upgrade of the cluster is not finalized; see `themis-admin status`")
        if not (dropped or attached or kind == "drop_namespace"):
            return Retention(refusal="it is the staging collection of an unfinished load")
        documents, version = await self._count([one.id for one in (*dropped, *attached)])
        since = (await self._points.now()).since if attached else {}
        now_ms, earlier = self._clock.unix_ms(), [one.record.version for one in self._catalog.drops.named(tenant.name)]
        version = min(1 + max([versions.from_unix_ms(now_ms), version, *earlier[-1:]]), versions.VERSION_MAX - 1)
        decided = Retention(DropRecord(tag.id, kind, *tenant, now_ms, version, tag.user, since=since), documents)
        if purges:
            return decided._replace(refusal=PURGED)
        if dropped and kind != "undo" and not any([one.record.options.history for one in dropped]):
            return decided._replace(refusal="the option history of the collection is false")
        if not self._fits_transaction(decided, dropped):
            return decided._replace(refusal="its definitions would not fit into one metadata transaction")
        return decided._replace(refusal=await self.why_no_room(tenant.name, stored_ids(dropped)) if dropped else "")

    async def _count(self, ids: Sequence[int]) -> tuple[Counter[int], int]:
        """Return the documents of some collections, and the highest version of their shards."""
        documents, version = Counter[int](), 0
        for start in range(0, len(ids), COLLECTIONS_MAX):
            part = ids[start : start + COLLECTIONS_MAX]
            for job in await self._shards.count(part, STRONG, timeout_s=_COUNT_WAIT_S):
                if job.response is not None:
                    documents.update(dict(zip(part, job.response.counts, strict=True)))
                    version = max(version, job.response.version)
        return documents, version

    def _fits_transaction(self, decided: Retention, dropped: Sequence[Collection]) -> bool:
        """Whether both the drop and its undo do."""
        assert decided.draft is not None
        record = decided.record(self._catalog, dropped, (), self._catalog.graphs.in_namespace(decided.draft.namespace))
        if record is None:
            return True
        puts = [
            Put(key(collection), msgspec.json.encode(part))
            for collection, member in zip(dropped, record.dropped, strict=True)
            if (one := member.definition) is not None
            for key, part in ((collection_key, one.record), (indexes_key, one.indexes), (schema_key, one.schema))
            if part is not None
        ]
        bytes_max = self._limits.atomic_bytes_max
        return len(record.put().data) <= bytes_max and fits_etcd([put.key for put in puts], puts)

    async def hide(self, drops: Iterable[Drop]) -> None:
        """Stop stale nodes from using what drops retain. If a shard is unavailable, the next call tries again."""
        if not (due := [one.record for one in drops if one.record.key not in self._hidden]):
            return
        try:
            if ids := [member.id for record in due for member in record.dropped if member.definition]:
                await self._hide(ids)
        except ThemisServerError as error:
            _log.info("drop.fence.postponed", why=error.detail)
        else:
            self._hidden = (self._hidden | {one.key for one in due}) & self._catalog.drops.by_key.keys()

    async def finish(self, namespace: str, write_id: bytes) -> None:
        """Return once a committed drop is in effect on all nodes. Idempotent."""
        drops = [one for one in self._catalog.drops.named(namespace) if one.record.write_id == write_id]
        await self.hide(drops)
        for drop in drops:
            if drop.record.kind == "drop_namespace" and drop.record.loss:  # no undo can reach its earlier drops
                await self.purge(self._catalog.drops.of(drop.record.tenant), drop.record.loss)

    async def purge(self, drops: Iterable[Drop], loss: str | None) -> bool:
        """Remove what drops retain, and return whether there was any. With a reason for the `loss` they stay listed."""
        found = [await retry_conflicts(partial(self._purge, one.record.key, loss)) for one in drops]
        if any(found):
            with suppress(ThemisServerError):  # the catalog cleanup goes on with it
                await self.remove_data()
        return any(found)

    async def _purge(self, key: str, loss: str | None) -> bool:
        if (drop := self._catalog.drops.by_key.get(key)) is None:
            return False
        if drop.record.is_retaining or loss is None:
            await retention.purge(self._catalog, drop, loss)
        return drop.record.is_retaining
