"""Bulk operations stay within their Python calls per document."""

import pytest

from benchmarks.budgets.nodes import Build
from benchmarks.bulk.meters import CallMeter
from benchmarks.bulk.operations import CALLS_MAX, Dataset, measure

AT_THEIR_GOAL = ["load", "backup", "delete"]
DOCUMENTS = 90_000
"""With a third as many, the estimated calls of an idle node exceed those of the backup."""


@pytest.mark.core
@pytest.mark.timeout(600)
def test_bulk_operations_are_within_their_calls_per_document():
    costs = dict(measure(Build(), CallMeter, Dataset(DOCUMENTS, is_indexed=True), AT_THEIR_GOAL))

    assert list(costs) == AT_THEIR_GOAL
    assert costs["load"].parts["statemachine/data.py:DataMachine.apply"] > 0, "the probe misses the Raft thread"
    assert {name: cost.net for name, cost in costs.items() if cost.net > CALLS_MAX[name]} == {}
