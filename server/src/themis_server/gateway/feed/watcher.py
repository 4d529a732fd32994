"""Wakes the readers of a change feed when a shard has applied a write to their collection.

All readers of a collection share one pending `watch` call per node, which that node answers as soon as it applies a
write. An answer is only a hint to read: it needs no consistency, and a lost one delays a change but cannot lose it.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Final

from themis_server.admission.fair_share import Tenant, has_room
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.feed.gaps import StaleCollectionError
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.shard.errors import ResponseLost
from themis_server.shard.protocol.wire import Failure, ShardRequest, WatchPart

COLLECTIONS_MAX: Final = 256
"""How many collections can be followed through one node at once; each holds a call to every other node."""
_HOLD_MS: Final = 1000
"""How long a node holds a call. The next one goes to the current leaders."""
_GRACE_MS: Final = 500
_BACKOFF_S: Final = 0.1


class _Watch:
    """What is known about the writes to one collection, and who waits for more."""

    def __init__(self, tenant: Tenant) -> None:
        self.tenant = tenant
        self.written: dict[int, int] = {}
        """The version of the last write, by group."""
        self.calls: dict[str, asyncio.Task[None]] = {}
        self.waiters = 0
        self.answered = asyncio.Event()

    def wake(self) -> None:
        self.answered.set()
        self.answered = asyncio.Event()


class WriteWatcher:
    """Waits for writes to collections. Event loop only."""

    def __init__(self, routing: Routing, is_retained: Callable[[int], bool]) -> None:
        self._is_retained = is_retained
        self._routing = routing
        self._watches: dict[int, _Watch] = {}
        self.is_closed = False

    async def wait(
        self, collection: int, versions: Mapping[int, int], table_epoch: int, timeout_s: float, tenant: Tenant
    ) -> set[int]:
        """Return the groups with a write to a collection after their `versions`; none after the timeout or `close`.

        All of them are returned once the token table is no longer that of `table_epoch`.

        Raises:
            ThemisServerError: too_many_requests, if too many collections are followed.
            StaleCollectionError: a drop retains the collection, so no shard will wake its readers.
        """
        watch = self._watches.get(collection) or self._add(collection, tenant)
        watch.waiters += 1
        try:
            with suppress(TimeoutError):
                async with asyncio.timeout(timeout_s):
                    while not self.is_closed:
                        if self._is_retained(collection):
                            raise StaleCollectionError
                        if self._routing.topology.table_epoch != table_epoch:
                            return set(versions)
                        if ahead := {group for group, at in versions.items() if watch.written.get(group, 0) > at}:
                            return ahead
                        self._call_leaders(collection, watch)
                        await watch.answered.wait()
            return set()
        finally:
            watch.waiters -= 1
            self._forget_if_unused(collection, watch)

    def close(self) -> None:
        """End all waits, and refuse to wait from now on."""
        self.is_closed = True
        for watch in self._watches.values():
            watch.wake()
            for call in watch.calls.values():
                call.cancel()

    def _add(self, collection: int, tenant: Tenant) -> _Watch:
        if not has_room(tenant, Counter([watch.tenant for watch in self._watches.values()]), COLLECTIONS_MAX):
            limit = tenant.describe_limit(COLLECTIONS_MAX)
            detail = f"too many collections are followed through this node ({limit}); use another node"
            raise ThemisServerError(ErrorCode.TOO_MANY_REQUESTS, detail, limit=COLLECTIONS_MAX, retry_after_s=1)
        watch = self._watches[collection] = _Watch(tenant)
        return watch

    def _forget_if_unused(self, collection: int, watch: _Watch) -> None:
        if not watch.waiters and not watch.calls:
            del self._watches[collection]

    def _call_leaders(self, collection: int, watch: _Watch) -> None:
        """Watch each shard at its leader, which applies a write first, unless a call to that node is pending."""
        routing = self._routing
        by_node: dict[str, list[WatchPart]] = {}
        for place in routing.placements():
            node_id = routing.leader(place) or next(iter(routing.nearest(place)), routing.me)
            if node_id not in watch.calls:
                part = WatchPart(place.group, watch.written.get(place.group, 0), collection, _HOLD_MS)
                by_node.setdefault(node_id, []).append(part)
        for node_id, parts in by_node.items():
            watch.calls[node_id] = asyncio.create_task(self._call(node_id, collection, watch, parts), name="feed-watch")

    async def _call(self, node_id: str, collection: int, watch: _Watch, parts: list[WatchPart]) -> None:
        try:
            if not await self._ask(node_id, watch, parts):
                await asyncio.sleep(_BACKOFF_S)
        finally:
            del watch.calls[node_id]
            watch.wake()
            self._forget_if_unused(collection, watch)

    async def _ask(self, node_id: str, watch: _Watch, parts: list[WatchPart]) -> bool:
        """Record a node's answer; return whether it could watch any of the shards."""
        host = self._routing.host(node_id)
        if host is None:
            return False
        try:
            results = await host.watch(ShardRequest(self._routing.topology.epoch, _HOLD_MS + _GRACE_MS, tuple(parts)))
        except (ThemisServerError, ResponseLost):
            return False  # the next call goes to the new leader; if there is none, the next read reports it
        answers = {
            part.group: result.written
            for part, result in zip(parts, results, strict=True)
            if not isinstance(result, Failure)
        }
        for group, written in answers.items():
            watch.written[group] = max(written, watch.written.get(group, 0))
        return bool(answers)
