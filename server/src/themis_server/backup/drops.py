"""The records of drops whose data stays in the shards until a scheduled backup has it (see `drop_retention`).

/catalog/retained/{id}    a compressed `Drop`, written in the transaction that drops its collections
"""

from __future__ import annotations

import asyncio
from collections.abc import Container, Iterable, Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.backup.chunks import decode_json, encode_json
from themis_server.backup.definitions import Drop
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.stores.protocol import Delete, MetadataStore, Put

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


def still_dropped(drops: Sequence[Drop], live: Container[int]) -> list[Drop]:
    """Return drops, oldest first, without the collections that an undo has brought back since."""
    kept, later = list[Drop](), set[int]()
    for drop in reversed(drops):
        gone = [one for one in drop.definitions.collections if one.record.id not in live and one.record.id not in later]
        later.update([one.record.id for one in gone])
        if gone:
            kept.append(replace(drop, definitions=replace(drop.definitions, collections=gone)))
    return kept[::-1]


async def release(store: MetadataStore, drops: Iterable[RetainedDrop]) -> None:
    """Allow the data of drops to be removed, unless it has come back and was dropped again."""
    for drop, revision in drops:
        await store.transaction({key_of(drop.id): revision}, [Delete(key_of(drop.id))])
