"""Stores the idempotency records of plain writes in generations, which are deleted whole.

A pool writes to its current generation. Once the previous one has expired, or is not needed for the pool's limit, one
range deletion removes it and a new generation begins. So a record costs one row, and a lookup two reads.
"""

from __future__ import annotations

from heapq import heappop, heappush
from typing import Final

import msgspec

from themis_server.statemachine.commands.pools import KeyOrigin, Pool
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

_COHORTS: Final = 64
"""A pool of callers' keys counts them in so many groups, and so may admit a 64th more than its limit."""
_CALLER: Final = int(KeyOrigin.CALLER)


class _Summary(msgspec.Struct, array_like=True):
    """The generations of one pool. Stored: fields are only ever appended."""

    generation: int = 1
    records: int = 0
    expires_ms: int = 0
    """How many records the current generation has got, and the latest expiry of any."""
    previous_expires_ms: int = 0
    """That expiry when the current generation began; 0 in the first."""
    cohorts: list[tuple[int, int]] = []
    """For callers' keys: the latest expiry and the number of consecutive records, oldest first."""
    counted: int = 0
    """The sum of those numbers."""


_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(_Summary).decode


class RecordGenerations:
    """The generations of one shard. Every decision follows from the stored state."""

    def __init__(self, shard: int, reader: Reader) -> None:
        self._shard = shard
        prefix = self._summaries_prefix = keys.pool_generations(shard, b"")
        rows = reader.scan(prefix, keys.after_prefix(prefix))
        self._pools = {key[len(prefix) :]: _decode(row) for key, row in rows}
        self._changed: dict[bytes, _Summary] = {}
        self._prefixes: dict[bytes, list[bytes]] = {}
        """By tenant, the key prefixes of its generations."""
        self._current: dict[bytes, bytes] = {}
        """By pool, that of its current one."""
        for pool_id in self._pools:
            self._list_prefixes(pool_id[1:])
        self._heap = sorted([(summary.expires_ms, pool_id) for pool_id, summary in self._pools.items()])
        """Every pool once, with a time no later than its last expiry."""

    def find(self, pool_id: bytes, digest: bytes, overlay: Overlay) -> tuple[bytes, bytes] | None:
        """Return the key and the value of a record. A retry may have another origin, but has the same tenant."""
        for prefix in self._prefixes.get(pool_id[1:], ()):
            if (stored := overlay.get(prefix + digest)) is not None:
                return prefix + digest, stored
        return None

    def _list_prefixes(self, tenant: bytes) -> None:
        self._prefixes.pop(tenant, None)
        for pool_id in [bytes([origin]) + tenant for origin in KeyOrigin]:
            if (summary := self._pools.get(pool_id)) is not None:
                ages = range(2 if summary.previous_expires_ms else 1)
                prefixes = [keys.idempotency_generation(self._shard, pool_id, summary.generation - age) for age in ages]
                self._current[pool_id] = prefixes[0]
                self._prefixes.setdefault(tenant, []).extend(prefixes)

    def usage(self, pool_id: bytes, now_ms: int) -> tuple[int, int]:
        """Return at least how many of a caller's keys have not expired, and by when the next will have."""
        if (summary := self._pools.get(pool_id)) is not None:
            later = summary.counted
            for expires_ms, count in summary.cohorts:
                later -= count
                if expires_ms > now_ms:  # of this cohort, only its last record is sure to be left
                    return later + 1, expires_ms
        return 0, 0

    def add(self, pool: Pool, digest: bytes, stored: bytes, expires_ms: int, now_ms: int, overlay: Overlay) -> None:
        """Store a record. `flush` must follow."""
        if (summary := self._pools.get(pool.id)) is None:
            summary = self._pools[pool.id] = _Summary()
            self._list_prefixes(pool.id[1:])
            heappush(self._heap, (expires_ms, pool.id))
        elif summary.previous_expires_ms <= now_ms or (summary.records >= pool.records_max and pool.id[0] != _CALLER):
            self._rotate(pool.id, summary, overlay)
        overlay.pending[self._current[pool.id] + digest] = stored
        summary.records += 1
        summary.expires_ms = max(summary.expires_ms, expires_ms)
        self._changed[pool.id] = summary

    def count(self, pool: Pool, expires_ms: int, now_ms: int) -> None:
        """Count a new key of a caller, whose record has been added."""
        summary = self._pools[pool.id]
        cohorts = summary.cohorts
        while cohorts and cohorts[0][0] <= now_ms:
            summary.counted -= cohorts.pop(0)[1]
        summary.counted += 1
        if cohorts and (cohorts[-1][1] < pool.records_max // _COHORTS or len(cohorts) > 2 * _COHORTS):
            cohorts[-1] = max(cohorts[-1][0], expires_ms), cohorts[-1][1] + 1
        else:
            cohorts.append((expires_ms, 1))

    def _rotate(self, pool_id: bytes, summary: _Summary, overlay: Overlay) -> None:
        if summary.previous_expires_ms:
            prefix = keys.idempotency_generation(self._shard, pool_id, summary.generation - 1)
            overlay.delete_range(prefix, keys.after_prefix(prefix))
        summary.generation += 1
        summary.records, summary.previous_expires_ms = 0, max(summary.expires_ms, 1)
        self._list_prefixes(pool_id[1:])

    def flush(self, now_ms: int, overlay: Overlay) -> None:
        """At the end of an entry, store what its records have changed, and delete a pool whose records have expired."""
        if not self._changed:
            return
        for pool_id, summary in self._changed.items():
            overlay.pending[self._summaries_prefix + pool_id] = _encode(summary)
        self._changed.clear()
        while self._heap and self._heap[0][0] <= now_ms:
            at_ms, pool_id = heappop(self._heap)
            if (last_ms := self._pools[pool_id].expires_ms) == at_ms:
                self._delete(pool_id, overlay)
                return
            heappush(self._heap, (last_ms, pool_id))

    def _delete(self, pool_id: bytes, overlay: Overlay) -> None:
        prefix = keys.idempotency(self._shard, pool_id)
        overlay.delete_range(prefix, keys.after_prefix(prefix))
        overlay.delete(self._summaries_prefix + pool_id)
        del self._pools[pool_id], self._current[pool_id]
        self._list_prefixes(pool_id[1:])
