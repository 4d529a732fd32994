"""Time-series storage in a shard: rows of points, stored beside the entities that define the series.

Rows are stored as received and never modified in place. Deleting a series therefore only writes a tombstone (in bucket
0): readers skip points that are not newer than it, and compaction drops them.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.statemachine.commands.command import CompactPoints, ExpirePoints, PointRow, Write
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.timeseries.rows import MULTI_SERIES, head_of, series_of

DELETED: Final = 0
"""The bucket that holds the tombstones."""
_KNOWN_MAX: Final = 50_000


class PointWriter:
    """Writes, compacts and expires the time-series points of a shard."""

    def __init__(self, shard: int) -> None:
        self._shard = shard
        self._known: set[tuple[int, bytes]] = set()
        """A bounded cache of series known to exist."""
        self._last_known: tuple[int, bytes] | None = None
        """The collection and header of the last row whose series all exist; the next row usually has the same."""
        self._has_points: dict[int, bool] = {}

    def clear_caches(self) -> None:
        """Forget which series and points exist, after a move has added or removed some."""
        self._known.clear()
        self._last_known = None
        self._has_points.clear()

    # Writing

    def has_missing_series(self, rows: tuple[PointRow, ...], writes: tuple[Write, ...], overlay: Overlay) -> bool:
        """Whether the rows have points of a series that neither exists nor is created by `writes`."""
        created = {(write.collection, write.uuid) for write in writes}
        if len(self._known) > _KNOWN_MAX:
            self._known.clear()
        for row in rows:
            head = row.collection, head_of(row.row)
            if head == self._last_known:
                continue
            prefix = keys.entity_prefix(self._shard, row.collection)
            for uuid in series_of(row.row):
                series_key = row.collection, uuid
                if series_key not in self._known and series_key not in created:
                    if overlay.get(prefix + uuid) is None:
                        return True
                    self._known.add(series_key)
            if not created:
                self._last_known = head
        return False

    def append(self, row: PointRow, version: int, overlay: Overlay) -> None:
        """Write a row."""
        overlay.put(keys.points(self._shard, row.collection, row.bucket, MULTI_SERIES, version), row.row)
        self._has_points[row.collection] = True

    def compact(self, command: CompactPoints, overlay: Overlay) -> None:
        """Replace rows, provided that all of them still exist."""
        shard, collection, bucket = self._shard, command.collection, command.bucket
        replaced = [keys.points(shard, collection, bucket, series, version) for series, version in command.replaced]
        if any([overlay.get(key) is None for key in replaced]):
            return
        for key in replaced:
            overlay.delete(key)
        for series, version, row in command.rows:
            overlay.put(keys.points(shard, collection, bucket, series, version), row)

    def expire(self, command: ExpirePoints, overlay: Overlay) -> None:
        """Remove the points of old buckets."""
        start = keys.points(self._shard, command.collection, DELETED + 1, MULTI_SERIES, 0)
        overlay.delete_range(start, keys.points(self._shard, command.collection, command.bucket, MULTI_SERIES, 0))

    # ChangeListener

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Write a tombstone for each series that is deleted."""
        for change in changes:
            if change.after is None:
                collection, uuid = change.write.collection, change.write.uuid
                self._known.discard((collection, uuid))
                self._last_known = None
                if self._has_points.get(collection, True) and self._has(collection, overlay):
                    overlay.put(keys.points(self._shard, collection, DELETED, uuid, 0), change.version.to_bytes(8))

    def _has(self, collection: int, overlay: Overlay) -> bool:
        has_points = self._has_points.get(collection)
        if has_points is None:
            found = next(overlay.scan(*keys.points_range(self._shard, collection), 1), None)
            has_points = self._has_points[collection] = found is not None
        return has_points

    def drop(self, collection: int, _version: int, overlay: Overlay) -> None:
        """Remove all points of a collection."""
        if self._has(collection, overlay):
            overlay.delete_range(*keys.points_range(self._shard, collection))
        del self._has_points[collection]
