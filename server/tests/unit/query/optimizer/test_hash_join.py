"""Joins give the same rows in any join order, on any values and with any filters."""

from __future__ import annotations

from random import Random
from typing import Any, Final

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import NOW_MS, ClusterStore, rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.engine import Statement, explain
from themis_server.query.optimizer.join_ordering import LARGEST_FIRST

_FIELDS: Final = ("a", "b", "c")
_VALUES: Final = (None, 0, 1, 2, True, "1", [1], {"x": 1})
_RULES: Final = ("join-by-value", "filter-before-joining", "match-before-joining", LARGEST_FIRST)


def join_store(places: int = 1, *, has_columns: bool = False) -> MemoryStore:
    """Return a store with collections of different sizes, whose documents share values of all kinds."""
    store = MemoryStore() if places == 1 else ClusterStore(places)
    store.has_columns = has_columns
    for name, count in (("few", 3), ("some", 8), ("many", 20)):
        documents = []
        for at in range(count):
            values = [_VALUES[(at * (place + 2) + place) % len(_VALUES)] for place in range(len(_FIELDS))]
            documents.append({"_key": f"{name}{at}", "n": at, **dict(zip(_FIELDS, values, strict=True))})
        store.create(name, documents)
    return store


@st.composite
def joins(draw: st.DrawFn) -> str:
    """Write a query that joins two to four collections, mostly into groups."""
    text, names = [], list[str]()
    for name in "wxyz"[: draw(st.integers(2, 4))]:
        text.append(f"FOR {name} IN {draw(st.sampled_from(['few', 'some', 'many']))}")
        names.append(name)
        for _ in range(draw(st.integers(0, 3))):
            one = f"{name}.{draw(st.sampled_from(_FIELDS))}"
            other = f"{draw(st.sampled_from(names))}.{draw(st.sampled_from(_FIELDS))}"
            value = draw(st.sampled_from(["1", "null", "true", "'1'", "[1]", f"{name}.n"]))
            operator = draw(st.sampled_from(["==", "<", "IN", "LIKE"]))
            text.append(f"FILTER {draw(st.sampled_from([f'{one} == {other}'] * 3 + [f'{one} {operator} {value}']))}")
        if draw(st.integers(0, 5)) == 0:
            text.append(f"LET {name}{name} = {name}.n + 1")
    some, other = draw(st.sampled_from(names)), draw(st.sampled_from(names))
    key = f"{some}.{draw(st.sampled_from(_FIELDS))}"
    ending = draw(
        st.sampled_from(
            [
                f"RETURN [{', '.join([f'{name}.n' for name in names])}]",
                f"RETURN {{{some}}}",
                f"COLLECT key = {key} WITH COUNT INTO n RETURN [key, n]",
                f"COLLECT key = {key} AGGREGATE s = SUM({other}.n), m = MAX({other}.a) RETURN [key, s, m]",
                f"COLLECT key = {key} AGGREGATE u = SORTED_UNIQUE({other}.b) RETURN [key, u]",
                f"COLLECT AGGREGATE s = AVG({some}.n * {other}.n), n = COUNT() RETURN [s, n]",
                f"COLLECT key = {key} INTO group = {other}.n RETURN [key, SORTED(group)]",
            ]
        )
    )
    return f"{' '.join(text)} {ending}"


def outcome(text: str, *rules: str, places: int = 1, has_columns: bool = False) -> list[bytes]:
    found = run_query(text, join_store(places, has_columns=has_columns), rules=rules)
    return sorted(msgspec.json.encode(row, order="sorted") for row in found.rows)


@pytest.mark.slow
@settings(max_examples=300, deadline=None)
@given(joins())
def test_joins_come_out_as_without_any_rule(text: str) -> None:
    plain = outcome(text, "-all")
    assert outcome(text) == plain
    assert outcome(text, has_columns=True) == plain
    assert outcome(text, places=3) == plain


@pytest.mark.slow
@pytest.mark.parametrize("rule", _RULES)
@settings(max_examples=60, deadline=None)
@given(text=joins())
def test_each_rule_can_be_switched_off(rule: str, text: str) -> None:
    assert outcome(text, f"-{rule}") == outcome(text)


def explained(text: str, store: MemoryStore) -> tuple[str, list[str]]:
    told = explain(Statement(text), store, now_ms=NOW_MS, random=Random(7))
    return told.text, told.rules


def test_the_largest_collection_is_scanned_and_the_others_are_probed() -> None:
    text = "FOR f IN few FOR m IN many FILTER m.a == f.a && m.n > 5 COLLECT a = f.a WITH COUNT INTO n RETURN [a, n]"

    plan, rules = explained(text, join_store())

    assert plan.index("FOR m IN many") < plan.index("FOR f IN few")
    assert "full scan of 20 documents, only a, n, semi-join filter on a" in plan
    assert LARGEST_FIRST in rules


@pytest.mark.parametrize(
    "text",
    [
        "FOR f IN few FOR m IN many FILTER m.a == f.a RETURN m.n",
        "FOR f IN few FOR m IN many FILTER m.a == f.a COLLECT a = f.a INTO g RETURN g",
        "FOR f IN few FOR m IN many FILTER m.a == f.a COLLECT a = f.a AGGREGATE n = PUSH(m.n) RETURN n",
        "FOR f IN few FILTER f._key == 'few1' FOR m IN many FILTER m.a == f.a COLLECT a = f.a RETURN a",
        "FOR f IN few LET x = f.n * 2 FOR m IN many FILTER m.a == x COLLECT a = f.a RETURN a",
    ],
)
def test_the_order_stays_where_it_shows_or_where_few_documents_are_looked_up(text: str) -> None:
    plan, rules = explained(text, join_store())

    assert plan.index("FOR f IN few") < plan.index("FOR m IN many")
    assert LARGEST_FIRST not in rules


def test_build_side_filters_are_applied_once() -> None:
    text = "FOR f IN few FOR m IN many FILTER m.a == f.a && m.n > 5 RETURN m.n"

    plan, rules = explained(text, join_store())

    assert "applied while building the hash table" in plan
    assert "filter-before-joining" in rules


@pytest.mark.parametrize("value", _VALUES)
def test_values_of_every_kind_can_be_joined(value: Any) -> None:
    store = MemoryStore()
    store.create("one", [{"_key": "1", "v": value, "w": 1}])
    store.create("other", [{"_key": str(at), "v": other, "w": 1} for at, other in enumerate(_VALUES)])

    assert rows("FOR o IN one FOR p IN other FILTER p.v == o.v RETURN p.v", store) == [value]
    assert rows("FOR o IN one FOR p IN other FILTER p.v == o.v && o.w == p.w RETURN p.v", store) == [value]


@pytest.mark.parametrize("has_columns", [False, True])
@pytest.mark.parametrize("wanted", [[True], [False, 1], [0, 1.0], [None, [1], {"x": 1}, "1"]], ids=str)
def test_a_long_join_matches_values_of_every_kind_with_their_equals(wanted: list[Any], has_columns: bool) -> None:
    """The compiled reader begins to leave out documents after some hundreds."""
    values = [*_VALUES, False]
    store = MemoryStore()
    store.has_columns = has_columns
    store.create("long", [{"_key": f"k{n}", "n": n, "v": values[n % len(values)]} for n in range(900)])
    store.create("short", [{"_key": f"k{n}", "v": value} for n, value in enumerate(wanted)])

    found = rows("FOR a IN long FOR b IN short FILTER b.v == a.v RETURN a.n", store)

    typed = [(isinstance(value, bool), value) for value in wanted]
    expected = [n for n in range(900) if (isinstance(values[n % 9], bool), values[n % 9]) in typed]
    assert sorted(found) == expected
