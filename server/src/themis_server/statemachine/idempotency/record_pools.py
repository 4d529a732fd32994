"""Pools of idempotency records, which keep one tenant's writes from evicting the records of another.

A pool has the records of one tenant and one `KeyOrigin` in a shard, with its own limit. This module keeps
those of transactions and queries, in an index by expiry; `record_generations` keeps those of plain writes.
"""

from __future__ import annotations

import struct
from dataclasses import dataclass
from heapq import heappop, heappush
from typing import Final

from themis_server.statemachine.commands.pools import GENERATED_ORIGIN, Pool
from themis_server.statemachine.idempotency.expiry_queue import DIGEST, ExpiryQueue, expiry_of
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

EVICTIONS_PER_WRITE: Final = 2
_SUMMARY: Final = struct.Struct(">QQ")


@dataclass(slots=True)
class _PoolState:
    key: bytes
    prefix: bytes
    records: int
    oldest_ms: int
    expiries: ExpiryQueue


class RecordPools:
    """Counts, indexes and evicts a shard's records that have a pool. Every decision follows from the stored state."""

    def __init__(self, shard: int, reader: Reader) -> None:
        self._shard = shard
        self._records_prefix = keys.idempotency(shard, b"")
        self._pools: dict[bytes, _PoolState] = {}
        self._heap: list[tuple[int, bytes]] = []
        """(time, pool), for every pool with a time no later than its earliest expiry."""
        self._scheduled: dict[bytes, int] = {}
        """The time of each pool's valid entry in the heap."""
        prefix = keys.record_pool(shard, b"")
        for key, summary in reader.scan(prefix, keys.after_prefix(prefix)):
            self._open(key[len(prefix) :], *_SUMMARY.unpack(summary))

    def usage(self, pool_id: bytes) -> tuple[int, int]:
        """Return how many records a pool has, and when the next expires."""
        state = self._pools.get(pool_id)
        return (0, 0) if state is None else (state.records, state.oldest_ms)

    @property
    def next_expiry_ms(self) -> int | None:
        """No record expires before this; None if there is none."""
        return self._heap[0][0] if self._heap else None

    def add_and_evict(self, pool: Pool, digest: bytes, expires_ms: int, now_ms: int, overlay: Overlay) -> None:
        """Do the same as `add` and then `evict`.

        Under a lasting load the pool is full, so the new record takes the place of the oldest and the count stays.
        """
        state, pending = self._pools.get(pool.id), overlay.pending
        if state is None or state.records != pool.records_max or pool.id[0] < GENERATED_ORIGIN:
            self.add(pool.id, digest, expires_ms, overlay)
            if state is None or state.records > pool.records_max or self._heap[0][0] <= now_ms:
                self.evict(pool, now_ms, overlay)
            return
        key = state.prefix + expires_ms.to_bytes(8) + digest
        pending[key] = b""
        oldest, state.oldest_ms = state.expiries.push_pop(key, overlay)
        pending[oldest] = pending[self._records_prefix + oldest[DIGEST]] = None
        pending[state.key] = _SUMMARY.pack(state.records, state.oldest_ms)
        if self._heap[0][0] <= now_ms:
            self.evict(pool, now_ms, overlay, EVICTIONS_PER_WRITE - 1)

    def add(self, pool_id: bytes, digest: bytes, expires_ms: int, overlay: Overlay) -> None:
        """Account for a stored record."""
        state = self._pools.get(pool_id) or self._open(pool_id, 0, expires_ms)
        key = state.prefix + expires_ms.to_bytes(8) + digest
        overlay.put(key, b"")
        state.expiries.add(key)
        state.records += 1
        if expires_ms < state.oldest_ms:
            state.oldest_ms = expires_ms
            self._schedule(pool_id, expires_ms)
        overlay.put(state.key, _SUMMARY.pack(state.records, state.oldest_ms))

    def remove(self, pool_id: bytes, digest: bytes, expires_ms: int, overlay: Overlay) -> None:
        """Account for a record that is deleted or replaced."""
        state = self._pools[pool_id]
        key = state.prefix + expires_ms.to_bytes(8) + digest
        overlay.delete(key)
        state.expiries.discard(key)
        state.records -= 1
        if state.records:
            if expires_ms == state.oldest_ms:
                state.oldest_ms = expiry_of(state.expiries.first(overlay, 1)[0])
            overlay.put(state.key, _SUMMARY.pack(state.records, state.oldest_ms))
        else:
            overlay.delete(state.key)
            del self._pools[pool_id]

    def evict(self, written: Pool, now_ms: int, overlay: Overlay, count: int = EVICTIONS_PER_WRITE) -> None:
        """Delete a few records: the excess of the pool that was written to, or else the expired ones of any."""
        for _ in range(count):
            pool_id = written.id if self._has_excess(written, now_ms) else self._next_expired(now_ms)
            if pool_id is None:
                return
            (key,) = self._pools[pool_id].expiries.first(overlay, 1)
            overlay.delete(self._records_prefix + key[DIGEST])
            self.remove(pool_id, key[DIGEST], expiry_of(key), overlay)

    def _has_excess(self, pool: Pool, now_ms: int) -> bool:
        state = self._pools.get(pool.id)
        if state is None or state.records <= pool.records_max:
            return False
        return pool.id[0] >= GENERATED_ORIGIN or state.oldest_ms <= now_ms

    def _next_expired(self, now_ms: int) -> bytes | None:
        """Return the pool with the earliest expiry, if that has passed."""
        while self._heap and self._heap[0][0] <= now_ms:
            at_ms, pool_id = self._heap[0]
            state = self._pools.get(pool_id)
            if state is not None and state.oldest_ms == at_ms:
                return pool_id
            heappop(self._heap)
            if self._scheduled.get(pool_id) == at_ms:
                del self._scheduled[pool_id]
                if state is not None:
                    self._schedule(pool_id, state.oldest_ms)
        return None

    def _schedule(self, pool_id: bytes, at_ms: int) -> None:
        if pool_id not in self._scheduled or at_ms < self._scheduled[pool_id]:
            self._scheduled[pool_id] = at_ms
            heappush(self._heap, (at_ms, pool_id))

    def _open(self, pool_id: bytes, records: int, oldest_ms: int) -> _PoolState:
        prefix = keys.pool_expiry_prefix(self._shard, pool_id)
        expiries = ExpiryQueue(prefix + oldest_ms.to_bytes(8), keys.after_prefix(prefix))
        self._pools[pool_id] = _PoolState(keys.record_pool(self._shard, pool_id), prefix, records, oldest_ms, expiries)
        self._schedule(pool_id, oldest_ms)
        return self._pools[pool_id]
