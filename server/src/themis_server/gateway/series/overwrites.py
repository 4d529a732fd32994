"""Keeps a caller that may only insert from changing stored points.

It may send the same values again, as every retry does. Points have no versions to compare, so of two requests that
bring the same new point at once, the later one still wins.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
from msgspec.structs import replace

from themis_server.errors import forbidden
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.source import PointSource
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.timeseries.points import Points
from themis_server.timeseries.reading import Projection
from themis_server.timeseries.rows import RawPoints
from themis_server.timeseries.times import iso_text


async def require_new(
    reader: PointReader, handle: CollectionHandle, sent: Sequence[tuple[bytes, Mapping[str, Any], RawPoints]]
) -> None:
    """Raise forbidden if points would change a stored value. `sent` has the uuid and the tags of their series."""
    by_series: dict[bytes, list[RawPoints]] = {}
    for uuid, _, points in sent:
        by_series.setdefault(uuid, []).append(points)

    def check(chunk: Mapping[int, Points], uuids: Sequence[bytes]) -> None:
        for number, stored in chunk.items():
            for points in by_series[uuids[number]]:
                _require_same(stored, points, handle.collection.name)

    async def compare(source: PointSource) -> None:
        times = min([min(one.times) for _, _, one in sent]), max([max(one.times) for _, _, one in sent]) + 1
        async for chunk in source.scan(source.series, times, Projection(())):
            await asyncio.to_thread(check, chunk, source.uuids)

    if sent:
        strong = replace(handle, context=replace(handle.context, consistency=STRONG))
        await reader.run_on(strong, {uuid: tags for uuid, tags, _ in sent}, compare)


def _require_same(stored: Points, sent: RawPoints, collection: str) -> None:
    (repeated,) = np.nonzero(np.isin(sent.times, stored.times))
    for at in repeated.tolist():
        place = np.searchsorted(stored.times, sent.times[at])
        for number, (name, _) in enumerate(sent.fields):
            column, is_sent = stored.fields.get(name), number not in sent.present or sent.present[number][at]
            if column is None or not is_sent or (column.present is not None and not column.present[place]):
                continue
            if _differ(column.values.item(place), sent.values[number][at]):
                raise forbidden(
                    f"{collection!r} has another value of {name[:100]!r} at {iso_text(sent.times[at])}, and to "
                    "change it needs the privilege update; leave out that point, or ask an admin for such a role"
                )


def _differ(stored: object, sent: object) -> bool:
    """An integer may come back as a float, and NaN is not equal to itself."""
    return isinstance(stored, bool) != isinstance(sent, bool) or (stored != sent and repr(stored) != repr(sent))
