"""A range move stays within its Python calls per document."""

import pytest

from benchmarks.budgets.nodes import Build
from benchmarks.bulk.meters import CallMeter
from benchmarks.bulk.operations import CALLS_MAX, Dataset, measure


@pytest.mark.core
@pytest.mark.timeout(600)
def test_halving_a_shard_is_within_its_calls_per_document():
    # One move of many documents, because each has a fixed cost.
    ((_, cost),) = measure(Build(), CallMeter, Dataset(100_000, is_indexed=True, shards=1), ["move"])

    assert cost.net <= CALLS_MAX["move"]
