"""From a question to a plan that can be carried out; the latest plans are kept for the same text.

A kept plan serves while what it depends on is the same: the collections that it found, the kinds of its parameters, and
the values of those that the plan itself contains (a LIMIT, the name of a collection).
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Mapping
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.query.codegen.compiler import Program, compiled
from themis_server.query.errors import Number
from themis_server.query.execution.profiling import Profiler
from themis_server.query.optimizer import READ_USED_ATTRIBUTES, RUN_AT_THE_DATA, Optimiser, switched_on
from themis_server.query.optimizer.fragmentation import is_ranked, near_part, split
from themis_server.query.optimizer.join_ordering import LARGEST_FIRST, largest_first
from themis_server.query.parser import parse
from themis_server.query.planner.analysis import is_pure
from themis_server.query.planner.builder import Builder, counting_all
from themis_server.query.planner.inline import can_inline
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Block
from themis_server.query.planner.vector_searches import VectorSearch, vector_searches
from themis_server.query.planner.write_analysis import Writes, with_volatile_scans, writes_of
from themis_server.query.run import WARNINGS_MAX, Run
from themis_server.query.store import Collection, Graph

PLANS_KEPT: Final = 256
KEPT_CHARACTERS_MAX: Final = 4096
"""Longer texts are planned anew each time: they are mostly written by programs, with values in them."""


class Statement(msgspec.Struct, frozen=True, array_like=True):
    """A query as it was sent, without what concerns only the place where it runs."""

    text: str
    params: Mapping[str, Any] = {}
    full_count: bool = False
    profile: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = WARNINGS_MAX
    rules: tuple[str, ...] = ()
    is_fragment: bool = False
    """Whether only that part of the query is wanted which works next to the data: another place does the rest."""
    warm_up: bool = False
    """Whether a profile is asked only for the files that reading makes: it is carried out, and not measured."""
    idempotency_key: str | None = None


class Plan(NamedTuple):
    """How a query is carried out."""

    block: Block
    rules: list[str]
    """The rules that made it."""
    reads_used_attributes: bool
    collections: Mapping[str, Collection | None]
    """Every collection that was looked for, and what was found."""
    graphs: Mapping[str, Graph | None]
    read: list[str]
    writes: Writes
    program: Program
    warnings: list[tuple[Number, str]]
    """What was to be said of the text."""
    depends_on: tuple[int, ...] | None
    """The ids of the collections that its rows follow from, and nothing else; None if they may differ next time."""
    can_inline: bool
    """Whether it is done so soon that a node may carry it out itself."""
    vector_searches: tuple[VectorSearch, ...]
    """Those that are to be checked here; a part of a query sees too few documents for that."""

    def profiled_program(self, measures: Profiler) -> Program:
        """Return a program that tells what each step does."""
        return compiled(self.block, reads_used_attributes=self.reads_used_attributes, measures=measures)


class _Kept(NamedTuple):
    plan: Plan
    fixed: Mapping[str, str]
    """The parameters whose values are part of the plan, each with its `repr`: `==` takes `[True]` for `[1]`."""


_kept: Final[OrderedDict[tuple[Any, ...], _Kept]] = OrderedDict()


def plan_query(question: Statement, run: Run) -> Plan:
    """Return the plan of a question, and add what there is to be said of its text to the warnings of the run.

    Raises:
        QueryError: it cannot be carried out.
    """
    params, store = question.params, run.store
    key = (
        question.text,
        question.rules,
        question.full_count,
        question.is_fragment,
        store.fragment_count > 1,
        store.has_all_data,
        store.namespace,
        *params,
        *map(type, params.values()),
    )
    kept = _kept.get(key)
    if kept is not None and _still_serves(kept, params, run):
        _kept.move_to_end(key)
        for number, detail in kept.plan.warnings:
            run.warn(number, detail)
        return kept.plan
    plan, fixed = _planned(question, run)
    if len(question.text) <= KEPT_CHARACTERS_MAX:
        _kept[key] = _Kept(plan, {name: repr(params[name]) for name in fixed})
        if len(_kept) > PLANS_KEPT:
            _kept.popitem(last=False)
    return plan


def _still_serves(kept: _Kept, params: Mapping[str, Any], run: Run) -> bool:
    plan, store = kept.plan, run.store
    found, graphs = plan.collections, plan.graphs
    return (
        list(map(store.collection, found)) == list(found.values())
        and (not kept.fixed or all([repr(params[name]) == value for name, value in kept.fixed.items()]))
        and (not graphs or all([store.graph(name) == graph for name, graph in graphs.items()]))
    )


def _planned(question: Statement, run: Run) -> tuple[Plan, set[str]]:
    parameters, store = Parameters(question.params), run.store
    builder = Builder(parameters, run)
    block = builder.block(parse(question.text))
    parameters.check_all_used()
    if question.full_count:
        block = counting_all(block)
    whole = block = with_volatile_scans(block)
    writes = writes_of(block)
    on = switched_on(question.rules)
    optimiser = Optimiser(on)
    if (
        LARGEST_FIRST in on and store.fragment_count == 1 and not question.is_fragment
    ):  # all places have to plan the same
        ordered = largest_first(block, store.count)
        if ordered is not block:
            optimiser.applied.append(LARGEST_FIRST)
            block = ordered
    block = optimiser.improved(block)
    brief = can_inline(block)  # for the node, which splits nothing
    # Who writes has to know the versions of all that was read.
    splits = store.fragment_count > 1 and not writes.collections and not (store.has_all_data and is_ranked(block))
    if RUN_AT_THE_DATA in on and (question.is_fragment or splits):
        parted = split(block)
        if parted is not block:
            optimiser.applied.append(RUN_AT_THE_DATA)
            block = near_part(parted) if question.is_fragment else parted
    reads_used_attributes = READ_USED_ATTRIBUTES in on
    collections = builder.collections
    plan = Plan(
        block,
        optimiser.applied,
        reads_used_attributes,
        collections.found,
        collections.graphs,
        sorted(collections.read),
        writes,
        compiled(block, reads_used_attributes=reads_used_attributes),
        list(run.warnings),
        tuple(sorted([collection.id for collection in collections.read.values()])) if is_pure(whole) else None,
        brief,
        () if question.is_fragment else vector_searches(whole),
    )
    return plan, parameters.fixed
