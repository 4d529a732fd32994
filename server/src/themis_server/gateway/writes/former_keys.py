"""Keeps a retry from being applied a second time after a conversion or a change of the access mode.

Idempotency records are scoped to a collection id and stay in their shards, so the new id has none. Until they expire, a
write with a key therefore first looks for a record under the former id.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.errors import ThemisServerError, outcome_unknown
from themis_server.gateway.documents.commands import digest, key_in_collection
from themis_server.gateway.request.idempotency_keys import origin_of, write_pool_id
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.writes.retry import Retrier
from themis_server.metadata.catalog.catalog import Collection
from themis_server.statemachine.commands.command import CompareAndSwap, KeyReused, Mutate, Write, WriteOp
from themis_server.statemachine.commands.pools import Pool
from themis_server.storage.placement import PlacementKey, placement_key

_NO_FINGERPRINT: Final = bytes(16)
_READ_ONLY: Final = CompareAndSwap(b"", b"")


class FormerKeys:
    """Looks up idempotency keys under their former scopes. Event loop only."""

    def __init__(self, retrier: Retrier, shards: Shards) -> None:
        self._retrier = retrier
        self._shards = shards

    async def require_unused(self, key: str, entities: Sequence[tuple[Collection, bytes]], part: int = 0) -> None:
        """Raise outcome_unknown if the key has a record from before. The first entity's collection scopes the key."""
        former = {collection.id: self._retrier.former_ids(collection) for collection, _ in entities}
        if not any(former.values()):
            return
        ids = {number: earlier or [number] for number, earlier in former.items()}
        placed = {placement_key(number, uuid) for collection, uuid in entities for number in ids[collection.id]}
        records = [digest(str(key_in_collection(key, number)), part) for number in ids[entities[0][0].id]]
        if await self._has_any(records, placed, write_pool_id(origin_of(key), entities[0][0].namespace)):
            error = outcome_unknown(
                "a request with this Idempotency-Key was processed before its namespace was converted, and "
                "cannot be replayed; read the data, and send what is missing with a new key"
            )
            error.replayed = True
            raise error

    async def is_recorded(self, key: str, entities: Sequence[tuple[Collection, bytes]], part: int = 0) -> bool:
        """Whether a key has a record for some entities. The first one's collection scopes the key."""
        placed = {placement_key(collection.id, uuid) for collection, uuid in entities}
        record = digest(str(key_in_collection(key, entities[0][0].id)), part)
        return await self._has_any([record], placed, write_pool_id(origin_of(key), entities[0][0].namespace))

    async def _has_any(self, records: Sequence[bytes], placed: set[PlacementKey], pool_id: bytes) -> bool:
        async def look_up(table_epoch: int) -> bool:
            by_shard: dict[str, list[PlacementKey]] = {}
            for one in placed:
                by_shard.setdefault(self._shards.routing.topology.shard_map.owner(one), []).append(one)
            for record in records:
                commands = [
                    (shard_id, _lookup(record, pool_id, keys, table_epoch)) for shard_id, keys in by_shard.items()
                ]
                for result in await self._shards.mutate_many(commands):
                    if isinstance(result, ThemisServerError):
                        raise result
                    if isinstance(result[0], KeyReused):
                        return True
            return False

        return await self._retrier.follow_moves(look_up)


def _lookup(record: bytes, pool_id: bytes, keys: Sequence[PlacementKey], table_epoch: int) -> Mutate:
    """Return a command that any record refuses as another request's. Its checks make the shard confirm ownership."""
    checks = tuple([Write(WriteOp.CHECK, 0, key, b"") for key in keys])
    return Mutate(
        checks, 0, record, _NO_FINGERPRINT, 0, 1, table_epoch=table_epoch, swap=_READ_ONLY, pool=Pool(pool_id, 1)
    )
