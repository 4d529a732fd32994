"""Operations, one after the other, become steps."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.graphs import Graphs
from themis_server.query.planner.modifications import Changes
from themis_server.query.planner.null_distances import Distances
from themis_server.query.planner.options import Options, constant_of
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import Collections, Resolver
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.search_clause import Searches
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
    Sort,
    Step,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.run import Run
from themis_server.query.tree import (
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
from themis_server.query.walk import nodes

_BOUNDS: Final = ("preceding", "following")
_ROWS_MAX: Final = 1 << 53
"""No query has more rows, and sums and multiples of it still fit the integers of compiled code."""


class Builder:
    """Makes the plan of one query."""

    def __init__(self, parameters: Parameters, run: Run) -> None:
        """Prepare; collections are looked up in the store of `run`, and warnings go there."""
        self._parameters = parameters
        self._scopes = Scopes()
        self._distances = Distances()
        self.collections = Collections(run.store, parameters)
        self._options = Options(parameters)
        self._resolve = Resolver(self._scopes, parameters, self.collections, self.block)
        self._searches = Searches(self._resolve, parameters)
        self._resolve.score = self._searches.score
        self._changes = Changes(self._scopes, self._resolve, self.collections, self._options)
        self._graphs = Graphs(self._scopes, self._resolve, self.collections, self._options, parameters)

    def block(self, query: Query) -> Block:
        """Return the plan of a query or subquery."""
        for collection in query.collections:
            self.collections.named(collection)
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
                return [Compute(variable=self._scopes.declare(name, operation.at), value=resolved, at=operation.at)]
            case SortClause(keys):
                return [
                    Sort(
                        keys=tuple(
                            [OrderKey(value=self._resolve(key.value), descending=self._descends(key)) for key in keys]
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
                return [self._changes.step(operation)]
            case Traverse():
                return [self._graphs.traversal(operation)]
            case Paths():
                return [self._graphs.paths(operation)]

    def _for(self, operation: For) -> list[Step]:
        source, search = operation.source, operation.search
        if isinstance(source, BindCollection) or (isinstance(source, Name) and self._scopes.find(source.name) is None):
            collection = self.collections.reading(source)
            self._options.of_reading(operation.options)
            self._scopes.begin_loop()
            variable = self._scopes.declare(operation.variable, operation.at)
            scan = Scan(variable=variable, collection=collection, at=operation.at)
            if search is None:
                return [scan]
            return [scan, Filter(condition=self._searches.filter(search, variable, collection), at=search.at)]
        if search is not None:
            raise QueryError(Number.PARSE, "SEARCH looks through a collection", search.at)
        resolved = self._resolve(source)
        self._options.of_reading(operation.options)
        self._scopes.begin_loop()
        variable = self._scopes.declare(operation.variable, operation.at)
        return [Unnest(variable=variable, source=resolved, at=operation.at)]

    def _descends(self, key: SortKey) -> bool:
        """Read the direction of a sort key, which may be a parameter."""
        if isinstance(key.descending, bool):
            return key.descending
        word = self._parameters.literal(key.descending, "a direction").value
        if isinstance(word, bool):
            return not word  # true is ascending, as in ArangoDB
        if not isinstance(word, str) or word.upper() not in ("ASC", "DESC"):
            detail = 'the direction of SORT is "asc" or true, or "desc" or false'
            raise QueryError(Number.BIND_PARAMETER_TYPE, detail, key.at)
        return word.upper() == "DESC"

    def _limit(self, operation: LimitClause) -> Limit:
        numbers: list[int | None] = []
        for node in (operation.offset, operation.count):
            value = 0 if node is None else constant_of(node, self._parameters)
            if value is None:
                numbers.append(None)
                continue
            if isinstance(value, bool) or not isinstance(value, int | float) or value < 0:
                raise QueryError(
                    Number.NUMBER_OUT_OF_RANGE, "LIMIT takes numbers from 0 on", node.at if node else operation.at
                )
            numbers.append(int(min(value, _ROWS_MAX)))
        return Limit(offset=numbers[0] or 0, count=numbers[1], at=operation.at)

    def _collect(self, operation: CollectClause) -> Collect:
        self._options.of_collect(operation.options)
        groups = [(assign, self._resolve(assign.value)) for assign in operation.groups]
        totals = [(assign, *self._aggregate(assign)) for assign in operation.aggregates]
        self._refuse_own(operation)
        projection = None if operation.projection is None else self._resolve(operation.projection)
        members: tuple[IntoField, ...] = ()
        if operation.into is not None and projection is None:
            members = tuple([IntoField(name=variable.name, value=variable) for variable in self._kept(operation)])
        self._scopes.end_loops()
        declare = self._scopes.declare
        made = [Group(variable=declare(assign.variable, assign.at), value=value) for assign, value in groups]
        sums = [
            AggregateCall(variable=declare(assign.variable, assign.at), aggregate=name, value=value)
            for assign, name, value in totals
        ]
        if operation.counted is not None:
            sums.append(AggregateCall(variable=declare(operation.counted, operation.at), aggregate="COUNT", value=None))
        into = None if operation.into is None else declare(operation.into, operation.at)
        return Collect(
            groups=tuple(made),
            aggregates=tuple(sums),
            into=into,
            members=members,
            projection=projection,
            at=operation.at,
        )

    def _refuse_own(self, operation: CollectClause) -> None:
        """Refuse a projection that uses what the same COLLECT makes: that is there only when all rows have passed."""
        made = {assign.variable for assign in (*operation.groups, *operation.aggregates)}
        for node in nodes(operation.projection) if operation.projection is not None else ():
            if isinstance(node, Name) and node.name in made and self._scopes.find(node.name) is None:
                raise QueryError(
                    Number.PARSE, f"INTO: {node.name} is made by this COLLECT, so rows do not have it", node.at
                )

    def _kept(self, operation: CollectClause) -> list[Variable]:
        collected = self._scopes.collected()
        if operation.keep is None:
            return collected
        kept = []
        for name in operation.keep:
            variable = self._scopes.find(name.name)
            if variable is None:
                hint = self._scopes.alike(name.name, [])
                raise QueryError(Number.VARIABLE_NAME_UNKNOWN, f"KEEP: there is no variable {name.name}{hint}", name.at)
            kept.append(variable)
        return kept

    def _aggregate(self, assign: Assign) -> tuple[str, Variable | None]:
        call = assign.value
        if not isinstance(call, Call) or call.name not in AGGREGATES:
            raise QueryError(
                Number.INVALID_AGGREGATE_EXPRESSION,
                f"AGGREGATE {assign.variable} = needs a call of one of {', '.join(sorted(AGGREGATES))}",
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

    def _window(self, operation: WindowClause, before: list[Step]) -> Window:
        if any(isinstance(step, Modify) for step in before):
            raise QueryError(Number.WINDOW_AFTER_MODIFICATION, "WINDOW cannot follow a change of data", operation.at)
        bounds = constant_of(operation.bounds, self._parameters) if isinstance(operation.bounds, Object) else None
        if not isinstance(bounds, dict) or not bounds or not bounds.keys() <= set(_BOUNDS):
            raise QueryError(
                Number.PARSE, "WINDOW takes an object with preceding, following or both", operation.bounds.at
            )
        of = None if operation.of is None else self._resolve(operation.of)
        for name, value in bounds.items():
            if (
                of is None
                and value != "unbounded"
                and (isinstance(value, bool) or not isinstance(value, int) or value < 0)
            ):
                raise QueryError(
                    Number.BAD_PARAMETER, f'WINDOW: {name} is a number of rows or "unbounded"', operation.bounds.at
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


def counting_all(block: Block) -> Block:
    """Return a plan whose last LIMIT counts the rows that it does not let pass, too."""
    limits = [at for at, step in enumerate(block.steps) if isinstance(step, Limit)]
    if not limits:
        return block
    steps = list(block.steps)
    steps[limits[-1]] = msgspec.structs.replace(steps[limits[-1]], full_count=True)
    return msgspec.structs.replace(block, steps=tuple(steps))
