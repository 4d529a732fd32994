"""A test run: rounds of queries, writes, catalog changes and faults, in an order set by the seed.

Every step has a random generator of its own and does not look at answers, so a seed repeats the same requests. Timing
decides only where a fault meets a write, and which paths need further queries at the end.
"""

from __future__ import annotations

import itertools
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from random import Random
from typing import Any, Final, NamedTuple

from robustness.checkers import logs
from robustness.cluster import StartFailed
from robustness.model_based import nodes as cluster
from robustness.model_based import thresholds
from robustness.model_based.builder import AQL, Builder, Query
from robustness.model_based.coverage import PATHS, Coverage
from robustness.model_based.data import ITEMS, LABELS, LINKS, NOTES, TABLE, Collection, Index
from robustness.model_based.families import FAMILIES, LARGE_FAMILIES, LONG_RUN_FAMILIES, SMALL_FAMILIES, Family
from robustness.model_based.feed import Follower
from robustness.model_based.nodes import Fault, Nodes
from robustness.model_based.races import KINDS, Kind, Race
from robustness.model_based.related import RELATED, UNIQUE_INDEXES
from robustness.model_based.scenario import Scenario, Step
from robustness.model_based.session import Mismatch, Session
from robustness.model_based.transactions import Transactions
from robustness.model_based.writes import Write, put_many
from robustness.placement import Placement
from tools import tree

_BATCH: Final = 5000
_EXTRA_ROUNDS_MAX: Final = 100
_SMALL: Final = (ITEMS, NOTES, LABELS, LINKS, TABLE)
_RULES: Final = [path.evidence for path in PATHS if path.kind == "rule"] + ["read-used-attributes", "all"]


class Length(NamedTuple):
    """How much a run does: its rounds, and the families of which every `large_every`th round has some queries."""

    rounds: int
    large_families: Mapping[str, Family]
    large_every: int = 1
    small_families: Mapping[str, Family] = SMALL_FAMILIES
    races: Sequence[bool] = ()
    """For each race of a kind, whether its statement is large."""
    script_rounds: int = 0


LENGTHS: Final = {
    "small": Length(3, {}),
    "short": Length(2, LARGE_FAMILIES, 2, races=(False,), script_rounds=2),
    "long": Length(10, {**LARGE_FAMILIES, **LONG_RUN_FAMILIES}, 4, races=(False, False, True), script_rounds=8),
    "writes": Length(10, {}, small_families={}),
    "brief": Length(1, {}, small_families={}),
    "races": Length(0, {}, small_families={}, races=(False, True)),
    "scripts": Length(0, {}, small_families={}, script_rounds=6),
}
"""`small` has no large collections, so it cannot reach every path. The last four have no query families."""


@dataclass(frozen=True)
class Options:
    """The parameters of a run. `program` is another `themis-server`, without probes; `planted` names a fault."""

    seed: int
    nodes: int = 1
    length: str = "short"
    program: Path | None = None
    planted: str | None = None
    low_thresholds: bool = False
    placement: Placement = "hashed"

    @property
    def command(self) -> str:
        """The command that replays it."""
        text = f"python -m robustness.model_based --seed {self.seed} --nodes {self.nodes} --length {self.length}"
        text += f" --placement {self.placement}" * (self.placement != "hashed")
        text += " --low-thresholds" * self.low_thresholds
        return (
            text + f" --program {self.program}" * bool(self.program) + f" --plant {self.planted}" * bool(self.planted)
        )


class Failure(Exception):
    """A run found a mismatch; the message describes it and how to replay it."""


class Recipe(NamedTuple):
    """All that is needed to build the same query again, and the node that it is sent to."""

    family: str
    collection: Collection
    shape: float
    values: float
    node: int


class Run:
    """The steps of a run."""

    def __init__(self, options: Options, nodes: Nodes, coverage: Coverage) -> None:
        self.steps_done = 0
        self._seed = options.seed
        self._length = LENGTHS[options.length]
        self._nodes = nodes
        self._coverage = coverage
        self._families = {**self._length.small_families, **self._length.large_families}
        queried = [one for family in self._families.values() for one in family.collections]
        self._collections = list(dict.fromkeys([*_SMALL, *queried, *RELATED]))
        self.session = Session(nodes, coverage, self._collections)
        if options.low_thresholds:
            self.session.database.writes_max = thresholds.WRITES_MAX
        self._scenario = Scenario(self.session)
        self._followers = [
            Follower(self.session, collection, is_filtered=is_filtered)
            for collection in (NOTES, LABELS, TABLE, *RELATED)
            for is_filtered in (False, True)
        ]
        self._indexes: set[tuple[Collection, Index]] = set()
        self._recent: list[Recipe] = []

    def fill(self) -> None:
        """Fill the collections, and give them their first indexes and constraints."""
        for collection in self._collections:
            self._do(partial(self._fill, collection))
        for collection in (ITEMS, LINKS):
            self._do(partial(self._build_indexes, collection))
        for step in self._scenario.beginning():
            self._do(step)

    def rounds(self) -> None:
        """Fill the collections and run all rounds."""
        self.fill()
        for number in range(self._length.rounds):
            for step in self._round(number, with_fault=True):
                self._do(step)
            self._nodes.heal()
            self._do(self._catch_up)

    def scripts(self) -> None:
        """Run scripts, the last while a node is killed. They follow the rounds, and so change none of their steps."""
        if self._length.script_rounds and self.session.release >= (0, 6):
            for step in self._scenario.script_round() * self._length.script_rounds:
                self._do(step)
            self._do(partial(self._interrupt_write, "kill", is_script=True))

    def races(self) -> None:
        """Change collections while statements run on them."""
        if self.session.release >= (0, 5):
            for is_large, kind in itertools.product(self._length.races, KINDS):
                self._do(partial(self._race, kind, is_large=is_large))

    def _race(self, kind: Kind, random: Random, *, is_large: bool) -> None:
        Race(self.session, self._nodes, kind, random, is_large=is_large).run()

    def rounds_until(self, is_over: Callable[[], bool]) -> None:
        """Run rounds without faults of their own, until told to stop."""
        for number in itertools.count():
            for step in (*self._round(number, with_fault=False), self._catch_up):
                if is_over():
                    return
                self._do(step)

    def reach_missing_outcomes(self) -> None:
        """Run extra steps for the outcomes that are not covered yet."""
        for _ in range(_EXTRA_ROUNDS_MAX):
            if not (missing := self._coverage.missing_outcomes()):
                return
            for step in (*self._scenario.reach(missing), self._follow):
                self._do(step)

    def reach_missing_large_outcomes(self) -> None:
        """Do the same for statements that exceed one transaction."""
        for _ in range(_EXTRA_ROUNDS_MAX):
            if not (missing := self._coverage.missing_large_outcomes()):
                return
            for step in self._scenario.reach_large(missing):
                self._do(step)

    def reach_missing_paths(self) -> None:
        """Run extra queries for the paths that are not covered yet."""
        for _ in range(_EXTRA_ROUNDS_MAX):
            self._nodes.read_metrics()
            families = list(dict.fromkeys(path.family for path in self._coverage.missing()))
            if not families:
                return
            self._do(partial(self._build_indexes, ITEMS))
            self._do(partial(self._toggle_index, LINKS))  # Edges are searched with both indexes, and without.
            for name in families:
                self._do(partial(self._query, name))

    def compare_contents(self) -> None:
        """Compare every document at the end."""
        for collection in self._collections:
            self.session.check_contents(collection)
        self._scenario.verify()
        self._do(self._catch_up)

    def _round(self, number: int, *, with_fault: bool) -> list[Step]:
        families = self._families if number % self._length.large_every == 0 else self._length.small_families
        steps: list[Step] = [partial(self._query, name) for name, one in families.items() for _ in range(one.weight)]
        indexed = [one for one in self._collections if one.indexes]
        steps += [partial(self._toggle_index, one) for one in (ITEMS, *indexed)]
        steps += [*[self._revisit] * 8, *[self._write] * 8, self._insert, self._recreate]
        steps += [*self._scenario.round(), *[self._follow] * 6]
        random = Random(f"{self._seed}/round/{number}")
        random.shuffle(steps)
        if not with_fault:
            return steps
        faults: list[Step] = [partial(self._interrupt_write, "kill")]
        if len(self._nodes.all) > 1:
            faults += [partial(self._outage, "pause"), partial(self._outage, "kill")]
        faults += [partial(self._interrupt_write, "pause"), self._restart]
        # Late in the round, so that the fault meets files and caches.
        steps.insert(random.randrange(len(steps) // 2, len(steps)), faults[number % len(faults)])
        return steps

    def _do(self, step: Step) -> None:
        self.steps_done += 1
        random = Random(f"{self._seed}/{self.steps_done}")
        self.session.node = random.randrange(len(self._nodes.all))
        step(random)

    # Queries

    def _query(self, name: str, random: Random) -> None:
        """Repeat a query until caches have it; then vary its parameters, write, and ask the same again."""
        collection = random.choice(FAMILIES[name].collections)
        recipe = Recipe(name, collection, random.random(), random.random(), self.session.node)
        self._recent.append(recipe)
        query = self._built(recipe)
        if name in SMALL_FAMILIES:
            self.session.check(query, [{}, {}, {}, *_variants(query, random, (70, 256, 100_000))])
            self.session.check(self._built(recipe._replace(values=random.random())), [{}])
        else:
            self.session.check(query, [{}, {}, *_variants(query, random, (10_000, 100_000))[1:]])
        self.session.node = random.randrange(len(self._nodes.all))
        self.session.write(self._any_write(collection, random))
        self._ask_again(recipe)

    def _revisit(self, random: Random) -> None:
        """Ask an earlier query again, whatever has happened since."""
        if recipes := [recipe for recipe in self._recent[-60:] if recipe.family in SMALL_FAMILIES]:
            self._ask_again(random.choice(recipes))

    def _ask_again(self, recipe: Recipe) -> None:
        self.session.node = recipe.node
        self.session.check(self._built(recipe), [{}])

    def _built(self, recipe: Recipe) -> Query:
        builder = Builder(self.session.database, recipe.collection, Random(recipe.shape), Random(recipe.values))
        return FAMILIES[recipe.family].build(builder)

    def _latest(self, collection: Collection, count: int) -> list[Recipe]:
        return [recipe for recipe in self._recent if recipe.collection is collection][-count:]

    # The change feed

    def _follow(self, random: Random) -> None:
        for follower in random.sample(self._followers, 3):
            follower.read_some(random)
        random.choice(self._followers).catch_up()

    def _catch_up(self, _: Random) -> None:
        for follower in self._followers:
            follower.catch_up()

    # Writes

    def _any_write(self, collection: Collection, random: Random) -> Write:
        builder = Builder(self.session.database, collection, Random(random.random()), Random(random.random()))
        writes = Transactions(builder, self.session.etag, _SMALL)
        kind = random.choice(list(writes.kinds()))
        self.session.counts[f"write {kind}"] += 1
        return writes.build(kind)

    def _write(self, random: Random) -> None:
        self.session.write(self._any_write(random.choice((ITEMS, NOTES, LABELS, LINKS)), random))

    def _insert(self, random: Random) -> None:
        collection = random.choice((ITEMS, NOTES, LINKS))
        self.session.insert(collection, collection.document(random, ""), f"insert-{self.steps_done}")

    # The catalog

    def _fill(self, collection: Collection, random: Random) -> None:
        if collection.model != "document" or random.random() < 0.5:  # Otherwise the first write creates it.
            self.session.create(collection)
        documents = list(collection.filling(random).items())
        for start in range(0, len(documents), _BATCH):
            self.session.write(put_many(collection, documents[start : start + _BATCH]))

    def _recreate(self, random: Random) -> None:
        """Drop a collection and fill it anew, between queries that caches and files have answered before."""
        collection = random.choice((ITEMS, NOTES, NOTES, LABELS, LINKS))
        recipes = self._latest(collection, 6)
        for recipe in recipes * 2:
            self._ask_again(recipe)
        self.session.node = random.randrange(len(self._nodes.all))
        self.session.drop(collection)
        self._indexes -= {(collection, index) for index in collection.indexes}
        self.session.check_absent(self._built(Recipe("count", collection, 0, 0, 0)))
        self._fill(collection, random)
        for recipe in recipes:
            self._ask_again(recipe)
        for index in collection.indexes:
            self._create_index(collection, index)

    def _build_indexes(self, collection: Collection, _: Random) -> None:
        for index in collection.indexes:
            self._create_index(collection, index)
        self.session.wait_for_indexes(collection)

    def _toggle_index(self, collection: Collection, random: Random) -> None:
        """Drop an index, and build those that were missing; the steps that follow meet the builds."""
        dropped = random.choice(collection.indexes)
        was_there = (collection, dropped) in self._indexes
        for index in collection.indexes:
            self._create_index(collection, index)
        if was_there:
            self.session.drop_index(collection, dropped)
            self._indexes.remove((collection, dropped))

    def _create_index(self, collection: Collection, index: Index) -> None:
        if (collection, index) not in self._indexes:
            self.session.create_index(collection, index)
            self._indexes.add((collection, index))

    # Faults

    def _interrupt_write(self, fault: Fault, random: Random, *, is_script: bool = False) -> None:
        """Take a node down while two writes are in flight; the second is subject to constraints."""
        victim = self._nodes.victim(
            self.session.node if random.random() < 0.6 else random.randrange(len(self._nodes.all))
        )
        delay_s, pause_s = random.uniform(0, 0.01), random.uniform(0.5, 2.5) if fault == "pause" else 0
        collection = random.choice((ITEMS, NOTES))
        keys = [collection.any_key(random) for _ in range(1000)]
        many = put_many(collection, [(key, collection.document(random, key)) for key in keys])
        write = many if random.random() < 0.7 else self._any_write(collection, random)
        constrained = self._scenario.any_script(random) if is_script else self._scenario.any_write(random)

        def interrupt() -> None:
            time.sleep(delay_s)
            self._take_down(victim, fault)
            time.sleep(pause_s)
            self._nodes.heal()

        self._nodes.read_metrics()
        self.session.write(write, partial(self.session.write, constrained, interrupt))
        self._ask_all_again()

    def _outage(self, fault: Fault, random: Random) -> None:
        """Go on without a node, which then comes back with caches and files that are out of date."""
        self._nodes.read_metrics()
        self._take_down(self._nodes.victim(random.randrange(len(self._nodes.all))), fault)
        self._recreate(random)
        for _ in range(4):
            self._write(random)
            self._revisit(random)
            self._scenario.write(random)
        self._follow(random)
        self._nodes.heal()
        self._ask_all_again()

    def _restart(self, random: Random) -> None:
        """Stop and start a node, if possible while it builds a unique index."""

        def restart() -> None:
            self._take_down(self._nodes.victim(random.randrange(len(self._nodes.all))), "stop")
            self._nodes.heal()

        self._nodes.read_metrics()
        if absent := [index for index in UNIQUE_INDEXES if index not in self.session.database.unique_indexes]:
            self._scenario.build_unique(random.choice(absent), random, restart)
        else:
            restart()
        self._ask_all_again()

    def _take_down(self, number: int, fault: Fault) -> None:
        self._nodes.take_down(number, fault)
        self.session.counts[f"fault {fault}"] += 1

    def _ask_all_again(self) -> None:
        for collection in self._collections:
            for recipe in self._latest(collection, 4 if collection.size <= ITEMS.size else 1):
                self._ask_again(recipe)


def _variants(query: Query, random: Random, batch_sizes: Sequence[int]) -> list[dict[str, Any]]:
    """Return other ways to run a query, none of which may change its rows."""
    if query.path != AQL:
        return []
    options: dict[str, Any] = {
        "cache": random.random() < 0.5,
        "full_count": query.is_limited and random.random() < 0.4,
        "optimizer": {"rules": [f"-{rule}" for rule in random.sample(_RULES, random.choice((0, 0, 1, 6)))]},
    }
    if random.random() < 0.3:
        options["consistency"] = "snapshot"
    return [{"options": {"profile": True}}, {"options": options, "batch_size": random.choice(batch_sizes)}]


def run(options: Options) -> str:
    """Run the tester on a new cluster and return its report; raises `Failure`."""
    tree.CACHE.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="model-based-", dir=tree.CACHE) as name:
        coverage = Coverage(Path(name), options.nodes, options.placement)
        program = coverage.instrumented_server(options.planted, options.program, low_thresholds=options.low_thresholds)
        is_covered = not (options.program or options.low_thresholds) and bool(LENGTHS[options.length].large_families)
        needs_outcomes = is_covered and (options.nodes == 1 or options.length == "long")  # Too slow for CI otherwise.
        settings = thresholds.SETTINGS if options.low_thresholds else {}
        with cluster.started(
            Path(name) / "cluster", options.nodes, program, coverage, settings, options.placement
        ) as nodes:
            steps = Run(options, nodes, coverage)
            try:
                steps.rounds()
                if is_covered:
                    steps.reach_missing_paths()
                if needs_outcomes:
                    steps.reach_missing_outcomes()
                if options.low_thresholds:
                    steps.reach_missing_large_outcomes()
                steps.scripts()
                steps.races()
                steps.compare_contents()
            except (Mismatch, StartFailed, TimeoutError) as error:
                raise _failure(options, steps.steps_done, str(error)) from error
            finally:
                errors = logs.check(nodes.logs(), ()).problems
        if errors:
            raise _failure(options, steps.steps_done, "\n".join(["the nodes have logged errors:", *errors]))
        report = ", ".join(f"{what}: {count}" for what, count in sorted(steps.session.counts.items()))
        if options.low_thresholds and (unmet := coverage.missing_large_outcomes()):
            raise _failure(options, steps.steps_done, f"not every outcome has occurred in a large statement: {unmet}")
        if not is_covered:
            return report
        if coverage.missing():
            raise _failure(options, steps.steps_done, f"not every fast path was reached:\n{coverage.report()}")
        if needs_outcomes and (missing := coverage.missing_outcomes()):
            raise _failure(options, steps.steps_done, f"not every outcome has occurred: {'; '.join(missing)}")
        return f"{coverage.report()}\n{report}"


def _failure(options: Options, step: int, problem: str) -> Failure:
    return Failure(f"seed {options.seed}, step {step}: {problem}\n  replay:   {options.command}")
