"""Common query shapes stay cheap as the number of rows grows."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.helpers import people, rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.expressions.operators import is_in
from themis_server.query.values.order import equal

_VALUES = st.sampled_from([None, True, False, 0, 1, 1.0, 2, "a", "b", "", [1], [True], {"a": 1}]) | st.integers(0, 40)


@pytest.mark.medium
@given(st.lists(_VALUES, min_size=1, max_size=40), st.lists(_VALUES, min_size=1, max_size=12))
def test_membership_in_a_long_array_is_the_same_once_it_is_cached(array: list[Any], values: list[Any]) -> None:
    for value in values:
        assert is_in(value, array) == any(equal(value, member) for member in array)


@pytest.mark.parametrize(
    "text",
    [
        "FOR p IN people COLLECT c = p.city INTO g RETURN {c, n: LENGTH(g)}",
        "FOR p IN people COLLECT c = p.city INTO g KEEP p FILTER COUNT(g) > 1 RETURN [c, COUNT(g) * 2]",
        "FOR p IN people COLLECT c = p.city AGGREGATE a = MAX(p.age) INTO g = p.name SORT LENGTH(g), c RETURN [c, a]",
    ],
)
def test_groups_that_are_only_counted_are_not_materialized(text: str) -> None:
    told = run_query(text)

    assert told.rows == run_query(text, rules=["-all"]).rows
    assert rows(text, people(places=3)) == told.rows


def test_groups_with_other_uses_are_materialized() -> None:
    text = "FOR p IN people COLLECT c = p.city INTO g RETURN {c, n: LENGTH(g), names: g[*].p.name}"
    assert rows(text) == run_query(text, rules=["-all"]).rows


def test_documents_are_looked_up_while_they_are_few() -> None:
    store = MemoryStore()
    store.create("many", [{"_key": f"k{n}", "n": n} for n in range(3000)])
    text = 'FOR n IN 1..@count RETURN DOCUMENT("many", CONCAT("k", n)).n'

    assert rows(text, store, count=100) == list(range(1, 101))
    assert store.asked == ["fetch 32 of many", "fetch 64 of many", "fetch 4 of many"]

    store.asked.clear()
    assert rows(text, store, count=2000) == list(range(1, 2001))
    assert store.asked == [*[f"fetch {size} of many" for size in (32, 64, 128, 256, 512)], "scan many"]


def test_documents_are_those_that_the_query_has_written() -> None:
    store = people()
    text = """
        LET before = DOCUMENT("people/bob").age
        FOR p IN people FILTER p._key == "bob" UPDATE p WITH {age: 25} IN people
        RETURN [before, DOCUMENT("people/bob").age]"""
    assert rows(text, store) == [[24, 25]]


_SMALL = st.sampled_from([None, 0, 1, 1.0, True, "a", "b", [1]])
_UPSERTS = st.lists(st.tuples(_SMALL, _SMALL, _SMALL), max_size=14)


@pytest.mark.slow
@given(_UPSERTS, _UPSERTS, st.sampled_from([("a",), ("b", "a"), ("a", "c")]), st.booleans(), st.integers(0, 30))
def test_an_upsert_by_an_index_does_what_it_does_without(
    before: list[Any], wanted: list[Any], fields: tuple[str, ...], sparse: bool, few: int
) -> None:
    text = """
        FOR w IN @wanted
          UPSERT {a: w[0], b: w[1]}
          INSERT {_key: CONCAT("new", w[3]), a: w[0], b: w[1], c: w[2]}
          UPDATE {a: CONCAT("was ", w[3]), n: OLD.n + 1} IN things
          RETURN [OLD, UNSET(NEW, "_rev")]"""
    found = []
    for has_index in (False, True):
        store = MemoryStore()
        store.create("things", [{"_key": f"k{at}", "a": a, "b": b, "c": c} for at, (a, b, c) in enumerate(before)])
        if has_index:
            store.index("things", *fields, sparse=sparse)
            store.few = few
        told = run_query(text, store, {"wanted": [[*one, at] for at, one in enumerate(wanted)]})
        found.append((told.rows, run_query("FOR t IN things SORT t._key RETURN UNSET(t, '_rev')", store).rows))
    assert found[0] == found[1]


def test_an_upsert_reads_only_index_matches() -> None:
    store = MemoryStore()
    store.create("users", [{"_key": f"u{n}", "mail": f"{n}@x", "n": 0} for n in range(300)])
    store.index("users", "mail")
    text = "UPSERT {mail: @mail} INSERT {mail: @mail, n: 1} UPDATE {n: OLD.n + 1} IN users RETURN NEW.n"

    assert rows(text, store, mail="7@x") == [1]
    assert rows(text, store, mail="new@x") == [1]
    assert "scan users" not in store.asked
