"""Pages of arrays, while their series move to other shards."""

from types import SimpleNamespace

import numpy as np
import pytest

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.rerouting import ATTEMPTS_MAX
from themis_server.gateway.series import arrays
from themis_server.gateway.series.workload import Workload
from themis_server.timeseries.points import Column, Points


async def read(moves_after: list[int]) -> list[tuple[bytes, int]]:
    """Each scan has a chunk for each of two series and each time, and ends early after the next number of chunks."""

    async def scan(series, times, _projection):
        limit = moves_after.pop(0) if moves_after else None
        for count, (time, number) in enumerate([(time, one) for time in range(*times) for one in series]):
            if count == limit:
                raise ThemisServerError(ErrorCode.STALE_EPOCH, "moved")
            yield {number: Points(np.array([time]), {"v": Column(np.ones(1))})}

    source = SimpleNamespace(scan=scan, series=range(2), tags="ab", workload=Workload(), memory_bytes_max=1 << 20)
    pages = [page async for page in arrays.array_pages(source, ((0, 3), (7, 9)))]
    return sorted([(one.tags, time) for page in pages for one in page for time in np.frombuffer(one.times, "<i8")])


async def test_a_move_neither_repeats_nor_skips_a_point(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(arrays, "PAGE_BYTES", 1)
    assert await read([3, 99, 1]) == [(tags, time) for tags in (b'"a"', b'"b"') for time in (0, 1, 2, 7, 8)]
    with pytest.raises(ThemisServerError, match="moved"):
        await read([1] * ATTEMPTS_MAX)
