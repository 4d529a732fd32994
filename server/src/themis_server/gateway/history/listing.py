"""Lists the writes in the history, newest first.

The shards find parts of writes. A write is listed at its newest part that passes the filter, so it is on one page only.
"""

from __future__ import annotations

from functools import partial
from typing import Final, NamedTuple

from themis_server.gateway.history.reader import HistoryReader, WriteSummary
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.shard.protocol.history_wire import WRITES_MAX, Search, WriteFilter
from themis_server.statemachine import version as versions

_ROUNDS_MAX: Final = 10
"""A search that finds little ends with a short page."""

Place = tuple[int, int]
"""A version and a shard. A page continues below it."""
NEWEST: Final[Place] = (versions.VERSION_MAX, 0)


class WritePage(NamedTuple):
    """Some writes, and where the next page begins; None after the last."""

    writes: list[WriteSummary]
    end: Place | None
    complete_since_ms: int | None
    """The history has all later writes. None if it has all that were ever made."""


async def list_writes(history: HistoryReader, wanted: WriteFilter, limit: int, below: Place = NEWEST) -> WritePage:
    """Return at most `limit` writes; raises if a shard cannot be reached."""
    writes: list[WriteSummary] = []
    end: Place | None = below
    horizon = 0
    for _ in range(_ROUNDS_MAX):
        if end is None or len(writes) == limit:
            break
        count = min(2 * limit, WRITES_MAX)
        results = await history.ask(partial(_search, wanted, end, count))
        horizon = max([result.horizon for result in results.values()])
        # Below this, some shard may have parts that it has not returned.
        end = max([(int.from_bytes(one.end), group) for group, one in results.items() if one.end], default=None)
        parts = [((version, group), write_id) for group, one in results.items() for version, write_id in one.found]
        parts = sorted([part for part in parts if end is None or part[0] >= end], reverse=True)
        if len(parts) > count:
            parts, end = parts[:count], parts[count - 1][0]
        summaries = await history.summaries(list({write_id for _, write_id in parts}), wanted) if parts else {}
        for place, write_id in parts:
            if (write := summaries.get(write_id)) is not None and write.found_at == place and _is_large(write, wanted):
                writes.append(write)
                if len(writes) == limit and place != parts[-1][0]:
                    end = place
                    break
    return WritePage(writes, end, versions.to_unix_ms(horizon) + 1 if horizon else None)


def _search(wanted: WriteFilter, below: Place, limit: int, place: Placement) -> Search:
    return Search(wanted, max(below[0] - (place.group >= below[1]), 0), limit)


def _is_large(write: WriteSummary, wanted: WriteFilter) -> bool:
    counts = [sum(counts) for collection, counts in write.counts.items() if collection in wanted.collections]
    return sum(counts) >= wanted.documents_min
