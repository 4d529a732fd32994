"""Decides when a query opens its snapshot, and which of its reads must use it."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import msgspec

from themis_server.query.store import Collection
from themis_server.storage.placement import slot_of
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import OpenFallbackSnapshot, ShardsRequest
from themis_server.worker.reads.snapshot import Snapshot

_fallback_shards = msgspec.msgpack.Decoder(list[int] | str | None)


class QueryView:
    """The shards of one query, and the snapshot of those that are local.

    Scans always read the snapshot. Lookups and counts are cheaper through the node, but then see a later state.
    """

    def __init__(
        self,
        channel: Channel,
        shards: Sequence[int],
        slot: int | None,
        open_snapshot: Callable[[], Snapshot | None],
        *,
        reads_one_state: bool,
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
        self.warning = ""
        """Set if its reads should agree, and may not."""

    @property
    def serves_lookups(self) -> bool:
        """Whether lookups and counts must use the snapshot too."""
        return self.reads_one_state and self.reads_several

    def open(self) -> Snapshot | None:
        """Return the snapshot; None if all reads go through the node."""
        if not self.is_open:
            self.snapshot, self.is_open = self._open_snapshot(), True
            has_all = self.snapshot is not None and self.snapshot.shards.issuperset(self._shards[self._slot])
            if self.reads_one_state and not has_all:
                self._fall_back()
        return self.snapshot

    def _fall_back(self) -> None:
        channel = self._channel
        reply = _fallback_shards.decode(channel.call(OpenFallbackSnapshot(channel.next_number())))
        if isinstance(reply, str):
            self.warning = f"the query may have seen part of a transaction, since {reply}; `atomic` rules that out"
        elif reply is not None:
            self.snapshot, self._shards = None, {self._slot: reply}

    def has_own_placement(self, collection: Collection) -> bool:
        """Whether a collection is placed as the query's namespace was when the query began."""
        return slot_of(collection.id) == self._slot

    def shards_of(self, collection: Collection) -> Sequence[int]:
        """Return the numbers of the shards that can have entities of a collection."""
        if (slot := slot_of(collection.id)) not in self._shards:
            request = ShardsRequest(self._channel.next_number(), collection.id)
            self._shards[slot] = replies.NUMBERS.decode(self._channel.call(request))
        return self._shards[slot]
