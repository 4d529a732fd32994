"""Restore points, undos and reverts hold under faults."""

from __future__ import annotations

from collections import Counter

import pytest

from robustness.simulation.run import run

pytestmark = pytest.mark.timeout(600)


def held(seed: int) -> Counter[str]:
    outcome = run(seed, history=True)
    assert not outcome.broken, f"seed {seed} with --history: {outcome.broken}: {outcome.detail}"
    return Counter(outcome.history)


@pytest.mark.slow
@pytest.mark.core
def test_a_seed_holds_with_points_undos_and_reverts() -> None:
    assert held(10)["points"]


@pytest.mark.slow
def test_a_seed_holds_with_drops_and_their_undos() -> None:
    assert held(3)["undrops"]


@pytest.mark.full
def test_many_seeds_hold_and_are_worth_running() -> None:
    chosen = range(1, 31)
    counts = sum(map(held, chosen), Counter())
    assert counts["points"] > 20 * len(chosen)
    assert min(counts["undos done"], counts["reverts done"]) > len(chosen)
    assert min(counts["drops"], counts["undrops"]) > len(chosen) // 2
    assert counts["last reverts"] > len(chosen) // 3


@pytest.mark.slow
def test_a_seed_runs_the_same_again() -> None:
    assert run(6, history=True, whole_trace=True).digest == run(6, history=True, whole_trace=True).digest
