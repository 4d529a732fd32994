"""Snapshots of the node's shards, read directly from its RocksDB files, so that scans do not go through the node.

    worker                                           node
    OpenSnapshot ----------------------------------> the shards that may be read here, and a sequence number
    catches up with the files to that number
    ValidateSnapshot, if it has read past it ------> how often each shard's state has been replaced

All scans of a query see the same snapshot, until it writes.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import lru_cache, partial
from pathlib import Path
from typing import Final

import msgspec

from themis_server._generated.placement import TokenTable
from themis_server.security.data_keys import DataKeys
from themis_server.statemachine.transactions.committed_intents import unsettled_collections, with_committed
from themis_server.statemachine.transactions.read_stamps import ReadStamp, view_stamps
from themis_server.storage import keys, ownership
from themis_server.storage.binding import PLAINTEXT, Binding
from themis_server.storage.errors import EngineError
from themis_server.storage.overlaid_pages import OverlaidPages
from themis_server.storage.pages import PagedReader
from themis_server.storage.placement import placement_hash, placement_key
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.worker.processes.memory import MemoryLimit
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import (
    FindRing,
    LogWarning,
    OpenSnapshot,
    Ring,
    SnapshotInfo,
    ValidateSnapshot,
)
from themis_server.worker.reads.secondary_indexes import IndexReader

_ATTEMPTS_MAX: Final = 3
_OWNERSHIPS_MAX: Final = 1024
_snapshot_info = msgspec.msgpack.Decoder(SnapshotInfo)
_ring = msgspec.msgpack.Decoder(Ring)


class Placement:
    """Maps entities to shards."""

    def __init__(self, ring: Ring) -> None:
        self.epoch = ring.epoch
        self._owner_of = TokenTable(ring.tokens).shard_for_hash
        self._shards = ring.shards

    def shards_of(self, collection: int, uuids: Sequence[bytes]) -> list[int]:
        """Return the shard number of each uuid."""
        return [self._shards[self._owner_of(placement_hash(placement_key(collection, uuid)))] for uuid in uuids]


class Snapshot:
    """Local shards at one point in time."""

    def __init__(
        self,
        state: PagedReader,
        shards: frozenset[int],
        columns: Collection[int] = (),
        placement: Callable[[], Placement | None] = lambda: None,
    ) -> None:
        self._state = state
        self._placement = placement
        self._dropped: dict[int, bool] = {}
        self.indexes = IndexReader(state, sorted(shards))
        self.shards = shards
        """The numbers of the readable shards; never empty."""
        self.columns = columns
        """The collections that may have column files."""
        self.info = SnapshotInfo(0, {})
        """What the node said when it was opened."""
        self.unsettled = frozenset[int]()
        """The collections that it shows with only a part of a large transaction."""
        self._unresolved: tuple[Snapshot, OverlaidPages] | None = None

    def stamps(self, collections: Collection[int] | None) -> list[ReadStamp]:
        """Return the stamps for reading some collections, or any."""
        epochs = {shard: self.info.ranges_since.get(shard, ownership.FIRST_EPOCH) for shard in self.shards}
        return view_stamps(self.stored._state, epochs, self.info.intent_floors, collections)

    def with_committed(self, floors: Mapping[int, int]) -> Snapshot:
        """Return the snapshot with whole transactions; see `statemachine.transactions.committed_intents`."""
        floors = {shard: floors[shard] for shard in floors.keys() & self.shards}
        self.unsettled, state = unsettled_collections(self._state, floors), with_committed(self._state, floors)
        if not isinstance(state, OverlaidPages):
            return self
        whole = Snapshot(state, self.shards, self.columns, self._placement)
        whole.info, whole.unsettled, whole._unresolved = self.info, self.unsettled, (self, state)
        return whole

    @property
    def stored(self) -> Snapshot:
        """The snapshot without committed intents. No write log has their keys yet, so no derived file may have them."""
        return self if self._unresolved is None else self._unresolved[0]

    def unresolved_keys(self, collection: int) -> list[bytes]:
        """Return the storage keys of the entities that differ in `stored`."""
        if self._unresolved is None:
            return []
        changed_keys = self._unresolved[1].changed_keys
        return [key for shard in sorted(self.shards) for key in changed_keys(*keys.entity_range(shard, collection))]

    def scan(self, collection: int, shard: int) -> Iterator[list[tuple[bytes, bytes]]]:
        """Read one shard of a collection as batches of (uuid, stored form)."""
        start, end = keys.entity_range(shard, collection)
        size = len(start)
        for page in self._state.scan(start, end):
            yield [(key[size:], stored) for key, stored in page]

    def scan_with_keys(self, collection: int, shard: int) -> Iterator[list[tuple[bytes, bytes]]]:
        """Like `scan`, with storage keys in place of uuids, which is faster."""
        return self._state.scan(*keys.entity_range(shard, collection))

    def scan_values(self, collection: int, shard: int) -> Iterator[list[bytes]]:
        """Like `scan`, without the uuids."""
        return self._state.scan_values(*keys.entity_range(shard, collection))

    def multi_get(self, wanted: list[bytes]) -> list[bytes | None]:
        """Return the stored forms at some storage keys; None where there is none."""
        return self._state.multi_get(wanted)

    def fetch(self, collection: int, uuids: Sequence[bytes]) -> list[bytes | None] | None:
        """Return the stored forms of entities by uuid; None unless the snapshot can answer for all of them."""
        placement = self._placement()
        if placement is None:
            return None
        shards = placement.shards_of(collection, uuids)
        if not self.shards.issuperset(shards):
            return None
        prefixes = {shard: keys.entity_prefix(shard, collection) for shard in set(shards)}
        found = self.multi_get([prefixes[shard] + uuid for shard, uuid in zip(shards, uuids, strict=True)])
        return None if None in found and self.is_dropped(collection) else found

    def owners(self, collection: int, uuids: Sequence[bytes]) -> list[int]:
        """Return the shard number of each entity."""
        placement = self._placement()
        assert placement is not None, "a query keeps its shard map"
        return placement.shards_of(collection, uuids)

    def is_dropped(self, collection: int) -> bool:
        """Whether a collection was dropped from one of the shards."""
        if collection not in self._dropped:
            marks = self._state.multi_get([keys.dropped(shard, collection) for shard in self.shards])
            self._dropped[collection] = any(mark is not None for mark in marks)
        return self._dropped[collection]


class SnapshotSource:
    """Opens snapshots. The RocksDB secondary instance stays open between queries."""

    def __init__(self, data: Path) -> None:
        """`data` is the data directory of the node."""
        self._data = data
        self._binding = PLAINTEXT
        self._state: ReadOnlyInstance | None = None
        self._placement: Placement | None = None
        self._decode_ownership = lru_cache(_OWNERSHIPS_MAX)(ownership.decode)

    def use_keys(self, keys: DataKeys) -> None:
        """Read the files with these data keys from now on."""
        self._binding, self._state = Binding(keys), None

    def snapshot(self, channel: Channel, limit: MemoryLimit) -> Snapshot | None:
        """Return a snapshot of the shards that may be read locally; None if there is none."""
        for _ in range(_ATTEMPTS_MAX):
            info = _snapshot_info.decode(channel.call(OpenSnapshot(channel.next_number())))
            if not info.installs:
                return None
            try:
                with limit.lifted():
                    state = self._open()
                    has_caught_up = state.catch_up(info.sequence_number, info.table_bytes)
            except EngineError as error:
                self._state = None
                channel.send(LogWarning(str(error)))
                return None
            if has_caught_up and _has_all_tables(state, info, channel):
                snapshot = self._validate(state, info, channel)
                return snapshot and snapshot.with_committed(info.intent_floors)
        channel.send(LogWarning(f"no snapshot in {_ATTEMPTS_MAX} attempts: data files are missing or change too fast"))
        return None

    def _open(self) -> ReadOnlyInstance:
        if self._state is None:
            self._state = ReadOnlyInstance(self._data / "data", self._data / "queries", binding=self._binding)
        return self._state

    def _placement_at(self, epoch: int, channel: Channel) -> Placement | None:
        """Return the key placement as of an epoch; None if it has changed since."""
        if self._placement is None or self._placement.epoch != epoch:
            self._placement = Placement(_ring.decode(channel.call(FindRing(channel.next_number()))))
        return self._placement if self._placement.epoch == epoch else None

    def _validate(self, state: ReadOnlyInstance, info: SnapshotInfo, channel: Channel) -> Snapshot | None:
        """Return a snapshot of the intact shards.

        Past the requested sequence number, a shard may be in the middle of installing a Raft snapshot.
        """
        shards = frozenset(info.installs)
        if state.sequence > info.sequence_number:
            current = _snapshot_info.decode(channel.call(ValidateSnapshot(channel.next_number())))
            shards = frozenset(
                shard for shard, installs in current.installs.items() if installs == info.installs[shard]
            )
        stored = state.multi_get([keys.ownership(shard) for shard in shards])
        owned = [
            (shard, found)
            for shard, found in zip(shards, map(self._decode_ownership, stored), strict=True)
            if found.epoch == info.ranges_since.get(shard, ownership.FIRST_EPOCH)
        ]
        if not owned:
            return None
        rows = ownership.RowFilter(owned)
        snapshot = Snapshot(
            ownership.OwnedPages(state, rows) if rows else state,
            frozenset([shard for shard, _ in owned]),
            info.columns,
            partial(self._placement_at, info.ring_epoch, channel),
        )
        snapshot.info = info
        return snapshot


def _has_all_tables(state: ReadOnlyInstance, info: SnapshotInfo, channel: Channel) -> bool:
    """Whether it has the node's SST files of before or after its catch-up."""
    if info.table_bytes in (None, state.table_bytes):
        return True
    return _snapshot_info.decode(channel.call(ValidateSnapshot(channel.next_number()))).table_bytes == state.table_bytes
