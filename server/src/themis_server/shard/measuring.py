"""The bytes of collections that are older than their tallies: counted once, beside everything else.

A tally that is not complete has the difference since newer rules began. So at any moment the bytes of all entities,
less that, are what there was before: the leader adds up one view of the state, and tells the shard. It takes a small
part of a core, and may be broken off.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.shard.replica import Replica
from themis_server.statemachine import collection_stats
from themis_server.statemachine.command import SetInitialSize, encode_command
from themis_server.storage import keys
from themis_server.storage.engine import ReadView, ViewLost
from themis_server.storage.keys import METADATA_GROUP

_SLICE: Final = 256
_PAUSE_S: Final = 0.005


class Measuring:
    """Measures what the shards led here lack. Belongs to the event loop."""

    def __init__(self, snapshot: Callable[[], ReadView]) -> None:
        self._snapshot = snapshot
        self._whole: set[int] = set()
        """Groups all of whose tallies are complete: none becomes incomplete again."""

    async def look(self, replicas: Iterable[Replica]) -> None:
        """Measure what can be measured. What does not work now is left for the next time."""
        for replica in list(replicas):
            view = replica.view
            if view.is_leader and view.rules and replica.group not in self._whole | {METADATA_GROUP}:
                lacking = _incomplete(replica)
                if not lacking:
                    self._whole.add(replica.group)
                for collection in lacking:
                    with suppress(ThemisServerError, ViewLost):
                        await replica.propose(encode_command(await self._measure(replica.group, collection)))

    async def _measure(self, group: int, collection: int) -> SetInitialSize:
        view = self._snapshot()
        try:
            size_bytes = -collection_stats.decode(view.get(keys.count(group, collection))).size_bytes
            for number, (_, stored) in enumerate(view.scan(*keys.entity_range(group, collection)), 1):
                size_bytes += len(stored)
                if number % _SLICE == 0:
                    await asyncio.sleep(_PAUSE_S)
            return SetInitialSize(collection, size_bytes)
        finally:
            view.release()


def _incomplete(replica: Replica) -> list[int]:
    found = replica.engine.scan(*keys.counts_range(replica.group))
    return [int.from_bytes(key[-4:]) for key, stored in found if not collection_stats.decode(stored).is_complete]
