"""The state of the node, read from its files: what a worker need not ask the node for.

    worker                                        node
    which shards? ------------------------------> those whose replicas here may answer, and the last write
    reads the files up to that write
    anything newer in them? are they whole? ----> how often their states were replaced since

All scans of a query see the same state, until it writes.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from themis_server._generated.placement import TokenTable
from themis_server._generated.urn import uuid_from_bytes
from themis_server.storage import keys
from themis_server.storage.engine import EngineError
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.worker.channel import Channel
from themis_server.worker.memory import MemoryLimit
from themis_server.worker.messages import FindRing, LogWarning, OpenSnapshot, Ring, SnapshotInfo, ValidateSnapshot
from themis_server.worker.secondary_indexes import IndexReader

_ATTEMPTS_MAX: Final = 3
_snapshot_info = msgspec.msgpack.Decoder(SnapshotInfo)
_ring = msgspec.msgpack.Decoder(Ring)


class Placement:
    """Which shard has a key."""

    def __init__(self, ring: Ring) -> None:
        self.epoch = ring.epoch
        self._owner_of = TokenTable(ring.tokens).shard_for_uuid
        self._shards = ring.shards

    def shards_of(self, uuids: Sequence[bytes]) -> list[int]:
        """Return the number of the shard of each."""
        return list(map(self._shards.__getitem__, map(self._owner_of, map(uuid_from_bytes, uuids))))


class Snapshot:
    """Shards as they were at one moment."""

    def __init__(
        self,
        state: ReadOnlyInstance,
        shards: frozenset[int],
        columns: Collection[int] = (),
        placement: Callable[[], Placement | None] = lambda: None,
    ) -> None:
        self._state = state
        self._placement = placement
        self._dropped: dict[int, bool] = {}
        self.indexes = IndexReader(state, sorted(shards))
        self.shards = shards
        """The numbers of those that can be read here: one at least."""
        self.columns = columns
        """The collections that may have columns."""

    def scan(self, collection: int, shard: int) -> Iterator[list[tuple[bytes, bytes]]]:
        """Read what a shard has of a collection: pairs of uuid and stored form."""
        start, end = keys.entity_range(shard, collection)
        size = len(start)
        for page in self._state.scan(start, end):
            yield [(key[size:], stored) for key, stored in page]

    def scan_values(self, collection: int, shard: int) -> Iterator[list[bytes]]:
        """Read the stored forms alone."""
        return self._state.scan_values(*keys.entity_range(shard, collection))

    def multi_get(self, wanted: list[bytes]) -> list[bytes | None]:
        """Return the stored forms of entities by their whole keys; None where there is none."""
        return self._state.multi_get(wanted)

    def fetch(self, collection: int, uuids: Sequence[bytes]) -> list[bytes | None] | None:
        """Return the stored forms of entities by their uuids; None if that cannot be said of all of them."""
        placement = self._placement()
        if placement is None:
            return None
        shards = placement.shards_of(uuids)
        if not self.shards.issuperset(shards):
            return None
        prefixes = {shard: keys.entity_prefix(shard, collection) for shard in set(shards)}
        found = self.multi_get([prefixes[shard] + uuid for shard, uuid in zip(shards, uuids, strict=True)])
        return None if None in found and self.is_dropped(collection) else found

    def is_dropped(self, collection: int) -> bool:
        """Whether a collection was dropped from one of the shards."""
        if collection not in self._dropped:
            marks = self._state.multi_get([keys.dropped(shard, collection) for shard in self.shards])
            self._dropped[collection] = any(mark is not None for mark in marks)
        return self._dropped[collection]


class SnapshotSource:
    """The files of the node; they stay open from one query to the next."""

    def __init__(self, data: Path) -> None:
        """Prepare; `data` is the directory of the node."""
        self._data = data
        self._state: ReadOnlyInstance | None = None
        self._placement: Placement | None = None

    def snapshot(self, channel: Channel, limit: MemoryLimit) -> Snapshot | None:
        """Return the state of the shards that may be read here; None if the files cannot be read."""
        for _ in range(_ATTEMPTS_MAX):
            sight = _snapshot_info.decode(channel.wait_reply(channel.request(OpenSnapshot(channel.next_number()))))
            if not sight.installs:
                return None
            try:
                with limit.lifted():
                    state = self._open()
                    is_there = state.catch_up(sight.sequence_number)
            except EngineError as error:
                self._state = None
                channel.send(LogWarning(str(error)))
                return None
            if is_there:
                return self._validate(state, sight, channel)
        channel.send(LogWarning("the state of the node did not stand still long enough to be read from its files"))
        return None

    def _open(self) -> ReadOnlyInstance:
        if self._state is None:
            self._state = ReadOnlyInstance(self._data / "data", self._data / "queries")
        return self._state

    def _placement_at(self, epoch: int, channel: Channel) -> Placement | None:
        """Return where keys were when the node spoke of an epoch; None if they have moved since."""
        if self._placement is None or self._placement.epoch < epoch:
            self._placement = Placement(
                _ring.decode(channel.wait_reply(channel.request(FindRing(channel.next_number()))))
            )
        return self._placement if self._placement.epoch == epoch else None

    def _validate(self, state: ReadOnlyInstance, sight: SnapshotInfo, channel: Channel) -> Snapshot | None:
        """Return what can be read of a state. If there is more in it than what was looked at, a shard may be half
        there: a snapshot takes the place of what it had."""
        shards = frozenset(sight.installs)
        if state.sequence > sight.sequence_number:
            again = _snapshot_info.decode(channel.wait_reply(channel.request(ValidateSnapshot(channel.next_number()))))
            shards = frozenset(shard for shard, installs in again.installs.items() if installs == sight.installs[shard])
        return (
            Snapshot(state, shards, sight.columns, partial(self._placement_at, sight.ring_epoch, channel))
            if shards
            else None
        )
