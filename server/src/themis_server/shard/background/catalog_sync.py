"""Registers the catalog's collections in the shards that this node leads, and that can hold their entities."""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.shard.background.worklist import Worklist
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.commands.command import CollectionDescriptor, RegisterCollections, encode_command

_BATCH_SIZE: Final = 1000


class CatalogSync:
    """The background job that registers collections. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._worklist = Worklist(replicas, catalog, lambda _: True, rules_min=1)

    async def run_once(self) -> None:
        """Register the missing collections in the shards led here. Failures are retried on the next run."""
        missing: dict[Replica, list[CollectionDescriptor]] = {}
        for replica, collection in self._worklist.due():
            if replica.is_registered(collection.id) or replica.is_dropped(collection.id):
                self._worklist.finish(replica, collection)
            else:
                name = collection.record.staged_for or collection.name
                missing.setdefault(replica, []).append(CollectionDescriptor(collection.id, collection.namespace, name))
        for replica, descriptors in missing.items():
            with suppress(ThemisServerError):
                for start in range(0, len(descriptors), _BATCH_SIZE):
                    batch = tuple(descriptors[start : start + _BATCH_SIZE])
                    await replica.propose(encode_command(RegisterCollections(batch)))
