"""The `MetadataStore` implementation on etcd.

Keys are prefixed with the cluster name, as in `/themis/{cluster}/topology`. Every transaction also writes
`/themis/{cluster}#last-change` and requires its revision to be at least the one this node has seen. An etcd restored
from an old backup therefore rejects, within the transaction, every change from a node that knew the newer state.
Nothing is overwritten and no id is reused, regardless of the state of that node's watch. The high-water mark survives
restarts.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import AsyncIterator, Sequence
from typing import Any, Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.etcd.connection import (
    FULL,
    EtcdConnection,
    EtcdError,
    EtcdSettings,
    Member,
    WatchStream,
    rpc,
)
from themis_server.metadata.fencing import OLDER, outdated
from themis_server.metadata.local_cache import InMemoryCache, LocalCache
from themis_server.metadata.store import Compacted, Delete, LeaseLost, Listing, Put, Value, WatchEvent
from themis_server.observability.log import get_logger

NAME: Final = "etcd"
_LAST_CHANGE: Final = "#last-change"
_SAVE_AFTER_S: Final = 0.5
_REWATCH_S: Final = 0.1
LEASE_LOST: Final = "requested lease not found"
_TOO_MANY_OPS: Final = "too many operations"

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class _HighWaterMark(msgspec.Struct, frozen=True):
    """The highest revisions that a node has seen: of etcd as a whole, and of the `last-change` key."""

    revision: int = 0
    last_change: int = 0


class EtcdStore:
    """A `MetadataStore` in etcd. Event loop only; must be closed.

    Args:
        settings: How to connect.
        prefix: The prefix of all keys, for example `/themis/mycluster`.
        local: Persists the high-water mark.
    """

    def __init__(self, settings: EtcdSettings, prefix: str, local: LocalCache | None = None) -> None:
        self._connection = EtcdConnection(settings)
        self._prefix = prefix.rstrip("/")
        self._local: LocalCache = InMemoryCache() if local is None else local
        self._seen = _HighWaterMark(*load_high_water_mark(self._local))
        self._save_timer: asyncio.TimerHandle | None = None

    @property
    def seen(self) -> tuple[int, int]:
        """The high-water mark: the store's revision, and that of the last change made by any node."""
        return self._seen.revision, self._seen.last_change

    async def close(self) -> None:
        """Close the connections; watches end."""
        if self._save_timer is not None:
            self._save_timer.cancel()
            self._save()
        await self._connection.close()

    # Reading

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        """Return the value at `key`."""
        _, found = await self._range(rpc.RangeRequest(key=self._key(key)))
        return None if not found else Value(found[0].value, found[0].mod_revision)

    async def list(self, prefix: str, *, stale: bool = False) -> Listing:
        """Return everything under `prefix`, in key order."""
        start = self._key(prefix)
        header, found = await self._range(
            rpc.RangeRequest(key=start, range_end=prefix_end(start), sort_order=rpc.RangeRequest.ASCEND)
        )
        return Listing({self._name(kv.key): Value(kv.value, kv.mod_revision) for kv in found}, header.revision)

    async def _range(self, request: Any) -> tuple[Any, Any]:
        """Read a range, then `last-change`: if the store is not rolled back now, it was not for the range either.

        This is not one transaction because many etcd releases reject even read-only transactions when full.
        """

        def read(member: Member, timeout_s: float) -> Any:
            deadline_s = time.monotonic() + timeout_s
            response = member.kv.Range(request, timeout_s)
            return response, member.kv.Range(self._last_change_range(), max(0.05, deadline_s - time.monotonic()))

        before = self._seen
        response, marker = await self._call(read, idempotent=True)
        self._advance_mark(before, marker.header.revision, marker.kvs[0].mod_revision if marker.kvs else 0)
        return response.header, response.kvs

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

    async def _change(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        before = self._seen
        last = {op.key: op for op in ops}  # etcd allows each key once per transaction; the last operation wins
        request = rpc.TxnRequest(
            compare=[
                *[_compare(self._key(key), rpc.Compare.EQUAL, revision) for key, revision in compares.items()],
                _compare(self._key(_LAST_CHANGE), rpc.Compare.GREATER, before.last_change - 1),
            ],
            success=[
                *[self._operation(op) for op in last.values()],
                rpc.RequestOp(request_put=rpc.PutRequest(key=self._key(_LAST_CHANGE))),
            ],
            failure=[rpc.RequestOp(request_range=self._last_change_range())],
        )

        def change(member: Member, timeout_s: float) -> Any:
            return member.kv.Txn(request, timeout_s)

        try:
            response = await self._call(change, idempotent=False)
        except EtcdError as failed:
            if LEASE_LOST in failed.detail:
                return None
            raise unavailable(failed) from failed
        except ThemisServerError as error:
            if FULL in error.detail and isinstance(error.__cause__, EtcdError) and await self._unchanged_since(before):
                raise unavailable(error.__cause__) from error
            raise
        revision: int = response.header.revision
        if response.succeeded:
            self._advance_mark(before, revision, revision)
            return revision
        found = response.responses[0].response_range.kvs
        self._advance_mark(before, revision, found[0].mod_revision if found else 0)
        return None

    async def _unchanged_since(self, before: _HighWaterMark) -> bool:
        """Return whether the store is reachable and unchanged since `before`."""
        try:
            _, last = await self._range(self._last_change_range())
        except ThemisServerError:
            return False
        return bool(last) and last[0].mod_revision == before.last_change

    def _operation(self, op: Put | Delete) -> Any:
        if isinstance(op, Put):
            put = rpc.PutRequest(key=self._key(op.key), value=op.data, lease=op.lease)
            return rpc.RequestOp(request_put=put)
        return rpc.RequestOp(request_delete_range=rpc.DeleteRangeRequest(key=self._key(op.key)))

    # Leases

    async def grant_lease(self, ttl_s: float) -> int:
        """Start a lease that ends unless it is kept alive; etcd counts whole seconds."""

        def grant(member: Member, timeout_s: float) -> Any:
            return member.lease.LeaseGrant(rpc.LeaseGrantRequest(TTL=math.ceil(ttl_s)), timeout_s)

        # If a retry grants a second lease, the first one expires unused.
        granted: int = (await self._call(grant, idempotent=True)).ID
        return granted

    async def keep_lease(self, lease: int, ttl_s: float) -> bool:
        """Keep a lease alive for as long as it was granted for; False if it has ended."""

        def keep(member: Member, timeout_s: float) -> Any:
            responses = member.lease.LeaseKeepAlive(iter([rpc.LeaseKeepAliveRequest(ID=lease)]), timeout_s)
            return next(iter(responses)).TTL

        alive: int = await self._call(keep, idempotent=True)
        return alive > 0

    async def end_lease(self, lease: int) -> None:
        """End a lease and remove its keys."""

        def end(member: Member, timeout_s: float) -> Any:
            return member.lease.LeaseRevoke(rpc.LeaseRevokeRequest(ID=lease), timeout_s)

        try:
            await self._call(end, idempotent=True)
        except EtcdError as failed:
            if LEASE_LOST not in failed.detail:
                raise unavailable(failed) from failed

    # Watching

    async def watch(self, prefix: str, after_revision: int) -> AsyncIterator[WatchEvent]:
        """Yield the changes under `prefix` after a revision, in order and indefinitely; raises `Compacted`.

        A broken stream (a member stops, restarts or is partitioned) is reopened on the next member after the last
        revision read; etcd never splits a revision across responses. Raises metadata_outdated if the store was rolled
        back.
        """
        seen = after_revision
        start = self._key(prefix)
        while True:
            attempt = self._connection.attempt
            create = rpc.WatchCreateRequest(key=start, range_end=prefix_end(start), start_revision=seen + 1)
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
                        await self._check_not_rolled_back()
                    for event in response.events:
                        deleted = event.type == event.DELETE
                        yield WatchEvent(
                            self._name(event.kv.key), None if deleted else event.kv.value, event.kv.mod_revision
                        )
                    if response.events:
                        seen = response.events[-1].kv.mod_revision
            except EtcdError as failed:
                _log.warning("etcd.watch.broken", prefix=prefix, why=failed.detail, after_revision=seen)
                self._connection.fail_over(attempt)
                await asyncio.sleep(_REWATCH_S)
            finally:
                if stream is not None:
                    stream.cancel()

    async def _check_not_rolled_back(self) -> None:
        """Raise metadata_outdated if the store was rolled back, or `EtcdError` if it is unreachable."""
        try:
            await self.get(_LAST_CHANGE)
        except ThemisServerError as error:
            if error.code != ErrorCode.METADATA_UNAVAILABLE:
                raise
            raise EtcdError("UNAVAILABLE", error.detail, not_applied=True) from error

    # The high-water mark

    def _advance_mark(self, before: _HighWaterMark, revision: int, last_change: int) -> None:
        """Advance the high-water mark from a response; raises metadata_outdated if the store was rolled back.

        Responses to concurrent calls arrive in any order, so each is compared with the mark at the start of its call.
        """
        if revision < before.revision or last_change < before.last_change:
            raise outdated(
                f"{OLDER}: etcd is at revision {revision}, its last change at {last_change}; this node has seen "
                f"{before.revision} and {before.last_change}"
            )
        known = self._seen
        self._seen = _HighWaterMark(max(revision, known.revision), max(last_change, known.last_change))
        if last_change > known.last_change and self._save_timer is None:
            self._save_timer = asyncio.get_running_loop().call_later(_SAVE_AFTER_S, self._save)

    def _save(self) -> None:
        self._save_timer = None
        self._local.save(NAME, msgspec.msgpack.encode(self._seen))

    async def _call(self, operation: Any, *, idempotent: bool) -> Any:
        try:
            return await self._connection.call(operation, idempotent=idempotent)
        except EtcdError as failed:
            if LEASE_LOST in failed.detail or not idempotent:
                raise
            raise unavailable(failed) from failed

    # Keys

    def _key(self, key: str) -> bytes:
        return (self._prefix + key).encode()

    def _name(self, key: bytes) -> str:
        return key.decode()[len(self._prefix) :]

    def _last_change_range(self) -> Any:
        return rpc.RangeRequest(key=self._key(_LAST_CHANGE))


def _compare(key: bytes, result: Any, revision: int) -> Any:
    """Return the condition that a key was last modified at a revision (0: never), or after it."""
    return rpc.Compare(key=key, target=rpc.Compare.MOD, result=result, mod_revision=revision)


def load_high_water_mark(local: LocalCache) -> tuple[int, int]:
    """Return the persisted high-water mark (`EtcdStore.seen`), or zeros if there is none."""
    saved = local.load(NAME)
    seen = _HighWaterMark() if saved is None else msgspec.msgpack.decode(saved, type=_HighWaterMark)
    return seen.revision, seen.last_change


def prefix_end(prefix: bytes) -> bytes:
    """Return the smallest key above every key that begins with `prefix`, which is text and so has no byte 0xff."""
    return prefix[:-1] + bytes([prefix[-1] + 1])


def unavailable(failed: EtcdError) -> ThemisServerError:
    """Convert an etcd rejection to a metadata_unavailable error."""
    detail = f"etcd rejected a request: {failed.detail}"
    if _TOO_MANY_OPS in failed.detail:
        detail += "; start etcd with a larger --max-txn-ops"
    return ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, detail, retry_after_s=1)
