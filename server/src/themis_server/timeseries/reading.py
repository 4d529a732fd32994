"""Decodes the stored rows and blocks of several shards into chunks of points, day by day.

Only one shard's day is held as stored, and only one chunk is decoded, however many points are read.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter, deque
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Final, NamedTuple, Protocol, TypeAlias

import numpy as np

from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.blocks import block_fields, block_summary, decode_block
from themis_server.timeseries.columns import narrow_column
from themis_server.timeseries.memory import points_bytes
from themis_server.timeseries.merging import merge_points, take_points, within
from themis_server.timeseries.points import REMOVED, Column, Points
from themis_server.timeseries.rows import MULTI_SERIES, decode_rows, head_of, row_fields, series_of, start_of
from themis_server.timeseries.summaries import Summary

CHUNK_BYTES: Final = 2 << 20
_BUCKET_BYTES: Final = 4

Chunk: TypeAlias = dict[int, Points]
"""Points by the number of their series, in ascending order of the numbers."""
_Rows: TypeAlias = list[tuple[bytes, bytes]]


class ShardPage(Protocol):
    """A page of a shard's scan: keys (bucket:4 series:16 version:8) with rows, and series tombstones."""

    @property
    def rows(self) -> list[tuple[bytes, bytes]]:
        """In key order."""
        ...

    @property
    def more(self) -> bool:
        """Whether another page may follow."""
        ...

    @property
    def deleted(self) -> list[tuple[bytes, int]]:
        """Deleted series, and the version up to which their points are deleted."""
        ...


class SummarySink(Protocol):
    """Takes summaries in place of the points of blocks. A day is given by its first time."""

    def takes_summaries(self, day: int) -> bool:
        """Return whether they suffice for a day."""
        ...

    def add_summaries(self, day: int, summaries: Mapping[int, Summary]) -> None:
        """Take them by the number of their series. Each stands for all points of its series in the day."""
        ...


class Projection(NamedTuple):
    """What to decode."""

    fields: tuple[str, ...] = ()
    """Empty: all."""
    is_needed: Callable[[bytes, Collection[str]], bool] | None = None
    """Whether stored points of a series matter, given the names of their fields. Others may be skipped."""
    sink: SummarySink | None = None
    """The points whose summaries it gets are not decoded."""
    is_by_day: bool = False
    """Whether a chunk ends with its day. Joined to the fractions of another day, integers would become doubles."""


EVERYTHING: Final = Projection()
BY_DAY: Final = Projection(is_by_day=True)


class _ShardBuffer:
    """The days of a shard that were read and not yet decoded. While there is `more`, the last may be incomplete."""

    def __init__(self) -> None:
        self.days: deque[tuple[bytes, _Rows]] = deque()
        self.more = True
        self.deleted: dict[bytes, int] = {}


class PointDecoder:
    """Turns pages into chunks. Each day of a series is in one chunk, and no day comes after a later one."""

    def __init__(
        self, shard_count: int, numbers: Mapping[bytes, int], times: tuple[int, int], projection: Projection
    ) -> None:
        """Decode the series that have `numbers`, from the first of `times` up to but excluding the second."""
        self._shards = [_ShardBuffer() for _ in range(shard_count)]
        self._numbers = numbers
        self._times = times
        self._projection = projection
        self._day: Iterator[tuple[bytes, Points]] | None = None
        self._pieces: dict[int, list[Points]] = {}
        self._chunk_bytes = 0
        self.stored_bytes = 0
        """The size of the rows that wait to be decoded."""
        self.is_finished = False

    def starved(self) -> list[int]:
        """Return the shards whose next page is needed before decoding can go on."""
        if self._day is not None:
            return []
        if empty := [at for at, shard in enumerate(self._shards) if shard.more and not shard.days]:
            return empty
        at = self._earliest()
        return [at] if at is not None and self._shards[at].more and len(self._shards[at].days) == 1 else []

    def feed(self, shard: int, page: ShardPage) -> None:
        """Take the next page of a shard."""
        buffer = self._shards[shard]
        buffer.more, buffer.deleted = page.more, dict(page.deleted)
        for key, row in page.rows:
            if not buffer.days or buffer.days[-1][0] != key[:_BUCKET_BYTES]:
                buffer.days.append((key[:_BUCKET_BYTES], []))
            buffer.days[-1][1].append((key[_BUCKET_BYTES:], row))
            self.stored_bytes += len(row)

    def decode(self, may_decode: Callable[[_Rows], bool] | None = None) -> Chunk:
        """Return the next chunk; an empty one if a shard is `starved` or no points are left.

        It also pauses before a day with rows that it `may_decode` no longer, which the next call then decodes.
        """
        while not self.starved():
            if self._day is None:
                if (at := self._earliest()) is None:
                    self.is_finished = True
                    return self._take_chunk()
                if not (rows := self._take_day(self._shards[at])):
                    continue
                self._day = read_bucket(rows, self._shards[at].deleted, self._projection.fields)
                if may_decode is not None and not may_decode(rows):
                    break
            for series, whole in self._day:
                points = without_removed(within(whole, *self._times))
                if len(points.times) and (number := self._numbers.get(series)) is not None:
                    self._pieces.setdefault(number, []).append(points)
                    self._chunk_bytes += points_bytes(points)
                    if self._chunk_bytes >= CHUNK_BYTES:
                        return self._take_chunk()
            self._day = None
            if self._projection.is_by_day and self._pieces:
                return self._take_chunk()
        return {}

    def _take_day(self, shard: _ShardBuffer) -> _Rows:
        """Remove a shard's first day, and return those of its rows that must be decoded."""
        bucket, rows = shard.days.popleft()
        self.stored_bytes -= sum([len(row) for _, row in rows])
        is_needed, sink = self._projection.is_needed, self._projection.sink
        needed = rows if is_needed is None else list(_needed_rows(rows, is_needed))
        if sink is None or not needed or not sink.takes_summaries(day := start_of(int.from_bytes(bucket))):
            return needed
        # Where a series has several blocks or rows, a point of one may overwrite that of another.
        pieces = Counter([key[:UUID_BYTES] for key, _ in rows])
        for head in {head_of(row) for key, row in rows if key[:UUID_BYTES] == MULTI_SERIES}:
            pieces.update(series_of(head))
        (start, end), summaries, left = self._times, {}, []
        for key, row in needed:
            series = key[:UUID_BYTES]
            if (
                (number := self._numbers.get(series)) is not None
                and pieces[series] == 1
                and int.from_bytes(key[UUID_BYTES:]) > shard.deleted.get(series, -1)
                and (summary := block_summary(row, self._projection.fields)) is not None
                and start <= summary.first_time <= summary.last_time < end
            ):
                summaries[number] = summary
            else:
                left.append((key, row))
        sink.add_summaries(day, summaries)
        return left

    def _earliest(self) -> int | None:
        days = [(shard.days[0][0], at) for at, shard in enumerate(self._shards) if shard.days]
        return min(days)[1] if days else None

    def _take_chunk(self) -> Chunk:
        pieces, self._pieces, self._chunk_bytes = self._pieces, {}, 0
        return {number: join_pieces(pieces[number], self._projection.fields) for number in sorted(pieces)}


def without_removed(points: Points) -> Points:
    """Return points without their removed values, and without the points and fields that have no others."""
    removed = {
        name: mask
        for name, column in points.fields.items()
        if column.values.dtype.hasobject and (mask := column.values == REMOVED).any()
    }
    if not removed:
        return points
    fields, is_left = {}, np.zeros(len(points.times), bool)
    for name, column in points.fields.items():
        present = np.ones(len(points.times), bool) if column.present is None else column.present
        if name in removed:
            present = present & ~removed[name]
        if present.any():
            fields[name] = Column(column.values, present)
            is_left |= present
    return take_points(Points(points.times, fields), is_left)


def join_pieces(pieces: Sequence[Points], fields: Sequence[str] = ()) -> Points:
    """Return pieces of a series as one, with those of `fields` that it has (none: all), each in its narrowest type."""
    points = pieces[0] if len(pieces) == 1 else merge_points(pieces)
    if not fields and not any([column.values.dtype.hasobject for column in points.fields.values()]):
        return points
    names = [name for name in fields if name in points.fields] if fields else points.fields
    return Points(points.times, {name: narrow_column(points.fields[name]) for name in names})


def read_bucket(
    rows: Sequence[tuple[bytes, bytes]], deleted: Mapping[bytes, int], fields: Sequence[str] = ()
) -> Iterator[tuple[bytes, Points]]:
    """Yield the points of each series in a bucket in uuid order, given its keys (series:16 version:8) and rows."""
    blocks: dict[bytes, list[tuple[int, bytes]]] = {}
    uncompressed: list[tuple[int, bytes]] = []
    for key, row in rows:
        series, version = key[:UUID_BYTES], int.from_bytes(key[UUID_BYTES:])
        if series == MULTI_SERIES:
            uncompressed.append((version, row))
        elif version > deleted.get(series, -1):
            blocks.setdefault(series, []).append((version, row))
    versions = [version for version, _ in uncompressed]
    rows_from = {0: decode_rows(uncompressed, deleted)}
    for series in sorted({*blocks, *rows_from[0]}):
        if (own := blocks.get(series)) is None:
            yield series, rows_from[0][series]
            continue
        pieces: list[Points | None] = [decode_block(block, fields) for _, block in own]
        # Rows are newer than blocks, unless a compaction has overtaken the scan between two pages.
        older = bisect_right(versions, own[-1][0])
        if older:
            pieces.insert(0, rows_from[0].get(series))
            if older not in rows_from:
                rows_from[older] = decode_rows(uncompressed[older:], deleted)
        pieces.append(rows_from[older].get(series))
        yield series, merge_points([piece for piece in pieces if piece is not None])


def _needed_rows(rows: _Rows, is_needed: Callable[[bytes, Collection[str]], bool]) -> Iterator[tuple[bytes, bytes]]:
    verdicts: dict[tuple[bytes, frozenset[str]], bool] = {}  # regular writers repeat their series and fields
    for key, row in rows:
        if key[:UUID_BYTES] != MULTI_SERIES:
            if is_needed(key[:UUID_BYTES], block_fields(row)):
                yield key, row
            continue
        shape = head_of(row), row_fields(row)
        if shape not in verdicts:
            verdicts[shape] = any(is_needed(series, shape[1]) for series in series_of(row))
        if verdicts[shape]:
            yield key, row
