"""Derives what a filter on the rows of a traversal or path search demands of single edges and vertices.

    p.edges[*].open ALL == true   e.open == true at every depth
    p.vertices[2].age > 30        v.age > 30 at depth 2
    e.km < 5                      e.km < 5 at the greatest depth; a shorter path may fail it and still lead to rows
    v._id == @id                  likewise, and that vertex is the only target of the last edge

A path that fails such a condition gives no row, and neither does any extension of it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.optimizer.constraints import ID, KEY_FIELDS, REFERENCE, PredicateAnalyzer
from themis_server.query.optimizer.predicates import binary, bound_to, negated
from themis_server.query.planner.analysis import (
    conjuncts,
    defined_variables,
    hop_variables,
    is_pure,
    needs_element,
    used_variables,
)
from themis_server.query.planner.conversions import converted, split_array_conversion
from themis_server.query.planner.steps import Block, Compute, Filter, GraphSearch, HopFilter, PathSearch, Step, Variable
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Node,
    Quantified,
    Spread,
    Unary,
)
from themis_server.query.walk import map_children, nodes

_DEFINITION_NODES_MAX: Final = 64
"""Larger definitions are not expanded, so that a chain of them cannot grow exponentially."""


class HopCondition(NamedTuple):
    """A condition on the search's vertex or edge variable, the `subject`, at one depth or (None) at all."""

    depth: int | None
    subject: Variable
    condition: Node
    is_target_only: bool = False
    """Whether to use only its `targets_of`, since testing the vertex would save no read."""


def targets_of(vertex: Variable, conditions: Sequence[Node]) -> Node | None:
    """Return `HopFilter.targets` if the conditions leave only certain values of `_id` or `_key`."""
    ids, keys = list[Node](), list[Node]()
    for terms in PredicateAnalyzer(vertex, KEY_FIELDS).implied_by(conditions):
        term = next((one for operator in ("==", "IN") for one in terms if one.operator == operator), None)
        if term is None:
            return None
        values = ids if term.field in (ID, REFERENCE) else keys
        values.append(term.value if term.operator == "==" else Spread(Expansion(term.value)))
    return Array((Array(tuple(ids)), Array(tuple(keys))))


def path_variables(step: GraphSearch) -> tuple[Variable, ...]:
    """Return the variable for the path, if a search has one."""
    if isinstance(step, PathSearch):
        return () if step.kind == "SHORTEST_PATH" else step.variables
    return step.variables[2:]


def with_hop_variables(step: PathSearch, variables: VariableAllocator) -> PathSearch:
    """Give a path search the variables that a hop filter needs."""
    return replace(step, hop_variables=(variables.variable("vertex"), variables.variable("edge")))


def with_expanded_filters(steps: Sequence[Step]) -> tuple[Step, ...]:
    """Return the leading LETs and FILTERs of some steps, with those definitions expanded in the filters."""
    values: dict[int, Node] = {}

    def expanded(node: Node) -> Node:
        return values.get(node.id, node) if isinstance(node, Variable) else map_children(node, expanded)

    found: list[Step] = []
    for step in steps:
        if isinstance(step, Compute):
            parts = list(islice(nodes(value := expanded(step.value)), _DEFINITION_NODES_MAX + 1))
            is_small = len(parts) <= _DEFINITION_NODES_MAX and not any(isinstance(one, Block) for one in parts)
            if is_small and is_pure(value) and not needs_element(value):
                values[step.variable.id] = value
            found.append(step)
        elif isinstance(step, Filter):
            found.append(replace(step, condition=expanded(step.condition)))
        else:
            break
    return tuple(found)


def filter_at_every_depth(step: GraphSearch, found: Sequence[HopCondition]) -> HopFilter:
    """Return the hop filter for conditions that have no depth."""
    on_vertex, on_edge = [
        tuple([one.condition for one in found if one.subject == subject]) for subject in hop_variables(step)
    ]
    return HopFilter(depth=None, on_edge=on_edge, on_vertex=on_vertex, lookups=())


class PathAnalyzer:
    """Analyzes the filters after a graph search."""

    def __init__(self, step: GraphSearch, edge: Variable, depth_max: int | None) -> None:
        """`depth_max` is None if only the execution knows it."""
        self._vertex, self._edge, self._path = hop_variables(step)[0], edge, path_variables(step)
        self._own = defined_variables(step)
        self._depth_max = depth_max

    def implied_by(self, condition: Node) -> Iterator[HopCondition]:
        """Yield what follows from one conjunct of a filter."""
        used = self._own & used_variables(condition)
        if used == {self._edge.id} and self._depth_max:
            yield HopCondition(self._depth_max, self._edge, condition)
        elif used == {self._vertex.id} and self._depth_max and targets_of(self._vertex, [condition]):
            yield HopCondition(self._depth_max, self._vertex, condition, is_target_only=True)
        elif used and used == {path.id for path in self._path}:
            found = self._on_all(condition) or self._on_one(condition)
            if found is not None and self._own & used_variables(found.condition) == {found.subject.id}:
                yield from [found._replace(condition=part) for part in conjuncts(found.condition)]

    def _on_all(self, condition: Node) -> HopCondition | None:
        test: Node
        match condition:
            case Quantified("ALL" | "NONE" as quantifier, _, operator, array, value) if each := self._each(array):
                test = binary(each[1], operator, value)
            case Match(array, "ALL" | "NONE" as quantifier, _, _, Node() as where) if each := self._each(array):
                test = bound_to(where, Current, each[1])
            case Binary("NOT IN", value, array) if each := self._each(array):
                quantifier, test = "NONE", binary(each[1], "==", value)
            case Unary("!", Quantified("ANY") | Match(_, "ANY") as some):
                return self._on_all(replace(some, quantifier="NONE"))
            case Unary("!", Binary("IN") as some):
                return self._on_all(negated(some))
            case _:
                return None
        return HopCondition(None, each[0], test if quantifier == "ALL" else negated(test))

    def _each(self, node: Node) -> tuple[Variable, Node] | None:
        """For an array with a value for each edge or vertex of the path, return that variable and the value."""
        array, form = split_array_conversion(node)
        if (subject := self._subject(array)) is not None:
            return subject, converted(subject, form)
        match array:
            case Expansion(of, 1, None, None, None, returns, each) if subject := self._subject(of):
                value = bound_to(each or Element(), Element, bound_to(returns or Current(), Current, subject))
                return subject, converted(value, form)
        return None

    def _on_one(self, condition: Node) -> HopCondition | None:
        places: set[tuple[int, Variable]] = set()

        def visit(node: Node) -> Node:
            if (place := self._place(node)) is None:
                return map_children(node, visit)
            places.add(place)
            return place[1]

        test = visit(condition)
        return HopCondition(*places.pop(), test) if len(places) == 1 else None

    def _place(self, node: Node) -> tuple[int, Variable] | None:
        """For one edge or vertex of the path, other than its start, return its depth and variable."""
        depth, subject = None, None
        match node:
            case Index(array, Literal(position)) if type(position) is int and position >= 0:
                subject = self._subject(array)
                depth = position + 1 if subject == self._edge else position
            case Index(array, Unary("-", Literal(1))) | Call("LAST", (array,)):
                depth, subject = self._depth_max, self._subject(array)
        return (depth, subject) if depth and subject else None

    def _subject(self, array: Node) -> Variable | None:
        if isinstance(array, Attribute) and array.of in self._path:
            return {"vertices": self._vertex, "edges": self._edge}.get(array.name)
        return None
