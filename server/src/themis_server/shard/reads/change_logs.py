"""Reads the change logs of a namespace (see `statemachine.transactions.change_log`) in the shard that has them."""

from __future__ import annotations

import heapq
from collections.abc import Iterator

import orjson

from themis_server.shard.protocol.wire import FeedCursor, FeedGap, FeedItem, FeedPart, LogRange
from themis_server.shard.reads.feed import FeedPage
from themis_server.shard.replica import Replica
from themis_server.statemachine.transactions.change_log import OFFSET_BYTES, ORDINAL_BYTES, ORIGIN, SEQUENCE_BYTES
from themis_server.storage import values


def watermark(replica: Replica) -> int:
    """Return the sequence number up to which the logs are final. Transactions commit in any order."""
    applied = replica.view.version  # first: the intents then include all that are open up to it
    return min([applied, *[intent.sequence - 1 for intent in replica.view.intents if intent.appends]])


class StoredLog:
    """One change log in a replica, up to a sequence number."""

    def __init__(self, replica: Replica, log: int, prefix: bytes, sequence_max: int) -> None:
        self._engine = replica.engine
        self._log = log
        self._prefix = replica.key_prefix(log) + prefix
        self._end = (sequence_max + 1).to_bytes(SEQUENCE_BYTES) + bytes(ORDINAL_BYTES)

    def get(self, offset: bytes) -> bytes | None:
        """Return the stored form of a row."""
        return self._engine.get(self._prefix + offset)

    def horizon(self) -> bytes:
        """Return the offset of the last trimmed entry."""
        stored = self.get(ORIGIN)
        return ORIGIN if stored is None else bytes.fromhex(orjson.loads(values.document_of(stored)))

    def entries(self, after: bytes, limit: int) -> Iterator[tuple[bytes, int, bytes]]:
        """Yield the offset, the log's id and the stored form of the next entries."""
        if after < self._end:
            for key, stored in self._engine.scan(self._prefix + after + b"\0", self._prefix + self._end, limit):
                yield key[-OFFSET_BYTES:], self._log, stored

    def head(self) -> bytes:
        """Return the offset of the last entry, even if it is trimmed. It bisects, because scans only go forward."""
        low, high = int.from_bytes(self.horizon()), int.from_bytes(self._end)
        while low < high:
            middle = (low + high) // 2
            if found := list(self.entries(middle.to_bytes(OFFSET_BYTES), 1)):
                low = int.from_bytes(found[0][0])
            else:
                high = middle
        return max(low.to_bytes(OFFSET_BYTES), self.horizon())


def read(replica: Replica, part: FeedPart, wanted: LogRange) -> FeedPage:
    """Read the next entries of some logs, merged; the replica must be current."""
    end = FeedCursor(replica.group, watermark(replica))
    sequence_max = end.version if wanted.sequence_max is None else min(wanted.sequence_max, end.version)
    logs = [StoredLog(replica, log, wanted.prefix, sequence_max) for log in wanted.logs]
    if wanted.after is None:
        page = FeedPage([FeedItem(0, max([log.head() for log in logs]), "", None, False)], end)
    else:
        page = _read_entries(logs, wanted.after, part, end)
    # Checked last: a drop during the read looks like an empty log.
    return FeedPage([], end, gap=FeedGap.DROPPED) if any(map(replica.is_dropped, wanted.logs)) else page


def _read_entries(logs: list[StoredLog], after: bytes, part: FeedPart, end: FeedCursor) -> FeedPage:
    if max([log.horizon() for log in logs]) > after:  # a scan would cross the tombstones of the trimmed entries
        return FeedPage([], end, gap=FeedGap.TRIMMED)
    items: list[FeedItem] = []
    size, more = 0, False
    for offset, number, stored in heapq.merge(*[log.entries(after, part.limit + 1) for log in logs]):
        if more := len(items) == part.limit or size >= part.bytes_max:
            break
        items.append(FeedItem(0, offset, "", stored, False, log=number))
        size += len(stored)
    exists = any(log.get(after) is not None for log in logs)
    horizon = max([log.horizon() for log in logs])  # last: entries may be trimmed meanwhile
    if horizon > after:
        return FeedPage([], end, gap=FeedGap.TRIMMED)
    if horizon < after and not exists:
        return FeedPage([], end, gap=FeedGap.ROLLED_BACK)
    return FeedPage(items, end, more)
