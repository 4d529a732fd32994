"""Reading collections: all of them, or by key."""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from itertools import chain, compress
from typing import Any, Final

from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.execution.documents import FieldReader
from themis_server.query.run import Run
from themis_server.query.store import Collection, Columns, Predicate
from themis_server.query.values import arrays
from themis_server.storage.pages import Pair, bytes_of, page_capacity

Read = Callable[[Iterable[Pair]], Iterable[Any]]
"""Makes of entities what a query needs of them (see `documents.reader`)."""

Matched = tuple[tuple[int, ...], Callable[[], Mapping[Any, Any]]]
"""Numbers of attributes, and what returns the keys of the values that they may have together."""
_Table = tuple[tuple[int, ...], Mapping[Any, Any]]

_KEPT_BYTES_MAX: Final = 64 << 20
"""An inner collection up to this size is read once and kept; a larger one is read anew for each outer row."""
_LOOK_UPS_MIN: Final = 64
_DOCUMENTS_FOR_ONE: Final = 20
"""So many documents are read while one is looked up, when a collection is read as a whole."""
_WHOLE_MAX: Final = 200_000
"""A larger collection is not read as a whole for single documents."""
_KEYS_FIRST: Final = 32
_KEYS_MAX: Final = 2000
"""Of many keys so few are looked up first, and then as many as their documents allow."""


def as_stored(pairs: Iterable[Pair]) -> Iterable[Pair]:
    """Return entities as they are."""
    return pairs


def scanned(
    run: Run,
    collection: Collection,
    read: Read = as_stored,
    tests: Sequence[tuple[int, Predicate]] = (),
    matched: Sequence[Matched] = (),
) -> Iterable[Any]:
    """Return all entities of a collection, read as they are taken.

    Args:
        run: has the collection.
        collection: what to read.
        read: makes of entities what is needed of them; the rest is for `FieldReader` only.
        tests: numbers of attributes, each with a function of its value: what fails one may be left out.
        matched: numbers of attributes, and where their values have to be; what is not there is left out.
    """
    if not isinstance(read, FieldReader):
        return chain.from_iterable(map(read, scanned_pages(run, collection)))
    # First of all: these may read the same collection. Those that have least leave out most.
    tables = sorted([(places, table()) for places, table in matched], key=lambda one: len(one[1]))
    single = [(places[0], table) for places, table in tables if len(places) == 1]
    others = [(places, table) for places, table in tables if len(places) > 1]
    columns = run.store.columns(collection, read.names) if collection.id else None
    if columns is not None:
        among = [(at, lambda value, table=table: arrays.key_of(value) in table) for at, table in single]
        return _columned(run, columns, read, [*tests, *among], others)
    read_columns = read.scan(tests, [(at, _raw_values(table)) for at, table in single])
    return chain.from_iterable(_matching(read_columns(page), others) for page in _values(run, collection))


def _raw_values(table: Mapping[Any, Any]) -> Container[Any]:
    """Return the keys of a join's table for a reader that looks for raw values: booleans are not their own keys."""
    booleans = [value for value in (False, True) if arrays.key_of(value) in table]
    return {*table, *booleans} if booleans else table


def _columned(
    run: Run, columns: Columns, read: FieldReader, tests: Sequence[tuple[int, Predicate]], tables: Sequence[_Table]
) -> Iterator[Any]:
    for scanned, found in columns.batches(read.of, tests):
        run.stats.documents_scanned += scanned
        yield from _matching(found, tables)


def _matching(columns: Sequence[Sequence[Any]], tables: Sequence[_Table]) -> Iterable[Any]:
    """Return rows of columns, without those whose values are not together in a table."""
    rows = zip(*columns, strict=True)
    if not tables or not columns[0]:
        return rows
    keys = [zip(*[arrays.keys_of(list(columns[at])) for at in places], strict=True) for places, _ in tables]
    found = [map(table.__contains__, here) for here, (_, table) in zip(keys, tables, strict=True)]
    return compress(rows, map(all, zip(*found, strict=True)))


def _values(run: Run, collection: Collection) -> Iterator[Sequence[bytes]]:
    if not collection.id:
        return
    stats = run.stats
    for page in run.store.scan_values(collection):
        stats.documents_scanned += len(page)
        yield page


def scanned_pages(run: Run, collection: Collection) -> Iterator[Sequence[Pair]]:
    """Yield all entities of a collection, many at a time."""
    if not collection.id:
        return
    stats = run.stats
    for page in run.store.scan(collection):
        stats.documents_scanned += len(page)
        yield page


def by_uuid(run: Run, collection: Collection, count: int) -> dict[bytes, bytes] | None:
    """Return all of about `count` entities; None as soon as they promise to be too large to keep."""
    kept: dict[bytes, bytes] = {}
    size = 0
    for page in scanned_pages(run, collection):
        kept.update(page)
        size += bytes_of(page)
        if size * max(count, len(kept)) > _KEPT_BYTES_MAX * len(kept):
            return None
    return kept


class Repeated:
    """A collection that is gone through for each row of another one."""

    def __init__(self, run: Run, collection: Collection, read: Read) -> None:
        self._run = run
        self._collection = collection
        self._read = read
        self._kept: list[Any] | None = None
        self._is_large = False

    def __iter__(self) -> Iterator[Any]:
        """Go through it."""
        if self._kept is not None:
            return iter(self._kept)
        if self._is_large:
            return iter(scanned(self._run, self._collection, self._read))
        return self._keeping()

    def _keeping(self) -> Iterator[Any]:
        kept: list[Any] = []
        size = 0
        for page in scanned_pages(self._run, self._collection):
            entities = list(self._read(page))
            size += bytes_of(page)
            if size <= _KEPT_BYTES_MAX:
                kept += entities
            elif not self._is_large:
                self._is_large = True
                kept.clear()
            yield from entities
        if not self._is_large:
            self._kept = kept


class Keyed:
    """A collection by its keys: the few that are asked for, or all of it once they are many."""

    def __init__(self, run: Run, collection: Collection, read: Read) -> None:
        self._run = run
        self._collection = collection
        self._read = read
        self._asked = 0
        self._asked_max: float = _LOOK_UPS_MIN
        self._all: dict[bytes, bytes] | None = None

    def __call__(self, keys: Any) -> Iterable[Any]:
        """Return the entities with a key, or with one of an array of keys. Who asks checks the keys again."""
        if keys.__class__ is list:
            uuids = list(dict.fromkeys([uuid for key in keys if (uuid := uuid_of(key)) is not None]))
        else:
            uuids = [uuid] if (uuid := uuid_of(keys)) is not None else []
        if len(uuids) > _KEYS_FIRST:
            return chain.from_iterable(map(self._read, self._pages(uuids)))
        return self._read(self.pairs(uuids)) if uuids else ()

    def _pages(self, uuids: Sequence[bytes]) -> Iterator[list[Pair]]:
        start, step = 0, _KEYS_FIRST
        while start < len(uuids):
            page = self.pairs(uuids[start : start + step])
            start += step
            step = min(page_capacity(len(page), bytes_of(page)) if page else 2 * step, _KEYS_MAX)
            yield page

    def pairs(self, uuids: Sequence[bytes]) -> list[Pair]:
        """Return the entities that there are of some uuids."""
        self._asked += 1
        if self._all is None and self._asked > self._asked_max:
            self._read_all()
        if self._all is not None:
            return [(uuid, self._all[uuid]) for uuid in uuids if uuid in self._all]
        self._run.stats.documents_looked_up += len(uuids)
        found = self._run.store.fetch(self._collection, uuids)
        return [(uuid, stored) for uuid, stored in zip(uuids, found, strict=True) if stored is not None]

    def _read_all(self) -> None:
        """Read the whole collection, if that takes less by now than to look up as many again."""
        count = self._run.store.count(self._collection)
        if count > _WHOLE_MAX:
            self._asked_max = math.inf
        elif count > self._asked * _DOCUMENTS_FOR_ONE:
            self._asked_max = count // _DOCUMENTS_FOR_ONE
        else:
            self._all, self._asked_max = by_uuid(self._run, self._collection, count), math.inf


def uuid_of(key: Any) -> bytes | None:
    """Return the uuid that a `_key` stands for; None if it can be no key."""
    if key.__class__ is not str:
        return None
    try:
        return uuid_to_bytes(key_of(key).uuid)
    except InvalidName:
        return None
