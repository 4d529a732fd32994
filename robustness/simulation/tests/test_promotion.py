"""A promotion loses nothing older than the standby's lag, whatever was running."""

from __future__ import annotations

import pytest

from robustness.simulation.promotion.run import run
from robustness.simulation.promotion.workloads import WORKLOADS
from tools.matrices import sample

_SEEDS = {"BusyMove": 150, "Replacement": 60, "Conversion": 60}


@pytest.mark.medium
@pytest.mark.parametrize("workload", WORKLOADS)
def test_every_invariant_holds(workload: str) -> None:
    outcomes = [run(seed, workload) for seed in sample(range(_SEEDS.get(workload, 20)))]

    assert [one for one in outcomes if one.broken] == []
