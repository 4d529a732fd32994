from __future__ import annotations

import math
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.timeseries.grids import InvalidWindow, WindowSize, parse_window_size
from themis_server.timeseries.merging import within
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.timeseries.windows import Aggregate, WindowAggregation, WindowQuery

SECOND = 10**9
SUM = Aggregate("sum", "v")
NUMBERS = ("count", "sum", "avg", "min", "max", "first", "last", "stddev", "p50", "p90", "p99.9")


class Query(NamedTuple):
    """The columns of a result, and the other parameters of a `WindowQuery`."""

    wanted: dict[str, Aggregate]
    every: WindowSize = None
    start: int | None = None
    end: int | None = None
    fill: Any = "none"
    by: tuple[str, ...] | None = None


def aggregate_windows(some: list[Series], query: Query) -> list[Series]:
    """Aggregate whole series, as one chunk in the time range and one on each side of it."""

    def between(start: int, end: int) -> dict[int, Points]:
        parts = [within(one.points, start, end) for one in some]
        return {number: points for number, points in enumerate(parts) if len(points.times)}

    functions = tuple(function for function, _ in query.wanted.values())
    aggregation = WindowAggregation([one.tags for one in some], WindowQuery(functions, *query[1:]), 1 << 30)
    start, end = TIME_MIN if query.start is None else query.start, TIME_MAX if query.end is None else query.end
    aggregation.add(between(start, end))
    aggregation.add_outside(between(TIME_MIN, start), is_before=True)
    aggregation.add_outside(between(end, TIME_MAX), is_before=False)
    return aggregation.results(query.wanted, sorted(aggregation.fields))


def series(times: list[int], tags: dict[str, str] | None = None, **fields: list[Any]) -> Series:
    """Return a series; None is a value that is not there."""
    columns = {}
    for name, values in fields.items():
        known = [value for value in values if value is not None]
        kind = object if any(isinstance(value, str) for value in known) else np.array(known).dtype
        present = np.array([value is not None for value in values])
        filler = known[0] if known else 0
        filled = np.array([filler if value is None else value for value in values], kind)
        columns[name] = Column(filled, None if present.all() else present)
    return Series(tags or {}, Points(np.array(times, np.int64), columns))


def rows(answer: Series) -> list[tuple[Any, ...]]:
    """Return an answer as (time, value, value, ...); None is a value that is not there."""
    points = answer.points
    columns = [
        [
            value if column.present is None or column.present[row] else None
            for row, value in enumerate(column.values.tolist())
        ]
        for column in points.fields.values()
    ]
    return list(zip(points.times.tolist(), *columns, strict=True))


def aggregate(
    some: Series | list[Series], every: WindowSize, *functions: str, field: str = "v", **others: Any
) -> list[list[tuple[Any, ...]]]:
    wanted = {function: Aggregate(function, field) for function in functions}
    given_series = [some] if isinstance(some, Series) else some
    return [rows(answer) for answer in aggregate_windows(given_series, Query(wanted, every, **others))]


values = st.integers(-(2**62), 2**62) | st.none()
floats = st.floats(-1e9, 1e9).map(lambda value: round(value, 3)) | st.none()


@pytest.mark.medium
@given(
    st.dictionaries(st.integers(-500, 500), floats, min_size=1),
    st.integers(1, 200),
    st.integers(-500, 500),
    st.integers(1, 1000),
)
def test_windows_have_what_pandas_finds_in_them(
    points: dict[int, float | None], every: int, start: int, length: int
) -> None:
    times = sorted(points)
    found = aggregate(
        series(times, v=[points[time] for time in times]), every, *NUMBERS, start=start, end=start + length
    )
    column = pd.Series({time: points[time] for time in times if start <= time < start + length}, dtype=float).dropna()
    groups = column.groupby(column.index // every * every)
    expected = pd.DataFrame(
        {
            **{name: groups.agg({"avg": "mean"}.get(name, name)) for name in NUMBERS[:7]},
            "stddev": groups.std(ddof=0),
            **{f"p{share}": groups.quantile(share / 100) for share in (50, 90, 99.9)},
        }
    )
    assert [row[0] for row in (found[0] if found else [])] == expected.index.to_list()
    for row, wanted in zip(found[0] if found else [], expected.itertuples(index=False), strict=True):
        assert row[1:] == pytest.approx(tuple(wanted), rel=1e-9, abs=1e-5)


@pytest.mark.medium
@given(st.dictionaries(st.integers(0, 100), values, min_size=1), st.integers(1, 50))
def test_integers_stay_exact(points: dict[int, int | None], every: int) -> None:
    times = sorted(points)
    found = aggregate(series(times, v=[points[time] for time in times]), every, "sum", "min", "max", "first", "last")
    parts: dict[int, list[int]] = {}
    for time in times:
        value = points[time]
        if value is not None:
            parts.setdefault(time // every * every, []).append(value)
    expected = [(at, sum(part), min(part), max(part), part[0], part[-1]) for at, part in parts.items()]
    if all(abs(row[1]) < 2**63 for row in expected):
        assert (found[0] if found else []) == expected
    else:
        assert [row[1] for row in found[0]] == pytest.approx([row[1] for row in expected])
        assert [row[2:] for row in found[0]] == [row[2:] for row in expected]


@pytest.mark.parametrize(
    ("every", "rule"), [("1d", "D"), ("1w", "W-MON"), ("1mo", "MS"), ("3mo", "QS"), ("1y", "YS"), ("6h", "6h")]
)
def test_days_weeks_and_months_are_those_of_a_time_zone(every: str, rule: str) -> None:
    zone = "Europe/Berlin" if every != "6h" else "Asia/Kolkata"
    moments = pd.date_range("2023-02-11", "2025-03-01", freq="7h", tz="UTC")
    times = moments.as_unit("ns").asi8.tolist()
    sizes = pd.Series(1, moments.tz_convert(zone)).resample(rule, closed="left", label="left").sum()
    expected = [(pd.Timestamp(str(moment)).value, size) for moment, size in sizes.items() if size]
    assert aggregate(series(times, v=[1] * len(times)), parse_window_size(every, zone), "count") == [expected]


def test_long_series_have_what_pandas_finds_whether_their_times_are_alike_or_not() -> None:
    random = np.random.default_rng(1)
    columns = [pd.Series(random.integers(0, 99, 800), np.arange(800) * step) for step in (3, 3, 40, 3)]
    found = aggregate([series(column.index.to_list(), v=column.to_list()) for column in columns], 25, "sum")
    assert found == [list(column.groupby(column.index // 25 * 25).sum().items()) for column in columns]


@pytest.mark.medium
@pytest.mark.parametrize("every", [1, 2, 5, 8, 9, 7 * 11])
def test_many_long_series_have_to_the_last_bit_what_each_has_alone(every: int) -> None:
    random = np.random.default_rng(every)
    shared = np.arange(1440)
    some = [Series({}, Points(shared, {"v": Column(random.normal(size=1440))})) for _ in range(60)]
    some[30].points.fields["v"].values[7] = math.nan
    # Series that are taken together are pooled the other way; one point more keeps the windows from being alike.
    longer = [series([*range(1440), 10**6], v=[*one.points.fields["v"].values.tolist(), 0.0]) for one in some]
    alone = [aggregate([one, series([-1], v=[0.0])], every, *NUMBERS, by=())[0][1:-1] for one in longer]
    assert aggregate(some, every, *NUMBERS) == alone


def test_integers_beside_floats_are_floats_however_many_series_lie_between() -> None:
    times = list(range(1000))
    some = [*(series(times, v=[2**53 + 1] * 1000) for _ in range(40)), series(times, v=[0.5] * 1000)]
    assert aggregate(some, None, "last") == [*[[(0, float(2**53))]] * 40, [(0, 0.5)]]
    assert aggregate([*some[:40], series(times, v=[True] * 1000)], None, "last")[-1][0][1] is True


def test_a_window_has_its_start_and_not_its_end() -> None:
    points = series([0, 9, 10, 19, 20], v=[1, 2, 3, 4, 5])
    assert aggregate(points, 10, "sum") == [[(0, 3), (10, 7), (20, 5)]]
    assert aggregate(points, 10, "sum", start=9, end=20) == [[(0, 2), (10, 7)]]
    assert aggregate(points, None, "sum", "count") == [[(0, 15, 5)]]
    assert aggregate(points, 10, "sum", start=21, end=30) == []


def test_strings_and_booleans_have_first_last_and_count() -> None:
    points = series([1, 2, 3, 11], text=["a", None, "c", "d"], on=[True, False, None, None])
    assert aggregate(points, 10, "first", "last", "count", field="text") == [[(0, "a", "c", 2), (10, "d", "d", 1)]]
    assert aggregate(points, 10, "first", "last", "count", field="on") == [[(0, True, False, 2)]]
    with pytest.raises(InvalidWindow, match="avg needs numbers"):
        aggregate(points, 10, "avg", field="text")
    with pytest.raises(InvalidWindow, match="rate needs numbers"):
        aggregate(points, 10, "rate", field="on")


@pytest.mark.parametrize(
    ("fill", "expected"),
    [
        ("none", [(10, 1), (40, 4)]),
        ("null", [(0, None), (10, 1), (20, None), (30, None), (40, 4), (50, None)]),
        ("previous", [(0, None), (10, 1), (20, 1), (30, 1), (40, 4), (50, 4)]),
        ("linear", [(0, None), (10, 1), (20, 2), (30, 3), (40, 4), (50, None)]),
        (0, [(0, 0), (10, 1), (20, 0), (30, 0), (40, 4), (50, 0)]),
        (0.5, [(0, 0.5), (10, 1), (20, 0.5), (30, 0.5), (40, 4), (50, 0.5)]),
    ],
)
def test_gaps_are_filled_as_requested(fill: Any, expected: list[Any]) -> None:
    points = series([12, 45], v=[1, 4])
    assert aggregate(points, 10, "max", start=5, end=60, fill=fill) == [expected]


def test_nothing_is_carried_from_one_series_to_the_next() -> None:
    two = [series([5], {"host": "a"}, v=[1]), series([25], {"host": "b"}, v=[2])]
    assert aggregate(two, 10, "last", fill="previous") == [[(0, 1), (10, 1), (20, 1)], [(0, None), (10, None), (20, 2)]]
    assert aggregate(two, 10, "last", fill="linear") == [
        [(0, 1), (10, None), (20, None)],
        [(0, None), (10, None), (20, 2)],
    ]


def test_the_count_of_a_gap_is_0_and_a_text_is_carried() -> None:
    points = series([5, 25], v=["a", "b"])
    assert aggregate(points, 10, "count", "last", fill="previous") == [[(0, 1, "a"), (10, 0, "a"), (20, 1, "b")]]
    assert aggregate(points, 10, "last", fill=7) == [[(0, "a"), (10, None), (20, "b")]]


def test_a_counter_that_falls_was_reset() -> None:
    points = series([second * SECOND for second in (0, 10, 20, 30, 40)], v=[100, 160, 20, 50, 80])
    assert aggregate(points, 20 * SECOND, "increase", "rate", "delta") == [
        [(0, 60, 6.0, 60), (20 * SECOND, 50, 2.5, -110), (40 * SECOND, 30, 3.0, 30)]
    ]


@pytest.mark.medium
@given(st.lists(st.integers(0, 1000), min_size=2, max_size=50), st.integers(1, 60), st.integers(1, 40))
def test_increases_of_windows_sum_up_to_what_was_counted(steps: list[int], every: int, start: int) -> None:
    counted = np.cumsum(steps).tolist()
    points = series(list(range(len(steps))), v=counted)
    assert sum(row[1] for part in aggregate(points, every, "increase") for row in part) == counted[-1] - counted[0]
    later = aggregate(points, every, "increase", start=start)
    assert sum(row[1] for part in later for row in part) == sum(steps[start:])


def test_series_that_share_tags_are_grouped() -> None:
    some = [
        series([0, 10], {"host": "a", "core": "0"}, v=[1, 2]),
        series([0, 12], {"host": "b", "core": "0"}, v=[10, 20]),
        series([5, 11], {"host": "a", "core": "1"}, v=[3, 4]),
    ]
    wanted = {"middle": Aggregate("p50", "v"), "last": Aggregate("last", "v"), "more": Aggregate("increase", "v")}
    answer = aggregate_windows(some, Query(wanted, 10, by=("host",)))
    assert [one.tags for one in answer] == [{"host": "a"}, {"host": "b"}]
    assert [rows(one) for one in answer] == [
        [(0, 2.0, 3, None), (10, 3.0, 4, 2)],
        [(0, 10.0, 10, None), (10, 20.0, 20, 10)],
    ]
    assert aggregate(some, None, "count", "rate", by=()) == [[(0, 6, pytest.approx(1e8 + 10 / 12 * 1e9 + 1 / 6 * 1e9))]]
    assert [one.tags for one in aggregate_windows(some, Query(wanted, 10, by=("rack", "host")))] == [
        {"host": "a"},
        {"host": "b"},
    ]


@pytest.mark.medium
@given(
    st.lists(
        st.tuples(st.sampled_from("abc"), st.dictionaries(st.integers(0, 60), st.integers(-100, 100), min_size=1)),
        min_size=1,
    )
)
def test_percentiles_of_groups_are_those_of_all_their_points(parts: list[tuple[str, dict[int, int]]]) -> None:
    some = [series(sorted(points), {"tag": tag}, v=[points[time] for time in sorted(points)]) for tag, points in parts]
    table = pd.DataFrame([(tag, time // 20 * 20, value) for tag, points in parts for time, value in points.items()])
    expected = table.groupby([0, 1])[2].quantile(0.9)
    answer = aggregate_windows(some, Query({"p": Aggregate("p90", "v")}, 20, by=("tag",)))
    found = {(one.tags["tag"], time): value for one in answer for time, value in rows(one)}
    assert found == pytest.approx(expected.to_dict())


def test_fields_that_only_some_series_have_leave_gaps() -> None:
    some = [series([0, 10], {"host": "a"}, v=[1, 2]), series([0], {"host": "b"}, other=[5])]
    wanted = {"v": Aggregate("sum", "v"), "other": Aggregate("max", "other"), "no": Aggregate("count", "nowhere")}
    answer = aggregate_windows(some, Query(wanted, 10))
    assert [rows(one) for one in answer] == [[(0, 1, None, 0), (10, 2, None, 0)], [(0, None, 5, 0)]]


def test_series_are_grouped_by_any_value_of_their_documents() -> None:
    racks: list[Any] = [["a", "b"], {"row": 1}, ["a", "b"], True, 1, None]
    answer = aggregate_windows([series([0], {"rack": rack}, v=[1]) for rack in racks], Query({"n": SUM}, by=("rack",)))
    assert [(one.tags.get("rack"), rows(one)[0][1]) for one in answer] == [
        (["a", "b"], 2),
        *[(rack, 1) for rack in ({"row": 1}, True, 1, None)],
    ]


def test_points_may_be_centuries_apart() -> None:
    points = series([-(2**62) - 2**61, 2**62 + 2**61], v=[0, 12])
    assert aggregate(points, None, "rate")[0][0][1] == pytest.approx(12 / (3 * 2**62 / SECOND), abs=0, rel=1e-9)
    assert aggregate(points, 1, "last", start=0, end=1, fill="linear") == [[(0, 6)]]


def test_infinities_are_values() -> None:
    points = series([0, 1, 2], v=[-math.inf, 1.0, math.inf])
    assert aggregate(points, 10, "p0", "p25", "p50", "p75", "max") == [
        [(0, -math.inf, -math.inf, 1.0, math.inf, math.inf)]
    ]


def test_nan_is_no_value() -> None:
    points = series([0, 1, 2], v=[1.0, math.nan, 3.0])
    assert aggregate(points, 10, "count", "avg", "last", "increase") == [[(0, 2, 2.0, 3.0, 2.0)]]


@pytest.mark.parametrize(
    ("query", "complaint"),
    [
        (Query({"x": Aggregate("mean", "v")}, 10), "unknown aggregate 'mean'"),
        (Query({"x": Aggregate("p101", "v")}, 10), "unknown aggregate 'p101'"),
        (Query({}, 10), "no aggregate"),
        (Query({"x": Aggregate("sum", "v")}, 0), "between 1 nanosecond"),
        (Query({"x": Aggregate("sum", "v")}, 10, start=5, end=5), "must be before its end"),
        (Query({"x": Aggregate("sum", "v")}, 1, start=0, end=10**12, fill="null"), "limit 1000000"),
    ],
)
def test_an_invalid_window_query_is_explained(query: Query, complaint: str) -> None:
    with pytest.raises(InvalidWindow, match=complaint):
        aggregate_windows([series([0, 10], v=[1, 2])], query)


@pytest.mark.parametrize(
    ("text", "length"), [("5m", 300 * SECOND), ("1h30m", 5400 * SECOND), ("10us", 10_000), ("250ms", SECOND // 4)]
)
def test_durations_are_parsed(text: str, length: int) -> None:
    assert parse_window_size(text) == length


@pytest.mark.parametrize("text", ["", "5", "m", "5 m", "1d12h", "-5m", "1.5h", "5x", "1D"])
def test_invalid_durations_are_rejected(text: str) -> None:
    with pytest.raises(InvalidWindow):
        parse_window_size(text)


@pytest.mark.parametrize("zone", ["Europe/Atlantis", "", "../x", "/etc/passwd", "a\0b"])
def test_a_time_zone_has_to_exist(zone: str) -> None:
    with pytest.raises(InvalidWindow, match="time zone"):
        parse_window_size("1d", zone)
