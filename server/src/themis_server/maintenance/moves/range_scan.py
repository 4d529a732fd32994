"""Finds the rows of a hash range in a shard. Keys are in uuid order, so most rows that it reads are not wanted."""

from __future__ import annotations

from itertools import compress
from typing import Final, NamedTuple

from themis_server.statemachine.commands.moves import Row
from themis_server.statemachine.idempotency import idempotency
from themis_server.statemachine.moves import move_rows
from themis_server.statemachine.moves.move_filter import MoveFilter
from themis_server.storage import keys
from themis_server.storage.engine import ReadView
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import row_hashes

_AFTER_UUIDS: Final = b"\xff" * 17
_RECORD_WEIGHT: Final = 8
"""A byte of an idempotency record takes about this many times as long to process as a byte of a document."""


class RangeSlice(NamedTuple):
    """What travels of some consecutive rows, and where the next ones begin; None after the last."""

    rows: list[Row]
    cursor: bytes | None
    weight_bytes: int = 0
    """The size of documents that take as long to import."""


def end_of_collection(key: bytes) -> bytes:
    """Return the cursor after all entities of the collection of an entity."""
    return key[: move_rows.UUID.start] + _AFTER_UUIDS


class RangeScan:
    """Reads the rows that travel a page at a time, with the cursors of `move_rows.scan`."""

    def __init__(self, shard: int, ranges: HashRanges) -> None:
        self._shard = shard
        self._ranges = ranges
        self._filter = MoveFilter(ranges)

    def next_entity(self, view: ReadView, cursor: bytes) -> bytes | None:
        """Return the key that `read` would begin with, if it would then examine the whole rest of its collection."""
        if not cursor.startswith(move_rows.ENTITY):
            return None
        start = keys.with_shard(cursor, self._shard)
        end = view.short_scan_end(start, keys.after_prefix(keys.with_shard(move_rows.ENTITY, self._shard)))
        for stored_key, _ in view.page(start, end, 1, 1):
            key = keys.without_shard(stored_key)
            if self._filter.skip_to(key) is None and self._filter.end_of_run(key) >= end_of_collection(key):
                return key
        return None

    def read(
        self, view: ReadView, kinds: tuple[bytes, ...], cursor: bytes, limit: int, bytes_max: int, pages: int = 1
    ) -> RangeSlice:
        """Examine a page of up to `limit` rows or `bytes_max` bytes from a cursor on; the first cursor is empty.

        Of entities it examines up to `pages`, while those that travel are within the same limits.
        """
        first = next((at for at, kind in enumerate(kinds) if cursor.startswith(kind)), 0)
        for kind in kinds[first:]:
            if kind == move_rows.ENTITY and not cursor.startswith(kind):
                return RangeSlice([], kind)  # the caller may prefer a sorted run
            start = keys.with_shard(cursor if cursor.startswith(kind) else kind, self._shard)
            end_of_kind = keys.after_prefix(keys.with_shard(kind, self._shard))
            end = view.short_scan_end(start, end_of_kind)
            page = view.page(start, end, 1, bytes_max)
            if not page:
                if end < end_of_kind:  # a step crosses only part of a run of tombstones
                    return RangeSlice([], keys.without_shard(end))
                continue
            key = page[0][0]
            if kind in move_rows.DATA:
                if (later := self._filter.skip_to(keys.without_shard(key))) is not None:
                    return RangeSlice([], later)
                end = min(end, keys.with_shard(self._filter.end_of_run(keys.without_shard(key)), self._shard))
            weight = _RECORD_WEIGHT if kind == move_rows.RECORD else 1
            page += view.page(key + b"\0", end, limit - 1, bytes_max // weight - len(page[0][1]))
            rows, after = self._select(kind, page), page[-1][0] + b"\0"
            for _ in range(pages - 1 if kind == move_rows.ENTITY else 0):
                room = limit - len(rows), bytes_max - move_rows.size_of(rows)
                if min(room) <= 0 or not (page := view.page(after, end, *room)):
                    break
                rows, after = rows + self._select(kind, page), page[-1][0] + b"\0"
            return RangeSlice(rows, keys.without_shard(after), weight * move_rows.size_of(rows))
        return RangeSlice([], None)

    def _select(self, kind: bytes, page: list[tuple[bytes, bytes]]) -> list[Row]:
        if kind == move_rows.RECORD:
            return [*keys.rows_without_shard(idempotency.parts_within(self._ranges, page))]
        if kind != move_rows.ENTITY:
            return move_rows.select(self._ranges, keys.rows_without_shard(page))
        wanted = self._ranges.contains_each(row_hashes([key for key, _ in page]))
        return [*keys.rows_without_shard(compress(page, wanted))]
