"""Reads an index in sort order until the plan has enough rows.

Filters may drop most of those documents, where another index would find the few that pass. Estimates cannot tell
whether the two are correlated, so they compete: the ordered scan reads as many documents as the others are known to
have entries, and that bound grows until one side finishes. The total is within a small factor of the better choice.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from itertools import chain, product, starmap
from operator import itemgetter
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from themis_server.indexes.secondary.entries import OVERFLOW_SPAN, IndexRanges, ScanOrder, Span, Ties
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.indexes.secondary.lookup import MATCHES_ALWAYS_ALLOWED
from themis_server.query.comparisons.intervals import Lookup, spans_of
from themis_server.query.documents.scan import scan_pages
from themis_server.query.execution.index_scan import (
    FULL_SCAN_OF_REST,
    IndexScanner,
    count_lookups,
    is_scan_cheaper,
    spans_by_index,
)
from themis_server.query.execution.legacy_order import in_time_order
from themis_server.query.execution.offset_seek import skip_offset
from themis_server.query.execution.routed_scan import Batches, ordered_batches
from themis_server.query.execution.tie_aggregates import TieAggregates
from themis_server.query.planner.steps import Ordering
from themis_server.query.values.arrays import key_of
from themis_server.storage.pages import Pair, paged
from themis_server.storage.time_keys import has_time

_FIRST_BOUND: Final = 100
_GROWTH: Final = 4
_HEAD_START: Final = 16
"""An ordered scan that starts first reads this many documents more than are wanted, before it has to compete."""
_DISTINCT_VALUES_MAX: Final = 256
"""A skip scan without a limit gives up beyond this. Each value takes a seek in every shard."""
_ROUTED_TIES_MAX: Final = 200
"""The copies of a global index are not in scan order, so a tie is read whole. A longer one is read in all shards."""

_uuid: Final = itemgetter(0)


class Demand(msgspec.Struct, eq=False):
    """How many more rows the consumer needs of one ordered scan. It travels with them, as joins may delay them."""

    rows: int
    batch: int = 0
    """Numbers the batch that is being read. No row of a later one sorts before its rows."""
    _groups: set[Any] = set()

    def count_group(self, key: list[Any]) -> None:
        """Deduct a row if it is the first of its group."""
        if (group := key_of(key)) not in self._groups:
            self._groups.add(group)
            self.rows -= 1

    def count_value(self, value: Any) -> None:
        """Deduct a row if it is the first with its value, or has none."""
        if value is None:
            self.rows -= 1
        else:
            self.count_group([value])


def scan_ordered(
    scanner: IndexScanner,
    demand: Demand,
    ordering: Ordering,
    members: Sequence[Sequence[Lookup]],
    alternatives: Sequence[Sequence[Lookup]],
) -> Iterator[Any] | None:
    """Return documents until a demand is met, or all for a demand of 0; None if they must be read in another way.

    `members` has the lookups of each range of a union, and `alternatives` those of each competing index.
    """
    scanner.skipped = 0
    if scanner.is_over_budget():
        return None
    if any([lookup[0].is_legacy for lookups in members for lookup in lookups]):
        if ordering.ties.skips or any([has_time(list(values)) for one in chain(*members) for values in one[1]]):
            return None
        ordering = _trusted(ordering)
    scan = _OrderedScan(scanner, demand.rows, ordering, members, alternatives)
    if scanner.run.scatter is not None and scan.needs_checks:
        scanner.in_one_round(
            lambda other: next(_OrderedScan(other, demand.rows, ordering, members, alternatives).batches(), None)
        )
    batches = scan.batches()
    if (first := next(batches, ())) is None:
        return None
    return chain.from_iterable(scan.rows(demand, chain([first], batches)))


def _trusted(ordering: Ordering) -> Ordering:
    """Return the order that a legacy index can give. Numbers that differ may tie in it, whatever field follows."""
    if not ordering.descending or not ordering.is_stable:
        return ordering
    return replace(ordering, descending=ordering.descending[:1], ties=Ties.WHOLE, offset=0)


class _OrderedScan(msgspec.Struct):
    """One execution of an ordered scan."""

    _scanner: IndexScanner
    _wanted: int
    _ordering: Ordering
    _members: Sequence[Sequence[Lookup]]
    _alternatives: Sequence[Sequence[Lookup]]
    _lookups: Sequence[Lookup] = ()
    _seen: set[bytes] = set()
    _unsorted: dict[int, set[Span]] = {}
    """By index number, the spans whose entries are not in the order. They must be empty."""
    _skipped: int = 0
    _is_ordered: bool = True
    """False once an alternative has won."""

    def __post_init__(self) -> None:
        self._lookups = list(chain.from_iterable(self._members))

    @property
    def needs_checks(self) -> bool:
        """Whether it also looks for mistyped values or overflow entries."""
        lookups = chain(self._lookups, *self._alternatives)
        return any([low or high or "[*]" in "".join(index.fields) for index, _, low, high in lookups])

    def rows(self, demand: Demand, batches: Batches) -> Iterator[Iterable[Any]]:
        """Yield the rows of whole batches until the demand is met. If that takes too many, yield the rest unordered."""
        scanner, seen, run = self._scanner, self._seen, self._scanner.run
        aggregates = None
        if self._ordering.counts_ties or self._ordering.extremes:
            aggregates = TieAggregates(scanner, self._lookups[0], self._ordering)
        read = scanner.read if aggregates is None else aggregates.read
        scanner.skipped = self._skipped
        demand.rows -= self._skipped
        for batch in batches:
            if batch is not None and aggregates is not None and self._is_ordered:
                batch = aggregates.complete(batch)
            if batch is None:
                break
            demand.batch += 1
            for page in count_lookups(run, paged(batch)):
                yield read([pair for pair in page if pair[0] not in seen] if seen else page)
                seen.update(map(_uuid, page))
            if not self._is_ordered or not self._wanted or demand.rows <= 0:
                return
            if is_scan_cheaper(run, scanner.collection, len(seen)):
                break
        else:
            return
        scanner.skipped = 0
        demand.batch += 1
        pages = scanner.pages([self._lookups, *self._alternatives])
        run.report_change(FULL_SCAN_OF_REST if pages is None else "gave up the ordered scan")
        for page in pages or scan_pages(run, scanner.collection):
            yield read([pair for pair in page if pair[0] not in seen])

    def batches(self) -> Batches:
        """Return batches in order. The last may be all matches of an alternative."""
        return self._competing() if self._alternatives else self._ordered()

    def _competing(self) -> Batches:
        scanner, ordered, bound = self._scanner, None, max(_FIRST_BOUND, _GROWTH * self._wanted)
        budget, dropped = self._wanted + _HEAD_START if self._ordering.starts_first else 0, scanner.dropped
        while True:
            while len(self._seen) + scanner.dropped - dropped >= budget:
                for union in self._alternatives:
                    if (matches := self._matches_within(union, bound)) is not None:
                        self._is_ordered = False
                        scanner.report_alternative(union)
                        yield matches
                        return
                budget, bound = bound, _GROWTH * bound
            ordered = ordered or self._ordered(budget)
            try:
                yield next(ordered)
            except StopIteration:
                return

    def _matches_within(self, union: Sequence[Lookup], entries_max: int) -> Iterable[Pair] | None:
        """Return all documents that some lookups find, unless they have more than about so many entries."""
        if (ranges := spans_by_index(union)) is None:
            return None
        order = ScanOrder((0,) * sum(map(len, ranges.values())), (), 0, surplus_max=entries_max)
        if (lookup := self._scanner.routed(union, ranges)) is not None:
            found = self._scanner.run.store.routed_lookup(self._scanner.collection, replace(lookup, order=order))
            matches: Iterable[Pair] | None = None if found is None else found.pairs
        else:
            matches = next(self._unrouted(list(ranges.items()), order), ())
        return matches if matches is not None and all(starmap(self._scanner.check_types, union)) else None

    def _ordered(self, examined_max: int | None = None) -> Batches:
        scanner, ordering = self._scanner, self._ordering
        if (spans := self._spans()) is None:
            return iter([None])
        # The overflow entry of a document with a very long array does not tell its place in the order.
        for number, some in spans.items():
            if OVERFLOW_SPAN in some and ordering.descending:
                del some[OVERFLOW_SPAN]
                self._unsorted.setdefault(number, set()).add(OVERFLOW_SPAN)
        if ordering.offset and spans and all(spans_of(*one, is_exact=True) is not None for one in self._lookups):
            ((number, some),) = spans.items()
            self._skipped, rest = skip_offset(scanner, self._lookups[0], some, ordering.descending, ordering.offset)
            spans = {number: dict(rest)}
        if ordering.moves_nulls:
            parts = _split_at_null(spans)[:: 1 if ordering.descending[0] else -1]
            batches: Batches = chain.from_iterable(self._read(part, examined_max) for part in parts if part)
        else:
            batches = self._read(spans, examined_max) if any(spans.values()) else iter(())
        if self._unsorted and any(starmap(self._has_entries, self._unsorted.items())):
            return iter([None])
        for index, equal, low, high in self._lookups:
            if not scanner.check_types(index, equal, low, high, may_stop=True):
                return iter([None])
        return batches

    def _read(self, spans: dict[int, dict[Span, int]], examined_max: int | None) -> Batches:
        batches, descending = self._read_entries(spans, examined_max), self._ordering.descending
        if not descending or not any([lookup[0].is_legacy for lookup in self._lookups]):
            return batches
        return in_time_order(batches, self._lookups[0][0], self._ordering.fixed_fields[0], descends=descending[0])

    def _read_entries(self, spans: dict[int, dict[Span, int]], examined_max: int | None) -> Batches:
        scanner, ordering, wanted = self._scanner, self._ordering, self._wanted - self._skipped
        ranges = {index: list(some) for index, some in spans.items()}
        fixed_bytes = tuple([size for some in spans.values() for size in some.values()])
        surplus_max = (examined_max and MATCHES_ALWAYS_ALLOWED) if wanted else _DISTINCT_VALUES_MAX
        order = ScanOrder(fixed_bytes, ordering.descending, wanted, ordering.ties, surplus_max, examined_max)
        unrouted = partial(self._unrouted, list(ranges.items()), order)
        if (lookup := scanner.routed(self._lookups, ranges)) is None:
            return unrouted()
        if order.ties is Ties.SPLIT and ordering.is_stable:
            order = order._replace(ties=Ties.WHOLE, surplus_max=_ROUTED_TIES_MAX)
        lookup = replace(lookup, order=order._replace(examined_max=None))
        return ordered_batches(scanner.run.store, scanner.collection, lookup, unrouted)

    def _unrouted(self, ranges: IndexRanges, order: ScanOrder) -> Batches:
        self._scanner.report_unrouted()
        with self._scanner.selected():
            return self._scanner.run.store.ordered_index_scan(self._scanner.collection, ranges, order) or iter([None])

    def _has_entries(self, index: int, spans: set[Span]) -> bool:
        pages = self._scanner.run.store.index_scan(self._scanner.collection, [(index, sorted(spans))], 0.0)
        return pages is None or any(pages)

    def _spans(self) -> dict[int, dict[Span, int]] | None:
        """Return the spans by index number, each with its fixed bytes; None if an index cannot serve its lookup."""
        found: dict[int, dict[Span, int]] = {}
        for fixed, lookups in zip(self._ordering.fixed_fields, self._members, strict=True):
            for index, equal, low, high in lookups:
                if (spans := spans_of(index, equal, low, high)) is None:
                    return None
                if spans and len(equal) < fixed:
                    self._unsorted.setdefault(index.number, set()).update(spans)
                    continue
                prefixes = list(product(*equal[:fixed])) if spans else []
                for values in prefixes:
                    if len(prefixes) > 1:
                        spans = spans_of(index, [*zip(values), *equal[fixed:]], low, high) or []
                    size = sum(map(len, map(index.encode, values)))
                    found.setdefault(index.number, {}).update(dict.fromkeys(spans, size))
        return found


def _split_at_null(spans: dict[int, dict[Span, int]]) -> list[dict[int, dict[Span, int]]]:
    """Return the parts of some spans in which the first sorted field is null, and the others."""
    parts: list[dict[int, dict[Span, int]]] = [{}, {}]
    for index, some in spans.items():
        for (start, end), fixed in some.items():
            middle = start[:fixed] + encode_sortable(False)  # the least value after null
            for part, span in zip(parts, (Span(start, min(end, middle)), Span(max(start, middle), end)), strict=True):
                if span.start < span.end:
                    part.setdefault(index, {})[span] = fixed
    return parts
