"""A duration or decimal that an older client stored as text is never removed against its value."""

from __future__ import annotations

import operator
from datetime import timedelta

import pytest
from pydantic import TypeAdapter

from server.tests.unit.query.helpers import rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.documents import statements
from themis_server.gateway.resolve import QualifiedName
from themis_server.query.errors import Number, QueryError
from themis_server.schema.durations import duration_seconds

pytestmark = pytest.mark.medium

SECONDS = {"PT9S": 9, "PT1M": 60, "PT48H": 172800, "-P2D": -172800, "PT-1M-30S": -90, "75.00": 75}
RANGES = {"$gt": operator.gt, "$gte": operator.ge, "$lt": operator.lt, "$lte": operator.le}


def calls(took, *, indexed):
    store = MemoryStore()
    documents = [{"took": 60}, {"took": "PENDING"}, {"_key": "old", "took": took, "legs": [{"took": took}]}]
    store.create("calls", [{"_key": f"k{at}"} | one for at, one in enumerate(documents)])
    if indexed:
        store.index("calls", "took")
    return store


def removes_old(store, text, params):
    try:
        run_query(text, store, params)
    except QueryError as error:
        if error.number != Number.INVALID_ARITHMETIC_VALUE:
            raise
    return "old" not in rows("FOR c IN calls RETURN c._key", store)


@pytest.mark.parametrize("seconds", [0, 0.000001, -0.5, 61.1, -90061, 40_000_000.25])
def test_durations_are_read_as_pydantic_writes_them(seconds):
    assert duration_seconds(TypeAdapter(timedelta).dump_python(timedelta(seconds=seconds), mode="json")) == seconds


@pytest.mark.parametrize("text", ["", "P", "PT", "P1", "P1DT", "P1S", "PT1S ", "Paris"])
def test_other_text_is_no_duration(text):
    assert duration_seconds(text) is None


@pytest.mark.parametrize("indexed", [False, True])
@pytest.mark.parametrize("took", SECONDS)
def test_a_query_warns_and_removes_only_what_is_longer(took, indexed):
    store = calls(took, indexed=indexed)
    for rest in ("< 60 RETURN c", "> 60 RETURN c", "< 60 COLLECT WITH COUNT INTO n RETURN n"):
        assert len(run_query(f"FOR c IN calls FILTER c.took {rest}", store).warnings) == 1
    assert removes_old(store, "FOR c IN calls FILTER c.took > 60 REMOVE c IN calls", {}) == (SECONDS[took] > 60)


@pytest.mark.parametrize("name", RANGES)
@pytest.mark.parametrize(
    ("path", "matching", "indexed"),
    [("took", "checked", False), ("took", "whole", True), ("took", "elements", True), ("legs.took", "elements", False)],
)
def test_a_negated_range_removes_only_what_is_outside_it(name, path, matching, indexed):
    selection = statements.Selection(QualifiedName("default", "calls"), {path: {"$not": {name: 60}}}, matching)
    statement = statements.delete_where(selection)
    for took, seconds in [*SECONDS.items(), (59, 59), (60, 60), (61, 61)]:
        is_removed = removes_old(calls(took, indexed=indexed), statement.text, statement.params)
        assert is_removed != RANGES[name](seconds, 60), took
