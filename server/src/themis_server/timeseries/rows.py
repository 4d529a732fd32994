"""The uncompressed write format: a request's points for many series become one columnar row per bucket (day).

    format:1=1  series:4  uuid:16...  chunks (MessagePack)

A chunk holds the series that have the same fields and types. A row therefore takes little more space than its values,
however many series it has, and writing it needs no read.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.columns import (
    DTYPES,
    Kind,
    blank,
    cast_values,
    common_kind,
    decode_presence,
    decode_values,
    encode_presence,
    encode_values,
    kind_of,
    string_array,
)
from themis_server.timeseries.merging import sort_points
from themis_server.timeseries.points import Column, Points

SERIES_MODEL: Final = "timeseries"
"""The model of the collections that have points."""
MULTI_SERIES: Final = bytes(UUID_BYTES)
"""The series id in the key of a multi-series row."""
DAY_NS: Final = 86_400 * 10**9
_FIRST_BUCKET: Final = 200_000
"""The bucket of 1970-01-01. 64-bit nanoseconds span 1677 to 2262, so every bucket is positive."""
_FORMAT: Final = 1
_HEAD_BYTES: Final = 5
_SEARCHED_MAX: Final = 8
"""Searching a row's header for this many series is faster than listing it."""
_SPARSE_RATIO: Final = 16
"""A field present in fewer than one in this many points is not expanded to a dense column."""


class StoredColumn(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """The values of a field and its presence bitmap (empty: all points)."""

    name: str
    kind: int
    values: bytes
    present: bytes = b""


class Chunk(msgspec.Struct, array_like=True, frozen=True):
    """The concatenated points of several series, with their indexes in the row header and their point counts."""

    series: bytes
    counts: bytes
    times: bytes
    columns: tuple[StoredColumn, ...]


class SeriesArrays(msgspec.Struct, array_like=True, frozen=True):
    """Points of one series on their way to a worker. A field has a column for each type of its values."""

    tags: bytes
    """As JSON."""
    times: bytes
    columns: tuple[StoredColumn, ...]


class RawPoints(NamedTuple):
    """Unsorted points of one series as received; `values` is parallel to `fields`."""

    times: Sequence[int]
    """Nanoseconds since 1970, in any order."""
    fields: tuple[tuple[str, int], ...]
    """Names and types."""
    values: Sequence[Sequence[Any]]
    present: Mapping[int, Sequence[bool]] = {}
    """Presence masks of the sparse fields, by field index."""


class Samples(NamedTuple):
    """One point for each of many series with the same fields: the most common request from agents."""

    times: NDArray[np.int64]
    fields: tuple[tuple[str, int], ...]
    values: Sequence[NDArray[Any]]
    """For each field, one value per series."""

    def rows(self, series: Iterable[bytes], owners: NDArray[Any], positions: NDArray[Any]) -> list[tuple[int, bytes]]:
        """Like `RowBuilder.rows`, for the samples at `positions`; `owners` maps each to its index in `series`."""
        ones = np.ones(len(owners), "<u4")
        columns: list[_Values] = [
            (name, values[positions], None) for (name, _), values in zip(self.fields, self.values, strict=True)
        ]
        chunks = _by_bucket(owners.astype("<u4"), ones, self.times[positions].astype("<i8"), columns)
        return _rows(list(series), {bucket: [chunk] for bucket, chunk in chunks})

    def column_count(self) -> int:
        """Like `RowBuilder.column_count`, for all samples."""
        return _column_count(len(self.fields), len(self.times), int(self.times.min()), int(self.times.max()))


class CorruptPoints(Exception):
    """Stored points cannot be decoded: they are corrupt or in a newer format."""


_Values: TypeAlias = tuple[str, NDArray[Any], NDArray[np.bool_] | None]

_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(list[Chunk]).decode


def bucket_of(time: int) -> int:
    """Return the bucket of a time in nanoseconds."""
    return time // DAY_NS + _FIRST_BUCKET


def start_of(bucket: int) -> int:
    """Return the first time of a bucket."""
    return (bucket - _FIRST_BUCKET) * DAY_NS


class _FieldGroup:
    """The buffered points of series that have the same fields."""

    __slots__ = ("counts", "present", "series", "times", "values")

    def __init__(self, fields: int) -> None:
        self.series: list[int] = []
        self.counts: list[int] = []
        self.times: list[int] = []
        self.values: list[list[Any]] = [[] for _ in range(fields)]
        self.present: dict[int, list[bool]] = {}


class RowBuilder:
    """Collects the points for one shard and encodes them as rows."""

    __slots__ = ("_groups", "_indexes", "_latest", "_open")

    def __init__(self) -> None:
        self._indexes: dict[bytes, int] = {}
        self._groups: list[tuple[tuple[tuple[str, int], ...], _FieldGroup]] = []
        self._open: dict[tuple[tuple[str, int], ...], int] = {}
        """The last group of each set of fields."""
        self._latest: dict[bytes, int] = {}
        """The last group that each series is in; of two values, the one in the later group wins."""

    def add(self, series: bytes, points: RawPoints) -> None:
        """Add points of a series."""
        times, fields, values, present = points
        number = self._open.get(fields, -1)
        if number < self._latest.get(series, 0):
            number = self._open[fields] = len(self._groups)
            self._groups.append((fields, _FieldGroup(len(fields))))
        self._latest[series] = number
        group = self._groups[number][1]
        if present or group.present:
            for at in {*present, *group.present}:
                if at not in group.present:
                    group.present[at] = [True] * len(group.times)
                group.present[at] += present.get(at) or [True] * len(times)
        positions = self._indexes
        group.series.append(positions.setdefault(series, len(positions)))
        group.counts.append(len(times))
        group.times += times
        for column, more in zip(group.values, values, strict=True):
            column += more

    def rows(self) -> list[tuple[int, bytes]]:
        """Return the bucket and the bytes of each row."""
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
        return _rows(list(self._indexes), by_bucket)

    def column_count(self) -> int:
        """Return how many columns the rows have at most, which is what `rows` spends its time on."""
        return sum(
            _column_count(len(fields), len(group.times), min(group.times), max(group.times))
            for fields, group in self._groups
            if group.times
        )


def _column_count(fields: int, points: int, first: int, last: int) -> int:
    return (fields + 1) * min(points, bucket_of(last) - bucket_of(first) + 1)


def _rows(series: Sequence[bytes], by_bucket: Mapping[int, list[Chunk]]) -> list[tuple[int, bytes]]:
    """Encode a row for each bucket. Each lists only its own series, or the size would be series times buckets."""
    if len(by_bucket) == 1 or len(series) == 1:
        return [(bucket, _head(series) + _encode(chunks)) for bucket, chunks in by_bucket.items()]
    rows = []
    for bucket, chunks in by_bucket.items():
        owners = [np.frombuffer(chunk.series, "<u4") for chunk in chunks]
        used = np.unique(np.concatenate(owners))
        renumbered = [
            msgspec.structs.replace(chunk, series=np.searchsorted(used, numbers).astype("<u4").tobytes())
            for chunk, numbers in zip(chunks, owners, strict=True)
        ]
        rows.append((bucket, _head([series[number] for number in used.tolist()]) + _encode(renumbered)))
    return rows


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
    for bucket, part in zip(distinct.tolist(), np.split(order, starts[1:]), strict=False):
        runs, lengths = _runs(owners[part])
        cut = [(name, all_[part], None if mask is None else mask[part]) for name, all_, mask in columns]
        yield bucket, _chunk(runs, lengths, times[part], cut)


def _head(series: Iterable[bytes]) -> bytes:
    uuids = b"".join(series)
    return bytes([_FORMAT]) + (len(uuids) // UUID_BYTES).to_bytes(4) + uuids


def _as_array(kind: int, values: list[Any]) -> NDArray[Any]:
    if kind == Kind.TEXT:
        return string_array(values)
    return np.array(values, {Kind.FLOAT: np.float64, Kind.INTEGER: np.int64, Kind.BOOLEAN: np.bool_}[kind])


def _runs(owners: NDArray[Any]) -> tuple[NDArray[Any], NDArray[Any]]:
    """Run-length encode `owners`: return the value and length of each run."""
    starts = np.flatnonzero(np.append(True, owners[1:] != owners[:-1]))
    return owners[starts], np.diff(np.append(starts, len(owners))).astype("<u4")


def _chunk(
    series: NDArray[Any],
    counts: NDArray[Any],
    times: NDArray[Any],
    columns: list[_Values],
) -> Chunk:
    stored = [
        StoredColumn(name, kind_of(values), encode_values(values), encode_presence(present))
        for name, values, present in columns
    ]
    return Chunk(series.tobytes(), counts.tobytes(), times.tobytes(), tuple(stored))


# Reading


def head_of(row: bytes) -> bytes:
    """Return a row's header, which lists its series."""
    return row[: _HEAD_BYTES + UUID_BYTES * int.from_bytes(row[1:_HEAD_BYTES])]


def series_of(row: bytes) -> list[bytes]:
    """Return the uuids of the series that a row has points of."""
    end = _HEAD_BYTES + UUID_BYTES * int.from_bytes(row[1:_HEAD_BYTES])
    return [row[at : at + UUID_BYTES] for at in range(_HEAD_BYTES, end, UUID_BYTES)]


def row_fields(row: bytes) -> frozenset[str]:
    """Return the names of the fields that any series has in a row."""
    return frozenset([column.name for chunk in _chunks(row) for column in chunk.columns])


def fields_by_series(rows: Iterable[bytes]) -> Iterator[tuple[bytes, Sequence[str]]]:
    """Yield each series of some rows, possibly several times, with names of fields in which it has values."""
    seen = set[tuple[bytes, bytes, tuple[str, ...]]]()  # regular writers repeat their series and fields
    for row in rows:
        head = head_of(row)
        for chunk in _chunks(row):
            owners, counts = np.frombuffer(chunk.series, "<u4"), np.frombuffer(chunk.counts, "<u4")
            dense = tuple([column.name for column in chunk.columns if not column.present])
            parts = [] if (head, chunk.series, dense) in seen else [(owners, dense)]
            seen.add((head, chunk.series, dense))
            parts += [
                (np.unique(np.repeat(owners, counts)[present]), (column.name,))
                for column in chunk.columns
                if (present := decode_presence(column.present, len(chunk.times) // 8)) is not None
            ]
            for positions, names in parts:
                for at in (_HEAD_BYTES + UUID_BYTES * positions.astype(np.int64)).tolist():
                    yield head[at : at + UUID_BYTES], names


def row_point_count(row: bytes) -> int:
    """Return the number of points of all series in a row."""
    return sum([len(chunk.times) for chunk in _chunks(row)]) // 8


def row_span(row: bytes) -> tuple[int, int]:
    """Return the first and the last time of any series in a row."""
    times = np.frombuffer(b"".join([chunk.times for chunk in _chunks(row)]), "<i8")
    return int(times.min()), int(times.max())


def _series_count(row: bytes) -> int:
    return int.from_bytes(row[1:_HEAD_BYTES])


def _positions(row: bytes, wanted: frozenset[bytes]) -> dict[int, bytes]:
    """Return the wanted series of a row by their ascending positions in its header."""
    count = _series_count(row)
    if len(wanted) > _SEARCHED_MAX or count <= len(wanted):
        return {position: uuid for position, uuid in enumerate(series_of(row)) if uuid in wanted}
    found, end = [], _HEAD_BYTES + UUID_BYTES * count
    for uuid in wanted:
        at = _HEAD_BYTES - 1
        while (at := row.find(uuid, at + 1, end)) >= 0:
            position, rest = divmod(at - _HEAD_BYTES, UUID_BYTES)
            if not rest:
                found.append((position, uuid))
    return dict(sorted(found))


def _chunks(row: bytes) -> list[Chunk]:
    if row[:1] != bytes([_FORMAT]):
        raise CorruptPoints(f"stored points have the unknown format {row[:1].hex() or 'none'}")
    try:
        return _decode(memoryview(row)[_HEAD_BYTES + UUID_BYTES * int.from_bytes(row[1:_HEAD_BYTES]) :])
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise CorruptPoints(f"stored points do not decode: {error}") from error


def check(row: bytes) -> None:
    """Raise `CorruptPoints` if a row cannot be decoded."""
    count = len(series_of(row))
    for chunk in _chunks(row):
        series, counts = np.frombuffer(chunk.series, "<u4"), np.frombuffer(chunk.counts, "<u4")
        points = int(counts.sum())
        if len(series) != len(counts) or (len(series) and series.max() >= count) or len(chunk.times) != 8 * points:
            raise CorruptPoints("points without a series or a time")
        for column in chunk.columns:
            if column.kind not in DTYPES or len(decode_values(column.kind, column.values)) != points:
                raise CorruptPoints("a column's length differs from the number of timestamps")


def filter_row(row: bytes, wanted: frozenset[bytes]) -> bytes:
    """Filter a row to the wanted series; return b"" if it has none of them."""
    is_whole = 0 < _series_count(row) <= len(wanted) and wanted.issuperset(series_of(row))
    return row if is_whole else canonical_part(row, wanted)


def canonical_part(row: bytes, wanted: frozenset[bytes]) -> bytes:
    """Like `filter_row`, but always encoded anew: the bytes do not depend on the other series of the row."""
    positions = _positions(row, wanted)
    if not positions:
        return b""
    renumbered = np.full(_series_count(row), -1, np.int64)
    renumbered[list(positions)] = np.arange(len(positions))
    filtered: list[Chunk] = []
    for chunk in _chunks(row):
        counts = np.frombuffer(chunk.counts, "<u4")
        owners = np.repeat(renumbered[np.frombuffer(chunk.series, "<u4")], counts)
        part = owners >= 0
        if part.any():
            runs, lengths = _runs(owners[part])
            columns: list[_Values] = [
                (column.name, values[part], mask[part]) for column, values, mask in _read(chunk, len(owners))
            ]
            filtered.append(_chunk(runs.astype("<u4"), lengths, np.frombuffer(chunk.times, "<i8")[part], columns))
    return _head(positions.values()) + _encode(filtered)


def join_rows(first: bytes, second: bytes) -> bytes:
    """Return one row with the points of two that have no series in common; either may be empty."""
    if not first or not second:
        return first or second
    series = series_of(first)
    shifted = [
        msgspec.structs.replace(
            chunk, series=(np.frombuffer(chunk.series, "<u4") + len(series)).astype("<u4").tobytes()
        )
        for chunk in _chunks(second)
    ]
    return _head(series + series_of(second)) + _encode(_chunks(first) + shifted)


def _read(chunk: Chunk, count: int) -> Iterator[tuple[StoredColumn, NDArray[Any], NDArray[np.bool_]]]:
    for column in chunk.columns:
        present = decode_presence(column.present, count)
        yield column, decode_values(column.kind, column.values), np.ones(count, bool) if present is None else present


def decode_rows(rows: Sequence[tuple[int, bytes]], deleted: Mapping[bytes, int]) -> dict[bytes, Points]:
    """Decode rows into the points of each series.

    Args:
        rows: version and bytes, in version order: for the same series and time the later one wins.
        deleted: for each deleted series, the version up to which its points are deleted.
    """
    numbers: dict[bytes, int] = {}
    positions: dict[bytes, NDArray[np.int64]] = {}
    owners: list[NDArray[np.int64]] = []
    times: list[NDArray[np.int64]] = []
    fields: dict[str, dict[int, list[tuple[int, NDArray[Any], NDArray[np.bool_]]]]] = {}
    total = 0
    deletions = sorted(deleted.values())
    # Regular writers repeat the same series, so rows with equal headers between two deletions are decoded together.
    for (head, _), same in groupby(rows, lambda item: (head_of(item[1]), bisect_left(deletions, item[0]))):
        run = list(same)
        version, row = run[0]
        known = positions.get(head)
        if known is None:
            known = positions[head] = np.array([numbers.setdefault(uuid, len(numbers)) for uuid in series_of(row)])
        if deleted:
            is_deleted = [deleted.get(uuid, -1) >= version for uuid in series_of(row)]
            known = np.where(is_deleted, -1, known)
        for chunk in _coalesce([chunk for _, item in run for chunk in _chunks(item)]):
            owner = np.repeat(known[np.frombuffer(chunk.series, "<u4")], np.frombuffer(chunk.counts, "<u4"))
            owners.append(owner)
            times.append(np.frombuffer(chunk.times, "<i8"))
            for column, values, mask in _read(chunk, len(owner)):
                fields.setdefault(column.name, {}).setdefault(column.kind, []).append((total, values, mask))
            total += len(owner)
    if not total:
        return {}
    return _split(list(numbers), np.concatenate(owners), np.concatenate(times), fields)


def _coalesce(chunks: Sequence[Chunk]) -> Iterator[Chunk]:
    """Coalesce adjacent chunks with the same fields: numpy's call overhead dominates for small chunks."""
    for fields, same in groupby(chunks, lambda item: [(of.name, of.kind, of.present) for of in item.columns]):
        run = list(same)
        if len(run) == 1 or any([kind == Kind.TEXT or present for _, kind, present in fields]):
            yield from run
            continue
        columns = [
            StoredColumn(name, kind, b"".join([item.columns[at].values for item in run]))
            for at, (name, kind, _) in enumerate(fields)
        ]
        series, counts = b"".join([item.series for item in run]), b"".join([item.counts for item in run])
        yield Chunk(series, counts, b"".join([item.times for item in run]), tuple(columns))


def _split(
    series: list[bytes],
    owners: NDArray[np.int64],
    times: NDArray[np.int64],
    fields: Mapping[str, Mapping[int, list[tuple[int, NDArray[Any], NDArray[np.bool_]]]]],
) -> dict[bytes, Points]:
    # 16-bit integers sort in linear time, and points usually arrive in time order.
    order = np.argsort(owners.astype(np.int16) if len(series) < 1 << 15 else owners, kind="stable")
    owners, times = owners[order], times[order]
    ascend = ((times[1:] > times[:-1]) | (owners[1:] != owners[:-1])).all()
    starts = np.searchsorted(owners, np.arange(len(series) + 1)).tolist()
    spans = {number: slice(*ends) for number, ends in enumerate(pairwise(starts)) if ends[0] < ends[1]}
    positions: NDArray[np.int64] | None = None
    columns: dict[int, dict[str, Column]] = {number: {} for number in spans}
    for name, kinds in fields.items():
        by_owner: dict[int, list[tuple[NDArray[Any], NDArray[np.bool_]]]] = {}
        for kind, parts in kinds.items():
            if _SPARSE_RATIO * sum([len(part) for _, part, _ in parts]) < len(order):
                positions = np.argsort(order) if positions is None else positions
                for number, values, mask in _sparse_field(kind, parts, positions, owners, spans):
                    by_owner.setdefault(number, []).append((values, mask))
                continue
            values, mask = _dense_field(kind, parts, order)
            is_dense = mask.all()
            for number, span in spans.items():
                if is_dense:
                    columns[number][name] = Column(values[span])
                elif mask[span].any():
                    by_owner.setdefault(number, []).append((values[span], mask[span]))
        for number, typed_columns in by_owner.items():
            columns[number][name] = _combine_types(typed_columns)
    found: dict[bytes, Points] = {}
    for number, span in spans.items():
        points = Points(times[span], columns[number])
        found[series[number]] = points if ascend else sort_points(points)
    return found


def _sparse_field(
    kind: int,
    parts: list[tuple[int, NDArray[Any], NDArray[np.bool_]]],
    positions: NDArray[np.int64],
    owners: NDArray[np.int64],
    spans: Mapping[int, slice],
) -> Iterator[tuple[int, NDArray[Any], NDArray[np.bool_]]]:
    """Yield each series that has a sparse field, with its values and presence mask; other series cost nothing.

    `positions` locates each point in the order of `owners`, and `spans` each series.
    """
    where = np.concatenate([positions[start : start + len(mask)][mask] for start, _, mask in parts])
    order = np.argsort(where)
    where, known = where[order], np.concatenate([part[mask] for _, part, mask in parts])[order]
    for number in np.unique(owners[where]).tolist():
        if (span := spans.get(number)) is None:  # deleted
            continue
        low, high = np.searchsorted(where, [span.start, span.stop])
        values, present = blank(kind, span.stop - span.start), np.zeros(span.stop - span.start, bool)
        values[where[low:high] - span.start] = known[low:high]
        present[where[low:high] - span.start] = True
        yield number, values, present


def _dense_field(
    kind: int, parts: list[tuple[int, NDArray[Any], NDArray[np.bool_]]], order: NDArray[np.int64]
) -> tuple[NDArray[Any], NDArray[np.bool_]]:
    """Return a field's values for all points in `order`, and its presence mask."""
    values, present = blank(kind, len(order)), np.zeros(len(order), bool)
    for start, part, mask in parts:
        values[start : start + len(part)] = part
        present[start : start + len(part)] = mask
    return values[order], present[order]


def _combine_types(typed_columns: list[tuple[NDArray[Any], NDArray[np.bool_]]]) -> Column:
    """Combine a field's per-type columns into one; each point has at most one type."""
    (values, present), *others = typed_columns
    if others:
        kind = common_kind({kind_of(part) for part, _ in typed_columns})
        values = cast_values(values, kind)
        for more, mask in others:
            values, present = np.where(mask, cast_values(more, kind), values), present | mask
    return Column(values, None if present.all() else present)
