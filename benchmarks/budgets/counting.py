"""The counts of a warm request, without the node's background work."""

from __future__ import annotations

import contextlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from benchmarks.budgets import nodes
from benchmarks.budgets.nodes import Build, Function, Sample
from benchmarks.budgets.workloads import ORDERS, Driver, Workload

_WARM_UP_REQUESTS_MIN: Final = 6
_WARM_UP_ROUNDS_MIN: Final = 3
_ROUNDS: Final = 3
_ROUNDS_MAX: Final = 8


class Setup(NamedTuple):
    """A cluster, and what is counted on it."""

    name: str
    nodes: int
    columns: tuple[str, ...]
    inputs: int
    orders: int = ORDERS

    def has(self, workload: Workload) -> bool:
        """Whether the counts of a workload repeat here."""
        return self.nodes == 1 or workload.has_fixed_route


NODE: Final = Setup("node", 1, ("instructions", "spawned", "seeks", "entries", "dispatches"), inputs=5)
CLUSTER: Final = Setup("cluster", 3, ("frames", "dispatches"), inputs=2)


class Cost(NamedTuple):
    """The mean counts of a request by column, and its instructions by function."""

    counts: dict[str, float]
    functions: dict[Function, float]


def measure(
    build: Build,
    setup: Setup,
    chosen: Iterable[Workload],
    is_low_enough: Callable[[str, Mapping[str, float]], bool] | None = None,
) -> Iterator[tuple[str, Cost]]:
    """Yield the name and the cost of each workload.

    Each input is sent in several rounds. Periodic work only adds to a count, so the lowest is the input's own. With
    `is_low_enough`, the rounds end as soon as it holds, and there may be more of them.
    """
    with nodes.running(build, setup.nodes) as cluster, contextlib.ExitStack() as stack:
        driver = Driver(cluster, stack, setup.orders)
        for workload in filter(setup.has, chosen):
            numbers = list(range(1 if workload.is_long else setup.inputs))
            for number in numbers * max(_WARM_UP_ROUNDS_MIN, _WARM_UP_REQUESTS_MIN // len(numbers)):
                workload.prepare(driver, number)()
            rounds = []
            for _ in range(_ROUNDS if is_low_enough is None else _ROUNDS_MAX):
                rounds.append([cluster.sample(workload.prepare(driver, number)) for number in numbers])
                cost = _lowest(rounds, setup.columns)
                if is_low_enough is not None and is_low_enough(workload.name, cost.counts):
                    break
            yield workload.name, cost


def _lowest(rounds: Sequence[Sequence[Sample]], columns: Sequence[str]) -> Cost:
    counts, functions, inputs = Counter[str](), Counter[Function](), len(rounds[0])
    for samples in zip(*rounds, strict=True):
        counts.update({column: min(sample.counts[column] for sample in samples) for column in columns})
        functions.update(min(samples, key=lambda sample: sample.functions.total()).functions)
    return Cost(
        {column: total / inputs for column, total in counts.items()},
        {function: total / inputs for function, total in functions.items()},
    )
