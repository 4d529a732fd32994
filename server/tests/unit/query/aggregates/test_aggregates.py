from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import new_run
from server.tests.unit.query.values.strategies import VALUES
from themis_server.query.aggregates import AGGREGATES
from themis_server.query.aggregates.frame import new_frame
from themis_server.query.errors import Number
from themis_server.query.values.arrays import ordered
from themis_server.query.values.order import equal
from themis_server.storage import exact_json

NAMES = sorted(AGGREGATES.keys() - {"DECIMAL_SUM"})  # which fails for arbitrary values: see test_exact_numbers.py
OF_NUMBERS = ["SUM", "AVG", "VARIANCE", "VARIANCE_SAMPLE", "STDDEV", "STDDEV_SAMPLE"]
ROWS = (
    st.lists(VALUES, max_size=50)
    | st.lists(st.none() | st.floats(-1e9, 1e9) | st.integers(-(10**9), 10**9), max_size=100)
    | st.lists(st.integers(0, 2**32 - 1), max_size=50)
)


def aggregate(name: str, *parts: list[Any]) -> Any:
    """Aggregate each partition separately, as shards do, and merge the results."""
    run = new_run()
    whole = AGGREGATES[name]()
    for part in parts:
        shard = AGGREGATES[name]()
        for value in part:
            shard.add(run, value)
        whole.merge(run, exact_json.decode(exact_json.encode(shard.partial())))
    return whole.result(run)


def alike(name: str, one: Any, two: Any) -> bool:
    """Whether results are equal, ignoring the last digits of variances and the order of UNIQUE."""
    if isinstance(one, float) and isinstance(two, float):
        return one == pytest.approx(two, rel=1e-9, abs=1e-6)
    return equal(ordered(one), ordered(two)) if name == "UNIQUE" else equal(one, two)


@pytest.mark.parametrize(
    ("names", "result"),
    [
        (["COUNT", "LENGTH", "COUNT_DISTINCT", "COUNT_UNIQUE"], 0),
        (["UNIQUE", "SORTED_UNIQUE", "PUSH"], []),
        (["MIN", "MAX", "AVERAGE", "BIT_AND", "BIT_OR", "BIT_XOR", *OF_NUMBERS], None),
    ],
)
def test_aggregates_of_no_rows_are_empty_and_their_sum_is_null(names: list[str], result: Any) -> None:
    assert [aggregate(name) for name in names] == [aggregate(name, [], []) for name in names] == [result] * len(names)


def test_nulls_are_rows_but_no_numbers() -> None:
    values = [None, 2, None, 4]

    assert aggregate("COUNT", values) == 4
    assert aggregate("AVG", values) == 3
    assert aggregate("SUM", values) == 6
    assert aggregate("SUM", [None]) == 0
    assert aggregate("MIN", values) == 2
    assert aggregate("AVG", [None]) is aggregate("MAX", [None]) is aggregate("BIT_OR", [None]) is None
    assert aggregate("UNIQUE", values) == [None, 2, 4]
    assert aggregate("COUNT_DISTINCT", values) == 3


@pytest.mark.parametrize("name", OF_NUMBERS)
@pytest.mark.parametrize("wrong", ["3", True, [3], {}])
def test_one_value_that_is_no_number_makes_the_result_null_with_one_warning(name: str, wrong: Any) -> None:
    run = new_run()
    gathered = AGGREGATES[name]()
    for value in [1, wrong, 2, wrong]:
        gathered.add(run, value)

    assert gathered.result(run) is None
    assert [number for number, _ in run.warnings] == [Number.INVALID_ARITHMETIC_VALUE]


def test_equal_values_are_one_and_true_is_not_1() -> None:
    assert aggregate("COUNT_DISTINCT", [1, 1.0, True, "1", [1], [1.0, None], {}, {"a": None}]) == 5
    assert aggregate("SORTED_UNIQUE", ["b", 2, True], [None, 2.0, "a"]) == [None, True, 2, "a", "b"]


def test_sums_are_exact_in_any_order() -> None:
    assert aggregate("SUM", [1e100, 1], [-1e100]) == aggregate("SUM", [1e100], [-1e100, 1]) == 1
    assert aggregate("SUM", [0.1] * 1000) == 100
    assert aggregate("SUM", [2**63 - 1], [2**63 - 1], [-(2**63) + 2, -(2**63) + 1]) == 1
    assert aggregate("SUM", [2**63 - 1] * 2) == 2**64 - 2
    assert aggregate("SUM", [2**64 - 1] * 2) == 2**65 - 2
    assert aggregate("SUM", [1.7e308] * 99, [-1.7e308] * 98) == 1.7e308


def test_a_result_can_be_taken_before_more_rows_come() -> None:
    run = new_run()
    pushed = AGGREGATES["PUSH"]()
    pushed.add(run, 1)
    first = pushed.result(run)
    pushed.add(run, 2)

    assert (first, pushed.result(run)) == ([1], [1, 2])


@pytest.mark.slow
@pytest.mark.parametrize("name", NAMES)
@settings(max_examples=40)
@given(rows=ROWS, data=st.data())
def test_merged_partial_states_equal_a_single_aggregate(name: str, rows: list[Any], data: st.DataObject) -> None:
    at = data.draw(st.integers(0, len(rows)))

    assert alike(name, aggregate(name, rows[:at], rows[at:]), aggregate(name, rows))


@pytest.mark.medium
@pytest.mark.parametrize("name", NAMES)
@settings(max_examples=40)
@given(rows=ROWS, moves=st.lists(st.booleans(), max_size=100))
def test_a_window_that_moved_equals_one_that_is_computed_anew(name: str, rows: list[Any], moves: list[bool]) -> None:
    run = new_run()
    frame = new_frame(AGGREGATES[name])
    first = last = 0
    for comes_in in moves:
        if comes_in and last < len(rows):
            frame.push(run, rows[last])
            last += 1
        elif first < last:
            frame.pop(run)
            first += 1

        assert alike(name, frame.result(run), aggregate(name, rows[first:last]))
