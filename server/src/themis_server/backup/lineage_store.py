"""The cluster's record of the backups that it has begun, at `/backups/lineage` in the metadata store.

The record shares the fate of the data: a cluster that goes back to a copy of its directories forgets the backups taken
since, and so can tell that they are of another history.
"""

from __future__ import annotations

import secrets
from typing import Final

import msgspec

from themis_server.backup.manifest import BackupId, Lineage, ShardPosition
from themis_server.errors import ThemisServerError
from themis_server.metadata.stores.protocol import MetadataStore, Put
from themis_server.observability.log import get_logger

_KEY: Final = "/backups/lineage"

_log = get_logger(__name__)


class LineageRecord(msgspec.Struct, frozen=True):
    """The lineage, and the shard positions of its last backup, which reveal a later loss of writes. Stored."""

    lineage: Lineage = Lineage()
    shards: dict[str, ShardPosition] = {}


async def load_lineage(store: MetadataStore) -> LineageRecord:
    """Return the record; it is empty before the first backup."""
    return (await _load(store))[0]


async def record_backup(
    store: MetadataStore, backup: BackupId, shards: dict[str, ShardPosition], *, abandoned: str
) -> Lineage | None:
    """Add a backup, and return the lineage that ends with it. The lineage with the id `abandoned` is not continued.

    Returns None if the store takes no writes: a cluster with a full disk must still be backed up.
    """
    while True:
        record, revision = await _load(store)
        lineage = Lineage(secrets.token_hex(8)) if record.lineage.id in ("", abandoned) else record.lineage
        record = LineageRecord(lineage.extended(backup), shards)
        try:
            if await store.transaction({_KEY: revision}, [Put(_KEY, msgspec.json.encode(record))]) is not None:
                return record.lineage
        except ThemisServerError as error:
            _log.warning("backup.lineage.unrecorded", backup=str(backup), why=str(error))
            return None


async def _load(store: MetadataStore) -> tuple[LineageRecord, int]:
    if (value := await store.get(_KEY)) is None:
        return LineageRecord(), 0
    return msgspec.json.decode(value.data, type=LineageRecord), value.revision
