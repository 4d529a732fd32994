"""Full collection scans and primary key lookups."""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain, compress
from operator import itemgetter
from typing import Any, Final

import msgspec

from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.run import Run
from themis_server.query.store import Collection, ColumnBatch, Predicate
from themis_server.query.values import arrays
from themis_server.storage.pages import Pair, bytes_of, page_capacity

Read = Callable[[Iterable[Pair]], Iterable[Any]]
"""Decodes (uuid, stored value) pairs into what the query needs: `as_stored` or a `FieldReader`."""

SemiJoinFilter = tuple[tuple[int, ...], Callable[[], object]]
"""A semi-join filter: attribute positions, and a function that returns the hash table to match them in.

A table that has spilled is no mapping, and is not used as a filter.
"""
_Table = tuple[tuple[int, ...], Mapping[Any, Any]]

_CACHE_BYTES_MAX: Final = 64 << 20
"""The inner collection of a nested loop is cached up to this size; a larger one is rescanned for each row."""
_CACHE_SHARE: Final = 4
"""Under a lower memory limit, the cache gets at most one of this many parts of it."""
_stored: Final = itemgetter(1)
_LOOKUPS_MIN: Final = 64
_LOOKUP_COST: Final = 20
"""The cost of one key lookup, in documents scanned."""
_BATCHED_KEY_COST: Final = 3
"""That of a key in a batch."""
_SHORT_JOIN_KEYS: Final = 1000
"""A join that has looked up more will probably go on, so its keys count as separate lookups."""
_LOADED_SHARE: Final = 0.5
"""A collection is loaded to serve key lookups if the query then uses at most this share of its memory limit."""
_LOADED_ENTRY_BYTES: Final = 150
"""The memory of a loaded entity beyond its stored value."""
ALL_KEYS: Final = object()
"""Stands for keys whose expression has failed. The collection is scanned, so that the filters decide."""
KEYS_FIRST: Final = 32
_KEYS_MAX: Final = 2000
"""Long key lists are fetched in pages: a small one first, then sized by the documents seen."""


def as_stored(pairs: Iterable[Pair]) -> Iterable[Pair]:
    """Return entities as they are."""
    return pairs


def scan_collection(
    run: Run,
    collection: Collection,
    read: Read = as_stored,
    predicates: Sequence[tuple[int, Predicate]] = (),
    semi_joins: Sequence[SemiJoinFilter] = (),
    *,
    reads_all: bool = False,
    weighted: bool = False,
) -> Iterable[Any]:
    """Scan a collection lazily.

    Args:
        run: provides the store.
        collection: what to scan.
        read: decodes the entities. The remaining arguments apply only to a `FieldReader`.
        predicates: (attribute position, predicate) pairs; rows that fail one may be omitted.
        semi_joins: rows without a match in these hash tables are omitted.
        reads_all: whether the query consumes the whole scan before it returns a row.
        weighted: whether each row ends with the number of equal rows that it stands for.
    """
    if not isinstance(read, FieldReader):
        return chain.from_iterable(map(read, scan_pages(run, collection)))
    # Build the hash tables first, as they may scan the same collection. The smallest is the most selective.
    built = [(positions, table()) for positions, table in semi_joins]
    tables = sorted([(at, table) for at, table in built if isinstance(table, dict)], key=lambda pair: len(pair[1]))
    single = [(positions[0], table) for positions, table in tables if len(positions) == 1]
    others = [(positions, table) for positions, table in tables if len(positions) > 1]
    columns = run.store.columns(collection, read.names, reads_all=reads_all) if collection.id else None
    if columns is not None:
        among = [(at, lambda value, table=table: arrays.key_of(value) in table) for at, table in single]
        batches = columns.batches(read.of, [*predicates, *among], weighted=weighted)
        return chain.from_iterable(_rows_of(run, batches, others))
    read_columns = read.scan(predicates, [(at, _raw_values(table)) for at, table in single])
    pages = map(read_columns, _scan_values(run, collection))
    return chain.from_iterable(_matching([*page, [1] * len(page[0])] if weighted else page, others) for page in pages)


def _raw_values(table: Mapping[Any, Any]) -> Container[Any]:
    """Return a hash table's keys for matching against raw values; booleans differ from their hash keys."""
    booleans = [value for value in (False, True) if arrays.key_of(value) in table]
    return {*table, *booleans} if booleans else table


def _rows_of(run: Run, batches: Iterable[ColumnBatch], tables: Sequence[_Table]) -> Iterator[Iterable[Any]]:
    for scanned, found in batches:
        run.stats.documents_scanned += scanned
        yield _matching(found, tables)


def _matching(columns: Sequence[Sequence[Any]], tables: Sequence[_Table]) -> Iterable[Any]:
    """Convert columns to rows, dropping those that fail a multi-column semi-join."""
    rows = zip(*columns, strict=True)
    if not tables or not columns[0]:
        return rows
    keys = [zip(*[arrays.keys_of(list(columns[at])) for at in positions], strict=True) for positions, _ in tables]
    found = [map(table.__contains__, column_keys) for column_keys, (_, table) in zip(keys, tables, strict=True)]
    return compress(rows, map(all, zip(*found, strict=True)))


def _scan_values(run: Run, collection: Collection) -> Iterator[Sequence[bytes]]:
    if not collection.id:
        return
    stats = run.stats
    for page in run.store.scan_values(collection):
        stats.documents_scanned += len(page)
        yield page


def scan_pages(run: Run, collection: Collection) -> Iterator[Sequence[Pair]]:
    """Yield all entities of a collection in pages."""
    if not collection.id:
        return
    stats = run.stats
    for page in run.store.scan(collection):
        stats.documents_scanned += len(page)
        yield page


def _cache_bytes_max(run: Run) -> int:
    return _CACHE_BYTES_MAX if run.spill is None else min(_CACHE_BYTES_MAX, run.spill.memory_bytes_max // _CACHE_SHARE)


def load_by_uuid(run: Run, collection: Collection, count: int) -> dict[bytes, bytes] | None:
    """Load a collection of about `count` entities; None as soon as its projected size exceeds the room for it."""
    space = run.spill
    room = _CACHE_BYTES_MAX if space is None else space.memory_bytes_max * _LOADED_SHARE - space.memory_bytes()
    if count * _LOADED_ENTRY_BYTES > room:
        return None
    cached: dict[bytes, bytes] = {}
    size = 0
    for page in scan_pages(run, collection):
        cached.update(page)
        size += bytes_of(page) + len(page) * _LOADED_ENTRY_BYTES
        if size * max(count, len(cached)) > room * len(cached):
            return None
    return cached


class CachedScan:
    """The inner side of a nested-loop join: a scan that is cached if it is small enough."""

    def __init__(self, run: Run, collection: Collection, read: Read) -> None:
        self._run = run
        self._collection = collection
        self._read = read
        self._cached: list[Any] | None = None
        self._is_large = False

    def __iter__(self) -> Iterator[Any]:
        """Iterate over the collection."""
        if self._cached is not None:
            return iter(self._cached)
        if self._is_large:
            return iter(scan_collection(self._run, self._collection, self._read))
        return self._scan_and_cache()

    def _scan_and_cache(self) -> Iterator[Any]:
        cached: list[Any] = []
        size = 0
        for page in scan_pages(self._run, self._collection):
            entities = list(self._read(page))
            size += bytes_of(page)
            if size <= _cache_bytes_max(self._run):
                cached += entities
            elif not self._is_large:
                self._is_large = True
                cached.clear()
            yield from entities
        if not self._is_large:
            self._cached = cached


class KeyLookup(msgspec.Struct, eq=False):
    """Looks up documents by key, and after many lookups reads them like a scan, or loads the collection."""

    _run: Run
    _collection: Collection
    _read: Read
    _lookups: int = 0
    _is_batched: bool = False
    _scan_cost: float = 0
    _all: dict[bytes, bytes] | None = None

    def __call__(self, keys: Any) -> Iterable[Any]:
        """Return the entities for a key or an array of keys. The caller's filter checks the keys again."""
        if keys is ALL_KEYS:
            return scan_collection(self._run, self._collection, self._read)
        if keys.__class__ is not list:
            return () if (uuid := uuid_of(keys)) is None else self._read(self.pairs([uuid]))
        if len(uuids := uuids_of(keys)) > KEYS_FIRST:
            return chain.from_iterable(map(self._read, self._pages(uuids)))
        return self._read(self.pairs(uuids)) if uuids else ()

    def union(self, keys: Any, others: Iterable[Pair] | None) -> Iterator[Pair] | None:
        """Add the entities for some keys to those of an index scan, if there is one. Both must be undecoded."""
        if others is None or keys is ALL_KEYS:
            return None
        uuids = set(uuids_of(keys if keys.__class__ is list else [keys]))
        return chain(self(keys), (pair for pair in others if pair[0] not in uuids))

    def _pages(self, uuids: Sequence[bytes]) -> Iterator[list[Pair]]:
        start, step = 0, KEYS_FIRST
        while start < len(uuids):
            page = self.pairs(uuids[start : start + step])
            start += step
            step = min(page_capacity(len(page), bytes_of(page)) if page else 2 * step, _KEYS_MAX)
            yield page

    def pairs(self, uuids: Sequence[bytes], lookups: int = 1) -> list[Pair]:
        """Return the existing entities among the given uuids, which stand for this many separate lookups."""
        run, collection = self._run, self._collection
        self._lookups += lookups
        if self._lookups <= _LOOKUPS_MIN:
            run.stats.documents_looked_up += len(uuids)
            found = run.store.fetch(collection, uuids)
        else:
            found = self._fetch_as_scanned(uuids, lookups)
            if run.on_key_reads is not None:
                run.on_key_reads(collection, uuids, found)
        return list(filter(_stored, zip(uuids, found, strict=True)))  # type: ignore[arg-type]

    def _fetch_as_scanned(self, uuids: Sequence[bytes], lookups: int) -> Sequence[bytes | None]:
        self._is_batched |= lookups > 1
        is_short_join = self._is_batched and self._lookups <= _SHORT_JOIN_KEYS
        cost = self._lookups * (_BATCHED_KEY_COST if is_short_join else _LOOKUP_COST)
        if self._all is None and cost > self._scan_cost:
            self._read_all(cost)
        if self._all is not None:
            return list(map(self._all.get, uuids))
        self._run.stats.documents_looked_up += len(uuids)
        return self._run.store.fetch_as_scanned(self._collection, uuids)

    def unload(self) -> None:
        """Free the loaded collection, if there is one."""
        self._all = None

    def _read_all(self, lookups_cost: int) -> None:
        """Load the collection if that is now cheaper than as many lookups again."""
        self._scan_cost = count = self._run.estimated_count(self._collection)
        if count <= lookups_cost:
            self._all, self._scan_cost = load_by_uuid(self._run, self._collection, count), math.inf


def uuids_of(keys: list[Any]) -> list[bytes]:
    """Return the distinct uuids of the valid keys in an array."""
    return list(dict.fromkeys([uuid for key in keys if (uuid := uuid_of(key)) is not None]))


def known_keys(run: Run) -> dict[str, bytes]:
    """Return the uuids of keys that a query has read, so that a search among them need not hash them again."""
    return run.shared(known_keys, dict)


def scan_position(run: Run, collection: Collection, key: str) -> str:
    """Evaluate a `ScanPosition`, which only plans chosen by statistics have."""
    uuid = uuid_of(key)
    assert run.statistics is not None
    assert uuid is not None
    return f"s{run.statistics.shard_of(collection.id, uuid):08x}{uuid.hex()}"


class LookupPositions:
    """Evaluates a `LookupPosition`."""

    def __init__(self, run: Run, collection: Collection) -> None:
        self._run = run
        self._collection = collection
        self._epoch: int | None = None
        self._positions: dict[bytes | None, int] = {}

    def __call__(self, key: str, keys: Callable[[], Any], epoch: int | None) -> int | str:
        """Return the position of a key among the keys. If they cannot be evaluated, the lookup is a scan."""
        if epoch is None or epoch != self._epoch:
            uuids = uuids_of(found) if (found := keys()).__class__ is list else []
            self._epoch, self._positions = epoch, {uuid: at for at, uuid in enumerate(uuids)}
        position = self._positions.get(uuid_of(key))
        return scan_position(self._run, self._collection, key) if position is None else position


def uuid_of(key: Any) -> bytes | None:
    """Return the uuid for a `_key`; None if it is not a valid key."""
    if key.__class__ is not str:
        return None
    try:
        return parse_key(key)[0]
    except InvalidName:
        return None


@lru_cache(_KEYS_MAX)
def parse_key(key: str) -> tuple[bytes, str]:
    """Return the uuid and the name of a `_key`; raises `InvalidName`. A query often reads a key and then writes it."""
    uuid, name = key_of(key)
    return uuid_to_bytes(uuid), name
