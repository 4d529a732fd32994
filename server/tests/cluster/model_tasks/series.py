"""Selections, windows and joins of time series."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from statistics import fmean
from typing import Any

import numpy as np

from server.tests.cluster.model_tasks.data import DAY_MS, HOUR_MS, Data
from server.tests.cluster.model_tasks.task import Task, ordered, query, unordered


def _windows(data: Data, hosts: Iterable[str], width_ms: int, of: Callable[[list[float]], Any]) -> list[list[Any]]:
    windows = defaultdict(list)
    for host in hosts:
        for time, point in sorted(data.points[host].items()):
            windows[time - time % width_ms].append(point["usage"])
    return [[time, round(float(of(values)), 6)] for time, values in sorted(windows.items())]


def _call(name: str, rows: Iterable[list[Any]], collection: str = "cpu", **options: Any) -> Task:
    """Expect a row for each point: the host, the time and the only value."""

    def run(db) -> list[list[Any]]:
        return [
            [series.tags.get("host"), time, round(float(value), 6)]
            for series in db.query_points(collection, **options)
            for time, value in zip(series.time, *series.values.values(), strict=True)
        ]

    return Task(name, run, unordered(rows))


def _tasks(data: Data) -> Iterator[Task]:
    hosts, usage = list(data.points), {"fields": ["usage"]}
    points = [[host, time, one["usage"]] for host in hosts for time, one in sorted(data.points[host].items())]

    def by_host(width_ms: int, of: Callable[[list[float]], Any]) -> list[list[Any]]:
        return [[host, *row] for host in hosts for row in _windows(data, [host], width_ms, of)]

    hour = [row for row in points if row[0] == "h1" and row[1] // HOUR_MS == 5]
    yield _call("one host's hour", hour, tags={"host": "h1"}, start=5 * HOUR_MS, end=6 * HOUR_MS, **usage)
    yield _call("daily averages per host", by_host(DAY_MS, fmean), every="1d", aggregates=["avg"], **usage)
    overall = [[None, *row] for row in _windows(data, hosts, DAY_MS, fmean)]
    yield _call("daily averages over all hosts", overall, every="1d", aggregates=["avg"], by=[], **usage)
    high = by_host(6 * HOUR_MS, lambda values: np.percentile(values, 95))
    yield _call("percentiles", high, every="6h", aggregates=["p95"], **usage)
    rates = [[host, DAY_MS, 2.0] for host in hosts]
    day = {"start": DAY_MS, "end": 2 * DAY_MS, "every": "1d"}
    yield _call("rates", rates, aggregates=["rate"], fields=["sent"], **day)

    def latest(db) -> list[list[Any]]:
        return [[one.tags["host"], *one.values["usage_last"]] for one in db.query_points("cpu", aggregates=["last"])]

    last = unordered([host, found[max(found)]["usage"]] for host, found in data.points.items())
    yield Task("latest values", latest, last)
    maxima = sorted(by_host(HOUR_MS, max), key=lambda row: (-row[2], row[0], row[1]))
    yield query(
        "top five",
        "FOR p IN POINTS(cpu, null, null, null, {every: '1h', aggregates: ['max']}) "
        "SORT p.usage_max DESC, p.host, p.time LIMIT 5 RETURN [p.host, p.time, p.usage_max]",
        ordered(maxima[:5]),
    )
    values = [value for host, _, value in points if host == "h1"]
    yield query(
        "moving average",
        "FOR p IN POINTS(cpu, null, null, {host: 'h1'}) WINDOW {preceding: 3} AGGREGATE mean = AVG(p.usage) "
        "RETURN ROUND(mean * 48)",
        ordered(round(48 * fmean(values[max(at - 3, 0) : at + 1])) for at in range(len(values))),
    )
    peaks = unordered(row for row in points if row[2] > 98)
    yield query("value filter", "FOR p IN POINTS(cpu) FILTER p.usage > 98 RETURN [p.host, p.time, p.usage]", peaks)
    yield query("five points", "FOR p IN POINTS(cpu) LIMIT 5 RETURN HAS(p, 'usage')", ordered([True] * 5))
    yield _call("one of many series", [[None, 77, 77.0]], "meters", tags={"device": "d77"})
    yield query(
        "join with twenty series",
        "FOR n IN 101..120 FOR p IN POINTS(meters, null, null, {device: CONCAT('d', n)}) RETURN p.volts",
        ordered(range(101, 121)),
    )
    stored = _call("downsampling", by_host(HOUR_MS, max), "hourly", fields=["usage_max"])

    def downsample(db) -> Any:
        db.downsample_points("cpu", "hourly", every="1h", aggregates=["max"])
        return stored.run(db)

    yield stored._replace(run=downsample)


def series_tasks(data: Data) -> list[Task]:
    """Return the tasks for the points as they are now."""
    return list(_tasks(data))
