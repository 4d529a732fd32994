"""The journal of a query with an idempotency key: a write-ahead log in one replicated record.

Each batch of changes is appended, by compare-and-swap, before it is sent, and the shards apply it at most once under
its number. A second request with the key sends the batches again to learn their outcomes, and goes on from there; of
two requests at the same time, the one that loses a swap does the same. At the end the result replaces the batches.

A query whose batches outgrow the record becomes its owner instead. Nobody else may go on with it then.
"""

from __future__ import annotations

import zlib
from collections.abc import Sequence
from hashlib import blake2b
from typing import Final

import msgspec

from themis_server.query.run import Stats
from themis_server.query.store import Collection, Mutation, WritingStore

RECORD_BYTES_MAX: Final = 1 << 20
_BATCHES_MAX: Final = 64
"""The record is rewritten for each batch."""


class Batch(msgspec.Struct, frozen=True, array_like=True):
    """Changes that are sent together, each with the stored form that it replaces."""

    number: int
    collection: Collection
    changes: Sequence[Mutation]
    before: Sequence[bytes | None]
    atomic: bool


class Result(msgspec.Struct, frozen=True, array_like=True):
    """How a query ended: in an error (number, detail, offset), or in rows as compressed JSON (None: too many)."""

    stats: Stats
    warnings: list[tuple[int, str]]
    rows: bytes | None = None
    error: tuple[int, str, int | None] | None = None


class _Record(msgspec.Struct, frozen=True, array_like=True):
    seed: int
    now_ms: int
    batches: Sequence[Batch] = ()
    owner: int = 0
    result: Result | None = None


class Superseded(Exception):
    """Another request with the same key has got further; the journal is now as that one left it."""


_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(_Record).decode


def compressed(rows: bytes) -> bytes | None:
    """Return rows as a `Result` keeps them."""
    packed = zlib.compress(rows, 1)
    return packed if len(packed) <= RECORD_BYTES_MAX else None


class Journal:
    """The journal as one request knows it."""

    def __init__(self, store: WritingStore, key: str, request: bytes, *, seed: int, now_ms: int) -> None:
        """Read the record of a key; the store refuses if it is that of another `request`.

        `seed` and `now_ms` are used unless an earlier request has set them. The seed also identifies this request.
        """
        self._store = store
        self._key = key
        self._fingerprint = blake2b(request, digest_size=16).digest()
        self._me = seed
        self._stored = store.swap_record(key, self._fingerprint, None, b"")
        self.record = _decode(self._stored) if self._stored else _Record(seed, now_ms)

    @property
    def is_owned_by_another(self) -> bool:
        """Whether another request has begun to write more than the journal holds, and has not ended."""
        return self.record.owner not in (0, self._me)

    def reload(self) -> None:
        """Read the record again."""
        self._take(self._store.swap_record(self._key, self._fingerprint, None, b""))

    def key_of(self, batch: Batch) -> str:
        """Return the idempotency key of a batch. No client's key has a line end."""
        return f"{self._key}\n{self.record.seed}\n{batch.number}"

    def append(self, batch: Batch) -> None:
        """Record a batch that is about to be sent; raises `Superseded`."""
        record = self.record
        if record.owner:
            return
        longer = _Record(record.seed, record.now_ms, [*record.batches, batch])
        fits = len(longer.batches) <= _BATCHES_MAX and len(_encode(longer)) <= RECORD_BYTES_MAX
        self._swap(longer if fits else _Record(record.seed, record.now_ms, owner=self._me))

    def discard(self, batch: Batch) -> None:
        """Leave out, from the next swap on, a batch that has written nothing. Its shards remember that."""
        kept = [one for one in self.record.batches if one.number != batch.number]
        self.record = msgspec.structs.replace(self.record, batches=kept)

    def finish(self, result: Result) -> None:
        """Record how the query ended; raises `Superseded`."""
        self._swap(_Record(self.record.seed, self.record.now_ms, result=result))

    def _swap(self, record: _Record) -> None:
        wanted = _encode(record)
        found = self._store.swap_record(self._key, self._fingerprint, self._stored, wanted)
        if not found:  # the record has expired meanwhile
            found = self._store.swap_record(self._key, self._fingerprint, b"", wanted)
        if found != wanted:
            self._take(found)
            raise Superseded
        self._stored, self.record = wanted, record

    def _take(self, stored: bytes) -> None:
        if stored:
            self._stored, self.record = stored, _decode(stored)
