"""How a node tells that an etcd lacks changes that it has seen, as after a restore from a snapshot.

    #last-change       written by every transaction of the cluster
    /markers/{node}    written only by that node, when it makes or has seen a change of the catalog or the topology
    /written-back      written by `metadata write-back`, which also writes the markers

A high revision proves nothing by itself: other applications raise the revision of a restored etcd, and a
node that was down since the snapshot raises `#last-change`. But nobody writes another node's marker. So a store that
has a node's latest marker also has all the changes before it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, NamedTuple

import msgspec

from themis_server.metadata.stores.local_cache import LocalCache

LAST_CHANGE: Final = "#last-change"
MARKERS: Final = "/markers/"
WRITTEN_BACK: Final = "/written-back"
_NAME: Final = "etcd"


class HighWaterMark(NamedTuple):
    """The revisions of etcd as a whole, of `LAST_CHANGE`, and of one node's marker."""

    revision: int = 0
    last_change: int = 0
    marker: int = 0

    def exceeds(self, other: HighWaterMark) -> bool:
        """Return whether any of the revisions is higher than the other's."""
        return self.merged(other) != other

    def merged(self, other: HighWaterMark) -> HighWaterMark:
        """Return the higher of each revision."""
        return HighWaterMark(*map(max, self, other))


class StoreMarks(NamedTuple):
    """The same revisions as the store has them, with the markers by node."""

    revision: int
    last_change: int
    markers: Mapping[str, int]

    def lacks(self, node_id: str, seen: HighWaterMark) -> bool:
        """Return whether the store lacks changes that a node had seen before these marks were read."""
        return seen.exceeds(HighWaterMark(self.revision, self.last_change, self.markers.get(node_id, 0)))


def load_mark(local: LocalCache) -> HighWaterMark:
    """Return the persisted mark, or zeros if there is none."""
    saved = local.load(_NAME)
    fields = {} if saved is None else msgspec.msgpack.decode(saved)
    return HighWaterMark(*[fields.get(name, 0) for name in HighWaterMark._fields])


def save_mark(local: LocalCache, mark: HighWaterMark) -> None:
    """Persist a mark; raises `DiskFull`."""
    local.save(_NAME, msgspec.msgpack.encode(mark._asdict()))
