"""Looks ahead of a cursor for the names of fields, on which the shape of earlier rows in AQL depends.

A row has null for the fields that its series gets later, and a tag is renamed if any series has a field of its name.
Stored rows list their fields, so only one that has a new name is decoded.
"""

from __future__ import annotations

import asyncio
import math
import re
from collections.abc import Callable, Container, Iterable, Sequence
from functools import partial
from typing import Any, Final

import numpy as np

from themis_server.gateway.routing.rerouting import repeat_after_moves
from themis_server.gateway.series.source import PointSource
from themis_server.shard.protocol.wire import PointsResult
from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.blocks import block_fields, point_count
from themis_server.timeseries.merging import within
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.reading import read_bucket
from themis_server.timeseries.rows import DAY_NS, MULTI_SERIES, row_fields, row_point_count, start_of

_ROW_BYTES_MIN: Final = 200
"""Of a row in AQL. A bounded search covers every result that would fit into memory as an array."""
_SUFFIX: Final = re.compile(r"_[0-9]+\Z")


class FieldNames:
    """The searches of one cursor. They raise what the reads of their source raise."""

    def __init__(self, source: PointSource, times: tuple[int, int], fields: Sequence[str], *, is_bounded: bool) -> None:
        self._source = source
        self._times = times
        self._fields = frozenset(fields)
        self._points_max = source.memory_bytes_max // _ROW_BYTES_MIN if is_bounded else math.inf

    async def of_series(self, number: int, known: Container[str]) -> list[str]:
        """Return the fields of a series other than the `known` ones."""
        return await repeat_after_moves(partial(self._search, [number], lambda name: name not in known))

    async def ambiguous(self, known: Iterable[Series], *, is_all: bool) -> Series | None:
        """Return a series without points that has all tags, and the fields that can affect a renaming, if any.

        `known` has been read already, and may be all of the result.
        """
        tags: dict[str, Any] = await asyncio.to_thread(
            lambda: {name: None for one in self._source.tags for name in one}
        )

        def is_ambiguous(name: str) -> bool:
            return any(one == "time" or one in tags for one in (name, _SUFFIX.sub("", name)))

        if is_all:
            found = list(filter(is_ambiguous, {name for one in known for name in one.points.fields}))
        elif self._fields and not any(map(is_ambiguous, self._fields)):
            return None
        else:
            found = await self._search(self._source.series, is_ambiguous)
        fields = {name: Column(np.empty(0)) for name in sorted(found)}
        return Series(tags, Points(np.empty(0, np.int64), fields)) if fields else None

    async def _search(self, series: Sequence[int], is_wanted: Callable[[str], bool]) -> list[str]:
        found: dict[str, None] = {}
        settled: set[str] = set()
        start, end = self._times

        def examine(page: PointsResult) -> int:
            """Note the fields of a page, and return how many points it has in days that are wholly in the range."""
            count, deleted = 0, dict(page.deleted)
            for key, row in page.rows:
                is_block, day = key[4 : 4 + UUID_BYTES] != MULTI_SERIES, start_of(int.from_bytes(key[:4]))
                if start <= day <= end - DAY_NS:
                    count += point_count(row) if is_block else row_point_count(row)
                if not (names := set(block_fields(row) if is_block else row_fields(row)) - settled):
                    continue
                wanted = {name for name in names if is_wanted(name) and (name in self._fields or not self._fields)}
                settled.update(names - wanted)
                for uuid, points in read_bucket([(key[4:], row)], deleted) if wanted else ():
                    if uuid in self._source.numbers and len(within(points, start, end).times):
                        found.update(dict.fromkeys([name for name in points.fields if name in wanted]))
                settled.update(found)
            return count

        count = 0
        async for page in self._source.pages(series, self._times):
            if page.rows:
                count += await asyncio.to_thread(examine, page)
            if count > self._points_max:
                break
        return list(found)
