"""A join by `_key`: looks up the documents for many outer rows at once, and caches them while there is memory.

If the cache is full and documents are read again and again, the remaining rows go through a hash join.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import chain, starmap
from typing import Any, Final

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.buffers.rows import Row
from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.documents.scan import KEYS_FIRST, KeyLookup, Read, uuid_of, uuids_of
from themis_server.query.execution.hash_join import HashTable, Table
from themis_server.query.execution.row_batches import Batch, RowBatches
from themis_server.query.run import Run
from themis_server.query.spill.space import MemoryWatch
from themis_server.query.store import Collection
from themis_server.storage.pages import Pair

_CACHE_WEIGHT: Final = 2
"""The cache leaves memory to the operators that need it."""


class KeyJoin:
    """Joins outer rows with the documents of one collection."""

    def __init__(
        self, run: Run, collection: Collection, read: Read, batches: RowBatches, *, is_equality: bool, by_uuid: bool
    ) -> None:
        """`is_equality`: only a document whose `_key` equals the value matches. Otherwise the caller checks again.

        `by_uuid`: the values are canonical keys, which are compared with the UUID in place of the `_key`.
        """
        self._key_of = _canonical_key if by_uuid else DocumentReader.key
        self._run = run
        self._collection = collection
        self._is_equality = is_equality
        self._lookup = KeyLookup(run, collection, read)
        self._read = read
        self._batches = batches
        self._lookups = 0
        self._lookups_max = math.inf
        """Beyond this many lookups a hash join is cheaper."""
        self._table = HashTable(run, collection, partial(_read_keyed, read, self._key_of), _fill_by_key)
        self._cache: dict[str, tuple[Any, ...]] = {}
        self._cache_watch: MemoryWatch | None = MemoryWatch(run.spill)
        """None once the cache is full."""

    def __call__(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[tuple[Iterable[Any], Row]]:
        """Map each (key or array of keys, row) to (entities, row)."""
        return chain.from_iterable(self._parts(rows))

    def _parts(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[Iterator[tuple[Iterable[Any], Row]]]:
        yield from map(self._join, self._batches.of(rows, self._prefers_hash_join))
        if self._prefers_hash_join():
            self._run.report_change(f"fell back to a hash join after {self._lookups:,} key lookups")
            self._cache.clear()
            self._lookup.unload()
            keyed = ((key if key.__class__ is str else None, row) for key, row in rows)
            yield self._table.join(keyed, may_end_early=self._batches.may_end_early)

    def _prefers_hash_join(self) -> bool:
        return self._lookups > self._lookups_max

    def _join(self, batch: Batch) -> Iterator[tuple[Iterable[Any], Row]]:
        cache = self._cache
        missing = {key: None for key, _ in batch if key.__class__ is str and key not in cache}
        uuids = [uuid_of(key) for key in missing]
        lists = () if self._is_equality else [key for key, _ in batch if key.__class__ is list]
        arrays = {id(keys): uuids_of(keys) for keys in lists if len(keys) <= KEYS_FIRST}
        found = self._fetch(list(dict.fromkeys(filter(None, chain(uuids, *arrays.values())))), len(batch))
        entities = dict(zip(found, self._read(found.items()), strict=True)) if found else {}
        new: dict[str, tuple[Any, ...]] = dict.fromkeys(missing, ())
        for key, uuid in zip(missing, uuids, strict=True):
            # A named document is also found by its uuid, which is not its `_key`.
            if uuid and uuid in found and (not self._is_equality or self._key_of(uuid, found[uuid]) == key):
                new[key] = (entities[uuid],)
        if self._cache_watch is not None:
            cache.update(new)
            if len(cache) >= self._cache_watch.check_at and self._cache_watch.is_full(len(cache), _CACHE_WEIGHT):
                self._cache_watch = None
                # A transaction validates what it has read by key, which a hash table would hide from it.
                if self._is_equality and self._run.on_key_reads is None:
                    self._lookups_max = self._run.estimated_count(self._collection)
        for key, row in batch:
            if key.__class__ is str:
                yield cache.get(key) or new.get(key, ()), row
            elif id(key) in arrays:
                yield [entities[uuid] for uuid in arrays[id(key)] if uuid in entities], row
            elif not self._is_equality:
                yield self._lookup(key), row

    def _fetch(self, uuids: list[bytes], rows: int) -> dict[bytes, bytes]:
        """Read the documents of a batch, and size the next batch by them."""
        found = dict(self._lookup.pairs(uuids, len(uuids))) if uuids else {}
        self._lookups += len(uuids)
        self._batches.record(rows, sum(map(len, found.values())))
        return found


def _canonical_key(uuid: bytes, stored: bytes) -> str:
    return uuid_from_bytes(uuid)


def _read_keyed(read: Read, key_of: Callable[[bytes, bytes], str], pairs: Iterable[Pair]) -> Iterator[tuple[str, Any]]:
    page = list(pairs)
    return zip(starmap(key_of, page), read(page), strict=True)


def _fill_by_key(table: Table, keyed: Iterable[tuple[str, Any]]) -> None:
    for key, entity in keyed:
        table[key] = [entity]
