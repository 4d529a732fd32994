"""A restore stays within its Python calls per document."""

import pytest

from benchmarks.budgets.nodes import Build
from benchmarks.bulk.meters import CallMeter
from benchmarks.bulk.operations import CALLS_MAX, Dataset, measure


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_restore_with_indexes_is_within_its_calls_per_document():
    # So many, because the drop before it and the command's other requests count too.
    costs = dict(measure(Build(), CallMeter, Dataset(200_000, is_indexed=True), ["restore"]))

    assert costs["restore"].net <= CALLS_MAX["restore"]
