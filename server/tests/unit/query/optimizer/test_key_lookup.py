"""Equalities on a table's primary key become a key lookup."""

from __future__ import annotations

from contextlib import suppress
from operator import itemgetter
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.schema.keys import InvalidPrimaryKey, row_key

_VALUES = st.sampled_from([0, 1, 7, -1, "1", "a", "A", "a,b", "b%2C", "x/y", ""]) | st.integers() | st.text(max_size=3)
_ASKED = _VALUES | st.sampled_from([None, 1.0, -0.0, 1.5, True, [1], [1, "a", None], {"a": 1}, 1e300])
_KEY = itemgetter("_key")


def _store(rows: list[dict[str, Any]], *key: str) -> MemoryStore:
    store = MemoryStore()
    named = {}
    for row in rows:
        with suppress(InvalidPrimaryKey):  # such a row cannot be written
            found = row_key(row, key)
            named[found.name or found.uuid] = row
    store.create("rows", [{"_key": name, **row} for name, row in named.items()])
    store.row_keys["rows"] = key
    return store


@pytest.mark.slow
@settings(max_examples=500, deadline=None)
@given(
    st.lists(st.fixed_dictionaries({"a": _VALUES, "b": _VALUES}), max_size=12),
    st.sampled_from([("a",), ("a", "b")]),
    st.sampled_from(
        ["r.a == @x", "@x == r.a && r.b == @y", "r.a IN @x", "r.a IN [@x, @y]", "r.a IN @x && r.b == @y", "r.b == @y"]
    ),
    _ASKED,
    _ASKED,
)
@example([{"a": "x/y", "b": 0}], ("a",), "r.a == @x", "x/y", 0)
@example([{"a": 0, "b": 0}, {"a": 1, "b": 0}], ("a",), "r.a IN [@x, @y]", 1, 0)
def test_the_same_rows_are_found(
    rows: list[dict[str, Any]], key: tuple[str, ...], condition: str, x: Any, y: Any
) -> None:
    store = _store(rows, *key)
    text = f"FOR r IN rows FILTER {condition} RETURN r"
    params = {name: value for name, value in (("x", x), ("y", y)) if f"@{name}" in text}

    # Without a SORT, rows come in the order of the requested keys.
    by_key, by_scan = (sorted(run_query(text, store, params, rules=rules).rows, key=_KEY) for rules in ([], ["-all"]))

    assert by_key == by_scan


@pytest.mark.parametrize(
    ("key", "condition", "asked"),
    [
        (("a",), "r.a == 1", ["fetch 1 of rows"]),
        (("a",), "r.a IN [1, 2, 1]", ["fetch 2 of rows"]),
        (("a", "b"), "r.b == 'x' && r.a == 1", ["fetch 1 of rows"]),
        (("a", "b"), "r.a == 1", ["scan rows"]),
        ((), "r.a == 1", ["scan rows"]),
    ],
)
def test_nothing_else_is_read(key: tuple[str, ...], condition: str, asked: list[str]) -> None:
    store = _store([{"a": 1, "b": "x"}, {"a": 2, "b": "x"}], *(key or ("a",)))
    store.row_keys["rows"] = key

    run_query(f"FOR r IN rows FILTER {condition} RETURN r", store)

    assert store.asked == asked


def test_a_subquery_may_give_the_primary_keys() -> None:
    text = "FOR r IN rows FILTER r.a IN (FOR i IN [2, '3', null, [4]] RETURN i) RETURN r.a"

    found = run_query(text, _store([{"a": a} for a in range(9)], "a"))

    assert (found.rows, found.execution.stats.documents_scanned) == ([2], 0)


@pytest.mark.parametrize("inner", ["{} RETURN r.a", "RETURN FIRST({} RETURN r.a)"])
@pytest.mark.parametrize(
    ("outer", "scanned"),
    [
        ("FOR o IN [{a: 2}]", 0),
        ("LET o = DOCUMENT('orders/o')", 0),
        ("FOR o IN orders FILTER o._key == 'o'", 0),
        ("FOR o IN orders LIMIT 1", 1),
        ("FOR o IN orders", 10),
    ],
)
def test_a_join_by_primary_key_scans_the_table_only_after_another_full_scan(outer, inner, scanned) -> None:
    store = _store([{"a": a, "b": "x"} for a in range(9)], "a", "b")
    store.create("orders", [{"_key": "o", "a": 2}])

    found = run_query(f"{outer} " + inner.format("FOR r IN rows FILTER r.a == o.a && r.b == 'x'"), store)

    assert (found.rows, found.execution.stats.documents_scanned) == ([2], scanned)
