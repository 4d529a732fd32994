"""Which shard owns which keys, as of one token table."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cache

from themis_server._generated.placement import TokenTable
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import (
    HASHED_IDS,
    SLOTS,
    PlacementKey,
    PlacementText,
    placement_hash,
    placement_hashes,
    placement_key,
    slot_key,
    slot_of,
    slot_text,
)


class ShardMap:
    """An immutable token table with the Raft groups of its shards.

    A read of several shards must use one map throughout, or it could miss a range that moves meanwhile, or see it
    twice. A shard serves it only while its own ranges are those of `ranges_since`.
    """

    __slots__ = (
        "__weakref__",
        "_ranges",
        "_slots",
        "epoch",
        "groups",
        "min_version",
        "min_versions",
        "ranges_since",
        "table",
    )

    def __init__(
        self, epoch: int, table: TokenTable, shards: Iterable[tuple[str, int, int]], min_version: int = 0
    ) -> None:
        """`shards` has the id, the group and `Shard.ranges_since` of each shard."""
        owners = set(table.shard_ids())
        owning = sorted([shard for shard in shards if shard[0] in owners])
        self.epoch = epoch
        self.table = table
        self.groups: Mapping[str, int] = {shard_id: group for shard_id, group, _ in owning}
        """The shards that own keys, in the order of their ids."""
        self.ranges_since: Mapping[int, int] = {group: since for _, group, since in owning}
        """By group, the epoch that last changed the shard's ranges."""
        self.min_version = min_version
        self.min_versions = dict.fromkeys(self.groups, min_version)
        """`Topology.min_version` as a session."""
        self._ranges: dict[str, HashRanges] = {}
        self._slots: dict[str, list[int]] = {}

    def owner(self, key: PlacementKey) -> str:
        """Return the shard that owns a placement key."""
        return self.table.shard_for_hash(placement_hash(key))

    def shard_of(self, key: PlacementText) -> str:
        """Like `owner`, for a key as text."""
        return self.table.shard_for_uuid(key)

    def groups_of(self, collection: int, uuids: Sequence[bytes]) -> list[int]:
        """Return the Raft group of each of some entities."""
        if (slot := slot_of(collection)) is not None:
            return [self.groups[self.shard_of(slot_text(slot))]] * len(uuids)
        keys = uuids if collection < HASHED_IDS else [placement_key(collection, uuid) for uuid in uuids]
        return list(map(self.groups.__getitem__, map(self.table.shard_for_hash, placement_hashes(b"".join(keys)))))

    def shards_of(self, collections: Iterable[int]) -> list[str]:
        """Return the shards that can have entities of some collections, ordered by id; of no collection, all."""
        slots = set(map(slot_of, collections))
        if not slots or None in slots:
            return list(self.groups)
        return sorted({self.owner(slot_key(slot)) for slot in slots if slot is not None})

    def slots(self, shard_id: str) -> Sequence[int]:
        """Return the slots that a shard owns."""
        if not self._slots:
            for slot, owner in enumerate(map(self.table.shard_for_hash, _slot_hashes())):
                self._slots.setdefault(owner, []).append(slot)
        return self._slots.get(shard_id, ())

    def ranges(self, shard_id: str) -> HashRanges:
        """Return the hashes that a shard owns."""
        found = self._ranges.get(shard_id)
        if found is None:
            found = self._ranges[shard_id] = HashRanges(self.table.ranges(shard_id))
        return found

    def owners(self, ranges: HashRanges) -> list[str]:
        """Return the shards that own some of these hashes."""
        return [shard_id for shard_id in self.groups if self.ranges(shard_id) & ranges]


@cache
def _slot_hashes() -> list[int]:
    return [placement_hash(slot_key(slot)) for slot in range(SLOTS)]
