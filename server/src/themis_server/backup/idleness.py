"""Tells whether anything that a backup holds has changed, without a snapshot, a write or a look at the destination."""

from __future__ import annotations

from themis_server.backup.description import description_of, digest_of
from themis_server.clock import Clock
from themis_server.gateway.facade import Gateway
from themis_server.shard.consistency.read_guard import STRONG


class Idleness:
    """Event loop only."""

    def __init__(self, gateway: Gateway, clock: Clock, destination: str) -> None:
        self._gateway = gateway
        self._clock = clock
        self._destination = destination

    async def digest(self) -> str:
        """Return a digest that every write and every change of a definition alters, and that all nodes agree on.

        Raises:
            ThemisServerError: a shard or the metadata is unavailable.
        """
        sync, shards = self._gateway.catalog_sync, self._gateway.transaction_service.shards
        await sync.confirm_all()
        definitions = description_of(sync.catalog, self._clock.unix_ms()).digest
        counted = shards.responses(await shards.count((), STRONG))
        versions = sorted([(job.place.group, one.version) for job, one in counted])
        return digest_of((self._destination, definitions, versions))
