"""A range that meets a decimal or a duration in another encoding fails, and names the command that converts it."""

from __future__ import annotations

import operator
from contextlib import suppress
from datetime import timedelta

import pytest
from pydantic import TypeAdapter

from server.tests.unit.query.helpers import rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.documents import statements
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.query.errors import MisorderedError, QueryError
from themis_server.query.filters.matcher import Matcher
from themis_server.query.filters.parser import parse
from themis_server.schema.durations import duration_seconds

pytestmark = pytest.mark.medium

RANGES = {"$gt": operator.gt, "$gte": operator.ge, "$lt": operator.lt, "$lte": operator.le}
SIGNS = {"$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<="}
ACCESS = ["scan", "columns", "index"]
OLDER = [
    *[(text, 60, "--duration") for text in ("PT9S", "PT48H", "-P2D", "PT-1M-30S")],
    *[(text, 60, "--decimal") for text in ("5.00", "75.00", "-0.5", "1E+3")],
]


def calls(value, access, current=60):
    store = MemoryStore()
    store.has_columns = access == "columns"
    documents = [{"v": current}, {"v": "PENDING"}, {"_key": "old", "v": value, "legs": [{"v": value}]}]
    store.create("calls", [{"_key": f"k{at}"} | one for at, one in enumerate(documents)])
    if access == "index":
        store.index("calls", "v")
    return store


def selection(where, matching="elements"):
    return statements.Selection(QualifiedName("default", "calls"), where, matching)


def run(statement, store):
    return run_query(statement.text, store, statement.params)


@pytest.mark.parametrize("seconds", [0, 0.000001, -0.5, 61.1, -90061, 40_000_000.25])
def test_durations_are_read_as_pydantic_writes_them(seconds):
    assert duration_seconds(TypeAdapter(timedelta).dump_python(timedelta(seconds=seconds), mode="json")) == seconds


@pytest.mark.parametrize("text", ["", "P", "PT", "P1", "P1DT", "P1S", "PT1S ", "Paris"])
def test_other_text_is_no_duration(text):
    assert duration_seconds(text) is None


@pytest.mark.parametrize("access", ACCESS)
@pytest.mark.parametrize(("value", "bound", "option"), OLDER)
def test_every_filter_with_a_range_fails_and_writes_nothing(value, bound, option, access):
    store = calls(value, access, bound)
    for name in RANGES:
        for where in ({"v": {name: bound}}, {"v": {"$not": {name: bound}}}, {"legs.v": {name: bound}}):
            chosen = selection(where)
            for statement in (statements.find(chosen), statements.count(chosen), statements.delete_where(chosen)):
                with pytest.raises(QueryError, match=f"themis convert COLLECTION {option} ATTRIBUTE"):
                    run(statement, store)
    assert len(rows("FOR c IN calls RETURN 1", store)) == 3


@pytest.mark.parametrize("access", ACCESS)
@pytest.mark.parametrize(("value", "bound", "option"), OLDER)
def test_every_comparison_in_a_query_fails(value, bound, option, access):
    store = calls(value, access, bound)
    conditions = [f"c.v {sign} @b" for sign in SIGNS.values()]
    conditions += ["IN_RANGE(c.v, @b, @b, true, true)", "c.v < NOEVAL(@b)", "[c.v] ANY > @b"]
    for condition in conditions:
        for rest in ("RETURN c", "SORT c.v LIMIT 5 RETURN c", "COLLECT WITH COUNT INTO n RETURN n"):
            with pytest.raises(QueryError, match=option):
                run_query(f"FOR c IN calls FILTER {condition} {rest}", store, {"b": bound})


@pytest.mark.parametrize(("value", "bound", "option"), OLDER)
def test_a_filter_without_a_query_fails(value, bound, option):
    for name in RANGES:
        with pytest.raises(QueryError, match=option):
            Matcher(parse({"v": {name: bound}})).matches({"v": value})


@pytest.mark.parametrize("access", ACCESS)
@pytest.mark.parametrize(
    ("condition", "keys"),
    [("IS_NUMBER(c.v) && c.v < 100", ["k0"]), ("IS_NUMBER(c.v) && c.v > 1", ["k0"]), ("TO_NUMBER(c.v) > 70", ["old"])],
)
def test_a_query_can_exclude_or_convert_strings(condition, keys, access):
    assert rows(f"FOR c IN calls FILTER {condition} RETURN c._key", calls("75.00", access)) == keys


@pytest.mark.parametrize("name", RANGES)
@pytest.mark.parametrize(
    ("path", "matching", "access"),
    [("v", "whole", "scan"), ("v", "whole", "index"), ("v", "elements", "index"), ("legs.v", "elements", "scan")],
)
def test_a_negated_range_removes_only_the_strings_of_digits_outside_it(name, path, matching, access):
    statement = statements.delete_where(selection({path: {"$not": {name: 60}}}, matching))
    for value in ("9", "75", "-60", 59, 60, 61):
        store = calls(value, access)
        with suppress(MisorderedError):
            run(statement, store)
        assert ("old" not in rows("FOR c IN calls RETURN c._key", store)) != RANGES[name](int(value), 60), value
