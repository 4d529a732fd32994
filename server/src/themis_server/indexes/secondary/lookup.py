"""Few documents by an index, from several shards at once: what a node reads between two requests."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import Final

from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Span
from themis_server.storage import keys
from themis_server.storage.engine import BatchReader

Pairs = list[tuple[bytes, bytes]]
"""Documents: the uuid and the stored form of each."""
_PLACE: Final = slice(1, keys.ENTITY_PREFIX_BYTES)
_UUID: Final = slice(-16, None)


def found_together(
    engine: BatchReader, shards: Sequence[int], collection: int, index: int, spans: Sequence[Span], count_max: int
) -> Pairs | None:
    """Return the documents with entries in some spans of an index, shard after shard and in uuid order.

    None if the index is not complete, or they are more than `count_max`.
    """
    wanted = entities_within(engine, shards, collection, index, spans, count_max)
    if wanted is None:
        return None
    found = engine.multi_get(wanted) if wanted else []
    return [(key[_UUID], value) for key, value in zip(wanted, found, strict=True) if value is not None]


def entities_within(
    engine: BatchReader, shards: Sequence[int], collection: int, index: int, spans: Sequence[Span], count_max: int
) -> list[bytes] | None:
    """Return the keys of the documents that `found_together` returns."""
    where, prefixes = _places(tuple(shards), collection, index)
    if not _is_whole(tuple(engine.multi_get(where)), index):
        return None
    ranges = [(prefix + start, prefix + end) for start, end in spans for prefix in prefixes]
    entries = engine.keys_within(ranges, count_max + 1)
    # Once more: the index may have been dropped meanwhile.
    if len(entries) > count_max or not _is_whole(tuple(engine.multi_get(where)), index):
        return None
    # An entry's key begins as that of its document does, but for the letter.
    return sorted({b"E%b%b" % (entry[_PLACE], entry[_UUID]) for entry in entries})


@lru_cache(1024)
def _places(shards: tuple[int, ...], collection: int, index: int) -> tuple[list[bytes], list[bytes]]:
    """Return the key of each shard's layout, and what the keys of its entries begin with."""
    return [keys.indexes(one, collection) for one in shards], [
        keys.index_prefix(one, collection, index) for one in shards
    ]


@lru_cache(1024)
def _is_whole(stored: tuple[bytes | None, ...], index: int) -> bool:
    """Whether shards have the whole of an index, given their layouts."""
    return all(
        any(built.index.number == index and built.is_complete for built in layouts.decode(layout).built)
        for layout in set(stored)
    )
