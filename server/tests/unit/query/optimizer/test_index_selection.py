"""Index selection: a matching index is used, and returns the rows of a full scan in the same order."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import people, run_by_type, run_for_comparison, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.indexes.secondary.entries import InvalidField, parse_path
from themis_server.query.engine import Statement, explain

_SCALARS = st.sampled_from([None, True, 0, 1, 1.5, 2, "", "a", "b", [1], {"x": 1}])
_DOCUMENTS = st.lists(
    st.fixed_dictionaries(
        {},
        optional={
            "a": _SCALARS,
            "b": st.fixed_dictionaries({}, optional={"c": _SCALARS}),
            "tags": st.lists(_SCALARS, max_size=3) | _SCALARS,
            "parts": st.lists(st.fixed_dictionaries({"n": _SCALARS}), max_size=2),
            "x": st.integers(0, 1),
            "_from": st.sampled_from(["people/alice", "urn:themis:document:default:people:%s", "none"]),
        },
    ),
    max_size=20,
)
_ALICE = "b6d1d3b4-5b3e-5b0c-8b5a-6f2b1a0d7c11"
_CONDITIONS = st.lists(
    st.sampled_from(
        [
            "d.a == @one", "@one == d.a", "d.a IN [@one, @two]", "d.a IN @two", "d.a < @one", "d.a >= @two",
            "@one > d.a", "d.b.c == @two", "d.b.c <= @one", "@one IN d.tags", "@one IN d.tags[*]",
            "@two IN d.parts[*].n", "d._from == 'people/alice'", "d._from IN ['people/alice', 'none']",
            "d._from == null", "d._from < 'x'", "d.a != @one", "d.a == d.b.c", "d.a > @one",
            "(d.a == @one || d.a == @two)", "(d.a < @one || d.b.c == @two)",
            "(@one IN d.tags || d.x == 1 && d.a > @two)", "(d.a == @one || d.b.c != @two)", "d.x == 1",
        ]
    ),
    min_size=1,
    max_size=3,
)  # fmt: skip
_INDEXES = st.lists(
    st.tuples(
        st.lists(st.sampled_from(["a", "b.c", "tags[*]", "_from", "x"]), min_size=1, max_size=3, unique=True)
        | st.just(["parts[*].n", "a"]),
        st.booleans(),
    ),
    min_size=1,
    max_size=3,
)


@pytest.mark.slow
@settings(max_examples=500, deadline=None)
@given(_DOCUMENTS, _CONDITIONS, _INDEXES, _SCALARS, _SCALARS)
def test_an_index_changes_neither_rows_nor_their_order(
    documents: list[dict[str, Any]], conditions: list[str], indexes: list[Any], one: Any, two: Any
) -> None:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{at}", **document} for at, document in enumerate(documents)])
    for fields, sparse in indexes:
        store.index("things", *fields, sparse=sparse)
    text = f"FOR d IN things FILTER {' && '.join(conditions)} RETURN d"
    params = {name: value for name, value in (("one", one), ("two", two)) if f"@{name}" in text}

    found = run_query(text, store, params).rows

    assert found == run_query(text, store, params, rules=["-all"]).rows


@pytest.mark.slow
@settings(max_examples=500, deadline=None)
@given(_DOCUMENTS, _CONDITIONS, _INDEXES, _SCALARS, _SCALARS, st.integers(0, 5), st.booleans(), st.booleans())
def test_an_ordered_index_scan_gives_the_same_top_k(
    documents: list[dict[str, Any]],
    conditions: list[str],
    indexes: list[Any],
    one: Any,
    two: Any,
    count: int,
    descends: bool,
    breaks_off: bool,
) -> None:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{at}", **document} for at, document in enumerate(documents)])
    store.few = 0 if breaks_off else 1000
    for fields, sparse in indexes:
        store.index("things", *fields, sparse=sparse)
    store.index("things", "x", "a")
    way = "DESC" if descends else "ASC"
    orders = [f"d.a {way}", f"d.b.c {way}, d.a {way}", f"d.x {way}, d.a", f"d.x {way}, d._key DESC"]
    for where, keys in [("", f"d.x {way}"), *[(conditions[0], order) for order in orders]]:
        text = f"FOR d IN things {where and f'FILTER {where}'} SORT {keys} LIMIT {count} RETURN d"
        params = {name: value for name, value in (("one", one), ("two", two)) if f"@{name}" in text}

        found = run_query(text, store, params).rows

        assert found == run_query(text, store, params, rules=["-all"]).rows


def test_a_top_k_sort_uses_an_ordered_index_scan() -> None:
    store = people(has_indexes=True)
    assert run_query("FOR c IN cities SORT c.rank DESC LIMIT 1 RETURN c._key", store).rows == ["Ulm"]
    assert run_query("FOR p IN people FILTER p.city == 'Bonn' SORT p.age LIMIT 1 RETURN p.name", store).rows == [
        "Alice"
    ]
    assert run_query("FOR p IN people SORT p.city LIMIT 1 RETURN p.name", store).rows == ["Dana"]
    assert store.asked == ["order 1 of cities", "order 1 of people", "order 1 of people"]


@pytest.mark.parametrize(
    ("text", "asked"),
    [
        ("FILTER p.city == 'Bonn' || p.city == 'Ulm' RETURN p.name", ["index 1 of people"]),
        ("FILTER p.city == 'Ulm' || 'tea' IN p.likes RETURN p.name", ["index 1 of people", "index 2 of people"]),
        ("FILTER p.city == 'Ulm' || p.age > 30 RETURN p.name", ["scan people"]),
        ("SORT p.city DESC, p.name LIMIT 2 RETURN p.name", ["order 1 of people"]),
        ("FILTER p.city == 'Bonn' COLLECT WITH COUNT INTO n RETURN n", ["count 1 of people"]),
        ("FILTER p.city == 'Bonn' && p.age > 30 RETURN 1", ["count 1 of people"] * 2),
        ("FILTER 'tea' IN p.likes RETURN 1", ["count 2 of people"] * 2),
        ("FILTER p.city == 'Bonn' && p.name != 'Bob' RETURN 1", ["index 1 of people"]),
        (
            "FILTER 'tea' IN p.likes LIMIT 1 RETURN LENGTH(FOR o IN people FILTER o.city == p.city RETURN o)",
            ["index 2 of people", "count 1 of people"],
        ),
    ],
)
def test_indexes_serve_disjunctions_prefixes_of_an_order_and_counts(text: str, asked: list[str]) -> None:
    store = people(has_indexes=True)
    found = run_query(f"FOR p IN people {text}", store).rows
    assert store.asked == asked
    assert found == run_query(f"FOR p IN people {text}", store, rules=["-all"]).rows != []


def test_a_subquery_reads_only_its_top_k_each_time() -> None:
    store = people(has_indexes=True)
    newest = "FOR p IN people FILTER p.city == city SORT p.age DESC LIMIT 1 RETURN p.name"
    text = f"FOR city IN ['Bonn', 'Ulm', 'nowhere', 'Bonn'] RETURN ({newest})"
    found = run_query(text, store).rows
    assert store.asked == ["order 1 of people"] * 4
    assert found == run_query(text, store, rules=["-all"]).rows


_EDGY = st.sampled_from([None, True, 0, 1, 1.0, 1.5, 2**53, 2**53 + 1, "", "1", "a", "a" * 1021, "a" * 1030, [1], {}])


@pytest.mark.slow
@settings(max_examples=300, deadline=None)
@given(
    st.lists(st.fixed_dictionaries({"a": _EDGY, "b": _EDGY, "c": st.lists(_EDGY, max_size=3)}), max_size=12),
    st.sampled_from(
        [
            "d.a == @one && d.b > @two", "d.a == @one && @two >= d.b", "d.a > @one && d.a <= @two",
            "d.a >= @one && d.a < @two", "d.a IN [@one, @two]", "@one IN d.c && d.a < @two",
            "d.a > @one && d.a > @two", "d.a == @one && d.a == @two",
        ]
    ),
    _EDGY,
    _EDGY,
    st.booleans(),
)  # fmt: skip
def test_an_index_only_count_is_exact(documents: list[Any], condition: str, one: Any, two: Any, sparse: bool) -> None:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{at}", **document} for at, document in enumerate(documents)])
    store.index("things", "a", "b", sparse=sparse)
    store.index("things", "c[*]", "a", sparse=sparse)
    text, params = f"FOR d IN things FILTER {condition} COLLECT WITH COUNT INTO n RETURN n", {"one": one, "two": two}
    counted, read = [run_for_comparison(text, store, params, rules=rules) for rules in ([], ["-count-by-index"])]
    assert (counted.rows, counted.warnings) == (read.rows, read.warnings)
    assert counted.rows == run_by_type(text, store, params, rules=["-all"]).rows


@pytest.mark.parametrize(
    ("text", "index"),
    [
        ("FOR p IN people FILTER p.city == 'Bonn' RETURN p.name", 1),
        ("FOR p IN people FILTER p.age > 30 && p.city == 'Bonn' RETURN p.name", 1),
        ("FOR p IN people FILTER p.city IN ['Bonn', 'Ulm'] RETURN p.name", 1),
        ("FOR p IN people FILTER 'tea' IN p.likes RETURN p.name", 2),
        ("FOR p IN people FILTER p.name == 'Bob' RETURN p.age", 3),
        ("FOR p IN people FILTER p.age > 30 RETURN p.name", None),
        ("FOR p IN people FILTER p.city == p.name RETURN p.name", None),
        ("FOR p IN people FILTER p.city != 'Bonn' RETURN p.name", 1),
        ("FOR p IN people FILTER p.name == null RETURN p.name", None),
    ],
)
def test_the_matching_index_is_used(text: str, index: int | None) -> None:
    store = people(has_indexes=True)

    found = run_query(text, store).rows

    assert found == run_query(text, people(), rules=["-all"]).rows
    assert store.asked == ["scan people" if index is None else f"index {index} of people"]


def test_a_full_scan_explains_why_indexes_are_unused() -> None:
    def plan(condition: str) -> str:
        question = Statement(f"FOR p IN people FILTER {condition} RETURN p", {})
        return explain(question, people(has_indexes=True), now_ms=0, random=Random(0)).text

    assert "needs an equality or range predicate on city;" in plan("p.age > 30")
    assert "needs an equality or range predicate on likes[*];" in plan("p.age > 30")
    assert "needs" not in plan("p.city == 'Bonn'")


def test_an_unselective_predicate_uses_a_full_scan() -> None:
    store = people(has_indexes=True)
    store.few = 0
    assert len(run_query("FOR p IN people FILTER p.city == 'Bonn' RETURN p", store).rows) == 2
    assert store.asked == ["index 1 of people", "scan people"]


@pytest.mark.parametrize(("has_all", "asked"), [(True, 64), (False, 4)])
def test_a_join_of_many_rows_switches_to_a_hash_join(has_all: bool, asked: int) -> None:
    store = people(has_indexes=True)
    store.has_all_data = has_all
    text = "FOR n IN 1..200 FOR c IN cities FILTER c.rank == n RETURN c.rank"
    assert run_query(text, store).rows == [1, 2, 3]
    assert store.asked == ["index 1 of cities"] * asked + ["scan cities"]


@pytest.mark.parametrize("text", ["", "a.", ".a", "a..b", "a[*].", "a[*]b", "a[*].b[*]", "_key", "_id.x", "x" * 2000])
def test_an_invalid_field_is_rejected(text: str) -> None:
    with pytest.raises(InvalidField):
        parse_path(text)


@pytest.mark.parametrize("way", ["ASC", "DESC"])
@pytest.mark.parametrize(
    "values",
    [[2**60 + n for n in range(40)], ["x" * 1100 + f"{n:02}" for n in range(40)], [[2**60 + n, -n] for n in range(40)]],
    ids=["large integers", "long texts", "arrays"],
)
def test_values_that_an_index_cannot_tell_apart_are_sorted_and_filtered_exactly(values: list[Any], way: str) -> None:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{n}", "a": value, "b": -n} for n, value in enumerate(values)])
    store.index("things", "a", "b")
    numbers = list(range(40))

    first = run_query(f"FOR d IN things SORT d.a {way}, d.b {way} LIMIT 3 RETURN -d.b", store).rows
    bounds = {"low": values[10], "high": values[13]}
    between = run_query("FOR d IN things FILTER d.a >= @low && d.a < @high RETURN -d.b", store, bounds).rows

    assert first == (numbers if way == "ASC" else numbers[::-1])[:3]
    assert sorted(between) == [10, 11, 12]
    probes = ["index 1 of things"] if isinstance(values[0], int) else []  # for numbers stored as strings
    assert store.asked == ["order 1 of things", "index 1 of things", *probes]


def test_a_large_integer_that_is_compared_for_equality_does_not_slow_the_order_behind_it() -> None:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{n}", "tenant": 2**60 + n % 2, "n": n} for n in range(100)])
    store.index("things", "tenant", "n")

    told = run_query(
        "FOR d IN things FILTER d.tenant == @tenant SORT d.n LIMIT 2 RETURN d.n", store, {"tenant": 2**60 + 1}
    )

    assert (told.rows, told.execution.stats.documents_looked_up) == ([1, 3], 4)


@pytest.mark.parametrize(("size", "asked"), [(100_000, "index 1 of cities"), (3, "scan cities")])
def test_a_long_list_uses_the_index_of_a_large_collection(size: int, asked: str) -> None:
    store = people(has_indexes=True)
    store.count = lambda _: size
    found = run_query("FOR c IN cities FILTER c.rank IN @all RETURN c.rank", store, {"all": [*range(3, 1004)]})
    assert (found.rows, store.asked) == ([3], [asked])
