"""Loads the entries of an index as sorted runs, a batch at a time. The node only passes pages on to its workers.

Whatever cannot be loaded becomes a gap, which the backfill closes by transactions.
"""

from __future__ import annotations

from functools import partial
from typing import Final

import msgspec

from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading import run_loader
from themis_server.maintenance.routed_indexes.cursor import Load, Pass
from themis_server.maintenance.routed_indexes.load_tasks import (
    EVERYTHING,
    BatchReport,
    Extracted,
    coalesce,
    write_batch,
)
from themis_server.maintenance.routed_indexes.range_scan import Pace, RangeScan
from themis_server.maintenance.routed_indexes.targets import Target, handle_of
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.storage.errors import EngineError

DOCUMENTS_MIN: Final = 5000
SHARD_DOCUMENTS_MIN: Final = 250
"""For fewer than these, a worker and files cost more than transactions."""
TASK_BYTES: Final = 2 << 20
"""Of documents. The claims of an array can be 30 times larger than the array."""
_SCANNED_BYTES_MAX: Final = 256 << 20
"""Of one batch, which is what a restart or a pause repeats."""
_HOPELESS_DUPLICATES: Final = 100
_SEAL: Final = 1
"""Runs are submitted under catalog revision 0, so this write fence rejects them and nothing else."""
_log: Final = get_logger(__name__).limited()


class EntryLoader:
    """Event loop only. Its methods raise `ThemisServerError`, and can be repeated."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._runs = run_loader.RunLoader(gateway, ingests_small_runs=True)

    async def suits(self, target: Target) -> bool:
        """Whether the entries should be loaded."""
        counts, _ = await self._gateway.scanner.count(handle_of(target.collection))
        return sum(counts.values()) >= max(DOCUMENTS_MIN, SHARD_DOCUMENTS_MIN * len(counts))

    async def load_batch(self, target: Target, load: Load, pace: Pace) -> None:
        """Load the entries of the next documents, and advance `load`, which the caller then stores."""
        self._gateway.ingestion.require_room()
        scan = RangeScan(self._gateway.transaction_service.shards, target.collection.id, load.scan.after, pace)
        batch = await self._extract(target, scan)
        report = await self._ingest(target, batch) if batch else None
        first, last = load.scan.after or EVERYTHING[0], scan.after or EVERYTHING[1]
        load.scan = Pass(scan.after, load.scan.documents + scan.rows_read, scan.is_finished)
        load.gaps += [(first, last)] if report is None else report.gaps
        if report is not None and report.duplicates >= _HOPELESS_DUPLICATES and not target.index.recovery:
            load.scan.is_finished = True  # the backfill will most likely fail before it gets to the rest
            load.gaps.append((last, EVERYTHING[1]))
        for extracted in batch:
            load.entries += extracted.entries
            load.gaps += extracted.gaps
            for at, spellings in enumerate(extracted.spellings):
                load.spellings[at] |= spellings
        load.gaps = coalesce(load.gaps)

    async def seal(self, target: Target) -> None:
        """Make the shards reject the runs that are still under way, from whichever node."""
        await self._gateway.transaction_service.fence(target.hidden, _SEAL)

    async def _extract(self, target: Target, scan: RangeScan) -> list[Extracted]:
        """Return the next batch; an empty one if a worker fails, since writers may be waiting for the index."""
        batch, batch_bytes, scanned_bytes = list[Extracted](), 0, 0
        while not scan.is_finished and batch_bytes < run_loader.BATCH_BYTES and scanned_bytes < _SCANNED_BYTES_MAX:
            pages = await _read_pages(scan)
            try:
                batch.append(extracted := await self._gateway.ingestion.tasks.run(target.extraction(pages)))
            except (EngineError, MemoryError) as error:
                _log.warning("bulk.in_process", why=describe_error(error))
                return []
            batch_bytes += len(extracted.encoded) + extracted.entries * run_loader.ENTITY_BYTES
            scanned_bytes += sum(map(len, pages))
        return batch

    async def _ingest(self, target: Target, batch: list[Extracted]) -> BatchReport | None:
        """Return None if a shard may lack its run: it is part of a move, has one of the entries, or has failed."""
        if not (encoded := [one.encoded for one in batch if one.entries]):
            return BatchReport(0, 0, [])
        produce = partial(write_batch, encoded, target.hidden.id)
        reports = await self._runs.try_runs(handle_of(target.hidden), produce, sum(map(len, encoded)))
        return reports[0] if reports and len(reports) == reports[0].runs else None


async def _read_pages(scan: RangeScan) -> list[bytes]:
    """Return the encoded documents for one task."""
    pages, size_bytes = list[bytes](), 0
    while not scan.is_finished and size_bytes < TASK_BYTES:
        pages.append(msgspec.msgpack.encode(await scan.read()))
        size_bytes += len(pages[-1])
    return pages
