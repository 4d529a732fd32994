"""Runs seeds against each mutant until an invariant fails; mutants run in parallel processes."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, ProcessPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial

from robustness.simulation.mutants.planting import Mutant, planted
from robustness.simulation.plan import MOVE_FAULTS, TRANSACTION_FAULTS, draw
from robustness.simulation.promotion import run as promotions
from robustness.simulation.run import Outcome, run


@dataclass(frozen=True)
class Detection:
    """The result of testing one mutant."""

    mutant: Mutant
    seeds: int
    """How many seeds were run, the last one included."""
    outcome: Outcome | promotions.Outcome | None
    """The run that caught it; None if none did."""
    unharmed: Outcome | promotions.Outcome | None
    """The same seed without the fault; None if nothing was caught."""


def hunt(mutant: Mutant, first_seed: int = 1) -> Detection:
    """Run seeds with the fault planted until one fails, as many as the mutant allows, and that one without the fault.

    Seeds that lack the fault's prerequisites are skipped.
    """
    seed, outcome = max(first_seed, mutant.seed_min) - 1, None
    # Transactions and moves would only slow down the hunt for a fault that does not need them.
    moves = not {"moves", *MOVE_FAULTS}.isdisjoint(mutant.needs)
    range_reads = "range_reads" in mutant.needs
    transactions = moves or range_reads or not {"transactions", *TRANSACTION_FAULTS}.isdisjoint(mutant.needs)
    run_seed: Callable[[int], Outcome | promotions.Outcome] = partial(
        run, transactions=transactions, moves=moves, range_reads=range_reads, sorted_runs="sorted_runs" in mutant.needs
    )
    if mutant.history:
        run_seed = partial(run, history=True)
    if mutant.promotion:
        run_seed = partial(promotions.run, workload=mutant.promotion)
    for count in range(1, mutant.seeds + 1):
        seed += 1
        while mutant.needs and not set(mutant.needs) & draw(seed).traits:
            seed += 1
        with planted(mutant):
            outcome = run_seed(seed)
        if outcome.broken:
            return Detection(mutant, count, outcome, run_seed(seed))
    return Detection(mutant, mutant.seeds, None, None)


def hardest_first(mutants: Iterable[Mutant]) -> list[Mutant]:
    """Return mutants in the order in which they are tested."""
    return sorted(mutants, key=lambda mutant: -mutant.seeds)


@contextmanager
def hunted(mutants: Iterable[Mutant], first_seed: int = 1) -> Iterator[dict[str, Future[Detection]]]:
    """Test mutants on all cores, the slowest first; yield each result with its name."""
    with ProcessPoolExecutor(os.cpu_count() or 1) as pool:
        try:
            yield {mutant.name: pool.submit(hunt, mutant, first_seed) for mutant in hardest_first(mutants)}
        finally:
            pool.shutdown(cancel_futures=True)
