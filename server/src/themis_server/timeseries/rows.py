"""Points as they are written: those that a request brings of many series are one row a bucket, in columns.

    format:1=1  series:4  uuid:16...  chunks (MessagePack)

A chunk has the points of those series that have the same fields of the same types. So a row takes little more than its
numbers, however many series it is of, and nothing has to be read to write it.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.columns import (
    DTYPES,
    Kind,
    alike,
    bits_of,
    blank,
    bytes_of,
    kind_of,
    present_of,
    texts,
    turned,
    values_of,
)
from themis_server.timeseries.merging import in_order
from themis_server.timeseries.points import Column, Points

UUID_BYTES: Final = 16
MANY: Final = bytes(UUID_BYTES)
"""Stands for the series of a row: it is of many."""
DAY_NS: Final = 86_400 * 10**9
_FIRST_BUCKET: Final = 200_000
"""That of 1970-01-01. All that 64 bits can say in nanoseconds is between 1677 and 2262, and so above bucket 0."""
_FORMAT: Final = 1
_HEAD_BYTES: Final = 5
_RARE: Final = 16
"""A field that less than one in so many points have is not spread out over the points of all series."""


class StoredColumn(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """The values of a field, and which points have it (bits; empty: all)."""

    name: str
    kind: int
    values: bytes
    present: bytes = b""


class Chunk(msgspec.Struct, array_like=True, frozen=True):
    """Points of some series, one after the other: their places in the list of the row, and how many points each has."""

    series: bytes
    counts: bytes
    times: bytes
    columns: tuple[StoredColumn, ...]


class Given(NamedTuple):
    """Points of one series, as they came: the values of each field in the order of `fields`."""

    times: Sequence[int]
    """Nanoseconds since 1970, in any order."""
    fields: tuple[tuple[str, int], ...]
    """Names and types."""
    values: Sequence[Sequence[Any]]
    present: Mapping[int, Sequence[bool]] = {}
    """Which points have a field, for those that some lack, by its place."""


class Samples(NamedTuple):
    """One point of each of many series, all with the same fields: what agents send most."""

    times: NDArray[np.int64]
    fields: tuple[tuple[str, int], ...]
    values: Sequence[NDArray[Any]]
    """For each field a value of each series."""

    def rows(self, series: Iterable[bytes], owners: NDArray[Any], places: NDArray[Any]) -> list[tuple[int, bytes]]:
        """Return what `Gathered.rows` does, of those at some places; `owners` say which of `series` each is of."""
        head, ones = _head(series), np.ones(len(owners), "<u4")
        columns: list[_Values] = [
            (name, values[places], None) for (name, _), values in zip(self.fields, self.values, strict=True)
        ]
        chunks = _by_bucket(owners.astype("<u4"), ones, self.times[places].astype("<i8"), columns)
        return [(bucket, head + _encode([chunk])) for bucket, chunk in chunks]


class UnreadablePoints(Exception):
    """Stored points that this program cannot read: damage, or a form newer than it."""


_Values: TypeAlias = tuple[str, NDArray[Any], NDArray[np.bool_] | None]

_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(list[Chunk]).decode


def bucket_of(time: int) -> int:
    """Return the bucket of a time in nanoseconds."""
    return time // DAY_NS + _FIRST_BUCKET


def start_of(bucket: int) -> int:
    """Return the first time of a bucket."""
    return (bucket - _FIRST_BUCKET) * DAY_NS


class _Alike:
    """Series with the same fields, while points are gathered."""

    __slots__ = ("counts", "present", "series", "times", "values")

    def __init__(self, fields: int) -> None:
        self.series: list[int] = []
        self.counts: list[int] = []
        self.times: list[int] = []
        self.values: list[list[Any]] = [[] for _ in range(fields)]
        self.present: dict[int, list[bool]] = {}


class Gathered:
    """Points of one shard's series on their way into rows."""

    __slots__ = ("_groups", "_latest", "_open", "_places")

    def __init__(self) -> None:
        self._places: dict[bytes, int] = {}
        self._groups: list[tuple[tuple[tuple[str, int], ...], _Alike]] = []
        self._open: dict[tuple[tuple[str, int], ...], int] = {}
        """The last group of each set of fields."""
        self._latest: dict[bytes, int] = {}
        """The last group that each series is in: of two values the one in the later group counts."""

    def add(self, series: bytes, points: Given) -> None:
        """Take points of a series in."""
        times, fields, values, present = points
        number = self._open.get(fields, -1)
        if number < self._latest.get(series, 0):
            number = self._open[fields] = len(self._groups)
            self._groups.append((fields, _Alike(len(fields))))
        self._latest[series] = number
        group = self._groups[number][1]
        if present or group.present:
            for at in {*present, *group.present}:
                known = group.present.setdefault(at, [True] * len(group.times))
                known += present.get(at) or [True] * len(times)
        places = self._places
        group.series.append(places.setdefault(series, len(places)))
        group.counts.append(len(times))
        group.times += times
        for column, more in zip(group.values, values, strict=True):
            column += more

    def rows(self) -> list[tuple[int, bytes]]:
        """Return the bucket and the bytes of each row."""
        head = _head(self._places)
        by_bucket: dict[int, list[Chunk]] = {}
        for signature, group in self._groups:
            series, counts = np.array(group.series, "<u4"), np.array(group.counts, "<u4")
            times = np.array(group.times, "<i8")
            columns = [
                (name, _as_array(kind, group.values[at]), np.array(group.present[at]) if at in group.present else None)
                for at, (name, kind) in enumerate(signature)
            ]
            for bucket, chunk in _by_bucket(series, counts, times, columns):
                by_bucket.setdefault(bucket, []).append(chunk)
        return [(bucket, head + _encode(chunks)) for bucket, chunks in by_bucket.items()]


def _by_bucket(
    series: NDArray[Any], counts: NDArray[Any], times: NDArray[Any], columns: list[_Values]
) -> Iterator[tuple[int, Chunk]]:
    first, last = (bucket_of(int(times.min())), bucket_of(int(times.max()))) if len(times) else (0, -1)
    if first == last:
        yield first, _chunk(series, counts, times, columns)
        return
    buckets, owners = times // DAY_NS + _FIRST_BUCKET, np.repeat(series, counts)
    order = np.argsort(buckets, kind="stable")
    distinct, starts = np.unique(buckets[order], return_index=True)
    for bucket, some in zip(distinct.tolist(), np.split(order, starts[1:]), strict=False):
        runs, lengths = _runs(owners[some])
        cut = [(name, all_[some], None if has is None else has[some]) for name, all_, has in columns]
        yield bucket, _chunk(runs, lengths, times[some], cut)


def _head(series: Iterable[bytes]) -> bytes:
    uuids = b"".join(series)
    return bytes([_FORMAT]) + (len(uuids) // UUID_BYTES).to_bytes(4) + uuids


def _as_array(kind: int, values: list[Any]) -> NDArray[Any]:
    if kind == Kind.TEXT:
        return texts(values)
    return np.array(values, {Kind.FLOAT: np.float64, Kind.INTEGER: np.int64, Kind.BOOLEAN: np.bool_}[kind])


def _runs(owners: NDArray[Any]) -> tuple[NDArray[Any], NDArray[Any]]:
    """Return the values that stand next to each other in `owners`, and how often each does."""
    starts = np.flatnonzero(np.append(True, owners[1:] != owners[:-1]))
    return owners[starts], np.diff(np.append(starts, len(owners))).astype("<u4")


def _chunk(
    series: NDArray[Any],
    counts: NDArray[Any],
    times: NDArray[Any],
    columns: list[_Values],
) -> Chunk:
    stored = [
        StoredColumn(name, kind_of(values), bytes_of(values), bits_of(present)) for name, values, present in columns
    ]
    return Chunk(series.tobytes(), counts.tobytes(), times.tobytes(), tuple(stored))


# Reading


def head_of(row: bytes) -> bytes:
    """Return the part of a row that says which series it has points of."""
    return row[: _HEAD_BYTES + UUID_BYTES * int.from_bytes(row[1:_HEAD_BYTES])]


def series_of(row: bytes) -> list[bytes]:
    """Return the uuids of the series that a row has points of."""
    end = _HEAD_BYTES + UUID_BYTES * int.from_bytes(row[1:_HEAD_BYTES])
    return [row[at : at + UUID_BYTES] for at in range(_HEAD_BYTES, end, UUID_BYTES)]


def _chunks(row: bytes) -> list[Chunk]:
    if row[:1] != bytes([_FORMAT]):
        raise UnreadablePoints(f"stored points have format {row[:1].hex() or 'none'}, which is not known here")
    try:
        return _decode(memoryview(row)[_HEAD_BYTES + UUID_BYTES * int.from_bytes(row[1:_HEAD_BYTES]) :])
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise UnreadablePoints(f"stored points do not decode: {error}") from error


def check(row: bytes) -> None:
    """Raise `UnreadablePoints` if a row cannot be read."""
    count = len(series_of(row))
    for chunk in _chunks(row):
        series, counts = np.frombuffer(chunk.series, "<u4"), np.frombuffer(chunk.counts, "<u4")
        points = int(counts.sum())
        if len(series) != len(counts) or (len(series) and series.max() >= count) or len(chunk.times) != 8 * points:
            raise UnreadablePoints("points without a series or a time")
        for column in chunk.columns:
            if column.kind not in DTYPES or len(values_of(column.kind, column.values)) != points:
                raise UnreadablePoints("a column of another length than its times")


def only(row: bytes, wanted: frozenset[bytes]) -> bytes:
    """Return a row with the points of the wanted series alone; empty if there are none."""
    series = series_of(row)
    places = {place: uuid for place, uuid in enumerate(series) if uuid in wanted}
    if not places:
        return b""
    if len(places) == len(series):
        return row
    renumbered = np.full(len(series), -1, np.int64)
    renumbered[list(places)] = np.arange(len(places))
    kept: list[Chunk] = []
    for chunk in _chunks(row):
        counts = np.frombuffer(chunk.counts, "<u4")
        owners = np.repeat(renumbered[np.frombuffer(chunk.series, "<u4")], counts)
        some = owners >= 0
        if some.any():
            runs, lengths = _runs(owners[some])
            columns: list[_Values] = [
                (column.name, values[some], has[some]) for column, values, has in _read(chunk, len(owners))
            ]
            kept.append(_chunk(runs.astype("<u4"), lengths, np.frombuffer(chunk.times, "<i8")[some], columns))
    return _head(places.values()) + _encode(kept)


def _read(chunk: Chunk, count: int) -> Iterator[tuple[StoredColumn, NDArray[Any], NDArray[np.bool_]]]:
    for column in chunk.columns:
        present = present_of(column.present, count)
        yield column, values_of(column.kind, column.values), np.ones(count, bool) if present is None else present


def by_series(rows: Sequence[tuple[int, bytes]], deleted: Mapping[bytes, int]) -> dict[bytes, Points]:
    """Return the points of each series in rows.

    Args:
        rows: version and bytes, in the order of versions: of the same series and time the later one wins.
        deleted: up to which version the points of a series went with it.
    """
    numbers: dict[bytes, int] = {}
    places: dict[bytes, NDArray[np.int64]] = {}
    owners: list[NDArray[np.int64]] = []
    times: list[NDArray[np.int64]] = []
    fields: dict[str, dict[int, list[tuple[int, NDArray[Any], NDArray[np.bool_]]]]] = {}
    total = 0
    deletions = sorted(deleted.values())
    # Who writes regularly writes of the same series again and again: between two deletions such rows are read as one.
    for (head, _), same in groupby(rows, lambda one: (head_of(one[1]), bisect_left(deletions, one[0]))):
        run = list(same)
        version, row = run[0]
        known = places.get(head)
        if known is None:
            known = places[head] = np.array([numbers.setdefault(uuid, len(numbers)) for uuid in series_of(row)])
        if deleted:
            gone = [deleted.get(uuid, -1) >= version for uuid in series_of(row)]
            known = np.where(gone, -1, known)
        for chunk in _chained([chunk for _, one in run for chunk in _chunks(one)]):
            owner = np.repeat(known[np.frombuffer(chunk.series, "<u4")], np.frombuffer(chunk.counts, "<u4"))
            owners.append(owner)
            times.append(np.frombuffer(chunk.times, "<i8"))
            for column, values, has in _read(chunk, len(owner)):
                fields.setdefault(column.name, {}).setdefault(column.kind, []).append((total, values, has))
            total += len(owner)
    if not total:
        return {}
    return _split(list(numbers), np.concatenate(owners), np.concatenate(times), fields)


def _chained(chunks: Sequence[Chunk]) -> Iterator[Chunk]:
    """Make one of neighbours that have the same fields: numpy takes longer to be called than for a small chunk."""
    for fields, same in groupby(chunks, lambda one: [(of.name, of.kind, of.present) for of in one.columns]):
        run = list(same)
        if len(run) == 1 or any([kind == Kind.TEXT or present for _, kind, present in fields]):
            yield from run
            continue
        columns = [
            StoredColumn(name, kind, b"".join([one.columns[at].values for one in run]))
            for at, (name, kind, _) in enumerate(fields)
        ]
        series, counts = b"".join([one.series for one in run]), b"".join([one.counts for one in run])
        yield Chunk(series, counts, b"".join([one.times for one in run]), tuple(columns))


def _split(
    series: list[bytes],
    owners: NDArray[np.int64],
    times: NDArray[np.int64],
    fields: Mapping[str, Mapping[int, list[tuple[int, NDArray[Any], NDArray[np.bool_]]]]],
) -> dict[bytes, Points]:
    # Numbers of 16 bits are sorted in linear time, and points mostly come in the order of their times.
    order = np.argsort(owners.astype(np.int16) if len(series) < 1 << 15 else owners, kind="stable")
    owners, times = owners[order], times[order]
    ascend = ((times[1:] > times[:-1]) | (owners[1:] != owners[:-1])).all()
    starts = np.searchsorted(owners, np.arange(len(series) + 1)).tolist()
    spans = {number: slice(*ends) for number, ends in enumerate(pairwise(starts)) if ends[0] < ends[1]}
    places: NDArray[np.int64] | None = None
    columns: dict[int, dict[str, Column]] = {number: {} for number in spans}
    for name, kinds in fields.items():
        by_owner: dict[int, list[tuple[NDArray[Any], NDArray[np.bool_]]]] = {}
        for kind, parts in kinds.items():
            if _RARE * sum([len(some) for _, some, _ in parts]) < len(order):
                places = np.argsort(order) if places is None else places
                for number, values, has in _rare(kind, parts, places, owners, spans):
                    by_owner.setdefault(number, []).append((values, has))
                continue
            values, has = _whole(kind, parts, order)
            is_everywhere = has.all()
            for number, span in spans.items():
                if is_everywhere:
                    columns[number][name] = Column(values[span])
                elif has[span].any():
                    by_owner.setdefault(number, []).append((values[span], has[span]))
        for number, there in by_owner.items():
            columns[number][name] = _one(there)
    found: dict[bytes, Points] = {}
    for number, span in spans.items():
        points = Points(times[span], columns[number])
        found[series[number]] = points if ascend else in_order(points)
    return found


def _rare(
    kind: int,
    parts: list[tuple[int, NDArray[Any], NDArray[np.bool_]]],
    places: NDArray[np.int64],
    owners: NDArray[np.int64],
    spans: Mapping[int, slice],
) -> Iterator[tuple[int, NDArray[Any], NDArray[np.bool_]]]:
    """Yield each series that has a field, with its values and which points have it; other series cost nothing.

    `places` says where each point stands in the order of `owners`, and `spans` where each series does.
    """
    where = np.concatenate([places[start : start + len(has)][has] for start, _, has in parts])
    order = np.argsort(where)
    where, known = where[order], np.concatenate([some[has] for _, some, has in parts])[order]
    for number in np.unique(owners[where]).tolist():
        if (span := spans.get(number)) is None:  # deleted
            continue
        low, high = np.searchsorted(where, [span.start, span.stop])
        values, present = blank(kind, span.stop - span.start), np.zeros(span.stop - span.start, bool)
        values[where[low:high] - span.start] = known[low:high]
        present[where[low:high] - span.start] = True
        yield number, values, present


def _whole(
    kind: int, parts: list[tuple[int, NDArray[Any], NDArray[np.bool_]]], order: NDArray[np.int64]
) -> tuple[NDArray[Any], NDArray[np.bool_]]:
    """Return the values of a field at all points in their order, and which points have it."""
    values, present = blank(kind, len(order)), np.zeros(len(order), bool)
    for start, some, has in parts:
        values[start : start + len(some)] = some
        present[start : start + len(some)] = has
    return values[order], present[order]


def _one(there: list[tuple[NDArray[Any], NDArray[np.bool_]]]) -> Column:
    """Return what points have of a field as one column: each point has it of one type at most."""
    (values, present), *others = there
    if others:
        kind = alike({kind_of(some) for some, _ in there})
        values = turned(values, kind)
        for more, has in others:
            values, present = np.where(has, turned(more, kind), values), present | has
    return Column(values, None if present.all() else present)
