"""Builds the logical plan of a query by translating its operations into steps."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.query.aggregates import AGGREGATES, percentiles
from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.attribute_check import AttributeCheck
from themis_server.query.planner.constants import BlockEvaluator, ConstantFolder
from themis_server.query.planner.graphs import GraphSearchBuilder
from themis_server.query.planner.modifications import ModifyBuilder
from themis_server.query.planner.null_distances import NullDistanceRewriter
from themis_server.query.planner.options import OptionsParser
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.reference_equality import ReferenceEquality
from themis_server.query.planner.resolver import CollectionResolver, Resolver
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.scripts import ScriptBuilder
from themis_server.query.planner.search_clause import SearchTranslator
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    Group,
    IntoField,
    Limit,
    Modify,
    OrderKey,
    Result,
    Scan,
    ScriptStatement,
    Sort,
    Step,
    Subplan,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.run import Run
from themis_server.query.tree import (
    Algorithm,
    Assign,
    BindCollection,
    Call,
    For,
    Insert,
    Let,
    Name,
    Object,
    Operation,
    Paths,
    Query,
    Remove,
    Return,
    Script,
    SortKey,
    Traverse,
    Update,
    Upsert,
)
from themis_server.query.tree import Collect as CollectClause
from themis_server.query.tree import Filter as FilterClause
from themis_server.query.tree import Limit as LimitClause
from themis_server.query.tree import Sort as SortClause
from themis_server.query.tree import Window as WindowClause
from themis_server.query.values.percentiles import Percentile
from themis_server.query.walk import nodes

_BOUNDS: Final = ("preceding", "following")
_ROWS_MAX: Final = 1 << 53
"""More rows than any query has. Sums and multiples of it still fit native integers."""


class PlanBuilder:
    """Builds the plan of one query."""

    def __init__(self, parameters: Parameters, run: Run, evaluate: BlockEvaluator) -> None:
        """Collections are resolved in the store of `run`, which also receives the warnings."""
        self._parameters = parameters
        self._scopes = Scopes()
        self._distances = NullDistanceRewriter()
        self.collections = CollectionResolver(run.store, parameters)
        self._resolve = Resolver(self._scopes, parameters, self.collections, self.block)
        self._constant = ConstantFolder(parameters, self._resolve, evaluate)
        self._options = OptionsParser(self._constant)
        self._searches = SearchTranslator(self._resolve, self._constant)
        self._resolve.score = self._searches.score
        self._modifications = ModifyBuilder(self._scopes, self._resolve, self.collections, self._options, parameters)
        self._graphs = GraphSearchBuilder(self._scopes, self._resolve, self.collections, self._options, parameters)

    def plan(self, query: Query | Script, *, may_split: bool = False, check: AttributeCheck | None = None) -> Block:
        """Return the logical plan of a query. `may_split`: parts of it may run as fragments."""
        block = self.block(query)
        names_others = self.collections.graphs or self.collections.reads_by_id
        outlines = [one.outline or one.open_outline for one in self.collections.found.values() if one]
        if check is not None and (names_others or any(outlines)):
            check.plan(block)
        equality = ReferenceEquality(self._parameters, self.collections, self._scopes.new, may_split=may_split)
        return equality.rewrite(block)

    def block(self, query: Query | Script) -> Block:
        """Return the steps of a query or subquery, in which references are compared like any other values."""
        if isinstance(query, Script):
            return ScriptBuilder(self._scopes, self._resolve, self.collections, self._constant).block(query)
        for collection in query.collections:
            self.collections.require(collection)
        self._scopes.open()
        steps: list[Step] = []
        for operation in query.operations:
            steps += map(self._distances.nulls_last, self._steps(operation, steps))
        self._scopes.close()
        return Block(steps=tuple(steps), at=query.at)

    def _steps(self, operation: Operation, before: list[Step]) -> list[Step]:
        match operation:
            case For():
                return self._for(operation)
            case FilterClause(condition):
                return [Filter(condition=self._resolve(condition), at=operation.at)]
            case Let(name, value):
                resolved = self._resolve(value)
                let = Compute(variable=self._scopes.declare(name, operation.at), value=resolved, at=operation.at)
                self._constant.definitions.append(let)
                return [let]
            case SortClause(keys):
                return [
                    Sort(
                        keys=tuple(
                            [
                                OrderKey(value=self._resolve(key.value), descending=self._is_descending(key))
                                for key in keys
                            ]
                        ),
                        at=operation.at,
                    )
                ]
            case LimitClause():
                return [self._limit(operation)]
            case CollectClause():
                return [self._collect(operation)]
            case WindowClause():
                return [self._window(operation, before)]
            case Return(value, distinct):
                return [Result(value=self._resolve(value), distinct=distinct, at=operation.at)]
            case Insert() | Update() | Remove() | Upsert():
                return [self._modifications.step(operation)]
            case Traverse():
                return [self._graphs.traversal(operation)]
            case Paths():
                return [self._graphs.paths(operation)]
            case Algorithm():
                return [self._graphs.algorithm(operation)]

    def _for(self, operation: For) -> list[Step]:
        source, search = operation.source, operation.search
        if isinstance(source, BindCollection) or (isinstance(source, Name) and self._scopes.find(source.name) is None):
            collection = self.collections.for_read(source)
            self._options.check_for(operation.options)
            self._scopes.begin_loop()
            variable = self._scopes.declare(operation.variable, operation.at)
            scan = Scan(variable=variable, collection=collection, at=operation.at)
            if search is None:
                return [scan]
            return [scan, Filter(condition=self._searches.filter(search, variable, collection), at=search.at)]
        if search is not None:
            raise QueryError(Number.PARSE, "SEARCH requires a FOR over a collection", search.at)
        resolved = self._resolve(source)
        self._options.check_for(operation.options)
        self._scopes.begin_loop()
        variable = self._scopes.declare(operation.variable, operation.at)
        return [Unnest(variable=variable, source=resolved, at=operation.at)]

    def _is_descending(self, key: SortKey) -> bool:
        """Read the direction of a sort key, which may be a parameter."""
        if isinstance(key.descending, bool):
            return key.descending
        direction = self._parameters.literal(key.descending, "a direction").value
        if isinstance(direction, bool):
            return not direction  # true is ascending, as in ArangoDB
        if not isinstance(direction, str) or direction.upper() not in ("ASC", "DESC"):
            detail = 'the SORT direction must be "asc" or true, or "desc" or false'
            raise QueryError(Number.BIND_PARAMETER_TYPE, detail, key.at)
        return direction.upper() == "DESC"

    def _limit(self, operation: LimitClause) -> Limit:
        numbers: list[int | None] = []
        for node in (operation.offset, operation.count):
            value = 0 if node is None else self._constant(node)
            if value is None:
                numbers.append(None)
                continue
            if isinstance(value, bool) or not isinstance(value, int | float) or value < 0:
                raise QueryError(
                    Number.NUMBER_OUT_OF_RANGE, "LIMIT requires non-negative numbers", node.at if node else operation.at
                )
            numbers.append(int(min(value, _ROWS_MAX)))
        return Limit(offset=numbers[0] or 0, count=numbers[1], at=operation.at)

    def _collect(self, operation: CollectClause) -> Collect:
        self._options.check_collect(operation.options)
        groups = [(assign, self._resolve(assign.value)) for assign in operation.groups]
        totals = [(assign, *self._aggregate(assign)) for assign in operation.aggregates]
        self._check_projection(operation)
        projection = None if operation.projection is None else self._resolve(operation.projection)
        members: tuple[IntoField, ...] = ()
        if operation.into is not None and projection is None:
            members = tuple(
                [IntoField(name=variable.name, value=variable) for variable in self._into_variables(operation)]
            )
        self._scopes.end_loops()
        declare = self._scopes.declare
        outputs = [Group(variable=declare(assign.variable, assign.at), value=value) for assign, value in groups]
        calls = [
            AggregateCall(variable=declare(assign.variable, assign.at), aggregate=name, value=value)
            for assign, name, value in totals
        ]
        if operation.counted is not None:
            calls.append(
                AggregateCall(variable=declare(operation.counted, operation.at), aggregate="COUNT", value=None)
            )
        into = None if operation.into is None else declare(operation.into, operation.at)
        return Collect(
            groups=tuple(outputs),
            aggregates=tuple(calls),
            into=into,
            members=members,
            projection=projection,
            at=operation.at,
        )

    def _check_projection(self, operation: CollectClause) -> None:
        """Reject an INTO projection that uses an output of the same COLLECT, which input rows do not have."""
        outputs = {assign.variable for assign in (*operation.groups, *operation.aggregates)}
        for node in nodes(operation.projection) if operation.projection is not None else ():
            if isinstance(node, Name) and node.name in outputs and self._scopes.find(node.name) is None:
                raise QueryError(
                    Number.PARSE, f"INTO cannot use {node.name}, which is defined by the same COLLECT", node.at
                )

    def _into_variables(self, operation: CollectClause) -> list[Variable]:
        collected = self._scopes.collectable()
        if operation.keep is None:
            return collected
        variables = []
        for name in operation.keep:
            variable = self._scopes.find(name.name)
            if variable is None:
                hint = self._scopes.suggest(name.name, [])
                raise QueryError(Number.VARIABLE_NAME_UNKNOWN, f"KEEP: unknown variable {name.name}{hint}", name.at)
            variables.append(variable)
        return variables

    def _aggregate(self, assign: Assign) -> tuple[str, Variable | None]:
        call = assign.value
        if isinstance(call, Call) and call.name == percentiles.PERCENTILE:
            return self._percentile(call), self._resolve(call.arguments[0])  # type: ignore[return-value]
        if not isinstance(call, Call) or call.name not in AGGREGATES:
            names = ", ".join(sorted([*AGGREGATES, percentiles.PERCENTILE]))
            raise QueryError(
                Number.INVALID_AGGREGATE_EXPRESSION,
                f"AGGREGATE {assign.variable} must call one of {names}",
                call.at,
            )
        if len(call.arguments) != 1 and not (call.name in ("COUNT", "LENGTH") and not call.arguments):
            raise QueryError(
                Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH,
                f"{call.name} takes 1 argument here, not {len(call.arguments)}",
                call.at,
            )
        value = self._resolve(call.arguments[0]) if call.arguments else None
        return call.name, value  # type: ignore[return-value]

    def _percentile(self, call: Call) -> str:
        if len(call.arguments) not in (2, 3):
            detail = f"PERCENTILE takes 2 or 3 arguments, not {len(call.arguments)}"
            raise QueryError(Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH, detail, call.at)
        options = list(map(self._constant, call.arguments[1:]))
        try:
            return percentiles.name_of(Percentile.parse(*options))
        except ValueError as error:
            raise QueryError(Number.FUNCTION_ARGUMENT_TYPE_MISMATCH, f"PERCENTILE: {error}", call.at) from None

    def _window(self, operation: WindowClause, before: list[Step]) -> Window:
        if any(isinstance(step, Modify) for step in before):
            raise QueryError(Number.WINDOW_AFTER_MODIFICATION, "WINDOW cannot follow a write operation", operation.at)
        bounds = self._constant(operation.bounds) if isinstance(operation.bounds, Object) else None
        if not isinstance(bounds, dict) or not bounds or not bounds.keys() <= set(_BOUNDS):
            raise QueryError(
                Number.PARSE, "WINDOW requires an object with preceding, following or both", operation.bounds.at
            )
        of = None if operation.of is None else self._resolve(operation.of)
        for name, value in bounds.items():
            if (
                of is None
                and value != "unbounded"
                and (isinstance(value, bool) or not isinstance(value, int) or value < 0)
            ):
                raise QueryError(
                    Number.BAD_PARAMETER, f'WINDOW: {name} must be a number of rows or "unbounded"', operation.bounds.at
                )
        aggregates = [(assign, *self._aggregate(assign)) for assign in operation.aggregates]
        totals = tuple(
            [
                AggregateCall(variable=self._scopes.declare(assign.variable, assign.at), aggregate=name, value=value)
                for assign, name, value in aggregates
            ]
        )
        return Window(
            preceding=bounds.get("preceding", 0),
            following=bounds.get("following", 0),
            aggregates=totals,
            of=of,
            at=operation.at,
        )


def with_full_count(block: Block) -> Block:
    """Return a plan whose last LIMIT also counts the rows it drops, for `full_count`."""
    match block.steps:
        case [*earlier, Unnest(row, ScriptStatement(Subplan(query)) as last), result]:
            counted = replace(last, value=Subplan(with_full_count(query)))
            return replace(block, steps=(*earlier, Unnest(row, counted), result))
    limits = [at for at, step in enumerate(block.steps) if isinstance(step, Limit)]
    if not limits:
        return block
    steps = list(block.steps)
    steps[limits[-1]] = replace(steps[limits[-1]], full_count=True)
    return replace(block, steps=tuple(steps))
