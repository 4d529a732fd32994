"""Scans a view of one replica: it hashes all rows, looks for those of other shards, and recounts the entities."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Container, Iterator
from typing import Final

import msgspec
from xxhash import xxh3_64

from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.moves.move_rows import SERIES
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.ownership import Ownership
from themis_server.storage.placement import placement_key, row_placement
from themis_server.timeseries.rows import MULTI_SERIES, series_of

_SLICE_ROWS: Final = 256
_SLICES_PER_STEP: Final = 8
_SLICE_BYTES: Final = 1 << 20
_OF_COLLECTION: Final = {b"E": "entities", b"A": "index entries", b"W": "points", b"C": "statistics"}
_OF_SHARD: Final = {b"F": "change events", b"I": "idempotency records", b"Q": "transaction records"}
_COLLECTION: Final = slice(3, 7)


class Finding(msgspec.Struct, frozen=True):
    """Something wrong with a replica; `collection` is 0 if it concerns none."""

    collection: int
    text: str


class ScanReport(msgspec.Struct, frozen=True):
    """How far a scan is. A complete one has findings, and checksums as (collection or 0, kind of rows, hash)."""

    entities: int
    scanned_bytes: int
    is_complete: bool
    findings: list[Finding] = []
    checksums: list[tuple[int, str, int]] = []


class Scan:
    """One scan, in slices.

    Args:
        view: The replica's state.
        group: Its Raft group.
        owned: The ranges that the token table gives it.
        moving: The ranges of the move that it takes part in; empty if there is none.
        collections: The ids whose entities are reported; the others are claims of unique indexes, or dropped.
    """

    def __init__(
        self, view: Reader, group: int, owned: HashRanges, moving: HashRanges, collections: Container[int]
    ) -> None:
        self._collections = collections
        self._view = view
        self._group = group
        self._owned = owned
        self._is_moving = bool(moving)
        self._allowed = owned | moving
        self._hashes: defaultdict[tuple[int, str], xxh3_64] = defaultdict(xxh3_64)
        self._entities: Counter[int] = Counter()
        self._sizes: Counter[int] = Counter()
        self._foreign: Counter[tuple[int, str]] = Counter()
        self._stats: dict[int, bytes] = {}
        self._scanned_bytes = 0
        self._findings: list[Finding] | None = None
        self._slices = self._run()

    def advance(self) -> bool:
        """Scan for about a millisecond; return whether there is more. Raises the errors of the view."""
        return next(self._slices, False)

    def step(self) -> ScanReport:
        """Scan for some milliseconds, which is worth a call to a worker, and report."""
        for _ in range(_SLICES_PER_STEP):
            self.advance()
        return self.report()

    def report(self) -> ScanReport:
        """Return the progress, or the result."""
        entities = sum(count for collection, count in self._entities.items() if collection in self._collections)
        if self._findings is None:
            return ScanReport(entities, self._scanned_bytes, is_complete=False)
        checksums = [(*part, hashed.intdigest()) for part, hashed in sorted(self._hashes.items())]
        return ScanReport(entities, self._scanned_bytes, True, self._findings, checksums)

    def _run(self) -> Iterator[bool]:
        for start, end in keys.group_ranges(self._group):
            after: bytes | None = start
            while after is not None:
                after = self._scan_slice(after, end)
                yield True
        self._findings = [
            Finding(collection, f"{count:,} of its {kind} belong to another shard")
            for (collection, kind), count in sorted(self._foreign.items())
        ]
        if not self._is_moving:
            self._findings += [*self._check_ownership(), *self._check_statistics()]

    def _scan_slice(self, start: bytes, end: bytes) -> bytes | None:
        """Return the key to continue at, or None at the end of the range."""
        until_bytes = self._scanned_bytes + _SLICE_BYTES
        for count, (key, value) in enumerate(self._view.scan(start, end, _SLICE_ROWS), 1):
            self._add(key, value)
            if count == _SLICE_ROWS or self._scanned_bytes >= until_bytes:
                return key + b"\0"
        return None

    def _add(self, key: bytes, value: bytes) -> None:
        kind = key[:1]
        collection = int.from_bytes(key[_COLLECTION]) if kind in _OF_COLLECTION else 0
        part = collection, _OF_COLLECTION.get(kind) or _OF_SHARD.get(kind, "internal records")
        self._hashes[part].update(b"%d %d %b%b" % (len(key), len(value), key, value))
        self._scanned_bytes += len(key) + len(value)
        if kind == b"E":
            self._entities[collection] += 1
            self._sizes[collection] += len(value)
        elif kind == b"C":
            self._stats[collection] = value
        if kind in (b"E", b"A"):
            is_foreign = row_placement(key) not in self._allowed
        else:
            is_foreign = kind == b"W" and any(
                placement_key(collection, series) not in self._allowed for series in _series(key, value)
            )
        if is_foreign:
            self._foreign[part] += 1

    def _check_ownership(self) -> Iterator[Finding]:
        stored = self._view.get(keys.ownership(self._group))
        ranges = HashRanges(() if stored is None else msgspec.msgpack.decode(stored, type=Ownership).ranges)
        if ranges.pairs != self._owned.pairs:
            differing = (ranges - self._owned) | (self._owned - ranges)
            yield Finding(
                0, f"its stored hash ranges differ from the token table in {differing.share:.2%} of all hashes"
            )

    def _check_statistics(self) -> Iterator[Finding]:
        for collection in sorted(self._stats.keys() | self._entities.keys()):
            stats = collection_stats.decode(self._stats.get(collection))
            count, size = self._entities[collection], self._sizes[collection]
            if stats.entities != count:
                yield Finding(collection, f"it has {count:,} entities, but its statistics say {stats.entities:,}")
            elif stats.is_complete and stats.size_bytes != size:
                yield Finding(
                    collection, f"its entities have {size:,} bytes, but its statistics say {stats.size_bytes:,}"
                )


def _series(key: bytes, row: bytes) -> list[bytes]:
    """Return the series that a row of points has."""
    return series_of(row) if key[SERIES] == MULTI_SERIES else [key[SERIES]]
