"""The quota of stored bytes: a write must fit beside the last measurement and this node's writes since.

A node measures again after a second, and when it has used its share of the room that was left. It refuses only on a
measurement that began after the write arrived, so a delete or a raised quota counts at once.
"""

from __future__ import annotations

import asyncio
import math
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from typing import Final, TypeAlias, TypeVar

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.metadata.quotas import quota_error
from themis_server.metadata.topology import TopologyView
from themis_server.statemachine.command import Mutate, WriteOp
from themis_server.storage.values import HEADER_BYTES

T = TypeVar("T")
Measure: TypeAlias = Callable[[str], Awaitable[Mapping[str, int | None]]]
"""Returns the bytes of a namespace in each shard; None where they cannot be measured now."""

_FRESH_S: Final = 1.0
_SHARE: Final = 4
"""Between measurements, all nodes together fill at most one part in so many of the room."""
_PAUSE_MAX_S: Final = 0.05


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

    def __init__(self, catalog_sync: CatalogSync, topology: TopologyView, clock: Clock) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._topology = topology
        self._now_s = clock.monotonic_s
        self._accounts: dict[str, _Account] = {}
        self.limits = self._catalog.quotas
        """The quotas by namespace; always the same object. While it is empty, `admit` can be skipped."""
        self.measure: Measure | None = None
        """It needs the other nodes, so it is set after construction."""

    async def admit(self, sizes: Iterable[tuple[int, int]], write: Callable[[], Awaitable[T]]) -> T:
        """Call `write`, which adds at most (collection id, bytes), or raise quota_exceeded."""
        needed = Counter[str]()
        for number, size in sizes if self.limits else ():
            collection = self._catalog.by_id.get(number)
            if size and collection is not None and collection.namespace in self.limits:
                needed[collection.namespace] += size
        reserved: list[tuple[_Account, int]] = []
        try:
            for namespace, size in needed.items():
                if self._limit(namespace) is not None:
                    reserved.append((await self._reserve(namespace, size), size))
            return await write()
        finally:
            for account, size in reserved:
                account.in_flight_bytes -= size
                account.written_bytes += size

    async def require_room(self, namespace: str, size: int) -> None:
        """Raise quota_exceeded unless a write of `size` bytes would be admitted."""
        if self._limit(namespace) is not None:
            account = await self._reserve(namespace, size)
            account.in_flight_bytes -= size

    def _limit(self, namespace: str) -> int | None:
        quota = self.limits.get(namespace)
        return None if quota is None else quota.stored_bytes

    async def _reserve(self, namespace: str, size: int) -> _Account:
        account = self._account(namespace)
        is_stale = self._now_s() - account.measured_s > _FRESH_S
        if not self._fits_share(namespace, account, size) or (is_stale and not account.is_partial):
            await asyncio.shield(self._next_measurement(namespace, account))
            if self._refusal(namespace, account, size) is not None:
                with suppress(ThemisServerError):  # then this node's catalog is the best there is
                    await self._catalog_sync.confirm(namespace)
                # Writes that ended meanwhile may be counted twice, or have only replaced documents.
                if account.written_bytes:
                    await asyncio.shield(self._next_measurement(namespace, account))
                if (error := self._refusal(namespace, account, size)) is not None:
                    raise error
        elif is_stale:  # an unreachable node must not delay every write to the others
            self._next_measurement(namespace, account)
        account.in_flight_bytes += size
        return account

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
        assert self.measure is not None
        if previous is not None and not previous.done():
            waiting_since_s = self._now_s()
            await asyncio.wait([previous])
            await asyncio.sleep(min(self._now_s() - waiting_since_s, _PAUSE_MAX_S))  # leaves time for other tenants
        account.next = None
        began_s, included = self._now_s(), account.written_bytes
        sizes = await self.measure(namespace)
        account.by_shard = {
            shard: account.by_shard.get(shard, 0) if size is None else size for shard, size in sizes.items()
        }
        account.measured_bytes, account.measured_s = sum(account.by_shard.values()), began_s
        account.is_partial = None in sizes.values()
        account.written_bytes -= included


def size_of_write(op: int, document: bytes, name: str) -> int:
    """Return how many bytes a write adds at most; nothing for a delete or a check."""
    return HEADER_BYTES + len(document) + len(name) if op in (WriteOp.PUT, WriteOp.PATCH) else 0


def sizes_of(commands: Iterable[Mutate]) -> Iterable[tuple[int, int]]:
    """Yield the collection id and the size of each write and each row of points."""
    for command in commands:
        for write in command.writes:
            yield write.collection, size_of_write(write.op, write.document, write.name)
        for row in command.points:
            yield row.collection, len(row.row)
