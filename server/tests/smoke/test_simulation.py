"""A few simulated clusters keep their invariants. The seeds are fixed; those of `simulation-seeds` rotate."""

import pytest

from robustness.simulation.run import run


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_a_seed_breaks_no_invariant(seed):
    outcome = run(seed)

    assert not outcome.broken, f"{outcome.detail}; replay it with ./themis simulate --from {seed} --seeds 1 --trace"
