"""Downsampling rules on an in-process node, in the namespace `app`. Times are milliseconds."""

import orjson
from prometheus_client import Counter

from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import PointWriter, SeriesInput
from themis_server.maintenance.downsampling import rules
from themis_server.maintenance.downsampling.run import RunServices
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import DownsamplingRule
from themis_server.timeseries.json_input import parse_points
from themis_server.timeseries.json_output import as_json

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS


def _executor(node):
    return SeriesExecutor(PointReader(node.gateway, node.shards))


def _writer(node):
    return PointWriter(node.gateway, node.clock, Counter("points_dropped", "", registry=None))


def run_services(node):
    downsampler = Downsampler(node.gateway, _executor(node), _writer(node), node.clock)
    return RunServices(node.gateway, node.shards, node.store, downsampler, _writer(node), node.clock)


async def declare(node, source, into, every="1h", aggregates=("sum",), *, by=None, zone="UTC", interval_s=3600):
    rule = DownsamplingRule(source, every, aggregates, by, zone, interval_s, node.clock.unix_ms())
    await rules.store(node.catalog, await rules.prepare(node.catalog, "app", into, rule), NO_EXTRAS)


async def append(node, collection, tags, times, **values):
    await _writer(node).append_input(
        BACKGROUND, "app", collection, [SeriesInput(tags, parse_points(times, "ms", values))]
    )


async def stored(node, collection):
    """Return the values by the values of their tags, their time and their field."""
    found, _ = await _executor(node).run(BACKGROUND, SeriesRequest(namespace="app", collection=collection, tags={}))
    return {
        (*series["tags"].values(), time, field): value
        for series in orjson.loads(as_json(found, "ms"))["series"]
        for field, values in series["values"].items()
        for time, value in zip(series["time"], values, strict=True)
        if value is not None
    }
