"""The quota of stored bytes: a write must fit beside the last measurement and this node's writes since.

A node measures again after a second, and when it has used its share of the room that was left. It refuses only on a
measurement that began after the write arrived, so a delete or a raised quota counts at once.

Far from the limit a write counts with its full size. Near it, the node reads what the write replaces, and counts the
net growth.
"""

from __future__ import annotations

import asyncio
import math
from collections import Counter
from collections.abc import AsyncIterator, Iterable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from typing import Final, Protocol

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.quotas.definitions import Definition, size_of_definition
from themis_server.gateway.quotas.growth import GrowthEstimator, OwnedWrite, gross_growth
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.quotas import quota_error
from themis_server.metadata.ddl.indexes import NewIndex
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.statemachine.commands.command import PointRow, Write

_FRESH_S: Final = 1.0
_SHARE: Final = 4
"""Between measurements, all nodes together fill at most one part in so many of the room."""
_PAUSE_MAX_S: Final = 0.05


class StorageMeter(Protocol):
    """Measures bytes in the whole cluster."""

    async def stored_bytes(self, namespace: str) -> Mapping[str, int | None]:
        """Return the bytes of a namespace in each shard; None where they cannot be measured now."""
        ...

    async def collection_size(self, collection: Collection) -> tuple[int, bool]:
        """Return the bytes of a collection with its indexes, and whether all its shards are fully measured."""
        ...

    async def estimate(self, namespace: str, indexes: Sequence[NewIndex]) -> int:
        """Return the bytes that indexes would take once they are built; raises not_ready."""
        ...


class _Account:
    """What this node knows of a namespace's bytes."""

    def __init__(self, created_ms: int) -> None:
        self.created_ms = created_ms
        """Of the namespace."""
        self.by_shard: dict[str, int] = {}
        self.measured_bytes = 0
        self.measured_s = -math.inf
        self.is_partial = False
        self.written_bytes = 0
        """Of writes that ended after the last measurement began."""
        self.in_flight_bytes = 0
        self.latest: asyncio.Task[None] | None = None
        self.next: asyncio.Task[None] | None = None
        """A measurement that has not begun."""


class StorageQuotas:
    """Admits writes to namespaces with a quota of stored bytes. Event loop only."""

    def __init__(
        self, catalog_sync: CatalogSync, topology: CurrentTopology, growth: GrowthEstimator, clock: Clock
    ) -> None:
        self._growth = growth
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._topology = topology
        self._now_s = clock.monotonic_s
        self._accounts: dict[str, _Account] = {}
        self.limits = self._catalog.quotas
        """The quotas by namespace; always the same object. While it is empty, admission can be skipped."""
        self.meter: StorageMeter | None = None
        """It needs the other nodes, so it is set after construction."""

    @asynccontextmanager
    async def admit(
        self, writes: Iterable[Write], points: Iterable[PointRow] = (), owners: Iterable[Collection] = ()
    ) -> AsyncIterator[None]:
        """Reserve room for the writes and points that are made inside the context, or raise quota_exceeded.

        `owners` are the collections whose claims, copies or change images are among the writes.
        """
        hidden = {number: collection for collection in owners for number in collection.hidden_ids}
        by_namespace: dict[str, list[OwnedWrite]] = {}
        point_bytes = Counter[str]()
        for write in writes:
            if collection := self._catalog.by_id.get(write.collection) or hidden.get(write.collection):
                by_namespace.setdefault(collection.namespace, []).append((collection, write))
        for row in points:
            if collection := self._catalog.by_id.get(row.collection):
                point_bytes[collection.namespace] += len(row.row)
        async with AsyncExitStack() as stack:
            for name in sorted({*by_namespace, *point_bytes} & self.limits.keys()):
                await stack.enter_async_context(self._reserve(name, point_bytes[name], by_namespace.get(name, ())))
            for owned in by_namespace.values():  # a large transaction keeps the room of each piece until it ends
                owned.clear()
            yield

    def admit_definition(
        self, namespace: str, new: Definition, old: Definition | None = None
    ) -> AbstractAsyncContextManager[None]:
        """Like `admit`, for a record in the catalog."""
        return self._reserve(namespace, size_of_definition(new) - size_of_definition(old))

    @asynccontextmanager
    async def admit_indexes(self, namespace: str, indexes: Sequence[NewIndex]) -> AsyncIterator[None]:
        """Like `admit`, for the final size of indexes. Once they are in the catalog, the meter counts that size."""
        size = 0
        if indexes and self._limit(namespace) is not None:
            assert self.meter is not None
            size = await self.meter.estimate(namespace, indexes)
        async with self._reserve(namespace, size):
            yield

    async def require_room(self, namespace: str, size: int) -> None:
        """Raise quota_exceeded unless a write that adds `size` bytes would be admitted."""
        if size and self._limit(namespace) is not None:
            await self._require_fit(namespace, self._account(namespace), size)

    def is_limited(self, namespace: str) -> bool:
        """Whether a namespace has a storage quota."""
        return self._limit(namespace) is not None

    def _limit(self, namespace: str) -> int | None:
        quota = self.limits.get(namespace)
        return None if quota is None else quota.stored_bytes

    @asynccontextmanager
    async def _reserve(
        self, namespace: str, other_bytes: int, writes: Sequence[OwnedWrite] = ()
    ) -> AsyncIterator[None]:
        size = other_bytes + gross_growth(writes)
        if size <= 0 or self._limit(namespace) is None:
            yield
            return
        account = self._account(namespace)
        await self._refresh(namespace, account)
        if not self._fits_share(namespace, account, size):
            size = other_bytes + await self._growth.net_growth(writes)
            if size:
                await self._require_fit(namespace, account, size)
        account.in_flight_bytes += size
        try:
            yield
        finally:
            account.in_flight_bytes -= size
            account.written_bytes += size

    async def _refresh(self, namespace: str, account: _Account) -> None:
        if self._now_s() - account.measured_s > _FRESH_S:
            measurement = self._next_measurement(namespace, account)
            if not account.is_partial:  # an unreachable node must not delay every write to the others
                await asyncio.shield(measurement)

    async def _require_fit(self, namespace: str, account: _Account, size: int) -> None:
        if self._fits_share(namespace, account, size) and self._now_s() - account.measured_s <= _FRESH_S:
            return
        changed_at = self._catalog.changed_at
        await asyncio.shield(self._next_measurement(namespace, account))
        if self._refusal(namespace, account, size) is None:
            return
        await self._catalog_sync.confirm_if_available()
        # Writes that ended meanwhile may be counted twice, and another node may have dropped what was measured.
        if account.written_bytes or self._catalog.changed_at != changed_at:
            await asyncio.shield(self._next_measurement(namespace, account))
        if (error := self._refusal(namespace, account, size)) is not None:
            raise error

    def _account(self, namespace: str) -> _Account:
        created_ms = self._catalog.namespace(namespace).record.created_ms
        if namespace not in self._accounts or self._accounts[namespace].created_ms != created_ms:
            self._accounts = {name: one for name, one in self._accounts.items() if name in self.limits}
            self._accounts[namespace] = _Account(created_ms)
        return self._accounts[namespace]

    def _fits_share(self, namespace: str, account: _Account, size: int) -> bool:
        room = (self._limit(namespace) or 0) - account.measured_bytes
        unmeasured = account.written_bytes + account.in_flight_bytes + size
        return unmeasured * _SHARE * len(self._topology.current.nodes) <= room

    def _refusal(self, namespace: str, account: _Account, size: int) -> ThemisServerError | None:
        limit = self._limit(namespace)
        usage = account.measured_bytes + account.written_bytes + account.in_flight_bytes
        if limit is None or usage + size <= limit:
            return None
        has_images = any(one.log_ids for one in self._catalog.collections.get(namespace, {}).values())
        return quota_error(namespace, "stored_bytes", usage, limit, size, has_images=has_images)

    def _next_measurement(self, namespace: str, account: _Account) -> asyncio.Task[None]:
        if account.next is None:
            work = self._measure(namespace, account, account.latest)
            account.next = account.latest = asyncio.create_task(work, name="quota-measurement")
        return account.next

    async def _measure(self, namespace: str, account: _Account, previous: asyncio.Task[None] | None) -> None:
        assert self.meter is not None
        if previous is not None and not previous.done():
            waiting_since_s = self._now_s()
            await asyncio.wait([previous])
            await asyncio.sleep(min(self._now_s() - waiting_since_s, _PAUSE_MAX_S))  # leaves time for other tenants
        account.next = None
        began_s, included = self._now_s(), account.written_bytes
        sizes = await self.meter.stored_bytes(namespace)
        account.by_shard = {
            shard: account.by_shard.get(shard, 0) if size is None else size for shard, size in sizes.items()
        }
        account.measured_bytes, account.measured_s = sum(account.by_shard.values()), began_s
        account.is_partial = None in sizes.values()
        account.written_bytes -= included
