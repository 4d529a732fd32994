"""Answers in memory: the same question again, while nothing that it read has changed, is not run again.

    first time     run; what it read is noted
    second time    the versions of those collections are looked up, then it is run, and the answer kept with them
    from then on   if the versions are still the same, the answer is that of then

So a question that is asked once costs nothing more, and no answer is ever stale: each shard's leader says which version
a collection has, as for a strong read. What gives other rows each time (RAND, DATE_NOW), writes, or has more rows than
one answer is never kept, nor is what is as quickly run again.
"""

from __future__ import annotations

import hashlib
from typing import Final, NamedTuple

import msgspec

from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.facade import Gateway
from themis_server.gateway.provenance import Provenance
from themis_server.lru import LruCache
from themis_server.shard.read_guard import is_strong
from themis_server.worker.messages import Rows

_RUNTIME_MIN_S: Final = 0.002
"""A query that worked shorter is run again sooner than the versions of its collections are asked of all shards."""
_CANDIDATES_MAX: Final = 4096
_ENTRY_BYTES: Final = 512
"""What an answer takes beside its rows."""

Key = tuple[object, ...]
Versions = tuple[tuple[str, tuple[int, ...]], ...]
"""Of each shard the versions of some collections."""


class _Extra(msgspec.Struct):
    warnings: msgspec.Raw


class _Entry(NamedTuple):
    collections: tuple[int, ...]
    versions: Versions
    rows: Rows
    warnings: bytes

    def size(self) -> int:
        return len(self.rows.json) + len(self.warnings) + _ENTRY_BYTES


class CacheLookup(NamedTuple):
    """What is known of a question before it runs: its answer, or as of which versions a new one would be."""

    rows: Rows | None = None
    versions: Versions | None = None
    collections: tuple[int, ...] = ()
    """Those that the versions are of."""


_extra: Final = msgspec.json.Decoder(_Extra).decode
_MISS: Final = CacheLookup()


class ResultCache:
    """Keeps answers, up to a number of bytes; those that nobody has asked for longest go first."""

    def __init__(self, gateway: Gateway, bytes_max: int) -> None:
        self._catalog = gateway.catalog_sync.catalog
        self._listing = gateway.scanner
        self._bytes_max = bytes_max
        self._candidates = LruCache[Key, tuple[int, ...]](_CANDIDATES_MAX)
        self._entries = LruCache[Key, _Entry](bytes_max, weigh=_Entry.size)

    async def look_up(self, asked: QueryRequest, sources: Provenance) -> CacheLookup:
        """Return what is known of a question; `sources` learns what was seen of the shards."""
        if not self._is_cacheable(asked) or not is_strong(asked.consistency):
            return _MISS
        key = _cache_key(asked)
        kept = self._entries.get(key)
        collections = self._candidates.peek(key) if kept is None else kept.collections
        if collections is None:
            return _MISS
        versions = await self._listing.versions(collections, sources)
        # A drop removes the name first. The shards follow, after a crash only much later.
        if versions is None or not all(collection in self._catalog.by_id for collection in collections):
            self._entries.pop(key)
            return _MISS
        if kept is None or versions != kept.versions:
            return CacheLookup(versions=versions, collections=collections)
        extra = (
            b'{"warnings":%b,"stats":{"writes_executed":0,"writes_ignored":0,"documents_scanned":0,'
            b'"documents_looked_up":0,"execution_time_s":0.0,"memory_bytes_max":0,"from_cache":true}}' % kept.warnings
        )
        return CacheLookup(msgspec.structs.replace(kept.rows, extra=extra))

    def store(self, asked: QueryRequest, known: CacheLookup, rows: Rows | None, worked_s: float) -> None:
        """Take note of a question that was run; `rows` are all that it has, None if there were more."""
        if rows is None or rows.reads is None or worked_s < _RUNTIME_MIN_S or not self._is_cacheable(asked):
            return
        key = _cache_key(asked)
        self._candidates.put(key, rows.reads)
        if known.versions is None or known.collections != rows.reads:
            return
        kept = _Entry(rows.reads, known.versions, rows, bytes(_extra(rows.extra).warnings))
        if kept.size() <= self._bytes_max // 8:
            self._entries.put(key, kept)

    def _is_cacheable(self, asked: QueryRequest) -> bool:
        return bool(self._bytes_max) and asked.use_cache and not asked.fragment_shards


def _cache_key(asked: QueryRequest) -> Key:
    """Return what tells questions apart that have different answers."""
    return (
        asked.text,
        hashlib.sha256(asked.params).digest(),  # keys outlive their requests, and parameters may be megabytes
        asked.namespace,
        asked.rows_max,
        asked.count,
        asked.full_count,
        asked.fail_on_warning,
        asked.max_warning_count,
        asked.rules,
    )
