"""Every mutant is caught within its seeds, by an invariant that it names."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import Future

import pytest

from robustness.simulation.mutants.hunting import Detection, hardest_first, hunted
from robustness.simulation.mutants.planting import Change, Mutant, PlantingError, load, planted
from themis_server.replication.log import Log
from tools.matrices import sample

MUTANTS = load()


@pytest.fixture(scope="module")
def catches() -> Iterator[dict[str, Future[Detection]]]:
    """Test all mutants in parallel."""
    with hunted(sample(MUTANTS)) as found:
        yield found


# In execution order, so that each test waits only for its own mutant.
@pytest.mark.timeout(600)
@pytest.mark.parametrize("mutant", hardest_first(sample(MUTANTS)), ids=lambda mutant: mutant.name.replace(" ", "-"))
def test_a_planted_fault_is_caught_and_nothing_else(mutant: Mutant, catches: dict[str, Future[Detection]]) -> None:
    catch = catches[mutant.name].result()

    assert catch.outcome is not None, f"{mutant.name}: {mutant.about} Nobody noticed in {catch.seeds} seeds."
    assert catch.outcome.broken in mutant.caught_by, f"caught by something else: {catch.outcome.detail}"
    unharmed = catch.unharmed
    assert unharmed is not None
    assert not unharmed.broken, f"seed {unharmed.seed} breaks without the fault too: {unharmed.detail}"


def test_there_are_enough_of_them() -> None:
    assert len({mutant.name for mutant in MUTANTS}) == len(MUTANTS) >= 12


@pytest.mark.parametrize("mutant", MUTANTS, ids=lambda mutant: mutant.name.replace(" ", "-"))
def test_every_fault_still_fits_the_source_even_if_only_a_sample_is_hunted(mutant: Mutant) -> None:
    with planted(mutant):
        pass


def test_the_unharmed_code_is_back_afterwards() -> None:
    before = Log.sync.__code__

    with planted(MUTANTS[0]):
        assert Log.sync.__code__ is not before

    assert Log.sync.__code__ is before


def test_a_fault_whose_source_is_gone_is_refused() -> None:
    change = Change("themis_server.replication.log:Log.sync", "no such line", "pass")

    with pytest.raises(PlantingError, match="contains 0 times"), planted(Mutant("gone", "", (change,), ())):
        pass
