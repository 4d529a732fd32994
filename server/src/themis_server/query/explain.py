"""EXPLAIN: describes each step of a plan, its access method and its estimated number of rows."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache
from math import prod
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.indexes.paths import path_label
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.aggregates.percentiles import PERCENTILE, percentile_of
from themis_server.query.cost.cardinality import ARRAY_LENGTH, default_selectivity
from themis_server.query.cost.plan_estimates import ScanEstimate
from themis_server.query.execution.profiling import Profiler
from themis_server.query.index_advisor import IndexSuggestion
from themis_server.query.optimizer.predicates import joined
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.conversions import FormLiteral
from themis_server.query.planner.data_access import spelled_fields
from themis_server.query.planner.document_paths import stored_path_name
from themis_server.query.planner.positions import LookupPosition, RowNumber, ScanPosition
from themis_server.query.planner.projection import Projection, projections_of, variable_uses
from themis_server.query.planner.steps import (
    AdaptiveMembership,
    AggregateCall,
    Block,
    Collect,
    CollectionName,
    Compute,
    Deferred,
    Filter,
    Forced,
    Gather,
    GeoRange,
    GraphAlgorithm,
    GraphSearch,
    IndexRange,
    Limit,
    Loop,
    Modify,
    OrderingCheck,
    Parameter,
    PathSearch,
    Result,
    Scan,
    ScriptStatement,
    Sort,
    Speculative,
    Spellings,
    Step,
    Subplan,
    Traversal,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.planner.used_indexes import edge_lookups, is_full_scan
from themis_server.query.printer import to_aql
from themis_server.query.routing import PredictedRouting
from themis_server.query.routing_advisor import RoutingSuggestion
from themis_server.query.store import Collection
from themis_server.query.tree import Array, Attribute, Binary, Bind, Call, Literal, Name, Node
from themis_server.query.unused_indexes import IndexDiagnosis, UnusedIndex
from themis_server.query.values.casts import to_number
from themis_server.query.walk import children, map_children, nodes

_INDEX_SELECTIVITY: Final = 0.01
"""The assumed selectivity of an equality on an indexed field, where statistics tell nothing."""
_ROWS_MAX: Final = float(1 << 53)
"""The cap on estimates, so that every client can read them as integers."""
_ROWS_PER_KEY: Final = 10
"""The assumed number of documents per join key."""


class ExplainedStep(msgspec.Struct):
    """One line of EXPLAIN output. `rows` and `time_s` are set when the query was profiled."""

    id: int
    depth: int
    operation: str
    text: str
    note: str
    rows_estimated: int
    rows: int | None = None
    time_s: float | None = None
    full_scan: bool = False
    unused_indexes: list[UnusedIndex] = []
    runtime_changes: list[str] = []


def number_steps(block: Block) -> dict[int, int]:
    """Map the `id()` of each step to its number. A subquery's steps precede the step that uses it."""
    return {id(step): number for number, (step, _) in enumerate(_flatten(block, 0), 1)}


def explain_steps(
    block: Block,
    count: Callable[[Collection], int],
    estimates: Mapping[int, ScanEstimate],
    profiler: Profiler | None,
    *,
    reads_used_attributes: bool,
) -> list[ExplainedStep]:
    """Describe every step of a plan."""
    return _Explainer(block, count, estimates, profiler, reads_used_attributes).steps()


def format_plan(
    steps: list[ExplainedStep],
    routing: PredictedRouting | None,
    suggested: Sequence[IndexSuggestion] = (),
    remedy: RoutingSuggestion | None = None,
) -> str:
    """Format a plan as text: one step per line, followed by its row counts and notes; then advice and routing."""
    lines = [f"{'  ' * step.depth}{step.operation} {step.text}".rstrip() for step in steps]
    width = min(max(map(len, lines), default=0), 72)
    output = []
    for line, step in zip(lines, steps, strict=True):
        counts = f"about {_plural(step.rows_estimated, 'row')}"
        if step.rows is not None:
            counts = f"{_plural(step.rows, 'row')} ({counts})"
        if step.time_s is not None:
            counts += f" in {step.time_s * 1000:,.1f} ms"
        notes = [counts, step.note, *[f"at run time {change}" for change in step.runtime_changes]]
        notes += [f"index {one.index} {one.reason}" for one in step.unused_indexes if one.is_relevant]
        output.append(f"{line:<{width}}  {'; '.join(filter(None, notes))}")
    for kind, indexes in (("index", suggested), ("global index", remedy.global_indexes if remedy else ())):
        output += [f"Suggested {kind}: {one.collection} ({', '.join(one.fields)})" for one in indexes]
    if remedy is not None and remedy.colocation:
        output.append("Suggested placement: colocated")
    if routing is not None:
        reach = f"{_plural(routing.shards, 'shard')} on {_plural(routing.nodes, 'node')}"
        output.append(
            f"Routing: {routing.strategy}, {'up to ' if max(routing.shards, routing.nodes) > 1 else ''}{reach}"
        )
    return "\n".join(output) + "\n"


def _plural(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def _flatten(block: Block, depth: int) -> Iterator[tuple[Step, int]]:
    """Yield the steps of a plan with their nesting depth."""
    for step in block.steps:
        for inner in _subqueries(step):
            yield from _flatten(inner, depth + 1)
        yield step, depth
        if isinstance(step, Loop | Gather):
            depth += 1


def _subqueries(step: Step) -> Iterator[Block]:
    """Yield a step's direct subqueries."""
    stack: list[Node] = [step]
    while stack:
        node = stack.pop(0)
        if isinstance(node, Block):
            yield node
        else:
            stack = [*children(node), *stack]


class _Explainer:
    def __init__(
        self,
        block: Block,
        count: Callable[[Collection], int],
        estimates: Mapping[int, ScanEstimate],
        profiler: Profiler | None,
        reads_used_attributes: bool,
    ) -> None:
        self._estimates = estimates
        self._known_rows: dict[int, float] = {}
        """The rows that statistics give for a step, by its `id()`."""
        self._block = block
        self._count = cache(lambda collection: count(collection) if collection.id else 0)
        self._profiler = profiler
        self._projections = projections_of(variable_uses(block, is_output=True)) if reads_used_attributes else {}
        self._gathered_rows = 0.0
        self._build_filters: set[int] = set()
        self._enforced: set[int] = set()
        """The `id()` of the conditions that the estimate of a scan already includes."""

    def steps(self) -> list[ExplainedStep]:
        found: list[ExplainedStep] = []
        self._explain(self._block, 0, 1.0, found)
        for number, step in enumerate(found, 1):
            step.id = number
            if self._profiler is not None:
                profile = self._profiler.of(number)
                step.rows, step.time_s = profile.rows, profile.time_s
                step.runtime_changes = self._profiler.changes(number, step.note)
        return found

    def _explain(self, block: Block, depth: int, rows: float, found: list[ExplainedStep]) -> float:
        for at, step in enumerate(block.steps):
            if isinstance(step, Scan):
                conditions = [part for one in following_conditions(block.steps, at) for part in conjuncts(one)]
                self._enforced |= {id(one) for one in conditions if _is_served(one, step)}
                self._apply_statistics(step, block.steps[at + 1 :], rows)
            for inner in _subqueries(step):
                self._gathered_rows = self._explain(inner, depth + 1, 1.0, found)
            rows, note = self._estimate(step, rows)
            rows = min(self._known_rows.get(id(step), rows), _ROWS_MAX)
            operation, text = self._describe(step)
            found.append(
                ExplainedStep(0, depth, operation, text, note, max(round(rows), 0), full_scan=is_full_scan(step))
            )
            if isinstance(step, Scan):
                diagnosis = IndexDiagnosis(block.steps, at, self._estimates.get(id(step)), self._text)
                found[-1].unused_indexes = diagnosis.unused()
                found[-1].note += "; expected to fall back to a scan" * diagnosis.falls_back
            if isinstance(step, Loop | Gather):
                depth += 1
        return rows

    def _apply_statistics(self, scan: Scan, following: Sequence[Step], rows: float) -> None:
        """Estimate a scan and its filters, unless it stops early or is a search."""
        estimate, within = self._estimates.get(id(scan)), scan.index_range
        if (
            estimate is None
            or scan.knn
            or scan.fulltext
            or isinstance(within, GeoRange)
            or (within and within.ordering)
        ):
            return
        filters = list(zip(following, following_conditions((scan, *following), 0), strict=False))
        applied = [
            *scan.build_filters,
            *[part for _, one in filters for part in conjuncts(one) if _is_served(part, scan)],
        ]
        each: float = self._count(scan.collection)
        if lookup := scan.key or (within if within and estimate.can_use(within) else None):
            each = min(each, max(estimate.matches(lookup), estimate.passing()))
        elif scan.build_keys:
            each = min(each, estimate.passing(applied))
        self._known_rows[id(scan)] = rows * each
        for step, condition in filters:
            applied += conjuncts(condition)
            each = min(each, estimate.passing(applied))
            self._known_rows[id(step)] = rows * each

    def _estimate(self, step: Step, rows: float) -> tuple[float, str]:
        """Return a step's estimated output rows, given its input rows, and a note on its method."""
        match step:
            case Scan():
                return self._estimate_scan(step, rows)
            case Gather(order=order) if order is not None:
                return self._gathered_rows, "sorted merge of the fragment above, which runs on the data nodes"
            case Gather():
                return self._gathered_rows, "rows of the fragment above, which runs on the data nodes"
            case Unnest(source=source):
                return rows * _estimate_length(source), ""
            case GraphAlgorithm():
                edges = sum([self._count(along.collection) for along in step.edge_sources])
                vertices = sum(map(self._count, step.vertex_collections)) or min(edges, max(edges / ARRAY_LENGTH, 2))
                return rows * vertices, f"graph algorithm over {_plural(edges, 'edge')}, loaded once"
            case GraphSearch():
                return rows * ARRAY_LENGTH, self._graph_note(step)
            case Filter(condition):
                if id(condition) in self._build_filters:
                    return rows, "applied while building the hash table"
                return rows * prod(map(self._selectivity, conjuncts(condition))), ""
            case Limit(offset, count):
                left = max(rows - offset, 0)
                return left if count is None else min(left, count), ""
            case Sort(limit=limit) if limit is not None:
                return min(rows, limit), f"top-k sort, k = {limit:,}"
            case Collect(groups):
                return (min(rows, max(rows**0.5, 1)) if groups else 1), ""
            case Modify(is_direct=True):
                return rows, "one direct write, unless a constraint or a value needs the stored document"
            case Modify():
                return rows, "after reading all input rows"
        return rows, ""

    def _selectivity(self, condition: Node) -> float:
        if id(condition) in self._enforced:
            return 1.0
        return default_selectivity(condition.operator if isinstance(condition, Binary) else "")

    def _estimate_scan(self, step: Scan, rows: float) -> tuple[float, str]:
        if step.index_range is not None and (step.knn or step.fulltext):
            by_index, narrowing = self._estimate_scan(replace(step, knn=None, fulltext=None), rows)
            by_search, search = self._estimate_scan(replace(step, index_range=None), rows)
            return min(by_index, by_search), f"{search.partition(', only ')[0]} with {narrowing}"
        count = self._count(step.collection)
        projection = self._projections.get(step.variable.id, Projection())
        columns = (
            ""
            if projection.whole or projection.text or not projection.attributes
            else f", only {', '.join(sorted(projection.attributes))}"
        )
        if step.key is not None and not (step.knn or step.fulltext):
            return rows * min(_estimate_length(step.key) if isinstance(step.key, Array) else 1, count), "key lookup"
        if isinstance(step.index_range, GeoRange):
            index, first = step.index_range.index, step.index_range.limit
            note = f"index scan using {index.name} ({', '.join(index.labels)}){columns}"
            if first is None:
                return rows * count * _INDEX_SELECTIVITY, f"geo {note}"
            return rows * min(count, first), f"geo {note}, nearest first"
        if step.index_range is not None:
            index, ranges = step.index_range.index, (step.index_range, *step.index_range.union)
            route = _route_note(step.index_range.route, is_covered=step.index_range.is_covered)
            route += " for each spelling of the key" if spelled_fields(step.index_range) else ""
            if step.index_range.limit is not None:
                note = _ordered_note(step.index_range, f"{route}{columns}")
                return rows * min(count, step.index_range.limit or count**0.5), note
            selectivity = min(sum(map(_range_selectivity, ranges)), 1)
            indexes = dict.fromkeys([one.index for one in ranges])
            note = f"{_range_note(step.index_range)}{route}"
            if step.index_range.counted:
                return rows * max(count * selectivity, min(count, 1)), note
            note += columns
            note = note if step.union_key is None else f"key lookup and {note}"
            if columns and not projection.entity and len(indexes) == 1 and index.covers(projection.fields):
                note += ", covering index"
            note += _alternatives_note(step.index_range)
            return rows * max(count * selectivity, min(count, 1)), note
        if step.order is not None:
            return rows * count, f"ordered index scan using {step.order.index.name}{columns}"
        columns = columns if step.key is None else f" among the given keys{columns}"
        if step.knn is not None:
            found = count * _INDEX_SELECTIVITY if step.knn.limit is None else min(count, step.knn.limit)
            return rows * found, f"vector search on {path_label(step.knn.attribute)}{columns}"
        if step.fulltext is not None:
            ranked = "ranked " if step.fulltext.is_ranked else ""
            columns += "; shared with other loops" if step.fulltext.shared else ""
            return (
                rows * count * _INDEX_SELECTIVITY,
                f"{ranked}full-text search on {', '.join(map(path_label, step.fulltext.attributes))}{columns}",
            )
        if step.build_keys:
            self._build_filters |= {id(node) for node in step.build_filters}
            note = " and ".join([self._text(value) for value in step.build_keys])
            return rows * min(count, _ROWS_PER_KEY), f"hash join on {note}{columns}{self._semi_joins(step)}"
        return (
            rows * count,
            f"full scan of {_plural(count, 'document')}{columns}{self._semi_joins(step)}",
        )

    def _semi_joins(self, step: Scan) -> str:
        """Describe the semi-join filters of a scan."""
        names = [name for semi_join in step.semi_joins for name in semi_join.attributes]
        return f", semi-join filter on {' and '.join(dict.fromkeys(names))}" if names else ""

    def _graph_note(self, step: GraphSearch) -> str:
        """Describe how a graph search reads its edges."""
        edges = sum([self._count(along.collection) for along in step.edge_sources])
        names = dict.fromkeys(
            [index.name for source in step.edge_sources for index in (source.from_index, source.to_index) if index]
        )
        how = f"using index {' and '.join(names)} for small searches" if names else "loaded once"
        if any(source.from_route or source.to_route for source in step.edge_sources):
            how += ", global index lookup in 1 shard per vertex"
        pushed = self._pushdown_notes(step)
        return "; ".join(dict.fromkeys([f"graph search over {_plural(edges, 'edge')}, {how}", *pushed]))

    def _pushdown_notes(self, step: GraphSearch) -> Iterator[str]:
        for one in step.hop_filters:
            depth = "every depth" if one.depth is None else f"depth {one.depth}"
            if conditions := (*one.on_edge, *one.on_vertex):
                yield f"at {depth} follows only {self._text(joined('&&', conditions))}"
            if one.targets is not None:
                yield f"at {depth} follows only edges to the given vertices"
        if isinstance(step, Traversal):
            yield from [_lookup_note(lookup.within) for lookup in edge_lookups(step)]
            if (merging := step.merging) is not None and merging.skips_visited:
                yield "skips visited vertices"
            elif merging is not None:
                starts = " from all starts" * merging.across_rows
                yield f"{'counts' if merging.count else 'merges'} the paths to each vertex{starts}"

    def _describe(self, step: Step) -> tuple[str, str]:
        """Return a step's AQL keyword and the rest of its text."""
        match step:
            case Scan(variable, collection):
                return "FOR", f"{variable.name} IN {collection.name}"
            case Gather(variables):
                return "GATHER", ", ".join([variable.name for variable in variables])
            case Unnest(variable, source):
                return "FOR", f"{variable.name} IN {self._text(source)}"
            case GraphSearch():
                return "FOR", self._search(step)
            case Filter(condition):
                return "FILTER", self._text(condition)
            case Compute(variable, value):
                return "LET", f"{variable.name} = {self._text(value)}"
            case Sort(keys):
                return "SORT", ", ".join([self._text(key.value) + (" DESC" if key.descending else "") for key in keys])
            case Limit(offset, count):
                return "LIMIT", f"{offset}, {count}" if offset else f"{count}"
            case Collect():
                return "COLLECT", self._collect(step)
            case Window():
                of = "" if step.of is None else f"{self._text(step.of)} WITH "
                bounds = f"{{preceding: {step.preceding}, following: {step.following}}}"
                return "WINDOW", f"{of}{bounds} AGGREGATE {self._aggregates(step.aggregates)}"
            case Result(value, distinct):
                return "RETURN DISTINCT" if distinct else "RETURN", self._text(value)
            case Modify():
                return step.kind.upper(), f"IN {step.collection.name}"
        raise AssertionError(f"unknown step {type(step).__name__}")

    def _search(self, step: GraphSearch) -> str:
        start, low, high = [self._text(node) for node in (step.start, step.low, step.high)]
        names = ", ".join([variable.name for variable in step.variables])
        method = step.edge_sources[0].direction if step.edge_sources else "ANY"
        edges = ", ".join(
            [
                source.collection.name if source.direction == method else f"{source.direction} {source.collection.name}"
                for source in step.edge_sources
            ]
        )
        if isinstance(step, GraphAlgorithm):
            sources = f" OPTIONS {{sources: {start}}}" if step.options.is_personalized else ""
            return f"{names} IN {step.kind}({method} {edges}){sources}"
        if isinstance(step, PathSearch):
            depth = f"{low}..{high} " if step.kind == "K_PATHS" else ""
            return f"{names} IN {depth}{method} {step.kind} {start} TO {self._text(step.end)} {edges}"
        prune = step.prune if isinstance(step, Traversal) else None
        pruned = "" if prune is None else f" PRUNE {self._text(prune)}"
        return f"{names} IN {low}..{high} {method} {start} {edges}{pruned}"

    def _collect(self, step: Collect) -> str:
        parts = [", ".join([f"{group.variable.name} = {self._text(group.value)}" for group in step.groups])]
        if step.aggregates:
            parts.append(f"AGGREGATE {self._aggregates(step.aggregates)}")
        if step.into is not None:
            parts.append(f"INTO {step.into.name}")
        if step.projection is not None:
            parts.append(f"= {self._text(step.projection)}")
        return " ".join([part for part in parts if part])

    def _aggregates(self, aggregates: tuple[AggregateCall, ...]) -> str:
        parts = []
        for aggregate in aggregates:
            value = "" if aggregate.value is None else self._text(aggregate.value)
            name = aggregate.aggregate.partition(" ")[0]
            if name == PERCENTILE and (wanted := percentile_of(aggregate.aggregate)) is not None:
                value += f', {float(wanted.percent):.15g}, "{wanted.method}"'
            parts.append(f"{aggregate.variable.name} = {name}({value})")
        return ", ".join(parts)

    def _text(self, node: Node) -> str:
        return to_aql(_as_tree(node))


def _lookup_note(within: IndexRange) -> str:
    """Describe how a traversal reads the edges of one vertex."""
    route = _route_note(within.route)
    if within.ordering is not None:
        return _ordered_note(within, route)
    return f"{_range_note(within)}{route}{_alternatives_note(within)}"


def _range_note(within: IndexRange) -> str:
    indexes = dict.fromkeys([one.index for one in (within, *within.union)])
    names = " and ".join([f"{one.name} ({', '.join(one.labels)})" for one in indexes])
    method = "index-only count" if within.counted else "index union" if within.union else "index range scan"
    return f"{method} using {names}"


def _alternatives_note(within: IndexRange) -> str:
    names = " or ".join([one.index.name for one in within.alternatives])
    return f"; or using {names} if far more selective" if names else ""


def _ordered_note(within: IndexRange, details: str) -> str:
    ordering = within.ordering
    assert ordering is not None
    names = " and ".join(dict.fromkeys([one.index.name for one in (within, *within.union)]))
    if ordering.ties.skips:
        return f"index skip scan using {names}{details}{', index-only counts' * ordering.counts_ties}"
    if ordering.descending and ordering.is_stable:
        note = f"ordered index scan using {names}{details}"
    else:
        note = f"index range scan using {names}{details}, read lazily"
    others = " or ".join([one.index.name for one in within.alternatives])
    return f"{note}; or using {others} if that has few matches" if others else note


def _route_note(route: IndexRoute | None, *, is_covered: bool = False) -> str:
    if route is None:
        return ""
    if route.is_unique:
        return ", unique index lookup in 2 shards"
    return ", global index lookup in 1 shard" + ("" if route.shards(is_covered=is_covered) else ", then key lookups")


def _range_selectivity(within: IndexRange) -> float:
    return _INDEX_SELECTIVITY ** len(within.equal) * (default_selectivity("<") if within.restrictions else 1)


def _is_served(condition: Node, scan: Scan) -> bool:
    """Whether the access method of a scan, and so its estimate, takes a condition after it into account."""
    within = scan.index_range
    if scan.knn is not None or (within is not None and within.limit is not None):
        return True  # it reads until enough rows have passed all filters
    if scan.fulltext is not None:
        return any(stored_path_name(one, scan.variable) in scan.fulltext.attributes for one in nodes(condition))
    values: list[Node | None] = list(scan.probe_keys)
    if scan.key is not None:
        values = list(nodes(scan.key))
    elif isinstance(within, GeoRange):
        values = list(nodes(within.shape))
    elif within is not None:
        values = [
            value
            for one in (within, *within.union)
            for value in (*one.equal, *[each.value for each in one.restrictions])
        ]
    values = [one.value if isinstance(one, Spellings) else one for one in values]
    return not set(map(id, values)).isdisjoint(map(id, nodes(condition)))


def _as_tree(node: Node) -> Node:
    """Convert a plan expression back to a syntax tree. Subqueries are listed on their own lines."""
    match node:
        case Variable(name=name):
            return Name(name=name)
        case Parameter(name):
            return Bind(name=name)
        case CollectionName(collection):
            return Name(name=collection.name)
        case ScanPosition(_, Attribute(document)):
            return Call(name="SCAN_POSITION", arguments=(_as_tree(document),))
        case LookupPosition(ScanPosition(_, Attribute(document))):
            return Call(name="LOOKUP_POSITION", arguments=(_as_tree(document),))
        case Speculative(value) | Deferred(value) | Forced(value):
            return Call(name=type(node).__name__.upper(), arguments=(_as_tree(value),))
        case ScriptStatement(value, number):
            return Call(name="STATEMENT", arguments=(Literal(number), _as_tree(value)))
        case OrderingCheck(value, inputs):
            return Call(name="CHECK_ORDERING", arguments=tuple(map(_as_tree, (value, *inputs))))
        case Call("CANONICAL", (operand, FormLiteral())):
            return _as_tree(operand)
        case Call("CALL_CANONICAL", (Literal(str() as name), FormLiteral(), *arguments)):
            return _as_tree(Call(name, tuple(arguments)))
        case AdaptiveMembership(lookup, whole):
            return Call(name="SEMI_JOIN", arguments=(_as_tree(lookup), _as_tree(whole)))
        case RowNumber():
            return Call(name="ROW_NUMBER", arguments=())
        case Subplan(once=once):
            return Name(name="rows_above_once" if once else "rows_above")
    return map_children(node, _as_tree)


def _estimate_length(source: Node) -> float:
    if isinstance(source, Array):
        return len(source.items)
    if isinstance(source, Binary) and source.operator == "..":
        low, high = source.left, source.right
        if isinstance(low, Literal) and isinstance(high, Literal):
            return abs(float(to_number(high.value)) - float(to_number(low.value))) + 1
    return ARRAY_LENGTH
