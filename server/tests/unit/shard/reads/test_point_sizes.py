"""The size of a shard's points follows appends, compaction and expiry, and needs a scan only for the last two."""

from __future__ import annotations

import numpy as np

from server.tests.unit.inprocess import InProcess
from themis_server.clock import ManualClock
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series.writer import PointWriter, SeriesInput
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.observability.instruments import Instruments
from themis_server.shard.background.point_compaction import PointCompactor
from themis_server.shard.reads import point_sizes
from themis_server.shard.reads.point_sizes import PointSizes
from themis_server.statemachine.commands.command import SetOwnership, encode_command
from themis_server.storage import keys
from themis_server.storage.ownership import Ownership
from themis_server.timeseries.columns import kind_of
from themis_server.timeseries.rows import RawPoints

FIELDS = (("v", kind_of(np.zeros(1))),)
DAY_MS = 86_400_000


async def test_the_size_is_that_of_the_stored_rows() -> None:
    async with InProcess() as node:
        writer, sizes = (
            PointWriter(node.gateway, node.clock, Instruments("test").points_dropped.labels("retention")),
            PointSizes(node.state.snapshot, ManualClock()),
        )
        compactor = PointCompactor(node.replicas, node.catalog, node.state.snapshot)

        async def append(start: int) -> None:
            points = RawPoints(list(range(start, start + 100)), FIELDS, [[1.0] * 100])
            await writer.append_input(BACKGROUND, "app", "cpu", [SeriesInput({"host": h}, points) for h in "abcdef"])

        async def measure() -> tuple[int, int]:
            number, total, scans = node.catalog.collection("app", "cpu").id, 0, 0
            for group, replica in node.replicas.by_group.items():
                if (scan := sizes.refresh(replica, number)) is not None:
                    scans += 1
                    await scan
                stored = sum([len(row) for _, row in node.state.scan(*keys.points_range(group, number))])
                assert sizes.size(replica, number) == stored
                total += stored
            return total, scans

        await append(0)
        first, _ = await measure()
        await append(100)
        assert await measure() == (2 * first, 0)
        later_ms = node.clock.unix_ms() + 100_000 * DAY_MS
        await compactor.run_once(later_ms)
        assert 0 < (await measure())[0] < first
        await node.catalog.alter_collection("app", "cpu", CollectionOptions(points_retention_days=1), later_ms)
        await compactor.run_once(node.clock.unix_ms())
        assert (await measure())[0] == 0


async def test_a_move_does_not_wait_for_the_next_scan_of_a_large_collection(monkeypatch):
    monkeypatch.setattr(point_sizes, "_SMALL_BYTES", 0)
    async with InProcess() as node:
        writer = PointWriter(node.gateway, node.clock, Instruments("test").points_dropped.labels("retention"))
        await writer.append_input(BACKGROUND, "app", "cpu", [SeriesInput({}, RawPoints([1], FIELDS, [[1.0]]))])
        sizes, number = PointSizes(node.state.snapshot, ManualClock()), node.catalog.collection("app", "cpu").id
        (replica,) = [one for one in node.replicas.by_shard.values() if one.stats(number).entities]
        await sizes.refresh(replica, number)
        assert sizes.size(replica, number) > 0

        await replica.propose(encode_command(SetOwnership(Ownership(2, 2, (), has_foreign_rows=True))))
        assert sizes.is_outdated(replica, number)
        await sizes.refresh(replica, number)
        assert (sizes.size(replica, number), sizes.is_outdated(replica, number)) == (0, False)
