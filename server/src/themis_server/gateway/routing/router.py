"""Maps placement keys to shards, and tells which features the cluster's releases allow."""

from __future__ import annotations

import asyncio
from collections import Counter, defaultdict, deque
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from themis_server._generated.placement import TokenTable
from themis_server._generated.urn import uuid_from_bytes
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.storage.placement import PlacementKey, PlacementText, placement_hashes, slot_key

_SLOT_PREFIX: Final = uuid_from_bytes(slot_key(0))[:-4]
_SLOT_BYTES: Final = slot_key(0)[:-2]
_RECENT_KEYS: Final = 1024
_MOVES_S: Final = 3.0
"""How long a write waits for a new token table while its key is moving between shards."""


class Router:
    """Routes by the current token table."""

    def __init__(self, topology: CurrentTopology) -> None:
        self._topology = topology
        self.routed: defaultdict[str, int] = defaultdict(int)
        """How many keys `shard_of` has routed, by shard id or slot key: the load that a rebalance can move."""
        self._recent: deque[PlacementKey | PlacementText] = deque(maxlen=_RECENT_KEYS)

    def hot_keys(self, count: int) -> dict[str, float]:
        """Return the most frequent hashed keys among the last ones routed, with their shares of those."""
        texts = [key if isinstance(key, str) else uuid_from_bytes(key) for key in self._recent]
        hashed = [key for key in texts if not key.startswith(_SLOT_PREFIX)]
        return {key: times / len(hashed) for key, times in Counter(hashed).most_common(count)}

    @property
    def table_epoch(self) -> int:
        """The epoch of the token table. A write reads it before routing, and sends it along."""
        return self._topology.table_epoch

    async def newer_table(self, epoch: int) -> bool:
        """Wait for a token table newer than `epoch`; False if none arrives in time."""
        with suppress(TimeoutError):
            async with asyncio.timeout(_MOVES_S):
                while self._topology.table_epoch <= epoch:
                    await self._topology.newer(self._topology.epoch)
                return True
        return False

    @property
    def table(self) -> TokenTable:
        """The current token table."""
        return self._topology.table

    def owner(self, key: PlacementKey, entities: int = 1) -> str:
        """Return the shard that owns the placement key of a number of entities."""
        return self.shard_of(PlacementText(uuid_from_bytes(key)), entities)

    def owners(self, keys: Sequence[PlacementKey]) -> list[str]:
        """Return the shard of each key. Those of a colocated namespace are all the same, and are looked up once."""
        if keys and keys.count(keys[0]) == len(keys):
            return [self.owner(keys[0], len(keys))] * len(keys)
        if not keys or _SLOT_BYTES in (packed := b"".join(keys)):  # the load of a slot is counted for the slot
            return list(map(self.owner, keys))
        if (sole := self._sole_owner(keys)) is not None:
            return [sole] * len(keys)
        owners = self._topology.table.shards_for_hashes(placement_hashes(packed))
        self._recent.extend(keys)
        for shard_id in owners:
            self.routed[shard_id] += 1
        return owners

    def _sole_owner(self, keys: Sequence[PlacementKey]) -> str | None:
        """Route keys without hashing them, if there is only one shard."""
        if len(self._topology.groups) != 1:
            return None
        (shard_id,) = self._topology.groups
        self._recent.extend(keys)
        self.routed[shard_id] += len(keys)
        return shard_id

    def by_owner(self, keys: Sequence[PlacementKey]) -> dict[str, list[int]]:
        """Return the indexes of the placement keys of one collection's entities, by the shard that owns them."""
        if keys and keys.count(keys[0]) == len(keys):  # so that the load of a slot is counted for the slot
            return {self.owner(keys[0], len(keys)): list(range(len(keys)))}
        if keys and (sole := self._sole_owner(keys)) is not None:
            return {sole: list(range(len(keys)))}
        owned: dict[str, list[int]] = defaultdict(list)
        for at, shard_id in enumerate(self._topology.table.shards_for_hashes(placement_hashes(b"".join(keys)))):
            owned[shard_id].append(at)
        self._recent.extend(keys)
        for shard_id, indexes in owned.items():
            self.routed[shard_id] += len(indexes)
        return owned

    def shard_of(self, key: PlacementText, entities: int = 1) -> str:
        """Like `owner`, for a key as text."""
        shard_id = self._topology.table.shard_for_uuid(key)
        self.routed[key if key.startswith(_SLOT_PREFIX) else shard_id] += entities
        self._recent.append(key)
        return shard_id
