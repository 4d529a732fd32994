"""Which rows of a shard travel with a hash range, and their tallies. Pure functions, for both ends of a move.

    D         drop marks                                             all of them, before any data
    O U Q     indexes, schema revisions, write fences                likewise, unless colocated outside the range
    Q         version vectors of claims and copies                   all of them; the target merges them with its own
    E         entities                                               by key; the target derives the index entries
    W         points and their tombstones                            by series; a row of many series is filtered
    I         idempotency records                                    if any of their entities is in the range

Events, write intents and transaction records stay where they are.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Final, NamedTuple

import msgspec
from xxhash import xxh3_64_intdigest

from themis_server.statemachine.commands.moves import MoveRecord, Row, Tally
from themis_server.statemachine.idempotency import idempotency
from themis_server.statemachine.moves.move_filter import MoveFilter
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.hash_ranges import HashRanges, Ranges
from themis_server.storage.placement import entity_placement, placement_key
from themis_server.timeseries import rows as point_rows

DROPPED, INDEXES, SCHEMA, FENCE, ENTITY, POINTS, RECORD = b"D", b"O", b"U", b"QC", b"E", b"W", b"I"
DEPENDENCIES: Final = b"QD"
DATA: Final = (ENTITY, POINTS)
ALL: Final = (DROPPED, INDEXES, SCHEMA, FENCE, DEPENDENCIES, *DATA, RECORD)
"""The prefixes of the rows' keys, in the order of a copy."""
SERIES: Final = slice(-24, -8)
"""Of the key of a row of points."""
_POINTS_COLLECTION: Final = slice(-32, -28)
UUID: Final = slice(-16, None)
_CHECKSUM_MODULUS: Final = 1 << 64

_decode_record: Final = msgspec.msgpack.Decoder(MoveRecord).decode
_decode_tally: Final = msgspec.msgpack.Decoder(Tally).decode


class Slice(NamedTuple):
    """Consecutive stored rows, and where the next ones begin; None after the last."""

    rows: list[tuple[bytes, bytes]]
    cursor: bytes | None


def load_record(reader: Reader, shard: int) -> MoveRecord:
    """Return the record of a shard's latest move."""
    stored = reader.get(keys.move_record(shard))
    return MoveRecord() if stored is None else _decode_record(stored)


def load_ranges(reader: Reader, shard: int) -> HashRanges:
    """Return the ranges of a shard's latest move."""
    stored = reader.get(keys.move_ranges(shard))
    return HashRanges(() if stored is None else msgspec.msgpack.decode(stored, type=Ranges))


def load_tallies(reader: Reader, shard: int) -> dict[int, Tally]:
    """Return the stored tallies of a shard's move, by collection."""
    return {int.from_bytes(key[-4:]): _decode_tally(raw) for key, raw in reader.scan(*keys.move_tallies_range(shard))}


def store_tallies(overlay: Overlay, shard: int, changes: Mapping[int, Tally]) -> None:
    """Add to the stored tallies of a shard's move."""
    for collection, change in changes.items():
        add_to_stored(overlay, keys.move_tally(shard, collection), change)


def add_to_stored(overlay: Overlay, key: bytes, change: Tally) -> None:
    """Add to the tally that is stored under a key."""
    stored = overlay.get(key)
    overlay.put(key, msgspec.msgpack.encode(change if stored is None else _sum(_decode_tally(stored), change, 1)))


def scan(
    reader: Reader,
    shard: int,
    kinds: tuple[bytes, ...],
    cursor: bytes,
    limit: int,
    bytes_max: int,
    wanted: MoveFilter | None = None,
) -> Slice:
    """Return the next rows of some kinds, also some that do not travel. A cursor is a key; the first one is empty."""
    rows: list[tuple[bytes, bytes]] = []
    first = next((at for at, kind in enumerate(kinds) if cursor.startswith(kind)), 0)
    for kind in kinds[first:]:
        seek: bytes | None = cursor if cursor.startswith(kind) else kind
        end = keys.after_prefix(keys.with_shard(kind, shard))
        while seek is not None:
            start, seek = keys.with_shard(seek, shard), None
            for stored_key, value in reader.scan(start, end, limit - len(rows)):
                rows.append((key := keys.without_shard(stored_key), value))
                bytes_max -= len(value)
                if wanted is not None and kind in DATA:
                    seek = wanted.skip_to(key)
                if len(rows) == limit or bytes_max <= 0:
                    return Slice(rows, seek or key + b"\0")
                if seek is not None:
                    break
    return Slice(rows, None)


def part_in(ranges: HashRanges, key: bytes, value: bytes | None) -> bytes | None:
    """Return what travels of a row; None if nothing does."""
    kind = key[:1]
    if value is None or (kind == ENTITY and entity_placement(key[1:]) not in ranges):
        return None
    if kind == POINTS and key[SERIES] == point_rows.MULTI_SERIES:
        return point_rows.canonical_part(value, _series_within(key, value, ranges)) or None
    if kind == POINTS and not _series_within(key, value, ranges):
        return None
    if key.startswith((INDEXES, SCHEMA, FENCE)) and not ranges.may_hold(collection_of(key)):
        return None
    if kind == RECORD and not any(ranges.contains_each(idempotency.hashes_of(value))):
        return None
    return value


def stored_parts(
    overlay: Overlay, shard: int, ranges: HashRanges, wanted: Sequence[bytes], bytes_max: int
) -> tuple[list[Row], bytes | None]:
    """Read the rows of a manifest; return what travels of them, and the first key that was left out for its size."""
    rows: list[Row] = []
    for key, value in zip(wanted, overlay.get_each(keys.each_with_shard(wanted, shard)), strict=True):
        if bytes_max <= 0:
            return rows, key
        if value is not None:
            rows.append((key, value if key.startswith(ENTITY) else part_in(ranges, key, value)))
            bytes_max -= len(value)
    return rows, None


def points_within(key: bytes, row: bytes, ranges: HashRanges) -> bytes:
    """Return the points of a row that are in some ranges; empty if there are none."""
    if key[SERIES] != point_rows.MULTI_SERIES:
        return row if _series_within(key, row, ranges) else b""
    return point_rows.filter_row(row, _series_within(key, row, ranges))


def _series_within(key: bytes, row: bytes, ranges: HashRanges) -> frozenset[bytes]:
    collection = int.from_bytes(key[_POINTS_COLLECTION])
    members = point_rows.series_of(row) if key[SERIES] == point_rows.MULTI_SERIES else [key[SERIES]]
    return frozenset([series for series in members if placement_key(collection, series) in ranges])


def select(ranges: HashRanges, rows: Iterable[tuple[bytes, bytes]]) -> list[Row]:
    """Return what travels of some rows."""
    return [(key, part) for key, value in rows if (part := part_in(ranges, key, value)) is not None]


def grouped(rows: Iterable[Row]) -> Iterator[tuple[bytes, list[Row]]]:
    """Yield consecutive rows with their common prefix: the kind, and for entities and points also the collection."""
    prefixed = [(row[0][:5] if row[0].startswith(DATA) else row[0][:1], row) for row in rows]
    for prefix, run in groupby(prefixed, itemgetter(0)):
        yield prefix, [row for _, row in run]


def size_of(rows: Iterable[Row]) -> int:
    """Return the bytes of the values of some rows."""
    return sum([len(value) for _, value in rows if value])


def collection_of(key: bytes) -> int:
    """Return the collection of any row but an idempotency record."""
    return int.from_bytes(key[1:5] if key[:1] in DATA else key[-4:])


def count(tallies: dict[int, Tally], rows: Iterable[Row], sign: int = 1) -> None:
    """Add the entities and points among some rows to tallies, or subtract them."""
    sums: dict[bytes, list[int]] = {}
    for key, value in rows:
        if value is not None:
            total = sums.get(key[:5]) or sums.setdefault(key[:5], [0, 0, 0])
            total[0] += 1
            total[1] += len(value)
            total[2] += xxh3_64_intdigest(value, xxh3_64_intdigest(key))
    for prefix, total in sums.items():
        if prefix.startswith(DATA):
            add(tallies, prefix, Tally(*total) if prefix.startswith(ENTITY) else Tally(0, 0, total[2]), sign)


def add(tallies: dict[int, Tally], key: bytes, tally: Tally, sign: int = 1) -> None:
    """Add to the tally of a row's collection, or subtract from it."""
    collection = collection_of(key)
    tallies[collection] = _sum(tallies.get(collection, Tally()), tally, sign)


def combined(tallies: Mapping[int, Tally], others: Mapping[int, Tally], sign: int = 1) -> dict[int, Tally]:
    """Return the sum or the difference of two sets of tallies, without those that are zero."""
    sums = {
        collection: _sum(tallies.get(collection, Tally()), others.get(collection, Tally()), sign)
        for collection in sorted({*tallies, *others})
    }
    return {collection: tally for collection, tally in sums.items() if any(tally)}


def _sum(tally: Tally, other: Tally, sign: int) -> Tally:
    return Tally(
        tally.entities + sign * other.entities,
        tally.size_bytes + sign * other.size_bytes,
        (tally.checksum + sign * other.checksum) % _CHECKSUM_MODULUS,
    )
