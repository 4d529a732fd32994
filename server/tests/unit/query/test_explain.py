"""EXPLAIN and profiling describe a plan's steps correctly."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.helpers import people, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server._generated.models import QueryPlan
from themis_server.query.execution.profiling import Profiler
from themis_server.query.store import StepProfile
from themis_server.worker.api_models import query_plan


def profile(text: str, store: MemoryStore, **options: Any) -> QueryPlan:
    explain = run_query(text, store, profile=True, **options).execution.explain
    assert explain is not None
    return query_plan(explain())


@pytest.mark.parametrize(
    ("text", "marked"),
    [
        ("FOR p IN people FILTER p.age > 30 RETURN p", ["p"]),
        ("FOR p IN people FILTER p._key == 'bob' RETURN p", []),
        ("FOR p IN people FILTER p.city == 'Bonn' RETURN p", []),
        ("FOR c IN cities FOR p IN people FILTER p.age == c.rank RETURN p", ["c", "p"]),
        ("FOR n IN 1..3 RETURN n", []),
        ("FOR v IN OUTBOUND 'people/bob' knows RETURN v", []),
        ("FOR v IN INBOUND 'people/bob' knows RETURN v", ["v"]),
        ("FOR v IN ANY 'people/bob' knows RETURN v", ["v"]),
    ],
)
def test_full_scans_are_marked(text: str, marked: list[str]) -> None:
    store = people(has_indexes=True)
    store.create("knows", [{"_key": "1", "_from": "people/bob", "_to": "people/cem"}], "graph")
    store.index("knows", "_from")
    assert [step.text[0] for step in profile(text, store).steps if step.full_scan] == marked


def test_one_row_is_singular() -> None:
    assert profile("RETURN 1", people()).text.startswith("RETURN 1  1 row (about 1 row) in ")


@pytest.mark.parametrize("has_columns", [False, True])
@pytest.mark.parametrize(
    ("filters", "rows"),
    [
        ("FILTER p.age > 20 FILTER p.age < 40", [4, 3, 2]),
        ("FILTER p.age > 99", [4, 0]),
        ("FILTER p.city == 'Bonn'", [2, 2]),
    ],
)
def test_steps_give_the_same_rows_on_one_node_and_on_three(filters: str, rows: list[int], has_columns: bool) -> None:
    for places, following in ((1, 1), (3, 3)):
        store = people(places, has_columns=has_columns, has_indexes=True)
        steps = profile(f"FOR p IN people {filters} RETURN p.name", store).steps
        assert [step.rows for step in steps] == rows + rows[-1:] * following


@pytest.mark.parametrize(
    ("limit", "full_count", "rows"),
    [("2", False, [2, 2, 2]), ("2", True, [4, 2, 2]), ("1, null", False, [4, 3, 3]), ("0", True, [4, 0, 0])],
)
def test_every_kind_of_limit_is_counted(limit: str, full_count: bool, rows: list[int]) -> None:
    steps = profile(
        f"FOR p IN people LIMIT {limit} RETURN p", people(), full_count=full_count, rules=("-push-down-limits",)
    ).steps
    assert [step.rows for step in steps] == rows


def test_a_step_that_some_node_has_not_measured_has_no_rows() -> None:
    measures = Profiler({})
    assert measures.of(1) == StepProfile(None, None)
    measures.fragments = {"a": [StepProfile(2, 0.5)], "b": [StepProfile(3, 0.25)]}
    assert measures.of(1) == StepProfile(5, 0.5)
    measures.fragments["older"] = []
    assert measures.of(1) == StepProfile(None, None)
