"""A REMOVE that needs a large transaction stays within its Python calls per document."""

import pytest

from benchmarks.budgets.nodes import Build
from benchmarks.bulk.meters import CallMeter
from benchmarks.bulk.operations import CALLS_MAX, Dataset, measure


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_large_removal_is_within_its_calls_per_document():
    costs = dict(measure(Build(), CallMeter, Dataset(110_000), ["remove"]))

    assert costs["remove"].net <= CALLS_MAX["remove"]
