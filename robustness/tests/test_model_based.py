"""The model-based tester passes on correct nodes, and detects faulty ones."""

from __future__ import annotations

import pytest

from robustness.model_based.coverage import PLANTED_FAULTS, PLANTED_WRITE_FAULTS
from robustness.model_based.run import Failure, Options, run
from tools import matrices, previous

SEED = 1


@pytest.mark.timeout(7200)  # on a slow and busy host, the first of ten rounds can take over ten minutes
@pytest.mark.parametrize("nodes", [1, 3])
@pytest.mark.full
def test_nodes_agree_with_the_model_on_every_fast_path(nodes: int) -> None:
    report = run(Options(SEED, nodes, "short" if matrices.is_sampled() else "long"))
    print(report)
    assert "column file" in report
    assert "fault kill" in report


@pytest.mark.parametrize("fault", matrices.sample(list(PLANTED_FAULTS)))
def test_a_planted_fault_is_reported_with_the_command_that_replays_it(fault: str) -> None:
    with pytest.raises(Failure, match="wrong answer") as failure:
        run(Options(SEED, length="small", planted=fault))
    text = str(failure.value)
    assert all(f"\n  {part}: " in text for part in ("request", "server", "model"))
    assert text.endswith(f"python -m robustness.model_based --seed {SEED} --nodes 1 --length small --plant {fault}")


@pytest.mark.parametrize("fault", matrices.sample(list(PLANTED_WRITE_FAULTS)))
def test_a_fault_in_transactions_constraints_snapshots_or_the_feed_is_found(fault: str) -> None:
    with pytest.raises(Failure, match=r"\n  model: "):
        run(Options(SEED, length="writes", planted=fault))


@pytest.mark.timeout(900)
@pytest.mark.parametrize("nodes", [pytest.param(1, marks=pytest.mark.slow), pytest.param(5, marks=pytest.mark.full)])
def test_statements_and_sequences_outlast_changes_of_their_collections(nodes: int) -> None:
    assert "race restore: 2" in run(Options(SEED, nodes, "races"))


@pytest.mark.timeout(900)
@pytest.mark.full
def test_the_races_find_the_faults_of_release_0_5() -> None:
    with pytest.raises(Failure, match=r"no serial order|repeats a number|invalid_position"):
        run(Options(SEED, length="races", program=previous.prepare("0.5").program))
