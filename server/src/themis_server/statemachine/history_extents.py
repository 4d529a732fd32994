"""Writes and deletes the extents of a shard's history, by which one collection is trimmed without the others."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from themis_server.statemachine import history_format as stored
from themis_server.statemachine.changes import EntityChange
from themis_server.statemachine.history_commands import ExtentId
from themis_server.statemachine.history_format import Extent, Kind, encode
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.values import unpack_version

_CREATED, _UPDATED, _DELETED = map(int, Kind)
_RECORD_BYTES: Final = 8 + stored.ENTRY.size + stored.HEADER.size
"""Without the document."""
_pack_entry: Final = stored.ENTRY.pack
_pack_header: Final = stored.HEADER.pack


def delete_if_any(start: bytes, end: bytes, overlay: Overlay) -> bool:
    """Delete the rows of a range, and return whether there were any. A range tombstone slows down reads."""
    if exists := any(overlay.scan(start, end, 1)):
        overlay.delete_range(start, end)
    return exists


def _row_key(shard: int, extent: Extent, kind: bytes, position: int) -> bytes:
    return b"%b%b%b%b" % (
        keys.history(shard, extent.segment),
        kind,
        extent.collection.to_bytes(4),
        position.to_bytes(8),
    )


class OpenExtent:
    """The extent to which a collection's records are added."""

    __slots__ = ("_key", "_prefix", "_shard", "added_bytes", "extent")

    def __init__(self, shard: int, extent: Extent) -> None:
        self._shard = shard
        self._key = stored.extent_key(shard, extent)
        self._prefix = stored.entries_prefix(shard, extent)
        self.extent = extent
        self.added_bytes = 0
        """What its size does not include yet."""

    def add(self, change: EntityChange, write_id: bytes, intent: int, overlay: Overlay) -> bytes:
        """Store the record of a change, and return its entry."""
        write, before, after = change.write, change.before, change.after
        kind = _CREATED if before is None else _DELETED if after is None else _UPDATED
        if before is None:
            before = b"" if after is None else (write.name or values.name_of(after)).encode()
        entry = _pack_entry(write.collection, write.uuid, change.version)
        revision = 0 if after is None else unpack_version(after)[0]
        overlay.pending[self._prefix + entry] = _pack_header(kind, write_id, revision, intent) + before
        self.added_bytes += _RECORD_BYTES + len(before)
        self.extent.last = change.version
        return entry

    def add_row(self, kind: bytes, position: int, row: bytes, overlay: Overlay) -> None:
        """Store a row of `SINGLES` or `ENTRIES`."""
        overlay.pending[key := _row_key(self._shard, self.extent, kind, position)] = row
        self.added_bytes += len(key) + len(row)

    def store(self, overlay: Overlay) -> None:
        """Store its new size and last version."""
        self.extent.size_bytes += self.added_bytes
        overlay.pending[self._key] = encode(self.extent)


class ExtentWriter:
    """The extents of one shard. It caches the open ones."""

    def __init__(self, shard: int) -> None:
        self._shard = shard
        self._open: dict[int, OpenExtent] = {}

    def open(self, segment: int, collection: int, version: int, overlay: Overlay) -> OpenExtent:
        """Return the extent for a change of a collection in the open segment."""
        if (cached := self._open.get(collection)) is not None:
            return cached
        extents = stored.load_extents(overlay, self._shard, segment, collection)
        if not extents or extents[-1].is_closed:
            extents.append(Extent(segment, collection, extents[-1].number + 1 if extents else 0, version))
        opened = self._open[collection] = OpenExtent(self._shard, extents[-1])
        return opened

    def forget(self) -> None:
        """Empty the cache, once the segment is closed."""
        self._open.clear()

    def close(self, ids: Iterable[ExtentId], overlay: Overlay) -> None:
        """Close those of some extents that exist."""
        for extent in self._existing(ids, overlay):
            extent.is_closed = True
            overlay.put(stored.extent_key(self._shard, extent), encode(extent))
            self._open.pop(extent.collection, None)

    def trim(self, ids: Iterable[ExtentId], overlay: Overlay) -> list[Extent]:
        """Delete those of some extents that exist, note what their collections lack, and return them."""
        trimmed = []
        for extent in self._existing(ids, overlay):
            self.delete(extent, overlay)
            key = stored.trimmed_key(self._shard, extent.collection)
            overlay.put(key, max(overlay.get(key) or b"", extent.last.to_bytes(8)))
            trimmed.append(extent)
        return trimmed

    def delete(self, extent: Extent, overlay: Overlay) -> None:
        """Delete an extent with its rows."""
        shard, prefix = self._shard, stored.records_prefix(self._shard, extent)
        self._open.pop(extent.collection, None)
        delete_if_any(prefix, keys.after_prefix(prefix), overlay)
        if not extent.size_bytes:  # it is unlisted
            return
        overlay.delete(stored.extent_key(shard, extent))
        for kind, first, last in (
            (stored.SINGLES, stored.INVERTED - extent.last, stored.INVERTED - extent.first),
            (stored.ENTRIES, extent.first, extent.last),
        ):
            delete_if_any(_row_key(shard, extent, kind, first), _row_key(shard, extent, kind, last) + b"\0", overlay)

    def _existing(self, ids: Iterable[ExtentId], overlay: Overlay) -> Iterator[Extent]:
        for one in ids:
            row = overlay.get(stored.extent_key(self._shard, one))
            if row is not None and (extent := stored.decode_extent(row)).first == one.first:
                yield extent
