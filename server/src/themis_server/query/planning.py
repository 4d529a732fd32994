"""Turns a statement into a compiled plan (parse, plan, optimize, generate code), through an LRU plan cache.

A cached plan is reused while its inputs are unchanged: the collections and graphs it resolved, the types of its bind
parameters, the values of those embedded in it (a LIMIT, a collection name) and the results of its `guards`. A text has
a plan for each combination of those. An inline plan also serves as a template for other namespaces.

If that default plan has alternatives, each execution chooses among them by `cost`. They are cached in the same way.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from copy import copy
from functools import partial
from operator import attrgetter
from typing import Any, Final, NamedTuple, cast

import msgspec
from cachetools import LRUCache

from themis_server.query.codegen.compiler import Program, compile_plan
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.cost.choices import Choices, LastChoices, PlanSpace
from themis_server.query.errors import Number, QueryError, Refusal, RefusedWriteError
from themis_server.query.execution.profiling import Profiler
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.filters.pulls import pulled_paths
from themis_server.query.guards import ONE_VARIANT, ConstantEvaluator, PlanVariants, constant_value
from themis_server.query.optimizer import (
    COSTED_RULES,
    NEED_ALL_DOCUMENTS,
    NEED_LOCAL_FILES,
    READ_USED_ATTRIBUTES,
    RUN_AT_THE_DATA,
    Optimizer,
    enabled_rules,
)
from themis_server.query.optimizer.fragmentation import fragment_of, has_same_exchange, is_ranked, split_plan
from themis_server.query.optimizer.join_ordering import LARGEST_FIRST, order_joins
from themis_server.query.optimizer.limit_pushdown import PUSH_DOWN_LIMITS, push_down_limits
from themis_server.query.optimizer.normalization import NORMALIZE, normalize
from themis_server.query.optimizer.path_merging import MERGE_PATHS, merge_paths
from themis_server.query.optimizer.policy_filters import add_policy_filters
from themis_server.query.optimizer.prefiltering import apply_prefilters
from themis_server.query.optimizer.traversal_pushdown import FOLLOW_MATCHING_EDGES, push_into_traversals
from themis_server.query.ordering_checks.insertion import with_ordering_checks
from themis_server.query.ordering_checks.reads import orders_untested_values
from themis_server.query.parameterization import is_simple
from themis_server.query.parser import parse, parse_script
from themis_server.query.plan_templates import PlanTemplate
from themis_server.query.planner.analysis import is_deterministic
from themis_server.query.planner.attribute_check import AttributeCheck
from themis_server.query.planner.builder import PlanBuilder, with_full_count
from themis_server.query.planner.data_access import AccessPattern, access_pattern, data_accesses, reads_several
from themis_server.query.planner.effects import let_warnings_fail, with_failing_warnings
from themis_server.query.planner.inline_checks import can_inline
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import CollectionResolver
from themis_server.query.planner.revisions import with_null_revisions, with_revision_checks
from themis_server.query.planner.steps import Block
from themis_server.query.planner.vector_searches import VectorSearch, vector_searches
from themis_server.query.planner.write_analysis import WriteSummary, summarize_writes, with_volatile_scans
from themis_server.query.policies.compiled import AUTH_PARAMETER, CompiledPolicies, row_filter, visible_place
from themis_server.query.run import WARNINGS_MAX, Run
from themis_server.query.store import Collection, Graph
from themis_server.query.walk import nodes
from themis_server.schema.outline import Place
from themis_server.security.restrictions import Restrictions
from themis_server.storage.placement import slot_of

PLAN_CACHE_SIZE: Final = 512
_TEMPLATES_MAX: Final = 8
"""For one statement: tenants may have different indexes."""
CACHED_CHARACTERS_MAX: Final = 4096
"""Longer queries are not cached: most are generated, with values inlined."""
SCRIPT_CHARACTERS_MAX: Final = 8192
"""The same for scripts. Longer ones also do not run inline."""


class Statement(msgspec.Struct, frozen=True, array_like=True):
    """A query's text, bind parameters and options, independent of where it runs."""

    text: str
    params: Mapping[str, Any] = {}
    full_count: bool = False
    profile: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = WARNINGS_MAX
    rules: tuple[str, ...] = ()
    is_fragment: bool = False
    """Whether to run only the fragment that reads local data; the coordinator runs the rest."""
    warm_up: bool = False
    """Whether `profile` is set only to build derived files: the query runs but is not measured."""
    idempotency_key: str | None = None
    request_id: int = 0
    """See `QueryRequest.request_id`."""
    is_snapshot: bool = False
    """Whether it reads a snapshot of all shards, which has no derived files and cannot be written."""
    in_batches: bool = False
    """Whether to stream independent writes rather than commit them as a large transaction."""
    is_inline: bool = False
    """Whether it runs on the node's event loop, so that its program must check the sizes of values."""
    scatters: bool = False
    """Whether it reads indexes by probes (see `query.scatter`)."""
    parameterizes: bool = False
    """Whether `execute_query` may replace its literals with bind parameters."""
    validates_reads: bool = False
    """Whether a commit validates all its reads: its own, or that of its `transaction`."""
    transaction: OpenTransaction | None = None
    is_from_plan: bool = False
    """Whether the text was printed from a plan, so that its conversions of references are explicit."""
    is_script: bool = False
    restrictions: Restrictions | None = None
    """For `Run.restrictions`, which is what planning and execution go by."""
    only_advises: bool = False
    """Whether it is explained for an admin, and the restrictions only tell which indexes their holder needs."""


class Plan(NamedTuple):
    """An optimized and compiled query."""

    block: Block
    rules: list[str]
    """The optimizer rules that changed it."""
    reads_used_attributes: bool
    collections: Mapping[str, Collection | None]
    """Every collection name that planning resolved, with the result."""
    graphs: Mapping[str, Graph | None]
    read: list[str]
    writes: WriteSummary
    program: Program
    warnings: list[tuple[Number, str]]
    """Warnings raised while planning."""
    depends_on: tuple[int, ...] | None
    """Ids of the collections that fully determine the result; None if it is not deterministic."""
    can_inline: bool
    """Whether it can be interrupted, and so may run on the node's event loop."""
    vector_searches: tuple[VectorSearch, ...]
    """The searches to validate (see `vector_check`). Empty for a fragment, which sees too few documents."""
    pattern: AccessPattern
    reads_several: bool
    """See `data_access.reads_several`."""
    is_simple: bool
    """See `parameterization.is_simple`."""
    alternatives: PlanSpace | None
    default_block: Block | None
    """If statistics have selected this plan, that of the rules alone."""
    rejects_mismatch: bool = False
    """For `Run.rejects_mismatch`."""

    def configure(self, run: Run) -> None:
        """Tell a run what kind of statement it executes."""
        run.is_writing, run.reads_only_targets = bool(self.writes.collections), self.writes.reads_only_targets
        run.rejects_mismatch = self.rejects_mismatch

    def compile_variant(self, block: Block, profiler: Profiler | None, run: Run) -> Program:
        """Compile the plan, or its `default_block`. With a `profiler` it reports each step's rows and time."""
        if block is self.block and profiler is None:
            return self.program
        if block is not self.block and profiler is not None:
            known, profiler = profiler.numbers, copy(profiler)
            numbers = {(type(one), one.at): known[id(one)] for one in nodes(self.block) if id(one) in known}
            found = {id(one): known.get(id(one)) or numbers.get((type(one), one.at)) for one in nodes(block)}
            profiler.numbers = {step: number for step, number in found.items() if number is not None}
        if profiler is not None:
            run.report_change = profiler.record_change
        compile_block = partial(
            compile_plan,
            block,
            reads_used_attributes=self.reads_used_attributes,
            profiler=profiler,
            count=run.unrestricted.count,
            scatters=run.scatter is not None,
        )
        return with_failing_warnings(run.fails_on_warning or bool(self.writes.collections), compile_block)


_class_of: Final = attrgetter("__class__")
_variants: Final[LRUCache[tuple[Any, ...], PlanVariants]] = LRUCache(PLAN_CACHE_SIZE)
_plan_cache: Final[LRUCache[tuple[Any, ...], Plan]] = LRUCache(PLAN_CACHE_SIZE)
_templates: Final[LRUCache[tuple[Any, ...], tuple[PlanTemplate[Plan], ...]]] = LRUCache(PLAN_CACHE_SIZE, getsizeof=len)


def plan_query(statement: Statement, run: Run) -> Plan:
    """Return the plan of a statement, and add its planning warnings to the run.

    Raises:
        QueryError: the query is invalid.
    """
    plan = cheapest_plan(_cached_plan(statement, run), statement, run, LastChoices())
    plan.configure(run)
    return plan


def default_plan(statement: Statement, run: Run) -> tuple[Plan, PlanVariants]:
    """Like `plan_query` without statistics. The variants tell which other bind parameters get the same plan."""
    plan = _cached_plan(statement, run)
    return plan, _variants.get(_cache_key(statement, run, ())) or ONE_VARIANT


def cheapest_plan(
    default: Plan,
    statement: Statement,
    run: Run,
    last: LastChoices,
    make: Callable[[Statement, Run, Choices, Plan], Plan] | None = None,
) -> Plan:
    """Choose among the alternatives of a plan. The `last` choices are repeated if they are for it, or else replaced."""
    if default.alternatives is None or run.statistics is None or (statement.is_inline and not default.can_inline):
        return default
    if last.space is not default.alternatives.identity:
        # A write or a transaction must not read before its reads are tracked.
        may_read = not (default.writes.collections or statement.is_fragment or run.recorder)
        guesses = run.scatter and run.scatter.guesses
        last.choices = default.alternatives.choose(default.collections, run, statement.params, may_read=may_read)
        last.space = default.alternatives.identity if guesses == (run.scatter and run.scatter.guesses) else None
    if not last.choices:
        return default
    quiet = run.for_planning()  # the default plan has given the same warnings
    return (make or _cached_plan)(statement, quiet, last.choices, default)


def _cache_key(statement: Statement, run: Run, choices: Choices) -> tuple[Any, ...]:
    params, store = statement.params, run.store
    return (
        run.restrictions and (run.restrictions.collections, statement.only_advises),
        choices,
        statement.text,
        statement.rules,
        statement.full_count,
        statement.fail_on_warning,
        statement.is_fragment,
        statement.is_snapshot,
        statement.is_inline,
        statement.scatters,
        statement.is_from_plan,
        statement.is_script,
        statement.transaction is None,
        store.fragment_count > 1,
        store.has_all_data,
        *params,
        *map(_class_of, params.values()),
    )


def _cached_plan(statement: Statement, run: Run, choices: Choices = (), default: Plan | None = None) -> Plan:
    params, store = statement.params, run.store
    key = _cache_key(statement, run, choices)
    variants = _variants.get(key) or ONE_VARIANT
    variant = variants.key(key, params)
    plan = _plan_cache.get((variant, store.namespace))
    if (plan is None or not _is_valid(plan, run)) and (plan := _from_template(variant, run)) is not None:
        _plan_cache[variant, store.namespace] = plan
    if plan is not None:
        for number, detail in plan.warnings:
            run.advise(number, detail)
        return plan
    plan, parameters = _build_plan(statement, run, choices, default)
    if len(statement.text) <= (SCRIPT_CHARACTERS_MAX if statement.is_script else CACHED_CHARACTERS_MAX):
        _variants[key] = variants = variants.including(parameters)
        variant = variants.key(key, params)
        if statement.is_inline:  # a worker's plan should suit the sizes of its own collections
            template = PlanTemplate(plan, plan.collections)
            _templates[variant] = (template, *(_templates.get(variant) or ()))[:_TEMPLATES_MAX]
        _plan_cache[variant, store.namespace] = plan
    return plan


def build_plan(statement: Statement, run: Run) -> Plan:
    """Like `plan_query`, without the cache."""
    return cheapest_plan(
        _build_plan(statement, run, (), None)[0], statement, run, LastChoices(), lambda *inputs: _build_plan(*inputs)[0]
    )


def _from_template(variant: tuple[Any, ...], run: Run) -> Plan | None:
    store = run.store
    for template in _templates.get(variant) or ():
        has_graphs = all([store.graph(name) == graph for name, graph in template.plan.graphs.items()])
        if has_graphs and (plan := template.instantiate(store.collection)) is not None:
            if plan.depends_on is None:
                return plan
            read = [one.id for name in plan.read if (one := plan.collections[name]) is not None]
            return plan._replace(depends_on=tuple(sorted(read)))
    return None


def _is_valid(plan: Plan, run: Run) -> bool:
    found, graphs, store = plan.collections, plan.graphs, run.store
    return list(map(store.collection, found)) == list(found.values()) and (
        not graphs or all([store.graph(name) == graph for name, graph in graphs.items()])
    )


def _build_plan(statement: Statement, run: Run, choices: Choices, default: Plan | None) -> tuple[Plan, Parameters]:
    return with_failing_warnings(statement.fail_on_warning, partial(_optimized_plan, statement, run, choices, default))


def _read_policies(restrictions: Restrictions, read: Mapping[str, Collection]) -> dict[str, CompiledPolicies]:
    """Return the policies that hide something of the collections that a plan reads; raises if they hide all."""
    found = {
        name: rows.policies for name, one in read.items() if (rows := row_filter(restrictions, one.namespace, name))
    }
    for name, policies in found.items():
        if not policies.readers:
            detail = f"no role of the caller may read {name!r}; ask an admin for a grant"
            raise RefusedWriteError(Refusal("forbidden", detail, {}))
    return found


def _attribute_check(
    statement: Statement, run: Run, parameters: Parameters, collections: CollectionResolver
) -> AttributeCheck:
    """An inline query cannot wait to learn whether the documents conform, so it leaves a doubtful name to a worker."""

    def place_of(one: Collection) -> Place | None:
        rows = None if run.restrictions is None else row_filter(run.restrictions, one.namespace, one.name)
        place = visible_place(one.name, one.outline or one.open_outline, rows)
        return place and place._replace(is_lenient=not (one.outline and (one.conforms or statement.is_inline)))

    def on_unknown(name: str) -> None:
        if (collection := collections.find(name)) is None or not collection.conforms:
            raise NeedsWorker

    return AttributeCheck(parameters, collections, place_of, on_unknown, pulled_paths)


def _optimized_plan(statement: Statement, run: Run, choices: Choices, default: Plan | None) -> tuple[Plan, Parameters]:
    parameters, store = Parameters(statement.params), run.store
    builder = PlanBuilder(
        parameters, run, partial(constant_value, run, statement.params, is_inline=statement.is_inline)
    )
    query = parse_script(statement.text) if statement.is_script else parse(statement.text)
    if statement.is_from_plan:
        block = builder.block(query)
    else:
        check = _attribute_check(statement, run, parameters, builder.collections)
        block = builder.plan(query, may_split=store.fragment_count > 1, check=check)
    parameters.check_all_used(None if run.restrictions is None else AUTH_PARAMETER)
    block = apply_prefilters(block)
    if statement.full_count:
        block = with_full_count(block)
    unoptimized = block = with_volatile_scans(block)
    writes = summarize_writes(block)
    if writes.collections or statement.transaction is not None:
        block = with_revision_checks(block, is_in_transaction=statement.transaction is not None)
    if statement.transaction is not None:
        if writes.allows_phantoms:
            detail = "a transaction validates all its reads; remove allowPhantoms, or run the query by itself"
            raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, detail)
        block = with_null_revisions(block)
    if writes.collections:
        let_warnings_fail()
        block = with_ordering_checks(block, is_inline=statement.is_inline)
    enabled = enabled_rules(statement.rules)
    if run.restrictions is not None:
        policies = _read_policies(run.restrictions, builder.collections.read)
        if policies and not statement.is_fragment:
            block = cast(Block, add_policy_filters(block, policies, even_unindexed=statement.only_advises))
            enabled -= NEED_ALL_DOCUMENTS
    if statement.is_snapshot:
        if writes.collections:
            raise QueryError(
                Number.BAD_PARAMETER,
                "a query that writes cannot run with consistency=snapshot or in a read-only transaction; "
                "use consistency=strong, or a transaction without read_only",
            )
        enabled -= NEED_LOCAL_FILES
    optimizer, constants = Optimizer(enabled), ConstantEvaluator(parameters)
    if NORMALIZE in enabled and (normalized := normalize(block, constants)) is not block:
        optimizer.applied.append(NORMALIZE)
        block = normalized
    if (
        PUSH_DOWN_LIMITS in enabled
        and (limited := push_down_limits(block, parameters, is_fragment=statement.is_fragment)) != block
    ):
        optimizer.applied.append(PUSH_DOWN_LIMITS)
        block = limited
    if (
        LARGEST_FIRST in enabled
        and store.fragment_count == 1
        and not statement.is_fragment
        and not (statement.scatters and statement.is_inline)
    ):  # all nodes must derive the same plan
        ordered = order_joins(block, run.unrestricted.count)
        if ordered is not block:
            optimizer.applied.append(LARGEST_FIRST)
            block = ordered
    space = PlanSpace(block, choices, is_inline=statement.is_inline, may_reorder=not statement.is_fragment)
    block = optimizer.optimize(block, partial(space.visit, constants) if enabled >= COSTED_RULES else None)
    if FOLLOW_MATCHING_EDGES in enabled and (pushed := push_into_traversals(block, constants, enabled)) is not block:
        optimizer.applied.append(FOLLOW_MATCHING_EDGES)
        block = pushed
    if MERGE_PATHS in enabled and (merged := merge_paths(block, constants)) is not block:
        optimizer.applied.append(MERGE_PATHS)
        block = merged
    # A write query must track the version of everything it reads, so it is not split.
    splits = (
        store.fragment_count > 1
        and not writes.collections
        and not statement.is_script
        and not (store.has_all_data and is_ranked(block, can_stream=not statement.scatters))
    )
    splits = splits and all([slot_of(one.id) is None for one in builder.collections.read.values()])
    if RUN_AT_THE_DATA in enabled and (statement.is_fragment or splits):
        fragmented = split_plan(block)
        # Each node chooses by its own statistics, so all plans must exchange the rows that the default does.
        if default is not None and not has_same_exchange(fragmented, default.block, is_fragment=statement.is_fragment):
            if statement.is_fragment:
                return default, parameters
        elif fragmented is not block:
            optimizer.applied.append(RUN_AT_THE_DATA)
            block = fragment_of(fragmented) if statement.is_fragment else fragmented
    reads_used_attributes = READ_USED_ATTRIBUTES in enabled
    collections = builder.collections
    plan = Plan(
        block,
        optimizer.applied,
        reads_used_attributes,
        collections.found,
        collections.graphs,
        sorted(collections.read),
        writes,
        compile_plan(
            block,
            reads_used_attributes=reads_used_attributes,
            is_inline=statement.is_inline,
            count=run.unrestricted.count,
            scatters=statement.scatters,
        ),
        list(run.warnings),
        tuple(sorted([collection.id for collection in collections.read.values()]))
        if is_deterministic(unoptimized)
        else None,
        can_inline(block),
        () if statement.is_fragment else vector_searches(unoptimized),
        access_pattern(accesses := data_accesses(block)),
        reads_several(accesses),
        is_simple(block) and not vector_searches(unoptimized),
        space if space.has_alternatives else None,
        None if default is None else default.block,
        not (writes.collections or statement.is_from_plan) and orders_untested_values(unoptimized),
    )
    return plan, parameters
