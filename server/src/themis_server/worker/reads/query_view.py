"""Decides when a query opens its snapshot, and which of its reads must use it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.query.store import Collection
from themis_server.storage.placement import slot_of
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import OpenFallbackSnapshot, ReportFracture, ShardsRequest, StampView
from themis_server.worker.reads.snapshot import Snapshot

_fallback_shards = msgspec.msgpack.Decoder(list[int] | None)
_ATTEMPTS_MAX: Final = 4
"""To find a view with whole transactions."""


class QueryView:
    """The shards of one query, and the snapshot of those that are local.

    Scans always read the snapshot. Lookups and counts are cheaper through the node, but then see a later state, so a
    query that `reads_whole` transactions makes them there only until it has a snapshot.
    """

    def __init__(
        self,
        channel: Channel,
        shards: Sequence[int],
        slot: int | None,
        open_snapshot: Callable[[], Snapshot | None],
        *,
        reads_one_state: bool,
        reads_whole: bool = False,
    ) -> None:
        self._channel = channel
        self._slot = slot
        self._shards = {slot: shards}
        self._open_snapshot = open_snapshot
        self.reads_one_state = reads_one_state
        """Whether all reads must agree. That ends once the query commits a part of its writes."""
        self.reads_several = False
        """Whether the plan reads more than one document. False during planning, whose counts are only estimates."""
        self.snapshot: Snapshot | None = None
        self.is_open = False
        self.reads_whole = reads_whole
        self._is_fallback = False
        self._has_left = False
        """Whether it uses a collection outside its slot."""
        self._covers_any = False
        """Whether the stamps of the snapshot cover every collection."""

    @property
    def serves_lookups(self) -> bool:
        """Whether lookups and counts must use the snapshot too."""
        return self.reads_several and (self.reads_one_state or (self.reads_whole and self.is_open))

    @property
    def is_complete(self) -> bool:
        """Whether one state, in the snapshot or in the node, serves every read of the query's collections."""
        return self.is_open and (self._is_fallback or (self._has_all_shards() and not self._has_left))

    def _has_all_shards(self) -> bool:
        return self.snapshot is not None and self.snapshot.shards.issuperset(self._shards[self._slot])

    def open(self) -> Snapshot | None:
        """Return the snapshot; None if all reads go through the node."""
        if not self.is_open:
            self.snapshot, self.is_open, self._is_fallback = self._open_whole(), True, False
            if self.reads_one_state and not self._has_all_shards():
                self._fall_back()
        return self.snapshot

    def _open_whole(self) -> Snapshot | None:
        """The replicas of a node lag differently, so a view may have only a part of a transaction."""
        for _ in range(_ATTEMPTS_MAX):
            snapshot, self._covers_any = self._open_snapshot(), False
            if snapshot is not None and _is_unsettled(snapshot, snapshot.info.collections):
                continue  # the next barrier waits for it
            if snapshot is None or not snapshot.info.needs_stamps:
                return snapshot
            if self._stamp(snapshot, snapshot.info.collections, is_unread=True):
                return snapshot
        return None

    def _stamp(self, snapshot: Snapshot, collections: Sequence[int] | None, *, is_unread: bool) -> bool:
        self._covers_any = collections is None
        request = StampView(self._channel.next_number(), snapshot.stamps(collections), is_unread)
        return replies.FLAG.decode(self._channel.call(request))

    def admit(self, collection: Collection) -> None:
        """Precede the first read of a collection."""
        self._has_left |= self._slot is not None and not self.has_own_placement(collection)
        self.cover_any([collection.id])

    def cover_any(self, certain: Sequence[int] | None = None) -> None:
        """Validate an open snapshot for every collection, also for those that the query has not found yet.

        A large transaction takes long, so it counts only in those that are `certain` to be read, if they are known.
        """
        if self.is_open and self.snapshot is not None and _is_unsettled(self.snapshot, certain):
            self._channel.call(ReportFracture(self._channel.next_number()))
        snapshot = self.snapshot if self.is_open and self.reads_whole and not self._covers_any else None
        if snapshot is not None and (snapshot.info.needs_stamps or self._has_left):
            self._stamp(snapshot, None, is_unread=False)

    def _fall_back(self) -> None:
        channel = self._channel
        shards = _fallback_shards.decode(channel.call(OpenFallbackSnapshot(channel.next_number())))
        if shards is not None:
            self.snapshot, self._shards, self._is_fallback = None, {self._slot: shards}, True

    def has_own_placement(self, collection: Collection) -> bool:
        """Whether a collection is placed as the query's namespace was when the query began."""
        return slot_of(collection.id) == self._slot

    def shards_of(self, collection: Collection) -> Sequence[int]:
        """Return the numbers of the shards that can have entities of a collection."""
        if (slot := slot_of(collection.id)) not in self._shards:
            request = ShardsRequest(self._channel.next_number(), collection.id)
            self._shards[slot] = replies.NUMBERS.decode(self._channel.call(request))
        return self._shards[slot]


def _is_unsettled(snapshot: Snapshot, collections: Sequence[int] | None) -> bool:
    return bool(snapshot.unsettled) and (collections is None or not snapshot.unsettled.isdisjoint(collections))
