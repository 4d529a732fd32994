"""Retention of a shard's change events.

An event's key contains its version, and so its time, which makes the expired events one contiguous range. They are
deleted through the log, so all replicas stay identical and a consumer can read from any of them.
"""

from __future__ import annotations

import asyncio
from bisect import bisect_left
from collections.abc import Iterable
from contextlib import suppress

from themis_server.errors import ThemisServerError
from themis_server.shard.replica import Replica
from themis_server.statemachine import version
from themis_server.statemachine.commands.command import TrimEvents, encode_command
from themis_server.storage import keys
from themis_server.storage.keys import METADATA_GROUP


async def trim(replicas: Iterable[Replica], oldest_ms: int) -> None:
    """Delete the events written before `oldest_ms` (Unix time) in the shards led here.

    Failures are retried on the next run.
    """
    cut = version.from_unix_ms(oldest_ms)
    await asyncio.gather(
        *[_trim(replica, _end_of_events(replica, cut)) for replica in replicas if _is_due(replica, cut)]
    )


def _is_due(replica: Replica, cut: int) -> bool:
    if not replica.view.is_leader or not replica.view.rules or replica.group == METADATA_GROUP:
        return False
    return _has_event(replica, 0, cut)


def _end_of_events(replica: Replica, cut: int) -> int:
    """Return the version after the last event before `cut`.

    It becomes the shard's horizon. `cut` itself would expire recent positions in a quiet shard, where they have the
    version of an old write.
    """
    return bisect_left(range(cut), True, key=lambda start: not _has_event(replica, start, cut))


def _has_event(replica: Replica, start: int, end: int) -> bool:
    events = replica.engine.scan(keys.event(replica.group, start), keys.event(replica.group, end), 1)
    return next(iter(events), None) is not None


async def _trim(replica: Replica, cut: int) -> None:
    with suppress(ThemisServerError):
        await replica.propose(encode_command(TrimEvents(cut)))
