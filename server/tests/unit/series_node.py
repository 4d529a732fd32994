"""A node in the test's process, with the parts that write, read and pack points."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec
import orjson
import pytest
from prometheus_client import Counter

from server.tests.unit.inprocess import InProcess
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series import source
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import PointWriter, SeriesInput
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.shard.background.point_compaction import PointCompactor
from themis_server.timeseries import blocks, percentiles, reading, windows
from themis_server.timeseries.json_input import parse_points
from themis_server.timeseries.json_output import as_json

DAY_MS = 86_400_000


def lower_thresholds(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make every stored row a page and every day of a series a chunk; summarize all blocks, and merge states early."""
    monkeypatch.setattr(source, "_PAGE_BYTES_MAX", 1)
    monkeypatch.setattr(reading, "CHUNK_BYTES", 1)
    monkeypatch.setattr(windows, "_UNMERGED_SHARE", 1 << 40)
    monkeypatch.setattr(percentiles, "BATCH_VALUES", 3)
    monkeypatch.setattr(blocks, "SUMMARIZED_POINTS_MIN", 1)


def record_decoded(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Return a list that gets the day of each block that is decoded."""
    days, decode = [], reading.decode_block

    def counting(*arguments: Any) -> Any:
        block = decode(*arguments)
        days.append(block.times.item(0) // 10**6 // DAY_MS)
        return block

    monkeypatch.setattr(reading, "decode_block", counting)
    return days


def record_rows(node: SeriesNode) -> list[bytes]:
    """Return a list that gets the key of each stored row that is read."""
    keys, read = [], node.shards.points

    async def counting(*arguments: Any) -> Any:
        pages = await read(*arguments)
        keys.extend([key for page, _ in pages for key, _ in page.rows])
        return pages

    node.shards.points = counting
    return keys


class SeriesNode(InProcess):
    """Its collections are in the namespace `app`; times are milliseconds."""

    def __init__(self) -> None:
        super().__init__()
        self.expired = Counter("points_dropped", "", registry=None)
        self._executor: SeriesExecutor | None = None

    def appending(self, part_bytes_max: int = 1 << 20) -> PointWriter:
        """Return what appends points."""
        return PointWriter(self.new_gateway(part_bytes_max), self.clock, self.expired)

    def asking(self) -> SeriesExecutor:
        """Return what queries points."""
        return SeriesExecutor(PointReader(self.gateway, self.shards))

    async def write(self, collection: str, tags: Mapping[str, str], times: Sequence[int], **values: list[Any]) -> None:
        """Append points of one series."""
        await self.appending().append_input(
            BACKGROUND, "app", collection, [SeriesInput(tags, parse_points(times, "ms", values))]
        )

    async def find(self, collection: str, **options: Any) -> list[dict[str, Any]]:
        """Return series as the API does."""
        options |= {name: options[name] * 10**6 for name in ("start", "end") if name in options}
        self._executor = self._executor or self.asking()  # it keeps its caches
        found, _ = await self._executor.run(
            BACKGROUND, SeriesRequest(namespace="app", collection=collection, **{"tags": {}} | options)
        )
        series: list[dict[str, Any]] = orjson.loads(as_json(found, "ms"))["series"]
        return series

    async def retain(self, collection: str, days: int) -> None:
        """Set the retention of a collection."""
        options = msgspec.structs.replace(CollectionOptions(), points_retention_days=days)
        await self.catalog.alter_collection("app", collection, options, self.clock.unix_ms())

    async def pack(self) -> None:
        """Pack all rows into blocks, and apply retention, as the node would an hour from now."""
        await PointCompactor(self.replicas, self.catalog, self.state.snapshot).run_once(
            self.clock.unix_ms() + 3_600_000
        )
