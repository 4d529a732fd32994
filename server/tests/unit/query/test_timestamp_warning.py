"""Comparing two spellings of a time warns, whichever access path does it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from server.tests.unit.query.helpers import ClusterStore, run_query
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.errors import Number

pytestmark = pytest.mark.medium

SHORT, LONG = "2026-05-04T00:00:00.000Z", "2026-05-04T00:00:00.000000000Z"
LOCAL, DATE = SHORT[:-1], SHORT[:10]


def _stores(stored: str, other: str) -> Iterator[tuple[MemoryStore, dict[str, Any]]]:
    plain, columnar, indexed, cluster, sharded = (*[MemoryStore() for _ in range(3)], ClusterStore(3), ShardedStore())
    for store in (plain, columnar, indexed, cluster, sharded):
        store.create("sales", [{"_key": f"k{n}", "at": None if n else stored} for n in range(30)])
        store.create("days", [{"_key": "k", "at": other}])
    columnar.has_columns = True
    indexed.index("sales", "at")
    sharded.index("sales", "at")
    yield from [(store, {}) for store in (plain, columnar, indexed, cluster)]
    yield sharded.build(), {"scatters": True}


@pytest.mark.parametrize(
    "rest",
    [
        "FILTER s.at >= @t RETURN s",
        "FILTER s.at > '2026' && s.at <= @t RETURN s.at",
        "FILTER s.at >= @t SORT s.at LIMIT 1 RETURN s",
        "FILTER s.at >= @t COLLECT WITH COUNT INTO n RETURN n",
        "FILTER s.at == @t COLLECT WITH COUNT INTO n RETURN n",
        "FILTER s.at == @t RETURN s",
        "FILTER s.at == LITERAL RETURN @t",
        "FILTER s.at IN [LITERAL] RETURN @t",
        "FILTER s.at IN [@t] RETURN s",
        "FILTER s.at >= CONCAT(@t, '') RETURN s",
        "FILTER IN_RANGE(s.at, @t, '2027', true, false) RETURN s",
        "FILTER [s.at] ANY == @t RETURN s",
        "FOR d IN days FILTER d.at == s.at RETURN @t",
        "FOR t IN [s.at, @t] SORT t RETURN t",
    ],
)
def test_only_different_formats_warn(rest: str) -> None:
    mixed = [(LONG, SHORT), (SHORT, LONG), (LOCAL, SHORT), (SHORT, LOCAL), (LONG[:-1], LONG), (LONG, LONG[:-1])]
    for stored, other in [*mixed, (SHORT, SHORT), (LONG, LONG), (LOCAL, LOCAL), ("x" * len(LONG), SHORT)]:
        text = f"FOR s IN sales {rest.replace('LITERAL', repr(other))}"
        expected = {Number.INVALID_DATE_VALUE} if (stored, other) in mixed else set()
        for number, (store, options) in enumerate(_stores(stored, other)):
            assert set(run_query(text, store, {"t": other}, **options).warnings) == expected, (stored, other, number)


@pytest.mark.parametrize("end", ["RETURN s", "COLLECT WITH COUNT INTO n RETURN n"])
@pytest.mark.parametrize("bound", ["@t", "CONCAT(@t, '')"])
def test_a_date_warns_only_where_it_is_on_the_wrong_side_of_its_midnight(bound: str, end: str) -> None:
    wrong = [(DATE, operator, midnight) for operator in (">=", "<", "==") for midnight in (SHORT, LOCAL)]
    wrong += [(midnight, operator, DATE) for operator in ("<=", ">", "==") for midnight in (SHORT, LOCAL)]
    right = [(DATE, ">", SHORT), (DATE, "<=", SHORT), (SHORT, ">=", DATE), (SHORT, "<", DATE)]
    for stored, operator, other in [*wrong, *right, (DATE, ">=", "2026-05-04T00:00:01.000Z")]:
        for number, (store, options) in enumerate(_stores(stored, other)):
            output = run_query(f"FOR s IN sales FILTER s.at {operator} {bound} {end}", store, {"t": other}, **options)
            assert bool(output.warnings) == ((stored, operator, other) in wrong), (stored, operator, other, number)


@pytest.mark.parametrize(("stored", "other"), [(LOCAL, DATE), (DATE, LOCAL), (DATE, DATE)])
@pytest.mark.parametrize(
    "rest", ["FOR d IN days FOR s IN sales FILTER s.at == d.at", "FOR s IN sales FILTER s.at IN [@t]"]
)
def test_a_date_that_misses_its_midnight_in_a_join_or_a_list_warns(rest: str, stored: str, other: str) -> None:
    for number, (store, options) in enumerate(_stores(stored, other)):
        output = run_query(f"{rest} RETURN s", store, {"t": other} if "@t" in rest else {}, **options)
        assert bool(output.warnings) == (stored != other), number


def test_a_right_result_does_not_fail_on_a_warning() -> None:
    other_day = SHORT.replace("04", "05")
    right = [(SHORT, ">=", LOCAL), (LOCAL, ">", SHORT), (LOCAL, "==", other_day), (DATE, "==", other_day)]
    for stored, operator, other in right:
        for store, options in _stores(stored, other):
            text = f"FOR s IN sales FILTER s.at {operator} @t RETURN s"
            assert len(run_query(text, store, {"t": other}, fail_on_warning=True, **options).rows) == (operator == ">=")


def test_two_parameters_warn_too() -> None:
    assert run_query("RETURN @a >= @b ? 1 : 2", params={"a": LOCAL, "b": SHORT}).warnings == [Number.INVALID_DATE_VALUE]


def test_the_warning_is_given_once_and_names_the_remedy() -> None:
    output = run_query("FOR n IN 1..5 RETURN @t < DATE_ADD('2026-05-01', n, 'day')", params={"t": LONG})

    ((_, detail),) = output.execution.run.warnings
    assert LONG in detail
    assert "themis convert" in detail


@pytest.mark.parametrize("rest", ["FILTER s.at >= @t RETURN s", "FOR t IN [s.at, @t] SORT t RETURN t"])
@pytest.mark.parametrize(("fraction", "warns"), [("000000001", True), ("001000001", False)])
def test_necessary_digits_warn_only_within_one_millisecond(rest, fraction, warns):
    for store, options in _stores(f"2026-05-04T00:00:00.{fraction}Z", SHORT):
        assert bool(run_query(f"FOR s IN sales {rest}", store, {"t": SHORT}, **options).warnings) is warns
