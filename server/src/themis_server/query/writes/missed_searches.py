"""Makes concurrent UPSERTs insert once: an insert commits only while its search still has no match.

Just before a commit, the index ranges of its inserts are read together. If they hold no new match, they join the commit
as one range read. So it does not matter how the search was made, how long ago, or what earlier parts have committed.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import chain, groupby, islice
from operator import itemgetter
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.entries import SPANS_MAX, Span
from themis_server.indexes.secondary.range_reads import (
    DIGEST_MASK,
    IndexSpan,
    Measure,
    RangeRead,
    disjoint,
    version_digest,
)
from themis_server.query.errors import Number
from themis_server.query.store import Collection
from themis_server.query.transactions.reads import READS_MAX, CollectionReads, StatementReads
from themis_server.query.writes.context import Findings, WriteContext
from themis_server.query.writes.overlay import Overlay
from themis_server.query.writing_store import WritingStore
from themis_server.storage import values
from themis_server.storage.pages import Pair

DOCUMENTS_MAX: Final = 1000
DOCUMENTS_PER_INSERT: Final = 20
"""A commit reads at most `DOCUMENTS_MAX` and so many for each insert, which keeps a bulk UPSERT linear."""
_RESERVE_AFTER: Final = 2
"""Conflicts of a part."""


class MissedSearch(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """A search without a match, and the index spans in which one would have an entry."""

    spans: tuple[IndexSpan, ...]
    example: bytes = b""
    """The fingerprint of the example; empty for UPSERT FILTER."""
    rejected: frozenset[int] = frozenset()
    """For UPSERT FILTER, the digests of the documents in the spans. Any other may be a match."""

    @property
    def size(self) -> int:
        """Roughly its bytes, encoded."""
        return sum([len(start) + len(end) for _, start, end in self.spans]) + len(self.example) + 8 * len(self.rejected)


class Validation(NamedTuple):
    """What the commit of some inserts must validate, and the new match of each insert that must not commit."""

    reads: list[CollectionReads]
    matches: dict[int, Pair]


class SearchValidator:
    """Validates the searches of one UPSERT in the committed data."""

    def __init__(
        self,
        store: WritingStore,
        findings: Findings,
        collection: Collection,
        example_of: Callable[[bytes, bytes], bytes],
    ) -> None:
        """`example_of` returns the fingerprint of the example that a uuid and a stored value match."""
        self._store = store
        self._unvalidated = findings.unvalidated_searches
        self._collection = collection
        self._example_of = example_of

    def digests_in(self, spans: tuple[IndexSpan, ...]) -> frozenset[int]:
        """Return `MissedSearch.rejected`, for a search that is made afterwards."""
        documents, _ = self._read(spans, 1)
        return frozenset(map(_digest, self._within(Overlay(self._collection.namespace, documents), spans)))

    def validate(self, searches: Mapping[int, MissedSearch], first_write: Callable[[bytes], int]) -> Validation:
        """Check searches, which are given by the positions of their inserts among the query's writes.

        `first_write` returns that position for a uuid, or a negative number. Later searches have seen that write.
        """
        collection = self._collection
        spans = disjoint(chain.from_iterable([search.spans for search in searches.values()]))
        documents, is_indexed = self._read(spans, len(searches))
        read = RangeRead(Measure.DOCUMENTS, sum(map(_digest, documents.items())) & DIGEST_MASK, len(documents), spans)
        if collection.name not in self._unvalidated and (not is_indexed or len(spans) + len(documents) > READS_MAX):
            read = RangeRead(Measure.LAST_WRITE, self._store.commits.last_write(collection))
            documents, _ = self._read(spans, len(searches))
        if collection.name in self._unvalidated:
            return Validation([], {})
        matches = {
            position: pair
            for position, pairs in (self._candidates(searches, documents) if documents else ())
            for pair in pairs
            if not 0 <= first_write(pair[0]) < position
        }
        return Validation(
            [CollectionReads(collection.namespace, collection.name, collection.id, ranges=[read])], matches
        )

    def _candidates(
        self, searches: Mapping[int, MissedSearch], documents: Mapping[bytes, bytes]
    ) -> Iterable[tuple[int, Sequence[Pair]]]:
        by_example: dict[bytes, list[Pair]] = {}
        for pair in documents.items():
            by_example.setdefault(self._example_of(*pair), []).append(pair)
        indexed = Overlay(self._collection.namespace, documents)
        for position, search in searches.items():
            if search.example:
                yield position, by_example.get(search.example, ())
            else:
                yield (
                    position,
                    [one for one in self._within(indexed, search.spans) if _digest(one) not in search.rejected],
                )

    def _within(self, documents: Overlay, spans: tuple[IndexSpan, ...]) -> Iterable[Pair]:
        return chain.from_iterable(documents.merge_matches(self._collection.indexes, _by_index(spans), ()))

    def _read(self, spans: tuple[IndexSpan, ...], inserts: int) -> tuple[dict[bytes, bytes], bool]:
        """Return the documents in some spans, and True; or all documents, if an index cannot be read."""
        collection, limit = self._collection, DOCUMENTS_MAX + DOCUMENTS_PER_INSERT * inserts
        found, is_indexed = dict[bytes, bytes](), True
        for index, some in _by_index(spans):
            if collection.name in self._unvalidated or not is_indexed:
                break
            if (pages := self._store.index_scan(collection, [(index, some)], 1.0)) is None:
                pages, is_indexed = self._store.scan(collection), False
            found.update(islice(chain.from_iterable(pages), limit + 1))
            if len(found) > limit:
                self._unvalidated.add(collection.name)
        return found, is_indexed


def validate_part(store: WritingStore, validate: Callable[[], Validation], conflicts: int) -> Validation:
    """Validate the searches of a part. If its conflicts recur, other writers then wait for its commit."""
    began_s = time.monotonic()
    validation = validate()
    if conflicts < _RESERVE_AFTER or not validation.reads:
        return validation
    store.commits.lock_documents((), time.monotonic() - began_s, StatementReads(validation.reads), conflicts)
    return validate()


def report_unvalidated(context: WriteContext) -> None:
    """Warn of the UPSERTs that have given up."""
    for name in sorted(context.findings.unvalidated_searches):
        context.run.notify(
            Number.RESOURCE_LIMIT,
            f"a concurrent UPSERT in {name} could insert a duplicate: no usable index narrows the search to "
            f"{DOCUMENTS_MAX:,} documents. Index all searched attributes, or add OPTIONS {{allowPhantoms: true}}",
        )


def _by_index(spans: tuple[IndexSpan, ...]) -> list[tuple[int, list[Span]]]:
    """Divide sorted spans into lookups that a store accepts."""
    lookups = []
    for index, group in groupby(spans, itemgetter(0)):
        while some := [Span(start, end) for _, start, end in islice(group, SPANS_MAX)]:
            lookups.append((index, some))
    return lookups


def _digest(pair: Pair) -> int:
    return version_digest(values.version_of(pair[1]), pair[0])
