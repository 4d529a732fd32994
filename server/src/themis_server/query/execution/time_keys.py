"""Finds the rows whose primary key has a time in any spelling. `==` takes those as equal, but their keys differ."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, product
from typing import Any

from themis_server.query.comparisons.intervals import spans_of
from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.documents.scan import scan_pages
from themis_server.query.execution import spellings
from themis_server.query.execution.index_scan import probes_before_hashing
from themis_server.query.functions import data
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.arrays import key_of
from themis_server.query.values.times import utc_spellings
from themis_server.storage.pages import Pair
from themis_server.storage.time_keys import is_time


def keys_of_values(run: Run, collection: Collection, values: list[Any]) -> Any:
    """Evaluate the `ROW_KEYS` of a lookup."""
    if (keys := data.row_keys(run, *values)).__class__ is not list:
        return keys
    return keys + _further_keys(run, collection, [one if one.__class__ is list else [one] for one in values])


def keys_of_columns(run: Run, collection: Collection | None, columns: Sequence[Sequence[Any]]) -> list[Any]:
    """Evaluate a `RowKeys`. Without the collection, as for routing, only the usual spellings are known."""
    return spellings.row_keys(columns) + ([] if collection is None else _further_keys(run, collection, columns))


def _further_keys(run: Run, collection: Collection, columns: Sequence[Sequence[Any]]) -> list[str]:
    if len(columns) != len(collection.row_key) or not any(map(is_time, chain.from_iterable(columns))):
        return []
    return run.shared((_StoredTimes, collection), lambda: _StoredTimes(run, collection)).keys(columns)


class _StoredTimes:
    """Asks the index of the primary key, and after many lookups or without one, scans the collection once."""

    def __init__(self, run: Run, collection: Collection) -> None:
        self._run = run
        self._collection = collection
        self._lookups = 0
        self._unusual: dict[Any, list[str]] | None = None

    def keys(self, columns: Sequence[Sequence[Any]]) -> list[str]:
        if self._unusual is None:
            if (pages := self._look_up(columns)) is not None:
                return [key for _, key in self._with_unusual_times(pages)]
            self._unusual = {}
            for values, key in self._with_unusual_times(scan_pages(self._run, self._collection)):
                self._unusual.setdefault(key_of(values), []).append(key)
        return [key for values in product(*columns) for key in self._unusual.get(key_of(list(values)), ())]

    def _look_up(self, columns: Sequence[Sequence[Any]]) -> Iterable[Sequence[Pair]] | None:
        run, collection = self._run, self._collection
        self._lookups += 1
        is_many = self._lookups > probes_before_hashing(0)
        if is_many and self._lookups > probes_before_hashing(run.estimated_count(collection)):
            return None
        for index in collection.indexes:
            is_whole = not (index.sparse or index.where or index.is_geo or "[*]" in "".join(index.fields))
            has_key = is_whole and index.fields[: len(columns)] == collection.row_key
            if has_key and (spans := spans_of(index, columns, None, None)) is not None:
                return run.store.index_scan(collection, [(index.number, spans)], 1.0)
        return None

    def _with_unusual_times(self, pages: Iterable[Sequence[Pair]]) -> Iterator[tuple[list[Any], str]]:
        reader = DocumentReader(self._collection)
        for uuid, stored in chain.from_iterable(pages):
            values: list[Any] = list(map(reader.whole(uuid, stored).get, self._collection.row_key))
            if any([is_time(one) and one not in utc_spellings(one) for one in values]):
                yield values, reader.key(uuid, stored)
