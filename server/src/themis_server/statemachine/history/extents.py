"""Opens, closes and deletes the extents of a shard's history, by which one collection is trimmed without the others."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import partial
from typing import NamedTuple

from themis_server.statemachine.commands.history import ExtentId
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.history import history_format as stored
from themis_server.statemachine.history.history_format import Extent, encode
from themis_server.storage import keys
from themis_server.storage.engine import Overlay


def delete_if_any(start: bytes, end: bytes, overlay: Overlay) -> bool:
    """Delete the rows of a range, and return whether there were any. A range tombstone slows down reads."""
    if exists := any(overlay.scan(start, end, 1)):
        overlay.delete_range(start, end)
    return exists


class OpenExtent(NamedTuple):
    """The extent to which a collection's records are added."""

    stored: Extent
    key: bytes
    prefix: bytes
    """What precedes an entry in the key of a record."""


class ExtentWriter:
    """The extents of one shard."""

    def __init__(self, shard: int) -> None:
        self._shard = shard
        self.opened: dict[int, OpenExtent] = {}
        """A cache of the open segment's, by collection."""

    def open(self, segment: int, change: EntityChange, overlay: Overlay) -> OpenExtent:
        """Find or begin the extent for a change in the open segment, and cache it."""
        shard, collection = self._shard, change.write.collection
        extents = stored.load_extents(overlay, shard, segment, collection)
        if not extents or extents[-1].is_closed:
            extents.append(Extent(segment, collection, extents[-1].number + 1 if extents else 0, change.version))
        extent = extents[-1]
        self.opened[collection] = OpenExtent(
            extent, stored.extent_key(shard, extent), stored.entries_prefix(shard, extent)
        )
        return self.opened[collection]

    def close(self, ids: Iterable[ExtentId], overlay: Overlay) -> None:
        """Close those of some extents that exist."""
        for extent in self._existing(ids, overlay):
            extent.is_closed = True
            overlay.put(stored.extent_key(self._shard, extent), encode(extent))
            self.opened.pop(extent.collection, None)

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
        self.opened.pop(extent.collection, None)
        delete_if_any(prefix, keys.after_prefix(prefix), overlay)
        if not extent.size_bytes:  # it is unlisted
            return
        overlay.delete(stored.extent_key(shard, extent))
        for kind, first, last in (
            (stored.SINGLES, stored.INVERTED - extent.last, stored.INVERTED - extent.first),
            (stored.ENTRIES, extent.first, extent.last),
        ):
            key_of = partial(stored.pack_row_key, keys.history(shard, extent.segment), kind, extent.collection)
            delete_if_any(key_of(first), key_of(last) + b"\0", overlay)

    def _existing(self, ids: Iterable[ExtentId], overlay: Overlay) -> Iterator[Extent]:
        for one in ids:
            row = overlay.get(stored.extent_key(self._shard, one))
            if row is not None and (extent := stored.decode_extent(row)).first == one.first:
                yield extent
