"""Measures the indexes in a shard, for quotas. The collection statistics cover only entities.

An index of up to `SCANNED_MAX` entries is scanned. A larger one is estimated from a sample of the documents, and so is
one that is not built yet, which therefore counts with its final size from the start. Between measurements, a size
follows the number of documents. Vector and full-text indexes, whose files span shards, count by their documents.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress
from functools import lru_cache, partial
from typing import Final, Literal, NamedTuple

import msgspec
from cachetools import FIFOCache

from themis_server.clock import Clock
from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import Holder
from themis_server.observability.log import get_logger
from themis_server.query.indexing.copies import CopyExtractor
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.shard.replica import Replica
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.contents.collection_stats import CollectionStats
from themis_server.storage import attributes, keys, ownership, values
from themis_server.storage.engine import ReadView
from themis_server.storage.errors import EngineError
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair, bytes_of
from themis_server.storage.placement import row_placement

ENTRY_OVERHEAD_BYTES: Final = len(keys.index_prefix(0, 0, 0)) + UUID_BYTES
_SEGMENT_ROW_BYTES: Final = 56
_DIMENSION_BYTES: Final = 3
SCANNED_MAX: Final = 50_000
_SAMPLE_RANGES: Final = 32
_SAMPLE_DOCUMENTS: Final = 512
_SAMPLE_BYTES: Final = 2 << 20
_TEXT_SAMPLE_BYTES: Final = 16 << 20
"""A few long texts can be most of a full-text index, and a small sample would have too many or too few of them."""
_BYTES_PER_ROW: Final = 2 << 10
"""Reading so much of a text counts as a row."""
_SMALL_ROWS: Final = 1000
"""An index that took no more rows to measure is measured after every change."""
_ROWS_PER_S: Final = 20_000
"""The pace at which a node measures all larger ones, unless their collection has changed by `_DRIFT`."""
_DRIFT: Final = 1 / 8
_CACHED_MAX: Final = 50_000

_text_reader: Final = lru_cache(1024)(attributes.text_reader)
_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class IndexPart(NamedTuple):
    """One kind of rows of an index. Claims and copies are measured here only until they are built."""

    collection: int
    namespace: str
    definition: Index
    kind: Literal["entries", "claims", "copies", "segments"] = "entries"
    dimensions: int = 0
    """Of a vector index."""


class _MeasuredIndexSize(NamedTuple):
    stats: CollectionStats
    epoch: int
    had_foreign_rows: bool
    is_built: bool
    size_bytes: int
    rows_read: int
    repeat_at_s: float = 0.0


class IndexSizes:
    """The sizes of indexes in the shards that this node leads. Event loop only."""

    def __init__(self, take_view: Callable[[], ReadView], clock: Clock) -> None:
        self._take_view = take_view
        self._now_s = clock.monotonic_s
        self._measured = FIFOCache[tuple[int, IndexPart], _MeasuredIndexSize](_CACHED_MAX)
        self._running: dict[tuple[int, IndexPart], asyncio.Task[None]] = {}
        self._slots = asyncio.Semaphore(2)

    def refresh(self, replica: Replica, part: IndexPart) -> asyncio.Task[None] | None:
        """Start a measurement if one is due; return the one in progress, if it is worth waiting for."""
        key, stats = (replica.group, part), replica.stats(part.collection)
        if not stats.entities:
            return None
        last = self._measured.get(key)
        if last is None or (not last.is_built and _is_built(replica.indexes(part.collection), part)):
            return self._start(*key)
        has_move_ended = last.had_foreign_rows and not replica.ownership.has_foreign_rows
        if has_move_ended or not replica.ownership.is_unmoved(part.collection, last.epoch):
            return self._start(*key)
        if last.stats == stats:
            return None
        if last.rows_read <= _SMALL_ROWS or _has_drifted(last.stats, stats):
            return self._start(*key)
        if self._now_s() >= last.repeat_at_s:
            self._start(*key)
        return None

    def size(self, replica: Replica, part: IndexPart) -> int | None:
        """Return the bytes of a part; None before its first measurement has ended."""
        entities, last = replica.stats(part.collection).entities, self._measured.get((replica.group, part))
        if last is None:
            return None if entities else 0
        return last.size_bytes * entities // max(last.stats.entities, 1)

    def _start(self, group: int, part: IndexPart) -> asyncio.Task[None]:
        if (group, part) not in self._running:
            self._running[group, part] = asyncio.create_task(self._update(group, part), name="index-sizes")
        return self._running[group, part]

    async def _update(self, group: int, part: IndexPart) -> None:
        try:
            async with self._slots:
                view = self._take_view()
                try:
                    found = await asyncio.to_thread(_measure, view, group, part)
                finally:
                    with suppress(EngineError):
                        view.release()
            if found.rows_read > _SMALL_ROWS:
                now_s = self._now_s()
                scheduled_rows = sum([one.rows_read for one in self._measured.values() if one.repeat_at_s > now_s])
                found = found._replace(repeat_at_s=now_s + (scheduled_rows + found.rows_read) / _ROWS_PER_S)
            self._measured[group, part] = found
        except EngineError as error:  # the next refresh tries again
            _log.warning("index.measure.failed", group=group, why=str(error))
        finally:
            del self._running[group, part]


def size_of_entries(extractor: EntryExtractor, uuid: bytes, stored: bytes | None) -> int:
    """Return the bytes of an entity's entries in one index."""
    if stored is None:
        return 0
    entries = extractor.stored_entries(uuid, stored)
    return sum(map(len, entries)) + len(entries) * (ENTRY_OVERHEAD_BYTES + len(extractor.covering_value(stored)))


def size_of_segment_row(dimensions: int, text_bytes: int) -> int:
    """Return the bytes of an entity in a vector index, even if it has no vector; without `dimensions`, a full-text one.

    The postings of a text are about as large as the text. Positions and unstemmed words are not counted, so that no
    upgrade puts a tenant over its quota.
    """
    return _SEGMENT_ROW_BYTES + (_DIMENSION_BYTES * dimensions or text_bytes)


def size_in_segments(fields: tuple[str, ...], dimensions: int, stored: bytes | None) -> int:
    """Like `size_of_segment_row`, for a stored entity."""
    if stored is None:
        return 0
    return size_of_segment_row(dimensions, 0 if dimensions else sum(map(len, _text_reader(fields).row(stored))))


def _has_drifted(old: CollectionStats, new: CollectionStats) -> bool:
    pairs = (old.entities, new.entities), (old.size_bytes, new.size_bytes)
    return any([abs(after - before) > _DRIFT * abs(before) for before, after in pairs])


def _is_built(layout: layouts.IndexLayout, part: IndexPart) -> bool:
    complete = [state.index.number for state in layout.built if state.is_complete]
    return part.kind == "entries" and part.definition.number in complete


def _measure(view: ReadView, group: int, part: IndexPart) -> _MeasuredIndexSize:
    stats = collection_stats.decode(view.get(keys.count(group, part.collection)))
    is_built = _is_built(layouts.decode(view.get(keys.indexes(group, part.collection))), part)
    owned = ownership.load(view, group)
    measured = partial(_MeasuredIndexSize, stats, owned.epoch, owned.has_foreign_rows, is_built)
    scanned_bytes = rows = 0
    if is_built:
        prefix = keys.index_prefix(group, part.collection, part.definition.number)
        for key, value in view.scan(prefix, keys.after_prefix(prefix), SCANNED_MAX + 1):
            if not owned.has_foreign_rows or row_placement(key) in owned.ranges:  # else another shard counts it
                scanned_bytes += len(key) + len(value)
            rows += 1
        if rows <= SCANNED_MAX:
            return measured(scanned_bytes, rows)
    is_text = part.kind == "segments" and not part.dimensions
    limits = (SCANNED_MAX, _TEXT_SAMPLE_BYTES) if is_text else (_SAMPLE_DOCUMENTS, _SAMPLE_BYTES)
    pairs = _sample(view, keys.entity_range(group, part.collection), stats, *limits)
    if owned.has_foreign_rows:
        pairs = [pair for pair in pairs if row_placement(pair[0]) in owned.ranges] or pairs
    sample = {key[-UUID_BYTES:]: stored for key, stored in pairs}
    estimate = _size_for(part, sample) * stats.entities // max(len(sample), 1)
    rows += max(min(stats.entities, SCANNED_MAX), bytes_of(pairs) // _BYTES_PER_ROW if is_text else 0)
    return measured(max(estimate, scanned_bytes), rows)


def _sample(
    view: ReadView, span: tuple[bytes, bytes], stats: CollectionStats, limit: int, bytes_max: int
) -> list[Pair]:
    """Return all entities, or some from evenly spaced keys: time-ordered uuids put the oldest documents first."""
    start, end = span
    if stats.entities <= limit and stats.size_bytes <= bytes_max:
        return view.page(start, end, limit, bytes_max)
    bounds = [key for key, _ in view.scan(start, end, 1)] + view.last_keys(start, end, 1)
    low, high = [int.from_bytes(key[-UUID_BYTES:]) for key in bounds]
    pairs = []
    for step in range(_SAMPLE_RANGES):
        uuid = (low + (high - low) * step // _SAMPLE_RANGES).to_bytes(UUID_BYTES)
        pairs += view.page(start + uuid, end, limit // _SAMPLE_RANGES, bytes_max // _SAMPLE_RANGES)
    return pairs


def _size_for(part: IndexPart, entities: dict[bytes, bytes]) -> int:
    """Return the bytes that a part has for some entities."""
    if part.kind == "segments":
        return sum([size_in_segments(part.definition.fields, part.dimensions, stored) for stored in entities.values()])
    if part.kind == "entries":
        extractor = EntryExtractor(part.definition, part.namespace)
        return sum([size_of_entries(extractor, uuid, stored) for uuid, stored in entities.items()])
    extractor = EntryExtractor(msgspec.structs.replace(part.definition, stored=()), part.namespace)
    copies, size = CopyExtractor(part.definition, part.namespace), 0
    for uuid, stored in entities.items():
        name = values.name_of(stored)
        if part.kind == "claims":
            claim = values.pack(0, msgspec.json.encode(Holder(uuid, name)))
            size += len(claim) * len(extractor.stored_entries(uuid, stored))
        elif (copy := copies.copy_of(uuid, values.document_of(stored))) is not None:
            size += len(values.pack(0, copy.encode(0), name)) + size_of_entries(extractor, uuid, stored)
    return size
