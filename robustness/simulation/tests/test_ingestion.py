"""Sorted runs are ingested under all faults."""

from __future__ import annotations

from collections import Counter

import pytest

from robustness.simulation.plan import RUN_FAULTS
from robustness.simulation.run import run


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_ingestions_hold_and_meet_every_fault() -> None:
    counts: Counter[str] = Counter()
    for seed in range(1, 7):
        outcome = run(seed, sorted_runs=True)
        assert not outcome.broken, f"seed {seed}: {outcome.broken}: {outcome.detail}"
        counts.update(outcome.ingestions)

    assert set(+counts) == {"ingested", "rejected", "donated", *RUN_FAULTS}


def test_a_new_leader_commits_the_run_that_its_only_other_voter_waits_for() -> None:
    outcome = run(7280875)
    assert not outcome.broken, outcome.detail
