"""Checks the answer of a task, measures its CPU time beside a specialist, and gives a verdict."""

from __future__ import annotations

import contextlib
import math
import re
import statistics
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple, TypeVar

import themis
from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number, paired_ratio
from benchmarks.peers.peer import PeerMissingError
from themis.errors import ThemisError

T = TypeVar("T")
Params = Mapping[str, Any]
Grader = Callable[[Params, Any], float]
"""Returns the share of an answer that is right."""
Verdict = Literal["works", "cliff", "wrong", "fails", "missing"]

NAMESPACE: Final = "models"
WORKING: Final = "tasks that work"
MEAN: Final = "CPU time relative to the specialist, geometric mean"
HEAD: Final = (
    "task",
    "verdict",
    "CPU-ms",
    "documents read",
    "specialist",
    "its CPU-ms",
    "× specialist",
    "× plain query",
)
NONE: Final = Threshold(1, at_least=False)
TOP: Final = 10
TOP_READS: Final = 200
"""The most documents that a top ten may read."""
QUIET_S: Final = 600
_CLIFF_MS: Final = 100
_CLIFF_RATIO: Final = 20
_PEER_GOAL: Final = 5
_PLAIN_GOAL: Final = 2
_PEER_GRADE: Final = 0.9
ROUNDS: Final = 3
_ROUND_SHARE: Final = 0.075
"""Of a round of other scenarios, since there are 74 tasks."""
_MS: Final = 1000


class Node(NamedTuple):
    """A running node with a connection to it."""

    pid: int
    port: int
    db: themis.Database


class PeerCall(NamedTuple):
    """How a specialist does a task. Without a `pid`, it runs in this process."""

    name: str
    ask: Callable[[Params], Any]
    pid: int | None = None


@dataclass(frozen=True, slots=True)
class Task:
    """One thing that users do, with several inputs."""

    name: str
    ours: str | Callable[[Params], Any] | None = None
    """A statement, or a call of the SDK; None if ThemisDB lacks the feature."""
    inputs: Sequence[Params] = ({},)
    """A statement gets those that it names as bind parameters."""
    grade: Grader = lambda _params, _answer: 0
    peer: PeerCall | None = None
    reads_max: int | None = None
    """Reading more documents is a needless scan."""
    grade_min: float = 1
    """Below 1 for approximate searches."""


@dataclass(frozen=True, slots=True)
class Outcome:
    """What a task cost, in CPU milliseconds by round."""

    task: Task
    ours_ms: Sequence[float] = ()
    peer_ms: Sequence[float] = ()
    grade: float = 0
    peer_grade: float = 1
    reads: int | None = None
    error: str = ""

    @property
    def cost_ms(self) -> float:
        """Our median."""
        return statistics.median(self.ours_ms)

    @property
    def ratio(self) -> float | None:
        """Our cost relative to the specialist's."""
        return paired_ratio(self.ours_ms, self.peer_ms) if self.peer_ms else None

    @property
    def excess_reads(self) -> bool:
        """Whether it read more documents than it needs."""
        return self.reads is not None and self.task.reads_max is not None and self.reads > self.task.reads_max

    @property
    def verdict(self) -> Verdict:
        """A cliff is a right answer that is slow, and either far behind the specialist or a needless scan."""
        if self.task.ours is None:
            return "missing"
        if self.error:
            return "fails"
        if self.grade < self.task.grade_min:
            return "wrong"
        is_wasteful = self.excess_reads or (self.ratio or 0) > _CLIFF_RATIO
        return "cliff" if is_wasteful and self.cost_ms > _CLIFF_MS else "works"


@contextlib.contextmanager
def node(bench: Bench, program: Path | None = None, folder: str = "node") -> Iterator[Node]:
    """Run a node on the scenario's data. It has no result cache, which would answer every repeated input."""
    with (
        servers.themis(bench.scratch / folder, program, query__result_cache_bytes_max="0") as server,
        themis.connect(f"http://{servers.HOST}:{server.port}/{NAMESPACE}", timeout=QUIET_S) as db,
    ):
        yield Node(server.pid, server.port, db)


class Peers(contextlib.ExitStack):
    """Starts specialists, and remembers those that are not available."""

    def __init__(self, bench: Bench) -> None:
        super().__init__()
        self._bench = bench
        self.missing: list[Figure] = []

    def start(self, name: str, peer: contextlib.AbstractContextManager[T]) -> T | None:
        """Return the running peer, or None if it cannot be installed."""
        self._bench.say(f"loading {name}")
        try:
            return self.enter_context(peer)
        except PeerMissingError as error:
            self._bench.say(f"not measured: {error}")
            self.missing.append(Figure(name, None, "", note=str(error).splitlines()[0]))
            return None


def equal_to(expected: Callable[[Params], Any]) -> Grader:
    """Return a grader that accepts only the expected answer, apart from the last digits of floats."""
    return lambda params, answer: float(_is_close(answer, expected(params)))


def top_of(scores: Callable[[Params], Mapping[Any, float]], offset: int = 0) -> Grader:
    """Return a grader for a page of the best keys, in order. Among equal scores any key will do."""

    def grade(params: Params, answer: Sequence[Any]) -> float:
        known = scores(params)
        best = sorted(known.values(), reverse=True)[offset : offset + TOP]
        if len(answer) != len(best) or len(set(answer)) != len(answer):
            return 0
        right = [key in known and _is_close(known[key], score) for key, score in zip(answer, best, strict=True)]
        return statistics.mean(right) if right else 1

    return grade


def bound(statement: str, params: Params) -> dict[str, Any]:
    """Return the parameters that a statement names."""
    return {name: value for name, value in params.items() if name in re.findall(r"@(\w+)", statement)}


def measure(bench: Bench, on: Node, task: Task) -> Outcome:
    """Warm a task up, check its answers, and time it in turn with its specialist."""
    if task.ours is None:
        return Outcome(task)
    ours = task.ours
    ask = (lambda params: on.db.query(ours, bound(ours, params))) if isinstance(ours, str) else ours
    sides = [PeerCall("ThemisDB", ask, on.pid), *([task.peer] if task.peer else [])]
    try:
        for params in task.inputs:  # builds the derived files
            ask(params)
        process.wait_until_quiet(on.pid, timeout_s=QUIET_S)
        answers = [[side.ask(params) for params in task.inputs] for side in sides]
        effort = replace(bench.effort, rounds=ROUNDS, round_s=bench.effort.round_s * _ROUND_SHARE)
        times = rounds.alternate(effort, [_contender(side, task.inputs) for side in sides])
    except ThemisError as error:
        return Outcome(task, error=str(error).splitlines()[0])
    grades = [statistics.mean(map(task.grade, task.inputs, some)) for some in answers]
    stats = [rows.stats for rows in answers[0] if isinstance(rows, themis.Rows)]
    reads = max((one.documents_scanned + one.documents_looked_up for one in stats), default=None)
    return Outcome(task, times[0], times[1] if task.peer else (), grades[0], grades[-1], reads)


def measure_all(bench: Bench, on: Node, tasks: Sequence[Task], plain: Outcome | None = None) -> list[Outcome]:
    """Measure tasks one after the other, and print each row. By default the first is the plain query."""
    outcomes: list[Outcome] = []
    for task in tasks:
        if plain is None or bench.selects(task.name):
            outcomes.append(measure(bench, on, task))
            plain = plain or outcomes[0]
            bench.say(" | ".join(row(outcomes[-1], plain)))
    return outcomes


def figures(outcomes: Sequence[Outcome], data: str) -> list[Figure]:
    """Return the table of a model and its totals. The first task is the model's plain query."""
    plain, verdicts = outcomes[0], [outcome.verdict for outcome in outcomes]
    timed = [outcome for outcome in outcomes if outcome.ours_ms]
    ratios = [outcome.ratio for outcome in timed if outcome.ratio]
    cheap = [one for one in timed if (one.ratio or math.inf) <= _PEER_GOAL or _over(one, plain) <= _PLAIN_GOAL]
    grid = Grid(HEAD, tuple(row(outcome, plain) for outcome in outcomes))
    offered = len(outcomes) - verdicts.count("missing")
    return [
        Figure(WORKING, verdicts.count("works"), f"of {len(outcomes)}", Threshold(offered), note=data, grid=grid),
        Figure("tasks that are wrong or fail", verdicts.count("wrong") + verdicts.count("fails"), "tasks", NONE),
        Figure("tasks that read documents needlessly", sum(one.excess_reads for one in timed), "tasks", NONE),
        Figure(
            f"tasks within {_PEER_GOAL} × the specialist or {_PLAIN_GOAL} × the plain query",
            len(cheap),
            f"of {offered}",
            Threshold(offered),
        ),
        Figure(MEAN, statistics.geometric_mean(ratios) if ratios else None, "× CPU time"),
    ]


def _contender(side: PeerCall, inputs: Sequence[Params]) -> Callable[[float, int], float]:
    def cost_ms(duration_s: float, round_number: int) -> float:
        if not round_number:  # checking the answers was the warm-up
            return 0
        clock = process.CpuClock([side.pid]).elapsed_s if side.pid else time.process_time
        before_s, end_s, calls = clock(), time.monotonic() + duration_s, 0
        while not calls or time.monotonic() < end_s:
            for params in inputs:
                side.ask(params)
            calls += len(inputs)
        return (clock() - before_s) * _MS / calls

    return cost_ms


def _over(outcome: Outcome, plain: Outcome) -> float:
    return outcome.cost_ms / plain.cost_ms if plain.ours_ms else math.inf


def row(outcome: Outcome, plain: Outcome) -> tuple[str, ...]:
    """Return the cells under `HEAD`."""
    task, verdict = outcome.task, outcome.verdict
    shown = f"**{verdict}**" if verdict in {"wrong", "fails", "cliff"} else verdict
    if not outcome.ours_ms:
        return task.name, ": ".join(filter(None, (shown, outcome.error))), *[""] * 6
    if outcome.grade < 1:
        shown += f"; {outcome.grade:.0%} right"
    peer = ("", "", "")
    if task.peer and outcome.ratio:
        doubt = f"; {outcome.peer_grade:.0%} right" if outcome.peer_grade < _PEER_GRADE else ""
        peer = (task.peer.name + doubt, number(statistics.median(outcome.peer_ms)), number(outcome.ratio))
    reads = "" if outcome.reads is None else f"{outcome.reads:,}"
    return task.name, shown, number(outcome.cost_ms), reads, *peer, number(_over(outcome, plain))


def _is_close(found: Any, expected: Any) -> bool:
    if isinstance(expected, list | tuple):
        is_alike = isinstance(found, list | tuple) and len(found) == len(expected)
        return is_alike and all(map(_is_close, found, expected))
    if isinstance(expected, float) and isinstance(found, int | float):
        return math.isclose(found, expected, rel_tol=1e-5, abs_tol=1e-9)
    return bool(found == expected)
