"""What idempotent writes answered, kept in the replicated state so that a retry gets the same answer from any leader.

Bounded twice: a record goes when its time has passed or when there are more than `records_max`, oldest expiry first.
Each write that adds a record removes up to two, so no entry pays for a whole clean-up.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from hashlib import blake2b

import msgspec

from themis_server.statemachine.command import Outcome
from themis_server.statemachine.machine import MachineState
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

_EVICTIONS_PER_WRITE = 2
_EXPIRY_AT = len(keys.idempotency_expiry_range(0)[0])
_KNOWN = 500
"""So many of the next records to expire are looked up at once."""


class Record(msgspec.Struct, array_like=True, frozen=True):
    """One remembered request: what identified it, when it expires (Unix ms), and the outcome of each of its writes."""

    fingerprint: bytes
    expires_ms: int
    outcomes: tuple[tuple[int, int], ...]
    uuids: bytes = b""
    """Of which entities the outcomes are, 16 bytes each: a range that moves takes its records along. Not there by the
    first rules."""
    value: bytes = b""
    """What a `Swap` has put there: the journal of a query, or a lock."""


class Expiries:
    """The records of a shard that expire next, in memory: what `_evict` takes from the front.

    To look for them in storage each time would take ever longer: those that were evicted lie before them as deleted
    keys until a compaction, and all that the same turn has written is walked over as well.
    """

    __slots__ = ("_end", "_known", "_until")

    def __init__(self, shard: int) -> None:
        self._known: list[bytes] = []
        """Every key of the expiry index below `_until`, in order."""
        self._until, self._end = keys.idempotency_expiry_range(shard)

    def add(self, key: bytes) -> None:
        """Take note of a record that was added."""
        if key < self._until:
            insort(self._known, key)
            if len(self._known) > 2 * _KNOWN:
                self._until = self._known[_KNOWN]
                del self._known[_KNOWN:]

    def discard(self, key: bytes) -> None:
        """Take note of a record that was removed."""
        at = bisect_left(self._known, key)
        if at < len(self._known) and self._known[at] == key:
            del self._known[at]

    def first(self, overlay: Overlay, count: int) -> list[bytes]:
        """Return the keys of the records that expire next, at most `count`."""
        if len(self._known) < count and self._until < self._end:
            found = [key for key, _ in overlay.scan(self._until, self._end, _KNOWN)]
            self._known += found
            self._until = self._end if len(found) < _KNOWN else found[-1] + b"\0"
        return self._known[:count]


_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(Record)


def checksum(value: bytes) -> bytes:
    """Return what a `Swap` names the expected value by. A record that is not there has the empty one."""
    return blake2b(value, digest_size=16).digest()


def recall(overlay: Overlay, shard: int, digest: bytes, now_ms: int) -> Record | None:
    """Return the record of a digest unless it has expired at `now_ms` (the entry's time, not a clock's)."""
    raw = overlay.get(keys.idempotency(shard, digest))
    if raw is None:
        return None
    record = _decoder.decode(raw)
    return record if record.expires_ms > now_ms else None


def remember(
    overlay: Overlay,
    shard: int,
    state: MachineState,
    expiries: Expiries,
    *,
    digest: bytes,
    fingerprint: bytes,
    expires_ms: int,
    outcomes: tuple[Outcome, ...],
    uuids: bytes,
    now_ms: int,
    records_max: int,
    value: bytes = b"",
) -> None:
    """Keep what a request answered, and let go of a few records that are due."""
    key = keys.idempotency(shard, digest)
    old = overlay.get(key)
    if old is None:
        state.records += 1
    else:
        expired = keys.idempotency_expiry(shard, _decoder.decode(old).expires_ms, digest)
        overlay.delete(expired)
        expiries.discard(expired)
    record = fingerprint, expires_ms, tuple([(int(status), version) for status, version in outcomes])
    appended = (uuids, value) if value else (uuids,) if state.rules else ()
    overlay.put(key, _encoder.encode((*record, *appended)))
    expiry = keys.idempotency_expiry(shard, expires_ms, digest)
    overlay.put(expiry, b"")
    expiries.add(expiry)
    _evict(overlay, shard, state, expiries, now_ms, records_max)


def _evict(
    overlay: Overlay, shard: int, state: MachineState, expiries: Expiries, now_ms: int, records_max: int
) -> None:
    if state.records <= records_max and state.oldest_expiry_ms > now_ms:
        return
    due = expiries.first(overlay, _EVICTIONS_PER_WRITE + 1)
    removed = 0
    for key in due[:_EVICTIONS_PER_WRITE]:
        expires_ms = int.from_bytes(key[_EXPIRY_AT : _EXPIRY_AT + 8])
        if expires_ms > now_ms and state.records <= records_max:
            break
        overlay.delete(key)
        expiries.discard(key)
        overlay.delete(keys.idempotency(shard, key[_EXPIRY_AT + 8 :]))
        state.records -= 1
        removed += 1
    rest = due[removed:]
    state.oldest_expiry_ms = int.from_bytes(rest[0][_EXPIRY_AT : _EXPIRY_AT + 8]) if rest else 0
