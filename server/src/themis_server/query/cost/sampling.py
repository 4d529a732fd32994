"""Evaluates the expressions of a query for its estimates: over a sample, or over nothing but the bind parameters."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from itertools import islice
from typing import Any, Final, cast

from themis_server.query.codegen.compiler import Program, compile_plan
from themis_server.query.errors import QueryError
from themis_server.query.optimizer import RULE_NAMES, Optimizer
from themis_server.query.plan_templates import PlanTemplate
from themis_server.query.planner.analysis import is_pure, needs_element
from themis_server.query.planner.steps import Block, CollectionName, Filter, Result, Scan, Spellings, Step
from themis_server.query.run import Run
from themis_server.query.statistics import Distribution
from themis_server.query.store import Collection, Store
from themis_server.query.tree import Node
from themis_server.query.values.arrays import key_of
from themis_server.query.walk import map_children, nodes
from themis_server.storage.pages import Pair

Params = Mapping[str, Any]

_COMMON_MAX: Final = 16
_COMMON_MIN: Final = 5
"""A value that is sampled less often may owe that to chance."""


def can_evaluate(node: Node) -> bool:
    """Whether an expression needs only its variables and the bind parameters."""
    reads_data = any(isinstance(one, Block | CollectionName) for one in nodes(node))
    return is_pure(node) and not reads_data and not needs_element(node)


class Evaluator:
    """The programs over one scan's documents, each compiled on first use. Their warnings are discarded."""

    def __init__(self, scan: Scan, *, is_inline: bool) -> None:
        self._scan = Scan(variable=scan.variable, collection=scan.collection)
        self._is_inline = is_inline
        self._program = cache(self._compile)
        self._constant = cache(self._compile_constant)
        self._lookup = cache(self._compile_lookup)

    def constant(self, value: Node, run: Run, params: Params) -> Any:
        """Return the value of an expression without variables; None if it fails."""
        found = _rows(self._constant(value), run, run.store, params)
        return found[0] if found else None

    def sampled(
        self, conditions: Sequence[Node], value: Node, pairs: Sequence[Pair], run: Run, params: Params
    ) -> list[Any] | None:
        """Return a value for each sampled document that passes some conditions; None if they fail."""
        program = self._program(self._scan, *[Filter(condition=one) for one in conditions], Result(value=value))
        return _rows(program, run, cast(Store, _SampleStore(run.store.namespace, pairs)), params)

    def looked_up(self, conditions: Sequence[Node], value: Node, count: int, run: Run, params: Params) -> list[Any]:
        """Like `sampled`, for the first documents in the query's store. The conditions must have an access path."""
        # Without a LIMIT, the query's own lookup is the same probe, and takes no second round.
        steps = *[Filter(condition=one) for one in conditions], Result(value=value)
        program = self._lookup(*steps).instantiate(run.store.collection)
        return [] if program is None else _rows(program, run, run.store, params, count) or []

    def _compile(self, *steps: Step) -> Program:
        return compile_plan(Block(steps=steps), is_inline=self._is_inline)

    def _compile_constant(self, value: Node) -> Program:
        return self._compile(Result(value=_without_reads(value)))

    def _compile_lookup(self, *steps: Step) -> PlanTemplate[Program]:
        block, collection = Optimizer(RULE_NAMES).optimize(Block(steps=(self._scan, *steps))), self._scan.collection
        return PlanTemplate(self._compile(*block.steps), {collection.name: collection})


def _without_reads(node: Node) -> Node:
    """Leave out the spellings that only a parent document reveals: a write must not read while it is planned."""
    return (
        Spellings(node.value, node.is_list, node.reference._replace(collection=""))
        if isinstance(node, Spellings)
        else map_children(node, _without_reads)
    )


def _rows(program: Program, run: Run, store: Store, params: Params, count: int | None = None) -> list[Any] | None:
    quiet = Run(store, now_ms=run.now_ms, random=run.random, warnings_max=0)
    if store is run.store:
        quiet.stats = run.stats
    try:
        return list(islice(program(quiet, params), count))
    except QueryError:  # the query raises it too, if it gets that far
        return None


class _SampleStore:
    """As much of a `Store` as a full scan uses."""

    def __init__(self, namespace: str, pairs: Sequence[Pair]) -> None:
        self.namespace = namespace
        self._pairs = pairs

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> None:
        return None

    def scan(self, collection: Collection) -> Iterator[Sequence[Pair]]:
        yield self._pairs

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        yield [stored for _, stored in self._pairs]


def distribution_of(values: Sequence[Any], documents: float, *, is_array: bool) -> Distribution:
    """Summarize the values of a sample of a collection, or their elements.

    The number of distinct values is Chao's estimate for sampling without replacement, which common values do not bias.
    """
    items = [item for value in values if value.__class__ is list for item in value] if is_array else values
    counts = Counter([fingerprint(item) for item in items if item is not None])
    seen, distinct = Counter(counts.values()), float(len(counts))
    if seen[1] and len(values) < documents:
        distinct += seen[1] ** 2 / (2 * seen[2] + seen[1] * len(values) / (documents - len(values)))
    distinct, total = max(distinct, 1), max(counts.total(), 0.5)
    common = {value: count / len(values) for value, count in counts.most_common(_COMMON_MAX) if count >= _COMMON_MIN}
    others = max(total / len(values) - sum(common.values()), 0.5 / len(values)) / max(distinct - len(common), 1)
    return Distribution(distinct, total / len(values), common, others)


def fingerprint(value: Any) -> int:
    """Return a hash by which equal values are counted together."""
    return hash(key_of(value))
