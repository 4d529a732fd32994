"""Skips most of a large offset in an index, without reading its documents.

The shards skip their shares of the entries, which gives a pivot near the offset. The entries before the pivot are then
counted exactly, and the spans are cut there.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import ScanOrder, Span, Ties
from themis_server.indexes.secondary.key_encoding import ordering_prefix
from themis_server.query.comparisons.intervals import Lookup
from themis_server.query.execution.index_scan import IndexScanner
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage.keys import after_prefix
from themis_server.storage.pages import Pair

OFFSET_MIN: Final = 200
"""Reading fewer documents is cheaper than two more passes over the index."""

Spans = Mapping[Span, int]
"""Disjoint spans of one index, each with the length of its fixed fields."""


def skip_offset(
    scanner: IndexScanner, lookup: Lookup, spans: Spans, descending: tuple[bool, ...], offset: int
) -> tuple[int, Spans]:
    """Return how many entries are skipped, at most `offset`, and the spans of the others."""
    index, equal, _, _ = lookup
    descends, skipped, scatter = descending[0], 0, scanner.run.scatter
    fields = (*descending, not descends).index(not descends)
    guesses = scatter.guesses if scatter else 0
    extractor = EntryExtractor(index, scanner.collection.namespace)
    while spans and offset - skipped >= OFFSET_MIN:
        order = ScanOrder(tuple(spans.values()), descending[:fields], 1, Ties.ANY, offset=offset - skipped)
        if (pivots := _first_batch(scanner, lookup, spans, order)) is None or (scatter and scatter.guesses > guesses):
            break
        ties = [
            ordering_prefix(entry[fixed:], 0, fields)
            for pair in pivots
            for entry in extractor.stored_entries(*pair)
            for span, fixed in spans.items()
            if span.start <= entry < span.end
        ]
        before, after = _cut(spans, (max if descends else min)(ties), descends) if ties else (spans, {})
        count = scanner.count_entries(equal, list(before)) if before else 0
        if not count or skipped + count > offset:  # a long tie, or a concurrent write
            break
        skipped, spans = skipped + count, after
    # A speculative pass must not go on to request the documents that it is about to skip.
    return skipped, {} if scatter and scatter.guesses > guesses else spans


def _first_batch(scanner: IndexScanner, lookup: Lookup, spans: Spans, order: ScanOrder) -> list[Pair] | None:
    store, ranges = scanner.run.store, {lookup[0].number: list(spans)}
    routed = scanner.routed([lookup], ranges)
    if routed is not None and (found := store.routed_lookup(scanner.collection, replace(routed, order=order))):
        pairs = found.pairs
    else:
        batches = store.ordered_index_scan(scanner.collection, list(ranges.items()), order)
        if batches is None or (batch := next(batches, ())) is None:
            return None
        pairs = list(batch)
    scanner.run.stats.documents_looked_up += len(pairs)
    return pairs


def _cut(spans: Spans, tie: bytes, descends: bool) -> tuple[Spans, Spans]:
    """Split spans into the entries that come before a tie, and the rest."""
    lower, upper = dict[Span, int](), dict[Span, int]()
    for (start, end), fixed in spans.items():
        at = after_prefix(start[:fixed] + tie) if descends else start[:fixed] + tie
        if start < min(at, end):
            lower[Span(start, min(at, end))] = fixed
        if max(at, start) < end:
            upper[Span(max(at, start), end)] = fixed
    return (upper, lower) if descends else (lower, upper)
