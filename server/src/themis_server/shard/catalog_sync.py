"""Registers the catalog's collections in every shard that this node leads.

Collections are numbered in order of creation and registered in that order, so a shard lacks exactly those with a higher
number than the last one it has.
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

_BATCH_SIZE: Final = 1000


class CatalogSync:
    """The background job that registers collections. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._registered: dict[int, int] = {}
        """The highest registered collection number of each shard led here."""
        self._revision = -1

    async def run_once(self) -> None:
        """Register the missing collections in the shards led here. Failures are retried on the next run."""
        led = {
            replica.group: replica
            for replica in self._replicas.by_group.values()
            if replica.view.is_leader and replica.view.rules and replica.group != METADATA_GROUP
        }
        revision = self._catalog.revision
        if revision == self._revision and led.keys() == self._registered.keys():
            return
        self._registered = {
            group: self._registered.get(group) or replica.last_registered_collection() for group, replica in led.items()
        }
        known = min(self._registered.values(), default=0)
        created = [collection for collection in self._catalog.by_prefix.values() if collection.id > known]
        missing = [
            CollectionDescriptor(item.id, item.namespace, item.record.staged_for or item.name)
            for item in sorted(created, key=lambda item: item.id)
        ]
        self._revision = revision
        for group, replica in led.items():
            if not await self._register(
                replica, [item for item in missing if item.collection > self._registered[group]]
            ):
                self._revision = -1

    async def _register(self, replica: Replica, missing: list[CollectionDescriptor]) -> bool:
        with suppress(ThemisServerError):
            for start in range(0, len(missing), _BATCH_SIZE):
                batch = missing[start : start + _BATCH_SIZE]
                await replica.propose(encode_command(RegisterCollections(tuple(batch))))
                self._registered[replica.group] = batch[-1].collection
            return True
        return False
