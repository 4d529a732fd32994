"""Reads the entries of several shards in index order, in batches that keep ties together."""

from __future__ import annotations

import heapq
from collections.abc import Iterator, Sequence
from itertools import chain, islice
from operator import itemgetter
from typing import Final

from themis_server.indexes.secondary.entries import ScanOrder, Span
from themis_server.indexes.secondary.key_encoding import ordering_prefix
from themis_server.storage import keys
from themis_server.storage.pages import PagedReader

_BATCH_MAX: Final = 256
_SECOND_BATCH: Final = 8
"""An ordered scan first reads what is wanted. If filters have dropped some of that, batches grow from this size."""
_PAGE_SLACK: Final = 3
"""What a shard's first page holds beyond its even share."""
_TIES_MAX: Final = 10_000
_UUID_BYTES: Final = 16
_ENTRY_AT: Final = len(keys.index_prefix(0, 0, 0))
entry_and_uuid: Final = itemgetter(slice(_ENTRY_AT, None))
"""The sort key of an entry's storage key."""


def merged_entries(state: PagedReader, prefixes: Sequence[bytes], span: Span, order: ScanOrder) -> Iterator[bytes]:
    """Merge the entry keys of shards lazily. Each first gives little more than its share of what is wanted."""
    scan, descends, first = (
        state.scan_keys,
        order.descends,
        min(order.wanted, _BATCH_MAX) // len(prefixes) + _PAGE_SLACK,
    )
    shards = [scan(prefix + span.start, prefix + span.end, descends=descends, first=first) for prefix in prefixes]
    return iter(heapq.merge(*map(chain.from_iterable, shards), key=entry_and_uuid, reverse=descends))


def batches_with_ties(entries: Iterator[bytes], order: ScanOrder, first_min: int = 0) -> Iterator[list[bytes] | None]:
    """Split ordered entry keys into batches that end where a tie ends. Yield None and stop if one is too long."""
    batch, growing = list(islice(entries, max(min(order.wanted, _BATCH_MAX), first_min, 1))), _SECOND_BATCH
    while batch:
        entries_max, tie = len(batch) + _TIES_MAX, tie_of(batch[-1], order)
        while (following := next(entries, None)) is not None and following.startswith(tie, _ENTRY_AT):
            batch.append(following)
            if len(batch) > entries_max:
                yield None
                return
        yield batch
        batch = [] if following is None else [following, *islice(entries, growing - 1)]
        growing = min(2 * growing, _BATCH_MAX)


def tie_of(key: bytes, order: ScanOrder) -> bytes:
    """Return the prefix of an entry that all entries share whose order the index cannot tell from its own."""
    return ordering_prefix(key[_ENTRY_AT:-_UUID_BYTES], order.fixed_bytes, order.fields)


def up_to(entries: Sequence[bytes], tie: bytes | None, order: ScanOrder) -> Sequence[bytes]:
    """Return the entry keys that come before a tie or belong to it; all, if there is none."""
    if tie is None:
        return entries
    prefix = slice(_ENTRY_AT, _ENTRY_AT + len(tie))
    return [key for key in entries if (key[prefix] >= tie if order.descends else key[prefix] <= tie)]
