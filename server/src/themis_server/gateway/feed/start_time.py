"""Starts a feed at a time: at the last restore point before it, so that no transaction arrives in part."""

from __future__ import annotations

import re
from collections.abc import Awaitable, Callable, Sequence
from datetime import datetime
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.feed.change_logs import ChangeLogs, logs_of
from themis_server.gateway.feed.position import LogCursor, Position, invalid_position, position_expired
from themis_server.gateway.history.points import RestorePoints
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.metadata.catalog.catalog import Collection
from themis_server.shard.protocol.wire import FeedCursor
from themis_server.statemachine.history.restore_points import RestorePoint
from themis_server.statemachine.transactions.change_log import sequence_of
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage.ownership import FIRST_EPOCH

_DATE: Final = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")
"""No position begins like this."""
_UNESCAPED_PLUS: Final = re.compile(r"(?<=:[0-9]{2})((?:\.[0-9]+)?) (?=[0-9]{2}:[0-9]{2}\Z)")


def parse_time(since: str) -> int | None:
    """Return the Unix milliseconds of a `since` that is a time; raises invalid_position for a faulty one."""
    if not _DATE.match(since):
        return None
    try:
        time = datetime.fromisoformat(_UNESCAPED_PLUS.sub(r"\1+", since.upper()))
    except ValueError:
        raise invalid_position(f"{since[:40]!r} is not a time such as 2026-12-23T14:02:10Z") from None
    if time.tzinfo is None:
        raise invalid_position(f"the time {since[:40]!r} has no zone; add an offset, such as +02:00 or Z")
    return int(time.timestamp() * 1000)


class StartTimes:
    """Event loop only."""

    def __init__(self, routing: Routing, points: RestorePoints, logs: ChangeLogs) -> None:
        self._routing = routing
        self._points = points
        self._logs = logs

    async def position(
        self, collections: Sequence[Collection], time_ms: int, head: Callable[[], Awaitable[Position]]
    ) -> Position | None:
        """Return a position before every change after a time; None if that is the start of the feed.

        `head` returns the position after all events of the first collection.

        Raises:
            ThemisServerError: position_expired; invalid_position for a time in the future.
        """
        # The points go first, since the clock that dated a creation may have been fast.
        seems_earlier = all([time_ms <= one.record.created_ms and not one.record.is_truncated for one in collections])
        try:
            point, ids = await self._points.find(time_ms, collections[0].namespace)
        except ThemisServerError as error:
            if seems_earlier and error.code == ErrorCode.HISTORY_UNAVAILABLE:
                return None
            errors = {ErrorCode.HISTORY_UNAVAILABLE: position_expired, ErrorCode.BAD_REQUEST: invalid_position}
            raise errors[error.code](error.detail) if error.code in errors else error from None
        younger = [one for one in collections if one.id not in ids.values()]
        if not seems_earlier and (replaced := [one.name for one in younger if one.name in ids]):
            raise position_expired(f"{replaced[0]} was truncated, converted or replaced after that time")
        if len(younger) == len(collections):
            return None
        if not younger and all([self._has_log(one, point) for one in collections]):
            return await self._in_logs(collections, point)
        if len(collections) > 1:
            raise position_expired("not all of the collections had change images at that time")
        now = await head()
        return replace(now, cursors=tuple(filter(None, [self._cursor(one, point) for one in now.cursors])))

    def _cursor(self, head: FeedCursor, point: RestorePoint) -> FeedCursor | None:
        if (version := point.since.get(head.group)) is None:  # it is younger
            return None
        if version == VERSION_MAX:
            return head
        return FeedCursor(head.group, version, version, head.epoch if head.epoch <= point.epoch else FIRST_EPOCH)

    def _has_log(self, collection: Collection, point: RestorePoint) -> bool:
        """Whether a collection's change log was active at a point. Its activation raises the versions of its shards."""
        if (log := collection.record.change_log) is None:
            return False
        shard_map, versions = self._routing.topology.shard_map, point.since
        groups = [shard_map.groups[shard_id] for shard_id in shard_map.shards_of([collection.id])]
        return min([versions[group] for group in groups if group in versions], default=0) >= log.events_until

    async def _in_logs(self, collections: Sequence[Collection], point: RestorePoint) -> Position:
        """A transaction that was undecided at the point has its sequence number already."""
        topology, final = self._routing.topology, point.since | {group: at - 1 for group, at in point.undecided}
        owner = topology.shard_map.groups[self._logs.owner(collections)]
        changed = [shard.group for shard in topology.current.shards if shard.ranges_since > point.epoch]
        sequence = min(
            [final[group] for group in (changed if owner in changed else [owner]) if group in final], default=0
        )
        offset = await self._logs.head(collections, sequence)
        if sequence_of(offset) > sequence:
            raise position_expired("the time is older than the changes that are kept (storage.change_feed_retention_s)")
        return Position.in_logs(collections, LogCursor(logs_of(collections), offset))
