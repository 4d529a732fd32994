"""Exports RocksDB's properties as metrics, through a callback that reads a property."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final

from prometheus_client import Metric

from themis_server.observability import definitions
from themis_server.observability.metrics import MetricSpec, Registry, family

__all__ = ["PROPERTIES", "RocksdbMetrics"]

# Source: include/rocksdb/db.h, DB::Properties. All of these are read from memory.
PROPERTIES: Final[dict[str, MetricSpec]] = {
    "rocksdb.estimate-num-keys": definitions.ROCKSDB_KEYS,
    "rocksdb.total-sst-files-size": definitions.ROCKSDB_SST,
    "rocksdb.estimate-live-data-size": definitions.ROCKSDB_LIVE,
    "rocksdb.cur-size-all-mem-tables": definitions.ROCKSDB_MEMTABLES,
    "rocksdb.estimate-table-readers-mem": definitions.ROCKSDB_TABLE_READERS,
    "rocksdb.block-cache-usage": definitions.ROCKSDB_CACHE,
    "rocksdb.block-cache-pinned-usage": definitions.ROCKSDB_CACHE_PINNED,
    "rocksdb.estimate-pending-compaction-bytes": definitions.ROCKSDB_PENDING_COMPACTION,
    "rocksdb.compaction-pending": definitions.ROCKSDB_NEEDS_COMPACTION,
    "rocksdb.num-running-compactions": definitions.ROCKSDB_COMPACTIONS,
    "rocksdb.num-running-flushes": definitions.ROCKSDB_FLUSHES,
    "rocksdb.is-write-stopped": definitions.ROCKSDB_STOPPED,
    "rocksdb.background-errors": definitions.ROCKSDB_BACKGROUND_ERRORS,
}


class RocksdbMetrics:
    """Exports the statistics of the registered databases."""

    def __init__(self, registry: Registry) -> None:
        self._readers: dict[str, Callable[[str], int | None]] = {}
        registry.register("rocksdb", self._collect)

    def watch(self, db: str, read: Callable[[str], int | None]) -> None:
        """Export database `db` (`raft`, `data`); `read` returns an integer property, or None if it has none."""
        self._readers[db] = read

    def forget(self, db: str) -> None:
        """Stop exporting `db`; call this before closing the database."""
        self._readers.pop(db, None)

    def read(self, db: str) -> dict[str, int]:
        """Return the statistics of `db` by unprefixed metric name (`sst_bytes`), for the admin API."""
        reader = self._readers[db]
        found = {spec.name.removeprefix("themis_rocksdb_"): reader(name) for name, spec in PROPERTIES.items()}
        return {name: value for name, value in found.items() if value is not None}

    def _collect(self) -> Iterator[Metric]:
        for name, spec in PROPERTIES.items():
            yield family(spec, {(db,): read(name) for db, read in self._readers.items()})
