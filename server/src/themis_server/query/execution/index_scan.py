"""Scans secondary indexes, falling back to a full scan where that is cheaper."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from copy import copy
from functools import partial
from itertools import chain, product, repeat, starmap
from math import prod
from typing import Any, Final, Self

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import (
    OVERFLOW_SPAN,
    SPANS_MAX,
    Index,
    Span,
    parse_field,
)
from themis_server.indexes.secondary.routes import IndexRoute, Needs, RoutedLookup
from themis_server.query.comparisons.intervals import Bound, Lookup, spans_of
from themis_server.query.comparisons.numeric_strings import (
    TypeMismatch,
    compare_operands,
    excluded_mismatch,
    mismatches,
    time_mismatch,
)
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.documents.scan import Read, scan_pages
from themis_server.query.errors import MisorderedError
from themis_server.query.execution.routed_scan import claimed_spellings, routed, routed_spellings, routed_union
from themis_server.query.execution.size_checks import NeedsWorker, check_value_size
from themis_server.query.indexing.extractor import field_value
from themis_server.query.policies.store import RestrictedStore, is_filtered
from themis_server.query.run import Run
from themis_server.query.scatter.probes import Selection
from themis_server.query.store import Collection
from themis_server.query.writes.tracking_store import TrackingStore
from themis_server.storage import attributes, exact_json
from themis_server.storage.pages import Pair, paged
from themis_server.storage.time_keys import is_time

SELECTIVITY_MAX: Final = 0.1
"""Above this fraction of a collection a full scan is faster, especially with cached columns."""
_SELECTIVITY_STEPS: Final = (0.0, 0.005, 0.025, SELECTIVITY_MAX)
"""The selectivity limits at which alternative indexes are tried in turn. A few entries always qualify."""
_PROBES_MIN: Final = 64
PROBE_COST: Final = 20
"""The cost of one index probe, in documents scanned to build a hash table."""
_REMOTE_PROBES_MIN: Final = 4
_REMOTE_PROBE_COST: Final = 1000
"""The same when part of the index is on other nodes."""
_LIST_MAX: Final = 20_000
_SELECTIVE_MATCHES_MAX: Final = 1000
"""A routed lookup with more matches gives way to alternative indexes."""
_SELECTION_BYTES_MAX: Final = 16 << 10
UNROUTED: Final = "gave up the routed lookup for the local index of every shard"
FULL_SCAN_OF_REST: Final = "fell back to a full scan for the remaining rows"
_NO_SELECTION: Final = nullcontext()


def probes_before_hashing(documents: float) -> float:
    """Return after how many lookups an equi-join builds a hash table of a collection instead."""
    return max(documents / PROBE_COST, _PROBES_MIN)


class IndexScanner:
    """Reads a collection through an index. A result of None tells the caller to scan instead."""

    last_choice = 0
    """The position of the candidate that has served the last unrouted scan."""

    def __init__(
        self,
        run: Run,
        collection: Collection,
        read: Read,
        index: Index,
        route: IndexRoute | None = None,
        *,
        is_joined: bool,
        is_covered: bool = False,
        union_routes: Sequence[IndexRoute] = (),
    ) -> None:
        """`is_joined`: the caller's fallback is a hash table, which is built only once. See `IndexRange`."""
        self._route = route
        self._union_routes = union_routes or ([] if route is None else [route])
        self._routed = routed if union_routes else routed_spellings
        self._needs: Needs = "covered" if is_covered else "documents"
        self.run = run
        self.collection = collection
        self.read = read
        self._index = index
        self.skipped = 0
        """How many rows of an offset the current ordered scan leaves out."""
        self.rejected = 0
        """How many documents other nodes have dropped by the selection."""
        self.is_counting = False
        """Whether the current rows come from `count`, and so need no filter."""
        self._checked: set[tuple[int, int]] = set()
        self._declined: Sequence[Sequence[Lookup]] = ()
        """The last candidates that were not selective. An inner loop may have the same for every row."""
        self._probes = 0
        self._probes_min, self._probe_cost = _PROBES_MIN, PROBE_COST
        if not run.store.has_all_data and route is None:
            self._probes_min, self._probe_cost = _REMOTE_PROBES_MIN, _REMOTE_PROBE_COST
        self._probes_max = self._probes_min if is_joined else None
        self._selection: Selection | None = None
        self._may_select = True

    def selecting(self, text: str, values: list[Any], stops_after: int | None) -> Self:
        """Push a selection down with the next scan (see `optimizer.probe_pushdown`)."""
        store, collection, self._selection = self.run.unrestricted, self.collection, None
        shows_stored = not isinstance(store, TrackingStore) or store.shows_stored(collection)
        if self._may_select and shows_stored and not is_filtered(self.run, collection):
            try:
                params = exact_json.encode(check_value_size(values, _SELECTION_BYTES_MAX - len(text)))
            except (NeedsWorker, UnicodeEncodeError):  # too large to send with every probe, or not valid JSON
                self._may_select = False
            else:
                self._selection = Selection(text, params, collection.namespace, collection.name, stops_after)
        return self

    def selected(self) -> AbstractContextManager[None]:
        """Return a context in which index reads carry the selection."""
        if self._selection is None or self.run.scatter is None:
            return _NO_SELECTION
        return self.run.scatter.selecting(self._selection, self._count_rejected)

    @property
    def dropped(self) -> int:
        """A count that grows with each document that was read in order, but did not reach the plan."""
        store = self.run.store
        return self.rejected + (store.hidden_count if isinstance(store, RestrictedStore) else 0)

    def _count_rejected(self, documents: int) -> None:
        self.run.stats.documents_looked_up += documents
        self.rejected += documents

    def in_one_round(self, begin: Callable[[IndexScanner], object]) -> None:
        """The first read of a range also probes for mistyped values: load both together."""
        if not self._checked:
            self.speculate(begin)

    def speculate(self, reads: Callable[[IndexScanner], object]) -> None:
        """Batch the probes of some reads, which are made with a copy of the scanner."""

        def with_copy() -> None:
            other = copy(self)
            other.run, other._checked = self.run.speculative(), set(self._checked)
            reads(other)

        if self.run.scatter is not None:
            self.run.scatter.speculate(with_copy)

    def scan(self, candidates: Sequence[Sequence[Lookup]]) -> Iterator[Any] | None:
        """Return the documents that one of the candidates finds, each of which is a union of lookups.

        There may be false positives. Returns None if no candidate is usable and selective. A later one is used only if
        it is far more selective.
        """
        if candidates == self._declined or self.is_over_budget():
            return None
        if self.run.scatter is not None and any(low or high for _, _, low, high in candidates[0]):
            self.in_one_round(lambda other: other.scan(candidates))
        pages = self.pages(candidates)
        self._declined = candidates if pages is None else ()
        return None if pages is None else chain.from_iterable(map(self.read, pages))

    def pages(self, candidates: Sequence[Sequence[Lookup]]) -> Iterator[Sequence[Pair]] | None:
        """Like `scan`, without decoding."""
        if self._route is not None:
            if (pairs := self._scan_routed(candidates)) is not None:
                self.run.stats.documents_looked_up += len(pairs)
                return iter([pairs] if pairs else ())
            self.run.report_change(UNROUTED)
        usable = [
            (union, ranges) for union in candidates if (ranges := spans_by_index(union) or self._long_list(union))
        ]
        for fraction in _SELECTIVITY_STEPS if len(usable) > 1 else (SELECTIVITY_MAX,):
            for union, ranges in usable:
                with self.selected():
                    pages = self._pages(union[0][0], ranges, fraction)
                if pages is not None and all(starmap(self.check_types, union)):
                    self.last_choice = 0
                    if union is not candidates[0]:
                        self.last_choice = candidates.index(union)
                        self.report_alternative(union)
                    return count_lookups(self.run, pages)
        return None

    def report_unrouted(self) -> None:
        """Tell a profile that all shards are read, if fewer were planned."""
        if self._route is not None:
            self.run.report_change(UNROUTED)

    def report_alternative(self, union: Sequence[Lookup]) -> None:
        """Tell a profile that other lookups than the planned ones find the documents."""
        names = " and ".join(dict.fromkeys([lookup[0].name for lookup in union]))
        self.run.report_change(f"switched to an index range scan using {names}")

    def _long_list(self, union: Sequence[Lookup]) -> dict[int, list[Span]] | None:
        """Return the spans of an IN list beyond `SPANS_MAX`, if so many probes still beat a scan."""
        index, equal, low, high = union[0]
        count = prod(map(len, equal))
        if len(union) > 1 or not SPANS_MAX < count <= _LIST_MAX:
            return None
        if count * PROBE_COST > self.run.estimated_count(self.collection):
            return None
        return spans_by_index([(index, [[value] for value in values], low, high) for values in product(*equal)])

    def routed(self, union: Sequence[Lookup], ranges: Mapping[int, Sequence[Span]]) -> RoutedLookup | None:
        """Return the routed read of some lookups, given their spans; None unless they have the same key."""
        if self._route is None or len(ranges) != 1:
            return None
        first, *others = [equal[: self._route.key_fields] for _, equal, _, _ in union if all(equal)] or [()]
        is_single = all([repr(other) == repr(first) for other in others])  # as text, because `[True] == [1]`
        return self._routed(self._route, first, ranges.get(self._index.number), self._needs) if is_single else None

    def _scan_routed(self, candidates: Sequence[Sequence[Lookup]]) -> list[Pair] | None:
        union = candidates[0]
        lookup = self.routed(union, spans_by_index(union) or {})
        if lookup is None and self.run.scatter is not None:  # with all shards at hand, local indexes are cheaper
            lookup = routed_union(self._union_routes, union, self._needs)
        if lookup is None:
            return None
        if len(candidates) > 1:
            lookup = replace(lookup, matches_max=_SELECTIVE_MATCHES_MAX)
        if lookup.is_one_key and lookup.route.is_unique and self.run.recorder is not None:
            self.speculate(lambda other: claimed_spellings(other.run.store, self.collection, lookup))
            found = claimed_spellings(self.run.store, self.collection, lookup)
        else:
            found = self.run.store.routed_lookup(self.collection, lookup)
        if found is None and lookup.route.is_unique:  # that does not depend on the value
            self._route = None
        return found.pairs if found is not None and all(starmap(self.check_types, union)) else None

    def count_entries(self, equal: Sequence[Sequence[Any]], ranges: Sequence[Span]) -> int | None:
        """Count the entries in spans with the given leading values; None if the index cannot be used."""
        store, lookup = self.run.store, self._routed(self._route, equal, ranges, "count")
        found = None if lookup is None else store.routed_lookup(self.collection, lookup)
        if found is None:
            self.report_unrouted()
        return store.index_count(self.collection, self._index.number, ranges) if found is None else found.count

    def _sample(
        self, index: Index, equal: Sequence[Sequence[Any]], ranges: list[Span]
    ) -> Iterable[Sequence[Pair]] | None:
        store = self.run.store
        lookup = self._routed(self._route, equal, ranges, "covered") if index == self._index else None
        if lookup is not None and (found := store.routed_lookup(self.collection, lookup)) is not None:
            return [found.pairs]
        return store.index_scan(self.collection, [(index.number, ranges)], SELECTIVITY_MAX)

    def _pages(self, first: Index, ranges: dict[int, list[Span]], fraction: float) -> Iterator[Sequence[Pair]] | None:
        store, read = self.run.store, self.read
        covered = len(ranges) == 1 and isinstance(read, FieldReader) and first.covers(read.names)
        return store.index_scan(self.collection, list(ranges.items()), fraction, covered=covered)

    def count(self, lookups: Sequence[Lookup], scalar_fields: int = 0) -> Iterator[Any] | None:
        """Return a row of nulls for each match of disjoint lookups; None if the documents must be read.

        They must be if one of the first `scalar_fields` holds an array.
        """
        assert isinstance(self.read, FieldReader)
        index, equal, self.is_counting = self._index, lookups[0][1], False
        exact = [spans_of(*lookup, is_exact=True) for lookup in lookups]
        if None in exact or self.is_over_budget() or not all(starmap(self._seek_mismatch, lookups)):
            return None
        ranges = [span for some in exact for span in some or ()]
        # Only their documents tell whether these entries match, or deserve a warning.
        doubtful = [OVERFLOW_SPAN] if any(parse_field(field).each for field in index.fields) else []
        for at in range(scalar_fields):
            if not all(equal) or (arrays := spans_of(index, equal[:at], Bound([]), Bound({}, is_open=True))) is None:
                return None
            doubtful += arrays
        low, high = lookups[0][2], lookups[-1][3]
        for mismatch in mismatches(low, high):
            if not self._lacks(index, equal, mismatch):
                doubtful += mismatch.spans(index, equal) or ()
        if not self._checks_times(index, equal):
            return None
        if doubtful:
            self.in_one_round(lambda other: other.count(lookups, scalar_fields))
        count_entries = partial(self.count_entries, equal)
        if (doubtful and count_entries(doubtful) != 0) or (count := count_entries(ranges)) is None:
            return None
        self.is_counting = True
        return repeat((None,) * len(self.read.names), count)

    def check_types(
        self,
        index: Index,
        equal: Sequence[Sequence[Any]],
        low: Bound | None,
        high: Bound | None,
        *,
        may_stop: bool = False,
    ) -> bool:
        """Give the warning that a full scan would give for mistyped values, such as string prices and `price < 100`.

        Each field is probed once per query. With `may_stop`, the end of the range itself may never be read. Returns
        False if a full scan is needed: there are too many candidates, or one fails unless the filter keeps it away.
        """
        if self.run.seeks_mismatch and not self._seek_mismatch(index, equal, low, high):
            return False
        if (low or high) and (index.number, len(equal)) not in self._checked:
            for mismatch in mismatches(low, high) if may_stop else [excluded_mismatch(low, high)]:
                if mismatch and not self._probe(index, equal, mismatch):
                    return False
        return not equal or self._checks_times(index, equal)

    def _checks_times(self, index: Index, equal: Sequence[Sequence[Any]]) -> bool:
        """Like `check_types`, for the fields that are looked up by TIME_SPELLINGS: times, and then numbers."""
        for at, values in enumerate(equal):
            is_spelled = len(values) > 1 and values[-1].__class__ is not str and is_time(values[0])
            if is_spelled and (index.number, at) not in self._checked:
                return self._probe(index, equal[:at], time_mismatch(values[0]))
        return True

    def _lacks(self, index: Index, equal: Sequence[Sequence[Any]], mismatch: TypeMismatch) -> bool:
        """Whether the node knows without a probe that an index has no such values."""
        store = self.run.inline_store
        if store is None or store is not self.run.store or equal or not mismatch.are_strings:
            return False
        return store.lacks_strings(self.collection, index.number)

    def _probe(self, index: Index, equal: Sequence[Sequence[Any]], mismatch: TypeMismatch) -> bool:
        if self._lacks(index, equal, mismatch):
            self._checked.add((index.number, 0))
            return True
        ranges = mismatch.spans(index, equal)
        if ranges is None or (pages := self._sample(index, equal, ranges)) is None:
            return False
        field, read = parse_field(index.fields[len(equal)]), attributes.reader(index.attributes)
        for _, stored in chain.from_iterable(pages):
            if field.each:
                return False
            try:
                mismatch.check(self.run, field_value(field, dict(zip(index.attributes, read.row(stored), strict=True))))
            except MisorderedError:
                return False
        self._checked.add((index.number, len(equal)))
        return True

    def _seek_mismatch(
        self, index: Index, equal: Sequence[Sequence[Any]], low: Bound | None, high: Bound | None
    ) -> bool:
        """Set `Run.mismatch`, if a write needs it, as a full scan would. Returns False if only such a scan can."""
        run = self.run
        if not run.seeks_mismatch or run.mismatch is not None:
            return True
        low, high = [Bound(one.value, warns=True) if one and not is_time(one.value) else None for one in (low, high)]
        for mismatch in mismatches(low, high):
            ranges = mismatch.spans(index, equal)
            if ranges is None or (pages := self._sample(index, equal, ranges)) is None:
                return False
            field, read = parse_field(index.fields[len(equal)]), attributes.reader(index.attributes)
            for _, stored in chain.from_iterable(pages):
                if field.each:
                    return False
                document = dict(zip(index.attributes, read.row(stored), strict=True))
                compare_operands(run, field_value(field, document), mismatch.bound)
        return True

    def is_over_budget(self) -> bool:
        """Count a probe, and return whether building a hash table has become cheaper."""
        if self._probes_max is None:
            return False
        self._probes += 1
        if self._probes == self._probes_min:
            self._probes_max = max(self.run.estimated_count(self.collection) // self._probe_cost, self._probes_min)
        if self._probes == self._probes_max + 1:
            self.run.report_change(f"gave up index {self._index.name} after {self._probes_max:,} lookups")
        return self._probes > self._probes_max


def spans_by_index(union: Sequence[Lookup]) -> dict[int, list[Span]] | None:
    """Return the spans of some lookups by index number; None if one cannot be served, or excludes nothing."""
    ranges: dict[int, list[Span]] = {}
    for lookup in union:
        found = spans_of(*lookup)
        if found is None or not (any(lookup[1:]) or lookup[0].where):
            return None
        ranges.setdefault(lookup[0].number, []).extend(found)
    return ranges


def read_until(
    run: Run, collection: Collection, is_enough: Callable[[], bool], batches: Iterator[Iterable[Pair] | None]
) -> Iterator[Sequence[Pair]]:
    """Yield entire batches until they are enough. If that takes too many, scan the rest unordered."""
    seen: set[bytes] = set()
    for batch in batches:
        if batch is None:
            break
        for page in count_lookups(run, paged(batch)):
            yield page
            seen.update([uuid for uuid, _ in page])
        if is_enough():
            return
        if is_scan_cheaper(run, collection, len(seen)):
            break
    else:
        return
    run.report_change(FULL_SCAN_OF_REST)
    for others in scan_pages(run, collection):
        yield [pair for pair in others if pair[0] not in seen]


def is_scan_cheaper(run: Run, collection: Collection, lookups: int) -> bool:
    """Whether an ordered scan should give up after so many documents."""
    if lookups <= _PROBES_MIN * PROBE_COST:
        return False
    return lookups > SELECTIVITY_MAX * run.shared(
        (is_scan_cheaper, collection.id), partial(run.estimated_count, collection)
    )


def count_lookups(run: Run, pages: Iterable[Sequence[Pair]]) -> Iterator[Sequence[Pair]]:
    """Pass pages through, counting their documents as looked up."""
    for page in pages:
        run.stats.documents_looked_up += len(page)
        yield page


class LookupBudget:
    """What the lookups of one test may still cost, in documents scanned."""

    def __init__(self, run: Run, documents: int) -> None:
        self._run = run
        self.left = documents

    def spend(self, look_up: Callable[[], bool]) -> bool:
        """Return the result of a lookup, and deduct its cost."""
        stats = self._run.stats
        before = stats.documents_read
        found = look_up()
        self.left -= PROBE_COST + stats.documents_read - before
        if self.left <= 0:
            self._run.report_change("gave up the semi-join for the whole subquery")
        return found
