"""Compaction of time-series points is invisible to readers, and old points expire."""

from __future__ import annotations

import msgspec
import pytest

from server.tests.unit.inprocess import SHARDS
from server.tests.unit.series_node import DAY_MS, SeriesNode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import SeriesInput
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.shard.background import point_compaction
from themis_server.shard.background.point_compaction import PointCompactor
from themis_server.storage import keys
from themis_server.timeseries.json_input import parse_points
from themis_server.timeseries.rows import MULTI_SERIES

pytestmark = pytest.mark.medium

HOSTS = [f"h{number}" for number in range(30)]


class CompactingNode(SeriesNode):
    """A node with series."""

    async def append(self, days: int, *, part_bytes_max: int = 1 << 20) -> None:
        times = [day * DAY_MS + second * 1000 for day in range(days) for second in range(50)]
        series = [
            SeriesInput({"host": host}, parse_points(times, "ms", {"n": list(range(number, number + len(times)))}))
            for number, host in enumerate(HOSTS)
        ]
        appended, _ = await self.appending(part_bytes_max).append_input(BACKGROUND, "app", "cpu", series)
        assert appended == len(HOSTS) * len(times)

    async def read(self) -> dict[str, tuple[list[int], list[int]]]:
        found, _ = await PointReader(self.gateway, self.shards).read(BACKGROUND, "app", "cpu", {})
        return {
            str(one.tags["host"]): (one.points.times.tolist(), one.points.fields["n"].values.tolist()) for one in found
        }

    def loose(self) -> int:
        """Return how many rows are as they came."""
        (collection,) = self.catalog.by_id
        rows = [
            key
            for group in range(1, SHARDS + 1)
            for key, _ in self.state.scan(*keys.points_range(group, collection))
            if key[-24:-8] == MULTI_SERIES
        ]
        return len(rows)


async def test_compaction_preserves_points(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(point_compaction, "_ROWS", 2)
    async with CompactingNode() as node:
        await node.append(3, part_bytes_max=2000)  # in several commands
        await node.append(2)
        before = await node.read()
        assert sorted(before) == sorted(HOSTS)
        assert all(len(times) == 150 for times, _ in before.values())

        await PointCompactor(node.replicas, node.catalog, node.state.snapshot).run_once(10 * DAY_MS)

        assert node.loose() < SHARDS
        assert await node.read() == before


async def test_old_points_expire_when_retention_is_set() -> None:
    async with CompactingNode() as node:
        await node.append(4)
        (collection,) = node.catalog.by_id.values()
        options = msgspec.structs.replace(CollectionOptions(), points_retention_days=2)
        await node.catalog.alter_collection("app", "cpu", options, node.clock.unix_ms())

        await PointCompactor(node.replicas, node.catalog, node.state.snapshot).run_once(4 * DAY_MS)

        assert collection.record.options.points_retention_days == 0
        assert {min(times) // 10**6 for times, _ in (await node.read()).values()} == {2 * DAY_MS}


async def test_an_import_is_compacted_once_it_has_ended_but_a_trickle_of_late_points_waits() -> None:
    async with CompactingNode() as node:

        async def loose_after(seconds: int) -> int:
            node.clock.advance(seconds)
            await PointCompactor(node.replicas, node.catalog, node.state.snapshot).run_once(node.clock.unix_ms())
            return node.loose()

        await node.append(1)
        assert await loose_after(20) == SHARDS
        await node.append(1)
        assert await loose_after(20) == 2 * SHARDS
        assert await loose_after(20) == 0

        await node.write("cpu", {"host": "h1"}, [1], n=[1])
        await node.write("cpu", {"host": "h1"}, [node.clock.unix_ms()], n=[1])
        assert await loose_after(500) == 2
        assert await loose_after(200) == 0
