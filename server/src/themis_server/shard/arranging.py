"""Every shard is told of the collections in the catalog, by the node that leads it.

Collections are numbered in the order of their making, and shards are told of them in that order. So what a shard lacks
is what has a greater number than the last that it knows.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog import Catalog
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.command import CollectionDescriptor, RegisterCollections, encode_command
from themis_server.storage.keys import METADATA_GROUP

_AT_ONCE: Final = 1000


class Arranging:
    """Belongs to the event loop."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._told: dict[int, int] = {}
        """The number of the last collection that the shards know which are led here."""
        self._revision = -1

    async def look(self) -> None:
        """Tell the shards led here what they lack. What does not work now is left for the next time."""
        led = {
            replica.group: replica
            for replica in self._replicas.by_group.values()
            if replica.view.is_leader and replica.view.rules and replica.group != METADATA_GROUP
        }
        revision = self._catalog.revision
        if revision == self._revision and led.keys() == self._told.keys():
            return
        self._told = {group: self._told.get(group) or replica.last_arranged() for group, replica in led.items()}
        known = min(self._told.values(), default=0)
        made = [collection for collection in self._catalog.by_prefix.values() if collection.id > known]
        lacking = [
            CollectionDescriptor(one.id, one.namespace, one.name) for one in sorted(made, key=lambda one: one.id)
        ]
        self._revision = revision
        for group, replica in led.items():
            if not await self._tell(replica, [one for one in lacking if one.collection > self._told[group]]):
                self._revision = -1

    async def _tell(self, replica: Replica, lacking: list[CollectionDescriptor]) -> bool:
        with suppress(ThemisServerError):
            for start in range(0, len(lacking), _AT_ONCE):
                some = lacking[start : start + _AT_ONCE]
                await replica.propose(encode_command(RegisterCollections(tuple(some))))
                self._told[replica.group] = some[-1].collection
            return True
        return False
