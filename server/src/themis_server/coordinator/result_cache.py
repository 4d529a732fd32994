"""The query result cache: a repeated query is not run again while the collections that it read are unchanged.

    first execution    the query runs, and the collections that it read are recorded
    second execution   their versions are fetched, the query runs, and the result is cached with those versions
    later ones         if the versions are unchanged, the cached result is returned

So a one-off query costs nothing extra, and a result is never stale: each shard's leader reports the versions, as for a
strong read. Never cached: non-deterministic queries (RAND, DATE_NOW), writes, results of several batches, and queries
that are as fast to run again.
"""

from __future__ import annotations

import hashlib
from typing import Final, NamedTuple

import msgspec
from cachetools import FIFOCache, LRUCache

from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.collection_usage import usage_of
from themis_server.gateway.request.provenance import Provenance
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.planner.data_access import AccessPattern
from themis_server.shard.consistency.read_guard import is_strong
from themis_server.worker.protocol.messages import Rows

RUNTIME_MIN_S: Final = 0.002
"""A faster query costs less to rerun than to fetch its collections' versions from all shards."""
_CANDIDATES_MAX: Final = 4096
_ENTRY_BYTES: Final = 512
"""The memory of an entry beyond its rows."""

Key = tuple[object, ...]
Versions = tuple[tuple[str, tuple[int, ...]], ...]
"""For each shard, the versions of some collections."""


class _Stats(msgspec.Struct):
    full_count: int | None = None


class _Extra(msgspec.Struct):
    """The parts of `QueryExtra` that belong to the result, rather than to one execution."""

    warnings: msgspec.Raw
    stats: _Stats


class _Entry(NamedTuple):
    collections: tuple[Collection, ...]
    versions: Versions
    rows: Rows

    def size(self) -> int:
        return len(self.rows.json) + len(self.rows.extra) + _ENTRY_BYTES


class CacheLookup(NamedTuple):
    """A cached result; or, on a miss, the versions under which a new result may be cached."""

    rows: Rows | None = None
    versions: Versions | None = None
    collections: tuple[Collection, ...] = ()
    """The collections that `versions` describes, as they were then. A rename changes none of their versions."""
    access_revision: int | None = None
    """The state of the grants before the query ran; None if it has no `versions`."""


_extra: Final = msgspec.json.Decoder(_Extra).decode
_MISS: Final = CacheLookup()


class ResultCache:
    """Caches results up to a total size, evicting the least recently used."""

    def __init__(self, gateway: Gateway, bytes_max: int) -> None:
        self._catalog = gateway.catalog_sync.catalog
        self._access = gateway.access
        self._listing = gateway.scanner
        self._bytes_max = bytes_max
        self._candidates = FIFOCache[Key, tuple[Collection, ...]](_CANDIDATES_MAX)
        self._entries = LRUCache[Key, _Entry](bytes_max, getsizeof=_Entry.size)

    async def look_up(self, request: QueryRequest, provenance: Provenance) -> CacheLookup:
        """Look a query up, and add the shard versions that were read to `provenance`."""
        if not self._is_cacheable(request) or not is_strong(request.consistency):
            return _MISS
        access_revision = self._access.records.revision
        key = _cache_key(request, self._access.rights_digest(request.principal))
        entry = self._entries.get(key)
        collections = self._candidates.get(key) if entry is None else entry.collections
        if collections is None:
            return _MISS
        ids = tuple([one.id for one in collections])
        # After a conversion or a new index, the query may need fewer shards than these versions, or other ones.
        versions = await self._listing.versions(ids, provenance) if self._collections(ids) == collections else None
        # A drop removes the name first. The shards follow, after a crash only much later.
        if versions is None or self._collections(ids) != collections:
            self._forget(key)
            return _MISS
        if entry is None or versions != entry.versions or access_revision != self._access.records.revision:
            return CacheLookup(versions=versions, collections=collections, access_revision=access_revision)
        if (usage := usage_of(request.principal)) is not None:
            for found in collections:
                usage.add(found.namespace, found.name, is_write=False)
        return CacheLookup(entry.rows)

    def store(self, request: QueryRequest, lookup: CacheLookup, rows: Rows | None, execution_s: float) -> None:
        """Offer the result of a query; `rows` is None unless they fitted one batch."""
        if rows is None or rows.reads is None or execution_s < RUNTIME_MIN_S or not self._is_cacheable(request):
            return
        key = _cache_key(request, self._access.rights_digest(request.principal))
        if rows.pattern is AccessPattern.POINT and rows.reads:
            self._forget(key)  # validating an entry would contact more shards than the query does
            return
        if (collections := self._collections(rows.reads)) is None:
            return
        self._candidates[key] = collections
        if lookup.versions is None or lookup.collections != collections:
            return
        if lookup.access_revision != self._access.records.revision:
            return  # the rows may have been read with other rights than those in the key
        entry = _Entry(collections, lookup.versions, _as_cached(rows))
        if entry.size() <= self._bytes_max // 8:
            self._entries[key] = entry

    def _collections(self, ids: tuple[int, ...]) -> tuple[Collection, ...] | None:
        """Return the current definitions of some collections; None if one has been dropped."""
        found = tuple([self._catalog.by_id[one] for one in ids if one in self._catalog.by_id])
        return found if len(found) == len(ids) else None

    def _forget(self, key: Key) -> None:
        self._candidates.pop(key, None)
        self._entries.pop(key, None)

    def _is_cacheable(self, request: QueryRequest) -> bool:
        return bool(self._bytes_max) and request.use_cache and not (request.fragment_shards or request.validates_reads)


def _as_cached(rows: Rows) -> Rows:
    """Return a result with the statistics of a cache hit."""
    extra = _extra(rows.extra)
    full_count = b"" if extra.stats.full_count is None else b'"full_count":%d,' % extra.stats.full_count
    encoded = (
        b'{"warnings":%b,"stats":{"writes_executed":0,"writes_ignored":0,"documents_scanned":0,"documents_looked_up":0,'
        b'%b"execution_time_s":0.0,"memory_bytes_max":0,"from_cache":true}}' % (bytes(extra.warnings), full_count)
    )
    return msgspec.structs.replace(rows, extra=encoded)


def _cache_key(request: QueryRequest, rights_digest: str) -> Key:
    """Return everything that can affect a result: the request, and what its caller may see."""
    return (
        rights_digest,
        request.text,
        hashlib.sha256(request.params).digest(),  # keys outlive their requests, and parameters may be megabytes
        request.namespace,
        request.rows_max,
        request.count,
        request.full_count,
        request.fail_on_warning,
        request.max_warning_count,
        request.rules,
    )
