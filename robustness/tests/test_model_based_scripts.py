"""The model-based tester's scripts on a real node."""

from __future__ import annotations

import pytest

from robustness.model_based.coverage import PLANTED_SCRIPT_FAULTS
from robustness.model_based.run import Failure, Options, run
from tools import matrices


@pytest.mark.slow
@pytest.mark.parametrize("seed", matrices.seeds(1))
def test_scripts_agree_with_the_model(seed: int) -> None:
    assert "scripts: 91" in run(Options(seed, length="scripts"))


@pytest.mark.full
@pytest.mark.parametrize("fault", PLANTED_SCRIPT_FAULTS)
def test_a_fault_in_scripts_is_found(fault: str) -> None:
    with pytest.raises(Failure, match="POST /transactions/script"):
        run(Options(1, length="scripts", planted=fault))
