"""The points of a shard's series: rows beside the entities that say which series there are.

A row is written as it came, and never looked into. So what goes with a deleted series is only noted (`bucket` 0):
whoever reads passes over what is not newer than that, and packing leaves it out.
"""

from __future__ import annotations

from typing import Final

from themis_server.statemachine.changes import Change
from themis_server.statemachine.command import ForgetPoints, Pack, PointRow, Write
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.timeseries.rows import MANY, head_of, series_of

DELETED: Final = 0
"""The bucket that says what was deleted."""
_KNOWN_MAX: Final = 50_000


class Points:
    """Keeps the points of a shard."""

    def __init__(self, shard: int) -> None:
        self._shard = shard
        self._known: set[tuple[int, bytes]] = set()
        """Series that are there: some of them, so that not each is looked up again."""
        self._last_known: tuple[int, bytes] | None = None
        """The collection and the head of a row whose series are all there: the next mostly has the same."""
        self._has_points: dict[int, bool] = {}

    # Writing

    def lacks(self, rows: tuple[PointRow, ...], writes: tuple[Write, ...], overlay: Overlay) -> bool:
        """Whether a series is not there that rows have points of, and is not made by `writes` either."""
        made = {(write.collection, write.uuid) for write in writes}
        if len(self._known) > _KNOWN_MAX:
            self._known.clear()
        for row in rows:
            head = row.collection, head_of(row.row)
            if head == self._last_known:
                continue
            prefix = keys.entity_prefix(self._shard, row.collection)
            for uuid in series_of(row.row):
                place = row.collection, uuid
                if place not in self._known and place not in made:
                    if overlay.get(prefix + uuid) is None:
                        return True
                    self._known.add(place)
            if not made:
                self._last_known = head
        return False

    def append(self, row: PointRow, version: int, overlay: Overlay) -> None:
        """Write a row."""
        overlay.put(keys.points(self._shard, row.collection, row.bucket, MANY, version), row.row)
        self._has_points[row.collection] = True

    def pack(self, command: Pack, overlay: Overlay) -> None:
        """Replace rows, if all of them are there."""
        shard, collection, bucket = self._shard, command.collection, command.bucket
        replaced = [keys.points(shard, collection, bucket, series, version) for series, version in command.replaced]
        if any([overlay.get(key) is None for key in replaced]):
            return
        for key in replaced:
            overlay.delete(key)
        for series, version, row in command.rows:
            overlay.put(keys.points(shard, collection, bucket, series, version), row)

    def forget(self, command: ForgetPoints, overlay: Overlay) -> None:
        """Remove the points of old buckets."""
        start = keys.points(self._shard, command.collection, DELETED + 1, MANY, 0)
        overlay.delete_range(start, keys.points(self._shard, command.collection, command.bucket, MANY, 0))

    # What writes to entities do

    def take(self, change: Change, overlay: Overlay) -> None:
        """Note that the points of a series went with it."""
        write, _, after, version = change
        if after is not None:
            return
        self._known.discard((write.collection, write.uuid))
        self._last_known = None
        if self._has(write.collection, overlay):
            overlay.put(keys.points(self._shard, write.collection, DELETED, write.uuid, 0), version.to_bytes(8))

    def _has(self, collection: int, overlay: Overlay) -> bool:
        has_points = self._has_points.get(collection)
        if has_points is None:
            found = next(overlay.scan(*keys.points_range(self._shard, collection), 1), None)
            has_points = self._has_points[collection] = found is not None
        return has_points

    def settle(self, overlay: Overlay) -> None:
        """Do nothing: all is in the write already."""

    def undo(self) -> None:
        """Do nothing: what was noted goes with the write."""

    def drop(self, collection: int, _version: int, overlay: Overlay) -> None:
        """Remove all points of a collection."""
        if self._has(collection, overlay):
            overlay.delete_range(*keys.points_range(self._shard, collection))
        del self._has_points[collection]
