"""A join by `_key`: looks up the documents for many outer rows at once, and caches them while there is memory."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import chain, islice
from typing import Any, Final

from themis_server.query.errors import QueryError
from themis_server.query.execution.documents import DocumentReader
from themis_server.query.execution.rows import Row
from themis_server.query.execution.scan import KEYS_FIRST, KeyLookup, Read, uuid_of, uuids_of
from themis_server.query.run import Run
from themis_server.query.spill.space import MemoryWatch
from themis_server.query.store import Collection
from themis_server.storage.pages import page_capacity

_BATCH_MAX: Final = 2000
_SINGLE_ROWS: Final = 64
"""If a LIMIT may end the join, so many rows are joined one by one, and a batch is at most a quarter of those before."""
_CACHE_WEIGHT: Final = 2
"""The cache leaves memory to the operators that need it."""


class KeyJoin:
    """Joins outer rows with the documents of one collection."""

    def __init__(self, run: Run, collection: Collection, read: Read, *, may_end_early: bool, is_equality: bool) -> None:
        """`is_equality`: only a document whose `_key` equals the value matches. Otherwise the caller checks again."""
        self._is_equality = is_equality
        self._lookup = KeyLookup(run, collection, read)
        self._read = read
        self._may_end_early = may_end_early
        self._batch_rows = KEYS_FIRST
        self._joined = 0
        self._batch_watch = MemoryWatch(run.spill)
        self._cache: dict[str, tuple[Any, ...]] = {}
        self._cache_watch: MemoryWatch | None = MemoryWatch(run.spill)
        """None once the cache is full."""

    def __call__(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[tuple[Iterable[Any], Row]]:
        """Map each (key or array of keys, row) to (entities, row)."""
        return chain.from_iterable(map(self._join, self._batches(rows)))

    def _batches(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[list[tuple[Any, Row]]]:
        while True:
            batch: list[tuple[Any, Row]] = []
            try:
                has_more = self._fill(batch, rows)
            except QueryError:
                yield batch  # a LIMIT may end the query before the row that failed
                raise
            yield batch
            if not has_more:
                return

    def _fill(self, batch: list[tuple[Any, Row]], rows: Iterator[tuple[Any, Row]]) -> bool:
        """Collect the next batch; return False if it is the last."""
        size, watch = self._batch_rows, self._batch_watch
        if self._may_end_early:
            size = 1 if self._joined < _SINGLE_ROWS else min(size, self._joined // 4)
        watch.restart()
        while True:
            wanted = min(size, watch.check_at)
            batch.extend(islice(rows, wanted - len(batch)))
            if len(batch) < wanted:
                return False
            if wanted == size or watch.is_full(wanted):
                return True

    def _join(self, batch: list[tuple[Any, Row]]) -> Iterator[tuple[Iterable[Any], Row]]:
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
            if uuid and uuid in found and (not self._is_equality or DocumentReader.key(uuid, found[uuid]) == key):
                new[key] = (entities[uuid],)
        if self._cache_watch is not None:
            cache.update(new)
            if len(cache) >= self._cache_watch.check_at and self._cache_watch.is_full(len(cache), _CACHE_WEIGHT):
                self._cache_watch = None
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
        self._joined += rows
        self._batch_rows = min(page_capacity(rows, sum(map(len, found.values()))), 2 * self._batch_rows, _BATCH_MAX)
        return found
