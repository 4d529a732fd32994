"""A COLLECT over equal rows that are counted gives the result of one over every row."""

from __future__ import annotations

from pathlib import Path
from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.documents.decoding import FieldReader

pytestmark = pytest.mark.medium

KEYS: list[Any] = [None, True, 1, 1.0, "1", -0.0, 0, [1], [1.0], {"b": []}]


@pytest.fixture(scope="module")
def store() -> MemoryStore:
    store, pick = MemoryStore(), Random(1).choice
    store.create(
        "c", [{"_key": f"k{n}", "a": pick(KEYS), "b": pick([0.1, 2, 2.0, -1e16, None]), "n": n} for n in range(1500)]
    )
    return store


@pytest.mark.parametrize(
    "steps",
    [
        "COLLECT a = d.a WITH COUNT INTO n RETURN [a, n]",
        "COLLECT a = d.a, b = d.b RETURN [a, b]",
        "FILTER d.b > 1 || d.a == 1 COLLECT WITH COUNT INTO n RETURN n",
        "FILTER d.b == 7 COLLECT WITH COUNT INTO n RETURN n",
        "LET t = TO_STRING(d.a) COLLECT a = t AGGREGATE s = SUM(d.b), n = COUNT(1) RETURN [a, s, n]",
        "COLLECT b = d.b AGGREGATE x = MIN(d.a), y = MAX(d.a), z = AVG(d.b), s = SUM(1) RETURN [b, x, y, z, s]",
        "COLLECT a = d.a AGGREGATE s = SUM(d.n) RETURN [a, s]",
        "COLLECT a = d.a WITH COUNT INTO n COLLECT odd = n % 2 WITH COUNT INTO m RETURN [odd, m]",
        "COLLECT a = d.a INTO g = d.b RETURN g",
        "COLLECT a = d.a AGGREGATE p = PUSH(d.b) RETURN p",
        "COLLECT a = 1 / d.b WITH COUNT INTO n RETURN [a, n]",
        "FILTER RAND() < 0.5 COLLECT a = d.a WITH COUNT INTO n RETURN [a, n]",
        "LIMIT 700 COLLECT a = d.a WITH COUNT INTO n RETURN [a, n]",
    ],
)
def test_results_and_warnings_equal_those_of_a_scan(store: MemoryStore, steps: str, tmp_path: Path) -> None:
    store.has_columns = False
    expected = run_query(f"FOR d IN c {steps}", store, profile=True)  # a profile has no weights
    for store.has_columns, store.has_all_in_columns in ((False, False), (True, False), (True, True)):
        found = run_query(f"FOR d IN c {steps}", store)
        assert (found.json, found.warnings) == (expected.json, expected.warnings)
        assert run_query(f"FOR d IN c {steps}", store, spill=tight_space(tmp_path)).rows == expected.rows


def test_a_batch_has_one_row_for_each_value(store: MemoryStore) -> None:
    store.has_columns = store.has_all_in_columns = True
    columns = store.columns(store.collection("c"), ["a"])
    assert columns is not None
    for scanned, (values, weights) in columns.batches(FieldReader(["a"]).of, [], weighted=True):
        assert len(values) <= len(KEYS) < scanned == sum(weights)
