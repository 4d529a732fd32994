"""Tells whether anything that a backup holds has changed, without a snapshot, a write or a look at the destination."""

from __future__ import annotations

import hashlib

import msgspec

from themis_server.backup.definitions import describe, describe_access
from themis_server.gateway.facade import Gateway
from themis_server.shard.consistency.read_guard import STRONG


class Idleness:
    """Event loop only."""

    def __init__(self, gateway: Gateway, destination: str) -> None:
        self._gateway = gateway
        self._destination = destination
        self._definitions = -1, b""
        """A generation of the catalog, and its digest."""

    async def digest(self) -> str:
        """Return a digest that every write and every change of a definition alters, and that all nodes agree on.

        Raises:
            ThemisServerError: a shard or the metadata is unavailable.
        """
        sync, shards = self._gateway.catalog_sync, self._gateway.transaction_service.shards
        await sync.confirm_all()
        if self._definitions[0] != (catalog := sync.catalog).generation:
            described = describe(catalog), describe_access(catalog.access, 0)
            self._definitions = catalog.generation, _digest(described)
        counted = shards.responses(await shards.count((), STRONG))
        versions = sorted([(job.place.group, one.version) for job, one in counted])
        return _digest((self._destination, self._definitions[1], versions)).hex()


def _digest(value: object) -> bytes:
    return hashlib.blake2b(msgspec.json.encode(value, order="deterministic"), digest_size=16).digest()
