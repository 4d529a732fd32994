"""The backlog: log entries that a leader keeps on disk only, for a replica that it has sent a snapshot.

That replica needs all entries after the snapshot, or it would need another. During a long transfer they outgrow the log
that the Raft core holds in memory. The core then asks for a snapshot, and the leader sends the next entries instead.
They are committed, so the message is the one that the core would have sent, and the core handles the response.
"""

from __future__ import annotations

from collections import deque
from typing import Final, NamedTuple

import themis_native
from themis_server.observability.log import get_logger
from themis_server.replication.envelope import append_message
from themis_server.replication.log import Log, LogStart
from themis_server.replication.membership import CAUGHT_UP_ENTRIES
from themis_server.storage.errors import CorruptionError

BACKLOG_BYTES_MAX: Final = 8 << 30
_MESSAGE_BYTES: Final = 1 << 20
_log = get_logger(__name__)


class _Segment(NamedTuple):
    """The entries that one compaction has taken out of memory."""

    after: LogStart
    last_index: int
    size_bytes: int


class Backlog:
    """The backlog of one group, for one term of leadership."""

    def __init__(self, group: int) -> None:
        self._group = group
        self._segments: deque[_Segment] = deque()
        self._size_bytes = 0
        self.snapshots: dict[int, int] = {}
        """The index of the snapshot that each replica gets or has got, until it has caught up."""
        self._sent: dict[int, tuple[int, int]] = {}
        """By replica: the index that its last message followed, and the tick from which that counts as lost."""

    def extend(self, raft: themis_native.Group, before: LogStart, index: int, size_bytes: int, spare_bytes: int) -> int:
        """Take over the entries from `before` to `index`; return the index up to which the disk may discard entries.

        It gives up once it is larger than `spare_bytes`, the disk space that is left for writes.
        """
        progress = raft.status().progress if self.snapshots else {}
        caught_up = max(index, raft.commit - CAUGHT_UP_ENTRIES)
        needed = {node: max(at, progress[node].match) for node, at in self.snapshots.items() if node in progress}
        self.snapshots = {node: at for node, at in needed.items() if progress[node].match < max(at, caught_up)}
        self._segments.append(_Segment(before, index, size_bytes))
        self._size_bytes += size_bytes
        while self._segments and self._segments[0].last_index <= min(self.snapshots.values(), default=index):
            self._size_bytes -= self._segments.popleft().size_bytes
        if self._size_bytes > min(spare_bytes, BACKLOG_BYTES_MAX):
            self._give_up()
        return self._segments[0].after.index if self._segments else index

    def _give_up(self) -> None:
        self._segments.clear()
        self.snapshots.clear()
        self._size_bytes = 0

    def messages_for(
        self, to: int, raft: themis_native.Group, log: Log, now_tick: int, resend_ticks: int
    ) -> list[bytes] | None:
        """Return what to send now to a replica for which the core has no entries; None if it needs a snapshot."""
        if not self._segments:
            return None
        status, first = raft.status(), self._segments[0].after
        follower = status.progress.get(to)
        if follower is None or not first.index <= (after := follower.next - 1) < self._segments[-1].last_index:
            return None
        sent_after, lost_tick = self._sent.get(to, (0, 0))
        if sent_after == after and now_tick < lost_tick:
            return []
        try:
            entries = log.read(self._group, after + 1, self._segments[-1].last_index, _MESSAGE_BYTES)
            term = first.term if after == first.index else log.term_at(self._group, after)
        except CorruptionError as error:  # this node has their effects, and a snapshot passes those on
            _log.warning("snapshot.failed", group=self._group, index=after, to=to, why=str(error))
            entries, term = [], None
        if not entries or term is None:  # a repair rewrites the log without them
            self._give_up()
            return None
        self._sent[to] = after, now_tick + resend_ticks
        return [append_message(status.node_id, to, status.term, (after, term), entries)]
