"""Recognizes expressions that need less than all rows of a subquery."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final, NamedTuple
from typing import Literal as OneOf

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.analysis import only_reads
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Block, Compute, Filter, Limit, Parameter, Unnest, Variable
from themis_server.query.tree import (
    MIRRORED,
    Array,
    Binary,
    Bind,
    Call,
    Expansion,
    Index,
    Literal,
    Node,
    Ternary,
    Unary,
)
from themis_server.query.walk import children, nodes

UseKind = OneOf["all", "first", "last", "at least", "any value", "length", "distinct", "groups", "MIN", "MAX"]

_FUNCTION_USES: Final[dict[str, UseKind]] = {
    "LENGTH": "length",
    "LAST": "last",
    "MIN": "MIN",
    "MAX": "MAX",
    "UNIQUE": "distinct",
    "SORTED_UNIQUE": "distinct",
    "COUNT_DISTINCT": "distinct",
}
_ONE: Final = Literal(value=1)
_ROWS_MAX: Final = 1 << 31


class SubqueryUse(NamedTuple):
    """What an expression needs of an array.

    first       its first `rows` elements
    last        its last element
    groups      the first `rows` of them that differ in an `attribute`
    at least    its length, but only up to `rows`
    any value   whether an element is not null, which is what `== []` tests
    """

    kind: UseKind
    rows: int = 0
    attribute: str = ""


class UseFinder:
    """Finds the uses of the array that `is_array` recognizes."""

    def __init__(self, is_array: Callable[[Node], bool], naturals: LimitEvaluator) -> None:
        self._is_array = is_array
        self._naturals = naturals

    def uses(self, node: Node, *, is_condition: bool = False) -> Iterator[SubqueryUse]:
        """Yield each use in a node; `is_condition`: only the node's truth matters."""
        if self._is_array(node):
            yield SubqueryUse("all")
        elif is_condition and self.is_length(node):
            yield SubqueryUse("at least", 1)
        elif (use := self._direct_use(node)) is not None:
            yield use
        elif isinstance(node, Block):
            yield from self._in_block(node)
        else:
            for child in children(node):
                yield from self.uses(child, is_condition=_is_tested(node, child, is_condition))

    def is_length(self, node: Node) -> bool:
        """Whether an expression is the length of the array."""
        return isinstance(node, Call) and FUNCTIONS[node.name].name == "LENGTH" and self._is_array(node.arguments[0])

    def _in_block(self, block: Block) -> Iterator[SubqueryUse]:
        for at, step in enumerate(block.steps):
            if isinstance(step, Unnest) and self._is_array(step.source):
                match next(one for one in block.steps[at + 1 :] if not _is_plain_let(one)):
                    case Limit(offset, int(count), False):
                        yield SubqueryUse("first", offset + count)
                        continue
            yield from self.uses(step)

    def _direct_use(self, node: Node) -> SubqueryUse | None:
        match node:
            case Call(name, (array, *others)) if self._is_array(array):
                return self._call(FUNCTIONS[name].name, others)
            case Index(array, Unary("-", one)) if self._is_array(array) and self._naturals.of(one) == 1:
                return SubqueryUse("last")
            case Index(array, position) if self._is_array(array):
                return self._bounded("first", position, _ONE)
            case Expansion(array, 1, None, offset, Node() as count, returns, each) if self._is_array(array):
                if not any(any(self.uses(part)) for part in (returns, each) if part is not None):
                    return self._bounded("first", count, *filter(None, [offset]))
            case Binary(operator, left, right) if operator in MIRRORED:
                for one, other in ((left, right), (right, left)):
                    if self.is_length(one):
                        return self._bounded("at least", other, _ONE)
                    if self._is_array(one) and isinstance(other, Array) and not other.items:
                        return SubqueryUse("any value", 1)
        return None

    def _call(self, name: str, others: list[Node]) -> SubqueryUse | None:
        match name, others:
            case "FIRST", []:
                return SubqueryUse("first", 1)
            case "NTH", [position]:
                return self._bounded("first", position, _ONE)
            case "UNIQUE_BY", [Literal(str(attribute)), count] if (rows := self._naturals.of(count)) is not None:
                return SubqueryUse("groups", rows, attribute)
            case "SLICE", [start, length]:
                return self._bounded("first", start, length)
        return SubqueryUse(_FUNCTION_USES[name]) if name in _FUNCTION_USES and not others else None

    def _bounded(self, kind: UseKind, *terms: Node) -> SubqueryUse | None:
        """Return a use of as many rows as some terms add up to; None unless they are constant natural numbers."""
        numbers = list(map(self._naturals.of, terms))
        return None if None in numbers else SubqueryUse(kind, sum(filter(None, numbers)))


class LimitEvaluator:
    """Evaluates positions and lengths. As with a LIMIT, the plan then depends on the values of their parameters."""

    def __init__(self, plan: Block, parameters: Parameters) -> None:
        self._parameters = parameters
        self._definitions = {one.variable.id: one.value for one in nodes(plan) if isinstance(one, Compute)}
        self._values: dict[int, int | None] = {}

    def of(self, node: Node) -> int | None:
        """Return the value of an expression, if it is a constant natural number."""
        value: object = None
        match node:
            case Literal():
                value = node.value
            case Variable(number) if number in self._definitions:
                if number not in self._values:
                    self._values[number] = self.of(self._definitions[number])
                value = self._values[number]
            case Parameter(name, "int"):
                value = self._parameters.raw(Bind(name=name))
            case Binary("+" | "-" | "*" as operator, left, right):
                if (one := self.of(left)) is not None and (other := self.of(right)) is not None:
                    value = {"+": one + other, "-": one - other, "*": one * other}[operator]
        return value if type(value) is int and 0 <= value < _ROWS_MAX else None


def _is_plain_let(step: Node) -> bool:
    return isinstance(step, Compute) and only_reads(step)


def _is_tested(parent: Node, child: Node, is_condition: bool) -> bool:
    match parent:
        case Filter() | Unary("!"):
            return True
        case Ternary(condition, Node() as then, otherwise):
            return child is condition and child is not then and child is not otherwise
    return is_condition and isinstance(parent, Binary) and parent.operator in ("&&", "||")
