"""The stored record of the hash ranges that a shard owns, and readers that hide the rows outside them.

A shard stores rows that it does not own while it imports a range, and until it has purged one that it gave away. Every
read outside the state machine goes through a `RowFilter` during that time; otherwise filtering costs nothing.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain, islice
from typing import Final

import msgspec

from themis_server.storage import keys
from themis_server.storage.engine import BatchReader, Reader, require_short_scan
from themis_server.storage.hash_ranges import HashRanges, Ranges
from themis_server.storage.pages import PAGE_KEYS, PagedReader, Pair
from themis_server.storage.placement import row_placement

FIRST_EPOCH: Final = 1
"""The epoch of ranges that no move has changed."""
_BY_UUID: Final = frozenset(b"AE")
"""The kinds of keys that end with the uuid of their entity."""
_POINTS: Final = ord("W")


class Ownership(msgspec.Struct, array_like=True, frozen=True):
    """The hash ranges that a shard owns as of an epoch.

    Each change increments `revision`, so a late or duplicate change has no effect.
    """

    revision: int = 0
    epoch: int = 0
    ranges: Ranges = ()
    has_foreign_rows: bool = False


_decode: Final = msgspec.msgpack.Decoder(Ownership).decode
_hash_ranges: Final = lru_cache(128)(HashRanges)
"""Every snapshot loads the ownership of each shard, which has over a hundred ranges."""


class ShardOwnership:
    """An `Ownership`, ready for lookups. Immutable, so any thread may read it."""

    __slots__ = ("_known_since", "_moved_at", "epoch", "has_foreign_rows", "is_assigned", "ranges", "record")

    def __init__(self, record: Ownership, before: ShardOwnership | None = None, moved: Iterable[int] = ()) -> None:
        """`moved` are the collections that have gained or lost rows since `before`; without that, any may have."""
        self.record = record
        self.is_assigned = record.revision > 0
        self.epoch = max(record.epoch, FIRST_EPOCH)
        self.ranges = _hash_ranges(record.ranges) if self.is_assigned else ~HashRanges()
        """Until ranges are first assigned, the shard accepts all keys."""
        self.has_foreign_rows = record.has_foreign_rows
        self._known_since: int = self.epoch if before is None else before._known_since
        self._moved_at: dict[int, int] = {} if before is None else before._moved_at | dict.fromkeys(moved, self.epoch)

    def is_unmoved(self, collection: int, epoch: int) -> bool:
        """Whether no move after an epoch has brought or taken rows of a collection. A restart forgets that."""
        return self._moved_at.get(collection, self._known_since) <= epoch <= self.epoch


UNASSIGNED: Final = ShardOwnership(Ownership())


def decode(stored: bytes | None) -> ShardOwnership:
    """Decode the value at `keys.ownership`."""
    return UNASSIGNED if stored is None else ShardOwnership(_decode(stored))


def encode(record: Ownership) -> bytes:
    """Encode a record. Outside a move it must match the bytes of release 0.3."""
    return msgspec.msgpack.encode(record if record.has_foreign_rows else msgspec.structs.astuple(record)[:-1])


def load(reader: Reader, shard: int) -> ShardOwnership:
    """Return the ownership of a shard."""
    return decode(reader.get(keys.ownership(shard)))


PointsFilter = Callable[[bytes, bytes, HashRanges], bytes]
"""Returns the part of a row of points, given with its key, that is in some ranges; empty if there is none."""


class RowFilter:
    """Tells the rows that shards own from their foreign rows."""

    def __init__(self, shards: Iterable[tuple[int, ShardOwnership]]) -> None:
        self._owned: Mapping[bytes, HashRanges] = {
            shard.to_bytes(2): ownership.ranges for shard, ownership in shards if ownership.has_foreign_rows
        }

    def __bool__(self) -> bool:
        """Whether there may be foreign rows."""
        return bool(self._owned)

    def owned_at(self, key: bytes) -> HashRanges | None:
        """Return the ranges by which the keys with this kind and shard are filtered; None if they are not."""
        return self._owned.get(key[1:3]) if key[0] in _BY_UUID or key[0] == _POINTS else None

    def visible(self, wanted: Iterable[bytes], values: Iterable[bytes | None]) -> list[bytes | None]:
        """Return the values of some keys, with None for foreign entities."""
        return [
            None
            if key[0] in _BY_UUID and (owned := self.owned_at(key)) is not None and row_placement(key) not in owned
            else value
            for key, value in zip(wanted, values, strict=True)
        ]


class OwnedRows:
    """A `BatchReader` without foreign rows. A scan must stay within one kind of key and one shard."""

    def __init__(self, reader: BatchReader, rows: RowFilter, points_within: PointsFilter) -> None:
        self._reader = reader
        self._rows = rows
        self._points_within = points_within

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        return self._rows.visible([key], [self._reader.get(key)])[0]

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return self._rows.visible(keys, self._reader.multi_get(keys))

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[Pair]:
        """Yield pairs with start <= key < end in key order, at most `limit` of them."""
        owned = self._rows.owned_at(start)
        if owned is None:
            return self._reader.scan(start, end, limit)
        pairs = self._reader.scan(start, end) if owned else iter(())
        if start[0] != _POINTS:
            return islice((pair for pair in pairs if row_placement(pair[0]) in owned), limit)
        return islice(((key, part) for key, row in pairs if (part := self._points_within(key, row, owned))), limit)

    def has_tombstone_run(self, start: bytes, end: bytes) -> bool:
        """Whether a scan of a range may cross too many tombstones for the event loop."""
        return self._reader.has_tombstone_run(start, end)

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return at most `limit` keys from `ranges`, range by range; raises `TooManyTombstones`."""
        for span in ranges:
            require_short_scan(self._reader, *span)
        return [key for key, _ in islice(chain.from_iterable(self.scan(*span, limit) for span in ranges), limit)]


class OwnedPages(PagedReader):
    """A `PagedReader` of entities and index entries without foreign rows."""

    def __init__(self, reader: PagedReader, rows: RowFilter) -> None:
        self._reader = reader
        self._rows = rows

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return self._rows.visible(keys, self._reader.multi_get(keys))

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs of a range in pages, none of them empty."""
        owned, pages = self._rows.owned_at(start), self._reader.scan(start, end)
        if owned is None:
            return pages
        return filter(None, ([pair for pair in page if row_placement(pair[0]) in owned] for page in pages))

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        if self._rows.owned_at(start) is None:
            return self._reader.scan_values(start, end)
        return ([value for _, value in page] for page in self.scan(start, end))

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order."""
        owned, pages = self._rows.owned_at(start), self._reader.scan_keys(start, end, descends=descends, first=first)
        if owned is None:
            return pages
        return filter(None, ([key for key in page if row_placement(key) in owned] for page in pages))
