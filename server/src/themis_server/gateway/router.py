"""URN -> collection and shard."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from typing import Final

from themis_server._generated.placement import TokenTable
from themis_server._generated.urn import UrnPrefix, parse_prefix
from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway import features
from themis_server.gateway.catalog_sync import MAY_BE_OLD, Freshness
from themis_server.gateway.features import Feature
from themis_server.metadata.catalog import Collection
from themis_server.metadata.topology import TopologyView
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas

_MOVES_S: Final = 3.0
"""How long keys may be on their way from one shard to another, which then takes no writes to them."""


class Router:
    """Finds the collection and the shard of entities by the catalog and the token table of this moment."""

    def __init__(self, freshness: Freshness, topology: TopologyView, replicas: Replicas, clock: Clock) -> None:
        self._freshness = freshness
        self._catalog = freshness.catalog
        self._topology = topology
        self._replicas = replicas.by_shard
        self._clock = clock

    @property
    def is_current(self) -> bool:
        """Whether this node cannot lag behind the catalog."""
        return self._freshness.is_current

    def known(self, prefix: str) -> Collection | None:
        """Return the collection that the normalised text of a URN up to its uuid names, if this node knows it."""
        return self._catalog.by_prefix.get(prefix)

    async def collection(self, prefix: str) -> Collection:
        """Return the collection that the text of a URN up to its uuid names.

        Raises:
            ThemisServerError: namespace_not_found, collection_not_found, collection_model_mismatch; or the metadata
                cannot be asked about a name that this node does not know.
        """
        found = self._catalog.by_prefix.get(prefix)
        if found is not None:
            return found
        parsed = parse_prefix(prefix)
        return await self._freshness.found(lambda: self._catalog.resolve(parsed), parsed.namespace, parsed.collection)

    async def named(self, namespace: str, name: str) -> Collection:
        """Return the collection of a name, whatever its model; raises as `collection` does."""
        return await self._freshness.found(lambda: self._catalog.collection(namespace, name), namespace, name)

    async def collection_for_write(self, prefix: str) -> Collection:
        """Return the collection a write goes to, creating it if that is allowed."""
        found = self._catalog.by_prefix.get(prefix)
        if found is not None:
            return found
        parsed = parse_prefix(prefix)
        try:
            return await self._ensured(parsed)
        except ThemisServerError as error:
            if error.code not in MAY_BE_OLD or self._freshness.is_current:
                raise
        await self._freshness.confirm(parsed.namespace, parsed.collection)
        return await self._ensured(parsed)

    async def _ensured(self, prefix: UrnPrefix) -> Collection:
        return await self._catalog.ensure(prefix, self._clock.unix_ms())

    async def renewed(self, collection: Collection) -> bool:
        """Ask the metadata about a collection that a shard says was dropped; return whether it is another one now."""
        return await self._freshness.renewed(collection)

    def has(self, feature: Feature) -> bool:
        """Tell whether all nodes of the cluster know a feature."""
        return features.is_there(feature, self._topology.current)

    def require(self, feature: Feature) -> None:
        """Make sure that all nodes of the cluster know a feature; raises not_ready while some have to be upgraded."""
        features.require(feature, self._topology.current)

    @property
    def table_epoch(self) -> int:
        """Since when the token table is in force: read before a shard is looked up for a write, and sent along."""
        return self._topology.table_epoch

    async def newer_table(self, epoch: int) -> bool:
        """Wait for a token table that is newer than one of `epoch`, by which a write came to a shard that does not have
        the key; False if none comes."""
        with suppress(TimeoutError):
            async with asyncio.timeout(_MOVES_S):
                while self._topology.table_epoch <= epoch:
                    await self._topology.newer(self._topology.epoch)
                return True
        return False

    async def newer_schema(self, refusal: ThemisServerError) -> None:
        """Wait until this node knows the schema by which a shard wants documents to be checked."""
        revision = refusal.fields.get("revision")
        if isinstance(revision, int):
            await self._catalog.wait_for_revision(revision)

    @property
    def table(self) -> TokenTable:
        """Who owns which hashes at this moment."""
        return self._topology.table

    def shard_of(self, uuid: str) -> str:
        """Return the shard that owns a uuid (lower case)."""
        return self._topology.table.shard_for_uuid(uuid)

    def replica_of(self, uuid: str) -> Replica | None:
        """Return this node's replica of the shard that owns a uuid (lower case); None if it has none."""
        return self._replicas.get(self._topology.table.shard_for_uuid(uuid))
