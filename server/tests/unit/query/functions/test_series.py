from __future__ import annotations

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number, QueryError
from themis_server.query.store import SeriesPoints
from themis_server.timeseries.times import TIME_MAX, TIME_MIN


@pytest.fixture
def store() -> MemoryStore:
    store = MemoryStore()
    store.create("cpu", model="timeseries")
    store.series = [
        SeriesPoints({"host": "a"}, [1000, 2000], {"usage": [1.5, None], "note": ["x", "y"]}),
        SeriesPoints({"host": "b"}, [1000], {}),
    ]
    return store


def test_points_are_rows_with_their_tags(store: MemoryStore) -> None:
    found = run_query(
        'FOR p IN POINTS(cpu, 1, "1970-01-01T00:00:09Z", {host: ["a", "b"], dc: "x"}) RETURN p', store
    ).rows

    assert found == [
        {"host": "a", "time": 1000, "usage": 1.5, "note": "x"},
        {"host": "a", "time": 2000, "usage": None, "note": "y"},
        {"host": "b", "time": 1000},
    ]
    assert store.asked == [f"{{'host': ('a', 'b'), 'dc': ('x',)}} of cpu from {10**6} to {9 * 10**9}"]


def test_no_tag_or_field_is_hidden_by_another_of_its_name(store: MemoryStore) -> None:
    store.series = [
        SeriesPoints({"user": "a", "time": "late"}, [1], {"user": ["x"], "user_1": [7], "time": [0.5]}),
        SeriesPoints({"user": "b"}, [2], {}),
    ]
    assert run_query("FOR p IN POINTS(cpu) RETURN p", store).rows == [
        {"time": 1, "time_1": 0.5, "time_2": "late", "user": "x", "user_1": 7, "user_2": "a"},
        {"time": 2, "user_2": "b"},
    ]


def test_an_infinity_is_null_with_a_warning(store: MemoryStore) -> None:
    store.series = [SeriesPoints({}, [1, 2], {"v": ["-Infinity", 1.5]}, infinite_fields=("v",))]
    told = run_query("FOR p IN POINTS(cpu) RETURN p.v", store)
    assert (told.rows, told.warnings) == ([None, 1.5], [Number.NUMBER_OUT_OF_RANGE])


def test_without_limits_all_points_are_requested(store: MemoryStore) -> None:
    assert run_query('RETURN LENGTH(POINTS("cpu"))', store).rows == [3]
    assert store.asked == [f"{{}} of cpu from {TIME_MIN} to {TIME_MAX}"]


@pytest.mark.parametrize(
    "arguments",
    ["cpu, 'soon'", "cpu, null, []", "cpu, 1, 2, {host: 7}", "cpu, 1, 2, null, {step: '5m'}", "cpu, 1, 2, {}, 'avg'"],
)
def test_what_cannot_be_is_null_with_a_warning(store: MemoryStore, arguments: str) -> None:
    told = run_query(f"RETURN POINTS({arguments})", store)
    assert (told.rows, told.warnings) == ([None], [Number.FUNCTION_ARGUMENT_TYPE_MISMATCH])


def test_a_loop_over_points_says_which_option_is_wrong(store: MemoryStore) -> None:
    with pytest.raises(QueryError, match=r"POINTS: .*`step`"):
        run_query("FOR p IN POINTS(cpu, 1, 2, null, {step: '5m'}) RETURN p", store)


@pytest.mark.parametrize(
    ("unit", "per_second"), [("null", 1000), ("{unit: 's'}", 1), ("{unit: @unit}", 10**6), ("@options", 10**6)]
)
@pytest.mark.parametrize(
    "bound",
    ["@at", "DATE_TIMESTAMP(@at)", "DATE_ADD(@at, 0, 'day')", "FIRST([@at])", "@number", "DATE_ISO8601(@at) - 0"],
)
def test_the_time_of_a_point_compares_by_time(store: MemoryStore, unit: str, per_second: int, bound: str) -> None:
    store.series = [SeriesPoints({}, [n * per_second for n in (1, 2, 3)], {"v": [1, 2, 3]})]
    given = {"at": "1970-01-01T01:00:02+01:00", "number": 2 * per_second, "unit": "us", "options": {"unit": "us"}}
    loop = f"FOR p IN POINTS(cpu, null, null, null, {unit})"
    params = {name: value for name, value in given.items() if f"@{name}" in loop + bound}

    for condition, expected in {
        f"< {bound}": [1],
        f">= {bound}": [2, 3],
        f"== {bound}": [2],
        f"IN [{bound}]": [2],
    }.items():
        assert run_query(f"{loop} FILTER p.time {condition} RETURN p.v", store, params).rows == expected, condition
    assert run_query(f"{loop} COLLECT AGGREGATE t = MIN(p.time) RETURN t < {bound}", store, params).rows == [True]


def test_the_time_of_a_point_compares_with_all_its_digits(store: MemoryStore) -> None:
    store.series = [SeriesPoints({}, [1772366400000, 1772366400000.5, 1772366400000.501], {"v": [1, 2, 3]})]

    found = run_query('FOR p IN POINTS(cpu) FILTER p.time >= "2026-03-01T12:00:00.000500000Z" RETURN p.v', store)

    assert found.rows == [2, 3]
