"""Idempotency records: results of writes, stored in the replicated state so that any leader can replay them.

A record stays until it expires, or until its pool evicts it. Those of plain writes are deleted by the generation (see
`record_generations`). The others may be replaced and be large, so they are deleted one by one (see `record_pools`):
each write that adds one deletes a few that are due. Before rules version 5 there are no pools, and all records share
one limit.

The record of a batch has outcomes by position. An outcome stays true wherever its entity moves, so the records that
two shards have of one batch can be merged.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from hashlib import blake2b
from itertools import chain, compress, islice
from struct import Struct

import msgspec
from msgspec.structs import replace

from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import Mutate
from themis_server.statemachine.commands.pools import POOL_ID_BYTES, KeyOrigin, Pool, PoolFull
from themis_server.statemachine.idempotency.expiry_queue import DIGEST, ExpiryQueue, expiry_of
from themis_server.statemachine.idempotency.record_generations import RecordGenerations
from themis_server.statemachine.idempotency.record_pools import EVICTIONS_PER_WRITE, RecordPools
from themis_server.statemachine.state.machine import MachineState
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.placement import PlacementKey, placement_hashes

_UUID = Struct("16s")
_DIGEST_BYTES = 16
_SERVER, _CALLER = int(KeyOrigin.SERVER), int(KeyOrigin.CALLER)
_NO_LIMIT = 1 << 62


class Record(msgspec.Struct, array_like=True, frozen=True):
    """One recorded request: its fingerprint, its expiry (`MachineState.clock_ms`), and each write's outcome."""

    fingerprint: bytes
    expires_ms: int
    outcomes: tuple[tuple[int, int], ...]
    uuids: bytes = b""
    """The placement key of each outcome's entity, so that records can move with their range. Absent under
    rules version 0.
    """
    value: bytes = b""
    """The value set by a `CompareAndSwap`: a query's journal, or a lock. Or that of a `Receipt`."""
    batch: bytes = b""
    """The fingerprint of the whole batch, if the outcomes are those of some of its items. `fingerprint` is then that of
    the command which had exactly these items; empty if there were several.
    """
    positions: tuple[int, ...] = ()
    """Of each outcome in the batch."""
    pool: bytes = b""
    """The id of its pool, from rules version 5 on."""
    write_id: bytes = b""
    """The id that the shard gave a single write."""


_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(Record)


def checksum(value: bytes) -> bytes:
    """Return the checksum that a `CompareAndSwap` compares. A missing record has the empty value."""
    return blake2b(value, digest_size=16).digest()


def unexpired(stored: bytes, now_ms: int) -> Record | None:
    """Decode a record, unless it has expired at `now_ms` (the entry's time, not a clock's)."""
    record = _decoder.decode(stored)
    return record if record.expires_ms > now_ms else None


def value_of(stored: bytes) -> bytes:
    """Return the value of a stored record."""
    return _decoder.decode(stored).value


def with_value(stored: bytes, value: bytes) -> bytes:
    """Return a stored record with another value."""
    return _encode(replace(_decoder.decode(stored), value=value))


def hashes_of(stored: bytes) -> list[int]:
    """Return the placement hashes of the entities that a stored record refers to."""
    return placement_hashes(_decoder.decode(stored).uuids)


def are_valid(stored: Iterable[bytes]) -> bool:
    """Whether records from another shard can be stored; raises if one cannot be decoded."""
    records = map(_decoder.decode, stored)
    return all([len(one.pool) in (0, POOL_ID_BYTES) and not len(one.uuids) % UUID_BYTES for one in records])


def parts_within(ranges: HashRanges, rows: Sequence[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
    """Return what the owner of some ranges needs of stored records: of a batch, only the items in them."""
    records = [_decoder.decode(stored) for _, stored in rows]
    within = iter(ranges.contains_each(placement_hashes(b"".join([record.uuids for record in records]))))
    parts = []
    for (key, stored), record in zip(rows, records, strict=True):
        wanted = list(islice(within, len(record.uuids) // UUID_BYTES))
        if not any(wanted):
            continue
        if not record.batch or all(wanted):
            parts.append((key, stored))
            continue
        uuids = b"".join(chain.from_iterable(compress(_UUID.iter_unpack(record.uuids), wanted)))
        outcomes, positions = tuple(compress(record.outcomes, wanted)), tuple(compress(record.positions, wanted))
        part = Record(b"", record.expires_ms, outcomes, uuids, b"", record.batch, positions, record.pool)
        parts.append((key, _encode(part)))
    return parts


def _split(uuids: bytes) -> list[PlacementKey]:
    return [PlacementKey(uuids[at : at + UUID_BYTES]) for at in range(0, len(uuids), UUID_BYTES)]


def merged(own: Record, other: Record) -> Record:
    """Combine two records of one digest. Of two states of one record, `other` is the later."""
    expires_ms = max(own.expires_ms, other.expires_ms)
    if own.batch and own.batch == other.batch:
        if set(own.positions).isdisjoint(other.positions):
            outcomes, positions = own.outcomes + other.outcomes, own.positions + other.positions
            return Record(b"", expires_ms, outcomes, own.uuids + other.uuids, b"", own.batch, positions)
        items = _items(own) | _items(other)
        if len(items) == len(other.positions):
            return replace(other, expires_ms=expires_ms)
        outcomes, uuids = zip(*items.values(), strict=True)
        return Record(b"", expires_ms, outcomes, b"".join(uuids), b"", own.batch, tuple(items))
    if own.uuids == other.uuids:
        return other
    # Different requests have used the key. No fingerprint matches this record, so neither is applied again.
    return Record(b"", expires_ms, (), b"".join(dict.fromkeys(_split(own.uuids + other.uuids))))


def _items(record: Record) -> dict[int, tuple[tuple[int, int], bytes]]:
    return dict(zip(record.positions, zip(record.outcomes, _split(record.uuids), strict=True), strict=True))


def _encode(record: Record, rules_version: int = rules.NEWEST) -> bytes:
    """Leave out unused fields at the end, so that older rules versions store the bytes that their releases do."""
    if record.write_id:
        return _encoder.encode(record)
    if record.pool or record.batch:
        return _encoder.encode(msgspec.structs.astuple(record)[: -1 if record.pool else -2])
    appended = (record.uuids, record.value) if record.value else (record.uuids,) if rules_version else ()
    return _encoder.encode((record.fingerprint, record.expires_ms, record.outcomes, *appended))


class RecordWriter:
    """Stores and evicts the records of one shard."""

    def __init__(self, shard: int, reader: Reader, state: MachineState) -> None:
        self._shard = shard
        self._prefix = keys.idempotency(shard, b"")
        self._state = state
        self._pools = RecordPools(shard, reader)
        self._unpooled = ExpiryQueue(*keys.idempotency_expiry_range(shard))
        self._generations = RecordGenerations(shard, reader)
        self.flush = self._generations.flush

    def read(self, digest: bytes, pool: Pool | None, overlay: Overlay) -> bytes | None:
        """Return the stored record of a digest, which may have expired. That of a plain write needs a pool."""
        if pool is not None and (found := self._generations.find(pool.id, digest, overlay)) is not None:
            return found[1]
        return overlay.get(self._prefix + digest)

    def refusal(self, pool: Pool | None, now_ms: int) -> PoolFull | None:
        """Return why a pool takes no new record, or None."""
        if pool is None or pool.id[0] != _CALLER:
            return None
        indexed, indexed_ms = self._pools.usage(pool.id)
        plain, plain_ms = self._generations.usage(pool.id, now_ms)
        if indexed + plain < pool.records_max or not indexed + plain or (indexed and indexed_ms <= now_ms):
            return None
        return PoolFull(indexed + plain, pool.records_max, min(filter(None, (indexed_ms, plain_ms))) - now_ms)

    def store_plain(
        self, command: Mutate, digest: bytes, record: Record, replaced: bytes | None, now_ms: int, overlay: Overlay
    ) -> None:
        """Like `store`, for the outcomes of plain writes."""
        pool, state = command.pool, self._state
        if pool is None or pool.id[0] == _SERVER or state.rules < rules.RECORD_GENERATIONS:
            self.store(digest, record, replaced, pool, command.records_max, now_ms, overlay)
            return
        self._add_to_generation(digest, replace(record, pool=pool.id), replaced, pool, now_ms, overlay)
        if (due_ms := self._pools.next_expiry_ms) is not None and due_ms <= now_ms:
            self._pools.evict(pool._replace(records_max=_NO_LIMIT), now_ms, overlay)
        if state.records:
            self._evict_unpooled(now_ms, state.records, overlay)

    def _add_to_generation(
        self, digest: bytes, record: Record, replaced: bytes | None, pool: Pool, now_ms: int, overlay: Overlay
    ) -> None:
        if replaced is not None:
            self._remove(digest, replaced, overlay)
        self._generations.add(pool, digest, _encoder.encode(record), record.expires_ms, now_ms, overlay)
        if pool.id[0] == _CALLER and (replaced is None or unexpired(replaced, now_ms) is None):
            self._generations.count(pool, record.expires_ms, now_ms)

    def _remove(self, digest: bytes, stored: bytes, overlay: Overlay) -> None:
        """Delete a record, wherever it is."""
        record = _decoder.decode(stored)
        if (found := self._generations.find(record.pool, digest, overlay)) is not None:
            overlay.delete(found[0])
            return
        overlay.delete(self._prefix + digest)
        if record.pool:
            self._pools.remove(record.pool, digest, record.expires_ms, overlay)
        else:
            self._remove_unpooled(keys.idempotency_expiry(self._shard, record.expires_ms, digest), overlay)

    def store(
        self,
        digest: bytes,
        record: Record,
        replaced: bytes | None,
        pool: Pool | None,
        unpooled_max: int,
        now_ms: int,
        overlay: Overlay,
    ) -> None:
        """Store a request's outcomes in place of what `read` has returned, and evict a few records that are due."""
        if pool is None or self._state.rules < rules.RECORD_POOLS:
            self._put(digest, record, replaced, overlay)
            self._evict_unpooled(now_ms, unpooled_max, overlay)
            return
        expires_ms = pool.expiry(record.expires_ms, now_ms)
        record = replace(record, expires_ms=expires_ms, pool=pool.id)
        if replaced is None:
            is_whole = self._state.rules >= rules.RECORD_GENERATIONS
            overlay.pending[self._prefix + digest] = _encoder.encode(record) if is_whole else _encode(record)
            self._pools.add_and_evict(pool, digest, expires_ms, now_ms, overlay)
        else:
            self._put(digest, record, replaced, overlay)
            self._pools.evict(pool, now_ms, overlay)
        if self._state.records:  # any record from before the upgrade may be a caller's, so they only expire
            self._evict_unpooled(now_ms, self._state.records, overlay)

    def import_moved(self, moved: Sequence[tuple[bytes, bytes]], now_ms: int, ahead_ms: int, overlay: Overlay) -> None:
        """Store the records of a moved range by key, merged with the shard's own, even if their pools are full.

        A key is longer than a digest if its record was in a generation. This shard's clock is `ahead_ms` ahead of their
        source's.
        """
        for key, stored in moved:
            digest, record = key[DIGEST], _decoder.decode(stored)
            stored_own = self.read(digest, Pool(record.pool, _NO_LIMIT) if record.pool else None, overlay)
            record = replace(record, expires_ms=max(record.expires_ms + ahead_ms, 0))
            if stored_own is not None and (own := _decoder.decode(stored_own)).expires_ms > now_ms:
                both = replace(merged(own, record), pool=own.pool or record.pool)
                record = both if record.expires_ms > now_ms else own
            if len(key) > _DIGEST_BYTES and record.pool and self._state.rules >= rules.RECORD_GENERATIONS:
                self._add_to_generation(digest, record, stored_own, Pool(record.pool, _NO_LIMIT), now_ms, overlay)
                continue
            self._put(digest, record, stored_own, overlay)
            self._state.oldest_expiry_ms = min(self._state.oldest_expiry_ms, record.expires_ms)

    def _put(self, digest: bytes, record: Record, replaced: bytes | None, overlay: Overlay) -> None:
        if replaced is not None:
            self._remove(digest, replaced, overlay)
        overlay.pending[self._prefix + digest] = _encode(record, self._state.rules)
        if record.pool:
            self._pools.add(record.pool, digest, record.expires_ms, overlay)
        else:
            expiry = keys.idempotency_expiry(self._shard, record.expires_ms, digest)
            overlay.put(expiry, b"")
            self._unpooled.add(expiry)
            self._state.records += 1

    def _remove_unpooled(self, expiry: bytes, overlay: Overlay) -> None:
        overlay.delete(expiry)
        self._unpooled.discard(expiry)
        self._state.records -= 1

    def _evict_unpooled(self, now_ms: int, records_max: int, overlay: Overlay) -> None:
        state = self._state
        if state.records <= records_max and state.oldest_expiry_ms > now_ms:
            return
        due = self._unpooled.first(overlay, EVICTIONS_PER_WRITE + 1)
        for key in due[:EVICTIONS_PER_WRITE]:
            if expiry_of(key) > now_ms and state.records <= records_max:
                break
            self._remove_unpooled(due.pop(0), overlay)
            overlay.delete(keys.idempotency(self._shard, key[DIGEST]))
        state.oldest_expiry_ms = expiry_of(due[0]) if due else 0
