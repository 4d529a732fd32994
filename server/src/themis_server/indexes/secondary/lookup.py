"""Small index lookups across several shards, cheap enough for a node to run inline on its event loop."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Final

from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Span
from themis_server.storage import keys
from themis_server.storage.engine import BatchReader
from themis_server.storage.pages import KeyReader

MATCHES_ALWAYS_ALLOWED: Final = 1000
"""An index is always used for up to this many matches, however small the collection."""
_SHARD_AND_COLLECTION: Final = slice(1, keys.ENTITY_PREFIX_BYTES)
_UUID: Final = slice(-16, None)
_COMBINED_SPANS_MIN: Final = 16
_COUNT_BYTES: Final = 8


def lookup_keys(
    engine: BatchReader, shards: Sequence[int], collection: int, index: int, spans: Sequence[Span], count_max: int
) -> list[bytes] | None:
    """Return the keys of the documents with entries in `spans`, in scan order.

    Returns None if the index is incomplete or more than `count_max` entries match.
    """
    layout_keys, prefixes = shard_keys(tuple(shards), collection, index)
    if not has_complete(tuple(engine.multi_get(layout_keys)), index):
        return None
    ranges = [(prefix + start, prefix + end) for start, end in spans for prefix in prefixes]
    entries = engine.keys_within(ranges, count_max + 1)
    # Check again: the index may have been dropped meanwhile.
    if len(entries) > count_max or not has_complete(tuple(engine.multi_get(layout_keys)), index):
        return None
    return document_keys(entries)


def document_key(entry: bytes) -> bytes:
    """Return the key of the document that an entry key belongs to."""
    return b"E%b%b" % (entry[_SHARD_AND_COLLECTION], entry[_UUID])


def document_keys(entries: Iterable[bytes]) -> list[bytes]:
    """Return the keys of the documents that some entry keys belong to, in scan order."""
    # An entry key and its document's key have the same shard and collection bytes.
    return sorted({b"E%b%b" % (entry[_SHARD_AND_COLLECTION], entry[_UUID]) for entry in entries})


def document_count(engine: KeyReader, shards: Sequence[int], collection: int) -> int:
    """Return the number of documents that the shards have counted."""
    counts = engine.multi_get([keys.count(shard, collection) for shard in shards])
    return sum([int.from_bytes((raw or b"")[:_COUNT_BYTES]) for raw in counts])


def is_complete(engine: KeyReader, shards: Sequence[int], collection: int, index: int) -> bool:
    """Whether the index is complete in all of these shards."""
    return has_complete(tuple(engine.multi_get(shard_keys(tuple(shards), collection, index)[0])), index)


def uuids_by_span(
    engine: BatchReader, shard: int, collection: int, index: int, spans: Sequence[Span], count_max: int
) -> list[bytes] | None:
    """Return the concatenated uuids of the first `count_max` entries of each span; None if the index is incomplete."""
    layout_keys, (prefix,) = shard_keys((shard,), collection, index)
    if not has_complete(tuple(engine.multi_get(layout_keys)), index):
        return None
    found = _entries_by_span(engine, prefix, spans, count_max)
    if not has_complete(tuple(engine.multi_get(layout_keys)), index):  # it may have been dropped meanwhile
        return None
    return [b"".join([entry[_UUID] for entry in entries]) if entries else b"" for entries in found]


def _entries_by_span(engine: BatchReader, prefix: bytes, spans: Sequence[Span], count_max: int) -> list[list[bytes]]:
    """An iterator costs more than a seek, and a seek more than a step. So try one range, then one iterator."""
    ranges = [(prefix + start, prefix + end) for start, end in spans]
    if len(ranges) >= _COMBINED_SPANS_MIN:
        hull = min(ranges)[0], max([end for _, end in ranges])
        for wanted, limit in (([hull], len(ranges) // 2), (sorted(ranges), count_max * len(ranges))):
            if len(entries := engine.keys_within(wanted, limit)) < limit:
                found = sorted(set(entries))
                return [
                    found and found[bisect_left(found, start) : bisect_left(found, end)][:count_max]
                    for start, end in ranges
                ]
    return [engine.keys_within([one], count_max) for one in ranges]


@lru_cache(1024)
def shard_keys(shards: tuple[int, ...], collection: int, index: int) -> tuple[list[bytes], list[bytes]]:
    """Return each shard's layout key and entry key prefix."""
    return [keys.indexes(shard, collection) for shard in shards], [
        keys.index_prefix(shard, collection, index) for shard in shards
    ]


@lru_cache(1024)
def has_complete(stored: tuple[bytes | None, ...], index: int) -> bool:
    """Whether the index is complete in all of these stored layouts."""
    return all(
        any(built.index.number == index and built.is_complete for built in layouts.decode(layout).built)
        for layout in set(stored)
    )
