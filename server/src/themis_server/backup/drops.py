"""The records of drops whose data stays in the shards until a scheduled backup has it (see `drop_retention`).

/catalog/retained/{id}    a compressed `Drop`, written in the transaction that drops its collections
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable
from typing import Final, NamedTuple

from themis_server.backup.chunks import decode_json, encode_json
from themis_server.backup.definitions import Drop
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.stores.protocol import MetadataStore, Put

ROOT: Final = "/catalog/retained/"


class RetainedDrop(NamedTuple):
    """A drop, and the catalog revision at which it happened."""

    drop: Drop
    revision: int


def key_of(drop_id: int) -> str:
    """Return the key of a drop's record."""
    return f"{ROOT}{drop_id}"


def record_of(drop: Drop) -> Put:
    """Return the operation that retains a drop."""
    return Put(key_of(drop.id), encode_json(drop))


async def retained(store: MetadataStore) -> list[RetainedDrop]:
    """Return the drops that wait for a backup, oldest first."""
    stored = sorted((await store.list(ROOT)).values.values(), key=lambda value: value.revision)
    return [RetainedDrop(await asyncio.to_thread(decode_json, one.data, Drop), one.revision) for one in stored]


async def fence(gateway: Gateway, drops: Iterable[RetainedDrop]) -> None:
    """Make the shards reject writes from nodes that have not seen these drops yet. Idempotent."""
    for drop, revision in drops:
        for one in drop.definitions.collections:
            collection = Collection(one.namespace, one.name, one.record, revision, one.record.id, "")
            try:
                await gateway.transaction_service.fence(collection, revision)
            except ThemisServerError as error:
                if error.code != ErrorCode.DISK_FULL:  # it rejects those writes too, and must not prevent a backup
                    raise


async def release(store: MetadataStore, drop_ids: Iterable[int]) -> None:
    """Allow the data of drops to be removed."""
    for drop_id in drop_ids:
        await store.delete(key_of(drop_id))
