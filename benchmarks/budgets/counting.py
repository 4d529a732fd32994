"""The counts of a warm request, without the node's background work."""

from __future__ import annotations

from collections import Counter
from typing import Final, NamedTuple

from benchmarks.budgets.nodes import Function, ProbedNode
from benchmarks.budgets.workloads import Driver, Workload

COLUMNS: Final = ("instructions", "spawned", "seeks", "entries", "dispatches")
_WARM_UP_ROUNDS: Final = 3
_ROUNDS: Final = 3


class Cost(NamedTuple):
    """The mean counts of a request by column, and its instructions by function."""

    counts: dict[str, float]
    functions: dict[Function, float]


def measure(node: ProbedNode, driver: Driver, workload: Workload, inputs: int) -> Cost:
    """Send each input several times. Periodic work only adds to a count, so the lowest of an input is its own."""
    numbers = range(1 if workload.is_long else inputs)
    for _ in range(_WARM_UP_ROUNDS):
        for number in numbers:
            workload.prepare(driver, number)()
    rounds = [[node.sample(workload.prepare(driver, number)) for number in numbers] for _ in range(_ROUNDS)]
    counts, functions = Counter[str](), Counter[Function]()
    for samples in zip(*rounds, strict=True):
        counts.update({column: min(sample.counts[column] for sample in samples) for column in COLUMNS})
        functions.update(min(samples, key=lambda sample: sample.functions.total()).functions)
    return Cost(
        {column: total / len(numbers) for column, total in counts.items()},
        {function: total / len(numbers) for function, total in functions.items()},
    )
