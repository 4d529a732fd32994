"""Windows of time series against pandas: random points are appended, packed in part, and queried in random ways.

pandas sees all points and reads the clock of a zone minute by minute; the node has to find what it needs by itself.
"""

from __future__ import annotations

from functools import cache
from random import Random
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
import pytest

from server.tests.unit.series_node import DAY_MS, SeriesNode, lower_thresholds
from themis_server.errors import ThemisServerError
from tools.matrices import is_sampled, seeds

pytestmark = pytest.mark.medium

MINUTE_MS = 60_000
CHANGES = [
    ("UTC", "1970-01-01"),
    ("Europe/Berlin", "2026-03-29"),
    ("Europe/Berlin", "2025-10-26"),
    ("America/St_Johns", "2025-11-02"),
    ("Australia/Lord_Howe", "2026-04-05"),
    ("Australia/Lord_Howe", "2025-10-05"),
    ("Asia/Kathmandu", "2026-01-01"),
    ("America/Santiago", "2025-09-07"),
    ("America/Havana", "2025-11-02"),
    ("Pacific/Apia", "2011-12-30"),
]
"""Zones, each with a day around which the points lie: clocks move by an hour or half of one, at midnight, by a day."""
MINUTES = {"20m": 20, "1h": 60, "1h30m": 90, "2h": 120, "7h": 420, "12h": 720, "24h": 1440}
PERIODS = {"1d": "D", "1w": "W-SUN", "1mo": "M"}
OF_ANY_VALUE = ("count", "first", "last")
AGGREGATES = (*OF_ANY_VALUE, "sum", "avg", "min", "max", "stddev", "p50", "p99.9", "increase", "rate", "delta")
FIELDS = ("counter", "level", "rare")
SERIES = [{"dc": "east", "host": "a"}, {"dc": "east", "host": "b"}, {"dc": "west", "host": "c"}]
SEEDS = seeds(4 if is_sampled() else 100)
QUERIES = 8

Cells = dict[tuple[str, str, int], Any]
"""Values by group, column and the start of their window."""


@cache
def edges(zone: str, day: str, every: str) -> pd.Index[int]:
    """Return when windows start, in the months around a day."""
    minutes = pd.date_range(pd.Timestamp(day) - pd.Timedelta(days=70), periods=140 * 1440, freq="min", tz="UTC")
    clock = minutes.tz_convert(zone).tz_localize(None).as_unit("s")
    if every in PERIODS:
        steps = clock.to_period(PERIODS[every]).astype("int64").to_numpy()
        is_on_step = np.zeros(len(steps), bool)
    else:
        steps, rest = np.divmod(clock.astype("int64").to_numpy(), MINUTES[every] * 60)
        is_on_step = rest == 0
    return minutes.as_unit("ms").astype("int64")[is_on_step | (np.diff(steps, prepend=steps[0]) > 0)]


def random_time(random: Random, day: str) -> int:
    spread = random.choice([1, 1, 4, 30]) * 1440
    return pd.Timestamp(day).value // 10**6 + random.randint(-spread, spread) // 10 * 10 * MINUTE_MS


async def write_points(node: SeriesNode, random: Random, day: str) -> pd.DataFrame:
    """Append points out of order, overwrite some and pack some; return the values that count."""
    written: list[dict[str, Any]] = []
    for _ in range(14):
        tags, field = random.choice(SERIES), random.choice([*FIELDS, "counter", "level"])
        count = 1 if field == "rare" else random.randint(1, 15)
        times = [random_time(random, day) + random.choice([0, 0, -1, 1]) for _ in range(count)]
        times += [row["time"] for row in random.sample(written, min(len(written), 1))]
        values: list[Any] = [random.randint(0, 99) if field == "counter" else random.uniform(-9, 9) for _ in times]
        if field == "level" and random.random() < 0.3:
            times, values = times[-2:], ["offline"] * len(times[-2:])
        await node.write("points", tags, times, **{field: values})
        written += [tags | {"field": field, "time": at, "value": one} for at, one in zip(times, values, strict=True)]
        if random.random() < 0.25:
            await node.pack()
    for field in FIELDS:  # each field has a number, or aggregates of numbers would be refused
        time = random_time(random, day) + 2
        await node.write("points", SERIES[0], [time], **{field: [7]})
        written.append(SERIES[0] | {"field": field, "time": time, "value": 7})
    frame = pd.DataFrame(written, dtype=object).astype({"time": "int64"})
    return frame.drop_duplicates(["host", "field", "time"], keep="last").sort_values(["time", "host"])


def random_query(random: Random, zone: str, day: str) -> dict[str, Any]:
    start = random_time(random, day)
    query: dict[str, Any] = {
        "zone": zone,
        "every": random.choice([*MINUTES, *PERIODS]),
        "aggregates": tuple(random.sample(AGGREGATES, 3)),
        "fill": random.choice(["none", "null", "previous", "previous", "linear", "linear", -1.5]),
        "by": random.choice([None, None, ("dc",), ()]),
        "fields": random.choice([(), ("counter", "rare")]),
        "start": start,
        "end": start + random.choice([1, 60, 600, 3000, 6000]) * MINUTE_MS,
    }
    if query["fill"] == "none":
        query.pop(random.choice(["start", "end", "fields"]))
    return query


def has_levels(points: pd.DataFrame, query: dict[str, Any]) -> bool:
    """Whether the time range has a level that is a number. Otherwise a query may find only strings, and be refused."""
    is_inside = points["time"].between(query.get("start", -np.inf), query.get("end", np.inf), inclusive="left")
    return (is_inside & (points["field"] == "level") & (points["value"] != "offline")).any()


def aggregated(rows: pd.DataFrame, name: str) -> pd.Series[Any]:
    """Return an aggregate of one field and group, by side of the time range (-1, 0, 1) and window."""
    keys = ["side", "window"]
    if name in OF_ANY_VALUE:
        return rows.groupby(keys)["value"].agg(name)
    rows = rows[rows["value"] != "offline"].astype({"value": float})
    if name in ("increase", "rate", "delta"):
        steps = rows.groupby("host")[["value", "time"]].diff()
        grown = steps["value"] if name == "delta" else steps["value"].mask(steps["value"] < 0, rows["value"])
        rows = rows.assign(grown=grown, seconds=steps["time"] / 1000).dropna()
        totals = rows.groupby([*keys, "host"])[["grown", "seconds"]].sum()
        return (totals["grown"] / totals["seconds"] if name == "rate" else totals["grown"]).groupby(keys).sum()
    values = rows.groupby(keys)["value"]
    if name == "stddev":
        return values.std(ddof=0)
    return values.quantile(float(name[1:]) / 100) if name[0] == "p" else values.agg({"avg": "mean"}.get(name, name))


def filled(values: pd.Series[Any], windows: pd.Index[int], fill: Any) -> dict[int, Any]:
    """Return the values of the windows in the time range."""
    axis = pd.MultiIndex.from_product([[0], windows], names=["side", "window"])
    whole = values.reindex(values.index.union(axis).sort_values())
    if fill == "previous":
        whole = whole.ffill()
    elif fill == "linear":
        numbers = pd.to_numeric(whole, errors="coerce")
        # Where the range cuts a window, its parts outside come just before and after it, and the earlier is nearer.
        nudges = {-1: -(2.0**-80), 0: 0, 1: 2.0**-16}
        numbers.index = pd.Index([window - windows[0] + nudges[side] for side, window in whole.index])
        line = numbers.interpolate("index", limit_area="inside").to_numpy()
        whole = whole.where(whole.notna() | whole.ffill().eq("offline") | whole.bfill().eq("offline"), line)
    elif not isinstance(fill, str):
        whole = whole.fillna(fill)
    rows = whole.dropna().reset_index().itertuples(index=False, name=None)
    return {window: value for side, window, value in rows if side == 0}


def expected(points: pd.DataFrame, query: dict[str, Any], starts: pd.Index[int]) -> Cells:
    start, end, fill = query.get("start", -np.inf), query.get("end", np.inf), query["fill"]
    side = (points["time"] >= end).astype(int) - (points["time"] < start).astype(int)
    points = points.assign(side=side, window=starts[starts.searchsorted(points["time"], side="right") - 1])
    windows = starts[max(int(starts.searchsorted(start, side="right")) - 1, 0) : int(starts.searchsorted(end))]
    by = ("dc", "host") if query["by"] is None else query["by"]
    points["group"] = [" ".join(row[tag] for tag in by) for row in points.to_dict("records")]
    cells: Cells = {}
    for (group, field), rows in points.groupby(["group", "field"]):
        if field in (query.get("fields") or FIELDS):
            for name in query["aggregates"]:
                how = "none" if name == "count" or not isinstance(fill, str) else fill
                values = filled(aggregated(rows, name), windows, how)
                cells |= {(str(group), f"{field}_{name}", window): value for window, value in values.items()}
    return cells


def cells_of(found: list[dict[str, Any]], fill: Any) -> Cells:
    """Return the values of a result, without what stands for no value: null, a count of 0, the number to fill with."""
    return {
        (" ".join(series["tags"].values()), column, time): value
        for series in found
        for column, values in series["values"].items()
        for time, value in zip(series["time"], values, strict=True)
        if value not in (None, fill) and not (value == 0 and column.endswith("_count"))
    }


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
async def test_windows_have_what_pandas_computes_of_all_points(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    if seed % 4:
        lower_thresholds(monkeypatch)
    random, (zone, day) = Random(seed), CHANGES[seed % len(CHANGES)]
    async with SeriesNode() as node:
        points = await write_points(node, random, day)
        for _ in range(QUERIES):
            query = random_query(random, zone, day)
            starts = edges(zone, day, query["every"])
            try:
                found = await node.find("points", **query)
            except ThemisServerError as error:
                if "needs numbers, but 'level'" not in error.detail or has_levels(points, query):
                    raise
                continue
            assert cells_of(found, query["fill"]) == pytest.approx(expected(points, query, starts), abs=1e-5), query
            for series in found if query["fill"] != "none" else ():
                first = starts[starts <= query["start"]][-1]
                assert series["time"] == starts[(starts >= first) & (starts < query["end"])].to_list(), query
                if query["fill"] == -1.5:
                    assert all(None not in values for name, values in series["values"].items() if "level" not in name)


@pytest.mark.parametrize("zone", ["Europe/Berlin", "America/New_York", "Asia/Kolkata"])
async def test_hours_of_a_year_are_those_of_polars(zone: str) -> None:
    times = list(range(20_089 * DAY_MS, 20_454 * DAY_MS, 50 * MINUTE_MS))
    moments = pl.Series(times).cast(pl.Datetime("ms", "UTC")).dt.convert_time_zone(zone)
    async with SeriesNode() as node:
        await node.write("points", {}, times, n=[1] * len(times))
        for every in ("1h", "6h", "12h"):
            counts = moments.dt.truncate(every).dt.epoch("ms").value_counts().sort("")
            (found,) = await node.find("points", every=every, zone=zone, aggregates=("count",))
            assert list(zip(found["time"], found["values"]["n_count"], strict=True)) == counts.rows()
