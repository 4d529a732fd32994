"""Makes concurrent UPSERTs insert once: an insert commits only while its search still has no match.

Just before a commit, the index ranges of its inserts are read together. If they hold no new match, they join the commit
as one range read. So it does not matter how the search was made, how long ago, or what earlier parts have committed.
Ranges that are too large for that are escalated: the commit then checks that the collection has had no write.
Once such reads have cost as much as a scan, a hash index replaces them (`committed_examples`).
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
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
from themis_server.query.commit.reads import READS_MAX, CollectionReads, StatementReads
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import Number
from themis_server.query.policies.compiled import CompiledRestriction
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Collection
from themis_server.query.transactions.overlay import Overlay
from themis_server.query.values.order import fingerprint
from themis_server.query.writes.committed_examples import CommittedExamples, ExampleOf
from themis_server.query.writes.context import Findings, WriteContext
from themis_server.storage import values
from themis_server.storage.pages import Pair

_SHARED_MAX: Final = 64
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
        example_of: ExampleOf,
        spill: SpillSpace | None,
        rows: CompiledRestriction | None,
    ) -> None:
        """The commit validates all documents of a range, but only what `rows` shows of them can match."""
        self._rows = rows
        self._store = store
        self._findings = findings
        self._spill = spill
        self._committed: CommittedExamples | None = None
        self._escalated_documents = 0
        self._collection = collection
        self._example_of = example_of
        self._rejected: dict[frozenset[int], frozenset[int]] = {}
        """The latest results of `digests_in`, so that the rows which search one large range share them."""

    def digests_in(self, spans: tuple[IndexSpan, ...]) -> frozenset[int]:
        """Return `MissedSearch.rejected`, for a search that is made afterwards."""
        collection = self._collection
        pages: Iterable[Iterable[Pair]] = self._index_pages(spans) or (
            _within(collection, Overlay(collection.namespace, dict(page)), spans)
            for page in self._store.scan(collection)
        )
        digests = frozenset(map(_digest, chain.from_iterable(pages)))
        if len(self._rejected) == _SHARED_MAX:
            self._rejected.clear()
        return self._rejected.setdefault(digests, digests)

    def validate(self, searches: Mapping[int, MissedSearch], first_write: Callable[[bytes], int]) -> Validation:
        """Check searches, which are given by the positions of their inserts among the query's writes.

        `first_write` returns that position for a uuid, or a negative number. Later searches have seen that write.
        """
        collection = self._collection
        spans = disjoint(chain.from_iterable([search.spans for search in searches.values()]))
        matcher = _Matcher(self._collection, searches, self._example_of, first_write, self._rows)
        if self._committed is None:
            read = self._read_range(spans, matcher) or self._read_escalated(spans, matcher)
        else:
            read = self._last_write()
            matcher.add(self._committed.matches(matcher.examples))
        return Validation(
            [CollectionReads(collection.namespace, collection.name, collection.id, ranges=[read])], matcher.matches
        )

    def _read_range(self, spans: tuple[IndexSpan, ...], matcher: _Matcher) -> RangeRead | None:
        """Match the documents in some spans; None if a commit cannot validate them one by one."""
        if len(spans) > READS_MAX or (pages := self._index_pages(spans)) is None:
            return None
        digests: set[int] = set()
        for page in pages:
            digests.update(map(_digest, page))
            if len(spans) + len(digests) > READS_MAX:
                return None
            matcher.add(page)
        return RangeRead(Measure.DOCUMENTS, sum(digests) & DIGEST_MASK, len(digests), spans)

    def _last_write(self) -> RangeRead:
        return RangeRead(Measure.LAST_WRITE, self._store.commits.last_write(self._collection))

    def _read_escalated(self, spans: tuple[IndexSpan, ...], matcher: _Matcher) -> RangeRead:
        read, documents = self._last_write(), 0
        for page in self._index_pages(spans) or self._store.scan(self._collection):
            matcher.add(page)
            documents += len(page)
        if documents > READS_MAX and self._rows is None:
            self._findings.escalated_searches.add(self._collection.name)
            self._escalated_documents += documents
            # UPSERT FILTER has no examples, but each of its searches reads the range anyway.
            if matcher.examples and self._escalated_documents >= self._store.count(self._collection):
                self._committed = CommittedExamples(self._store, self._collection, self._example_of, self._spill)
        return read

    def _index_pages(self, spans: tuple[IndexSpan, ...]) -> Iterator[Sequence[Pair]] | None:
        """Return the documents in some spans, perhaps repeatedly; None if an index cannot be read."""
        lookups = []
        for lookup in _by_index(spans):
            if (pages := self._store.index_scan(self._collection, [lookup], 1.0)) is None:
                return None
            lookups.append(pages)
        return chain.from_iterable(lookups)


class _Matcher:
    """Finds the new matches of some searches, a page of documents at a time."""

    def __init__(
        self,
        collection: Collection,
        searches: Mapping[int, MissedSearch],
        example_of: ExampleOf,
        first_write: Callable[[bytes], int],
        rows: CompiledRestriction | None,
    ) -> None:
        self._rows = rows
        self.matches: dict[int, Pair] = {}
        self._collection = collection
        self._example_of = example_of
        self._first_write = first_write
        self._by_example: dict[bytes, list[int]] = {}
        self._by_filter: dict[MissedSearch, list[int]] = {}
        for position, search in searches.items():
            if search.example:
                self._by_example.setdefault(search.example, []).append(position)
            else:
                self._by_filter.setdefault(search, []).append(position)

    @property
    def examples(self) -> Set[bytes]:
        return self._by_example.keys()

    def add(self, page: Sequence[Pair]) -> None:
        page = page if self._rows is None else self._rows.visible_pairs(page)
        for pair in page if self._by_example else ():
            self._record(pair, self._by_example.get(fingerprint(self._example_of(*pair)), ()))
        documents = Overlay(self._collection.namespace, dict(page))
        for search, positions in self._by_filter.items():
            for pair in _within(self._collection, documents, search.spans):
                if _digest(pair) not in search.rejected:
                    self._record(pair, positions)

    def _record(self, pair: Pair, positions: Iterable[int]) -> None:
        for position in positions:
            if not 0 <= self._first_write(pair[0]) < position:
                self.matches[position] = pair


def validate_part(store: WritingStore, validate: Callable[[], Validation], conflicts: int) -> Validation:
    """Validate the searches of a part. If its conflicts recur, other writers then wait for its commit."""
    began_s = time.monotonic()
    validation = validate()
    if conflicts < _RESERVE_AFTER or not validation.reads:
        return validation
    store.commits.lock_documents((), time.monotonic() - began_s, StatementReads(validation.reads), conflicts)
    return validate()


def report_escalated(context: WriteContext) -> None:
    """Warn of the UPSERTs whose validation was costly."""
    for name in sorted(context.findings.escalated_searches):
        context.run.notify(
            Number.RESOURCE_LIMIT,
            f"to insert no duplicate, the UPSERT reads more than {READS_MAX:,} documents of {name} again, "
            "and its commits conflict with any write there. Index all searched attributes, "
            "or add OPTIONS {allowPhantoms: true}",
        )


def _within(collection: Collection, documents: Overlay, spans: tuple[IndexSpan, ...]) -> Iterable[Pair]:
    return chain.from_iterable(documents.merge_matches(collection.indexes, _by_index(spans), ()))


def _by_index(spans: tuple[IndexSpan, ...]) -> list[tuple[int, list[Span]]]:
    """Divide sorted spans into lookups that a store accepts."""
    lookups = []
    for index, group in groupby(spans, itemgetter(0)):
        while some := [Span(start, end) for _, start, end in islice(group, SPANS_MAX)]:
            lookups.append((index, some))
    return lookups


def _digest(pair: Pair) -> int:
    return version_digest(values.version_of(pair[1]), pair[0])
