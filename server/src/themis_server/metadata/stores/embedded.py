"""The embedded metadata store: Raft group 0, replicated in the same way as a shard.

Every node has a replica of group 0 and serves listings and watches from it. Linearizable reads first wait for a read
barrier. Writes go through the leader and return once the local replica has applied them.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import takewhile

from themis_server.errors import ErrorCode, ThemisServerError, data_damaged
from themis_server.metadata.stores.limits import fits_etcd
from themis_server.metadata.stores.protocol import Compacted, Delete, LeaseLost, Listing, Put, Value, WatchEvent
from themis_server.statemachine import meta
from themis_server.statemachine.commands.command import (
    Command,
    Compare,
    LeaseEnd,
    LeaseGrant,
    MetadataOp,
    MetadataTransaction,
    Result,
    TransactionResult,
    encode_command,
)
from themis_server.storage.engine import Reader
from themis_server.storage.errors import CorruptionError

_RETAINED_EVENTS = 4096
_RETAINED_BYTES = 4 << 20
"""An event can hold a whole topology. The newest changes are retained whatever their size."""
_CATCH_UP_S = 5.0


async def _no_barrier() -> None:
    """The no-op read barrier of a single-voter group, whose local state is always current."""


@contextmanager
def _reading() -> Iterator[None]:
    try:
        yield
    except CorruptionError:
        raise ThemisServerError(
            ErrorCode.METADATA_UNAVAILABLE, data_damaged("the metadata").detail, retry_after_s=1
        ) from None


class EmbeddedStore:
    """A `MetadataStore` on this node's replica of group 0. Event loop only.

    Args:
        engine: Holds the replica's state.
        change: Proposes an encoded command to the leader of group 0; returns its result or raises a
            `ThemisServerError` (no_leader: nothing happened; outcome_unknown).
        barrier: Returns once the replica has everything acknowledged before the call; raises likewise.
        catch_up_s: How long to wait for a committed change to reach the local replica.
        has_etcd_limits: Whether to reject the transactions that etcd would reject; for tests.

    The node calls `publish` with the changes applied by the state machine of group 0, before the proposer gets its
    response, and `on_snapshot_installed` after a snapshot.
    """

    def __init__(
        self,
        engine: Reader,
        change: Callable[[bytes], Awaitable[Result | None]],
        barrier: Callable[[], Awaitable[object]] = _no_barrier,
        *,
        catch_up_s: float = _CATCH_UP_S,
        has_etcd_limits: bool = False,
    ) -> None:
        self._has_etcd_limits = has_etcd_limits
        self._engine = engine
        self._propose = change
        self._barrier = barrier
        self._catch_up_s = catch_up_s
        self._events: deque[WatchEvent] = deque()
        self._event_bytes = 0
        self._revision = self._compacted_revision = 0
        self._published = asyncio.Event()
        self.on_snapshot_installed()

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        """Return the value at `key`; with `stale` as the local replica has it."""
        if not stale:
            await self._barrier()
        with _reading():
            stored = meta.read(self._engine, key)
        return None if stored is None else Value(stored.value, stored.revision)

    async def list(self, prefix: str, *, stale: bool = False) -> Listing:
        """Return everything under `prefix`, in key order; with `stale` as the local replica has it."""
        if not stale:
            await self._barrier()
        # Another thread applies entries. Read the revision first, so that a watch from it repeats concurrent changes
        # instead of missing them.
        with _reading():
            revision = meta.read_revision(self._engine)
            found = meta.read_prefix(self._engine, prefix)
        return Listing({key: Value(stored.value, stored.revision) for key, stored in found.items()}, revision)

    async def put(self, key: str, data: bytes, *, lease: int = 0) -> int:
        """Set `key` unconditionally and return the revision. Raises `LeaseLost`.

        A leased put returns as soon as the leader has applied it; see `keep_lease`.
        """
        result = await self._change(MetadataTransaction((), (MetadataOp(key, data, lease),)), wait_local=not lease)
        if not result.succeeded:
            raise LeaseLost(f"lease {lease} has ended")
        return result.revision

    async def delete(self, key: str) -> int:
        """Remove `key`; return the revision."""
        return (await self._change(MetadataTransaction((), (MetadataOp(key, None),)))).revision

    async def transaction(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        """Make all changes if every key is at the revision given; return the new revision, None if one is not."""
        if self._has_etcd_limits and not fits_etcd(compares, ops):
            detail = f"{len(compares)} comparisons and {len(ops)} operations exceed etcd's --max-request-bytes"
            raise ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, detail)
        changes = tuple(
            MetadataOp(op.key, op.data, op.lease) if isinstance(op, Put) else MetadataOp(op.key, None) for op in ops
        )
        result = await self._change(
            MetadataTransaction(tuple(Compare(key, at) for key, at in compares.items()), changes),
            wait_local=bool(changes),
        )
        return result.revision if result.succeeded else None

    async def watch(self, prefix: str, after_revision: int) -> AsyncIterator[WatchEvent]:
        """Yield the changes under `prefix` after a revision, in order and indefinitely; raises `Compacted`."""
        seen = after_revision
        while True:
            published = self._published
            if seen < self._compacted_revision:
                raise Compacted(f"changes up to revision {self._compacted_revision} have been compacted")
            fresh = self._events_after(seen)
            for event in fresh:
                if event.key.startswith(prefix):
                    yield event
            if fresh:
                seen = fresh[-1].revision
            else:
                await published.wait()

    def _events_after(self, revision: int) -> Sequence[WatchEvent]:
        return [*takewhile(lambda event: event.revision > revision, reversed(self._events))][::-1]

    async def grant_lease(self, ttl_s: float) -> int:
        """Grant a lease; returns as soon as the leader has applied it (see `keep_lease`)."""
        return (await self._change(LeaseGrant(0, round(ttl_s * 1000)), wait_local=False)).lease

    async def keep_lease(self, lease: int, ttl_s: float) -> bool:
        """Renew a lease for another `ttl_s`; return False if it has ended.

        Does not wait for the local replica: a node whose replica cannot keep up (a full disk) is still alive.
        """
        return (await self._change(LeaseGrant(lease, round(ttl_s * 1000)), wait_local=False)).succeeded

    async def end_lease(self, lease: int) -> None:
        """End a lease and remove its keys."""
        await self._change(LeaseEnd(lease))

    def leases(self) -> Sequence[meta.Lease]:
        """Return the leases as the local replica has them."""
        with _reading():
            return meta.leases(self._engine)

    async def expire_lease(self, lease: meta.Lease) -> None:
        """End a lease and remove its keys, unless it was kept alive since it was read."""
        if (await self._change(meta.expiry(lease))).succeeded:
            await self._change(LeaseEnd(lease.number, only_if_expired=True))

    def publish(self, changes: Sequence[meta.MetadataChange]) -> None:
        """Let watchers see applied changes, in the order in which they were applied."""
        fresh = [change for change in changes if change.revision > self._revision]
        if not fresh:
            return
        if fresh[0].revision > self._revision + 1:
            self._compact(fresh[0].revision - 1)
        for change in fresh:
            self._events.append(WatchEvent(change.key, change.value, change.revision))
            self._event_bytes += len(change.value or b"")
        while len(self._events) > _RETAINED_EVENTS or (
            self._event_bytes > _RETAINED_BYTES and len(self._events) > len(fresh)
        ):
            oldest = self._events.popleft()
            self._event_bytes -= len(oldest.data or b"")
            self._compacted_revision = oldest.revision
        self._revision = fresh[-1].revision
        self._wake()

    def on_snapshot_installed(self) -> None:
        """Handle a snapshot that replaced the replica's state; watchers must list again."""
        with suppress(CorruptionError):  # called again after the repair
            self._compact(meta.read_revision(self._engine))
        self._wake()

    def _compact(self, revision: int) -> None:
        self._events.clear()
        self._event_bytes = 0
        self._revision = self._compacted_revision = max(self._revision, revision)

    def _wake(self) -> None:
        self._published.set()
        self._published = asyncio.Event()

    async def _change(self, command: Command, *, wait_local: bool = True) -> TransactionResult:
        result = await self._propose(encode_command(command))
        assert isinstance(result, TransactionResult)
        if wait_local:  # an empty transaction advances the revision but produces no watch event
            await self._wait_for_revision(result.revision)
        return result

    async def _wait_for_revision(self, revision: int) -> None:
        """Wait until the local replica has applied `revision`."""
        if self._revision >= revision:
            return
        try:
            async with asyncio.timeout(self._catch_up_s):
                while self._revision < revision:
                    await self._published.wait()
        except TimeoutError:
            raise ThemisServerError(
                ErrorCode.OUTCOME_UNKNOWN,
                f"a change of the metadata has not reached this node within {self._catch_up_s:g} s",
            ) from None
