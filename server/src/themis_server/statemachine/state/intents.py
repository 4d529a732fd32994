"""What transactions store in a shard: write intents with their locks, and transaction records.

A write intent is a write that has been evaluated but not applied. Its entity stays locked until the intent is resolved,
so applying it later cannot fail. Whether it is applied is decided by the transaction record in another shard.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from itertools import chain
from types import MappingProxyType
from typing import NamedTuple

import msgspec

from themis_server.indexes.secondary.range_reads import IndexSpan
from themis_server.statemachine.commands.command import (
    APPEND,
    Commit,
    Mutate,
    Outcome,
    Prepare,
    PreparePiece,
    Write,
    WriteOp,
)
from themis_server.statemachine.commands.history import WriteLabel
from themis_server.statemachine.commands.read_checks import RangeLocks
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.timeseries.rows import series_of


class Locks(NamedTuple):
    """Locks on entities, each given by `Write.entity_key`."""

    exclusive: frozenset[bytes]
    shared: frozenset[bytes]

    def conflict_with(self, other: Locks) -> bool:
        """Whether both cannot be held at the same time."""
        return not (
            self.exclusive.isdisjoint(other.exclusive)
            and self.exclusive.isdisjoint(other.shared)
            and self.shared.isdisjoint(other.exclusive)
        )


class LockTable:
    """The locks that the intents of a shard hold, by entity."""

    def __init__(self) -> None:
        self._exclusive: dict[bytes, list[bytes]] = {}
        """The holding transaction, once for each of its intents."""
        self._shared: dict[bytes, list[bytes]] = {}

    def acquire(self, transaction: bytes, locks: Locks) -> None:
        """Record the locks of a new intent."""
        for holders, entity_keys in zip((self._exclusive, self._shared), locks, strict=True):
            for key in entity_keys:
                holders.setdefault(key, []).append(transaction)

    def release(self, transaction: bytes, locks: Locks) -> None:
        """Remove the locks of a resolved intent."""
        for holders, entity_keys in zip((self._exclusive, self._shared), locks, strict=True):
            for key in entity_keys:
                holders[key].remove(transaction)
                if not holders[key]:
                    del holders[key]

    def blocks(self, locks: Locks, ignored: Container[bytes]) -> bool:
        """Whether a transaction other than the `ignored` ones holds a lock in conflict with `locks`."""
        holders = [self._exclusive[key] for key in chain(*locks) if key in self._exclusive]
        holders += [self._shared[key] for key in locks.exclusive if key in self._shared]
        return any(holder not in ignored for holder in chain(*holders))


class Intent(NamedTuple):
    """One `Prepare` that is not resolved yet, without its documents. Immutable, so any thread may read it."""

    version: int
    """The shard version that the `Prepare` took. It identifies the intent."""
    transaction: bytes
    step: int
    home: int
    priority: bytes
    lease_ms: int
    locks: Locks
    written: frozenset[bytes]
    """The entities that change if the transaction commits. Reads wait only for these."""
    collections: frozenset[int]
    """The collections of those entities, or of the announced ones."""
    appends: bool = False
    """Whether one of them is an entry of a change log."""
    ranges: RangeLocks = MappingProxyType({})
    is_reservation: bool = False
    """Whether it only keeps writers away while a starving transaction runs again. No correctness depends on that."""
    renewals: int = 0
    """Not stored: the leader only watches it change."""
    is_announcement: bool = False
    """See `Prepare.is_announcement`. It is never applied, so nothing is `written`."""
    is_large: bool = False
    """Whether its writes and locks are `intent_rows`, and so neither in `locks` nor in `written`."""
    is_sealed: bool = False
    """Whether it is large, and may be committed or even applied in part. Reads of its `collections` then wait."""
    is_applying: bool = False
    """Whether it is applied in part, and so known to be committed. Reads by key then take its staged rows."""
    checked: frozenset[int] = frozenset()
    """The collections in which a large one has only locks."""
    first_append: int = 0
    """The version at which a large one began to append."""

    @property
    def writes(self) -> bool:
        """Whether its commit changes the shard, as far as is known yet."""
        return self.is_large or bool(self.written)

    @property
    def sequence(self) -> int:
        """The sequence number of its entries in change logs."""
        return self.first_append or self.version

    def may_write(self, entity_keys: Iterable[bytes]) -> bool:
        """Whether it may change some entities."""
        if self.is_sealed:
            return any(int.from_bytes(key[:4]) in self.collections for key in entity_keys)
        return not self.written.isdisjoint(entity_keys)

    def yields_to(self, command: Mutate | Prepare | Commit) -> bool:
        """Whether its locks do not apply to a command.

        A reservation yields to its own transaction and to those with older ones, so reservations cannot deadlock. It
        also yields to an older large transaction, which keeps its locks while it waits, and so may block the holder.
        """
        if isinstance(command, Mutate):
            return False
        if self.is_reservation and isinstance(command, PreparePiece):
            return command.priority < self.priority
        if not self.is_reservation or (isinstance(command, Prepare) and command.is_reservation):
            return self.transaction == command.transaction
        return b"" < command.write_set.reservation <= self.transaction


class LargeIntent(msgspec.Struct, array_like=True, frozen=True):
    """What a large intent stores besides its rows. Fields are only ever appended."""

    collections: frozenset[int] = frozenset()
    checked: frozenset[int] = frozenset()
    dependents: frozenset[int] = frozenset()
    """See `index_dependencies.dependent_collections`."""
    first_append: int = 0
    is_sealed: bool = False
    applied: bytes = b""
    """The entity key up to which its rows are applied."""


class StoredIntent(msgspec.Struct, array_like=True, frozen=True):
    """The stored form of an intent. Fields are only ever appended."""

    transaction: bytes
    step: int
    home: int
    priority: bytes
    lease_ms: int
    exclusive: frozenset[bytes]
    shared: frozenset[bytes]
    outcomes: tuple[Outcome, ...]
    changes: tuple[tuple[Write, bytes | None], ...]
    """Each write, without its document, and the entity's stored form after it; None for a delete."""
    ranges: dict[int, tuple[IndexSpan, ...]] = {}
    is_reservation: bool = False
    is_announcement: bool = False
    large: LargeIntent | None = None
    """If set, `step` and `outcomes` are those of its latest step."""
    label: WriteLabel | None = None

    def encode(self) -> bytes:
        """Return its bytes, without the fields of later rules if it uses none: earlier releases store the same."""
        fields = msgspec.structs.astuple(self)[:-5]
        # The encoder can sort only string keys, and `ranges` is sorted.
        ranges = msgspec.Raw(msgspec.msgpack.encode(self.ranges))
        if self.label is not None:
            label = self.label if self.label.statement else msgspec.structs.astuple(self.label)[:-1]
            return encode((*fields, ranges, self.is_reservation, self.is_announcement, self.large, label))
        if self.large is not None:
            return encode((*fields, ranges, False, False, self.large))
        if self.is_announcement:
            return encode((*fields, ranges, self.is_reservation, True))
        return encode((*fields, ranges, self.is_reservation) if self.ranges or self.is_reservation else fields)

    def summary(self, version: int) -> Intent:
        """Return the intent without its documents."""
        written = frozenset([write.collection.to_bytes(4) + write.uuid for write, _ in self.changes])
        collections = frozenset([write.collection for write, _ in self.changes])
        locks = Locks(self.exclusive, self.shared)
        intent = Intent(
            version,
            self.transaction,
            self.step,
            self.home,
            self.priority,
            self.lease_ms,
            locks,
            frozenset() if self.is_announcement else written,
            collections,
            ranges=self.ranges,
            is_reservation=self.is_reservation,
            is_announcement=self.is_announcement,
            appends=any([write.op == APPEND for write, _ in self.changes]),
        )
        if (large := self.large) is None:
            return intent
        return intent._replace(
            collections=large.collections,
            appends=bool(large.first_append),
            is_large=True,
            is_sealed=large.is_sealed,
            is_applying=bool(large.applied),
            checked=large.checked,
            first_append=large.first_append,
        )


class TransactionRecord(msgspec.Struct, array_like=True, frozen=True):
    """The decision on a transaction, stored in its home shard. Fields are only ever appended."""

    committed: bool
    intents: tuple[tuple[int, int], ...] = ()
    """The intents that the commit covers, as (shard, version). Any other intent of the transaction is discarded."""
    outcomes: tuple[Outcome, ...] = ()
    """Of the writes in the home shard."""


# Replicas must store equal bytes, and the iteration order of a set differs between processes.
encode = msgspec.msgpack.Encoder(order="deterministic").encode
decode_intent = msgspec.msgpack.Decoder(StoredIntent).decode
_decode_record = msgspec.msgpack.Decoder(TransactionRecord).decode


def load_intents(reader: Reader, shard: int, version_min: int = 0) -> Iterator[tuple[int, StoredIntent]]:
    """Yield the unresolved intents of a shard with their versions, oldest first."""
    for key, stored in reader.scan(keys.intent(shard, version_min), keys.intents_range(shard)[1]):
        yield int.from_bytes(key[-8:]), decode_intent(stored)


def load_intent(overlay: Overlay, shard: int, version: int) -> StoredIntent:
    """Return an unresolved intent."""
    stored = overlay.get(keys.intent(shard, version))
    assert stored is not None, "an intent is stored until it is resolved"
    return decode_intent(stored)


def load_record(reader: Reader | Overlay, shard: int, transaction: bytes) -> TransactionRecord | None:
    """Return the record of a transaction from its home shard; None if it is undecided or has expired."""
    stored = reader.get(keys.transaction_record(shard, transaction))
    return None if stored is None else _decode_record(stored)


def load_records(reader: Reader, shard: int) -> Iterator[tuple[bytes, TransactionRecord]]:
    """Yield the transactions that a shard has a record of, with the records."""
    start, end = keys.transaction_records_range(shard)
    for key, stored in reader.scan(start, end):
        yield key[len(start) :], _decode_record(stored)


def is_committed(reader: Reader, home: int, transaction: bytes, shard: int, version: int) -> bool:
    """Whether the home shard has a commit record that covers an intent."""
    record = load_record(reader, home, transaction)
    return record is not None and record.committed and (shard, version) in record.intents


def locks_of(command: Mutate | Prepare | Commit) -> Locks:
    """Return the locks that a command needs: exclusive for writes, shared for checks and for the series of points."""
    writes = command.writes if isinstance(command, Mutate) else command.write_set.writes
    reads = None if isinstance(command, Mutate) else command.write_set.reads
    shared = [] if reads is None else list(reads.versions)
    if isinstance(command, Prepare) and command.exclusive:
        return Locks(frozenset([write.entity_key for write in writes]), frozenset(shared))
    shared += [write.entity_key for write in writes if write.op == WriteOp.CHECK]
    if isinstance(command, Mutate):
        shared += [row.collection.to_bytes(4) + uuid for row in command.points for uuid in series_of(row.row)]
    written = [write.collection.to_bytes(4) + write.uuid for write in writes if write.op != WriteOp.CHECK]
    return Locks(frozenset(written), frozenset(shared))
