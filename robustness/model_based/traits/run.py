"""Draws subjects with random traits, and deals the actions to them in rounds.

The scenarios of a round run at the same time, each in its own namespace, so that their waits overlap. A subject keeps
what its earlier actions have left. No draw looks at an answer, so a seed repeats the requests of a run that passes.
"""

from __future__ import annotations

import itertools
import tempfile
import traceback
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from random import Random
from typing import Final

from robustness.checkers import logs
from robustness.model_based import nodes as cluster
from robustness.model_based.coverage import Coverage
from robustness.model_based.nodes import Nodes
from robustness.model_based.run import Failure
from robustness.model_based.session import Mismatch, Session
from robustness.model_based.traits import history, transfers, writes
from robustness.model_based.traits.pairs import ACTIONS, TRAITS, Action, Pairs, Trait
from robustness.model_based.traits.scenario import Scenario
from robustness.model_based.traits.short_disk import ShortDisk
from robustness.model_based.traits.subject import Refused, Subject
from robustness.placement import Placement
from tools import tree
from tools.cluster.state import ClusterError

_ACTIONS: Final[Mapping[Action, Callable[[Scenario], None]]] = {
    "undo": history.undo,
    "revert": history.revert,
    "copy": history.copy,
    "erase": history.erase,
    "drop": history.drop,
    "restore": transfers.restore,
    "import": transfers.import_,
    "migration": transfers.migration,
    "split": transfers.split,
}
_TRAIT_SHARE: Final = 0.8
_ROUNDS_MAX: Final = 12
_DEALS: Final = 200


@dataclass(frozen=True)
class Options:
    """The parameters of a run. Without `rounds` it goes on until every pair is covered, and fails otherwise."""

    seed: int
    nodes: int = 1
    placement: Placement = "hashed"
    traits: Sequence[Trait] = TRAITS
    actions: Sequence[Action] = ACTIONS
    rounds: int | None = None
    program: Path | None = None
    plant: str | None = None

    @property
    def command(self) -> str:
        """The command that replays it."""
        usual = vars(Options(self.seed)) | {"seed": None}
        words = [
            f"--{name} {' '.join(value) if isinstance(value, list | tuple) else value}"
            for name, value in vars(self).items()
            if value != usual[name]
        ]
        return " ".join(["python -m robustness.model_based.traits", *words])


class Run:
    """The rounds of a run, and what they have found."""

    def __init__(self, options: Options, nodes: Nodes, coverage: Coverage, directory: Path) -> None:
        self.pairs = Pairs(options.traits, options.actions)
        self.failures: list[str] = []
        self._options = options
        self._nodes = nodes
        self._coverage = coverage
        self._directory = directory
        self._random = Random(options.seed)
        self._numbers = itertools.count(1)
        self._subjects: list[Subject] = []
        self._failed: set[Action] = set()

    def play(self) -> None:
        """Play all rounds. The second has a short disk, so that it meets what the first has left."""
        for number in range(self._options.rounds or _ROUNDS_MAX):
            actions = list(self._options.actions)
            if self._options.rounds is None:
                wanted = {action for _, action in self.pairs.missing()} - self._failed
                actions = [action for action in actions if action in wanted]
            if actions:
                self._round(actions, is_short=number == 1 and "short-disk" in self._options.traits)

    def _round(self, actions: Sequence[Action], *, is_short: bool) -> None:
        missing = {pair for pair in self.pairs.missing() if pair[0] != "short-disk"}
        while len(self._subjects) < len(self._options.actions) or (missing and not self._can_cover(missing)):
            self._subjects.append(self._draw())
        deals = [
            list(zip(self._random.sample(self._subjects, len(actions)), actions, strict=True)) for _ in range(_DEALS)
        ]
        deal = max(deals, key=lambda one: sum((trait, action) in missing for s, action in one for trait in s.traits))
        disk = ShortDisk(self._nodes, len(deal)) if is_short else None
        with ThreadPoolExecutor(len(deal)) as pool:
            for future in [pool.submit(self._scenario, subject, action, disk) for subject, action in deal]:
                future.result()

    def _can_cover(self, missing: set[tuple[Trait, Action]]) -> bool:
        return {trait for trait, _ in missing} <= {trait for one in self._subjects for trait in one.traits}

    def _draw(self) -> Subject:
        traits = {one for one in self._options.traits if one != "short-disk" and self._random.random() < _TRAIT_SHARE}
        session = Session(self._nodes, self._coverage, ())
        return Subject(session, f"tenant{next(self._numbers)}", traits, Random(self._random.random()))

    def _scenario(self, subject: Subject, action: Action, disk: ShortDisk | None) -> None:
        scenario = Scenario(subject, self._nodes, self._directory / subject.namespace, disk)
        try:
            if not scenario.directory.exists():
                scenario.directory.mkdir()
                subject.create(self._options.placement)
            subject.written, subject.await_space = [], disk.end if disk else None
            writes.fill(subject)
            _ACTIONS[action](scenario)
            self.pairs.add(scenario.checked, action)
        except (Mismatch, Refused, ClusterError, TimeoutError, LookupError) as error:
            scenario.is_subject_gone = True
            self._failed.add(action)
            steps = [
                frame.name for frame in traceback.extract_tb(error.__traceback__)[1:] if "traits" in frame.filename
            ]
            traits = sorted(subject.traits) + ["short-disk"] * (disk is not None)
            self.failures.append(
                f"{action} ({', '.join(scenario.variants)}) in {subject.namespace} with {', '.join(traits)}\n"
                f"  in:       {' > '.join(steps)}\n  problem:  {error}"
            )
        finally:
            if scenario.is_subject_gone:
                self._subjects.remove(subject)
            if disk is not None:
                disk.end()


def run(options: Options) -> str:
    """Run the tester on a new cluster and return the table of pairs; raises `Failure`."""
    tree.CACHE.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="model-based-", dir=tree.CACHE) as name:
        coverage = Coverage(Path(name), options.nodes)
        program = coverage.instrumented_server(options.plant, options.program)
        with cluster.started(Path(name) / "cluster", options.nodes, program, coverage, {}, None) as nodes:
            rounds = Run(options, nodes, coverage, Path(name))
            rounds.play()
            problems = [*rounds.failures, *logs.check(nodes.logs(), ()).problems]
    if options.rounds is None and not problems and (missing := rounds.pairs.missing()):
        problems.append(f"not every pair was covered: {missing}")
    if problems:
        raise Failure("\n\n".join([*problems, rounds.pairs.table(), f"replay: {options.command}"]))
    return rounds.pairs.table()
