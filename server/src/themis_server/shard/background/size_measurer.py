"""A one-time background measurement of collections created before sizes were tracked (rules version 0).

Incomplete statistics hold the change in size since rules version 1. In any snapshot, the total size minus that change
is the initial size: the leader computes it and proposes `SetInitialSize`. The scan uses a small share of a core and may
be interrupted.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import SetInitialSize, encode_command
from themis_server.statemachine.contents import collection_stats
from themis_server.storage import keys, ownership
from themis_server.storage.engine import ReadView
from themis_server.storage.errors import ViewLost
from themis_server.storage.keys import METADATA_GROUP
from themis_server.storage.placement import row_placement

_SLICE: Final = 256
_PAUSE_S: Final = 0.005


class SizeMeasurer:
    """Measures the collections with incomplete statistics in the shards led here. Event loop only."""

    def __init__(self, snapshot: Callable[[], ReadView]) -> None:
        self._snapshot = snapshot
        self._complete: set[int] = set()
        """Groups whose statistics are all complete; they never become incomplete again."""

    async def run_once(self, replicas: Iterable[Replica]) -> None:
        """Measure the remaining collections. Failures are retried on the next run."""
        for replica in list(replicas):
            view = replica.view
            if view.is_leader and view.rules and replica.group not in self._complete | {METADATA_GROUP}:
                incomplete = _incomplete(replica)
                if not incomplete:
                    self._complete.add(replica.group)
                for collection in incomplete:
                    with suppress(ThemisServerError, ViewLost):
                        await replica.propose(encode_command(await self._measure(replica.group, collection)))

    async def _measure(self, group: int, collection: int) -> SetInitialSize:
        view = self._snapshot()
        try:
            size_bytes = -collection_stats.decode(view.get(keys.count(group, collection))).size_bytes
            owned = ownership.load(view, group)
            for number, (key, stored) in enumerate(view.scan(*keys.entity_range(group, collection)), 1):
                if not owned.has_foreign_rows or row_placement(key) in owned.ranges:
                    size_bytes += len(stored)
                if number % _SLICE == 0:
                    await asyncio.sleep(_PAUSE_S)
            return SetInitialSize(collection, size_bytes)
        finally:
            view.release()


def _incomplete(replica: Replica) -> list[int]:
    found = replica.engine.scan(*keys.counts_range(replica.group))
    return [int.from_bytes(key[-4:]) for key, stored in found if not collection_stats.decode(stored).is_complete]
