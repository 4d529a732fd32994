"""Measures the tasks at both sizes, and ranks the gaps to MongoDB."""

from __future__ import annotations

import contextlib
import statistics
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Final, NamedTuple

from benchmarks import rounds
from benchmarks.bench import Bench, IncompleteRunError
from benchmarks.features import systems
from benchmarks.features.calls import WrongAnswerError
from benchmarks.features.systems import Cost, System
from benchmarks.features.tasks import TASKS
from benchmarks.features.trial import COMMANDS, PYTHON, SDKS, Kind, Task
from benchmarks.figures import Figure, Grid, number, paired_ratio
from benchmarks.models.tasks import Peers

ROUNDS: Final = 3
MEANS: Final[Mapping[Kind, str]] = {
    "short": "short calls in Python relative to MongoDB, geometric mean",
    "bulk": "bulk calls in Python relative to MongoDB, geometric mean",
    "command": "commands relative to MongoDB's tools, geometric mean",
}
_PEER: Final = "MongoDB"
_BEFORE: Final = "{}, release before"
_SIZE: Final = 10_000
_SIZE_QUICK: Final = 2000
_LONG: Final = 5
_WORST: Final = 10
_UNIT: Final = "× CPU time"


class Outcome(NamedTuple):
    """The costs of a task at one size, for each contender by round."""

    task: Task
    size: int
    costs: Mapping[str, Sequence[Cost]]

    def ratio(self, ours: str, theirs: str) -> float | None:
        """Compare the sums of server and client, if both contenders were measured."""
        if ours not in self.costs or theirs not in self.costs:
            return None
        return paired_ratio(*([sum(cost) for cost in self.costs[name]] for name in (ours, theirs)))

    @property
    def gap(self) -> float | None:
        """Our cost relative to MongoDB's."""
        return self.ratio(self.task.clients[0], _PEER)

    def cell(self, name: str) -> str:
        """Format the medians of a contender."""
        return " + ".join(number(statistics.median(part)) for part in zip(*self.costs.get(name, ()), strict=True))


def run(bench: Bench) -> list[Figure]:
    """Measure the selected tasks. One that fails does not stop the others."""
    larger = (_SIZE_QUICK if bench.effort == rounds.QUICK else _SIZE) * (_LONG if bench.is_long else 1)
    outcomes, failures = [], []
    with contextlib.ExitStack() as stack:
        peers, ours = stack.enter_context(Peers(bench)), stack.enter_context(systems.themisdb(bench))
        if bench.has_previous:
            other: System | None = stack.enter_context(systems.themisdb(bench, is_previous=True))
        else:
            other = peers.start(_PEER, systems.peer(bench))
        for size in (larger // 10, larger):
            for task in TASKS:
                try:
                    outcome = _measure(bench, task, size, dict(_contenders(bench, task, ours, other)))
                except WrongAnswerError as error:
                    failures.append(f"{task.name}, {size:,} documents, {error}")
                    bench.say(failures[-1])
                    continue
                if outcome.costs:
                    outcomes.append(outcome)
                    cells = ", ".join(f"{name} {outcome.cell(name)}" for name in outcome.costs)
                    bench.say(f"{task.name}, {size:,}: {cells}")
    figures = [_against_previous(outcomes)] if bench.has_previous else [*_against_peer(outcomes), *peers.missing]
    if failures:
        raise IncompleteRunError("\n".join(failures), figures)
    return figures


def _contenders(
    bench: Bench, task: Task, ours: System, other: System | None
) -> Iterator[tuple[str, tuple[System, str]]]:
    for client in task.clients:
        if bench.selects(f"{task.name} in {client}"):
            yield client, (ours, client)
            if other and bench.has_previous:
                yield _BEFORE.format(client), (other, client)
            elif other and task.has_peer and client == task.clients[0]:
                yield _PEER, (other, PYTHON)


def _measure(bench: Bench, task: Task, size: int, contenders: Mapping[str, tuple[System, str]]) -> Outcome:
    lacking: set[str] = set()

    def measure(name: str, _duration_s: float, round_number: int) -> Cost:
        system, client = contenders[name]
        # The median leaves out a cold round, and a warm-up of the long tasks would take a quarter of the run.
        if name in lacking or (not round_number and task.kind != "short"):
            return Cost(0, 0)
        try:
            return system.measure(task, client, size, round_number)
        except WrongAnswerError as error:
            if name != _BEFORE.format(client):
                raise WrongAnswerError(f"{name}: {error}") from error
            bench.say(f"{task.name} is left out for {name}: {error}")
            lacking.add(name)
            return Cost(0, 0)

    taken = rounds.alternate(rounds.Effort(ROUNDS, 0, 0), [partial(measure, name) for name in contenders])
    return Outcome(
        task, size, {name: costs for name, costs in zip(contenders, taken, strict=True) if name not in lacking}
    )


def _against_peer(outcomes: Sequence[Outcome]) -> Iterator[Figure]:
    ranked = sorted((one for one in outcomes if one.gap), key=lambda one: -(one.gap or 0))
    worst: dict[str, Outcome] = {}
    for one in ranked:
        worst.setdefault(one.task.name, one)
    rows = tuple((one.task.name, f"{one.size:,}", _times(one.gap)) for one in list(worst.values())[:_WORST])
    grid = Grid(("the worst gaps", "documents", f"× {_PEER}"), rows)
    yield Figure("the worst task relative to MongoDB", ranked[0].gap if ranked else None, _UNIT, grid=grid)
    for kind, name in MEANS.items():
        own = sorted((one for one in outcomes if one.task.kind == kind), key=lambda one: TASKS.index(one.task))
        columns = (COMMANDS, _PEER) if kind == "command" else (*SDKS, _PEER)
        grid = Grid(
            ("CPU-ms per call, server + client", "documents", *columns, f"{columns[0]} / {_PEER}"),
            tuple((one.task.name, f"{one.size:,}", *map(one.cell, columns), _times(one.gap)) for one in own),
        )
        yield Figure(name, _mean([one.gap for one in own]), _UNIT, grid=grid)


def _against_previous(outcomes: Sequence[Outcome]) -> Figure:
    pairs = [(one, ours, _BEFORE.format(ours)) for one in outcomes for ours in one.task.clients if ours in one.costs]
    grid = Grid(
        ("CPU-ms per call, server + client", "documents", "client", "now", "release before", "ratio"),
        tuple(
            (one.task.name, f"{one.size:,}", ours, one.cell(ours), one.cell(theirs), _times(one.ratio(ours, theirs)))
            for one, ours, theirs in pairs
        ),
    )
    mean = _mean([one.ratio(ours, theirs) for one, ours, theirs in pairs])
    return Figure("all calls relative to the release before, geometric mean", mean, _UNIT, grid=grid)


def _mean(ratios: Sequence[float | None]) -> float | None:
    known = [ratio for ratio in ratios if ratio]
    return statistics.geometric_mean(known) if known else None


def _times(ratio: float | None) -> str:
    return "" if ratio is None else number(ratio)
