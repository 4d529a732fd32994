"""The `MetadataStore` implementation on etcd.

Keys are prefixed with the cluster name, as in `/themis/{cluster}/topology`. Every read and every transaction requires
that etcd has reached this node's high-water mark (see `metadata.stores.high_water_mark`). An etcd restored from
an old backup therefore rejects, within the transaction, every change from a node that knew the newer state, regardless
of the state of that node's watch.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import AsyncIterator, Sequence
from typing import Any, Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.etcd.connection import (
    FULL,
    LEASE_LOST,
    EtcdConnection,
    EtcdError,
    EtcdSettings,
    Member,
    WatchStream,
    rpc,
    unavailable,
)
from themis_server.metadata.etcd.overflow import OverflowValues
from themis_server.metadata.etcd.requests import COMPARISON_FAILED, Keyspace
from themis_server.metadata.stores.high_water_mark import (
    LAST_CHANGE,
    MARKERS,
    WRITTEN_BACK,
    HighWaterMark,
    StoreMarks,
    load_mark,
    save_mark,
)
from themis_server.metadata.stores.local_cache import InMemoryCache, LocalCache
from themis_server.metadata.stores.protocol import Compacted, Delete, LeaseLost, Listing, Put, Value, WatchEvent
from themis_server.metadata.topology.fencing import OLDER, outdated
from themis_server.observability.log import get_logger
from themis_server.storage.errors import DiskFull

_SAVE_AFTER_S: Final = 0.5
_REWATCH_S: Final = 0.1

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class EtcdStore:
    """A `MetadataStore` in etcd. Event loop only; must be closed.

    Args:
        settings: How to connect.
        prefix: The prefix of all keys, for example `/themis/mycluster`.
        local: Persists the high-water mark.
        node_id: The node whose marker it keeps.
        tracked: The keys whose changes the marker follows.
    """

    def __init__(
        self,
        settings: EtcdSettings,
        prefix: str,
        local: LocalCache | None = None,
        *,
        node_id: str = "",
        tracked: tuple[str, ...] = (),
    ) -> None:
        self._connection = EtcdConnection(settings)
        self._keys = Keyspace(prefix)
        self._overflow = OverflowValues(self._connection, self._keys)
        self._local: LocalCache = InMemoryCache() if local is None else local
        self._marker = MARKERS + node_id
        self._tracked = tracked
        self._tracked_revision = 0
        self._save_timer: asyncio.TimerHandle | None = None
        self.seen = load_mark(self._local)
        self.rejection = ""
        """Set while another node is known to have seen changes that the store lacks."""

    @property
    def generation(self) -> int:
        """Changes with each lost connection, after which etcd may be a restored one."""
        return self._connection.attempt

    async def close(self) -> None:
        """Close the connections; watches end."""
        if self._save_timer is not None:
            self._save()
        await self._connection.close()

    # Reading

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        """Return the value at `key`."""
        return (await self._range(self._keys.get(key))).values.get(key)

    async def list(self, prefix: str, *, stale: bool = False) -> Listing:
        """Return everything under `prefix`, in key order."""
        return await self._range(self._keys.scan(prefix))

    async def _range(self, request: Any) -> Listing:
        """Read a range, then the marks: if the store is not rolled back now, it was not for the range either.

        This is not one transaction because many etcd releases reject even read-only transactions when full.
        """
        keys, before = self._keys, self.seen
        found, last, marker = await self._connection.read(request, keys.get(LAST_CHANGE), keys.get(self._marker))
        self.require_accepted()
        self._advance_mark(before, HighWaterMark(marker.header.revision, _modified(last), _modified(marker)))
        try:
            values = {keys.name(kv.key): Value(await self._value(kv), kv.mod_revision) for kv in found.kvs}
        except Compacted as error:
            raise ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, str(error), retry_after_s=1) from error
        return Listing(values, found.header.revision)

    async def _value(self, kv: Any) -> bytes:
        if self._keys.name(kv.key) in self._tracked:
            self._tracked_revision = max(self._tracked_revision, kv.mod_revision)
            self.seen = self.seen.merged(HighWaterMark(kv.mod_revision, kv.mod_revision))
        return await self._overflow.resolve(kv.value)

    # Writing

    async def put(self, key: str, data: bytes, *, lease: int = 0) -> int:
        """Set `key` unconditionally and return the revision. Raises `LeaseLost`."""
        revision = await self._change({}, [Put(key, data, lease)])
        if revision is None:
            raise LeaseLost(f"lease {lease} has ended")
        return revision

    async def delete(self, key: str) -> int:
        """Remove `key`; return the revision."""
        revision = await self._change({}, [Delete(key)])
        assert revision is not None
        return revision

    async def transaction(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        """Make all changes if every key is at the revision given; return the new revision, None if one is not."""
        return await self._change(compares, ops)

    async def collect_garbage(self) -> None:
        """Delete the out-of-line values that no key points to; call it periodically."""
        await self._overflow.collect_garbage()

    async def _change(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        self.require_accepted()
        keys = self._keys
        last = {op.key: op for op in ops}  # etcd allows each key once per transaction; the last operation wins
        if not last.keys().isdisjoint(self._tracked):
            last[self._marker] = Put(self._marker, b"")
        staged, shrunk = await self._overflow.shrink(compares, [*last.values(), Put(LAST_CHANGE, b"")])
        before = self.seen
        marks = {LAST_CHANGE: before.last_change, self._marker: before.marker}

        def change(member: Member, timeout_s: float) -> Any:
            conditions = [keys.modified_at(key, revision) for key, revision in compares.items()]
            guards = [keys.modified_since(key, revision) for key, revision in marks.items()]
            request = keys.transaction([*conditions, *staged], shrunk, guards)
            request.failure.extend([rpc.RequestOp(request_range=keys.get(key)) for key in marks])
            return member.kv.Txn(request, timeout_s)

        try:
            response = await self._connection.call(change, idempotent=False)
        except EtcdError as failed:
            if LEASE_LOST in failed.detail or COMPARISON_FAILED in failed.detail:
                return None
            raise unavailable(failed) from failed
        except ThemisServerError as error:
            if FULL in error.detail and isinstance(error.__cause__, EtcdError) and await self._unchanged_since(before):
                raise unavailable(error.__cause__) from error
            raise
        revision: int = response.header.revision
        if response.succeeded:
            marker = revision if self._marker in last else before.marker
            self._advance_mark(before, HighWaterMark(revision, revision, marker))
            return revision
        found = [_modified(one.response_range) for one in response.responses]
        self._advance_mark(before, HighWaterMark(revision, *found))
        return None

    async def _unchanged_since(self, before: HighWaterMark) -> bool:
        """Return whether the store is reachable and unchanged since `before`."""
        try:
            last = await self.get(LAST_CHANGE)
        except ThemisServerError:
            return False
        return last is not None and last.revision == before.last_change

    # Leases

    async def grant_lease(self, ttl_s: float) -> int:
        """Start a lease that ends unless it is kept alive; etcd counts whole seconds."""

        def grant(member: Member, timeout_s: float) -> Any:
            return member.lease.LeaseGrant(rpc.LeaseGrantRequest(TTL=math.ceil(ttl_s)), timeout_s)

        # If a retry grants a second lease, the first one expires unused.
        granted: int = (await self._connection.repeat(grant)).ID
        return granted

    async def keep_lease(self, lease: int, ttl_s: float) -> bool:
        """Keep a lease alive for as long as it was granted for; False if it has ended."""

        def keep(member: Member, timeout_s: float) -> Any:
            responses = member.lease.LeaseKeepAlive(iter([rpc.LeaseKeepAliveRequest(ID=lease)]), timeout_s)
            return next(iter(responses)).TTL

        alive: int = await self._connection.repeat(keep)
        return alive > 0

    async def end_lease(self, lease: int) -> None:
        """End a lease and remove its keys."""
        await self._connection.revoke(lease)

    # Watching

    async def watch(self, prefix: str, after_revision: int) -> AsyncIterator[WatchEvent]:
        """Yield the changes under `prefix` after a revision, in order and indefinitely; raises `Compacted`.

        A broken stream (a member stops, restarts or is partitioned) is reopened on the next member after the last
        revision read; etcd never splits a revision across responses. Raises metadata_outdated if the store was rolled
        back.
        """
        seen = after_revision
        while True:
            attempt = self._connection.attempt
            create = rpc.WatchCreateRequest(**self._keys.span(prefix), start_revision=seen + 1)
            stream: WatchStream | None = None
            try:
                stream = self._connection.stream(rpc.WatchRequest(create_request=create))
                while True:
                    response = await stream.next()
                    if response.compact_revision:
                        raise Compacted(f"etcd has compacted the changes up to revision {response.compact_revision}")
                    if response.canceled:
                        raise EtcdError(
                            "UNAVAILABLE", response.cancel_reason or "the watch was cancelled", not_applied=True
                        )
                    if response.created:
                        # Check for a rollback only now that the watch exists, so that the store cannot be swapped in
                        # between. A watch on a rolled-back store would stay silent until that store caught up.
                        await self._check_history(seen)
                    self.require_accepted()
                    # Resolved first, so that nobody sees a part of a transaction while a value is fetched.
                    for event in [await self._event(one) for one in response.events]:
                        yield event
                    if response.events:
                        seen = response.events[-1].kv.mod_revision
            except EtcdError as failed:
                _log.warning("etcd.watch.broken", prefix=prefix, why=failed.detail, after_revision=seen)
                self._connection.fail_over(attempt)
                await asyncio.sleep(_REWATCH_S)
            finally:
                if stream is not None:
                    stream.cancel()

    async def _event(self, event: Any) -> WatchEvent:
        data = None if event.type == event.DELETE else await self._value(event.kv)
        return WatchEvent(self._keys.name(event.kv.key), data, event.kv.mod_revision)

    async def _check_history(self, revision: int) -> None:
        """Raise metadata_outdated or `Compacted` unless the store continues a revision; `EtcdError` if it is down."""
        try:
            written_back = await self.get(WRITTEN_BACK)
        except ThemisServerError as error:
            if error.code != ErrorCode.METADATA_UNAVAILABLE:
                raise
            raise EtcdError("UNAVAILABLE", error.detail, not_applied=True) from error
        if written_back is not None and written_back.revision > revision:
            raise Compacted(f"the metadata was written back at revision {written_back.revision}")

    # The high-water mark

    def require_accepted(self) -> None:
        """Raise metadata_outdated while there is a `rejection`."""
        if self.rejection:
            raise outdated(self.rejection)

    async def marks(self) -> StoreMarks:
        """Return the store's marks, even if it is rejected."""
        keys = self._keys
        markers, last = await self._connection.read(keys.scan(MARKERS), keys.get(LAST_CHANGE))
        by_node = {keys.name(kv.key).removeprefix(MARKERS): kv.mod_revision for kv in markers.kvs}
        return StoreMarks(last.header.revision, _modified(last), by_node)

    async def update_marker(self) -> None:
        """Write this node's marker if it has seen a later change of a tracked key; call it periodically."""
        if self._tracked_revision > self.seen.marker:
            await self.put(self._marker, b"")

    def _advance_mark(self, before: HighWaterMark, stored: HighWaterMark) -> None:
        """Advance the high-water mark from a response; raises metadata_outdated if the store was rolled back.

        Responses to concurrent calls arrive in any order, so each is compared with the mark at the start of its call.
        """
        if before.exceeds(stored):
            raise outdated(
                f"{OLDER}: etcd is at revision {stored.revision}, its last change at {stored.last_change} and this "
                f"node's marker at {stored.marker}, instead of {before.revision}, {before.last_change} and "
                f"{before.marker}; bring back a current etcd, or run `metadata write-back`"
            )
        known, self.seen = self.seen, self.seen.merged(stored)
        if stored.marker > known.marker:
            self._save()  # before anything is stored under a new collection id
        elif stored.last_change > known.last_change and self._save_timer is None:
            self._save_timer = asyncio.get_running_loop().call_later(_SAVE_AFTER_S, self._save)

    def _save(self) -> None:
        if self._save_timer is not None:
            self._save_timer.cancel()
            self._save_timer = None
        try:
            save_mark(self._local, self.seen)
        except DiskFull as full:  # drops must go on, and the next change saves it again
            _log.warning("etcd.mark.unsaved", why=str(full))


def _modified(response: Any) -> int:
    """Return the revision of the key that a range has read; 0 if it does not exist."""
    revision: int = response.kvs[0].mod_revision if response.kvs else 0
    return revision
