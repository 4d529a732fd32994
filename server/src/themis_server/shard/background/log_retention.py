"""Deletes the entries of change logs that have outlived the retention. A sequence number tells an entry's age."""

from __future__ import annotations

from typing import Final

import orjson

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.observability.log import get_logger
from themis_server.shard.background.worklist import Worklist
from themis_server.shard.reads.change_logs import StoredLog, watermark
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine import version
from themis_server.statemachine.commands.command import Mutate, Write, WriteOp
from themis_server.statemachine.transactions.change_log import ORIGIN, prefix_of
from themis_server.storage.placement import placement_key

_STEP_ENTRIES: Final = 500
_STEP_BYTES: Final = 4 << 20

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class LogTrimmer:
    """The background job for the logs in the shards led here. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._worklist = Worklist(replicas, catalog, lambda collection: collection.record.change_log is not None)

    async def run_once(self, oldest_ms: int) -> bool:
        """Delete some entries from before `oldest_ms` (Unix time) in each log; return whether there may be more."""
        has_more = False
        for replica, collection in self._worklist.due():
            log, prefix = collection.record.change_log, prefix_of(collection.namespace)
            assert log is not None
            if placement_key(log.id, prefix + ORIGIN) not in replica.ownership.ranges:
                self._worklist.finish(replica, collection)
                continue
            try:
                has_more |= await _trim(replica, log.id, prefix, version.from_unix_ms(oldest_ms))
            except ThemisServerError as error:
                _log.warning("change_log.trim.postponed", shard=replica.shard_id, code=error.code)
        return has_more


async def _trim(replica: Replica, number: int, prefix: bytes, cut: int) -> bool:
    log = StoredLog(replica, number, prefix, min(cut - 1, watermark(replica)))
    offsets, size = [], 0
    for offset, _, stored in log.entries(log.horizon(), _STEP_ENTRIES):
        offsets.append(offset)
        if (size := size + len(stored)) >= _STEP_BYTES:
            break
    if offsets:
        # A late duplicate misses its entries and fails as a whole, so the horizon never goes back.
        writes = [Write(WriteOp.DELETE, number, prefix + offset, b"", emit_event=False) for offset in offsets]
        writes.append(Write(WriteOp.PUT, number, prefix + ORIGIN, orjson.dumps(offsets[-1].hex()), emit_event=False))
        await replica.mutate(Mutate(tuple(writes), _STEP_BYTES, atomic=True))
    return len(offsets) == _STEP_ENTRIES or size >= _STEP_BYTES
